<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. sap-hana.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は sap-hana.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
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
        <meta_attributes id="fence-meta">
          <nvpair id="fence-meta-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
        <operations>
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>
      <clone id="topology-clone">
        <meta_attributes id="topology-clone-meta">
          <nvpair id="topology-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="topology" class="ocf" provider="heartbeat" type="SAPHanaTopology">
          <instance_attributes id="topology-attributes">
            <!-- own / 要変更 -->
            <nvpair id="topology-attributes-SID" name="SID" value="HA1"/>
            <!-- own / 要変更 -->
            <nvpair id="topology-attributes-InstanceNumber" name="InstanceNumber" value="00"/>
          </instance_attributes>
          <operations>
            <op id="topology-start" name="start" interval="0s" timeout="600s"/>
            <op id="topology-stop" name="stop" interval="0s" timeout="300s"/>
            <op id="topology-monitor" name="monitor" interval="10s" timeout="600s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="hana-clone">
        <meta_attributes id="hana-clone-meta">
          <nvpair id="hana-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="hana-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="hana-clone-meta-maintenance" name="maintenance" value="true"/>
        </meta_attributes>
        <!-- own / 要変更 -->
        <primitive id="hana" class="ocf" provider="heartbeat" type="SAPHana">
          <instance_attributes id="hana-attributes">
            <!-- own / 要変更 -->
            <nvpair id="hana-attributes-SID" name="SID" value="HA1"/>
            <!-- own / 要変更 -->
            <nvpair id="hana-attributes-InstanceNumber" name="InstanceNumber" value="00"/>
            <nvpair id="hana-attributes-PREFER_SITE_TAKEOVER" name="PREFER_SITE_TAKEOVER" value="true"/>
            <nvpair id="hana-attributes-AUTOMATED_REGISTER" name="AUTOMATED_REGISTER" value="false"/>
            <nvpair id="hana-attributes-DUPLICATE_PRIMARY_TIMEOUT" name="DUPLICATE_PRIMARY_TIMEOUT" value="7200"/>
          </instance_attributes>
          <meta_attributes id="hana-meta">
            <nvpair id="hana-meta-priority" name="priority" value="100"/>
          </meta_attributes>
          <operations>
            <op id="hana-start" name="start" interval="0s" timeout="3600s"/>
            <op id="hana-stop" name="stop" interval="0s" timeout="3600s"/>
            <op id="hana-promote" name="promote" interval="0s" timeout="3600s"/>
            <op id="hana-demote" name="demote" interval="0s" timeout="320s"/>
            <op id="hana-monitor-Promoted" name="monitor" interval="60s" timeout="700s" role="Promoted"/>
            <op id="hana-monitor-Unpromoted" name="monitor" interval="61s" timeout="700s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
        <instance_attributes id="vip-attributes">
          <!-- own / 要変更 -->
          <nvpair id="vip-attributes-ip" name="ip" value="10.1.0.10"/>
          <nvpair id="vip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
        </instance_attributes>
        <meta_attributes id="vip-meta">
          <nvpair id="vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
        <operations>
          <op id="vip-start" name="start" interval="0s" timeout="180s"/>
          <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
          <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
        </operations>
      </primitive>
      <clone id="data-check-clone">
        <primitive id="data-check" class="ocf" provider="ocf-aws" type="Filesystem">
          <instance_attributes id="data-check-attributes">
            <!-- own / 要変更 -->
            <nvpair id="data-check-attributes-device" name="device" value="/hana/data"/>
            <nvpair id="data-check-attributes-directory" name="directory" value="/run/data-check"/>
            <nvpair id="data-check-attributes-fstype" name="fstype" value="none"/>
            <nvpair id="data-check-attributes-options" name="options" value="bind"/>
            <nvpair id="data-check-attributes-force_unmount" name="force_unmount" value="safe"/>
          </instance_attributes>
          <operations>
            <op id="data-check-start" name="start" interval="0s" timeout="60s"/>
            <op id="data-check-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="data-check-monitor-20" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="data-check-monitor-20-attributes">
                <nvpair id="data-check-monitor-20-level" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>
      <clone id="log-check-clone">
        <primitive id="log-check" class="ocf" provider="ocf-aws" type="Filesystem">
          <instance_attributes id="log-check-attributes">
            <!-- own / 要変更 -->
            <nvpair id="log-check-attributes-device" name="device" value="/hana/log"/>
            <nvpair id="log-check-attributes-directory" name="directory" value="/run/log-check"/>
            <nvpair id="log-check-attributes-fstype" name="fstype" value="none"/>
            <nvpair id="log-check-attributes-options" name="options" value="bind"/>
            <nvpair id="log-check-attributes-force_unmount" name="force_unmount" value="safe"/>
          </instance_attributes>
          <operations>
            <op id="log-check-start" name="start" interval="0s" timeout="60s"/>
            <op id="log-check-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="log-check-monitor-20" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="log-check-monitor-20-attributes">
                <nvpair id="log-check-monitor-20-level" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>
      <clone id="health-clone">
        <meta_attributes id="health-clone-meta">
          <nvpair id="health-clone-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="health-clone-meta-failure-timeout" name="failure-timeout" value="60s"/>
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
      <rsc_order id="topology-then-hana" first="topology-clone" first-action="start" then="hana-clone" then-action="start" symmetrical="false"/>
      <rsc_colocation id="vip-with-primary" rsc="vip" rsc-role="Started" with-rsc="hana-clone" with-rsc-role="Promoted" score="2000"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1000"/>
        <nvpair id="rsc-options-migration-threshold" name="migration-threshold" value="5000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
