# SPDX-License-Identifier: GPL-2.0-or-later
"""server.py DIRECTORY: loads the AWS CLI once, and forks for each call of the command `aws`.

It runs on a machine of the lab with the CLI's own Python, and returns when it listens.
"""

import fcntl
import gc
import importlib
import marshal
import os
import signal
import socket
import sys
from pathlib import Path
from typing import Any, NoReturn

_SERVICES = ("ec2", "elbv2", "iam", "route53", "sts")
_READS = ("Describe", "Get", "List", "Search", "Simulate")
_MAX_CALL = 1 << 18


def _load() -> Any:
    """Return the CLI's driver, with the models and commands that it would read at each start."""
    driver = importlib.import_module("awscli.clidriver").create_clidriver()
    for service in _SERVICES:
        keys = {"aws_access_key_id": "unused", "aws_secret_access_key": "unused"}
        client = driver.session.create_client(service, "us-east-1", **keys)
        client.can_paginate(next(iter(client.meta.method_to_api_mapping)))
        driver._get_command_table()[service]._get_command_table()
    return driver


def _count_down(counter: Path, group: int, action: str) -> None:
    """Kill the caller's process group when the number in a file has no changing call left."""
    if not action.startswith(_READS):
        left = int(counter.read_text()) - 1
        counter.write_text(str(left))
        if left == 0:
            os.killpg(group, signal.SIGKILL)


def _serve(driver: Any, caller: socket.socket) -> NoReturn:
    call, streams, _, _ = socket.recv_fds(caller, _MAX_CALL, 3)
    arguments, environment, directory, group = marshal.loads(call)
    # SIGIO ends this process when the caller is killed.
    fcntl.fcntl(caller, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(caller, fcntl.F_SETFL, os.O_ASYNC)
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
    os.chdir(directory)
    os.environ.clear()
    os.environ.update(environment)
    sys.argv = ["aws", *arguments]
    if counter := environment.get("LAB_CHANGES_LEFT"):
        driver.session.register(
            "after-call", lambda model, **_: _count_down(Path(counter), group, model.name)
        )
    # Only version 2 has an entry point around the driver.
    entry = getattr(sys.modules["awscli.clidriver"], "AWSCLIEntryPoint", None)
    try:
        code = (entry(driver) if entry else driver).main(arguments)
    except SystemExit as ended:
        code = ended.code
    sys.stdout.flush()
    sys.stderr.flush()
    caller.send(bytes([code or 0]))
    os._exit(0)


def main(directory: Path) -> None:
    # The collector would copy all pages of the models in each child.
    gc.disable()
    driver = _load()
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    listener.bind(str(directory / "socket"))
    listener.listen()
    if os.fork():
        os._exit(0)
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for number in range(3):
        os.dup2(nothing, number)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        with listener.accept()[0] as caller:
            if os.fork() == 0:
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                _serve(driver, caller)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
