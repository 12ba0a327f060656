/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Send several HTTP requests at the same time with libcurl. Each request is sent once. If a request
 * gets no answer, its error explains why. http_retry.c repeats failed requests.
 */
#include "aws/http.h"

#include "aws/http_addresses.h"
#include "base/text.h"

#include <dirent.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>

constexpr int STATUS_MIN = 100; /* an HTTP status has three digits: RFC 9110, section 15 */
constexpr int STATUS_MAX = 999;
constexpr int STATUS_PROXY_LOGIN = 407;
constexpr int POLL_MAX_MS = 1000;
constexpr long IDLE_MAX = 64L; /* connections that stay open between requests */
constexpr int FDS_OWN = 12;    /* file descriptors that the process needs besides connections */
/* Maximum number of file descriptors that a connection needs. */
constexpr int FDS_PER_CONNECTION = 4;
constexpr int FDS_PLENTY = 1000; /* do not limit connections if RLIMIT_NOFILE is above this */
constexpr int RESOLVER_STACK = 512 * 1024; /* stack size of a resolver thread, in bytes */
constexpr int HEAD_MAX = 65536;            /* maximum number of bytes in all headers and trailers */
constexpr int CA_FILE_USUAL_MAX = 4194304; /* the CA bundle of a system has about 200 KiB */
#define REQUEST_ID_CHARS "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_.=+/"

struct http {
    struct http_options options;
    CURLM *multi;
    struct addresses addresses;
    size_t room;              /* bytes still available for answer bodies, in total */
    const char *ca_directory; /* the system's hashed CA certificates; nullptr for its bundle */
};

/* The state of one HTTP request while libcurl is working on it. */
struct transfer {
    struct http *h;
    struct http_exchange *x;
    CURL *easy; /* nullptr after the exchange has ended */
    struct address_use addresses;
    struct curl_slist *headers;
    struct curl_slist *connect_to;
    char detail[CURL_ERROR_SIZE];
    size_t head_len;
    const char *ca_directory; /* value of h->ca_directory when the transfer began */
    bool too_big;
    bool no_status;
};

/* --- requests -------------------------------------------------------------------------------- */

static size_t
on_body(char *data, size_t size, size_t n, void *arg)
{
    struct transfer *t = arg;
    struct buf *body = &t->x->answer.body;
    size_t len = size * n;

    if (len > t->h->room || buf_add(body, data, len) < 0) {
        t->too_big = true;
        /* A partial answer is useless, so free its memory for the other exchanges. */
        t->h->room += body->len;
        buf_done(body);
        return 0;
    }
    t->h->room -= len;
    return len;
}

/* If `line` begins with `name`, return the rest without leading blanks; otherwise nullptr. */
static const char *
header_value(const char *line, const char *name)
{
    size_t len = strlen(name);

    return strncasecmp(line, name, len) == 0 ? line + len + strspn(line + len, " \t") : nullptr;
}

/* Store AWS's request id. It appears in messages, so ignore an id with unexpected characters. */
static void
keep_request_id(const char *value, struct http_answer *answer)
{
    size_t len = value == nullptr ? 0 : strspn(value, REQUEST_ID_CHARS);

    if (len > 0 && len < HTTP_REQUEST_ID_MAX && value[len + strspn(value + len, " \r\n")] == '\0') {
        (void)snprintf(answer->request_id, HTTP_REQUEST_ID_MAX, "%.*s", (int)len, value);
    }
}

static size_t
on_header(char *data, size_t size, size_t n, void *arg)
{
    struct transfer *t = arg;
    char line[2 * HTTP_REQUEST_ID_MAX] = ""; /* long enough for status, date and request id */
    const char *date = nullptr;
    const char *type = nullptr;
    const char *encoding = nullptr;

    t->head_len += size * n;
    if (t->head_len > HEAD_MAX) {
        t->too_big = true;
        return 0;
    }
    memcpy(line, data, size * n < sizeof(line) ? size * n : sizeof(line) - 1);
    if (strncmp(line, "HTTP/", strlen("HTTP/")) == 0) {
        size_t blank = strcspn(line, " "); /* first blank in a line like "HTTP/1.1 200 OK" */

        t->no_status = blank > strlen("HTTP/1.1") || strspn(line + blank + 1, "0123456789") < 3;
    }
    date = header_value(line, "date:");
    if (date != nullptr) {
        time_t time_s = curl_getdate(date, nullptr);

        t->x->answer.date_s = time_s > 0 ? time_s : 0;
    }
    type = header_value(line, "content-type:");
    if (type != nullptr) {
        (void)snprintf(t->x->answer.content_type, sizeof(t->x->answer.content_type), "%.*s",
                       (int)strcspn(type, "\r\n"), type);
    }
    encoding = header_value(line, "transfer-encoding:");
    t->x->answer.chunked |= encoding != nullptr && strcasestr(encoding, "chunked") != nullptr;
    keep_request_id(header_value(line, "x-amzn-requestid:"), &t->x->answer);
    keep_request_id(header_value(line, "x-amz-request-id:"), &t->x->answer);
    return size * n;
}

