# SPDX-License-Identifier: GPL-2.0-or-later
"""The wrapper of the agent pgsql passes on the notifications that this agent needs."""

import subprocess
from pathlib import Path

import pytest
from harness.agent_runner import BUILD


def is_passed_on(root: Path, agent: str, notification: str, **given: str) -> bool:
    original = root / "resource.d" / "heartbeat" / agent
    original.parent.mkdir(parents=True, exist_ok=True)
    original.write_text('#!/bin/sh\necho "$1"\n')
    original.chmod(0o755)
    given["CRM_meta_notify_type"], given["CRM_meta_notify_operation"] = notification.split("-")
    given |= {"CRM_meta_on_node": "n1", "pgdata": str(root)}
    env = {f"OCF_RESKEY_{name}": value for name, value in given.items()} | {"OCF_ROOT": str(root)}
    return subprocess.check_output([BUILD / "provider" / agent, "notify"], env=env) == b"notify\n"


def test_pgsql_compares_the_databases_where_nothing_else_does(tmp_path: Path) -> None:
    assert is_passed_on(tmp_path, "pgsql", "pre-promote", node_list="n1 n2 n3")
    assert not is_passed_on(tmp_path, "pgsql", "pre-promote", node_list="n1 n2")


@pytest.mark.parametrize("notification", ["post-start", "post-stop"])
def test_pgsql_tells_only_an_active_database_of_the_other(
    tmp_path: Path, notification: str
) -> None:
    assert is_passed_on(tmp_path, "pgsql", notification)
    (tmp_path / "standby.signal").touch()
    assert not is_passed_on(tmp_path, "pgsql", notification)
