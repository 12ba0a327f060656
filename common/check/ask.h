/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ASK_H
#define OCF_AWS_ASK_H

#include "base/address.h"
#include "base/deadline.h"
#include "check/entrance.h"

/*
 * Ask a service one question that needs no account and changes nothing. The kernel accepts
 * connections for a server that hangs, so each question has an answer that only the server can
 * give.
 */

enum ask_result {
    ASK_NOT_SENT,   /* this node could not ask, or was told to end */
    ASK_SILENT,     /* no connection: packets are dropped, or a firewall rejects them */
    ASK_REFUSED,    /* the host has reset the connection: nothing listens */
    ASK_NO_REPLY,   /* connected, and then nothing */
    ASK_UNEXPECTED, /* connected, and then closed or answered in another protocol */
    ASK_FAILING,    /* the server says that it cannot serve */
    ASK_ANSWERED,
};

struct question {
    enum protocol protocol;
    struct addr address;
    uint16_t port;
    const char *url;   /* for HTTP; nullptr asks for "/". Its query is not sent. */
    bool avoids_login; /* for PostgreSQL: ask only what comes before a login */
};

struct answer {
    enum ask_result result;
    char code[32];      /* of ASK_FAILING, such as "HTTP 503" */
    bool rejects_login; /* PostgreSQL has logged the question, so the next one should avoid that */
};

/*! \brief Ask once. \p d must use clock_system. */
struct answer ask_service(const struct question *q, struct deadline d);

/*! \brief Whether a question asks for less than \p url, which may be nullptr. */
bool ask_omits_query(const char *url);

/*! \brief Only connect. The result of a connection is ASK_NO_REPLY. */
enum ask_result ask_port(const struct addr *address, uint16_t port, struct deadline d);

/*! \brief Return the word for a result in a node's report. */
const char *ask_result_name(enum ask_result result);

/*! \brief Return the result for such a word; ASK_NOT_SENT for an unknown one. */
enum ask_result ask_result_of(const char *name);

#define PLACE_MAX (ENTRANCE_HOST_MAX + sizeof("[]:65535"))

/*! \brief Write "HOST:PORT", with brackets around an IPv6 address. Returns \p ret. */
const char *ask_place(const char *host, uint16_t port, char ret[PLACE_MAX]);

/* The same with a buffer that lasts until the end of the block. */
#define PLACE(host, port) ask_place((host), (port), (char[PLACE_MAX]){""})

#endif
