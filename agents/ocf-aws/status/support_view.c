/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `ocf-aws report`. `ocf-aws status --from FILE` reads its snapshot again. */
#include "base/program.h"
#include "base/version.h"
#include "cluster/resources.h"
#include "status/masking.h"
#include "status/views.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/param.h>

#define PACEMAKER_LOG "/var/log/pacemaker/pacemaker.log"
constexpr int LOG_TAIL = 8 * 1024 * 1024;
constexpr int LOG_SHOWN = 256 * 1024;

static void
add_title(struct terminal *t, const char *title)
{
    BUF_CAT(&t->text, "\n===== ", title, " =====\n");
}

static void
add_output(struct terminal *t, const struct overview *o, const char *const argv[])
{
    struct err e = {};

    add_title(t, argv[0]);
    if (program_run(argv, nullptr, cib_deadline(o->deadline), &t->text, &e) < 0) {
        BUF_CAT(&t->text, e.text, "\n");
    }
}

/* Append the last `max` bytes of a file to `ret`, or else the error to the terminal. */
static void
read_tail(struct terminal *t, const char *path, off_t max, struct buf *ret)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);

    add_title(t, path);
    /* A log that grows meanwhile may overflow the buffer, which then has enough. */
    if (fd < 0 || lseek(fd, MAX(lseek(fd, 0, SEEK_END) - max, 0), SEEK_SET) < 0 ||
        buf_read(ret, fd) == -ERR_SYSTEM) {
        BUF_CAT(&t->text, strerror(errno), "\n");
    }
}

static void
add_corosync(struct terminal *t)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(LOG_TAIL);

    read_tail(t, "/etc/corosync/corosync.conf", LOG_SHOWN, &text);
    buf_adds(&t->text, buf_str(&text));
}

/* Pacemaker and other agents may log secrets in forms that no masking knows. */
static bool
is_of_own_agent(const char *line)
{
    static const char *const agents[] = {
        " elastic-ip(",     " fence_ec2_instance", " generic-service(",    " instance-health(",
        " ipsec-tunnel(",   " nlb-health-probe(",  " postgresql(",         " route-table-vip(",
        " route53-record(", " secondary-ip(",      " transit-gateway-vip("};
    const char *message = strchr(line, '[');

    for (size_t i = 0; message != nullptr && i < ARRAY_LEN(agents); i++) {
        if (memmem(line, (size_t)(message - line), agents[i], strlen(agents[i])) != nullptr) {
            return true;
        }
    }
    return false;
}

static void
add_log(struct terminal *t)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(2 * LOG_TAIL);
    OCF_BUF struct buf own = BUF_INIT_SECRET(2 * LOG_TAIL);
    const char *tail = nullptr;
    char *rest = nullptr;

    read_tail(t, PACEMAKER_LOG, LOG_TAIL, &text);
    for (rest = text.data; rest != nullptr;) {
        const char *line = strsep(&rest, "\n");

        if (is_of_own_agent(line)) {
            BUF_CAT(&own, line, "\n");
        }
    }
    tail = own.len <= LOG_SHOWN ? buf_str(&own) : strchrnul(own.data + own.len - LOG_SHOWN, '\n');
    buf_adds(&t->text, tail);
}

/* What the databases tell each other is private, so the snapshot lacks it. */
static void
add_databases(struct terminal *t, const struct overview *o)
{
    static const char *const names[] = {"db-state", "db-memory"};
    const struct xml_node *db = o->cib->root == nullptr ? nullptr : resource_find(o->cib, "db");

    if (db == nullptr || !resource_is_own(o->cib, db) || !resource_is_promotable(db)) {
        return;
    }
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        add_output(t, o,
                   (const char *const[]){"attrd_updater", "--query", "--all", "--name", names[i],
                                         nullptr});
    }
}

static void
add_sections(struct terminal *t, const struct overview *o, const struct past *p)
{
    BUF_CAT(&t->text, "ocf-aws ", version_text, "\n");
    add_title(t, "ocf-aws status");
    view_status(t, o, true);
    add_title(t, "ocf-aws history");
    past_view_all(t, p);
    add_output(t, o, (const char *const[]){"uname", "-a", nullptr});
    add_output(t, o, (const char *const[]){"grep", "PRETTY_NAME", "/etc/os-release", nullptr});
    add_output(t, o, (const char *const[]){"ip", "-brief", "address", nullptr});
    add_output(t, o, (const char *const[]){"crm_mon", "-1rf", "--fence-history=3", nullptr});
    add_output(t, o, (const char *const[]){"corosync-quorumtool", "-s", nullptr});
    add_databases(t, o);
    add_corosync(t);
    add_log(t);
    add_title(t, "events");
    past_view_record(t, p);
    if (o->cib->root != nullptr) {
        add_title(t, "snapshot");
        snapshot_write(o->snapshot, &t->text);
    }
}

void
view_support(struct terminal *t, const struct overview *o, const struct past *p,
             bool has_script_output)
{
    struct terminal unmasked = *t;

    unmasked.text = BUF_INIT_SECRET(t->text.max);
    add_sections(&unmasked, o, p);
    masking_add(o->cib, buf_str(&unmasked.text), has_script_output, &t->text);
    t->text.overflowed = t->text.overflowed || unmasked.text.overflowed;
    buf_done(&unmasked.text);
}
