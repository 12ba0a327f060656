/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/route53_answers.h"

#include "../record.h"
#include "ocf/link.h"

#define NAME       "db.corp.example."
#define ZONE       "corp.example."
#define LISTS      "/hostedzonesbyname"
#define READS(id)  "/hostedzone/" id "/rrset?"
#define WRITES(id) "/hostedzone/" id "/rrset/"
#define ASKS       "/change/"

#define A(ttl, value)    SET(NAME, "A", "", DATA(ttl, value))
#define AAAA(ttl, value) SET(NAME, "AAAA", "", DATA(ttl, value))
#define OURS             A("10", "10.0.1.10")
#define THEIRS           A("10", "10.0.2.10")

#define FINDS                                                                                      \
    {.url = LISTS,                                                                                 \
     .status = 200,                                                                                \
     .answer = ZONES(ZONE_OF("Z1", ZONE, "true") ZONE_OF("Z2", ZONE, "false"), COMPLETE)}
#define HAS(id, sets)                                                                              \
    {.method = "GET", .url = READS(id), .status = 200, .answer = SETS(sets, COMPLETE)}
#define NO_ZONE(id) {.url = READS(id), .status = 404, .answer = ERROR("NoSuchHostedZone", "none")}
#define TAKES(id, body_)                                                                           \
    {.method = "POST",                                                                             \
     .url = WRITES(id),                                                                            \
     .body = HEAD body_ TAIL,                                                                      \
     .status = 200,                                                                                \
     .answer = CHANGED("PENDING")}
#define REFUSES(id, status_, code)                                                                 \
    {.method = "POST", .url = WRITES(id), .status = (status_), .answer = ERROR(code, "no")}
#define TOO_LATE(id) REFUSES(id, 400, "InvalidChangeBatch")
#define IS(status_)                                                                                \
    {.url = ASKS "C123ABC",                                                                        \
     .status = 200,                                                                                \
     .answer = "<GetChangeResponse><ChangeInfo><Id>/change/C123ABC</Id><Status>" status_           \
               "</Status></ChangeInfo></GetChangeResponse>"}

/* Set the parameter `value`, such as "10.0.1.10 2001:db8::10". */
static void
set_value(struct record *r, const char *text)
{
    const struct param *p = record_rows;

    while (strcmp(p->name, "value") != 0) {
        p++;
    }
    assert_int_equal(param_set(p, text, r, nullptr), 0);
}

/* An action of the agent, and the reason of its last result. */
struct name {
    struct ocf_ctx ctx;
    struct record r;
    struct err why;
};

/* db.corp.example in the private zone, with the value 10.0.1.10. */
static struct name *
new_name(struct fake *f)
{
    static const struct ocf_agent agent = {.metadata.name = "test", .links = &record_links};
    struct name *n = NEW(struct name, 1);

    n->r = (struct record){.name = "DB.corp.example",
                           .zone = "corp.example",
                           .ttl_ms = 10000,
                           .interface = FAKE_LINK,
                           .wait_insync = true,
                           .insync_interval_ms = 2000};
    set_value(&n->r, "10.0.1.10");
    fake_instance_init(f, &n->ctx, &agent);
    n->ctx.params = &n->r;
    return n;
}

static void
free_name(struct name **n)
{
    route53_sets_done(&(*n)->r.zones[0].sets);
    route53_sets_done(&(*n)->r.zones[1].sets);
    link_clear(&(*n)->ctx);
    fake_instance_done(&(*n)->ctx);
    free(*n);
}

#define NAMED OCF_CLEANUP(free_name) struct name

/* Read the records, and return their state; UNKNOWN after an error. */
static enum ocf_state
look(struct name *n)
{
    n->why = (struct err){};
    return link_read(&n->ctx, &n->why) < 0 ? OCF_UNKNOWN : link_state(&n->ctx, &n->why);
}

static int
write_changes(struct name *n)
{
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    n->why = (struct err){};
    result = link_take(&n->ctx, false, &n->why);
    assert_int_equal(result > OCF_ACQUIRE_ACCEPTED, n->why.code < 0);
    return n->why.code;
}

static enum ocf_state
wait_until_in_sync(struct name *n)
{
    return insync_wait(&n->ctx, &n->why);
}

/* Script the next read of a zone. `memory` holds the answer. */
static void
script_sets(struct fake *f, const char *url, const char *sets, struct buf *memory)
{
    buf_addf(memory, SETS("%s", COMPLETE), sets);
    FAKE_SCRIPT(f, {.method = "GET", .url = url, .status = 200, .answer = buf_str(memory)});
}

/* Script a write that Route 53 accepts; `changes` is nullptr if there must be no write. */
static void
script_write(struct fake *f, const char *changes, struct buf *memory)
{
    if (changes != nullptr) {
        buf_addf(memory, HEAD "%s" TAIL, changes);
        FAKE_SCRIPT(f, {.url = WRITES("Z1"),
                        .body = buf_str(memory),
                        .status = 200,
                        .answer = CHANGED("PENDING")});
    }
}

/* --- parameters ------------------------------------------------------------------------------ */

