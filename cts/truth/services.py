# SPDX-License-Identifier: GPL-2.0-or-later
"""The four kinds of service: their files on a node, and their options of `ocf-aws setup`."""

from dataclasses import dataclass
from pathlib import Path

from harness.closed_network import CLIENTS
from harness.setup import Operator
from lab.handle import Lab

ON_NODES = Path(__file__).with_name("node")
USER = "www-data"

_APPLICATION = f"""
mkdir -p $dir/bin $dir/etc $dir/log $dir/work
install -m 755 {ON_NODES}/server $dir/bin/server
rm -f $dir/etc/*
printf 'listen=0.0.0.0\\nport=%s\\n' $port >$dir/etc/app.conf
echo 2099-12-31 >$dir/etc/licence
echo 0 >$dir/etc/cache
chown -R $user $dir/log
"""
_SCRIPTS = """
printf '#!/bin/sh\\n%s/bin/server &\\necho $! >%s/log/pid\\n' $dir $dir >$dir/bin/start
printf '#!/bin/sh\\nkill $(cat %s/log/pid)\\nexit 0\\n' $dir >$dir/bin/stop
chmod 755 $dir/bin/start $dir/bin/stop
"""
# The lab's systemctl runs the drop-in at each boot, before the cluster starts.
_UNIT = f"""
echo LANG=C >$dir/etc/environment
install -m 755 /bin/true $dir/bin/migrate
cat >$dir/$name.service <<END
[Service]
User=$user
WorkingDirectory=$dir/work
EnvironmentFile=$dir/etc/environment
ExecStartPre=$dir/bin/migrate
ExecStart=$dir/bin/server
END
cat >/srv/stand-in <<END
[ ! -e /run/lab-systemctl ] || exit 0
install -m 755 /usr/bin/systemctl /run/lab-systemctl
mount --bind {ON_NODES}/systemctl /usr/bin/systemctl
END
mkdir -p /etc/systemd/system/corosync.service.d
echo 'ExecStartPre=/bin/sh -e /srv/stand-in' >/etc/systemd/system/corosync.service.d/stand-in.conf
sh -e /srv/stand-in
"""
_NGINX = """
mkdir -p $dir/sites $dir/html $dir/log $dir/temp
rm -f $dir/sites/*
printf '%s %s' $name $(uname -n) >$dir/html/index.html
cat >$dir/nginx.conf <<END
user $user;
pid /run/nginx.pid;
error_log $dir/log/error.log;
events {}
http {
    access_log $dir/log/access.log;
    $(for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $dir/temp;"; done)
    include $dir/sites/site.conf;
}
END
echo "server { listen $port; root $dir/html; }" >$dir/sites/site.conf
"""
# `apply` makes the database. The first run after that keeps its settings, and later ones restore them.
_POSTGRESQL = """
[ -e $dir/postgresql.conf ] || exit 0
mkdir -p /srv/settings
for file in postgresql.conf pg_hba.conf; do
    [ -e /srv/settings/$file ] || cp $dir/$file /srv/settings
    cat /srv/settings/$file >$dir/$file
done
pkill -HUP -F $dir/postmaster.pid || true
"""


@dataclass(frozen=True)
class Service:
    kind: str
    name: str
    address: str
    port: int
    directory: str
    user: str
    install: str  # a script that writes the files of a node, also over damaged ones
    options: tuple[str, ...]

    @property
    def variables(self) -> dict[str, str]:
        """What scripts know about the service."""
        return {
            "name": self.name,
            "address": self.address,
            "port": str(self.port),
            "dir": self.directory,
            "user": self.user,
        }

    @property
    def url(self) -> str:
        return f"http://{self.address}:{self.port}/"

    def install_on(self, lab: Lab, node: str) -> None:
        assignments = (f"{name}={value}" for name, value in self.variables.items())
        lab.exec(node, "env", *assignments, "sh", "-ec", self.install)

    def protect(self, operator: Operator) -> None:
        for node in operator.nodes:
            self.install_on(operator.lab, node)
        operator.protect(self.name, *self.options, f"--ip={self.address}", f"--clients={CLIENTS}")


OWN = Service(
    kind="own",
    name="shop",
    address="10.1.0.10",
    port=9310,
    directory="/srv/shop",
    user=USER,
    install=_APPLICATION + _SCRIPTS,
    options=(
        "--service=scripts",
        "--start=/srv/shop/bin/start",
        "--stop=/srv/shop/bin/stop",
        "--ready=/srv/shop/bin/server --test",
        "--check-port=9310",
        f"--user={USER}",
    ),
)
UNIT = Service(
    kind="unit",
    name="ledger",
    address="10.1.0.11",
    port=9311,
    directory="/srv/ledger",
    user=USER,
    install=_APPLICATION + _UNIT,
    options=(
        "--service=systemd:ledger",
        "--ready=/srv/ledger/bin/server --test",
        "--check-url=http://localhost:9311/",
        f"--user={USER}",
    ),
)
NGINX = Service(
    kind="nginx",
    name="web",
    address="10.1.0.12",
    port=8080,
    directory="/srv/web",
    user=USER,
    install=_NGINX,
    options=("--service=nginx", "--nginx-config=/srv/web/nginx.conf", "--port=8080"),
)
POSTGRESQL = Service(
    kind="postgresql",
    name="orders",
    address="10.1.0.13",
    port=5432,
    directory="/srv/postgresql",
    user="postgres",
    install=_POSTGRESQL,
    options=("--service=postgresql", "--data=replication"),
)
SERVICES = {service.kind: service for service in (OWN, UNIT, NGINX, POSTGRESQL)}
