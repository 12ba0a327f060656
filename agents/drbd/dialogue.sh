# SPDX-License-Identifier: GPL-2.0-or-later
# --- the dialogue with ocf-aws; see agents/ocf-aws/data/data_program.h ---------------------------------

is_verb() {
    [ -n "${OCF_AWS_SERVICE-}" ]
}

has_got() {
    case " ${OCF_AWS_GRANTED-} " in *" $1 "*) ;; *) return 1 ;; esac
}

# need WORD [COMMAND...]: unless ocf-aws has granted this, runs the command and ends the program.
# A program that is called directly needs nothing.
need() {
    is_verb && ! has_got "$1" || return 0
    _need=$1
    shift
    "$@"
    echo "$_need" >&5
    exit 0
}

# From here on, a failure is no refusal.
begin_changes() {
    ! is_verb || echo changed >&5
}
