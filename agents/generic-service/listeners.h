/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENERS_H
#define OCF_AWS_LISTENERS_H

#include "local_server.h"

/* The listening sockets that a check can reach. */
struct listeners {
    uint16_t port;
    uint64_t *inodes;
    size_t n;
};

/*! \brief Find the sockets of a server. Returns 0 or -ERR_SYSTEM. The caller frees `inodes`. */
int listeners_find(const struct local_server *s, struct listeners *ret,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Whether a process is seen to have one of the sockets open. */
bool listeners_are_held_by(const struct listeners *l, uint64_t pid);

#endif
