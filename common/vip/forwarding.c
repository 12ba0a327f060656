/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out whether the kernel forwards the packets that arrive on an interface.
 *
 * Source: Linux, Documentation/networking/ip-sysctl.rst.
 */
#include "vip/forwarding.h"

#include "base/netif.h"
#include "vip/not_checked.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

constexpr int SETTING_MAX = 64;
#define IPV4_SWITCH "net.ipv4.ip_forward"
#define IPV6_SWITCH "net.ipv6.conf.all.forwarding"

static const int families[] = {AF_INET, AF_INET6};

/* The name of a setting, as sysctl(8) takes it. */
struct setting {
    char name[SETTING_MAX];
};

/* In the name of a setting, dots and slashes have the opposite meaning than in its path. */
static void
swap_separators(char *text)
{
    for (char *c = strpbrk(text, "./"); c != nullptr; c = strpbrk(c + 1, "./")) {
        *c = *c == '.' ? '/' : '.';
    }
}

static struct setting
setting_of(const struct forwarding_input *in, const char *protocol, const char *leaf)
{
    struct setting s;

    (void)snprintf(s.name, sizeof(s.name), "net/%s/conf/%s/%s", protocol, in->interface, leaf);
    swap_separators(s.name);
    return s;
}

/* Return the first character of the value of a setting, or -ERR_SYSTEM. */
static int
read_setting(const struct forwarding_input *in, struct setting s, struct err *e)
{
    char path[PATH_MAX];
    unsigned char first = 0;
    int fd = -1;
    int rc = 0;

    swap_separators(s.name);
    (void)snprintf(path, sizeof(path), "%s/%s", in->sysctl_dir, s.name);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return err_set(e, ERR_SYSTEM, "cannot open %s: %s", path, strerror(errno));
    }
    rc = read(fd, &first, 1) == 1 ? first : err_set(e, ERR_SYSTEM, "cannot read %s", path);
    (void)close(fd);
    return rc;
}

/*
 * Return 1 if packets are forwarded, 0 if not, or an error. With 0, `ret` is the setting to turn
 * on. For IPv4 the interface decides, and the main switch sets all interfaces when it changes. For
 * IPv6 the main switch decides, but since Linux 6.17 an interface can overrule it.
 */
static int
is_forwarded(const struct forwarding_input *in, int family, struct setting *ret, struct err *e)
{
    const struct setting main_switch = {IPV4_SWITCH};
    int value = 0;

    *ret = family == AF_INET ? setting_of(in, "ipv4", "forwarding") : (struct setting){IPV6_SWITCH};
    value = read_setting(in, *ret, e);
    if (value != '0') {
        return value < 0 ? value : 1;
    }
    if (family == AF_INET6) {
        return read_setting(in, setting_of(in, "ipv6", "force_forwarding"), nullptr) == '1';
    }
    if (read_setting(in, main_switch, nullptr) == '0') {
        *ret = main_switch;
    }
    return 0;
}

/* A route to a single address that this host has itself needs no forwarding. */
static bool
is_local(const struct addr *network)
{
    return network->prefix_len == addr_len(network) * 8 &&
           netif_has_addr(network, 0, nullptr, nullptr) == 1;
}

/* Return the first network of a family whose packets must be forwarded, or nullptr. */
static const struct addr *
find_network(const struct forwarding_input *in, int family)
{
    for (size_t i = 0; in->interface[0] != '\0' && i < in->networks->n; i++) {
        if (in->networks->items[i].family == family && !is_local(&in->networks->items[i])) {
            return &in->networks->items[i];
        }
    }
    return nullptr;
}

void
forwarding_check(const struct ocf_ctx *ctx, const struct forwarding_input *in, struct ocf_probe *p)
{
    bool serves_some = in->has_addresses;
    struct setting off = {""};

    for (size_t i = 0; ctx->operation == OCF_OP_MONITOR && i < ARRAY_LEN(families); i++) {
        struct setting s;
        struct err e = {};
        int rc = 0;

        if (find_network(in, families[i]) == nullptr) {
            continue;
        }
        rc = is_forwarded(in, families[i], &s, &e);
        if (rc < 0) {
            not_checked(ctx, "forwarding", &e);
        } else if (rc == 0 && off.name[0] == '\0') {
            off = s;
        }
        serves_some = serves_some || rc != 0;
    }
    /* A fault that affects only some clients must not hide another fault. */
    if (off.name[0] != '\0' && (p->state == OCF_ACTIVE || !serves_some)) {
        (void)err_set(&p->why, ERR_PARAM_LOCAL, "IP forwarding is off");
        (void)err_advise(&p->why, "run sysctl -w %s=1", off.name);
        p->why.clients = serves_some ? CLIENTS_SOME_LOST : CLIENTS_LOST;
        p->state = p->state == OCF_UNKNOWN ? OCF_UNKNOWN : OCF_DEGRADED;
    }
}

/* With accept_ra=1, turning IPv6 forwarding on removes the default route that the VPC announces. */
static void
report_off(const struct ocf_ctx *ctx, const struct forwarding_input *in, const struct addr *network,
           const struct setting *off)
{
    const struct setting accept_ra = setting_of(in, "ipv6", "accept_ra");
    OCF_BUF struct buf command = BUF_INIT(ERR_ADVICE_MAX);

    buf_adds(&command, "sysctl -w ");
    if (network->family == AF_INET6 && read_setting(in, accept_ra, nullptr) == '1') {
        buf_addf(&command, "%s=2 ", accept_ra.name);
    }
    buf_addf(&command, "%s=1 | tee -a /etc/sysctl.d/90-forwarding.conf", off->name);
    OCF_FINDING(ctx, "forwarding-off", "network", CIDR_TEXT(network), "setting", off->name,
                "command", buf_str(&command));
}

void
forwarding_preflight(const struct ocf_ctx *ctx, const struct forwarding_input *in)
{
    for (size_t i = 0; i < ARRAY_LEN(families); i++) {
        const struct addr *network = find_network(in, families[i]);
        struct setting s;
        struct err e = {};
        int rc = 0;

        if (network == nullptr) {
            continue;
        }
        rc = is_forwarded(in, families[i], &s, &e);
        if (rc < 0) {
            not_checked(ctx, "forwarding", &e);
        } else if (rc == 0) {
            report_off(ctx, in, network, &s);
        } else {
            OCF_PASSED(ctx, "forwards", "interface", in->interface, "version",
                       families[i] == AF_INET ? "4" : "6");
        }
    }
}
