# SPDX-License-Identifier: GPL-2.0-or-later
"""A client that keeps its connections: `held_client.py HOST PORT waits|sends COUNT`.

Each connection asks for /wait, which lab.service never answers. It then stays silent, or sends a
byte at each interval. The client prints "open", and then the monotonic time at which each connection
ends. It has no timeout, like most clients of databases.
"""

import contextlib
import resource
import selectors
import socket
import sys
import time

INTERVAL_S = 0.1


def main(host: str, port: int, kind: str, count: int) -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    selector, held = selectors.DefaultSelector(), set()
    for _ in range(count):
        connection = socket.create_connection((host, port))
        connection.sendall(b"GET /wait HTTP/1.0\r\n\r\n")
        connection.setblocking(False)
        selector.register(connection, selectors.EVENT_READ, connection)
        held.add(connection)
    print("open", flush=True)
    while held:
        for key, _ in selector.select(INTERVAL_S if kind == "sends" else None):
            print(time.monotonic())
            selector.unregister(key.data)
            held.remove(key.data)
            key.data.close()
        sys.stdout.flush()
        for connection in held if kind == "sends" else ():
            with contextlib.suppress(OSError):  # the selector reports the end
                connection.send(b".")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), sys.argv[3], int(sys.argv[4]))
