/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Choose the exit code for a state or an error. All functions are pure. */
#include "ocf/result.h"

#include <crm/common/results.h>

int
result_exit_code(enum ocf_state v, enum ocf_operation operation, enum ocf_state local,
                 enum on_unknown on_unknown)
{
    static const int chosen[] = {[ON_UNKNOWN_DEGRADED] = PCMK_OCF_DEGRADED,
                                 [ON_UNKNOWN_OK] = PCMK_OCF_OK,
                                 [ON_UNKNOWN_FAIL] = PCMK_OCF_UNKNOWN_ERROR};
    bool recurring = operation == OCF_OP_MONITOR;

    const enum ocf_state state = v == OCF_UNKNOWN && !recurring ? local : v;

    switch (state) {
    case OCF_ACTIVE:
    case OCF_PROPAGATING:
        return PCMK_OCF_OK;
    case OCF_DEGRADED:
        return recurring ? PCMK_OCF_DEGRADED : PCMK_OCF_OK;
    case OCF_ELSEWHERE:
    case OCF_INACTIVE:
        return PCMK_OCF_NOT_RUNNING;
    case OCF_UNKNOWN:
        return recurring ? chosen[on_unknown] : PCMK_OCF_UNKNOWN_ERROR;
    case OCF_FAILED:
        break;
    }
    return PCMK_OCF_UNKNOWN_ERROR;
}

int
result_exit_code_of_error(int code)
{
    if (code == -ERR_PARAM_LOCAL) {
        return PCMK_OCF_INVALID_PARAM;
    }
    if (err_class(code) == ERR_CLASS_CONFIG) {
        return PCMK_OCF_NOT_CONFIGURED;
    }
    if (err_class(code) == ERR_CLASS_DENIED) {
        return PCMK_OCF_INSUFFICIENT_PRIV;
    }
    return code == 0 ? PCMK_OCF_OK : PCMK_OCF_UNKNOWN_ERROR;
}

bool
ocf_is_healthy(int exit_code)
{
    return exit_code == PCMK_OCF_OK || exit_code == PCMK_OCF_RUNNING_PROMOTED;
}

bool
ocf_is_degraded(int exit_code)
{
    return exit_code == PCMK_OCF_DEGRADED || exit_code == PCMK_OCF_DEGRADED_PROMOTED;
}
