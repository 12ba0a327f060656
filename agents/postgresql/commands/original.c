/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/original.h"

#include "base/text.h"
#include "commands/directory.h"
#include "commands/run.h"
#include "commands/set_up.h"
#include "server/config.h"

#include <fnmatch.h>
#include <glob.h>

#define IN(o, name) pool_format("%s/%s", (o)->server.data, (name))

bool
original_try(struct host *h, const char *const argv[], const char **ret)
{
    OCF_BUF struct buf output = BUF_INIT(POOL_TEXT_MAX);
    const int rc = owner_run(h->server, argv, &output, &h->e);

    if (rc < 0 && rc != -ERR_SYSTEM) {
        fail_with(&h->e);
    }
    if (output.len > 0) {
        *ret = pool_copy(output.data, output.len - (output.data[output.len - 1] == '\n'));
    } else {
        *ret = rc < 0 ? pool_format("%s", h->e.text) : "";
    }
    return rc == 0;
}

const char *
original_run(struct host *h, const char *const argv[])
{
    const char *output = nullptr;

    if (!original_try(h, argv, &output)) {
        fail(output);
    }
    return output;
}

const char *
real_path(struct host *h, const char *path)
{
    return RUN(h, "realpath", "--canonicalize-missing", "--", path);
}

const char *
original_version(struct host *h, const char *path)
{
    const char *file = pool_format("%s/PG_VERSION", real_path(h, path));
    OCF_BUF struct buf version = BUF_INIT(SMALL_FILE_MAX);

    if (access(file, F_OK) == 0 && file_read_line(h->server, file, &version, &h->e) < 0) {
        FAIL_PLAIN("The user postgres cannot read %s. Give it the data, and access to the "
                   "directories above.",
                   path);
    }
    if (version.len == 0) {
        FAIL_PLAIN("%s is not a data directory of PostgreSQL: it has no file PG_VERSION.", path);
    }
    return pool_copy(version.data, version.len);
}

bool
programs_have_version(struct host *h, const char *programs, const char *version)
{
    const char *said = TRY_RUN(h, pool_format("%s/postgres", programs), "--version");

    return said != nullptr && fnmatch(pool_format("postgres (PostgreSQL) %s?([!0-9]*)", version),
                                      said, FNM_EXTMATCH) == 0;
}

bool
original_is_running(const struct original *o)
{
    return lock_is_held(&o->server, IN(o, "postmaster.pid"));
}

const char *
original_setting(struct host *h, const struct original *o, const char *name)
{
    OCF_BUF struct buf value = BUF_INIT(SMALL_FILE_MAX);

    must(h, config_get(&o->server, o->configuration, name, &value, &h->e));
    return pool_copy(buf_str(&value), value.len);
}

const char *
original_file(struct host *h, const char *path)
{
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);

    must(h, config_flatten(h->server, path, &text, &h->e));
    return pool_copy(buf_str(&text), text.len);
}

/* A missing directory is one in /run. */
bool
original_has_public_socket(struct host *h, const struct original *o)
{
    char *list = pool_keep(strdup(original_setting(h, o, "unix_socket_directories")));

    for (const char *item = nullptr; (item = config_next_item(&list)) != nullptr;) {
        if (item[0] == '/' && TRY_RUN(h, "runuser", "-u", "nobody", "--", "test", "-x",
                                      directory_existing_part(item)) != nullptr) {
            return true;
        }
    }
    return false;
}

static void
require_intact(struct host *h, const struct original *o)
{
    const char *path = o->server.data;
    const char *said = nullptr;
    struct control c;

    if (!original_try(h, ARGV(host_program(h, "pg_controldata"), "-D", path), &said)) {
        FAIL_PLAIN("The database in %s is not readable: %s", path, said);
    }
    if (strcasestr(said, "warning") != nullptr) {
        FAIL_PLAIN("The database in %s is not readable: its file global/pg_control is damaged.",
                   path);
    }
    for (const char *const *name =
             ARGV("standby.signal", "recovery.signal", "recovery.conf", "backup_label");
         *name != nullptr; name++) {
        if (file_exists(h->server, IN(o, *name))) {
            FAIL_PLAIN("The database in %s is a standby or a backup: it has %s. Use the active "
                       "database.",
                       path, *name);
        }
    }
    must(h, control_read(&o->server, &c, &h->e));
    if (c.state != CONTROL_SHUT_DOWN && !original_is_running(o)) {
        FAIL_PLAIN("The database in %s was not shut down cleanly. Start it, and stop it again.",
                   path);
    }
    said = original_run(h, ARGV("find", IN(o, "pg_tblspc/"), "-mindepth", "1", "-maxdepth", "1",
                                "-type", "l", "-printf", " %l"));
    if (said[0] != '\0') {
        FAIL_PLAIN("The database in %s has tablespaces outside, in%s. Move their contents to "
                   "pg_default, and drop them.",
                   path, said);
    }
}

