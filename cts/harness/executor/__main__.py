# SPDX-License-Identifier: GPL-2.0-or-later
"""Records the environment variables that Pacemaker gives to agents: `python -m harness.executor`.

It runs a cluster of one node and writes VERSION.json beside this file. Pacemaker is the host's own.
With --root it is that of another system's root directory, made by debootstrap with the packages
pacemaker, corosync and pacemaker-resource-agents.
"""

import argparse
import json
import re
from collections.abc import Iterator
from pathlib import Path

from lab.handle import Lab
from lab.state import LabError, until

from harness import executor
from harness.lab_names import lab_name

NODE = "n1"
AGENTS = executor.RECORDINGS / "agents"
AGENT = "environment"
RECORDS = "/tmp/executor-environments"
SHOWN_IN_ROOT = ("/proc", "/sys", "/dev", "/run", "/etc/corosync", "/etc/hosts")
TIMEOUT_S = 60
# Variables from the shell or service manager that started Pacemaker or crm_resource.
INHERITED = {"HOME", "LANG", "PATH", "PWD", "PYTHONPATH", "TERM"}
# Parameters of the resource, except OCF_RESKEY_CRM_meta_* and OCF_RESKEY_crm_feature_set.
PARAMETER = re.compile(r"OCF_RESKEY_(?!CRM_meta_|crm_feature_set$)")
# crm_resource's names for an agent that it runs without a resource.
WITHOUT_RESOURCE = ("test", AGENT)
BY_CRM_RESOURCE = {
    "monitor": executor.FORCE_CHECK,
    "start": executor.FORCE_START,
    "stop": executor.FORCE_STOP,
    "validate-all": executor.VALIDATE,
    "meta-data": executor.META_DATA,
}
PRIMITIVE = """
<primitive id="{name}" class="ocf" provider="aws" type="environment">
  <instance_attributes id="{name}-attributes">
    <nvpair id="{name}-state" name="state" value="/run/{name}.state"/>
    <nvpair id="{name}-fake" name="fake" value="a"/>
  </instance_attributes>
  <operations>
    <op id="{name}-start" name="start" interval="0s" timeout="60s"/>
    <op id="{name}-stop" name="stop" interval="0s" timeout="60s"/>
    <op id="{name}-monitor" name="monitor" interval="10s" timeout="30s"/>
    <op id="{name}-depth" name="monitor" interval="11s" timeout="30s">
      <instance_attributes id="{name}-depth-attributes">
        <nvpair id="{name}-depth-level" name="OCF_CHECK_LEVEL" value="10"/>
      </instance_attributes>
    </op>
    <op id="{name}-stopped" name="monitor" role="Stopped" interval="61s" timeout="30s"/>
  </operations>
</primitive>"""


def operation(action: str, variables: dict[str, str]) -> str:
    """Return the operation for which an agent was started; see the constants of the package."""
    if variables.get("PCMK_service") == "crm_resource":
        if action == "validate-all" and "OCF_RESKEY_CRM_meta_id" not in variables:
            return executor.VALIDATE_OPTIONS
        return BY_CRM_RESOURCE[action]
    if action != "monitor":
        return action
    if "OCF_CHECK_LEVEL" in variables:
        return executor.MONITOR_DEPTH
    if "OCF_RESKEY_CRM_meta_role" in variables:
        return executor.MONITOR_STOPPED
    return executor.MONITOR if "OCF_RESKEY_CRM_meta_interval" in variables else executor.PROBE


