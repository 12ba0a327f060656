# SPDX-License-Identifier: GPL-2.0-or-later
"""Applies fault rules to AWS's answers."""

import re
from collections.abc import Iterator

from lab.aws import auth, errors
from lab.aws.errors import AwsError
from lab.aws.faults import Effect
from lab.aws.httpd import Reply

_MEGABYTE = 1024 * 1024
# Each document must be refused for its depth alone, not for its size.
_NESTING = 50_000
_WIDTH = 500_000
_HTML = b"""<html><head><title>502 Bad Gateway</title></head>
<body><center><h1>502 Bad Gateway</h1></center></body></html>
"""


def error(effect: Effect, service: str, body: bytes) -> AwsError | None:
    """Return the error that a service answers instead of executing a request with this body; None
    if there is none.
    """
    match effect.kind:
        case "throttle":
            return errors.throttled(service)
        case "e500":
            return errors.internal()
        case "e503":
            return errors.unavailable(service)
        case "mix":
            return errors.unavailable(service) if effect.hit % 2 else errors.internal()
        case "expired":
            text = "The security token included in the request is expired"
            return AwsError("ExpiredToken", text)
        case "reqexpired":
            return AwsError("RequestExpired", "Request has expired.")
        case "prior":
            return errors.prior_request()
        case "protected":
            return _protected(body)
        case "badsig":
            return auth.mismatch()
    return None


def instead(effect: Effect, action: str, headers: list[tuple[str, str]]) -> Reply | None:
    """Return an answer that replaces AWS's without executing the request; None if there is none."""
    match effect.kind:
        case "hang":
            return Reply(0, delivery="hang")
        case "html502":
            return Reply(502, [("Content-Type", "text/html"), ("Server", "proxy")], _HTML)
        case "wrongroot":
            return Reply(200, headers, b"<Unexpected><Root/></Unexpected>")
        case "empty":
            return Reply(200, headers)
        case "bomb":
            return Reply(200, headers, _bomb(effect.param))
        case "huge":
            return _huge(effect.param, action, headers)
    return None


def damage(effect: Effect, reply: Reply) -> None:
    """Damage the answer to an executed request."""
    if effect.kind in ("reset", "lost"):
        reply.delivery = effect.kind
    elif effect.kind == "truncate":
        reply.body = reply.body[: len(reply.body) // 2]
    elif effect.kind == "badutf8":
        middle = reply.body.rfind(b"</", 0, max(len(reply.body) // 2, 64))
        reply.body = reply.body[:middle] + b"\xff\xfe\xc3(" + reply.body[middle:]


def _protected(body: bytes) -> AwsError:
    """Return the refusal to change a protected record.

    Source: Route 53 Developer Guide, Protecting resource record sets.
    """
    found = re.search(rb"<Name>([^<]+)</Name>\s*<Type>([^<]+)</Type>", body)
    name, kind = (item.decode() for item in found.groups()) if found else ("", "")
    return AwsError(
        "InvalidChangeBatch",
        f"RRSet with DNS name {name.rstrip('.')}., type {kind} is protected and cannot be changed. "
        'Protection comment: "production". Call DeleteResourceRecordSetProtections for this record '
        "set before changing it.",
    )


def _huge(megabytes: float, action: str, headers: list[tuple[str, str]]) -> Reply:
    """Return a well-formed answer that is extremely long."""
    tag = f"{action or 'Any'}Response".encode()
    item = b"<item><id>" + b"x" * 1000 + b"</id></item>"
    block = item * (_MEGABYTE // len(item))
    count = int(megabytes * _MEGABYTE) // len(block)
    head, tail = b"<" + tag + b"><set>", b"</set></" + tag + b">"

    def chunks() -> Iterator[bytes]:
        yield head
        for _ in range(count):
            yield block
        yield tail

    length = len(head) + len(tail) + count * len(block)
    return Reply(200, headers, chunks=chunks(), length=length)


def _bomb(kind: str) -> bytes:
    """Return XML that is small on the wire, but very large, deep or wide when it is parsed."""
    if kind == "nesting":
        return b"<a>" * _NESTING + b"</a>" * _NESTING
    if kind == "wide":
        return b"<r>" + b"<a/>" * _WIDTH + b"</r>"
    entities = b'<!ENTITY e0 "lol">'
    for level in range(1, 12):
        inner = b"&e%d;" % (level - 1) * 10
        entities += b'<!ENTITY e%d "%s">' % (level, inner)
    return b'<?xml version="1.0"?><!DOCTYPE r [' + entities + b"]><r>&e11;</r>"
