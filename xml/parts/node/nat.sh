# SPDX-License-Identifier: GPL-2.0-or-later
need nft nftables
install -D -m 644 nat.nft "/etc/ocf-aws/$name.nft"
