# SPDX-License-Identifier: GPL-2.0-or-later
"""Each block of commands in README.md and docs/ is run from its page by a test, or is listed here."""

import re
from pathlib import Path

from harness.pages import english_pages
from lab.state import REPOSITORY

TESTS = REPOSITORY / "cts" / "tests"
# A block has no heading, even if a line of it begins with "#".
HEADING_OR_BLOCK = re.compile(r"^#+ ([^\n]+)$|^ *```(\w*)\n.*?^ *```$", re.DOTALL | re.MULTILINE)

# Sections whose commands no test reads, with the reason.
NOT_READ = {
    ("docs/set-up/install.md", "Keep the address"): "harness/machines.py runs it",
    ("README.md", "ocf-aws"): "the demo and the tests themselves",
    ("README.md", "Protect a service"): "test_setup_pages.py plans its file",
    (
        "docs/set-up/cloudformation.md",
        "Create the stack",
    ): "needs AWS; test_cloudformation.py checks it",
    (
        "docs/set-up/cloudformation.md",
        "Delete the stack",
    ): "needs AWS; test_stack.py deletes the lab's",
    ("docs/set-up/terraform.md", "Your own Terraform or Ansible"): "needs AWS",
    (
        "docs/operate/disaster-recovery.md",
        "A mirrored disk over VPC peering",
    ): "test_setup_pages.py has it",
    ("docs/operate/disaster-recovery.md", "PostgreSQL on four nodes"): "test_setup_pages.py has it",
    (
        "docs/operate/operations.md",
        "Patching and upgrading a node",
    ): "test_operations_page.py runs it",
    ("docs/operate/operations.md", "Releasing an application"): "test_operations_page.py runs it",
    ("docs/operate/operations.md", "A preferred node"): "test_verbs.py runs it",
    ("docs/set-up/aws-script.md", "Changing and removing"): "names the order of the steps",
    ("docs/operate/changing.md", "Changing a service"): "test_apply.py takes such steps",
    ("docs/operate/changing.md", "Preparing a new or replaced node"): "truth/chores.py has them",
    ("docs/operate/changing.md", "The file of a running cluster"): "test_apply.py takes such steps",
    ("docs/operate/changing.md", "Removing a service"): "test_apply.py takes such steps",
    ("docs/operate/notifications.md", "With the file"): "test_notifications.py runs that command",
    ("docs/operate/monitoring.md", "The agent"): "needs the CloudWatch agent",
    ("docs/set-up/install.md", "RHEL 9 and 10"): "needs that system",
    ("docs/set-up/install.md", "SLES 15 SP6"): "needs that system",
}
# These pages have tests of their own, which run other files or whole pages.
OTHER_PAGES = {
    "docs/set-up/drbd.md",
    "docs/set-up/migration.md",
    "docs/set-up/nfs.md",
    "docs/set-up/postgresql.md",
    "docs/operate/postgresql.md",
    "docs/set-up/sap-hana.md",
    "docs/set-up/service.md",
}


def sections_with_commands(page: Path) -> list[str]:
    """Return the headings with a block of commands directly below."""
    heading, found = "", []
    for match in HEADING_OR_BLOCK.finditer(page.read_text()):
        if match[1]:
            heading = match[1]
        elif not match[2]:
            found.append(heading)
    return found


def test_all_commands_of_the_manual_are_run_or_listed() -> None:
    """A test names the page and the heading, as in commands("docs/set-up/cluster.md", "Fencing")."""
    sections = {
        (str(page.relative_to(REPOSITORY)), heading)
        for page in english_pages()
        for heading in sections_with_commands(page)
    }
    tests = "".join(path.read_text() for path in TESTS.glob("cluster/*.py"))
    not_read = {
        (page, heading)
        for page, heading in sections
        if page not in OTHER_PAGES
        and not re.search(rf'"{re.escape(page)}",\s*"{re.escape(heading)}"', tests)
    }
    assert not_read == NOT_READ.keys()
