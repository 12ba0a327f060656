# SPDX-License-Identifier: GPL-2.0-or-later
"""Who can reach a database of the program postgresql, and what its users can make root do."""

import shlex

import pytest
from harness import release
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node
from harness.replicated_postgresql import PASSWORD_FILE, SCRIPT, SETTINGS, configure
from harness.steps import steps
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP

PASSWORD = "pass word:'\\$é"
DATA, OLD = "/srv/postgresql", "/srv/old"
START = f"pg pg_ctl -s -D {DATA} -l /dev/null start"
STOP = f"pg pg_ctl -s -D {DATA} stop"
NOBODY = "runuser -u nobody --"


@pytest.fixture(scope="module")
def running(agents):
    with Lab.running(lab_name("pgaccess"), agents=agents, nodes=4, with_cluster=False) as lab:
        yield lab


@pytest.fixture
def nodes(running):
    found = [Node(running, name) for name in running.topology.nodes]
    for node in found:
        node.reset()
    set_up(found[:2])
    return found


@pytest.fixture
def client(running):
    return Node(running, "client")


def set_up(cluster, **settings):
    pairs = " ".join(f"{node.name}={node.address}" for node in cluster)
    for node in cluster:
        configure(node.lab, node.name, PASSWORD, agent="pgsql", nodes=pairs, **settings)


def two_regions(nodes, **settings):
    for own, other in ((nodes[:2], nodes[2:]), (nodes[2:], nodes[:2])):
        set_up(own, remote=" ".join(node.address for node in other), **settings)


def admits(server, machine, options="replication=true", user="replicator"):
    target = f"host={server.address} dbname=postgres user={user} {options}"
    done = machine.attempt(f"PGPASSWORD={shlex.quote(PASSWORD)} psql '{target}' -c 'SHOW port'")
    assert done.returncode == 0 or "pg_hba.conf" in done.stderr, done.stderr
    return done.returncode == 0


def existing(node, rule, settings="", query="SELECT"):
    """Create a stopped database whose user shop has the same password as replicator."""
    user = f"CREATE USER shop PASSWORD $p${PASSWORD}$p$"
    node.sh(f"""install -d -o postgres -m 700 {OLD}; pg initdb -N {OLD}
        pg pg_ctl -D {OLD} -l /dev/null -o '-k {OLD}' start
        pg psql -h {OLD} -c {shlex.quote(f"{user}; {query}")}; pg pg_ctl -D {OLD} stop
        echo '{rule}' >{OLD}/pg_hba.conf; echo "{settings}" >>{OLD}/postgresql.conf
        echo import={OLD} >>{SETTINGS}""")


def follow(node, source, script=SCRIPT):
    """Copy a database, and start the copy as a standby."""
    conninfo = f"host={source.address} user=replicator passfile=/srv/postgresql-node/pgpass"
    node.sh(f"""{script} standby {source.address}; pg touch {DATA}/standby.signal
        {START} -o "-c primary_conninfo='{conninfo}'" """)


def wait_encrypted(server, copy):
    query = f"""SELECT ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid)
        WHERE state = 'streaming' AND client_addr = '{copy.address}'"""
    until(lambda: server.sql(query) == "t", 60, "a replication over TLS")


def test_replicator_is_admitted_from_nodes_only(nodes, client):
    first, second, *_ = nodes
    first.sh(CREATE)
    for options in ("replication=true", "", "dbname=template1", "replication=database"):
        assert not admits(first, client, options)
    second.sh(
        f"ip address add {VIP}/32 dev eth0; {SCRIPT} prepare; ip address del {VIP}/32 dev eth0"
    )
    assert admits(first, second)


