/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Run the commands of strongSwan and Libreswan, and parse their output. ipsec-tunnel.c decides when
 * to initiate or delete a connection.
 */
#include "ipsec_daemon.h"

#include "base/program.h"
#include "base/text.h"

#include <stdio.h>

constexpr int OUTPUT_MAX = 262144;
constexpr int PART_MAX = 160;

/*
 * Find the line of the output that says what failed: the first line that contains "failed: ",
 * otherwise the first line that contains "Error", otherwise the last line.
 */
static const char *
find_reason(const char *output)
{
    const char *found = strstr(output, "failed: ");
    const char *line = output;

    found = found != nullptr ? found : strstr(output, "Error");
    for (const char *c = output; *c != '\0' && c != found; c++) {
        line = *c == '\n' && c[1] != '\0' ? c + 1 : line;
    }
    return line;
}

/* Run a strongSwan or Libreswan command. An exit code other than 0 is an error. */
static int
run_command(const char *const argv[], struct deadline d, struct buf *output, struct err *e)
{
    int rc = program_run(argv, nullptr, d, output, e);
    const char *reason = nullptr;

    if (rc <= 0) {
        return rc;
    }
    reason = find_reason(buf_str(output));
    return err_set(e, ERR_CONNECT, "%s: %.*s", argv[0], (int)strcspn(reason, "\n"), reason);
}

/* --- strongSwan ------------------------------------------------------------------------------- */

/*
 * Return true if the output of `swanctl --list-conns` has the connection, in a line like
 *
 *   list-conn event {NAME {version=IKEv2 children {one {mode=TUNNEL} two {mode=TUNNEL}}}}
 *
 * If the connection has no child named c->child, set c->child to the connection's first child.
 */
static bool
strongswan_knows(const char *connections, struct connection *c)
{
    OCF_FREE char *line = nullptr;
    const char *found = nullptr;
    char text[256];

    (void)snprintf(text, sizeof(text), "event {%s {", c->name);
    found = strstr(connections, text);
    if (found == nullptr) {
        return false;
    }
    line = must_have(strndup(found, strcspn(found, "\n")));
    found = strstr(line, "children {");
    /* Fall back to the first child unless c->child names one of the later ones. */
    (void)snprintf(text, sizeof(text), " %s {mode=", c->child);
    if (found != nullptr && strstr(found, text) == nullptr) {
        (void)!sscanf(found, "children {%128[^ }]", c->child);
    }
    return true;
}

/*
 * Count the connection's IPsec SAs that can carry packets (state INSTALLED or REKEYING). Returns
 * the count for the supervised child, or an error. The count for the other children is added to
 * `others`.
 */
