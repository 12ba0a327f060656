# SPDX-License-Identifier: GPL-2.0-or-later
"""EC2's paging by MaxResults and NextToken, which moto 5.2.5 mostly ignores.

A token is opaque. It is valid for a limited time, and only for the request that returned it.
"""

import json
import secrets
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from moto.core.responses import ActionResult
from moto.ec2.responses import EC2Response

from lab.aws.errors import AwsError

DEFAULT_SIZE = 1000
Action = Callable[[EC2Response], ActionResult]


@dataclass
class Tokens:
    """The issued tokens, with time, request and start of the page."""

    lifetime_s: float = 3600.0
    _given: dict[str, tuple[float, str, int]] = field(default_factory=dict)

    def give(self, request: str, start: int) -> str:
        """Return a new token for the page of a request that starts with an item."""
        now = time.monotonic()
        self._given = {
            token: entry for token, entry in self._given.items() if now - entry[0] < self.lifetime_s
        }
        token = secrets.token_urlsafe(96)
        self._given[token] = (now, request, start)
        return token

    def start(self, token: str, request: str) -> int:
        """Return the start of a token's page. Raises AwsError if the token is wrong or expired."""
        when, wanted, start = self._given.get(token, (0.0, "", 0))
        if wanted != request or time.monotonic() - when >= self.lifetime_s:
            text = f"Value ( {token} ) for parameter NextToken is invalid. The token is invalid."
            raise AwsError("InvalidParameterValue", text)
        return start


TOKENS = Tokens()


@dataclass(frozen=True)
class _Page:
    """The part of a list that a request asks for."""

    request: str
    start: int
    size: int | None

    @classmethod
    def of(cls, response: EC2Response, low: int, high: int) -> _Page:
        """Read MaxResults, which may be from `low` to `high`, and NextToken. Raises AwsError."""
        size = response._get_int_param("MaxResults")
        if size is not None and not low <= size <= high:
            message = f"Value ( {size} ) for parameter maxResults is invalid. "
            message += f"Expecting a value between {low} and {high}."
            raise AwsError("InvalidParameterValue", message)
        asked = {name: value for name, value in response.params.items() if name not in _OF_PAGES}
        request = f"{response._get_action()} {json.dumps(asked, sort_keys=True, default=str)}"
        token = response._get_param("NextToken")
        return cls(request, TOKENS.start(token, request) if token is not None else 0, size)

    def cut(self, items: list[Any], default_size: int) -> tuple[list[Any], dict[str, str]]:
        """Return the items of this page, and the NextToken if more follow."""
        end = self.start + (self.size or default_size)
        more = {"NextToken": TOKENS.give(self.request, end)} if end < len(items) else {}
        return items[self.start : end], more


def _refuse_with_ids(response: EC2Response, ids: str, called: str) -> None:
    if response._get_param("MaxResults") is not None and response._get_param(ids):
        message = f"The parameter {called} cannot be used with the parameter maxResults"
        raise AwsError("InvalidParameterCombination", message)


def paged(original: Action, key: str, low: int, high: int, ids: str | None = None) -> Action:
    """Let a Describe action return the list `key` in pages of `low` to `high` items.

    The parameter `ids` and MaxResults exclude each other.
    """

    def method(response: EC2Response) -> ActionResult:
        page = _Page.of(response, low, high)
        if ids is not None:
            _refuse_with_ids(response, ids, ids)
        result = dict(original(response).result)
        result[key], more = page.cut(list(result[key]), DEFAULT_SIZE)
        return ActionResult(result | more)

    method.__name__ = original.__name__
    return method


class OtherInstances:
    """The other instances of a large account, in each region. They take the first places in the
    pages of DescribeInstances, and are in no answer.
    """

    count: int = 0


def describe_instances(response: EC2Response) -> ActionResult:
    """Implement DescribeInstances, which cuts a page first and filters it then: a page may be empty
    and have a NextToken. Instances that are named by id are found directly. Without MaxResults there
    is one page.
    """
    backend, filters = response.ec2_backend, response._filters_from_querystring()
    _refuse_with_ids(response, "InstanceIds", "instancesSet")
    page = _Page.of(response, 5, 1000)
    if ids := response._get_param("InstanceIds"):
        return ActionResult(
            {"Reservations": backend.get_reservations_by_instance_ids(ids, filters)}
        )
    matching = {item.id: item for item in backend.describe_instances(filters=filters)}
    if "instance-id" in filters:
        places: list[str | None] = list(matching)
    else:
        places = [None] * OtherInstances.count
        places += [item.id for item in backend.all_reservations()]
    on_page, more = page.cut(places, len(places))
    found = [matching[name] for name in on_page if name in matching]
    return ActionResult({"Reservations": found, **more})


_OF_PAGES = ("MaxResults", "NextToken")

_ROUTE = """
                <item>
                    <destinationCidrBlock>172.{}.{}.0/24</destinationCidrBlock>
                    <transitGatewayId>tgw-0123456789abcdef0</transitGatewayId>
                    <origin>CreateRoute</origin>
                    <state>active</state>
                </item>"""


def with_more_routes(answer: bytes, number: int) -> bytes:
    """Add a number of routes to each table in an answer of DescribeRouteTables.

    Tables on AWS have up to 1,000 routes, which take minutes to create in moto. The added routes
    affect no packets.
    """
    routes = "".join(_ROUTE.format(*divmod(index, 250)) for index in range(number))
    return answer.replace(b"</routeSet>", routes.encode() + b"</routeSet>")
