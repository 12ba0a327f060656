# SPDX-License-Identifier: GPL-2.0-or-later
# An automatic upgrade of the cluster or the service would restart it on all nodes in the same night.
# Only the automatic updaters skip these packages, so patching by hand is not held back.
dnf_file=/etc/dnf/automatic.conf dnf_mark="# ocf-aws has added for $name:"
# The list of the cluster alone takes the place of that of a removed service.
apt_cluster_file=/etc/apt/apt.conf.d/52ocf-aws dnf_cluster_mark="# ocf-aws has added for the cluster:"

package_of_unit() {
    unit_file=$(systemctl show --property=FragmentPath --value "$1") && [ -n "$unit_file" ] || return 0
    # dpkg may know a file of /usr/lib by its path in /lib.
    dpkg-query --search "$unit_file" "${unit_file#/usr}" "/usr$unit_file" 2>/dev/null | head -n 1
    if rpm --query --file "$unit_file" >/dev/null 2>&1; then rpm --query --file --queryformat '%{NAME}\n' "$unit_file"; fi
}

# Print the beginning of each line, as far as no pattern takes a character for special.
plain_prefixes() {
    sed -n 's/^\([A-Za-z0-9][-A-Za-z0-9_]*\).*/\1/p'
}

# dnf_settings MARK PATTERNS: copy the settings, with these patterns instead of those that have this mark.
dnf_settings() {
    awk -v mark="$1" -v new="$2" '
        index($0, mark) == 1 { count = split(substr($0, length(mark) + 1), old); next }
        /^\[/ { is_base = /^\[base\]/ }
        { line[++n] = $0 }
        is_base && !base { base = n }
        is_base && /^excludepkgs[ \t]*=/ { at = n }
        END {
            if (!base) line[base = ++n] = "[base]"
            value = at ? line[at] : "excludepkgs ="
            for (i = 1; i <= count; i++)
                if (p = index(value " ", " " old[i] " "))
                    value = substr(value, 1, p - 1) substr(value, p + length(old[i]) + 1)
            if (new != "") value = mark " " new "\n" value " " new
            # An empty list would clear that of dnf.conf.
            is_empty = value ~ /^excludepkgs[ \t]*=[ \t]*$/ && !(at && line[at + 1] ~ /^[ \t]+[^ \t]/)
            for (i = 1; i <= n; i++) {
                if (i != at) print line[i]
                if (i == (at ? at : base) && !is_empty) print value
            }
        }'
}

# plan_dnf PATTERNS_OF_SERVICE PATTERNS_OF_CLUSTER
plan_dnf() {
    plan_file "$dnf_file" "$(stat --format=%a "$dnf_file" 2>/dev/null || echo 644)" "$(
        { [ ! -e "$dnf_file" ] || cat "$dnf_file"; } | dnf_settings "$dnf_mark" "$1" | dnf_settings "$dnf_cluster_mark" "$2"
    )" "$purpose"
}

dnf_patterns() {
    echo "$spared" | sed '/./s/$/*/' | paste -sd ' '
}

plan_apt() {
    plan_file "$1" 644 "$(echo "$spared" | sed 's/.*/Unattended-Upgrade::Package-Blacklist:: "&";/')" "$purpose"
}

# plan_needrestart FILE UNIT. The units begin like their packages.
plan_needrestart() {
    [ ! -d /etc/needrestart/conf.d ] || plan_file "/etc/needrestart/conf.d/$1" 644 \
        "\$nrconf{override_rc}{qr(^($(printf '%s\n' "$spared" "$2" | plain_prefixes | paste -sd '|')))} = 0;" \
        "the upgrade of a library does not restart the services of the cluster"
}

# turn_off REASON TIMER...
turn_off() {
    reason=$1
    shift
    for timer; do
        if systemctl is-enabled "$timer" >/dev/null 2>&1; then
            change "~ unit $timer: disabled, because $reason" systemctl disable --now "$timer"
        fi
    done
}

# Version 0.4.0 has disabled these timers, but so may the administrator, and other services may still lack their lists.
note_if_off() {
    for timer; do
        ! systemctl is-enabled "$timer" >/dev/null 2>&1 || return 0
    done
    note "automatic updates are off; when each service has been applied, you can run: systemctl enable --now $1"
}

spare_from_apt() {
    plan_apt "/etc/apt/apt.conf.d/52ocf-aws-$name"
    if [ "$(apt-config shell reboots Unattended-Upgrade::Automatic-Reboot/b)" = "reboots='true'" ]; then
        turn_off "it reboots the node" apt-daily-upgrade.timer
    elif command -v unattended-upgrade >/dev/null; then
        note_if_off apt-daily-upgrade.timer
    fi
}

spare_from_dnf() {
    grep -qsxF "$dnf_mark $(dnf_patterns)" "$dnf_file" || plan_dnf "$(dnf_patterns)" ''
    timers=dnf-automatic-install.timer
    # Without this setting, the general timer of dnf only downloads and notifies.
    if grep -Eiqs '^apply_updates[[:space:]]*=[[:space:]]*(yes|true|on|1)' "$dnf_file"; then
        timers="$timers dnf-automatic.timer dnf5-automatic.timer"
    fi
    # shellcheck disable=SC2086 # a list of words
    if grep -Eqs '^reboot[[:space:]]*=[[:space:]]*when-' "$dnf_file"; then
        turn_off "it reboots the node" $timers
    else
        note_if_off $timers
    fi
}

if is_removing; then
    plan_deletion "/etc/apt/apt.conf.d/52ocf-aws-$name" "/etc/needrestart/conf.d/ocf-aws-$name.conf"
    if has_other_services; then
        purpose="automatic updates still skip the packages of the cluster, which has other resources"
        spared=$(echo "$cluster_packages" | tr , '\n' | plain_prefixes)
        [ ! -d /etc/apt/apt.conf.d ] || plan_apt "$apt_cluster_file"
        plan_needrestart ocf-aws.conf ''
    else
        purpose="automatic updates no longer skip packages for $name" spared=''
        plan_deletion "$apt_cluster_file" /etc/needrestart/conf.d/ocf-aws.conf
    fi
    ! grep -qsF -e "$dnf_mark" -e "$dnf_cluster_mark" "$dnf_file" || plan_dnf '' "$(dnf_patterns)"
else
    purpose="automatic updates skip the packages of the cluster and of $name"
    spared=$({
        echo "$cluster_packages $packages" | tr ', ' '[\n*]'
        [ -z "$service_unit" ] || package_of_unit "$service_unit"
    } | plain_prefixes)
    [ ! -d /etc/apt/apt.conf.d ] || spare_from_apt
    if [ -e "$dnf_file" ] || [ -e /usr/share/dnf5/dnf5-plugins/automatic.conf ]; then spare_from_dnf; fi
    # The updaters of SUSE skip only packages with a lock, which would also hold back patching by hand.
    turn_off "it reboots the node" os-update.timer transactional-update.timer
    for job in /etc/cron.*/opensuse.org-online_update; do
        [ ! -L "$job" ] || change "- $job: the online update of YaST cannot skip the cluster; patch by hand" rm "$job"
    done
    plan_needrestart "ocf-aws-$name.conf" "$service_unit"
fi
