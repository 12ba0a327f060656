/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fetch the CIBs and fencings since the last run, and pass them to the observer in their order. */
#include "history/recorder.h"

#include "base/array.h"
#include "base/log.h"
#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "cluster/node_attribute.h"
#include "history/observe.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

/* Further inputs wait for the next run. */
constexpr int REPLAY_MS = 2000;

/* A fencer may learn of a fencing later than it happened. */
constexpr int LATE_FENCING_MS = 60000;

struct input {
    char name[NAME_MAX + 1];
    uint64_t at_ms;
};

struct series {
    const struct xml_node *state;
    struct sight sight;
    struct input *inputs;
    size_t n_inputs;
    struct xml_document *fencer; /* owns the texts of the fencings */
    struct fencing *fencings;
    size_t n_fencings;
    size_t n_noted;
    struct history verbs;
};

static void
series_done(struct series *s)
{
    free(s->inputs);
    free(s->fencings);
    xml_done(&s->fencer);
    history_done(&s->verbs);
}

static int
input_order(const void *one, const void *other)
{
    const struct input *a = one;
    const struct input *b = other;

    return a->at_ms == b->at_ms ? strverscmp(a->name, b->name)
                                : (a->at_ms > b->at_ms) - (a->at_ms < b->at_ms);
}

/* Returns false if the scheduler saves no inputs here. */
static bool
list_inputs(struct series *s, uint64_t after_ms, uint64_t until_ms)
{
    DIR *directory = opendir(RECORDER_INPUTS);
    bool has_any = false;

    if (directory == nullptr) {
        return false;
    }
    for (const struct dirent *file = nullptr; (file = readdir(directory)) != nullptr;) {
        struct input input = {};
        struct stat about;

        if (text_begins_with(file->d_name, "pe-") && strstr(file->d_name, ".bz2") != nullptr &&
            fstatat(dirfd(directory), file->d_name, &about, AT_SYMLINK_NOFOLLOW) == 0 &&
            S_ISREG(about.st_mode)) {
            has_any = true;
            input.at_ms = record_ms(about.st_mtim);
        }
        if (input.at_ms > after_ms && input.at_ms <= until_ms) {
            (void)snprintf(input.name, sizeof(input.name), "%s", file->d_name);
            ARRAY_PUSH(&s->inputs, &s->n_inputs, &input);
        }
    }
    (void)closedir(directory);
    if (s->inputs != nullptr) {
        qsort(s->inputs, s->n_inputs, sizeof(*s->inputs), input_order);
    }
    return has_any;
}

static int
fencing_order(const void *one, const void *other)
{
    const struct fencing *a = one;
    const struct fencing *b = other;

    /* The cluster asks as well when it misses the node. Such requests end together. */
    if (a->at_ms == b->at_ms) {
        return (a->requester[0] == '\0') - (b->requester[0] == '\0');
    }
    return (a->at_ms > b->at_ms) - (a->at_ms < b->at_ms);
}

static int
list_fencings(struct series *s, uint64_t after_ms, struct deadline d, struct err *e)
{
    static const char *const argv[] = {"stonith_admin", "--history=*", "--verbose",
                                       "--output-as=xml", nullptr};
    OCF_FREE const struct xml_node **all = nullptr;

    TRY(cib_ask_xml(argv, d, &s->fencer, e));
    all = xml_select_all(xml_root(s->fencer, nullptr), "list/*[@status='success'][@action!='on']");
    for (size_t i = 0; all[i] != nullptr; i++) {
        const char *client = cib_attribute(all[i], "client");
        bool is_confirmed = cib_is(all[i], "delegate", "a human");
        bool is_relayed = text_begins_with(client, RECORD_RELAY);
        struct fencing f = {
            .target = cib_attribute(all[i], "target"),
            .executor = is_confirmed ? "" : cib_attribute(all[i], "delegate"),
            .requester =
                is_confirmed || text_begins_with(client, "pacemaker-controld") ? "" : client,
            .origin = cib_attribute(all[i], "origin"),
            .at_ms = cib_time_ms(cib_attribute(all[i], "completed"))};

        if (is_relayed && !is_confirmed) {
            f.requester = RECORD_RELAY;
            f.origin = f.target;
        }
        if (f.at_ms > after_ms) {
            ARRAY_PUSH(&s->fencings, &s->n_fencings, &f);
        }
    }
    if (s->fencings != nullptr) {
        qsort(s->fencings, s->n_fencings, sizeof(*s->fencings), fencing_order);
    }
    return 0;
}

static int
ask_cluster(struct series *s, uint64_t since_ms, struct deadline d, struct err *e)
{
    s->sight.verbs = record_root(&s->verbs);
    TRY(store_fetch_verbs(d, s->sight.verbs, e));
    return list_fencings(s, since_ms - LATE_FENCING_MS, d, e);
}