static void
record_check_names_what_is_wrong(void **)
{
    static const struct {
        struct record r;
        const char *says; /* nullptr: the parameters are accepted */
    } cases[] = {
        {{.name = "db.corp.example", .zone = "corp.example."}, nullptr},
        {{.name = "corp.example", .zone = "CORP.example", .ttl_ms = 1000}, nullptr},
        {{.name = "x.y", .hosted_zone_id = "/hostedzone/Z1"}, nullptr},
        {{.name = "x.y", .hosted_zone_id = "arn:aws-us-gov:route53:::hostedzone/Z1"}, nullptr},
        {{.name = "x.y", .hosted_zone_id = "arn:aws:route53:::change/C1"}, "hosted_zone_id=\"arn:"},
        {{.name = "x.y", .zone = "Z78J0123456789"},
         "zone=\"Z78J0123456789\": allowed is a name like"},
        {{.name = "x.y", .zone = "arn:aws:route53:::hostedzone/Z1"},
         "/Z1\": allowed is a name like"},
        {{.name = "x.z1", .zone = "Z1"}, nullptr},
        {{.name = nullptr, .zone = "y"}, "name is not set"},
        {{.name = "a..b", .zone = "b"}, "name=\"a..b\""},
        {{.name = "a.b"}, "set hosted_zone_id or zone, one of them is required"},
        {{.name = "a.b", .zone = "b", .hosted_zone_id = "Z1"}, "not both"},
        {{.name = "a.b", .zone = "b b"}, "zone=\"b b\""},
        {{.name = "a.xb", .zone = "b"}, "allowed is a name in zone=\"b\""},
        {{.name = "a.b", .hosted_zone_id = "Z-1"}, "hosted_zone_id=\"Z-1\""},
        {{.name = "a.b", .hosted_zone_id = ""}, "hosted_zone_id=\"\": allowed is an id like Z0"},
        {{.name = "a.b", .zone = "b", .ttl_ms = 1500}, "ttl=\"1500ms\""},
        {{.name = "a.b", .zone = "b", .delete_on_stop = true, .set_identifier = "x"},
         "delete_on_stop"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct record r = cases[i].r;
        struct ocf_ctx ctx = {.params = &r};
        struct err e = {};
        int rc = record_check(&ctx, &e);

        assert_int_equal(rc, cases[i].says == nullptr ? 0 : -ERR_PARAM);
        assert_int_equal(e.code, rc);
        assert_true(cases[i].says == nullptr || strstr(e.text, cases[i].says) != nullptr);
    }
}

/* --- reading --------------------------------------------------------------------------------- */

#define BOTH               "10.0.1.10 2001:db8::10"
#define OURS6              AAAA("10", "2001:db8::10")
#define THEIRS6            AAAA("10", "2001:db8::20")
#define TEXT               SET(NAME, "TXT", "", DATA("10", "x"))
#define AND(value)         "</Value></ResourceRecord><ResourceRecord><Value>" value
#define ID(id)             "<SetIdentifier>" id "</SetIdentifier>"
#define MEMBER(id, value)  SET(NAME, "A", ID(id), DATA("300", value))
#define ALIAS(type, id)    SET(NAME, type, id, "<AliasTarget><DNSName>lb.</DNSName></AliasTarget>")
#define A_RECORD           "A record " NAME " in Z1 "
#define REPLACES(old, new) DELETES(old) CREATES(new)

static void
record_is_compared_and_only_what_differs_is_written(void **state)
{
    static const struct {
        const char *value;
        const char *identifier;
        const char *sets;
        enum ocf_state state;
        const char *why;
        const char *changes;
    } cases[] = {
        {"10.0.1.10", nullptr, OURS, OCF_ACTIVE, "", nullptr},
        {BOTH, nullptr, OURS AAAA("10", "2001:db8:0::10") TEXT, OCF_ACTIVE, "", nullptr},
        {"10.0.1.10", nullptr, THEIRS, OCF_ELSEWHERE, A_RECORD "points to 10.0.2.10",
         REPLACES(THEIRS, OURS)},
        {"10.0.1.10", nullptr, A("60", "10.0.1.1"), OCF_ELSEWHERE, A_RECORD "points to 10.0.1.1",
         REPLACES(A("60", "10.0.1.1"), OURS)},
        {"10.0.1.10", nullptr, A("10", "x"), OCF_ELSEWHERE, A_RECORD "points to another value",
         REPLACES(A("10", "x"), OURS)},
        {"10.0.1.10", nullptr, A("60", "10.0.1.10"), OCF_DEGRADED,
         A_RECORD "has TTL 60s instead of 10s", REPLACES(A("60", "10.0.1.10"), OURS)},
        {"10.0.1.10", nullptr, SET("x." NAME, "A", "", DATA("10", "10.0.1.10")), OCF_INACTIVE,
         A_RECORD "does not exist", CREATES(OURS)},
        {BOTH, nullptr, TEXT, OCF_INACTIVE, A_RECORD "does not exist",
         CREATES(OURS) CREATES(OURS6)},
        /* One family of two. */
        {BOTH, nullptr, OURS, OCF_DEGRADED, "AAA" A_RECORD "does not exist", CREATES(OURS6)},
        {BOTH, nullptr, THEIRS OURS6, OCF_DEGRADED, A_RECORD "points to 10.0.2.10",
         REPLACES(THEIRS, OURS)},
        {BOTH, nullptr, THEIRS6, OCF_ELSEWHERE, A_RECORD "does not exist",
         CREATES(OURS) REPLACES(THEIRS6, OURS6)},
        /* A family without a wanted address is left alone. */
        {"10.0.1.10", nullptr, OURS THEIRS6, OCF_ACTIVE, "", nullptr},
        {"10.0.1.10", nullptr, OURS ALIAS("AAAA", ""), OCF_ACTIVE, "", nullptr},
        /* A member of a routing policy keeps its TTL, and the other members are left alone. */
        {"10.0.1.10", "n1", MEMBER("n1", "10.0.2.1") MEMBER("n2", "10.0.1.10"), OCF_ELSEWHERE,
         A_RECORD "points to 10.0.2.1",
         REPLACES(MEMBER("n1", "10.0.2.1"), MEMBER("n1", "10.0.1.10"))},
        {"10.0.1.10", "n2", MEMBER("n1", "10.0.2.1") MEMBER("n2", "10.0.1.10"), OCF_ACTIVE, "",
         nullptr},
        {"10.0.1.10", "n1", ALIAS("A", ID("n2")) MEMBER("n1", "10.0.1.10"), OCF_ACTIVE, "",
         nullptr},
        /* Records that must not be touched. */
        {"10.0.1.10", nullptr, ALIAS("A", ""), OCF_UNKNOWN, NAME " is an alias", nullptr},
        {"10.0.1.10", "n1", ALIAS("A", ID("n1")), OCF_UNKNOWN, "is an alias", nullptr},
        {"10.0.1.10", nullptr, SET(NAME, "CNAME", "", DATA("10", "x")), OCF_UNKNOWN, "is a CNAME",
         nullptr},
        {"10.0.1.10", "n1", SET(NAME, "CNAME", ID("n1"), DATA("10", "x")), OCF_UNKNOWN,
         "is a CNAME", nullptr},
        {"10.0.1.10", nullptr, MEMBER("n9", "10.0.2.1"), OCF_UNKNOWN, "set set_identifier",
         nullptr},
        {"10.0.1.10", "n1", THEIRS, OCF_UNKNOWN, NAME " is a simple record", nullptr},
        {"10.0.1.10", "n1", MEMBER("n9", "10.0.2.1"), OCF_UNKNOWN, "has it; create one", nullptr},
        {"10.0.1.10", "n1", TEXT, OCF_UNKNOWN, "has it; create one", nullptr},
        {BOTH, "n1", MEMBER("n1", "10.0.2.1"), OCF_UNKNOWN, "no AAAA record " NAME, nullptr},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS); /* once, as the id is cached */
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf answer = BUF_INIT(4096);
        OCF_BUF struct buf body = BUF_INIT(4096);
        NAMED *n = new_name(f);

        print_message("  %s\n", cases[i].sets);
        set_value(&n->r, cases[i].value);
        n->r.set_identifier = cases[i].identifier;
        script_sets(f, READS("Z1"), cases[i].sets, &answer);
        script_write(f, cases[i].changes, &body);
        assert_int_equal(look(n), cases[i].state);
        if (cases[i].state == OCF_UNKNOWN) {
            assert_int_equal(n->why.code, -ERR_PARAM);
            assert_non_null(strstr(MESSAGE(&n->why), cases[i].why));
        } else {
            assert_string_equal(n->why.text, cases[i].why);
        }
        assert_int_equal(write_changes(n), 0);
        assert_string_equal(n->r.zones[0].change.id, cases[i].changes == nullptr ? "" : "C123ABC");
    }
}

