/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/memory.h"

#include <crm/common/results.h>
#include <crm/services.h>
#include <sys/wait.h>

constexpr int NOT_CHOSEN = -1;

/* Let an allocation fail in a child. Returns its exit code, and what it has printed. */
static int
run_out_of_memory(int chosen, char *printed, size_t size)
{
    int fds[2];
    int status = 0;
    pid_t pid = 0;

    assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
    pid = harness_fork();
    if (pid == 0) {
        (void)dup2(fds[1], STDERR_FILENO);
        if (chosen != NOT_CHOSEN) {
            no_memory_exits_with(chosen);
        }
        (void)must_have(nullptr);
        _exit(PCMK_OCF_NOT_RUNNING);
    }
    (void)close(fds[1]);
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(read(fds[0], printed, size - 1) >= 0);
    (void)close(fds[0]);
    assert_true(WIFEXITED(status));
    return WEXITSTATUS(status);
}

static void
failed_allocation_ends_with_chosen_code_and_a_reason(void **)
{
    static const struct {
        int chosen;
        int exit_code;
    } cases[] = {
        {NOT_CHOSEN, PCMK_OCF_UNKNOWN_ERROR},
        {PCMK_OCF_DEGRADED, PCMK_OCF_DEGRADED},
        {PCMK_OCF_OK, PCMK_OCF_OK},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char printed[128] = "";

        assert_int_equal(run_out_of_memory(cases[i].chosen, printed, sizeof(printed)),
                         cases[i].exit_code);
        assert_string_equal(
            printed, PCMK_OCF_REASON_PREFIX
            "unknown if clients served: out of memory; check this node with free -m\n");
    }
}

static void
new_gives_zeroed_items_and_never_null(void **)
{
    OCF_FREE int *none = NEW(int, 0);
    OCF_FREE int *three = NEW(int, 3);

    assert_non_null(none);
    assert_memory_equal(three, (int[3]){}, sizeof(int[3]));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(failed_allocation_ends_with_chosen_code_and_a_reason),
        cmocka_unit_test(new_gives_zeroed_items_and_never_null),
    };

    return cmocka_run_group_tests_name("memory", tests, nullptr, nullptr);
}
