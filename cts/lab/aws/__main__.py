# SPDX-License-Identifier: GPL-2.0-or-later
"""The daemon that simulates AWS for one lab: python -m lab.aws STATE_DIR.

It reads STATE_DIR/lab.json, creates everything in it in moto, and writes STATE_DIR/topology.json.
Until SIGTERM it serves the AWS endpoints, the instance metadata of each node, and the control API
on STATE_DIR/control.sock. With --listen it runs alone, without namespaces, packets and machines;
instances then start and stop immediately.
"""

import argparse
import gc
import logging
import os
import signal
import socket
import sys
from pathlib import Path
from typing import Any

log = logging.getLogger("lab.aws.daemon")


def _forbid_outgoing(event: str, args: tuple[Any, ...]) -> None:
    """Audit hook: this process may connect to unix sockets only."""
    if event == "socket.connect" and args[0].family in (socket.AF_INET, socket.AF_INET6):
        raise PermissionError(f"the lab's AWS does not connect to {args[1]}")


def _forget_environment() -> None:
    """Hide the caller's own AWS settings from botocore and moto."""
    for name in list(os.environ):
        if name.startswith(("AWS_", "MOTO_")):
            del os.environ[name]
    os.environ["AWS_CONFIG_FILE"] = os.environ["AWS_SHARED_CREDENTIALS_FILE"] = os.devnull
    # The default images are thousands for each region, and the lab's machines use none of them.
    os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m lab.aws", description="Serve AWS for one lab.")
    parser.add_argument("state_dir", type=Path, help="directory with lab.json")
    parser.add_argument(
        "--listen",
        metavar="ADDR",
        help="run on this address without namespaces and machines",
    )
    parser.add_argument("--port-https", type=int, default=443, metavar="N", help="0 picks one")
    parser.add_argument("--port-http", type=int, default=80, metavar="N", help="0 picks one")
    parser.add_argument(
        "--imds",
        action="append",
        default=[],
        metavar="NODE=ADDR:PORT",
        help="serve a node's instance metadata here (port 0 picks one); may be repeated",
    )
    parser.add_argument("--verbose", action="store_true", help="log every connection")
    return parser.parse_args()


def main() -> int:
    """Run the daemon."""
    options = _arguments()
    level = logging.DEBUG if options.verbose else logging.INFO
    logging.basicConfig(
        format="%(asctime)s %(levelname)s %(name)s: %(message)s", level=logging.INFO
    )
    logging.getLogger("lab").setLevel(level)
    _forget_environment()
    sys.addaudithook(_forbid_outgoing)
    # The start creates a million objects that stay. Collections would search them again and again.
    gc.disable()
    from botocore.exceptions import BotoCoreError, ClientError

    from lab.aws import economy

    economy.share_models()
    from lab.aws.daemon import Daemon

    try:
        daemon = Daemon(options.state_dir, standalone=options.listen is not None)
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, lambda *_: daemon.stop())
        daemon.start(
            options.listen or "0.0.0.0", options.port_https, options.port_http, options.imds
        )
    except (OSError, ValueError, ClientError, BotoCoreError) as error:
        log.error("cannot serve %s: %s: %s", options.state_dir, type(error).__name__, error)
        return 1
    gc.freeze()
    gc.enable()
    daemon.run()
    return 0


if __name__ == "__main__":
    # Freeing all objects one by one would take a second.
    os._exit(main())
