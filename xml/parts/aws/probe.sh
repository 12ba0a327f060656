# SPDX-License-Identifier: GPL-2.0-or-later
take "$first"
type=$(aws elbv2 describe-target-groups --target-group-arns "$target_group" --query 'TargetGroups[].TargetType')
change elbv2 modify-target-group --target-group-arn "$target_group" --health-check-protocol HTTP \
    --health-check-port "$probe_port" --health-check-path / --health-check-interval-seconds 5 \
    --health-check-timeout-seconds 2 --healthy-threshold-count 2 --unhealthy-threshold-count 2
change elbv2 modify-target-group-attributes --target-group-arn "$target_group" \
    --attributes Key=load_balancing.cross_zone.enabled,Value=true \
    Key=target_health_state.unhealthy.connection_termination.enabled,Value=true
for member in $members; do
    take "$member"
    [ "$type" = instance ] || instance=$address
    change elbv2 register-targets --target-group-arn "$target_group" --targets "Id=$instance"
done
