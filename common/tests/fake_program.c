/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Replace the host's programs by shell scripts for a test, and record their arguments. */
#include "tests/fake_program.h"

#include "tests/harness.h"

#include <ftw.h>
#include <stdlib.h>
#include <sys/stat.h>

constexpr int PATH_SIZE = 4096;

static char directory[] = "/tmp/fake-program-XXXXXX";
static char host_path[PATH_SIZE];

int
fake_program_setup(void **)
{
    char path[PATH_SIZE + sizeof(directory)];

    (void)snprintf(host_path, sizeof(host_path), "%s", getenv("PATH"));
    if (mkdtemp(directory) == nullptr) {
        return -1;
    }
    (void)snprintf(path, sizeof(path), "%s:%s", directory, host_path);
    return setenv("PATH", path, 1);
}

static int
remove_one(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

int
fake_program_teardown(void **)
{
    (void)setenv("PATH", host_path, 1);
    return nftw(directory, remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

void
fake_program(const char *name, const char *script)
{
    char file[128];
    FILE *out = nullptr;

    (void)snprintf(file, sizeof(file), "%s/%s", directory, name);
    out = fopen(file, "we");
    assert_non_null(out);
    assert_true(fprintf(out, "#!/bin/sh\nprintf '%%s\\n' \"$@\" >>\"${0%%/*}/arguments\"\n%s\n",
                        script) > 0);
    assert_int_equal(fclose(out), 0);
    assert_int_equal(chmod(file, 0755), 0);
}

const char *
fake_program_arguments(void)
{
    static char text[4096];
    char file[128];
    FILE *in = nullptr;
    size_t n = 0;

    (void)snprintf(file, sizeof(file), "%s/arguments", directory);
    in = fopen(file, "re");
    if (in != nullptr) {
        n = fread(text, 1, sizeof(text) - 1, in);
        (void)fclose(in);
        (void)unlink(file);
    }
    text[n] = '\0';
    return text;
}
