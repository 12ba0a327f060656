# SPDX-License-Identifier: GPL-2.0-or-later
# ask_metadata PATH [OPTION...]
ask_metadata() (
    url=${AWS_EC2_METADATA_SERVICE_ENDPOINT:-http://169.254.169.254} path=$1
    shift
    curl --silent --show-error --fail --noproxy '*' --max-time 5 --retry 2 "$@" "${url%/}/latest/$path"
)

# Print the devices of the instance store as Linux names them under Xen, where the metadata's sdb is xvdb.
xen_instance_stores() (
    token=$(ask_metadata api/token --request PUT --header 'X-aws-ec2-metadata-token-ttl-seconds: 60') || exit
    mapping() { ask_metadata "meta-data/block-device-mapping/$1" --header "X-aws-ec2-metadata-token: $token"; }
    entries=$(mapping '') || exit
    for entry in $entries; do
        case $entry in ephemeral*)
            device=$(mapping "$entry") || exit
            echo "${device##*/}" | sed 's/^sd/xvd/'
            ;;
        esac
    done
)

# Follows a device in sysfs through partitions, LVM, RAID and encryption. Xen shows no model.
is_instance_store() {
    ! grep -qs 'Instance Storage' "$1/device/model" "$1/../device/model" || return 0
    kernel_name=$(basename "$(realpath -m "$1")")
    case $kernel_name in xvd*)
        stores=$(xen_instance_stores) ||
            fail "cannot tell whether $kernel_name is an instance store; let curl reach the instance metadata, and run this again"
        ! echo "$stores" | grep -qxF -e "$kernel_name" -e "${kernel_name%%[0-9]*}" || return 0
        ;;
    esac
    for lower in "$1"/slaves/*; do
        [ ! -e "$lower" ] || ! is_instance_store "$lower" || return 0
    done
    return 1
}

# require_lasting KEY PATH MAJOR:MINOR
require_lasting() {
    ! is_instance_store "/sys/dev/block/$3" ||
        fail "$2 is on an instance store, which is erased when the instance stops, as in a fencing; give $1 a volume of EBS"
}
