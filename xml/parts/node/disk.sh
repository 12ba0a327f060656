# SPDX-License-Identifier: GPL-2.0-or-later
need /usr/libexec/ocf-aws/drbd-secret "the version of ocf-aws that has written this script"
