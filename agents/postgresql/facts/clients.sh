# SPDX-License-Identifier: GPL-2.0-or-later
# --- where AWS leads the clients of two regions ---------------------------------------------------
# The agents' end of this is common/ocf/region_guard.h.

# The XPath of the resources that lead clients to this region.
ways="//primitive[@type='transit-gateway-vip' or @type='route53-record'][@id=//rsc_colocation[@with-rsc='db-clone']/@rsc]"

way_names() {
    _primitives=$(find_in_cib "$ways") || exit
    echo "$_primitives" | sed -n 's/.*<primitive.* id="\([^"]*\)".*/\1/p'
}

# Has the agents of these resources run may-serve before they write.
guard_ways() {
    _names=$(way_names) || exit
    for resource in $_names; do
        [ ! -L "$guards/$resource" ] || continue
        install -d -m 755 "$guards"
        ln -s "$libexec/postgresql" "$guards/$resource"
    done
}

# Their failures never expire. Only without the ticket can they be forgotten without taking the clients back.
forget_redirection() {
    _names=$(way_names) || exit
    for resource in $_names db; do
        crm_resource --resource "$resource" --cleanup >/dev/null
    done
}

# Prints "RESOURCE/PLACE here" or "RESOURCE/PLACE elsewhere" for each region and hosted zone that answers.
# With a shorter timeout, crm_resource may kill an agent that has waited for a silent region while it prints.
locate_clients() {
    _names=$(way_names) || exit
    for resource in $_names; do
        env -i PATH="$PATH" OCF_AWS_LOCATE=1 OCF_CHECK_LEVEL=10 crm_resource --validate --timeout=11s --resource "$resource" 2>&1 |
            awk -v resource="$resource" -v here=" here $(own_address) $(other_addresses) " -v elsewhere=" elsewhere $remote " '
                sub(/.*ocf-aws-location: /, "") {
                    if (index(here, " " $2 " ")) print resource "/" $1, "here"
                    if (index(elsewhere, " " $2 " ")) print resource "/" $1, "elsewhere"
                }'
    done
}

# Prints the places of locate_clients() with a location, each after the epoch.
places_that_lead() {
    _located=$(locate_clients) || exit
    echo "$_located" | sed -n "s/\(.*\) $1\$/$(ticket_epoch) \1/p"
}

reached_places() {
    [ ! -e "$reached" ] || as_postgres sed -n "/^$(ticket_epoch) /p" "$reached"
}

# AWS changes soon after a grant, or when a lost region returns, so the pauses grow to ten minutes.
record_reached() {
    now=$(date +%s)
    pause_s=$(((now - $(ticket_epoch)) / 4))
    [ ! -e "$reached" ] || [ $((now - $(stat -c %Y "$reached"))) -ge $((pause_s < 600 ? pause_s : 600)) ] || return 0
    places=$(reached_places && places_that_lead here)
    replace_file "$reached" "$(echo "$places" | awk -v now="$(date +%s)" 'NF && !known[$2]++ { print $1, $2, $3 ? $3 : now }')"
}

# Prints "yes" if a monitor has found that the clients are led elsewhere, and otherwise "unknown".
clients_left_by_monitor() {
    _losses=$(find_in_cib "//lrm_resource[@id=${ways}[.//op/@on-fail='stop']/@id]/*[@interval!=0][@op-status=0][@rc-code=7]") || exit
    if [ -n "$_losses" ]; then echo yes; else echo unknown; fi
}

# The same, and asks AWS. A place that never led here under this grant says nothing: it is still to be written.
clients_left_now() {
    _reached=$(reached_places) || exit
    # For OCF_READ_LAG_MS after a write, a read may still show the former target.
    _reached=$(echo "$_reached" | awk -v now="$(date +%s)" 'NF && now - $3 > 20 { print $1, $2 }')
    if [ -n "$_reached" ] && places_that_lead elsewhere | grep -qxF "$_reached"; then
        echo yes
    else
        clients_left_by_monitor
    fi
}
