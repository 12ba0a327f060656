# SPDX-License-Identifier: GPL-2.0-or-later
# Only the first node imports, and only once.
if [ "$node" = "$first_node" ] && ! is_configured; then old_data=$import; else old_data=''; fi
/usr/libexec/ocf-aws/postgresql can-replicate "$programs" "$old_data"
