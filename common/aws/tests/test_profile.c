/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/profile.h"

#include <sys/stat.h>

#define FILES OCF_CLEANUP(profile_files_done) struct profile_files

static struct profile_files
read_text(struct fake *f, const char *text)
{
    struct profile_files files = {};
    struct err e = {};

    if (profile_files_read(fake_file(f, "credentials", text), &files, &e) < 0) {
        fail_msg("%s", e.text);
    }
    return files;
}

static void
assert_value(struct fake *f, const char *text, const char *profile, const char *key,
             const char *value)
{
    FILES files = read_text(f, text);
    const char *found = profile_value(&files, profile, key);

    assert_string_equal(found == nullptr ? "(none)" : found, value == nullptr ? "(none)" : value);
}

static void
profile_value_table_of_files(void **state)
{
    static const struct {
        const char *name;
        const char *text;
        const char *profile;
        const char *key;
        const char *value; /* nullptr: none */
    } cases[] = {
        {"plain", "[a]\nk=v\n", "a", "k", "v"},
        {"spaces around", "[ a ]\nk  =  v w  \n", "a", "k", "v w"},
        {"tabs around", "[a]\nk\t=\tv\t\n", "a", "k", "v"},
        {"no newline at the end", "[a]\nk=v", "a", "k", "v"},
        {"CRLF", "[a]\r\nk=v\r\nl=w\r\n", "a", "l", "w"},
        {"value with an equals sign", "[a]\nk=v==\n", "a", "k", "v=="},
        {"value with a hash", "[a]\nk=v#w\n", "a", "k", "v#w"},
        {"comments", "# k=1\n; k=2\n[a]\n#k=3\n;k=4\nk=v\n", "a", "k", "v"},
        {"comment behind a head", "[a] # mine\nk=v\n", "a", "k", "v"},
        {"head in a comment", "[a]\n# [b]\nk=v\n", "a", "k", "v"},
        {"profile word", "[profile a]\nk=v\n", "a", "k", "v"},
        {"profile word, more spaces", "[profile   a ]\nk=v\n", "a", "k", "v"},
        {"profile word, tab", "[profile\ta]\nk=v\n", "a", "k", "v"},
        {"profile called profile", "[profile]\nk=v\n", "profile", "k", "v"},
        {"profile word glued on", "[profilea]\nk=v\n", "a", "k", nullptr},
        {"other section", "[b]\nk=v\n[a]\nl=w\n", "a", "k", nullptr},
        {"longer name", "[ab]\nk=v\n", "a", "k", nullptr},
        {"sso-session is no profile", "[sso-session a]\nk=v\n", "a", "k", nullptr},
        {"key before any section", "k=v\n[a]\n", "a", "k", nullptr},
        {"key of another case", "[a]\nAWS_K=v\n", "a", "aws_k", "v"},
        {"profile of another case", "[A]\nk=v\n", "a", "k", nullptr},
        {"longer key", "[a]\nkk=v\n", "a", "k", nullptr},
        {"key without value", "[a]\nk=\nl=w\n", "a", "k", nullptr},
        {"key without equals sign", "[a]\nk\nl=w\n", "a", "k", nullptr},
        {"line of an equals sign", "[a]\n=\n=v\nk=w\n", "a", "k", "w"},
        {"nested section is skipped", "[a]\ns3 =\n  k = nested\nk=v\n", "a", "k", "v"},
        {"nested section in an indented profile", "[a]\n s3=\n  k=nested\n k=v\n", "a", "k", "v"},
        {"value on two lines", "[a]\nk=v\n  w\nl=1\n", "a", "k", "v"},
        {"nested section only", "[a]\ns3 =\n\tk = nested\n", "a", "k", nullptr},
        {"section in two parts", "[a]\nl=w\n[b]\nk=no\n[a]\nk=v\n", "a", "k", "v"},
        {"last of two keys", "[a]\nk=v\nK=w\n", "a", "k", "w"},
        {"last of two profiles", "[a]\nk=v\nl=1\n[b]\nk=no\n[a]\nk=w\n", "a", "k", "w"},
        {"last of two is empty", "[a]\nk=v\nk=\n", "a", "k", nullptr},
        {"[profile a] before [a]", "[profile a]\nk=v\n[a]\nk=w\n", "a", "k", "v"},
        {"[profile a] after [a]", "[a]\nk=w\n[profile a]\nk=v\n", "a", "k", "v"},
        {"colon", "[a]\nk: v\n", "a", "k", "v"},
        {"colon in a value", "[a]\nk=arn:v\n", "a", "k", "arn:v"},
        {"equals sign behind a colon", "[a]\nk: v=\n", "a", "k", "v="},
        {"comment behind a value", "[a]\nk = v # of mine = w\n", "a", "k", "v"},
        {"comment behind a tab", "[a]\nk=v\t; w\n", "a", "k", "v"},
        {"comment in place of a value", "[a]\nk= # v\n", "a", "k", nullptr},
        {"indented keys", "[a]\n  j = u\n  k = v\n", "a", "k", "v"},
        {"key indented below another", "[a]\nj=u\n  k = v\n", "a", "k", "v"},
        {"indented comment", "[a]\n  # k=1\n  k=v\n", "a", "k", "v"},
        {"quoted name", "[profile \"my cluster\"]\nk=v\n", "my cluster", "k", "v"},
        {"name in single quotes", "[profile 'a']\nk=v\n", "a", "k", "v"},
        {"name with a blank", "[my cluster]\nk=v\n", "my cluster", "k", "v"},
        {"byte-order mark", "\xef\xbb\xbf[a]\nk=v\n", "a", "k", "v"},
        {"byte-order mark and CRLF", "\xef\xbb\xbf[a]\r\nk=v\r\n", "a", "k", "v"},
        {"blanks beyond ASCII", "[a]\n\u3000k\u00a0=\u3000v\u00a0\u3000\n", "a", "k", "v"},
        {"services is no profile", "[services a]\nk=v\n", "a", "k", nullptr},
        {"head never closed", "[a\nk=v\n", "a", "k", nullptr},
        {"lone bracket", "[\nk=v\n[a]\nk=w\n", "a", "k", "w"},
        {"empty head", "[]\nk=v\n", "", "k", "v"},
        {"empty file", "", "a", "k", nullptr},
        {"blank lines", "\n\r\n \n[a]\n\n \nk=v\n", "a", "k", "v"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("  %s\n", cases[i].name);
        f->n_paths = 0;
        assert_value(f, cases[i].text, cases[i].profile, cases[i].key, cases[i].value);
        free(f->paths[0]);
        f->n_paths = 0;
    }
}

/* Of what is wrong the place is told, and nothing of the text: it may be a key. */
static void
profile_damage_is_told_by_file_and_line(void **state)
{
    static const struct {
        const char *text;
        const char *told; /* nullptr: nothing is wrong */
    } cases[] = {
        {"# mine\n\n[a\nk=v\n", " line 3 has a section without \"]\""},
        {"[a]\r\nk=v\r\naws_secret_access_key hidden\r\n[b\r\n", " line 3 has no \"=\""},
        {"[a]\n  hidden\n", " line 2 has no \"=\""},
        {"\xef\xbb\xbfk=hidden\n[a]\n", " line 1 has a setting before the first [section]"},
        {"[a]\ns3 =\n  addressing_style\nk=v\n  more\n[b]\n", nullptr},
        {"", nullptr},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        FILES files = read_text(f, cases[i].text);
        char expected[256] = "";

        if (cases[i].told != nullptr) {
            (void)snprintf(expected, sizeof(expected), "%s%s", f->paths[f->n_paths - 1],
                           cases[i].told);
        }
        assert_string_equal(files.damage.text, expected);
        assert_int_equal(files.damage.code, cases[i].told == nullptr ? 0 : -ERR_PROFILE);
    }
}

static void
profile_exists_by_head_alone(void **state)
{
    FILES files = read_text(*state, "[a]\n[profile b]\nk=v\n");

    assert_true(profile_exists(&files, "a"));
    assert_true(profile_exists(&files, "b"));
    assert_false(profile_exists(&files, "k"));
    assert_false(profile_exists(&files, "profile b "));
}

static void
profile_value_credentials_file_wins_over_config(void **state)
{
    struct fake *f = *state;
    FILES files = {};

    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "c", "[a]\nk=credentials\nempty=\n"));
    fake_env("AWS_CONFIG_FILE", fake_file(f, "d", "[profile a]\nk=config\nl=config\nempty=full\n"));
    assert_int_equal(profile_files_read(nullptr, &files, nullptr), 0);
    assert_string_equal(profile_value(&files, "a", "k"), "credentials");
    assert_string_equal(profile_value(&files, "a", "l"), "config");
    assert_string_equal(profile_value(&files, "a", "empty"), "full");
    assert_true(files.credentials.text.secret);
    assert_true(files.config.text.secret);
}

