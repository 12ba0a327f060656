# SPDX-License-Identifier: GPL-2.0-or-later
"""The lab's Route 53: its API on loopback, and its name servers in a lab."""

import itertools
import re
import socket
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import botocore.exceptions
import pytest
from botocore.awsrequest import AWSRequest
from dnslib import QTYPE, RCODE, DNSRecord
from harness.aws_daemon import REGION, ROLE, Aws, allow, error_of, refusal, refused, running
from harness.lab_names import lab_name
from lab import client
from lab.aws import route53 as simulated
from lab.aws.client import ControlError
from lab.aws.records import BatchError, canonical_name, sort_key
from lab.aws.settings import Settings
from lab.handle import SERVICE_PORT, Lab
from lab.state import until
from lab.topology import PUBLIC_IP, ZONE, describe

NAME = lab_name("dns")
DB = f"db.{ZONE}"
WEB = f"web.{ZONE}"
# A name and an address that no record has.
X, IP = f"x.{ZONE}", "10.0.0.1"
NAMESPACE = "https://route53.amazonaws.com/doc/2013-04-01/"
WAIT_S = 5
Change = Callable[..., dict[str, Any]]


@pytest.fixture(scope="module")
def daemon(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Aws]:
    with running(tmp_path_factory.mktemp("aws"), describe("pytest", "dns", 2)) as aws:
        aws.control.set_policy(ROLE, [allow("route53:*")])
        aws.control.settings(insync_delay_s=0)
        yield aws


@pytest.fixture
def aws(daemon: Aws) -> Iterator[Aws]:
    """The daemon with the records of the scenario, no faults and an empty log."""
    daemon.control.settings(quotas=False)
    before = {private: records(daemon, private=private) for private in (True, False)}
    yield daemon
    daemon.control.clear_faults()
    daemon.control.settings(insync_delay_s=0, quotas=False, latency_ms=0, change_batch_lists=False)
    daemon.control.set_policy(ROLE, [allow("route53:*")])
    for private, wanted in before.items():
        have = records(daemon, private=private)
        changes = [("DELETE", record) for record in have if record not in wanted]
        changes += [("CREATE", record) for record in wanted if record not in have]
        if changes:
            daemon.call("route53:ChangeResourceRecordSets", **batch(daemon, private, *changes))
    daemon.control.clear_requests()


@pytest.fixture
def route53(aws: Aws) -> Any:
    return aws.client("route53")


def zone_id(aws: Aws, private: bool = True) -> str:
    return next(zone["id"] for zone in aws.topology["zones"] if zone["private"] == private)


def records(aws: Aws, private: bool = True) -> list[dict[str, Any]]:
    """Return the record sets of a zone, without any checks."""
    answer = aws.call("route53:ListResourceRecordSets", HostedZoneId=zone_id(aws, private))
    return answer["ResourceRecordSets"]


def record(name: str, *values: str, kind: str = "A", ttl: int = 10, **more: Any) -> dict[str, Any]:
    listed = [{"Value": value} for value in values]
    return {"Name": name, "Type": kind, "TTL": ttl, "ResourceRecords": listed, **more}


MOVE_DB = "UPSERT", record(DB, "10.0.4.10")


def batch(aws: Aws, private: bool, *changes: tuple[str, dict[str, Any]]) -> dict[str, Any]:
    listed = [{"Action": action, "ResourceRecordSet": item} for action, item in changes]
    return {"HostedZoneId": zone_id(aws, private), "ChangeBatch": {"Changes": listed}}


@pytest.fixture
def change(aws: Aws, route53: Any) -> Change:
    """Changes the private zone by pairs of action and record set; returns the ChangeInfo."""

    def change(*changes: tuple[str, dict[str, Any]]) -> dict[str, Any]:
        return route53.change_resource_record_sets(**batch(aws, True, *changes))["ChangeInfo"]

    return change


def key(record_set: dict[str, Any]) -> tuple[str, str, str | None]:
    return record_set["Name"], record_set["Type"], record_set.get("SetIdentifier")


def current(aws: Aws, name: str = DB, kind: str = "A", identifier: str | None = None) -> Any:
    """A record set of the private zone, None when there is none."""
    return next((each for each in records(aws) if key(each) == (name, kind, identifier)), None)


def send(aws: Aws, body: str) -> tuple[int, dict[str, str], bytes]:
    """Send a signed change of the private zone with a given body."""
    url = f"https://route53.amazonaws.com/2013-04-01/hostedzone/{zone_id(aws)}/rrset/"
    request = AWSRequest("POST", url, data=body.encode())
    aws.sign(request, ("route53", "us-east-1"))
    return aws.send(request)


# Names.


@pytest.mark.parametrize(
    ("given", "canonical"),
    [
        ("db.corp.example", "db.corp.example."),
        ("DB.Corp.Example.", "db.corp.example."),
        ("*.corp.example", r"\052.corp.example."),
        (r"\052.corp.example.", r"\052.corp.example."),
        (r"\101b_c-1.example", "ab_c-1.example."),
        (r"a\056b.example", r"a\056b.example."),
        (r"a\.b.example", r"a\056b.example."),
        (r"a\040b.example", r"a\040b.example."),
        ("a/b.example", r"a\057b.example."),
    ],
)
def test_names_have_one_form(given: str, canonical: str) -> None:
    assert canonical_name(given) == canonical
    assert canonical_name(canonical) == canonical


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("a..example", "DomainLabelEmpty"),
        (".example", "DomainLabelEmpty"),
        ("a b.example", "UnsupportedCharacter"),
        ("ü.example", "UnsupportedCharacter"),
        (f"{'a' * 64}.example", "DomainLabelTooLong"),
        (".".join(["a" * 60] * 5), "DomainNameTooLong"),
    ],
)
def test_invalid_names(name: str, code: str) -> None:
    with pytest.raises(BatchError, match=code):
        canonical_name(name)


def test_names_sort_by_reversed_labels() -> None:
    # The order is by character, and a dot comes after some of them in ASCII.
    names = ["example.", "a.example.", "z.a.example.", "a-b.example.", "b.example."]
    ordered = ["example.", "a-b.example.", "a.example.", "z.a.example.", "b.example."]
    assert sorted(names, key=sort_key) == ordered


# Zones.


