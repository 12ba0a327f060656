# SPDX-License-Identifier: GPL-2.0-or-later
# The units of the service that systemd has loaded, or starts at boot.
loaded_units=$(systemctl list-units --type=service --all --full --plain --no-legend)
unit_files=$(systemctl list-unit-files --type=service --full --no-legend)
units=$(
    set -f
    for unit in $(echo "$loaded_units" | awk '$2 != "not-found" { print $1 }') \
        $(echo "$unit_files" | awk '$2 == "enabled" && $1 !~ /@[.]/ { print $1 }'); do
        for pattern in $service_units; do
            # shellcheck disable=SC2254 # a pattern
            case ${unit%.service} in $pattern) echo "${unit%.service}" ;; esac
        done
    done | sort -u
)
