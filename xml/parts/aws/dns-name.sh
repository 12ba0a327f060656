# SPDX-License-Identifier: GPL-2.0-or-later
# The record. The agent creates it.
zones=$(aws route53 list-hosted-zones --query "HostedZones[?Name=='$(echo "$dns_zone" | tr '[:upper:]' '[:lower:]').' && Config.PrivateZone].Id")
[ -n "$zones" ] || fail "there is no private hosted zone $dns_zone; create it for the VPCs of nodes and clients, or give --dns-zone"
allow route53:ListHostedZonesByName '*'
allow 'route53:GetHostedZone route53:ListResourceRecordSets route53:ChangeResourceRecordSets' \
    "$(for zone in $zones; do echo "arn:$partition:route53:::hostedzone/${zone##*/}"; done)"
allow route53:GetChange "arn:$partition:route53:::change/*"
