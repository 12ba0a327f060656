# SPDX-License-Identifier: GPL-2.0-or-later
# A mark is a tag LABEL:SERVICE:WHAT, which says that a service uses something that aws.sh has made. A route has no
# tags, so its table has the mark. The nodes' interfaces have the marks for objects outside EC2.
# EC2 allows an interface 50 tags, so the value of the mark "node" carries the service's other marks as ;WHAT=VALUE.
# A mark that does not fit there has a tag of its own, and keeps it. Objects name a mark as SERVICE:WHAT.
#   marks   RESOURCE WHAT LABEL:SERVICE VALUE REGION
#   claims  WHAT LABEL:SERVICE        by the services of this script, which may have no mark yet

read_marks() {
    once marks "$at" || return 0
    fetch "Tags[].['tags', '$at', ResourceId, Key, Value]" ec2 describe-tags --filters 'Name=key,Values=ocf-aws-*'
    rows tags "$at" | awk '$2 !~ /^sgr-/ && match($3, /^[^:]+:[^:]+:/) {
        what = substr($3, RLENGTH + 1); user = substr($3, 1, RLENGTH - 1)
        n = what == "node" ? split($4, packed, ";") : 0
        print $2, what, user, (n ? packed[1] : $4), $1
        for (i = 2; i <= n; i++) if (split(packed[i], pair, "=") == 2) print $2, pair[1], user, pair[2], $1
    }' >>"$work/marks"
}

# our_marks RESOURCE WHAT: print the rows of the services in $us.
our_marks() { rows marks "$@" | awk -v us=" $us " 'index(us, " " $3 " ")'; }
has_mark() { [ -n "$(our_marks "$@")" ]; }

# Turn rows of marks into present objects.
as_present() { awk '{ sub(/^[^:]*:/, "", $3); print "mark", $5, $3 ":" $2, $1, $4, "ours" }'; }

find_marks() { our_marks | as_present >>"$work/present"; }

# pack_marks TABLE: turn the marks of interfaces into tags. The table has the tags that exist. Of two values, the last counts.
pack_marks() {
    awk '$4 ~ /^eni-/ { row[$3 " " $4] = $1 " " $2 " " $3 " " $4 " " $5 } END { for (key in row) print row[key] }' | sort | TAGS=$work/$1 awk '
        BEGIN { while ((getline <ENVIRON["TAGS"]) > 0) exists[$3, $4] }
        { row[NR] = $0; if ($3 ~ /^[^:]*:node$/) value[$3, $4] = $5 }
        END {
            for (i = 1; i <= NR; i++) {
                $0 = row[i]; colon = index($3, ":"); node = substr($3, 1, colon) "node"; entry = ";" substr($3, colon + 1) "=" $5
                if ($3 == node) nodes[++n] = $0
                else if ((node, $4) in value && !(($3, $4) in exists) && ($3 $5) !~ "[^-A-Za-z0-9_.:/+]" && length(value[node, $4] entry) <= 256)
                    value[node, $4] = value[node, $4] entry
                else if ($3 ~ /^[^:]*:region:/) regions = regions $0 "\n"
                else others = others $0 "\n"
            }
            # The first two kinds lead to the others, so they are added first and dropped last.
            for (i = 1; i <= n; i++) { $0 = nodes[i]; $5 = value[$3, $4]; print }
            printf "%s%s", regions, others
        }'
}

# Print the rows of the difference for the tags of interfaces. A tag keeps its marks until they are revoked.
tag_differences() {
    rows tags | awk -v us=" $us " '$2 ~ /^eni-/ && match($3, /^[^:]+:[^:]+:/) && index(us, " " substr($3, 1, RLENGTH - 1) " ") {
        print "mark", $1, substr($3, index($3, ":") + 1), $2, $4 }' >"$work/tags_now"
    { rows present mark && rows wanted mark; } | pack_marks tags_now >"$work/tags_added"
    rows wanted mark | pack_marks tags_added >"$work/tags_revoked"
    (cd "$work" && awk '{ key = $3 " " $4 }
        FILENAME == "tags_now" { now[key] = $5 "" }
        FILENAME == "tags_revoked" { revoked[key] = $5 "" }
        FILENAME == "tags_added" {
            if (!(key in now)) print "additions", $0, "+"; else if (now[key] != $5) print "additions", $0, "~"
            if (!(key in revoked)) print "surplus", $0, "-"; else if (revoked[key] != $5) print "surplus", $1, $2, key, revoked[key], "~"
        }' tags_now tags_revoked tags_added)
}

check_tag_quotas() {
    for resource in $(pick 5 changes additions mark); do
        now=$(pick 2 tag_counts "$resource")$(first 5 tables "$resource")
        total=$((${now:-0} + $(rows changes additions mark _ _ "$resource" _ + | count)))
        [ "$total" -le 50 ] || [ "$total" = "$now" ] || refuse "$resource would have $total tags, and EC2 allows 50; delete some of your own, or have fewer services"
    done
}

# other_users RESOURCE WHAT
other_users() { { pick 3 marks "$1" "$2" && pick 2 claims "$2"; } | awk -v us=" $us " '!index(us, " " $0 " ") && !seen[$0]++' | joined ' '; }

# claim WHAT: the later services of this script see the service as a user.
claim() { put claims "$1" "$us"; }

# rivals RESOURCE WHAT: print the other users, except the same service in the other cluster of a ticket.
rivals() {
    for user in $(other_users "$@"); do [ -n "$ticket" ] && [ "${user#*:}" = "$name" ] || echo "$user"; done | joined ' '
}

# owner_by_mark RESOURCE WHAT OWNER: print the owner of an object, which is OWNER if it has no mark.
owner_by_mark() {
    pick 3 marks "$1" "$2" | awk -v all=" $all_of_us " -v owner="$3" '!index(all, " " $0 " ") { shared = 1 } END { print (shared ? "kept" : NR ? "ours" : owner) }'
}

# needs_mark RESOURCE WHAT KIND PLACE ITEM: an object that somebody else has made gets no mark, unless it is adopted.
needs_mark() { has marks "$1" "$2" || ! has present "$3" _ "$4" "$5" || has present "$3" _ "$4" "$5" _ ours; }

# want_mark WHAT RESOURCE [VALUE]
want_mark() { want mark "$name:$1" "$2" "${3-}"; }

# remember WHAT [VALUE]: each node gets the mark, so that it outlives the replacement of one.
remember() {
    rows nodes | while read -r _ at _ _ eni _; do want_mark "$1" "$eni" "${2-}"; done
}

# recall PREFIX: print the rest of each WHAT that begins with PREFIX:.
recall() { our_marks | awk '!seen[$2]++ { print $2 }' | sed -n "s/^$1://p"; }

show_mark() { for item in $items; do echo "tag $item $label:$place"; done; }

# shellcheck disable=SC2086 # a list
add_mark() {
    change ec2 create-tags --resources $items --tags "[{\"Key\":\"$label:$place\",\"Value\":\"$(printf '%s\n' "$value" | sed 's/["\\]/\\&/g')\"}]"
}

# shellcheck disable=SC2086 # a list
drop_mark() { if [ "$sign" = '~' ]; then add_mark; else change ec2 delete-tags --resources $items --tags "Key=$label:$place"; fi; }
