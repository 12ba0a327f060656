/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_BLUEPRINT_H
#define OCF_AWS_BLUEPRINT_H

#include "cli/problem.h"
#include "cluster/cib.h"
#include "definition/list.h"

/* What a service needs in the cluster, each value with its reason for the parameter sheet. */

#define WHY(english, japanese) ((struct text){english, japanese})
#define AS_ABOVE               ((struct text){})

/* A parameter, a meta attribute, a property or a default. */
struct setting {
    const char *name;
    const char *value;
    struct text why;
    /* For properties and defaults, in a cluster that has a service already: */
    bool is_required; /* it replaces the value of the cluster */
    bool is_optional; /* it is not added */
    bool is_kept;     /* `value` is that of the cluster */
    bool is_left_out;
};

struct settings {
    struct setting *items;
    size_t n;
};

/* Texts that do not apply are nullptr. */
struct op {
    const char *name;
    const char *timeout;
    const char *interval;
    const char *role;
    const char *on_fail;
    const char *level;
    bool is_disabled;
    struct text why;
};

/* A condition on an attribute of a node. */
struct term {
    const char *attribute;
    const char *operation;
    const char *value;
};

/* A parameter that has another value on some nodes. */
struct variant {
    const char *id;
    struct term term;
    struct setting parameter;
};

/* The order of resources in a group, and in the cluster. */
enum rank {
    RANK_FENCE = -8,
    RANK_MARKER,
    RANK_FIRST,
    RANK_VOLUME,
    RANK_BELOW_ADDRESS,
    RANK_EARLY_ADDRESS,
    RANK_ROUTES,
    RANK_BOOTH,
    RANK_SERVICE,
    RANK_LATE_ADDRESS,
    RANK_ELASTIC_IP,
    RANK_NAME,
    RANK_PROBE,
    RANK_CHECK,
    RANK_HEALTH,
};

struct resource {
    const char *id;
    const char *agent; /* nullptr for a group */
    const char *group; /* nullptr or "" outside a group */
    enum rank rank;
    bool is_cloned; /* the clone is ID-clone */
    struct text why;
    struct settings parameters;
    struct settings meta;
    struct settings clone_meta;
    struct {
        struct op *items;
        size_t n;
    } ops;
    struct {
        const struct variant *items;
        size_t n;
    } variants;
};

struct resources {
    struct resource *const *items;
    size_t n;
};

struct constraint {
    const char *tag;
    const char *id;
    struct map attributes; /* as in the CIB */
    struct map rule;       /* the attributes of the rule of a location */
    struct {
        const struct term *items;
        size_t n;
    } terms;
    struct text why;
};

/* A file of settings for the steps on the nodes. */
struct file {
    const char *name;
    struct {
        const struct line {
            const char *text;
            struct text why;
        } *items;
        size_t n;
    } lines;
};

struct node_setting {
    const char *node;
    struct setting setting;
};

struct blueprint {
    struct settings properties;
    struct settings defaults;
    struct resources resources;
    struct {
        struct constraint *const *items;
        size_t n;
    } constraints;
    struct {
        const struct node_setting *items;
        size_t n;
    } node_settings;
    struct settings levels; /* of fencing: the name is the id, and the value the device */
    struct settings aws;
    struct {
        struct file *const *items;
        size_t n;
    } files;
};

/*! \brief Add a setting, or replace the one with its name. An empty value removes it. */
void settings_put(struct settings *all, struct setting setting);

struct setting *settings_find(struct settings all, const char *name);

struct resource *blueprint_add(struct blueprint *b, struct resource resource)
    __attribute__((returns_nonnull));

/*! \brief Return a primitive or group, or nullptr. */
struct resource *blueprint_find(const struct blueprint *b, const char *id);

/* These functions do nothing for nullptr, so a part can amend what only some services have. */

void set_parameter(struct resource *r, const char *name, const char *value, struct text why);
void set_meta(struct resource *r, const char *name, const char *value, struct text why);
void set_clone_meta(struct resource *r, const char *name, const char *value, struct text why);

/*! \brief Add an operation. Of one with the same key, only the given values change. */
void set_op(struct resource *r, struct op op);

/*! \brief Add operations with the timeouts that the agent recommends, as "start=60s stop=30s". */
void set_timeouts(struct resource *r, const char *timeouts);

/*! \brief Return the name of an operation, with "-ROLE" if it has one. */
const char *op_key(const char *name, const char *role);

/*! \brief Add a constraint. The arguments are names and values; those without a value are left out.
 */
#define CONSTRAIN(b, tag, id, why, ...)                                                            \
    blueprint_constrain((b), (tag), (id), (why), (const char *const[]){__VA_ARGS__},               \
                        ARRAY_LEN(((const char *const[]){__VA_ARGS__})))

struct constraint *blueprint_constrain(struct blueprint *b, const char *tag, const char *id,
                                       struct text why, const char *const *attributes, size_t n)
    __attribute__((returns_nonnull));

/*! \brief Add a location with a rule of one term. */
struct constraint *blueprint_locate(struct blueprint *b, const char *id, const char *resource,
                                    const char *score, struct term term, struct text why)
    __attribute__((returns_nonnull));

/*! \brief Keep a resource with another one, or with its promoted instance. */
struct constraint *blueprint_colocate(struct blueprint *b, const char *id, const char *resource,
                                      const char *with, bool is_promoted, struct text why)
    __attribute__((returns_nonnull));

/*! \brief Start a resource after an action of another one. */
struct constraint *blueprint_order(struct blueprint *b, const char *id, const char *first,
                                   const char *action, const char *then, struct text why)
    __attribute__((returns_nonnull));

/*! \brief Return the file with a name. It is added if necessary. */
struct file *blueprint_file(struct blueprint *b, const char *name) __attribute__((returns_nonnull));

#define LINE(file, why, ...) APPEND((file)->lines, ((struct line){pool_format(__VA_ARGS__), (why)}))

/*! \brief Return the text of a file, with the reasons as comments. */
const char *file_content(const struct file *f);

/*! \brief Return the groups that have members, and the resources outside groups, by rank. */
struct resources blueprint_tops(const struct blueprint *b);

/*! \brief Return the members of a group by rank; for a primitive, only that. */
struct resources blueprint_members(const struct blueprint *b, struct resource *top);

/*! \brief Return the id of a group or primitive, or of the clone around it. */
const char *resource_outer_id(const struct resource *r);

/*! \brief Make a CIB of the resources, constraints and levels. Free \p ret with cib_done(). */
void blueprint_cib(const struct blueprint *b, struct cib *ret);

/*! \brief Make a CIB that has only nodes, given as NAME=NUMBER. */
void blueprint_empty_cib(struct map nodes, struct cib *ret);

/*! \brief Append the parameter sheet of a service, in Markdown. */
void blueprint_sheet(const struct blueprint *b, const char *name, enum language language,
                     struct buf *ret);

#endif
