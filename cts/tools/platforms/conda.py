# SPDX-License-Identifier: GPL-2.0-or-later
"""The compilers and libraries from conda-forge that are nearest to those of other distributions."""

import os
import platform
import shutil
from dataclasses import dataclass
from pathlib import Path

from lab.node import HOST_BUNDLES

from tools.platforms.toolchain import PlatformError, Toolchain, install_once, run

TRIPLET = "x86_64-conda-linux-gnu"
# The oldest GCC that will do. Each of the distributions offers it.
GCC = "14.3.0"
# conda-forge lacks these libraries, so the host's are used: {name for pkg-config: headers}.
OF_HOST = {"libqb": "qb", "libmnl": "libmnl"}
# The host's libqb needs libsystemd, and libxml2's headers need zlib's. The host tests with cmocka 1.
COMMON = ["libsystemd0", "zlib", "libpq", "yaml=0.2.5", "cmocka=2.0.1"]


@dataclass(frozen=True)
class Distribution:
    """The versions that stand in for a distribution, and its level of _FORTIFY_SOURCE."""

    glibc: str
    openssl: str
    libcurl: str
    json_c: str
    libxml2: str
    fortify: int

    @property
    def packages(self) -> list[str]:
        return [
            f"gcc_impl_linux-64={GCC}",
            f"sysroot_linux-64={self.glibc}",
            f"openssl={self.openssl}",
            f"libcurl={self.libcurl}",
            f"json-c={self.json_c}",
            f"libxml2={self.libxml2}",
            *COMMON,
        ]


# docs/develop/testing.md says where these differ from the distributions' own versions.
DISTRIBUTIONS = {
    "rhel9": Distribution("2.34", "3.5.1", "7.79.1", "0.15", "2.9.14", fortify=2),
    "rhel10": Distribution("2.39", "3.5.1", "8.12.1", "0.18", "2.12.5", fortify=3),
    "sles15": Distribution("2.39", "3.2.1", "8.6.0", "0.13.1", "2.10.3", fortify=2),
    "ubuntu24": Distribution("2.39", "3.2.0", "8.5.0", "0.17", "2.9.14", fortify=3),
}


def _create(prefix: Path, packages: list[str], cache: Path) -> None:
    if platform.machine() != "x86_64":
        raise PlatformError(f"this machine is {platform.machine()}; the compilers need x86_64")
    if shutil.which("micromamba") is None:
        raise PlatformError(
            "micromamba is not in PATH; it installs the compilers and libraries from conda-forge. "
            "It is a single program: install it as Mamba's manual says, in 'Micromamba Installation'"
        )
    options = ["--yes", "--quiet", "--override-channels", "--channel=conda-forge"]
    variables = {"MAMBA_ROOT_PREFIX": os.environ.get("MAMBA_ROOT_PREFIX", str(cache))}
    run("micromamba", "create", *options, f"--prefix={prefix}", *packages, variables=variables)


def _add_files_of_host(prefix: Path) -> None:
    for module, headers in OF_HOST.items():
        include = Path(run("pkg-config", "--variable=includedir", module))
        (prefix / "include" / headers).symlink_to(include / headers)
        for library in Path(run("pkg-config", "--variable=libdir", module)).glob(f"{module}.so*"):
            (prefix / "lib" / library.name).symlink_to(library)
    # As on RHEL, this libcurl knows a CA bundle and no directory. Let it use the system's bundle,
    # to which the lab adds its authority.
    bundle = prefix / "ssl" / "cacert.pem"
    bundle.unlink()
    bundle.symlink_to(next(filter(os.path.exists, HOST_BUNDLES)))


def install(distribution: Distribution, directory: Path) -> Toolchain:
    """Install compiler and libraries below a directory, unless they are there."""
    prefix = directory / "conda"
    glibc = prefix / TRIPLET / "sysroot" / "lib64"

    def create() -> None:
        _create(prefix, distribution.packages, directory.with_name("downloads"))
        _add_files_of_host(prefix)

    install_once(directory, distribution.packages, create)
    loader = glibc / "ld-linux-x86-64.so.2"
    libraries = [glibc, prefix / "lib"]
    for module in OF_HOST:
        search = ":".join(map(str, libraries))
        try:
            run(loader, "--library-path", search, "--list", prefix / "lib" / f"{module}.so")
        except PlatformError as error:
            raise PlatformError(
                f"{module} of this machine does not work with glibc {distribution.glibc}; "
                f"run this on Debian 12. {error}"
            ) from error
    return Toolchain(
        cc=(f"{prefix}/bin/{TRIPLET}-gcc",),
        ar=f"{prefix}/bin/{TRIPLET}-ar",
        cflags=f"-O2 -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE={distribution.fortify}",
        loader=loader,
        libraries=libraries,
        # Pacemaker's headers are the host's, which pkg-config finds after this directory.
        pkg_config={"PKG_CONFIG_PATH": str(prefix / "lib" / "pkgconfig")},
    )
