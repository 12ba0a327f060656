/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "network.h"
#include "ocf/link.h"

#define D4 "10.1.0.10/32"
#define D6 "2001:db8::10/128"

/*
 * Each test case describes a network in lines. Routes are written as "DESTINATION=TARGET". The
 * destination is 4 or 6 for the IPv4 or IPv6 address of the resource, or x for another address. A
 * "!" after the target marks a blackhole, a "~" a propagated route.
 *
 *   region NAME                    the region of the lines below
 *   unreachable NAME               a region that did not answer
 *   vpc TABLE VPC [ROUTE]...
 *   table TABLE TGW [ROUTE]...
 *   inside ID TGW VPC TABLE        an attachment; "-" for no table
 *   peer ID TGW TGW TABLE
 *   other ID TGW RESOURCE TABLE
 *   peering TGW REGION TGW REGION
 */

static struct addr
destination_of(char c)
{
    struct addr a = {};

    assert_true(addr_parse_cidr(c == '4' ? D4 : c == '6' ? D6 : "10.1.0.11/32", &a));
    return a;
}

/* Add the routes of a line to the table of the same line. */
static void
read_routes(const char *p, struct ec2_route_table *table)
{
    char word[64];
    int used = 0;

    for (; sscanf(p, " %63[^ \n]%n", word, &used) == 1 && p[strspn(p, " ")] != '\n'; p += used) {
        struct addr destination = destination_of(word[0]);
        size_t len = strcspn(word + 2, "!~");
        bool blackhole = strchr(word + 2, '!') != nullptr;
        bool propagated = strchr(word + 2, '~') != nullptr;
        struct ec2_route *route = nullptr;

        word[2 + len] = '\0';
        route = network_add_route(table, &destination, word + 2);
        route->blackhole = blackhole;
        route->propagated = propagated;
        if (strncmp(route->target, "tgw-", 4) == 0) {
            (void)snprintf(table->via_tgw, sizeof(table->via_tgw), "%.*s", AWS_ID_MAX - 1,
                           route->target);
        }
    }
}

static void
read_line(struct network *w, const char *line)
{
    char kind[16];
    char words[4][AWS_ID_MAX] = {""};
    struct tgw_peering peering = {};
    int used = 0;
    int n = sscanf(line, "%15s %39s %39s%n %39s %39s", kind, words[0], words[1], &used, words[2],
                   words[3]);

    assert_true(n >= 2);
    if (strcmp(kind, "region") == 0 || strcmp(kind, "unreachable") == 0) {
        w->regions[network_add_region(w, words[0])].answered = kind[0] == 'r';
    } else if (strcmp(kind, "vpc") == 0) {
        read_routes(line + used, network_add_vpc_table(w, w->n - 1, words[0], words[1]));
    } else if (strcmp(kind, "table") == 0) {
        read_routes(line + used, network_add_table(w, w->n - 1, words[0], words[1]));
    } else if (strcmp(kind, "peering") == 0) {
        assert_int_equal(sscanf(line, "%*s %39s %31s %39s %31s", peering.tgw_id[0],
                                peering.region[0], peering.tgw_id[1], peering.region[1]),
                         4);
        network_add_peering(w, w->n - 1, &peering);
    } else {
        network_add_attachment(w, w->n - 1, words[0], words[1],
                               kind[0] == 'i' || kind[0] == 'p' ? words[2] : "",
                               words[3][0] == '-' ? "" : words[3]);
    }
}

static void
read_network(struct network *w, const char *text)
{
    char line[256];
    int used = 0;

    *w = (struct network){};
    for (; sscanf(text, "%255[^\n]\n%n", line, &used) == 1; text += used) {
        (void)snprintf(line + strlen(line), 2, "\n");
        read_line(w, line);
    }
    assert_int_equal(text[0], '\0');
}

static const char *const state_names[] = {[OCF_ACTIVE] = "ACTIVE",
                                          [OCF_DEGRADED] = "DEGRADED",
                                          [OCF_ELSEWHERE] = "ELSEWHERE",
                                          [OCF_INACTIVE] = "INACTIVE",
                                          [OCF_UNKNOWN] = "UNKNOWN"};

