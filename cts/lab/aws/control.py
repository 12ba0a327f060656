# SPDX-License-Identifier: GPL-2.0-or-later
"""The control API: JSON over HTTP on the lab's unix socket."""

import datetime
import json
import logging
import math
import re
from collections.abc import Callable
from dataclasses import asdict, fields
from pathlib import Path
from typing import TYPE_CHECKING, Any

from botocore.exceptions import BotoCoreError, ClientError

from lab.aws import dns, instances, inventory, policy, purchase, seed, transit_gateways
from lab.aws.client import PREDECESSORS
from lab.aws.cloud import ACCOUNT
from lab.aws.endpoints import SERVICES
from lab.aws.errors import AwsError
from lab.aws.faults import ROLE_LIFETIME_S, FaultError
from lab.aws.httpd import Reply, Request
from lab.aws.imds import Validity, in_namespace
from lab.aws.instance_events import KINDS
from lab.aws.policy import PolicyError
from lab.aws.power import START_FAILURES
from lab.aws.request_log import is_read
from lab.aws.seed import twin
from lab.aws.settings import Settings
from lab.aws.sts import credential_document

if TYPE_CHECKING:
    from lab.aws.cloudformation.stack import Stack
    from lab.aws.daemon import Daemon

log = logging.getLogger(__name__)

# Settings that may be null, which means for ever.
CAN_LAST_FOR_EVER = (
    "insync_delay_s",
    "stopping_s",
    "stopping_without_os_s",
    "pending_s",
    "spot_request_s",
)


def _shareable(backend: Any) -> list[str]:
    """Return the ids of the resources that another account may own."""
    elastic_ips = [address.allocation_id for address in backend.addresses]
    return [*backend.vpcs, *backend.transit_gateways, *elastic_ips]


class ControlError(ValueError):
    """A control request that is not possible; the text names field, value and allowed values."""


_REFUSALS = (ControlError, FaultError, PolicyError, AwsError, ClientError, BotoCoreError)


def _bad(name: str, value: object, allowed: str) -> ControlError:
    return ControlError(f"{name}: {value!r} is invalid; allowed: {allowed}")


def _json(value: Any) -> Any:
    """Convert values in an answer of AWS that JSON does not support."""
    if isinstance(value, (datetime.datetime, datetime.date)):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.decode("latin-1")
    raise TypeError(f"{type(value)} has no JSON form")


