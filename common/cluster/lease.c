/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Take, renew and release the lease in the CIB, and write under it. */
#include "cluster/lease.h"

#include "base/log.h"
#include "base/program.h"

#include <assert.h>
#include <crm/common/results.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <time.h>

constexpr int MARGIN_S = 20; /* between a renewal and the end */
constexpr int RETRY_MS = 1000;
constexpr int WRITE_MS = 15000;

#define CONFIGURATION                                                                              \
    "/cib[@dc-uuid][@have-quorum='1' or @have-quorum='true' or "                                   \
    "*/crm_config/*/*[@name='no-quorum-policy']/@value='ignore']/configuration"
#define ELEMENTS "*[self::crm_config or self::constraints]/*[starts-with(@id, '" LEASE_ID "')]"
#define PROPERTY(name) "crm_config/*/*[@id='" LEASE_ID "-" name "']"
#define IS_CURRENT     PROPERTY("end") "/@value > %" PRIu64
#define IS_MOVING      "contains(concat(' ', " PROPERTY("moving") "/@value, ' '), ' %s ')"
#define IS_OWN         PROPERTY("token") "/@value = '%s'"

static struct deadline
in_ms(uint64_t ms, int cancel_fd)
{
    return deadline_in(&clock_system, nullptr, ms, cancel_fd);
}

static uint64_t
wall_s(void)
{
    return (uint64_t)time(nullptr);
}

static int
run_cibadmin(const char *const argv[], struct deadline d, struct err *e)
{
    OCF_BUF struct buf output = BUF_INIT(CIB_OUTPUT_MAX);
    int rc = program_run(argv, nullptr, d, &output, e);

    if (rc == CRM_EX_NOSUCH) {
        return err_set(e, ERR_CONFLICT,
                       "this command has lost its turn, or the cluster its quorum");
    }
    return rc > 0 ? err_set(e, ERR_SYSTEM, "cibadmin has failed: %s", buf_str(&output)) : rc;
}

static int
merge_at(const char *xpath, const char *sections, struct err *e)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);

    BUF_CAT(&xml, "<configuration>", sections, "</configuration>");
    return run_cibadmin((const char *const[]){"cibadmin", "--modify", "--xpath", xpath,
                                              "--xml-text", buf_str(&xml), nullptr},
                        in_ms(WRITE_MS, -1), e);
}

static int
delete_at(const char *xpath, struct deadline d, struct err *e)
{
    return run_cibadmin(
        (const char *const[]){"cibadmin", "--delete-all", "--force", "--xpath", xpath, nullptr}, d,
        e);
}

int
lease_merge(const struct lease *l, const char *sections, struct err *e)
{
    OCF_BUF struct buf xpath = BUF_INIT(CIB_OUTPUT_MAX);

    buf_addf(&xpath, CONFIGURATION "[" IS_OWN "][" IS_CURRENT "]", l->token, wall_s());
    return merge_at(buf_str(&xpath), sections, e);
}

int
lease_delete(const struct lease *l, const char *path, struct err *e)
{
    OCF_BUF struct buf xpath = BUF_INIT(CIB_OUTPUT_MAX);

    /* A deletion succeeds even if its condition does not hold. */
    TRY(lease_merge(l, "", e));
    buf_addf(&xpath, CONFIGURATION "[" IS_OWN "]/%s", l->token, path);
    return delete_at(buf_str(&xpath), in_ms(WRITE_MS, -1), e);
}

/* --- XML --- */

static void
add_property(const char *name, const char *value, struct buf *ret)
{
    buf_addf(ret, "<nvpair id='" LEASE_ID "-%s' name='" LEASE_ID "-%s' value=\"", name, name);
    buf_add_xml(ret, value);
    buf_adds(ret, "\"/>");
}

static void
add_properties(const struct lease *l, const char *holder, uint64_t term_s, struct buf *ret)
{
    buf_adds(ret, "<crm_config><cluster_property_set id='" LEASE_ID "'>");
    if (holder != nullptr) {
        buf_adds(ret, "<nvpair id='" LEASE_ID "-holder' name='" LEASE_ID "' value=\"");
        buf_add_xml(ret, holder);
        buf_adds(ret, "\"/>");
        add_property("token", l->token, ret);
    }
    buf_addf(ret,
             "<nvpair id='" LEASE_ID "-end' name='" LEASE_ID "-end' value='%" PRIu64
             "'/></cluster_property_set></crm_config>",
             wall_s() + term_s);
}

