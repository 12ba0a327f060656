/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/passive.h"

#include "base/parse.h"
#include "server/config.h"
#include "server/life.h"
#include "server/recovery.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

#define RULES_FILE(r) PATH("%s/passive_hba.conf", (r)->directory)
#define LOG_FILE(r)   PATH("%s/passive.log", (r)->directory)

/* The other databases read these two settings. */
#define PASSIVE_SETTING "ocf_aws.passive=on"
#define END_SETTING     "ocf_aws.end="
#define SOURCE_SETTING  "primary_conninfo=host="

constexpr int OPTION_MAX = 4096;
constexpr int OPENING_MS = 20000;
constexpr int TRIAL_MS = 10000;

static int
write_rules(const struct replica *r, bool shows_all, struct err *e)
{
    const struct server *s = r->server;
    OCF_BUF struct buf all = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf rules = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf hidden = BUF_INIT(CONFIG_MAX);
    OCF_BUF struct buf present = BUF_INIT(CONFIG_MAX);

    TRY(file_read(s, PATH("%s/pg_hba.conf", s->data), &all, e));
    BUF_CAT(&hidden, "local replication all reject\nhost replication all all reject\n",
            "local all all reject\nhost all all all reject\n", buf_str(&all));
    BUF_CAT(&rules, "local all ", s->user, " peer\n");
    char *lines = all.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        char role[sizeof(REPLICATION_ROLE) + 1] = "";

        if (sscanf(line, " %*[a-z] %*s %11s", role) == 1 && strcmp(role, REPLICATION_ROLE) == 0) {
            BUF_CAT(&rules, line, "\n");
        }
    }
    buf_adds(&rules, shows_all ? buf_str(&hidden) : "");
    TRY(file_read(s, RULES_FILE(r), &present, e));
    return strcmp(buf_str(&present), buf_str(&rules)) == 0
               ? 0
               : file_replace(s, RULES_FILE(r), buf_str(&rules), e);
}

int
passive_write_rules(const struct replica *r, struct err *e)
{
    return write_rules(r, false, e);
}

int
passive_show_rules(const struct replica *r, struct err *e)
{
    return file_exists(r->server, RULES_FILE(r)) ? write_rules(r, true, e) : 0;
}

static int
launch(const struct replica *r, const char *const options[], struct err *e)
{
    struct server s = *r->server;

    s.log = LOG_FILE(r);
    TRY(data_set_for_standby(&s, true, e));
    return server_launch(&s, options, e);
}

static int
await_opening(const struct replica *r, uint64_t limit_ms, struct err *e)
{
    struct server s = *r->server;

    s.log = LOG_FILE(r);
    s.deadline = deadline_cap(s.deadline, limit_ms);
    return server_await(&s, nullptr, e);
}

int
passive_start(const struct replica *r, const char *own_address, const char *source,
              struct position end, struct err *e)
{
    OCF_BUF struct buf conninfo = BUF_INIT(OPTION_MAX);
    OCF_BUF struct buf shown = BUF_INIT(OPTION_MAX);

    TRY(replica_detach(r, e));
    TRY(passive_write_rules(r, e));
    buf_adds(&conninfo, "--primary_conninfo=");
    if (source != nullptr) {
        TRY(replica_renew_password(r, source, e));
        replica_admitted_conninfo(r, source, &conninfo);
        BUF_CAT(&conninfo, " application_name=" PASSIVE_NAME_PREFIX, own_address,
                " target_session_attrs=read-write tcp_user_timeout=5000 keepalives_idle=2 "
                "keepalives_interval=1");
    }
    buf_adds(&shown, "--" END_SETTING);
    position_format(&shown, end);
    const char *const options[] = {PATH("--hba_file=%s", RULES_FILE(r)),
                                   PATH("--%s", PASSIVE_SETTING),
                                   buf_str(&shown),
                                   NO_RECOVERY_TARGET,
                                   TIMELINE_OPTION(end.timeline),
                                   "--wal_retrieve_retry_interval=2s",
                                   "--wal_receiver_timeout=10s",
                                   buf_str(&conninfo),
                                   nullptr};

    TRY(launch(r, options, e));
    return await_opening(r, OPENING_MS, e);
}

int
passive_read_start(const struct replica *r, struct last_start *ret, struct err *e)
{
    OCF_BUF struct buf options = BUF_INIT(SMALL_FILE_MAX);

    *ret = (struct last_start){};
    TRY(file_read(r->server, PATH("%s/postmaster.opts", r->server->data), &options, e));
    const char *source = strstr(buf_str(&options), SOURCE_SETTING);

    ret->was_passive = strstr(buf_str(&options), PASSIVE_SETTING) != nullptr;
    if (ret->was_passive && source != nullptr) {
        (void)sscanf(source, SOURCE_SETTING "%63s", ret->source);
        ret->has_other_password = strstr(source, " passfile=" RUN_DIRECTORY "/") == nullptr;
    }
    return 0;
}

bool
passive_end_moved(const struct server *s)
{
    AS_OWNER(s);
    OCF_BUF struct buf lock = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf arguments = BUF_INIT(SMALL_FILE_MAX);
    uint64_t pid = 0;

    if (postmaster_find(s).state != POSTMASTER_ABSENT ||
        file_read_line(s, PATH("%s/.s.PGSQL.%u.lock", s->sockets, s->port), &lock, nullptr) < 0 ||
        !parse_number(buf_str(&lock), &pid) ||
        file_read(s, PATH("/proc/%" PRIu64 "/cmdline", pid), &arguments, nullptr) < 0 ||
        memmem(buf_str(&arguments), arguments.len, PASSIVE_SETTING, strlen(PASSIVE_SETTING)) ==
            nullptr) {
        return true;
    }
    return kill((pid_t)pid, SIGINT) < 0;
}

/* Without an option, the standby is as the cluster starts it. */
static int
launch_hidden(const struct replica *r, uint32_t timeline, const char *option, struct err *e)
{
    TRY(replica_detach(r, e));
    return launch(r,
                  (const char *const[]){
                      "--listen_addresses=", PATH("--unix_socket_directories=%s", r->directory),
                      "--primary_conninfo=", NO_RECOVERY_TARGET, TIMELINE_OPTION(timeline), option,
                      nullptr},
                  e);
}

bool
passive_opens(const struct replica *r, struct position end)
{
    const struct server *s = r->server;
    struct err e = {};

    return !file_exists(s, PATH("%s/pg_wal/%08" PRIX32 ".history", s->data, end.timeline + 1)) &&
           launch_hidden(r, end.timeline, nullptr, &e) == 0 && await_opening(r, TRIAL_MS, &e) == 0;
}

int
passive_complete_recovery(const struct replica *r, struct position end, struct err *e)
{
    struct control c;

    TRY(control_read(r->server, &c, e));
    TRY(launch_hidden(r, end.timeline, "--hot_standby=off", e));
    TRY(replica_promote(r, &c, end, e));
    TRY(server_shut_down(r->server, e));
    return data_set_for_standby(r->server, true, e);
}
