/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the parser of a credentials file, and of a config file that follows a line of FUZZ_CUT. */
#include "tests/fuzz.h"

#include "aws/profile.h"

static const char *const profiles[] = {"default", "ha", "profile", "a b"};
static const char *const keys[] = {"aws_access_key_id", "aws_secret_access_key", "role_arn",
                                   "source_profile", "region"};

#define PATH_SIZE (sizeof(fuzz_cache()->dir) + 16)

static void
check_value(const char *value, bool exists, struct buf *trace)
{
    if (value != nullptr) {
        FUZZ_CHECK(exists && value[0] != '\0' && strpbrk(value, "\r\n") == nullptr);
        FUZZ_CHECK(strchr(" \t", value[0]) == nullptr &&
                   strchr(" \t", value[strlen(value) - 1]) == nullptr);
    }
    fuzz_say(trace, "%s\n", value == nullptr ? "" : value);
}

static const char *
write_file(const char *name, const char *text, size_t len, char path[PATH_SIZE])
{
    int fd = -1;

    (void)snprintf(path, PATH_SIZE, "%s/%s", fuzz_cache()->dir, name);
    fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    FUZZ_CHECK(fd >= 0 && write(fd, text, len) == (ssize_t)len && close(fd) == 0);
    return path;
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    static const char *const variables[] = {"AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE"};
    static const char *const names[] = {"credentials", "config"};
    OCF_CLEANUP(profile_files_done) struct profile_files f = {};
    OCF_BUF struct buf got = BUF_INIT_SECRET(PROFILE_FILE_MAX);
    char path[PATH_SIZE];
    struct err e = {};
    int rc = profile_read_file(write_file("whole", text, len, path), &got, &e);

    /* A file is read as it is, unless it has a NUL or the byte-order mark of UTF-16. */
    if (rc < 0) {
        FUZZ_CHECK(memchr(text, '\0', len) != nullptr || (unsigned char)text[0] >= 0xfe);
        fuzz_error(trace, rc, &e);
        return;
    }
    FUZZ_CHECK(got.len == len && (len == 0 || memcmp(got.data, text, len) == 0));
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const char *piece = "";
        size_t piece_len = 0;

        (void)fuzz_next_piece(&text, &len, &piece, &piece_len);
        fake_env(variables[i], write_file(names[i], piece, piece_len, path));
    }
    rc = profile_files_read(nullptr, &f, &e);
    if (rc < 0) {
        fuzz_error(trace, rc, &e);
        return;
    }
    for (size_t p = 0; p < ARRAY_LEN(profiles); p++) {
        bool exists = profile_exists(&f, profiles[p]);

        fuzz_say(trace, "%s %d\n", profiles[p], exists);
        for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
            check_value(profile_value(&f, profiles[p], keys[k]), exists, trace);
        }
        check_value(profile_endpoint_url(&f, profiles[p], "ec2"), exists, trace);
    }
}
