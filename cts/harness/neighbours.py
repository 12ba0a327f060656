# SPDX-License-Identifier: GPL-2.0-or-later
"""The neighbours of a cluster, as tests meet them."""

from lab.handle import Lab

STAGING = "444444444444"


def second_account(lab: Lab) -> list[str]:
    """Build the lab's scenario in another account; return the variables of its administrator."""
    return variables(lab.control.twin(STAGING))


def variables(key: dict[str, str]) -> list[str]:
    """Return temporary credentials of the control API as variables."""
    return [
        f"AWS_ACCESS_KEY_ID={key['AccessKeyId']}",
        f"AWS_SECRET_ACCESS_KEY={key['SecretAccessKey']}",
        f"AWS_SESSION_TOKEN={key['Token']}",
    ]
