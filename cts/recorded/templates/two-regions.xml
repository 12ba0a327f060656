<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. two-regions.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は two-regions.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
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
      <node id="1" uname="n1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-region" name="region" value="ap-northeast-1"/>
        </instance_attributes>
      </node>
      <!-- own / 要変更 -->
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-region" name="region" value="ap-northeast-3"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fence-tokyo" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-tokyo-attributes">
          <!-- own / 要変更 -->
          <nvpair id="fence-tokyo-attributes-region" name="region" value="ap-northeast-1"/>
          <!-- own / 要変更 -->
          <nvpair id="fence-tokyo-attributes-pcmk_host_map" name="pcmk_host_map" value="n1:i-0a000000000000001"/>
          <nvpair id="fence-tokyo-attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-tokyo-meta">
          <nvpair id="fence-tokyo-meta-failure-timeout" name="failure-timeout" value="10min"/>
        </meta_attributes>
        <operations>
          <op id="fence-tokyo-start" name="start" interval="0s" timeout="30s"/>
          <op id="fence-tokyo-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <primitive id="fence-osaka" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-osaka-attributes">
          <!-- own / 要変更 -->
          <nvpair id="fence-osaka-attributes-region" name="region" value="ap-northeast-3"/>
          <!-- own / 要変更 -->
          <nvpair id="fence-osaka-attributes-pcmk_host_map" name="pcmk_host_map" value="n2:i-0a000000000000002"/>
          <nvpair id="fence-osaka-attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-osaka-meta">
          <nvpair id="fence-osaka-meta-failure-timeout" name="failure-timeout" value="10min"/>
        </meta_attributes>
        <operations>
          <op id="fence-osaka-start" name="start" interval="0s" timeout="30s"/>
          <op id="fence-osaka-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <group id="web">
        <meta_attributes id="web-meta">
          <nvpair id="web-meta-priority" name="priority" value="10"/>
        </meta_attributes>
        <primitive id="vip" class="ocf" provider="aws" type="transit-gateway-vip">
          <instance_attributes id="vip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="vip-attributes-ip" name="ip" value="10.1.0.10 2001:db8:200::10"/>
            <nvpair id="vip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="vip-monitor" name="monitor" interval="5s" timeout="30s"/>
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
            <op id="service-monitor-30" name="monitor" interval="5s" timeout="30s">
              <instance_attributes id="service-monitor-30-attributes">
                <nvpair id="service-monitor-30-level" name="OCF_CHECK_LEVEL" value="30"/>
              </instance_attributes>
            </op>
            <op id="service-reload" name="reload" interval="0s" timeout="40s"/>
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
          <expression id="service-leaves-failing-node-1" attribute="fail-count-service#monitor_5000" operation="not_defined"/>
          <expression id="service-leaves-failing-node-2" attribute="fail-count-service#monitor_5000" operation="lt" value="3"/>
          <expression id="service-leaves-failing-node-3" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
      <!-- own / 要変更 -->
      <rsc_location id="fence-tokyo-elsewhere" rsc="fence-tokyo">
        <rule id="fence-tokyo-elsewhere-rule" score="200">
          <expression id="fence-tokyo-elsewhere-1" attribute="region" operation="ne" value="ap-northeast-1"/>
        </rule>
      </rsc_location>
      <!-- own / 要変更 -->
      <rsc_location id="fence-osaka-elsewhere" rsc="fence-osaka">
        <rule id="fence-osaka-elsewhere-rule" score="200">
          <expression id="fence-osaka-elsewhere-1" attribute="region" operation="ne" value="ap-northeast-3"/>
        </rule>
      </rsc_location>
      <!-- own / 要変更 -->
      <rsc_location id="web-home" rsc="web">
        <rule id="web-home-rule" score="500">
          <expression id="web-home-1" attribute="region" operation="eq" value="ap-northeast-1"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1000"/>
        <nvpair id="rsc-options-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
