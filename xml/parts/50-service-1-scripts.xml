<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="scripts" en="Your own commands, which all nodes have" ja="全ノードにある独自のコマンド">
  <option name="start" kind="text" argument="COMMAND" en="Starts the service and returns. Append &amp; if it stays in the foreground." ja="サービスを起動して終了するコマンド。常駐する場合は末尾に &amp; を付ける。"/>
  <option name="stop" kind="text" argument="COMMAND" en="Stops it. Remaining processes are ended, so `true` may do." ja="停止するコマンド。残ったプロセスは終了されるため、`true` でもよい。"/>
  <require name="start"/>
  <require name="stop"/>
  <resource id="{prefix}service">
    <param name="start" value="{start}" en="The command that starts the service." ja="サービスを起動するコマンド。"/>
    <param name="stop" value="{stop}" en="The command that stops it. The agent ends the remaining processes." ja="停止するコマンド。残ったプロセスはエージェントが終了させる。"/>
  </resource>
  <step of="node" file="scripts.sh" rank="8" uses="name start stop user check check_port check_url addresses"/>
  <step of="cluster" file="scripts.sh" rank="49" uses="start stop directory"/>
</part>
