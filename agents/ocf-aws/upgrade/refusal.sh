#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The package manager runs this before it changes a file. It fails if the new package lacks a file of the installed
# one that the cluster still uses: the next monitor would fail, then the stop, and the node would be fenced.
# write-preinst puts the functions installed and shipped before it. No program of the new package exists yet.

TRUE="contains(' true on yes y 1 ', concat(' ', translate(@value, 'TRUEONYS', 'trueonys'), ' '))"
META='ancestor-or-self::*/meta_attributes[not(rule)]/nvpair'
# Pacemaker goes on monitoring a resource that is only unmanaged, and acts on those failures later.
IS_IDLE="${META}[@name='maintenance'][$TRUE] or (${META}[@name='is-managed'][not($TRUE)] and
    not(@template or operations/op[@name='monitor'][not(@enabled='false')]))"
# PAF stays installed, but the programs that have guarded its promotions are gone. See IS_PAF in verdict/outdated.c.
IS_PAF="@id='db' and @type='pgsqlms' and (*/*[@value='/srv/postgresql-bin'] or
    ancestor::configuration/constraints/*[@id=concat('demote-then-no-', @then)])"
# Its agent stays for the mirror of a disk, and has run a program that moves to ocf-aws-postgresql.
IS_COPY="@id='db-copy' and @type='remote-copy' and not(*/*[@name='mirror'])"
NO_MATCH=105

root=${DPKG_ROOT-}
saved=$root/var/lib/pacemaker/cib/cib.xml
# A further package that the conversion needs.
also=''

# say ENGLISH JAPANESE
say() {
    case ${LC_ALL:-${LC_MESSAGES:-${LANG-}}} in ja*) echo "$2" ;; *) echo "$1" ;; esac >&2
}

refuse() {
    say "No file was changed. To upgrade while the services run:
  1. With the cluster started on all nodes, run: crm_attribute --name maintenance-mode --update true
  2. Install ocf-aws${also:+ and $also} on all nodes.
  3. Run on each node: ocf-aws upgrade
  4. Unless that has ended maintenance mode, run: crm_attribute --name maintenance-mode --delete" "ファイルは変更していません。サービスを止めずにアップグレードする手順:
  1. 全ノードでクラスターを起動した状態で実行します: crm_attribute --name maintenance-mode --update true
  2. 全ノードに ocf-aws ${also:+と $also }をインストールします。
  3. 各ノードで実行します: ocf-aws upgrade
  4. メンテナンスモードが終了していなければ実行します: crm_attribute --name maintenance-mode --delete"
    exit 1
}

cannot_tell() {
    say "ocf-aws: cannot tell whether the cluster uses a file that this package removes, because $1 has failed." \
        "ocf-aws: $1 が失敗したため、このパッケージが削除するファイルをクラスターが使っているか確認できません。"
    refuse
}

# Sets $found to the elements at an XPath below the configuration.
query() {
    found=$(CIB_file=$work/cib cibadmin --query --xpath "/cib/configuration/$1" 2>/dev/null) ||
        [ $? = "$NO_MATCH" ] || cannot_tell cibadmin
}

# attribute ELEMENTS NAME: print an attribute of these elements of $found.
attribute() {
    printf '%s\n' "$found" | sed -n -E "s/^ *<($1)( [^>]*)? $2=\"([^\"]*)\".*/\\3/p"
}

# Print the agent of the resource in $found, the paths in its settings, and the targets of the links at these paths.
used_paths() {
    type=$(attribute 'primitive|template' type) provider=$(attribute 'primitive|template' provider)
    if [ -n "$provider" ]; then echo "/usr/lib/ocf/resource.d/$provider/$type"; else echo "/usr/sbin/$type"; fi
    {
        printf '%s\n' "$found"
        [ "$type" != drbd ] || cat "$root"/etc/drbd.d/* 2>/dev/null
    } | tr -s " \t\"';&|=<>()" '[\n*]' | grep '^/.' | sort -u | while read -r path; do
        echo "$path"
        timeout 5 find "$path" -maxdepth 1 -type l -exec readlink -f {} + 2>/dev/null || true
    done
}

# dpkg gives a word, and rpm the number of versions after the installation. ocf-aws-postgresql has this script too,
# because its first installation takes a program over from an earlier ocf-aws.
case ${1-} in
upgrade | [2-9]) ;;
install | 1) [ -e "$root/usr/libexec/ocf-aws/postgresql" ] || exit 0 ;;
*) exit 0 ;;
esac
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A node whose cluster is stopped will start with the saved configuration.
if [ -n "$root" ] || ! timeout 60 cibadmin --query >"$work/cib" 2>/dev/null; then
    [ -e "$saved" ] || exit 0
    cp "$saved" "$work/cib"
fi
shipped >"$work/shipped"
is_listed=yes
installed >"$work/installed" || is_listed=no
grep -vxFf "$work/shipped" "$work/installed" | grep -vE '^/usr/(share/(doc|man|licenses)|lib/\.build-id)(/|$)|^/\.$' \
    >"$work/removed" || [ "$is_listed" = no ] || grep -q pgsqlms "$work/cib" || exit 0

query "crm_config/*[not(rule)]/nvpair[@name='maintenance-mode'][$TRUE]"
[ -z "$found" ] || exit 0
[ "$is_listed" = yes ] || cannot_tell dpkg/rpm
# cibadmin also reads the beginning of a damaged file.
query constraints
[ -n "$found" ] || cannot_tell cibadmin

is_used=no
query "*//*[self::primitive[not($IS_IDLE)] or self::alert]"
for id in $(attribute 'primitive|alert' id); do
    query "*//*[self::primitive or self::alert or self::template][@id='$id' or @id=//primitive[@id='$id']/@template]"
    for path in $(used_paths | sort -u | grep -xFf "$work/removed"); do
        say "ocf-aws: this package removes $path, which $id still uses." \
            "ocf-aws: このパッケージは $path を削除しますが、$id がまだ使っています。"
        is_used=yes
        case $id:$(attribute 'primitive|template' type) in db-alert:* | *:pgsql | *:pgsqlms) also=ocf-aws-postgresql ;; esac
    done
done
query "resources//primitive[$IS_PAF or $IS_COPY][not($IS_IDLE)]"
for id in $(attribute primitive id); do
    say "ocf-aws: this package replaces the agent that $id still uses." \
        "ocf-aws: このパッケージは、$id がまだ使っているエージェントを置き換えます。"
    is_used=yes also=ocf-aws-postgresql
done
[ "$is_used" = no ] || refuse
