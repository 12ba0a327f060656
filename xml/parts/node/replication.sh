# SPDX-License-Identifier: GPL-2.0-or-later
# The operator may have added sources=.
for pair in postgresql.conf=postgresql.conf password=postgresql.password; do
    [ ! -e "/etc/ocf-aws/${pair#*=}" ] || diff -q -I ^sources= "${pair%=*}" "/etc/ocf-aws/${pair#*=}" >/dev/null ||
        fail "/etc/ocf-aws/${pair#*=} differs from ${pair%=*}. A cluster has only one replicated database; if it has none yet, remove that file"
done
install -d -m 755 /etc/ocf-aws
grep -qs ^sources= /etc/ocf-aws/postgresql.conf || install -m 644 postgresql.conf /etc/ocf-aws/postgresql.conf
install -m 600 password /etc/ocf-aws/postgresql.password
/usr/libexec/ocf-aws/postgresql prepare
