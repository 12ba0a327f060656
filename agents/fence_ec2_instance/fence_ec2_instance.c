/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fence agent: stops the EC2 instance of a cluster node, and starts it again.
 *
 *   options.c    reads the options, which option_table.c defines and metadata.c describes
 *   actions.c    runs the action, and reports its result
 *   target.c     finds the instance of a node, and checks that this node may stop it
 *   monitor.c    checks the access to EC2, and records the instances of the nodes
 *   turns.c      keeps two nodes from stopping each other when errors of EC2 end
 *   off.c        stops the instance, and waits until EC2 says "stopped"
 *   on.c         starts the instance
 *   late_stop.c  follows a stop that goes on while Pacemaker uses the next fencing level
 *   operator.c   shows in crm_mon what needs the help of an operator
 */
#include "base/process.h"
#include "base/version.h"
#include "fence.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>

constexpr int TEXT_MAX = 262144;

/*
 * Time limit for an action without power_timeout. Pacemaker normally kills the agent before this
 * time is over.
 */
constexpr int UNLIMITED_MS = 3600000;
/* Time limit for actions that only read. Pacemaker's default for a monitor is 20 s. */
constexpr int READ_MS = 15000;

static int
print(void (*write_text)(struct buf *))
{
    OCF_BUF struct buf text = BUF_INIT(TEXT_MAX);

    write_text(&text);
    return text.overflowed || fputs(buf_str(&text), stdout) == EOF ? FENCE_EXIT_FAILED
                                                                   : FENCE_EXIT_OK;
}

/*
 * Wait for the end of a late stop in a daemon process. The process has left the agent's process
 * group, which Pacemaker may kill, before this function returns. The AWS client must be closed, so
 * that the two processes share no connection.
 */
static void
wait_in_background(struct fence *f, int cancel_fd)
{
    pid_t pid = fork();

    if (pid < 0) {
        log_warning("the next monitor follows the stop: cannot fork: %s", strerror(errno));
        return;
    }
    if (pid > 0) {
        (void)waitpid(pid, nullptr, 0);
        return;
    }
    if (setsid() >= 0 && daemon(1, 0) == 0) {
        f->deadline = deadline_in(&clock_system, nullptr, UNLIMITED_MS, cancel_fd);
        late_stop_wait(f);
    }
    _exit(0);
}

static int
run_action(const struct fence_options *o, int cancel_fd)
{
    uint64_t delay_ms = o->stops ? o->delay_ms : 0;
    uint64_t wait_ms = o->has_timeout ? o->power_timeout_ms : UNLIMITED_MS;
    struct fence f = {.options = o, .client = {.options = &o->aws.client, .cache = &f.cache}};
    struct err e = {};
    int code = FENCE_EXIT_FAILED;

    f.deadline =
        deadline_in(&clock_system, nullptr, o->waits ? delay_ms + wait_ms : READ_MS, cancel_fd);
    f.request = f.deadline;
    if (o->stops) {
        log_info("%s begins", o->action_name);
    }
    if (deadline_sleep(f.deadline, delay_ms) < 0) {
        return FENCE_EXIT_FAILED;
    }
    if (cluster_nodes_read(fence_cluster_deadline(&f), &f.nodes, &e) < 0) {
        log_info("the nodes of the cluster are not known: %s", e.text);
    }
    /* Without the addresses and the records, an outdated map would be the only witness. */
    if (o->by_pacemaker && o->waits && !f.nodes.is_complete) {
        fence_print(&f, LOG_ERR, "%s failed: Corosync or Pacemaker does not list the nodes",
                    o->action_name);
        cluster_nodes_done(&f.nodes);
        return FENCE_EXIT_FAILED;
    }
    cache_open(&f.cache, getenv("HA_RSCTMP"));
    code = fence_run(&f);
    aws_client_done(&f.client);
    if (f.late_stop.instance[0] != '\0') {
        wait_in_background(&f, cancel_fd);
    }
    cache_close(&f.cache);
    cluster_nodes_done(&f.nodes);
    return code;
}

int
main(int argc, char **argv)
{
    OCF_CLEANUP(fence_options_done) struct fence_options o;
    OCF_CLOSE int cancel_fd = -1;
    struct err e = {};
    int rc = 0;

    no_memory_exits_with(FENCE_EXIT_FAILED); /* exit code 0 would mean that the node is off */
    rc = fence_options_read(argc, argv, STDIN_FILENO, &o, &e);
    if (rc == 0 && o.help) {
        return print(fence_metadata_usage);
    }
    if (rc == 0 && o.version) {
        return puts(version_text) == EOF ? FENCE_EXIT_FAILED : FENCE_EXIT_OK;
    }
    if (rc == 0 && o.action == FENCE_METADATA) {
        return print(fence_metadata_xml);
    }
    if (o.verbose) {
        (void)setenv("PCMK_debug", "yes", 1);
    }
    log_open(FENCE_NAME);
    if (rc < 0) {
        log_error("%s", e.text);
        (void)fprintf(stderr, "%s: %s\n", FENCE_NAME, e.text);
        return FENCE_EXIT_FAILED;
    }
    if (o.unknown[0] != '\0') {
        log_notice("ignored options: %s", o.unknown);
    }
    if (o.action == FENCE_VALIDATE) {
        return FENCE_EXIT_OK;
    }
    process_protect_secrets();
    /*
     * Abort this action if Pacemaker's fencer exits. By the time EC2 answers, the cluster may have
     * fenced the node some other way, and stopping the instance that late would take down a healthy
     * node.
     */
    if (!o.has_timeout) {
        (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
    }
    cancel_fd = process_open_signals();
    return run_action(&o, cancel_fd);
}
