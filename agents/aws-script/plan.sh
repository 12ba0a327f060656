# SPDX-License-Identifier: GPL-2.0-or-later
# The plan is the difference between two tables of objects:
#   wanted   KIND REGION PLACE ITEM VALUE
#   present  KIND REGION PLACE ITEM VALUE OWNER
# OWNER is "ours" if only the services of this script use the object, and "kept" if it must stay. Any other OWNER is
# the word by which --adopt makes the object ours. Two more tables say which service has declared an object:
#   wanted_by, found_by  KIND PLACE ITEM SERVICE
# shellcheck disable=SC2030,SC2031 # subshells keep variables local
# Each kind has the functions show_KIND, add_KIND, drop_KIND and terraform_KIND, which read $at, $place, $items and $value.

# Objects are added in this order, and dropped in reverse. IAM is first, because administrators most often lack its
# permissions. A mark precedes its object, and routes come when the nodes may move them.
kinds='role profile membership grant association mark group closure rule attachment forwarding check target route record'
# One call changes all items of a place.
batched='grant mark rule attachment target'

# These tables differ between the services. All others are common.
own_tables='named_gateways routed_tables zones namesakes elastic balancer_addresses topic_keys'

# as_service SERVICE COMMAND...: run a command with the variables of one service. Outside of it, $about is empty,
# $name and $us list all services, and only the variables of describe_cluster are valid.
as_service() (
    describe "$1"
    shift
    about=$name us=$label:$name at=$region
    # shellcheck disable=SC2046 # a list
    (cd "$work" && ln -sf $(for table in $own_tables; do echo "of.$name/$table"; done) .)
    "$@"
)

each_service() { for each in $services; do as_service "$each" "$@"; done; }

# values_of VARIABLE: print the different values that the services have.
values_of() (
    for each in $services; do
        describe "$each"
        eval "printf '%s\n' \"\$$1\""
    done | awk 'NF && !seen[$0]++'
)

# want KIND PLACE ITEM [VALUE]
want() {
    put wanted "$1" "$at" "$2" "$3" "${4:--}"
    [ -z "$about" ] || put wanted_by "$1" "$2" "$3" "$about"
}

# have KIND PLACE ITEM VALUE OWNER
have() {
    if is_adopted "$5"; then put present "$1" "$at" "$2" "$3" "$4" ours; else put present "$1" "$at" "$2" "$3" "$4" "$5"; fi
    [ -z "$about" ] || put found_by "$1" "$2" "$3" "$about"
}

is_adopted() { among "$1" "$adopted"; }
refuse() { put refusals "${about:--}" "$*"; }
note() { put notes "${about:--}" "$*"; }

# show_messages TABLE PREFIX: print each text once. If there are several services, name those that it is about.
show_messages() {
    rows "$1" | awk -v prefix="$2" -v services="$services" '
        { text = substr($0, length($1) + 2); if (!(text in about)) order[++n] = text }
        { about[text] = about[text] ($1 == "-" || $1 == services ? "" : ", " $1) }
        END { for (i = 1; i <= n; i++) print prefix (about[order[i]] == "" ? "" : substr(about[order[i]], 3) ": ") order[i] }'
}

# ask ACCOUNT TEXT: only another account can do this.
ask() { put requests "$@"; }

# Turn objects into steps, in the order of their kinds: KIND REGION PLACE VALUE SIGN ITEM...
as_steps() {
    awk -v kinds="$kinds" -v batched=" $batched " '
        { head = $1 " " $2 " " $3 " " $5 " " (NF > 5 ? $6 : "+"); key = index(batched, " " $1 " ") ? head : head " " $4 }
        !(key in step) { order[++n] = key; kind[n] = $1; step[key] = head }
        { step[key] = step[key] " " $4 }
        END { m = split(kinds, each); for (k = 1; k <= m; k++) for (i = 1; i <= n; i++) if (kind[i] == each[k]) print step[order[i]] }'
}