static void
profile_files_read_standard_places_under_home(void **state)
{
    struct fake *f = *state;
    FILES files = {};

    assert_int_equal(mkdir(fake_path(f, ".aws"), 0700), 0);
    (void)fake_file(f, ".aws/credentials", "[a]\n");
    (void)fake_file(f, ".aws/config", "[profile b]\n");
    assert_int_equal(profile_files_read(nullptr, &files, nullptr), 0);
    assert_true(profile_exists(&files, "a"));
    assert_true(profile_exists(&files, "b"));
}

static void
profile_files_read_missing_standard_files_are_empty(void **)
{
    FILES files = {};

    fake_env("AWS_CONFIG_FILE", "");
    assert_int_equal(profile_files_read(nullptr, &files, nullptr), 0);
    assert_int_equal(files.credentials.text.len + files.config.text.len, 0);
    assert_false(profile_exists(&files, "default"));
}

static void
profile_files_read_named_file_missing_refused(void **state)
{
    struct fake *f = *state;
    FILES files = {};
    struct err e = {};
    const char *path = fake_path(f, "nothing");

    assert_int_equal(profile_files_read(path, &files, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, path));
    assert_non_null(strstr(e.text, strerror(ENOENT)));
    fake_env("AWS_CONFIG_FILE", path);
    assert_int_equal(profile_files_read(nullptr, &files, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, path));
}

