# SPDX-License-Identifier: GPL-2.0-or-later
"""The pictures of the Japanese manual."""

import pytest
from tools.japanese_pictures import ENGLISH, JAPANESE, japanese_of, translate


def test_are_translations_of_the_current_pictures() -> None:
    """After a change in docs/images, run `make generated`."""
    pictures = sorted(ENGLISH.glob("*.svg"))
    assert sorted(JAPANESE.iterdir()) == [japanese_of(picture) for picture in pictures]
    for picture in pictures:
        assert japanese_of(picture).read_text() == translate(picture.read_text())


def test_every_text_is_translated() -> None:
    assert translate('<text x="1">n2 boots</text>') == '<text x="1">n2 が再び起動</text>'
    with pytest.raises(ValueError, match='no translation of "n2 sleeps"'):
        translate("<text>n2 sleeps</text>")
