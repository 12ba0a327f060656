/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Query, start and stop a unit of systemd. Source: systemctl(1), org.freedesktop.systemd1(5). */
#include "unit.h"

#include "base/config_file.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "stop_times.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>

constexpr int QUERY_MS = 10000; /* time limit for a call of systemctl that waits for no job */
constexpr int POLL_MS = 200;
constexpr int OUTPUT_MAX = 8192;
constexpr int WORD_MAX = 32;
#define NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:_.-@\\"

#define DROP_IN_DIR  "/run/systemd/system/%s.d"
#define DROP_IN_NAME "/50-ocf-aws.conf"

struct properties {
    char load[WORD_MAX];
    char active[WORD_MAX];
    char result[WORD_MAX];
    char cgroup[UNIT_CGROUP_MAX];
    char id[UNIT_NAME_MAX + 1];
    char job[UNIT_NAME_MAX + 1];
    char main_pid[WORD_MAX];
    char main_code[WORD_MAX]; /* how the main process has ended, as si_code of waitid(2) */
    bool has_drop_in;
};

int
unit_check_name(const char *unit, struct err *e)
{
    if (unit[0] == '-' || unit[strspn(unit, NAME_CHARS)] != '\0') {
        return err_set(e, ERR_PARAM, "unit=\"%.60s\": allowed is a name like shop.service", unit);
    }
    return 0;
}

bool
unit_is_timer(const char *unit)
{
    const char *suffix = unit == nullptr ? nullptr : strrchr(unit, '.');

    return suffix != nullptr && strcmp(suffix, ".timer") == 0;
}

/* Run systemctl with up to three words. A failure has the first line of the output. */
static int
systemctl(const char *const words[3], struct deadline d, struct buf *output, struct err *e)
{
    const char *const argv[] = {"systemctl", "--no-ask-password", words[0], words[1], words[2],
                                nullptr};
    int code = program_run(argv, nullptr, d, output, e);
    const char *text = buf_str(output);

    if (code > 0) {
        return err_set(e, ERR_SERVICE, "systemctl %s exited with %d: %.*s", words[0], code,
                       (int)strcspn(text, "\n"), text);
    }
    return code;
}

static int
change(const char *verb, const char *unit, const char *option, struct deadline d, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);

    return systemctl((const char *const[]){verb, unit, option}, d, &output, e);
}

static void
copy_property(const struct buf *output, const char *name, char *out, size_t size)
{
    OCF_FREE char *lines = must_have(strdup(buf_str(output)));

    (void)snprintf(out, size, "%s", config_last_value(lines, name));
}

/* A timer whose file is gone names no job, but a run of the default one may go on. */
static void
copy_job(const struct buf *output, const char *timer, struct properties *ret)
{
    copy_property(output, "Triggers", ret->job, sizeof(ret->job));
    if (ret->job[0] == '\0') {
        (void)snprintf(ret->job, sizeof(ret->job), "%.*s.service",
                       (int)(strlen(timer) - strlen(".timer")), timer);
    }
}

static int
read_properties(const char *unit, struct deadline d, struct properties *ret, struct err *e)
{
    const char *const show[] = {
        "show", unit,
        "--property=LoadState,ActiveState,Result,ControlGroup,Id,MainPID,ExecMainCode,DropInPaths,"
        "Triggers"};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    int rc = 0;

    *ret = (struct properties){.load = "not-found", .active = "inactive"};
    if (unit_check_name(unit, nullptr) < 0) {
        return 0;
    }
    rc = systemctl(show, deadline_cap(d, QUERY_MS), &output, e);
    if (rc < 0) {
        /* No unit can run if systemd has not booted the node. Source: sd_booted(3). */
        return access("/run/systemd/system", F_OK) == 0 || rc == -ERR_CANCELLED ? rc : 0;
    }
    copy_property(&output, "LoadState", ret->load, sizeof(ret->load));
    copy_property(&output, "ActiveState", ret->active, sizeof(ret->active));
    copy_property(&output, "Result", ret->result, sizeof(ret->result));
    copy_property(&output, "ControlGroup", ret->cgroup, sizeof(ret->cgroup));
    copy_property(&output, "Id", ret->id, sizeof(ret->id));
    copy_property(&output, "MainPID", ret->main_pid, sizeof(ret->main_pid));
    copy_property(&output, "ExecMainCode", ret->main_code, sizeof(ret->main_code));
    ret->has_drop_in = strstr(buf_str(&output), DROP_IN_NAME) != nullptr;
    if (unit_is_timer(unit)) {
        copy_job(&output, unit, ret);
    }
    return 0;
}

