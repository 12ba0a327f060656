# SPDX-License-Identifier: GPL-2.0-or-later
"""Processes a request: caller, faults, signature, permission, quota, checks, then moto.

One gateway serves all services and regions.
"""

import logging
import re
import threading
import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any
from urllib.parse import parse_qsl, urlencode

from botocore.model import OperationNotFoundError, ServiceModel
from moto.core.exceptions import ServiceException
from moto.core.request import Request as MotoRequest
from moto.core.routing import NotFound, get_service_router
from moto.ec2.exceptions import FilterNotImplementedError
from werkzeug.test import EnvironBuilder

from lab.aws import (
    auth,
    ec2_corrections,
    economy,
    elbv2,
    errors,
    fault_responses,
    iam,
    pages,
    policy,
    records,
    route53,
    sns,
)
from lab.aws.cloud import ACCOUNT
from lab.aws.cloudformation import services
from lab.aws.context import Context
from lab.aws.endpoints import SERVICES, Endpoint
from lab.aws.errors import AwsError
from lab.aws.faults import Effect
from lab.aws.httpd import Reply, Request
from lab.aws.power import Power
from lab.aws.quotas import Quotas, group_of
from lab.aws.request_log import is_read, loggable
from lab.aws.sts import Sts

log = logging.getLogger(__name__)

_UNSIGNED = {"AssumeRoleWithWebIdentity": "sts"}
_REQUEST_ID = re.compile(rb"<requestId>[^<]*</requestId>")
_NO_STATE_REASON = re.compile(rb"<stateReason><code/><message/></stateReason>")
_CONTENT_TYPES = {"ec2": "text/xml;charset=UTF-8", "route53": "text/xml"}
_ERROR_ROOT = re.compile(rb"<Response xmlns=[^>]*>")


@dataclass
class Call:
    """A parsed request."""

    request: Request
    node: str | None
    service: str = ""
    region: str = ""
    action: str = ""
    params: dict[str, str] = field(default_factory=dict)
    logged: dict[str, str] = field(default_factory=dict)  # as sent; checks may change `params`
    conditions: dict[str, Any] = field(default_factory=dict)  # the condition keys for IAM
    authorization: auth.Authorization | None = None
    request_id: str = field(default_factory=lambda: str(uuid.uuid4()))
    code: str | None = None

    @property
    def quota(self) -> str:
        """The group of requests that share a quota with this one."""
        return group_of(self.service, self.action, self.params)


