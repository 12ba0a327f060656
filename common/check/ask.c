/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The first steps of each protocol, as far as they show that the server works. */
#include "check/ask.h"

#include "aws/http.h"
#include "base/text.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>

constexpr int PAGE_MAX = 1024 * 1024; /* the rest of a page is not read */
constexpr int PACKET_MAX = 1024;
constexpr int CONNECT_MS = 1500; /* to find out why a request of libcurl has failed */

#define LOGIN "ocf-aws"

/* The bytes of a string literal, without its NUL. */
#define BYTES(literal) (literal), (sizeof(literal) - 1)

static const char *const names[] = {[ASK_NOT_SENT] = "not-sent",     [ASK_SILENT] = "silent",
                                    [ASK_REFUSED] = "refused",       [ASK_NO_REPLY] = "no-reply",
                                    [ASK_UNEXPECTED] = "unexpected", [ASK_FAILING] = "failing",
                                    [ASK_ANSWERED] = "answered"};

const char *
ask_result_name(enum ask_result result)
{
    return names[result];
}

enum ask_result
ask_result_of(const char *name)
{
    size_t i = ARRAY_LEN(names) - 1;

    while (i > 0 && strcmp(names[i], name) != 0) {
        i--;
    }
    return (enum ask_result)i;
}

const char *
ask_place(const char *host, uint16_t port, char ret[PLACE_MAX])
{
    (void)snprintf(ret, PLACE_MAX, strchr(host, ':') == nullptr ? "%s:%u" : "[%s]:%u", host, port);
    return ret;
}

/* --- a connection --- */

struct talk {
    int fd;
    struct deadline deadline;
    struct answer answer;
    uint8_t bytes[PACKET_MAX + 1]; /* what receive() has read, and a NUL */
};

/* Returns false after it has set the result. */
static bool
await(struct talk *t, short events, enum ask_result at_timeout)
{
    int rc = deadline_poll(t->deadline, t->fd, events);

    if (rc < 0) {
        t->answer.result = rc == -ERR_TIMEOUT ? at_timeout : ASK_NOT_SENT;
    }
    return rc == 0;
}

/* A firewall that rejects by ICMP gives ECONNREFUSED too, but leaves an entry in the error queue.
 */
static enum ask_result
result_of_error(int fd, int error)
{
    struct msghdr queued = {};

    return error == ECONNREFUSED && recvmsg(fd, &queued, MSG_ERRQUEUE) < 0 ? ASK_REFUSED
                                                                           : ASK_SILENT;
}

static bool
connect_to(struct talk *t, const struct addr *a, uint16_t port)
{
    const struct sockaddr_in v4 = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = a->ip.v4};
    const struct sockaddr_in6 v6 = {
        .sin6_family = AF_INET6, .sin6_port = htons(port), .sin6_addr = a->ip.v6};
    bool is_v4 = a->family == AF_INET;
    int error = 0;

    t->fd = socket(a->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (t->fd < 0) {
        return false;
    }
    (void)setsockopt(t->fd, is_v4 ? IPPROTO_IP : IPPROTO_IPV6, is_v4 ? IP_RECVERR : IPV6_RECVERR,
                     &(int){1}, sizeof(int));
    if (connect(t->fd, is_v4 ? (const struct sockaddr *)&v4 : (const struct sockaddr *)&v6,
                is_v4 ? sizeof(v4) : sizeof(v6)) < 0 &&
        errno != EINPROGRESS) {
        error = errno;
    } else if (!await(t, POLLOUT, ASK_SILENT) ||
               getsockopt(t->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof(error)}) < 0) {
        return false;
    }
    /* A server may have reset the connection after it was made. */
    error = error == ECONNRESET || error == EPIPE ? 0 : error;
    t->answer.result = error == 0 ? ASK_UNEXPECTED : result_of_error(t->fd, error);
    return error == 0;
}

static bool
transmit(const struct talk *t, const void *bytes, size_t len)
{
    return send(t->fd, bytes, len, MSG_NOSIGNAL) == (ssize_t)len;
}

/* Read exactly `len` bytes. */
static bool
receive(struct talk *t, size_t len)
{
    for (size_t got = 0; got < len;) {
        ssize_t n = len <= PACKET_MAX && await(t, POLLIN, ASK_NO_REPLY)
                        ? read(t->fd, t->bytes + got, len - got)
                        : 0;

        if (n <= 0) {
            return false;
        }
        got += (size_t)n;
    }
    t->bytes[len] = '\0';
    return true;
}

static size_t
big_endian(const uint8_t bytes[4])
{
    return (size_t)bytes[0] << 24U | (size_t)bytes[1] << 16U | (size_t)bytes[2] << 8U | bytes[3];
}

