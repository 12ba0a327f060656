# SPDX-License-Identifier: GPL-2.0-or-later
"""A compiler with libraries outside the host's directories, and how to build with it."""

import os
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from lab.state import REPOSITORY

# The libraries whose versions are reported, with their names for pkg-config.
LIBRARIES = {
    "OpenSSL": "libcrypto",
    "libcurl": "libcurl",
    "json-c": "json-c",
    "libxml2": "libxml-2.0",
    "libyaml": "yaml-0.1",
    "libqb": "libqb",
    "libmnl": "libmnl",
    "cmocka": "cmocka",
}


class PlatformError(Exception):
    """A platform cannot be installed, or has failed a check."""


def run(*argv: str | Path, variables: dict[str, str] | None = None) -> str:
    """Run a command and return its output. Raises PlatformError with that output if it fails."""
    done = subprocess.run(
        argv,
        env=os.environ | (variables or {}),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        check=False,
    )
    if done.returncode != 0:
        raise PlatformError(f"{argv[0]} ended with {done.returncode}:\n{done.stdout.strip()}")
    return done.stdout.strip()


def install_once(directory: Path, packages: list[str], install: Callable[[], None]) -> None:
    """Call install() with an empty directory, unless these packages are already installed there.

    The record contains the path, because libraries and programs refer to each other by their paths.
    """
    record = directory / "installed"
    wanted = "\n".join([str(directory), *packages]) + "\n"
    if record.exists() and record.read_text() == wanted:
        return
    if directory.exists():
        shutil.rmtree(directory)
    directory.mkdir(parents=True)
    install()
    record.write_text(wanted)


@dataclass(frozen=True)
class Toolchain:
    """An installed compiler with its libraries."""

    cc: tuple[str, ...]
    ar: str
    cflags: str
    # The dynamic loader of glibc, and the directories of all libraries.
    loader: Path
    libraries: list[Path]
    # The environment variables that make pkg-config find these libraries.
    pkg_config: dict[str, str]
    # The command that runs programs of another architecture, and the tests that fail because of it.
    emulator: tuple[str, ...] = ()
    emulator_fails: tuple[str, ...] = ()

    def make(self, build: Path, *targets: str) -> None:
        """Build into a directory, with warnings as errors. The programs name their own loader and
        libraries, so they also run on the nodes of a lab.
        """
        cache = "ccache " if shutil.which("ccache") else ""
        search = ":".join(map(str, self.libraries))
        # Unlike DT_RUNPATH, DT_RPATH also applies to the libraries that other libraries need.
        linker = [f"--dynamic-linker={self.loader}", "--disable-new-dtags", f"-rpath={search}"]
        linker += [f"-rpath-link={search}"]
        settings = {
            "B": os.path.relpath(build, REPOSITORY),
            "CC": cache + " ".join(self.cc),
            "AR": self.ar,
            "CFLAGS": self.cflags,
            "CPPFLAGS": "",
            "LDFLAGS": f"-Wl,{','.join(linker)}",
            "EMULATOR": " ".join(self.emulator),
            "SANITIZE": "",
            "WERROR": "-Werror",
        }
        options = ["-C", str(REPOSITORY), "--silent", "--keep-going", f"-j{os.cpu_count()}"]
        options += ["QUIET=@:", *(f"{name}={value}" for name, value in settings.items())]
        run("make", *options, *targets, variables=self.pkg_config | {"MAKEFLAGS": ""})

    def versions(self) -> dict[str, str]:
        """Return the versions of the compiler and the libraries."""
        # The first line is like "GNU C Library (GNU libc) stable release version 2.34."
        banner = run(*self.emulator, self.loader, self.loader.with_name("libc.so.6"))
        found = {
            "compiler": run(*self.cc, "-dumpversion"),
            "glibc": banner.splitlines()[0].split()[-1].rstrip("."),
        }
        for name, module in LIBRARIES.items():
            found[name] = run("pkg-config", "--modversion", module, variables=self.pkg_config)
        return found

    def require_own_libraries(self, program: Path) -> None:
        """Raise PlatformError if a program would fall back to a library of the host."""
        for line in run(*self.emulator, self.loader, "--list", program).splitlines():
            _, arrow, loaded = line.rpartition(" (")[0].partition(" => ")
            if arrow and Path(loaded).parent not in self.libraries:
                raise PlatformError(f"{program.name} loads {loaded}, a library of the host")
