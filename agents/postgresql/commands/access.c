/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/access.h"

#include "commands/run.h"
#include "commands/set_up.h"
#include "server/config.h"

#include <netdb.h>

#define RULES_BEGIN    "# BEGIN ocf-aws: the command secure rewrites these rules"
#define RULES_END      "# END ocf-aws"
#define RULE_FOR_AGENT "local    all                   postgres    peer\n"
#define SPACES         " \t\n"

/* --- addresses --- */

static const char *
add_words(const char *list, const char *more)
{
    for (const char **word = pool_split(more, SPACES); *word != nullptr; word++) {
        list = pool_add_word(list, *word);
    }
    return list;
}

static const char *
addresses_except(const struct host *h, size_t member)
{
    const char *list = "";

    for (size_t i = 0; i < h->node.n; i++) {
        list = i == member ? list : pool_add_word(list, h->world.addresses[i]);
    }
    return add_words(list, h->settings.remote);
}

const char **
access_peers(const struct host *h)
{
    return pool_split(addresses_except(h, h->node.self), SPACES);
}

/* Both regions have the same list, because they copy pg_hba.conf from each other. */
const char *
access_admitted(const struct host *h)
{
    return add_words(addresses_except(h, NO_MEMBER), h->settings.sources);
}

/* Connecting a socket for datagrams chooses its address, and sends nothing. */
static bool
find_source(const char *peer, char ret[NI_MAXHOST])
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_DGRAM};
    struct addrinfo *to = nullptr;
    struct sockaddr_storage from;
    socklen_t len = sizeof(from);

    if (getaddrinfo(peer, "5432", &hints, &to) != 0) {
        return false;
    }
    OCF_CLOSE int fd = socket(to->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const bool has_route = fd >= 0 && connect(fd, to->ai_addr, to->ai_addrlen) == 0;

    freeaddrinfo(to);
    return has_route && getsockname(fd, (struct sockaddr *)&from, &len) == 0 &&
           getnameinfo((struct sockaddr *)&from, len, ret, NI_MAXHOST, nullptr, 0,
                       NI_NUMERICHOST) == 0;
}

/* An IPv6 address has several spellings. */
static bool
is_admitted(const struct host *h, const char *text)
{
    struct addr wanted;
    struct addr each;

    for (const char **item = pool_split(access_admitted(h), SPACES); *item != nullptr; item++) {
        if (addr_parse(text, &wanted) && addr_parse(*item, &each) && addr_equal(&wanted, &each)) {
            return true;
        }
    }
    return false;
}

/* A node with several interfaces may reach the others from another address than that in nodes=. */
void
access_require_admitted_source(const struct host *h)
{
    char from[NI_MAXHOST];

    for (const char **peer = access_peers(h); *peer != nullptr; peer++) {
        if (!find_source(*peer, from)) {
            FAIL("This node has no route to the node %s. Add one.",
                 "ノード %s へのルートがありません。追加してください。", *peer);
        }
        if (!is_admitted(h, from)) {
            FAIL("This node reaches %s from %s, which may not replicate. On all nodes, add that "
                 "address to sources= in " SETTINGS_FILE ", and run: %s",
                 "%s への接続元アドレス %s "
                 "には、レプリケーションが許可されていません。全ノードで " SETTINGS_FILE
                 " の sources= にそのアドレスを追加し、次を実行してください: %s",
                 *peer, from, verb("repair"));
        }
    }
}

/* --- pg_hba.conf --- */

struct rules {
    const char *ours; /* with the lines that enclose them */
    const char *others;
    bool is_complete;
};

static struct rules
read_rules(struct host *h)
{
    OCF_BUF struct buf ours = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf others = BUF_INIT(CONFIG_MAX);
    const char *path = IN_DATA(h, "pg_hba.conf");
    char *lines = pool_keep(strdup(owner_text(h, path)));
    bool is_inside = false;

    if (!file_exists(h->server, path)) {
        FAIL("%s cannot be read.", "%s を読めません。", path);
    }
    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        is_inside = is_inside || strcmp(line, RULES_BEGIN) == 0;
        BUF_CAT(is_inside ? &ours : &others, line, "\n");
        is_inside = is_inside && strcmp(line, RULES_END) != 0;
    }
    return (struct rules){pool_copy(buf_str(&ours), ours.len),
                          pool_copy(buf_str(&others), others.len), !is_inside};
}

static struct rules
read_complete_rules(struct host *h)
{
    const struct rules r = read_rules(h);

    if (!r.is_complete) {
        FAIL("%s/pg_hba.conf lacks the line \"" RULES_END
             "\". Add it after the rules for replicator.",
             "%s/pg_hba.conf に \"" RULES_END
             "\" の行がありません。replicator のルールの後に追加してください。",
             h->data);
    }
    return r;
}

bool
access_is_restricted(struct host *h)
{
    return read_rules(h).ours[0] != '\0';
}

const char *
access_other_rules(struct host *h)
{
    return read_complete_rules(h).others;
}

