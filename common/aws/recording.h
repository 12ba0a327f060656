/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RECORDING_H
#define OCF_AWS_RECORDING_H

#include "aws/http.h"

constexpr int RECORDING_FILES_MAX = 500; /* files in the directory */
/* Bytes of an anonymized body; a longer one is left out. */
constexpr int RECORDING_BODY_MAX = 128 * 1024;
constexpr int RECORDING_WAIT_MS = 2000; /* time that one action may spend on all its recordings */

/* The state of one action's recordings. All sessions of the action share it. */
struct recorder {
    const char *dir; /* the parameter record_dir; nullptr or "": nothing is recorded */
    uint64_t spent_ms;
};

/* What a recording has of a request. */
struct recorded_request {
    const char *action;
    const char *method;
    const char *path;
    const struct buf *body;
};

/*!
 * \brief Write the request of a call and an answer to a file, anonymized
 *
 * The name of the file is ACTION-STATUS-HASH.http, so equal recordings are stored once. The
 * function takes at most a tenth of the time that is left until \p d. After a failure it logs a
 * warning and sets r->dir to nullptr.
 *
 * \param[in,out] r  may be nullptr
 */
void recording_write(struct recorder *r, const struct recorded_request *c,
                     const struct http_answer *answer, struct deadline d);

#endif
