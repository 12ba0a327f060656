# SPDX-License-Identifier: GPL-2.0-or-later
"""Opens sockets in another network namespace."""

import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor


def open_in_namespace[Result](netns: str | None, opener: Callable[[], Result]) -> Result:
    """Run `opener` inside a network namespace, given by its path (None is this process's), and
    return its result.

    Only the calling thread changes its namespace, so `opener` runs in a separate thread.
    """
    if netns is None:
        return opener()

    def enter_and_open() -> Result:
        with open(netns, "rb") as namespace:
            os.setns(namespace, os.CLONE_NEWNET)
        return opener()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(enter_and_open).result()
