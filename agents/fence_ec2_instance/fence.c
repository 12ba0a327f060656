/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Code shared by several actions: EC2 sessions, time limits and messages. */
#include "fence.h"

#include "base/text.h"
#include "cluster/cib.h"

#include <stdio.h>

struct deadline
fence_cluster_deadline(const struct fence *f)
{
    return f->options->waits ? deadline_in(&clock_system, nullptr, CIB_LIMIT_MS, -1) : f->deadline;
}

struct deadline
fence_limit_request(struct fence *f)
{
    /*
     * The `off`, `reboot` and `on` actions have their own retry loops, so each request is limited
     * to api_timeout. Between requests, the action can then report problems and notice that an
     * operator has confirmed that the node is down.
     */
    f->request = f->options->waits
                     ? deadline_cap(f->deadline, f->options->aws.client.api_timeout_ms)
                     : f->deadline;
    return f->request;
}

int
fence_open_session(struct fence *f, struct err *e)
{
    const char *region = f->options->region;

    (void)fence_limit_request(f);
    return region == nullptr
               ? aws_client_session(&f->client, f->request, &f->session, e)
               : aws_client_session_in(&f->client, region, f->request, &f->session, e);
}

bool
fence_is_for_cluster(const struct fence *f)
{
    return f->options->by_pacemaker && f->options->nodename != nullptr;
}

uint64_t
fence_took_ms(const struct fence *f)
{
    return f->earlier_ms + deadline_now_ms(f->deadline) - f->begun_ms;
}

bool
fence_is_off(enum ec2_instance_state state)
{
    return state == EC2_INSTANCE_STOPPED || state == EC2_INSTANCE_TERMINATED;
}

bool
fence_is_final(int code)
{
    enum err_class class = err_class(code);

    return class == ERR_CLASS_CONFIG || class == ERR_CLASS_ENVIRONMENT ||
           class == ERR_CLASS_DENIED || class == ERR_CLASS_NOT_FOUND ||
           class == ERR_CLASS_CONFLICT || class == ERR_CLASS_BUG || code == -ERR_CANCELLED;
}

void
fence_print(const struct fence *f, int priority, const char *format, ...)
{
    char text[2 * ERR_TEXT_MAX];
    va_list args;

    va_start(args, format);
    text_format_line(text, sizeof(text), format, args);
    va_end(args);
    log_at(priority, "%s", text);
    if (!f->options->quiet) {
        (void)fprintf(stderr, "%s\n", text);
    }
}
