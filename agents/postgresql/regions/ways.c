/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/ways.h"

#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "cluster/simulation.h"
#include "regions/pacemaker.h"
#include "server/config.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <sys/param.h>
#include <sys/stat.h>

#define WAYS                                                                                       \
    "//primitive[@type='transit-gateway-vip' or @type='route53-record']"                           \
    "[@id=//rsc_colocation[@with-rsc='%s-clone']/@rsc]"

#define GUARDS        "/run/ocf-aws-guards"
#define GUARD_PROGRAM "/usr/libexec/ocf-aws/postgresql"
#define LOCATION_MARK "ocf-aws-location: "

/* It has a line "EPOCH RESOURCE/PLACE TIME" for each place that has led here since that time. */
#define REACHED(s) STATE_FILE(region_of(s)->world, "reached")

/* For OCF_READ_LAG_MS after a write, a read may still show the former target. */
constexpr uint64_t READ_LAG_S = 20;
constexpr uint64_t PAUSE_MAX_S = 600;
constexpr int TOOL_MS = 60000;

const struct xml_node **
ways_select(const struct site *s)
{
    return xml_select_all(region_of(s)->cib.root, WAYS, region_of(s)->db->resource);
}

/* A watch that has recalled the ticket lacks the CIB. */
static int
require_cib(struct site *s)
{
    return region_of(s)->cib.root == nullptr ? pacemaker_read_cib(s) : 0;
}

/* --- the guards --- */

int
ways_guard(struct site *s)
{
    TRY(require_cib(s));
    OCF_FREE const struct xml_node **ways = ways_select(s);

    (void)mkdir(GUARDS, 0755);
    for (const struct xml_node **way = ways; *way != nullptr; way++) {
        const char *link = PATH(GUARDS "/%s", cib_attribute(*way, "id"));

        if (symlink(GUARD_PROGRAM, link) < 0 && errno != EEXIST) {
            return file_error("create", link, s->e);
        }
    }
    return 0;
}

void
ways_unguard(void)
{
    glob_t links = {};

    (void)glob(GUARDS "/*", 0, nullptr, &links);
    for (size_t i = 0; i < links.gl_pathc; i++) {
        char target[sizeof(GUARD_PROGRAM) + 1] = "";

        if (readlink(links.gl_pathv[i], target, sizeof(target) - 1) > 0 &&
            strcmp(target, GUARD_PROGRAM) == 0) {
            (void)unlink(links.gl_pathv[i]);
        }
    }
    globfree(&links);
}

/* --- their failures never expire --- */

static int
clean_up(struct site *s, const char *resource)
{
    return pacemaker_run(
        s, (const char *const[]){"crm_resource", "--resource", resource, "--cleanup", nullptr},
        nullptr);
}

int
ways_forget_failures(struct site *s)
{
    TRY(require_cib(s));
    OCF_FREE const struct xml_node **ways = ways_select(s);

    for (const struct xml_node **way = ways; *way != nullptr; way++) {
        TRY(clean_up(s, cib_attribute(*way, "id")));
    }
    return clean_up(s, region_of(s)->db->resource);
}

static void
remove_all(const struct xml_node **all)
{
    for (const struct xml_node **each = all; *each != nullptr; each++) {
        xml_remove(*each);
    }
    free((void *)all);
}

static void
remove_history(const struct cib *copy, const char *resource)
{
    remove_all(xml_select_all(
        copy->status, ".//lrm_resource[@id='%s'] | .//nvpair[starts-with(@name, 'fail-count-%s#')]",
        resource, resource));
}

/* Returns the first child with a name, which it adds if there is none. */
static const struct xml_node *
child_of(const struct xml_node *parent, const char *name)
{
    const struct xml_node *child = xml_find(parent, name);

    return child == nullptr ? xml_add_element(parent, name) : child;
}

/* No other node keeps a value of this attribute. */
static void
give_only(const struct cib *copy, const struct xml_node *node, const char *name, const char *value)
{
    remove_all(xml_select_all(copy->status, ".//transient_attributes//nvpair[@name='%s']", name));
    const struct xml_node *all = child_of(node, "transient_attributes");
    const struct xml_node *set = child_of(all, "instance_attributes");
    const struct xml_node *pair = xml_add_element(set, "nvpair");

    xml_set_attribute(all, "id", cib_attribute(node, "id"));
    xml_set_attribute(set, "id", PATH("status-%s", cib_attribute(node, "id")));
    xml_set_attribute(pair, "id", PATH("ocf-aws-simulated-%s", name));
    xml_set_attribute(pair, "name", name);
    xml_set_attribute(pair, "value", value);
}

/* Asks the scheduler, with the changes of a takeover. */
int
ways_would_promote(struct site *s, bool *ret)
{
    const struct region *r = region_of(s);
    const char *db = r->db->resource;
    OCF_CIB struct cib copy = {};
    OCF_SIMULATION struct simulation result = {};

    TRY(require_cib(s));
    cib_copy(&r->cib, &copy);
    OCF_FREE const struct xml_node **ways = ways_select(s);
    const struct xml_node *node =
        xml_select(copy.status, "node_state[@uname='%s']", s->names[PEER_OWN]);

    *ret = false;
    if (node == nullptr) {
        return 0;
    }
    for (const struct xml_node **way = ways; *way != nullptr; way++) {
        remove_history(&copy, cib_attribute(*way, "id"));
    }
    remove_history(&copy, db);
    give_only(&copy, node, MEMBER_ATTRIBUTE(r), "true");
    give_only(&copy, node, PATH("master-%s", db), "1000");
    remove_all(xml_select_all(copy.status, "tickets/ticket_state[@id='%s']", r->world->ticket));
    const struct xml_node *ticket =
        xml_add_element(child_of(copy.status, "tickets"), "ticket_state");

    xml_set_attribute(ticket, "id", r->world->ticket);
    xml_set_attribute(ticket, "granted", "true");
    TRY(simulation_run(&copy, deadline_cap(r->server->deadline, TOOL_MS), &result, s->e));
    *ret = simulation_instance(result.after, db, true, s->names[PEER_OWN]) != nullptr;
    return 0;
}