static const char *
find_in_etc(struct host *h, const struct original *o, const char *version)
{
    struct server unknown = *h->server;
    const char *found = nullptr;
    glob_t files = {};

    unknown.data = "/";
    (void)glob(pool_format("/etc/postgresql/%s/*/postgresql.conf", version), 0, nullptr, &files);
    for (size_t i = 0; i < files.gl_pathc && found == nullptr; i++) {
        OCF_BUF struct buf data = BUF_INIT(SMALL_FILE_MAX);

        if (config_get(&unknown, files.gl_pathv[i], "data_directory", &data, &h->e) == 0 &&
            strcmp(real_path(h, buf_str(&data)), o->server.data) == 0) {
            found = pool_format("%s", files.gl_pathv[i]);
        }
    }
    globfree(&files);
    return found;
}

/* Debian keeps the configuration in /etc. */
static const char *
find_configuration(struct host *h, const struct original *o, const char *version)
{
    const char *found = find_in_etc(h, o, version);

    if (found != nullptr) {
        return found;
    }
    if (file_exists(h->server, IN(o, "postgresql.conf"))) {
        return IN(o, "postgresql.conf");
    }
    for (const char **option = pool_split(owner_text(h, IN(o, "postmaster.opts")), "\"");
         *option != nullptr; option++) {
        if (fnmatch("*(-)config[_-]file=*", *option, FNM_EXTMATCH) == 0) {
            found = *option + strcspn(*option, "=") + 1;
        }
    }
    if (found == nullptr || !file_exists(h->server, found)) {
        FAIL_PLAIN("The database in %s has no postgresql.conf, neither there nor in "
                   "/etc/postgresql. Copy that file into it.",
                   o->server.data);
    }
    return found;
}

/* What the rules of pg_hba.conf say about other machines. */
struct reach {
    bool has_rule;
    bool has_rule_for_clients;
    bool needs_no_password;
};

static struct reach
reach_of(const char *rules)
{
    enum { TYPE, DATABASE, USER, ADDRESS };
    char *text = pool_keep(strdup(rules));
    struct reach r = {};

    for (char *end = text; (end = strstr(end, "\\\n")) != nullptr;) {
        end[0] = end[1] = ' ';
    }
    for (const char **line = pool_split(text, "\n"); *line != nullptr; line++) {
        const char **words = pool_split(pool_copy(*line, strcspn(*line, "#")), " \t\r");
        size_t n = 0;

        while (words[n] != nullptr) {
            n++;
        }
        if (n <= ADDRESS || !text_begins_with(words[TYPE], "host") ||
            fnmatch("@(127.*|::1|::1/128|localhost|samehost)", words[ADDRESS], FNM_EXTMATCH) == 0) {
            continue;
        }
        r.has_rule = true;
        r.has_rule_for_clients |= strcmp(words[DATABASE], "replication") != 0;
        for (size_t i = ADDRESS + 1; i < n; i++) {
            r.needs_no_password |= pool_has_word("trust ident \"trust\" \"ident\"", words[i]);
        }
    }
    return r;
}

/*
 * The copy listens on all addresses, so rules take effect that no other machine could reach before.
 * Nothing is added to rules that the operator has made for clients.
 */
static void
review_rules(struct host *h, struct original *o, const char *path)
{
    const struct reach r = reach_of(o->rules);
    const char *listens = original_setting(h, o, "listen_addresses");

    if (!r.has_rule_for_clients) {
        o->admitted = h->settings.network;
        o->notes = pool_format("note: %s has no rule for clients on other machines, so the copy "
                               "admits password logins from: %s\n",
                               path, o->admitted[0] == '\0' ? "none of them" : o->admitted);
    }
    for (const char **address = pool_split(listens, ", \""); *address != nullptr; address++) {
        if (pool_has_word("* 0.0.0.0", *address)) {
            return;
        }
    }
    if (r.needs_no_password) {
        FAIL_PLAIN("%s admits other machines without a password, and only listen_addresses = '%s' "
                   "limits that. The cluster listens on all addresses. Remove these rules, or "
                   "accept them by listen_addresses = '*'.",
                   path, listens);
    }
    if (r.has_rule) {
        o->notes = pool_format("%snote: the original listens on '%s', but the cluster on all "
                               "addresses, with the rules of %s\n",
                               o->notes, listens, path);
    }
}

struct original
original_examine(struct host *h, const char *path)
{
    const char *version = original_version(h, path);
    struct original o = {.server = *h->server, .admitted = "", .notes = ""};

    if (!programs_have_version(h, h->server->programs, version)) {
        FAIL_PLAIN("The data in %s is of PostgreSQL %s, but %s has another version. Use the "
                   "programs of that version, or run pg_upgrade first.",
                   path, version, h->server->programs);
    }
    o.server.data = real_path(h, path);
    require_intact(h, &o);
    o.configuration = find_configuration(h, &o, version);
    const char *rules = original_setting(h, &o, "hba_file");
    const char *identities = original_setting(h, &o, "ident_file");

    o.rules = original_file(h, rules);
    review_rules(h, &o, rules);
    o.identities = access(identities, F_OK) == 0 ? original_file(h, identities) : nullptr;
    (void)original_run(h, ARGV(IMPORT_PROGRAM, "check", "all", o.server.data));
    return o;
}
