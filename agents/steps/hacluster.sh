# SPDX-License-Identifier: GPL-2.0-or-later
# crmsh gives hacluster this password if it has none, and hacluster can run commands as root through the CIB.
# The systems that have crmsh have perl, whose crypt() knows every method of the system.
if command -v perl >/dev/null && getent shadow hacluster |
    perl -e 'my $hash = (split /:/, <STDIN> // "")[1]; exit !($hash && crypt("linux", $hash) eq $hash)'; then
    fail "the user hacluster of $node has the password that crmsh sets, which everybody knows; run on each node: passwd hacluster"
fi
