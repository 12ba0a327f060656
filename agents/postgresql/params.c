/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "params.h"

#include "actions/site.h"
#include "base/netif.h"
#include "state/published.h"

#include <stdio.h>

#define DIRECTORY .type = PARAM_STRING, .max = DIRECTORY_MAX

/* These characters need no quotes in a connection string or a pattern. */
#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

constexpr size_t NODES_MIN = 2;

static const struct param rows[] = {
    {.name = "pgdata",
     DIRECTORY,
     .flags = PARAM_REQUIRED,
     .unique_group = "pgdata",
     .offset = offsetof(struct params, data),
     .shortdesc = {"Data directory", "データディレクトリ"},
     .longdesc = {"The data directory of the database, which must also have its postgresql.conf.",
                  "データベースのデータディレクトリ。postgresql.conf もここに置きます。"}},
    {.name = "bindir",
     DIRECTORY,
     .flags = PARAM_REQUIRED,
     .offset = offsetof(struct params, programs),
     .shortdesc = {"Directory of PostgreSQL's programs", "PostgreSQL のプログラムのディレクトリ"},
     .longdesc = {"The directory of the program postgres, in version 15 or later.",
                  "プログラム postgres (バージョン 15 以降) のあるディレクトリ。"}},
    {.name = "pgport",
     .type = PARAM_PORT,
     .default_text = "5432",
     .offset = offsetof(struct params, port),
     .shortdesc = {"Port", "ポート"},
     .longdesc = {"The port of the database. It overrides the one in postgresql.conf.",
                  "データベースのポート。postgresql.conf の設定より優先されます。"}},
    {.name = "socketdir",
     DIRECTORY,
     .default_text = "/run/postgresql",
     .offset = offsetof(struct params, sockets),
     .shortdesc = {"Directory of the socket", "ソケットのディレクトリ"},
     .longdesc = {"The directory of the socket, which the start creates if it is missing. A plain "
                  "resource puts the socket there; with nodes, the configuration must do that.",
                  "ソケットのディレクトリ。なければ起動時に作成します。通常のリソースでは、ここに"
                  "ソケットを作成します。nodes を指定する場合は、設定ファイルでも指定します。"}},
    {.name = "pgdba",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .default_text = "postgres",
     .max = LOGIN_NAME_MAX,
     .offset = offsetof(struct params, user),
     .shortdesc = {"User of the database", "データベースのユーザー"},
     .longdesc = {"The user who runs the database. pg_hba.conf must admit it on the socket, as a "
                  "superuser of the same name.",
                  "データベースを実行するユーザー。同じ名前のスーパーユーザーとしてソケットから"
                  "接続できるように、pg_hba.conf で許可します。"}},
    {.name = "logfile",
     DIRECTORY,
     .offset = offsetof(struct params, log),
     .shortdesc = {"Log file", "ログファイル"},
     .longdesc = {"The file that gets the output of the server. By default it is in "
                  "/var/log/postgresql, and is named after the resource.",
                  "サーバーの出力を書き込むファイル。既定では、/var/log/postgresql にリソースの"
                  "名前で作成します。"}},
    {.name = "nodes",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .offset = offsetof(struct params, nodes),
     .shortdesc = {"Nodes that replicate", "レプリケーションするノード"},
     .longdesc = {"NAME=ADDRESS for each of two or more nodes, separated by spaces. The resource "
                  "must then be a promotable clone with notify=true. Leave it out for a database "
                  "that moves with its disk.",
                  "2 台以上の各ノードについて、名前=アドレス を空白で区切って指定します。その場合、"
                  "リソースは notify=true の昇格可能なクローンにします。ディスクと共に移動する"
                  "データベースでは省略します。"}},
    {.name = "node_directory",
     DIRECTORY,
     .default_text = "/srv/postgresql-node",
     .offset = offsetof(struct params, node_directory),
     .shortdesc = {"Directory of the node's own files", "ノード固有のファイルのディレクトリ"},
     .longdesc =
         {"With nodes, the directory of the password and of what the agent records about "
          "this node. It must be outside the data directory, which is copied between nodes.",
          "nodes を指定する場合に、パスワードとこのノードに関する記録を置くディレクトリ。"
          "データディレクトリはノード間で複製されるため、その外に置きます。"}},
    {.name = "state_directory",
     DIRECTORY,
     .default_text = "/srv/postgresql-state",
     .offset = offsetof(struct params, state_directory),
     .shortdesc = {"Directory of the state of two nodes", "2 ノード構成の状態のディレクトリ"},
     .longdesc = {"With two nodes, the directory in which the agent records whether the other node "
                  "has all commits. It must be on the volume of the data, outside its directory.",
                  "2 ノード構成で、相手ノードに全コミットがあるかどうかを記録するディレクトリ。"
                  "データと同じボリュームで、データディレクトリの外に置きます。"}},
    {.name = "remote_nodes",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .offset = offsetof(struct params, remote_nodes),
     .shortdesc = {"Nodes of the other region", "もう一方のリージョンのノード"},
     .longdesc =
         {"With two nodes in each of two regions, the addresses of the other region's nodes, "
          "separated by spaces. The database is not promoted if that region has taken over.",
          "2 リージョンに 2 "
          "ノードずつ配置する場合に、もう一方のリージョンのノードのアドレスを空白で区切って指定しま"
          "す。そのリージョンが引き継いでいる場合、データベースは昇格しません。"}},
    {.name = "ticket",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .default_text = "db",
     .offset = offsetof(struct params, ticket),
     .shortdesc = {"Ticket of the active region", "稼働中のリージョンのチケット"},
     .longdesc = {"With remote_nodes, the ticket that ocf-aws take-over grants.",
                  "remote_nodes を指定する場合に、ocf-aws take-over が付与するチケット。"}},
    {.name = "copy_of",
     .type = PARAM_STRING,
     .flags = PARAM_ASCII,
     .offset = offsetof(struct params, copy_of),
     .shortdesc = {"Resource of the database", "データベースのリソース"},
     .longdesc = {"With remote_nodes, a second resource, which is a plain clone, names that of the "
                  "database here. It replicates from the active region while this one is passive, "
                  "and decides on which nodes the database may run.",
                  "remote_nodes を指定する場合に、2 つ目のリソース (通常のクローン) "
                  "でデータベースのリソース名を指定します。このリソースは、待機中の間は稼働中のリー"
                  "ジョンからレプリケーションし、データベースを動かせるノードを決めます。"}},
    {},
};

