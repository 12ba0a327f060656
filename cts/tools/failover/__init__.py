# SPDX-License-Identifier: GPL-2.0-or-later
"""The benchmark that splits failovers into their steps."""
