/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ping the virtual IP addresses of the cluster, and show the results in the node attributes
 * reach-RESOURCE. reach_verdict.c decides what the pings mean.
 *
 * Running one of Pacemaker's tools costs far more CPU time than all pings, so a state file keeps
 * the addresses between monitors. While nothing changes, the CIB is read only once a minute. The
 * attributes are written only by a monitor that has just read the CIB, and only if they differ.
 */
#include "reach.h"

#include "base/array.h"
#include "base/log.h"
#include "base/netif.h"
#include "base/parse.h"
#include "base/text.h"
#include "cluster/cib.h"
#include "cluster/lease.h"
#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "reach_verdict.h"

#include <stdio.h>
#include <sys/param.h>

#define PREFIX "reach-"
/* Name of the entry in the node's state directory, see save(). */
#define STATE_KEY "reach"

constexpr int REREAD_MS = 60000;
/* Time limit for the check. No monitor looks for announced events while the check runs. */
constexpr int CHECK_MS = 16000;
/* A monitor waits at most this long for a pending verdict, see wait_for_verdict(). */
constexpr int WAIT_MS = 10000;
/* Time limit for deleting the attributes. A stop of this resource must never time out. */
constexpr int FORGET_MS = 5000;

/*
 * The port of pcsd, which is usually open between the nodes even where ICMP is not. Never use the
 * port of the service, because a database may block a host after many aborted connections.
 */
constexpr int PCSD_PORT = 2224;

/* XPath of the resources whose parameter `ip` lists private addresses that move between nodes. */
#define VIP_TYPES                                                                                  \
    "@provider='aws' and "                                                                         \
    "(@type='route-table-vip' or @type='transit-gateway-vip' or @type='secondary-ip')"
#define RESOURCES                                                                                  \
    "configuration/resources//primitive"                                                           \
    "[(" VIP_TYPES ") or @template=/cib/configuration/resources/template[" VIP_TYPES "]/@id]"
/* XPath of the attributes that this file has set on a node. */
#define ATTRIBUTES                                                                                 \
    "status/node_state[@uname='%s']/transient_attributes/*/nvpair"                                 \
    "[starts-with(@name,'" PREFIX "') and (@value='1' or starts-with(@value,'here') or "           \
    "starts-with(@value,'0: ') or starts-with(@value,'unknown: '))]"

struct check {
    const char *node; /* the name of this node */
    struct deadline deadline;
    struct reach *items; /* the addresses of one resource are adjacent */
    size_t n;
    uint64_t read_ms;         /* when the CIB was last read; 0 forces the next monitor to read it */
    struct xml_document *cib; /* nullptr unless the CIB has just been read */
};

static void
check_done(struct check *c)
{
    free(c->items);
    xml_done(&c->cib);
}

static struct check
check_of(const struct ocf_ctx *ctx, uint64_t limit_ms)
{
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");

    return (struct check){
        node == nullptr ? "" : node, deadline_cap(ctx->deadline, limit_ms), nullptr, 0, 0, nullptr};
}

/* --- the state file --------------------------------------------------------------------------- */

/* The first line of the file is `read_ms`. Each further line has the members of a struct reach. */
static void
save(const struct ocf_ctx *ctx, const struct check *c)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);

    buf_addf(&text, "%llu\n", (unsigned long long)c->read_ms);
    for (const struct reach *r = c->items; r < c->items + c->n; r++) {
        buf_addf(&text, "%s\t%s\t%s\t%s\t%u\t%llu\t%llu\t%u\t%u\n", r->resource,
                 ADDR_TEXT(&r->address), r->active, ADDR_TEXT(&r->active_address), r->finding,
                 (unsigned long long)r->since_ms, (unsigned long long)r->lost_ms,
                 (unsigned)r->is_pending, r->method);
    }
    ocf_entry_put(ctx, STATE_KEY, &text);
}

static const char *
next_field(char **rest)
{
    return *rest == nullptr ? "" : strsep(rest, "\t\n");
}

static uint64_t
next_number(char **rest)
{
    uint64_t number = 0;

    return parse_number(next_field(rest), &number) ? number : 0;
}

