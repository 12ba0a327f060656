/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_FAKE_INSTANCE_H
#define OCF_AWS_TESTS_FAKE_INSTANCE_H

#include "fake_http.h"

#include "ocf/agent.h"

/*
 * A simulated EC2 instance. Its network interface is the loopback, which every host has. IMDS and
 * AWS answer from the script of struct fake.
 */

#define FAKE_IMDS    "http://192.0.2.254"
#define FAKE_LINK    "lo"
#define FAKE_MAC     "00:00:00:00:00:00"
#define FAKE_MACS    "/latest/meta-data/network/interfaces/macs/" FAKE_MAC "/"
#define FAKE_ENI     "eni-0123456789abcdef0"
#define FAKE_VPC     "vpc-0123456789abcdef0"
#define FAKE_SUBNET  "subnet-0123456789abcdef0"
#define FAKE_ANOTHER "eni-0fedcba9876543210" /* the ENI of another node */

/* Rules for the script. */
#define IMDS_GIVES_TOKEN       {.method = "PUT", .status = 200, .answer = "imds-token"}
#define IMDS_GIVES(path, text) {.url = FAKE_IMDS path, .status = 200, .answer = (text)}
#define IMDS_LACKS(path)       {.url = FAKE_IMDS path, .status = 404}
#define IMDS_GIVES_IDS                                                                             \
    IMDS_GIVES(FAKE_MACS "interface-id", FAKE_ENI), IMDS_GIVES(FAKE_MACS "vpc-id", FAKE_VPC),      \
        IMDS_GIVES(FAKE_MACS "subnet-id", FAKE_SUBNET)

/*!
 * \brief Make the context that the callbacks of an agent get, for a recurring monitor of "vip"
 *
 * \param[in] agent  borrowed; nullptr: an agent that has only a name
 */
void fake_instance_init(struct fake *f, struct ocf_ctx *ctx, const struct ocf_agent *agent);

void fake_instance_done(struct ocf_ctx *ctx);

/*! \brief Give the context other parameters, which are borrowed. */
void fake_instance_set_params(struct ocf_ctx *ctx, const struct aws_params *params);

/*! \brief The result that validate-all would have with the findings so far. */
int fake_instance_exit_code(const struct ocf_ctx *ctx);
const char *fake_instance_exit_reason(const struct ocf_ctx *ctx);

/*! \brief Return what validate-all prints for findings, and free them. Static storage. */
const char *fake_instance_print(struct findings *list);

#define FAKE_INSTANCE OCF_CLEANUP(fake_instance_done) struct ocf_ctx

/* Captured output of stderr. */
struct fake_instance_stderr {
    int saved;
    int fd;
};

/*! \brief Capture stderr until fake_instance_stderr_end(). Do not use assertions in between: their
 *         messages would be lost. */
void fake_instance_stderr_begin(struct fake_instance_stderr *s);

/*! \brief Restore stderr, and copy the captured text into \p ret, which has \p size bytes. */
void fake_instance_stderr_end(struct fake_instance_stderr *s, char *ret, size_t size);

#endif
