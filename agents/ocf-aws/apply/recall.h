/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RECALL_H
#define OCF_AWS_RECALL_H

#include "design/design.h"

/*
 * What the cluster has of a service: the record of its definition, corrected by the parameters of
 * its resources, which an operator may have changed by hand.
 */

struct scene {
    const struct terminal *t;
    const struct facts *facts;
    const struct cib *cib;
};

/*! \brief Design a service. \p old is its present design, or nullptr for a new one. */
struct design *recall_design(const struct scene *s, const struct definition *d, bool is_installed,
                             const struct design *old) __attribute__((returns_nonnull));

/*! \brief Read the record of a service. \p ret is nullptr if there is none. */
const char *recall_record(const struct scene *s, const char *name, struct definition **ret);

/*! \brief Like recall_record(), for a service that an `apply` has not brought into the cluster. */
const char *recall_begun(const struct scene *s, const char *name, struct definition **ret);

/*!
 * \brief Find the present design of a service
 *
 * \param[in]  assumed  its name, and the keys that count if it has no record
 * \param[out] ret      nullptr if the cluster does not have the service
 */
const char *recall_service(const struct scene *s, const struct definition *assumed,
                           const struct design **ret);

/*! \brief The same by its name alone. */
const char *recall_named(const struct scene *s, const char *name, const struct design **ret);

/*! \brief Return the services that the cluster may have, as NAME=PREFIX. */
struct map recall_candidates(const struct cib *c);

#endif
