# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults of the active node and of the standby. Scene.tidy() undoes most of them."""

from functools import partial

from truth.fault import ALL, Fault, Scene
from truth.judge import Unknowable

OWN, UNIT, NGINX, DATABASE = ((kind,) for kind in ALL)
APPLICATIONS = OWN + UNIT
WEB = APPLICATIONS + NGINX
TRIAL, CLIENTS = Unknowable.TRIAL, Unknowable.CLIENTS


def _on(
    place: str,
    name: str,
    kinds: tuple[str, ...],
    script: str,
    undo: str = "",
    unknowable: Unknowable | None = None,
) -> Fault:
    def apply(scene: Scene) -> None:
        node = getattr(scene, place)
        scene.on_node[node] = undo
        scene.run(node, script)

    return Fault(f"{place}-{name}", kinds, apply, unknowable)


_active, _standby = partial(_on, "active"), partial(_on, "standby")

_RELOAD = "\nsql 'SELECT pg_reload_conf()'"
_RELOAD_NGINX = "\nnginx -c $dir/nginx.conf -s reload"
_READ_ONLY = "echo 'default_transaction_read_only = on' >>$dir/postgresql.conf" + _RELOAD
_LOOPBACK = "sed -i s/0.0.0.0/127.0.0.1/ $dir/etc/app.conf"
_NGINX_LOOPBACK = "sed -i 's/listen /&127.0.0.1:/' $dir/sites/site.conf"
_NGINX_UPSTREAM = (
    "sed -i 's|root .*;|location / { proxy_pass http://127.0.0.1:9; }|' $dir/sites/site.conf"
)
_OTHER_SERVER = "stray python3 -m http.server -d /dev/shm $port; listens"


def _lock_replicator(scene: Scene) -> None:
    """The standby has the change too, so it is undone on the node that survives."""
    is_standby = """[ "$(sql 'SELECT pg_is_in_recovery()')" = t ]"""
    scene.in_cluster.append(f"{is_standby} || sql 'ALTER ROLE replicator LOGIN'")
    scene.run(scene.active, "sql 'ALTER ROLE replicator NOLOGIN'")


