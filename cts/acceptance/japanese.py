# SPDX-License-Identifier: GPL-2.0-or-later
"""The Japanese texts of the screen and the report, by their English texts."""

JAPANESE = {
    "Another node serves the clients. No action fails, and no node is fenced.": (
        "別のノードがクライアントに応答する。失敗する操作はなく、ノードはフェンシングされない。"
    ),
    "A monitor notices it within its interval and timeout, and the cluster reacts as on-fail says.": (
        "監視操作が、監視間隔とタイムアウトの合計時間内に検知し、クラスターが on-fail の設定どおりに動作する。"
    ),
    "Service killed ({program})": "サービスの強制終了 ({program})",
    "The node is fenced, and only then another node serves the clients.": (
        "ノードがフェンシングされ、その後に別のノードがクライアントに応答する。"
    ),
    "One side is fenced, and the other one serves the clients.": (
        "片側がフェンシングされ、もう一方がクライアントに応答する。"
    ),
    "Nothing stops or moves, no node is fenced, and clients miss no answer.": (
        "停止も移動もフェンシングも起きず、クライアントへの応答は途切れない。"
    ),
    "the cut has no effect on {node}": "{node} で通信の遮断が効いていません",
    "no fence device uses EC2": "EC2 を使うフェンスデバイスがありません",
    "install nftables on {nodes}": "{nodes} に nftables をインストールしてください",
    "Standby stopped and started ({options})": "待機系ノードの停止と起動 ({options})",
    "Address of {id} removed by hand": "{id} のアドレスを手動で削除",
    "Target of {id} changed by hand in AWS": "{id} の切り替え先を AWS 上で手動で変更",
    "the service to stop answering": "サービスの応答の停止",
    "open connections to end": "確立済みの接続の終了",
    "a client that waits": "応答待ちのクライアント",
    "a client that sends": "送信中のクライアント",
    "{who} still hangs; check reset_connections, security groups and firewalls": (
        "{who}が待ち続けています。reset_connections、セキュリティグループ、ファイアウォールを確認してください"
    ),
    "{who} was not measured: the server had closed its connection": (
        "{who}は、サーバーが先に接続を閉じたため、測定できませんでした"
    ),
    "{who} learned of the loss after {seconds:.1f} s": "{who}は、{seconds:.1f} 秒後に切断を検知しました",
    "moved by standby mode instead: {refusal}": "代わりにスタンバイモードで切り替えました: {refusal}",
    "Planned move": "計画切り替え",
    "Planned move back": "計画切り替え (切り戻し)",
    "Active node powered off by EC2": "EC2 による稼働系ノードの電源断",
    "Active node cut off": "稼働系ノードの全通信断",
    "Nodes cut from each other": "ノード間の通信断",
    "Metadata service unreachable": "メタデータサービスへの通信断",
    "name a role for AWS FIS with --fis-role": "--fis-role で AWS FIS のロールを指定してください",
    "Errors of EC2's API, by AWS FIS": "EC2 API のエラー (AWS FIS)",
    "EC2's API unreachable": "EC2 API への通信断",
    "Volumes paused, by AWS FIS": "ボリュームの I/O 停止 (AWS FIS)",
    "The cluster is healthy": "クラスターが正常である",
    "Clients reach {name}": "クライアントが {name} に接続できる",
    "the cluster has no resource with an agent of ocf:aws": (
        "クラスターに ocf:aws のリソースがありません"
    ),
    "no resource leads clients to one active node, so there are no cases": (
        "クライアントを 1 台の稼働系ノードに誘導するリソースがないため、障害試験の対象はありません"
    ),
    "node": "ノード",
    "instance": "インスタンス",
    "Availability Zone": "アベイラビリティーゾーン",
    "system": "OS",
    "All services of the cluster {name} will be interrupted, and nodes will lose their power. Have a backup.": (
        "クラスター {name} のすべてのサービスが中断され、ノードの電源が切れます。バックアップを取得しておいてください。"
    ),
    "a failover needs two nodes": "フェイルオーバーには 2 台のノードが必要です",
    "Plan:": "実施計画:",
    "Type yes to go on:": "続行するには yes と入力してください:",
    "a check has failed; correct that before the cluster is disrupted": (
        "不合格の確認項目があります。障害試験の前に修正してください"
    ),
    "the plan was not confirmed": "実施計画が承認されませんでした",
    "interrupted": "中断されました",
    "no case applies to this cluster": "このクラスターで実施できる試験項目がありません",
    "no cluster runs on {host}; start it there": (
        "{host} でクラスターが動いていません。起動してください"
    ),
    "the hosts {hosts} are the nodes {found}; name each of the nodes {nodes} once": (
        "ホスト {hosts} はノード {found} です。ノード {nodes} を 1 回ずつ指定してください"
    ),
    "{resource} is not {role} again": "{resource} が {role} に戻っていません",
    "checking {node}": "{node} を確認しています",
    "no standby of {resource} has all data": (
        "{resource} に、データの同期が完了した待機系がありません"
    ),
    "the CIB's section {section} has changed": "CIB の {section} セクションが変わっています",
    "ssh to {host} has ended: {said}": "{host} への ssh が終了しました: {said}",
    "{host} does not answer": "{host} が応答しません",
    "the experiment to run": "実験の開始",
    "EC2 to answer with errors": "EC2 のエラー応答",
    "{node} has no data volume": "{node} にデータボリュームがありません",
    "{seconds:.1f} s": "{seconds:.1f} 秒",
    "no option": "オプションなし",
    "stopped after {stop}; the node read itself as running for {own}; running {start} after StartInstances": (
        "stopped まで {stop}。ノード自身には {own}後まで running と見えた。StartInstances から running まで {start}"
    ),
    "none": "なし",
    "none; softdog is available": "なし (softdog は利用可能)",
    "SearchTransitGatewayRoutes with several destinations finds": (
        "複数の送信先を指定した SearchTransitGatewayRoutes の結果"
    ),
    "A change of {id} ({agent}) reaches clients": "{id} ({agent}) の変更がクライアントに届くまで",
    "{node} to be {state}": "{node} の {state} への遷移",
    "{node}: pauses that Corosync has recorded (token {token})": (
        "{node}: Corosync が記録した一時停止 (token {token})"
    ),
    "{node}: watchdog": "{node}: ウォッチドッグ",
    "{node}: purchase option; stop protection; dry run of a stop": (
        "{node}: 購入オプション、停止保護、停止のドライラン"
    ),
    "A dry run of AssociateAddress answers": "AssociateAddress のドライランの応答",
    "UnassignIpv6Addresses for ::1 answers": "::1 に対する UnassignIpv6Addresses の応答",
    "Planned move to the first node": "元のノードへの計画切り替え",
    "restoring: {problem}": "復旧中: {problem}",
    "the cluster could not be restored; see crm_mon -1A: {problems}": (
        "クラスターを復旧できませんでした。crm_mon -1A を確認してください: {problems}"
    ),
    "while the cluster was restored, clients had no answer for {seconds:.1f} s": (
        "クラスターの復旧中に、クライアントへの応答が {seconds:.1f} 秒途切れました"
    ),
    "the cluster is not healthy: {problems}": "クラスターが正常ではありません: {problems}",
    "no other node may run {name}": "{name} を実行できるノードが他にありません",
    "the service to answer again": "サービスの応答再開",
    "Restoring the cluster. After another Ctrl-C the nodes do it alone.": (
        "クラスターを復旧しています。もう一度 Ctrl-C を押すと、残りは各ノードが行います。"
    ),
    "{node} counted as fenced, but was not reset": (
        "{node} はフェンシング済みと見なされましたが、再起動していません"
    ),
    "waiting for {what}": "{what}を待っています",
    "Acceptance test of the cluster {name}": "クラスター {name} の受け入れ試験",
    "no answer for {seconds:.1f} s": "無応答 {seconds:.1f} 秒",
    "detection": "検知",
    "fencing": "フェンシング",
    "takeover": "引き継ぎ",
    "service": "サービス",
    "Cases": "障害試験",
    "Checks": "設定の確認",
    "Measurements": "測定値",
    "Nodes": "ノード",
    "verdict": "判定",
    "case": "試験項目",
    "began": "開始時刻",
    "outage (s)": "無応答 (秒)",
    "The test has ended early: {reason}": "試験は途中で終了しました: {reason}",
    "Nothing was broken, so this report does not show that failover works.": (
        "障害試験は実施していません。この報告書は、フェイルオーバーの動作を示すものではありません。"
    ),
    "Expected: {promise}": "期待する結果: {promise}",
    "The cluster was healthy at the end, with its configuration unchanged.": (
        "終了時のクラスターは正常で、設定は試験前と同じです。"
    ),
    "check": "確認項目",
    "what": "項目",
    "value": "値",
    "skipped": "対象外",
    "passed": "合格",
    "warning": "注意",
    "FAILED": "不合格",
    "{client} gets no answer from {asked}; check its route and the security groups, or name the service with --port or --connect": (
        "{client} から {asked} への要求に応答がありません。ルートとセキュリティグループを確認するか、--port または --connect でサービスを指定してください"
    ),
    "the service does not run": "サービスが動いていません",
    "name a machine of the clients with --client": (
        "--client でクライアントのマシンを指定してください"
    ),
    "say with --connect HOST:PORT where clients reach the service": (
        "クライアントの接続先を --connect HOST:PORT で指定してください"
    ),
    "--resource {given}: the cluster has no such service; allowed: {allowed}": (
        "--resource {given}: そのサービスはクラスターにありません。指定できる値: {allowed}"
    ),
    "--port, --connect and --request need --resource; allowed: {allowed}": (
        "--port、--connect、--request には --resource が必要です。指定できる値: {allowed}"
    ),
    "an answer before the fault": "障害発生前の応答",
    "{node} runs the service": "サービスは {node} で稼働",
    "a monitor to notice the fault": "監視操作による検知",
    "the cluster has given up {nodes}": "クラスターが {nodes} を切り離した",
    "{seconds:.0f} s without a disturbance": "{seconds:.0f} 秒間の安定稼働",
    "the takeover began after {took:.1f} s; the manual's limit is {limit:.1f} s": (
        "{took:.1f} 秒後に引き継ぎを開始 (マニュアルの上限は {limit:.1f} 秒)"
    ),
    "{one} and {other} ran the service at the same time": (
        "{one} と {other} で同時にサービスが動きました"
    ),
    "fencing does not work, so no further case is played": (
        "フェンシングが機能していないため、以降の試験項目は実施しません"
    ),
    "a node to be fenced": "フェンシングの完了",
    "on-fail={value}: the service waits for the operator's cleanup": (
        "on-fail={value} のため、運用者が cleanup を実行するまでサービスは復旧しません"
    ),
    "restored before the case: {problems}": "この項目の前に復旧しました: {problems}",
    "{node} was fenced": "{node} がフェンシングされました",
    "{resource} was stopped or started": "{resource} が停止または起動されました",
    "the client has missed answers": "クライアントへの応答が途切れました",
    "crm_mon has shown: {line}": "crm_mon の表示: {line}",
    "waited {seconds:.0f} s in vain for {what}": (
        "{what}を {seconds:.0f} 秒待ちましたが、確認できませんでした"
    ),
    "no single program is known to belong to the service's resources; see --port": (
        "サービスのリソースに属するプログラムを 1 つに特定できません。--port の説明を参照してください"
    ),
    "no resource is known to listen on a port; name it with --port": (
        "リソースが待ち受けるポートを特定できません。--port で指定してください"
    ),
    "no resource to which this case applies": "この試験項目の対象となるリソースがありません",
    "not checked: {reason}": "未確認: {reason}",
    "The node counts as fenced, and only then another node serves the clients.": (
        "ノードがフェンシング済みとなり、その後に別のノードがクライアントに応答する。"
    ),
    "this case does not show that fencing stops the node; isolate does": (
        "フェンシングがノードを停止できることは、この項目ではなく isolate で確認します"
    ),
    "fencing to start {instance}, the instance of {node}": (
        "フェンシングによる {node} のインスタンス {instance} の起動"
    ),
    "the status and a request after the fault": "障害発生後の状態と要求の結果",
    "the connection to {host} has ended": "{host} との接続が切れました",
    "played again: {reason}": "再実施: {reason}",
    "unknown; this Corosync has no statistics": ("不明 (この Corosync には統計情報がありません)"),
    "Cases that were not selected: {names}": "選択されなかった試験項目: {names}",
    "incomplete ({verdict} as far as tested)": "未完了 (実施した範囲では{verdict})",
    "ocf-aws check finds no problem": "ocf-aws check で問題が見つからない",
    "No fence device names a wrong instance": "フェンスデバイスに誤ったインスタンスが指定されていない",
    "{device} takes {found} for {node}, whose instance is {instance}; correct its pcmk_host_map": (
        "{device} は {node} を {found} とみなしていますが、実際は {instance} です。pcmk_host_map を修正してください"
    ),
    "only an operator fails over": "フェイルオーバーは手動でのみ行います",
    "Planned move to the other region and back": "別リージョンへの計画切り替えと切り戻し",
    "Each region takes over with all data, and serves the clients.": (
        "各リージョンがすべてのデータを引き継ぎ、クライアントにサービスを提供する。"
    ),
    "name a node there with --other-region": "相手のリージョンのノードを --other-region で指定してください",
    "ocf-aws status on {host} to show no problem": "{host} の ocf-aws status の正常化",
}