def test_other_source_address_is_named_and_can_be_admitted(nodes):
    first, second, *_ = nodes
    first.sh(f"""ip address add 10.0.2.77/32 dev eth0
        ip route add {second.address} via 10.0.2.1 src 10.0.2.77""")
    try:
        assert "from 10.0.2.77, which may not replicate" in first.refusal(CREATE)
        set_up(nodes[:2], sources="10.0.2.0/24")
        assert "allowed are single addresses" in first.refusal(f"{SCRIPT} secure")
        set_up(nodes[:2], sources="10.0.2.77")
        first.sh(f"{SCRIPT} secure; {CREATE}")
        assert "10.0.2.77" in first.sql("SELECT address FROM pg_hba_file_rules")
    finally:
        first.sh("ip address del 10.0.2.77/32 dev eth0")


def test_import_without_a_rule_for_other_machines_admits_the_clients(nodes, client):
    existing(nodes[0], "host all all 127.0.0.1/32 trust\nhost replication backup 10.0.9.9/32 md5")
    assert "password logins from: 10.0.0.0/16" in nodes[0].sh(CREATE)
    assert admits(nodes[0], client, "", "shop")
    assert not admits(nodes[0], client, "")


def test_import_admits_the_same_clients(nodes, client):
    first = nodes[0]
    existing(first, f"host all all {client.address}/32 scram-sha-256")
    first.sh(CREATE)
    assert admits(first, client, "", "shop")
    assert not admits(first, Node(first.lab, "client-c"), "", "shop")
    assert not admits(first, client, "")


@pytest.mark.parametrize(("directory", "is_open"), [(OLD, False), ("/tmp", True)])
def test_import_keeps_a_private_socket_private(nodes, directory, is_open):
    existing(nodes[0], "local all all trust", f"unix_socket_directories = '{directory}'")
    nodes[0].sh(CREATE)
    done = nodes[0].attempt(f"{NOBODY} psql -h /tmp -U shop postgres -c ''")
    assert (done.returncode == 0) == is_open


@pytest.mark.parametrize(
    ("rule", "query", "message"),
    [
        ("host all all 0.0.0.0/0 trust", "", "without a password"),
        ("hostssl all all all scram-sha-256", "", "would change whom"),
        ("", "CREATE ROLE replicator ROLE shop", "could do so, too: shop"),
    ],
)
def test_import_that_would_loosen_access_is_refused(nodes, rule, query, message):
    two_regions(nodes)
    existing(nodes[0], rule, query=query)
    assert message in nodes[0].refusal(CREATE)


def test_open_rule_is_refused_while_the_original_still_runs(nodes):
    existing(nodes[0], "host all all 0.0.0.0/0 trust")
    ask = f'{SCRIPT} can-import "${{PATH%%:*}}" {OLD} 10.0.0.0/16'
    nodes[0].sh(f"pg pg_ctl -D {OLD} -l /dev/null -o '-k {OLD}' start")
    assert "without a password" in nodes[0].refusal(ask)
    nodes[0].sh(f": >{OLD}/pg_hba.conf; {ask}")


def test_node_without_pg_rewind_gets_no_database(nodes):
    hidden = "mount --bind /dev/null ${PATH%%:*}/pg_rewind"
    said = nodes[0].refusal(f'unshare --mount sh -ec "{hidden}; {SCRIPT} prepare"')
    assert "pg_rewind. Install" in said
    nodes[0].sh(f"test ! -e {DATA}/PG_VERSION")


def test_role_that_a_dump_has_changed_is_noticed_and_repaired(nodes):
    node = nodes[0]
    node.sh(CREATE)
    for change in (
        "ALTER ROLE replicator PASSWORD 'of-another-cluster'",
        "ALTER ROLE replicator NOREPLICATION",
        "DROP OWNED BY replicator",
        "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC, replicator",
    ):
        assert node.sh(f"{SCRIPT} check-role") == "usable\n"
        node.sql(change)
        assert node.sh(f"{SCRIPT} check-role").startswith("unusable: ")
        node.sh(f"{SCRIPT} repair-role")
    assert admits(node, nodes[1])
    node.sh("sed -i /END/d /srv/postgresql/pg_hba.conf")
    assert "lacks the line" in node.refusal(f"{SCRIPT} secure")


