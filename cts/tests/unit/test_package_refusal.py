# SPDX-License-Identifier: GPL-2.0-or-later
"""The packages refuse to remove a file that the cluster uses. dpkg and rpm install small stand-ins."""

import os
import subprocess
from pathlib import Path

import pytest
from harness import release
from lab.state import REPOSITORY

WRITE = REPOSITORY / "agents/ocf-aws/upgrade/write-preinst"
KEPT = "usr/lib/ocf/resource.d/aws/route-table-vip"
AGENT, HOOK, FENCE = (
    "usr/lib/ocf/resource.d/ocf-aws/old",
    "usr/libexec/ocf-aws/hook",
    "usr/sbin/off",
)
CIB = """<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="options">{properties}</cluster_property_set></crm_config>
<nodes/><resources>{resources}</resources><constraints/>{more}</configuration><status/></cib>"""
CONTROL = (
    "Package: ocf-aws\nVersion: {}\nArchitecture: all\nMaintainer: a <a@b>\nDescription: test\n"
)
SPEC = """Name: ocf-aws\nVersion: {version}\nRelease: 1\nSummary: test\nLicense: none\nAutoReq: no
%description\ntest\n%install\ncp -a {files}/. %{{buildroot}}\n{write} rpm %{{buildroot}} >preinst
%pre -f preinst\n%files\n{listed}\n"""
MONITOR = '<operations><op id="m" name="monitor" interval="10s" {}/></operations>'


def pair(kind, name, value):
    return f'<{kind}_attributes id="{kind}"><nvpair id="p" name="{name}" value="{value}"/></{kind}_attributes>'


def old(content=""):
    return f'<primitive id="r" class="ocf" provider="ocf-aws" type="old">{content}</primitive>'


def other(value, agent="Dummy"):
    content = pair("instance", "command", value)
    return (
        f'<primitive id="r" class="ocf" provider="heartbeat" type="{agent}">{content}</primitive>'
    )


def cib(resources="", maintenance="false", more=""):
    properties = f'<nvpair id="mode" name="maintenance-mode" value="{maintenance}"/>'
    return CIB.format(properties=properties, resources=resources, more=more)


def run(*argv, **environment):
    environment = {"PATH": os.environ["PATH"]} | {k: str(v) for k, v in environment.items()}
    return subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)


