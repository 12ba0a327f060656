# SPDX-License-Identifier: GPL-2.0-or-later
"""A client for the control socket of a lab's daemon; it needs the standard library only."""

import http.client
import json
import socket
from pathlib import Path
from typing import Any

from lab.state import LabError

# The states in which a replaced instance can stay.
PREDECESSORS = ("terminated", "stopped")


class ControlError(LabError, RuntimeError):
    """The daemon refused a request or cannot be reached; the text gives the reason."""


class _Connection(http.client.HTTPConnection):
    def __init__(self, path: Path, timeout_s: float) -> None:
        super().__init__("localhost", timeout=timeout_s)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(str(self._path))


class Control:
    """The control API of the daemon in a state directory."""

    def __init__(self, state_dir: Path | str, timeout_s: float = 60.0) -> None:
        self._path = Path(state_dir) / "control.sock"
        self._timeout_s = timeout_s

    def _call(self, method: str, path: str, document: Any = None) -> Any:
        connection = _Connection(self._path, self._timeout_s)
        body = None if document is None else json.dumps(document)
        try:
            connection.request(method, path, body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            result = json.loads(answer.read() or b"null")
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise ControlError(
                f"the lab's daemon at {self._path} does not answer: {error}"
            ) from error
        finally:
            connection.close()
        if answer.status != 200:
            raise ControlError(result["error"])
        return result

    def topology(self) -> dict[str, Any]:
        """Return the lab as it was built, with ids and addresses."""
        return self._call("GET", "/topology")

    def state(self) -> dict[str, Any]:
        """Return the current state of AWS."""
        return self._call("GET", "/state")

    def inventory(self) -> dict[str, Any]:
        """Return everything that calls can change, in a flat form; see lab.aws.inventory."""
        return self._call("GET", "/inventory")

    def twin(self, account: str) -> dict[str, Any]:
        """Build the scenario again in another account; returns credentials of its administrator."""
        return self._call("POST", "/twin", {"account": account})

    def requests(self, since: float = 0) -> list[dict[str, Any]]:
        """Return the request log, from a time of the monotonic clock on."""
        return self._call("GET", "/requests", {"since": since})

    def clear_requests(self) -> None:
        """Empty the request log."""
        self._call("DELETE", "/requests")

    def faults(self) -> list[dict[str, Any]]:
        """Return the active fault rules."""
        return self._call("GET", "/faults")

    def add_fault(self, service: str, kind: str, **selectors: Any) -> dict[str, Any]:
        """Add a fault rule; selectors are the fields of faults.Rule."""
        return self._call("POST", "/faults", {"service": service, "kind": kind, **selectors})

    def clear_faults(self, rule_id: int | None = None) -> None:
        """Remove all fault rules, or one."""
        self._call("DELETE", "/faults", {} if rule_id is None else {"id": rule_id})

    def open_imds(self, node: str, netns: str) -> None:
        """Serve a node's metadata inside its network namespace."""
        self._call("POST", "/imds", {"node": node, "netns": netns})

    def announce_event(self, node: str, kind: str, in_s: float) -> None:
        """Announce an event of a node's instance in its metadata, for `in_s` seconds from now."""
        self._call("POST", "/event", {"node": node, "kind": kind, "in_s": in_s})

    def withdraw_event(self, node: str, kind: str | None = None) -> None:
        """Withdraw an announced event, or all of the node."""
        self._call("DELETE", "/event", {"node": node, "kind": kind})

    def make_instance(self, node: str, kind: str) -> None:
        """Make a node's instance "on-demand", as at first, "protected" from stops, of a "xen" type,
        configured for "hibernation", or a Spot Instance: "spot" of a one-time request, "spot-fleet"
        or "spot-persistent". Each kind replaces the previous one.
        """
        self._call("POST", "/instance", {"node": node, "kind": kind})

    def instance_state(self, instance: str) -> str:
        """Return the true state of the instance with an id."""
        return self._call("GET", "/instance", {"instance": instance})["state"]

    def launch(
        self, like: str, address: str | None = None, tags: dict[str, str] | None = None
    ) -> str:
        """Create an instance without a machine in the subnet of a machine; returns its id."""
        document = {"node": like, "address": address, "tags": tags or {}}
        return self._call("POST", "/launch", document)["instance"]

    def terminate(self, instance: str) -> None:
        """Terminate an instance at once, and delete its interfaces. This switches no machine."""
        self._call("DELETE", "/instance", {"instance": instance})

    def replace(self, node: str, predecessor: str, dry_run: bool = False) -> str:
        """Give a node a new instance; returns its id. This switches no machine."""
        document = {"node": node, "predecessor": predecessor, "dry_run": dry_run}
        return self._call("POST", "/replace", document)["instance"]

    def open_dns(
        self, vpc: str | None, netns: str | None, addresses: list[str], port: int = 53
    ) -> int:
        """Start the resolver of a VPC (None is the internet) at these addresses of a namespace.
        Returns its port; port 0 picks a free one.
        """
        document = {"vpc": vpc, "netns": netns, "addresses": addresses, "port": port}
        return self._call("POST", "/dns", document)["port"]

    def set_policy(self, role: str, documents: list[Any] | None = None) -> None:
        """Replace all inline policies of a role; None restores the default."""
        self._call("POST", "/policy", {"role": role, "documents": documents})

    def give(self, resource: str, account: str | None) -> None:
        """Make another account the owner of a VPC or a Transit Gateway that is shared with the lab,
        or of an Elastic IP; None gives it back.
        """
        self._call("POST", "/owner", {"resource": resource, "account": account})

    def role_of(self, account: str, name: str, documents: list[Any]) -> str:
        """Create a role of another account with these policies, which the lab's account may assume.
        Returns its ARN.
        """
        document = {"account": account, "name": name, "documents": documents}
        return self._call("POST", "/role", document)["arn"]

    def rotate(
        self,
        node: str,
        lifetime_s: float | None = None,
        expire_old: bool = False,
        grace_s: float = 0.0,
    ) -> dict[str, Any]:
        """Issue new credentials to a node's role; AWS accepts them until `grace_s` after their
        expiry.
        """
        document: dict[str, Any] = {"node": node, "expire_old": expire_old, "grace_s": grace_s}
        if lifetime_s is not None:
            document["lifetime_s"] = lifetime_s
        return self._call("POST", "/rotate", document)

    def web_identity(self, subject: str, audience: str, lifetime_s: float = 3600.0) -> str:
        """Return a web identity token that the lab's STS accepts."""
        document = {"subject": subject, "audience": audience, "lifetime_s": lifetime_s}
        return self._call("POST", "/webidentity", document)["token"]

    def settings(self, **values: Any) -> dict[str, Any]:
        """Change settings; returns all settings."""
        return self._call("POST", "/settings", values)

    def aws(self, region: str, service: str, operation: str, **params: Any) -> Any:
        """Call AWS without signature, permission checks and faults."""
        document = {
            "region": region,
            "service": service,
            "operation": operation,
            "params": params,
        }
        return self._call("POST", "/aws", document)

    def announce(self, region: str, table: str, destination: str, attachment: str | None) -> None:
        """Add a propagated route for an attachment to a Transit Gateway's route table, as if a
        router behind the attachment announced the destination. None removes it.
        """
        document = {
            "region": region,
            "table": table,
            "destination": destination,
            "attachment": attachment,
        }
        self._call("POST", "/announce", document)

    def stack(self) -> dict[str, Any]:
        """Return the stack's "status", the "reason" of a failure, its "outputs", and the ids of its
        "resources".
        """
        return self._call("GET", "/stack")

    def delete_stack(self) -> None:
        """Delete the stack, which terminates its machines."""
        self._call("DELETE", "/stack")

    def sync(self) -> None:
        """Apply AWS's state to the data plane again."""
        self._call("POST", "/sync", {})

    def shutdown(self) -> None:
        """End the daemon."""
        self._call("POST", "/shutdown", {})
