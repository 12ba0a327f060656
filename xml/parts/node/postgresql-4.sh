# SPDX-License-Identifier: GPL-2.0-or-later
[ -d /var/log/postgresql ] || install -d -o "$service_user" -g "$service_user" /var/log/postgresql
