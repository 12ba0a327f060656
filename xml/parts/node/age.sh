# SPDX-License-Identifier: GPL-2.0-or-later
# Old files must not undo a later change. The options alone cannot tell, because they may have changed back.
# Files from --nodes know neither the VPC nor the epoch.
if is_configured && ! is_removing && [ -n "$vpc" ]; then
    present_epoch=$(property "$epoch_property")
    present_options=$(property "$options_property")
    [ "$present_epoch" = "${recorded_epoch:-none}" ] || [ "$present_options" = "$wanted_options" ] ||
        fail "the service has changed since these files were written; write new ones by: ocf-aws setup --name $name"
fi
