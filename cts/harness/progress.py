# SPDX-License-Identifier: GPL-2.0-or-later
"""Messages of tools that run for minutes."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TextIO

from lab.handle import Lab


def say(text: str, file: TextIO | None = None) -> None:
    """Print a step with the time of day."""
    print(f"{time.strftime('%H:%M:%S')}  {text}", file=file, flush=True)


@contextmanager
def logs_kept_on_error(lab: Lab, output: Path) -> Iterator[None]:
    try:
        yield
    except BaseException:
        lab.collect(output / "failed")
        say(f"the logs of the lab are kept in {output / 'failed'}")
        raise