/* Append the last condition of a constraint, and its end tags. */
static void
add_end(const char *id, uint64_t term_s, struct buf *ret)
{
    const time_t end = (time_t)(wall_s() + term_s);
    char text[32] = "";

    (void)strftime(text, sizeof(text), "%FT%TZ", gmtime_r(&end, &(struct tm){}));
    buf_addf(ret, "<date_expression id='%s-end' operation='lt' end='%s'/></rule></rsc_location>",
             id, text);
}

static bool
has_old_roles(const struct cib *c)
{
    return strverscmp(cib_attribute(xml_parent(c->root), "validate-with"), "pacemaker-3.7") < 0;
}

static void
add_constraint(bool is_old, const char *id, const struct lease_constraint *x, struct buf *ret)
{
    const char *role = is_old ? "role='Master'" : "role='Promoted'";

    buf_addf(ret,
             "<rsc_location id='%s' rsc='%s'><rule id='%s-rule' score='%s' %s>"
             "<expression id='%s-node' attribute='#uname' operation='%s' value=\"",
             id, x->resource, id, x->score, x->promoted == nullptr ? "" : role, id,
             x->is_for_other_nodes ? "ne" : "eq");
    buf_add_xml(ret, x->node);
    buf_adds(ret, "\"/>");
    /* A preference must not overrule an agent that refuses a promotion. */
    if (x->promoted != nullptr && cib_score(x->score) > 0) {
        buf_addf(ret,
                 "<expression id='%s-offered' attribute='master-%s' operation='gt' value='0'/>"
                 "<expression id='%s-unfailed' attribute='fail-count-%s#promote_0' "
                 "operation='not_defined'/>",
                 id, x->promoted, id, x->promoted);
    }
    add_end(id, LEASE_S, ret);
}

#define ID_MAX sizeof(LEASE_ID "-4294967295")

static const char *
id_of(unsigned number, char ret[ID_MAX])
{
    (void)snprintf(ret, ID_MAX, LEASE_ID "-%u", number);
    return ret;
}

void
lease_simulate(const struct cib *copy, const struct lease_constraint *items, size_t n)
{
    const struct xml_node *section = xml_find(copy->root, "constraints");
    char id[ID_MAX];
    unsigned number = 0;

    for (size_t i = 0; i < n; i++) {
        for (const struct xml_node *old = nullptr;
             (old = xml_select(section, "*[starts-with(@id, '" LEASE_ID "')][@rsc='%s']",
                               items[i].resource)) != nullptr;) {
            xml_remove(old);
        }
    }
    for (size_t i = 0; i < n; i++) {
        OCF_BUF struct buf text = BUF_INIT(CIB_OUTPUT_MAX);
        OCF_XML struct xml_document *parsed = nullptr;

        while (xml_select(section, "*[@id='%s']", id_of(number, id)) != nullptr) {
            number++;
        }
        add_constraint(has_old_roles(copy), id, &items[i], &text);
        if (xml_parse(buf_str(&text), text.len, &parsed, nullptr) == 0) {
            (void)xml_insert_copy(section, nullptr, xml_root(parsed, nullptr));
        }
    }
}

/* --- the holder --- */

/* Move the end of the lease and of its constraints, and add further constraints. */
static int
renew(struct lease *l, bool is_old, const struct lease_constraint *more, size_t n, struct err *e)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);
    char id[ID_MAX];
    uint64_t term_s = n > 0 ? LEASE_S : MIN(2 * l->term_s, LEASE_MAX_S);

    add_properties(l, nullptr, term_s, &xml);
    buf_adds(&xml, "<constraints>");
    for (unsigned i = 0; i < l->n_constraints; i++) {
        (void)id_of(i, id);
        buf_addf(&xml, "<rsc_location id='%s'><rule id='%s-rule'>", id, id);
        add_end(id, term_s, &xml);
    }
    for (unsigned i = 0; i < n; i++) {
        add_constraint(is_old, id_of(l->n_constraints + i, id), &more[i], &xml);
    }
    buf_adds(&xml, "</constraints>");
    TRY(lease_merge(l, buf_str(&xml), e));
    l->n_constraints += (unsigned)n;
    l->term_s = term_s;
    l->renewal = in_ms((l->term_s - MARGIN_S) * MS_PER_S, -1);
    return 0;
}