static void
load(const struct ocf_ctx *ctx, struct check *c)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    char *rest = ocf_entry_get(ctx, STATE_KEY, &text) ? text.data : nullptr;

    c->read_ms = next_number(&rest);
    while (rest != nullptr) {
        struct reach r = {};

        (void)snprintf(r.resource, sizeof(r.resource), "%s", next_field(&rest));
        if (!addr_parse(next_field(&rest), &r.address)) {
            return;
        }
        (void)snprintf(r.active, sizeof(r.active), "%s", next_field(&rest));
        (void)!addr_parse(next_field(&rest), &r.active_address);
        r.finding = (enum reach_finding)next_number(&rest);
        r.since_ms = next_number(&rest);
        r.lost_ms = next_number(&rest);
        r.is_pending = next_number(&rest) != 0;
        r.method = (unsigned)next_number(&rest);
        ARRAY_PUSH(&c->items, &c->n, &r);
    }
}

/* --- the CIB ---------------------------------------------------------------------------------- */

/* Return the value of a node's attribute reach-RESOURCE in the CIB, or "" if there is none. */
static const char *
shown_value(const struct check *c, const char *node, const char *resource)
{
    return cib_attribute(
        xml_select(xml_root(c->cib, nullptr), ATTRIBUTES "[@name='" PREFIX "%s']", node, resource),
        "value");
}

/* Parse the next address of a list, skipping other words. Returns false at the end of the list. */
static bool
next_address(const char **list, struct addr *ret)
{
    for (;;) {
        OCF_FREE char *word = param_next_item(list);

        if (word == nullptr || param_parse_address(text_trim(word), ret)) {
            return word != nullptr;
        }
    }
}

/*
 * Look up the node that runs the resource, and the own address that this node reports with "here".
 * Prefer the family of the virtual address, because firewalls have separate rules for each family.
 */
static void
find_active_node(const struct check *c, struct reach *r)
{
    const char *node =
        resource_active_node(xml_find(xml_root(c->cib, nullptr), "status"), r->resource, false);
    const char *value = shown_value(c, node, r->resource);
    struct addr own = {};

    reach_set_active(r, node, c->read_ms);
    r->active_address = own;
    for (const char *list = value; text_begins_with(value, "here") && next_address(&list, &own);) {
        if (r->active_address.family != r->address.family) {
            r->active_address = own;
        }
    }
}

/* Return the earlier results for an address of a resource, or an entry without results. */
static struct reach
earlier_results(const struct check *c, const char *resource, const struct addr *address)
{
    struct reach new = {.address = *address};

    for (size_t i = 0; i < c->n; i++) {
        if (strcmp(c->items[i].resource, resource) == 0 &&
            addr_equal(&c->items[i].address, address)) {
            return c->items[i];
        }
    }
    (void)snprintf(new.resource, sizeof(new.resource), "%s", resource);
    return new;
}

static int
read_cib(struct check *c, struct err *e)
{
    static const char *const argv[] = {"cibadmin", "--query", nullptr};

    c->read_ms = 0;
    TRY(cib_ask_xml(argv, c->deadline, &c->cib, e));
    c->read_ms = deadline_now_ms(c->deadline);
    return 0;
}

/* Read the CIB, and replace the list of addresses with the addresses that are configured now. */
static int
read_addresses(struct check *c, struct err *e)
{
    OCF_FREE const struct xml_node **all = nullptr;
    struct reach *items = nullptr;
    size_t n = 0;

    TRY(read_cib(c, e));
    all = xml_select_all(xml_root(c->cib, nullptr), RESOURCES);
    for (size_t i = 0; all[i] != nullptr; i++) {
        const struct xml_node *template =
            xml_select(all[i], "/cib/configuration/resources/template[@id='%s']",
                       cib_attribute(all[i], "template"));
        const char *list = cib_setting(all[i], "instance_attributes", "ip",
                                       cib_setting(template, "instance_attributes", "ip", ""));
        struct addr address = {};

        while (next_address(&list, &address)) {
            struct reach r = earlier_results(c, cib_attribute(all[i], "id"), &address);

            find_active_node(c, &r);
            ARRAY_PUSH(&items, &n, &r);
        }
    }
    free(c->items);
    c->items = items;
    c->n = n;
    return 0;
}

