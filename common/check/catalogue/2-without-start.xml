<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<findings title="The service on a standby" title-ja="待機系のサービス">
  <finding id="runs-on-standby" scope="resource" severity="error" failover="impossible">
    <cause>the service runs on this standby although the cluster has not started it, or another program passes its checks</cause>
    <cause-ja>クラスターが起動していないのに、この待機系でサービスが動いています。または、別のプログラムが監視に応答しています</cause-ja>
    <remedy>stop it on the standby by hand, before any cleanup, and see whether it has done work that the active node has done too; if nothing runs there, give the resource a check that fails on a standby</remedy>
    <remedy-ja>クリーンアップの前に待機系のサービスを手動で停止し、稼働系と重複して処理していないか確認する。何も動いていない場合は、待機系では失敗する監視をリソースに設定する</remedy-ja>
    <page>reference/generic-service.md#checks</page>
  </finding>
  <finding id="ready-command-fails" scope="resource" severity="warning" exit="1">
    <cause>your command says that this node could not start the service: {error}</cause>
    <cause-ja>確認コマンドによると、このノードではサービスを起動できません: {error}</cause-ja>
    <remedy>repair what the command in the parameter ready tests on that node</remedy>
    <remedy-ja>パラメーター ready のコマンドが確認している内容を、そのノードで修復する</remedy-ja>
    <page>reference/generic-service.md#checks</page>
  </finding>
</findings>