const struct param_table params_tables[] = {{rows, 0}, {}};

static int
add_node(struct params *p, char *item, struct world *w, struct node *n, struct err *e)
{
    const char *name = strsep(&item, "=");
    size_t len = strlen(name);
    struct addr address;

    if (item == nullptr || len == 0 || len >= sizeof(p->names[0]) ||
        strspn(name, NAME_CHARACTERS) != len || !addr_parse(item, &address) ||
        member_named(n, name) != NO_MEMBER || n->n == NODES_MAX) {
        return err_set(
            e, ERR_PARAM,
            "nodes has \"%.70s%s%.50s\": allowed is NAME=ADDRESS once for each of %zu to "
            "%zu nodes, with up to 63 letters, digits and ._- in a name",
            name, item == nullptr ? "" : "=", item == nullptr ? "" : item, NODES_MIN, NODES_MAX);
    }
    (void)addr_text(&address, w->addresses[n->n]);
    n->names[n->n] = memcpy(p->names[n->n], name, len + 1);
    if (ocf_node() == nullptr && netif_has_addr(&address, 0, nullptr, &(struct err){}) > 0) {
        n->self = n->n;
    }
    n->n++;
    return 0;
}

static int
read_nodes(struct params *p, struct world *w, struct node *n, struct err *e)
{
    n->self = NO_MEMBER;
    for (const char *list = p->nodes;;) {
        OCF_FREE char *item = param_next_item(&list);

        if (item == nullptr) {
            break;
        }
        TRY(add_node(p, item, w, n, e));
    }
    if (n->n < NODES_MIN) {
        return err_set(e, ERR_PARAM, "nodes=\"%.200s\": allowed are %zu to %zu nodes", p->nodes,
                       NODES_MIN, NODES_MAX);
    }
    n->self = ocf_node() == nullptr ? n->self : member_named(n, ocf_node());
    return 0;
}

static int
read_remote_nodes(const struct params *p, struct world *w, const struct node *n, struct err *e)
{
    bool is_valid = n->n == PEER_REMOTE;

    w->ticket = p->ticket;
    for (const char *list = p->remote_nodes; is_valid;) {
        OCF_FREE char *item = param_next_item(&list);
        struct addr address;

        if (item == nullptr) {
            break;
        }
        is_valid = n->n + w->n_remote < PEERS_MAX && addr_parse(item, &address);
        if (is_valid) {
            (void)addr_text(&address, w->addresses[n->n + w->n_remote++]);
        }
    }
    return is_valid && w->n_remote > 0 ? 0
                                       : err_set(e, ERR_PARAM,
                                                 "remote_nodes=\"%.200s\": allowed are up to %zu "
                                                 "addresses, with two nodes in nodes",
                                                 p->remote_nodes, PEERS_MAX - PEER_REMOTE);
}

