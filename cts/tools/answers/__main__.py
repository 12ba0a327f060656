# SPDX-License-Identifier: GPL-2.0-or-later
"""Lists the differences between recorded answers of AWS and the lab's answers to the same actions.

Lines with "!" concern something that the agents read. The exit code is 0 with or without
differences, and 2 if the recordings cannot be read.
"""

import argparse
import sys
from collections import defaultdict
from pathlib import Path

from lab.state import clean_up_on_sigterm

from tools.answers import differences, recordings, simulated
from tools.answers.actions import ACTIONS, READ_OF_ERRORS
from tools.answers.differences import Difference
from tools.answers.recordings import Recording


def _compare(lab: simulated.Simulated, group: list[Recording]) -> tuple[str, list[Difference]]:
    """Compare recordings of one action, status and error code. Returns a remark, too."""
    action, aws = group[0].action, group[0].answer
    if aws.status != 200 and not aws.code:
        return "not compared: AWS did not send this answer, it has no error code", []
    if simulated.can_cause(action, aws.code):
        answer = lab.ask(action, aws.code)
        read = READ_OF_ERRORS if aws.code else ACTIONS[action].read
        found = [*differences.of_result(aws, answer), *differences.of_form(group, answer, read)]
        has_body = any(item.answer.root is not None for item in group)
        return "" if has_body else "body not compared: it is too large or not XML", found
    if not aws.code:
        return "not compared: no agent calls this action", []
    if action not in ACTIONS:
        is_ec2 = aws.root is not None and aws.root.tag == "Response"
        action = "DescribeRouteTables" if is_ec2 else "GetHostedZone"
    found = list(differences.of_form(group, lab.ask(action, "AccessDenied"), READ_OF_ERRORS))
    return "status and code not compared: the lab was asked for another error", found


def report(lab: simulated.Simulated, recorded: list[Recording]) -> str:
    """Return the differences for each kind of answer, and a summary."""
    groups = defaultdict(list)
    for item in recorded:
        groups[item.action, item.answer.status, item.answer.code].append(item)
    lines: list[str] = []
    everything: list[Difference] = []
    for (action, status, code), group in sorted(groups.items()):
        remark, found = _compare(lab, group)
        lines.append(f"{action} {status} {code}".rstrip())
        if remark or not found:
            lines.append(f"    {remark or 'no difference'}")
        for one in sorted(found, key=lambda one: not one.is_read):
            lines.append(
                f"  {'!' if one.is_read else ' '} {one.what}: AWS {one.aws}, lab {one.lab}"
            )
        everything += found
    read = sum(one.is_read for one in everything)
    counts = f"recordings: {len(recorded)}, differences: {len(everything)}"
    return "\n".join([*lines, f"{counts}, in what the agents read (!): {read}"])


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.answers", description=__doc__)
    parser.add_argument("directory", metavar="RECORDINGS", help="a directory with files *.http")
    directory = parser.parse_args().directory
    if not directory:
        parser.error("name the directory of the recordings")
    try:
        recorded = recordings.read_all(Path(directory))
    except (OSError, recordings.RecordingError) as error:
        parser.error(str(error))
    clean_up_on_sigterm()
    with simulated.running() as lab:
        print(report(lab, recorded))
    return 0


if __name__ == "__main__":
    sys.exit(main())
