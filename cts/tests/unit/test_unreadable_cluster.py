# SPDX-License-Identifier: GPL-2.0-or-later
"""The shell programs do not take a failure of Pacemaker's tools for "there is none".

Each case runs twice with stand-ins for the tools: with their answer for something that is absent,
and with the answer of a tool that cannot reach its daemon.
"""

import subprocess
from pathlib import Path

import pytest
from lab.state import BUILD, REPOSITORY

PROGRAMS = REPOSITORY / "agents"
# attrd_updater has the first code for an absent attribute since Pacemaker 2.1.5.
CONFIG, NO_SUCH, NOT_CONNECTED = 78, 105, 102
CHANGED = "changed"
DECIDE = f"{BUILD}/libexec/decide"
ALONE = "record=; review_volumes() { restored=no; }; own_claim() { echo 00000001-0000000003000148 alone; }"


def run(folder: Path, script: str, **tools: str) -> subprocess.CompletedProcess[str]:
    """Run a script with these commands as the only tools of the cluster."""
    for name, commands in tools.items():
        (folder / name).write_text(f"#!/bin/sh\n{commands}\n")
        (folder / name).chmod(0o755)
    environment = {"PATH": f"{folder}:/usr/bin:/bin"}
    argv = ["sh", "-euc", script]
    return subprocess.run(
        argv, env=environment, cwd=folder, capture_output=True, text=True, timeout=60, check=False
    )


def attrd(attribute: str, code: int) -> str:
    """Return an attrd_updater that ends the query of one attribute with a code."""
    return f"""case $* in
        *--query*" {attribute}") exit {code} ;;
        *--query*" db-position") echo 'name="db-position" host="n1" value=""' ;;
        *--query*) exit {CONFIG} ;;
        *--private*) ;;
        *) echo {CHANGED} ;;
        esac"""


def postgresql(commands: str) -> str:
    """Return a script that runs commands with the functions of the program postgresql."""
    parts = [
        PROGRAMS / f"postgresql/{name}.sh"
        for name in ("state", "say", "base", "common", "dialogue", "access")
    ]
    parts += sorted(PROGRAMS.glob("postgresql/*/*.sh"))
    settings = "name=n1 nodes='n1=10.0.2.10 n2=10.0.4.10' ticket=db remote='' libexec=/programs"
    files = [f". {part}" for part in parts]
    return "\n".join([settings, *files, f"decide_program={DECIDE}", commands])


@pytest.mark.parametrize("absent", [CONFIG, NO_SUCH])
@pytest.mark.parametrize(
    ("attribute", "commands"),
    [
        pytest.param("db-position", "withdraw db-position n1", id="withdrawal"),
        pytest.param("aws-copy-db-copy", "has_promoted() { false; }; is_released", id="release"),
        pytest.param("db-position", f"{ALONE}; require_all_commits", id="resume"),
    ],
)
def test_postgresql_decides_nothing_without_an_attribute(
    attribute: str, commands: str, absent: int, tmp_path: Path
) -> None:
    # The shell ignores -e in a condition, where some callers have these functions.
    script = postgresql(f"if {{ {commands}; }}; then echo decided; fi")
    tools = {"ip": "echo own", "crm_attribute": f"echo {CHANGED}", "crm_resource": ":"}
    done = run(tmp_path, script, attrd_updater=attrd(attribute, absent), **tools)
    assert ("decided" in done.stdout, done.stderr) == (True, "")
    done = run(tmp_path, script, attrd_updater=attrd(attribute, NOT_CONNECTED), **tools)
    assert done.stdout == ""
    assert f"The attribute {attribute} cannot be read" in done.stderr


