# SPDX-License-Identifier: GPL-2.0-or-later
# Both the policy and a rule of the operator for the same files take precedence.
if has_selinux; then
    own_rules=$(semanage fcontext --list --locallist --noheading)
    for entry in $labels; do
        type=${entry%%=*} path=${entry#*=}
        files="$(echo "$path" | sed 's/[.+]/\\&/g')(/.*)?"
        context=$(matchpathcon -n "$path")
        case $context in *":$type:"*) continue ;; esac
        printf '%s\n' "$own_rules" | cut -d ' ' -f 1 | grep -qxF "$files" || semanage fcontext --add --type "$type" "$files"
    done
fi
