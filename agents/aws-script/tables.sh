# SPDX-License-Identifier: GPL-2.0-or-later
# All that the script knows is in tables: files in $work, with a row of words on each line.
# A function in ( ) has its own variables.

fail() {
    printf 'aws.sh: %s\n' "$*" | tee -a "$work/failures" >&2
    exit 1
}

# put TABLE WORD...
put() {
    put_file=$work/$1
    shift
    printf '%s\n' "$*" >>"$put_file"
}

# scan ACTION COLUMN TABLE WORD...: run an action of awk for the rows that begin with the words.
# _ matches any word, and an empty word matches none.
scan() {
    scan_action=$1
    shift
    WORDS="$*" awk -v n=$# 'BEGIN { if (split(ENVIRON["WORDS"], word) != n) exit }
        { for (i = 3; i <= n; i++) if (word[i] != "_" && word[i] "" != $(i - 2)) next; value = $(word[1]) }'"
        $scan_action" "$work/$2"
}

# pick COLUMN TABLE WORD...: print a column of the matching rows, each value once.
pick() { [ ! -s "$work/$2" ] || scan '!seen[value]++ { print value }' "$@"; }
first() { [ ! -s "$work/$2" ] || scan '{ print value; exit }' "$@"; }
rows() { pick 0 "$@"; }
has() { [ -s "$work/$1" ] && scan '{ found = 1; exit } END { exit !found }' 0 "$@"; }
count() { awk 'END { print NR }'; }
words() { printf '%s\n' "$*" | awk '{ gsub(/,/, " "); for (i = 1; i <= NF; i++) if (!seen[$i]++) print $i }'; }
joined() { awk -v between="$1" '{ printf "%s%s", (NR > 1 ? between : ""), $0 }'; }
digest() { printf '%08x' "$(echo "$*" | cksum | awk '{ print $1 }')"; }

# among WORD 'WORD ...'
among() {
    for among_word in $2; do [ "$among_word" != "$1" ] || return 0; done
    return 1
}

# value_of KEY 'KEY=VALUE ...' [DEFAULT]
value_of() {
    for pair in $2; do
        [ "${pair%%=*}" != "$1" ] || { echo "${pair#*=}" && return 0; }
    done
    echo "${3-}"
}

# Succeed at the first call with these words.
once() { ! has visited "$@" && put visited "$@"; }

# Call AWS in the region $at. An error goes to $work/error.
call() {
    AWS_REGION=$at AWS_DEFAULT_REGION=$at aws "$@" </dev/null 2>"$work/error"
}

# Like call, for a read. AWS gets each question only once before the first change, however many services ask it.
look() (
    [ -z "$applying" ] || { call "$@" && exit 0 || exit 1; }
    question=$(printf '%s ' "$at" "$@" | tr '\n' ' ')
    printf '%s\n' "$question" >>"$work/questions"
    kept=$work/reply.$(grep -nFx -e "$question" "$work/questions" | sed 's/:.*//; q')
    if [ ! -e "$kept" ]; then call "$@" >"$kept" || cp "$work/error" "$kept.error"; fi
    [ ! -e "$kept.error" ] || { cp "$kept.error" "$work/error" && exit 1; }
    cat "$kept"
)

error_is() { grep -Eq "\(($1)\)" "$work/error"; }
last_error() { awk NF "$work/error" | joined ' '; }

# try_fetch QUERY SERVICE COMMAND...: read from AWS. Each row of the answer begins with the name of its table.
# The word ^ stands for the id of the enclosing object. An empty value becomes None.
try_fetch() (
    query=$1
    shift
    look "$@" --query "$query" >"$work/answer" || exit 1
    WORK=$work awk -F '\t' 'NF > 1 {
        if ($2 == "^") $2 = parent; else parent = $2
        row = ""
        for (i = 2; i <= NF; i++) { word = $i; gsub(/ /, "%20", word); row = row (i > 2 ? " " : "") (word == "" ? "None" : word) }
        print row >>(ENVIRON["WORK"] "/" $1)
    }' "$work/answer"
)

fail_to_fetch() { fail "$2 $3 failed in $at, and nothing was changed: $(last_error)"; }
fetch() { try_fetch "$@" || fail_to_fetch "$@"; }

# fetch_with_managed QUERY ec2 COMMAND...: EC2 can hide the instances and interfaces of workloads that EKS, ECS and Lambda
# manage. An older CLI, or an endpoint, may refuse the option that shows them.
fetch_with_managed() {
    try_fetch "$@" --include-managed-resources && return 0
    grep -Eiq 'include-?managed-?resources|\(UnknownParameter\)' "$work/error" || fail_to_fetch "$@"
    fetch "$@"
}

# fetch_unless ERROR QUERY SERVICE COMMAND...: this error means that the object does not exist.
fetch_unless() {
    absent=$1
    shift
    try_fetch "$@" || error_is "$absent" || fail_to_fetch "$@"
}
