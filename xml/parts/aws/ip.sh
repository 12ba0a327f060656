# SPDX-License-Identifier: GPL-2.0-or-later
take "$first"
for destination in $ip; do
    route_in_gateway "$transit_gateway" "$destination" fixed
done
echo "routers on premises must send $ip to the Transit Gateway; BGP announces it"
