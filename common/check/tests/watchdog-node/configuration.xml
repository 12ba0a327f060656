<!-- SPDX-License-Identifier: GPL-2.0-or-later
     What cibadmin prints on a node of a lab with watchdogs and a quorum device, Pacemaker 2.1.5. -->
<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="2s"/>
      <nvpair id="cib-bootstrap-options-attempts" name="stonith-max-attempts" value="INFINITY"/>
      <nvpair id="cib-bootstrap-options-stonith-watchdog-timeout" name="stonith-watchdog-timeout" value="15s"/>
      <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="true"/>
      <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
      <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="fence"/>
    </cluster_property_set>
  </crm_config>
  <nodes>
    <node id="1" uname="n1">
      <instance_attributes id="nodes-1">
        <nvpair id="nodes-1-ec2-instance" name="ec2-instance" value="i-93d4d260b5c6a7505"/>
      </instance_attributes>
    </node>
    <node id="2" uname="n2">
      <instance_attributes id="nodes-2">
        <nvpair id="nodes-2-ec2-instance" name="ec2-instance" value="i-53beb5cdcfdd1e993"/>
      </instance_attributes>
    </node>
  </nodes>
  <resources>
    <primitive id="fence-n1" class="stonith" type="fence_ec2_instance">
      <instance_attributes id="fence-n1-attributes">
        <nvpair id="fence-n1-region" name="region" value="ap-northeast-1"/>
        <nvpair id="fence-n1-pcmk_host_map" name="pcmk_host_map" value="n1:i-93d4d260b5c6a7505"/>
        <nvpair id="fence-n1-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        <nvpair id="fence-n1-attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1"/>
        <nvpair id="fence-n1-attributes-next_level_after" name="next_level_after" value="10s"/>
        <nvpair id="fence-n1-attributes-pcmk_action_limit" name="pcmk_action_limit" value="-1"/>
      </instance_attributes>
      <operations>
        <op id="fence-n1-start" name="start" interval="0s" timeout="60s"/>
        <op id="fence-n1-monitor" name="monitor" interval="60s" timeout="60s"/>
      </operations>
      <meta_attributes id="fence-n1-meta">
        <nvpair id="fence-n1-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </primitive>
    <primitive id="fence-n2" class="stonith" type="fence_ec2_instance">
      <instance_attributes id="fence-n2-attributes">
        <nvpair id="fence-n2-region" name="region" value="ap-northeast-1"/>
        <nvpair id="fence-n2-pcmk_host_map" name="pcmk_host_map" value="n2:i-53beb5cdcfdd1e993"/>
        <nvpair id="fence-n2-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        <nvpair id="fence-n2-attributes-pcmk_reboot_retries" name="pcmk_reboot_retries" value="1"/>
        <nvpair id="fence-n2-attributes-next_level_after" name="next_level_after" value="10s"/>
        <nvpair id="fence-n2-attributes-pcmk_action_limit" name="pcmk_action_limit" value="-1"/>
      </instance_attributes>
      <operations>
        <op id="fence-n2-start" name="start" interval="0s" timeout="60s"/>
        <op id="fence-n2-monitor" name="monitor" interval="60s" timeout="60s"/>
      </operations>
      <meta_attributes id="fence-n2-meta">
        <nvpair id="fence-n2-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </primitive>
    <primitive id="watchdog" class="stonith" type="fence_watchdog">
      <instance_attributes id="watchdog-attributes">
        <nvpair id="watchdog-attributes-pcmk_host_list" name="pcmk_host_list" value="n1 n2"/>
      </instance_attributes>
    </primitive>
  </resources>
  <constraints>
    <rsc_location id="fence-n1-elsewhere" rsc="fence-n1" node="n1" score="-INFINITY"/>
    <rsc_location id="fence-n2-elsewhere" rsc="fence-n2" node="n2" score="-INFINITY"/>
  </constraints>
  <rsc_defaults>
    <meta_attributes id="rsc-options">
      <nvpair id="rsc-options-stickiness" name="resource-stickiness" value="100"/>
    </meta_attributes>
  </rsc_defaults>
  <fencing-topology>
    <fencing-level id="fl-n1-1" target="n1" index="1" devices="fence-n1"/>
    <fencing-level id="fl-n1-2" target="n1" index="2" devices="watchdog"/>
    <fencing-level id="fl-n2-1" target="n2" index="1" devices="fence-n2"/>
    <fencing-level id="fl-n2-2" target="n2" index="2" devices="watchdog"/>
  </fencing-topology>
</configuration>