static int
read_all_nodes(struct params *p, struct world *w, struct node *n, struct err *e)
{
    TRY(p->nodes == nullptr ? 0 : read_nodes(p, w, n, e));
    if (p->remote_nodes != nullptr) {
        return read_remote_nodes(p, w, n, e);
    }
    return p->copy_of == nullptr
               ? 0
               : err_set(e, ERR_PARAM, "copy_of needs the parameter remote_nodes");
}

static int
check_name(const char *name, const char *value, struct err *e)
{
    return value == nullptr || strspn(value, NAME_CHARACTERS) == strlen(value)
               ? 0
               : err_set(e, ERR_PARAM, "%s=\"%.200s\": allowed are letters, digits and ._-", name,
                         value);
}

static int
check_path(const char *name, const char *value, bool is_plain, struct err *e)
{
    if (value == nullptr ||
        (value[0] == '/' && (!is_plain || strspn(value, NAME_CHARACTERS "/+@") == strlen(value)))) {
        return 0;
    }
    return err_set(e, ERR_PARAM, "%s=\"%.200s\": allowed is an absolute path%s", name, value,
                   is_plain ? " of letters, digits and ._+@-" : "");
}

static bool
has_meta(const char *variable)
{
    const char *value = getenv(variable);
    bool is_set = false;

    return value != nullptr && parse_boolean(value, &is_set) && is_set;
}

int
params_check(struct ocf_ctx *ctx, struct err *e)
{
    struct params *p = ctx->params;
    const bool is_clone = getenv("OCF_RESKEY_CRM_meta_clone_max") != nullptr;
    const bool is_promotable = getenv("OCF_RESKEY_CRM_meta_promoted_max") != nullptr ||
                               getenv("OCF_RESKEY_CRM_meta_master_max") != nullptr;

    TRY(check_path("pgdata", p->data, p->nodes != nullptr, e));
    TRY(check_path("bindir", p->programs, false, e));
    TRY(check_path("socketdir", p->sockets, true, e));
    TRY(check_path("logfile", p->log, false, e));
    TRY(check_path("node_directory", p->node_directory, true, e));
    TRY(check_path("state_directory", p->state_directory, true, e));
    TRY(check_name("ticket", p->ticket, e));
    TRY(check_name("copy_of", p->copy_of, e));
    TRY(read_all_nodes(p, &(struct world){}, &(struct node){}, e));
    /* Only the cluster says what kind of resource this is. */
    if (ctx->operation != OCF_OP_START || !ocf_is_run_by_cluster()) {
        return 0;
    }
    if (p->copy_of != nullptr) {
        return is_promotable ? err_set(e, ERR_PARAM, "with copy_of, allowed is only a plain clone")
                             : 0;
    }
    if (p->nodes == nullptr && is_promotable) {
        return err_set(e, ERR_PARAM, "a promotable clone needs the parameter nodes");
    }
    if (p->nodes != nullptr &&
        (!is_clone || !is_promotable || !has_meta("OCF_RESKEY_CRM_meta_notify"))) {
        return err_set(e, ERR_PARAM,
                       "with nodes, allowed is only a promotable clone with notify=true");
    }
    return 0;
}

int
params_apply(struct ocf_ctx *ctx, struct world *w, struct node *n, struct err *e)
{
    struct params *p = ctx->params;
    size_t len = strlen(p->data);

    while (len > 1 && p->data[len - 1] == '/') {
        len--;
    }
    w->server = (struct server){
        .data = path_format(p->data_path, "%.*s", (int)len, p->data),
        .programs = p->programs,
        .sockets = p->sockets,
        .log = p->log != nullptr
                   ? p->log
                   : path_format(p->log_path, "/var/log/postgresql/%s.log", ctx->instance),
        .user = p->user,
        .port = p->port,
        .deadline = ctx->deadline};
    TRY(read_all_nodes(p, w, n, e));
    w->replica = (struct replica){.server = &w->server,
                                  .resource = ctx->instance,
                                  .name = n->n > 0 && n->self != NO_MEMBER ? n->names[n->self] : "",
                                  .directory = p->node_directory,
                                  .state_directory = p->state_directory};
    return 0;
}
