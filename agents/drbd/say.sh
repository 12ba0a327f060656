# SPDX-License-Identifier: GPL-2.0-or-later
# --- texts for people -----------------------------------------------------------------------------

# say WORDS... [--ja WORDS...]: prints one line. It is the Japanese one if the operator of ocf-aws reads Japanese.
say() {
    _said="$*"
    case ${OCF_AWS_LANGUAGE-} in
    ja) printf '%s\n' "${_said#* --ja }" ;;
    *) printf '%s\n' "${_said%% --ja *}" ;;
    esac
}

fail() {
    say "$@" >&2
    exit 1
}