def test_data_is_accepted_after_a_change_of_the_password(nodes):
    first, second, *_ = nodes
    first.sh(CREATE)
    second.sh(f"{SCRIPT} prepare")
    for node in (first, second):
        node.sh(f"echo replaced >{PASSWORD_FILE}")
        assert "another password" in node.refusal(f"{SCRIPT} prepare")
        node.sh(f"{SCRIPT} repair")
        node.sh(f"{SCRIPT} prepare")


def test_original_can_have_its_socket_until_the_hand_over(nodes):
    first, second, *_ = nodes
    existing(first, "local all all peer", "unix_socket_directories = '/tmp'")
    first.sh(f"{CREATE}; {STOP}")
    first.sh(f"pg pg_ctl -D {OLD} -l /dev/null start; pg pg_ctl -D {OLD} stop")
    for command in ("prepare", "hand-over"):
        assert f"{OLD} has changed since it was copied" in first.refusal(f"{SCRIPT} {command}")
    first.sh(f"mv {DATA} {DATA}.old; {CREATE}")
    second.sh(f"echo import={OLD} >>{SETTINGS}; {SCRIPT} prepare")
    first.sh(f"{SCRIPT} hand-over")
    for node in (first, second):
        node.sh(START)
        assert node.sql("SHOW unix_socket_directories") == "/run/postgresql"


def test_standby_with_an_earlier_import_is_refused(nodes):
    first, second, *_ = nodes
    existing(first, "local all all peer")
    first.sh(CREATE)
    second.sh(f"{SCRIPT} prepare")
    first.sh(f"pg pg_ctl -D {DATA} stop; rm -r {DATA}; pg touch {OLD}/newer; {CREATE}")
    assert "a copy of another database" in second.refusal(f"{SCRIPT} prepare")


def test_password_is_in_no_log_or_statistics(nodes):
    first = nodes[0]
    settings = "shared_preload_libraries = pg_stat_statements\nlog_min_duration_statement = 0"
    existing(first, "", settings, "CREATE EXTENSION pg_stat_statements")
    first.sh(f"{CREATE}; {SCRIPT} repair-role")
    log = first.sh("cat /srv/postgresql-node/start.log")
    statistics = first.sql("SELECT query FROM pg_stat_statements")
    for text in (log, statistics):
        assert "pg_auth_members" in text
        assert "pass word" not in text and "SCRAM-SHA-256$" not in text
    assert admits(first, nodes[1])


def test_application_on_the_active_node_is_admitted(nodes):
    first = nodes[0]
    first.sh(f"{CREATE}\nip address replace 10.1.0.77/32 dev lo")
    first.sql("CREATE ROLE app LOGIN PASSWORD 'secret'")
    source = "PGPASSWORD=secret psql -h 10.1.0.77 -U app postgres -Atc 'SELECT inet_client_addr()'"
    assert first.sh(source) == "10.1.0.77\n"
    assert not admits(first, first, "host=10.1.0.77")


def test_queries_ignore_the_search_path_of_the_database(nodes):
    first = nodes[0]
    first.sh(CREATE)
    first.sql("""CREATE FUNCTION public.pg_is_in_recovery() RETURNS bool RETURN true;
        ALTER DATABASE postgres SET search_path = public, pg_catalog""")
    query = "SELECT pg_is_in_recovery()"
    assert first.sql(query) == "t"
    first.sh(f"{SCRIPT} repair-role")


@pytest.mark.parametrize("name", ["node.conf", "pgpass", "pgpass.new", "other"])
def test_root_writes_through_no_link(nodes, name):
    nodes[0].sh(f"""echo mine >/srv/of-root; chmod 644 /srv/of-root
        install -d -o postgres /srv/postgresql-node; pg ln -s /srv/of-root /srv/postgresql-node/{name}""")
    nodes[0].sh(CREATE)
    assert nodes[0].sh("stat -c %U:%a /srv/of-root; cat /srv/of-root") == "root:644\nmine\n"