/* The order of the values does not matter; an additional value does. */
static void
record_state_of_several_values_and_zones(void **state)
{
#define TWO A("10", "10.0.4.10" AND("10.0.1.10"))
    static const struct {
        const char *private;
        const char *public;
        enum ocf_state state;
    } cases[] = {
        {TWO, TWO, OCF_ACTIVE},
        {TWO, A("10", "10.0.4.10" AND("10.0.1.10") AND("10.0.1.11")), OCF_DEGRADED},
        {TWO, "", OCF_DEGRADED},
        {A("60", "10.0.1.10" AND("10.0.4.10")), THEIRS, OCF_DEGRADED},
        {OURS, A("10", "10.0.4.10" AND("not an address")), OCF_ELSEWHERE},
        {THEIRS, "", OCF_ELSEWHERE},
        {"", "", OCF_INACTIVE},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf first = BUF_INIT(4096);
        OCF_BUF struct buf second = BUF_INIT(4096);
        NAMED *n = new_name(f);

        set_value(&n->r, "10.0.1.10 10.0.4.10");
        n->r.visibility = ZONE_BOTH;
        script_sets(f, READS("Z1"), cases[i].private, &first);
        script_sets(f, READS("Z2"), cases[i].public, &second);
        assert_int_equal(look(n), cases[i].state);
    }
}

