/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Write to Pacemaker's detail log. ocf/output.c prints the exit reason and the warnings, which the
 * operator can see without reading this log.
 */
#include "base/log.h"

#include "base/buffer.h"
#include "base/text.h"

#include <fcntl.h>
#include <stdio.h>
#include <time.h>

constexpr int HELD_MAX = 65536;

static char name[128];
static bool is_held;
static struct buf held = {.max = HELD_MAX};

void
log_open(const char *entity)
{
    (void)snprintf(name, sizeof(name), "%s", entity);
}

/* Open the detail log. Pacemaker passes its path to the agents in PCMK_logfile. */
static int
open_file(void)
{
    const char *path = getenv("PCMK_logfile");

    if (path == nullptr || strcasecmp(path, "none") == 0) {
        return -1;
    }
    /* Never create the file, or root would own it and Pacemaker's daemons could not write to it. */
    return open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_NOCTTY);
}

static bool
is_shown(int priority)
{
    static const char *const yes[] = {"1", "y", "yes", "on", "true"};
    const char *debug = getenv("PCMK_debug");
    bool shown = priority < LOG_DEBUG;

    for (size_t i = 0; i < ARRAY_LEN(yes) && debug != nullptr; i++) {
        shown = shown || strcasecmp(debug, yes[i]) == 0;
    }
    return shown;
}

void
log_write(int priority, const char *function, const char *format, ...)
{
    static const char *const names[] = {"emerg",   "alert",  "crit", "error",
                                        "warning", "notice", "info", "debug"};
    char shown[TEXT_FORMAT_MAX];
    char line[1536];
    char host[65] = "";
    char when[32];
    struct timespec now = {};
    struct tm local;
    va_list args;
    int n = 0;
    OCF_CLOSE int fd = name[0] == '\0' || !is_shown(priority) ? -1 : open_file();

    if (fd < 0) {
        return;
    }
    va_start(args, format);
    text_format_line(shown, sizeof(shown), format, args);
    va_end(args);
    (void)gethostname(host, sizeof(host) - 1);
    (void)clock_gettime(CLOCK_REALTIME, &now);
    (void)strftime(when, sizeof(when), "%b %d %H:%M:%S", localtime_r(&now.tv_sec, &local));
    n = snprintf(line, sizeof(line), "%s.%03ld %s %-20s[%d] (%s) \t%s: %s\n", when,
                 now.tv_nsec / 1000000, host, name, getpid(), function, names[priority], shown);
    if (!is_held || buf_add(&held, line, (size_t)n) < 0) {
        /* Write the line in one call, because other processes append to the same file. */
        (void)!write(fd, line, (size_t)n);
    }
}

void
log_hold(void)
{
    is_held = !is_shown(LOG_DEBUG);
}

void
log_release(bool write_held)
{
    OCF_CLOSE int fd = write_held && held.len > 0 ? open_file() : -1;

    if (fd >= 0) {
        (void)!write(fd, held.data, held.len);
    }
    buf_done(&held);
    is_held = false;
}
