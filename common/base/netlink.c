/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Send a request to the kernel through rtnetlink, and collect the whole answer. The callers parse
 * the messages of the answer.
 */
#include "base/netlink.h"

#include <errno.h>
#include <sys/time.h>

constexpr int ANSWER_TIMEOUT_S = 2;  /* only a safeguard, as the kernel answers at once */
constexpr int ANSWER_MAX = 64 << 20; /* enough for 40,000 links */
constexpr int CHUNK_SIZE = 32768;    /* the kernel sends a long list in parts of up to this size */
constexpr int DUMP_TRIES = 10;
constexpr int ERRNO_MAX = 4095; /* MAX_ERRNO in the kernel's err.h */

void
netlink_init(struct netlink *n, uint16_t type, uint16_t flags, const void *info, size_t len)
{
    *n = (struct netlink){
        .protocol = NETLINK_ROUTE, .info_len = len, .answer = BUF_INIT(ANSWER_MAX)};
    /* The kernel answers RTM_GETLINK with RTM_NEWLINK, RTM_GETADDR with RTM_NEWADDR, and so on. */
    n->answer_type = (uint16_t)(type + RTM_NEWLINK - RTM_GETLINK);
    n->request = mnl_nlmsg_put_header(n->request_data);
    n->request->nlmsg_type = type;
    n->request->nlmsg_flags = NLM_F_REQUEST | flags;
    n->request->nlmsg_seq = 1;
    memcpy(mnl_nlmsg_put_extra_header(n->request, len), info, len);
}

static int
fail_with(int error)
{
    errno = error;
    return MNL_CB_ERROR;
}

static int
on_message(const struct nlmsghdr *h, void *arg)
{
    struct netlink *n = arg;

    if (h->nlmsg_type != n->answer_type || mnl_nlmsg_get_payload_len(h) < n->info_len) {
        return fail_with(EBADMSG);
    }
    if (n->take != nullptr) {
        n->message = h;
        n->take(n, n->take_arg);
        n->message = nullptr;
        return MNL_CB_OK;
    }
    return buf_add(&n->answer, h, MNL_ALIGN(h->nlmsg_len)) == 0 ? MNL_CB_OK : fail_with(E2BIG);
}

/* Both NLMSG_ERROR and NLMSG_DONE begin with 0 for success, or with a negative errno. */
static int
on_end(const struct nlmsghdr *h, void *)
{
    const int *result = mnl_nlmsg_get_payload(h);

    if (mnl_nlmsg_get_payload_len(h) < sizeof(*result) || *result < -ERRNO_MAX) {
        return fail_with(EBADMSG);
    }
    return *result >= 0 ? MNL_CB_STOP : fail_with(-*result);
}

static void
close_p(struct mnl_socket **s)
{
    if (*s != nullptr) {
        (void)mnl_socket_close(*s);
    }
}

/*
 * Send the request and read the answer. Each request uses a new socket, so that unread parts of an
 * earlier answer cannot be mistaken for the new answer.
 */
static int
exchange(struct netlink *n)
{
    static const struct timeval limit = {.tv_sec = ANSWER_TIMEOUT_S};
    mnl_cb_t on_control[] = {[NLMSG_ERROR] = on_end, [NLMSG_DONE] = on_end};
    alignas(struct nlmsghdr) char chunk[CHUNK_SIZE];
    OCF_CLEANUP(close_p) struct mnl_socket *s = mnl_socket_open2(n->protocol, SOCK_CLOEXEC);
    int verdict = MNL_CB_OK;

    if (s == nullptr || mnl_socket_bind(s, 0, MNL_SOCKET_AUTOPID) < 0 ||
        setsockopt(mnl_socket_get_fd(s), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0 ||
        mnl_socket_sendto(s, n->request, n->request->nlmsg_len) < 0) {
        return errno;
    }
    while (verdict == MNL_CB_OK) {
        ssize_t len = TEMP_FAILURE_RETRY(mnl_socket_recvfrom(s, chunk, sizeof(chunk)));

        if (len < 0) {
            return errno == EAGAIN ? ETIMEDOUT : errno;
        }
        verdict = mnl_cb_run2(chunk, (size_t)len, n->request->nlmsg_seq, mnl_socket_get_portid(s),
                              on_message, n, on_control, ARRAY_LEN(on_control));
    }
    return verdict == MNL_CB_STOP ? 0 : errno;
}

int
netlink_send(struct netlink *n)
{
    int error = EINTR; /* libmnl reports EINTR if a list changes while it is being read */

    for (int i = 0; error == EINTR && i < DUMP_TRIES; i++) {
        buf_done(&n->answer);
        error = exchange(n);
    }
    return error;
}

const void *
netlink_next(struct netlink *n)
{
    if (n->next == n->answer.len) {
        return nullptr;
    }
    n->message = (const struct nlmsghdr *)(n->answer.data + n->next);
    n->next += MNL_ALIGN(n->message->nlmsg_len);
    return mnl_nlmsg_get_payload(n->message);
}

const struct nlattr *
netlink_attr(struct netlink *n, uint16_t type, enum mnl_attr_data_type kind)
{
    const struct nlattr *attr = nullptr;

    mnl_attr_for_each(attr, n->message, n->info_len)
    {
        if (mnl_attr_get_type(attr) == type) {
            n->malformed = n->malformed || mnl_attr_validate(attr, kind) < 0;
            return n->malformed ? nullptr : attr;
        }
    }
    return nullptr;
}

int
netlink_index(struct netlink *n, uint16_t type)
{
    const struct nlattr *attr = netlink_attr(n, type, MNL_TYPE_U32);

    return attr == nullptr ? 0 : (int)mnl_attr_get_u32(attr);
}

void
netlink_done(struct netlink *n)
{
    buf_done(&n->answer);
}
