/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/ec2.h"
#include "aws/recording.h"
#include "aws/sts.h"
#include "base/log.h"

#include <glob.h>
#include <sys/stat.h>
#include <sys/wait.h>

constexpr int ENOUGH_MS = 60000;
#define DONE "<R><return>true</return></R>"

static struct recorder recorder;

static void
record_to(struct fake *f, const char *dir)
{
    recorder = (struct recorder){.dir = dir};
    f->session.recorder = &recorder;
    fake_env("PCMK_logfile", fake_file(f, "log", ""));
    log_open("test");
}

/* Make a call that gets this answer. It must succeed, whatever happens to its recording. */
static void
call(struct fake *f, const char *eni, const char *answer)
{
    OCF_AWS_CALL struct aws_call c;
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200, .answer = answer, .date_s = FAKE_WALL_S, .request_id = "ab-1"});
    aws_call_init(&c, &ec2_service, "ReplaceRoute");
    aws_call_param(&c, eni, "NetworkInterfaceId");
    assert_int_equal(aws_call_one(&f->session, &c, fake_deadline(f, ENOUGH_MS), &e), 0);
    assert_non_null(c.answer);
}

/* Append the files that match a pattern in the temporary directory, and return their number. */
static size_t
read_files(struct fake *f, const char *pattern, struct buf *ret)
{
    glob_t found = {};
    size_t n = glob(fake_path(f, pattern), 0, nullptr, &found) == 0 ? found.gl_pathc : 0;

    for (size_t i = 0; i < n; i++) {
        OCF_CLOSE int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);
        struct stat st;

        assert_int_equal(fstat(fd, &st), 0);
        assert_int_equal(st.st_mode & 0777, 0600);
        assert_int_equal(buf_read(ret, fd), 0);
    }
    globfree(&found);
    return n;
}

#define TEXT(name) OCF_BUF struct buf name = BUF_INIT(AWS_FORM_MAX)

/* Check that two calls succeed, and that the log has one warning with this reason. */
static void
check_not_recorded(struct fake *f, const char *why)
{
    TEXT(log);

    call(f, "eni-0a1b2c3d", DONE);
    call(f, "eni-0a1b2c3d", DONE);
    assert_int_equal(read_files(f, "*/*.http", &log), 0);
    assert_int_equal(read_files(f, "log", &log), 1);
    assert_non_null(strstr(buf_str(&log), "ReplaceRoute and later calls are not recorded"));
    assert_non_null(strstr(buf_str(&log), why));
    assert_null(strstr(strstr(buf_str(&log), why), "not recorded"));
}

static void
recording_has_request_and_answer_with_the_same_numbers(void **state)
{
    struct fake *f = *state;
    TEXT(text);

    record_to(f, fake_path(f, "r"));
    call(f, "eni-0a1b2c3d",
         "<R><a>eni-99999999</a><b>eni-0a1b2c3d</b><requestId>ab-1</requestId></R>");
    assert_int_equal(read_files(f, "r/ReplaceRoute-200-*.http", &text), 1);
    assert_string_equal(buf_str(&text),
                        "POST / HTTP/1.1\n\n"
                        "Action=ReplaceRoute&Version=2016-11-15&"
                        "NetworkInterfaceId=eni-00000000000000001\n\n"
                        "HTTP/1.1 200\nx-amzn-RequestId: x2\n"
                        "Date: Sat, 01 Jan 2000 00:00:00 GMT\n\n"
                        "<R>\n <a>eni-00000000000000003</a>\n <b>eni-00000000000000001</b>\n"
                        " <requestId>x2</requestId>\n</R>\n");
}

static void
recording_equal_to_an_earlier_one_is_stored_once(void **state)
{
    struct fake *f = *state;
    TEXT(text);

    record_to(f, fake_path(f, "r"));
    call(f, "eni-0a1b2c3d", DONE);
    call(f, "eni-99999999", DONE);
    assert_int_equal(read_files(f, "r/*", &text), 1);
    call(f, "eni-99999999", "<R><return>false</return></R>");
    assert_int_equal(read_files(f, "r/*", &text), 2);
}

static void
recording_of_each_answered_attempt_has_no_credential(void **state)
{
    struct fake *f = *state;
    const struct sts_role role = {.role_arn = "arn:aws:iam::210987654321:role/SECRET",
                                  .session_name = "SECRET1",
                                  .external_id = "SECRET2",
                                  .web_identity_token = "SECRET.a.b"};
    OCF_CLEANUP(aws_credentials_done) struct aws_credentials got = {};
    struct err e = {};
    TEXT(text);

    record_to(f, fake_path(f, "r"));
    FAKE_SCRIPT(f, {.error = ERR_CONNECT}, {.status = 502, .answer = "<p>SECRET3"},
                {.status = 200,
                 .answer = "<R><AssumeRoleWithWebIdentityResult><Credentials>"
                           "<AccessKeyId>SECRET4</AccessKeyId><SessionToken>SECRET5</SessionToken>"
                           "<SecretAccessKey>SECRET6</SecretAccessKey>"
                           "<Expiration>2026-11-21T13:00:00Z</Expiration>"
                           "</Credentials></AssumeRoleWithWebIdentityResult></R>"});
    assert_int_equal(
        sts_assume_role(&f->session, nullptr, &role, &got, fake_deadline(f, ENOUGH_MS), &e), 0);
    assert_string_equal(buf_str(&got.secret_access_key), "SECRET6");
    assert_int_equal(read_files(f, "r/*", &text), 2);
    assert_non_null(strstr(buf_str(&text), "HTTP/1.1 502\n\n(not XML)\n"));
    assert_non_null(strstr(buf_str(&text), "<SecretAccessKey>x"));
    assert_null(strstr(buf_str(&text), "SECRET"));
    assert_null(strstr(buf_str(&text), "210987654321"));
}

