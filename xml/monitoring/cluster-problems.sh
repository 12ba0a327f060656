#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prints a line for each problem of the cluster, and exits with 1 if there is one. Run it as root.
# クラスターの問題を 1 件につき 1 行で表示し、問題があれば 1 で終了します。root で実行してください。
set -u

# `ocf-aws status` also reports a disabled service, and a cluster without instance-health.
# `ocf-aws status` は、無効化されたサービスと、instance-health のないクラスターも報告します。
! LC_ALL=C ocf-aws status --brief 2>&1 | grep -v -e '\[service-disabled\]$' -e '\[no-instance-health\]$'