/* --- the protocols --- */

/* To the server this looks like check_port. Only a running one greets, or closes its end. */
static void
ask_tcp(struct talk *t)
{
    (void)shutdown(t->fd, SHUT_WR);
    if (await(t, POLLIN, ASK_NO_REPLY)) {
        t->answer.result = ASK_ANSWERED;
    }
}

static void
read_postgresql_error(struct talk *t, size_t len)
{
    const char *state = "";

    for (const char *field = (const char *)t->bytes; field < (const char *)t->bytes + len;
         field += strlen(field) + 1) {
        state = field[0] == 'C' ? field + 1 : state;
    }
    /* The classes 28 and 3D are about the role and the database, so the server itself works. */
    t->answer.rejects_login = text_begins_with(state, "28") || text_begins_with(state, "3D");
    t->answer.result = t->answer.rejects_login ? ASK_ANSWERED : ASK_FAILING;
    (void)snprintf(t->answer.code, sizeof(t->answer.code), "SQLSTATE %.5s", state);
}

/*
 * The server logs no client that leaves when it is asked for a password, or after its answer to a
 * GSSENCRequest. Source: PostgreSQL's manual, "Frontend/Backend Protocol".
 */
static void
ask_postgresql(struct talk *t, bool avoids_login)
{
    static const char startup[] = "\0\0\0\x28\0\3\0\0user\0" LOGIN "\0database\0postgres\0";
    size_t len = 0;

    if (avoids_login) {
        if (transmit(t, BYTES("\0\0\0\x08\x04\xd2\x16\x30")) && receive(t, 1) &&
            (t->bytes[0] == 'G' || t->bytes[0] == 'N')) {
            t->answer.result = ASK_ANSWERED;
        }
        return;
    }
    if (!transmit(t, startup, sizeof(startup)) || !receive(t, 5) ||
        (t->bytes[0] != 'R' && t->bytes[0] != 'E')) {
        return;
    }
    len = big_endian(t->bytes + 1) - 4;
    if (t->bytes[0] == 'E') {
        if (receive(t, len)) {
            read_postgresql_error(t, len);
        }
    } else if (receive(t, len)) {
        t->answer.result = ASK_ANSWERED;
        /* With the method trust, the server goes on and does not find the role. */
        t->answer.rejects_login = len == 4 && big_endian(t->bytes) == 0;
    }
}

static bool
receive_mariadb(struct talk *t)
{
    return receive(t, 4) && t->bytes[2] == 0 && receive(t, t->bytes[0] | (size_t)t->bytes[1] << 8U);
}

/*
 * The server blocks a host that often leaves during the handshake, so finish that with a login that
 * fails. Source: MariaDB's manual, "Connection Protocol" and max_connect_errors.
 */
static void
ask_mariadb(struct talk *t)
{
    enum { GREETING = 10, SWITCH = 0xfe, ERROR = 0xff, FULL = 1040, SHUTDOWN = 1053 };
    /* Protocol 4.1 with a plug-in, packets of 16 MiB, utf8, the user, and an empty password. */
    static const char login[] =
        "\x3f\0\0\1\x01\x82\x08\0\0\0\0\1\x21"
        "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0" LOGIN "\0\0mysql_native_password";
    unsigned code = 0;

    if (!receive_mariadb(t) || (t->bytes[0] != GREETING && t->bytes[0] != ERROR) ||
        (t->bytes[0] == GREETING && !(transmit(t, login, sizeof(login)) && receive_mariadb(t))) ||
        (t->bytes[0] == SWITCH && !(transmit(t, BYTES("\0\0\0\3")) && receive_mariadb(t)))) {
        return;
    }
    if (t->bytes[0] == 0) { /* an anonymous account has let the login pass; send COM_QUIT */
        (void)transmit(t, BYTES("\1\0\0\0\1"));
    }
    code = t->bytes[0] == ERROR ? t->bytes[1] | (unsigned)t->bytes[2] << 8U : 0;
    t->answer.result = code == FULL || code == SHUTDOWN ? ASK_FAILING : ASK_ANSWERED;
    (void)snprintf(t->answer.code, sizeof(t->answer.code), "ERROR %u", code);
}

