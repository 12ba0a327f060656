# SPDX-License-Identifier: GPL-2.0-or-later
"""The program postgresql with real databases, on the nodes of a lab without a cluster."""

import subprocess
from dataclasses import dataclass

from lab.handle import Lab

from harness import postgresql_version
from harness.replicated_postgresql import SCRIPT, SETTLE_S, sql

_QUORUM = """<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"
    have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/><nodes><node id="1" uname="n1"/></nodes><resources/><constraints/>
  </configuration>
  <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member"/></status>
</cib>"""
# Creates and starts the database of the first node. Pacemaker's tools take a file for its cluster.
CREATE = f"echo '{_QUORUM}' >/run/quorum.xml; CIB_file=/run/quorum.xml {SCRIPT} prepare"
_RESET = """
for file in /srv/*/postmaster.pid /srv/*/*/postmaster.pid; do
    [ ! -e "$file" ] || pg pg_ctl -D "${file%/*}" -m immediate stop || true
done
findmnt -lno TARGET | grep ^/srv/ | tac | xargs -r umount
rm -rf /srv/* /tmp/.s.PGSQL.* /etc/ocf-aws/* /etc/tmpfiles.d/ocf-aws-* /run/ocf-aws-*
install -d -o postgres /var/log/postgresql
"""


@dataclass(frozen=True)
class Node:
    lab: Lab
    name: str

    @property
    def address(self) -> str:
        return self.lab.topology.member(self.name).enis[0].ip

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        """Run a script, in which `pg` runs a command as postgres."""
        head = f"cd /; PATH={postgresql_version.programs()}:$PATH"
        text = f'{head}; pg() {{ runuser -u postgres -- "$@"; }}\n{script}'
        return self.lab.exec(self.name, "sh", "-ec", text, SCRIPT, check=False, timeout_s=SETTLE_S)

    def sh(self, script: str) -> str:
        done = self.attempt(script)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def refusal(self, script: str) -> str:
        done = self.attempt(script)
        assert done.returncode != 0, done.stdout
        return done.stderr

    def sql(self, query: str) -> str:
        return sql(self.lab, self.name, f"SET synchronous_commit = local; {query}").strip()

    def write_segments(self, count: int) -> None:
        step = "SELECT pg_logical_emit_message(true, '', ''); SELECT pg_switch_wal();"
        self.sh(f'yes "{step}" | head -n {count} | pg psql -h /tmp -qv ON_ERROR_STOP=1')

    def reset(self) -> None:
        """Remove all databases and settings."""
        self.sh(_RESET)
