# SPDX-License-Identifier: GPL-2.0-or-later
is_unit_running() {
    case $(systemctl is-active "$1") in inactive | failed) return 1 ;; esac
}

# Keep systemd from starting a unit. On the active node it may be running for the cluster.
leave_to_cluster() {
    case $(systemctl is-enabled "$1") in
    disabled | static | indirect | generated | transient | enabled-runtime | linked* | masked*) ;;
    *) change "~ unit $1: does not start at boot" systemctl disable "$1" ;;
    esac
    if cib_has "/resources//primitive[not(ancestor::*/@id='$anchor')]
        [(*/nvpair[@name='unit']/@value | self::*[@class!='ocf']/@type)[.='${1%.service}' or .='${1%.service}.service']]"; then
        is_configured || fail "another resource of the cluster runs the unit $1; to change that service, use its name"
        return 0
    fi
    ! is_unit_running "$1" || is_active_here || change "~ unit $1: stops now" systemctl stop "$1"
}

is_source() {
    [ "$node" = "$first_node" ] && [ -n "$import" ] && [ "$(realpath -m "$1")" = "$(realpath -m "$import")" ]
}

# spare UNIT DIRECTORY: end the script, because a unit serves data that the cluster would not take over.
spare() {
    ! is_active_here || return 0
    ! is_configured || fail "the unit $1 serves $2, and keeps running. The cluster has data of its own; if nobody" \
        "needs that of the unit, run: systemctl stop $1"
    is_source "$2" || fail "the unit $1 serves $2, and keeps running. If the cluster shall serve that data, give import;" \
        "if nobody needs it, run: systemctl stop $1"
}

# keep_units UNIT DIRECTORY: the cluster starts its database without a unit, so this one is somebody else's.
# All units stay, because one may start the others, as postgresql does on Debian.
keep_units() {
    note "the unit $1 serves $2, so no unit is disabled; check that none takes the port or the data of the cluster at boot"
    units=''
}

# cannot_look UNIT: end the script, because the data of a unit that it would stop cannot be listed.
cannot_look() {
    ! is_active_here || return 0
    fail "cannot tell which data the unit $1 serves, so it keeps running. If nobody needs it, run: systemctl stop $1"
}

# Print the working directory of the main process of a unit, if it has one.
directory_of() {
    pid=$(systemctl show --property=MainPID --value "$1") || return 1
    [ "$pid" = 0 ] || readlink "/proc/$pid/cwd"
}

# Print the units of the service that systemd has loaded, or starts at boot.
find_units() (
    set -f
    loaded=$(systemctl list-units --type=service --all --full --plain --no-legend) || exit
    # A list of all files can time out on a busy node. An empty list is an error, so the journal is asked for too.
    set -- systemd-journald.service
    for pattern in $service_units; do set -- "$@" "$pattern.service"; done
    files=$(systemctl list-unit-files --type=service --full --no-legend "$@") || exit
    for unit in $(echo "$loaded" | awk '$2 != "not-found" { print $1 }') \
        $(echo "$files" | awk '$2 == "enabled" && $1 !~ /@[.]/ { print $1 }'); do
        for pattern in $service_units; do
            # shellcheck disable=SC2254 # a pattern
            case ${unit%.service} in $pattern) echo "${unit%.service}" ;; esac
        done
    done | sort -u
)

units=''
[ -z "$service_units" ] || units=$(find_units) || fail "systemd has not listed its units; run this again"