def test_zones_of_one_name_are_told_apart(aws: Aws, route53: Any) -> None:
    found = route53.list_hosted_zones_by_name(DNSName="corp.example")
    assert found["DNSName"] == ZONE
    assert not found["IsTruncated"]
    by_id = {zone["Id"]: zone for zone in found["HostedZones"]}
    assert len(by_id) == 2
    for private in (True, False):
        zone = by_id[f"/hostedzone/{zone_id(aws, private)}"]
        assert zone["Name"] == ZONE
        assert zone["Config"]["PrivateZone"] is private
        assert re.fullmatch("Z[A-Z0-9]{21}", zone_id(aws, private))
    private = route53.get_hosted_zone(Id=zone_id(aws))
    assert private["VPCs"] == [{"VPCRegion": REGION, "VPCId": aws.vpc()}]
    assert "DelegationSet" not in private
    public = route53.get_hosted_zone(Id=f"/hostedzone/{zone_id(aws, private=False)}")
    assert "VPCs" not in public
    assert len(public["DelegationSet"]["NameServers"]) == 4
    assert public["HostedZone"]["ResourceRecordSetCount"] == 5


def test_zones_are_listed_from_a_name_on(aws: Aws, route53: Any) -> None:
    """ListHostedZonesByName does not filter: zones with later names follow."""
    for name in ("zz.example.", "a.corp.example.", "corp.test."):
        aws.call("route53:CreateHostedZone", Name=name, CallerReference=name)
    try:
        names = [zone["Name"] for zone in route53.list_hosted_zones_by_name()["HostedZones"]]
        assert names == [ZONE, ZONE, "a.corp.example.", "zz.example.", "corp.test."]
        later = route53.list_hosted_zones_by_name(DNSName="b.corp.example.")["HostedZones"]
        assert [zone["Name"] for zone in later] == ["zz.example.", "corp.test."]
        seen, start = [], {}
        while True:
            page = route53.list_hosted_zones_by_name(MaxItems="2", **start)
            assert page["MaxItems"] == "2"
            seen += [zone["Name"] for zone in page["HostedZones"]]
            if not page["IsTruncated"]:
                break
            start = {"DNSName": page["NextDNSName"], "HostedZoneId": page["NextHostedZoneId"]}
        assert seen == names
        ids = sorted(zone_id(aws, private) for private in (True, False))
        second = route53.list_hosted_zones_by_name(DNSName=ZONE, HostedZoneId=ids[1], MaxItems="1")
        assert second["HostedZones"][0]["Id"] == f"/hostedzone/{ids[1]}"
        with refused("InvalidInput", 400):
            route53.list_hosted_zones_by_name(HostedZoneId=ids[1])
        with refused("InvalidDomainName", 400):
            route53.list_hosted_zones_by_name(DNSName="a..b")
    finally:
        for zone in aws.control.state()["zones"]:
            if zone["name"] != ZONE:
                aws.call("route53:DeleteHostedZone", Id=zone["id"])


def test_zone_that_does_not_exist(aws: Aws, route53: Any) -> None:
    wanted = batch(aws, True, MOVE_DB) | {"HostedZoneId": "Z0NONE"}
    for call, params in (
        (route53.get_hosted_zone, {"Id": "Z0NONE"}),
        (route53.list_resource_record_sets, {"HostedZoneId": "Z0NONE"}),
        (route53.change_resource_record_sets, wanted),
    ):
        with refused("NoSuchHostedZone", 404, "No hosted zone found with ID: Z0NONE"):
            call(**params)


def test_first_records_of_a_zone(aws: Aws) -> None:
    servers = current(aws, ZONE, "NS")
    assert servers["TTL"] == 172800
    assert all(item["Value"].endswith(".") for item in servers["ResourceRecords"])
    authority = current(aws, ZONE, "SOA")
    assert authority["TTL"] == 900
    assert len(authority["ResourceRecords"][0]["Value"].split()) == 7


# Listing records.


def test_records_are_listed_in_pages(aws: Aws, route53: Any, change: Change) -> None:
    change(
        ("CREATE", record(f"z.db.{ZONE}", "10.0.0.1")),
        ("CREATE", record(f"*.{ZONE}", "10.0.0.1")),
        ("CREATE", record(f"a.{ZONE}", '"text"', kind="TXT")),
    )
    keys = list(map(key, records(aws)))
    assert keys == [
        (ZONE, "NS", None),
        (ZONE, "SOA", None),
        (rf"\052.{ZONE}", "A", None),
        (f"a.{ZONE}", "TXT", None),
        (DB, "A", None),
        (DB, "AAAA", None),
        (f"z.{DB}", "A", None),
        (WEB, "A", "blue"),
        (WEB, "A", "green"),
    ]
    for size in (1, 2, 4):
        paginator = route53.get_paginator("list_resource_record_sets")
        pages = list(paginator.paginate(HostedZoneId=zone_id(aws), MaxItems=str(size)))
        assert [key(each) for page in pages for each in page["ResourceRecordSets"]] == keys
        assert [page["IsTruncated"] for page in pages] == [True] * (len(pages) - 1) + [False]
        assert "NextRecordName" not in pages[-1]


def test_records_are_listed_from_a_name_on(aws: Aws, route53: Any) -> None:
    """For a missing name the list starts with the next one."""

    def first(**start: str) -> tuple[str, str, str | None]:
        page = route53.list_resource_record_sets(HostedZoneId=zone_id(aws), **start)
        return key(page["ResourceRecordSets"][0])

    assert first(StartRecordName="DB.corp.example") == (DB, "A", None)
    assert first(StartRecordName="DB.corp.example", StartRecordType="AAAA") == (DB, "AAAA", None)
    assert first(StartRecordName="da.corp.example") == (DB, "A", None)
    assert first(StartRecordName=DB, StartRecordType="TXT") == (WEB, "A", "blue")
    second = {"StartRecordType": "A", "StartRecordIdentifier": "c"}
    assert first(StartRecordName=WEB, **second) == (WEB, "A", "green")
    without_type = {"StartRecordName": DB, "StartRecordIdentifier": "c"}
    for wrong in ({"StartRecordType": "A"}, without_type, {"MaxItems": "0"}):
        with refused("InvalidInput", 400):
            first(**wrong)


# Changes.


