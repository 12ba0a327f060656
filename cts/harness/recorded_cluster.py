# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster in a file for `ocf-aws export` and the merge of `apply`. No agent and no step runs.

Pacemaker's tools are real. Corosync's are stand-ins, and the instance metadata is on loopback.
"""

import contextlib
import os
import subprocess
import threading
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, override

import yaml

from harness.definition import PROGRAM, TOOL

REGION = "eu-west-1"
_METADATA = {
    "token": "token",
    "region": REGION,
    "mac": "00:00:00:00:00:00",  # of the loopback interface
    "interface-id": "eni-0a1b2c3d",
    "vpc-id": "vpc-0a1b2c3d",
    "subnet-id": "subnet-0a1b2c3d",
    "vpc-ipv4-cidr-blocks": "10.0.0.0/16",
}


class _Metadata(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        value = _METADATA.get(self.path.rpartition("/")[2], "")
        self.send_response(200 if value else 404)
        self.send_header("Content-Length", str(len(value)))
        self.end_headers()
        self.wfile.write(value.encode())

    do_PUT = do_GET

    @override
    def log_message(self, format: str, *args: Any) -> None:
        pass


@contextlib.contextmanager
def metadata_service() -> Iterator[str]:
    """Yield its URL."""
    with ThreadingHTTPServer(("127.0.0.1", 0), _Metadata) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


class RecordedCluster:
    """At first it has the nodes a and b, and no resources."""

    def __init__(self, directory: Path, metadata_url: str):
        self.directory, self.file = directory, directory / "live.xml"
        self.addresses: dict[str, str] = {}
        self.said = ""
        self.environment = {
            "PATH": f"{directory}/bin:{os.environ['PATH']}",
            "CIB_file": str(self.file),
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": metadata_url,
        }
        (directory / "bin").mkdir()
        # Without Corosync's key, no command reaches a node.
        self.tool(
            "corosync-cmapctl",
            """case $* in
            *keyfile) echo "totem.keyfile (str) = $PWD/authkey" ;;
            nodelist*) cat nodelist ;;
            *) exit 1 ;;
            esac""",
        )
        self.tool("corosync-quorumtool", "echo Flags: Quorate")
        self.tool("crm_node", "echo a")
        self.tool("crm_resource", ":")  # it would let an agent call AWS
        empty = ET.fromstring(self.run("cibadmin", "--empty").stdout)
        for nodes in empty.iter("nodes"):
            nodes[:] = [ET.Element("node", id=str(n), uname=x) for n, x in enumerate("ab", 1)]
        self.load(empty)

    def tool(self, name: str, commands: str) -> None:
        file = self.directory / "bin" / name
        file.write_text(f"#!/bin/sh\n{commands}\n")
        file.chmod(0o755)

    def run(self, *argv: str | Path, code: int | None = 0) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(
            argv,
            env=self.environment,
            cwd=self.directory,
            input="",
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        assert code in (None, done.returncode), done.stdout + done.stderr
        return done

    def load(self, cib: ET.Element) -> None:
        """Start the nodes and resources of a configuration."""
        cib.set("have-quorum", "1")
        ET.ElementTree(cib).write(self.file)
        self.list_nodes()
        self.settle(*(f"--node-up={name}" for name in self.values("nodes/node", "uname")))

    def list_nodes(self) -> None:
        """Give Corosync the nodes of the CIB, with `addresses` or else 10.0.2.10, 10.0.4.10..."""
        text = ""
        for n, node in enumerate(ET.parse(self.file).iterfind("configuration/nodes/node")):
            name, key = node.attrib["uname"], f"nodelist.node.{n}"
            address = self.addresses.get(name, f"10.0.{2 * n + 2}.10")
            text += f"{key}.name (str) = {name}\n{key}.nodeid (u32) = {node.get('id')}\n"
            text += f"{key}.ring0_addr (str) = {address}\n"
        (self.directory / "nodelist").write_text(text)

    def settle(self, *events: str) -> None:
        self.run("crm_simulate", "-QS", "-x", self.file, "-O", self.file, *events)

    def edit(self, section: str, text: str) -> None:
        whole = f"<{section}>{text}</{section}>"
        self.run("cibadmin", "--modify", "--allow-create", "-o", section, "-X", whole)

    def set(self, xpath: str, **attributes: str) -> None:
        """Change the only element of a path."""
        cib = ET.parse(self.file)
        (element,) = cib.iterfind(f"configuration/{xpath}")
        element.attrib |= attributes
        cib.write(self.file)

    def delete(self, xpath: str) -> None:
        self.run("cibadmin", "--delete-all", "--force", "--xpath", xpath)

    def values(self, path: str, attribute: str = "id") -> list[str | None]:
        return [one.get(attribute) for one in ET.parse(self.file).iterfind(f"configuration/{path}")]

    def write(self, services: dict[str, Any] | str, cluster: dict[str, Any] | None = None) -> str:
        """Write a file from its text or its sections, and return its name."""
        sections = {"cluster": cluster, "services": services}
        text = services if isinstance(services, str) else yaml.safe_dump(sections, sort_keys=False)
        (self.directory / "system.yaml").write_text(text)
        return "system.yaml"

    def _change(self, *arguments: str) -> list[str]:
        said = self.run(TOOL, *arguments).stdout
        lines = [" ".join(line.split()) for line in said.splitlines() if line[:1] in "+~-"]
        self.said = said
        if lines:
            self.settle()
        return lines

    def apply(
        self, services: dict[str, Any] | str, cluster: dict[str, Any] | None = None
    ) -> list[str]:
        """Return the changes. `said` then has the whole plan."""
        return self._change("merge", self.write(services, cluster))

    def remove(self, name: str) -> list[str]:
        return self._change("remove", name)

    def _refusal(self, *arguments: str) -> str:
        before = self.file.read_text()
        said = self.run(TOOL, *arguments, code=1).stderr
        assert self.file.read_text() == before
        return said

    def refusal(self, services: dict[str, Any] | str, cluster: dict[str, Any] | None = None) -> str:
        return self._refusal("merge", self.write(services, cluster))

    def refusal_to_remove(self, name: str) -> str:
        return self._refusal("remove", name)

    def export(self) -> str:
        return self.run(PROGRAM, "export").stdout

    def places(self) -> dict[str, str]:
        """Return the node of each resource that runs."""
        status = ET.fromstring(self.run("crm_mon", "--output-as=xml").stdout)
        return {
            resource.attrib["id"]: node.attrib["name"]
            for resource in status.iterfind("resources//resource")
            for node in resource.iterfind("node")
        }
