# SPDX-License-Identifier: GPL-2.0-or-later
# A step only looks. It refuses with `fail`, and names each change with `change`. At the end, `apply_plan`
# prints the changes, or makes them.
plan_lines='' plan_commands=''

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

note() {
    ! is_looking || printf '%s\n' "note: $*"
}

is_looking() {
    [ -n "$looking" ]
}

is_removing() {
    [ -n "$removing" ]
}

is_prepared() {
    [ -n "$prepared" ]
}

is_configured() {
    [ -n "$configured" ]
}

# is_changing KEY
is_changing() {
    case " $changed " in *" $1 "*) ;; *) return 1 ;; esac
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
    is_looking || grep -qxF -e "${1#? }" confirmed ||
        fail "$node has changed since the plan, which lacks: $1
  Nothing more is changed; run the command again."
    plan_lines="$plan_lines$1
"
    is_looking || queue printf '%s\n' "$1"
    shift
    is_looking || queue "$@"
}

has_changes() {
    [ -n "$plan_lines" ]
}

# The first command that fails ends the script, so do not call this within a condition.
apply_plan() {
    if is_looking; then printf %s "$plan_lines"; else eval "$plan_commands"; fi
}
