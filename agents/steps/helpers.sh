# SPDX-License-Identifier: GPL-2.0-or-later
# need PROGRAM PACKAGE
need() {
    command -v "$1" >/dev/null || fail "$1 is missing on $node; install $2, and run this again"
}

need_user() {
    id -- "$1" >/dev/null || fail "$node has no user $1; create it, with the same number on all nodes"
}

runs_here() {
    is_configured || return 1
    located=$(crm_resource --resource "$1" --locate --quiet 2>/dev/null) || fail "the cluster does not tell where $1 runs"
    echo "$located" | grep -qxF "$node"
}

has_other_services() {
    [ -n "$other_services" ]
}

is_active_here() {
    runs_here "$anchor"
}

# write_file PATH MODE TEXT
write_file() {
    (umask 022 && mkdir -p "${1%/*}")
    rm -f "$1.new"
    (umask 077 && printf '%s\n' "$3" >"$1.new")
    chmod "$2" "$1.new"
    sync "$1.new"
    mv -f "$1.new" "$1"
}

has_text() {
    [ -e "$1" ] && [ "$(cat "$1")" = "$2" ]
}

# plan_file PATH MODE TEXT PURPOSE [COMMAND...]: the command runs if the file changes.
plan_file() {
    ! has_text "$1" "$3" || return 0
    if [ -e "$1" ]; then sign='~'; else sign=+; fi
    change "$sign $1: $4" write_file "$1" "$2" "$3"
    shift 4
    queue "$@"
}

# plan_sysctl FILE NAME VALUE
plan_sysctl() {
    plan_file "/etc/sysctl.d/$1.conf" 644 "$2=$3" "$2=$3 at boot"
    [ "$(sysctl --values "$2")" = "$3" ] || change "~ $2=$3" sysctl --quiet "$2=$3"
}

plan_deletion() {
    for file; do
        if [ -e "$file" ] || [ -L "$file" ]; then change "- $file" rm -f "$file"; fi
    done
}

# plan_lines_of TEXT COMMAND...: add the plan that a program has printed, and the command that follows it.
plan_lines_of() {
    is_due=''
    while IFS= read -r line; do
        case $line in
        [-+~]\ *) change "$line" && is_due=yes ;;
        ?*) note "${line#note: }" ;;
        esac
    done <<END
$1
END
    shift
    [ -z "$is_due" ] || queue "$@"
}
