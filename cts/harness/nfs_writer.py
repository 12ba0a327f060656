# SPDX-License-Identifier: GPL-2.0-or-later
"""A client that locks a file and writes numbered lines to it until it is killed.

    python3 -c "$(cat nfs_writer.py)" FILE

It prints the number of each line that fsync() has acknowledged. It ends at the first error: Linux
reports a lock that the server has lost as EIO.
"""

import fcntl
import itertools
import os
import sys
import time

PAUSE_S = 0.5


def main() -> None:
    """Write lines until killed."""
    file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
    fcntl.lockf(file, fcntl.LOCK_EX)
    for number in itertools.count():
        os.write(file, b"%d\n" % number)
        os.fsync(file)
        print(number, flush=True)
        time.sleep(PAUSE_S)


if __name__ == "__main__":
    main()
