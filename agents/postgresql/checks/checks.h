/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_CHECKS_H
#define OCF_AWS_POSTGRESQL_CHECKS_H

#include "base/error.h"

/*! \brief Read a request of database_check() from the standard input, and print the findings. */
int checks_answer(struct err *e) OCF_MUST_CHECK;

#endif
