# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL on this machine, without a lab. Each server listens only on a socket in its data."""

import contextlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Self

from harness import postgresql_version


def as_postgres(program: str, *arguments: str | Path, check: bool = True) -> str:
    argv = [f"{postgresql_version.programs()}/{program}", *map(str, arguments)]
    done = subprocess.run(
        argv, user="postgres", cwd="/", capture_output=True, text=True, check=False
    )
    assert done.returncode == 0 or not check, done.stdout + done.stderr
    return done.stdout.strip()


@contextlib.contextmanager
def new_data() -> Iterator[Path]:
    """Yield a new data directory with segments of 1 MiB. Its copies are removed with it."""
    with tempfile.TemporaryDirectory() as directory:
        shutil.chown(directory, "postgres")
        data = Path(directory, "template")
        as_postgres("initdb", "--no-sync", "--wal-segsize=1", "--auth=peer", data)
        yield data


class Database:
    def __init__(self, data: Path):
        self.data = data

    def start(self) -> None:
        options = f"-k {self.data} -c listen_addresses= -c fsync=off -c shared_buffers=8MB"
        options += " -c autovacuum=off -c wal_keep_size=64MB"
        as_postgres("pg_ctl", "start", "-D", self.data, "-o", options, "-l", self.data / "log")

    def stop(self, mode: str = "immediate") -> None:
        as_postgres("pg_ctl", "stop", "-D", self.data, "-m", mode, check=False)

    def sql(self, query: str) -> str:
        return as_postgres("psql", "-XAtq", "-h", self.data, "-c", query)

    def copy(self, name: str) -> Self:
        subprocess.run(["cp", "-a", self.data, self.data.with_name(name)], check=True)
        return type(self)(self.data.with_name(name))
