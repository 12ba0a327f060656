/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Print values of a credentials or config file, so that cts/tests/unit/test_shared_files.py can
 * compare them with botocore.
 *
 * The arguments are the file, a profile and keys. The output is "no profile", or a line "KEY=VALUE"
 * for each key that has a value. The key "@SERVICE" is the endpoint URL of a service. A syntax
 * error is printed on stderr.
 */
#include "aws/profile.h"

#include <stdio.h>

int
main(int argc, char **argv)
{
    OCF_CLEANUP(profile_files_done) struct profile_files f = {};
    struct err e;

    if (argc < 3) {
        (void)fprintf(stderr, "usage: %s FILE PROFILE [KEY...]\n", argv[0]);
        return 2;
    }
    if (profile_files_read(argv[1], &f, &e) < 0) {
        (void)fprintf(stderr, "%s\n", e.text);
        return 1;
    }
    if (f.damage.code < 0) {
        (void)fprintf(stderr, "%s\n", f.damage.text);
    }
    if (!profile_exists(&f, argv[2])) {
        printf("no profile\n");
    }
    for (int i = 3; i < argc; i++) {
        const char *value = argv[i][0] == '@' ? profile_endpoint_url(&f, argv[2], argv[i] + 1)
                                              : profile_value(&f, argv[2], argv[i]);

        if (value != nullptr) {
            printf("%s=%s\n", argv[i], value);
        }
    }
    return 0;
}
