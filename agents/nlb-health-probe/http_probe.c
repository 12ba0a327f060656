/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Parse the request of an HTTP health check, and write the answer. listener.c receives and sends
 * the bytes.
 */
#include "http_probe.h"

#include <ctype.h>
#include <stdio.h>

constexpr int PROXY_SIGNATURE_LEN = 12;
constexpr int PROXY_FIXED_LEN = 16; /* length of a proxy protocol header without its addresses */

static const char proxy_signature[] = "\r\n\r\n\0\r\nQUIT\n";

/* The reason phrase of each HTTP status. The last row, 503, is also used for unlisted statuses. */
static const struct answer {
    int status;
    const char *reason;
} answers[] = {{200, "OK"}, {400, "Bad Request"}, {404, "Not Found"}, {503, "Service Unavailable"}};

/* Return true if `text` begins with `prefix`, or if `text` is the beginning of `prefix`. */
static bool
may_begin_with(const char *text, size_t len, const char *prefix, size_t prefix_len)
{
    return memcmp(text, prefix, len < prefix_len ? len : prefix_len) == 0;
}

/* Return the HTTP status with which to answer a request line, "METHOD TARGET VERSION". */
static int
status_of_line(const char *line, const char *path)
{
    static const char scheme[] = "http://";
    const char *target = line + strcspn(line, " ") + 1;
    const char *version = target + strcspn(target, " ");
    size_t len = 0;

    if (version == target ||
        (strcmp(version, " HTTP/1.1") != 0 && strcmp(version, " HTTP/1.0") != 0)) {
        return 400;
    }
    if (strncmp(target, scheme, strlen(scheme)) == 0) {
        target += strlen(scheme);
        target += strcspn(target, "/ "); /* skip the host */
    }
    len = strcspn(target, "? ");
    return len == strlen(path) && strncmp(target, path, len) == 0 ? 200 : 404;
}

static int
status_of_request(const char *text, size_t len, const char *path, bool *ret_head_only)
{
    char line[HTTP_PROBE_HEAD_MAX + 1] = "";

    if (!may_begin_with(text, len, "GET ", 4) && !may_begin_with(text, len, "HEAD ", 5)) {
        return 400;
    }
    for (size_t i = 0; i < len && text[i] != '\n'; i++) {
        if (!iscntrl((unsigned char)text[i])) {
            line[i] = text[i];
        } else if (text[i] != '\r' || !may_begin_with(text + i, len - i, "\r\n", 2)) {
            return 400;
        }
    }
    /* A request ends with an empty line. Lines may end with LF instead of CR LF. */
    if (memmem(text, len, "\n\r\n", 3) == nullptr && memmem(text, len, "\n\n", 2) == nullptr) {
        return 0;
    }
    *ret_head_only = line[0] == 'H';
    return status_of_line(line, path);
}

int
http_probe_status(const char *text, size_t len, const char *path, bool *ret_head_only)
{
    size_t skipped = 0;
    int status = 0;

    *ret_head_only = false;
    if (may_begin_with(text, len, proxy_signature, PROXY_SIGNATURE_LEN)) {
        const unsigned char *field = nullptr;

        if (len < PROXY_FIXED_LEN) {
            return 0;
        }
        field = (const unsigned char *)text + PROXY_SIGNATURE_LEN;
        skipped = PROXY_FIXED_LEN + ((size_t)field[2] << 8) + field[3];
        /* Accept only proxy protocol version 2, with the command LOCAL (0x20) or PROXY (0x21). */
        if ((field[0] != 0x20 && field[0] != 0x21) || skipped >= HTTP_PROBE_HEAD_MAX) {
            return 400;
        }
    }
    if (len > skipped) {
        status = status_of_request(text + skipped, len - skipped, path, ret_head_only);
    }
    return status == 0 && len >= HTTP_PROBE_HEAD_MAX ? 400 : status;
}

size_t
http_probe_answer(int status, bool head_only, char out[HTTP_PROBE_ANSWER_MAX])
{
    const struct answer *a = answers;

    while (a->status != status && a->status != 503) {
        a++;
    }
    (void)snprintf(out, HTTP_PROBE_ANSWER_MAX,
                   "HTTP/1.1 %d %s\r\nContent-Type: text/plain\r\nContent-Length: %zu\r\n"
                   "Cache-Control: no-store\r\nConnection: close\r\n\r\n%s%s",
                   a->status, a->reason, strlen(a->reason) + 1, head_only ? "" : a->reason,
                   head_only ? "" : "\n");
    return strlen(out);
}
