# SPDX-License-Identifier: GPL-2.0-or-later
for option; do
    take_option "$option" || fail "\"$option\" is no option; allowed are --dry-run and --remove"
done
