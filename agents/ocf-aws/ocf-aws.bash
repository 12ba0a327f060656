# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
# Completion of ocf-aws(1) for bash. It does not ask the cluster, which may be slow to answer.

_ocf_aws() {
    local current=$2 previous=$3 command='' argument='' words='' before='' word

    COMPREPLY=()
    # Bash splits --from=FILE into three words.
    if [[ $previous == --from || ($previous == = && ${COMP_WORDS[COMP_CWORD - 2]} == --from) ]]; then
        compopt -o default 2>/dev/null
        return 0
    fi
    for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        if [[ $word != -* && $word != = && $before != --from && $before != = ]]; then
            argument=${command:+$word}
            command=${command:-$word}
        fi
        before=$word
    done
    case $command:$current in
    status:-*) words='--verbose --brief --json --prometheus --from --help' ;;
    check:-*) words='--verbose --brief --json --prometheus --repaired --help' ;;
    :-*) words='--verbose --brief --json --prometheus --from --help --version' ;;
    *:-*) words='--help' ;;
    :*) words='status check explain report' ;;
    explain:*) [[ -n $argument ]] || words=$("${1/#\~\//$HOME/}" explain 2>/dev/null | cut -d ' ' -f 1) ;;
    esac
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}

complete -F _ocf_aws ocf-aws