/*
 * Choose how the kernel treats unsent data when the socket is closed. By default, the kernel tries
 * to send the data for minutes. If `reset` is true, the kernel discards the data and resets the
 * connection.
 * Source: socket(7), SO_LINGER.
 */
static int
set_reset_on_close(curl_socket_t fd, bool reset)
{
    struct linger l = {.l_onoff = reset ? 1 : 0, .l_linger = 0};

    return setsockopt(fd, SOL_SOCKET, SO_LINGER, &l, sizeof(l));
}

/*
 * libcurl calls this function when it creates the socket for a write request. If the request is
 * abandoned, the kernel must discard any unsent data. Otherwise the request could reach AWS when a
 * broken network recovers, and by then another node may have taken over.
 */
static int
on_write_socket(void *, curl_socket_t fd, curlsocktype)
{
    return set_reset_on_close(fd, true) == 0 ? CURL_SOCKOPT_OK : CURL_SOCKOPT_ERROR;
}

/*
 * Every supported libcurl knows the options that are set here, so setting an option can fail only
 * for lack of memory.
 */
static void
must_be_set(CURLcode c)
{
    if (c != CURLE_OK) {
        no_memory();
    }
}

#define SET(option, value) must_be_set(curl_easy_setopt(t->easy, (option), (value)))

/*
 * Return the proxy that is set for a request, or "". libcurl applies no_proxy later.
 * Source: libcurl-env(3).
 */
static const char *
configured_proxy(const struct http *h, const struct http_request *q)
{
    bool tls = text_begins_with(q->url, "https:");
    const char *const variables[] = {tls ? "https_proxy" : "http_proxy",
                                     tls ? "HTTPS_PROXY" : "http_proxy", "all_proxy", "ALL_PROXY"};

    if (q->direct || h->options.proxy != nullptr) {
        return q->direct ? "" : h->options.proxy;
    }
    for (size_t i = 0; i < ARRAY_LEN(variables); i++) {
        const char *value = getenv(variables[i]);

        if (value != nullptr && *value != '\0') {
            return value;
        }
    }
    return "";
}

/*
 * libcurl refuses a URL whose password has a character such as "@", and quotes that URL in its
 * error. So it gets user and password apart from the URL. It still decodes "%40" in them.
 */
static void
set_proxy(const struct transfer *t)
{
    const char *proxy = configured_proxy(t->h, &t->x->request);
    const char *host = text_after_userinfo(proxy);
    size_t name_len = strcspn(proxy, ":@");
    size_t scheme_len = text_begins_with(proxy + name_len, "://") ? name_len + strlen("://") : 0;
    OCF_BUF struct buf login = BUF_INIT_SECRET(strlen(proxy) + 1);
    OCF_BUF struct buf url = BUF_INIT(strlen(proxy) + 1);

    if (host == nullptr) {
        SET(CURLOPT_PROXY, proxy);
        return;
    }
    buf_add(&login, proxy + scheme_len, (size_t)(host - 1 - proxy) - scheme_len);
    buf_add(&url, proxy, scheme_len);
    buf_adds(&url, host);
    SET(CURLOPT_PROXY, url.len > 0 ? url.data : "http://"); /* "" would bypass the proxy */
    /* libcurl refuses an encoded null character, and the proxy then refuses the request. */
    (void)curl_easy_setopt(t->easy, CURLOPT_PROXYUSERPWD, buf_str(&login));
}

/*
 * Set the allowed protocols, the proxy and the trusted certificates of a request. The same TLS
 * settings apply to AWS and to an HTTPS proxy.
 */