static void
profile_read_file_not_regular_refused_without_waiting(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf b = BUF_INIT(64);
    const char *fifo = fake_path(f, "fifo");
    struct err e = {};

    assert_int_equal(mkfifo(fifo, 0600), 0);
    assert_int_equal(profile_read_file(fifo, &b, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, "not a regular file"));
    assert_int_equal(profile_read_file(f->dir, &b, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, f->dir));
    assert_int_equal(b.len, 0);
}

/* Who writes it decides whose credentials the cluster uses. */
static void
profile_read_file_writable_by_anybody_refused(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf b = BUF_INIT(64);
    const char *path = fake_file(f, "open", "12345");
    struct err e = {};

    assert_int_equal(chmod(path, 0602), 0);
    assert_int_equal(profile_read_file(path, &b, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, path));
    assert_non_null(strstr(e.advice, "chmod 600"));
    assert_int_equal(b.len, 0);
    assert_int_equal(chmod(path, 0644), 0);
    assert_int_equal(profile_read_file(path, &b, &e), 0);
}

static void
profile_read_file_oversized_refused(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf fits = BUF_INIT(5);
    OCF_BUF struct buf small = BUF_INIT(4);
    const char *path = fake_file(f, "five", "12345");
    struct err e = {};

    assert_int_equal(profile_read_file(path, &fits, &e), 0);
    assert_string_equal(buf_str(&fits), "12345");
    assert_int_equal(profile_read_file(path, &small, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, path));
    assert_non_null(strstr(e.text, "too large"));
}

static void
profile_read_file_with_a_nul_refused(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf b = BUF_INIT(64);
    const char *path = fake_file(f, "token", "");
    OCF_CLOSE int fd = open(path, O_WRONLY | O_CLOEXEC);
    struct err e = {};

    assert_int_equal(write(fd, "to\0ken", 6), 6);
    assert_int_equal(profile_read_file(path, &b, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, path));
    assert_non_null(strstr(e.text, "NUL"));
}

static void
assert_too_large(struct fake *f, const char *piece, size_t times)
{
    OCF_BUF struct buf text = BUF_INIT(2 * PROFILE_FILE_MAX);
    FILES files = {};
    struct err e = {};

    for (size_t i = 0; i < times; i++) {
        buf_adds(&text, piece);
    }
    assert_int_equal(profile_files_read(fake_file(f, "big", text.data), &files, &e), -ERR_PROFILE);
    assert_non_null(strstr(e.text, "too large"));
}

static void
profile_files_read_too_many_bytes_refused(void **state)
{
    assert_too_large(*state, "#", PROFILE_FILE_MAX + 1);
}

/* The allocators of valgrind and ASan move a block even if it grows by one byte. */
static bool
realloc_always_copies(void)
{
    void *block = must_have(malloc(1));
    volatile uintptr_t before = (uintptr_t)block;
    OCF_FREE void *grown = must_have(realloc(block, 2));

    return (uintptr_t)grown != before;
}

static void
profile_files_read_too_many_settings_refused(void **state)
{
    if (realloc_always_copies()) {
        skip_because("realloc() would copy the whole list for each setting, as under valgrind");
    }
    assert_too_large(*state, "[a]\n", PROFILE_SETTINGS_MAX + 1);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(profile_value_table_of_files),
        FAKE_TEST(profile_damage_is_told_by_file_and_line),
        FAKE_TEST(profile_exists_by_head_alone),
        FAKE_TEST(profile_value_credentials_file_wins_over_config),
        FAKE_TEST(profile_files_read_standard_places_under_home),
        FAKE_TEST(profile_files_read_missing_standard_files_are_empty),
        FAKE_TEST(profile_files_read_named_file_missing_refused),
        FAKE_TEST(profile_read_file_not_regular_refused_without_waiting),
        FAKE_TEST(profile_read_file_writable_by_anybody_refused),
        FAKE_TEST(profile_read_file_oversized_refused),
        FAKE_TEST(profile_read_file_with_a_nul_refused),
        FAKE_TEST(profile_files_read_too_many_bytes_refused),
        FAKE_TEST(profile_files_read_too_many_settings_refused),
    };

    return cmocka_run_group_tests_name("profile", tests, nullptr, nullptr);
}