/* --- where AWS leads the clients --- */

static bool
leads(const struct site *s, const char *location, bool here)
{
    const size_t peer = peer_at(s, location);

    return peer == NO_PEER ? strcmp(location, here ? "here" : "elsewhere") == 0
                           : (peer < PEER_REMOTE) == here;
}

static void
locate(struct site *s, const char *way, bool here, struct buf *ret)
{
    /* With a shorter timeout, crm_resource may kill an agent that has waited for a silent region.
     */
    const char *const argv[] = {"crm_resource", "--validate", "--timeout=11s",
                                "--resource",   way,          nullptr};
    const char *path = getenv("PATH");
    const char *const environment[] = {
        PATH("PATH=%s", path == nullptr ? "/usr/sbin:/usr/bin" : path), "OCF_AWS_LOCATE=1",
        "OCF_CHECK_LEVEL=10", nullptr};
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);

    /* One place may answer although another one fails the agent. */
    (void)!program_run(argv, environment, deadline_cap(region_of(s)->server->deadline, TOOL_MS),
                       &output, nullptr);
    char *lines = output.data;

    for (char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        char *rest = strstr(line, LOCATION_MARK);

        rest = rest == nullptr ? nullptr : rest + strlen(LOCATION_MARK);
        const char *place = strsep(&rest, " ");

        if (rest != nullptr && leads(s, strsep(&rest, " "), here)) {
            BUF_CAT(ret, way, "/", place, "\n");
        }
    }
}

int
ways_locate(struct site *s, bool here, struct buf *ret)
{
    TRY(require_cib(s));
    OCF_FREE const struct xml_node **ways = ways_select(s);

    for (const struct xml_node **way = ways; *way != nullptr; way++) {
        locate(s, cib_attribute(*way, "id"), here, ret);
    }
    return 0;
}

/* Appends the lines of the file that have this epoch, and a time up to `latest_s`. */
static int
read_reached(struct site *s, uint64_t epoch, uint64_t latest_s, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    TRY(file_read(region_of(s)->server, REACHED(s), &text, s->e));
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        uint64_t time_s = 0;

        if (text_begins_with(line, PATH("%" PRIu64 " ", epoch)) &&
            parse_number(strrchr(line, ' ') + 1, &time_s) && time_s <= latest_s) {
            BUF_CAT(ret, line, "\n");
        }
    }
    return 0;
}

static bool
has_place(const struct buf *reached, const char *place)
{
    return strstr(buf_str(reached), PATH(" %s ", place)) != nullptr;
}

/* AWS changes soon after a grant, or when a lost region returns, so the pauses grow. */
static bool
is_due(const struct site *s, uint64_t epoch)
{
    AS_OWNER(region_of(s)->server);
    const uint64_t pause_s = MIN((MAX(s->now_s, epoch) - epoch) / 4, PAUSE_MAX_S);
    struct stat status;

    return stat(REACHED(s), &status) < 0 || (uint64_t)status.st_mtime + pause_s <= s->now_s;
}

int
ways_note_reached(struct site *s, uint64_t epoch)
{
    const struct server *server = region_of(s)->server;
    OCF_BUF struct buf reached = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf places = BUF_INIT(SMALL_FILE_MAX);

    if (!is_due(s, epoch)) {
        return 0;
    }
    TRY(read_reached(s, epoch, UINT64_MAX, &reached));
    TRY(ways_locate(s, true, &places));
    char *lines = places.data;

    for (const char *place = nullptr; (place = next_line(&lines)) != nullptr;) {
        if (!has_place(&reached, place)) {
            buf_addf(&reached, "%" PRIu64 " %s %" PRId64 "\n", epoch, place,
                     deadline_wall_s(server->deadline));
        }
    }
    return file_replace(server, REACHED(s), buf_str(&reached), s->e);
}

/* A place that never led here under this grant says nothing: it is still to be written. */
int
ways_have_clients_left(struct site *s, uint64_t epoch, bool asks_aws, enum answer *ret)
{
    const struct region *r = region_of(s);
    OCF_BUF struct buf reached = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf places = BUF_INIT(SMALL_FILE_MAX);

    TRY(require_cib(s));
    /* A monitor has found that the clients are led elsewhere. */
    bool have_left = xml_select(r->cib.status,
                                ".//lrm_resource[@id=" WAYS "[.//op/@on-fail='stop']/@id]"
                                "/*[@interval!=0][@op-status=0][@rc-code=7]",
                                r->db->resource) != nullptr;

    TRY(asks_aws && !have_left ? read_reached(s, epoch, s->now_s - READ_LAG_S - 1, &reached) : 0);
    TRY(reached.len > 0 ? ways_locate(s, false, &places) : 0);
    char *lines = places.data;

    for (const char *place = nullptr; (place = next_line(&lines)) != nullptr;) {
        have_left = have_left || has_place(&reached, place);
    }
    *ret = have_left ? ANSWER_YES : ANSWER_UNKNOWN;
    return 0;
}
