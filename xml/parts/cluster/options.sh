# SPDX-License-Identifier: GPL-2.0-or-later
form=''
for word; do
    ! take_option "$word" || continue
    case $form:$word in
    :pcs | :crm) command -v "$word" >/dev/null || fail "$word is not installed; give xml instead" ;;
    :xml) ;;
    *) fail "\"$word\" is not valid here; allowed are --dry-run, --remove, and one of the forms pcs, crm and xml" ;;
    esac
    form=$word
done
if [ -z "$form" ]; then
    if command -v pcs >/dev/null; then form=pcs; elif command -v crm >/dev/null; then form=crm; else form=xml; fi
fi