int
unit_check_installed(const char *unit, struct deadline d, struct err *e)
{
    struct properties p;
    struct properties job = {.load = "loaded"};

    TRY(read_properties(unit, d, &p, e));
    if (strcmp(p.load, "loaded") != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "unit=\"%s\": systemd reports %s", unit, p.load);
        return err_advise(e, "install the unit on this node");
    }
    if (p.job[0] != '\0') {
        TRY(read_properties(p.job, d, &job, e));
    }
    if (strcmp(job.load, "loaded") != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "job %s of the timer: systemd reports %s", p.job,
                      job.load);
        return err_advise(e, "install the unit on this node");
    }
    return 0;
}

/* A unit with KillMode=process or none may be inactive and still have processes. */
static bool
has_processes(const char *cgroup)
{
    static const char *const roots[] = {"/sys/fs/cgroup", "/sys/fs/cgroup/unified"};
    bool is_populated = false;

    for (size_t i = 0; cgroup[0] != '\0' && i < ARRAY_LEN(roots); i++) {
        OCF_BUF struct buf events = BUF_INIT(OUTPUT_MAX);
        OCF_CLOSE int fd = -1;
        char path[PATH_MAX];

        (void)snprintf(path, sizeof(path), "%s%s/cgroup.events", roots[i], cgroup);
        fd = open(path, O_RDONLY | O_CLOEXEC);
        is_populated = is_populated || (fd >= 0 && buf_read(&events, fd) == 0 &&
                                        strstr(buf_str(&events), "populated 1") != nullptr);
    }
    return is_populated;
}

enum unit_state
unit_state(struct unit *u, struct deadline d, struct err *why)
{
    struct properties p;
    uint64_t code = 0;
    bool is_down = false;

    if (read_properties(u->name, d, &p, why) < 0) {
        return UNIT_UNKNOWN;
    }
    memcpy(u->id, p.id, sizeof(u->id));
    memcpy(u->cgroup, p.cgroup, sizeof(u->cgroup));
    memcpy(u->job, p.job, sizeof(u->job));
    u->has_failed = strcmp(p.active, "failed") == 0;
    u->has_main_process = p.main_pid[0] != '\0' && strcmp(p.main_pid, "0") != 0;
    u->has_main_exited = parse_number(p.main_code, &code) && code == CLD_EXITED;
    u->is_ordered = p.has_drop_in;
    if (strcmp(p.active, "active") == 0 || strcmp(p.active, "reloading") == 0 ||
        strcmp(p.active, "refreshing") == 0) {
        return UNIT_ACTIVE;
    }
    is_down = strcmp(p.active, "inactive") == 0 || u->has_failed;
    (void)err_set(why, ERR_SERVICE, "unit %s is in state %s", u->name, p.active);
    if (p.result[0] != '\0' && strcmp(p.result, "success") != 0) {
        (void)err_add_detail(why, "%s", p.result);
        (void)err_advise(why, "see its journal");
    }
    if (is_down && u->kill_leftovers && has_processes(p.cgroup)) {
        (void)err_add_detail(why, "processes remain");
        return UNIT_BETWEEN;
    }
    return is_down ? UNIT_STOPPED : UNIT_BETWEEN;
}

int
unit_start(struct unit *u, struct deadline d, struct err *e)
{
    struct err state = {};
    int rc = 0;

    /* After several failures systemd refuses a start. Here the cluster decides on that. */
    (void)change("reset-failed", u->name, nullptr, deadline_cap(d, QUERY_MS), nullptr);
    rc = change("start", u->name, nullptr, d, e);
    if (rc == -ERR_TIMEOUT) {
        (void)err_set(e, ERR_SERVICE, "unit %s does not start in time", u->name);
        return err_advise(e, "see its journal");
    }
    if (rc == -ERR_SERVICE && unit_state(u, d, &state) != UNIT_UNKNOWN && state.advice[0] != '\0') {
        *e = state; /* shorter than the message of systemctl */
    }
    return rc;
}

