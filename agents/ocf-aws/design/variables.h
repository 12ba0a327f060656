/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_VARIABLES_H
#define OCF_AWS_VARIABLES_H

#include "design/design.h"

/* What a design tells the scripts. Values reach a script only as variables. */

/*! \brief Return the variables of a service in aws.sh. */
struct map variables_for_aws(const struct design *d);

/*! \brief Return the variables of the steps on the nodes. See agents/steps/run. */
struct map variables_for_steps(const struct design *d);

#endif
