<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="stops_instances">
  <set name="calls_aws" value="yes"/>
  <resource id="fence" agent="stonith:fence_ec2_instance" rank="5" if="!has_device !regions !fencing=fence_aws"
    en="Stops the instance of a lost node. One device fences all nodes of the VPC."
    ja="応答しないノードのインスタンスを停止する。1 つのデバイスで、VPC 内の全ノードをフェンシングする。">
    <param name="pcmk_reboot_timeout" value="{fencing_timeout}"
      en="The agent waits until EC2 says that the instance has stopped, which may take minutes."
      ja="エージェントは、EC2 がインスタンスの停止を報告するまで待つ。数分かかることがある。"/>
    <op name="start" timeout="60s"
      en="The start calls the API of EC2, and has time to retry."
      ja="起動時に EC2 の API を呼び出すため、再試行の時間を見込む。"/>
    <op name="monitor" interval="60s" timeout="60s"
      en="The monitor shows a device that no longer works before it is needed."
      ja="デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。"/>
  </resource>
</part>
