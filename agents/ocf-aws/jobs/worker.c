/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws node-job SESSION` runs the jobs of one command on this node. See letter.h. */
#include "base/text.h"
#include "base/version.h"
#include "cli/commands.h"
#include "cli/installed.h"
#include "cluster/node_attribute.h"
#include "cluster/node_job.h"
#include "jobs/letter.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define WORKER_LOCK "/run/ocf-aws-worker.lock"
/* The steps have a lock of their own, because they outlive a worker that is killed. */
#define STEPS_LOCK "/run/ocf-aws-steps.lock"

constexpr uint64_t IDLE_MS = 30000;
constexpr uint64_t POLL_MS = 40;
constexpr uint64_t LONG_POLL_MS = 500;
constexpr off_t OUTPUT_MAX = 48000;
constexpr off_t PROGRESS_MAX = 4000;

struct worker {
    const char *session;
    char node[NODE_ATTRIBUTE_MAX];
    struct letter_key key;
    const char *challenge;
    struct map job; /* empty until one has come */
};

static struct deadline
in_ms(uint64_t ms)
{
    return deadline_in(&clock_system, nullptr, ms, -1);
}

/* A step may restart the cluster, so a failure only means that a later answer must do. */
static bool
answer(const struct worker *w, struct map message)
{
    map_set(&message, "session", w->session);
    map_set(&message, "version", version_text);
    return node_attribute_set_data(LETTER_ANSWER,
                                   letter_seal(&w->key, LETTER_ANSWER, w->node, message), true,
                                   in_ms(IDLE_MS), nullptr) == 0;
}

static void
take_job(void *arg, const char *node, const char *value)
{
    struct worker *w = arg;
    struct map job = {};

    if (is_same(node, w->node) && letter_open(&w->key, LETTER_JOB, node, value, &job) &&
        is_same(map_get(job, "challenge"), w->challenge)) {
        w->job = job;
    }
}

/* Publish a result with a new challenge. Returns false if no job follows. */
static bool
await_job(struct worker *w, struct map result)
{
    const struct deadline patience = in_ms(IDLE_MS);
    bool is_published = false;

    w->job = (struct map){};
    w->challenge = letter_random();
    map_set(&result, "challenge", w->challenge);
    for (uint64_t pause_ms = POLL_MS; w->job.n == 0; pause_ms += POLL_MS / 4) {
        is_published = is_published || answer(w, result);
        if (deadline_sleep(patience, MIN(pause_ms, LONG_POLL_MS)) < 0) {
            return false;
        }
        is_published =
            node_attribute_each(LETTER_JOB, patience, take_job, w, nullptr) == 0 && is_published;
    }
    return map_find(w->job, "script") != nullptr;
}

/* --- one job, in a directory of its own --- */

static bool
write_files(struct map job)
{
    EACH (p, job) {
        if (!text_begins_with(p->key, "file ")) {
            continue;
        }
        OCF_CLOSE int fd =
            open(p->key + strlen("file "), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

        if (fd < 0 || dprintf(fd, "%s", p->value) < 0) {
            return false;
        }
    }
    return true;
}

static off_t
size_of(int fd)
{
    struct stat status = {};

    (void)fstat(fd, &status);
    return status.st_size;
}

/* Return a message with the end of the output, and with its whole length. */
static struct map
report(const struct worker *w, int output_fd, off_t max)
{
    const off_t size = size_of(output_fd);
    const size_t len = (size_t)MIN(size, max);
    char *text = pool_keep(NEW(char, len + 1));
    struct map message = {};

    (void)!pread(output_fd, text, len, size - (off_t)len);
    for (char *nul = text; (nul = memchr(nul, '\0', len - (size_t)(nul - text))) != nullptr;) {
        *nul = '?';
    }
    map_set(&message, "job", w->challenge);
    map_set(&message, "output", text);
    map_set(&message, "length", pool_format("%lld", (long long)size));
    return message;
}

static int
spawn_steps(const char *script, int output_fd, pid_t *ret)
{
    const char *const argv[] = {"flock", "--close", STEPS_LOCK, installed_path("steps/run"),
                                script,  nullptr};
    posix_spawn_file_actions_t files;

    if (posix_spawn_file_actions_init(&files) != 0 ||
        posix_spawn_file_actions_adddup2(&files, output_fd, STDOUT_FILENO) != 0 ||
        posix_spawn_file_actions_adddup2(&files, output_fd, STDERR_FILENO) != 0) {
        no_memory();
    }
    const int error = posix_spawnp(ret, argv[0], &files, nullptr, (char *const *)argv, environ);

    (void)posix_spawn_file_actions_destroy(&files);
    return error;
}

/* Returns the status of the steps. */
static int
follow_steps(const struct worker *w, pid_t pid, int output_fd)
{
    struct deadline beat = in_ms(LONG_POLL_MS);
    struct deadline news = beat;
    off_t reported = 0;
    int status = 0;

    while (waitpid(pid, &status, WNOHANG) == 0) {
        if (deadline_left_ms(size_of(output_fd) != reported ? news : beat) == 0) {
            reported = size_of(output_fd);
            (void)answer(w, report(w, output_fd, PROGRESS_MAX));
            beat = in_ms(LETTER_BEAT_MS);
            news = in_ms(LONG_POLL_MS);
        }
        (void)!deadline_sleep(in_ms(IDLE_MS), POLL_MS / 2);
    }
    return status;
}

/* A step gives something back by a file result.NAME. */
static void
add_results(struct map *message)
{
    glob_t found;

    if (glob("result.*", 0, nullptr, &found) != 0) {
        return;
    }
    for (char **name = found.gl_pathv; *name != nullptr; name++) {
        const char *text = pool_read(*name);

        map_set(message, pool_format("%s", *name), text != nullptr ? text : "");
    }
    globfree(&found);
}

static struct map
run_here(const struct worker *w, bool has_directory)
{
    OCF_CLOSE int output_fd = has_directory && write_files(w->job)
                                  ? open("output", O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600)
                                  : -1;
    pid_t pid = 0;
    const int error =
        output_fd < 0 ? errno : spawn_steps(map_get(w->job, "script"), output_fd, &pid);
    const int status = error == 0 ? follow_steps(w, pid, output_fd) : -1;
    struct map message = report(w, output_fd, OUTPUT_MAX);

    if (error == 0) {
        add_results(&message);
    } else {
        map_set(&message, "output",
                pool_format("cannot run the steps in /run: %s\n", strerror(error)));
    }
    map_set(&message, "succeeded", status == 0 ? "yes" : "no");
    return message;
}

static int
remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

static struct map
run_job(const struct worker *w)
{
    char directory[] = "/run/ocf-aws-job.XXXXXX";
    const struct map result = run_here(w, mkdtemp(directory) != nullptr && chdir(directory) == 0);

    (void)!chdir("/");
    (void)nftw(directory, remove_entry, 4, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
    return result;
}

static enum status
work(struct terminal *, const struct call *call)
{
    OCF_CLOSE int lock_fd = open(WORKER_LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct worker w = {.session = call->argument};
    struct err e = {};

    /* While another worker runs, the call stays, and the next monitor tries again. */
    if (lock_fd < 0 || flock(lock_fd, LOCK_EX | LOCK_NB) < 0 ||
        node_own_name(in_ms(IDLE_MS), w.node, &e) < 0) {
        return STATUS_WARNING;
    }
    (void)setsid();
    (void)signal(SIGHUP, SIG_DFL);
    /* Any user could hold a lock that he can open. */
    OCF_CLOSE int steps_fd = open(STEPS_LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    (void)umask(022);
    node_attribute_delete(w.node, NODE_JOB_CALL, in_ms(IDLE_MS));
    if (letter_key_read(in_ms(IDLE_MS), &w.key, &e) < 0) {
        (void)!node_attribute_set_data(LETTER_ANSWER,
                                       pool_format(LETTER_PLAIN "%s %s", w.session, e.text), true,
                                       in_ms(IDLE_MS), nullptr);
        return STATUS_WARNING;
    }
    for (struct map result = {}; await_job(&w, result);) {
        result = run_job(&w);
    }
    (void)!node_attribute_set_private(w.node, LETTER_JOB, nullptr, in_ms(IDLE_MS), nullptr);
    (void)!node_attribute_set_private(w.node, LETTER_ANSWER, nullptr, in_ms(IDLE_MS), nullptr);
    return STATUS_OK;
}

const struct command command_node_job = {
    .name = NODE_JOB_COMMAND, .argument = {"SESSION", "SESSION"}, .run = work};