def test_compare_and_set_by_delete_and_create(aws: Aws, change: Change) -> None:
    """A writer that has read an old value fails, and changes nothing."""
    old, first, second = current(aws), record(DB, "10.0.4.10"), record(DB, "10.0.9.9")
    change(("DELETE", old), ("CREATE", first))
    assert current(aws) == first
    text = f"[Tried to delete resource record set [name='{DB}', type='A'] but the values "
    text += "provided do not match the current values, Tried to create resource record set "
    text += f"[name='{DB}', type='A'] but it already exists]"
    with refused("InvalidChangeBatch", 400, text):
        change(("DELETE", old), ("CREATE", second))
    assert current(aws) == first


@pytest.mark.parametrize(
    "damage",
    [
        {"TTL": 11},
        {"ResourceRecords": [{"Value": "10.0.2.10"}, {"Value": "10.0.2.11"}]},
        {"ResourceRecords": [{"Value": "10.0.2.1"}]},
    ],
    ids=["ttl", "more values", "other value"],
)
def test_delete_names_all_that_there_is(aws: Aws, change: Change, damage: dict[str, Any]) -> None:
    old = current(aws)
    with refused("InvalidChangeBatch", 400, "do not match the current values"):
        change(("DELETE", {**old, **damage}))
    assert current(aws) == old
    change(("DELETE", {**old, "Name": "DB.corp.example"}))
    assert current(aws) is None


def test_delete_of_a_member_of_a_weighted_set(aws: Aws, change: Change) -> None:
    blue, green = (current(aws, WEB, "A", identifier) for identifier in ("blue", "green"))
    text = "set-identifier='blue'] but the values provided do not match the current values"
    with refused("InvalidChangeBatch", 400, text):
        change(("DELETE", {**blue, "Weight": 4}))
    with refused("InvalidChangeBatch", 400, "set-identifier='red'] but it was not found"):
        change(("DELETE", {**blue, "SetIdentifier": "red"}))
    plain = {key: item for key, item in blue.items() if key not in ("SetIdentifier", "Weight")}
    with refused("InvalidChangeBatch", 400, "type='A'] but it was not found"):
        change(("DELETE", plain))
    change(("DELETE", blue))
    assert current(aws, WEB, "A", "blue") is None
    assert current(aws, WEB, "A", "green") == green


def test_order_of_values_has_no_meaning(aws: Aws, change: Change) -> None:
    name = f"many.{ZONE}"
    change(("CREATE", record(name, "10.0.0.1", "10.0.0.2")))
    change(("DELETE", record(name, "10.0.0.2", "10.0.0.1")))
    assert current(aws, name) is None


def test_batch_is_done_whole_or_not_at_all(aws: Aws, change: Change) -> None:
    before = records(aws)
    new, none = record(f"new.{ZONE}", "10.0.0.1"), record(f"none.{ZONE}", "10.0.0.1")
    with refused("InvalidChangeBatch", 400, "it was not found"):
        change(MOVE_DB, ("CREATE", new), ("DELETE", none))
    assert records(aws) == before


def test_upsert_creates_and_replaces(aws: Aws, change: Change) -> None:
    new = record(f"new.{ZONE}", "10.0.0.1")
    change(("UPSERT", new))
    assert current(aws, new["Name"]) == new
    newer = record(f"new.{ZONE}", "10.0.0.2", ttl=60)
    change(("UPSERT", newer))
    assert current(aws, new["Name"]) == newer


NO_IPV4 = "Invalid Resource Record: 'FATAL problem: ARRDATAIllegalIPv4Address (Value is not a "
NO_IPV4 += "valid IPv4 address) encountered with '10.0.0.256''"
# Record sets that cannot be created, with a part of the message.
IMPOSSIBLE = {
    "exists": (record(DB, IP), "type='A'] but it already exists"),
    "other zone": (
        record("db.other.example.", IP),
        f"RRSet with DNS name db.other.example. is not permitted in zone {ZONE}",
    ),
    "name that ends alike": (record("dbcorp.example.", IP), f"is not permitted in zone {ZONE}"),
    "no IPv4": (record(X, "10.0.0.256"), NO_IPV4),
    "IPv6 for A": (record(X, "2001:db8::1"), "ARRDATAIllegalIPv4Address"),
    "IPv4 for AAAA": (record(X, IP, kind="AAAA"), "AAAARRDATAIllegalIPv6Address"),
    "TXT without quotes": (record(X, "text", kind="TXT"), "InvalidCharacterString"),
    "value twice": (record(X, IP, IP), f"Duplicate Resource Record: '{IP}'"),
    "CNAME beside A": (
        record(DB, WEB, kind="CNAME"),
        f"RRSet of type CNAME with DNS name {DB} is not permitted as it conflicts with other",
    ),
    "apex CNAME": (record(ZONE, WEB, kind="CNAME"), f"is not permitted at apex in zone {ZONE}"),
    "simple beside weighted": (
        record(WEB, IP),
        "SetIdentifier null cannot be created as other RRSets exist with the same name and type.",
    ),
    "weighted beside simple": (
        record(DB, IP, SetIdentifier="a", Weight=1),
        "SetIdentifier a cannot be created because a non weighted rrset exists with the same name",
    ),
    "failover beside weighted": (
        record(WEB, IP, SetIdentifier="a", Failover="PRIMARY"),
        "cannot be created because a non failover rrset exists",
    ),
    "name that cannot be": (record(f"a..{ZONE}", IP), "DomainLabelEmpty"),
}
NEEDED = {
    "SOA": "A HostedZone must contain exactly one SOA record.",
    "NS": "must contain at least one NS record",
}


@pytest.mark.parametrize("case", IMPOSSIBLE)
def test_records_that_cannot_be_created(aws: Aws, change: Change, case: str) -> None:
    (wanted, text), before = IMPOSSIBLE[case], records(aws)
    with refused("InvalidChangeBatch", 400, text):
        change(("CREATE", wanted))
    assert records(aws) == before


@pytest.mark.parametrize("kind", NEEDED)
def test_records_that_cannot_be_deleted(aws: Aws, change: Change, kind: str) -> None:
    before = records(aws)
    with refused("InvalidChangeBatch", 400, NEEDED[kind]):
        change(("DELETE", current(aws, ZONE, kind)))
    assert records(aws) == before


