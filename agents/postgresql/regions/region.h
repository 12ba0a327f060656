/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGION_H
#define OCF_AWS_POSTGRESQL_REGION_H

#include "actions/site.h"
#include "cluster/cib.h"
#include "state/world.h"

/* A real node in one of two regions, as the effects of actions/site.h see it. */
struct region {
    struct site site;
    struct node *db; /* the resource of the database, whose effects these build on */
    struct world *world;
    const struct server *server;
    const char *watcher;  /* the resource that runs site_watch() */
    struct cib cib;       /* as the last read of the ticket has found it */
    struct ticket ticket; /* likewise */
    int lock_fd;          /* see region_hold() */
};

static inline struct region *
region_of(const struct site *s)
{
    return s->world;
}

/*! \brief Return the index of a peer in world.addresses. The other region follows the members. */
static inline size_t
member_of(const struct site *s, size_t peer)
{
    return peer < PEER_REMOTE ? peer ^ region_of(s)->db->self : peer;
}

static inline const char *
address_of(const struct site *s, size_t peer)
{
    return region_of(s)->world->addresses[member_of(s, peer)];
}

/*! \brief Return the peer that has an address, or NO_PEER. */
static inline size_t
peer_at(const struct site *s, const char *address)
{
    for (size_t i = 0; i < s->n; i++) {
        if (strcmp(address_of(s, i), address) == 0) {
            return i;
        }
    }
    return NO_PEER;
}

/* Running clusters know the names of the files in this directory, so none of them may change. */
#define STATE_FILE(w, name) PATH("%s/%s", (w)->replica.state_directory, (name))

/* This file exists while the watcher is started. */
#define STARTED_FILE(watcher) PATH("/run/ocf-aws-%s.started", (watcher))

#endif
