# SPDX-License-Identifier: GPL-2.0-or-later
"""The acceptance test for real clusters. It needs only ssh and the standard library of Python 3.9."""