@pytest.mark.parametrize(
    ("first", "second"), [("CREATE", "CREATE"), ("UPSERT", "DELETE"), ("CREATE", "DELETE")]
)
def test_incompatible_changes_in_one_batch(change: Change, first: str, second: str) -> None:
    new = record(f"new.{ZONE}", "10.0.0.1")
    text = "The request contains an invalid set of changes for a resource record set"
    with refused("InvalidChangeBatch", 400, f"{text} 'A new.{ZONE}'"):
        change((first, new), (second, new))


def test_alias_records_are_kept_as_they_are(aws: Aws, change: Change) -> None:
    target = {"HostedZoneId": zone_id(aws), "DNSName": "DB.corp.example"}
    alias = {"Name": f"alias.{ZONE}", "Type": "A", "AliasTarget": target}
    target["EvaluateTargetHealth"] = False
    change(("CREATE", alias))
    kept = current(aws, alias["Name"])
    assert kept == {**alias, "AliasTarget": {**target, "DNSName": DB}}
    wrong = {**kept, "AliasTarget": {**target, "EvaluateTargetHealth": True}}
    with refused("InvalidChangeBatch", 400, "do not match the current values"):
        change(("DELETE", wrong))
    change(("DELETE", alias))
    assert current(aws, alias["Name"]) is None


def test_batch_has_a_thousand_values_at_most(aws: Aws, change: Change) -> None:
    """Values of an UPSERT count twice."""
    values = [f"10.9.{number // 250}.{number % 250}" for number in range(501)]
    before = records(aws)
    with refused("InvalidChangeBatch", 400, "Number of records limit of 1000 exceeded"):
        change(("UPSERT", record(f"many.{ZONE}", *values)))
    assert records(aws) == before
    change(("UPSERT", record(f"many.{ZONE}", *values[:500])))


def test_cname_excludes_other_records(change: Change) -> None:
    change(("CREATE", record(f"alias.{ZONE}", DB, kind="CNAME")))
    text = "is not permitted because a conflicting RRSet of type CNAME with the same DNS name "
    with refused("InvalidChangeBatch", 400, text + f"already exists in zone {ZONE}"):
        change(("CREATE", record(f"alias.{ZONE}", "10.0.0.1")))


@pytest.mark.parametrize(
    ("missing", "more", "text"),
    [
        ("TTL", {}, "Expected exactly one of [AliasTarget"),
        ("ResourceRecords", {}, "but found none in Change with [Action=CREATE, Name=x."),
        ("SetIdentifier", {"Weight": 1}, "Missing field 'SetIdentifier' in Change with"),
        ("Weight", {"SetIdentifier": "a"}, "Expected exactly one of [Weight, Region, Failover"),
    ],
)
def test_incomplete_requests(change: Change, missing: str, more: dict, text: str) -> None:
    given = {name: value for name, value in record(X, IP, **more).items() if name != missing}
    with refused("InvalidInput", 400, text):
        change(("CREATE", given))


def _request(changes: str, root: str = "ChangeResourceRecordSetsRequest") -> str:
    content = f"<ChangeBatch><Changes>{changes}</Changes></ChangeBatch>"
    return f'<{root} xmlns="{NAMESPACE}">{content}</{root}>'


_GOOD = (
    "<Change><Action>UPSERT</Action><ResourceRecordSet>"
    "<Name>x.corp.example</Name><Type>A</Type><TTL>10</TTL>"
    "<ResourceRecords><ResourceRecord><Value>10.0.0.1</Value></ResourceRecord></ResourceRecords>"
    "</ResourceRecordSet></Change>"
)
MALFORMED = {
    "not XML": ("<Change", "InvalidInput"),
    "other root": (_request(_GOOD, "ChangeBatch"), "MalformedInput"),
    "no namespace": (_request(_GOOD).replace(f' xmlns="{NAMESPACE}"', ""), "MalformedInput"),
    "no changes": (_request(""), "InvalidInput"),
    "unknown element": (_request(_GOOD.replace("TTL>", "Ttl>")), "InvalidInput"),
    "unknown action": (_request(_GOOD.replace("UPSERT", "REPLACE")), "InvalidInput"),
    "unknown type": (_request(_GOOD.replace(">A<", ">B<")), "InvalidInput"),
    "no name": (_request(_GOOD.replace("<Name>x.corp.example</Name>", "")), "InvalidInput"),
    "TTL is no number": (_request(_GOOD.replace(">10<", ">ten<")), "InvalidInput"),
    "TTL below 0": (_request(_GOOD.replace(">10<", ">-1<")), "InvalidInput"),
    "element twice": (_request(_GOOD.replace("<TTL>", "<TTL>5</TTL><TTL>")), "InvalidInput"),
}


@pytest.mark.parametrize("case", MALFORMED)
def test_requests_that_are_not_understood(aws: Aws, case: str) -> None:
    body, code = MALFORMED[case]
    assert refusal(send(aws, body)) == (400, code)
    assert send(aws, _request(_GOOD))[0] == 200


ERROR_RESPONSE = (
    rf'<ErrorResponse xmlns="{NAMESPACE}"><Error><Type>Sender</Type><Code>InvalidChangeBatch</Code>'
    r"<Message>\[Invalid Resource Record: '.*'a&amp;b''\]</Message></Error>"
    r"<RequestId>([0-9a-f-]{36})</RequestId></ErrorResponse>"
)
# This is the document in the API reference; Route 53 has sent both forms.
OLDER_FORM = (
    rf'<InvalidChangeBatch xmlns="{NAMESPACE}"><Messages><Message>Invalid Resource Record: '
    r"'.*'</Message></Messages><RequestId>(.*)</RequestId></InvalidChangeBatch>"
)


@pytest.mark.parametrize("form", [ERROR_RESPONSE, OLDER_FORM], ids=["current", "older"])
def test_errors_have_the_form_of_route53(aws: Aws, form: str) -> None:
    aws.control.settings(change_batch_lists=form == OLDER_FORM)
    status, headers, answer = send(aws, _request(_GOOD.replace("10.0.0.1", "a&amp;b")))
    found = re.fullmatch(rf'<\?xml version="1.0" encoding="UTF-8"\?>\s*{form}', answer.decode())
    assert found, answer
    assert (status, headers["x-amzn-RequestId"]) == (400, found[1])
    assert aws.control.requests()[-1]["code"] == "InvalidChangeBatch"


