<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. watchdog-ec2.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は watchdog-ec2.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <nvpair id="cib-bootstrap-options-node-health-strategy" name="node-health-strategy" value="migrate-on-red"/>
        <!-- own / 要変更 -->
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="stop"/>
        <!-- own / 要変更 -->
        <nvpair id="cib-bootstrap-options-stonith-watchdog-timeout" name="stonith-watchdog-timeout" value="15"/>
        <!-- own / 要変更 -->
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="60"/>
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
          <!-- own / 要変更 -->
          <nvpair id="fence-attributes-next_level_after" name="next_level_after" value="10s"/>
          <nvpair id="fence-attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1"/>
          <nvpair id="fence-attributes-pcmk_action_limit" name="pcmk_action_limit" value="-1"/>
          <nvpair id="fence-attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <operations>
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>
      <primitive id="watchdog" class="stonith" type="fence_watchdog">
        <operations>
          <op id="watchdog-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>
      <group id="web">
        <primitive id="active" class="ocf" provider="heartbeat" type="Dummy">
          <instance_attributes id="active-attributes">
            <nvpair id="active-attributes-state" name="state" value="/run/active-node"/>
          </instance_attributes>
          <operations>
            <op id="active-start" name="start" interval="0s" timeout="20s"/>
            <op id="active-stop" name="stop" interval="0s" timeout="20s"/>
            <op id="active-monitor" name="monitor" interval="60s" timeout="60s"/>
            <op id="active-reload" name="reload" interval="0s" timeout="20s"/>
            <op id="active-migrate_to" name="migrate_to" interval="0s" timeout="20s"/>
            <op id="active-migrate_from" name="migrate_from" interval="0s" timeout="20s"/>
          </operations>
        </primitive>
        <!-- own / 要変更 -->
        <primitive id="service" class="ocf" provider="heartbeat" type="nginx">
          <instance_attributes id="service-attributes">
            <!-- own / 要変更 -->
            <nvpair id="service-attributes-configfile" name="configfile" value="/srv/nginx.conf"/>
            <nvpair id="service-attributes-external_monitor30_cmd" name="external_monitor30_cmd" value="/usr/libexec/ocf-aws/nginx-accepts"/>
          </instance_attributes>
          <meta_attributes id="service-meta">
            <nvpair id="service-meta-failure-timeout" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="service-start" name="start" interval="0s" timeout="40s"/>
            <op id="service-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="service-monitor-30" name="monitor" interval="10s" timeout="30s">
              <instance_attributes id="service-monitor-30-attributes">
                <nvpair id="service-monitor-30-level" name="OCF_CHECK_LEVEL" value="30"/>
              </instance_attributes>
            </op>
            <op id="service-reload" name="reload" interval="0s" timeout="40s"/>
          </operations>
        </primitive>
        <primitive id="probe" class="ocf" provider="aws" type="nlb-health-probe">
          <instance_attributes id="probe-attributes">
            <!-- own / 要変更 -->
            <nvpair id="probe-attributes-port" name="port" value="3998"/>
            <nvpair id="probe-attributes-protocol" name="protocol" value="http"/>
          </instance_attributes>
          <operations>
            <op id="probe-start" name="start" interval="0s" timeout="180s"/>
            <op id="probe-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="probe-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="probe-monitor" name="monitor" interval="10s" timeout="30s"/>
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
      <rsc_location id="service-leaves-failing-node" rsc="service">
        <rule id="service-leaves-failing-node-rule" score="5000" boolean-op="or">
          <expression id="service-leaves-failing-node-1" attribute="fail-count-service#monitor_10000" operation="not_defined"/>
          <expression id="service-leaves-failing-node-2" attribute="fail-count-service#monitor_10000" operation="lt" value="3"/>
        </rule>
      </rsc_location>
      <!-- own / 要変更 -->
      <rsc_order id="fence-after-web" first="web" first-action="start" then="fence" then-action="start" kind="Optional" symmetrical="false"/>
    </constraints>
    <fencing-topology>
      <fencing-level id="level-ec2" target-pattern=".*" index="1" devices="fence"/>
      <fencing-level id="level-watchdog" target-pattern=".*" index="2" devices="watchdog"/>
    </fencing-topology>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="rsc-options-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
