# SPDX-License-Identifier: GPL-2.0-or-later
"""The program that copies the existing data of all services, and the settings that MariaDB keeps."""

import os
import subprocess

import pytest
from harness.agent_runner import BUILD
from harness.steps import job, steps

COPY = "import copy outside old new >record"


@pytest.fixture
def sh(tmp_path):
    """Runs a script beside the directories old, which has a file, and new."""

    def run(script, code=0):
        done = subprocess.run(
            ["sh", "-euc", script],
            cwd=tmp_path,
            env={"PATH": f"{tmp_path}/bin:{BUILD}/libexec:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == code, done.stderr
        return (done.stdout + done.stderr).replace(f"{tmp_path}/", "")

    run("mkdir bin old new; echo one >old/file")
    return run


def stand_in(name, commands):
    return f"cat >bin/{name} <<'E'\n#!/bin/sh\n{commands}\nE\nchmod +x bin/{name}\n"


@pytest.mark.parametrize("links", ["outside", "all", "none"])
def test_source_may_be_a_link(sh, links):
    assert (
        sh(f"ln -s old link; import copy {links} link new >record; rm -r old; cat new/file")
        == "one\n"
    )


def test_no_link_of_the_copy_leads_to_the_original(sh):
    sh("""mkdir -p volume/uploads old/3; echo two >'volume/uploads/a
b'; echo three >volume/single; touch old/3/x; mkfifo old/pipe
        ln -s "$PWD/volume/uploads" old/uploads; ln -s ../single volume/uploads/further
        ln -s "$PWD/old/file" volume/uploads/back; ln -s ../old/file old/around
        ln -s "$PWD/old/3" old/current; ln -s ../current/x old/3/through
        ln -s /bin/sh old/shell; ln -s /nowhere old/broken""")
    assert "contents of volume/uploads in place of" in sh("import check outside old")
    sh(f"{COPY}; import compare outside old <record; echo more >>volume/single")
    assert "has changed since" in sh("import compare outside old <record", code=1)
    read = "rm -r old volume; cd new; cat uploads/* around; readlink current 3/through shell broken"
    assert sh(read) == "two\none\nthree\none\n3\n../current/x\n/bin/sh\n/nowhere\n"


def test_links_of_an_export_stay_as_they_are(sh):
    assert (
        sh("ln -s ../bin old/link; import copy none old new >record; readlink new/link")
        == "../bin\n"
    )


@pytest.mark.parametrize(
    "change",
    [
        "touch old/other",
        "rm old/file",
        "chmod 600 old/file",
        "echo two >old/file; touch -r new/file old/file",
    ],
)
def test_copy_that_is_older_than_its_source_is_refused(sh, change):
    sh(f"{COPY}; cat old/file; import compare outside old <record; {change}")
    assert "old has changed since it was copied" in sh("import compare outside old <record", code=1)


@pytest.mark.parametrize(
    ("script", "message"),
    [
        (f"{COPY}; import compare outside bin <record", "a copy of old, not of bin"),
        ("import compare outside old </dev/null", "nothing shows that it is a copy"),
        ("import check outside old/file", "is no directory"),
        ("ln -s .. old/up; import check outside old", "which contains old"),
        ("ln -s gone old/wal; import check all old", "leads nowhere"),
        ("head -c 2M /dev/urandom >old/big; import check all old 1024", "room for 1 MiB"),
        ("mkdir old/in; import copy outside old old/in", "which is part of old"),
        (f"touch new/mine; {COPY}", "new is not empty"),
        (f"exec 5>>old/file; {COPY}", "writes old/file; stop it"),
        (stand_in("sync", "echo two >old/file") + COPY, "has changed while it was copied"),
        (stand_in("sync", "echo two >new/file") + COPY, "differs from the original"),
        (stand_in("cp", "echo No space; exit 1") + "import copy all old new", "No space"),
    ],
)
def test_refusal(sh, script, message):
    assert message in sh(script, code=1)


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a link away")
def test_link_of_a_user_brings_no_file_of_another(sh):
    said = sh(f"touch private; ln -s ../private old/link; chown -h nobody old/link; {COPY}", code=1)
    sh(f"{said.partition('accept it by: ')[2]}\n{COPY}; test ! -L new/link")


def import_mariadb(*settings):
    printed = stand_in("my_print_defaults", "cat <<END\n" + "\n".join(settings) + "\nEND")
    preparation = f"""{printed}mkdir old/mysql; echo '[mysqld]' >my.cnf; echo secret >key
        import=$PWD/old directory=$PWD/new service_user=$(id -g) port=3306 must_copy=yes
        copy_import() {{ cp -a old "$1"; }}
        plan_adoption() {{ :; }}; is_port_changing() {{ false; }}
        plan_filling() {{ change "+ data" "$1"; }}"""
    return job(preparation, steps("mariadb-import", "data-mariadb"))


def test_mariadb_keeps_tls_and_its_other_settings(sh):
    kept = ["--ssl-key=$PWD/key", "--require-secure-transport", '--init-connect=SET @a="#"']
    moved = ["--log-bin=$PWD/old/bin", "--datadir=$PWD/old", "--bind-address=127.0.0.1"]
    assert "does not keep bind-address" in sh(import_mariadb(*kept, *moved))
    assert sh("cat new/my.cnf").splitlines()[1:] == [
        "# ocf-aws has written the paths below for new/",
        'ssl_key = "new/mariadb-tls/ssl_key"',
        "require_secure_transport",
        r'init_connect = "SET @a=\"#\""',
        'log_bin = "new/mariadb/bin"',
    ]
    assert sh("cd new/mariadb-tls; cat ssl_key; stat -c %a ssl_key") == "secret\n640\n"


@pytest.mark.parametrize("setting", ["--ssl-cert=/missing", "--innodb-undo-directory=/undo"])
def test_mariadb_with_files_that_would_be_missing_is_refused(sh, setting):
    assert setting.partition("=")[2] in sh(import_mariadb(setting), code=1)
    assert sh("ls new") == ""
