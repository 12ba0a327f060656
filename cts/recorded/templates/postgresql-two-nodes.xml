<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. postgresql-two-nodes.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は postgresql-two-nodes.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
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
        <primitive id="volume" class="ocf" provider="ocf-aws" type="Filesystem">
          <instance_attributes id="volume-attributes">
            <!-- own / 要変更 -->
            <nvpair id="volume-attributes-device" name="device" value="/srv"/>
            <nvpair id="volume-attributes-directory" name="directory" value="/run/volume-check"/>
            <nvpair id="volume-attributes-fstype" name="fstype" value="none"/>
            <nvpair id="volume-attributes-options" name="options" value="bind"/>
            <nvpair id="volume-attributes-force_unmount" name="force_unmount" value="safe"/>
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
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-meta-notify" name="notify" value="true"/>
          <nvpair id="db-clone-meta-priority" name="priority" value="10"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="aws" type="postgresql">
          <instance_attributes id="db-attributes">
            <!-- own / 要変更 -->
            <nvpair id="db-attributes-bindir" name="bindir" value="/usr/lib/postgresql/15/bin"/>
            <!-- own / 要変更 -->
            <nvpair id="db-attributes-pgdata" name="pgdata" value="/srv/postgresql"/>
            <nvpair id="db-attributes-socketdir" name="socketdir" value="/tmp"/>
            <!-- own / 要変更 -->
            <nvpair id="db-attributes-nodes" name="nodes" value="n1=10.0.2.10 n2=10.0.4.10"/>
          </instance_attributes>
          <meta_attributes id="db-meta">
            <nvpair id="db-meta-migration-threshold" name="migration-threshold" value="3"/>
          </meta_attributes>
          <operations>
            <op id="db-start" name="start" interval="0s" timeout="60s"/>
            <op id="db-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="db-promote" name="promote" interval="0s" timeout="120s"/>
            <op id="db-demote" name="demote" interval="0s" timeout="120s"/>
            <op id="db-notify" name="notify" interval="0s" timeout="60s"/>
            <op id="db-monitor-Promoted" name="monitor" interval="3s" timeout="60s" role="Promoted"/>
            <op id="db-monitor-Unpromoted" name="monitor" interval="4s" timeout="60s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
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
      <rsc_colocation id="vip-with-active" rsc="vip" rsc-role="Started" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_colocation id="address-with-active" rsc="address" rsc-role="Started" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="vip-then-address" first="vip" first-action="start" then="address" then-action="start"/>
      <rsc_order id="promote-then-address" first="db-clone" first-action="promote" then="address" then-action="start"/>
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
