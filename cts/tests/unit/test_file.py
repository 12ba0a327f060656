# SPDX-License-Identifier: GPL-2.0-or-later
"""The file as people write and save it, read by `ocf-aws plan` without a cluster."""

import codecs
import json
import re
import subprocess
import textwrap
import xml.etree.ElementTree as ET

import jsonschema
import pytest
import yaml
from harness.definition import DIFFERS, JAPANESE, PROGRAM, REFUSED, TOOL, WRONG, run
from lab.state import REPOSITORY

CLUSTER = """\
cluster:
  nodes: {a: 10.0.2.10, b: 10.0.4.10}
  region: eu-west-1
  clients: [10.0.0.0/16, 10.8.0.0/16]
"""
# The services begin on line 6.
ERP = f"""{CLUSTER}\
services:
  db:
    service: postgresql
    programs: /usr/bin
    disk: {{a: vol-1, b: vol-2}}
    ip: 10.1.0.11
  shop:
    service: systemd:shop
    check-port: 8080
    dns-name: shop.corp.example
    more-ports: [443, udp/514]
    no-outbound-rules: true
    start-timeout: 5min
    after: db
"""


def plan(directory, content, *options, language="C"):
    directory.mkdir(exist_ok=True)
    (directory / "erp.yaml").write_bytes(content.encode() if isinstance(content, str) else content)
    return run(directory, PROGRAM, "plan", "erp.yaml", *options, language=language)


def results(directory, content):
    """Return the texts that a file gives."""
    done = plan(directory, content)
    assert (done.returncode, done.stderr) == (DIFFERS, "")
    return [(directory / name).read_text() for name in ("cib.xml", "aws.sh", "sheet.md")]


def refusal(directory, content, code=WRONG):
    done = plan(directory, content)
    assert done.returncode == code, done.stdout + done.stderr
    assert not plan(directory, content, language=JAPANESE).stderr.isascii()
    assert [file.name for file in directory.iterdir()] == ["erp.yaml"]
    return done.stderr.removeprefix("ocf-aws: ")


def edited(old, new):
    assert old in ERP
    return ERP.replace(old, new)


def with_services(text):
    return f"{CLUSTER}services:\n{textwrap.indent(textwrap.dedent(text).strip(), '  ')}\n"


# --- ways to say the same ------------------------------------------------------------------------

SAME = {
    "crlf": ERP.replace("\n", "\r\n"),
    "bom": codecs.BOM_UTF8 + ERP.encode(),
    "bom-and-comment": codecs.BOM_UTF8 + f"# 受注システム\n{ERP}".replace("\n", "\r\n").encode(),
    "powershell": codecs.BOM_UTF16_LE + ERP.replace("\n", "\r\n").encode("utf-16-le"),
    "utf-16-be": codecs.BOM_UTF16_BE + ERP.encode("utf-16-be"),
    "no-final-newline": ERP.rstrip(),
    "trailing-blanks": ERP.replace("\n", " \t\n"),
    "comments": ERP.replace("\n", " # 注: a: b\n\n"),
    "document-marks": f"%YAML 1.1\n---\n{ERP}...\n",
    "empty-second-document": f"---\n{ERP}---\n",
    "four-spaces": re.sub("(?m)^ +", lambda found: 2 * found[0], ERP),
    "json": json.dumps(yaml.safe_load(ERP), indent=2),
    "another-writer": yaml.safe_dump(yaml.safe_load(ERP)),
    "cluster-last": ERP.removeprefix(CLUSTER) + CLUSTER,
    "list-with-commas": edited("[443, udp/514]", "443, udp/514"),
    "list-with-spaces": edited("[443, udp/514]", "443 udp/514"),
    "list-in-lines": edited("[443, udp/514]", "\n    - 443\n    - udp/514"),
    "list-of-one": edited("after: db", "after: [db]"),
    "map-as-option": edited("{a: vol-1, b: vol-2}", "a=vol-1,b=vol-2"),
    "map-as-list": edited("{a: vol-1, b: vol-2}", "\n      - a: vol-1\n      - b: vol-2"),
    "quotes": edited("8080", '"8080"'),
    "block-scalar": edited("shop.corp.example", "|\n      shop.corp.example"),
    "final-dot": edited("corp.example", "corp.example."),
    "capitals": edited("postgresql", "PostgreSQL"),
    "yes": edited("true", "yes"),
    "True": edited("true", "True"),
    "false": edited("    after:", "    ticket: false\n    after:"),
    "final-slash": edited("/usr/bin", "/usr/bin/"),
    "anchor": edited("clients: [", "clients: &all [").replace(
        "after: db", "after: db\n    clients: *all"
    ),
}