/* Format a plan: its writes with the old targets, its problems, and the state with its reason. */
static void
write_plan(const struct network_plan *p, struct buf *ret)
{
    struct err why = {};
    enum ocf_state state = link_state(&p->ctx, &why);

    for (size_t i = 0; i < p->ctx.links.n; i++) {
        const struct link *l = &p->ctx.links.items[i];
        const struct err problem = plan_problem(l);

        if (problem.code < 0) {
            buf_addf(ret, "! %s: %s\n", l->region, MESSAGE(&problem));
        } else if (l->fit != LINK_RIGHT && !l->manual) {
            const struct tgw_region *r = &p->t.regions[regions_find(&p->t, l->region)];
            const struct ec2_route *seen =
                ec2_find_route(network_table(r, l->container), &l->address);

            buf_addf(ret, "%s: %s%s %s %s (%s)\n", l->region, l->fit == LINK_MISSING ? "new " : "",
                     l->container, l->address.family == AF_INET ? "4" : "6", l->target,
                     seen == nullptr ? "" : seen->target);
        }
    }
    buf_addf(ret, "%s %s\n", state_names[state], why.text);
}

/* The ENI of the node is eni-1 in the VPC vpc-t in Tokyo. The arguments of each macro are the
   targets of the region's three tables. */
#define TOKYO(rtb, vpcs, peers)                                                                    \
    "region tokyo\n"                                                                               \
    "vpc rtb-t vpc-t 4=" rtb "\n"                                                                  \
    "table vpcs-t tgw-t 4=" vpcs "\n"                                                              \
    "table peers-t tgw-t 4=" peers "\n"                                                            \
    "inside att-t tgw-t vpc-t vpcs-t\n"                                                            \
    "peer p-to tgw-t tgw-o peers-t\n"                                                              \
    "peering tgw-t tokyo tgw-o osaka\n"
#define OSAKA(rtb, vpcs, peers)                                                                    \
    "region osaka\n"                                                                               \
    "vpc rtb-o vpc-o 4=" rtb "\n"                                                                  \
    "table vpcs-o tgw-o 4=" vpcs "\n"                                                              \
    "table peers-o tgw-o 4=" peers "\n"                                                            \
    "inside att-o tgw-o vpc-o vpcs-o\n"                                                            \
    "peer p-to tgw-o tgw-t peers-o\n"                                                              \
    "peering tgw-t tokyo tgw-o osaka\n"
#define TOKYO_HERE TOKYO("eni-1", "att-t", "att-t")
#define OSAKA_HERE OSAKA("tgw-o", "p-to", "p-to")
#define FINE       "ACTIVE "

/* The problems, with their remedies. */
#define CREATE(region, table, destination, target)                                                 \
    ": aws ec2 create-transit-gateway-route --region " region                                      \
    " --transit-gateway-route-table-id " table " --destination-cidr-block " destination            \
    " --transit-gateway-attachment-id " target
#define NO_ROUTE(region, table, destination, target)                                               \
    "! " region ": " table " lacks the route (to " destination                                     \
    ")" CREATE(region, table, destination, target)
#define PROPAGATED(region, table, target)                                                          \
    "! " region ": " table " has a wrong route (propagated, to " D4                                \
    ")" CREATE(region, table, D4, target)
#define NOT_ATTACHED(region, vpc)                                                                  \
    "! " region ": " vpc " has no transit gateway: aws ec2 "                                       \
    "create-transit-gateway-vpc-attachment --region " region " --vpc-id " vpc                      \
    " --transit-gateway-id TGW --subnet-ids SUBNET"
#define NOT_ASSOCIATED(attachment)                                                                 \
    "! tokyo: " attachment                                                                         \
    " has no route table: aws ec2 associate-transit-gateway-route-table --region "                 \
    "tokyo --transit-gateway-attachment-id " attachment                                            \
    " --transit-gateway-route-table-id TGW-RTB"
#define NO_PEERING                                                                                 \
    "! osaka: tgw-o has no peering path (to tgw-t): aws ec2 "                                      \
    "create-transit-gateway-peering-attachment --region osaka --transit-gateway-id tgw-o "         \
    "--peer-transit-gateway-id tgw-t --peer-region tokyo --peer-account-id ACCOUNT"