static void
set_security(const struct transfer *t)
{
    const struct http_options *options = &t->h->options;

#if LIBCURL_VERSION_NUM >= 0x075500
    SET(CURLOPT_PROTOCOLS_STR, "http,https");
#else
    SET(CURLOPT_PROTOCOLS, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
#endif
    SET(CURLOPT_FOLLOWLOCATION, 0L);
    SET(CURLOPT_SSL_VERIFYPEER, 1L);
    SET(CURLOPT_SSL_VERIFYHOST, 2L);
    SET(CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
    SET(CURLOPT_PROXY_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
    /*
     * Trust either ca_file or the system's directory; at most one of them is set. Setting both
     * options replaces libcurl's defaults, so that it does not load the system's CA bundle.
     */
    if (options->ca_file != nullptr || t->ca_directory != nullptr) {
        SET(CURLOPT_CAINFO, options->ca_file);
        SET(CURLOPT_PROXY_CAINFO, options->ca_file);
        SET(CURLOPT_CAPATH, t->ca_directory);
        SET(CURLOPT_PROXY_CAPATH, t->ca_directory);
    }
    set_proxy(t);
    /* Ignore the proxy's answer to CONNECT, so that its Date header is not taken for AWS's time. */
    SET(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
}

static void
set_timeout(struct transfer *t, struct deadline d)
{
    uint64_t left_ms = deadline_left_ms(deadline_cap(d, t->x->request.attempt_ms));
    long timeout_ms = (long)MAX(left_ms, 1); /* 0 means "no timeout" for libcurl */

    SET(CURLOPT_TIMEOUT_MS, timeout_ms);
    SET(CURLOPT_CONNECTTIMEOUT_MS, timeout_ms);
    SET(CURLOPT_NOSIGNAL, 1L);
#if LIBCURL_VERSION_NUM >= 0x075700
    SET(CURLOPT_QUICK_EXIT, 1L); /* after a timeout, do not wait for the lookup of a name */
#endif
    t->addresses.all = &t->h->addresses;
    t->addresses.end_ms = deadline_now_ms(d) + left_ms;
    SET(CURLOPT_OPENSOCKETFUNCTION, addresses_open);
    SET(CURLOPT_OPENSOCKETDATA, &t->addresses);
}

static void
set_local_server(struct transfer *t)
{
    char rule[HTTP_HOST_MAX];

    (void)snprintf(rule, sizeof(rule), "::%s", t->x->request.local_server);
    t->connect_to = must_have(curl_slist_append(nullptr, rule));
    SET(CURLOPT_CONNECT_TO, t->connect_to);
    SET(CURLOPT_SSL_VERIFYPEER, 0L);
    SET(CURLOPT_SSL_VERIFYHOST, 0L);
    /* There is no other address to try, so a busy server gets the whole time to accept. */
    SET(CURLOPT_OPENSOCKETFUNCTION, (curl_opensocket_callback) nullptr);
}

static void
begin_transfer(struct transfer *t, struct http *h, struct http_exchange *x, struct deadline d)
{
    const struct http_request *q = &x->request;

    *t = (struct transfer){
        .h = h, .x = x, .easy = must_have(curl_easy_init()), .ca_directory = h->ca_directory};
    http_exchange_done(x);
    x->error = (struct err){};
    x->answer.body = q->secret ? BUF_INIT_SECRET(q->max_answer) : BUF_INIT(q->max_answer);
    for (size_t i = 0; i < q->n_headers; i++) {
        t->headers = must_have(curl_slist_append(t->headers, q->headers[i]));
    }
    SET(CURLOPT_URL, q->url);
    SET(CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    SET(CURLOPT_CUSTOMREQUEST, q->method);
    SET(CURLOPT_HTTPHEADER, t->headers);
    if (q->body != nullptr) {
        SET(CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)q->body_len);
        SET(CURLOPT_POSTFIELDS, q->body);
    }
    if (q->fresh) {
        SET(CURLOPT_FRESH_CONNECT, 1L);
        SET(CURLOPT_SOCKOPTFUNCTION, on_write_socket);
    }
    set_security(t);
    set_timeout(t, d);
    if (q->local_server != nullptr) {
        set_local_server(t);
    }
    SET(CURLOPT_WRITEFUNCTION, on_body);
    SET(CURLOPT_WRITEDATA, t);
    SET(CURLOPT_HEADERFUNCTION, on_header);
    SET(CURLOPT_HEADERDATA, t);
    SET(CURLOPT_ERRORBUFFER, t->detail);
    SET(CURLOPT_PRIVATE, t);
    if (curl_multi_add_handle(h->multi, t->easy) != CURLM_OK) {
        no_memory();
    }
}

static void
end_transfer(struct transfer *t)
{
    (void)curl_multi_remove_handle(t->h->multi, t->easy);
    curl_easy_cleanup(OCF_STEAL(t->easy));
    curl_slist_free_all(t->headers);
    curl_slist_free_all(t->connect_to);
}

/* --- why there is no answer ------------------------------------------------------------------ */

static enum err_code
code_of(CURLcode c, const struct transfer *t)
{
    switch (c) {
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_RESOLVE_PROXY:
        return ERR_RESOLVE;
    case CURLE_COULDNT_CONNECT:
        return ERR_CONNECT;
    case CURLE_OPERATION_TIMEDOUT:
        return ERR_TIMEOUT;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CIPHER:
    case CURLE_SSL_ISSUER_ERROR:
    case CURLE_SSL_INVALIDCERTSTATUS:
        return ERR_TLS;
    case CURLE_OUT_OF_MEMORY:
        return ERR_NOMEM;
    case CURLE_WRITE_ERROR:
        return t->too_big ? ERR_TOO_BIG : ERR_NETWORK;
    case CURLE_URL_MALFORMAT:
        return ERR_PARAM;
    case CURLE_UNSUPPORTED_PROTOCOL: /* the server's answer or the URL's scheme is not HTTP */
        return t->x->answer.sent ? ERR_MALFORMED : ERR_PARAM;
    default:
        return ERR_NETWORK;
    }
}

/*
 * Copy "host:port" of a URL to `out`, and return `out`. Messages show only this part, because the
 * user information and the query string of a URL may contain secrets.
 */
static char *
origin_of(const char *url, char out[HTTP_HOST_MAX])
{
    const char *scheme_end = strstr(url, "://");
    const char *host = scheme_end == nullptr ? url : scheme_end + 3;
    const char *user_end = memrchr(host, '@', strcspn(host, "/?"));

    host = user_end == nullptr ? host : user_end + 1;
    (void)snprintf(out, HTTP_HOST_MAX, "%.*s", (int)strcspn(host, "/?"), host);
    return out;
}

/* Check whether no_proxy contains the host of a URL, or a parent domain of this host. */
static bool
is_in_no_proxy(const char *url)
{
    const char *entry = getenv("no_proxy") != nullptr ? getenv("no_proxy") : getenv("NO_PROXY");
    char host[HTTP_HOST_MAX];
    size_t host_len = strcspn(origin_of(url, host), ":");

    while (entry != nullptr && *entry != '\0') {
        const char *name = entry + strspn(entry, ", .");
        size_t len = strcspn(name, ", ");
        const char *tail = len > 0 && len <= host_len ? host + host_len - len : nullptr;

        if ((len == 1 && *name == '*') || (tail != nullptr && strncasecmp(tail, name, len) == 0 &&
                                           (tail == host || tail[-1] == '.'))) {
            return true;
        }
        entry = name + len;
    }
    return false;
}

/*
 * Return the proxy that libcurl uses for a request, without user and password, or nullptr for a
 * direct connection. libcurl does not report it, so this function repeats libcurl's rules. Source:
 * CURLOPT_NOPROXY(3).
 */
static const char *
proxy_of(const struct transfer *t, CURLcode c)
{
    const char *proxy = configured_proxy(t->h, &t->x->request);
    const char *host = text_after_userinfo(proxy);

    if (*proxy == '\0' || (c != CURLE_COULDNT_RESOLVE_PROXY && is_in_no_proxy(t->x->request.url))) {
        return nullptr;
    }
    return host == nullptr ? proxy : host;
}

static bool
is_url(const char *text)
{
    CURLU *u = must_have(curl_url());
    CURLUcode c =
        curl_url_set(u, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME | CURLU_GUESS_SCHEME);

    curl_url_cleanup(u);
    return c == CURLUE_OK;
}

/* Check whether a request that went through a proxy has failed before it got past the proxy. */
static bool
is_fault_of_proxy(const struct transfer *t, CURLcode c, long tunnel_status)
{
    bool tunnel = text_begins_with(t->x->request.url, "https:");
    curl_off_t connected_us = 0;

    (void)curl_easy_getinfo(t->easy, CURLINFO_CONNECT_TIME_T, &connected_us);
    if (tunnel_status >= 300 || c == CURLE_COULDNT_RESOLVE_PROXY || c == CURLE_COULDNT_CONNECT) {
        return true;
    }
    if (code_of(c, t) == ERR_TLS) {
        return !tunnel || tunnel_status == 0;
    }
    return c == CURLE_OPERATION_TIMEDOUT && (connected_us == 0 || (tunnel && tunnel_status == 0));
}

/*
 * The words for a failed request, which go before and after the name of the server. The first row
 * is used whose code matches and whose `sign` occurs in libcurl's message. The last row is the
 * default. Only the wording depends on libcurl's message, never the error code.
 */
static const struct wording {
    enum err_code code;
    const char *sign;
    const char *before;
    const char *after;
    const char *advice;
} wordings[] = {
    {ERR_RESOLVE, "", "cannot resolve ", "", "check DNS on this node"},
    {ERR_TIMEOUT, "Resolving", "DNS lookup of ", " timed out",
     "check the DNS servers of this node"},
    {ERR_TIMEOUT, "", "", " does not answer", "check security group egress, then NACL"},
    {ERR_CONNECT, "", "cannot connect to ", "", "check the firewall of this node, then its routes"},
    {ERR_NETWORK, "", "connection to ", " broke", "check the NAT gateway, then the proxy"},
    {ERR_TLS, "expired", "certificate of ", " has expired", "check the clock of this node"},
    {ERR_TLS, "not yet valid", "certificate of ", " is not yet valid",
     "check the clock of this node"},
    {ERR_TLS, "subject name", "certificate of ", " has the wrong name",
     "check parameter endpoint_url, then DNS"},
    {ERR_TLS, "", "certificate of ", " is not trusted",
     "check parameter ca_file, then look for a TLS proxy"},
    {ERR_TOO_BIG, "", "oversized reply, probably not from ", "", HTTP_ADVICE_WRONG_SERVER},
    {ERR_MALFORMED, "", "invalid reply, probably not from ", "", HTTP_ADVICE_WRONG_SERVER},
    {ERR_NONE, "", "cannot send a request to ", "", ""},
};

/* Set the error for a failed request to `host`, which is the server or, if `is_proxy`, the proxy.
 */
static void
describe(struct http_exchange *x, enum err_code code, const char *host, bool is_proxy,
         const char *detail)
{
    const struct wording *w = wordings;
    const char *kind = is_proxy ? "proxy " : "";
    const char *server = x->request.server != nullptr ? x->request.server : "AWS API";

    while (w->code != ERR_NONE && (w->code != code || strstr(detail, w->sign) == nullptr)) {
        w++;
    }
    if (is_proxy || w->code == ERR_RESOLVE) {
        (void)err_set(&x->error, code, "%s%s%s%s", w->before, kind, host, w->after);
    } else {
        (void)err_set(&x->error, code, "%s%s%s (%s)", w->before, server, w->after, host);
    }
    (void)err_add_detail(&x->error, "%s", detail);
    (void)err_advise(&x->error, "%s", w->advice);
}

/* Set the error for a ca_file that libcurl cannot load. */
static void
describe_ca_file(const char *path, const char *detail, struct err *e)
{
    const char *why = "is not a valid PEM file";
    struct stat st;

    if (access(path, R_OK) < 0 || stat(path, &st) < 0) {
        why = errno == ENOENT ? "does not exist" : "cannot be read";
    } else if (st.st_size > CA_FILE_USUAL_MAX) {
        why = "is too large for a CA bundle";
    }
    (void)err_set(e, ERR_TLS, "ca_file %s %s", path, why);
    (void)err_add_detail(e, "%s", detail);
    (void)err_advise(e, "check parameter ca_file");
}

/* Set the error for a request that got no answer. The error blames the server or the proxy. */
static void
explain(const struct transfer *t, CURLcode c)
{
    struct http_exchange *x = t->x;
    const char *proxy = proxy_of(t, c);
    const char *detail = t->detail[0] != '\0' ? t->detail : curl_easy_strerror(c);
    long tunnel_status = 0;
    char host[HTTP_HOST_MAX];

    if (c == CURLE_SSL_CACERT_BADFILE && t->h->options.ca_file != nullptr) {
        x->answer.sent = false;
        describe_ca_file(t->h->options.ca_file, detail, &x->error);
        return;
    }
    (void)curl_easy_getinfo(t->easy, CURLINFO_HTTP_CONNECTCODE, &tunnel_status);
    if (proxy == nullptr || !is_fault_of_proxy(t, c, tunnel_status)) {
        describe(x, code_of(c, t), origin_of(x->request.url, host), false, detail);
        return;
    }
    x->answer.sent = false; /* AWS has not received the request */
    if (tunnel_status >= 300) {
        (void)err_set(&x->error, ERR_PROXY, "proxy %s refuses access with HTTP %ld",
                      origin_of(proxy, host), tunnel_status);
        if (tunnel_status == STATUS_PROXY_LOGIN) {
            (void)err_advise(&x->error, "check the password in https_proxy of Pacemaker");
        } else {
            (void)err_advise(&x->error, "check the access rules of the proxy");
        }
        return;
    }
    if (is_url(proxy)) {
        describe(x, code_of(c, t), origin_of(proxy, host), true, detail);
    } else {
        /* Any part of such a text may be a password, and libcurl's message quotes it. */
        (void)err_set(&x->error, ERR_PROXY, "proxy is not written like http://HOST:PORT");
    }
    if (x->error.code != -ERR_TLS) {
        x->error.code = -ERR_PROXY;
        (void)err_advise(&x->error, "check the proxy, then %s",
                         t->h->options.proxy != nullptr ? "parameter proxy"
                                                        : "https_proxy of Pacemaker");
    }
}

/* --- answers --------------------------------------------------------------------------------- */

static void
read_result(const struct transfer *t, CURLcode c)
{
    struct http_exchange *x = t->x;
    curl_socket_t fd = CURL_SOCKET_BAD;
    long request_size = 0;
    char origin[HTTP_HOST_MAX];

    (void)curl_easy_getinfo(t->easy, CURLINFO_RESPONSE_CODE, &x->answer.status);
    (void)curl_easy_getinfo(t->easy, CURLINFO_REQUEST_SIZE, &request_size);
    x->answer.sent = request_size > 0;
    if (c != CURLE_OK) {
        explain(t, c);
        return;
    }
    /*
     * The write has been answered, so its socket has no unsent data and can be closed without a
     * reset.
     */
    if (x->request.fresh && curl_easy_getinfo(t->easy, CURLINFO_ACTIVESOCKET, &fd) == CURLE_OK &&
        fd != CURL_SOCKET_BAD) {
        (void)set_reset_on_close(fd, false);
    }
    /*
     * libcurl accepts invalid status lines like "HTTP/200 OK" and "HTTP/2403403". Since 8.14 it
     * even treats them as success.
     */
    if (t->no_status || x->answer.status < STATUS_MIN || x->answer.status > STATUS_MAX) {
        describe(x, ERR_MALFORMED, origin_of(x->request.url, origin), false, "no HTTP status");
    }
}

/* Handle the end of a transfer. Returns true if the transfer was restarted. */
static bool
finish_or_repeat(struct transfer *t, CURLcode result, struct deadline d)
{
    CURLcode c = result;

    if (addresses_learn(&t->addresses, &c) &&
        curl_multi_remove_handle(t->h->multi, t->easy) == CURLM_OK &&
        curl_multi_add_handle(t->h->multi, t->easy) == CURLM_OK) {
        return true;
    }
    if (c != result) {
        /*
         * addresses_check() has aborted the connection attempt. Replace libcurl's message, which
         * would say that the connection was reset.
         */
        (void)snprintf(t->detail, sizeof(t->detail), "no address accepts a connection");
    }
    read_result(t, c);
    end_transfer(t);
    if (t->x->error.code != -ERR_TLS || t->ca_directory == nullptr) {
        return false;
    }
    /*
     * The server's certificate could not be verified with the system's directory of CA
     * certificates. An administrator may have added a CA only to the bundle file, so retry with the
     * bundle. This is safe even for a write, because the TLS handshake failed before the request
     * was sent.
     */
    t->h->ca_directory = nullptr;
    begin_transfer(t, t->h, t->x, d);
    return true;
}

static int
wait_for_answers(struct http *h, struct deadline d)
{
    int n_running = 1;

    while (n_running > 0) {
        struct curl_waitfd cancel = {.fd = d.cancel_fd, .events = CURL_WAIT_POLLIN};
        const CURLMsg *m = nullptr;
        int queued = 0;

        if (curl_multi_perform(h->multi, &n_running) != CURLM_OK) {
            return -ERR_SYSTEM;
        }
        while ((m = curl_multi_info_read(h->multi, &queued)) != nullptr) {
            char *private = nullptr;

            if (m->msg == CURLMSG_DONE &&
                curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &private) == CURLE_OK) {
                n_running +=
                    finish_or_repeat((struct transfer *)(void *)private, m->data.result, d);
            }
        }
        if (n_running > 0 &&
            curl_multi_poll(h->multi, &cancel, d.cancel_fd >= 0 ? 1 : 0,
                            addresses_check(&h->addresses, POLL_MAX_MS), nullptr) != CURLM_OK) {
            return -ERR_SYSTEM;
        }
        if (cancel.revents != 0) {
            return -ERR_CANCELLED;
        }
    }
    return 0;
}

static int
send_requests(void *arg, struct http_exchange *const *exchanges, size_t n, struct deadline d)
{
    OCF_FREE struct transfer *transfers = NEW(struct transfer, n);
    struct http *h = arg;
    int rc = 0;

    h->room = HTTP_BODIES_MAX;
    for (size_t i = 0; i < n; i++) {
        begin_transfer(&transfers[i], h, exchanges[i], d);
    }
    rc = wait_for_answers(h, d);
    for (size_t i = 0; i < n; i++) {
        if (transfers[i].easy != nullptr) {
            end_transfer(&transfers[i]);
            (void)err_set(&exchanges[i]->error, ERR_CANCELLED,
                          "cancelled before the answer arrived");
        }
    }
    return rc;
}

void
http_exchange_done(struct http_exchange *x)
{
    buf_done(&x->answer.body);
    x->answer = (struct http_answer){};
}

/* --- the transport --------------------------------------------------------------------------- */

/* Check whether a directory has CA certificates with hashed file names such as "1a2b3c4d.0". */
static bool
is_hashed_directory(const char *path)
{
    const struct dirent *entry = nullptr;
    DIR *dir = opendir(path);
    bool found = false;

    if (dir == nullptr) {
        return false;
    }
    while (!found && (entry = readdir(dir)) != nullptr) {
        found = strlen(entry->d_name) == 10 && strspn(entry->d_name, "0123456789abcdef") == 8 &&
                strcmp(entry->d_name + 8, ".0") == 0;
    }
    (void)closedir(dir);
    return found;
}

/*
 * Return the system's hashed directory of CA certificates, or nullptr if there is none. From such a
 * directory OpenSSL loads only the certificates that a handshake needs. Otherwise it must parse the
 * whole CA bundle, which takes about as long as the rest of a monitor action.
 */
static const char *
find_ca_directory(void)
{
    /*
     * libcurl reports its default directory from 7.84 on. On RHEL and Fedora it has none, but
     * update-ca-trust(8) writes the first of these. Debian, Ubuntu and SLES have the second.
     */
    static const char *const usual[] = {"/etc/pki/ca-trust/extracted/pem/directory-hash",
                                        "/etc/ssl/certs"};
#if LIBCURL_VERSION_NUM >= 0x075400
    const curl_version_info_data *v = curl_version_info(CURLVERSION_NOW);

    if (v->age >= CURLVERSION_TENTH && v->capath != nullptr && is_hashed_directory(v->capath)) {
        return v->capath;
    }
#endif
    for (size_t i = 0; i < ARRAY_LEN(usual); i++) {
        if (is_hashed_directory(usual[i])) {
            return usual[i];
        }
    }
    return nullptr;
}

/*
 * Return how many parallel connections RLIMIT_NOFILE allows, or 0 for no limit. Each connection
 * needs up to four file descriptors during its TLS handshake. If the descriptors ran out, OpenSSL
 * would report a damaged trust store, which would mislead the user.
 */
static long
max_connections(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) < 0 || limit.rlim_cur > FDS_PLENTY) {
        return 0;
    }
    return MAX(((long)limit.rlim_cur - FDS_OWN) / FDS_PER_CONNECTION, 1);
}

/* Configure DNS lookups so that they give up quickly and work with little memory. */
static void
prepare_resolver(void)
{
    pthread_attr_t attributes;

    /*
     * libcurl resolves each host name in a separate thread. When we call several regions, a dozen
     * threads may run at once. With the default stack size of several MiB, the threads could exceed
     * the process's memory limit. libcurl would then wrongly report that a name does not resolve.
     * Use smaller stacks to prevent this.
     */
    if (pthread_attr_init(&attributes) == 0) {
        (void)pthread_attr_setstacksize(&attributes, RESOLVER_STACK);
        (void)pthread_setattr_default_np(&attributes);
        (void)pthread_attr_destroy(&attributes);
    }
    /*
     * Make glibc read /etc/nsswitch.conf now. If a resolver thread read the file later, when memory
     * may be short, glibc could abort the process. setnetent() triggers the read without contacting
     * any server.
     */
    setnetent(0);
    endnetent();
    /*
     * By default libc waits five seconds for a name server before it tries the next server. An HTTP
     * attempt would time out before then, so wait only one second. Source: resolv.conf(5),
     * "options" and RES_OPTIONS.
     */
    if (setenv("RES_OPTIONS", "timeout:1 attempts:1", 0) < 0) {
        no_memory();
    }
}

/*
 * Check that ca_file is a regular file, because OpenSSL would hang on a FIFO or a device. Also
 * refuse a world-writable file. If the file is missing, libcurl reports that later.
 */
static int
check_ca_file(const char *path, struct err *e)
{
    struct stat st;

    if (path == nullptr || stat(path, &st) < 0) {
        return 0;
    }
    if (!S_ISREG(st.st_mode)) {
        return err_set(e, ERR_PARAM_LOCAL, "ca_file %s is not a regular file", path);
    }
    if ((st.st_mode & S_IWOTH) != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "ca_file %s is writable by all users", path);
        return err_advise(e, "run chmod o-w on it");
    }
    return 0;
}

