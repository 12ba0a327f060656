# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares what `ocf-aws check` and `status` say with what clients experience."""