#define HIDDEN(region, object)                                                                     \
    "! " region ": gateway belongs to another account" object                                      \
    "; set transit_gateway_role_arn=" region "=ARN"

struct plan_case {
    const char *name;
    const char *network;
    const char *destinations; /* nullptr: "4" */
    bool create;
    const char *plan[8]; /* the lines of write_plan() */
};

static void
run_cases(const struct plan_case *cases, size_t n)
{
    static struct network network;
    static struct network_plan p = {.t = {.nic = {.vpc_id = "vpc-t", .eni_id = "eni-1"}}};
    struct param_addresses *addresses = &p.t.vip.addresses;

    for (size_t i = 0; i < n; i++) {
        const char *letters = cases[i].destinations != nullptr ? cases[i].destinations : "4";
        OCF_BUF struct buf got = BUF_INIT(4096);
        OCF_BUF struct buf wanted = BUF_INIT(4096);

        print_message("%s\n", cases[i].name);
        read_network(&network, cases[i].network);
        for (addresses->n = 0; letters[addresses->n] != '\0'; addresses->n++) {
            addresses->items[addresses->n] = destination_of(letters[addresses->n]);
        }
        p.t.routes.create_routes = cases[i].create;
        network_make_plan(&network, &p);
        write_plan(&p, &got);
        link_clear(&p.ctx);
        for (size_t k = 0; cases[i].plan[k] != nullptr; k++) {
            buf_addf(&wanted, "%s\n", cases[i].plan[k]);
        }
        assert_string_equal(buf_str(&got), buf_str(&wanted));
    }
}