@pytest.mark.parametrize(
    "change",
    [
        f"pg ln -s /srv/of-root {OLD}/link",
        f"echo \"include '/srv/of-root'\" >>{OLD}/postgresql.conf",
        f"echo \"ident_file = '/srv/of-root'\" >>{OLD}/postgresql.conf",
    ],
)
def test_import_copies_no_file_of_root(nodes, change):
    existing(nodes[0], "")
    nodes[0].sh(f"echo '# mine' >/srv/of-root; chmod 600 /srv/of-root; {change}")
    assert "Permission denied" in nodes[0].refusal(f"{SCRIPT} copy-data {OLD} /srv/copy")


def fill_disk(node, service):
    """Run the steps of `apply` between the mount and the unmount of the replicated disk."""
    node.sh(f"""mkdir -p /srv/disk
        name=db directory=/srv/disk import={OLD} import_links=outside user=nobody service_user=postgres
        programs=${{PATH%%:*}} clients=10.0.0.0/16 port=5432 sockets=/run/postgresql clients_mark='#'
        configured=yes changed='' looking=''
        require_port() {{ true; }}
        {steps("plan", "disk-facts", "import", "data-disk", f"data-{service}")}
        is_disk_mounted() {{ true; }}
        must_copy=yes; fill_disk""")


def test_import_to_a_disk_admits_the_same_clients(nodes, client):
    first = nodes[0]
    existing(first, f"host all all {client.address}/32 scram-sha-256")
    fill_disk(first, "postgresql")
    first.sh(
        "install -d -o postgres /run/postgresql; pg pg_ctl -D /srv/disk/postgresql -l /dev/null start"
    )
    assert admits(first, client, "", "shop")
    assert not admits(first, Node(first.lab, "client-c"), "", "shop")


def test_import_to_a_disk_drops_settings_that_would_lose_or_block_commits(nodes):
    existing(nodes[0], "", "fsync = off")
    changes = "synchronous_standby_names=old listen_addresses=old"
    nodes[0].sh(f"printf '%s\\n' {changes} >>{OLD}/postgresql.auto.conf")
    nodes[0].sh(f"{SCRIPT} copy-data {OLD} /srv/copy")
    show = "for s in fsync synchronous_standby_names listen_addresses; do pg postgres -C $s -D /srv/copy; done"
    assert nodes[0].sh(show) == "on\n\nlocalhost\n"


def test_disk_of_a_user_is_filled_through_no_link(nodes):
    nodes[
        0
    ].sh(f"""echo mine >/srv/of-root; install -d -o nobody /srv/disk {OLD}; echo theirs >{OLD}/file
        mkdir /srv/disk/.ocf-aws-incomplete; ln -s /srv/of-root /srv/disk/file
        ln -s /srv/of-root-too {OLD}/.ocf-aws-import""")
    fill_disk(nodes[0], "own")
    found = nodes[0].sh("cd /srv; ls of-root*; cat of-root disk/file; stat -c %U:%a disk")
    assert found.split() == ["of-root", "mine", "theirs", "nobody:755"]


def test_other_user_cannot_hold_the_lock(nodes):
    lock = "/run/ocf-aws-postgresql.lock"
    nodes[0].sh(f"install -m 644 /dev/null {lock}; {CREATE}")
    assert "Permission denied" in nodes[0].refusal(f"{NOBODY} flock {lock} true")


def test_other_user_cannot_take_the_socket_after_a_boot(nodes):
    first, socket = nodes[0], "/tmp/.s.PGSQL.5432"
    first.sh(f"{CREATE}; {STOP}; rm -f {socket}")
    first.lab.kill(first.name)
    first.lab.repair()
    first.refusal(f"{NOBODY} sh -c 'rm -f {socket}; touch {socket}'")
    first.sh(f"{NOBODY} touch {socket}.lock; {START}")
    assert first.sql("SELECT 1") == "1"


