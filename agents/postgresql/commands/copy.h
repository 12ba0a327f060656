/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_COPY_H
#define OCF_AWS_POSTGRESQL_COMMANDS_COPY_H

#include "commands/host.h"

/* A new copy of the database at an address, with its tablespaces. A failure ends the program. */

/*! \brief Fill the empty directory h->data. */
void copy_database(struct host *h, const char *address);

/*!
 * \brief Give up the data of this node for a copy
 *
 * The old database keeps its state, and may go on running, for as long as there is room for both.
 * After an interruption, the directory has the old data, has the new data, or is absent.
 *
 * \param[in] retire  is called before the old data goes, which can be twice, and with \p is_fetched
 *                    before the new data takes its place
 */
void copy_replace(struct host *h, const char *address,
                  void (*retire)(struct host *h, bool is_fetched));

/*! \brief The same for a link or a mount point. The data is marked as unusable, and erased first.
 */
void copy_in_place(struct host *h, const char *address,
                   void (*retire)(struct host *h, bool is_fetched));

/*! \brief Fail if another file system is mounted inside the data directory. */
void copy_require_no_inner_mount(struct host *h);

/*! \brief Return what the operator agrees to before the data is replaced. */
const char *copy_describe_loss(const struct host *h, const char *address);

[[noreturn]] void copy_refuse_foreign(const struct host *h, const char *address);

#endif
