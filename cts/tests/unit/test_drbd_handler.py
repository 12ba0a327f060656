# SPDX-License-Identifier: GPL-2.0-or-later
"""The fence-peer handler that `ocf-aws apply` configures, on a CIB in a file.

The node states have the forms of all versions of Pacemaker, whichever is installed.
cluster/test_drbd_fencing.py lets Pacemaker write them.
"""

import os
import re
import subprocess
import xml.etree.ElementTree as ET

import pytest
from harness import drbd_handler
from harness.agent_runner import BUILD
from harness.definition import design
from harness.drbd_handler import FAILED, FILES, PEER_IS_BANNED, PEER_IS_FENCED, WAITS
from lab.state import TEMPLATES

TIME = "1798680000"
NO_DAEMONS = """
uname() { echo n1; }
crm_node() { echo 1; }
crmadmin() { echo "Controller on n2 in state S_NOT_DC: ok"; }
"""
# in_ccm, crmd, join and expected of the other node, and the result.
STATES = {
    "online": (TIME, TIME, "member", "member", PEER_IS_BANNED),
    "fenced": ("0", "0", "down", "down", PEER_IS_FENCED),
    "lost": ("0", "0", "down", "member", WAITS),
    "controller_lost": (TIME, "0", "down", "member", WAITS),
    "shutting_down": ("1", "0", "down", "down", WAITS),
    "unreadable": ("-1", "0x", "down", "down", WAITS),
    "empty": ("", "", "down", "down", WAITS),
    "online_before_2.1.7": ("true", "online", "member", "member", PEER_IS_BANNED),
    "fenced_before_2.1.7": ("false", "offline", "down", "down", PEER_IS_FENCED),
    "lost_before_2.1.7": ("false", "offline", "down", "member", WAITS),
}


def write_cib(directory, state):
    cib = ET.parse(TEMPLATES / "drbd-postgresql.xml")
    cib.getroot().attrib |= {"have-quorum": "1", "dc-uuid": "1"}
    for number, values in (("1", STATES["online_before_2.1.7"]), ("2", STATES[state])):
        names = ("in_ccm", "crmd", "join", "expected")
        attributes = {"id": number, "uname": f"n{number}", **dict(zip(names, values, strict=False))}
        ET.SubElement(cib.find("status"), "node_state", attributes)
    cib.write(directory / "cib.xml")


def run(directory, *argv):
    environment = {"PATH": os.environ["PATH"], "CIB_file": str(directory / "cib.xml")}
    argv = [str(word).replace("/usr/libexec/ocf-aws", str(BUILD / "libexec")) for word in argv]
    return subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)


def banned(directory):
    return drbd_handler.banned(ET.fromstring(run(directory, "crm_mon", "--output-as=xml").stdout))


def fence(directory, version, more_stubs=""):
    stubs = directory / "stubs"
    # The handler of DRBD 9 unsets CIB_file to reach the cluster.
    cluster = f'unset() {{ builtin unset "$@"; export CIB_file={directory}/cib.xml; }}'
    stubs.write_text(drbd_handler.STUBS + NO_DAEMONS + more_stubs + cluster)
    return run(directory, *drbd_handler.command(version, "fence-peer", str(stubs)))


@pytest.mark.parametrize("version", FILES)
def test_new_disk_has_the_handlers_that_are_tested(tmp_path, version):
    files = design(tmp_path, "--name db --service nginx --disk a=vol-1,b=vol-2 --clients ::/0")
    new, tested = (
        re.findall(r"^ *((?:fencing|(?:un)?fence-peer) .*)", text, re.MULTILINE)
        for text in ((files / FILES[version]).read_text(), drbd_handler.configuration(version))
    )
    assert new == tested != []


@pytest.mark.parametrize("version", FILES)
@pytest.mark.parametrize("state", STATES)
def test_writes_go_on_only_when_the_other_node_cannot_be_promoted(tmp_path, version, state):
    write_cib(tmp_path, state)
    *values, wanted = STATES[state]
    done = fence(tmp_path, version)
    assert done.returncode == wanted, done.stderr
    assert banned(tmp_path) == ([] if wanted == WAITS else ["n2"])
    kept = ET.parse(tmp_path / "cib.xml").find("status/node_state[@uname='n2']")
    assert [kept.get("in_ccm"), kept.get("crmd")] == values[:2]


@pytest.mark.parametrize("version", FILES)
def test_writes_do_not_go_on_without_an_answer_of_the_cluster(tmp_path, version):
    assert fence(tmp_path, version).returncode == FAILED


@pytest.mark.parametrize("version", FILES)
@pytest.mark.parametrize("options", ["", " --timeout=86400 --dc-timeout=86500"])
@pytest.mark.parametrize("silent", ["fencing", "DC"])
def test_writes_still_wait_after_a_year(tmp_path, version, options, silent, monkeypatch):
    text = re.sub(r" --timeout=\d+ --dc-timeout=\d+", options, drbd_handler.configuration(version))
    monkeypatch.setattr(drbd_handler, "configuration", lambda _: text)
    write_cib(tmp_path, "lost")
    stubs = f"SECONDS={365 * 86400}\n"
    if silent == "DC":
        # Only the first query is local. The handler counts the others, and pauses between them.
        stubs += f"""cibadmin() {{ [ "$1" = -Ql ] && command cibadmin "$@"; }}
            let() {{ [[ $1 != cibtimeout* ]] || exit {WAITS}; builtin let "$@"; }}\n"""
    assert fence(tmp_path, version, stubs).returncode == WAITS
    assert banned(tmp_path) == []


def test_wrapper_keeps_the_exit_code_of_cibadmin(tmp_path):
    write_cib(tmp_path, "online")
    query = ["bash", "-c", "cibadmin --query --xpath //none"]
    direct = run(tmp_path, *query).returncode
    assert run(tmp_path, drbd_handler.WRAPPER, *query).returncode == direct != 0


# --- the trial of `ocf-aws check` ----------------------------------------------------------------

READS_TIMES, CANNOT_READ_TIMES, UNKNOWN = 0, 10, 2
HANDLERS = ["/usr/lib/drbd/crm-fence-peer.sh", "/usr/lib/drbd/crm-fence-peer.9.sh"]


def trial(directory, handler):
    return run(directory, "/usr/libexec/ocf-aws/drbd-try-handler", handler).returncode


@pytest.mark.parametrize("version", FILES)
def test_trial_says_what_the_handler_does_in_a_cluster(tmp_path, version, monkeypatch):
    old = drbd_handler.without_wrapper(drbd_handler.configuration(version))
    monkeypatch.setattr(drbd_handler, "configuration", lambda _: old)
    write_cib(tmp_path, "fenced")
    wanted = {WAITS: CANNOT_READ_TIMES, PEER_IS_FENCED: READS_TIMES}
    (handler,) = (each for each in HANDLERS if each in old)
    assert trial(tmp_path, handler) == wanted[fence(tmp_path, version).returncode]


@pytest.mark.parametrize("handler", HANDLERS)
def test_trial_accepts_a_handler_that_was_mended(tmp_path, handler):
    mended = tmp_path / os.path.basename(handler)
    with open(handler, encoding="utf-8") as original:
        reading = 'in_ccm=\\"*\\")'
        mended.write_text(original.read().replace(reading, f"in_ccm=?0?) in_ccm=false;; {reading}"))
    assert trial(tmp_path, mended) == READS_TIMES


def test_trial_does_not_accept_a_missing_handler(tmp_path):
    assert trial(tmp_path, tmp_path / "crm-fence-peer.sh") == UNKNOWN