def test_change_is_recorded_as_an_event(aws: Aws, change: Change) -> None:
    change(("UPSERT", record(DB, "10.0.4.10", ttl=5)))
    place = {"what": "record", "zone": zone_id(aws), "name": DB, "type": "A"}
    old = {"ttl": 10, "values": ["10.0.2.10"], "weight": None, "failover": None}
    new = old | {"ttl": 5, "values": ["10.0.4.10"]}
    assert aws.last_event()["changes"] == [{**place, "old": old, "new": new}]


# PENDING and INSYNC.


def status(route53: Any, info: dict[str, Any]) -> str:
    return route53.get_change(Id=info["Id"])["ChangeInfo"]["Status"]


@pytest.mark.parametrize("delay_s", [Settings.insync_delay_s, None], ids=["default", "for-ever"])
def test_change_is_pending(aws: Aws, route53: Any, change: Change, delay_s: float | None) -> None:
    aws.control.settings(insync_delay_s=delay_s)
    info = change(MOVE_DB)
    assert re.fullmatch("/change/C[A-Z0-9]{20}", info["Id"])
    assert info["Status"] == status(route53, info) == "PENDING"
    aws.control.settings(insync_delay_s=0)
    assert status(route53, info) == "INSYNC"


def test_change_is_pending_for_a_while(aws: Aws, route53: Any, change: Change) -> None:
    aws.control.settings(insync_delay_s=1)
    info = change(MOVE_DB)
    assert info["Status"] == "PENDING"
    # The API shows the change immediately.
    assert current(aws)["ResourceRecords"] == [{"Value": "10.0.4.10"}]
    until(lambda: status(route53, info) == "INSYNC", WAIT_S, "the change to be INSYNC")
    aws.control.settings(insync_delay_s=60)
    assert status(route53, info) == "INSYNC"


def test_fault_keeps_changes_pending(aws: Aws, route53: Any, change: Change) -> None:
    aws.control.add_fault("route53", "pending", count=1)
    held = change(MOVE_DB)
    other = change(("UPSERT", record(f"new.{ZONE}", "10.0.4.10")))
    assert (status(route53, held), status(route53, other)) == ("PENDING", "INSYNC")
    aws.control.clear_faults()
    assert status(route53, held) == "INSYNC"
    aws.control.add_fault("route53", "pending", param=0.5)
    brief = change(("UPSERT", record(DB, "10.0.4.11")))
    assert brief["Status"] == "PENDING"
    until(lambda: status(route53, brief) == "INSYNC", WAIT_S, "the change to be INSYNC")


def test_change_that_does_not_exist(aws: Aws, route53: Any) -> None:
    with refused("NoSuchChange", 404):
        route53.get_change(Id="C0NONE")


# Limits, permissions and faults.


def test_quota_of_the_account(aws: Aws, route53: Any) -> None:
    """A burst of 50 requests, from all callers together."""
    other = aws.client("route53", credentials=aws.credentials("n2"))
    aws.control.settings(quotas=True, quotas_recover=False)
    zone, clients = zone_id(aws), [route53, other] * 26
    assert [error_of(each.get_hosted_zone, Id=zone) for each in clients[:50]] == [None] * 50
    with refused("Throttling", 400, "Rate exceeded"):
        for each in clients[50:]:
            each.get_hosted_zone(Id=zone)
    aws.control.settings(quotas_recover=True)
    until(lambda: not error_of(route53.get_hosted_zone, Id=zone), WAIT_S, "the quota to fill again")


def test_two_changes_of_a_zone_at_a_time(aws: Aws, route53: Any) -> None:
    aws.control.settings(latency_ms=1500)

    def write(private: bool, value: str) -> str | None:
        wanted = batch(aws, private, ("UPSERT", record(f"new.{ZONE}", value)))
        return error_of(route53.change_resource_record_sets, **wanted)

    clients = [(True, "10.0.0.1"), (True, "10.0.0.2"), (False, "10.0.0.3")]
    with ThreadPoolExecutor(3) as pool:
        codes = list(pool.map(lambda item: write(*item), clients))
    assert sorted(codes[:2], key=str) == [None, "PriorRequestNotComplete"]
    assert codes[2] is None
    assert write(True, "10.0.0.4") is None


def test_prior_request_by_rule(aws: Aws, route53: Any, change: Change) -> None:
    aws.control.add_fault("route53", "prior", count=1)
    route53.get_hosted_zone(Id=zone_id(aws))
    before = current(aws)
    with refused("PriorRequestNotComplete", 400, "still processing a prior request"):
        change(MOVE_DB)
    assert current(aws) == before
    change(MOVE_DB)


def test_protected_record_is_named(aws: Aws, change: Change) -> None:
    aws.control.add_fault("route53", "protected", count=1)
    with refused("InvalidChangeBatch", 400, f"{DB}, type A is protected and cannot be changed"):
        change(MOVE_DB)


def test_answer_to_a_write_lost(aws: Aws, change: Change) -> None:
    aws.control.add_fault("route53", "lost", action="ChangeResourceRecordSets", count=1)
    with pytest.raises(botocore.exceptions.ConnectionClosedError):
        change(MOVE_DB)
    assert current(aws)["ResourceRecords"] == [{"Value": "10.0.4.10"}]


def test_denied_by_rule(aws: Aws, change: Change) -> None:
    aws.control.add_fault("route53", "denied", action="ChangeResourceRecordSets", count=1)
    with refused("AccessDenied", 403, "route53:ChangeResourceRecordSets"):
        change(MOVE_DB)


def test_faults_that_route53_does_not_have(aws: Aws) -> None:
    """Route 53's reads are never stale, and other services have no PENDING changes."""
    with pytest.raises(ControlError, match=r"service: 'route53' .* ec2, imds, \* for stale"):
        aws.control.add_fault("route53", "stale")
    for kind in ("pending", "prior", "protected"):
        with pytest.raises(ControlError, match=rf"service: 'ec2' .* route53, \* for {kind}"):
            aws.control.add_fault("ec2", kind)


