# SPDX-License-Identifier: GPL-2.0-or-later
"""The limits of SNS that moto does not check. Source: SNS API Reference, "Publish"."""

import unicodedata

from lab.aws.errors import AwsError

_SUBJECT_MAX = 99
# The parser of a request puts this character in place of invalid UTF-8.
_INVALID = "\N{REPLACEMENT CHARACTER}"


def check_publish(region: str, params: dict[str, str]) -> None:
    """Raise the error with which the endpoint of a region refuses a message."""
    subject, message = params.get("Subject"), params.get("Message")
    if params.get("TopicArn", "").split(":")[2:4] != ["sns", region]:
        raise AwsError("InvalidParameter", "Invalid parameter: TopicArn")
    if not message or _INVALID in message:
        raise AwsError("InvalidParameter", "Invalid parameter: Message")
    if subject is not None and (
        not 0 < len(subject) <= _SUBJECT_MAX
        or _INVALID in subject
        or any(unicodedata.category(character) in ("Cc", "Zl", "Zp") for character in subject)
    ):
        raise AwsError("InvalidParameter", "Invalid parameter: Subject")
