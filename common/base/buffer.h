/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_BUFFER_H
#define OCF_AWS_BUFFER_H

#include "base/macros.h"

/*
 * A byte buffer that grows up to a fixed maximum. A NUL always follows the content, so `data` is a
 * C string, unless `data` is nullptr or the content itself contains a NUL. The memory of a secret
 * buffer is wiped before it is freed.
 *
 * Once the buffer has overflowed, every further attempt to append fails too. A caller that appends
 * several times therefore needs to check only the last result, or the flag `overflowed`.
 */
struct buf {
    char *data; /* nullptr until something is added */
    size_t len;
    size_t cap;
    size_t max; /* maximum length of the content in bytes, without the NUL after the content */
    bool secret;
    bool overflowed; /* an addition did not fit; buf_done() resets this flag */
};

#define BUF_INIT(max_)        ((struct buf){.max = (max_)})
#define BUF_INIT_SECRET(max_) ((struct buf){.max = (max_), .secret = true})

/*!
 * \brief Append bytes
 *
 * \return 0; -ERR_TOO_BIG if the buffer has overflowed. Its content is then unchanged.
 */
int buf_add(struct buf *b, const void *data, size_t len);

/*! \brief Append a C string. Returns the same as buf_add(). */
int buf_adds(struct buf *b, const char *s);

/*! \brief Append the strings of an array that ends with nullptr. Returns the same as buf_add(). */
int buf_cat(struct buf *b, const char *const *strings);

/* Append several strings. Unlike buf_addf(), this macro leaves no copy of a secret in memory. */
#define BUF_CAT(b, ...) buf_cat((b), (const char *const[]){__VA_ARGS__, nullptr})

/*!
 * \brief Append formatted text. Returns the same as buf_add()
 *
 * Do not use this function for secrets, because printf() may leave copies of them in memory.
 */
int buf_addf(struct buf *b, const char *format, ...) OCF_PRINTF(2, 3);

/*!
 * \brief Append \p s with percent-encoding (RFC 3986)
 *
 * Encodes all characters except A-Z a-z 0-9 - . _ ~ and the characters in \p keep. Returns the same
 * as buf_add().
 */
int buf_add_uri(struct buf *b, const char *s, const char *keep);

/*!
 * \brief Append \p s, escaped for XML elements and quoted attributes. Returns the same as buf_add()
 */
int buf_add_xml(struct buf *b, const char *s);

/*!
 * \brief Append everything that can be read from a descriptor
 *
 * \return 0; -ERR_SYSTEM, with errno set, if a read fails; other errors as from buf_add()
 */
int buf_read(struct buf *b, int fd) OCF_MUST_CHECK;

/*! \brief The content as a C string, valid until the buffer changes; "" if the buffer is empty. */
const char *buf_str(const struct buf *b);

/*! \brief Empty a buffer and free its memory. The buffer can then be used again. */
void buf_done(struct buf *b);

#define OCF_BUF OCF_CLEANUP(buf_done)

#endif
