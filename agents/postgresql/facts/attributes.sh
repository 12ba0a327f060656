# SPDX-License-Identifier: GPL-2.0-or-later
# --- node attributes --------------------------------------------------------------------------------

# Prints the nodes that have an attribute, each with the value. If no node has it, attrd_updater returns 78, or
# 105 before Pacemaker 2.1.5. It has no XML in 2.1.2, and its text is alike in all versions for values without quotes.
values() {
    _lines=$(attrd_updater --query --all --name "$1" 2>&1) ||
        case $? in 78 | 105) ;; *) fail "The attribute $1 cannot be read: $_lines" ;; esac
    printf '%s\n' "$_lines" | sed -n 's/^name="[^"]*" host="\([^"]*\)" value="\(..*\)"$/\1 \2/p'
}

# Prints the value of a node in the output of values(). Pacemaker ignores the case of a node's name, and shows
# it as it was first written: by the agent pgsql, in lower case.
value_in() {
    printf '%s\n' "$1" | LC_ALL=C awk -v node="$2" 'tolower($1) == tolower(node) && sub(/^[^ ]* /, "")'
}

value() {
    _values=$(values "$1") || exit
    value_in "$_values" "$2"
}

# publish NAME NODES VALUE: sets an attribute that stays out of the CIB, and waits until it has reached the
# cluster.
publish() {
    for _node in $2; do
        attrd_updater --private --name "$1" --node "$_node" --update "$3"
    done
    for _attempt in $(seq 100); do
        _published=$(values "$1") || _published=''
        _missing=''
        for _node in $2; do
            [ "$(value_in "$_published" "$_node")" = "$3" ] || _missing=$_node
        done
        [ -n "$_missing" ] || return 0
        sleep 0.1
    done
    fail "The cluster has not accepted the attribute $1 of $_missing"
}

withdraw() {
    _value=$(value "$1" "$2") || exit
    [ -z "$_value" ] || attrd_updater --name "$1" --node "$2" --delete
}
