/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HTTP_H
#define OCF_AWS_HTTP_H

#include "base/buffer.h"
#include "base/deadline.h"
#include "base/error.h"

/*
 * Sends one or more HTTP requests in parallel, each only once; http_retry.h adds retries.
 *
 * Redirects are never followed. Certificates and host names of other hosts are always checked, and
 * TLS is 1.2 or newer, even when connecting to a proxy. The headers and body of an answer are
 * limited in size. HTTP/2, compression, cookies, netrc, HSTS and alternative services are not used,
 * so a request goes only to the host in its URL.
 */

constexpr int HTTP_HEADERS_MAX = 8;
constexpr int HTTP_URL_MAX = 2048;
constexpr int HTTP_HOST_MAX = 264;
constexpr int HTTP_REQUEST_ID_MAX = 64;
/*
 * Maximum combined size, in bytes, of the answer bodies of all parallel exchanges. The limit keeps
 * an action below 64 MiB of memory, given that the libraries take 18 MiB and parsing an answer
 * takes up to 25 MiB.
 */
constexpr int HTTP_BODIES_MAX = 8 * 1024 * 1024;

/* The advice for a reply that AWS would not send. */
#define HTTP_ADVICE_WRONG_SERVER "check parameter endpoint_url, then the proxy"

/*
 * An HTTP request. The pointers refer to caller-owned memory, which must stay valid until the
 * exchange has ended.
 */
struct http_request {
    const char *method; /* HTTP method: "GET", "PUT" or "POST" */
    const char *url;
    const char *server; /* name of the server in error messages; nullptr: "AWS API" */
    const char *headers[HTTP_HEADERS_MAX]; /* complete header lines, "Name: value" */
    size_t n_headers;
    const char *body; /* nullptr: the request has no body */
    size_t body_len;
    /*
     * Maximum number of bytes in the body of the answer. If the body is longer, the exchange fails
     * with -ERR_TOO_BIG. The exchange fails with the same error if this body and the bodies of the
     * other exchanges together exceed HTTP_BODIES_MAX.
     */
    size_t max_answer;
    uint64_t attempt_ms; /* request timeout, unless the deadline comes first */
    bool direct;         /* never use a proxy; for link-local services such as IMDS */
    /*
     * "ADDRESS:PORT" of this node, to connect to instead of the URL's host; nullptr for other
     * requests. The certificate is not checked, because the connection does not leave the node.
     */
    const char *local_server;
    /*
     * Open a new connection, and discard unsent data if the request is abandoned. Set this flag for
     * every write. Otherwise AWS could carry out the write twice, because libcurl silently repeats
     * a request when a reused connection breaks.
     */
    bool fresh;
    bool secret; /* the answer contains a secret */
};

struct http_answer {
    long status;     /* HTTP status, for example 200; 0 when there was no answer */
    struct buf body; /* body of the answer; free with http_exchange_done() */
    int64_t date_s;  /* time in the Date header, seconds since 1970; 0 without this header */
    /* Value of the header x-amzn-RequestId or x-amz-request-id; "" without these headers. */
    char request_id[HTTP_REQUEST_ID_MAX];
    char content_type[32]; /* beginning of the header Content-Type; "" without this header */
    bool chunked;          /* the body was sent in chunks */
    bool sent;             /* at least a part of the request was sent */
};

/*
 * A request and its result. error.code is 0 whenever the server has answered, even with an HTTP
 * error status.
 */
struct http_exchange {
    struct http_request request;
    struct http_answer answer;
    struct err error;
};

/* Sends HTTP requests, with libcurl or with a replacement for tests. */
struct http_transport {
    /*!
     * Send \p n requests at the same time, each once, and return when all exchanges have ended.
     *
     * \return 0 when each exchange has an answer or an error; -ERR_CANCELLED or -ERR_SYSTEM when
     *         the exchanges were abandoned
     */
    int (*send)(void *arg, struct http_exchange *const *exchanges, size_t n, struct deadline d);
    void *arg;
};

struct http_options {
    const char *proxy;   /* proxy URL, or nullptr to use https_proxy, no_proxy and so on */
    const char *ca_file; /* file of trusted CAs, or nullptr for the system's trust store */
};

/*!
 * \brief Create a transport that uses libcurl and reuses its connections
 *
 * \param[in]  options  copied; its strings must stay valid until http_close()
 * \param[out] ret      untouched on failure; free with http_close()
 *
 * \return 0; -ERR_PARAM_LOCAL when ca_file exists but is not a regular file or is writable by all
 *         users; -ERR_SYSTEM
 */
int http_open(const struct http_options *options, struct http_transport *ret,
              struct err *e) OCF_MUST_CHECK;

/*! \brief Close a transport created by http_open(). Does nothing for any other transport. */
void http_close(struct http_transport *transport);

/*! \brief Free the answer. The exchange can then be used again. */
void http_exchange_done(struct http_exchange *x);

/* The parts of a base URL. */
struct http_url {
    char scheme[sizeof("https")];
    /* Value of the Host header: "host", or "host:port" when the port is not the default port. */
    char host[HTTP_HOST_MAX];
    char path[HTTP_URL_MAX]; /* without a trailing '/' */
};

/*!
 * \brief Split a base URL into its parts
 *
 * \param[out] ret  untouched on failure
 *
 * \return 0; -ERR_PARAM when the URL does not begin with http:// or https:// and a host, or has a
 *         user, a query or a fragment
 */
int http_url_parse(const char *url, struct http_url *ret, struct err *e) OCF_MUST_CHECK;

#endif
