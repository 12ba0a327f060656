/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Handle a failed allocation by exiting with an exit code that was chosen in advance. */
#include "base/memory.h"

#include "base/clients.h"

static int chosen_exit_code = 1;

void
no_memory_exits_with(int exit_code)
{
    chosen_exit_code = exit_code;
}

void
no_memory(void)
{
    char reason[128] = "ocf-exit-reason:";

    /* Use neither stdio nor exit handlers, because they may allocate memory. */
    (void)stpcpy(stpcpy(strchr(reason, '\0'), clients_text(CLIENTS_UNKNOWN)),
                 ": out of memory; check this node with free -m\n");
    (void)!write(STDERR_FILENO, reason, strlen(reason));
    _exit(chosen_exit_code);
}

void *
must_have(void *allocated)
{
    if (allocated == nullptr) {
        no_memory();
    }
    return allocated;
}
