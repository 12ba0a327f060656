# SPDX-License-Identifier: GPL-2.0-or-later
"""Settings that change the behaviour of the lab's AWS."""

from dataclasses import dataclass


@dataclass
class Settings:
    """The settings of /settings."""

    read_delay_s: float = 0.0
    imds_delay_s: float = 0.0
    # How long a change of Route 53 is PENDING, which is 10 to 30 s on AWS. None: for ever.
    insync_delay_s: float | None = 20.0
    # InvalidChangeBatch in its older form, with a list of messages
    change_batch_lists: bool = False
    clock_offset_s: float = 0.0
    quotas: bool = True
    quotas_recover: bool = True  # without this, even a slow client uses a quota up
    latency_ms: float = 0.0
    # How long after a call packets follow a route, an Elastic IP and a secondary address, and how much
    # longer than its health check says a load balancer uses a target that has failed.
    route_delay_s: float = 0.0
    association_delay_s: float = 0.0
    address_delay_s: float = 0.0
    balancer_delay_s: float = 0.0
    # Whether a call that changes an interface needs the permission on its instance too. AWS's
    # reference lists that type of resource, but does not say when EC2 checks it.
    checks_instances: bool = True
    page_token_s: float = 3600.0  # lifetime of EC2's NextToken
    more_routes: int = 0  # see lab.aws.pages.with_more_routes()
    # How long an instance is "stopping", which is the time its OS has to shut down; the same with
    # SkipOsShutdown, which takes the power away at once; and how long it is "pending". None: for
    # ever.
    stopping_s: float | None = 5.0
    stopping_without_os_s: float | None = 2.0
    pending_s: float | None = 3.0
    # EC2's reason to stop an instance again whose start it has accepted; None: starts work.
    start_fails: str | None = None
    # How long a persistent Spot Instance cannot be started after it has stopped. None: for ever.
    spot_request_s: float | None = 0.0
    other_instances: int = 0  # see lab.aws.pages.OtherInstances
    terminated_s: float = 3600.0  # how long EC2 lists a terminated instance
    skip_os_shutdown: bool = True  # whether EC2 honours SkipOsShutdown
    os_shutdown: bool = True  # whether the OS of a stopping instance is asked to shut down


# README.md has the sources.
_SLOW = {
    "latency_ms": 200,
    "route_delay_s": 5,
    "association_delay_s": 6,
    "address_delay_s": 5,
    "balancer_delay_s": 35,
}
PROFILES = {"fast": dict.fromkeys(_SLOW, 0), "slow": _SLOW}
