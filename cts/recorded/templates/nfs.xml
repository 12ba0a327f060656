<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. nfs.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は nfs.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <nvpair id="cib-bootstrap-options-node-health-strategy" name="node-health-strategy" value="migrate-on-red"/>
        <nvpair id="cib-bootstrap-options-priority-fencing-delay" name="priority-fencing-delay" value="5s"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <!-- own / 要変更 -->
      <node id="1" uname="n1"/>
      <!-- own / 要変更 -->
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-attributes">
          <nvpair id="fence-attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <operations>
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>
      <clone id="volume-clone">
        <primitive id="volume" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="volume-attributes">
            <nvpair id="volume-attributes-device" name="device" value="/dev/disk/by-partlabel/check"/>
            <nvpair id="volume-attributes-directory" name="directory" value="/run/volume-check"/>
            <nvpair id="volume-attributes-fstype" name="fstype" value="ext4"/>
            <nvpair id="volume-attributes-force_clones" name="force_clones" value="true"/>
          </instance_attributes>
          <operations>
            <op id="volume-start" name="start" interval="0s" timeout="60s"/>
            <op id="volume-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="volume-monitor-20" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="volume-monitor-20-attributes">
                <nvpair id="volume-monitor-20-level" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>
      <clone id="drbd-clone">
        <meta_attributes id="drbd-clone-meta">
          <nvpair id="drbd-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="drbd-clone-meta-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="drbd" class="ocf" provider="ocf-aws" type="drbd">
          <instance_attributes id="drbd-attributes">
            <nvpair id="drbd-attributes-drbd_resource" name="drbd_resource" value="nfs"/>
          </instance_attributes>
          <operations>
            <op id="drbd-start" name="start" interval="0s" timeout="240s"/>
            <op id="drbd-stop" name="stop" interval="0s" timeout="100s"/>
            <op id="drbd-promote" name="promote" interval="0s" timeout="90s"/>
            <op id="drbd-demote" name="demote" interval="0s" timeout="90s"/>
            <op id="drbd-notify" name="notify" interval="0s" timeout="90s"/>
            <op id="drbd-reload" name="reload" interval="0s" timeout="30s"/>
            <op id="drbd-monitor-Promoted" name="monitor" interval="10s" timeout="20s" role="Promoted"/>
            <op id="drbd-monitor-Unpromoted" name="monitor" interval="20s" timeout="20s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <group id="nfs">
        <meta_attributes id="nfs-meta">
          <nvpair id="nfs-meta-priority" name="priority" value="10"/>
        </meta_attributes>
        <primitive id="filesystem" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="filesystem-attributes">
            <nvpair id="filesystem-attributes-device" name="device" value="/dev/drbd0"/>
            <nvpair id="filesystem-attributes-directory" name="directory" value="/srv/nfs"/>
            <nvpair id="filesystem-attributes-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <operations>
            <op id="filesystem-start" name="start" interval="0s" timeout="60s"/>
            <op id="filesystem-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="filesystem-monitor" name="monitor" interval="20s" timeout="40s"/>
          </operations>
        </primitive>
        <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="vip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="vip-attributes-ip" name="ip" value="10.1.0.10"/>
            <nvpair id="vip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
            <nvpair id="vip-attributes-assign_address" name="assign_address" value="false"/>
          </instance_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
          </operations>
        </primitive>
        <primitive id="server" class="ocf" provider="heartbeat" type="nfsserver">
          <instance_attributes id="server-attributes">
            <nvpair id="server-attributes-nfs_shared_infodir" name="nfs_shared_infodir" value="/srv/nfs/state"/>
            <!-- own / 要変更 -->
            <nvpair id="server-attributes-nfs_server_scope" name="nfs_server_scope" value="10.1.0.10"/>
            <nvpair id="server-attributes-nfs_no_notify" name="nfs_no_notify" value="true"/>
          </instance_attributes>
          <meta_attributes id="server-meta">
            <nvpair id="server-meta-failure-timeout" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="server-start" name="start" interval="0s" timeout="40s"/>
            <op id="server-stop" name="stop" interval="0s" timeout="20s"/>
            <op id="server-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="export" class="ocf" provider="heartbeat" type="exportfs">
          <instance_attributes id="export-attributes">
            <nvpair id="export-attributes-directory" name="directory" value="/srv/nfs/data"/>
            <nvpair id="export-attributes-options" name="options" value="rw"/>
            <!-- own / 要変更 -->
            <nvpair id="export-attributes-clientspec" name="clientspec" value="10.0.0.0/16"/>
            <nvpair id="export-attributes-fsid" name="fsid" value="1"/>
            <nvpair id="export-attributes-rmtab_backup" name="rmtab_backup" value="none"/>
          </instance_attributes>
          <meta_attributes id="export-meta">
            <nvpair id="export-meta-failure-timeout" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="export-start" name="start" interval="0s" timeout="40s"/>
            <op id="export-stop" name="stop" interval="0s" timeout="120s"/>
            <op id="export-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="address-attributes">
            <!-- own / 要変更 -->
            <nvpair id="address-attributes-ip" name="ip" value="10.1.0.10"/>
            <nvpair id="address-attributes-cidr_netmask" name="cidr_netmask" value="32"/>
            <nvpair id="address-attributes-nic" name="nic" value="lo"/>
          </instance_attributes>
          <operations>
            <op id="address-start" name="start" interval="0s" timeout="20s"/>
            <op id="address-stop" name="stop" interval="0s" timeout="20s"/>
            <op id="address-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
      <clone id="health-clone">
        <meta_attributes id="health-clone-meta">
          <nvpair id="health-clone-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
        </meta_attributes>
        <primitive id="health" class="ocf" provider="aws" type="instance-health">
          <operations>
            <op id="health-start" name="start" interval="0s" timeout="60s"/>
            <op id="health-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="health-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="health-monitor-10" name="monitor" interval="600s" timeout="120s">
              <instance_attributes id="health-monitor-10-attributes">
                <nvpair id="health-monitor-10-level" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
            <op id="health-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="server-leaves-failing-node" rsc="server">
        <rule id="server-leaves-failing-node-rule" score="5000" boolean-op="or">
          <expression id="server-leaves-failing-node-1" attribute="fail-count-server#monitor_10000" operation="not_defined"/>
          <expression id="server-leaves-failing-node-2" attribute="fail-count-server#monitor_10000" operation="lt" value="3"/>
          <expression id="server-leaves-failing-node-3" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_location id="export-leaves-failing-node" rsc="export">
        <rule id="export-leaves-failing-node-rule" score="5000" boolean-op="or">
          <expression id="export-leaves-failing-node-1" attribute="fail-count-export#monitor_10000" operation="not_defined"/>
          <expression id="export-leaves-failing-node-2" attribute="fail-count-export#monitor_10000" operation="lt" value="3"/>
          <expression id="export-leaves-failing-node-3" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="nfs-with-primary" rsc="nfs" rsc-role="Started" with-rsc="drbd-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="promote-then-nfs" first="drbd-clone" first-action="promote" then="nfs" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="rsc-options-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