int
http_open(const struct http_options *options, struct http_transport *ret, struct err *e)
{
    struct http *h = nullptr;

    TRY(check_ca_file(options->ca_file, e));
    prepare_resolver();
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
        return err_set(e, ERR_SYSTEM, "libcurl cannot be initialised");
    }
    h = NEW(struct http, 1);
    h->options = *options;
    h->ca_directory = options->ca_file == nullptr ? find_ca_directory() : nullptr;
    h->multi = must_have(curl_multi_init());
    (void)curl_multi_setopt(h->multi, CURLMOPT_MAX_TOTAL_CONNECTIONS, max_connections());
    /*
     * By default libcurl keeps four idle connections for each running request. Set a fixed limit
     * instead. Otherwise, after a small batch of requests, libcurl would close connections that the
     * next batch needs.
     */
    (void)curl_multi_setopt(h->multi, CURLMOPT_MAXCONNECTS, IDLE_MAX);
    *ret = (struct http_transport){.send = send_requests, .arg = h};
    return 0;
}

void
http_close(struct http_transport *transport)
{
    struct http *h = transport->arg;

    if (transport->send == send_requests) {
        (void)curl_multi_cleanup(h->multi);
        curl_global_cleanup();
        free(h);
        *transport = (struct http_transport){};
    }
}

