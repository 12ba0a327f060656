# SPDX-License-Identifier: GPL-2.0-or-later
# Arithmetic of IPv4 and IPv6 networks.

with_length() {
    for address in "$@"; do
        case $address in */*) echo "$address" ;; *:*) echo "$address/128" ;; *) echo "$address/32" ;; esac
    done
}

# matching covering|inside|overlapping COLUMN 'NETWORK ...': filter rows by the network in a column.
# The longest prefix comes first.
matching() {
    NETWORKS=$3 awk -v how="$1" -v column="$2" '
        function binary(number, width,    text) {
            for (text = ""; width-- > 0; number = int(number / 2)) text = (number % 2) text
            return text
        }
        function hextets(text,    n, part, i, j, digits, all) {
            n = split(tolower(text), part, ":")
            for (i = 1; i <= n; i++) {
                digits = substr("0000" part[i], length(part[i]) + 1)
                for (j = 1; j <= 4; j++) all = all binary(index("123456789abcdef", substr(digits, j, 1)), 4)
            }
            return all
        }
        # Return the family and the bits of the prefix. A network contains those that begin with its text.
        function prefix(network,    n, half, part, i, all) {
            n = split(network, half, "/")
            if (network ~ /:/) {
                split(half[1], part, "::")
                all = "v6" hextets(part[1]) binary(0, 128 - length(hextets(part[1]) hextets(part[2]))) hextets(part[2])
            } else if (split(half[1], part, ".") == 4) {
                all = "v4"
                for (i = 1; i <= 4; i++) all = all binary(part[i], 8)
            }
            return n == 2 ? substr(all, 1, 2 + half[2]) : all
        }
        BEGIN { n = split(ENVIRON["NETWORKS"], given); for (i = 1; i <= n; i++) given[i] = prefix(given[i]) }
        (own = prefix($column)) != "" {
            for (i = 1; i <= n; i++) {
                if (given[i] == "") continue
                if ((how != "inside" && index(given[i], own) == 1) || (how != "covering" && index(own, given[i]) == 1)) {
                    print length(own), $0
                    next
                }
            }
        }' | sort -k 1,1nr | cut -d ' ' -f 2-
}

# is_inside 'NETWORK ...' 'NETWORK ...': one of the first lies in one of the second.
is_inside() { [ -n "$(words "$1" | matching inside 1 "$2")" ]; }