/* The holder learns of a lost lease at its next write. */
static void *
keep_renewing(void *lease)
{
    struct lease *l = lease;

    while (deadline_sleep(in_ms(2 * RETRY_MS, l->end_fd), RETRY_MS) != -ERR_CANCELLED) {
        (void)pthread_mutex_lock(&l->mutex);
        if (deadline_left_ms(l->renewal) == 0) {
            (void)renew(l, false, nullptr, 0, nullptr);
        }
        (void)pthread_mutex_unlock(&l->mutex);
    }
    return nullptr;
}

int
lease_take(struct lease *l, const char *holder, struct err *e)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);
    struct timespec now = {};
    int error = 0;

    assert(!l->is_held);
    *l = (struct lease){.mutex = PTHREAD_MUTEX_INITIALIZER,
                        .term_s = LEASE_S,
                        .renewal = in_ms((LEASE_S - MARGIN_S) * MS_PER_S, -1)};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    (void)snprintf(l->token, sizeof(l->token), "%lx-%lx-%x", (long)now.tv_sec, now.tv_nsec,
                   (unsigned)getpid());
    add_properties(l, holder, LEASE_S, &xml);
    TRY(merge_at(CONFIGURATION "[not(" ELEMENTS ")]", buf_str(&xml), e));
    l->end_fd = eventfd(0, EFD_CLOEXEC);
    error = l->end_fd < 0 ? errno : pthread_create(&l->renewer, nullptr, keep_renewing, l);
    if (error != 0) {
        base_close_p(&l->end_fd);
        return err_set(e, ERR_SYSTEM, "cannot create a process: %s", strerror(error));
    }
    l->is_held = true;
    return 0;
}

int
lease_constrain(struct lease *l, const struct cib *c, const struct lease_constraint *items,
                size_t n, struct err *e)
{
    int rc = 0;

    (void)pthread_mutex_lock(&l->mutex);
    rc = renew(l, has_old_roles(c), items, n, e);
    (void)pthread_mutex_unlock(&l->mutex);
    return rc;
}

int
lease_unconstrain(struct lease *l, unsigned n_kept, struct err *e)
{
    OCF_BUF struct buf path = BUF_INIT(CIB_OUTPUT_MAX);

    (void)pthread_mutex_lock(&l->mutex);
    l->n_constraints = n_kept;
    (void)pthread_mutex_unlock(&l->mutex);
    buf_addf(&path, "constraints/*[substring-after(@id, '" LEASE_ID "-') >= %u]", n_kept);
    return lease_delete(l, buf_str(&path), e);
}

int
lease_mark_move(const struct lease *l, const char *origin, const char *resources, struct err *e)
{
    OCF_BUF struct buf xml = BUF_INIT(CIB_OUTPUT_MAX);

    buf_adds(&xml, "<crm_config><cluster_property_set id='" LEASE_ID "'>");
    add_property("origin", origin, &xml);
    add_property("moving", resources, &xml);
    buf_adds(&xml, "</cluster_property_set></crm_config>");
    return lease_merge(l, buf_str(&xml), e);
}

int
lease_release(struct lease *l, struct err *e)
{
    if (!l->is_held) {
        return 0;
    }
    (void)eventfd_write(l->end_fd, 1);
    (void)pthread_join(l->renewer, nullptr);
    base_close_p(&l->end_fd);
    l->is_held = false;
    l->n_constraints = 0;
    return lease_delete(l, ELEMENTS, e);
}

/* --- the others --- */

const char *
lease_holder(const struct cib *c, uint64_t now_s)
{
    return xml_attribute(xml_select(c->root, "self::*[" IS_CURRENT "]/" PROPERTY("holder"), now_s),
                         "value");
}

enum lease_move
lease_move_of(const struct cib *c, uint64_t now_s, const char *resource, const char *node)
{
    const struct xml_node *origin = xml_select(
        c->root, "self::*[" IS_CURRENT "][" IS_MOVING "]/" PROPERTY("origin"), now_s, resource);

    if (origin == nullptr) {
        return LEASE_NO_MOVE;
    }
    return cib_is(origin, "value", node) ? LEASE_MOVE_BACK : LEASE_MOVE_AWAY;
}

void
lease_sweep(const struct cib *c, struct deadline d)
{
    OCF_BUF struct buf xpath = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    buf_addf(&xpath, CONFIGURATION "[not(" IS_CURRENT ")]/" ELEMENTS, wall_s());
    if (xml_select(c->root, "%s", buf_str(&xpath)) != nullptr &&
        delete_at(buf_str(&xpath), cib_deadline(d), &e) < 0) {
        log_info("the expired lease stays in the CIB: %s", e.text);
    }
}
