/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DEFINITION_H
#define OCF_AWS_DEFINITION_H

#include "definition/keys.h"

/* What a file, a command line or the record in the cluster says about one service. */

/* What the key `resources` can set. */
enum aspect { ASPECT_PARAMETERS, ASPECT_META, ASPECT_TIMEOUTS, ASPECT_INTERVALS, N_ASPECTS };

extern const char *const aspect_names[N_ASPECTS];

struct tuning {
    const char *resource;
    enum aspect aspect;
    const char *name;  /* of the parameter or attribute; or of the operation, with "-ROLE" */
    const char *value; /* "" leaves a parameter or attribute out */
    size_t line;
};

struct definition {
    const char *name;
    const char *given[N_KEYS]; /* checked, as for values_set(); nullptr if the key is left out */
    struct {
        const struct tuning *items;
        size_t n;
    } tunings;
    /* Where it is written, for messages. `path` is nullptr if it is not from a file. */
    const char *path;
    size_t line;
    size_t lines[N_KEYS];
    bool is_inherited[N_KEYS]; /* from the section `cluster` */
};

/*! \brief Check the text of a value, and set it. A flag that is false is left out. */
const char *definition_set(const struct terminal *t, struct definition *d, enum key_id id,
                           const char *text);

/*! \brief Check a tuning, and add it. It replaces one for the same setting. */
const char *definition_tune(const struct terminal *t, struct definition *d, struct tuning tuning);

/*! \brief Return the tuning of a setting, or nullptr. */
const struct tuning *definition_tuning(const struct definition *d, const char *resource,
                                       enum aspect aspect, const char *name);

/*! \brief Whether a meta attribute says what is being done with a resource, and not what it is. */
bool definition_is_operational(const char *meta);

/*! \brief Return the value of a key, or "". */
const char *definition_get(const struct definition *d, enum key_id id);

/*! \brief Return the services that `after`, `needs` and `with` name. */
struct list definition_neighbours(const struct definition *d);

struct values definition_values(const struct definition *d);

/*! \brief Put the file, the line and the service before a problem. N_KEYS stands for no key. */
const char *definition_blame(const struct definition *d, enum key_id id, const char *problem);

/*! \brief Return the message for a value that is not allowed. */
const char *definition_refuse_value(const struct terminal *t, const char *key, const char *value,
                                    const char *allowed);

#endif
