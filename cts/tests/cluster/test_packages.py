# SPDX-License-Identifier: GPL-2.0-or-later
"""The packages: what they install, and an upgrade to them while a cluster uses the agents."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import release, services, setup, verbs, web_group
from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from harness.package import INSTALLED, PACKAGES, as_build
from harness.service_watch import PATIENT_S, SETTLE_S, Watch
from harness.web_group import ADDRESS, MONITOR_S
from lab.handle import Lab
from lab.machines.set_up import with_agent_of_postgresql
from lab.state import REPOSITORY, until
from lab.topology import SCENARIOS, WEB_PORT

PAGES = "usr/share/doc/ocf-aws"

pytestmark = pytest.mark.long


def run(*argv: str | Path, **options: object) -> str:
    """Run a command that must succeed, and return its output."""
    done = subprocess.run(argv, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, f"{argv}: {done.stdout}{done.stderr}"
    return done.stdout


@pytest.fixture(scope="module")
def deb() -> Path:
    """Build all packages. `make check` runs the unit tests."""
    environment = os.environ | {"DEB_BUILD_OPTIONS": "nocheck"}
    make = ["make", "-C", REPOSITORY, "deb", "dsc", "rpm", "srpm"]
    run(*make, "RPMBUILD=rpmbuild --without check", env=environment)
    (found,) = PACKAGES.glob("ocf-aws_*.deb")
    return found


@pytest.fixture(scope="module")
def rpm(deb: Path) -> Path:
    (found,) = PACKAGES.glob("*/ocf-aws-[0-9]*.rpm")
    return found


@pytest.fixture(scope="module")
def rpms(rpm: Path) -> list[Path]:
    """The RPM, and that of the agent for PostgreSQL."""
    return [rpm, rpm.with_name(rpm.name.replace("ocf-aws-", "ocf-aws-postgresql-"))]


def unpack(deb: Path, root: Path) -> None:
    """Install both packages into a directory, like apt, without the packages that they need."""
    database = root / "var/lib/dpkg"
    for name in ("updates", "info", "triggers"):
        (database / name).mkdir(parents=True)
    (database / "status").touch()
    options = [f"--root={root}", "--force-depends", "--force-script-chrootless"]
    run("dpkg", *options, "--unpack", *with_agent_of_postgresql(deb))


@pytest.fixture
def root(deb: Path, tmp_path: Path) -> Path:
    """The package, installed into a directory."""
    unpack(deb, tmp_path / "root")
    return tmp_path / "root"


def files(directory: Path) -> set[str]:
    """Return the files of a package but those that the formats keep elsewhere."""
    found = (path for path in directory.rglob("*") if not path.is_dir())
    names = {str(path.relative_to(directory)).removesuffix(".gz") for path in found}
    elsewhere = r"changelog|copyright|\.build-id|/licenses/|/lintian/|var/lib"
    return {name for name in names if not re.search(elsewhere, name)}


@pytest.fixture(scope="module")
def rpm_root(rpms: list[Path], tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of both RPMs in a directory."""
    directory = tmp_path_factory.mktemp("rpm")
    for rpm in rpms:
        run("sh", "-c", f"rpm2cpio {rpm} | cpio --quiet -id", cwd=directory)
    return directory


def test_both_packages_have_the_same_files(root: Path, rpm_root: Path) -> None:
    assert files(rpm_root) == files(root)
    assert {path.name for path in (root / INSTALLED).iterdir()} == {
        path.parent.name for path in REPOSITORY.glob("agents/*/*.c") if "_" not in path.parent.name
    } - {"ocf-aws"}


def test_only_the_package_of_the_agent_for_postgresql_needs_libpq(
    deb: Path, rpms: list[Path]
) -> None:
    debs = with_agent_of_postgresql(deb)
    wanted = {f"{INSTALLED}/postgresql"}
    wanted |= {f"usr/share/man/{place}man7/ocf_aws_postgresql.7" for place in ("", "ja/")}
    for packages, contents, needs, same_version in (
        (debs, "dpkg-deb --contents {}", "dpkg-deb --field {} Depends", r"ocf-aws \(= "),
        (rpms, "rpm -qpl {}", "rpm -qp --requires {}", r"ocf-aws\S* = "),
    ):
        main, own = (run(*contents.format(each).split()) for each in packages)
        assert [name for name in wanted if name in main or name not in own] == []
        main, own = (run(*needs.format(each).split()) for each in packages)
        assert ("libpq" in main, "libpq" in own) == (False, True)
        assert re.search(same_version, own)


def test_agents_of_the_rpm_fail_over(rpm_root: Path, tmp_path: Path) -> None:
    with Lab.running(lab_name("rpm"), agents=rpm_root / INSTALLED) as lab:
        web_group.create(lab)
        with web_group.watching(lab, tmp_path / "client.jsonl") as watch:
            first = watch.active
            lab.exec(first, "pcs", "node", "standby", first)
            watch.wait_served_by(watch.other(first))
            assert watch.fail_count(ADDRESS) == 0


@pytest.fixture
def git_root(tmp_path):
    """What `make install` leaves of a clone that is then deleted."""
    clone, root = tmp_path / "clone", tmp_path / "root"
    run("git", "clone", "--depth=1", REPOSITORY.as_uri(), clone)
    run("make", "-C", clone, "install", f"DESTDIR={root}")
    shutil.rmtree(clone)
    return root