@pytest.fixture(scope="module")
def wanted(tmp_path_factory):
    return results(tmp_path_factory.mktemp("plain"), ERP)


@pytest.mark.parametrize("variant", SAME)
def test_variant_means_the_same(variant, wanted, tmp_path):
    assert results(tmp_path, SAME[variant]) == wanted


def test_service_may_have_its_own_value_of_a_shared_key(tmp_path):
    results(tmp_path, edited("after: db", "clients: 10.9.0.0/24"))
    clients = re.findall(r"(?m)^ +clients=(.*)", (tmp_path / "aws.sh").read_text())
    assert clients[:2] == ["'10.0.0.0/16 10.8.0.0/16'", "10.9.0.0/24"]


def test_several_files_are_one_system(wanted, tmp_path):
    database, _, shop = ERP.partition("  shop:\n")
    (tmp_path / "shop.yaml").write_text(f"{CLUSTER}services:\n  shop:\n{shop}")
    assert plan(tmp_path, database, "shop.yaml").returncode == DIFFERS
    assert (tmp_path / "cib.xml").read_text() == wanted[0]
    done = plan(tmp_path, ERP, "shop.yaml")
    assert done.returncode == WRONG
    assert "shop.yaml:6: shop is described in erp.yaml too" in done.stderr


def test_file_without_nodes_is_still_checked(tmp_path):
    text = ERP.replace(CLUSTER, "cluster:\n  clients: 10.0.0.0/16\n")
    assert "give nodes and region" in plan(tmp_path, text).stdout
    assert "check-port" in refusal(tmp_path, text.replace("    check-port: 8080\n", ""), REFUSED)


# --- mistakes ------------------------------------------------------------------------------------

