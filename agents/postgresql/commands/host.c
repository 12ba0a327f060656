/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/host.h"

#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "server/sql.h"
#include "state/real.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#define WORD_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-"

constexpr uint64_t ENDLESS_MS = 365 * DAY_MS;
constexpr uint64_t QUERY_MS = 60 * MS_PER_S;

int
must(const struct host *h, int rc)
{
    if (rc < 0) {
        fail_with(&h->e);
    }
    return rc;
}

/* The operator's PGHOST would lead to another database, and a calling agent has its own parameters.
 */
static void
clear_environment(void)
{
    for (size_t i = 0; environ[i] != nullptr;) {
        const size_t len = strcspn(environ[i], "=");
        const bool is_foreign =
            text_begins_with(environ[i], "PG") || text_begins_with(environ[i], PARAM_PREFIX);

        if (!is_foreign || environ[i][len] != '=' || unsetenv(pool_copy(environ[i], len)) < 0) {
            i++;
        }
    }
}

void
host_open(struct host *h, int cancel_fd)
{
    /* The keys of the agent's notes have its name. */
    static const struct ocf_agent agent = {.metadata.name = "postgresql"};

    clear_environment();
    *h = (struct host){
        .settings = {"", "", "", "", "/srv/postgresql", "", "", "", "", "db", "600"},
        .ctx = {.agent = &agent,
                .params = &h->params,
                .instance = "db",
                .operation = OCF_OP_START,
                .deadline = deadline_in(&clock_system, nullptr, ENDLESS_MS, cancel_fd)},
        .server = &h->world.server,
        .replica = &h->world.replica};
    cache_open(&h->ctx.cache, getenv("HA_RSCTMP"));
}

/* --- the settings --- */

static const char *
read_whole(const char *path)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
    OCF_BUF struct buf text = BUF_INIT_SECRET(SMALL_FILE_MAX);

    if (fd < 0 || buf_read(&text, fd) < 0) {
        FAIL("%s cannot be read: %s", "%s を読めません: %s", path, strerror(errno));
    }
    return pool_copy(buf_str(&text), text.len);
}

/* Operators may have used any feature of the shell. What it prints ends at the first NUL. */
const char **
host_evaluate(struct host *h, const char *origin, const char *script, const char *const names[])
{
    OCF_BUF struct buf input = BUF_INIT_SECRET(2 * SMALL_FILE_MAX);
    OCF_BUF struct buf output = BUF_INIT_SECRET(SMALL_FILE_MAX);
    size_t n = 0;

    BUF_CAT(&input, script, "\nprintf '%s\\0' ''");
    for (; names[n] != nullptr; n++) {
        BUF_CAT(&input, " \"${", names[n], "-}\"");
    }
    const int code = must(h, program_feed((const char *const[]){"sh", "-eu", nullptr},
                                          buf_str(&input), h->ctx.deadline, &output, &h->e));
    const char **values = pool_keep(NEW(const char *, n + 1));
    size_t at = strlen(buf_str(&output)) + 1;

    for (size_t i = 0; i < n; i++) {
        if (code != 0 || at >= output.len) {
            FAIL("The shell cannot read %s: %s", "シェルが %s を読み込めません: %s", origin,
                 buf_str(&output));
        }
        values[i] = pool_format("%s", output.data + at);
        at += strlen(values[i]) + 1;
    }
    return values;
}

static bool
has_only(const char *text, const char *characters)
{
    return text[strspn(text, characters)] == '\0';
}

static void
require_value(bool is_valid, const char *name, const char *value, const char *allowed)
{
    if (!is_valid) {
        FAIL("%s= in " SETTINGS_FILE " is \"%s\"; allowed %s",
             SETTINGS_FILE " の %s= が \"%s\" です。指定できるのは%sです", name, value, allowed);
    }
}

/* These paths are written into scripts and settings. */
static void
require_path(const char *name, const char *path)
{
    require_value(path[0] == '/' && !has_only(path, "/") && strlen(path) < DIRECTORY_MAX &&
                      has_only(path, WORD_CHARACTERS "./+@"),
                  name, path,
                  TEXT("is an absolute path of letters, digits and ._+@-",
                       "英数字と ._+@- からなる絶対パス"));
}

static void
check_settings(const struct settings *s)
{
    uint64_t seconds = 0;

    if (s->nodes[0] == '\0' || s->network[0] == '\0') {
        FAIL(SETTINGS_FILE " must set nodes= and network=",
             SETTINGS_FILE " には nodes= と network= が必要です");
    }
    require_path("programs", s->programs);
    require_path("data", s->data);
    require_value(has_only(s->remote, "0123456789ABCDEFabcdef.: "), "remote", s->remote,
                  TEXT("are addresses", "アドレス"));
    require_value(s->ticket[0] != '\0' && has_only(s->ticket, WORD_CHARACTERS), "ticket", s->ticket,
                  TEXT("are letters, digits, - and _", "英数字、ハイフン、アンダースコア"));
    require_value(parse_number(s->step_s, &seconds) && seconds <= UINT32_MAX, "step_s", s->step_s,
                  TEXT("is a number of seconds", "秒数"));
}

