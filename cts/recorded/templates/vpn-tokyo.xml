<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. vpn-tokyo.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は vpn-tokyo.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <nvpair id="cib-bootstrap-options-node-health-strategy" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <!-- own / 要変更 -->
      <node id="1" uname="n1"/>
      <!-- own / 要変更 -->
      <node id="2" uname="n3"/>
      <!-- own / 要変更 -->
      <node id="3" uname="tokyo-gw1">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-role" name="role" value="gateway"/>
        </instance_attributes>
      </node>
      <!-- own / 要変更 -->
      <node id="4" uname="tokyo-gw2">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-role" name="role" value="gateway"/>
        </instance_attributes>
      </node>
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
      <clone id="tunnel-clone">
        <primitive id="tunnel" class="ocf" provider="aws" type="ipsec-tunnel">
          <instance_attributes id="tunnel-attributes">
            <nvpair id="tunnel-attributes-connection" name="connection" value="osaka"/>
            <!-- own / 要変更 -->
            <nvpair id="tunnel-attributes-ping_target" name="ping_target" value="10.1.2.250"/>
            <!-- own / 要変更 -->
            <nvpair id="tunnel-attributes-ping_source" name="ping_source" value="10.1.1.250"/>
          </instance_attributes>
          <operations>
            <op id="tunnel-start" name="start" interval="0s" timeout="60s"/>
            <op id="tunnel-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="tunnel-monitor" name="monitor" interval="15s" timeout="60s"/>
            <op id="tunnel-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="routes" class="ocf" provider="aws" type="route-table-vip">
        <instance_attributes id="routes-attributes">
          <!-- own / 要変更 -->
          <nvpair id="routes-attributes-cidr_routes" name="cidr_routes" value="10.2.0.0/16 10.1.2.0/24"/>
        </instance_attributes>
        <operations>
          <op id="routes-start" name="start" interval="0s" timeout="180s"/>
          <op id="routes-stop" name="stop" interval="0s" timeout="30s"/>
          <op id="routes-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          <op id="routes-monitor" name="monitor" interval="10s" timeout="30s"/>
        </operations>
      </primitive>
      <group id="web">
        <primitive id="name" class="ocf" provider="aws" type="route53-record">
          <instance_attributes id="name-attributes">
            <!-- own / 要変更 -->
            <nvpair id="name-attributes-name" name="name" value="db.corp.example"/>
            <!-- own / 要変更 -->
            <nvpair id="name-attributes-zone" name="zone" value="corp.example"/>
            <nvpair id="name-attributes-zone_visibility" name="zone_visibility" value="private"/>
            <!-- own / 要変更 -->
            <nvpair id="name-attributes-value" name="value" value="10.1.1.10"/>
          </instance_attributes>
          <meta_attributes id="name-meta">
            <nvpair id="name-meta-failure-timeout" name="failure-timeout" value="0"/>
          </meta_attributes>
          <operations>
            <op id="name-start" name="start" interval="0s" timeout="180s"/>
            <op id="name-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="name-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="name-monitor" name="monitor" interval="30s" timeout="30s" on-fail="stop"/>
          </operations>
        </primitive>
        <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="vip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="vip-attributes-ip" name="ip" value="10.1.1.10"/>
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
          <expression id="service-leaves-failing-node-4" attribute="unknown-name" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_location id="tunnel-on-gateways" rsc="tunnel-clone">
        <rule id="tunnel-on-gateways-rule" score="-INFINITY">
          <expression id="tunnel-on-gateways-1" attribute="role" operation="ne" value="gateway"/>
        </rule>
      </rsc_location>
      <rsc_location id="routes-on-gateways" rsc="routes">
        <rule id="routes-on-gateways-rule" score="-INFINITY">
          <expression id="routes-on-gateways-1" attribute="role" operation="ne" value="gateway"/>
        </rule>
      </rsc_location>
      <rsc_location id="web-not-on-gateways" rsc="web">
        <rule id="web-not-on-gateways-rule" score="-INFINITY">
          <expression id="web-not-on-gateways-1" attribute="role" operation="eq" value="gateway"/>
        </rule>
      </rsc_location>
      <rsc_location id="routes-by-tunnel" rsc="routes">
        <rule id="routes-by-tunnel-rule" score="1500">
          <expression id="routes-by-tunnel-1" attribute="vpn-osaka" operation="eq" value="1"/>
        </rule>
      </rsc_location>
      <rsc_location id="routes-while-repairing" rsc="routes">
        <rule id="routes-while-repairing-rule" score="700">
          <expression id="routes-while-repairing-1" attribute="vpn-osaka" operation="eq" value="repairing"/>
        </rule>
      </rsc_location>
      <rsc_ticket id="web-needs-ticket" rsc="web" ticket="web" loss-policy="stop"/>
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
