# SPDX-License-Identifier: GPL-2.0-or-later
"""STS: issues sessions of roles, with the roles' own policies.

moto's STS ignores trust policies, so these calls are answered here.
"""

import base64
import json
import re
import time
from dataclasses import dataclass
from typing import Any
from xml.sax.saxutils import escape

import botocore.session
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from lab.aws import policy
from lab.aws.auth import Authorizer, CredentialStore, Principal, TemporaryCredential
from lab.aws.cloud import ACCOUNT, Cloud, partition_of
from lab.aws.errors import AwsError
from lab.aws.times import iso_time

ISSUER = "oidc.lab.invalid"
_CHAINED_S = 3600
_NAMESPACE = "https://sts.amazonaws.com/doc/2011-06-15/"


def _encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def _decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


class Issuer:
    """The OpenID Connect issuer that the lab's STS trusts."""

    def __init__(self) -> None:
        self._key = rsa.generate_private_key(public_exponent=65537, key_size=2048)

    def token(self, subject: str, audience: str, lifetime_s: float) -> str:
        """Return a signed web identity token."""
        now = int(time.time())
        claims = {
            "iss": f"https://{ISSUER}",
            "sub": subject,
            "aud": audience,
            "iat": now,
            "exp": now + int(lifetime_s),
        }
        head = _encode(json.dumps({"alg": "RS256", "typ": "JWT"}).encode())
        signed = f"{head}.{_encode(json.dumps(claims).encode())}"
        signature = self._key.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256())
        return f"{signed}.{_encode(signature)}"

    def claims(self, token: str, now: float) -> dict[str, Any]:
        """Return the claims of a token from this issuer. Raises AwsError."""
        signed, _, signature = token.rpartition(".")
        try:
            self._key.public_key().verify(
                _decode(signature), signed.encode(), padding.PKCS1v15(), hashes.SHA256()
            )
            claims = json.loads(_decode(signed.partition(".")[2]))
        except InvalidSignature, ValueError:
            text = "The ID Token provided is not a valid JWT. "
            text += "(You may see this error if you sent an Access Token)"
            raise AwsError("InvalidIdentityToken", text, 400) from None
        if now >= claims["exp"]:
            text = f"Token expired: current date/time {int(now)} must be before the expiration "
            text += f"date/time {claims['exp']}"
            raise AwsError("ExpiredTokenException", text, 400)
        return claims


def _violation(shape: Any, value: str | None) -> str | None:
    """Return the constraint of the service model that a value violates; None if it is valid."""
    rules = shape.metadata
    if value is None:
        return "Member must not be null"
    if shape.type_name == "integer":
        if not value.isdigit() or int(value) < rules["min"]:
            return f"Member must have value greater than or equal to {rules['min']}"
        if int(value) > rules["max"]:
            return f"Member must have value less than or equal to {rules['max']}"
        return None
    if len(value) < rules.get("min", 0):
        return f"Member must have length greater than or equal to {rules['min']}"
    if len(value) > rules.get("max", len(value)):
        return f"Member must have length less than or equal to {rules['max']}"
    # The model writes Unicode character classes in a form that Python does not support.
    pattern = rules.get("pattern", "")
    if pattern and "\\u" not in pattern and not re.fullmatch(pattern, value, re.ASCII):
        return f"Member must satisfy regular expression pattern: {pattern}"
    return None


def _check(shape: Any, params: dict[str, str]) -> None:
    """Check parameters against the service model: botocore as a client checks only some."""
    found = []
    for name, member in shape.members.items():
        if name not in params and name not in shape.required_members:
            continue
        broken = _violation(member, params.get(name))
        if broken is not None:
            value = f"'{params[name]}'" if name in params else "null"
            value = "''" if member.metadata.get("sensitive") else value
            field = name[0].lower() + name[1:]
            found.append(f"Value {value} at '{field}' failed to satisfy constraint: {broken}")
    if found:
        errors = "error" if len(found) == 1 else "errors"
        text = f"{len(found)} validation {errors} detected: {'; '.join(found)}"
        raise AwsError("ValidationError", text, 400)


def _xml(value: Any) -> str:
    if isinstance(value, dict):
        return "".join(f"<{name}>{_xml(item)}</{name}>" for name, item in value.items())
    return escape(str(value))