def test_permissions_name_the_zone(aws: Aws, route53: Any, change: Change) -> None:
    mine = f"arn:aws:route53:::hostedzone/{zone_id(aws)}"
    writes = allow("route53:ChangeResourceRecordSets", "route53:GetHostedZone", resource=mine)
    reads = allow("route53:GetChange", resource="arn:aws:route53:::change/*")
    aws.control.set_policy(ROLE, [writes, reads])
    info = change(MOVE_DB)
    assert status(route53, info) == "INSYNC"
    route53.get_hosted_zone(Id=zone_id(aws))
    other = f"arn:aws:route53:::hostedzone/{zone_id(aws, private=False)}"
    with refused("AccessDenied", 403, f"on resource: {other}"):
        route53.get_hosted_zone(Id=zone_id(aws, private=False))
    with refused("AccessDenied", 403, f"ListResourceRecordSets on resource: {mine}"):
        route53.list_resource_record_sets(HostedZoneId=zone_id(aws))
    with refused("AccessDenied", 403, "ListHostedZonesByName on resource: *"):
        route53.list_hosted_zones_by_name()
    aws.control.set_policy(ROLE, [writes])
    with refused("AccessDenied", 403, f"GetChange on resource: arn:aws:route53:::{info['Id'][1:]}"):
        status(route53, info)


# The name servers, on loopback.


@dataclass(frozen=True)
class Resolver:
    """A resolver of the daemon, on loopback."""

    address: str
    port: int

    def ask(self, name: str, kind: str = "A", *, tcp: bool = False) -> DNSRecord:
        """Return the complete answer."""
        question = DNSRecord.question(name, kind)
        data = question.send(self.address, self.port, tcp=tcp, timeout=WAIT_S)
        reply = DNSRecord.parse(data)
        assert reply.header.id == question.header.id
        return reply

    def values(self, name: str, kind: str = "A", *, tcp: bool = False) -> list[str] | str:
        """Return the values in the answer, or its code if that is not NOERROR."""
        reply = self.ask(name, kind, tcp=tcp)
        if reply.header.rcode != RCODE.NOERROR:
            return RCODE[reply.header.rcode]
        return [str(rr.rdata) for rr in reply.rr]


@pytest.fixture(scope="module")
def inside(daemon: Aws) -> Resolver:
    """The resolver of the private zone's VPC."""
    return Resolver("127.0.0.1", daemon.control.open_dns(daemon.vpc(), None, ["127.0.0.1"], 0))


@pytest.fixture(scope="module")
def outside(daemon: Aws) -> Resolver:
    """The internet's resolver."""
    return Resolver("127.0.0.2", daemon.control.open_dns(None, None, ["127.0.0.2"], 0))


def test_private_zone_hides_the_public_one(
    aws: Aws, route53: Any, change: Change, inside: Resolver, outside: Resolver
) -> None:
    assert inside.values(DB) == ["10.0.2.10"]
    assert outside.values(DB) == [PUBLIC_IP]
    new = record(f"new.{ZONE}", "192.0.2.7")
    route53.change_resource_record_sets(**batch(aws, False, ("CREATE", new)))
    assert outside.values(new["Name"]) == ["192.0.2.7"]
    assert inside.values(new["Name"]) == "NXDOMAIN"
    change(("CREATE", record(f"own.{ZONE}", "10.0.0.1")))
    assert inside.values(f"own.{ZONE}") == ["10.0.0.1"]
    assert outside.values(f"own.{ZONE}") == "NXDOMAIN"


def test_private_zone_hides_a_public_one_below_it(
    aws: Aws, inside: Resolver, outside: Resolver
) -> None:
    below = {"Name": f"sub.{ZONE}", "CallerReference": "sub"}
    zone = aws.call("route53:CreateHostedZone", **below)["HostedZone"]["Id"]
    try:
        assert len(outside.values(f"sub.{ZONE}", "NS")) == 4
        assert inside.values(f"sub.{ZONE}", "NS") == "NXDOMAIN"
    finally:
        aws.call("route53:DeleteHostedZone", Id=zone)


