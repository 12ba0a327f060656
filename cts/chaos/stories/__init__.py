# SPDX-License-Identifier: GPL-2.0-or-later
"""Stories of small clusters: what operators and AWS ordinarily do, drawn from a seed."""
