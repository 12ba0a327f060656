<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A template for a new cluster. confirm-failover-osaka.md has the reasons, and marks the values to change. ocf-aws setup writes your own.
     新しいクラスター用のテンプレート。設定理由と変更が必要な値は confirm-failover-osaka.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。 -->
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
      <node id="1" uname="n2"/>
      <!-- own / 要変更 -->
      <node id="2" uname="n4"/>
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
      <group id="booth">
        <primitive id="booth-ip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="booth-ip-attributes">
            <!-- own / 要変更 -->
            <nvpair id="booth-ip-attributes-ip" name="ip" value="10.1.2.10"/>
            <nvpair id="booth-ip-attributes-disable_source_dest_check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <op id="booth-ip-start" name="start" interval="0s" timeout="180s"/>
            <op id="booth-ip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="booth-ip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="booth-ip-monitor" name="monitor" interval="10s" timeout="30s"/>
          </operations>
        </primitive>
        <primitive id="booth-site" class="ocf" provider="pacemaker" type="booth-site">
          <instance_attributes id="booth-site-attributes">
            <nvpair id="booth-site-attributes-config" name="config" value="/etc/booth/booth.conf"/>
          </instance_attributes>
          <operations>
            <op id="booth-site-start" name="start" interval="0s" timeout="20"/>
            <op id="booth-site-stop" name="stop" interval="0s" timeout="20"/>
            <op id="booth-site-monitor" name="monitor" interval="10s" timeout="20s"/>
            <op id="booth-site-reload" name="reload" interval="0s" timeout="20"/>
            <op id="booth-site-restart" name="restart" interval="0s" timeout="20"/>
          </operations>
        </primitive>
      </group>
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
          <meta_attributes id="vip-meta">
            <nvpair id="vip-meta-failure-timeout" name="failure-timeout" value="0"/>
          </meta_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
            <op id="vip-monitor" name="monitor" interval="5s" timeout="30s" on-fail="stop"/>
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