static void
recording_leaves_out_a_large_body(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf answer = BUF_INIT(AWS_ANSWER_MAX);
    TEXT(text);

    for (buf_adds(&answer, "<R>"); answer.len < RECORDING_BODY_MAX;) {
        buf_adds(&answer, "<return>true</return>");
    }
    buf_adds(&answer, "</R>");
    record_to(f, fake_path(f, "r"));
    call(f, nullptr, buf_str(&answer));
    assert_int_equal(read_files(f, "r/*", &text), 1);
    assert_non_null(strstr(buf_str(&text), "GMT\n\n(too large)\n"));
}

static void
recording_is_off_with_an_empty_parameter(void **state)
{
    struct fake *f = *state;
    TEXT(log);

    record_to(f, "");
    call(f, nullptr, DONE);
    assert_int_equal(read_files(f, "log", &log), 1);
    assert_int_equal(log.len, 0);
}

static void
recording_ends_at_the_limit_of_files(void **state)
{
    struct fake *f = *state;
    const char *dir = fake_path(f, "r");
    TEXT(text);

    assert_int_equal(mkdir(dir, 0700), 0);
    for (int i = 1; i < RECORDING_FILES_MAX; i++) {
        char path[PATH_MAX];

        (void)snprintf(path, sizeof(path), "%s/%d", dir, i);
        assert_int_equal(close(open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600)), 0);
    }
    record_to(f, dir);
    call(f, nullptr, DONE);
    call(f, nullptr, "<Other/>");
    assert_int_equal(read_files(f, "r/*", &text), RECORDING_FILES_MAX);
    assert_int_equal(read_files(f, "log", &text), 1);
    assert_non_null(strstr(buf_str(&text), "the directory is full"));
}

static void
recording_refuses_a_relative_path(void **state)
{
    record_to(*state, "r");
    check_not_recorded(*state, "record_dir=\"r\": the path must begin with /");
}

static void
recording_refuses_a_directory_that_others_can_read(void **state)
{
    const char *dir = fake_path(*state, "r");

    assert_int_equal(mkdir(dir, 0700), 0);
    assert_int_equal(chmod(dir, 0750), 0);
    record_to(*state, dir);
    check_not_recorded(*state, "mode 0700");
}

static void
recording_refuses_a_link(void **state)
{
    const char *link = fake_path(*state, "link");

    assert_int_equal(mkdir(fake_path(*state, "r"), 0700), 0);
    assert_int_equal(symlink("r", link), 0);
    record_to(*state, link);
    check_not_recorded(*state, strerror(ENOTDIR));
}

static void
recording_needs_the_parent_directory(void **state)
{
    record_to(*state, fake_path(*state, "no/r"));
    check_not_recorded(*state, strerror(ENOENT));
}

/* This replaces the function of the C library, to simulate a disk that hangs. */
int
mkdir(const char *path, mode_t mode)
{
    while (strstr(path, "/hangs") != nullptr) {
        (void)pause();
    }
    return mkdirat(AT_FDCWD, path, mode);
}

static void
recording_gives_up_on_a_disk_that_hangs(void **state)
{
    int status = 0;

    record_to(*state, fake_path(*state, "hangs"));
    recorder.spent_ms = RECORDING_WAIT_MS - 50;
    check_not_recorded(*state, "check the disk");
    assert_true(wait(&status) > 0);
    assert_true(WIFSIGNALED(status));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(recording_has_request_and_answer_with_the_same_numbers),
        FAKE_TEST(recording_equal_to_an_earlier_one_is_stored_once),
        FAKE_TEST(recording_of_each_answered_attempt_has_no_credential),
        FAKE_TEST(recording_leaves_out_a_large_body),
        FAKE_TEST(recording_is_off_with_an_empty_parameter),
        FAKE_TEST(recording_ends_at_the_limit_of_files),
        FAKE_TEST(recording_refuses_a_relative_path),
        FAKE_TEST(recording_refuses_a_directory_that_others_can_read),
        FAKE_TEST(recording_refuses_a_link),
        FAKE_TEST(recording_needs_the_parent_directory),
        FAKE_TEST(recording_gives_up_on_a_disk_that_hangs),
    };

    return cmocka_run_group_tests_name("recording", tests, nullptr, nullptr);
}
