# SPDX-License-Identifier: GPL-2.0-or-later
# Refuse instances that come back from a failure as a second owner, or as an empty node.
#   hibernating  INSTANCE True|False
#   scaled       INSTANCE GROUP
#   suspended    REGION PROCESS       of the group that is being checked

# object_to INTERFACE TEXT: a node that has the service already must still get its changes.
object_to() {
    if has marks "$1" node "$us"; then note "$2."; else refuse "$2"; fi
}

# check_auto_scaling NODE INTERFACE GROUP
check_auto_scaling() (
    group=$(printf '%s\n' "$3" | sed 's/%20/ /g')
    if ! try_fetch "AutoScalingGroups[].SuspendedProcesses[].['suspended', '$at', ProcessName]" \
        autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$group"; then
        object_to "$2" "$1 is in the Auto Scaling group $group, and AWS does not say whether that would replace it after fencing: $(last_error)"
    elif ! has suspended _ ReplaceUnhealthy && ! has suspended _ Terminate; then
        object_to "$2" "$1 is in the Auto Scaling group $group, which would replace it by an empty instance after fencing; detach it, or run: aws autoscaling suspend-processes --region $at --auto-scaling-group-name '$group' --scaling-processes ReplaceUnhealthy AZRebalance"
    fi
    rm -f "$work/suspended"
)

check_instances() {
    rows nodes | while read -r node at instance _ eni _; do
        ! has hibernating "$instance" True ||
            object_to "$eni" "$node can hibernate, and would then resume its services beside the new active node; replace $instance by an instance without hibernation"
        group=$(pick 2 scaled "$instance")
        [ -z "$stops_instances" ] || [ "$group" = None ] || check_auto_scaling "$node" "$eni" "$group"
    done
}
