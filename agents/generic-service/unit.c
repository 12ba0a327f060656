/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Query, start and stop a unit of systemd. Source: systemctl(1), org.freedesktop.systemd1(5). */
#include "unit.h"

#include "base/config_file.h"
#include "base/log.h"
#include "base/program.h"
#include "base/text.h"
#include "stop_times.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>

#define QUERY_MS   10000 /* time limit for a call of systemctl that waits for no job */
#define POLL_MS    200
#define OUTPUT_MAX 8192
#define WORD_MAX   32
#define NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:_.-@\\"

struct properties {
    char load[WORD_MAX];
    char active[WORD_MAX];
    char result[WORD_MAX];
    char cgroup[1024];
};

int
unit_check_name(const char *unit, struct err *e)
{
    if (unit[0] == '-' || unit[strspn(unit, NAME_CHARS)] != '\0') {
        return err_set(e, ERR_PARAM, "unit=\"%.60s\": allowed is a name like shop.service", unit);
    }
    return 0;
}

/* Run systemctl with two or three words. A failure has the first line of the output. */
static int
systemctl(const char *const words[3], struct deadline d, struct buf *output, struct err *e)
{
    const char *const argv[] = {"systemctl", "--no-ask-password", words[0], words[1], words[2],
                                NULL};
    int code = program_run(argv, NULL, d, output, e);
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

static int
read_properties(const char *unit, struct deadline d, struct properties *ret, struct err *e)
{
    const char *const show[] = {"show", unit,
                                "--property=LoadState,ActiveState,Result,ControlGroup"};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    int rc = 0;

    *ret = (struct properties){.load = "not-found", .active = "inactive"};
    if (unit_check_name(unit, NULL) < 0) {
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
    return 0;
}

int
unit_check_installed(const char *unit, struct deadline d, struct err *e)
{
    struct properties p;

    TRY(read_properties(unit, d, &p, e));
    if (strcmp(p.load, "loaded") != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "unit=\"%s\": systemd reports %s", unit, p.load);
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
                                        strstr(buf_str(&events), "populated 1") != NULL);
    }
    return is_populated;
}

enum unit_state
unit_state(const char *unit, struct deadline d, struct err *why)
{
    struct properties p;
    bool is_down = false;

    if (read_properties(unit, d, &p, why) < 0) {
        return UNIT_UNKNOWN;
    }
    if (strcmp(p.active, "active") == 0 || strcmp(p.active, "reloading") == 0 ||
        strcmp(p.active, "refreshing") == 0) {
        return UNIT_ACTIVE;
    }
    is_down = strcmp(p.active, "inactive") == 0 || strcmp(p.active, "failed") == 0;
    (void)err_set(why, ERR_SERVICE, "unit %s is in state %s", unit, p.active);
    if (p.result[0] != '\0' && strcmp(p.result, "success") != 0) {
        (void)err_add_detail(why, "%s", p.result);
        (void)err_advise(why, "see its journal");
    }
    if (is_down && has_processes(p.cgroup)) {
        (void)err_add_detail(why, "processes remain");
        return UNIT_BETWEEN;
    }
    return is_down ? UNIT_STOPPED : UNIT_BETWEEN;
}

int
unit_start(const char *unit, struct deadline d, struct err *e)
{
    struct err state = {0};
    int rc = 0;

    /* After several failures systemd refuses a start. Here the cluster decides on that. */
    (void)change("reset-failed", unit, NULL, deadline_cap(d, QUERY_MS), NULL);
    rc = change("start", unit, NULL, d, e);
    if (rc == -ERR_TIMEOUT) {
        (void)err_set(e, ERR_SERVICE, "unit %s does not start in time", unit);
        return err_advise(e, "see its journal");
    }
    if (rc == -ERR_SERVICE && unit_state(unit, d, &state) != UNIT_UNKNOWN &&
        state.advice[0] != '\0') {
        *e = state; /* shorter than the message of systemctl */
    }
    return rc;
}

/* Signal the processes of a unit until it has stopped. SIGTERM is sent only once. */
static int
end_processes(const char *unit, bool is_kill, struct deadline d, struct err *e)
{
    const char *option = is_kill ? "--signal=SIGKILL" : "--signal=SIGTERM";

    for (bool is_first = true; unit_state(unit, d, e) != UNIT_STOPPED; is_first = false) {
        if (is_first) {
            log_warning("stop: %s; running systemctl kill %s", e->text, option);
        }
        if (is_first || is_kill) {
            /* Without a job that stops it, systemd would restart a unit that has Restart=. */
            (void)change("stop", unit, "--no-block", deadline_cap(d, QUERY_MS), NULL);
            (void)change("kill", unit, option, deadline_cap(d, QUERY_MS), NULL);
        }
        TRY(deadline_sleep(d, POLL_MS));
    }
    return 0;
}

int
unit_stop(const char *unit, struct deadline d, struct err *e)
{
    const struct stop_times until = stop_times_within(d);

    if (unit_check_name(unit, NULL) == 0 && change("stop", unit, NULL, until.orderly, e) < 0) {
        log_info("stop: %s", e->text);
    }
    return end_processes(unit, false, until.term, e) == 0 ? 0 : end_processes(unit, true, d, e);
}
