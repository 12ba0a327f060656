# SPDX-License-Identifier: GPL-2.0-or-later
"""The steps that refuse a volume with data, and an instance store.

Files stand for the volume and for sysfs, and shell functions for blockdev and curl.
"""

import os
import subprocess

import pytest
from harness.steps import steps

MIB = 1 << 20


def run(directory, before, step, after):
    """Define the functions of a step, and run `after`."""
    plan, text = steps("plan"), steps(step)
    text = text[: text.rindex("\n}\n") + 3]
    return subprocess.run(
        ["sh", "-euc", f"node=n1\n{plan}\n{before}\n{text}\n{after}"],
        cwd=directory,
        capture_output=True,
        text=True,
        check=False,
    )


def looks_new(directory):
    done = run(
        directory, "blockdev() { stat --format=%s volume; }", "disk-volume", "looks_new volume"
    )
    assert done.stderr == ""
    return done.returncode == 0


@pytest.mark.parametrize(
    ("offset_mib", "length_mib"),
    [(1, 1), (32, 1), (1024, 1), (40_000, 4096), (102_399, 1)],
    ids=["head", "after-a-header", "after-a-gap", "middle", "end"],
)
def test_data_without_a_signature_is_found(tmp_path, offset_mib, length_mib):
    with (tmp_path / "volume").open("wb") as volume:
        volume.truncate(102_400 * MIB)
        # One page in each MiB keeps the file sparse.
        for mib in range(offset_mib, offset_mib + length_mib):
            volume.seek(mib * MIB)
            volume.write(b"orders")
    assert not looks_new(tmp_path)


def test_new_volumes_are_accepted(tmp_path):
    with (tmp_path / "volume").open("wb") as volume:
        volume.truncate(102_400 * MIB)
    assert looks_new(tmp_path)
    (tmp_path / "volume").write_bytes(os.urandom(40 * MIB + 512))
    assert looks_new(tmp_path)


METADATA = """curl() {
    for url; do :; done
    case $url in
    */api/token) echo token ;;
    */block-device-mapping/) printf 'ami\\nebs1\\nephemeral0\\nephemeral1\\nroot' ;;
    */ephemeral0) printf sdb ;;
    */ephemeral1) printf xvdc ;;
    *) return 22 ;;
    esac
}"""


def instance_store(directory, device, metadata=METADATA):
    for path in ("xvda", "xvdb/xvdb1", "xvdc", "xvdbb", "nvme1n1", "md0/slaves"):
        (directory / path).mkdir(parents=True)
    (directory / "md0/slaves/xvdc").symlink_to(directory / "xvdc")
    question = f"if is_instance_store {device}; then echo yes; else echo no; fi"
    return run(directory, metadata, "instance-store", question)


@pytest.mark.parametrize(
    ("device", "answer"),
    [("xvdb", "yes"), ("xvdb/xvdb1", "yes"), ("md0", "yes"), ("xvda", "no"), ("xvdbb", "no")],
)
def test_instance_store_of_xen_is_recognized(tmp_path, device, answer):
    assert instance_store(tmp_path, device).stdout.strip() == answer


def test_silent_metadata_is_not_taken_for_ebs(tmp_path):
    done = instance_store(tmp_path, "xvda", "curl() { return 28; }")
    assert (done.returncode, done.stdout) == (1, "")
    assert "cannot tell whether xvda is an instance store" in done.stderr


def test_nitro_needs_no_metadata(tmp_path):
    assert instance_store(tmp_path, "nvme1n1", "curl() { return 28; }").stdout == "no\n"
