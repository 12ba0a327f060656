/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SECRETS_H
#define OCF_AWS_SECRETS_H

#include "cluster/cib.h"

/* Recognise secrets: by the words before them, and by their values in the configuration. */

#define SECRET_MASK "****"

/* The values that are known to be secret. A zeroed struct is an empty list. */
struct secrets {
    char **values;
    size_t n;
    bool spares_output; /* what the user's scripts have printed is masked only like other text */
};

/*! \brief Collect the secrets in the parameters of a CIB. Free them with secrets_done(). */
void secrets_collect(const struct cib *c, struct secrets *ret);

void secrets_done(struct secrets *s);

#define OCF_SECRETS OCF_CLEANUP(secrets_done)

/*! \brief Whether a name, such as "db_password", says that its value is a secret. */
bool secrets_is_name(const char *name);

/*! \brief Whether a parameter may have a secret somewhere in its value. */
bool secrets_may_be_in(const char *name, const char *value);

/*! \brief Append one line, with SECRET_MASK in place of each secret. */
void secrets_mask(const struct secrets *s, const char *line, struct buf *ret);

#endif
