/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DEVICE_CLIENT_H
#define OCF_AWS_DEVICE_CLIENT_H

#include "aws/client.h"
#include "cluster/cib.h"

/* A client with the credentials, the endpoint and the proxy of a fence device for EC2. */
struct device_client {
    const struct xml_node *device;
    const char *region;  /* of the instances that it fences; nullptr for this node's region */
    bool is_outside_ec2; /* this node may have no metadata service */
    struct aws_options options;
    struct aws_client client;
    bool shares_transport;
    struct buf *secrets; /* parameters that cibsecret keeps outside the CIB */
    size_t n_secrets;
};

/*!
 * \brief Set up the client of a device. Sends no request yet
 *
 * \param[in] caller  gives the state directory, and what the device cannot configure
 *
 * \return free it with device_client_free()
 */
struct device_client *device_client_new(const struct xml_node *device,
                                        const struct aws_client *caller)
    __attribute__((returns_nonnull));

void device_client_free(struct device_client *c);

/*! \brief The session with which the device finds and stops instances. */
int device_client_session(struct device_client *c, struct deadline d, struct aws_session **ret,
                          struct err *e) OCF_MUST_CHECK;

#endif
