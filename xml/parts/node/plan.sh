# SPDX-License-Identifier: GPL-2.0-or-later
# The steps below only look. They refuse with `fail`, and name each change with `change`. The last step
# calls `apply_plan`, which shows the changes and then makes them.
plan_lines='' plan_commands='' dry_run='' removing=''

fail() {
    printf '%s\n' "${0##*/}: $*" >&2
    exit 1
}

note() {
    printf '%s\n' "note: $*"
}

# take_option WORD: succeed for an option that all scripts have.
take_option() {
    case $1 in
    --dry-run) dry_run=yes ;;
    --remove) removing=yes ;;
    *) return 1 ;;
    esac
}

is_removing() {
    [ -n "$removing" ]
}

# quote TEXT: print it as one word for the shell.
quote() {
    printf '%s\n' "$1" | sed "s/'/'\\\\''/g; 1s/^/'/; \$s/\$/'/"
}

# queue COMMAND [ARGUMENT...]: add a command that belongs to the changes around it, such as a wait.
queue() {
    for plan_word; do
        plan_commands="$plan_commands $(quote "$plan_word")"
    done
    plan_commands="$plan_commands
"
}

# change LINE [COMMAND [ARGUMENT...]]: add a change. LINE begins with "+ ", "~ " or "- ". A subshell, such as a
# part of a pipeline, cannot add one.
change() {
    plan_lines="$plan_lines$1
"
    shift
    queue "$@"
}

has_changes() {
    [ -n "$plan_lines" ]
}

# The first command that fails ends the script, so do not call this within a condition.
apply_plan() {
    if has_changes; then printf %s "$plan_lines"; else echo "nothing to change"; fi
    if [ -n "$dry_run" ]; then
        echo "this was a dry run; nothing was changed"
        exit 0
    fi
    ! has_changes || eval "$plan_commands"
}
