# SPDX-License-Identifier: GPL-2.0-or-later
"""The functions of aws.sh that call nothing: the text of policies, tags and commands."""

import json
import shlex
import subprocess

import pytest
from lab.state import REPOSITORY

PARTS = REPOSITORY / "agents" / "aws-script"
NAMES = "route53:ChangeResourceRecordSetsNormalizedRecordNames"
POOL = "role/ocf-aws-a-0.services"


@pytest.fixture
def shell(tmp_path):
    def run(commands, *arguments, given=""):
        parts = "".join(part.read_text() for part in PARTS.glob("*.sh") if part.name != "main.sh")
        script = f"set -euf; work={tmp_path}\n{parts}\n{commands}"
        (tmp_path / "script").write_text(script)
        argv = ["env", "LC_ALL=C", "sh", tmp_path / "script", *arguments]
        return subprocess.run(argv, input=given, capture_output=True, text=True, check=True).stdout

    return run


def compact(value):
    return json.dumps(value, separators=(",", ":"))


def record(name, user):
    return f"route53:Change|zone|{compact({'ForAllValues:StringEquals': {NAMES: name}})}|{user}"


def grants_in(shell, statements):
    rows = "".join(
        f"{POOL} Allow {','.join(one['Action'])} {','.join(one['Resource'])} "
        f"{compact(one.get('Condition'))} {one.get('Sid')}\n"
        for one in statements
    )
    return sorted(shell(f'cat >"$work/statements"; grants_in {POOL}', given=rows).split())


def test_pool_remembers_the_user_of_each_grant(shell):
    grants = [
        *(record(f"{name}.example", user * 8) for name, user in ("za", "bb", "b1")),
        *(f"ec2:{action}|*|null|{user * 8}" for action in "AB" for user in "ab"),
        *(f"ec2:C|{table}|null|{user * 8}" for table, user in ("xa", "xb", "yb")),
    ]
    statements = json.loads(shell("as_policy", given="\n".join(grants)))["Statement"]
    assert len({one["Sid"] for one in statements if one["Sid"].isalnum()}) == len(statements) == 4
    assert grants_in(shell, statements) == sorted(grants)


def test_statement_that_somebody_has_edited_has_no_user(shell):
    (statement,) = json.loads(shell("as_policy", given=record("a", "a" * 8)))["Statement"]
    statement["Condition"]["ForAllValues:StringEquals"][NAMES] = ["a", "b"]
    added = {"Sid": "Mine", "Action": ["s3:Get"], "Resource": ["*"]}
    assert [one[-5:] for one in grants_in(shell, [statement, added])] == ["|None"] * 3


def test_mark_has_its_own_tag_if_it_has_one_already_or_does_not_fit(shell):
    marks = {
        "options": "1",
        "node": "-",
        "forwarding": "-",
        "record:1": "x" * 240,
        "check:a": "a;b",
    }
    rows = "".join(f"mark r web:{what} eni-1 {value}\n" for what, value in marks.items())
    packed = shell("put now mark r web:options eni-1 0; pack_marks now", given=rows)
    tags = {row.split()[2].removeprefix("web:"): row.split()[4] for row in packed.splitlines()}
    del marks["forwarding"]
    assert tags == marks | {"node": "-;forwarding=-"}
    assert next(iter(tags)) == "node"


@pytest.mark.parametrize("text", ["/it's", "$(id) `id`", 'a\\n"b'])
def test_printed_call_keeps_text_as_it_is(shell, text):
    printed = shell('applying="" at=r region=r; change elbv2 "$1"', text)
    assert shlex.split(printed) == ["aws", "elbv2", text]


def test_boundary_stays_text_in_terraform(shell):
    write = 'mkdir "$work/terraform"; label=l place=l kind=role permissions_boundary=$1'
    form = shell(f'{write}; terraform_role; cat "$work/terraform/l.cluster-role.tf"', '${a}"%{b}')
    assert 'permissions_boundary = "$${a}\\"%%{b}"\n' in form
