# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes and clients that are guests of user-mode Linux, with Debian 12, systemd and their own kernel."""
