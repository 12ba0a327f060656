# SPDX-License-Identifier: GPL-2.0-or-later
plan_deletion "/etc/ocf-aws/$name.nft" "$unserved"
# The values of these files last until the next boot.
has_other_services ||
    plan_deletion /etc/sysctl.d/ocf-aws.conf /etc/sysctl.d/60-ocf-aws-keepalive.conf /etc/systemd/network/*.d/ocf-aws.conf
queue sync --file-system /etc
apply_plan
exit 0
