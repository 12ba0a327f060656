# SPDX-License-Identifier: GPL-2.0-or-later
"""The endpoints of common/aws/endpoint.c against botocore's partitions and endpoint rule sets."""

import functools
import re
import subprocess
from itertools import product
from typing import NamedTuple
from urllib.parse import urlsplit

import botocore.session
import pytest
from botocore.endpoint_provider import EndpointProvider
from harness.agent_runner import BUILD

TOOL = BUILD / "tests" / "tool_endpoint"
# Endpoint prefix -> name of the service in botocore.
SERVICES = {
    "ec2": "ec2",
    "sts": "sts",
    "route53": "route53",
    "elasticloadbalancing": "elbv2",
    "sns": "sns",
    "autoscaling": "autoscaling",
}
VARIANTS = list(product([False, True], repeat=2))


class Case(NamedTuple):
    """One lookup in the table."""

    service: str
    region: str
    dualstack: bool
    fips: bool


LOADER = botocore.session.get_session().get_component("data_loader")
PARTITIONS = LOADER.load_data("partitions")["partitions"]


@functools.cache
def rules_of(service: str) -> EndpointProvider:
    rules = LOADER.load_service_model(SERVICES[service], "endpoint-rule-set-1")
    return EndpointProvider(rules, {"partitions": PARTITIONS})


def by_tool(cases: list[Case]) -> list[str]:
    """Return the library's answers, one for each case."""
    return answers_to([f"{c.service} {c.region} {c.dualstack:d} {c.fips:d}" for c in cases])


def answers_to(questions: list[str]) -> list[str]:
    """Return the library's output, one line for each request."""
    lines = "".join(f"{question}\n" for question in questions)
    answers = subprocess.check_output([TOOL], input=lines, text=True, timeout=60).splitlines()
    assert len(answers) == len(questions)
    return answers


def by_botocore(case: Case) -> str:
    """Return host and signing region; botocore's rules name no region if it is the same."""
    found = rules_of(case.service).resolve_endpoint(
        Region=case.region, UseDualStack=case.dualstack, UseFIPS=case.fips
    )
    url = urlsplit(found.url)
    assert (url.scheme, url.path, url.port) == ("https", "", None)
    schemes = found.properties.get("authSchemes", [{}])
    return f"{url.hostname} {schemes[0].get('signingRegion', case.region)}"


def regions_of(partition: dict) -> set[str]:
    """Return every region of the partition, and invented ones that match its expression."""
    invented = []
    for region in partition["regions"]:
        if match := re.fullmatch(r"(.+)-([a-z]+)-(\d+)", region):
            invented += [f"{match[1]}-{match[2]}-{int(match[3]) + 8}", f"{match[1]}-nowhere-23"]
    return {*partition["regions"], *filter(re.compile(partition["regionRegex"]).match, invented)}


def test_every_region_equals_botocore() -> None:
    """Host and signing region are equal for every service, region and variant."""
    cases = [
        Case(service, region, *variant)
        for partition in PARTITIONS
        for region in sorted(regions_of(partition))
        for service in SERVICES
        for variant in VARIANTS
        # The rules of SNS list the regions of GovCloud one by one.
        if service != "sns" or "-gov-" not in region or region in ("us-gov-east-1", "us-gov-west-1")
    ]
    assert len(PARTITIONS) >= 8
    assert len(cases) > 1500
    for case, answer in zip(cases, by_tool(cases), strict=True):
        assert answer == by_botocore(case), case


def test_template_that_fits_ec2_fits_every_service() -> None:
    """A user may set endpoint_url to a template such as https://{service}.{region}.api.aws."""
    questions, expected = [], []
    for partition in PARTITIONS:
        regions = [r for r in partition["regions"] if not r.endswith("-global")]
        for region, variant in product(sorted(regions), VARIANTS):
            host = by_botocore(Case("ec2", region, *variant)).split()[0]
            template = host.replace("ec2", "{service}").replace(region, "{region}")
            assert template.count("{") == 2
            for service in SERVICES:
                real = by_botocore(Case(service, region, *variant)).split()[0]
                questions.append(f"{service} {region} https://{template}:443/x")
                expected.append(f"https://{real}:443/x")
    assert len(questions) > 500
    assert answers_to(questions) == expected


@pytest.mark.parametrize(
    "template",
    [
        "https://vpce-0a1b.{service}.{region}.vpce.amazonaws.com",
        "http://{service}.{region}.lab.example:8080/{region}",
        "https://proxy.example/{service}.{region}.amazonaws.com",
    ],
)
def test_host_names_outside_aws_are_not_changed(template: str) -> None:
    """Host names of interface endpoints, labs and gateways are used unchanged."""
    (answer,) = answers_to([f"route53 eu-west-1 {template}"])
    assert answer == template.format(service="route53", region="eu-west-1")


def test_every_partition_has_future_regions() -> None:
    """The comparison above covers unknown regions in every partition."""
    for partition in PARTITIONS:
        assert regions_of(partition) - set(partition["regions"]), partition["id"]


def test_unknown_prefix_is_the_commercial_partition() -> None:
    """botocore does the same with an unknown region."""
    cases = [Case(service, "qq-north-1", *variant) for service in SERVICES for variant in VARIANTS]
    for case, answer in zip(cases, by_tool(cases), strict=True):
        assert answer == by_botocore(case), case


@pytest.mark.parametrize(
    "region",
    [
        "ap-northeast-1.evil.example",
        "ap_northeast_1",
        "AP-NORTHEAST-1",
        "-ap-northeast-1",
        "ap-northeast-1-",
        "ap-northeast-1/x",
        "東京",
        "a" * 40,
    ],
)
def test_bad_region_is_refused_and_named(region: str) -> None:
    """A region becomes a part of a host name, so only valid ones are accepted."""
    (answer,) = by_tool([Case("ec2", region, False, False)])
    shown = re.sub(r"[^ -~]", lambda found: f"<U+{ord(found[0]):04X}>", region)
    assert answer.startswith(f'error "{shown}" is not a region')