/* The A record is on one page and the AAAA record on the next. */
static void
record_read_over_several_pages(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    set_value(&n->r, BOTH);
    FAKE_SCRIPT(f, FINDS,
                {.url = READS("Z1") "maxitems=16&name=" NAME,
                 .status = 200,
                 .answer = SETS(OURS, "<IsTruncated>true</IsTruncated><NextRecordName>" NAME
                                      "</NextRecordName><NextRecordType>AAAA</NextRecordType>")},
                {.url = READS("Z1") "maxitems=16&name=" NAME "&type=AAAA",
                 .status = 200,
                 .answer = SETS(AAAA("10", "2001:db8::10"), COMPLETE)});
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(n->r.zones[0].sets.n, 2);
}

#define V4S  FAKE_MACS "local-ipv4s"
#define PUBS FAKE_MACS "public-ipv4s"
#define V6S  FAKE_MACS "ipv6s"

static void
record_read_values_of_the_node(void **state)
{
    static const struct {
        const char *name;
        int word;
        struct fake_rule v4;
        struct fake_rule v6;
        int rc;
        const char *found; /* the value of the A record */
    } cases[] = {
        {"private", VALUE_PRIVATE, IMDS_GIVES(V4S, "10.0.1.10\n10.0.1.11"), IMDS_LACKS(V6S), 0,
         "10.0.1.10"},
        {"public", VALUE_PUBLIC, IMDS_GIVES(PUBS, "52.9.0.12"), IMDS_GIVES(V6S, "2001:db8::10"), 0,
         "52.9.0.12"},
        {"IPv6 alone", VALUE_PUBLIC, IMDS_LACKS(PUBS), IMDS_GIVES(V6S, "2001:db8::10"), 0, nullptr},
        {"no public one", VALUE_PUBLIC, IMDS_LACKS(PUBS), IMDS_LACKS(V6S), -ERR_PARAM_LOCAL,
         nullptr},
        {"no address", VALUE_PRIVATE, IMDS_GIVES(V4S, "<html/>"), IMDS_LACKS(V6S), -ERR_MALFORMED,
         nullptr},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        NAMED *n = new_name(f);
        int rc = 0;

        print_message("  %s\n", cases[i].name);
        n->r.value = (struct param_addresses){.word = cases[i].word};
        fake_script(f, &cases[i].v4, 1);
        fake_script(f, &cases[i].v6, 1);
        if (cases[i].rc == 0) {
            FAKE_SCRIPT(f, HAS("Z1", THEIRS THEIRS6));
        }
        rc = link_read(&n->ctx, &n->why);
        assert_int_equal(rc, cases[i].rc);
        assert_int_equal(n->why.code, rc);
        if (rc < 0) {
            continue;
        }
        assert_int_equal(n->r.wanted[0].n, cases[i].found == nullptr ? 0 : 1);
        assert_int_equal(n->r.wanted[1].n, i == 0 ? 0 : 1);
        if (cases[i].found != nullptr) {
            assert_string_equal(ADDR_TEXT(&n->r.wanted[0].items[0]), cases[i].found);
        }
    }
}

/* Addresses of the interface need no record each. A record of a family that it lacks is reported.
 */
static void
record_read_families_of_the_interface(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    set_value(&n->r, "private");
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, FINDS,
                {.url = V4S, .times = FAKE_ALWAYS, .status = 200, .answer = "10.0.1.10"},
                IMDS_LACKS(V6S), IMDS_LACKS(V6S),
                {.url = V6S, .times = FAKE_ALWAYS, .status = 200, .answer = "2001:db8::10"},
                HAS("Z1", OURS THEIRS6), HAS("Z1", OURS ALIAS("AAAA", "")),
                HAS("Z1", MEMBER("n1", "10.0.2.1")),
                TAKES("Z1", REPLACES(MEMBER("n1", "10.0.2.1"), MEMBER("n1", "10.0.1.10"))),
                HAS("Z1", MEMBER("n2", "10.0.1.10")));
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(checks_leftover(&n->r, &n->r.zones[0], &n->why), -ERR_PARAM_LOCAL);
    assert_non_null(strstr(MESSAGE(&n->why), "AAA" A_RECORD "points elsewhere; assign an IPv6"));
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(checks_leftover(&n->r, &n->r.zones[0], &n->why), 0);
    n->r.set_identifier = "n1";
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_int_equal(write_changes(n), 0);
    assert_int_equal(look(n), OCF_UNKNOWN);
    assert_int_equal(n->why.code, -ERR_PARAM);
}

/* The zone of a cached id may have been deleted and created again. */
static void
record_read_forgets_a_zone_that_is_gone(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(
        f, FINDS, HAS("Z1", OURS), NO_ZONE("Z1"),
        {.url = LISTS, .status = 200, .answer = ZONES(ZONE_OF("Z7", ZONE, "true"), COMPLETE)},
        HAS("Z7", THEIRS), HAS("Z7", OURS));
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_string_equal(n->r.zones[0].id, "Z7");
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(fake_count(f, LISTS), 2);
}

static void
record_read_zone_that_is_not_there(void **state)
{
    struct fake *f = *state;
    NAMED *by_id = new_name(f);
    NAMED *by_name = new_name(f);

    by_id->r.zone = nullptr;
    by_id->r.hosted_zone_id = "Z1";
    FAKE_SCRIPT(f, NO_ZONE("Z1"), FINDS, NO_ZONE("Z1"), FINDS, NO_ZONE("Z1"));
    assert_int_equal(link_read(&by_id->ctx, &by_id->why), -ERR_NOT_FOUND);
    assert_string_equal(by_id->why.text,
                        "hosted_zone_id=\"Z1\": this account has no such hosted zone");
    assert_int_equal(link_read(&by_name->ctx, &by_name->why), -ERR_NOT_FOUND);
}

