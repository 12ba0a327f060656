# SPDX-License-Identifier: GPL-2.0-or-later
"""`python3 -m faults`: the fault matrix."""

import sys

from harness import suite

from faults.run import Matrix

sys.exit(suite.main(Matrix))
