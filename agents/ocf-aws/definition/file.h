/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FILE_H
#define OCF_AWS_FILE_H

#include "definition/definition.h"

/* The file that describes a system. docs/reference/file.md has its format. */

constexpr int FILE_SERVICES_MAX = 100;

struct definitions {
    struct definition *items; /* each has what it inherits from the section `cluster` */
    size_t n;
};

/*! \brief Read and check a file, and append its services. */
const char *file_read(const struct terminal *t, const char *path, struct definitions *all);

/*! \brief Return the text of a file. What all services share may go to the section `cluster`. */
const char *file_text(struct definitions all);

/*! \brief Return the service with a name, or nullptr. */
struct definition *definitions_find(struct definitions all, const char *name);

/*! \brief Check the name of a service. */
const char *definition_check_name(const struct terminal *t, const char *name);

#endif