/* --- the attributes --------------------------------------------------------------------------- */

/* Build the value of a resource's attribute from the worst verdict of its addresses. */
static void
make_value(const struct check *c, const char *resource, struct buf *ret)
{
    static const int families[] = {AF_INET, AF_INET6};
    enum reach_verdict worst = REACH_VERDICT_NONE;
    struct err why = {};

    for (size_t i = 0; i < c->n; i++) {
        struct err e = {};
        enum reach_verdict verdict = reach_verdict(&c->items[i], c->read_ms, &e);

        if (verdict > worst && strcmp(c->items[i].resource, resource) == 0) {
            worst = verdict;
            why = e;
        }
    }
    if (worst == REACH_VERDICT_HERE) {
        buf_adds(ret, "here");
        for (size_t i = 0; i < ARRAY_LEN(families); i++) {
            struct addr own = {};

            if (ping_default_source(families[i], &own)) {
                buf_addf(ret, " %s", ADDR_TEXT(&own));
            }
        }
    } else if (worst == REACH_VERDICT_1) {
        buf_adds(ret, "1");
    } else if (worst != REACH_VERDICT_NONE) {
        buf_addf(ret, "%s: %s", worst == REACH_VERDICT_0 ? "0" : "unknown", MESSAGE(&why));
    }
}

/* Set or delete the attribute of a resource, unless the CIB already shows the right value. */
static int
update_attribute(const struct check *c, const char *resource, struct err *e)
{
    OCF_BUF struct buf value = BUF_INIT(2 * MESSAGE_MAX);
    const char *shown = shown_value(c, c->node, resource);
    char name[NODE_ATTRIBUTE_MAX];

    make_value(c, resource, &value);
    if (strncmp(shown, buf_str(&value), NODE_ATTRIBUTE_MAX - 1) == 0) {
        return 0;
    }
    (void)snprintf(name, sizeof(name), PREFIX "%s", resource);
    if (text_begins_with(buf_str(&value), "0")) {
        log_warning("%s is %s", name, value.data);
    }
    return node_attribute_write(name, value.data, shown[0] == '\0', c->deadline, e);
}

/* Update the attribute of each resource, and delete the attributes of former resources. */
static int
update_attributes(const struct check *c, struct err *e)
{
    OCF_FREE const struct xml_node **shown =
        xml_select_all(xml_root(c->cib, nullptr), ATTRIBUTES, c->node);

    for (size_t i = 0; shown[i] != nullptr; i++) {
        TRY(update_attribute(c, cib_attribute(shown[i], "name") + strlen(PREFIX), e));
    }
    for (size_t i = 0; i < c->n; i++) {
        const char *resource = c->items[i].resource;
        bool is_first = i == 0 || strcmp(resource, c->items[i - 1].resource) != 0;

        if (is_first && shown_value(c, c->node, resource)[0] == '\0') {
            TRY(update_attribute(c, resource, e));
        }
    }
    return 0;
}

/* --- the pings -------------------------------------------------------------------------------- */

/*
 * Ping all addresses at the same time, and then the active nodes of the silent ones. Returns 1 if a
 * finding has changed, 0 if not, or -ERR_x.
 */
static int
ping_addresses(struct check *c, struct err *e)
{
    OCF_FREE struct ping *addresses = NEW(struct ping, c->n);
    OCF_FREE struct ping *nodes = NEW(struct ping, c->n);
    uint64_t now_ms = deadline_now_ms(c->deadline);
    bool has_changed = false;

    for (size_t i = 0; i < c->n; i++) {
        int is_local = netif_has_addr(&c->items[i].address, 0, nullptr, e);

        TRY(is_local);
        addresses[i] = (struct ping){.to = c->items[i].address,
                                     .methods = is_local ? 0 : PING_ICMP | PING_TCP,
                                     .port = PCSD_PORT};
    }
    TRY(ping_all(addresses, c->n, c->deadline, e));
    for (size_t i = 0; i < c->n; i++) {
        nodes[i] = reach_comparison(&c->items[i], &addresses[i]);
    }
    TRY(ping_all(nodes, c->n, c->deadline, e));
    for (size_t i = 0; i < c->n; i++) {
        const struct reach_sample sample = {.at_ms = now_ms,
                                            .is_local = addresses[i].methods == 0,
                                            .is_active = strcmp(c->items[i].active, c->node) == 0,
                                            .address = addresses[i],
                                            .active_node = nodes[i]};

        has_changed = reach_update(&c->items[i], &sample) || has_changed;
    }
    return has_changed;
}

