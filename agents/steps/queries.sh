# SPDX-License-Identifier: GPL-2.0-or-later
# cib_has XPATH: whether the configuration of the cluster has an element. No answer ends the script.
cib_has() {
    # A running cluster answers "no such object" to an expression with a line break.
    cib_answer=$(cibadmin --query --xpath "/cib/configuration$(printf %s "$1" | tr '\n' ' ')" 2>&1) && return 0
    [ $? = 105 ] || fail "the configuration of the cluster cannot be read: $cib_answer"
    return 1
}

# property NAME: print a property of the cluster, or "none".
property() {
    crm_attribute --type crm_config --name "$1" --query --quiet --default=none || fail "the property $1 cannot be read"
}

# This file exists from just before the cluster gets imported data until apply has seen the service run.
unserved=/etc/ocf-aws/$name.unserved

has_started() {
    shown=$(crm_mon --output-as=xml --inactive --resource="$anchor") || fail "the cluster does not tell whether $name runs"
    echo "$shown" | grep -qE '<resource .* role="(Promoted|Master)"' ||
        ! echo "$shown" | grep '<resource ' | grep -qE ' (active="false"|failed="true"|pending=)'
}

# The user of the service may have put a link or a pipe in the place of the file.
read_record() {
    [ ! -e "$1" ] || dd if="$1" iflag=nofollow,nonblock bs=8K count=1 status=none
}

# A removal writes the identity of a replicated database to this file.
left_identity=/etc/ocf-aws/removed/identity

# identity_of DIRECTORY FORMER_PATH: a renamed directory keeps its inode and its time of birth.
identity_of() {
    printf 'data=%s\n' "$2"
    stat --dereference --format='inode=%i birth=%W' "$1"
}

# value_for KEY LIST: print the value of the item KEY=VALUE.
value_for() {
    for item in $2; do
        [ "${item%%=*}" != "$1" ] || printf '%s\n' "${item#*=}"
    done
}