/* Corosync waits for the token, and then for the consensus of the old members. */
static uint64_t
read_silence_ms(struct deadline d)
{
    static const char *const argv[] = {"corosync-cmapctl", "-g", "runtime.config.totem.token",
                                       "runtime.config.totem.consensus", nullptr};
    OCF_BUF struct buf output = BUF_INIT(NODE_ATTRIBUTE_MAX);
    char *rest = cib_ask(argv, d, &output, nullptr) < 0 ? nullptr : output.data;
    uint64_t sum_ms = 0;

    while (rest != nullptr) {
        uint64_t ms = 0;

        sum_ms += parse_number(strsep(&rest, " \n"), &ms) ? ms : 0;
    }
    return sum_ms;
}

/* Corosync saves the number of each new membership. */
static uint64_t
read_ring_ms(void)
{
    OCF_CLEANUP(globfree) glob_t files = {};
    size_t n = glob("/var/lib/corosync/ringid_*", 0, nullptr, &files) == 0 ? files.gl_pathc : 0;
    uint64_t at_ms = 0;

    for (size_t i = 0; i < n; i++) {
        struct stat about;

        if (stat(files.gl_pathv[i], &about) == 0) {
            at_ms = MAX(at_ms, record_ms(about.st_mtim));
        }
    }
    return at_ms;
}

static void
observe(struct series *s, const struct cib *c, uint64_t at_ms, struct deadline d)
{
    for (; s->n_noted < s->n_fencings && s->fencings[s->n_noted].at_ms <= at_ms; s->n_noted++) {
        troubles_note_fencing(s->state, &s->fencings[s->n_noted]);
    }
    if (s->sight.silence_ms == 0 &&
        xml_select(c->status, "*[@in_ccm='false' or @in_ccm='0']") != nullptr) {
        s->sight.silence_ms = read_silence_ms(d);
        s->sight.ring_ms = read_ring_ms();
    }
    s->sight.cib = c;
    s->sight.at_ms = at_ms;
    observe_cib(s->state, &s->sight);
    s->sight.cib = nullptr;
}

/* Returns false if inputs are left. */
static bool
replay(struct series *s, struct deadline d)
{
    const struct deadline budget = deadline_cap(d, REPLAY_MS);

    s->sight.is_input = s->sight.is_gapless = true;
    for (size_t i = 0; i < s->n_inputs; i++) {
        OCF_CIB struct cib c = {};
        char path[sizeof(RECORDER_INPUTS) + NAME_MAX + 1];
        struct err e = {};
        int rc = 0;

        (void)snprintf(path, sizeof(path), RECORDER_INPUTS "/%s", s->inputs[i].name);
        rc = deadline_left_ms(budget) == 0 ? -ERR_TIMEOUT : cib_read_file(path, d, &c, &e);
        if (rc == -ERR_TIMEOUT || rc == -ERR_CANCELLED) {
            return false;
        }
        if (rc < 0) {
            log_info("the history lacks %s: %s", path, e.text);
        } else {
            observe(s, &c, s->inputs[i].at_ms, d);
        }
        RECORD_SET(s->state, "cursor", NUMBER(s->inputs[i].at_ms));
    }
    return true;
}

static bool
differs(struct history *h, const struct buf *text)
{
    OCF_BUF struct buf now = BUF_INIT(CIB_OUTPUT_MAX);

    (void)xml_write(record_root(h), &now);
    return strcmp(buf_str(&now), buf_str(text)) != 0;
}

/* Returns 1 if inputs are left. */
static int
catch_up(struct history *h, const char *node, const struct sight *live, struct deadline d,
         struct err *e)
{
    OCF_CLEANUP(series_done) struct series s = {.state = xml_find(record_root(h), "state")};
    OCF_BUF struct buf before = BUF_INIT(CIB_OUTPUT_MAX);
    uint64_t cursor_ms = cib_number(s.state, "cursor");
    bool has_inputs = list_inputs(&s, cursor_ms, live->at_ms);
    bool is_complete = false;

    TRY(ask_cluster(&s, MIN(cursor_ms, live->at_ms), d, e));
    (void)xml_write(record_root(h), &before);
    is_complete = replay(&s, d);
    if (is_complete) {
        s.sight.is_input = false;
        s.sight.is_gapless = live->is_gapless && has_inputs;
        observe(&s, live->cib, live->at_ms, d);
    }
    if (differs(h, &before)) {
        /* The version grows even if a clock is set back. */
        RECORD_SET(s.state, "by", node, "version",
                   NUMBER(MAX(live->at_ms, cib_number(s.state, "version") + 1)));
        if (is_complete) {
            RECORD_SET(s.state, "cursor", NUMBER(live->at_ms));
        }
    }
    return is_complete ? 0 : 1;
}

/*
 * A DC that was lost or in standby has inputs that the other recorder could not see. Follow them
 * from the state on this node's disk, for their events alone; the last may end after `until_ms`.
 * Returns 1 if inputs are left.
 */
