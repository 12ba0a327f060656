/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/log.h"

#include <regex.h>

static char path[] = "/tmp/log-XXXXXX";

static int
setup(void **)
{
    int fd = mkstemp(path);

    log_open("route-table-vip(vip)");
    return fd >= 0 && close(fd) == 0 && setenv("PCMK_logfile", path, 1) == 0 &&
                   setenv("PCMK_debug", "0", 1) == 0
               ? 0
               : -1;
}

static int
teardown(void **)
{
    (void)unlink(path);
    memcpy(path + sizeof(path) - 7, "XXXXXX", 6);
    return 0;
}

/* What has been written to the file. */
static const char *
written(void)
{
    static char text[4096];
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t n = fd < 0 ? 0 : read(fd, text, sizeof(text) - 1);

    assert_true(n >= 0);
    text[n] = '\0';
    if (fd >= 0) {
        (void)close(fd);
    }
    return text;
}

/* The form of Pacemaker 2.1 and 3.0, which tools for this log can read. */
static void
message_has_the_form_of_pacemakers_own(void **)
{
    char expected[256];
    regex_t form;

    log_warning("two\nlines of %d", 7);
    (void)snprintf(expected, sizeof(expected),
                   "^[A-Z][a-z]{2} [0-9]{2} [0-9:]{8}\\.[0-9]{3} [^ ]+ "
                   "route-table-vip\\(vip\\)\\[%d\\] "
                   "\\(message_has_the_form_of_pacemakers_own\\) \twarning: two lines of 7\n$",
                   getpid());
    assert_int_equal(regcomp(&form, expected, REG_EXTENDED | REG_NOSUB), 0);
    assert_int_equal(regexec(&form, written(), 0, nullptr, 0), 0);
    regfree(&form);
}

static void
debug_messages_only_when_pacemaker_logs_them(void **)
{
    log_debug("first");
    assert_string_equal(written(), "");
    assert_int_equal(setenv("PCMK_debug", "yes", 1), 0);
    log_debug("second");
    assert_non_null(strstr(written(), "debug: second\n"));
}

/* Pacemaker creates the file with an owner that its daemons need; an agent runs as root. */
static void
absent_file_is_not_created(void **)
{
    assert_int_equal(unlink(path), 0);
    log_error("lost");
    assert_int_equal(access(path, F_OK), -1);
    assert_int_equal(setenv("PCMK_logfile", "none", 1), 0);
    log_error("lost");
    assert_int_equal(access("none", F_OK), -1);
    assert_int_equal(unsetenv("PCMK_logfile"), 0);
    log_error("lost");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(message_has_the_form_of_pacemakers_own),
        TEST(debug_messages_only_when_pacemaker_logs_them),
        TEST(absent_file_is_not_created),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
