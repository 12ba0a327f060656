# SPDX-License-Identifier: GPL-2.0-or-later
"""What IAM in moto 5.2.5 lacks: decisions with permissions boundaries, their simulation, and limits."""

import functools
import re
from dataclasses import dataclass
from typing import Any

from moto.core.responses import ActionResult
from moto.iam.responses import IamResponse

from lab.aws import policy
from lab.aws.errors import AwsError
from lab.aws.policy import Decision, Statement

# The size of all inline policies of a role, without white space.
INLINE_CHARACTERS = 10240
_NAME_LENGTHS = {"RoleName": 64, "InstanceProfileName": 128, "PolicyName": 128}
_DECISIONS = {
    Decision.ALLOW: "allowed",
    Decision.EXPLICIT_DENY: "explicitDeny",
    Decision.IMPLICIT_DENY: "implicitDeny",
}
_load = functools.lru_cache(maxsize=256)(policy.load)


@dataclass(frozen=True)
class Permissions:
    """The statements of a role or user, and those of its boundary if it has one."""

    statements: list[Statement]
    boundary: list[Statement] | None = None

    def of_boundary(self, action: str, resource: str, context: policy.Context) -> Decision:
        if self.boundary is None:
            return Decision.ALLOW
        return policy.evaluate(self.boundary, action, resource, context)

    def decide(self, action: str, resource: str, context: policy.Context) -> Decision:
        """Allow what both the policies and the boundary allow."""
        own = policy.evaluate(self.statements, action, resource, context)
        limit = self.of_boundary(action, resource, context)
        return own if limit is Decision.ALLOW or own is Decision.EXPLICIT_DENY else limit


def _statements(texts: list[str]) -> list[Statement]:
    return [statement for text in texts for statement in _load(text)]


def _document(managed: Any) -> str:
    return next(version.document for version in managed.versions if version.is_default)


def _of_holder(holder: Any) -> list[Statement]:
    managed = map(_document, holder.managed_policies.values())
    return _statements([*holder.policies.values(), *managed])


def of_role(backend: Any, role: Any) -> Permissions:
    arn = role.permissions_boundary_arn
    boundary = _statements([_document(backend.get_policy(arn))]) if arn else None
    return Permissions(_of_holder(role), boundary)


def of_user(backend: Any, name: str) -> Permissions:
    holders = [backend.get_user(name), *backend.get_groups_for_user(name)]
    return Permissions([statement for holder in holders for statement in _of_holder(holder)])


def _simulated(response: IamResponse) -> Permissions:
    """Return the permissions that a request for a simulation describes."""
    backend, own = response.backend, Permissions([])
    if source := response._get_param("PolicySourceArn"):
        if ":user/" in source:
            own = of_user(backend, source.rpartition("/")[2])
        elif ":role/" in source:
            own = of_role(backend, backend.get_role_by_arn(source))
        else:
            raise AwsError("InvalidInput", f"Invalid Entity Arn: {source}")
    more = _statements(response._get_param("PolicyInputList", []))
    boundary = _statements(response._get_param("PermissionsBoundaryPolicyInputList", []))
    return Permissions(own.statements + more, boundary or own.boundary)


def _simulate(response: IamResponse) -> ActionResult:
    permissions = _simulated(response)
    context = {
        entry["ContextKeyName"].lower(): entry["ContextKeyValues"]
        for entry in response._get_param("ContextEntries", [])
    }

    def result(action: str, resource: str) -> dict[str, Any]:
        found: dict[str, Any] = {"EvalActionName": action, "EvalResourceName": resource}
        found["EvalDecision"] = _DECISIONS[permissions.decide(action, resource, context)]
        if permissions.boundary is not None:
            within = permissions.of_boundary(action, resource, context) is Decision.ALLOW
            found["PermissionsBoundaryDecisionDetail"] = {"AllowedByPermissionsBoundary": within}
        return found

    results = [
        result(action, resource)
        for action in response._get_param("ActionNames")
        for resource in response._get_param("ResourceArns") or ["*"]
    ]
    return ActionResult({"EvaluationResults": results, "IsTruncated": False})


def install() -> None:
    """Add the policy simulator to moto in this process."""
    IamResponse.simulate_custom_policy = IamResponse.simulate_principal_policy = _simulate


def check(backend: Any, action: str, params: dict[str, str]) -> None:
    """Refuse what IAM refuses and moto accepts. Raises AwsError and PolicyError."""
    policy.check_parameters(params)
    for name, length in _NAME_LENGTHS.items():
        if name in params and not re.fullmatch(
            rf"[\w+=,.@-]{{1,{length}}}", params[name], re.ASCII
        ):
            text = f"The specified value for {name} is invalid. It must contain up to {length} "
            raise AwsError("ValidationError", text + "alphanumeric characters or +=,.@_-")
    boundary = params.get("PermissionsBoundary")
    if boundary and boundary not in backend.managed_policies:
        text = f"Scope ARN: {boundary} does not exist or is not attachable."
        raise AwsError("NoSuchEntity", text, 404)
    if action == "PutRolePolicy":
        role = backend.get_role(params["RoleName"])
        texts = role.policies | {params["PolicyName"]: params["PolicyDocument"]}
        if len(re.sub(r"\s", "", "".join(texts.values()))) > INLINE_CHARACTERS:
            text = f"Maximum policy size of {INLINE_CHARACTERS} bytes exceeded for role {role.name}"
            raise AwsError("LimitExceeded", text, 409)
