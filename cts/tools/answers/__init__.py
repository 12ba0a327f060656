# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares recorded answers of AWS with those of the lab."""
