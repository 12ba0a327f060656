# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws setup` with --nodes and --region, with which it asks neither a cluster nor AWS."""

import os
import pty
import subprocess
from pathlib import Path

import pytest
import yaml
from harness.definition import JAPANESE, TWO, WRONG, environment, run, setup_command

THREE = f"{TWO},c=10.0.6.10"
NGINX = "--name web --service nginx --clients 10.0.0.0/16 --ip 10.1.0.10"
POSTGRESQL = "--name db --service postgresql --programs /usr/bin --clients 10.0.0.0/16"
REMOTE = f"{POSTGRESQL} --dns-name db.corp.example --remote-nodes"
FAR = "10.2.2.10,10.2.4.10"
GROUP = "--target-group arn:aws:elasticloadbalancing:eu-central-1:111111111111:targetgroup/web/0a1b"
VPN = (
    "--vpn-connection far --vpn-networks 10.2.0.0/16 --ping-source 10.1.1.1 --ping-target 10.1.2.1"
)


def setup(directory, options, *more, language="C"):
    return run(directory, *setup_command(options, *more), language=language)


def keys_in(file):
    """Return the keys of the only service, as another reader of YAML sees them."""
    (keys,) = yaml.safe_load(file.read_text())["services"].values()
    return keys


# --- input ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("options", "said"),
    [
        (f"{POSTGRESQL} --ip 10.1.0.1 --data replication --quorum-device", "Take data disk"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --data none", "would lose its data"),
        (f"{POSTGRESQL} --ip 10.1.0.1", "--disk NODE=VOLUME,... is missing"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1", "disk lacks the node b"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,a=vol-2", '--disk has "a" twice'),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,b=vol-1", '--disk has "vol-1" twice'),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,x=vol-2", "x is no node"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=sdf,b=sdf", '--disk "a=sdf" is not valid; allowed'),
        (f"{POSTGRESQL} --ip 10.1.0.1 {THREE} --data disk", "is for two nodes, but there are 3"),
        (f"{REMOTE} 10.2.2.10", "give both nodes"),
        (f"{REMOTE} 10.2.2.10,10.0.4.10", "10.0.4.10 is a node of this cluster"),
        (f"{REMOTE} {FAR} {THREE}", "needs two nodes in each region"),
        (f"{REMOTE} {FAR} --replica --import /srv/old", "leave out import"),
        (f"{REMOTE} {FAR} --booth-ip 10.1.1.1", "leave out booth-ip"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --remote-nodes {FAR}", "a way to the active region"),
        (f"{NGINX} --remote-nodes {FAR}", "only for service postgresql"),
        (f"{NGINX} --asynchronous", "asynchronous has no effect here"),
        (f"{NGINX} --fencing watchdog", "needs a third vote"),
        (f"{NGINX} --fencing watchdog --quorum-device --token 5", "from 2000 to 60000"),
        (f"{NGINX} --fencing sbd", "allowed is one of ec2, ec2+watchdog, watchdog, fence_aws"),
        (f"{NGINX} --data replication", "only for service postgresql"),
        (f"{NGINX} --start /opt/start", "start has no effect here"),
        (f"{NGINX} --ip 10.1.0.11", "--ip is given twice"),
        (f"{NGINX} --port 65536", "a port from 1 to 65535"),
        (f"{NGINX} --more-ports 90-80", "7000-7010 or udp/514"),
        (f"{NGINX} --more-ports 90,tcp/90", "twice"),
        (f"{NGINX} --more-ports 3000-4000 --probe-port 3998 {GROUP}", "is a port of the service"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,b=vol-2 --port udp/1", "one TCP port"),
        (f"{NGINX} --dns-name a.xcorp.example --dns-zone corp.example", "outside dns-zone"),
        (f"{NGINX} --without ip", "an option that is not also given"),
        (f"{NGINX} --without pi", '--without "pi" is not valid'),
        ("--sid ha1", "three capital letters"),
        ("--instance-number 0", "two digits"),
        ("--check-url http://localhost:80800/", "a port from 1 to 65535"),
        ("--check-url http://:80/", "with a host"),
        ("--check pg_isready -h x", "put the whole command of --check in quotes"),
        (f"{NGINX} --port", '--port "" is not valid'),
        (f"{NGINX} --probe-port 80 {GROUP}", "is a port of the service"),
        (f"{NGINX} --probe-port 3998", "--target-group ARN is missing"),
        (f"{NGINX} --prot 80", '"--prot" is no option'),
        (f"{NGINX} --nginx-config /etc/../x", "an absolute path"),
        (f"{NGINX} --nodes a=10.0.2.10", "only one node"),
        (
            f"{NGINX} --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2",
            "cannot leave its VPC",
        ),
        ("--name web --service nginx --ip 10.1.0.10/32", "without a prefix length"),
        ("--start 受注", "one line of ASCII"),
        ("--name web --service nginx --elastic-ip 52.9.0.12", "--clients NETWORK,... is missing"),
        ("--name web --service systemd --ip 10.1.0.1", "systemd:UNIT"),
        ("--name web --service systemd:a;b --ip 10.1.0.1", "systemd:UNIT"),
        ("--name web --service systemd:web --ip 10.1.0.1", "check-port, check-url or check"),
        ('--name "a\'b" --service nginx --ip 10.1.0.1', "up to 24 letters"),
        ("--name 受注 --service nginx --ip 10.1.0.1", '"<U+53D7><U+6CE8>" is not valid'),
        ("--name fence --service nginx --ip 10.1.0.1 --clients ::/0", "choose another name"),
        (
            "--name f --service nfs --disk a=vol-1,b=vol-2 --dns-name f.a.b --clients ::/0",
            "Give ip",
        ),
    ],
)
def test_what_cannot_work_is_refused_and_nothing_is_written(options, said, tmp_path):
    done = setup(tmp_path, options)
    assert (done.returncode, done.stdout) == (WRONG, "")
    assert said in done.stderr
    assert not setup(tmp_path, options, language=JAPANESE).stderr.isascii() or "--token" in options
    assert list(tmp_path.iterdir()) == []


def test_vpn_gateway_does_not_open_the_port_of_its_own_service(tmp_path):
    options = f"--name shop --service nginx --ip 10.1.0.10 --clients 10.0.2.0/24 {VPN}"
    done = setup(tmp_path / "open", options)
    assert done.returncode == WRONG and "forwarded-ports" in done.stderr
    assert setup(tmp_path / "named", f"{options} --forwarded-ports 443").returncode == 0
    assert setup(tmp_path / "apart", f"{options} --gateways b").returncode == 0


# --- the file ------------------------------------------------------------------------------------


def test_only_the_file_is_written_and_it_has_no_default(tmp_path):
    done = setup(tmp_path, f"{POSTGRESQL} --ip 10.1.0.10 --data replication")
    assert "ocf-aws apply db.yaml" in done.stdout
    assert [file.name for file in tmp_path.iterdir()] == ["db.yaml"]
    assert yaml.safe_load((tmp_path / "db.yaml").read_text()) == {
        "cluster": {"nodes": {"a": "10.0.2.10", "b": "10.0.4.10"}, "region": "eu-central-1"},
        "services": {
            "db": {
                "service": "postgresql",
                "data": "replication",
                "programs": "/usr/bin",
                "ip": "10.1.0.10",
                "clients": "10.0.0.0/16",
            }
        },
    }


@pytest.mark.parametrize(
    "text",
    ["a: b # c", "! test -e x", "*x", "&x", "[ -e x ]", "{ x; }", "'a' \"b\" \\", "null", "00"],
)
def test_command_comes_back_from_the_file(text, tmp_path):
    options = "--name shop --service scripts --stop /bin/true --check /bin/true"
    assert setup(tmp_path, options, "--start", text).returncode == 0
    assert setup(tmp_path, "--name shop --user shop").returncode == 0
    assert keys_in(tmp_path / "shop.yaml")["start"] == text


def test_omitted_options_keep_their_values_until_they_are_cleared(tmp_path):
    file = tmp_path / "web.yaml"
    named = "--dns-name a.b.corp.example --dns-zone corp.example --set web-name/parameters/ttl=5"
    assert setup(tmp_path, f"{NGINX} {named} --more-ports 443,7000-7010,udp/514").returncode == 0
    first = keys_in(file)
    assert first["resources"] == {"web-name": {"parameters": {"ttl": 5}}}
    assert setup(tmp_path, "--name web --port 81").returncode == 0
    assert keys_in(file) == first | {"port": 81}
    assert setup(tmp_path, "--name web --without more-ports,port").returncode == 0
    assert set(first) - set(keys_in(file)) == {"more-ports"}


def test_cleared_option_takes_those_with_it_that_depend_on_it(tmp_path):
    setup(tmp_path, f"{NGINX} --dns-name a.b.corp.example --dns-zone corp.example")
    assert setup(tmp_path, "--name web --without dns-name").returncode == 0
    assert "corp.example" not in (tmp_path / "web.yaml").read_text()


@pytest.mark.parametrize(
    "edit",
    [
        lambda text: text + "# ticket 4711\n",
        lambda text: text.replace("10.0.0.0/16", "10.0.0.0/24"),
        lambda text: text.partition("\n")[2],
    ],
    ids=["comment", "value", "heading"],
)
def test_edited_file_is_not_rewritten(edit, tmp_path):
    file = tmp_path / "web.yaml"
    setup(tmp_path, NGINX)
    edited = edit(file.read_text())
    file.write_text(edited)
    done = setup(tmp_path, "--name web --port 81")
    assert done.returncode == 0 and "has been edited" in done.stdout
    assert yaml.safe_load(done.stdout)["services"]["web"] == keys_in(file) | {"port": 81}
    assert (list(tmp_path.iterdir()), file.read_text()) == ([file], edited)


def test_broken_file_is_named_and_stays(tmp_path):
    file = tmp_path / "web.yaml"
    file.write_text("services:\n  web:\n    prot: 80\n")
    done = setup(tmp_path, NGINX)
    assert done.returncode == WRONG and "web.yaml:3: " in done.stderr
    assert "prot" in file.read_text()


def test_directory_that_cannot_be_written_is_named(tmp_path):
    done = setup(tmp_path, NGINX, "--output", "no/such")
    assert done.returncode == WRONG
    assert "No such file or directory; choose another directory with --output" in done.stderr


# --- questions -----------------------------------------------------------------------------------


def on_terminal(directory: Path, options: str, keys: bytes) -> str:
    """Return the questions of a run that gets these keys."""
    keyboard, terminal = pty.openpty()
    os.write(keyboard, keys)
    done = subprocess.run(
        setup_command(options),
        cwd=directory,
        stdin=terminal,
        env=environment(),
        capture_output=True,
        text=True,
        check=True,
        timeout=60,
    )
    os.close(keyboard)
    os.close(terminal)
    return done.stderr


@pytest.mark.parametrize(("keys", "ready"), [(b"\n", {}), (b"shop -t\n", {"ready": "shop -t"})])
def test_terminal_is_asked_until_its_answers_are_valid(
    keys: bytes, ready: dict[str, str], tmp_path: Path
) -> None:
    typed = b"my shop\nshop\nsystemd:shop\n10.1.0.10/32\n10.1.0.10\n" + keys + b"8080\n"
    asked = on_terminal(tmp_path, "--clients 10.0.0.0/16", typed)
    assert '"my shop" is not valid' in asked and '"10.1.0.10/32" is not valid' in asked
    assert asked.count("--ready COMMAND: ") == 1
    assert keys_in(tmp_path / "shop.yaml") == ready | {
        "service": "systemd:shop",
        "ip": "10.1.0.10",
        "check-port": 8080,
        "clients": "10.0.0.0/16",
    }


def test_complete_command_line_asks_nothing(tmp_path: Path) -> None:
    options = "--name a --service systemd:a --check-port 80 --ip 10.1.0.10 --clients 10.0.0.0/16"
    assert on_terminal(tmp_path, options, b"") == ""