def write(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture(scope="module")
def debs(tmp_path_factory):
    directory = tmp_path_factory.mktemp("debs")
    for version, files in (("1", [KEPT, AGENT, HOOK, FENCE]), ("2", [KEPT])):
        tree = directory / version
        for file in files:
            write(tree / file, version)
        write(tree / "DEBIAN/control", CONTROL.format(version))
        write(tree / "DEBIAN/preinst", run(WRITE, "dpkg", tree).stdout)
        (tree / "DEBIAN/preinst").chmod(0o755)
        assert run("dpkg-deb", "--build", tree, f"{tree}.deb").returncode == 0
    return directory


class Node:
    """A directory with the database of dpkg, and the saved CIB of a stopped cluster."""

    def __init__(self, root: Path, debs: Path):
        self.root, self.debs = root, debs
        write(root / "var/lib/dpkg/status")

    def save(self, text):
        write(self.root / "var/lib/pacemaker/cib/cib.xml", text)

    def install(self, version, **environment):
        options = [f"--root={self.root}", f"--log={self.root}/log", "--force-not-root"]
        deb = self.debs / f"{version}.deb"
        return run("dpkg", *options, "--force-script-chrootless", "--install", deb, **environment)

    def is_refused(self, path):
        done = self.install("2")
        if done.returncode == 0:
            assert not (self.root / AGENT).exists()
            return False
        assert f"this package removes /{path}, which r still uses" in done.stderr
        assert "ocf-aws upgrade" in done.stderr
        assert {(self.root / file).read_text() for file in (KEPT, AGENT, HOOK, FENCE)} == {"1"}
        return True


@pytest.fixture
def node(tmp_path, debs):
    node = Node(tmp_path, debs)
    assert node.install("1").returncode == 0
    return node


UNMANAGED = pair("meta", "is-managed", "false")
TEMPLATE = (
    '<template id="t" class="ocf" provider="ocf-aws" type="old"/><primitive id="r" template="t"/>'
)
CASES = {
    "agent": (cib(old()), AGENT),
    "agent in a clone": (cib(f'<clone id="c">{old()}</clone>'), AGENT),
    "agent of a template": (cib(TEMPLATE), AGENT),
    "fence agent": (cib('<primitive id="r" class="stonith" type="off"/>'), FENCE),
    "parameter": (cib(other(f"true;/{HOOK} --now")), HOOK),
    "alert": (cib(more=f'<alerts><alert id="r" path="/{HOOK}"/></alerts>'), HOOK),
    "unmanaged, but monitored": (cib(old(UNMANAGED + MONITOR.format(""))), AGENT),
    "unmanaged": (cib(old(UNMANAGED + MONITOR.format('enabled="false"'))), None),
    "maintenance mode": (cib(old(), maintenance="TRUE"), None),
    "group in maintenance": (
        cib(f'<group id="g">{pair("meta", "maintenance", "true")}{old()}</group>'),
        None,
    ),
    "similar path": (cib(other(f"/{HOOK}-of-mine")), None),
    "file that stays": (cib(other(f"/{KEPT}")), None),
}


@pytest.mark.parametrize("case", CASES)
def test_saved_configuration_decides(node, case):
    text, path = CASES[case]
    node.save(text)
    assert node.is_refused(path) == (path is not None)


def test_handler_of_a_disk_counts(node):
    write(node.root / "etc/drbd.d/db.res", f'fence-peer "/{HOOK} /usr/lib/drbd/handler";')
    node.save(cib(other("db", agent="drbd")))
    assert node.is_refused(HOOK)


@pytest.mark.parametrize("maintenance", ["true", "false"])
@pytest.mark.parametrize(
    ("bindir", "order", "is_ours"),
    [
        ("/srv/postgresql-bin", "own", True),
        ("/usr/bin", "demote-then-no-db", True),
        ("/usr/bin", "own", False),
    ],
)
def test_database_of_paf_counts_although_its_agent_stays(node, bindir, order, is_ours, maintenance):
    paf = other(bindir, agent="pgsqlms").replace('id="r"', 'id="db"')
    constraint = f'<constraints><rsc_order id="{order}" first="db" then="db"/></constraints>'
    node.save(cib(paf, maintenance).replace("<constraints/>", constraint))
    said = node.install("2").stderr
    assert ("replaces the agent that db still" in said) == (is_ours and maintenance == "false")
    assert (node.root / AGENT).exists() == ("ocf-aws-postgresql on all nodes" in said)


@pytest.mark.parametrize("of_disk", [False, True])
def test_copy_of_a_database_counts_although_its_agent_stays(node, of_disk):
    copy = (
        '<primitive id="db-copy" class="ocf" provider="ocf-aws" type="remote-copy">{}</primitive>'
    )
    node.save(cib(copy.format(pair("instance", "mirror", "db") * of_disk)))
    assert ("that db-copy still uses" in node.install("2").stderr) != of_disk
    assert (node.root / AGENT).exists() != of_disk


@pytest.mark.parametrize("maintenance", ["true", "false"])
def test_second_package_does_not_take_the_program_of_a_managed_database(node, debs, maintenance):
    """Its first installation runs the script of ocf-aws, which may be unpacked only afterwards."""
    write(node.root / "usr/libexec/ocf-aws/postgresql")
    node.save(cib(old(), maintenance))
    places = {"DPKG_ROOT": node.root, "DPKG_ADMINDIR": node.root / "var/lib/dpkg"}
    done = run(debs / "2/DEBIAN/preinst", "install", **places)
    assert (
        (done.returncode != 0) == (f"removes /{AGENT}" in done.stderr) == (maintenance == "false")
    )


@pytest.mark.parametrize(
    ("agent", "is_named"), [("pgsql", True), ("pgsqlms", True), ("Dummy", False)]
)
def test_package_of_the_agent_for_postgresql_is_named_for_a_database(node, agent, is_named):
    node.save(cib(other(f"/{HOOK}", agent=agent)))
    assert ("ocf-aws and ocf-aws-postgresql on all" in node.install("2").stderr) == is_named


@pytest.mark.parametrize(
    ("argument", "is_refused"), [("remove", True), ("0", True), ("upgrade", False), ("1", False)]
)
def test_agent_for_postgresql_is_not_removed_from_a_cluster(tmp_path, argument, is_refused):
    """dpkg gives a word, and rpm a number. CIB_file stands for a running cluster."""
    database = '<primitive id="r" class="ocf" provider="aws" type="postgresql"/>'
    write(tmp_path / "cib", cib(database, maintenance="true"))
    script = REPOSITORY / "debian/ocf-aws-postgresql.prerm"
    done = run(script, argument, CIB_file=tmp_path / "cib")
    assert (done.returncode != 0, "with one command" in done.stderr) == (is_refused, is_refused)


def test_corosync_does_not_depend_on_the_program_that_has_moved(tmp_path):
    drop_in = tmp_path / "etc/systemd/system/corosync.service.d/postgresql.conf"
    write(drop_in, release.file(release.FIFTH, "agents/postgresql/hooks/postgresql-rejoin.conf"))
    for _ in range(2):
        done = run(REPOSITORY / "debian/ocf-aws.postinst", "configure", DPKG_ROOT=tmp_path)
        assert done.returncode == 0, done.stderr
    assert "\nExecStartPre=-/usr/libexec/ocf-aws/postgresql rejoin\n" in drop_in.read_text()


def test_node_without_a_cluster_is_upgraded(node):
    assert not node.is_refused(None)


def test_first_installation_removes_nothing(tmp_path, debs):
    node = Node(tmp_path, debs)
    node.save(cib(old()))
    assert node.install("2").returncode == 0


def test_unreadable_configuration_is_no_proof(node):
    node.save("<cib")
    assert "cannot tell" in node.install("2").stderr
    assert "確認できません" in node.install("2", LANG="ja_JP.UTF-8").stderr
    assert (node.root / AGENT).exists()


def test_rpm_refuses_to_remove_the_target_of_a_link(tmp_path):
    """The files of these packages are below tmp_path, and CIB_file stands for a running cluster."""
    place, live = tmp_path / "installed", tmp_path / "cib"
    write(tmp_path / ".rpmmacros", f"%_dbpath {tmp_path}/db\n%_topdir {tmp_path}/top\n")
    for version, names in (("1", ["kept", "hook"]), ("2", ["kept"])):
        files = tmp_path / version
        for name in names:
            write(files / place.relative_to("/") / name, version)
        spec = SPEC.format(version=version, files=files, write=WRITE, listed=place)
        write(tmp_path / "spec", spec)
        built = run("rpmbuild", "-bb", tmp_path / "spec", HOME=tmp_path)
        assert built.returncode == 0, built.stderr

    def install(version):
        (rpm,) = tmp_path.glob(f"top/RPMS/*/ocf-aws-{version}-*")
        return run("rpm", "--upgrade", "--nodeps", rpm, HOME=tmp_path, CIB_file=live)

    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/psql").symlink_to(place / "hook")
    write(live, cib(other(tmp_path / "bin")))
    assert install("1").returncode == 0
    assert f"removes {place}/hook, which r still uses" in install("2").stderr
    assert {path.name: path.read_text() for path in place.iterdir()} == {"kept": "1", "hook": "1"}
    write(live, cib(other(tmp_path / "bin"), maintenance="true"))
    assert install("2").returncode == 0
    assert {path.name: path.read_text() for path in place.iterdir()} == {"kept": "2"}
