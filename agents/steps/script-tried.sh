# SPDX-License-Identifier: GPL-2.0-or-later
# Runs on each node when a new service with a command as its check has started. Only now can a standby show
# that this command asks the active node, for example by the name of the service.
configured=yes
step probe
is_active_here || ! is_found_by_probe ||
    fail "the check of $name also passes on $node, or hangs, although the service does not run there${probe_said:+ ($probe_said)}.
  The next probe of this node would stop the service. Let the check ask localhost, and apply the file again."
