/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HTTP_ADDRESSES_H
#define OCF_AWS_HTTP_ADDRESSES_H

#include "base/macros.h"

#include <curl/curl.h>
#include <sys/socket.h>

/*
 * A host or proxy can have several IP addresses. libcurl spends half of its timeout on the first
 * address, so one dead address would delay every connection. This module gives each address only
 * one second to answer. Dead addresses are remembered, and are skipped as long as another address
 * works.
 */

constexpr int ADDRESSES_CONNECTING_MAX = 64;
constexpr int ADDRESSES_SILENT_MAX = 16;

/* A socket that is still connecting. */
struct connecting {
    int fd;
    uint64_t until_ms; /* when to give up */
    const struct address_use *use;
    struct sockaddr_storage address;
};

/* The state that all exchanges of a transport share. Initialize it with zeros. */
struct addresses {
    struct connecting connecting[ADDRESSES_CONNECTING_MAX];
    size_t n_connecting;
    unsigned calls; /* how many more times to call libcurl without pausing */
    /* Ring buffer of the addresses that did not answer. */
    struct sockaddr_storage silent[ADDRESSES_SILENT_MAX];
    size_t n_silent;    /* number of addresses that were added to `silent` */
    unsigned doublings; /* number of times that the connect timeout has been doubled */
};

/* The addresses that one exchange has used. */
struct address_use {
    struct addresses *all;
    uint64_t end_ms;              /* when the exchange times out */
    struct sockaddr_storage last; /* the last address tried; zeroed if none */
    unsigned doublings;           /* value of all->doublings when `last` was tried */
    bool skipped;                 /* at least one address was skipped */
};

/*! \brief The function for CURLOPT_OPENSOCKETFUNCTION; \p arg is a struct address_use. */
curl_socket_t addresses_open(void *arg, curlsocktype purpose, struct curl_sockaddr *address);

/*!
 * \brief Abort connection attempts that have timed out; libcurl then tries the next address
 *
 * Call this after each curl_multi_perform().
 *
 * \return milliseconds until the next call is needed, at most \p max_ms
 */
int addresses_check(struct addresses *all, int max_ms);

/*!
 * \brief Update the list of addresses that do not answer, after an exchange has ended
 *
 * \param[in,out] result  libcurl's result. If addresses_check() aborted the last connection
 *                        attempt, the result is changed to a timeout
 *
 * \return true when all addresses were skipped. The caller must then repeat the exchange, which
 *         will try every address.
 */
bool addresses_learn(struct address_use *use, CURLcode *result);

#endif
