# SPDX-License-Identifier: GPL-2.0-or-later
# The clients may send anything through the gateway.
for source in $clients; do
    change ec2 authorize-security-group-ingress --group-id "$group" --protocol all --cidr "$source"
done