class Recorder:
    """A cluster of one node whose resources record their environment."""

    def __init__(self, lab: Lab, root: str):
        self._lab, self._root = lab, root
        if root != "/":
            (Path(root) / "usr/lib/ocf/resource.d/aws").mkdir(parents=True, exist_ok=True)
            for path in (*SHOWN_IN_ROOT, "/usr/lib/ocf/resource.d/aws"):
                lab.exec(NODE, "mount", "--rbind", path, f"{root}{path}")
        self.run("sh", "-c", f"rm -rf /var/lib/pacemaker/cib/* {RECORDS}")
        self.run("corosync")
        self.run("sh", "-c", "setsid pacemakerd </dev/null >/dev/null 2>&1 &")
        until(self._is_ready, TIMEOUT_S, "the cluster to have its DC")
        self.run("crm_attribute", "--name", "stonith-enabled", "--update", "false")

    def run(self, *argv: str, check: bool = True) -> str:
        """Run a command of the recorded system."""
        return self._lab.exec(NODE, "chroot", self._root, *argv, check=check).stdout

    def _is_ready(self) -> bool:
        return "S_IDLE" in self.run("crmadmin", "-S", NODE, check=False)

    def version(self) -> str:
        """Pacemaker's version, such as "2.1"."""
        said = self.run("pacemakerd", "--version")
        found = re.search(r"Pacemaker (\d+\.\d+)", said)
        if found is None:
            raise LabError(f"pacemakerd does not tell its version: {said.strip()}")
        return found[1]

    def _recorded(self) -> Iterator[tuple[str, dict[str, str]]]:
        for record in self.run("sh", "-c", f"cat {RECORDS}/*.env", check=False).split("\0\0")[:-1]:
            action, *entries = record.split("\0")
            yield action, dict(entry.split("=", 1) for entry in entries)

    def environments(self, name: str) -> dict[str, dict[str, str]]:
        """Return the recorded variables of a resource, and of the agent itself, by operation."""
        found = {}
        for action, variables in self._recorded():
            instance = variables["OCF_RESOURCE_INSTANCE"].partition(":")[0]
            if instance in (name, *WITHOUT_RESOURCE):
                kept = {
                    key: value
                    for key, value in sorted(variables.items())
                    if key not in INHERITED and not PARAMETER.match(key)
                }
                found[operation(action, variables)] = kept
        return found

    def _await(self, name: str, *operations: str) -> None:
        until(
            lambda: set(operations) <= self.environments(name).keys(),
            TIMEOUT_S,
            f"{name}: {', '.join(operations)}",
            interval_s=0.5,
        )

    def record(self, name: str, top: str, resource: str) -> dict[str, dict[str, str]]:
        """Run all operations of a primitive. `resource` is the XML of the primitive or its clone,
        and `top` the id of that element.
        """
        by_hand = ["crm_resource", "--resource", name]
        self.run("cibadmin", "--create", "--scope", "resources", "--xml-text", resource)
        self._await(name, executor.PROBE, "start", executor.MONITOR, executor.MONITOR_DEPTH)
        self.run(*by_hand, "--set-parameter", "fake", "--parameter-value", "b")
        self._await(name, "reload-agent")
        self.run(*by_hand, "--force-check")
        self.run(*by_hand, "--validate")
        stop = ["--meta", "--set-parameter", "target-role", "--parameter-value", "Stopped"]
        self.run("crm_resource", "--resource", top, *stop)
        # Pacemaker runs no monitor of role Stopped in an anonymous clone.
        self._await(name, "stop", *([executor.MONITOR_STOPPED] if name == top else []))
        self.run(*by_hand, "--force-start")
        self.run(*by_hand, "--force-stop")
        agent = ["--class", "ocf", "--provider", "aws", "--agent", AGENT]
        self.run("crm_resource", "--validate", *agent, "--option", "fake=a")
        self.run("crm_resource", "--show-metadata", f"ocf:aws:{AGENT}")
        self._await(name, *BY_CRM_RESOURCE.values(), executor.VALIDATE_OPTIONS)
        return self.environments(name)


def main() -> None:
    parser = argparse.ArgumentParser(prog="harness.executor", description=__doc__)
    parser.add_argument("--root", default="/", help="the root directory of another system")
    root = parser.parse_args().root.rstrip("/") or "/"
    with Lab.running(lab_name("executor"), nodes=1, agents=AGENTS, with_cluster=False) as lab:
        recorder = Recorder(lab, root)
        cloned = f'<clone id="cloned-clone">{PRIMITIVE.format(name="cloned")}</clone>'
        recording = {
            "primitive": recorder.record("vip", "vip", PRIMITIVE.format(name="vip")),
            "clone": recorder.record("cloned", "cloned-clone", cloned),
        }
        file = executor.RECORDINGS / f"{recorder.version()}.json"
    file.write_text(json.dumps(recording, indent=1, sort_keys=True) + "\n")
    print(f"recorded: {file}")


if __name__ == "__main__":
    main()
