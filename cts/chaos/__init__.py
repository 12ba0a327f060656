# SPDX-License-Identifier: GPL-2.0-or-later
"""Chaos tests of a cluster: a random schedule of failures, its run in a lab, and checks."""
