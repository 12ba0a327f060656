/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SYSTEM_H
#define OCF_AWS_SYSTEM_H

#include "apply/change.h"
#include "definition/file.h"

/* The plan for some services: what must change in the cluster, on its nodes and at AWS. */

/* A script of agents/steps that a node has looked with. */
struct visit {
    const char *script;
    const char *node;
    struct list lines; /* the changes that it has named */
};

struct planned {
    const struct design *design; /* the wanted one; for a removal, the present one */
    const struct design *old;    /* nullptr if the cluster does not have the service */
    bool changes_aws;
    bool is_superseded; /* another service has its ids and its files on the nodes */
    bool is_changed;    /* in the cluster or in its keys */
    struct map secrets;
    struct {
        struct visit *items;
        size_t n;
    } visits;
};

struct system {
    struct terminal *t;
    struct facts facts;
    struct cib live;   /* without a cluster, an empty one */
    struct cib result; /* a copy with the changes */
    bool is_removal;
    struct {
        struct planned *items; /* each after those that it names */
        size_t n;
    } services;
    struct effects effects;
    typeof((struct effects){}.lines) actions; /* of Pacemaker */
    struct list interrupted;                  /* the names of services */
    struct list restarted;                    /* the resources that stop, and must start again */
    struct map moves;    /* the services that change their node, and that node */
    struct list running; /* the resources that must run afterwards */
};

/* --- system.c --- */

/*! \brief Read files. */
const char *system_read_files(const struct terminal *t, const char *const *paths,
                              struct definitions *ret);

/*! \brief Plan the services of files. `t`, `facts` and `live` must be set. */
const char *system_plan(struct system *s, struct definitions all);

/*! \brief Plan to remove a service. Its record stays, for the nodes. */
const char *system_plan_removal(struct system *s, const char *name);

/*! \brief Record the new services in a CIB, so that `remove` can undo their preparation. */
void system_record_begun(const struct system *s, const struct cib *c);

/*! \brief Delete the record of a service from `result`. */
void system_forget(const struct system *s, const char *name);

/*! \brief Whether `result` differs from `live`, if only in a record. */
bool system_writes(const struct system *s);

void system_done(struct system *s);

#define OCF_SYSTEM OCF_CLEANUP(system_done)

/* --- trial.c --- */

/*! \brief Find out what Pacemaker would stop and start, and refuse what would do harm. */
const char *trial_schedule(struct system *s);

/*! \brief Ask the agents whether their changed or restarted resources could start. Not while a
 * lease is held. */
const char *trial_validate(const struct system *s, const char *node);

/*! \brief Make all changes from one CIB to another at once. Other changes of the meantime stay. */
const char *trial_commit(const struct terminal *t, const struct cib *from, const struct cib *to);

/* --- view.c --- */

/*! \brief Print the plan, and add it to the outcome. */
void view_plan(const struct system *s, bool is_verbose);

/*! \brief Write aws.sh into a directory. \p stage is planned, applied or removed. */
const char *view_write_aws(const struct system *s, const char *directory, const char *stage);

/*! \brief Write the parameter sheets, and the configuration for pcs -f. */
const char *view_write_sheets(const struct system *s, const char *directory);

/*! \brief Write a file. An older one with other content gets a tilde. */
const char *view_write_file(const struct terminal *t, const char *directory, const char *name,
                            const char *text);

/*! \brief Whether AWS must change for any service, or with \p is_installed for one that the cluster
 * has. */
bool system_changes_aws(const struct system *s, bool is_installed);

#endif
