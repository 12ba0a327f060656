# SPDX-License-Identifier: GPL-2.0-or-later
"""The planned move to the other region and back, for data that only an operator fails over."""

from __future__ import annotations

import time

from acceptance.cluster import Cluster
from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.remote import commands
from acceptance.services import Service
from acceptance.trial import STEADY_S, Trial

DATABASE = ["/usr/libexec/ocf-aws/postgresql"]
_MIRROR = "/usr/libexec/ocf-aws/mirror"


def program_of(cluster: Cluster, service: Service) -> list[str] | None:
    """Return the program that moves a service between regions; None if it needs none."""
    configuration = cluster.configuration
    companions = configuration.companions(service.resources[0])
    for mirror in (one.parameter("drbd_resource") for one in companions):
        if f'id="{mirror}-only-confirmed"' in configuration.fixed["constraints"]:
            return [_MIRROR, mirror]
    is_remote = 'id="db-only-on-members"' in configuration.fixed["constraints"]
    return DATABASE if is_remote and any(one.id == "db" for one in companions) else None


def crosses_regions(service: Service) -> bool:
    """Each region has its own address of route-table-vip, at which a client would ask in vain."""
    return any(one.agent in ("route53-record", "transit-gateway-vip") for one in service.resources)


def _wait_well(trial: Trial, machine: Machine) -> None:
    def is_well() -> bool:
        time.sleep(STEADY_S)
        return machine.call(commands.attempt, "ocf-aws", "status")[0] == 0

    trial.wait(is_well, tr("ocf-aws status on {host} to show no problem", host=machine.host))


def _move(trial: Trial, program: list[str], source: Machine, target: Machine) -> None:
    """Without --force, take-over refuses a copy that lacks any write."""
    for machine in (target, source):
        _wait_well(trial, machine)
    for machine, command in ((source, "release"), (target, "take-over")):
        trial.progress(f"{machine.host}: {command}")
        # Nodes with 0.3.0 have only the program.
        has_verb = "take-over" in machine.call(commands.run, "ocf-aws", "--help")
        service = "db" if program == DATABASE else program[1]
        words = ["ocf-aws", command, service] if has_verb else [*program, command]
        machine.call(commands.run, *words, timeout_s=commands.TIMEOUT_S)
    moved, steady_s = time.monotonic(), STEADY_S + trial.service.ttl_s
    trial.wait(lambda: trial.record.is_answered(moved, steady_s), tr("the service to answer again"))
    trial.result.note(tr("{node} runs the service", node=target.host))


def play(program: list[str], remote: Machine | None, trial: Trial) -> None:
    """`remote` is a node of the other cluster; a mirror has both nodes in one."""
    here, there = trial.active.machine, remote or trial.standby.machine
    _move(trial, program, here, there)
    _move(trial, program, there, here)
    _wait_well(trial, there)
