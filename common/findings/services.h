/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FINDINGS_SERVICES_H
#define OCF_AWS_FINDINGS_SERVICES_H

#include "cluster/services.h"
#include "findings/finding.h"

/*! \brief The same as services_collect(), and report the resources that are not tied properly. */
void services_find(const struct cib *c, struct services *ret, struct findings *findings);

/*! \brief Whether a finding is about a service or one of its resources. */
bool service_is_subject(const struct cib *c, const struct service *s, const struct finding *f);

#endif
