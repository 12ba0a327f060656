/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/former_files.h"

#include "base/array.h"
#include "commands/own_files.h"
#include "commands/run.h"
#include "server/config.h"
#include "server/former.h"
#include "server/life.h"

#include <fnmatch.h>
#include <signal.h>
#include <sys/stat.h>

/* PAF has found its programs here. */
#define WRAPPERS "/srv/postgresql-bin"
/* A link in this directory has let a copy of the other region make its next connection. */
#define ADMISSION "/run/postgresql-node"
/* The scripts of 0.2.0 are kept here, because operators may have changed more than the settings. */
#define SAVED_SCRIPTS "/etc/ocf-aws/former-copies"

static const char *const hooks[] = {"/srv/postgresql-two-nodes-psql.sh",
                                    "/srv/postgresql-two-nodes-alert.sh"};

/* Of these, only the first has an effect on a running primary. */
static const char *const pair_files[] = {
    OWN_DIRECTORY "/" FORMER_MODE_FILE, OWN_DIRECTORY "/" FORMER_SOURCE_FILE,
    OWN_DIRECTORY "/PGSQL.lock",        STATE_DIRECTORY "/alone",
    STATE_DIRECTORY "/disconnected",    STATE_DIRECTORY "/end",
    STATE_DIRECTORY "/restored",        STATE_DIRECTORY "/waiting-since"};

static bool
exists(const char *path)
{
    return lstat(path, &(struct stat){}) == 0;
}

static bool
is_script(const char *path)
{
    struct stat status;

    return lstat(path, &status) == 0 && S_ISREG(status.st_mode);
}

static const char *
read_script(struct host *h, const char *path)
{
    const char *text = pool_read(path);

    if (text == nullptr) {
        (void)file_error("read", path, &h->e);
        fail_with(&h->e);
    }
    return text;
}

/* Only root can read the file. */
static void
write_secret(struct host *h, const char *path, const char *text)
{
    must(h, file_replace(&(struct server){.user = "root"}, path, text, &h->e));
}

/* --- the settings of 0.2.0 --- */

/* The script assigns its settings before its first function. */
static const char *
script_settings(struct host *h)
{
    char *lines = pool_keep(strdup(read_script(h, FORMER_SCRIPT)));
    OCF_BUF struct buf head = BUF_INIT_SECRET(SMALL_FILE_MAX);

    for (const char *line = nullptr;
         (line = next_line(&lines)) != nullptr && fnmatch("+([a-z_])() {", line, FNM_EXTMATCH);) {
        BUF_CAT(&head, line, "\n");
    }
    return pool_format("%s", buf_str(&head));
}

/* The database uses the password in pgpass, which may be newer than that of the script. */
static const char *
password_in_use(struct host *h, const char *otherwise)
{
    static const char prefix[] = "*:*:*:" REPLICATION_ROLE ":";
    OCF_BUF struct buf text = BUF_INIT_SECRET(SMALL_FILE_MAX);
    OCF_BUF struct buf password = BUF_INIT_SECRET(SMALL_FILE_MAX);

    must(h, file_read(h->server, OWN_DIRECTORY "/pgpass", &text, &h->e));
    const char *c = strstr(buf_str(&text), prefix);

    for (c = c == nullptr ? "" : c + strlen(prefix); *c != '\0' && *c != '\n'; c++) {
        c += c[0] == '\\' && c[1] != '\0' && c[1] != '\n';
        buf_add(&password, c, 1);
    }
    return password.len == 0 ? otherwise : pool_format("%s", buf_str(&password));
}

bool
former_read_settings(struct host *h)
{
    if (exists(SETTINGS_FILE) || !is_script(FORMER_SCRIPT)) {
        if (!exists(SETTINGS_FILE) && !exists(FORMER_SCRIPT) && !exists(FORMER_DROP_IN)) {
            return false;
        }
        host_read_settings(h, SETTINGS_FILE);
        return true;
    }
    const char *head = script_settings(h);
    const char **values =
        host_evaluate(h, FORMER_SCRIPT, head, ARGV("own", "replicated", "password"));
    const char *places = pool_format("%s %s", values[0], values[1]);
    const char *wanted = OWN_DIRECTORY " " STATE_DIRECTORY "/replicated";

    if (strcmp(places, wanted) != 0) {
        REFUSE(FORMER_SCRIPT " uses \"%s\", but the installed program uses \"%s\".",
               FORMER_SCRIPT " は \"%s\" を使いますが、インストール済みのプログラムは \"%s\" "
                             "を使います。",
               places, wanted);
    }
    host_take_settings(h, FORMER_SCRIPT, head);
    h->password = password_in_use(h, values[2]);
    check_own_settings(h);
    return true;
}

