<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. sap-ascs-ers.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は sap-ascs-ers.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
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
      <group id="ascs">
        <meta_attributes id="ascs-meta">
          <nvpair id="ascs-meta-resource-stickiness" name="resource-stickiness" value="3000"/>
        </meta_attributes>
        <primitive id="ascs-vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="ascs-vip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ascs-vip-attributes-ip" name="ip" value="10.1.0.10"/>
            <nvpair id="ascs-vip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <meta_attributes id="ascs-vip-meta">
            <nvpair id="ascs-vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
          </meta_attributes>
          <operations>
            <op id="ascs-vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="ascs-vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="ascs-vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="ascs-vip-monitor" name="monitor" interval="10s" timeout="30s"/>
          </operations>
        </primitive>
        <!-- own / 要変更 -->
        <primitive id="ascs-sapstartsrv" class="ocf" provider="heartbeat" type="SAPStartSrv">
          <instance_attributes id="ascs-sapstartsrv-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ascs-sapstartsrv-attributes-InstanceName" name="InstanceName" value="HA1_ASCS00_sapascs"/>
          </instance_attributes>
          <operations>
            <op id="ascs-sapstartsrv-start" name="start" interval="0s" timeout="60s"/>
            <op id="ascs-sapstartsrv-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="ascs-sapstartsrv-monitor" name="monitor" interval="0s" timeout="20s" enabled="false"/>
          </operations>
        </primitive>
        <primitive id="ascs-instance" class="ocf" provider="heartbeat" type="SAPInstance">
          <instance_attributes id="ascs-instance-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ascs-instance-attributes-InstanceName" name="InstanceName" value="HA1_ASCS00_sapascs"/>
            <!-- own / 要変更 -->
            <nvpair id="ascs-instance-attributes-START_PROFILE" name="START_PROFILE" value="/usr/sap/HA1/SYS/profile/HA1_ASCS00_sapascs"/>
            <nvpair id="ascs-instance-attributes-AUTOMATIC_RECOVER" name="AUTOMATIC_RECOVER" value="false"/>
            <nvpair id="ascs-instance-attributes-MINIMAL_PROBE" name="MINIMAL_PROBE" value="true"/>
          </instance_attributes>
          <meta_attributes id="ascs-instance-meta">
            <nvpair id="ascs-instance-meta-resource-stickiness" name="resource-stickiness" value="5000"/>
            <nvpair id="ascs-instance-meta-priority" name="priority" value="100"/>
          </meta_attributes>
          <operations>
            <op id="ascs-instance-start" name="start" interval="0s" timeout="600s"/>
            <op id="ascs-instance-stop" name="stop" interval="0s" timeout="240s"/>
            <op id="ascs-instance-monitor" name="monitor" interval="11s" timeout="60s" on-fail="restart"/>
          </operations>
        </primitive>
      </group>
      <group id="ers">
        <primitive id="ers-vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="ers-vip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ers-vip-attributes-ip" name="ip" value="10.1.0.11"/>
            <nvpair id="ers-vip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <meta_attributes id="ers-vip-meta">
            <nvpair id="ers-vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
          </meta_attributes>
          <operations>
            <op id="ers-vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="ers-vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="ers-vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="ers-vip-monitor" name="monitor" interval="10s" timeout="30s"/>
          </operations>
        </primitive>
        <!-- own / 要変更 -->
        <primitive id="ers-sapstartsrv" class="ocf" provider="heartbeat" type="SAPStartSrv">
          <instance_attributes id="ers-sapstartsrv-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ers-sapstartsrv-attributes-InstanceName" name="InstanceName" value="HA1_ERS10_sapers"/>
          </instance_attributes>
          <operations>
            <op id="ers-sapstartsrv-start" name="start" interval="0s" timeout="60s"/>
            <op id="ers-sapstartsrv-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="ers-sapstartsrv-monitor" name="monitor" interval="0s" timeout="20s" enabled="false"/>
          </operations>
        </primitive>
        <primitive id="ers-instance" class="ocf" provider="heartbeat" type="SAPInstance">
          <instance_attributes id="ers-instance-attributes">
            <!-- own / 要変更 -->
            <nvpair id="ers-instance-attributes-InstanceName" name="InstanceName" value="HA1_ERS10_sapers"/>
            <!-- own / 要変更 -->
            <nvpair id="ers-instance-attributes-START_PROFILE" name="START_PROFILE" value="/usr/sap/HA1/SYS/profile/HA1_ERS10_sapers"/>
            <nvpair id="ers-instance-attributes-AUTOMATIC_RECOVER" name="AUTOMATIC_RECOVER" value="false"/>
            <nvpair id="ers-instance-attributes-MINIMAL_PROBE" name="MINIMAL_PROBE" value="true"/>
            <nvpair id="ers-instance-attributes-IS_ERS" name="IS_ERS" value="true"/>
          </instance_attributes>
          <operations>
            <op id="ers-instance-start" name="start" interval="0s" timeout="600s"/>
            <op id="ers-instance-stop" name="stop" interval="0s" timeout="240s"/>
            <op id="ers-instance-monitor" name="monitor" interval="11s" timeout="60s" on-fail="restart"/>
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
      <rsc_colocation id="ers-apart-from-ascs" rsc="ers" with-rsc="ascs" score="-5000"/>
      <rsc_order id="ascs-starts-before-ers-stops" first="ascs-instance" first-action="start" then="ers-instance" then-action="stop" kind="Optional" symmetrical="false"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="rsc-options-failure-timeout" name="failure-timeout" value="600s"/>
        <nvpair id="rsc-options-migration-threshold" name="migration-threshold" value="3"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