FAULTS = (
    _active("hangs", ALL, "kill -STOP $(listeners)"),
    _active("crashes", ALL, "kill -KILL $(listeners)"),
    _active("firewall-drops", ALL, "firewall tcp dport $port drop"),
    _active("firewall-rejects", WEB, "firewall tcp dport $port reject with tcp reset"),
    _active("firewall-bans-client", ALL, "firewall ip saddr 10.0.4.100 drop", unknowable=CLIENTS),
    _active("address-removed", ALL, "ip address flush to $address"),
    _active("loopback", APPLICATIONS, _LOOPBACK + "; restart"),
    _active("backend-lost", UNIT, "touch $dir/etc/backend-lost"),
    _active("backend-lost-behind-tcp", OWN, "touch $dir/etc/backend-lost", unknowable=CLIENTS),
    _active("licence-expired", APPLICATIONS, "echo 2020-01-01 >$dir/etc/licence"),
    _active("nginx-loopback", NGINX, _NGINX_LOOPBACK + "; restart"),
    _active(
        "nginx-upstream-down",
        NGINX,
        _NGINX_UPSTREAM + _RELOAD_NGINX,
    ),
    _active(
        "nginx-workers-hang",
        NGINX,
        "pkill -STOP -P $(cat /run/nginx.pid)",
    ),
    _active("read-only", DATABASE, _READ_ONLY),
    _active(
        "rules-reject",
        DATABASE,
        "sed -i '1i host shop all all reject' $dir/pg_hba.conf" + _RELOAD,
        unknowable=CLIENTS,
    ),
    _active(
        "connections-used-up",
        DATABASE,
        """
        login="host=$address user=shop password=secret"
        [ -e /run/silence ] || mkfifo /run/silence
        for _ in $(seq 100); do
            stray sh -c 'until psql "$0" <>/run/silence; do sleep 1; done' "$login"
        done
        timeout 60 sh -c 'while psql "$0" -c ""; do sleep 1; done' "$login"
        """,
    ),
    Fault("active-replicator-locked", DATABASE, _lock_replicator),
    _standby("firewall-drops", ALL, "firewall tcp dport $port drop"),
    _standby("firewall-rejects", WEB, "firewall tcp dport $port reject"),
    _standby(
        "firewall-resets", WEB, "firewall tcp dport $port reject with tcp reset", unknowable=TRIAL
    ),
    _standby("firewall-bans-client", ALL, "firewall ip saddr 10.0.2.100 drop", unknowable=CLIENTS),
    _standby("port-taken", WEB, _OTHER_SERVER),
    _standby(
        "user-missing",
        WEB,
        "grep -v ^$user: /etc/passwd >/run/passwd; cover --bind /run/passwd /etc/passwd",
    ),
    _standby(
        "disk-full",
        APPLICATIONS,
        """
        cover -t tmpfs -o size=64k,uid=$(id -u $user) tmpfs $dir/log
        head -c 64k /dev/zero >$dir/log/old.log
        """,
    ),
    _standby("disk-read-only", WEB, "cover --bind -o ro $dir/log $dir/log"),
    _standby("volume-not-mounted", WEB, "cover -t tmpfs tmpfs $dir"),
    _standby("program-missing", APPLICATIONS, "rm $dir/bin/server"),
    _standby("program-not-executable", APPLICATIONS, "chmod 644 $dir/bin/server"),
    _standby("interpreter-missing", APPLICATIONS, "sed -i 1s/python3/python2.6/ $dir/bin/server"),
    _standby("settings-missing", APPLICATIONS, "rm $dir/etc/app.conf"),
    _standby("settings-unreadable", APPLICATIONS, "chmod 600 $dir/etc/app.conf"),
    _standby("settings-mistyped", APPLICATIONS, "sed -i s/port=/prot=/ $dir/etc/app.conf"),
    _standby("licence-expired", APPLICATIONS, "echo 2020-01-01 >$dir/etc/licence"),
    _standby("log-owned-by-root", APPLICATIONS, "install -m 644 /dev/null $dir/log/app.log"),
    _standby("cache-corrupt", APPLICATIONS, ": >$dir/etc/cache", unknowable=TRIAL),
    _standby("loopback", APPLICATIONS, _LOOPBACK, unknowable=TRIAL),
    _standby("started-by-hand", OWN, "stray runuser -u $user $dir/bin/server; listens"),
    _standby("start-mistyped", OWN, "echo 'if true; then' >>$dir/bin/start"),
    _standby("pid-file-owned-by-root", OWN, "install -m 644 /dev/null $dir/log/pid"),
    _standby("start-missing", OWN, "rm $dir/bin/start"),
    _standby("start-not-executable", OWN, "chmod 644 $dir/bin/start"),
    _standby("start-only-for-root", OWN, "chmod 700 $dir/bin/start"),
    _standby("start-from-windows", OWN, r"sed -i 's/$/\r/' $dir/bin/start"),
    _standby("unit-missing", UNIT, "rm $dir/$name.service"),
    _standby("unit-masked", UNIT, "systemctl mask $name", undo="systemctl unmask $name"),
    _standby("unit-enabled", UNIT, "systemctl enable $name", undo="systemctl disable $name"),
    _standby(
        "unit-started-by-hand", UNIT, "systemctl start $name; listens", "systemctl stop $name"
    ),
    _standby("unit-user-mistyped", UNIT, "sed -i 's/^User=.*/User=wwwdata/' $dir/$name.service"),
    _standby("unit-environment-missing", UNIT, "rm $dir/etc/environment"),
    _standby("unit-directory-missing", UNIT, "rmdir $dir/work"),
    _standby("unit-helper-missing", UNIT, "rm $dir/bin/migrate"),
    _standby("nginx-uninstalled", NGINX, "cover --bind /dev/null $(command -v nginx)"),
    _standby("nginx-settings-missing", NGINX, "rm $dir/nginx.conf"),
    _standby("nginx-site-missing", NGINX, "rm $dir/sites/site.conf"),
    _standby("nginx-site-mistyped", NGINX, "sed -i s/root/rot/ $dir/sites/site.conf"),
    _standby("nginx-upstream-stale", NGINX, _NGINX_UPSTREAM),
    _standby("nginx-site-on-loopback", NGINX, _NGINX_LOOPBACK),
    _standby(
        "nginx-certificate-missing",
        NGINX,
        """
        echo "server { listen 8443 ssl; ssl_certificate $dir/a.pem; ssl_certificate_key $dir/a.key; }" \\
            >>$dir/sites/site.conf
        """,
    ),
    _standby("nginx-log-directory-missing", NGINX, "rm -r $dir/log"),
    _standby("nginx-pages-missing", NGINX, "rm -r $dir/html"),
    _standby(
        "nginx-started-by-hand", NGINX, "stray nginx -c $dir/nginx.conf -g 'daemon off;'; listens"
    ),
    _standby(
        "rules-lack-clients", DATABASE, "sed -i '/^host  *all  *all/d' $dir/pg_hba.conf" + _RELOAD
    ),
    _standby(
        "rules-not-reloaded",
        DATABASE,
        "sed -i '1i host shop all all reject' $dir/pg_hba.conf"
        + _RELOAD
        + "\nsleep 1; sed -i 1d $dir/pg_hba.conf",
    ),
    _standby(
        "rules-mistyped", DATABASE, "echo 'host all all 10.9.0.0/16 scram' >>$dir/pg_hba.conf"
    ),
    _standby("database-mistyped", DATABASE, "echo 'work_mem = 4 megs' >>$dir/postgresql.conf"),
    _standby("fewer-connections", DATABASE, "echo 'max_connections = 50' >>$dir/postgresql.conf"),
    _standby("read-only", DATABASE, _READ_ONLY),
    _standby("replay-paused", DATABASE, "sql 'SELECT pg_wal_replay_pause()'"),
    _standby(
        "replay-delayed",
        DATABASE,
        "echo \"recovery_min_apply_delay = '1h'\" >>$dir/postgresql.conf" + _RELOAD,
    ),
    _standby(
        "replay-hangs",
        DATABASE,
        "pkill -STOP -P $(listeners) -f startup",
        undo="pkill -CONT -P $(listeners) || true",
    ),
    _standby("database-crashes", DATABASE, "kill -KILL $(listeners)"),
    _standby("replication-blocked", DATABASE, "firewall tcp sport $port drop"),
    _standby(
        "pg-controldata-uninstalled",
        DATABASE,
        "for file in /usr/lib/postgresql/*/bin/pg_controldata; do cover --bind /dev/null $file; done",
    ),
)