/* --- writing --------------------------------------------------------------------------------- */

/* If the record changes between read and write, the next write names its new value. */
static void
record_write_that_comes_too_late_decides_again(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", THEIRS), TOO_LATE("Z1"), HAS("Z1", A("10", "10.0.3.10")),
                TAKES("Z1", DELETES(A("10", "10.0.3.10")) CREATES(OURS)));
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_int_equal(write_changes(n), -ERR_UNCERTAIN);
    assert_int_equal(n->why.code, -ERR_UNCERTAIN);
    assert_string_equal(n->r.zones[0].change.id, "");
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_int_equal(write_changes(n), 0);
}

static void
record_write_that_always_comes_too_late_is_an_error(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS);
    for (unsigned i = 1; i <= 6; i++) {
        FAKE_SCRIPT(f, HAS("Z1", THEIRS), TOO_LATE("Z1"));
        assert_int_equal(look(n), OCF_ELSEWHERE);
        assert_int_equal(write_changes(n), i < 6 ? -ERR_UNCERTAIN : -ERR_CONFLICT);
        assert_string_equal(n->why.aws_code, "InvalidChangeBatch");
    }
}

/* A command that is cut could look complete. */
static void
assert_no_part_of_a_command(const struct err *e)
{
    char reason[EXIT_REASON_MAX + 1];

    message_line(clients_text(CLIENTS_NOT_HERE), e, reason, sizeof(reason));
    assert_null(strstr(reason, "aws route53"));
}

#define IS_PROTECTED(type)                                                                         \
    "RRSet with DNS name " NAME "., type " type                                                    \
    " is protected and cannot be changed. Protection comment: \"mine\". Call "                     \
    "DeleteResourceRecordSetProtections for this record set before changing it."

#define UNPROTECT                                                                                  \
    NAME " is protected: aws route53 delete-resource-record-set-protections --hosted-zone-id Z1 "  \
         "--protections"

/*
 * A retry does not help if the record is protected: the message has the command that does. The name
 * of a record is no sign of a protection.
 */
static void
record_write_of_a_protected_record_names_the_protection(void **state)
{
    static const struct {
        const char *message;
        int rc;
        const char *text;
    } cases[] = {
        {IS_PROTECTED("A"), -ERR_REJECTED, UNPROTECT " RecordName=" NAME ",RecordType=A"},
        {IS_PROTECTED("AAAA"), -ERR_REJECTED, UNPROTECT " RecordName=" NAME ",RecordType=AAAA"},
        {IS_PROTECTED("AAAA") " " IS_PROTECTED("A, set identifier n1"), -ERR_REJECTED,
         UNPROTECT " RecordName=" NAME ",RecordType=A RecordName=" NAME ",RecordType=AAAA"},
        {"[Tried to delete resource record set [name='is.protected.dataprotect.example.', "
         "type='A'] but it was not found]",
         -ERR_UNCERTAIN, "but it was not found"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char answer[1024];
        NAMED *n = new_name(f);

        (void)snprintf(answer, sizeof(answer), ERROR("InvalidChangeBatch", "%s"), cases[i].message);
        FAKE_SCRIPT(f, HAS("Z1", THEIRS),
                    {.method = "POST", .url = WRITES("Z1"), .status = 400, .answer = answer});
        assert_int_equal(look(n), OCF_ELSEWHERE);
        assert_int_equal(write_changes(n), cases[i].rc);
        assert_non_null(strstr(MESSAGE(&n->why), cases[i].text));
        assert_no_part_of_a_command(&n->why);
    }
}

/* Route 53 made the change, but the answer was lost: it must not be written twice. */
static void
record_write_with_a_lost_answer_is_looked_for(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", ""), {.method = "POST", .error = ERR_NETWORK, .sent = true},
                HAS("Z1", OURS));
    assert_int_equal(look(n), OCF_INACTIVE);
    assert_int_equal(write_changes(n), -ERR_UNCERTAIN);
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(write_changes(n), 0);
    assert_int_equal(fake_count(f, WRITES("Z1")), 1);
}

static void
record_write_to_a_zone_that_is_gone_is_read_again(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", THEIRS), REFUSES("Z1", 404, "NoSuchHostedZone"));
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_int_equal(write_changes(n), -ERR_UNCERTAIN);
}

