# SPDX-License-Identifier: GPL-2.0-or-later
# The cluster of set-up-node.sh, as variables of the Ansible role ha_cluster (Linux System Roles). The role
# replaces the whole configuration of a cluster. Install the agents and the service on the nodes before it runs.
#
# Change first: the address, the clients, and the service.
ha_cluster_cluster_name: web
ha_cluster_hacluster_password: "{{ vault_hacluster_password }}"

ha_cluster_cluster_properties:
  - attrs:
      - {name: stonith-max-attempts, value: INFINITY}
      - {name: node-health-strategy, value: migrate-on-red}
      - {name: priority-fencing-delay, value: 5s}
ha_cluster_resource_defaults:
  meta_attrs:
    - attrs:
        - {name: resource-stickiness, value: "100"}
        - {name: failure-timeout, value: 60s}

ha_cluster_resource_primitives:
  - id: fence
    agent: stonith:fence_ec2_instance
    instance_attrs:
      - attrs:
          - {name: pcmk_reboot_timeout, value: 180s}
    operations:
      - action: monitor
        attrs:
          - {name: interval, value: 60s}
  - id: web-vip
    agent: ocf:aws:route-table-vip
    instance_attrs:
      - attrs:
          - {name: ip, value: 10.1.0.10}
          - {name: clients, value: 10.0.0.0/16}
          - {name: disable_source_dest_check, value: "false"}
    operations:
      - action: monitor
        attrs:
          - {name: interval, value: 10s}
          - {name: timeout, value: 30s}
  - id: web-service
    agent: ocf:heartbeat:nginx
    instance_attrs:
      - attrs:
          - {name: configfile, value: /etc/nginx/cluster.conf}
          - {name: external_monitor30_cmd, value: /usr/libexec/ocf-aws/nginx-accepts}
    meta_attrs:
      - attrs:
          - {name: failure-timeout, value: 5min}
    operations:
      - action: monitor
        attrs:
          - {name: interval, value: 10s}
          - {name: timeout, value: 30s}
          - {name: OCF_CHECK_LEVEL, value: "30"}
  - id: health
    agent: ocf:aws:instance-health

ha_cluster_resource_groups:
  - id: web
    resource_ids: [web-vip, web-service]
    meta_attrs:
      - attrs:
          - {name: priority, value: "10"}
ha_cluster_resource_clones:
  - resource_id: health
    meta_attrs:
      - attrs:
          - {name: allow-unhealthy-nodes, value: "true"}
ha_cluster_constraints_location:
  - resource:
      id: web-service
    rule: >-
      not_defined fail-count-web-service#monitor_10000
      or fail-count-web-service#monitor_10000 lt 3 or defined unknown-web-vip
    options:
      - {name: score, value: "5000"}
