# SPDX-License-Identifier: GPL-2.0-or-later
# nft applies its input as one transaction.
reload_nat() {
    { printf '%s table ip %s\n' add "ocf_aws_$name" delete "ocf_aws_$name" && cat nat.nft; } | nft -f -
}

need nft nftables
rules=$(cat nat.nft)
has_text "/etc/ocf-aws/$name.nft" "$rules" || ! is_active_here || change "~ table ocf_aws_$name of nftables" reload_nat
plan_file "/etc/ocf-aws/$name.nft" 644 "$rules" "the rules for NAT"
