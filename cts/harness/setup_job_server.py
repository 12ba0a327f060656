# SPDX-License-Identifier: GPL-2.0-or-later
"""A service of one's own: `setup_job_server.py PORT DIRECTORY`.

PUT /NUMBER stores a number on disk before it answers. GET /jobs lists the numbers, GET /wait is never
answered, and any other GET returns the host name.
The file is copied to nodes, so it uses only the standard library.
"""

import os
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


class Handler(BaseHTTPRequestHandler):
    def answer(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self) -> None:
        if self.path == "/wait":
            self.rfile.read()
            return
        jobs = Path(sys.argv[2], "jobs")
        self.answer(jobs.read_text() if self.path == "/jobs" else socket.gethostname())

    def do_PUT(self) -> None:
        with Path(sys.argv[2], "jobs").open("a") as jobs:
            print(self.path[1:], file=jobs, flush=True)
            os.fsync(jobs.fileno())
        self.answer("")


if __name__ == "__main__":
    ThreadingHTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