/* Return the time at which the next pending verdict is due, or UINT64_MAX if none is pending. */
static uint64_t
next_due_ms(const struct check *c)
{
    uint64_t due_ms = UINT64_MAX;

    for (size_t i = 0; i < c->n; i++) {
        if (c->items[i].is_pending) {
            due_ms = MIN(due_ms, c->items[i].since_ms + REACH_PATIENCE_MS);
        }
    }
    return due_ms;
}

/*
 * If a verdict is due soon, sleep until then and return true. Leaving the verdict to the next
 * monitor would delay the alarm by up to one more monitor interval.
 */
static bool
wait_for_verdict(const struct check *c)
{
    uint64_t now_ms = deadline_now_ms(c->deadline);
    uint64_t due_ms = MAX(next_due_ms(c), now_ms);

    return due_ms - now_ms <= WAIT_MS && due_ms + 3ULL * PING_MS < c->deadline.at_ms &&
           deadline_sleep(c->deadline, due_ms - now_ms) == 0;
}

static bool
is_moving(const struct check *c)
{
    const struct cib cib = {.root = xml_find(xml_root(c->cib, nullptr), "configuration")};
    const uint64_t now_s = (uint64_t)deadline_wall_s(c->deadline);

    for (size_t i = 0; i < c->n; i++) {
        if (lease_move_of(&cib, now_s, c->items[i].resource, c->node) != LEASE_NO_MOVE) {
            return true;
        }
    }
    return false;
}

static int
check_once(struct check *c, struct err *e)
{
    xml_done(&c->cib);
    if (c->read_ms != 0 && deadline_now_ms(c->deadline) < c->read_ms + REREAD_MS &&
        next_due_ms(c) == UINT64_MAX) {
        int has_changed = ping_addresses(c, e);

        /* After a change, start again from the CIB, because the resource may have moved. */
        if (has_changed <= 0) {
            return has_changed;
        }
    }
    const bool is_overdue = c->read_ms == 0;

    TRY(read_addresses(c, e));
    /* A change of an attribute would abort the transition, so it can wait for the next monitor. */
    if (!is_overdue && is_moving(c)) {
        return err_set(e, ERR_CONFLICT, "a planned move is under way");
    }
    TRY(ping_addresses(c, e));
    return update_attributes(c, e);
}

void
reach_check(const struct ocf_ctx *ctx)
{
    OCF_CLEANUP(check_done) struct check c = check_of(ctx, CHECK_MS);
    struct err e = {};
    int rc = 0;

    load(ctx, &c);
    do {
        rc = check_once(&c, &e);
    } while (rc == 0 && wait_for_verdict(&c));
    if (rc < 0) {
        log_info("the attributes " PREFIX "* are not updated: %s", e.text);
        c.read_ms = 0;
    }
    save(ctx, &c);
}

void
reach_forget(const struct ocf_ctx *ctx)
{
    OCF_CLEANUP(check_done) struct check c = check_of(ctx, FORGET_MS);
    struct err e = {};

    /* With check_reach=false, each monitor calls this function, so skip the CIB if possible. */
    load(ctx, &c);
    if (ctx->operation == OCF_OP_MONITOR && c.n == 0) {
        return;
    }
    c.n = 0;
    if (read_cib(&c, &e) < 0 || update_attributes(&c, &e) < 0) {
        log_info("the attributes " PREFIX "* are not deleted: %s", e.text);
        if (ctx->operation == OCF_OP_MONITOR) {
            return; /* keep the state file, so that the next monitor tries again */
        }
    }
    ocf_entry_drop(ctx, STATE_KEY);
}
