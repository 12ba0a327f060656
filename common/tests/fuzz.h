/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_FUZZ_H
#define OCF_AWS_TESTS_FUZZ_H

#include "fake_instance.h"

/*
 * Shared code of the libFuzzer targets. A target is one function, fuzz_run(). It passes the input
 * to a parser, and appends all results to a trace. Each input runs twice, and both traces must be
 * equal.
 *
 * Network answers are taken from the input. Lines of FUZZ_CUT split it into pieces: the first
 * request gets the first piece, and when none is left, the last piece is used again. A piece is the
 * body of an answer with status 200. A different first line selects another answer:
 *
 *   STATUS [DATE [REQUEST-ID]]   status and headers; DATE in seconds since 1970
 *   -NAME                        an error of the transport: "-TIMEOUT"
 *
 * Source: LLVM documentation, "libFuzzer - a library for coverage-guided fuzz testing".
 */

#define FUZZ_CUT "%%"
constexpr int FUZZ_TRACE_MAX = 8 * 1024 * 1024;

/* Timeout for local sockets. It is long, because a pause of the machine is not a finding. */
constexpr int FUZZ_PATIENCE_MS = 3600000;

/*!
 * \brief The target; \p text ends with a NUL, and reading beyond it is an error
 *
 * \param[out] trace  the results, written by fuzz_say()
 */
void fuzz_run(const char *text, size_t len, struct buf *trace);

/* The interface of libFuzzer. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned seed);
size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t max_size);

/*! \brief Print the failed check and abort, which libFuzzer reports as a finding. */
[[noreturn]] void fuzz_fail(const char *file, int line, const char *what);

#define FUZZ_CHECK(condition)                                                                      \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            fuzz_fail(__FILE__, __LINE__, #condition);                                             \
        }                                                                                          \
    } while (0)

/*! \brief Append a text to the trace. */
void fuzz_say(struct buf *trace, const char *format, ...) OCF_PRINTF(2, 3);

/*! \brief Check an address, and append it to the trace. */
void fuzz_say_addr(struct buf *trace, const struct addr *a);

/*!
 * \brief Check an error and its exit reason, and append them to the trace
 *
 * The text must be one non-empty line of UTF-8. The exit reason must fit into Pacemaker's limit.
 * The code must be the returned one.
 */
void fuzz_error(struct buf *trace, int rc, const struct err *e);

/*! \brief Check that a text is valid UTF-8 without control characters. */
void fuzz_line(const char *text);

/*! \brief Check that a text is one printable ASCII word, or empty. */
void fuzz_word(const char *text);

/*! \brief Check that an id is "PREFIX-" and digits, or empty if \p may_be_empty. */
void fuzz_id(const char *id, const char *prefix, bool may_be_empty);

/* --- the network ---------------------------------------------------------------------------- */

/*! \brief Use this text for all following answers. Returns a session, which borrows the text. */
struct aws_session *fuzz_answers(const char *text, size_t len);

/*! \brief Get the next piece of a text; false: there are no more. */
bool fuzz_next_piece(const char **rest, size_t *rest_len, const char **ret, size_t *ret_len);

/*! \brief A distant deadline on a clock that advances only during sleeps. */
struct deadline fuzz_deadline(void);

/*! \brief Make the context of a recurring monitor with an empty state directory. Free with
 *         fake_instance_done(). */
void fuzz_node(struct ocf_ctx *ret);

/*! \brief The transport of fuzz_answers(). */
const struct http_transport *fuzz_transport(void);

/*! \brief The state directory of fuzz_node(). */
const struct cache *fuzz_cache(void);

/* --- mutations ------------------------------------------------------------------------------ */

/*!
 * \brief Mutate whole XML elements, because random changes of bytes mostly make XML ill-formed
 *
 * Deletes, duplicates, moves or fills an element, or uses the mutation of libFuzzer.
 */
size_t fuzz_mutate_xml(uint8_t *data, size_t size, size_t max_size, unsigned seed);

#define FUZZ_XML_MUTATOR                                                                           \
    size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned seed)     \
    {                                                                                              \
        return fuzz_mutate_xml(data, size, max_size, seed);                                        \
    }

#endif
