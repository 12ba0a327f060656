# SPDX-License-Identifier: GPL-2.0-or-later
# Runs on the first node when the cluster has the service, and has started what it can.
end_import() {
    ! has_started || rm -f "$unserved"
}

[ -z "$remote_nodes" ] || [ -n "$replica" ] || step started-remote-database
[ -z "$import" ] || queue end_import
