# SPDX-License-Identifier: GPL-2.0-or-later
"""clang as a cross compiler for arm64, with the libraries of that architecture.

The libraries are unpacked and not installed: dpkg would have to bring the host's own libraries to
the same versions.
"""

import shutil
from pathlib import Path

from tools.platforms.toolchain import PlatformError, Toolchain, install_once, run

NAME = "arm64"
TRIPLET = "aarch64-linux-gnu"
EMULATOR = "qemu-aarch64"
PACKAGES = [
    "libc6-dev",
    "libcmocka-dev",
    "libcurl4-openssl-dev",
    "libjson-c-dev",
    "libmnl-dev",
    "libpq-dev",
    "libqb-dev",
    "libssl-dev",
    "libxml2-dev",
    "libyaml-dev",
    "pacemaker-dev",
]
# The tests that fail because of qemu-user, as patterns for PROGRAM/TEST. They are counted apart.
EMULATOR_FAILS = (
    # The listener executes its own program again, which the kernel cannot run.
    "test_health_port/*",
    "test_listener/listener_*",
    # The emulator translates netlink messages, and knows neither alternative names nor rules.
    "test_netif/netif_by_name_alternative_name_finds",
    "test_netif/routing_find_replies_follows_rules_and_tables",
    # The emulator answers a recvmsg() without buffers with 0, and does not ask the kernel.
    "test_ask/ask_closed_port_is_refused",
)


def _unpack(root: Path, state: Path) -> None:
    """Download the packages and all that they need from the host's sources, and unpack them."""
    for folder in ("lists", "archives"):
        (state / folder / "partial").mkdir(parents=True)
    (state / "status").touch()
    settings = {
        "APT::Architecture": NAME,
        "APT::Architectures": NAME,
        "Dir::Cache": state,
        "Dir::State": state,
        "Dir::State::status": state / "status",
    }
    apt = ["apt-get", "-q", *(f"-o{name}={value}" for name, value in settings.items())]
    run(*apt, "update")
    run(*apt, "install", "--yes", "--download-only", "--no-install-recommends", *PACKAGES)
    for package in sorted(state.glob("archives/*.deb")):
        run("dpkg-deb", "--extract", package, root)
    shutil.rmtree(state)
    # An absolute link would lead to a file of the host.
    for link in [path for path in root.rglob("*.so") if path.is_symlink()]:
        target = link.readlink()
        if target.is_absolute():
            link.unlink()
            link.symlink_to(root / target.relative_to("/"))


def install(directory: Path) -> Toolchain:
    """Unpack the libraries below a directory, unless they are there."""
    for program in (f"{TRIPLET}-gcc", EMULATOR):
        if shutil.which(program) is None:
            raise PlatformError(f"{program} is not in PATH; on Debian, run: cts/deps {NAME}")
    root = directory / "root"
    install_once(directory, PACKAGES, lambda: _unpack(root, directory / "apt"))
    libraries = [root / "lib" / TRIPLET, root / "usr" / "lib" / TRIPLET]
    modules = [libraries[-1] / "pkgconfig", root / "usr" / "share" / "pkgconfig"]
    return Toolchain(
        # The cross GCC of Debian 12 is too old, but clang needs its linker and its runtime.
        cc=("clang-19", f"--target={TRIPLET}", "--gcc-toolchain=/usr"),
        ar=f"{TRIPLET}-ar",
        cflags=f"-O2 --sysroot={root}",
        loader=next(root.glob(f"**/{TRIPLET}/ld-linux-aarch64.so.1")),
        libraries=libraries,
        pkg_config={
            "PKG_CONFIG_LIBDIR": ":".join(map(str, modules)),
            "PKG_CONFIG_SYSROOT_DIR": str(root),
        },
        emulator=(EMULATOR,),
        emulator_fails=EMULATOR_FAILS,
    )
