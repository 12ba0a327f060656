# SPDX-License-Identifier: GPL-2.0-or-later
"""The service that clusters run in the demo and the tests; it answers with the name of its machine.

`service.py PORT` answers every HTTP request, except those for /wait. It needs only Python's standard
library, so every machine can run it as ocf:heartbeat:anything.
"""

import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

REQUEST_TIMEOUT_S = 60


class _Server(ThreadingHTTPServer):
    address_family = socket.AF_INET6
    daemon_threads = True

    def server_bind(self) -> None:
        self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        super().server_bind()


class _Handler(BaseHTTPRequestHandler):
    timeout = REQUEST_TIMEOUT_S

    def do_GET(self) -> None:
        if self.path == "/wait":
            self.connection.settimeout(None)
            self.rfile.read()
            return
        body = socket.gethostname().encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_args: object) -> None:
        """Log nothing: clients send twenty requests a second."""


if __name__ == "__main__":
    _Server(("::", int(sys.argv[1])), _Handler).serve_forever()
