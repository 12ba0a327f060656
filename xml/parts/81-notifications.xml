<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- The messages cover the cluster, but one service has their options and their permission. -->
<part if="notifies" en="Notifications" ja="通知">
  <option name="notify_topic" kind="topic-arn" argument="ARN" en="An SNS topic for the events and alarms of the whole cluster." ja="クラスター全体のイベントと異常を通知する SNS トピック。"/>
  <option name="notify_command" kind="path" argument="PROGRAM" en="A program on each node that gets the same messages." ja="同じ通知を受け取るプログラム (各ノードに配置する)。"/>
  <option name="notify_language" kind="language" argument="LANGUAGE" en="The language of the messages: en or ja. Default: en." ja="通知の言語 (en または ja)。既定値は en。"/>
  <set name="notifying_service" cib="crm_config/*/nvpair[@name!='{options_property}'][contains(@name, '-setup-options')]
    [contains(@value, ' --notify-')]"/>
  <refuse if="notifying_service"
    en="Another service has the options --notify-*, and its messages cover the whole cluster. Leave them out here, or first clear them there by --without. It has: {notifying_service}"
    ja="--notify-* は他のサービスで指定済みで、その通知はクラスター全体が対象です。ここでは省略するか、先にそのサービスで --without により解除してください。そのサービスのオプション: {notifying_service}"/>
  <notice en="After cluster.sh, try the messages: ocf-aws notify --test" ja="cluster.sh の実行後、ocf-aws notify --test で通知を確認してください。"/>
  <set name="calls_aws" value="yes" if="notify_topic"/>
  <aws name="sns:Publish" value="{notify_topic}" if="notify_topic"
    en="The topic for notifications. Nodes without a way to the internet need a VPC endpoint for SNS."
    ja="通知先のトピック。インターネットへの経路がないノードには、SNS の VPC エンドポイントが必要。"/>
  <resource id="health">
    <param name="notify_topic" value="{notify_topic}" if="notify_topic" en="The topic for notifications." ja="通知先のトピック。"/>
    <param name="notify_command" value="{notify_command}" if="notify_command" en="The program for notifications." ja="通知を受け取るプログラム。"/>
    <param name="notify_language" value="{notify_language}" if="notify_language" en="The language of the notifications." ja="通知の言語。"/>
  </resource>
</part>