/* systemd would break a cycle of orders by dropping one of its jobs. */
static int
check_no_cycle(const char *unit, struct deadline d, struct err *e)
{
    static const char *const later[] = {"pacemaker.service", "multi-user.target",
                                        "graphical.target", "cloud-final.service",
                                        "cloud-init.target"};
    OCF_BUF struct buf after = BUF_INIT(OUTPUT_MAX);

    TRY(systemctl((const char *const[]){"show", unit, "--property=After"}, d, &after, e));
    for (size_t i = 0; i < ARRAY_LEN(later); i++) {
        if (strstr(buf_str(&after), later[i]) != nullptr) {
            (void)err_set(e, ERR_PARAM_LOCAL, "unit %s has After=%s", unit, later[i]);
            return err_advise(e, "remove that order");
        }
    }
    return 0;
}

int
unit_order(const struct unit *u, struct deadline d, struct err *e)
{
    static const char text[] = "[Unit]\nBefore=pacemaker.service pacemaker_remote.service\n";
    OCF_CLOSE int fd = -1;
    char path[PATH_MAX];

    if (u->is_ordered || u->id[0] == '\0') {
        return 0;
    }
    TRY(check_no_cycle(u->name, deadline_cap(d, QUERY_MS), e));
    (void)snprintf(path, sizeof(path), DROP_IN_DIR, u->id);
    if (mkdir(path, 0755) == 0 ? chmod(path, 0755) == 0 : errno == EEXIST) {
        (void)snprintf(path, sizeof(path), DROP_IN_DIR DROP_IN_NAME, u->id);
        fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    }
    /* The modes must not depend on Pacemaker's umask. */
    if (fd < 0 || fchmod(fd, 0644) < 0 || write(fd, text, strlen(text)) != (ssize_t)strlen(text)) {
        (void)err_set(e, ERR_SYSTEM, "cannot write %s: %s", path, strerror(errno));
        (void)unlink(path);
        return e->code;
    }
    return change("daemon-reload", nullptr, nullptr, deadline_cap(d, QUERY_MS), e);
}

/* While Pacemaker is being stopped, an ordered unit and Pacemaker would wait for each other. */
static void
remove_order(const struct unit *u, struct deadline d)
{
    char path[PATH_MAX];
    struct err e = {};

    (void)snprintf(path, sizeof(path), DROP_IN_DIR DROP_IN_NAME, u->id);
    if ((unlink(path) == 0 || u->is_ordered) &&
        change("daemon-reload", nullptr, nullptr, d, &e) < 0) {
        log_warning("stop: %s", e.text);
    }
}

/* Signal the processes of a unit until it has stopped. SIGTERM is sent only once. */
static int
end_processes(struct unit *u, bool is_kill, struct deadline d, struct err *e)
{
    const char *option = is_kill ? "--signal=SIGKILL" : "--signal=SIGTERM";

    for (bool is_first = true; unit_state(u, d, e) != UNIT_STOPPED; is_first = false) {
        if (is_first && u->kill_leftovers) {
            log_warning("stop: %s; running systemctl kill %s", e->text, option);
        }
        if ((is_first || is_kill) && u->kill_leftovers) {
            /* Without a job that stops it, systemd would restart a unit that has Restart=. */
            (void)change("stop", u->name, "--no-block", deadline_cap(d, QUERY_MS), nullptr);
            (void)change("kill", u->name, option, deadline_cap(d, QUERY_MS), nullptr);
        }
        TRY(deadline_sleep(d, POLL_MS));
    }
    return 0;
}

int
unit_stop(struct unit *u, struct deadline d, struct err *ret_fault, struct err *e)
{
    const struct stop_times until = stop_times_within(d);

    remove_order(u, until.orderly);
    if (unit_check_name(u->name, nullptr) == 0 &&
        change("stop", u->name, nullptr, until.orderly, ret_fault) < 0) {
        log_info("stop: %s", ret_fault->text);
    }
    if (end_processes(u, false, until.term, e) < 0) {
        TRY(end_processes(u, true, d, e));
    }
    if (u->has_failed) {
        *ret_fault = *e; /* systemctl succeeds even if ExecStop fails */
    }
    return 0;
}