void
host_take_settings(struct host *h, const char *origin, const char *script)
{
    static const char *const names[] = {"nodes",   "network", "active",  "programs",
                                        "data",    "import",  "sources", "remote",
                                        "replica", "ticket",  "step_s",  nullptr};
    const struct settings *s = &h->settings;
    /* The defaults are on the first line, so that the shell names the right line in an error. */
    const char **v = host_evaluate(
        h, origin,
        pool_format("nodes= network= active= programs= import= sources= remote= replica= "
                    "data=%s ticket=%s step_s=%s; %s",
                    s->data, s->ticket, s->step_s, script),
        names);

    h->settings =
        (struct settings){v[0], v[1], v[2], v[3], v[4], v[5], v[6], v[7], v[8], v[9], v[10]};
    check_settings(&h->settings);
    host_describe(h);
}

void
host_read_settings(struct host *h, const char *path)
{
    struct stat status;

    if (access(path, F_OK) == 0) {
        host_take_settings(h, path, read_whole(path));
    } else if (lstat(FORMER_SCRIPT, &status) == 0 && S_ISREG(status.st_mode)) {
        FAIL("This node still uses " FORMER_SCRIPT ". Run: ocf-aws upgrade",
             "このノードはまだ " FORMER_SCRIPT
             " を使っています。次を実行してください: ocf-aws upgrade");
    } else {
        FAIL("There is no %s. Run ocf-aws apply with the file of the database.",
             "%s がありません。データベースの定義ファイルで ocf-aws apply を実行してください。",
             path);
    }
}

void
host_describe(struct host *h)
{
    for (struct param_walk w = {.table = params_tables}; param_next(&w);) {
        if (w.p->default_text != nullptr) {
            must(h, param_set(w.p, w.p->default_text, (char *)&h->params + w.table->base, &h->e));
        }
    }
    h->params.data = h->settings.data;
    h->params.programs = h->settings.programs;
    h->params.nodes = h->settings.nodes[0] == '\0' ? nullptr : h->settings.nodes;
    h->params.remote_nodes =
        h->params.nodes != nullptr && host_has_regions(h) ? h->settings.remote : nullptr;
    h->params.ticket = h->settings.ticket;
    h->world = (struct world){.ctx = &h->ctx, .repair_error = BUF_INIT(ERR_TEXT_MAX)};
    h->node = (struct node){.effects = &real_effects,
                            .world = &h->world,
                            .resource = h->ctx.instance,
                            .now_s = (uint64_t)deadline_wall_s(h->ctx.deadline),
                            .e = &h->e};
    must(h, params_apply(&h->ctx, &h->world, &h->node, &h->e));
    if (h->node.n > 0 && h->node.self == NO_MEMBER) {
        FAIL("nodes=\"%s\" has no address of this node",
             "nodes=\"%s\" にこのノードのアドレスがありません", h->settings.nodes);
    }
    must(h, owner_find(h->server, &h->e));
    h->name = h->replica->name;
    h->data = h->settings.data = pool_format("%s", h->server->data);
}

void
host_read_password(struct host *h, const char *path)
{
    struct stat status;

    if (stat(path, &status) < 0 || status.st_size == 0) {
        FAIL("%s is missing or empty. It needs the same password on all nodes.",
             "%s がないか、空です。すべてのノードに同じパスワードが必要です。", path);
    }
    if (status.st_uid != 0 || (status.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
        FAIL("Others than root can read %s. Run: chown root %s; chmod 600 %s",
             "root 以外も %s を読めます。次を実行してください: chown root %s; chmod 600 %s", path,
             path, path);
    }
    const char *text = read_whole(path);
    size_t len = strlen(text);

    while (len > 0 && text[len - 1] == '\n') {
        len--;
    }
    h->password = pool_copy(text, len);
}

/* --- the node --- */

void
host_use_data(struct host *h, const char *directory)
{
    h->data = h->server->data = directory;
}

bool
host_is_pair(const struct host *h)
{
    return h->node.n == 2;
}

bool
host_has_regions(const struct host *h)
{
    return h->settings.remote[0] != '\0';
}

bool
host_is_passive(const struct host *h)
{
    return file_exists(h->server, PASSIVE_FILE);
}

bool
host_is_running(const struct host *h)
{
    return postmaster_find(h->server).state != POSTMASTER_ABSENT;
}

const char *
host_program(const struct host *h, const char *name)
{
    return pool_format("%s/%s", h->server->programs, name);
}

void
host_pause(const struct host *h, uint64_t ms)
{
    if (deadline_sleep(h->ctx.deadline, ms) < 0) {
        FAIL("The command was interrupted.", "コマンドは中断されました。");
    }
}

const char *
host_conninfo(const struct host *h, const char *address)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    replica_conninfo(h->replica, address, &text);
    return pool_format("%s", buf_str(&text));
}

const char *
host_ask(struct host *h, const char *address, const char *query)
{
    OCF_ROWS struct rows *rows = nullptr;
    struct server limited = *h->server;

    limited.deadline = deadline_cap(limited.deadline, QUERY_MS);
    return sql_query(&limited, address == nullptr ? nullptr : host_conninfo(h, address), query,
                     &rows, &h->e) < 0
               ? nullptr
               : pool_format("%s", rows_get(rows, 0, 0));
}