MISTAKES = {
    "misspelt": (edited("check-port", "chek-port"), 13, "did you mean check-port?"),
    "underscore": (edited("check-port", "check_port"), 13, "did you mean check-port?"),
    "as-option": (edited("check-port", "--check-port"), 13, "did you mean check-port?"),
    "unknown": (edited("after", "colour"), 18, '"colour" is no key here; allowed are service, '),
    "section": (edited("services:", "service:"), 5, "did you mean services?"),
    "of-the-cluster": (edited("after: db", "region: eu-west-1"), 18, 'move it below "cluster:"'),
    "of-a-service": (edited("region: eu-west-1", "ip: 10.1.0.1"), 3, "ip belongs to a service"),
    "key-twice": (ERP + "    check-port: 81\n", 19, "check-port is given twice, first on line 13"),
    "service-twice": (edited("  shop:", "  db:"), 11, "db is given twice, first on line 6"),
    "node-twice": (edited("b: vol-2", "a: vol-2"), 9, "a is given twice"),
    "value": (edited("8080", "80800"), 13, "a port from 1 to 65535"),
    "no-value": (edited(" 8080", ""), 13, 'check-port "" is not valid'),
    "list-for-one": (edited("8080", "[80, 81]"), 13, "check-port has the wrong form"),
    "map-for-list": (edited("[443, udp/514]", "{tcp: 443}"), 15, "more-ports has the wrong form"),
    "flag": (edited("true", "maybe"), 16, '"maybe" is not valid'),
    "time": (edited("5min", "soon"), 17, '"soon" is not valid'),
    "name": (edited("  shop:", "  my shop:"), 11, "up to 24 letters"),
    "reserved-name": (edited("  shop:", "  fence:"), 11, "choose another name"),
    "no-space": (with_services("web:\n  service:nginx"), 6, "with a space after the colon"),
    "list-of-services": (with_services("- web"), 5, "write indented lines"),
    "tab": (edited("    after", "\tafter"), 18, "indent with spaces"),
    "first-tab": (edited("  nodes", "\tnodes"), 2, "indent with spaces"),
    "indentation": (edited("    after", "   after"), 18, "not valid YAML"),
    "wide-digits": (edited("8080", "\uff18\uff10"), 13, "<U+FF18><U+FF10>"),
    "wide-space": (edited("    after", "    \u3000after"), 18, "<U+3000>after"),
    "shift-jis": (
        edited("after: db", "after: db # 受注").encode("cp932"),
        18,
        "save the file as UTF-8",
    ),
    "nul": (edited("after: db", 'ready: "a\\0b"'), 18, "NUL"),
    "tag": (edited("after: db", "ready: ! test -e x"), 18, "begins with ! in quotes"),
    "alias": (edited("after: db", "ready: *x"), 18, "begins with * in quotes"),
    "two-lines": (edited("after: db", "ready: |\n      a\n      b"), 18, "one line of ASCII"),
    "two-documents": (f"{ERP}---\n{ERP}", 20, "a second document"),
    "empty": ("", 1, "has no service"),
    "only-comments": ("# services:\n", 1, "has no service"),
    "other-text": ("#!/bin/sh\nset -eu\n", 2, "has no service"),
    "deep": (edited("db\n", "[" * 5000 + "]" * 5000 + "\n"), 18, "levels"),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_mistake_is_named_with_its_line(mistake, tmp_path):
    content, line, words = MISTAKES[mistake]
    said = refusal(tmp_path, content)
    assert said.startswith(f"erp.yaml:{line}: ") and words in said, said


@pytest.mark.parametrize(
    ("content", "line", "words"),
    [
        (edited("after: db", "samba-user: u"), 18, "samba-user has no effect here"),
        (edited("b: vol-2", "c: vol-2"), 9, "c is no node"),
        (edited("    check-port: 8080\n", ""), 11, "check-port PORT is missing"),
        (edited("dns-name: shop.corp.example", "ip: 10.1.0.11"), 14, "belongs to another resource"),
        (edited("8080", "5432"), 13, "Port 5432 belongs to another service"),
        (edited("ip: 10.1.0.11", "after: shop"), 6, "would wait for each other: db, shop, db"),
        (edited("after: db", "needs: shop"), 11, "would wait for each other: shop, shop"),
        (edited("ip: 10.1.0.11", "with: other"), 10, "without data of its own"),
    ],
    ids=["needless", "node", "missing", "address", "port", "circle", "itself", "with-data"],
)
def test_what_cannot_work_is_refused_with_its_line(content, line, words, tmp_path):
    said = refusal(tmp_path, content, REFUSED)
    assert said.startswith(f"erp.yaml:{line}: ") and words in said, said


def test_file_that_cannot_be_read_is_named(tmp_path):
    for path, reason in (("none.yaml", "No such file"), (".", "Is a directory")):
        done = run(tmp_path, PROGRAM, "plan", path)
        assert done.returncode == WRONG and f"cannot read {path}: {reason}" in done.stderr


def test_size_is_limited(tmp_path):
    (kib,) = re.findall(r"allowed are (\d+) KiB", refusal(tmp_path, ERP + "#" * (1 << 24)))
    assert plan(tmp_path, ERP.ljust(1024 * int(kib), "#")).returncode == DIFFERS


def test_aliases_cannot_make_a_small_file_huge(tmp_path):
    levels = (f"l{n}: &l{n} [{', '.join([f'*l{n - 1}'] * 9)}]\n" for n in range(1, 30))
    assert "values" in refusal(tmp_path, "l0: &l0 x\n" + "".join(levels))


def test_number_of_services_is_limited(tmp_path):
    many = "\n".join(f"s{n}: {{service: 'systemd:s{n}.timer'}}" for n in range(1000))
    assert re.search(r"at most \d+ services", refusal(tmp_path, with_services(many)))


def test_message_has_no_control_character_of_the_file(tmp_path):
    for text in (
        '"\\e[2J": 1',
        'ip: "\\e[2J"',
        '"\\e[2J": 1\n    "\\e[2J": 2',
        'resources: {"\\e[2J": 1}',
    ):
        assert "\x1b" not in refusal(tmp_path, edited("after: db", text))


# --- the user's text -----------------------------------------------------------------------------

TEXT = """a 'b' "c" $(touch x) `touch x` \\ {name} %s %n <e> &amp; | ; # --> ]]>"""


def test_command_stays_text(tmp_path):
    keys = {"service": "scripts", "start": TEXT, "stop": "/bin/true", "check": "/bin/true"}
    cib, script, sheet = results(tmp_path, with_services(f"shop: {json.dumps(keys)}"))
    assert ET.fromstring(cib).find(".//nvpair[@name='start']").get("value") == TEXT
    assert "touch x" not in script, (
        "the administrator of AWS gets no command, which may have a secret"
    )
    (row,) = (line for line in sheet.splitlines() if line.startswith("|") and "touch x" in line)
    header = next(line for line in sheet[: sheet.index(row)].splitlines()[::-1] if "---" in line)
    assert len(re.findall(r"(?<!\\)\|", row)) == header.count("|")

    assert run(tmp_path, TOOL, "files", "erp.yaml").returncode == 0
    assert run(tmp_path, "sh", "-c", '. shop/variables; printf %s "$start"').stdout == TEXT
    assert not (tmp_path / "x").exists()


@pytest.mark.parametrize(
    "key", ["role", "permissions-boundary", "role-arn", "target-group", "dns-name"]
)
def test_value_for_aws_sh_is_refused_or_stays_text(key, tmp_path):
    value = "arn:aws:iam::111111111111:policy/a'$(touch x)`touch x`"
    done = plan(
        tmp_path,
        edited("after: db", f"{key}: {json.dumps(value)}").replace(
            "dns-name: shop.corp.example", "ip: 10.1.0.12"
        ),
    )
    if done.returncode != WRONG:
        head = (tmp_path / "aws.sh").read_text().partition("\n}\n")[0]
        script = f"{head}\n}}\ndescribe shop; set"
        assert "touch x" in subprocess.check_output(["sh", "-c", script], cwd=tmp_path, text=True)
    assert not (tmp_path / "x").exists()


def test_older_result_with_other_content_is_kept(tmp_path):
    results(tmp_path, ERP)
    (tmp_path / "aws.sh").write_text("edited")
    results(tmp_path, ERP)
    assert [file.read_text() for file in tmp_path.glob("*~")] == ["edited"]


# --- time limits and `resources` -----------------------------------------------------------------


def operations(cib, resource):
    found = ET.fromstring(cib).iterfind(f".//primitive[@id='{resource}']//op")
    return {
        (op.get("name"), op.get("role")): (op.get("timeout"), op.get("interval")) for op in found
    }


def test_time_limits_are_those_of_the_service_and_not_of_its_address(wanted, tmp_path):
    limits = "stop-timeout: 2min\n    monitor-timeout: 45s\n    monitor-interval: 1min"
    cib, _, sheet = results(tmp_path, edited("after: db", limits))
    found = operations(cib, "shop-service")
    assert [found[name, None][0] for name in ("start", "stop", "monitor")] == [
        "5min",
        "2min",
        "45s",
    ]
    assert found["monitor", None][1] == "1min"
    assert operations(cib, "shop-name") == operations(wanted[0], "shop-name")
    assert "The file gives this value." in sheet


def test_both_roles_of_a_database_keep_different_intervals(tmp_path):
    text = edited("disk: {a: vol-1, b: vol-2}", "data: replication\n    monitor-interval: 20s")
    found = operations(results(tmp_path, text)[0], "db")
    assert {times[1] for (name, _), times in found.items() if name == "monitor"} == {"20s", "21s"}


def test_resources_sets_and_clears_any_value(wanted, tmp_path):
    text = ERP + textwrap.indent(
        textwrap.dedent("""\
        resources:
          shop-name:
            parameters: {ttl: 5}
            timeouts: {stop: 77s}
            intervals: {monitor: 99s}
          shop-service:
            meta: {migration-threshold: 9, failure-timeout: null}
            timeouts: {start: 7min}
          shop:
            meta: {resource-stickiness: 50}
        """),
        "    ",
    )
    cib = results(tmp_path, text)[0]

    def values(text, resource, name):
        path = f".//*[@id='{resource}']/*/nvpair[@name='{name}']"
        return [one.get("value") for one in ET.fromstring(text).iterfind(path)]

    assert values(cib, "shop-name", "ttl") == ["5"]
    assert values(cib, "shop-service", "migration-threshold") == ["9"]
    assert values(cib, "shop", "resource-stickiness") == ["50"]
    assert values(cib, "shop-service", "failure-timeout") == []
    assert values(wanted[0], "shop-service", "failure-timeout") != []
    of_name = operations(cib, "shop-name")
    assert (of_name["stop", None][0], of_name["monitor", None][1]) == ("77s", "99s")
    assert operations(cib, "shop-service")["start", None][0] == "7min"


@pytest.mark.parametrize(
    ("text", "code", "words"),
    [
        ("shop-nmae: {meta: {a: 1}}", REFUSED, "shop-name"),
        ("db-vip: {meta: {a: 1}}", REFUSED, '"db-vip" is not valid'),
        ("fence: {meta: {a: 1}}", REFUSED, '"fence" is not valid'),
        ("shop: {parameters: {a: 1}}", REFUSED, "allowed is meta"),
        ("shop-name: {timeouts: {promote: 1min}}", REFUSED, "start"),
        ("shop-name: {intervals: {start: 1min}}", REFUSED, "allowed is monitor"),
        ("shop-name: {paramters: {ttl: 5}}", WRONG, "did you mean parameters?"),
        ("shop-name: {parameters: {ttl: [5]}}", WRONG, "ttl takes one value"),
        ("shop-name: {timeouts: {stop: never}}", WRONG, '"never" is not valid'),
        ("shop-name: {parameters: {'a\"b': 1}}", WRONG, "is not valid"),
        ("shop: {meta: {target-role: Stopped}}", WRONG, "what is being done"),
        ("shop: {meta: {is-managed: false}}", WRONG, "what is being done"),
    ],
)
def test_wrong_setting_of_a_resource_is_named(text, code, words, tmp_path):
    said = refusal(tmp_path, f"{ERP}    resources:\n      {text}\n", code)
    assert said.startswith("erp.yaml:20: ") and words in said, said


# --- for programs --------------------------------------------------------------------------------


def test_json_has_the_plan(tmp_path):
    done = plan(tmp_path, ERP, "--json")
    answer = json.loads(done.stdout)
    assert done.returncode == DIFFERS
    assert (answer["result"], answer["needs_aws"], answer["interrupted"]) == ("differs", True, [])
    shown = [(one["action"], one["service"]) for one in answer["changes"] if not one["detail"]]
    assert shown == [("add", "db"), ("add", "shop")]


@pytest.mark.parametrize(("text", "code"), [('"a\\"b": 1', WRONG), ("samba-user: u", REFUSED)])
def test_json_has_the_refusal(text, code, tmp_path):
    done = plan(tmp_path, edited("after: db", text), "--json")
    assert done.returncode == code
    assert any("erp.yaml:18: " in str(value) for value in json.loads(done.stdout).values())


@pytest.fixture(scope="module")
def schema():
    found = json.loads(subprocess.check_output([PROGRAM, "schema"], env={"LANG": "C"}))
    validator = jsonschema.validators.validator_for(found)
    validator.check_schema(found)
    return validator(found)


def test_schema_accepts_what_plan_accepts(schema):
    examples = [file.read_bytes() for file in (REPOSITORY / "xml/examples").glob("*.yaml")]
    assert examples
    # PyYAML takes no tab at the end of a line.
    for content in [*examples, *(SAME[name] for name in SAME if name != "trailing-blanks")]:
        schema.validate(next(yaml.safe_load_all(content)))


@pytest.mark.parametrize(
    "mistake", ["misspelt", "section", "of-the-cluster", "of-a-service", "list-for-one"]
)
def test_schema_refuses(mistake, schema):
    assert not schema.is_valid(yaml.safe_load(MISTAKES[mistake][0]))


def test_schema_and_setup_have_the_same_keys(schema):
    text = subprocess.check_output([PROGRAM, "setup", "--help"], env={"LANG": "C"}, text=True)
    options = set(re.findall(r"(?m)^  --([\w-]+)", text)) - {"name", "without", "output", "set"}
    keys = re.findall(
        r'"([\w-]+)": \{"type": [^{]*(?:\{[^{}]*\}[^{]*)?"x-topic"', json.dumps(schema.schema)
    )
    assert set(keys) == options
