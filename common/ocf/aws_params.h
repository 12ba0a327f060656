/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_AWS_PARAMS_H
#define OCF_AWS_AWS_PARAMS_H

#include "aws/client.h"
#include "ocf/param.h"

/*
 * The values of the parameter on_unknown, which sets the result of a recurring monitor while AWS
 * does not answer. Keep them in the same order as the parameter's `allowed` list.
 */
enum on_unknown { ON_UNKNOWN_DEGRADED, ON_UNKNOWN_OK, ON_UNKNOWN_FAIL };

/*
 * The values of the parameter on_drift, which sets how a recurring monitor reacts to a change made
 * outside the cluster. Keep them in the same order as the parameter's `allowed` list.
 */
enum on_drift { ON_DRIFT_REPORT, ON_DRIFT_REPAIR, ON_DRIFT_AUTO };

/* The parameters of all agents that call AWS. Each agent's struct contains this struct. */
struct aws_params {
    struct aws_options client;
    enum on_unknown on_unknown;
    uint64_t unknown_limit_ms;
    enum on_drift on_drift;
};

/*
 * Tables of parameters for struct aws_params. In a struct param_table, `base` is the offset of
 * struct aws_params in the agent's struct.
 */
extern const struct param aws_params_rows[];          /* all but on_drift */
extern const struct param aws_params_drift_rows[];    /* on_drift, for agents that can repair */
extern const struct param aws_params_metadata_rows[]; /* metadata_url, for agents without AWS */

/*
 * The table with the parameter `interface`. In a struct param_table, set `base` to the offset of
 * the string that receives the interface name. The string stays NULL if the user wants the primary
 * interface.
 */
extern const struct param aws_params_interface_rows[];

#endif