/* If one zone refuses the change, the other is still written. The error names the zone. */
static void
record_write_to_both_zones(void **state)
{
    static const struct {
        struct fake_rule first;
        struct fake_rule second;
        int rc;
        const char *zone;
    } cases[] = {
        {TAKES("Z1", DELETES(THEIRS) CREATES(OURS)), TAKES("Z2", CREATES(OURS)), 0, nullptr},
        {REFUSES("Z1", 403, "AccessDenied"), TAKES("Z2", CREATES(OURS)), -ERR_REJECTED,
         "on Z1 (1 of 2 moved)"},
        {TAKES("Z1", ""), REFUSES("Z2", 403, "AccessDenied"), -ERR_REJECTED,
         "on Z2 (1 of 2 moved)"},
        {TOO_LATE("Z1"), REFUSES("Z2", 403, "AccessDenied"), -ERR_REJECTED, "on Z2 (0 of 2 moved)"},
        {REFUSES("Z1", 403, "AccessDenied"), TOO_LATE("Z2"), -ERR_REJECTED, "on Z1 (0 of 2 moved)"},
        {TOO_LATE("Z1"), TAKES("Z2", CREATES(OURS)), -ERR_UNCERTAIN, "Z1: "},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fake_rule first = cases[i].first;
        NAMED *n = new_name(f);

        n->r.visibility = ZONE_BOTH;
        first.body = i == 0 ? first.body : nullptr;
        FAKE_SCRIPT(f, HAS("Z1", THEIRS), HAS("Z2", ""));
        fake_script(f, &first, 1);
        fake_script(f, &cases[i].second, 1);
        assert_int_equal(look(n), OCF_ELSEWHERE);
        assert_int_equal(write_changes(n), cases[i].rc);
        assert_int_equal(n->why.code, cases[i].rc);
        assert_true(cases[i].zone == nullptr || strstr(n->why.text, cases[i].zone) != nullptr);
        assert_int_equal(n->r.is_denied, cases[i].rc == -ERR_REJECTED); /* for the exit code */
    }
}

/* After a failed read the changes of the read before it must not be written. */
static void
record_write_after_a_failed_read_writes_nothing(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", THEIRS),
                {.url = READS("Z1"), .status = 403, .answer = ERROR("AccessDenied", "no")});
    assert_int_equal(look(n), OCF_ELSEWHERE);
    assert_int_equal(link_read(&n->ctx, &n->why), -ERR_DENIED);
    assert_int_equal(write_changes(n), 0);
    assert_int_equal(fake_count(f, WRITES("Z1")), 0);
}

/* --- deleting -------------------------------------------------------------------------------- */

static void
record_delete_what_is_ours_and_nothing_else(void **state)
{
    static const struct {
        const char *value;
        const char *sets;
        const char *changes;
    } cases[] = {
        {BOTH, OURS OURS6, DELETES(OURS) DELETES(OURS6)},
        {BOTH, A("60", "10.0.1.10"), DELETES(A("60", "10.0.1.10"))},
        {BOTH, OURS THEIRS6, DELETES(OURS)},
        {"10.0.1.10", OURS OURS6, DELETES(OURS)},
        {BOTH, THEIRS, nullptr},
        {BOTH, "", nullptr},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf answer = BUF_INIT(4096);
        OCF_BUF struct buf body = BUF_INIT(4096);
        NAMED *n = new_name(f);

        set_value(&n->r, cases[i].value);
        script_sets(f, READS("Z1"), cases[i].sets, &answer);
        script_write(f, cases[i].changes, &body);
        assert_int_equal(link_read(&n->ctx, &n->why), 0);
        assert_int_equal(link_release(&n->ctx, &n->why), 0);
    }
}

static void
record_delete_of_what_is_anothers_by_now(void **state)
{
    static const struct {
        struct fake_rule answer;
        int rc;
    } cases[] = {{TOO_LATE("Z1"), 0}, {REFUSES("Z1", 403, "AccessDenied"), -ERR_DENIED}};
    struct fake *f = *state;

    FAKE_SCRIPT(f, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        NAMED *n = new_name(f);

        FAKE_SCRIPT(f, HAS("Z1", OURS));
        fake_script(f, &cases[i].answer, 1);
        assert_int_equal(link_read(&n->ctx, &n->why), 0);
        assert_int_equal(link_release(&n->ctx, &n->why), cases[i].rc);
    }
}

/* --- waiting --------------------------------------------------------------------------------- */

/* A record whose change Route 53 has just accepted; its status is PENDING. */
static struct name *
new_written(struct fake *f)
{
    struct name *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", ""), TAKES("Z1", CREATES(OURS)));
    assert_int_equal(look(n), OCF_INACTIVE);
    assert_int_equal(write_changes(n), 0);
    return n;
}

static void
record_wait_until_in_sync_without_a_change_is_active(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_name(f);

    FAKE_SCRIPT(f, FINDS, HAS("Z1", OURS));
    assert_int_equal(look(n), OCF_ACTIVE);
    assert_int_equal(wait_until_in_sync(n), OCF_ACTIVE);
    assert_int_equal(f->n_sleeps, 0);
}

/* GetChange is sent after pauses of 2, 4, 8, 10 and 10 s. */
static void
record_wait_until_in_sync_asks_less_and_less_often(void **state)
{
    static const uint64_t asked_at_s[] = {2, 6, 14, 24, 34};
    struct fake *f = *state;
    uint64_t begun_ms = 0;
    size_t n_asked = 0;
    NAMED *n = new_written(f);

    begun_ms = f->mono_ms;
    n->ctx.deadline = fake_deadline(f, 60000);
    FAKE_SCRIPT(f, IS("PENDING"), IS("PENDING"), IS("PENDING"), IS("PENDING"), IS("INSYNC"));
    assert_int_equal(wait_until_in_sync(n), OCF_ACTIVE);
    assert_int_equal(n->why.code, 0);
    for (size_t i = 0; i < f->n_requests; i++) {
        if (strstr(f->requests[i].url, ASKS) != nullptr) {
            assert_true(n_asked < ARRAY_LEN(asked_at_s));
            assert_int_equal(f->requests[i].at_ms - begun_ms, asked_at_s[n_asked] * MS_PER_S);
            n_asked++;
        }
    }
    assert_int_equal(n_asked, ARRAY_LEN(asked_at_s));
}

