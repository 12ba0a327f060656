/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NETLINK_H
#define OCF_AWS_NETLINK_H

#include "base/buffer.h"

#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>

/*
 * A request to the kernel through rtnetlink, and its answer. The request consists of a fixed
 * struct, such as struct ifaddrmsg, followed by attributes. Each message of the answer begins with
 * a struct of the same type. For another protocol, set `protocol`, `answer_type` and `info_len`
 * after netlink_init().
 */
struct netlink {
    struct nlmsghdr *request; /* add attributes with mnl_attr_put() */
    alignas(struct nlmsghdr) char request_data[256];
    int protocol;                   /* NETLINK_ROUTE */
    uint16_t answer_type;           /* nlmsg_type of the messages of the answer */
    size_t info_len;                /* size of the fixed struct of the answer */
    struct buf answer;              /* all messages */
    size_t next;                    /* offset of the next message in `answer` */
    const struct nlmsghdr *message; /* the current message */
    bool malformed;                 /* an attribute did not have the expected data type */
    /*
     * If set, this is called for each message as the current one, and `answer` stays empty. Use it
     * for a list of any length. It sees messages again if the request is repeated.
     */
    void (*take)(struct netlink *n, void *arg);
    void *take_arg;
};

/*! \brief Begin a request whose fixed struct is \p info. Free \p n with netlink_done(). */
void netlink_init(struct netlink *n, uint16_t type, uint16_t flags, const void *info, size_t len);

/*!
 * \brief Send the request, and wait for the whole answer
 *
 * If the kernel changes a list while it is sending the list, the request is repeated.
 *
 * \return 0 or an errno, such as EINTR if the list changed during every attempt, or ETIMEDOUT if
 *         the kernel did not answer
 */
int netlink_send(struct netlink *n) OCF_MUST_CHECK;

/*! \brief Go to the next message of the answer, and return its payload, or nullptr at the end. */
const void *netlink_next(struct netlink *n);

/*! \brief Return an attribute of the current message, or nullptr if it is absent or malformed. */
const struct nlattr *netlink_attr(struct netlink *n, uint16_t type, enum mnl_attr_data_type kind);

/*! \brief Return the interface index in an attribute of the current message, or 0 if absent. */
int netlink_index(struct netlink *n, uint16_t type);

void netlink_done(struct netlink *n);

#define OCF_NETLINK OCF_CLEANUP(netlink_done)

#endif
