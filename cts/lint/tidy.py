# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs clang-tidy on each file, in parallel, and prints only complaints.

`python3 -m lint.tidy FILE... -- COMPILER-FLAG...`
"""

import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor


def tidy(path: str, flags: list[str]) -> str:
    """Return clang-tidy's complaints about one file."""
    done = subprocess.run(
        ["clang-tidy-22", "--quiet", path, "--", *flags],
        capture_output=True,
        text=True,
        check=False,
    )
    return "" if done.returncode == 0 else done.stdout + done.stderr


def main() -> int:
    """Print the complaints; returns 1 if there are any."""
    end = sys.argv.index("--")
    paths, flags = sys.argv[1:end], sys.argv[end + 1 :]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        complaints = [text for text in pool.map(lambda path: tidy(path, flags), paths) if text]
    print("".join(complaints), end="")
    return 1 if complaints else 0


if __name__ == "__main__":
    sys.exit(main())