@pytest.mark.parametrize("source", ["root", "git_root"])
def test_installed_programs_set_up_a_cluster_that_fails_over(source, request, tmp_path):
    root, drawn = request.getfixturevalue(source), setup.draw()
    scenario = SCENARIOS["textbook"](2)
    with setup.formed(lab_name("installed"), scenario, drawn, agents=as_build(root)) as lab:
        services.nginx(lab)
        operator = verbs.Verbs(lab)
        service = f"--service nginx --nginx-config /srv/nginx.conf --port {WEB_PORT}"
        operator.protect(drawn.name, *service.split(), "--ip", drawn.ip)
        active, standby = operator.roles(drawn.name)
        operator.verb(active, "switchover", drawn.name)
        assert operator.roles(drawn.name) == [standby, active]
        operator.accept(tmp_path, "client")


def test_all_examples_and_pages_are_installed(root: Path) -> None:
    for file in {*REPOSITORY.glob("xml/*/**/*"), *REPOSITORY.glob("docs/**/*")}:
        installed = root / PAGES / file.relative_to(REPOSITORY)
        assert installed.exists(), file
        assert installed.stat().st_mode & 0o100 == file.stat().st_mode & 0o100, file


def test_packages_and_their_agents_name_the_commit(
    deb: Path, root: Path, rpm: Path, rpm_root: Path
) -> None:
    version = run("dpkg-deb", "--field", deb, "Version")
    assert f".g{run('git', '-C', REPOSITORY, 'rev-parse', 'HEAD')[:7]}" in version
    assert run("rpm", "-qp", "--qf", "%{VERSION}-%{RELEASE}\\n", rpm) == version.replace("+", "-1.")
    for installed in (root, rpm_root):
        assert run(installed / INSTALLED / "route-table-vip", "--version") == version


def test_packages_require_the_libcurl_of_their_build(deb: Path, rpm: Path) -> None:
    version = re.escape(run("pkg-config", "--modversion", "libcurl").strip())
    assert re.search(rf"libcurl4\w* \(>= {version}\)", run("dpkg-deb", "--field", deb, "Depends"))
    assert re.search(rf"libcurl\S* >= {version}\n", run("rpm", "-qp", "--requires", rpm))


def test_tools_of_the_distributions_find_nothing(deb: Path, rpms: list[Path]) -> None:
    debian = [*with_agent_of_postgresql(deb), *PACKAGES.glob("*.dsc")]
    run("lintian", "--allow-root", "--fail-on", "error,warning", *debian)
    filters = REPOSITORY / "rpm" / "ocf-aws.rpmlintrc"
    found = run("rpmlint", "-r", filters, *rpms, *PACKAGES.glob("*.src.rpm"))
    assert " 0 errors, 0 warnings" in found


def test_acceptance_test_runs_where_it_is_installed(root: Path, rpm_root: Path) -> None:
    for installed in (root, rpm_root):
        assert "--disrupt" in run(installed / "usr/bin/ocf-aws-acceptance", "--help")


def test_command_is_installed_with_its_pages_and_completion(root: Path, rpm_root: Path) -> None:
    for installed in (root, rpm_root):
        assert "no-quorum" in run(installed / "usr/bin/ocf-aws", "explain")
        assert files(installed) >= {
            "usr/share/man/man1/ocf-aws.1",
            "usr/share/man/ja/man1/ocf-aws.1",
            "usr/share/bash-completion/completions/ocf-aws",
        }


def test_steps_and_the_text_of_the_aws_script_are_installed(root: Path, rpm_root: Path) -> None:
    for installed in (root, rpm_root):
        programs = installed / "usr/libexec/ocf-aws"
        assert files(programs / "steps") == files(REPOSITORY / "agents/steps")
        scripts = [programs / "aws.sh", *programs.glob("steps/*")]
        assert [path.name for path in scripts if os.access(path, os.X_OK)] == ["run"]
        assert (programs / "aws.sh").read_bytes() == (BUILD / "libexec/aws.sh").read_bytes()


def test_links_between_installed_pages_work(root: Path) -> None:
    for page in (root / PAGES).rglob("*.md"):
        for target in re.findall(r"\]\(([^)#]+)", page.read_text()):
            assert target.startswith("http") or (page.parent / target).exists(), (page, target)


@pytest.fixture
def upgraded(tmp_path: Path) -> Iterator[tuple[Lab, Path]]:
    """A cluster that uses the released agents as `make install` has installed them."""
    root = tmp_path / "root"
    release.make(release.build(), "install", f"DESTDIR={root}")
    with Lab.running(lab_name("packages"), agents=root / INSTALLED) as lab:
        web_group.create(lab)
        yield lab, root


def test_package_replaces_agents_in_use(
    upgraded: tuple[Lab, Path], deb: Path, tmp_path: Path
) -> None:
    """Nothing is stopped or started, no monitor fails, and the new agents can take over."""
    lab, root = upgraded
    with web_group.watching(lab, tmp_path / "client.jsonl", PATIENT_S) as watch:
        before = (root / INSTALLED / "route-table-vip").read_bytes()
        unpack(deb, root)
        assert (root / INSTALLED / "route-table-vip").read_bytes() != before
        _wait_for_monitors(lab, watch)
        assert (watch.operations, watch.fail_count(ADDRESS), watch.lost) == ([], 0, [])
        first = watch.active
        lab.exec(first, "pcs", "node", "standby", first)
        watch.wait_served_by(watch.other(first))
        assert watch.fail_count(ADDRESS) == 0


def _wait_for_monitors(lab: Lab, watch: Watch) -> None:
    """Wait until the agent of the package has asked EC2 twice, with a monitor in between."""
    for _ in range(2):
        lab.clear_requests()
        until(
            lambda: any(entry["action"] == "DescribeRouteTables" for entry in lab.requests()),
            SETTLE_S,
            "a monitor to ask EC2",
        )
        watch.wait_monitor_succeeds(ADDRESS, MONITOR_S)