class Control:
    """Serves the control API of a daemon."""

    def __init__(self, daemon: Daemon) -> None:
        self._daemon = daemon
        self._routes: dict[tuple[str, str], Callable[[dict[str, Any]], Any]] = {
            ("GET", "/topology"): lambda _: daemon.topology,
            ("GET", "/state"): lambda _: daemon.context.cloud.snapshot(),
            ("GET", "/inventory"): lambda _: inventory.take(daemon.context.cloud),
            ("POST", "/twin"): self._twin,
            ("GET", "/requests"): self._requests,
            ("DELETE", "/requests"): lambda _: daemon.context.requests.clear(),
            ("GET", "/faults"): lambda _: daemon.context.faults.rules(),
            ("POST", "/faults"): self._add_fault,
            ("DELETE", "/faults"): self._clear_faults,
            ("POST", "/imds"): self._open_imds,
            ("POST", "/dns"): self._open_dns,
            ("POST", "/event"): self._announce_event,
            ("DELETE", "/event"): self._withdraw_event,
            ("POST", "/instance"): self._instance,
            ("GET", "/instance"): self._instance_state,
            ("DELETE", "/instance"): self._terminate,
            ("POST", "/launch"): self._launch,
            ("POST", "/replace"): self._replace,
            ("POST", "/policy"): self._policy,
            ("POST", "/owner"): self._owner,
            ("POST", "/role"): self._role,
            ("POST", "/rotate"): self._rotate,
            ("POST", "/webidentity"): self._web_identity,
            ("GET", "/settings"): lambda _: asdict(daemon.context.settings),
            ("POST", "/settings"): self._settings,
            ("POST", "/aws"): self._aws,
            ("POST", "/announce"): self._announce,
            ("GET", "/stack"): lambda _: self._stack().describe(),
            ("DELETE", "/stack"): lambda _: self._stack().delete(),
            ("POST", "/sync"): lambda _: daemon.sync(),
            ("POST", "/shutdown"): lambda _: daemon.stop(),
        }

    def serve(self, request: Request) -> Reply:
        """Answer one control request."""
        route = self._routes.get((request.method, request.path))
        if route is None:
            known = ", ".join(f"{method} {path}" for method, path in self._routes)
            return self._reply(404, {"error": str(_bad("request", request.path, known))})
        try:
            document = json.loads(request.body or b"{}")
            if not isinstance(document, dict):
                raise _bad("body", document, "a JSON object")
            return self._reply(200, route(document))
        except _REFUSALS as error:
            return self._reply(400, {"error": str(error)})
        except ValueError as error:
            return self._reply(400, {"error": f"body: {error}; allowed: a JSON object"})
        except Exception as error:
            log.exception("%s %s failed", request.method, request.path)
            return self._reply(500, {"error": f"{type(error).__name__}: {error}"})

    @staticmethod
    def _reply(status: int, document: Any) -> Reply:
        body = json.dumps(document, default=_json).encode()
        return Reply(status, [("Content-Type", "application/json")], body)

    @staticmethod
    def _fields(document: dict[str, Any], *names: str) -> None:
        for name in document:
            if name not in names:
                raise _bad("field", name, ", ".join(names))

    @staticmethod
    def _text(document: dict[str, Any], name: str) -> str:
        value = document.get(name)
        if not isinstance(value, str) or not value:
            raise _bad(name, value, "text")
        return value

    @staticmethod
    def _number(name: str, value: Any, low: float) -> float:
        right = isinstance(value, (int, float)) and not isinstance(value, bool)
        if not right or not math.isfinite(value) or value < low:
            allowed = "a number" if low == -math.inf else f"a number from {low:g}"
            raise _bad(name, value, allowed)
        return float(value)

    def _node(self, document: dict[str, Any]) -> str:
        node = document.get("node")
        if not isinstance(node, str) or node not in self._daemon.imds:
            raise _bad("node", node, ", ".join(self._daemon.imds))
        return node

    def _requests(self, document: dict[str, Any]) -> Any:
        self._fields(document, "since")
        since = self._number("since", document.get("since", 0), 0)
        return self._daemon.context.requests.entries(since)

    def _add_fault(self, document: dict[str, Any]) -> Any:
        rule = self._daemon.context.faults.add(document)
        self._daemon.follow_settings()
        return rule

    def _clear_faults(self, document: dict[str, Any]) -> Any:
        self._fields(document, "id")
        rule_id = document.get("id")
        ids = [rule["id"] for rule in self._daemon.context.faults.rules()]
        if rule_id is not None and rule_id not in ids:
            raise _bad("id", rule_id, ", ".join(map(str, ids)) or "none, there are no rules")
        removed = self._daemon.context.faults.clear(rule_id)
        self._daemon.follow_settings()
        return {"removed": removed}

    def _open_imds(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "netns")
        node, netns = self._node(document), self._text(document, "netns")
        if not Path(netns).exists():
            raise _bad("netns", netns, "the path of a network namespace")
        machine = self._daemon.machines[node]
        ipv6 = any(eni["ip6"] for eni in machine["enis"])
        self._daemon.imds[node].open(in_namespace(netns, ipv6))
        self._daemon.context.faults.reapply(node)
        return {}

    @staticmethod
    def _event_kind(kind: object) -> str:
        if kind not in KINDS:
            raise _bad("kind", kind, ", ".join(KINDS))
        return str(kind)

    def _announce_event(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "kind", "in_s")
        kind = self._event_kind(document.get("kind"))
        in_s = self._number("in_s", document.get("in_s"), 0)
        imds = self._daemon.imds[self._node(document)]
        imds.events.announce(kind, self._daemon.context.now() + in_s)
        return {}

    def _withdraw_event(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "kind")
        kind = document.get("kind")
        self._daemon.imds[self._node(document)].events.withdraw(
            None if kind is None else self._event_kind(kind)
        )
        return {}

    def _instance(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "kind")
        node, kind = self._node(document), document.get("kind")
        if kind not in purchase.KINDS:
            raise _bad("kind", kind, ", ".join(purchase.KINDS))
        cloud = self._daemon.context.cloud
        with cloud.lock:
            backend = cloud.backend("ec2", self._daemon.machines[node]["region"])
            purchase.make(backend, self._daemon.imds[node].instance(), str(kind))
        return {}

    def _listed(self, document: dict[str, Any]) -> Any | None:
        """Return the instance of a request; None for one that has ended and is no longer listed."""
        self._fields(document, "instance")
        wanted = self._text(document, "instance")
        instance = self._daemon.turnover.find(wanted)
        if instance is None and wanted not in instances.Terminated.forgotten:
            raise _bad("instance", wanted, "the id of an instance of this lab")
        return instance

    def _instance_state(self, document: dict[str, Any]) -> Any:
        with self._daemon.context.cloud.lock:
            instance = self._listed(document)
            return {"state": "terminated" if instance is None else instance.state}

    def _terminate(self, document: dict[str, Any]) -> Any:
        if (instance := self._listed(document)) is not None:
            self._daemon.turnover.terminate(instance)
        return {}

    def _launch(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "address", "tags")
        address = None if document.get("address") is None else self._text(document, "address")
        tags = document.get("tags", {})
        if not isinstance(tags, dict) or not all(isinstance(item, str) for item in tags.values()):
            raise _bad("tags", tags, "an object whose values are text")
        return {"instance": self._daemon.turnover.launch(self._node(document), address, tags)}

    def _replace(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "predecessor", "dry_run")
        node, predecessor = self._node(document), document.get("predecessor")
        if predecessor not in PREDECESSORS:
            raise _bad("predecessor", predecessor, ", ".join(PREDECESSORS))
        if "resource" in self._daemon.machines[node]:
            raise _bad("node", node, "a node that is not an instance of a stack")
        dry_run = bool(document.get("dry_run"))
        with self._daemon.context.cloud.lock:
            instance = self._daemon.turnover.replace(node, predecessor == "stopped", dry_run)
            if not dry_run:
                self._daemon.follow_instance(node)
        return {"instance": instance}

    def _open_dns(self, document: dict[str, Any]) -> Any:
        self._fields(document, "vpc", "netns", "addresses", "port")
        vpc, netns = document.get("vpc"), document.get("netns")
        ids = [
            item["id"]
            for region in self._daemon.topology["regions"].values()
            for item in region["vpcs"].values()
        ]
        if vpc is not None and vpc not in ids:
            raise _bad("vpc", vpc, f"{', '.join(ids)}, null for the internet")
        if netns is not None and not Path(netns).exists():
            raise _bad("netns", netns, "the path of a network namespace, null for the daemon's")
        addresses = document.get("addresses")
        if not addresses or not isinstance(addresses, list):
            raise _bad("addresses", addresses, "a list of addresses")
        port = document.get("port", dns.PORT)
        return {"port": self._daemon.dns.open(vpc, netns, addresses, port)}

    def _policy(self, document: dict[str, Any]) -> Any:
        self._fields(document, "role", "documents")
        role, documents = self._text(document, "role"), document.get("documents")
        if documents is not None and not isinstance(documents, list):
            raise _bad("documents", documents, "a list of policy documents, null for the default")
        region = self._daemon.context.cloud.regions[0]
        roles = [
            item.name for item in self._daemon.context.cloud.backend("iam", region).roles.values()
        ]
        if role not in roles:
            raise _bad("role", role, ", ".join(roles))
        if documents is None:
            named = seed.default_policies()
        else:
            named = {f"policy-{number}": item for number, item in enumerate(documents)}
        with self._daemon.context.cloud.lock:
            seed.set_policies(self._daemon.context.cloud, region, role, named)
        return {}

    @staticmethod
    def _account(document: dict[str, Any]) -> str:
        account = document.get("account")
        if not isinstance(account, str) or re.fullmatch(r"\d{12}", account) is None:
            raise _bad("account", account, "12 digits")
        return account

    def _owner(self, document: dict[str, Any]) -> Any:
        self._fields(document, "resource", "account")
        cloud = self._daemon.context.cloud
        resource = document.get("resource")
        backends = [cloud.backend("ec2", region) for region in cloud.regions]
        known = [name for item in backends for name in _shareable(item)]
        if not isinstance(resource, str) or resource not in known:
            raise _bad("resource", resource, ", ".join(known))
        account = None if document.get("account") is None else self._account(document)
        with cloud.lock:
            cloud.accounts.give(resource, account)
        return {}

    def _twin(self, document: dict[str, Any]) -> Any:
        self._fields(document, "account")
        account, context = self._account(document), self._daemon.context
        if account == ACCOUNT:
            raise _bad("account", account, "another account than the lab's")
        lab = json.loads((self._daemon.state_dir / "lab.json").read_text())
        caller = twin.build(context.cloud, lab, account)
        return credential_document(context.store.issue(caller, ROLE_LIFETIME_S, context.now()))

    def _role(self, document: dict[str, Any]) -> Any:
        self._fields(document, "account", "name", "documents")
        account, name = self._account(document), self._text(document, "name")
        documents = document.get("documents")
        if account == ACCOUNT:
            raise _bad("account", account, "another account's; use aws() for this one's")
        if not isinstance(documents, list):
            raise _bad("documents", documents, "a list of policy documents")
        for item in documents:
            policy.load(item)
        cloud = self._daemon.context.cloud
        with cloud.lock:
            iam = cloud.backend("iam", cloud.regions[0], account)
            found = next((item for item in iam.roles.values() if item.name == name), None)
            if found is None:
                trust = json.dumps(seed.trusting(f"arn:aws:iam::{ACCOUNT}:root"))
                found = iam.create_role(name, trust, "/", None, "", [], "3600")
            found.policies.clear()
            for number, item in enumerate(documents):
                iam.put_role_policy(name, f"policy-{number}", json.dumps(item))
        return {"arn": found.arn}

    def _rotate(self, document: dict[str, Any]) -> Any:
        self._fields(document, "node", "lifetime_s", "grace_s", "expire_old")
        imds = self._daemon.imds[self._node(document)]
        role = imds.role()
        if role is None:
            raise _bad("node", document["node"], "a node with a role")
        lifetime = self._number("lifetime_s", document.get("lifetime_s", ROLE_LIFETIME_S), 1)
        expire = document.get("expire_old", False)
        if not isinstance(expire, bool):
            raise _bad("expire_old", expire, "true, false")
        grace = self._number("grace_s", document.get("grace_s", 0), 0)
        credential = imds.rotate(Validity(lifetime, grace), expire)
        return credential_document(credential)

    def _web_identity(self, document: dict[str, Any]) -> Any:
        self._fields(document, "subject", "audience", "lifetime_s")
        lifetime = self._number("lifetime_s", document.get("lifetime_s", 3600), -math.inf)
        subject, audience = self._text(document, "subject"), self._text(document, "audience")
        return {"token": self._daemon.issuer.token(subject, audience, lifetime)}

    def _settings(self, document: dict[str, Any]) -> Any:
        self._fields(document, *(item.name for item in fields(Settings)))
        settings = self._daemon.context.settings
        checked: dict[str, Any] = {}
        for name, value in document.items():
            if isinstance(getattr(settings, name), bool):
                if not isinstance(value, bool):
                    raise _bad(name, value, "true, false")
                checked[name] = value
            elif name == "start_fails":
                if value not in (None, *START_FAILURES):
                    raise _bad(name, value, f"{', '.join(START_FAILURES)}, null")
                checked[name] = value
            elif name in CAN_LAST_FOR_EVER and value is None:
                checked[name] = None
            else:
                low = -math.inf if name == "clock_offset_s" else 0
                checked[name] = self._number(name, value, low)
        for name, value in checked.items():
            setattr(settings, name, value)
        if "balancer_delay_s" in checked:
            self._daemon.sync()
        if checked.get("quotas"):
            self._daemon.gateway.quotas.refill()
        self._daemon.follow_settings()
        return asdict(settings)

    def _announce(self, document: dict[str, Any]) -> Any:
        self._fields(document, "region", "table", "destination", "attachment")
        cloud = self._daemon.context.cloud
        region, attachment = document.get("region"), document.get("attachment")
        if region not in cloud.regions:
            raise _bad("region", region, ", ".join(cloud.regions))
        backend = cloud.backend("ec2", region)
        tables = backend.transit_gateways_route_tables
        table = tables.get(document.get("table"))
        if table is None:
            raise _bad("table", document.get("table"), ", ".join(tables))
        mine = [
            item.id
            for item in backend.transit_gateway_attachments.values()
            if item.gateway == table.gateway
        ]
        if attachment is not None and attachment not in mine:
            raise _bad("attachment", attachment, f"{', '.join(mine)}, null for none")
        destination = self._text(document, "destination")
        with cloud.change({"node": None, "service": "ec2", "action": "announce"}):
            transit_gateways.announce(table, destination, attachment)
        return {}

    def _stack(self) -> Stack:
        if self._daemon.stack is None:
            raise ControlError("the lab has no stack; start it with --scenario cloudformation")
        return self._daemon.stack

    def _aws(self, document: dict[str, Any]) -> Any:
        self._fields(document, "region", "service", "operation", "params")
        cloud = self._daemon.context.cloud
        region, service = document.get("region"), document.get("service")
        if region not in cloud.regions:
            raise _bad("region", region, ", ".join(cloud.regions))
        services = set(SERVICES) - {"sts"} | ({"secretsmanager"} if self._daemon.stack else set())
        if service not in services:
            raise _bad("service", service, ", ".join(sorted(services)))
        operation, params = self._text(document, "operation"), document.get("params", {})
        if not isinstance(params, dict):
            raise _bad("params", params, "an object")
        client = cloud.client(service, region)
        method = cloud.method(client, operation)
        if method is None:
            raise _bad("operation", operation, f"an operation of {service} such as DescribeVpcs")
        policy.check_parameters(params)
        if is_read(operation):
            answer = method(**params)
        else:
            power = self._daemon.gateway.power
            with cloud.change({"node": None, "service": service, "action": operation}):
                done = power.before(None, region, operation, params)
                answer = method(**params)
                done()
        answer.pop("ResponseMetadata", None)
        return answer
