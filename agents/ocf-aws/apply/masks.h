/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MASKS_H
#define OCF_AWS_MASKS_H

#include "design/design.h"

/* A file is kept in git, so `export` masks what looks like a secret. The mask stands for what the
 * cluster has. */

/*! \brief Whether a parameter has something that `report` would mask. */
bool masks_are_due(const struct cib *c, const char *name, const char *value);

/*! \brief Mask the secrets in the commands and the URL of a service. */
void masks_apply(const struct cib *c, struct definition *d);

/*!
 * \brief Undo masks_apply()
 *
 * \param[in] old  what the cluster has of the service, or nullptr
 * \return A problem, or nullptr
 */
const char *masks_lift(const struct terminal *t, const struct cib *c, const struct design *old,
                       struct definition *d);

/*! \brief Return the problem of a mask for which the cluster has no value. */
const char *masks_refuse(const struct terminal *t, const char *what);

#endif
