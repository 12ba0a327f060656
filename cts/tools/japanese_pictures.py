# SPDX-License-Identifier: GPL-2.0-or-later
"""Translates the pictures of the manual into Japanese: docs/images to docs/ja/images."""

import re
import sys
from pathlib import Path

from lab.state import REPOSITORY

ENGLISH = REPOSITORY / "docs" / "images"
JAPANESE = REPOSITORY / "docs" / "ja" / "images"

_TEXT = re.compile(r"(<text[^>]*>)([^<]+)(</text>)")
_NODE = r"(n\d)"
# What a whole text matches, and its translation. The first match counts.
_PHRASES = {
    # all pictures
    r"([+-]?[\d.]+) s": r"\1 秒",
    r"client": "クライアント",
    r"off": "停止",
    # failover.svg
    r"up": "待機",
    r"serves": "稼働",
    rf"to {_NODE}": r"\1 へ",
    r"route in (\S+)": r"\1 のルート",
    rf"Switchover: {_NODE} to {_NODE}": r"計画切り替え: \1 から \2 へ",
    rf"Node killed: {_NODE} to {_NODE}": r"ノードの電源断: \1 から \2 へ",
    r"The client: (\S+) s without an answer, (\d+) of (\d+) requests lost": (
        r"クライアントの中断時間: \1 秒 (リクエスト \3 件中 \2 件が失敗)"
    ),
    r"first request lost": "最初に失敗したリクエスト",
    r"request without an answer": "応答のなかったリクエスト",
    rf"(\S+) started on {_NODE}": r"\2 で \1 が起動",
    rf"(\S+) stopped on {_NODE}": r"\2 で \1 が停止",
    rf"{_NODE} loses its power": r"\1 の電源断",
    rf"{_NODE} is lost for the cluster": r"クラスターが \1 の障害を検知",
    rf"{_NODE} is fenced": r"\1 のフェンシングが完了",
    rf"{_NODE} boots": r"\1 が再び起動",
    rf"AWS has switched {_NODE} off": r"AWS が \1 を停止",
    rf"every route leads to {_NODE}": r"全ルートが \1 を指す",
    rf"client answered by {_NODE}": r"\1 がクライアントに応答",
    # region-lost.svg
    r"A region is lost, and comes back": "リージョンが失われ、復旧する",
    r"Requests lost: tokyo (\d+), osaka (\d+), singapore (\d+)": (
        r"失敗したリクエスト: 東京 \1 件、大阪 \2 件、シンガポール \3 件"
    ),
    r"client tokyo": "東京",
    r"client osaka": "大阪",
    r"client singapore": "シンガポール",
    r"has the address": "アドレスあり",
    r"no answer": "応答なし",
    rf"answered by {_NODE}": r"\1 が応答",
    r"Tokyo is lost, with its API": "東京が API ごと失われる",
    rf"the operator: {_NODE} and {_NODE} are off": r"運用者が \1 と \2 を停止済みと宣言",
    r"Osaka and Singapore are served": "大阪とシンガポールに応答",
    r"Tokyo is back": "東京が復旧",
    rf"every route of Tokyo leads to {_NODE}": r"東京の全ルートが \1 を指す",
    # regions.svg
    r"active": "稼働系",
    r"standby": "待機系",
    r"arbiter": "アービター",
    r"quorum device": "クォーラムデバイス",
    r"or booth": "または booth",
    r"peering": "ピアリング",
    r"route: (\S+)": r"ルート: \1",
    r"VPC route tables": "VPC ルートテーブル",
    rf"→ eni of {_NODE}": r"→ \1 の ENI",
    r"→ VPC attachment": "→ VPC アタッチメント",
    # comparison.svg
    r"How long clients get no answer": "クライアントの中断時間",
    r"Seconds, shorter is better": "単位は秒。短いほど良い",
    r"Planned move": "計画切り替え",
    r"to the other node": "もう一方のノードへ",
    r"Node killed": "ノードの電源断",
    r"with detection and fencing": "検知とフェンシングを含む",
    r"AWS API fails for 2 minutes": "AWS の API が 2 分間失敗",
    r"while the service is healthy": "サービスは正常",
    # vpc.svg
    r"The virtual IP address (\S+) lies outside this network": (
        r"仮想 IP アドレス \1 は、このネットワークに含まれない"
    ),
    r"Availability Zone (\w), subnet (\S+)": r"アベイラビリティーゾーン \1、サブネット \2",
    r"route table": "ルートテーブル",
    rf"(\S+) → eni of {_NODE}": r"\1 → \2 の ENI",
    r"security group": "セキュリティグループ",
    r"from clients: the port of the service": "クライアントからはサービスのポートを許可",
    rf"{_NODE}, active": r"\1 (稼働系)",
    rf"{_NODE}, standby": r"\1 (待機系)",
    r"([\d.]+) and ([\d.]+)": r"\1 と \2",
    r"source/destination check off": "送信元/送信先チェック: 無効",
    r"role: move routes, stop and start nodes": "ロール: ルートの変更、ノードの停止と起動",
    r"VPC endpoint or NAT gateway": "VPC エンドポイントまたは NAT ゲートウェイ",
    r"API of EC2": "EC2 の API",
    r"((?:UDP|TCP) \d+|HTTPS|IMDSv2)": r"\1",
    # names, which stay as they are
    r"((?:→ )?(?:Transit Gateway|[a-z0-9]+(?:-[a-z0-9]+)+)|awseip|awsvip|vpcs|peers|[\d.]+)": r"\1",
    rf"({_NODE}(?:, \S+)?|VPC \S+|ClusterLabs resource-agents)": r"\1",
}


def translate(picture: str) -> str:
    """Return a picture with Japanese texts. Raises ValueError for a text without a translation."""
    return _TEXT.sub(lambda found: found[1] + _translated(found[2]) + found[3], picture)


def _translated(text: str) -> str:
    for phrase, japanese in _PHRASES.items():
        found = re.fullmatch(phrase, text)
        if found:
            return found.expand(japanese)
    raise ValueError(f'no translation of "{text}"')


def japanese_of(english: Path) -> Path:
    """Return the path of a picture's translation."""
    return JAPANESE / english.name


def main() -> int:
    """Write the translations of all pictures, and remove those of deleted pictures."""
    JAPANESE.mkdir(exist_ok=True)
    for picture in sorted(ENGLISH.glob("*.svg")):
        japanese_of(picture).write_text(translate(picture.read_text()))
    for translation in JAPANESE.glob("*.svg"):
        if not (ENGLISH / translation.name).exists():
            translation.unlink()
    return 0


if __name__ == "__main__":
    sys.exit(main())