/* Returns a rule for each address or network in a list. */
static const char *
rules_for(const char *start, const char *list, const char *method)
{
    const char *rules = "";

    for (const char **item = pool_split(list, SPACES); *item != nullptr; item++) {
        const char *whole = strchr(*item, ':') != nullptr ? "/128" : "/32";
        struct addr address;

        rules = pool_format("%s%s  %s%s  %s\n", rules, start, *item,
                            addr_parse(*item, &address) ? whole : "", method);
    }
    return rules;
}

/*
 * The role can read all files of the database, so no later rule for "all" may admit it. The virtual
 * IP address is rejected, too: a demoted node has it for a moment, and must not replicate from
 * itself.
 */
void
access_write_rules(struct host *h, const char *others)
{
    const bool has_tls = file_exists(h->server, IN_DATA(h, TLS_REQUIRED_FILE));
    const char *start =
        pool_format("%-7s  replication,postgres  " REPLICATION_ROLE, has_tls ? "hostssl" : "host");
    const char *text =
        pool_format(RULES_BEGIN "\n%s"
                                "host     replication,all       " REPLICATION_ROLE "  all  reject\n"
                                "local    replication,all       " REPLICATION_ROLE
                                "  reject\n" RULES_END "\n%s",
                    rules_for(start, access_admitted(h), "scram-sha-256"), others);

    must(h, file_replace(h->server, IN_DATA(h, "pg_hba.conf"), text, &h->e));
}

const char *
access_for_networks(const char *networks)
{
    return rules_for("host     all                   all       ", networks, "scram-sha-256");
}

/* --- TLS --- */

struct obstacle {
    const char *cause; /* nullptr if there is none */
    const char *remedy;
};

static struct obstacle
obstacle_to_tls(struct host *h, const char *rules)
{
    for (const char **line = pool_split(rules, "\n"); *line != nullptr; line++) {
        if (config_line_sets(*line, "hostssl|hostnossl")) {
            return (struct obstacle){
                TEXT("it is off, and would change whom the hostssl or hostnossl rules of "
                     "pg_hba.conf admit",
                     "現在は無効で、有効にすると pg_hba.conf の hostssl または hostnossl "
                     "のルールの対象が変わります"),
                TEXT("Remove these rules, or set up TLS yourself",
                     "そのルールを削除するか、TLS を自分で設定してください")};
        }
    }
    if (TRY_RUN(h, "openssl", "version") != nullptr) {
        return (struct obstacle){};
    }
    host_pause(h, 1);
    return (struct obstacle){TEXT("openssl is missing", "openssl がありません"),
                             TEXT("Install it", "インストールしてください")};
}

void
access_require_tls_possible(struct host *h, const char *rules)
{
    const struct obstacle o = obstacle_to_tls(h, rules);

    if (o.cause != nullptr) {
        FAIL("Two regions need TLS, but %s. %s.", "2 リージョン構成には TLS が必要ですが、%s。%s。",
             o.cause, o.remedy);
    }
}

/* The certificate reaches the other nodes with the data. It is never verified. */
void
access_offer_tls(struct host *h)
{
    const char *key = IN_DATA(h, "ocf-aws.key");
    const char *certificate = IN_DATA(h, "ocf-aws.crt");

    if (strcmp(setting_of(h, "ssl"), "off") != 0) {
        return;
    }
    access_require_tls_possible(h, access_other_rules(h));
    RUN_AS_OWNER(h, "openssl", "req", "-x509", "-newkey", "rsa:3072", "-sha256", "-nodes", "-days",
                 "36500", "-subj", "/CN=ocf-aws", "-keyout", key, "-out", certificate);
    RUN_AS_OWNER(h, "chmod", "600", key, certificate);
    RUN_AS_OWNER(h, "sync", key, certificate, h->data);
    must(h, config_comment_out(h->server, IN_DATA(h, "postgresql.auto.conf"),
                               "ssl|ssl_cert_file|ssl_key_file", &h->e));
    must(h, file_append(h->server, IN_DATA(h, "postgresql.conf"),
                        "\n# The nodes replicate over TLS. You may name a certificate of your own, "
                        "on all nodes.\n"
                        "# ノード間のレプリケーションは TLS "
                        "を使う。独自の証明書を使う場合は、全ノードで指定する。\n"
                        "ssl_cert_file = 'ocf-aws.crt'\n"
                        "ssl_key_file = 'ocf-aws.key'\n"
                        "ssl = on\n",
                        &h->e));
}

void
access_set_up(struct host *h, const char *rules_for_clients)
{
    const char *required = IN_DATA(h, TLS_REQUIRED_FILE);
    /* One region can do without TLS. */
    const char *cause = host_has_regions(h) || strcmp(setting_of(h, "ssl"), "off") != 0
                            ? nullptr
                            : obstacle_to_tls(h, rules_for_clients).cause;

    if (cause == nullptr) {
        access_offer_tls(h);
        must(h, file_replace(h->server, required, "", &h->e));
    } else {
        SAY_PLAIN("note: the nodes replicate without TLS, because %s", cause);
        must(h, file_remove(h->server, required, &h->e));
    }
    access_write_rules(h, pool_format(RULE_FOR_AGENT "%s", rules_for_clients));
}
