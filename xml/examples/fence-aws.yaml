# SPDX-License-Identifier: GPL-2.0-or-later
# A web server in a cluster that fences by the distribution's fence_aws.
# ディストリビューションの fence_aws でフェンシングするクラスターの Web サーバー。
cluster:
  fencing: fence_aws
  instances: {n1: i-0a000000000000001, n2: i-0a000000000000002}
  # The next keys only let `ocf-aws plan` run without the cluster.
  # 以下のキーは、クラスターなしで `ocf-aws plan` を実行する場合にだけ必要。
  region: ap-northeast-1
  nodes: {n1: 10.0.2.10, n2: 10.0.4.10}
services:
  web:
    service: nginx
    ip: 10.1.0.10
    clients: 10.0.0.0/16
