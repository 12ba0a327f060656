/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CHECKER_H
#define OCF_AWS_CHECKER_H

#include "base/pool.h"
#include "cluster/cib.h"

/* check-parts, which the build runs. It is not installed. `setup` relies on what it checks. */

struct checker {
    const char *directory;
    const struct xml_node *root; /* has each <part>, with its file in the attribute `path` */
    const char *recommended;     /* the names of the recommended values */
    const char *documentation;   /* the text of README.md */
    bool has_failed;
};

void checker_report_line(struct checker *c, const char *path, size_t line, const char *message);

/*! \brief Print a fault, with the line of the start tag of \p n that has the text \p near. */
void checker_report(struct checker *c, const struct xml_node *n, const char *near,
                    const char *message);

#define REPORT(c, n, near, ...) checker_report((c), (n), (near), pool_format(__VA_ARGS__))

/*! \brief Return the <part> that is or has an element. */
const struct xml_node *checker_part_of(const struct xml_node *n);

/*! \brief Check the names of elements and attributes, and the kinds and files that they name. */
void checker_check_elements(struct checker *c);

/*! \brief Check that each variable is defined, is read, and does not depend on itself. */
void checker_check_variables(struct checker *c);

#endif
