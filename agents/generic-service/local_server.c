/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check a TCP port or a URL of this node. */
#include "local_server.h"

#include "aws/http.h"
#include "base/netif.h"
#include "base/parse.h"
#include "base/text.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

constexpr int ANSWER_MAX = 1024 * 1024; /* the rest of a page is not read */
#define PLACE_MAX (ADDR_TEXT_MAX + sizeof("[]:65535"))

/* --- parameters ------------------------------------------------------------------------------- */

static bool
parse_port(const char *text, uint16_t *ret)
{
    uint64_t port = 0;

    if (!parse_number(text, &port) || port == 0 || port > UINT16_MAX) {
        return false;
    }
    *ret = (uint16_t)port;
    return true;
}

/* Parse the first `len` characters as an IPv4 address, or as an IPv6 address in brackets. */
static bool
parse_address(const char *text, size_t len, struct addr *ret)
{
    bool is_v6 = len > 2 && text[0] == '[' && text[len - 1] == ']';
    OCF_FREE char *bare = must_have(is_v6 ? strndup(text + 1, len - 2) : strndup(text, len));

    return addr_parse(bare, ret) && is_v6 == (ret->family == AF_INET6);
}

int
local_server_of_port(const char *text, struct local_server *ret, struct err *e)
{
    const char *colon = strrchr(text, ':');
    struct local_server s = {};

    if (!parse_port(colon == nullptr ? text : colon + 1, &s.port) ||
        (colon != nullptr && !text_begins_with(text, "localhost:") &&
         !parse_address(text, (size_t)(colon - text), &s.address))) {
        return err_set(e, ERR_PARAM, "check_port=\"%s\": allowed is PORT or ADDRESS:PORT", text);
    }
    *ret = s;
    return 0;
}

int
local_server_of_url(const char *url, struct local_server *ret, struct err *e)
{
    OCF_FREE char *base = must_have(strndup(url, strcspn(url, "?#")));
    /* With a later "@", the "?" or "#" may be in the middle of a password. */
    const char *rest = strchr(url + strlen(base), '@') != nullptr ? "" : text_after_userinfo(base);
    struct local_server s = {.url = url};
    struct http_url parts;
    const char *colon = nullptr;

    if (!text_is_word(url) || http_url_parse(base, &parts, nullptr) < 0) {
        return err_set(e, ERR_PARAM,
                       "check_url=\"%s%.60s\": allowed is http://HOST[:PORT][/PATH] or https://...",
                       rest == nullptr ? "" : "...@", rest == nullptr ? base : rest);
    }
    colon = strchrnul(parts.host[0] == '[' ? strchrnul(parts.host, ']') : parts.host, ':');
    if (*colon == '\0' || !parse_port(colon + 1, &s.port)) {
        s.port = strcmp(parts.scheme, "https") == 0 ? 443 : 80;
    }
    if (!parse_address(parts.host, (size_t)(colon - parts.host), &s.address)) {
        s.address = (struct addr){};
    }
    *ret = s;
    return 0;
}

/* --- requests, which return -ERR_CONNECT if nothing listens ------------------------------------
 */

static int
connect_to(const struct addr *a, uint16_t port, struct deadline d, struct err *e)
{
    const struct sockaddr_in v4 = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = a->ip.v4};
    const struct sockaddr_in6 v6 = {
        .sin6_family = AF_INET6, .sin6_port = htons(port), .sin6_addr = a->ip.v6};
    bool is_v4 = a->family == AF_INET;
    OCF_CLOSE int fd = socket(a->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = 0;
    socklen_t len = sizeof(error);

    if (fd < 0) {
        return errno == EAFNOSUPPORT
                   ? -ERR_CONNECT
                   : err_set(e, ERR_SYSTEM, "cannot open a socket: %s", strerror(errno));
    }
    if (connect(fd, is_v4 ? (const struct sockaddr *)&v4 : (const struct sockaddr *)&v6,
                is_v4 ? sizeof(v4) : sizeof(v6)) < 0 &&
        errno != EINPROGRESS) {
        return -ERR_CONNECT;
    }
    TRY(deadline_poll(d, fd, POLLOUT));
    return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &len) == 0 && error == 0 ? 0 : -ERR_CONNECT;
}