@dataclass
class Sts:
    """The STS of the lab's account."""

    cloud: Cloud
    store: CredentialStore
    authorizer: Authorizer
    issuer: Issuer
    home: str  # the region for IAM and ARNs

    def __post_init__(self) -> None:
        self._model = botocore.session.get_session().get_service_model("sts")

    def serve(
        self,
        action: str,
        params: dict[str, str],
        principal: Principal | None,
        now: float,
        request_id: str,
    ) -> bytes:
        """Answer one call; `principal` is None for an unsigned AssumeRoleWithWebIdentity."""
        if action.startswith("AssumeRole") and action in self._model.operation_names:
            _check(self._model.operation_model(action).input_shape, params)
        signed = {"GetCallerIdentity": self._caller, "AssumeRole": self._assume}
        if action == "AssumeRoleWithWebIdentity":
            result = self._assume_web(params, now)
        elif action in signed and principal is not None:
            result = signed[action](params, principal, now)
        else:
            text = f"Could not find operation {action} for version 2011-06-15"
            raise AwsError("InvalidAction", text, 400)
        return (
            f'<{action}Response xmlns="{_NAMESPACE}"><{action}Result>{_xml(result)}'
            f"</{action}Result><ResponseMetadata><RequestId>{request_id}</RequestId>"
            f"</ResponseMetadata></{action}Response>"
        ).encode()

    @staticmethod
    def _caller(_: dict[str, str], principal: Principal, now: float) -> dict[str, Any]:
        del now
        return {"Arn": principal.arn, "UserId": principal.user_id, "Account": principal.account}

    def _role(self, arn: str) -> Any | None:
        found = re.fullmatch(r"arn:[a-z-]+:iam::(\d{12}):role/.+", arn)
        if found is None:
            return None
        with self.cloud.lock:
            roles = self.cloud.backend("iam", self.home, found[1]).roles.values()
            return next((role for role in roles if role.arn == arn), None)

    def _assume(self, params: dict[str, str], caller: Principal, now: float) -> dict[str, Any]:
        arn = params["RoleArn"]
        refusal = f"User: {caller.arn} is not authorized to perform: sts:AssumeRole "
        refusal += f"on resource: {arn}"
        role = self._role(arn)
        if role is None:
            raise AwsError("AccessDenied", refusal, 403)
        context = {"sts:rolesessionname": params["RoleSessionName"]}
        if "ExternalId" in params:
            context["sts:externalid"] = params["ExternalId"]
        root = f"arn:{partition_of(self.home)}:iam::{caller.account}"
        own = {caller.arn}
        if caller.role is not None:
            own.add(f"{root}:role/{caller.role}")
        trust = policy.load(role.assume_role_policy_document, trust=True)
        named = [item for item in trust if own & set(item.principals)]
        delegated = [
            item for item in trust if {"*", caller.account, f"{root}:root"} & set(item.principals)
        ]
        decision = policy.evaluate([*named, *delegated], "sts:AssumeRole", arn, context)
        allowed = decision is policy.Decision.ALLOW
        abroad = f"::{caller.account}:" not in arn
        if allowed and (abroad or not any(item.effect == "Allow" for item in named)):
            # If the role belongs to another account or trusts the whole account, the caller's
            # policies decide.
            mine = self.authorizer.permissions(caller)
            allowed = mine.decide("sts:AssumeRole", arn, context) is decision
        if not allowed:
            raise AwsError("AccessDenied", refusal, 403)
        if caller.role is not None and int(params.get("DurationSeconds", "0")) > _CHAINED_S:
            text = "The requested DurationSeconds exceeds the 1 hour session limit for roles "
            raise AwsError("ValidationError", text + "assumed by role chaining", 400)
        return self._session(role, params, now)

    def _assume_web(self, params: dict[str, str], now: float) -> dict[str, Any]:
        claims = self.issuer.claims(params["WebIdentityToken"], now)
        arn = params["RoleArn"]
        provider = f"arn:{partition_of(self.home)}:iam::{ACCOUNT}:oidc-provider/{ISSUER}"
        context = {
            f"{ISSUER}:sub": claims["sub"],
            f"{ISSUER}:aud": claims["aud"],
            "sts:rolesessionname": params["RoleSessionName"],
        }
        role = self._role(arn)
        trust = policy.load(role.assume_role_policy_document, trust=True) if role else []
        trust = [item for item in trust if {"*", provider, ISSUER} & set(item.principals)]
        decision = policy.evaluate(trust, "sts:AssumeRoleWithWebIdentity", arn, context)
        if role is None or decision is not policy.Decision.ALLOW:
            text = "Not authorized to perform sts:AssumeRoleWithWebIdentity"
            raise AwsError("AccessDenied", text, 403)
        return {
            **self._session(role, params, now),
            "SubjectFromWebIdentityToken": claims["sub"],
            "Audience": claims["aud"],
            "Provider": provider,
        }

    def _session(self, role: Any, params: dict[str, str], now: float) -> dict[str, Any]:
        if "Policy" in params or any(name.startswith("PolicyArns") for name in params):
            raise AwsError("ValidationError", "The lab does not evaluate session policies", 400)
        lifetime = int(params.get("DurationSeconds", "3600"))
        if lifetime > int(role.max_session_duration or 3600):
            text = "The requested DurationSeconds exceeds the MaxSessionDuration set for this role."
            raise AwsError("ValidationError", text, 400)
        principal = role_principal(self.home, role, params["RoleSessionName"])
        credential = self.store.issue(principal, lifetime, now)
        return {
            "Credentials": {
                "AccessKeyId": credential.access_key,
                "SecretAccessKey": credential.secret_key,
                "SessionToken": credential.token,
                "Expiration": iso_time(credential.expires),
            },
            "AssumedRoleUser": {"AssumedRoleId": principal.user_id, "Arn": principal.arn},
        }


def role_principal(region: str, role: Any, session: str) -> Principal:
    """Return the principal of a session of a role."""
    account = role.arn.split(":")[4]
    arn = f"arn:{partition_of(region)}:sts::{account}:assumed-role/{role.name}/{session}"
    return Principal(arn, f"{role.id}:{session}", role=role.name)


def credential_document(credential: TemporaryCredential) -> dict[str, str]:
    """Return credentials in the form of the instance metadata service."""
    return {
        "Code": "Success",
        "LastUpdated": iso_time(credential.issued),
        "Type": "AWS-HMAC",
        "AccessKeyId": credential.access_key,
        "SecretAccessKey": credential.secret_key,
        "Token": credential.token,
        "Expiration": iso_time(credential.expires),
    }
