# SPDX-License-Identifier: GPL-2.0-or-later
"""The values that ocf-aws recommends for each cluster."""

import re

from lab.state import REPOSITORY

FILE = REPOSITORY / "xml" / "defaults" / "recommended.conf"
RECOMMENDED: dict[str, str] = dict(re.findall(r"^([a-z_]+)=(.*)", FILE.read_text(), re.MULTILINE))