/* --- URLs ------------------------------------------------------------------------------------ */

/*
 * Check for what only older versions of libcurl leave in "HOST[:PORT]": a password without a user,
 * and percent-encoded characters. In brackets, a percent sign begins the zone of an IPv6 address.
 */
static bool
is_plain_host(const char *host, size_t len)
{
    return memchr(host, '@', len) == nullptr && (*host == '[' || memchr(host, '%', len) == nullptr);
}

/* Split a URL that libcurl has normalised: "SCHEME://HOST[:PORT]/PATH". */
static bool
split_url(const char *url, struct http_url *ret)
{
    int scheme_len = (int)strcspn(url, ":");
    const char *host = url + scheme_len + strlen("://");
    const char *path = strchrnul(host, '/');
    size_t path_len = strlen(path);

    while (path_len > 0 && path[path_len - 1] == '/') {
        path_len--;
    }
    /* Check the characters again, because libcurl has percent-decoded the host name. */
    if ((strncmp(url, "https:", 6) != 0 && strncmp(url, "http:", 5) != 0) || !text_is_word(url) ||
        !is_plain_host(host, (size_t)(path - host)) || path - host >= HTTP_HOST_MAX ||
        path_len >= HTTP_URL_MAX) {
        return false;
    }
    (void)snprintf(ret->scheme, sizeof(ret->scheme), "%.*s", scheme_len, url);
    (void)snprintf(ret->host, sizeof(ret->host), "%.*s", (int)(path - host), host);
    (void)snprintf(ret->path, sizeof(ret->path), "%.*s", (int)path_len, path);
    return true;
}