class Gateway:
    """Serves AWS's endpoints."""

    def __init__(
        self,
        context: Context,
        sts: Sts,
        power: Power,
        rotate: Callable[[str, float], Any],
        stack_services: services.Services | None,
    ) -> None:
        self._context = context
        # Expires the credentials of a node's role and issues new ones with the given lifetime.
        self._rotate = rotate
        self._cloud = context.cloud
        self._settings = context.settings
        self._by_name = {name: item for item in context.endpoints for name in item.names}
        self._scopes = {(item.service, item.region): item for item in context.endpoints}
        self._sts = sts
        self._stack_services = stack_services
        self.power = power
        self.quotas = Quotas()
        # Paths of zones with a change in progress.
        self._zones_busy: set[str] = set()
        self._zones_lock = threading.Lock()
        self._models: dict[str, ServiceModel] = {}
        self._models_lock = threading.Lock()
        self._loader = economy.session().get_component("data_loader")

    def endpoint(self, name: str | None) -> Endpoint | None:
        """Return the endpoint of a host name."""
        return self._by_name.get(name or "")

    # Request handling.

    def serve(self, request: Request) -> Reply:
        """Answer one request and log it."""
        call = Call(request, self._context.machine_at(request.peer))
        try:
            self._identify(call)
        except AwsError as error:
            effect = Effect()
            reply = self._error(call, error)
        else:
            effect = self._context.faults.take(
                call.service, call.region, call.action, call.node, call.params
            )
            self._context.faults.hold(effect)
            reply = self._respond(call, effect)
            if effect.rotated_s is not None and call.node is not None:
                self._rotate(call.node, effect.rotated_s)
        reply.date = self._context.now() + effect.skew_s
        reply.chunked = call.service == "ec2"
        self._context.requests.record(
            request,
            reply,
            node=call.node,
            region=call.region or None,
            service=call.service or None,
            action=call.action or None,
            parameters=call.logged,
            path=request.path,
            conditions=call.conditions,
            quota=call.quota if call.service else None,
            status=reply.status if reply.delivery in ("whole", "reset") else 0,
            code=call.code,
            fault="+".join(effect.names) or None,
        )
        return reply

    def _respond(self, call: Call, effect: Effect) -> Reply:
        if call.action != route53.CHANGE:
            return self._answer(call, effect)
        zone = call.request.path.rstrip("/")
        with self._zones_lock:
            if zone in self._zones_busy:
                return self._error(call, errors.prior_request())
            self._zones_busy.add(zone)
        try:
            return self._answer(call, effect)
        finally:
            with self._zones_lock:
                self._zones_busy.remove(zone)

    def _answer(self, call: Call, effect: Effect) -> Reply:
        if self._settings.latency_ms:
            time.sleep(self._settings.latency_ms / 1000.0)
        reply = fault_responses.instead(effect, call.action, self._headers(call))
        if reply is None:
            reply = self._process(call, effect)
            fault_responses.damage(effect, reply)
        if effect.slow_ms:
            time.sleep(effect.slow_ms / 1000.0)
        return reply

    def _process(self, call: Call, effect: Effect) -> Reply:
        try:
            status, headers, body = self._perform(call, effect)
        except AwsError as error:
            return self._error(call, error)
        except ServiceException as error:
            # Raised by moto's models when one of the checks looks up a resource.
            return self._error(call, AwsError(error.code, error.message))
        except policy.PolicyError as error:
            return self._error(call, AwsError("MalformedPolicyDocument", str(error)))
        except FilterNotImplementedError as error:
            name = str(error).split("'")[1]
            text = f"The filter '{name}' is invalid"
            return self._error(call, AwsError("InvalidParameterValue", text))
        except Exception:
            log.exception("%s %s failed", call.service, call.action)
            return self._error(call, errors.internal())
        if status >= 400:
            found = re.search(rb"<Code>([^<]+)</Code>", body)
            call.code = found[1].decode() if found else None
        return Reply(status, headers, body)

    def _error(self, call: Call, error: AwsError) -> Reply:
        call.code = error.code
        body = error.body(call.service, call.request_id)
        return Reply(error.status, self._headers(call), body)

    @staticmethod
    def _headers(call: Call, kind: str = "text/xml;charset=UTF-8") -> list[tuple[str, str]]:
        headers = [("x-amzn-RequestId", call.request_id), ("Content-Type", kind)]
        if call.service == "ec2":
            headers.append(("Server", "AmazonEC2"))
        return headers

    # Parsing.

    def _identify(self, call: Call) -> None:
        request = call.request
        host = (request.header("Host") or "").rsplit(":", 1)[0].lower()
        call.params = self._read_params(request)
        call.logged = loggable(call.params)
        call.action = call.params.get("Action", "")
        endpoint = self.endpoint(host)
        if endpoint is not None:
            call.service, call.region = endpoint.service, endpoint.region
        call.authorization = auth.parse_authorization(request)
        scope = call.authorization
        if endpoint is None and scope is not None:
            # For an unknown host name (a proxy, an address) the signature's scope identifies the
            # endpoint.
            if (scope.service, scope.region) not in self._scopes:
                text = f"There is no endpoint of {scope.service} in {scope.region} in this lab"
                raise AwsError("InvalidEndpoint", text, 404)
            call.service, call.region = scope.service, scope.region
        elif endpoint is None:
            service = _UNSIGNED.get(call.action)
            found = next((item for item in self._scopes.values() if item.service == service), None)
            if found is None:
                text = f"The host {host!r} is not an AWS endpoint, and the request is not signed"
                raise AwsError("MissingAuthenticationToken", text, 403)
            call.service, call.region = found.service, found.region
        if call.service == "route53":
            call.action = self._route53_action(request)
        elif call.service in services.NAMES:
            call.action = services.action_of(call.service, request)

    @staticmethod
    def _read_params(request: Request) -> dict[str, str]:
        pairs = parse_qsl(request.query, keep_blank_values=True)
        kind = (request.header("Content-Type") or "").partition(";")[0].strip().lower()
        if kind == "application/x-www-form-urlencoded":
            try:
                body = request.body.decode("ascii")
            except UnicodeDecodeError:
                raise AwsError("MalformedQueryString", "The query is not ASCII", 400) from None
            pairs += parse_qsl(body, keep_blank_values=True)
        return dict(pairs)

    @staticmethod
    def _route53_action(request: Request) -> str:
        builder = EnvironBuilder(
            method=request.method, path=request.path, query_string=request.query
        )
        try:
            operation, _ = get_service_router("route53").match(MotoRequest(builder.get_environ()))
        except NotFound:
            raise AwsError("InvalidAction", f"{request.method} {request.path}", 404) from None
        return operation.name

    def _model(self, service: str) -> ServiceModel:
        with self._models_lock:
            if service not in self._models:
                name = SERVICES[service]
                document = self._loader.load_service_model(name, "service-2")
                self._models[service] = ServiceModel(document, name)
            return self._models[service]

    # Execution.

    def _perform(self, call: Call, effect: Effect) -> tuple[int, list[tuple[str, str]], bytes]:
        fault = self._denied(call) if effect.kind == "denied" else None
        fault = fault or fault_responses.error(effect, call.service, call.request.body)
        if fault is not None:
            raise fault
        now = self._context.now() + effect.skew_s
        if self._settings.quotas and not self.quotas.take(
            ACCOUNT, call.region, call.service, call.quota, self._settings.quotas_recover
        ):
            raise errors.throttled(call.service)
        if self._stack_services is not None and call.service in services.NAMES:
            authorize = partial(self._authorize, call, now)
            reply = self._stack_services.serve(call.action, call.request, authorize)
            return reply.status, reply.headers, reply.body
        principal = None
        if call.authorization is not None or call.action not in _UNSIGNED:
            principal = self._caller(call, now)
        operation = self._operation(call)
        if call.service == "sts":
            body = self._sts.serve(call.action, call.params, principal, now, call.request_id)
            return 200, self._headers(call, "text/xml"), body
        assert principal is not None  # only calls to STS may be unsigned
        if call.service == "ec2":
            ec2_corrections.validate(operation, call.params)
        self._check_permission(call, principal, operation)
        if call.service == "ec2" and not is_read(call.action):
            backend = self._cloud.backend("ec2", call.region)
            self._cloud.accounts.check_write(backend, principal.account, call.params)
        if call.service == "ec2" and call.params.get("DryRun") == "true":
            text = "Request would have succeeded, but DryRun flag is set."
            raise AwsError("DryRunOperation", text, 412)
        if principal.account in self._cloud.twins:
            with self._cloud.acting_as(principal.account):
                answer = self._moto(call)
        elif is_read(call.action):
            lag = max(self._settings.read_delay_s, effect.lag_s) if call.service == "ec2" else 0.0
            with self._cloud.as_of(call.region, lag):
                answer = self._read(call, principal.account)
            if call.action == "DescribeRouteTables" and self._settings.more_routes:
                status, headers, body = answer
                body = pages.with_more_routes(body, int(self._settings.more_routes))
                answer = status, headers, body
        else:
            cause = {"node": call.node, "service": call.service, "action": call.action}
            cause["program"] = call.request.header("User-Agent") or ""
            with self._cloud.change(cause), self._cloud.ledger.delayed(effect.insync_s):
                answer = self._moto(call)
        return self._finish(call, operation.output_shape is None, *answer)

    def _caller(self, call: Call, now: float) -> auth.Principal:
        store = self._context.store
        return auth.verify(call.request, call.authorization, call.service, call.region, store, now)

    def _authorize(self, call: Call, now: float, resource: str) -> None:
        caller = self._caller(call, now)
        keys = {"aws:requestedregion": call.region}
        self._context.authorizer.require(caller, f"{call.service}:{call.action}", [resource], keys)

    def _check_permission(self, call: Call, caller: auth.Principal, operation: Any) -> None:
        keys: dict[str, Any] = {"aws:requestedregion": call.region}
        if call.action == route53.CHANGE:
            batch = records.read_batch(call.request.body, operation.input_shape)
            keys |= records.condition_keys(batch)
        if "PermissionsBoundary" in call.params:
            keys["iam:permissionsboundary"] = call.params["PermissionsBoundary"]
        call.conditions = keys
        authorizer, path, params = self._context.authorizer, call.request.path, call.params
        if call.service == "ec2" and self._settings.checks_instances:
            params = authorizer.with_instance(call.region, params)
        resources = authorizer.resources(call.service, call.region, call.action, params, path)
        authorizer.require(caller, f"{call.service}:{call.action}", resources, keys)

    def _read(self, call: Call, account: str) -> tuple[int, list[tuple[str, str]], bytes]:
        """Execute a read with the resources that the caller's account sees."""
        if call.service != "ec2":
            return self._moto(call)
        backend = self._cloud.backend("ec2", call.region)
        with self._cloud.lock, self._cloud.accounts.view(backend, account, call.action):
            return self._moto(call)

    def _operation(self, call: Call) -> Any:
        model = self._model(call.service)
        version = call.params.get("Version")
        try:
            if version != model.api_version and call.service != "route53":
                raise OperationNotFoundError(version)
            return model.operation_model(call.action)
        except OperationNotFoundError:
            text = f"The action {call.action} is not valid for this web service."
            raise AwsError("InvalidAction", text, 400) from None

    def _moto(self, call: Call) -> tuple[int, list[tuple[str, str]], bytes]:
        request = call.request
        headers, body, target = request.headers, request.body, request.target
        if call.service != "route53":
            if call.service == "ec2":
                backend = self._cloud.backend("ec2", call.region)
                ec2_corrections.check(backend, call.action, call.params)
            if call.service == "elasticloadbalancing":
                elbv2.check(call.params)
            if (call.service, call.action) == ("sns", "Publish"):
                sns.check_publish(call.region, call.params)
            if call.service == "iam":
                iam.check(self._cloud.backend("iam", call.region), call.action, call.params)
            body, target = urlencode(call.params).encode(), "/"
            headers = [("Content-Type", "application/x-www-form-urlencoded")]
        host = f"{call.service}.{call.region}.amazonaws.com"
        done = self.power.before(call.node, call.region, call.action, call.params)
        answer = self._cloud.call(
            call.service, host, "POST" if target == "/" else request.method, target, headers, body
        )
        if answer[0] < 300:
            done()
        return answer

    def _finish(
        self, call: Call, void: bool, status: int, headers: list[tuple[str, str]], body: bytes
    ) -> tuple[int, list[tuple[str, str]], bytes]:
        """Add AWS's request id, namespace and <return> to moto's answer."""
        request_id = call.request_id.encode()
        if call.service == "ec2":
            body = _ERROR_ROOT.sub(b"<Response>", body)
            body = body.replace(b'/doc/2016-11-15"', b'/doc/2016-11-15/"', 1)
            tail = b"<requestId>" + request_id + b"</requestId>"
            body = _NO_STATE_REASON.sub(b"", body)
            # AssociateAddress has a <return> that its service model does not name.
            if void or (call.action == "AssociateAddress" and status == 200):
                tail += b"<return>true</return>"
            body = _REQUEST_ID.sub(tail, body)
        body = re.sub(
            rb"<(RequestI[Dd])>[^<]*</",
            lambda found: b"<" + found[1] + b">" + request_id + b"</",
            body,
        )
        dropped = ("content-length", "date", "server", "status", "x-amzn-requestid")
        kept = [
            (name, value)
            for name, value in headers
            if name.lower() not in dropped and not name.lower().startswith("access-control")
        ]
        kind = [value for name, value in kept if name.lower() == "content-type"]
        rest = [item for item in kept if item[0].lower() != "content-type"]
        content_type = _CONTENT_TYPES.get(call.service, kind[0] if kind else "text/xml")
        return status, self._headers(call, content_type) + rest, body

    def _denied(self, call: Call) -> AwsError:
        """Return the error for a caller whose policies do not allow this action."""
        credential = None
        if call.authorization is not None:
            credential = self._context.store.find(call.authorization.access_key)
        unknown = auth.Principal(f"arn:aws:iam::{ACCOUNT}:user/unknown", "unknown")
        principal = credential.principal if credential is not None else unknown
        name = f"{call.service}:{call.action}"
        return auth.denied(principal, name, "*", policy.Decision.IMPLICIT_DENY)
