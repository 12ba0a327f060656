# SPDX-License-Identifier: GPL-2.0-or-later
"""The real AWS CLI without the time that it takes to start. It reads ~/.aws only once."""

from pathlib import Path

from lab.handle import Lab
from lab.state import CLEAN_ENV

# Like the server, /run of a machine does not survive a boot.
DIRECTORY = "/run/aws-cli"
_START = f"""
[ ! -S {DIRECTORY}/socket ] || exit 0
mkdir -p {DIRECTORY}
cd {DIRECTORY}
printf %s "$1" >aws
printf %s "$2" >server.py
printf %s "$3" >ca.pem
chmod +x aws
$(sed -n '1s/^#!//p' "$(command -v aws)") server.py {DIRECTORY}
"""


def preloaded(lab: Lab, machine: str) -> list[str]:
    """Load the CLI on a machine, once. Returns the variables with which `aws` is that CLI."""
    here = Path(__file__).parent
    files = (here / "aws", here / "server.py", lab.files.topology_json.with_name("ca.pem"))
    lab.exec(machine, "sh", "-ec", _START, "sh", *map(Path.read_text, files), timeout_s=300)
    # Reading all authorities of the system takes longer than a call.
    return [f"PATH={DIRECTORY}:{CLEAN_ENV['PATH']}", f"AWS_CA_BUNDLE={DIRECTORY}/ca.pem"]


def killed_after(changes: int) -> list[str]:
    """Return a prefix for a command that uses the preloaded CLI. The command and its children are
    killed when AWS has answered so many changing calls, before they see the last answer.
    """
    counter = f"{DIRECTORY}/changes-left"
    line = f'echo {changes} >{counter}; LAB_CHANGES_LEFT={counter} exec "$@"'
    return ["setsid", "--fork", "--wait", "sh", "-c", line, "sh"]
