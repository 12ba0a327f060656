# SPDX-License-Identifier: GPL-2.0-or-later
"""The code that runs on the nodes and the client. It is sent with each ssh connection.

It must run with Python 3.6, which SLES 15 has. Arguments and results are JSON values.
"""
