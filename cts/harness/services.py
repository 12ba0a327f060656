# SPDX-License-Identifier: GPL-2.0-or-later
"""Services that users run together with the agents, for clusters of the lab.

Each node has its own data in /srv, and the service returns the name of its node.
"""

from dataclasses import dataclass

from lab.handle import SERVICE, Lab

from harness import postgresql_version

DATABASE_PORT, MARIADB_PORT, WEB_PORT = 5432, 3306, 8080

_POSTGRESQL_DATA, _POSTGRESQL_SOCKETS = "/srv/postgresql", "/run/postgresql"
_POSTGRESQL_SETTINGS = """
cluster_name = '{node}'
listen_addresses = '*'
port = {port}
unix_socket_directories = '{sockets}'
"""
_POSTGRESQL_CLIENTS = "host all all all trust"

# The server greets clients with its version, which is the name of the node here.
_CREATE_MARIADB = """
install -d -o nobody /srv/mariadb
printf '%s\\n' '[mysqld]' "version=$(uname -n)" skip-grant-tables skip-name-resolve >/srv/my.cnf
"""

_NGINX_FILE = "/srv/nginx.conf"
_NGINX_SETTINGS = """
pid /run/nginx.pid;
# The default is standard error, and the agent waits for that to be closed.
error_log /var/log/nginx.log;
events {{ }}
http {{
    access_log off;
    server {{
        listen {port};
        listen [::]:{port};
        location / {{ return 200 $hostname; }}
        # This keeps lab.held_client waiting.
        location /wait {{ auth_delay 1h; auth_basic held; auth_basic_user_file /dev/null; }}
        location /nginx_status {{ stub_status; }}
    }}
}}
"""


@dataclass(frozen=True)
class Service:
    """A resource with an agent from another project."""

    name: str
    scheme: str
    port: int
    pcs: list[str]  # the arguments after `pcs resource create NAME`


def node_name(name: str, port: int) -> Service:
    """Return a web service that answers with the name of its node."""
    pcs = ["ocf:heartbeat:anything", "binfile=/usr/bin/python3", f"pidfile=/run/{name}.pid"]
    return Service(name, "http", port, [*pcs, f"cmdline_options={SERVICE} {port}"])


def _write(lab: Lab, node: str, file: str, text: str) -> None:
    lab.exec(node, "sh", "-c", 'printf %s "$1" >>"$2"', "sh", text, file)


def postgresql(lab: Lab) -> Service:
    """Create an empty database on each node. Raises LabError if PostgreSQL is not installed."""
    directory = postgresql_version.programs()
    for node in lab.topology.nodes:
        data = _POSTGRESQL_DATA
        lab.exec(node, "install", "-d", "-o", "postgres", "-m", "700", data)
        initdb = [f"{directory}/initdb", "-D", data, "-A", "trust", "-E", "UTF8", "-N"]
        lab.exec(node, "runuser", "-u", "postgres", "--", *initdb, "--locale=C")
        settings = _POSTGRESQL_SETTINGS.format(
            node=node, port=DATABASE_PORT, sockets=_POSTGRESQL_SOCKETS
        )
        _write(lab, node, f"{data}/postgresql.conf", settings)
        _write(lab, node, f"{data}/pg_hba.conf", _POSTGRESQL_CLIENTS)
    agent = ["ocf:heartbeat:pgsql", f"pgctl={directory}/pg_ctl", f"psql={directory}/psql"]
    agent += [f"pgdata={_POSTGRESQL_DATA}", f"socketdir={_POSTGRESQL_SOCKETS}"]
    return Service("database", "postgresql", DATABASE_PORT, agent)


def mariadb(lab: Lab) -> Service:
    """Prepare an empty database on each node. `cts/deps clients` installs its server."""
    for node in lab.topology.nodes:
        lab.exec(node, "sh", "-ec", _CREATE_MARIADB)
    agent = """ocf:heartbeat:mysql binary=/usr/sbin/mariadbd user=nobody group=nogroup
        config=/srv/my.cnf datadir=/srv/mariadb pid=/run/mariadb/pid socket=/run/mariadb/socket"""
    return Service("database", "mariadb", MARIADB_PORT, agent.split())


def nginx(lab: Lab) -> Service:
    """Write a configuration of nginx on each node."""
    for node in lab.topology.nodes:
        _write(lab, node, _NGINX_FILE, _NGINX_SETTINGS.format(port=WEB_PORT))
    url = f"http://localhost:{WEB_PORT}/nginx_status"
    agent = ["ocf:heartbeat:nginx", f"configfile={_NGINX_FILE}", f"status10url={url}"]
    return Service("web", "http", WEB_PORT, agent)
