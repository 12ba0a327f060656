# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
# Completion of ocf-aws(1) for bash. It does not ask the cluster, which may be slow to answer.

# The options of setup and their choices come from its help.
_ocf_aws_setup() {
    local program=${1/#\~\//$HOME/} current=$2 option=$3 help words

    # Bash splits --service=nfs into three words.
    if [[ $option == = ]]; then
        option=${COMP_WORDS[COMP_CWORD - 2]}
    fi
    current=${current#=}
    help=$(LC_ALL=C "$program" setup --help 2>/dev/null)
    if [[ $current == -* ]]; then
        words="$(awk '/^  --/ { print $1 }' <<<"$help") --help"
    else
        words=$(awk -v option="$option" '
            /^  --/ { chosen = $1 == option }
            chosen && /^      [a-z]/ { sub(/:.*/, ":", $1); print $1 }' <<<"$help")
        [[ -n $words ]] || compopt -o default 2>/dev/null
    fi
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
    [[ ${COMPREPLY[*]} != *: ]] || compopt -o nospace 2>/dev/null
    return 0
}

_ocf_aws() {
    local current=$2 previous=$3 command='' argument='' words='' before='' word help

    COMPREPLY=()
    if [[ $COMP_CWORD -gt 1 && ${COMP_WORDS[1]} == setup ]]; then
        _ocf_aws_setup "$@"
        return 0
    fi
    # Bash splits --from=FILE into three words.
    [[ $previous != = ]] || previous=${COMP_WORDS[COMP_CWORD - 2]}
    case $previous in
    --from | --secret)
        compopt -o default 2>/dev/null
        return 0
        ;;
    --output)
        compopt -o dirnames 2>/dev/null
        return 0
        ;;
    --timeout) return 0 ;;
    esac
    for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        if [[ $word != -* && $word != = && $before != --from && $before != = ]]; then
            argument=${command:+$word}
            command=${command:-$word}
        fi
        before=$word
    done
    help=$(LC_ALL=C "${1/#\~\//$HOME/}" --help 2>/dev/null)
    case $command:$current in
    *:-*)
        words="$(awk -v command=" ${command:-status}[,:]" \
            '/^  +-/ && $0 ~ command && match($0, /--[a-z-]+/) { print substr($0, RSTART, RLENGTH) }' <<<"$help") --help"
        [[ -n $command ]] || words+=' --version'
        ;;
    :*)
        words=$(awk '/^  [a-z]/ && $1 != "setup" && $1 != "watchdog" { print $1 }' <<<"$help")
        # No option may come before these.
        [[ $COMP_CWORD -gt 1 ]] || words+=' setup watchdog'
        ;;
    plan:* | apply:*)
        compopt -o filenames 2>/dev/null
        mapfile -t COMPREPLY < <(compgen -o plusdirs -f -X '!*.y*ml' -- "$current")
        return 0
        ;;
    explain:*) [[ -n $argument ]] || words=$("${1/#\~\//$HOME/}" explain 2>/dev/null | cut -d ' ' -f 1) ;;
    esac
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}

complete -F _ocf_aws ocf-aws
