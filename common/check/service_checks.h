/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SERVICE_CHECKS_H
#define OCF_AWS_SERVICE_CHECKS_H

#include "base/address.h"
#include "check/entrance.h"
#include "check/node_memory.h"
#include "check/report.h"

/*
 * The checks of a node that are about a service itself. Most results are facts, which
 * evidence.c and standby_needs.c judge together with those of the other nodes.
 */

struct service_check {
    const struct cib *cib; /* with the status section */
    const char *node;      /* this node */
    const struct service *service;
    const char *active; /* the node that runs all members, or "" */
    struct entrance entrance;
    struct node_memory *memory;
    const struct report_part *before; /* the previous result of the same check */
    struct deadline deadline;
};

/* Names in the node's memory that begin so are about paths, and are forgotten with PROTOCOL_NONE.
 */
#define MEMORY_PATH "path "

/*!
 * \brief Ask the service, and list these facts
 *
 *   answer     name: HOST:PORT; value: ask_result_name(); "connected" and "answered": whether this
 *              node has ever got so far; "via": "node" for the active node's own address
 *   listeners  name: a port; value: the addresses on which programs of this node listen
 *   ran        value: when the service last ran here, or ""; "watched": since when that is known
 *
 * The first two have the value "active", and are valid only while that is the active node.
 */
void answer_check(const struct service_check *x, struct findings *ret);

/*! \brief Whether a fact "answer" shows a fault, and not only a path that has never worked. */
bool answer_is_fault(const struct finding *fact);

/*! \brief Try the clients' port on the other nodes, where that cannot reach another program. */
void standby_ports_check(const struct service_check *x, struct findings *ret);

/*!
 * \brief Look at the programs, files and file systems that a start needs
 *
 * The fact "files" has the word STATE=PATH for each path; see enum file_state.
 */
void service_files_check(const struct service_check *x, struct findings *ret);

/* What a node has found at a path. A state in upper case is of a path that a start surely needs. */
enum file_state : char {
    FILE_USABLE = 'u',   /* a program, a configuration, or a directory that the start writes to */
    FILE_WRITABLE = 'w', /* it exists, but the service may have made it */
    FILE_OTHER = 'o',    /* the same, and its user cannot write to it */
    FILE_MOVES = 'm',    /* it is on a file system that only the active node mounts */
    FILE_MISSING = 'a',
    FILE_NO_MODE = 'x', /* nobody may execute it */
    FILE_DENIED = 'd',  /* the user of the service may not use it */
    FILE_NO_INTERPRETER = 'i',
    FILE_BAD_SYNTAX = 's', /* of a shell script */
};

/*! \brief Whether self_test_run() can test a primitive. */
bool self_test_exists(const struct cib *c, const struct xml_node *resource);

/*! \brief Let a primitive's agent or its program test the configuration, without a start. */
void self_test_run(const struct service_check *x, const struct xml_node *resource,
                   struct findings *ret);

/*!
 * \brief List these facts about the configuration that `nginx -T` has printed
 *
 *   listens  name: the clients' port; value: "1" if they could connect to it
 *   uses     name: a file of the configuration, or a document root that exists
 */
void nginx_list_facts(const struct service_check *x, const char *resource,
                      const char *configuration, struct findings *ret);

/*! \brief Return the directory of the file system with \p path if it moves with \p s, or nullptr.
 */
const char *service_moving_directory(const struct cib *c, const struct service *s,
                                     const char *path);

/*! \brief Find the Corosync address of a node. Returns false if it is unknown. */
bool service_node_address(const char *node, struct deadline d, struct addr *ret) OCF_MUST_CHECK;

bool service_is_loopback(const char *address);

/*! \brief Forget that a service has run on this node without being open to its clients. */
void answer_forget_failure(struct node_memory *m, const struct service *s);

#endif
