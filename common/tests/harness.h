/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_HARNESS_H
#define OCF_AWS_TESTS_HARNESS_H

/* cmocka.h needs these headers before it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* cmocka 2 has renamed this assertion, and warns about its old name. */
#ifndef assert_uint_in_range
#define assert_uint_in_range assert_in_range
#endif

/*! \brief Skip the test. `make check` shows the reason, which has the arguments of printf(). */
#define skip_because(format, ...)                                                                  \
    do {                                                                                           \
        print_message("[  REASON  ] " format "\n" __VA_OPT__(, ) __VA_ARGS__);                     \
        skip();                                                                                    \
    } while (0)

/*! \brief Assert that a text begins with another one; a failure shows both. */
static inline void
assert_begins(const char *text, const char *beginning)
{
    char begins[1024];

    (void)snprintf(begins, sizeof(begins), "%.*s", (int)strlen(beginning), text);
    assert_string_equal(begins, beginning);
}

/* Write a file in /proc with a single write(). */
static inline bool
harness_write(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool written = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text);

    if (fd >= 0) {
        (void)close(fd);
    }
    return written;
}

/*!
 * \brief Move this process into new namespaces, in which it is root
 *
 * Mounts, links and addresses that a test creates there disappear when the process ends.
 *
 * \return false, with the reason printed, when the kernel forbids it
 */
static inline bool
harness_unshare(int namespaces)
{
    uid_t uid = geteuid();
    gid_t gid = getegid();
    char map[64];

    if (unshare(uid == 0 ? namespaces : namespaces | CLONE_NEWUSER) < 0) {
        print_message("[  NOTE    ] cannot create namespaces: %s\n", strerror(errno));
        return false;
    }
    if (uid == 0) {
        return true;
    }
    (void)snprintf(map, sizeof(map), "0 %u 1", (unsigned)uid);
    if (!harness_write("/proc/self/uid_map", map) ||
        !harness_write("/proc/self/setgroups", "deny")) {
        print_message("[  NOTE    ] cannot map the user: %s\n", strerror(errno));
        return false;
    }
    (void)snprintf(map, sizeof(map), "0 %u 1", (unsigned)gid);
    return harness_write("/proc/self/gid_map", map);
}

static inline void
tests_that_need_pidfd(void **)
{
    skip_because("pidfd_open() does not work here, as under valgrind 3.19");
}

/*! \brief Whether pidfd_open() works. If it does not, this also reports one skipped test. */
static inline bool
harness_has_pidfd(void)
{
    const struct CMUnitTest skipped[] = {cmocka_unit_test(tests_that_need_pidfd)};
    int fd = (int)syscall(SYS_pidfd_open, getpid(), 0);

    if (fd < 0) {
        (void)cmocka_run_group_tests(skipped, nullptr, nullptr);
        return false;
    }
    (void)close(fd);
    return true;
}

/*!
 * \brief Skip the rest of a test if posix_spawn() succeeds for a missing program
 *
 * It does so under valgrind and qemu-user, which turn vfork() into fork().
 */
static inline void
harness_need_spawn_errors(void)
{
    char name[] = "/nonexistent";
    char *const argv[] = {name, nullptr};
    pid_t pid = -1;

    if (posix_spawn(&pid, name, nullptr, nullptr, argv, argv + 1) == 0) {
        (void)waitpid(pid, nullptr, 0);
        skip_because("posix_spawn() does not report a missing program here");
    }
}

/*!
 * \brief As fork(), but the child ends with this process, even if that is before it has run at all
 *
 * A child that is left over keeps the output of the test open, and whoever reads that waits for it.
 */
static inline pid_t
harness_fork(void)
{
    pid_t parent = getpid();
    pid_t pid = fork();

    if (pid == 0 && (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != parent)) {
        _exit(EXIT_FAILURE);
    }
    return pid;
}

/*! \brief As harness_unshare(CLONE_NEWNS), with an empty tmpfs on /mnt. */
static inline bool
harness_private_mnt(void)
{
    if (!harness_unshare(CLONE_NEWNS)) {
        return false;
    }
    if (mount("none", "/", "none", MS_REC | MS_PRIVATE, nullptr) < 0 ||
        mount("tmpfs", "/mnt", "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") < 0) {
        print_message("[  NOTE    ] cannot mount a tmpfs: %s\n", strerror(errno));
        return false;
    }
    return true;
}

#endif
