<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="!data=none" en="Existing data" ja="既存データ">
  <option name="import" kind="path" argument="PATH" en="Copy the data from this directory of the first node. It stays as it is." ja="最初のノードのこのディレクトリからデータをコピーする。コピー元は変更しない。"/>
</part>
