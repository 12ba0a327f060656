/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run the fence agent as a test case describes it, and check what it has done. */
#include "fence_case.h"

constexpr int ACTION_MS = 120000;

static char changes[16384];

int
fence_case_setup(void **state)
{
    int rc = fake_program_setup(state);

    fake_program("stonith_admin", "echo '<pacemaker-result/>'");
    fake_program("cibadmin", "exit 102");
    fake_program("crmadmin", "exit 0");
    fake_program("attrd_updater",
                 "case \"$*\" in *ec2-runs-on*) ;; *) echo \"$@\" >>\"$CHANGES\";; esac");
    fake_program("crm_attribute", "[ $1 = --query ] || echo \"$@\" >>\"$CHANGES\"");
    return rc;
}

static void
add_script(struct fake *f, const struct fence_case *c)
{
    size_t n = 0;

    while (n < ARRAY_LEN(c->script) && (c->script[n].status != 0 || c->script[n].body != nullptr ||
                                        c->script[n].url != nullptr)) {
        n++;
    }
    fake_script(f, c->script, n);
}

static int
run(struct fake *f, const struct fence_case *c, char *ret_messages, size_t size)
{
    OCF_CLOSE int input = open(fake_file(f, "stdin", c->options), O_RDONLY | O_CLOEXEC);
    OCF_CLOSE int changed = open(fake_file(f, "changes", ""), O_RDONLY | O_CLOEXEC);
    OCF_CLEANUP(fence_options_done) struct fence_options o;
    /* A monitor changes the records of the nodes. */
    OCF_FREE struct cluster_node *nodes = NEW(struct cluster_node, c->nodes.n + 1);
    struct fence fence = {
        .options = &o,
        .deadline = fake_deadline(f, ACTION_MS),
        .nodes = {.items = nodes, .n = c->nodes.n, .is_complete = c->nodes.is_complete}};
    struct fake_instance_stderr capture;
    struct err e = {};
    int code = 0;

    for (size_t i = 0; i < c->nodes.n; i++) {
        nodes[i] = c->nodes.items[i];
    }
    assert_int_equal(setenv("CHANGES", fake_path(f, "changes"), 1), 0);
    assert_int_equal(setenv("PCMK_service", c->by_pacemaker ? "pacemaker-fenced" : "", 1), 0);
    assert_int_equal(fence_options_read(1, nullptr, input, &o, &e), 0);
    o.aws.client.metadata_url = FAKE_IMDS;
    fence.cache = f->cache;
    fence.request = fence.deadline;
    fence.client = (struct aws_client){.options = &o.aws.client,
                                       .cache = &fence.cache,
                                       .transport = f->transport,
                                       .session = f->session};
    fake_instance_stderr_begin(&capture);
    code = fence_run(&fence);
    if (c->waits) {
        fence.deadline = fake_deadline(f, ACTION_MS);
        late_stop_wait(&fence);
    }
    fake_instance_stderr_end(&capture, ret_messages, size);
    aws_client_done(&fence.client);
    memset(changes, 0, sizeof(changes));
    assert_true(read(changed, changes, sizeof(changes) - 1) >= 0);
    return code;
}

const char *
fence_case_run(struct fake *f, const struct fence_case *c)
{
    static char messages[16384];
    int code = 0;

    add_script(f, c);
    code = run(f, c, messages, sizeof(messages));
    if (code != c->code) {
        fail_msg("exit code %d instead of %d: %s", code, c->code, messages);
    }
    for (size_t i = 0; i < ARRAY_LEN(c->says) && c->says[i] != nullptr; i++) {
        if (strstr(messages, c->says[i]) == nullptr) {
            fail_msg("no \"%s\" in: %s", c->says[i], messages);
        }
    }
    if (c->never_says != nullptr && strstr(messages, c->never_says) != nullptr) {
        fail_msg("\"%s\" in: %s", c->never_says, messages);
    }
    if (c->sends != nullptr) {
        assert_int_equal(fake_count(f, c->sends), c->n_sent);
    }
    if (c->changes != nullptr) {
        assert_string_equal(changes, c->changes);
    }
    return messages;
}

void
fence_cases_run(const struct fence_case *cases, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        void *fixture = nullptr;

        print_message("  %s\n", cases[i].name);
        assert_int_equal(fake_setup(&fixture), 0);
        (void)fence_case_run(fixture, &cases[i]);
        assert_int_equal(fake_teardown(&fixture), 0);
    }
}

const char *
fence_case_changes(void)
{
    return changes;
}