/* A long insync_interval is used for every pause. */
static void
record_wait_until_in_sync_keeps_a_long_interval(void **state)
{
    struct fake *f = *state;
    uint64_t begun_ms = 0;
    NAMED *n = new_written(f);

    begun_ms = f->mono_ms;
    n->r.insync_interval_ms = 15000;
    n->ctx.deadline = fake_deadline(f, 60000);
    FAKE_SCRIPT(f, IS("PENDING"), IS("INSYNC"));
    assert_int_equal(wait_until_in_sync(n), OCF_ACTIVE);
    assert_int_equal(f->mono_ms - begun_ms, 30000);
}

/* The wait lasts until the deadline, so that the start does not repeat it. */
static void
record_wait_until_in_sync_ends_with_the_deadline(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_written(f);

    n->ctx.deadline = fake_deadline(f, 30000);
    FAKE_SCRIPT(f, {.url = ASKS,
                    .times = 4, /* after 2, 6, 14 and 24 s of 30 s */
                    .status = 200,
                    .answer = "<GetChangeResponse><ChangeInfo><Id>/change/C123ABC</Id>"
                              "<Status>PENDING</Status></ChangeInfo></GetChangeResponse>"});
    assert_int_equal(wait_until_in_sync(n), OCF_PROPAGATING);
    assert_string_equal(n->why.text, "Route 53 change C123ABC in zone Z1 is still PENDING");
    assert_true(deadline_left_ms(n->ctx.deadline) <= 1);
}

static void
record_wait_until_in_sync_ends_with_a_signal(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_written(f);

    f->cancel_sleep = f->n_sleeps + 1;
    assert_int_equal(wait_until_in_sync(n), OCF_PROPAGATING);
    assert_int_equal(fake_count(f, ASKS), 0);
}

/* Route 53 accepted the write, so a start succeeds even if GetChange is not permitted. */
static void
record_wait_until_in_sync_that_may_not_be_asked_for_is_active(void **state)
{
    struct fake *f = *state;
    struct fake_instance_stderr caught;
    enum ocf_state v = OCF_UNKNOWN;
    char told[512];
    NAMED *n = new_written(f);

    FAKE_SCRIPT(f, {.url = ASKS, .status = 403, .answer = ERROR("AccessDenied", "no")});
    fake_instance_stderr_begin(&caught);
    v = wait_until_in_sync(n);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_int_equal(v, OCF_ACTIVE);
    assert_non_null(
        strstr(told, "WARNING: record written; cannot check whether the change is INSYNC: "));
}

/* Route 53 accepted the write, and then lost it: the record is read, and written again. */
static void
record_wait_until_in_sync_of_a_lost_change_is_unknown(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_written(f);

    FAKE_SCRIPT(f, {.url = ASKS, .status = 404, .answer = ERROR("NoSuchChange", "none")},
                HAS("Z1", ""), TAKES("Z1", CREATES(OURS)));
    assert_int_equal(wait_until_in_sync(n), OCF_UNKNOWN);
    assert_int_equal(n->why.code, -ERR_UNCERTAIN);
    assert_string_equal(n->why.text, "Route 53 has lost change C123ABC in zone Z1");
    assert_int_equal(look(n), OCF_INACTIVE);
    assert_int_equal(write_changes(n), 0);
}

static void
record_wait_until_in_sync_while_aws_is_silent_goes_on(void **state)
{
    struct fake *f = *state;
    NAMED *n = new_written(f);

    FAKE_SCRIPT(f, {.url = ASKS, .times = FAKE_ALWAYS, .error = ERR_CONNECT});
    assert_int_equal(wait_until_in_sync(n), OCF_PROPAGATING);
    assert_int_equal(n->why.code, -ERR_CONNECT);
    f->rules[f->n_rules - 1] = (struct fake_rule)IS("INSYNC");
    f->used[f->n_rules - 1] = 0;
    n->ctx.deadline = fake_deadline(f, 30000);
    assert_int_equal(wait_until_in_sync(n), OCF_ACTIVE);
}