static int
count_sas(const struct connection *c, struct deadline d, int *others, struct err *e)
{
    static const char begin[] = "{name=";
    const char *const argv[] = {"swanctl", "--list-sas", "--raw", "--ike", c->name, nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    const char *next = nullptr;
    int n = 0;

    TRY(run_command(argv, d, &output, e));
    for (const char *sa = strstr(buf_str(&output), begin); sa != nullptr; sa = next) {
        const char *name = sa + strlen(begin);
        const char *state = strstr(name, " state=");
        bool own = text_begins_with(name, c->child) && name[strlen(c->child)] == ' ';

        next = strstr(name, begin);
        if (state != nullptr && (next == nullptr || state < next) &&
            (text_begins_with(state, " state=INSTALLED") ||
             text_begins_with(state, " state=REKEYING"))) {
            *(own ? &n : others) += 1;
        }
    }
    return n;
}

static int
strongswan_check(const struct connection *c, struct deadline d, struct err *e)
{
    int others = 0;
    int n = count_sas(c, d, &others, e);

    if (n != 0) {
        return n < 0 ? n : 0;
    }
    return strcmp(c->child, c->name) == 0
               ? err_set(e, ERR_CONNECT, "%s has no IPsec SA", c->name)
               : err_set(e, ERR_CONNECT, "%s: child %s has no IPsec SA", c->name, c->child);
}

/* Initiate or terminate the child. swanctl waits for the result until the deadline. */
static int
change_child(const char *command, const struct connection *c, struct deadline d, struct err *e)
{
    unsigned long long left_s = deadline_left_ms(d) / MS_PER_S;
    char timeout[24];
    const char *const argv[] = {"swanctl", command,     "--ike", c->name, "--child",
                                c->child,  "--timeout", timeout, nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);

    (void)snprintf(timeout, sizeof(timeout), "%llu", left_s == 0 ? 1 : left_s);
    return run_command(argv, d, &output, e);
}

/*
 * When the child is terminated and no other child uses the IKE SA, delete the IKE SA too, because a
 * stale IKE SA would prevent a new one from being established. Delete the IKE SA by force, because
 * the other gateway may not answer.
 */
static int
strongswan_change(const struct connection *c, enum ipsec_change change, const struct addr *target,
                  struct deadline d, struct err *e)
{
    const char *const all[] = {"swanctl", "--terminate", "--force", "--ike", c->name, nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    int others = 0;
    int n = 0;

    (void)target; /* strongSwan uses one IPsec SA for all networks of a child */
    if (change == IPSEC_INITIATE) {
        return change_child("--initiate", c, d, e);
    }
    TRY(n = count_sas(c, d, &others, e));
    if (n == 0) {
        return 0;
    }
    return others == 0 ? run_command(all, d, &output, e) : change_child("--terminate", c, d, e);
}

const struct ipsec_daemon ipsec_strongswan = {.check = strongswan_check,
                                              .change = strongswan_change};

/* --- Libreswan -------------------------------------------------------------------------------- */

/*
 * Run an `ipsec whack` command for the connection named `part`, such as NAME/1x1. If `part` is
 * nullptr, the command applies to all connections.
 */
static int
whack(const char *command, const char *part, struct deadline d, struct buf *ret, struct err *e)
{
    const char *const argv[] = {"ipsec", "whack", command, part == nullptr ? nullptr : "--name",
                                part,    nullptr};

    buf_done(ret);
    return run_command(argv, d, ret, e);
}

/*
 * Return true if the remote subnet contains `target`, or if the subnet cannot be parsed. `side` is
 * the last part of a line printed by `whack --status`, such as
 * "...203.0.113.2===10.2.0.0/16; unrouted".
 */
static bool
leads_to(const char *side, const struct addr *target)
{
    const char *subnet = strstr(side, "===");
    struct addr network = {};
    char text[64];

    return subnet == nullptr || sscanf(subnet, "===%63[^;]", text) != 1 ||
           !addr_parse_cidr(text, &network) || addr_contains(&network, target);
}

/*
 * Get the name of the connection's next part from the `whack --status` output. Libreswan splits a
 * connection into parts, one for each pair of local and remote subnets. The status of a part begins
 * with a line like
 *
 *   000 "NAME/1x1": 10.0.0.0/16===203.0.113.1...203.0.113.2===10.2.0.0/16; unrouted
 *
 * The "000" is optional. A connection with one subnet on each side has one part, NAME. If `target`
 * is not nullptr, skip the parts whose remote subnet does not contain `target`. Returns false if no
 * part is left.
 */
static bool
next_part(char **lines, const char *name, const struct addr *target, char ret[PART_MAX])
{
    for (const char *line = strsep(lines, "\n"); line != nullptr; line = strsep(lines, "\n")) {
        const char *other_side = strstr(line, "...");
        const char *quoted_name = line + strspn(line, "0 ");

        if (other_side != nullptr && sscanf(quoted_name, "\"%159[^\"]", ret) == 1 &&
            text_begins_with(ret, name) &&
            (ret[strlen(name)] == '\0' || ret[strlen(name)] == '/') &&
            (target == nullptr || leads_to(other_side, target))) {
            return true;
        }
    }
    return false;
}

/*
 * Return true if the output of `whack --trafficstatus` lists an IPsec SA for `part`, in a line like
 *
 *   006 #2: "NAME/1x1", type=ESP, add_time=1798013000, inBytes=0, outBytes=0
 */
static bool
has_sa(const struct buf *traffic, const char *part)
{
    char quoted[PART_MAX + 2];

    (void)snprintf(quoted, sizeof(quoted), "\"%s\"", part);
    return strstr(buf_str(traffic), quoted) != nullptr;
}

static int
libreswan_check(const struct connection *c, struct deadline d, struct err *e)
{
    OCF_BUF struct buf status = BUF_INIT(OUTPUT_MAX);
    OCF_BUF struct buf traffic = BUF_INIT(OUTPUT_MAX);
    char part[PART_MAX];

    TRY(whack("--status", nullptr, d, &status, e));
    TRY(whack("--trafficstatus", nullptr, d, &traffic, e));
    for (char *lines = status.data; next_part(&lines, c->name, nullptr, part);) {
        if (!has_sa(&traffic, part)) {
            return err_set(e, ERR_CONNECT, "%s has no IPsec SA", part);
        }
    }
    return 0;
}

/*
 * Initiate or terminate a part. The exit code of whack is the number of its last message, and can
 * be nonzero even after a success. So judge the result by whether the IPsec SA exists afterwards.
 */
static int
change_part(const char *part, bool up, struct deadline d, struct err *e)
{
    const char *command = up ? "--initiate" : "--terminate";
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    struct err why = {};

    if (whack(command, part, d, &output, &why) == 0) {
        (void)err_set(&why, ERR_CONNECT, "ipsec whack %s: no effect", command);
    }
    TRY(whack("--trafficstatus", nullptr, d, &output, e));
    if (has_sa(&output, part) == up) {
        return 0;
    }
    *e = why;
    return why.code;
}

/* Initiate the parts that have no IPsec SA, or terminate those that have one. */
static int
libreswan_change(const struct connection *c, enum ipsec_change change, const struct addr *target,
                 struct deadline d, struct err *e)
{
    OCF_BUF struct buf status = BUF_INIT(OUTPUT_MAX);
    OCF_BUF struct buf traffic = BUF_INIT(OUTPUT_MAX);
    bool up = change == IPSEC_INITIATE;
    char part[PART_MAX];
    int rc = 0;

    TRY(whack("--status", nullptr, d, &status, e));
    TRY(whack("--trafficstatus", nullptr, d, &traffic, e));
    for (char *lines = status.data; next_part(&lines, c->name, target, part);) {
        if (has_sa(&traffic, part) != up && change_part(part, up, d, e) < 0) {
            rc = e->code;
        }
    }
    return rc;
}

const struct ipsec_daemon ipsec_libreswan = {.check = libreswan_check, .change = libreswan_change};

/* --- the daemon of this node ------------------------------------------------------------------ */

static int
report_unknown(const struct connection *c, const char *daemon, const char *load, struct err *e)
{
    (void)err_set(e, ERR_PARAM_LOCAL, "connection=\"%s\": %s does not know it", c->name, daemon);
    return err_advise(e, "run %s", load);
}

int
ipsec_find_connection(struct connection *c, struct deadline d, struct err *e)
{
    const char *const argv[] = {"swanctl", "--list-conns", "--raw", nullptr};
    OCF_BUF struct buf output = BUF_INIT(OUTPUT_MAX);
    struct err why = {};
    char part[PART_MAX];

    if (run_command(argv, d, &output, &why) == 0) {
        c->daemon = &ipsec_strongswan;
        return strongswan_knows(buf_str(&output), c)
                   ? 0
                   : report_unknown(c, "strongSwan", "swanctl --load-all", e);
    }
    if (why.code != -ERR_CANCELLED && whack("--status", nullptr, d, &output, &why) == 0) {
        char *lines = output.data;

        c->daemon = &ipsec_libreswan;
        return next_part(&lines, c->name, nullptr, part)
                   ? 0
                   : report_unknown(c, "Libreswan", "ipsec auto --add", e);
    }
    if (why.code == -ERR_CANCELLED) {
        *e = why;
        return why.code;
    }
    (void)err_set(e, ERR_CONFLICT, "no IPsec daemon answers");
    return err_advise(e, "start strongSwan (with vici) or Libreswan");
}
