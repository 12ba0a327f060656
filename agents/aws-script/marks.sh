# SPDX-License-Identifier: GPL-2.0-or-later
# A mark is a tag LABEL:SERVICE:WHAT, which says that a service uses something that aws.sh has made. A route has no
# tags, so its table has the mark. The nodes' interfaces have the marks for objects outside EC2.
#   marks  RESOURCE WHAT LABEL:SERVICE VALUE REGION

read_marks() {
    once marks "$at" || return 0
    fetch "Tags[].['tags', '$at', ResourceId, Key, Value]" ec2 describe-tags --filters 'Name=key,Values=ocf-aws-*'
    rows tags "$at" | awk '$2 !~ /^sgr-/ && match($3, /^[^:]+:[^:]+:/) {
        print $2, substr($3, RLENGTH + 1), substr($3, 1, RLENGTH - 1), $4, $1 }' >>"$work/marks"
}

find_marks() (
    # The first two kinds lead to the others, so they are dropped last.
    for pattern in '^node$' '^region:' .; do
        rows marks _ _ "$us" | awk -v pattern="$pattern" '$2 ~ pattern { print "mark", $5, $2, $1, $4, "ours" }' >>"$work/present"
    done
)

# other_users RESOURCE WHAT
other_users() { pick 3 marks "$1" "$2" | awk -v us="$us" '$0 != us' | joined ' '; }

# rivals RESOURCE WHAT: print the other users, except the same service in the other cluster of a ticket.
rivals() {
    for user in $(other_users "$@"); do [ -n "$ticket" ] && [ "${user#*:}" = "$name" ] || echo "$user"; done | joined ' '
}

# owner_by_mark RESOURCE WHAT OWNER: print the owner of an object, which is OWNER if it has no mark.
owner_by_mark() {
    case $(pick 3 marks "$1" "$2") in '') echo "$3" ;; "$us") echo ours ;; *) echo kept ;; esac
}

# needs_mark RESOURCE WHAT KIND PLACE ITEM: an object that somebody else has made gets no mark, unless it is adopted.
needs_mark() { has marks "$1" "$2" || ! has present "$3" _ "$4" "$5" || has present "$3" _ "$4" "$5" _ ours; }

# remember WHAT [VALUE]: each node gets the mark, so that it outlives the replacement of one.
remember() {
    rows nodes | while read -r _ at _ _ eni _; do want mark "$1" "$eni" "${2-}"; done
}

# recall PREFIX: print the rest of each WHAT that begins with PREFIX:.
recall() { pick 2 marks _ _ "$us" | sed -n "s/^$1://p"; }

show_mark() { for item in $items; do echo "tag $item $us:$place"; done; }

# shellcheck disable=SC2086 # a list
add_mark() {
    change ec2 create-tags --resources $items --tags "[{\"Key\":\"$us:$place\",\"Value\":\"$(printf '%s\n' "$value" | sed 's/["\\]/\\&/g')\"}]"
}

# shellcheck disable=SC2086 # a list
drop_mark() { change ec2 delete-tags --resources $items --tags "Key=$us:$place"; }