# Write the steps to the tables additions, surplus (ours, and not wanted) and untagged (perhaps ours, and not wanted).
compare() {
    { rows wanted && rows present; } | awk '
        { key = $1 " " $2 " " $3 " " $4; if (!(key in wanted) && !(key in present)) order[++n] = key }
        NF == 5 { wanted[key] = $5 "" }
        NF == 6 { present[key] = $5 ""; owner[key] = $6 }
        END {
            for (i = 1; i <= n; i++) {
                key = order[i]
                if (!(key in present)) print "additions", key, wanted[key], "+"
                else if (key in wanted) { if (wanted[key] != present[key]) print "additions", key, wanted[key], "~" }
                else if (owner[key] == "ours") print "surplus", key, present[key], "-"
                else if (owner[key] != "kept") print "untagged", key, present[key], owner[key]
            }
        }' >"$work/difference"
    { tag_differences && rows difference | sed '/^[a-z]* mark [^ ]* [^ ]* eni-/d'; } >"$work/changes"
    for table in additions untagged; do rows changes "$table" | cut -d ' ' -f 2- | as_steps >"$work/$table"; done
    rows changes surplus | cut -d ' ' -f 2- | as_steps | sed '1!G;h;$!d' >"$work/surplus"
}

# each_step TABLE COMMAND...
each_step() {
    steps=$work/$1
    shift
    while read -r kind at place value sign items; do "$@"; done <"$steps"
}

list_step() { [ "$kind$verbose" = mark ] || "show_$kind" | sed "s/^/$1 /"; }

# plan_step add|drop: a step can make notes, so it runs even if its calls are not shown.
plan_step() {
    list_step "$sign"
    if [ -n "$verbose" ]; then "$1_$kind"; else "$1_$kind" >/dev/null; fi
}

apply_step() { "$1_$kind"; }

# change SERVICE COMMAND...: print a call for the plan, or make it. Its output goes to $work/answer.
change() {
    if [ -n "$applying" ]; then
        echo "  $1 $2"
        insist "$@"
        return 0
    fi
    printf '      aws'
    [ "$at" = "$region" ] || set -- "$@" --region "$at"
    for word in "$@"; do
        case $word in
        *\'*) printf " '%s'" "$(printf '%s\n' "$word" | sed "s/'/'\\\\''/g")" ;;
        *[!A-Za-z0-9_./:=,-]*) printf " '%s'" "$word" ;;
        *) printf ' %s' "$word" ;;
        esac
    done
    echo
}

# Call AWS, and retry for two minutes while an earlier change has not propagated.
insist() {
    case $2 in
    associate-iam-instance-profile) early='InvalidParameterValue|IncorrectInstanceState' ;;
    delete-* | remove-*) early='DependencyViolation|DeleteConflict' ;;
    *) early='InvalidGroup.NotFound|InvalidSecurityGroupI[Dd].NotFound|NoSuchEntity' ;;
    esac
    tries=0
    until call "$@" >"$work/answer"; do
        if [ "$2" = create-role ] && error_is AccessDenied; then
            fail "you may not create the role, and nothing was changed; set permissions-boundary or role in the file: $(last_error)"
        fi
        if ! error_is "$early" || [ $((tries += 1)) -gt 40 ]; then
            fail "$1 $2 failed; remove the cause, and run this again to finish: $(last_error)"
        fi
        sleep 3
    done
}

# check_quota CODE DEFAULT NOW ADDED WHAT REMEDY: a quota of Amazon VPC.
check_quota() (
    if [ "$4" = 0 ] || [ $(($3 + $4)) -le "$2" ] || is_adopted "$1"; then exit 0; fi
    if limit=$(export AWS_MAX_ATTEMPTS=2 && look service-quotas get-service-quota --service-code vpc --quota-code "$1" --query Quota.Value); then
        [ $(($3 + $4)) -le "${limit%.*}" ] || refuse "$(($3 + $4)) $5 exceed the quota of ${limit%.*}; raise $1, or $6"
    elif [ "$3" -gt "$2" ]; then
        note "The quota $1 could not be read. It must allow $(($3 + $4)) $5."
    else
        refuse "$(($3 + $4)) $5 exceed the usual quota of $2, and yours cannot be read; $6. If yours is higher: --adopt $1"
    fi
)
