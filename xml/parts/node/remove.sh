# SPDX-License-Identifier: GPL-2.0-or-later
if is_removing; then
    plan_deletion "/etc/ocf-aws/$name.nft" "/etc/ocf-aws/$name.unserved"
    # The values of these files last until the next boot.
    has_other_services ||
        plan_deletion /etc/sysctl.d/ocf-aws.conf /etc/sysctl.d/60-ocf-aws-keepalive.conf /etc/systemd/network/*.d/ocf-aws.conf
    finish "$node is no longer prepared for $name; units that were disabled for it stay disabled"
    exit 0
fi