static int
get_url(const char *url, const char *place, struct deadline d, struct err *e)
{
    OCF_CLEANUP(http_exchange_done)
    struct http_exchange x = {.request = {.method = "GET",
                                          .url = url,
                                          .local_server = place,
                                          .direct = true,
                                          .max_answer = ANSWER_MAX,
                                          .attempt_ms = deadline_left_ms(d)}};
    struct http_transport http;
    int rc = 0;

    TRY(http_open(&(struct http_options){}, &http, e));
    rc = http.send(http.arg, (struct http_exchange *const[]){&x}, 1, d);
    http_close(&http);
    rc = rc == 0 && x.error.code != -ERR_TOO_BIG ? x.error.code : rc;
    if (rc == -ERR_CONNECT || rc == -ERR_TIMEOUT || rc == -ERR_CANCELLED || rc == -ERR_SYSTEM) {
        return rc;
    }
    if (rc < 0) {
        return err_set(e, ERR_SERVICE, "check_url: no valid reply from %s", place);
    }
    if (x.answer.status < 200 || x.answer.status >= 400) {
        return err_set(e, ERR_SERVICE, "check_url: HTTP %ld from %s", x.answer.status, place);
    }
    return 0;
}

static int
ask_at(const struct local_server *s, const struct addr *a, struct deadline d, struct err *e)
{
    const char *name = s->url == nullptr ? "check_port" : "check_url";
    char place[PLACE_MAX];
    int rc = 0;

    (void)snprintf(place, sizeof(place), a->family == AF_INET ? "%s:%u" : "[%s]:%u", ADDR_TEXT(a),
                   s->port);
    *e = (struct err){};
    rc = s->url == nullptr ? connect_to(a, s->port, d, e) : get_url(s->url, place, d, e);
    if (rc == -ERR_CONNECT) {
        (void)err_set(e, ERR_SERVICE, "%s: nothing listens on %s", name, place);
    } else if (rc == -ERR_TIMEOUT) {
        return err_set(e, ERR_DEADLINE, "%s: %s does not reply in time", name, place);
    } else if (rc < 0 && e->code == 0) {
        (void)err_of(e, rc);
    }
    return rc;
}

/* Returns 1 if this node has the address, 0 if not, or an error. */
static int
is_local(const struct addr *a, struct err *e)
{
    if (a->family == AF_INET && a->ip.bytes[0] == IN_LOOPBACKNET) {
        return 1;
    }
    return a->family == 0 ? 0 : netif_has_addr(a, 0, nullptr, e);
}

/* Find the addresses that are tried. Returns their number, 1 or 2, or -ERR_SYSTEM. */
static int
find_addresses(const struct local_server *s, struct addr ret[2], struct err *e)
{
    const struct addr loopback_v4 = {.family = AF_INET, .ip.v4.s_addr = htonl(INADDR_LOOPBACK)};
    const struct addr loopback_v6 = {.family = AF_INET6, .ip.v6 = IN6ADDR_LOOPBACK_INIT};
    int has_address = is_local(&s->address, e);

    TRY(has_address);
    ret[0] = has_address > 0 ? s->address : loopback_v4;
    ret[1] = loopback_v6;
    return has_address > 0 ? 1 : 2;
}

static bool
is_bound_to(const struct listener *l, const struct addr *a)
{
    return l->address.family == a->family &&
           memcmp(l->address.ip.bytes, a->ip.bytes, addr_len(a)) == 0;
}

int
local_server_listeners(const struct local_server *s, struct listeners *ret, struct err *e)
{
    struct addr tried[2] = {{}};
    int n_tried = find_addresses(s, tried, e);
    size_t n_kept = 0;

    TRY(n_tried);
    TRY(listeners_find(s->port, ret, e));
    for (const struct listener *l = ret->items; l < ret->items + ret->n; l++) {
        /* A socket stays bound to an address that the node has lost. */
        if (listener_is_wildcard(l) || is_bound_to(l, &s->address) || is_bound_to(l, &tried[0]) ||
            is_bound_to(l, &tried[n_tried - 1])) {
            ret->items[n_kept++] = *l;
        }
    }
    ret->n = n_kept;
    return 0;
}

int
local_server_ask(const struct local_server *s, struct deadline d, struct err *e)
{
    struct addr tried[2] = {{}};
    int n = find_addresses(s, tried, e);
    struct err of_v6 = {};

    TRY(n);
    if (ask_at(s, &tried[0], d, e) == -ERR_CONNECT && n > 1 &&
        ask_at(s, &tried[1], d, &of_v6) != -ERR_CONNECT) {
        *e = of_v6;
    }
    return e->code;
}
