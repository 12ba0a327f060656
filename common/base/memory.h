/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MEMORY_H
#define OCF_AWS_MEMORY_H

#include "base/macros.h"

/*
 * These allocations never return nullptr: if memory runs out, the action ends at once. Each action
 * chooses a safe exit code for this case in advance, so no function has to return an out-of-memory
 * error.
 */

/*! \brief Choose the exit code of no_memory(). It is 1 until this function is called. */
void no_memory_exits_with(int exit_code);

/*! \brief End the program with the exit reason "out of memory". */
[[noreturn]] void no_memory(void);

/*! \brief Return \p allocated, the result of an allocation; call no_memory() if it is nullptr. */
void *must_have(void *allocated) __attribute__((returns_nonnull));

/* Allocate `n` zeroed items, which the caller frees. Never returns nullptr, even for 0 items. */
#define NEW(type, n) ((type *)must_have(calloc((n) > 0 ? (n) : 1, sizeof(type))))

#endif
