/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HTTP_PROBE_H
#define OCF_AWS_HTTP_PROBE_H

#include "base/macros.h"

/* These functions parse and answer HTTP health checks. They do no input or output. */

/*
 * Maximum number of bytes that are read from a client. The proxy protocol header and the HTTP
 * request together must fit into this size.
 */
constexpr int HTTP_PROBE_HEAD_MAX = 2048;
constexpr int HTTP_PROBE_ANSWER_MAX = 256;

/*!
 * \brief Parse the bytes that a client has sent so far, and choose the HTTP status of the answer
 *
 * If the bytes cannot be the beginning of a health check, the status is 400 at once. Otherwise the
 * function waits for the complete request, because closing a socket that has unread bytes could
 * discard the answer.
 *
 * A proxy protocol header (version 2) before the request is skipped. A load balancer sends this
 * header with its health checks if the target group has proxy_protocol_v2.enabled.
 *
 * \param[in]  text           all bytes received so far, at most HTTP_PROBE_HEAD_MAX
 * \param[in]  path           path that returns 200; it begins with "/"
 * \param[out] ret_head_only  true if the method is HEAD, so that the answer must have no body; not
 *                            valid if the function returns 0
 *
 * \return 0 if the request is not complete yet; 200; 404 for another path; 400 if the request is
 *         too long, or is not an HTTP/1.0 or HTTP/1.1 GET or HEAD request
 *
 * Source: RFC 9112, sections 2.2, 3 and 3.2; the proxy protocol, section 2.2.
 */
int http_probe_status(const char *text, size_t len, const char *path,
                      bool *ret_head_only) OCF_MUST_CHECK;

/*!
 * \brief Write an HTTP answer into \p out
 *
 * The caller must close the connection after sending the answer.
 *
 * \param[in] status  a result of http_probe_status(), or 503
 *
 * \return the length of the answer
 */
size_t http_probe_answer(int status, bool head_only, char out[HTTP_PROBE_ANSWER_MAX]);

#endif
