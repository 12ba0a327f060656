/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CONVERSIONS_H
#define OCF_AWS_CONVERSIONS_H

#include "operate/operation.h"
#include "verdict/outdated.h"

/* Brings one kind of outdated.h into its present form. It has either `edit` or `apply`. */
struct conversion {
    const char *description[2]; /* by language */
    /* Add the change of the CIB to a patch. The resource is then probed again, and keeps running.
     */
    enum status (*edit)(struct operation *op, const struct outdated *x, struct xml_document *patch);
    /* Change the files of this node. */
    enum status (*apply)(struct operation *op, const struct outdated *x);
    bool is_early;             /* the CIB is changed only after `apply` has run on all nodes */
    bool needs_database_agent; /* all nodes must have the package ocf-aws-postgresql */
    bool ends_maintenance;     /* the operator has set that mode for this conversion */
};

extern const struct conversion conversions[N_OUTDATED];

#endif