def test_server_of_another_user_is_not_believed(nodes):
    """That server gets the socket's name after the real one has started."""
    nodes[
        0
    ].sh(f"""{CREATE}; install -d -o nobody /srv/other; {NOBODY} initdb -N -U postgres /srv/other
        {NOBODY} pg_ctl -D /srv/other -l /dev/null -o '-k /srv/other -h ""' start
        chmod 755 /srv/other; ln -sf /srv/other/.s.PGSQL.5432 /run/postgresql/""")
    done = nodes[0].attempt(f"{SCRIPT} repair-role")
    nodes[0].sh(f"{NOBODY} pg_ctl -D /srv/other stop")
    assert "requirepeer" in done.stderr


def test_one_region_replicates_over_tls(nodes):
    first, second, *_ = nodes
    first.sh(CREATE)
    assert admits(first, second, "replication=true sslmode=require")
    assert not admits(first, second, "replication=true sslmode=disable")


def test_import_does_without_tls_if_that_would_change_its_rules(nodes):
    first, second, *_ = nodes
    existing(first, "hostnossl all all all scram-sha-256")
    assert "replicate without TLS" in first.sh(CREATE)
    assert admits(first, second, "replication=true sslmode=disable")


@pytest.mark.parametrize(("size", "kept_mb"), [("50G", 5120), ("5G", 1024), ("600M", 280)])
def test_kept_wal_follows_the_size_of_the_volume(nodes, size, kept_mb):
    set_up(nodes[:2], data="/srv/volume/postgresql")
    nodes[0].sh(f"mkdir /srv/volume; mount -t tmpfs -o size={size},mode=755 none /srv/volume")
    nodes[0].sh(CREATE)
    found = nodes[0].sql("SELECT setting FROM pg_settings WHERE name = 'wal_keep_size'")
    assert int(found) == pytest.approx(kept_mb, abs=10)


def test_regions_need_tls_and_outlive_the_certificate(nodes):
    first, _, far, _ = nodes
    two_regions(nodes)
    first.sh(CREATE)
    assert not admits(first, far, "replication=true sslmode=disable")
    first.sh(f"""cd {DATA}; pg openssl x509 -in ocf-aws.crt -signkey ocf-aws.key -days 0 -out expired
        mv expired ocf-aws.crt; while openssl x509 -in ocf-aws.crt -checkend 0; do sleep 0.2; done
        pg pg_ctl -D . -l /dev/null restart""")
    follow(far, first)
    wait_encrypted(first, far)
    assert admits(far, first, "")
    assert not admits(far, first, "sslmode=disable")
    # A server that lets anybody in has not shown that it knows the password.
    said = far.sh(f"""sed -i s/scram-sha-256/trust/ {DATA}/pg_hba.conf
        pg pg_ctl -s -D {DATA} -l /dev/null restart; {SCRIPT} check-role""")
    assert "channel binding required" in said


@pytest.mark.long
def test_regions_of_the_last_release_change_to_tls_while_they_run(nodes, client):
    released = release.build(release.FOURTH) / "build/libexec/postgresql"
    first, *others = nodes
    two_regions(nodes)
    first.sh(f"{released} first")
    for node in others:
        follow(node, first, released)
    assert all(admits(node, client) for node in nodes)

    target = f"host={first.address} user=replicator dbname=postgres application_name=backup"
    client.sh(f"""PGPASSWORD={shlex.quote(PASSWORD)} psql '{target}' \
        -c 'SELECT pg_sleep(600)' >/dev/null 2>&1 &""")
    backup = "FROM pg_stat_activity WHERE application_name = 'backup'"
    until(lambda: first.sql(f"SELECT pid {backup}"), 60, "the client")
    assert f"in use from {client.address}" in first.refusal(f"{SCRIPT} secure")
    first.sql(f"SELECT pg_terminate_backend(pid, 60000) {backup}")

    assert "TLS is not required yet" in first.sh(f"{SCRIPT} secure")
    for node in [*others, *nodes]:
        node.sh(f"{SCRIPT} secure")
        assert all(admits(peer, node, "") for peer in nodes)
    for node in nodes:
        assert not admits(node, client)
        assert not admits(node, nodes[2], "sslmode=disable")
    for node in nodes[2:]:
        wait_encrypted(first, node)
