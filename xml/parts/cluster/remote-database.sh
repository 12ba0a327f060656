# SPDX-License-Identifier: GPL-2.0-or-later
is_configured || is_removing || change "+ ticket: this region becomes the active one" /usr/libexec/ocf-aws/postgresql begin