/* check_own_settings() has shown that no value has a quote. */
static void
store_settings(struct host *h)
{
    const struct settings *s = &h->settings;

    RUN(h, "install", "-d", "-m", "755", "/etc/ocf-aws");
    write_secret(h, PASSWORD_FILE, pool_format("%s\n", h->password));
    must(h, root_file_replace(
                SETTINGS_FILE,
                pool_format("nodes='%s'\nnetwork='%s'\nactive='%s'\nprograms='%s'\ndata='%s'\n",
                            s->nodes, s->network, s->active, s->programs, s->data),
                &h->e));
    if (strcmp(h->password, "secret-of-replication") == 0) {
        SAY("note: the role replicator has the password of the manual's example; change it",
            "注意: ロール replicator のパスワードがマニュアルの例のままです。変更してください");
    }
}

/* --- the files of root --- */

static void
save_script(struct host *h, const char *path)
{
    if (is_script(path)) {
        RUN(h, "install", "-d", "-m", "700", SAVED_SCRIPTS);
        write_secret(h, pool_format(SAVED_SCRIPTS "%s", strrchr(path, '/')), read_script(h, path));
    }
}

static void
convert_root_files(struct host *h)
{
    if (exists(FORMER_DROP_IN)) {
        root_remove(h, FORMER_DROP_IN);
        RUN(h, "systemctl", "daemon-reload");
    }
    RUN(h, "rm", "-rf", "--one-file-system", WRAPPERS, ADMISSION);
    for (size_t i = 0; i < ARRAY_LEN(hooks); i++) {
        save_script(h, hooks[i]);
        root_remove(h, hooks[i]);
    }
    /* A link keeps the path working for the operators' own procedures. */
    if (is_script(FORMER_SCRIPT)) {
        save_script(h, FORMER_SCRIPT);
        RUN(h, "ln", "-sfT", "/usr/libexec/ocf-aws/postgresql", FORMER_SCRIPT);
    }
}

/* --- the files of the database --- */

static bool
has_former_node_conf(struct host *h)
{
    OCF_BUF struct buf includes = BUF_INIT(SMALL_FILE_MAX);

    must(h, config_find(h->server, NODE_FILE, "include_if_exists", &includes, &h->e));
    return file_exists(h->server, NODE_FILE) &&
           strstr(buf_str(&includes), "'" RUN_DIRECTORY "/ocf-aws-5432.conf'") == nullptr;
}

/* The operator's own settings stay. The comment above a former one goes with it. */
static void
convert_node_conf(struct host *h)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);
    const char *kept = "";
    const char *comment = "";

    must(h, file_read(h->server, NODE_FILE, &text, &h->e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        comment = pool_format("%s%s\n", comment, line);
        if (line[0] != '#') {
            const bool is_former =
                config_line_sets(line, "primary_conninfo|synchronous_standby_names");

            kept = pool_format("%s%s", kept, is_former ? "" : comment);
            comment = "";
        }
    }
    /* A running server would ask for a restart if it lost this line of FORMER_SOURCE_FILE. */
    const char *timeline = host_is_pair(h) ? "recovery_target_timeline = 'latest'\n" : "";

    must(h, file_replace(h->server, NODE_FILE,
                         pool_format("%s%s%s%s", kept, comment, timeline, replication_settings(h)),
                         &h->e));
}

bool
former_files_exist(struct host *h)
{
    return exists(FORMER_DROP_IN) || exists(WRAPPERS) || is_script(FORMER_SCRIPT) ||
           file_exists(h->server, OWN_DIRECTORY "/" FORMER_SOURCE_FILE) || has_former_node_conf(h);
}

/*
 * Anybody may reload the server between two steps. The files of the former agent override node.conf
 * as long as they exist, and PostgreSQL ignores a reload while it includes a missing one.
 */
void
former_files_convert(struct host *h)
{
    if (!exists(SETTINGS_FILE)) {
        store_settings(h);
    }
    if (has_former_node_conf(h)) {
        convert_node_conf(h);
    }
    for (size_t i = 0; host_is_pair(h) && i < ARRAY_LEN(pair_files); i++) {
        must(h, file_remove(h->server, pair_files[i], &h->e));
    }
    must(h, former_drop_includes(h->server, OWN_DIRECTORY, &h->e));
    server_signal(h->server, SIGHUP);
    equip(h);
    convert_root_files(h);
}
