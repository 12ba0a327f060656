# SPDX-License-Identifier: GPL-2.0-or-later
"""Chooses the language of the screen and the report. Messages of the cluster stay in English."""

from __future__ import annotations

from acceptance.japanese import JAPANESE

LANGUAGES = ("en", "ja")
current = "en"


def choose(language: str) -> None:
    global current
    current = language


def tr(text: str, **values: object) -> str:
    """Translate an English text, and fill in its fields."""
    return (JAPANESE[text] if current == "ja" else text).format(**values)
