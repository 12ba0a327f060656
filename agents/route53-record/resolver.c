/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask a DNS server for the addresses of a host name, as a client would. checks.c and visibility.c
 * compare the answer with the records.
 */
#include "record.h"

#include <arpa/nameser.h>
#include <errno.h>
#include <netdb.h>
#include <resolv.h>

constexpr int PORT = 53;
constexpr int FLAGS_OFFSET = 2;  /* position of the flags in a DNS message */
constexpr int COUNTS_OFFSET = 4; /* position of the four numbers of records, one for each section */
constexpr int TRUNCATED = 0x02;  /* flag TC: the answer is truncated */
constexpr int TRIES = 2;
constexpr int FIRST_WAIT_S = 1;
constexpr int NEEDED_MS = 3500; /* time for two attempts, of 1 s and 2 s, plus a margin */

/*
 * Configure the resolver of libc to ask only `server`. An IPv6 server goes into a separate list of
 * allocated addresses, which res_nclose() frees.
 */
static void
set_server(struct __res_state *state, const struct addr *server)
{
    /* RES_IGNTC stops libc from retrying over TCP, where libc would wait without a timeout. */
    state->options &= ~(unsigned long)(RES_ROTATE | RES_USE_DNSSEC | RES_USEVC);
    state->options |= RES_IGNTC | RES_USE_EDNS0;
    state->retrans = FIRST_WAIT_S;
    state->retry = TRIES;
    state->nscount = 1;
    if (server->family == AF_INET) {
        state->nsaddr_list[0] = (struct sockaddr_in){
            .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = server->ip.v4};
        return;
    }
    free(state->_u._ext.nsaddrs[0]);
    state->_u._ext.nsaddrs[0] = NEW(struct sockaddr_in6, 1);
    *state->_u._ext.nsaddrs[0] = (struct sockaddr_in6){
        .sin6_family = AF_INET6, .sin6_port = htons(PORT), .sin6_addr = server->ip.v6};
    state->_u._ext.nscount = 1;
    state->nsaddr_list[0].sin_family = 0;
}

/* Add the addresses in a DNS answer to `ret`. Returns false if the answer is malformed. */
static bool
read_addresses(const unsigned char *answer, int len, ns_type type, struct addr_list *ret)
{
    struct addr a = {.family = type == ns_t_a ? AF_INET : AF_INET6,
                     .prefix_len = type == ns_t_a ? 32 : 128};
    ns_msg message;

    if (ns_initparse(answer, len, &message) < 0) {
        return false;
    }
    for (int i = 0; i < ns_msg_count(message, ns_s_an) && ret->n < ADDR_LIST_MAX; i++) {
        ns_rr rr;

        if (ns_parserr(&message, ns_s_an, i, &rr) < 0) {
            return false;
        }
        if (ns_rr_type(rr) == type && ns_rr_rdlen(rr) == addr_len(&a)) {
            memcpy(a.ip.bytes, ns_rr_rdata(rr), addr_len(&a));
            ret->items[ret->n++] = a;
        }
    }
    return true;
}

/*
 * Find the zone that has sent a negative answer. Such an answer contains the SOA record of the zone
 * (RFC 2308). res_nquery() does not return the length of a negative answer, so this function first
 * walks over all records to find the end.
 */
static void
read_zone(const unsigned char answer[NS_MAXMSG], char ret[DNS_NAME_MAX])
{
    int len = NS_HFIXEDSZ;
    ns_msg message;
    ns_rr rr;

    for (ns_sect s = ns_s_qd; s < ns_s_max; s++) {
        int count = (int)ns_get16(answer + COUNTS_OFFSET + (size_t)s * NS_INT16SZ);
        int skipped = ns_skiprr(answer + len, answer + NS_MAXMSG, s, count);

        if (skipped < 0) {
            return;
        }
        len += skipped;
    }
    if (ns_initparse(answer, len, &message) < 0) {
        return;
    }
    for (int i = 0; ns_parserr(&message, ns_s_ns, i, &rr) == 0; i++) {
        if (ns_rr_type(rr) == ns_t_soa && dns_name_canonical(ns_rr_name(rr), ret)) {
            return;
        }
    }
}

int
dns_addresses(const struct addr *server, const char *name, int family, struct deadline d,
              struct dns_answer *ret, struct err *e)
{
    const char *text = ADDR_TEXT(server);
    ns_type type = family == AF_INET ? ns_t_a : ns_t_aaaa;
    unsigned char answer[NS_MAXMSG] = {};
    struct __res_state state = {.retry = 0};
    struct dns_answer found = {.zone = ""};
    char query[DNS_NAME_MAX];
    int failure = 0;
    int len = 0;

    if (deadline_left_ms(d) < NEEDED_MS) {
        return err_set(e, ERR_DEADLINE, "not enough time left to ask resolver %s", text);
    }
    if (res_ninit(&state) < 0) {
        return err_set(e, ERR_SYSTEM, "cannot initialize the resolver library: %s",
                       strerror(errno));
    }
    set_server(&state, server);
    dns_name_for_resolver(name, query);
    len = res_nquery(&state, query, ns_c_in, type, answer, sizeof(answer));
    failure = len < 0 ? state.res_h_errno : 0;
    res_nclose(&state);
    if (failure == TRY_AGAIN) {
        return err_set(e, ERR_TIMEOUT, "resolver %s gave no answer for %s", text, name);
    }
    if (len < 0 && failure != HOST_NOT_FOUND && failure != NO_DATA) {
        return err_set(e, ERR_SERVICE, "resolver %s refused to answer for %s", text, name);
    }
    if (failure != HOST_NOT_FOUND && (answer[FLAGS_OFFSET] & TRUNCATED) != 0) {
        return err_set(e, ERR_TOO_BIG, "resolver %s: the answer for %s does not fit into UDP", text,
                       name);
    }
    if (len >= 0 && !read_addresses(answer, len, type, &found.addresses)) {
        return err_set(e, ERR_MALFORMED, "resolver %s: %s", text, err_text(-ERR_MALFORMED));
    }
    if (len < 0) {
        read_zone(answer, found.zone);
    }
    *ret = found;
    return 0;
}
