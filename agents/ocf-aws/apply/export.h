/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EXPORT_H
#define OCF_AWS_EXPORT_H

#include "apply/recall.h"

/*! \brief Return a definition that makes a service as it is, and note what none can express. */
struct definition export_service(const struct scene *s, const struct design *present,
                                 struct list *notes);

#endif