static int
fill_gap(struct history *own, uint64_t until_ms, uint64_t now_ms, struct deadline d, struct err *e)
{
    OCF_CLEANUP(series_done) struct series s = {.state = xml_find(record_root(own), "state")};
    uint64_t cursor_ms = cib_number(s.state, "cursor");

    if (s.state == nullptr || cursor_ms >= until_ms || !list_inputs(&s, cursor_ms, now_ms) ||
        s.inputs == nullptr || s.inputs[0].at_ms > until_ms) {
        return 0;
    }
    TRY(ask_cluster(&s, cursor_ms, d, e));
    return replay(&s, d) ? 0 : 1;
}

struct run {
    const char *node;
    bool is_recorder;
    struct sight live;
    struct history history;
    struct buf published; /* what the cluster had */
    struct buf saved;     /* what the disk had */
};

static void
run_done(struct run *r)
{
    history_done(&r->history);
    buf_done(&r->published);
    buf_done(&r->saved);
}

/* Join all copies; a damaged one is left out. Returns 1 if that of this node needs another run. */
static int
gather(struct run *r, struct deadline d, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_HISTORY struct history own = {};
    const struct xml_node *theirs = nullptr;
    const struct xml_node *ours = nullptr;
    struct err damage = {};
    int rc = store_fetch(d, &r->history, e);

    TRY(rc == -ERR_MALFORMED ? 0 : rc);
    (void)xml_write(record_root(&r->history), &r->published);
    if (store_load(&r->saved, &damage) < 0 ||
        (r->saved.len > 0 && record_merge(&own, buf_str(&r->saved), &damage) < 0)) {
        log_info("%s", damage.text);
    }
    theirs = xml_find(record_root(&r->history), "state");
    ours = xml_find(record_root(&own), "state");
    rc = fill_gap(&own, cib_number(theirs, "cursor"), r->live.at_ms, d, e);
    TRY(rc);
    if (rc == 0 && ours != nullptr) {
        troubles_explain_fencing(ours, record_root(&r->history));
    }
    /* A node that was away for a moment may have recorded without knowing that it is to be fenced.
     */
    if (r->is_recorder && xml_select(ours, "trouble[not(@fenced)][@node='%s']",
                                     cib_attribute(theirs, "by")) != nullptr) {
        RECORD_SET(ours, "version", NUMBER(cib_number(theirs, "version") + 1), "by", r->node);
    }
    record_tidy(&own);
    (void)xml_write(record_root(&own), &text);
    /* Without a disk no run would get further, so the gap stays. share() reports that error. */
    if (rc > 0 && store_save(buf_str(&text), &damage) == 0) {
        return 1;
    }
    return record_merge(&r->history, buf_str(&text), e);
}

static int
share(struct run *r, struct deadline d, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);

    record_tidy(&r->history);
    if (xml_write(record_root(&r->history), &text) < 0) {
        return err_of(e, -ERR_TOO_BIG);
    }
    if (strcmp(buf_str(&text), buf_str(&r->published)) != 0) {
        TRY(store_publish(r->live.cib, r->node, RECORD_ATTRIBUTE, buf_str(&text), d, e));
    }
    return strcmp(buf_str(&text), buf_str(&r->saved)) == 0 ? 0 : store_save(buf_str(&text), e);
}

int
recorder_run(const char *node, bool is_first, int clock_fd, struct deadline d, struct err *e)
{
    OCF_CIB struct cib c = {};
    OCF_CLEANUP(run_done)
    struct run r = {.node = node,
                    .live = {.cib = &c},
                    .published = BUF_INIT(NODE_DATA_MAX),
                    .saved = BUF_INIT(NODE_DATA_MAX)};
    const struct xml_node *root = nullptr;
    const struct xml_node *dc = nullptr;
    struct stat now;
    int rc = 0;

    TRY(cib_read_all(d, &c, e));
    /* The times of files lag behind clock_gettime(), so an input could slip between two runs. */
    if (futimens(clock_fd, nullptr) < 0 || fstat(clock_fd, &now) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot set the time of a file: %s", strerror(errno));
    }
    dc = xml_select(c.status, RECORD_KEEPERS "[@id=/cib/@dc-uuid]");
    r.is_recorder = !is_first && cib_is(dc != nullptr ? dc : xml_select(c.status, RECORD_KEEPERS),
                                        "uname", node);
    r.live.at_ms = record_ms(now.st_mtim);
    r.live.is_gapless = dc != nullptr;
    rc = gather(&r, d, e);
    if (rc != 0) {
        return rc;
    }
    root = record_root(&r.history);
    if (xml_find(root, "state") == nullptr) {
        /* Any state that another node still has on its disk is later than version 1. */
        observe_cib(RECORD_ADD(root, "state", "version", "1", "cursor", NUMBER(r.live.at_ms)),
                    &r.live);
    } else if (r.is_recorder) {
        rc = catch_up(&r.history, node, &r.live, d, e);
    }
    if (rc == 0 && xml_select(root, "state/trouble | state/*/open[@since]") != nullptr) {
        rc = 1;
    }
    troubles_explain_services(record_root(&r.history));
    TRY(share(&r, d, e));
    return rc;
}