/* The longest host name, a wildcard, and a name that is too long once it is escaped. */
static void
untouchable_explain_protection_never_cuts_the_command(void **)
{
    static const struct {
        const char *label;
        const char *end;
    } cases[] = {
        {"a123456789.", ".corp.example.,RecordType=AAAA"},
        {"*.", "\\052.corp.example.\",RecordType=AAAA"},
        {"**********.", "delete its resource record set protection"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FREE struct record *r = NEW(struct record, 1);
        OCF_BUF struct buf name = BUF_INIT(DNS_NAME_MAX);
        struct err e = {};

        for (unsigned k = 0; k < 21; k++) {
            buf_adds(&name, cases[i].label);
        }
        buf_adds(&name, ZONE);
        assert_true(dns_name_canonical(buf_str(&name), r->host));
        assert_true(route53_id("Z0123456789ABCDEFGHIJ", r->zones[0].id));
        (void)err_set(&e, ERR_CONFLICT, IS_PROTECTED("A") IS_PROTECTED("AAAA"));
        untouchable_explain_protection(r, &r->zones[0], &e);
        assert_non_null(strstr(MESSAGE(&e), cases[i].end));
    }
}

/* --- checks of OCF_CHECK_LEVEL 10 and 20 ----------------------------------------------------- */

#define ZONE_IS(name, private_, vpc)                                                               \
    {.url = "/2013-04-01/hostedzone/Z1",                                                           \
     .status = 200,                                                                                \
     .answer = "<GetHostedZoneResponse>" ZONE_OF(                                                  \
         "Z1", name, private_) "<VPCs><VPC><VPCId>" vpc                                            \
                               "</VPCId></VPC></VPCs></GetHostedZoneResponse>"}

static void
record_check_zones_tells_what_keeps_clients_away(void **state)
{
    static const struct {
        struct fake_rule answer;
        enum ocf_state verdict;
        const char *why;
    } cases[] = {
        {ZONE_IS(ZONE, "true", FAKE_VPC), OCF_ACTIVE, ""},
        {ZONE_IS(ZONE, "false", ""), OCF_ACTIVE, ""},
        {ZONE_IS(ZONE, "true", "vpc-0fedcba9876543210"), OCF_DEGRADED, "is not associated with"},
        {ZONE_IS("other.example.", "true", FAKE_VPC), OCF_DEGRADED, "is not in zone Z1"},
        {{.url = "Z1", .status = 404, .answer = ERROR("NoSuchHostedZone", "none")},
         OCF_DEGRADED,
         "NoSuchHostedZone"},
        {{.url = "Z1", .status = 403, .answer = ERROR("AccessDenied", "no")},
         OCF_UNKNOWN,
         "AccessDenied"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, FINDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        NAMED *n = new_name(f);

        FAKE_SCRIPT(f, HAS("Z1", OURS));
        assert_int_equal(look(n), OCF_ACTIVE);
        n->ctx.depth = 10;
        n->ctx.deadline = fake_deadline(f, 3000); /* not enough time to ask the resolver */
        fake_script(f, &cases[i].answer, 1);
        assert_int_equal(checks_by_depth(&n->ctx, &n->why), cases[i].verdict);
        assert_non_null(strstr(n->why.text, cases[i].why));
        assert_no_part_of_a_command(&n->why);
    }
}

static void
record_parse_names_of_a_long_wrong_name_keeps_the_advice(void **)
{
    struct record r = {.name = "a name that is long and also has blanks.corp.example"};
    char reason[EXIT_REASON_MAX + 1];
    struct err e = {};

    assert_int_equal(record_parse_names(&r, &e), -ERR_PARAM);
    message_line("configuration", &e, reason, sizeof(reason));
    assert_non_null(strstr(reason, "; write non-ASCII characters in Punycode"));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(record_parse_names_of_a_long_wrong_name_keeps_the_advice),
        cmocka_unit_test(untouchable_explain_protection_never_cuts_the_command),
        cmocka_unit_test(record_check_names_what_is_wrong),
        FAKE_TEST(record_is_compared_and_only_what_differs_is_written),
        FAKE_TEST(record_state_of_several_values_and_zones),
        FAKE_TEST(record_read_families_of_the_interface),
        FAKE_TEST(record_read_over_several_pages),
        FAKE_TEST(record_read_values_of_the_node),
        FAKE_TEST(record_read_forgets_a_zone_that_is_gone),
        FAKE_TEST(record_read_zone_that_is_not_there),
        FAKE_TEST(record_write_that_comes_too_late_decides_again),
        FAKE_TEST(record_write_that_always_comes_too_late_is_an_error),
        FAKE_TEST(record_write_of_a_protected_record_names_the_protection),
        FAKE_TEST(record_write_with_a_lost_answer_is_looked_for),
        FAKE_TEST(record_write_to_a_zone_that_is_gone_is_read_again),
        FAKE_TEST(record_write_to_both_zones),
        FAKE_TEST(record_write_after_a_failed_read_writes_nothing),
        FAKE_TEST(record_delete_what_is_ours_and_nothing_else),
        FAKE_TEST(record_delete_of_what_is_anothers_by_now),
        FAKE_TEST(record_wait_until_in_sync_without_a_change_is_active),
        FAKE_TEST(record_wait_until_in_sync_asks_less_and_less_often),
        FAKE_TEST(record_wait_until_in_sync_keeps_a_long_interval),
        FAKE_TEST(record_wait_until_in_sync_ends_with_the_deadline),
        FAKE_TEST(record_wait_until_in_sync_ends_with_a_signal),
        FAKE_TEST(record_wait_until_in_sync_that_may_not_be_asked_for_is_active),
        FAKE_TEST(record_wait_until_in_sync_of_a_lost_change_is_unknown),
        FAKE_TEST(record_wait_until_in_sync_while_aws_is_silent_goes_on),
        FAKE_TEST(record_check_zones_tells_what_keeps_clients_away),
    };

    return cmocka_run_group_tests_name("record", tests, nullptr, nullptr);
}