def test_zone_of_another_vpc_is_not_seen(aws: Aws, route53: Any, inside: Resolver) -> None:
    created = aws.call("CreateVpc", CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    other = {"VPCRegion": REGION, "VPCId": created}
    far = {"Name": "far.example", "CallerReference": "far", "VPC": other}
    made = aws.call("route53:CreateHostedZone", **far, HostedZoneConfig={"PrivateZone": True})
    zone = made["HostedZone"]["Id"]
    wanted = {"HostedZoneId": zone, "VPC": {"VPCRegion": REGION, "VPCId": aws.vpc()}}
    try:
        assert inside.values("far.example", "SOA") == "NXDOMAIN"
        aws.call("route53:AssociateVPCWithHostedZone", **wanted)
        assert len(inside.values("far.example", "SOA")) == 1
        vpcs = route53.get_hosted_zone(Id=zone)["VPCs"]
        assert {vpc["VPCId"] for vpc in vpcs} == {aws.vpc(), created}
    finally:
        aws.call("route53:DeleteHostedZone", Id=zone)
        aws.call("DeleteVpc", VpcId=created)


def test_answers_have_the_form_of_dns(inside: Resolver) -> None:
    reply = inside.ask("DB.Corp.Example")
    assert (reply.header.aa, reply.header.ra, reply.header.tc) == (1, 1, 0)
    assert [(str(rr.rname).lower(), rr.ttl) for rr in reply.rr] == [(DB, 10)]
    assert inside.values(DB, "AAAA") == ["2001:db8:100:2::10"]
    assert len(inside.values(ZONE, "NS")) == 4


@pytest.mark.parametrize(
    ("name", "kind", "code", "owner"),
    [
        (f"none.{ZONE}", "A", "NXDOMAIN", ZONE),
        (f"below.{DB}", "A", "NXDOMAIN", ZONE),
        (DB, "TXT", "NOERROR", ZONE),
        ("example.", "A", "NXDOMAIN", None),
        ("dbcorp.example.", "A", "NXDOMAIN", None),
        (".", "NS", "NXDOMAIN", None),
    ],
)
def test_names_without_an_answer(
    inside: Resolver, name: str, kind: str, code: str, owner: str | None
) -> None:
    """The SOA record limits how long the answer is cached; unknown zones have none."""
    reply = inside.ask(name, kind)
    assert RCODE[reply.header.rcode] == code
    assert reply.rr == []
    assert [str(rr.rname) for rr in reply.auth if rr.rtype == QTYPE.SOA] == [owner] * bool(owner)


def test_records_of_every_supported_type(change: Change, inside: Resolver) -> None:
    data = {
        "TXT": ('"a \\"b\\"" "c"', None),
        "MX": (f"10 mail.{ZONE}", None),
        "SRV": (f"1 2 5432 {DB}", None),
        "PTR": (rf"\052.{ZONE}", rf"*.{ZONE}"),
        "CAA": ('0 issue "example.net"', None),
    }
    for kind, (value, _) in data.items():
        change(("CREATE", record(f"{kind}.{ZONE}", value, kind=kind)))
    for kind, (value, seen) in data.items():
        assert inside.ask(f"{kind}.{ZONE}", kind).rr, kind
        if kind != "TXT":
            assert inside.values(f"{kind}.{ZONE}", kind) == [seen or value]


def test_aliases_are_followed(change: Change, inside: Resolver) -> None:
    names = [f"alias{number}.{ZONE}" for number in range(2)]
    change(("CREATE", record(names[0], names[1], kind="CNAME")))
    change(("CREATE", record(names[1], DB, kind="CNAME", ttl=3)))
    chain = [(str(rr.rdata), rr.ttl) for rr in inside.ask(names[0]).rr]
    assert chain == [(names[1], 10), (DB, 3), ("10.0.2.10", 10)]
    assert inside.values(names[0], "CNAME") == [names[1]]
    change(("UPSERT", record(names[1], names[0], kind="CNAME")))
    assert inside.values(names[0]) == "SERVFAIL"


def test_wildcards(change: Change, inside: Resolver) -> None:
    change(("CREATE", record(f"*.{ZONE}", "10.0.0.7")), ("CREATE", record(f"a.b.{ZONE}", IP)))
    for name in ("any", "any.any", "*"):
        assert inside.values(f"{name}.{ZONE}") == ["10.0.0.7"]
    # b exists because a.b does, so the wildcard does not apply to it.
    assert inside.values(f"b.{ZONE}") == []
    assert inside.values(f"c.b.{ZONE}") == "NXDOMAIN"
    assert inside.values(f"any.{DB}") == "NXDOMAIN"


def test_weighted_set_is_answered_by_weight(aws: Aws, change: Change, inside: Resolver) -> None:
    seen = Counter(inside.values(WEB)[0] for _ in range(400))
    assert set(seen) == {"10.0.2.10", "192.0.2.1"}
    # The ratio is 3 to 1, and the bounds are six standard deviations away.
    assert 245 < seen["10.0.2.10"] < 355
    blue, green = (current(aws, WEB, "A", identifier) for identifier in ("blue", "green"))
    change(("UPSERT", {**blue, "Weight": 0}))
    assert {inside.values(WEB)[0] for _ in range(20)} == {"192.0.2.1"}
    change(("UPSERT", {**green, "Weight": 0}))
    assert {inside.values(WEB)[0] for _ in range(60)} == {"10.0.2.10", "192.0.2.1"}


def test_failover_set_is_answered_by_its_primary(change: Change, inside: Resolver) -> None:
    name = f"failover.{ZONE}"
    for identifier, role, value in (("b", "SECONDARY", "10.0.0.2"), ("c", "PRIMARY", "10.0.0.1")):
        member = {"SetIdentifier": identifier, "Failover": role}
        change(("CREATE", record(name, value, **member)))
    assert inside.values(name) == ["10.0.0.1"]


def test_long_answers_come_by_tcp(change: Change, inside: Resolver) -> None:
    values = [f"10.0.1.{number}" for number in range(100)]
    change(("CREATE", record(f"many.{ZONE}", *values)))
    assert inside.ask(f"many.{ZONE}").header.tc == 1
    assert inside.values(f"many.{ZONE}", tcp=True) == values
    assert inside.values(DB, tcp=True) == ["10.0.2.10"]


def test_name_servers_have_a_change_when_it_is_in_sync(
    aws: Aws, change: Change, inside: Resolver
) -> None:
    aws.control.settings(insync_delay_s=None)
    change(("DELETE", current(aws)), ("CREATE", record(DB, "10.0.4.10")))
    change(("CREATE", record(f"new.{ZONE}", "10.0.0.1")))
    change(("DELETE", current(aws, DB, "AAAA")))
    assert current(aws)["ResourceRecords"] == [{"Value": "10.0.4.10"}]
    assert inside.values(DB) == ["10.0.2.10"]
    assert inside.values(f"new.{ZONE}") == "NXDOMAIN"
    assert inside.values(DB, "AAAA") == ["2001:db8:100:2::10"]
    aws.control.settings(insync_delay_s=0)
    assert inside.values(DB) == ["10.0.4.10"]
    assert inside.values(f"new.{ZONE}") == ["10.0.0.1"]
    assert inside.values(DB, "AAAA") == []


def test_later_change_overtakes_one_that_is_pending(
    aws: Aws, change: Change, inside: Resolver
) -> None:
    aws.control.add_fault("route53", "pending", count=1)
    change(("UPSERT", record(DB, "10.0.0.1")))
    change(("UPSERT", record(f"new.{ZONE}", "10.0.0.9")))
    assert inside.values(DB) == ["10.0.2.10"]
    assert inside.values(f"new.{ZONE}") == ["10.0.0.9"]
    change(("UPSERT", record(DB, "10.0.0.2")))
    assert inside.values(DB) == ["10.0.0.2"]
    aws.control.clear_faults()
    assert inside.values(DB) == ["10.0.0.2"]


def test_name_server_appears_after_the_delay_by_itself(
    aws: Aws, change: Change, inside: Resolver
) -> None:
    aws.control.settings(insync_delay_s=1)
    change(MOVE_DB)
    until(lambda: inside.values(DB) == ["10.0.4.10"], WAIT_S, "the name server to have the change")


def test_change_that_arrives_during_a_query_is_not_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    """The name servers keep the first complete result. Here a second passes with each reading."""
    monkeypatch.setattr(simulated, "time", SimpleNamespace(monotonic=itertools.count().__next__))
    old = {"name": DB, "type": "A", "set_identifier": None, "values": ["10.0.2.10"]}
    zones = [{"id": "Z1", "records": [old | {"values": ["10.0.4.10"]}]}]
    ledger = simulated.Ledger()
    ledger.delay_s = 4
    ledger.submit("Z1", {(DB, "A", None): old})
    results = [ledger.published(zones) for _ in range(4)]
    assert results[0] == ([{"id": "Z1", "records": [old]}], False)
    assert next(content for content, complete in results if complete) == zones


def test_name_servers_fail_by_rule(aws: Aws, inside: Resolver) -> None:
    aws.control.add_fault("dns", "servfail", action=f"A {DB}", count=1)
    assert inside.values(f"none.{ZONE}") == "NXDOMAIN"
    assert inside.values(DB) == "SERVFAIL"
    assert inside.values(DB) == ["10.0.2.10"]
    aws.control.add_fault("dns", "hang")
    question = DNSRecord.question(DB)
    for tcp in (False, True):
        with pytest.raises(TimeoutError):
            question.send(inside.address, inside.port, tcp=tcp, timeout=0.3)
    aws.control.clear_faults()
    assert inside.values(DB) == ["10.0.2.10"]
    with pytest.raises(ControlError, match=r"kind: 'throttle' .* hang, servfail"):
        aws.control.add_fault("dns", "throttle")
    # A rule for every service applies only to services with an endpoint.
    aws.control.add_fault("*", "hang")
    assert inside.values(DB) == ["10.0.2.10"]


def test_invalid_packets_get_no_answer(inside: Resolver) -> None:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as own:
        own.settimeout(0.2)
        answer = DNSRecord.question(DB).reply().pack()
        for rubbish in (b"", b"\0", b"\xff" * 40, answer):
            own.sendto(rubbish, (inside.address, inside.port))
            with pytest.raises(TimeoutError):
                own.recv(512)
    with socket.create_connection((inside.address, inside.port), timeout=WAIT_S) as own:
        own.sendall(b"\xff\xff\0")
    assert inside.values(DB) == ["10.0.2.10"]


# In a lab of namespaces.


@pytest.fixture(scope="module")
def machines() -> Iterator[Lab]:
    """A lab without a cluster."""
    with Lab.running(NAME, scenario="dns", with_cluster=False) as lab:
        lab.control.settings(insync_delay_s=0)
        yield lab


@pytest.fixture
def place(machines: Lab) -> Iterator[Lab]:
    """The lab with the scenario's record and without faults."""
    yield machines
    machines.repair()
    machines.control.settings(insync_delay_s=0)
    upsert(machines, "10.0.2.10")


def upsert(lab: Lab, value: str, ttl: int = 10, name: str = DB) -> None:
    zone = next(zone["id"] for zone in lab.state()["zones"] if zone["private"])
    item = {"Action": "UPSERT", "ResourceRecordSet": record(name, value, ttl=ttl)}
    params = {"HostedZoneId": zone, "ChangeBatch": {"Changes": [item]}}
    lab.control.aws(REGION, "route53", "ChangeResourceRecordSets", **params)


def resolved(lab: Lab, where: str, name: str = DB, database: str = "ahostsv4") -> str | None:
    """Return what an application on a machine gets for a name; None for no answer."""
    done = lab.exec(where, "getent", database, name, check=False)
    return done.stdout.split()[0] if done.returncode == 0 else None


def test_external_client_uses_the_public_zone(place: Lab) -> None:
    assert resolved(place, "outside") == PUBLIC_IP
    with place.serving("n1", "n2"):
        assert place.ask(DB.rstrip("."), "outside") == "n1"


@pytest.mark.parametrize("where", ["n1", "n2", "client", "client-c"])
def test_machines_resolve_names(place: Lab, where: str) -> None:
    assert resolved(place, where) == "10.0.2.10"
    assert resolved(place, where, database="ahostsv6") == "2001:db8:100:2::10"
    assert resolved(place, where, f"none.{ZONE}") is None
    # Names in the machine's hosts file need no name server.
    assert resolved(place, where, "n2") == "10.0.4.10"
    assert resolved(place, where, f"ec2.{REGION}.amazonaws.com") is not None


def test_resolver_has_two_addresses(place: Lab) -> None:
    question = "from dnslib import *; import sys; "
    question += "print(DNSRecord.parse(DNSRecord.question(sys.argv[2]).send(sys.argv[1])).short())"
    for address in ("10.0.0.2", "169.254.169.253"):
        asked = place.exec("n1", sys.executable, "-c", question, address, DB, timeout_s=WAIT_S)
        assert asked.stdout.split() == ["10.0.2.10"]


def test_name_leads_to_the_machine(place: Lab) -> None:
    name = f"four.{ZONE}".rstrip(".")
    with place.serving("n1", "n2"):
        for node, address in (("n1", "10.0.2.10"), ("n2", "10.0.4.10")):
            upsert(place, address, name=name)
            assert place.ask(name) == node


def test_machines_get_the_old_record_while_pending(place: Lab) -> None:
    place.control.settings(insync_delay_s=None)
    upsert(place, "10.0.4.10")
    assert resolved(place, "client") == "10.0.2.10"
    place.control.settings(insync_delay_s=0)
    assert resolved(place, "client") == "10.0.4.10"


def test_name_servers_fail_for_one_machine(place: Lab) -> None:
    place.fault("dns", "servfail", node="n1")
    assert resolved(place, "n1") is None
    assert resolved(place, "n2") == "10.0.2.10"


@pytest.mark.parametrize("keeps", [True, False])
def test_client_keeps_an_address_for_its_ttl(place: Lab, tmp_path: Path, keeps: bool) -> None:
    """An application with a cache keeps using the old address; one without does not."""
    upsert(place, "10.0.2.10", ttl=3600 if keeps else 0)
    output = tmp_path / "client.jsonl"

    def answers() -> list[str | None]:
        return [request.who for request in client.read(output) if request.ok]

    with (
        place.serving("n1", "n2"),
        place.asking(f"http://{DB}:{SERVICE_PORT}/", output, resolve="A"),
    ):
        until(answers, WAIT_S, "the client to be answered")
        upsert(place, "10.0.4.10")
        before = len(answers())
        until(lambda: len(answers()) > before + 10, WAIT_S, "more answers")
        assert answers()[-1] == ("n1" if keeps else "n2")
    assert answers()[0] == "n1"
