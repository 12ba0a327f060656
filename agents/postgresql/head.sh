#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prepares and repairs a replicated PostgreSQL database on a node. On two nodes it also decides whether the
# database has all commits. Run it as root; usage() lists the commands, and docs/operate/postgresql.md explains them.
#
# make joins this program from the files in agents/postgresql.
set -eu

libexec=/usr/libexec/ocf-aws
settings=/etc/ocf-aws/postgresql.conf
password_file=/etc/ocf-aws/postgresql.password

# The settings, with their defaults. Earlier versions have also written agent=, which has no effect.
nodes='' network='' active='' programs='' import='' sources=''
remote='' replica='' ticket=db
data=/srv/postgresql
