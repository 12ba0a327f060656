# SPDX-License-Identifier: GPL-2.0-or-later
"""A stand-in for AWS Fault Injection Service. It checks requests against botocore's model of the
service, and lets a test make the faults.
"""

import contextlib
import json
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer
from typing import Any

import botocore.session
from botocore.validate import ParamValidator
from lab import netns
from lab.aws.netns_sockets import open_in_namespace
from lab.handle import Lab

PORT = 8443
_MODEL = botocore.session.get_session().get_service_model("fis")


@dataclass
class FaultInjection:
    """`begin` gets the template of an experiment that starts."""

    begin: Callable[[dict[str, Any]], object]
    end: Callable[[], object]
    url: str
    templates: dict[str, dict[str, Any]] = field(default_factory=dict)
    state: str = ""

    def answer(self, operation: str, parameters: dict[str, Any]) -> dict[str, Any]:
        if operation == "CreateExperimentTemplate":
            self.templates["EXT1"] = parameters
            return {"experimentTemplate": {"id": "EXT1"}}
        if operation == "DeleteExperimentTemplate":
            del self.templates[parameters["id"]]
            return {"experimentTemplate": {"id": parameters["id"]}}
        if operation == "StartExperiment":
            self.begin(self.templates[parameters["experimentTemplateId"]])
            self.state = "initiating"
        elif operation == "StopExperiment":
            self.end()
            self.state = "stopping"
        else:
            self.state = {"initiating": "running", "stopping": "stopped"}.get(
                self.state, self.state
            )
        return {"experiment": {"id": "EXP1", "state": {"status": self.state}}}


def _parse(method: str, path: str, body: bytes) -> tuple[str, dict[str, Any]]:
    """Return the operation of a request and its parameters. Raises ValueError if it is wrong."""
    _root, collection, *name = path.split("/")
    http = (method, f"/{collection}" + "/{id}" * len(name))
    (operation,) = (
        model
        for model in map(_MODEL.operation_model, _MODEL.operation_names)
        if (model.http["method"], model.http["requestUri"]) == http
    )
    parameters = json.loads(body or "{}") | dict(zip(["id"], name, strict=False))
    errors = ParamValidator().validate(parameters, operation.input_shape)
    if errors.has_errors():
        raise ValueError(errors.generate_report())
    return operation.name, parameters


@contextlib.contextmanager
def serving(
    lab: Lab, begin: Callable[[dict[str, Any]], object], end: Callable[[], object]
) -> Iterator[FaultInjection]:
    """Run the service on the lab's client, for the duration of a with statement."""
    address = lab.topology.member("client").enis[0].ip
    service = FaultInjection(begin, end, f"http://{address}:{PORT}")

    class Handler(BaseHTTPRequestHandler):
        def _handle(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            try:
                code, answer = 200, service.answer(*_parse(self.command, self.path, body))
            except ValueError as error:
                code, answer = 400, {"message": str(error)}
            self.send_response(code)
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

        do_GET = do_POST = do_DELETE = _handle

    class Server(TCPServer):
        allow_reuse_address = True

    namespace = str(netns.path(lab.files.netns("client")))
    with open_in_namespace(namespace, lambda: Server((address, PORT), Handler)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield service
        finally:
            server.shutdown()
