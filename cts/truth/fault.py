# SPDX-License-Identifier: GPL-2.0-or-later
"""What a fault is, and what it may use."""

from collections.abc import Callable
from dataclasses import dataclass, field

from truth.judge import Unknowable
from truth.services import SERVICES, Service
from truth.site import Site

ALL = tuple(SERVICES)
# `stray COMMAND` starts a process for a fault, and `cover SOURCE TARGET` mounts something for it.
# Files outside /srv are the host's, so a fault may only cover them.
_FUNCTIONS = """
stray() { setsid "$@" </dev/null >/dev/null 2>&1 & echo $! >>/run/strays; }
cover() { mount "$@"; shift $(($# - 1)); echo "$1" >>/run/covered; }
firewall() {
    nft "add table inet own; add chain inet own in { type filter hook input priority 0; }"
    nft "add rule inet own in iifname != lo $*"
}
listens() { timeout 20 sh -c 'until ss -Hltn "sport = $0" | grep -q .; do sleep 0.1; done' $port; }
listeners() { ss -Hltnp "sport = $port" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u; }
restart() { crm_resource --restart --resource $name-service --timeout 60s; }
"""
# Undoes what the functions have done, and a `kill -STOP $(listeners)`.
_TIDY = """
nft 'add table inet own; delete table inet own'
touch /run/strays /run/covered
[ ! -s /run/strays ] || pkill -KILL -s $(paste -sd, /run/strays) || true
xargs -r umount --lazy </run/covered
rm /run/strays /run/covered
listeners | xargs -r kill -CONT || true
"""


@dataclass
class Scene:
    """A healthy cluster at the start of a draw, and what must be undone at its end."""

    site: Site
    service: Service
    active: str
    standby: str
    at_aws: list[Callable[[], object]] = field(default_factory=list)
    in_cluster: list[str] = field(default_factory=list)  # scripts for any node with Pacemaker
    on_node: dict[str, str] = field(default_factory=dict)

    def run(self, node: str, script: str) -> str:
        variables = self.service.variables | {"active": self.active, "standby": self.standby}
        return self.site.script(node, _FUNCTIONS + script, variables)

    def tidy(self, node: str) -> None:
        """Undo the fault on a node, and write the service's files again."""
        self.run(node, _TIDY + self.on_node.get(node, ""))
        self.site.install(self.service, node)


@dataclass(frozen=True)
class Fault:
    name: str  # begins with its place: active, standby, cluster or aws
    kinds: tuple[str, ...]
    apply: Callable[[Scene], None]
    unknowable: Unknowable | None = None
