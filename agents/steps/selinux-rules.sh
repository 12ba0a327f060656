# SPDX-License-Identifier: GPL-2.0-or-later
has_selinux() {
    command -v selinuxenabled >/dev/null && selinuxenabled
}

# Both the policy and a rule of the operator for the same files take precedence.
if has_selinux; then
    need semanage 'the package policycoreutils-python-utils'
    own_rules=$(semanage fcontext --list --locallist --noheading)
    for entry in $labels; do
        type=${entry%%=*} path=${entry#*=}
        files="$(echo "$path" | sed 's/[.+]/\\&/g')(/.*)?"
        context=$(matchpathcon -n "$path")
        case $context in *":$type:"*) continue ;; esac
        printf '%s\n' "$own_rules" | cut -d ' ' -f 1 | grep -qxF "$files" ||
            change "+ SELinux rule: $type for $path" semanage fcontext --add --type "$type" "$files"
    done
fi