/* NEGOTIATE for the dialects 2.0.2 to 3.0.2. Source: [MS-SMB2], 2.2.1 and 2.2.3. */
static void
ask_smb(struct talk *t)
{
    enum { HEADER = 4, BODY = HEADER + 64, DIALECTS = BODY + 36, END = DIALECTS + 8 };
    static const uint8_t request[END] = {[3] = END - HEADER,
                                         [HEADER] = 0xfe,
                                         'S',
                                         'M',
                                         'B',
                                         64,
                                         [BODY] = 36,
                                         0,
                                         4,
                                         0,
                                         1,
                                         [DIALECTS] = 2,
                                         2,
                                         0x10,
                                         2,
                                         0,
                                         3,
                                         2,
                                         3};

    if (transmit(t, request, sizeof(request)) && receive(t, HEADER) &&
        receive(t, big_endian(t->bytes)) && memcmp(t->bytes, BYTES("\xfeSMB")) == 0) {
        t->answer.result = ASK_ANSWERED;
    }
}

/* The procedure nullptr of NFS 4, which needs a free thread of the server. Source: RFC 5531. */
static void
ask_nfs(struct talk *t)
{
    enum { PROGRAM = 100003, ID = 0x6f6366 };
    const uint32_t call[11] = {htonl(0x80000000U + 40), htonl(ID), 0, htonl(2),
                               htonl(PROGRAM),          htonl(4)};

    if (transmit(t, call, sizeof(call)) && receive(t, 4) &&
        receive(t, big_endian(t->bytes) & INT32_MAX) && big_endian(t->bytes) == ID) {
        t->answer.result = ASK_ANSWERED;
    }
}

bool
ask_omits_query(const char *url)
{
    return url != nullptr && url[strcspn(url, "?#")] == '?';
}

/*
 * A status below 500 is an answer of a working server, even if it refuses this node the page. So
 * is any status for a page that lacks its query; the resource's monitor judges the whole URL.
 */
static struct answer
ask_http(const struct question *q, struct deadline d)
{
    const char *place = PLACE(ADDR_TEXT(&q->address), q->port);
    uint64_t left_ms = deadline_left_ms(d);
    char root[PLACE_MAX + sizeof("https:///")];
    /* A query may hold a token. The local check may send that, but this crosses the network. */
    OCF_FREE char *page =
        q->url == nullptr ? nullptr : must_have(strndup(q->url, strcspn(q->url, "?#")));
    OCF_CLEANUP(http_exchange_done)
    struct http_exchange x = {.request = {.method = "GET",
                                          .url = page == nullptr ? root : page,
                                          .local_server = place,
                                          .direct = true,
                                          .max_answer = PAGE_MAX,
                                          .attempt_ms = left_ms - MIN(CONNECT_MS, left_ms / 2)}};
    struct answer a = {};
    struct http_transport http;
    struct err e = {};
    int rc = 0;

    (void)snprintf(root, sizeof(root), "%s://%s/", protocol_name(q->protocol), place);
    if (http_open(&(struct http_options){}, &http, &e) < 0) {
        return a;
    }
    rc = http.send(http.arg, (struct http_exchange *const[]){&x}, 1, d);
    http_close(&http);
    if (rc == 0 && (x.error.code == 0 || x.error.code == -ERR_TOO_BIG || x.answer.status != 0)) {
        a.result = x.answer.status >= 500 && !ask_omits_query(q->url) ? ASK_FAILING : ASK_ANSWERED;
        (void)snprintf(a.code, sizeof(a.code), "HTTP %ld", x.answer.status);
    } else if (rc == 0) {
        a.result = x.answer.sent ? ASK_NO_REPLY : ask_port(&q->address, q->port, d);
        if (a.result == ASK_NO_REPLY && x.error.code != -ERR_TIMEOUT &&
            x.error.code != -ERR_CONNECT) {
            a.result = ASK_UNEXPECTED;
        }
    }
    return a;
}

enum ask_result
ask_port(const struct addr *address, uint16_t port, struct deadline d)
{
    struct talk t = {.deadline = d};
    bool is_connected = connect_to(&t, address, port);

    base_close_p(&t.fd);
    return is_connected ? ASK_NO_REPLY : t.answer.result;
}

struct answer
ask_service(const struct question *q, struct deadline d)
{
    struct talk t = {.deadline = d};

    if (q->protocol == PROTOCOL_HTTP || q->protocol == PROTOCOL_HTTPS) {
        return ask_http(q, d);
    }
    if (connect_to(&t, &q->address, q->port)) {
        if (q->protocol == PROTOCOL_POSTGRESQL) {
            ask_postgresql(&t, q->avoids_login);
        } else if (q->protocol == PROTOCOL_MARIADB) {
            ask_mariadb(&t);
        } else if (q->protocol == PROTOCOL_SMB) {
            ask_smb(&t);
        } else if (q->protocol == PROTOCOL_NFS) {
            ask_nfs(&t);
        } else {
            ask_tcp(&t);
        }
    }
    base_close_p(&t.fd);
    return t.answer;
}
