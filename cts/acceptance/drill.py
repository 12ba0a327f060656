# SPDX-License-Identifier: GPL-2.0-or-later
"""The planned move to the other region and back, for data that only an operator fails over."""

from __future__ import annotations

import time
from typing import NamedTuple

from acceptance.cluster import Cluster
from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.remote import commands
from acceptance.services import Service
from acceptance.trial import STEADY_S, Trial


class RemoteData(NamedTuple):
    """Data that an operator moves between regions: a mirrored disk, or a replicated database."""

    name: str
    is_database: bool


def data_of(cluster: Cluster, service: Service) -> RemoteData | None:
    """Return such data of a service; None if it has none."""
    configuration = cluster.configuration
    companions = configuration.companions(service.resources[0])
    for mirror in (one.parameter("drbd_resource") for one in companions):
        if f'id="{mirror}-only-confirmed"' in configuration.fixed["constraints"]:
            return RemoteData(str(mirror), is_database=False)
    is_remote = 'id="db-only-on-members"' in configuration.fixed["constraints"]
    has_database = is_remote and any(one.id == "db" for one in companions)
    return RemoteData("db", is_database=True) if has_database else None


def crosses_regions(service: Service) -> bool:
    """Each region has its own address of route-table-vip, at which a client would ask in vain."""
    return any(one.agent in ("route53-record", "transit-gateway-vip") for one in service.resources)


def _wait_well(trial: Trial, machine: Machine) -> None:
    def is_well() -> bool:
        time.sleep(STEADY_S)
        return machine.call(commands.attempt, "ocf-aws", "status")[0] == 0

    trial.wait(is_well, tr("ocf-aws status on {host} to show no problem", host=machine.host))


def _move(trial: Trial, name: str, source: Machine, target: Machine) -> None:
    """Without --force, take-over refuses a copy that lacks any write."""
    for machine in (target, source):
        _wait_well(trial, machine)
    for machine, command in ((source, "release"), (target, "take-over")):
        trial.progress(f"{machine.host}: {command}")
        machine.call(commands.run, "ocf-aws", command, name, timeout_s=commands.TIMEOUT_S)
    moved, steady_s = time.monotonic(), STEADY_S + trial.service.ttl_s
    trial.wait(lambda: trial.record.is_answered(moved, steady_s), tr("the service to answer again"))
    trial.result.note(tr("{node} runs the service", node=target.host))


def play(name: str, remote: Machine | None, trial: Trial) -> None:
    """`remote` is a node of the other cluster; a mirror has both nodes in one."""
    here, there = trial.active.machine, remote or trial.standby.machine
    _move(trial, name, here, there)
    _move(trial, name, there, here)
    _wait_well(trial, there)
