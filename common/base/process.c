/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Prepare a process that handles credentials: disable core files, and make signals interrupt a wait
 * instead of killing the process.
 */
#include "base/process.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

void
process_forbid_dumps(void)
{
    struct rlimit none = {0, 0};

    /*
     * A core file would contain credentials. RLIMIT_CORE has no effect if the kernel pipes the core
     * file to a program, but PR_SET_DUMPABLE works in this case, too. Source: core(5), "Piping core
     * dumps to a program".
     */
    (void)setrlimit(RLIMIT_CORE, &none);
    (void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    /* Otherwise libcurl would write its TLS keys to the file that this variable names. */
    (void)unsetenv("SSLKEYLOGFILE");
}

void
process_protect_secrets(void)
{
    process_forbid_dumps();
    (void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

int
process_open_signals(void)
{
    sigset_t set;

    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGTERM);
    (void)sigaddset(&set, SIGINT);
    (void)sigaddset(&set, SIGHUP);
    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigprocmask(SIG_BLOCK, &set, nullptr);
    return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}