static void
plan_make_changes_wrong_routes(void **)
{
    static const struct plan_case cases[] = {
        {.name = "all routes are right", .network = TOKYO_HERE OSAKA_HERE, .plan = {FINE}},
        {.name = "one region, no transit gateway",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\nvpc rtb-u vpc-t 4=eni-1\n",
         .plan = {FINE}},
        {.name = "another node of the same VPC: only the routes of the VPC differ",
         .network = TOKYO("eni-2", "att-t", "att-t") OSAKA_HERE,
         .plan = {"tokyo: rtb-t 4 eni-1 (eni-2)",
                  "ELSEWHERE tokyo: rtb-t misroutes " D4 " (to eni-2)"}},
        {.name = "another node in the other region",
         .network = TOKYO("tgw-t", "p-to", "p-to") OSAKA("eni-9", "att-o", "att-o"),
         .plan = {"tokyo: rtb-t 4 eni-1 (tgw-t)", "tokyo: vpcs-t 4 att-t (p-to)",
                  "tokyo: peers-t 4 att-t (p-to)", "osaka: rtb-o 4 tgw-o (eni-9)",
                  "osaka: vpcs-o 4 p-to (att-o)", "osaka: peers-o 4 p-to (att-o)",
                  "ELSEWHERE tokyo: rtb-t misroutes " D4 " (to tgw-t) (and 5 more problems)"}},
        {.name = "blackholes with a target",
         .network = TOKYO("eni-1!", "att-t!", "att-9!") OSAKA("tgw-o!", "p-to", "p-to"),
         .plan = {"tokyo: rtb-t 4 eni-1 (eni-1)", "tokyo: vpcs-t 4 att-t (att-t)",
                  "tokyo: peers-t 4 att-t (att-9)", "osaka: rtb-o 4 tgw-o (tgw-o)",
                  "DEGRADED tokyo: rtb-t blackholes " D4 " (to eni-1) (and 3 more problems)"}},
        {.name = "a blackhole of another node",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-2!\n",
         .plan = {"tokyo: rtb-t 4 eni-1 (eni-2)",
                  "ELSEWHERE tokyo: rtb-t blackholes " D4 " (to eni-2)"}},
        {.name = "a wrong route only in a transit gateway",
         .network = TOKYO("eni-1", "p-to", "att-t") OSAKA_HERE,
         .plan = {"tokyo: vpcs-t 4 att-t (p-to)",
                  "DEGRADED tokyo: vpcs-t misroutes " D4 " (to p-to)"}},
        {.name = "a client in another VPC of the region",
         .network = TOKYO_HERE "vpc rtb-c vpc-c 4=eni-1\ninside att-c tgw-t vpc-c vpcs-t\n",
         .plan = {"tokyo: rtb-c 4 tgw-t (eni-1)",
                  "DEGRADED tokyo: rtb-c misroutes " D4 " (to eni-1)"}},
        {.name = "routes to other destinations are ignored",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1 x=eni-2\n"
                    "table vpcs-t tgw-t x=p-to\ninside att-t tgw-t vpc-t vpcs-t\n",
         .plan = {FINE}},
        {.name = "IPv4 and IPv6",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1 6=eni-2\n"
                    "table vpcs-t tgw-t 4=att-t 6=att-9!\ninside att-t tgw-t vpc-t vpcs-t\n",
         .destinations = "46",
         .plan = {"tokyo: rtb-t 6 eni-1 (eni-2)", "tokyo: vpcs-t 6 att-t (att-9)",
                  "DEGRADED tokyo: rtb-t misroutes " D6 " (to eni-2) (and 1 more problem)"}},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

/* Tokyo and Osaka have no peering with each other, but both have one with Seoul and with Taipei. */
#define FAR_TOKYO                                                                                  \
    "region tokyo\n"                                                                               \
    "vpc rtb-t vpc-t 4=eni-1\n"                                                                    \
    "table all-t tgw-t 4=att-t\n"                                                                  \
    "inside att-t tgw-t vpc-t all-t\n"                                                             \
    "peer p-st tgw-t tgw-s all-t\n"                                                                \
    "peer p-tt tgw-t tgw-p all-t\n"                                                                \
    "peering tgw-t tokyo tgw-s seoul\n"                                                            \
    "peering tgw-p taipei tgw-t tokyo\n"
#define FAR_OSAKA(route)                                                                           \
    "region osaka\n"                                                                               \
    "vpc rtb-o vpc-o 4=tgw-o\n"                                                                    \
    "table all-o tgw-o " route "\n"                                                                \
    "inside att-o tgw-o vpc-o all-o\n"                                                             \
    "peer p-os tgw-o tgw-s all-o\n"                                                                \
    "peer p-op tgw-o tgw-p all-o\n"                                                                \
    "peering tgw-o osaka tgw-s seoul\n"                                                            \
    "peering tgw-o osaka tgw-p taipei\n"
#define FAR_SEOUL(route)                                                                           \
    "region seoul\n"                                                                               \
    "table all-s tgw-s " route "\n"                                                                \
    "peer p-st tgw-s tgw-t all-s\n"                                                                \
    "peer p-os tgw-s tgw-o all-s\n"
#define FAR_TAIPEI(route)                                                                          \
    "region taipei\n"                                                                              \
    "table all-p tgw-p " route "\n"                                                                \
    "peer p-tt tgw-p tgw-t all-p\n"                                                                \
    "peer p-op tgw-p tgw-o all-p\n"

static void
plan_make_paths(void **)
{
    static const struct plan_case cases[] = {
        {.name = "two peerings: the current one of two paths stays",
         .network = FAR_TOKYO FAR_OSAKA("4=p-os") FAR_SEOUL("4=p-os") FAR_TAIPEI(""),
         .plan = {"seoul: all-s 4 p-st (p-os)",
                  "DEGRADED seoul: all-s misroutes " D4 " (to p-os)"}},
        {.name = "two peerings: of two new paths the one with the lowest id",
         .network = FAR_TOKYO FAR_OSAKA("4=") FAR_SEOUL("4=p-st") FAR_TAIPEI("4=p-tt"),
         .plan = {"osaka: all-o 4 p-op ()", "DEGRADED osaka: all-o misroutes " D4 " (to nothing)"}},
        {.name = "of two paths the one through a region that answers",
         .network = FAR_TOKYO FAR_OSAKA("4=") FAR_SEOUL("4=p-st") "unreachable taipei\n",
         .plan = {"osaka: all-o 4 p-os ()", "DEGRADED osaka: all-o misroutes " D4 " (to nothing)"}},
        {.name = "a path through a region that does not answer: its peers show both peerings",
         .network = FAR_TOKYO FAR_OSAKA("4=") "unreachable seoul\nunreachable taipei\n",
         .plan = {"osaka: all-o 4 p-op ()", "DEGRADED osaka: all-o misroutes " D4 " (to nothing)"}},
        {.name = "a peering within a region has two ids",
         .network = "region tokyo\n"
                    "vpc rtb-t vpc-t 4=eni-1\n"
                    "vpc rtb-c vpc-c 4=tgw-c\n"
                    "table all-t tgw-t 4=att-t\n"
                    "table all-c tgw-c 4=p-near\n"
                    "inside att-t tgw-t vpc-t all-t\n"
                    "inside att-c tgw-c vpc-c all-c\n"
                    "peer p-near tgw-t tgw-c all-t\n"
                    "peer p-away tgw-c tgw-t all-c\n",
         .plan = {"tokyo: all-c 4 p-away (p-near)",
                  "DEGRADED tokyo: all-c misroutes " D4 " (to p-near)"}},
        {.name = "a VPC on two transit gateways uses the nearer one",
         .network = FAR_TOKYO FAR_SEOUL("4=p-st") FAR_OSAKA("4=p-os")
             FAR_TAIPEI("4=p-tt") "vpc rtb-d vpc-d 4=tgw-f\n"
                                  "inside att-d tgw-f vpc-d all-f\n"
                                  "inside att-e tgw-p vpc-d all-p\n"
                                  "table all-f tgw-f 4=p-fp\n"
                                  "peer p-fp tgw-f tgw-p all-f\n"
                                  "peer p-pf tgw-p tgw-f all-p\n",
         .plan = {"taipei: rtb-d 4 tgw-p (tgw-f)",
                  "DEGRADED taipei: rtb-d misroutes " D4 " (to tgw-f)"}},
        {.name = "the node's VPC on two transit gateways: paths end at either",
         .network = "region tokyo\n"
                    "vpc rtb-t vpc-t 4=eni-1\n"
                    "vpc rtb-c vpc-c 4=tgw-2\n"
                    "vpc rtb-d vpc-c 4=igw-1\n"
                    "table all-1 tgw-1 4=att-2\n"
                    "table all-2 tgw-2 4=att-1\n"
                    "inside att-1 tgw-1 vpc-t all-1\n"
                    "inside att-2 tgw-2 vpc-t all-2\n"
                    "inside att-4 tgw-2 vpc-c all-2\n"
                    "inside att-3 tgw-1 vpc-c all-1\n",
         .plan = {"tokyo: rtb-d 4 tgw-1 (igw-1)", "tokyo: all-1 4 att-1 (att-2)",
                  "tokyo: all-2 4 att-2 (att-1)",
                  "DEGRADED tokyo: rtb-d misroutes " D4 " (to igw-1) (and 2 more problems)"}},
        {.name = "a transit gateway with clients only",
         .network = TOKYO_HERE OSAKA_HERE "peer p-os tgw-o tgw-s peers-o\n"
                                          "region singapore\n"
                                          "vpc rtb-s vpc-s 4=tgw-s\n"
                                          "table vpcs-s tgw-s 4=att-s\n"
                                          "inside att-s tgw-s vpc-s vpcs-s\n"
                                          "peer p-os tgw-s tgw-o vpcs-s\n",
         .plan = {"singapore: vpcs-s 4 p-os (att-s)",
                  "DEGRADED singapore: vpcs-s misroutes " D4 " (to att-s)"}},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
plan_make_missing_routes(void **)
{
    static const struct plan_case cases[] = {
        {.name = "missing in the table of a client and in that of a peering",
         .network = FAR_TOKYO FAR_OSAKA("x=p-os") FAR_SEOUL("4=p-st") FAR_TAIPEI(""),
         .plan = {NO_ROUTE("osaka", "all-o", D4, "p-op"), NO_ROUTE("taipei", "all-p", D4, "p-tt"),
                  "DEGRADED osaka: all-o lacks the route (to " D4 ")"
                  " (and 1 more problem)"}},
        {.name = "the missing routes are created",
         .network = FAR_TOKYO FAR_OSAKA("x=p-os") FAR_SEOUL("4=p-st") FAR_TAIPEI(""),
         .create = true,
         .plan = {"osaka: new all-o 4 p-op ()", "taipei: new all-p 4 p-tt ()",
                  "DEGRADED osaka: all-o has no route to " D4 " (and 1 more problem)"}},
        {.name = "missing in the last transit gateway, reported once for two clients, IPv6",
         .network = "region tokyo\n"
                    "vpc rtb-t vpc-t 6=eni-1\n"
                    "vpc rtb-c vpc-c 6=tgw-t\n"
                    "vpc rtb-d vpc-d 6=tgw-t\n"
                    "table all-t tgw-t\n"
                    "inside att-t tgw-t vpc-t -\n"
                    "inside att-c tgw-t vpc-c all-t\n"
                    "inside att-d tgw-t vpc-d all-t\n",
         .destinations = "6",
         .plan = {NO_ROUTE("tokyo", "all-t", D6, "att-t"),
                  "DEGRADED tokyo: all-t lacks the route (to " D6 ")"}},
        {.name = "created once for two clients, for each address",
         .network = "region tokyo\n"
                    "vpc rtb-t vpc-t 4=eni-1 6=eni-1\n"
                    "vpc rtb-c vpc-c 6=tgw-t 4=tgw-t\n"
                    "vpc rtb-d vpc-d 6=tgw-t\n"
                    "table all-t tgw-t\n"
                    "inside att-t tgw-t vpc-t -\n"
                    "inside att-c tgw-t vpc-c all-t\n"
                    "inside att-d tgw-t vpc-d all-t\n",
         .destinations = "46",
         .create = true,
         .plan = {"tokyo: new all-t 4 att-t ()", "tokyo: new all-t 6 att-t ()",
                  "DEGRADED tokyo: all-t has no route to " D4 " (and 1 more problem)"}},
        {.name = "missing in a table that no client uses",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\nvpc rtb-c vpc-c x=tgw-t\n"
                    "table all-t tgw-t\ninside att-t tgw-t vpc-t all-t\n"
                    "inside att-c tgw-t vpc-c all-t\n",
         .plan = {FINE}},
        {.name = "a VPN is a client only if its table has the route",
         .network = TOKYO("eni-1", "att-t", "att-t") "region osaka\n"
                                                     "table vpn-o tgw-o 4=p-to\n"
                                                     "table wan-o tgw-o\n"
                                                     "table peers-o tgw-o\n"
                                                     "other v-o tgw-o vpn-1 vpn-o\n"
                                                     "other w-o tgw-o vpn-2 wan-o\n"
                                                     "peer p-to tgw-o tgw-t peers-o\n",
         .plan = {FINE}},
        {.name = "missing on the path of a VPN",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\n"
                    "table all-t tgw-t\ninside att-t tgw-t vpc-t -\n"
                    "peer p-to tgw-t tgw-o all-t\n"
                    "region osaka\ntable vpn-o tgw-o 4=p-to\nother v-o tgw-o vpn-1 vpn-o\n"
                    "peer p-to tgw-o tgw-t -\n",
         .plan = {NO_ROUTE("tokyo", "all-t", D4, "att-t"),
                  "DEGRADED tokyo: all-t lacks the route (to " D4 ")"}},
        {.name = "unknown in a region that does not answer",
         .network = TOKYO_HERE OSAKA("tgw-o", "p-to", "p-to") "unreachable seoul\n",
         .plan = {FINE}},
        {.name = "missing in the node's VPC, where it is never created",
         .network = "region tokyo\nvpc rtb-c vpc-c 4=tgw-t\ntable all-t tgw-t 4=att-t\n"
                    "inside att-t tgw-t vpc-t all-t\ninside att-c tgw-t vpc-c all-t\n",
         .create = true,
         .plan = {"! tokyo: VPC has no route to " D4 " (vpc-t)"
                  ": aws ec2 create-route --region tokyo --route-table-id RTB "
                  "--destination-cidr-block " D4 " --network-interface-id eni-1",
                  "INACTIVE tokyo: VPC has no route to " D4 " (vpc-t)"}},
        {.name = "only the IPv6 route is missing in the node's VPC",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\n",
         .destinations = "46",
         .plan = {"! tokyo: VPC has no route to " D6 " (vpc-t)"
                  ": aws ec2 create-route --region tokyo --route-table-id RTB "
                  "--destination-ipv6-cidr-block " D6 " --network-interface-id eni-1",
                  "DEGRADED tokyo: VPC has no route to " D6 " (vpc-t)"}},
        {.name = "a VPC with the same id in another region",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\n"
                    "region osaka\nvpc rtb-o vpc-t 4=tgw-o\ntable all-o tgw-o 4=p-to\n",
         .plan = {NOT_ATTACHED("osaka", "vpc-t"), NOT_ATTACHED("tokyo", "vpc-t"),
                  "DEGRADED osaka: vpc-t has no transit gateway (and 3 more problems)"}},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
plan_make_problems(void **)
{
    static const struct plan_case cases[] = {
        {.name = "a propagated route to a wrong target is never changed",
         .network = TOKYO_HERE OSAKA("tgw-o", "att-o~", "p-to~"),
         .create = true,
         .plan = {PROPAGATED("osaka", "vpcs-o", "p-to"),
                  "DEGRADED osaka: vpcs-o has a wrong route (propagated, to " D4 ")"}},
        {.name = "a static blackhole without an attachment is never changed",
         .network = TOKYO_HERE OSAKA("tgw-o", "!", "p-to"),
         .create = true,
         .plan = {"! osaka: vpcs-o has a static blackhole (to " D4 "); replace it if unwanted",
                  "DEGRADED osaka: vpcs-o has a static blackhole (to " D4 ")"}},
        {.name = "a propagated blackhole",
         .network = TOKYO("eni-1", "att-t!~", "att-t~"),
         .plan = {PROPAGATED("tokyo", "vpcs-t", "att-t"),
                  "DEGRADED tokyo: vpcs-t has a wrong route (propagated, to " D4 ")"}},
        {.name = "a client's attachment without a table",
         .network = TOKYO_HERE "vpc rtb-c vpc-c 4=tgw-t\ninside att-c tgw-t vpc-c -\n",
         .plan = {NOT_ASSOCIATED("att-c"), "DEGRADED tokyo: att-c has no route table"}},
        {.name = "a peering's attachment without a table, reported once for two clients",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\n"
                    "inside att-t tgw-t vpc-t -\npeer p-to tgw-t tgw-o -\n" OSAKA_HERE
                    "vpc rtb-p vpc-o 4=tgw-o\n",
         .plan = {NOT_ASSOCIATED("p-to"), "DEGRADED tokyo: p-to has no route table"}},
        {.name = "a client's VPC on no transit gateway",
         .network = TOKYO_HERE "vpc rtb-c vpc-c 4=igw-1\nvpc rtb-d vpc-c 4=igw-1\n",
         .plan = {NOT_ATTACHED("tokyo", "vpc-c"),
                  "DEGRADED tokyo: vpc-c has no transit gateway (and 2 more problems)"}},
        {.name = "the node's VPC on no transit gateway, with clients elsewhere",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\npeer p-to tgw-t tgw-o -\n" OSAKA_HERE,
         .plan = {NOT_ATTACHED("tokyo", "vpc-t"),
                  "DEGRADED tokyo: vpc-t has no transit gateway (and 3 more problems)"}},
        {.name = "two regions without a peering",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "region osaka\nvpc rtb-o vpc-o 4=tgw-o\ntable all-o tgw-o 4=att-o\n"
                    "inside att-o tgw-o vpc-o all-o\n",
         .plan = {NO_PEERING,
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 2 more problems)"}},
        {.name = "one missing peering for two regions is reported once",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n" OSAKA_HERE
                    "peer p-os tgw-o tgw-s peers-o\n"
                    "region seoul\ntable all-s tgw-s 4=p-os\npeer p-os tgw-s tgw-o all-s\n",
         .plan = {NO_PEERING,
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 4 more problems)"}},
        {.name = "a peering that only one of its two regions shows",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "region osaka\ntable all-o tgw-o 4=p-to\npeer p-to tgw-o tgw-t all-o\n",
         .plan = {NO_PEERING,
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 1 more problem)"}},
        {.name = "two unreachable regions may have a peering, so none is reported as missing",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "peer p-ts tgw-t tgw-s -\npeering tgw-t tokyo tgw-s seoul\n"
                    "region osaka\ntable all-o tgw-o 4=igw-1\npeer p-op tgw-o tgw-p all-o\n"
                    "peering tgw-o osaka tgw-p taipei\nunreachable seoul\nunreachable taipei\n",
         .plan = {FINE}},
        {.name = "one of them answers without such a peering",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "peer p-ts tgw-t tgw-s -\npeering tgw-t tokyo tgw-s seoul\n"
                    "region osaka\ntable all-o tgw-o 4=igw-1\npeer p-op tgw-o tgw-p all-o\n"
                    "peering tgw-o osaka tgw-p taipei\nunreachable taipei\n"
                    "region seoul\npeer p-ts tgw-s tgw-t -\n",
         .plan = {NO_PEERING, HIDDEN("seoul", ""),
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 2 more problems)"}},
        {.name = "regions that are not in use have no effect",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "peer p-ts tgw-t tgw-s -\npeering tgw-t tokyo tgw-s seoul\n"
                    "region osaka\ntable all-o tgw-o 4=igw-1\npeer p-op tgw-o tgw-p all-o\n"
                    "peering tgw-o osaka tgw-p taipei\n",
         .plan = {NO_PEERING,
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 1 more problem)"}},
        {.name = "peers of another account in regions that answer have no effect",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1\ninside att-t tgw-t vpc-t -\n"
                    "peer p-ts tgw-t tgw-s -\npeering tgw-t tokyo tgw-s seoul\n"
                    "region osaka\ntable all-o tgw-o 4=igw-1\npeer p-op tgw-o tgw-p all-o\n"
                    "peering tgw-o osaka tgw-p seoul\nregion seoul\nunreachable taipei\n",
         .plan = {NO_PEERING, HIDDEN("seoul", ""),
                  "DEGRADED osaka: tgw-o has no peering path (to tgw-t) (and 2 more problems)"}},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

/* AWS shows the tables of a Transit Gateway only to the account that owns it. */
static void
plan_make_hidden_gateways(void **)
{
    static const struct plan_case cases[] = {
        {.name = "the node's VPC has a route to a gateway that is not shown",
         .network = "region tokyo\nvpc rtb-t vpc-t 4=eni-1 x=tgw-t\n",
         .plan = {HIDDEN("tokyo", ""), "DEGRADED tokyo: gateway belongs to another account"}},
        {.name = "a peering leads to a region without tables",
         .network = TOKYO_HERE "region osaka\nvpc rtb-o vpc-o 4=tgw-0123abcd\n",
         .plan = {HIDDEN("osaka", ""), "DEGRADED osaka: gateway belongs to another account"}},
        {.name = "a region without a gateway",
         .network = TOKYO_HERE "region seoul\n",
         .plan = {FINE}},
        {.name = "a client's route leads to a gateway that is not shown",
         .network = TOKYO_HERE "vpc rtb-c vpc-c 4=tgw-0123abcd\n",
         .plan = {HIDDEN("tokyo", " (tgw-0123abcd)"),
                  "DEGRADED tokyo: gateway belongs to another account (tgw-0123abcd)"}},
        {.name = "a table of another account",
         .network = TOKYO_HERE "vpc rtb-c vpc-c 4=tgw-t\ninside att-c tgw-t vpc-c shared-t\n",
         .plan = {HIDDEN("tokyo", " (shared-t)"),
                  "DEGRADED tokyo: gateway belongs to another account (shared-t)"}},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(plan_make_changes_wrong_routes), cmocka_unit_test(plan_make_paths),
        cmocka_unit_test(plan_make_missing_routes),       cmocka_unit_test(plan_make_problems),
        cmocka_unit_test(plan_make_hidden_gateways),
    };

    return cmocka_run_group_tests_name("plan", tests, nullptr, nullptr);
}
