/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/buffer.h"
#include "check/start_paths.h"

#include <sys/stat.h>

/* Compare with a word USE:PATH for each path. The letter is in upper case if the path is required.
 */
static void
assert_paths(const char *line, const char *expected)
{
    OCF_CLEANUP(start_paths_done) struct start_paths list = {};
    OCF_BUF struct buf words = BUF_INIT(65536);

    start_paths_of_command(&list, line);
    for (size_t i = 0; i < list.n; i++) {
        buf_addf(&words, "%s%c:%s", i == 0 ? "" : " ",
                 (list.items[i].is_required ? "NRXWTM" : "nrxwtm")[list.items[i].use],
                 list.items[i].path);
    }
    assert_string_equal(buf_str(&words), expected);
}

static void
start_paths_of_command_lines(void **)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"/mnt/a --conf=/etc/a.conf -v &", "X:/mnt/a n:/etc/a.conf"},
        {"java -jar /mnt/a.jar >>/mnt/log/out 2>&1",
         "x:java n:/mnt/a.jar t:/mnt/log/out w:/mnt/log"},
        {"cd /mnt/a && nohup ./run", "r:/mnt/a x:/mnt/a/run"},
        {"A=/mnt/a; exec \"${A}/run\" $B/other", "x:/mnt/a/run"},
        {"su - app -c '/mnt/a start'", "x:su n:/mnt/a"},
        {"\"/mnt/my app/run\"", "x:/mnt/my"},
        {"mkdir -p /mnt/a; echo 1 >/mnt/a/pid", "x:mkdir m:/mnt/a t:/mnt/a/pid"},
        {"/mnt/a </dev/null >/run/a/pid # /mnt/b", "X:/mnt/a t:/run/a/pid"},
        {"${A:-/mnt/a} $ ${ '", ""},
        {">", ""},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_paths(cases[i][0], cases[i][1]);
    }
}

static void
write_file(const char *path, const char *text)
{
    OCF_CLOSE int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0755);

    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
}

static void
start_paths_follow_shell_scripts(void **)
{
    if (!harness_private_mnt()) {
        skip_because("no mount namespace");
    }
    write_file("/mnt/start", "#!/bin/sh\n# /mnt/old\n. /mnt/env.sh\nH=$(dirname \"$0\")\n$H/server "
                             "\\\n  -c $H/a.ini &\n/mnt/start\n");
    write_file("/mnt/env.sh", "/mnt/licence-tool\n");
    write_file("/mnt/server", "#!/usr/bin/python3\nopen('/mnt/not-shell')\n");
    assert_paths("/mnt/start",
                 "X:/mnt/start r:/mnt/env.sh x:/mnt/server n:/mnt/a.ini x:/mnt/licence-tool");
}

static void
start_paths_are_limited(void **)
{
    OCF_CLEANUP(start_paths_done) struct start_paths list = {};
    OCF_BUF struct buf line = BUF_INIT(65536);

    for (int i = 0; i < 1000; i++) {
        buf_addf(&line, "/nonexistent/%d ", i);
    }
    start_paths_of_command(&list, buf_str(&line));
    assert_int_equal(list.n, START_PATHS_MAX);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(start_paths_of_command_lines),
        cmocka_unit_test(start_paths_follow_shell_scripts),
        cmocka_unit_test(start_paths_are_limited),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