int
http_url_parse(const char *url, struct http_url *ret, struct err *e)
{
    const char *rest = text_after_userinfo(url);
    CURLU *u = must_have(curl_url());
    char *normalised = nullptr;
    /*
     * Accept only printable ASCII without blanks. libcurl would convert other characters, and the
     * host or path in the request would differ from the signed host or path.
     */
    CURLUcode c = text_is_word(url) && strpbrk(url, "?#") == nullptr
                      ? curl_url_set(u, CURLUPART_URL, url, CURLU_DISALLOW_USER)
                      : CURLUE_MALFORMED_INPUT;
    bool valid = false;

    if (c == CURLUE_OK) {
        c = curl_url_get(u, CURLUPART_URL, &normalised, CURLU_NO_DEFAULT_PORT);
    }
    if (c == CURLUE_OUT_OF_MEMORY) {
        no_memory();
    }
    valid = c == CURLUE_OK && split_url(normalised, ret);
    curl_free(normalised);
    curl_url_cleanup(u);
    if (!valid) {
        return err_set(e, ERR_PARAM,
                       "\"%s%.200s\" is not a base URL: http://HOST[:PORT][/PATH] or https://...",
                       rest == nullptr ? "" : "...@", rest == nullptr ? url : rest);
    }
    return 0;
}
