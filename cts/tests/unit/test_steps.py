# SPDX-License-Identifier: GPL-2.0-or-later
"""The steps that `apply` runs on the nodes, with a CIB in a file and a directory for the disk.

cluster/test_disk_steps.py has the whole commands.
"""

import configparser
import fnmatch
import os
import re
import subprocess

import pytest
from harness.definition import design
from harness.steps import NO_CHANGE, OF_JOB, STEPS, job
from harness.steps import steps as step
from lab.state import REPOSITORY

FACTS = """
name=shop prefix=shop- anchor=shop node=a first_node=a minor=0 directory=$PWD/disk service_user=u
configured=yes import='' must_copy='' replica='' port=2 former_port=2 mounted=true programs=$PWD
is_disk_mounted() { $mounted; }
runuser() { shift 3; "$@"; }
plan_filling() { :; }
plan_adoption() { is_configured || queue "$1"; }
"""
DISK = ("port-on-disk", "data-disk-adoption")


class Steps:
    def __init__(self, directory):
        self.directory = directory
        self.write("cib.xml", subprocess.check_output(["cibadmin", "--empty"], text=True))
        self.write(
            "pg_ctl", '#!/bin/sh\n[ $1 = --version ] && echo "pg_ctl (PostgreSQL) 15.4"'
        ).chmod(0o755)

    def write(self, name, text=""):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def run(self, before, *names, then="", after="", acts=True, code=0):
        """Run `before` once, then a job with some steps and `then`, and at last `after`."""
        # The second FACTS replaces is_disk_mounted.
        head = "\n".join([FACTS, step("queries", "disk-facts"), FACTS, before])
        script = job(head, step(*names) + then, acts=acts) + after
        script = script.replace("/usr/lib/ocf/resource.d/aws/", "./")
        done = subprocess.run(
            [
                "sh",
                "-euc",
                script.replace("/usr/libexec/ocf-aws/", "./").replace("/etc/ocf-aws/", "./etc/"),
            ],
            cwd=self.directory,
            env={"PATH": os.environ["PATH"], "CIB_file": str(self.directory / "cib.xml")},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert done.returncode == code, done.stdout
        return done.stdout


@pytest.fixture
def steps(tmp_path):
    return Steps(tmp_path)


# --- the whole scripts ---------------------------------------------------------------------------

ON_DISK = "--disk a=vol-1,b=vol-2 --import /old"
OWN = "--service scripts --start /a --stop /b --check /c --user u"
SERVICES = [
    f"--service postgresql --programs /usr/bin {ON_DISK} --ip 10.1.0.1",
    "--service postgresql --programs /usr/bin --dns-name a.b.c --remote-nodes 10.2.0.1,10.2.0.2",
    f"--service mariadb {ON_DISK}",
    f"--service nfs {ON_DISK} --ip 10.1.0.1",
    f"--service samba --samba-user u {ON_DISK}",
    f"--service nginx {ON_DISK}",
    f"{OWN} {ON_DISK}",
    OWN,
    "--service systemd:shop --check-port 80 --fencing watchdog --quorum-device",
    "--service nat --route-tables rtb-1",
]


def joined(variables, script, removing):
    """Return the steps that a script takes with some variables, and their text as one program."""
    head = f"{OF_JOB}node=a former_port='' formerly_admitted=''\n{variables}"
    stubs = (
        f'removing={removing}; step() {{ printf "%s\\n" "$@"; }}; is_own_drbd_file() {{ false; }}'
    )
    stubs += "; has_data() { false; }; cp() { :; }; fail() { :; }; is_active_here() { :; }"
    stubs += "; change() { :; }; is_disk_mounted() { :; }"
    main = step(f"script-{script}")
    said = subprocess.check_output(["sh", "-c", f"{head}{step('plan')}{stubs}\n{main}"], text=True)
    taken = said.split()
    taken = taken[: taken.index("remove") + 1] if removing else taken
    inner = re.findall(r"^step (\S+)$", step(*taken), re.MULTILINE)
    names = ("plan", "queries", "helpers", *inner, *taken)
    # A removal ends in the middle of its script.
    text = f"#!/bin/sh\nset -eu\n{head}{step(*names)}{main * (not removing)}"
    return {*names, f"script-{script}"}, text


def test_shellcheck_accepts_the_joined_steps_of_each_script(tmp_path):
    """A variable that no step assigns would end a script half way."""
    programs, seen = {}, set()
    scripts = sorted(file.stem.removeprefix("script-") for file in STEPS.glob("script-*.sh"))
    runs = [("node", "yes"), *((script, "") for script in scripts)]
    for number, options in enumerate(SERVICES):
        files = design(tmp_path / str(number), f"--name shop --clients 10.0.0.0/16 {options}")
        for script, removing in runs:
            names, text = joined((files / "variables").read_text(), script, removing)
            if not names <= seen:
                programs[files / f"{script}{removing}.sh"] = text
            seen |= names
    assert seen == {file.stem for file in STEPS.glob("*.sh")}
    for file, text in programs.items():
        file.write_text(text)
    # lint-steps checks the rest in each step.
    argv = ["shellcheck", "--include=SC2153,SC2154", *programs]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


def test_change_that_the_plan_lacks_ends_the_steps_before_any_change(steps):
    script = 'change "+ first" touch first; is_looking || change "+ second" touch second'
    assert "has changed since the plan, which lacks: + second" in steps.run("", then=script, code=1)
    assert not (steps.directory / "first").exists()


def test_looking_changes_nothing(steps):
    script = 'change "+ first" touch first; queue touch second'
    assert steps.run("", then=script, acts=False) == "+ first\n"
    assert not any((steps.directory / name).exists() for name in ("first", "second"))
    steps.run("", then=script)
    assert all((steps.directory / name).exists() for name in ("first", "second"))


# --- single steps --------------------------------------------------------------------------------


@pytest.fixture
def start(steps):
    """Set a service up again that was removed while the node a was active."""

    def run(more, code):
        facts = """configured='' data_place=$PWD/new
            import_links=all; has_data() { false; }"""
        return steps.run(f"{facts}; {more}", "left-data", code=code)

    steps.run(
        "crm_attribute -n shop-setup-left-data -v $PWD/db; crm_attribute -n shop-setup-left-node -v a"
    )
    steps.run("mkdir original db db.old")
    return run


@pytest.mark.parametrize(
    ("record", "said"), [("-v b", "b was the last active"), ("-D", "name the last active node")]
)
def test_only_the_last_active_node_imports_the_left_data(start, record, said):
    assert "import:" not in start(f"crm_attribute -n shop-setup-left-node {record}", 1)
    assert said in start("import=db", 1)
    start("data_place=$PWD/db; has_data() { true; }", 0)


def test_original_that_has_changed_is_offered_beside_its_left_copy(steps, start):
    steps.write("import", (REPOSITORY / "agents/import/import").read_text()).chmod(0o755)
    steps.run("./import copy all original db >record; mv record db/ocf-aws-import")
    assert "has changed" not in start("import=original", 1)
    steps.write("original/orders")
    said = start("import=original", 1)
    assert "has changed since" in said and f"import: '{steps.directory}/original', " in said
    assert f"import: {steps.directory}/db\n" in said
    assert "lacks later writes" in start("import=db", 0)


@pytest.mark.parametrize(
    ("situation", "is_new", "said"),
    [
        ("", "yes", "called begin"),
        ("", "no", NO_CHANGE),
        ("configured=''", "no", "ocf-aws take-over db"),
    ],
)
def test_first_region_is_activated_whenever_its_database_is_new(steps, situation, is_new, said):
    program = f"#!/bin/sh\n[ $1 = is-new ] && echo {is_new} || echo called $1"
    steps.write("postgresql", program).chmod(0o755)
    assert said in steps.run(situation, "started-remote-database")


def test_removed_service_starts_only_with_the_data_that_it_has_left(steps, start):
    for other in ("", "import=original", "import=db.old", "has_data() { true; }"):
        assert f"import: {steps.directory}/db\n" in start(other, 1)
    start("import=db", 0)
    start("data_place=$PWD/db; has_data() { true; }", 0)
    assert "move it back" in start("rmdir db; import=db.old", 1)
    forget = start("data_place=$PWD/db", 1).partition("of it, run: ")[2].splitlines()[0]
    start(f"{forget}; {forget}", 0)


def test_renamed_data_is_told_from_the_source_of_an_earlier_import(steps, start):
    steps.write("postgresql/PG_VERSION")
    steps.write("postgresql.old/PG_VERSION")
    steps.write("etc/postgresql.conf", f"data={steps.directory}/postgresql\n")
    steps.run(
        "configured='' removing=yes volume=$PWD; crm_attribute -n shop-setup-left-data -v $PWD/postgresql\n"
        + step("helpers")
        + "systemctl() { :; }; plan_deletion() { :; }",
        "replication-facts",
        "replication-remove",
        after='eval "$how_to_discard"',
    )
    (renamed,) = steps.directory.glob("postgresql.old-*")
    assert f"import: {renamed}\n" in start("import=postgresql.old", 1)
    start(f"import={renamed}", 0)
    start(f"mv {renamed} elsewhere; import=elsewhere", 0)


@pytest.mark.parametrize("server", ["postgresql", "mariadb"])
def test_active_node_leaves_the_units_of_another_database_enabled(steps, server):
    facts = f"""service_units=''\n{step("units")}
        need() {{ :; }}; need_user() {{ :; }}; plan_port() {{ :; }}; is_active_here() {{ :; }}
        systemctl() {{ echo enabled; }}; directory_of() {{ [ $1 = all ] || echo $PWD/$place; }}
        units='all one'"""
    for place in ("other", f"disk/{server}"):
        steps.write(f"{place}/base/16384")
        said = steps.run(f"{facts} place={place}", f"{server}", "stop-units", acts=False)
        assert ("~ unit" in said) == (place != "other")


def rule(network):
    return f"host all all {network} scram-sha-256"


def rules(file):
    return [line for line in file.read_text().splitlines() if not line.startswith("#")]


def test_rules_follow_the_clients_after_an_abandoned_change_and_after_a_removal(steps):
    own, wide, narrow = rule("10.9.0.0/16"), "10.0.0.0/16", "10.0.2.0/24"
    hba = steps.write("disk/postgresql/pg_hba.conf", f"{own}\n{rule(wide)}\n")
    names = "postgresql-rules", "postgresql-clients"
    for network in (narrow, wide):
        facts = f"pg_data={hba.parent} formerly_admitted={wide} admitted={network}"
        steps.run(facts, *names)
        assert rules(hba) == [own, rule(network)]
        assert steps.run(facts, *names) == f"{NO_CHANGE}\n"

    steps.write("disk/postgresql/PG_VERSION", "15\n")
    settings = steps.write("disk/postgresql/postgresql.conf", "port = 1\n")
    facts = f"configured='' clients={narrow} admitted={narrow} formerly_admitted={narrow}"
    steps.run(facts, *DISK, "postgresql-version", names[0], "data-postgresql")
    assert (rules(hba), rules(settings)) == ([own, rule(narrow)], ["port = 2"])


def test_adopted_mariadb_gets_its_port_and_paths(steps):
    text = 'port = {0}\n# ocf-aws has written the paths below for {1}/\nssl_key = "{1}/k"\nx = "/b/a/c"\n'
    text += "socket = {2}/socket\n"
    file = steps.write("disk/my.cnf", text.format(1, "/a", "/run/db-mariadb"))
    steps.run("configured='' name=db run_directory=/run/mysql/db", *DISK, "data-mariadb")
    assert file.read_text() == text.format(2, file.parent, "/run/mysql/db")


def test_adopted_share_gets_its_port_paths_and_user(steps):
    text = "smb ports = {0}\npassdb backend = tdbsam:{1}/samba/passdb.tdb\npath = {1}/data\n"
    file = steps.write("disk/smb.conf", text.format(1, "/srv/a.b"))
    steps.run("mkdir disk/data; echo secret >password")
    facts = "pdbedit() { echo old:1000:; }; smbpasswd() { echo $*; }; configured=''"
    facts += f"\n{step('helpers')}\n"
    assert "-a new" in steps.run(f"{facts} samba_user=new", *DISK, "data-samba")
    assert file.read_text() == text.format(2, file.parent)
    password = steps.directory / "etc/shop.password"
    assert (password.read_text(), password.stat().st_mode & 0o777) == ("secret\n", 0o600)
    assert "-a old" not in steps.run(f"{facts} samba_user=old", *DISK, "data-samba")


@pytest.mark.parametrize("situation", ["changed=user", "configured=''"])
def test_user_who_cannot_write_to_the_disk_is_refused(steps, situation):
    steps.run(f"mkdir disk; user=u {situation}", *DISK, "data-own")
    said = steps.run(f"user=u {situation}; runuser() {{ false; }}", *DISK, "data-own", code=1)
    assert "chown -hR" in said


@pytest.mark.parametrize(
    ("change", "name"),
    [
        ("port=3", "mariadb"),
        ("user=u changed=user", "own"),
        ("changed=programs", "postgresql"),
    ],
)
def test_standby_refuses_a_change_that_depends_on_the_disk(steps, change, name):
    said = steps.run(f"mounted=false {change}", *DISK, f"data-{name}", code=1)
    assert "can change only while" in said


def test_programs_of_another_major_version_are_refused(steps):
    steps.write("disk/postgresql/PG_VERSION", "14\n")
    assert "of PostgreSQL 14" in steps.run("", "postgresql-version", code=1)


def test_unit_of_another_resource_is_not_stopped(steps):
    group = '<group id="web"><primitive id="x" class="systemd" type="nginx.service"/></group>'
    steps.run(f"cibadmin --create -o resources -X '{group}'")
    facts = "systemctl() { echo static; }; is_active_here() { false; }; service_units=''"
    leave = "leave_to_cluster nginx"
    assert "stops now" in steps.run(f"{facts} anchor=web", "units", then=leave)
    assert "stops now" not in steps.run(facts, "units", then=leave)
    said = steps.run(f"{facts} configured=''", "units", then=leave, code=1)
    assert "another resource of the cluster runs the unit nginx" in said


def test_copy_that_may_have_served_is_not_offered_for_erasing(steps):
    steps.write("import", "#!/bin/sh\necho it has changed; exit 1").chmod(0o755)
    steps.write("etc/shop.unserved")
    steps.write("disk/orders")
    facts = (
        """import=old import_links=all; crm_mon() { echo '<resource id="x" active="false"/>'; }"""
    )
    steps.run(facts, "import")
    said = steps.run(f"{facts}; mkdir old", "import", code=1)
    assert "rm ./etc/shop.unserved" in said and "wipefs" not in said


def test_removed_database_keeps_its_password_and_names_its_settings(steps):
    settings = f"data={steps.directory}/db/postgresql\nnetwork=10.0.0.0/16\n"
    steps.write("db/postgresql/PG_VERSION")
    steps.write("kept/postgresql.conf", settings)
    steps.write("kept/postgresql.password", "first\n")
    steps.write("password", "second\n")
    steps.write("postgresql", "#!/bin/sh\n").chmod(0o755)
    facts = "configured='' volume=$PWD/db pg_kept=kept; require_free_port() { :; }"
    names = "helpers", "replication-facts", "replication"
    steps.write("postgresql.conf", settings.replace("/16", "/24"))
    assert "removed with network=10.0.0.0/16" in steps.run(facts, *names, code=1)
    steps.write("postgresql.conf", settings)
    steps.run(facts, *names)
    assert (steps.directory / "etc/postgresql.password").read_text() == "first\n"
    assert list((steps.directory / "kept").iterdir()) == []


APT = "export APT_CONFIG=$PWD/apt.conf"
DNF = "etc/dnf/automatic.conf"


def plan_upgrades(steps, enabled="", more=""):
    """Run the step for PostgreSQL on a node with some enabled timers."""
    steps.write("apt.conf", f'Dir::Etc "{steps.directory}/etc/apt";')
    facts = f"""{APT}; . {REPOSITORY}/xml/defaults/recommended.conf
        packages=postgresql service_unit='' configured=''
        systemctl() {{ case $1 in show) echo "$fragment" ;; is-enabled) [ "$2" = "{enabled}" ] ;; esac; }}"""
    script = step("upgrades").replace("/etc/", "./etc/")
    return steps.run("\n".join([facts, step("helpers"), more]), then=script)


def skipped_by_apt(steps, *packages):
    """unattended-upgrades matches the beginning of each name with the expressions of this list."""
    dump = "apt-config dump --no-empty --format %v%n Unattended-Upgrade::Package-Blacklist"
    listed = steps.run(APT, after=dump).removeprefix(NO_CHANGE).split()
    return [name for name in packages if any(re.match(one, name) for one in listed)]


def skipped_by_dnf(steps, *packages):
    settings = configparser.ConfigParser()
    settings.read(steps.directory / DNF)
    listed = re.split(r"[,\s]+", settings.get("base", "excludepkgs", fallback=""))
    return [name for name in packages if any(fnmatch.fnmatch(name, one) for one in listed)]


def test_apt_goes_on_without_the_cluster_and_the_service(steps):
    steps.write("etc/apt/apt.conf.d/50own", 'Unattended-Upgrade::Package-Blacklist { "vim"; };')
    assert "disabled" not in plan_upgrades(steps, "apt-daily-upgrade.timer")
    spared = ["pacemaker", "libknet1", "postgresql-17", "vim"]
    assert skipped_by_apt(steps, *spared, "openssl", "openssh-server", "libc6") == spared
    assert NO_CHANGE in plan_upgrades(steps, "apt-daily-upgrade.timer")
    plan_upgrades(steps, more="removing=yes")
    assert skipped_by_apt(steps, *spared) == ["vim"]


def test_cluster_stays_skipped_while_it_has_other_resources(steps):
    steps.write("etc/apt/apt.conf.d/empty")
    steps.write(DNF, "[commands]\n")
    restarts = steps.write("etc/needrestart/conf.d/README").parent
    plan_upgrades(steps)
    for others, left in (("yes", ["pacemaker"]), ("", [])):
        removal = f"removing=yes other_services={others}"
        plan_upgrades(steps, more=removal)
        assert skipped_by_apt(steps, "pacemaker", "postgresql") == left
        assert skipped_by_dnf(steps, "pacemaker", "postgresql") == left
        assert ["pacemaker" in one.read_text() for one in restarts.glob("*.conf")] == [True] * len(
            left
        )
        assert NO_CHANGE in plan_upgrades(steps, more=removal)


def test_package_of_an_own_unit_is_skipped(steps):
    steps.write("etc/apt/apt.conf.d/empty")
    plan_upgrades(steps, more="service_unit=web fragment=/usr/lib/systemd/system/nginx.service")
    assert skipped_by_apt(steps, "nginx-common", "systemd") == ["nginx-common"]


@pytest.mark.parametrize(
    ("before", "own"),
    [
        ("[base]\ndebuglevel = 1\n[email]\nemail_to = root\n", []),
        ("[base]\nexcludepkgs=vim,pacemaker*\n", ["pacemaker", "vim"]),
        ("[base]\nexcludepkgs =\n  vim\n", ["vim"]),
        ("[commands]\napply_updates = yes\n", []),
    ],
)
def test_dnf_goes_on_without_the_cluster_and_its_services(steps, before, own):
    file, every = steps.write(DNF, before), ["pacemaker", "postgresql", "nginx", "vim", "openssl"]
    file.chmod(0o600)
    services = ["", "name=web packages=nginx"]
    for service in services:
        assert "disabled" not in plan_upgrades(steps, "dnf-automatic-install.timer", service)
    for service in services:
        assert NO_CHANGE in plan_upgrades(steps, more=service)
    assert set(skipped_by_dnf(steps, *every)) == {"pacemaker", "postgresql", "nginx", *own}
    plan_upgrades(steps, more="removing=yes")
    assert set(skipped_by_dnf(steps, *every)) == {"pacemaker", "nginx", *own}
    plan_upgrades(steps, more="removing=yes name=web")
    assert skipped_by_dnf(steps, *every) == own
    assert ("excludepkgs" in file.read_text(), file.stat().st_mode & 0o777) == (bool(own), 0o600)


@pytest.mark.parametrize(
    ("timer", "file", "settings", "reboots"),
    [
        (
            "apt-daily-upgrade",
            "etc/apt/apt.conf.d/50own",
            'Unattended-Upgrade::Automatic-Reboot "yes";',
            True,
        ),
        ("dnf-automatic-install", DNF, "reboot = when-needed", True),
        ("dnf5-automatic", DNF, "apply_updates=True\nreboot=when-changed", True),
        ("dnf-automatic", DNF, "apply_updates = yes\nreboot = never", False),
        ("dnf-automatic", DNF, "apply_updates = no\nreboot = when-needed", False),
        ("os-update", "etc/os-update.conf", "", True),
        ("transactional-update", "etc/transactional-update.conf", "", True),
    ],
)
def test_only_updaters_that_reboot_are_disabled(steps, timer, file, settings, reboots):
    steps.write(file, settings + "\n")
    assert (f"~ unit {timer}.timer: disabled" in plan_upgrades(steps, f"{timer}.timer")) == reboots


def test_online_update_of_yast_is_turned_off(steps):
    job = steps.write("etc/cron.weekly/other").with_name("opensuse.org-online_update")
    job.symlink_to("/usr/lib/YaST2/bin/online_update")
    plan_upgrades(steps)
    assert [path.name for path in job.parent.iterdir()] == ["other"]


def test_updater_that_is_off_is_named_and_left_off(steps):
    steps.write(DNF, "[commands]\n")
    said = plan_upgrades(steps)
    assert "systemctl enable --now dnf-automatic-install.timer" in said
    assert "~ unit" not in said
    assert "note:" not in plan_upgrades(steps, "dnf-automatic-install.timer")


def test_needrestart_leaves_the_cluster_and_the_service_alone(steps):
    directory = steps.write("etc/needrestart/conf.d/README").parent
    plan_upgrades(steps, more="service_unit=shop@1.service fragment=''")
    (file,) = directory.glob("*.conf")
    spared = ["pacemaker.service", "sbd.service", "shop@1.service"]
    ask = "do shift; for $u (@ARGV) { print qq($u\\n) if grep { $u =~ $_ } keys %{$nrconf{override_rc}} }"
    argv = ["perl", "-e", ask, file, *spared, "ssh.service"]
    assert subprocess.check_output(argv, text=True).split() == spared


@pytest.mark.parametrize(
    ("password", "lock", "code"), [("linux", "", 1), ("linux", "!", 0), ("another", "", 0)]
)
def test_only_the_password_that_crmsh_sets_is_refused(steps, password, lock, code):
    hashed = subprocess.check_output(["openssl", "passwd", "-6", password], text=True).strip()
    shadow = f"getent() {{ echo 'hacluster:{lock}{hashed}:20000::::::'; }}"
    said = steps.run(shadow, "hacluster", code=code)
    assert ("passwd hacluster" in said) == bool(code)
    assert hashed not in said


def test_node_needs_the_check_of_nginx_if_the_resource_names_it(steps):
    facts = 'nginx_config=cib.xml; need() { echo "needs $1"; }'
    assert "nginx-accepts" not in steps.run(facts, "nginx")
    resource = """<resources><primitive id="shop-service" class="ocf" provider="heartbeat" type="nginx">
        <instance_attributes id="a"><nvpair id="b" name="external_monitor30_cmd"
        value="/usr/libexec/ocf-aws/nginx-accepts"/></instance_attributes></primitive></resources>"""
    steps.write(
        "cib.xml", (steps.directory / "cib.xml").read_text().replace("<resources/>", resource)
    )
    assert "needs ./nginx-accepts" in steps.run(facts, "nginx")