@pytest.mark.parametrize(
    "commands",
    [
        "data=none; read_ticket",
        "forget_redirection",
        "clients_left_by_monitor >/dev/null",
        "uses_installed_programs",
    ],
)
def test_postgresql_decides_nothing_without_the_cib(commands: str, tmp_path: Path) -> None:
    script = postgresql(f"if {commands}; then echo decided; fi")
    psql = "echo /programs/postgresql-psql"
    done = run(tmp_path, script, cibadmin=f"exit {NO_SUCH}", crm_resource=psql)
    assert (done.stdout, done.stderr) == ("decided\n", "")
    done = run(tmp_path, script, cibadmin=f"exit {NOT_CONNECTED}", crm_resource=psql)
    assert (done.returncode, done.stdout) == (1, "")
    assert "The cluster does not run" in done.stderr


def test_postgresql_takes_no_failure_of_decide_for_a_verdict(tmp_path: Path) -> None:
    facts = f"{ALONE}; wal_end() {{ :; }}; exchange_records() {{ :; }}; decide_program=./decide"
    script = postgresql(f"{facts}; if require_all_commits; then echo yes; else echo no; fi")
    done = run(tmp_path, script, attrd_updater=attrd("none", CONFIG), decide="echo yes; exit 9")
    assert (done.returncode, done.stdout) == (9, "")


@pytest.mark.parametrize(
    ("shown", "verdict"),
    [("0/0", "yes"), ("0/00000000", "yes"), ("0/3000028", "no"), ("0/03000028", "no")],
)
def test_data_is_recoverable_unless_a_backup_has_begun(shown, verdict, tmp_path):
    """PostgreSQL 19 prints an LSN with leading zeros."""
    (tmp_path / "passive").touch()
    given = f"""passive=passive own_lineage=7 data=. rewinding=none
        control() {{ case $1 in Backup*) echo {shown} ;; *timeline) echo 1 ;; *) echo 0/100 ;; esac; }}
        wal_end() {{ echo 00000001-0000000003000148; }}"""
    done = run(tmp_path, postgresql(f"{given}; whether is_recoverable"))
    assert (done.stdout, done.stderr) == (f"{verdict}\n", "")


def test_node_with_capitals_has_the_attributes_of_its_agent(tmp_path: Path) -> None:
    """The agent pgsql names its node in lower case, and attrd_updater repeats that."""
    tool = """printf 'name="db-status" host="%s" value="%s"\\n' pgsrv1 HS:sync pgsrv11 PRI"""
    given = "name=PGSRV1; has_left_cluster() { false; }; sql() { echo streaming; }"
    done = run(tmp_path, postgresql(f"{given}; is_synchronous"), attrd_updater=tool)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("attribute", ["db-status", "master-db", "db-waiting"])
def test_alert_changes_nothing_without_an_attribute(attribute: str, tmp_path: Path) -> None:
    text = (BUILD / "libexec/postgresql-alert").read_text()
    text = text.replace("/usr/libexec/ocf-aws/decide", DECIDE)
    (tmp_path / "alert").write_text(text.replace("/srv/postgresql-state", str(tmp_path)))
    script = "CRM_alert_kind=resource CRM_alert_rsc=db CRM_alert_node=n1 sh alert"
    done = run(tmp_path, script, attrd_updater=attrd(attribute, CONFIG))
    assert (done.returncode, done.stdout) == (0, f"{CHANGED}\n")
    done = run(tmp_path, script, attrd_updater=attrd(attribute, NOT_CONNECTED))
    assert (done.returncode, done.stdout) == (1, "")


def test_watchdog_does_not_take_an_unknown_node_for_idle(tmp_path: Path) -> None:
    script = (
        f"DESTDIR=$PWD; set -- values; . {PROGRAMS}/watchdog/watchdog >/dev/null; require_idle_node"
    )
    idle = (
        '<node name="n1" id="1" online="true" pending="false" shutdown="false" '
        'resources_running="0" type="member"/>'
    )
    assert run(tmp_path, script, crm_node="echo n1", crm_mon=f"echo '{idle}'").returncode == 0
    done = run(tmp_path, script, crm_node="echo n1", crm_mon=f"exit {NOT_CONNECTED}")
    assert done.returncode != 0
    assert "it is not known what runs on n1" in done.stderr
