/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ANSWER_H
#define OCF_AWS_ANSWER_H

/* An error, a timeout or a refused login is ANSWER_UNKNOWN, and never ANSWER_NO. */
enum answer { ANSWER_UNKNOWN, ANSWER_NO, ANSWER_YES };

#endif
