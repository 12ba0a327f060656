/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "cluster/node_attribute.h"
#include "history/observe.h"

#define ONLINE "in_ccm='true' crmd='online' join='member' expected='member'"
#define LOST   "in_ccm='false' crmd='offline' join='down' expected='member'"
#define LOST_3 "in_ccm='0' crmd='0' join='down' expected='member'"
#define FENCED "in_ccm='false' crmd='offline' join='down' expected='down'"

/* The second in which an action begins also serves as its call id and its transition. */
#define OP_OF(resource, id, name, second, rc, interval)                                            \
    "<lrm_rsc_op id='" resource "_" id "' operation='" name "' transition-key='1:" #second         \
    ":0:u' call-id='" #second "' rc-code='" #rc "' op-status='0' interval='" #interval             \
    "' last-rc-change='" #second "' exec-time='500'/>"
#define OP(...)             OP_OF("web", __VA_ARGS__)
#define START(second)       OP("last_0", "start", second, 0, 0)
#define STOP(second)        OP("last_0", "stop", second, 0, 0)
#define BAD_START(second)   OP("last_failure_0", "start", second, 1, 0)
#define MONITOR(second, rc) OP("last_failure_0", "monitor", second, rc, 10000)

#define PREFER(id, node) "<rsc_location id='" id "' rsc='web' node='" node "' score='INFINITY'/>"

struct scene {
    uint64_t at_ms;
    const char *n1; /* the actions there */
    const char *n2;
    const char *n1_state;
    const char *constraints;
    const char *role;
    uint64_t ring_ms;
    const char *mail; /* the actions of another resource on n1 */
    const char *mail_on_n2;
    const char *more;  /* further resources */
    const char *agent; /* the attributes that name the agent of web */
};

static struct history h;
static struct history verbs;

static const struct xml_node *
memory(void)
{
    return xml_find(record_root(&h), "state");
}

/* Each input goes to a new recorder, which has nothing but the text of the record. */
static void
see(struct scene s)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    OCF_CIB struct cib c = {};

    BUF_CAT(&text, "<cib dc-uuid='", s.n1_state == nullptr ? "1" : "2",
            "'><configuration><nodes/><resources><primitive id='web' class='ocf' ",
            s.agent ?: "type='Dummy'", ">", "<meta_attributes><nvpair name='target-role' value='",
            s.role ?: "Started",
            "'/><nvpair name='resource-stickiness' value='100'/></meta_attributes></primitive>",
            s.more ?: "", "</resources><constraints>", s.constraints ?: "",
            "</constraints></configuration><status>");
    for (int i = 1; i <= 2; i++) {
        buf_addf(&text,
                 "<node_state uname='n%d' %s><lrm><lrm_resources><lrm_resource id='web'>%s"
                 "</lrm_resource><lrm_resource id='mail'>%s</lrm_resource></lrm_resources></lrm>"
                 "</node_state>",
                 i, i == 1 && s.n1_state != nullptr ? s.n1_state : ONLINE,
                 (i == 1 ? s.n1 : s.n2) ?: "", (i == 1 ? s.mail : s.mail_on_n2) ?: "");
    }
    buf_adds(&text, "</status></cib>");
    assert_int_equal(cib_parse(text.data, text.len, &c, nullptr), 0);
    observe_cib(memory(),
                &(struct sight){&c, s.at_ms, true, true, 6600, record_root(&verbs), s.ring_ms});
    buf_done(&text);
    xml_write(record_root(&h), &text);
    history_done(&h);
    assert_int_equal(record_merge(&h, text.data, nullptr), 0);
}

#define SEE(...) see((struct scene){.at_ms = __VA_ARGS__})

static void
assert_told(size_t i, const char *expected)
{
    OCF_BUF struct buf text = BUF_INIT(HISTORY_TEXT_MAX);

    assert_true(i < h.n);
    history_text(&h.events[i], LANGUAGE_EN, &text);
    assert_begins(strstr(text.data, "  ") + 2, expected);
}

static int
running_on_n1(void **)
{
    history_done(&h);
    history_done(&verbs);
    RECORD_ADD(record_root(&h), "state", "version", "1");
    SEE(50000, START(10));
    return 0;
}

static void
a_move_keeps_its_cause_after_the_constraint_is_gone(void **)
{
    SEE(100700, START(10), .constraints = PREFER("cli-prefer-web", "n2"));
    SEE(101400, STOP(100));
    SEE(105000, STOP(100), START(101));
    SEE(115000, STOP(100), START(101));
    assert_int_equal(h.n, 1);
    assert_told(0,
                "web switched over from n1 to n2; outage 1.2 s\n"
                "    cause: moved with pcs, crm or crm_resource (cli-prefer-web)\n"
                "    n1: stop web 0.5 s\n    n2: start web 0.5 s\n    between the steps: 0.2 s\n");
}

static void
a_move_explains_a_restart_only_if_it_was_cleared_on_the_way(void **state)
{
    const char *move = PREFER("cli-prefer-web", "n2");

    for (int is_cleared = 0; is_cleared < 2; is_cleared++) {
        running_on_n1(state);
        SEE(100700, START(10), .constraints = move);
        SEE(101400, STOP(100), .constraints = is_cleared ? "" : move);
        SEE(105000, START(101), .constraints = is_cleared ? "" : move);
        assert_told(0, is_cleared ? "web was restarted on n1; outage 1.2 s\n    cause: moved with"
                                  : "web was restarted on n1; outage 1.2 s\n    cause: not known");
    }
}

#define WITH_DIGESTS(second, all, restart)                                                         \
    OP("last_0' op-digest='" all "' op-restart-digest='" restart, "start", second, 0, 0)
#define PENDING(name)                                                                              \
    "<lrm_rsc_op id='web_last_0' operation='" name "' call-id='-1' rc-code='193' op-status='-1'"   \
    " interval='0' op-digest='b' op-restart-digest='x'/>" OP("monitor_10000", "monitor", 11, 0,    \
                                                             10000)

static void
a_reload_is_no_restart(void **)
{
    SEE(60000, WITH_DIGESTS(10, "a", "x"));
    SEE(70100, PENDING("monitor"));
    SEE(75000, WITH_DIGESTS(70, "b", "x"));
    SEE(85000, WITH_DIGESTS(80, "a", "x"));
    assert_int_equal(h.n, 0);
    SEE(95000, WITH_DIGESTS(90, "a", "x"));
    SEE(105000, WITH_DIGESTS(100, "c", "y"));
    assert_int_equal(h.n, 2);
}

static void
a_constraint_for_a_third_node_is_no_cause(void **)
{
    SEE(100000, START(10), .constraints = PREFER("cli-prefer-web", "n3"));
    SEE(105000, STOP(100), START(101));
    assert_told(0, "web switched over from n1 to n2; outage 1.5 s\n    cause: not known\n");
}

#define SCORE(id, node, score)                                                                     \
    "<rsc_location id='" id "' rsc='web' node='" node "' score='" score "'/>"
#define BAN_IF(conditions)                                                                         \
    "<rsc_location id='rule' rsc='web'><rule score='-INFINITY'>" conditions "</rule></"            \
    "rsc_location>"
#define NAME(operation, node)                                                                      \
    "<expression attribute='#uname' operation='" operation "' value='" node "'/>"

static void
a_constraint_is_a_cause_only_if_it_moves_the_service(void **state)
{
    static const struct {
        const char *constraints;
        const char *cause; /* nullptr if there is none */
    } cases[] = {
        {BAN_IF(NAME("ne", "n1") NAME("ne", "n2")), nullptr},
        {BAN_IF(NAME("eq", "n1") "<expression attribute='ill' operation='defined'/>"), nullptr},
        {BAN_IF(NAME("eq", "n1") "<date_expression operation='gt' start='2099-01-01'/>"), nullptr},
        {SCORE("weak", "n2", "50"), nullptr},
        {SCORE("second", "n2", "500") SCORE("first", "n1", "600"), nullptr},
        {SCORE("strong", "n2", "500") SCORE("weak", "n1", "50"), "strong"},
        {BAN_IF(NAME("ne", "n2") NAME("ne", "n3")), "rule"},
        {"<rsc_location id='cli-ban-web' rsc='web'><rule score='-INFINITY'>" NAME(
             "eq", "n1") "<date_expression operation='lt' end='2099-01-01'/></rule></rsc_location>",
         "cli-ban-web"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        running_on_n1(state);
        SEE(100000, START(10), .constraints = cases[i].constraints);
        SEE(105000, STOP(100), START(101), .constraints = cases[i].constraints);
        assert_int_equal(h.n, 1);
        assert_string_equal(cib_attribute(xml_find(h.events[0].element, "cause"), "subject"),
                            cases[i].cause ?: "");
    }
}

#define MAIL(meta)                                                                                 \
    "<primitive id='mail' class='ocf' type='Dummy'><meta_attributes>" meta                         \
    "</meta_attributes></primitive>"
#define DISABLED               "<nvpair name='target-role' value='Stopped'/>"
#define MAIL_DID(name, second) OP_OF("mail", "last_0", name, second, 0, 0)
#define ORDER(more)            "<rsc_order id='o' first='mail' then='web' " more "/>"

static void
a_restart_is_blamed_on_a_dependency_only_if_that_has_restarted(void **state)
{
    static const struct {
        const char *order;
        const char *mail;
        bool is_cause;
    } cases[] = {
        {ORDER(""), MAIL_DID("start", 101), true},
        {"<rsc_order id='o'><resource_set><resource_ref id='mail'/><resource_ref id='web'/>"
         "</resource_set></rsc_order>",
         MAIL_DID("start", 101), true},
        {ORDER(""), MAIL_DID("start", 9), false},
        {ORDER("kind='Optional'"), MAIL_DID("start", 101), false},
        {ORDER("first-action='promote'"), MAIL_DID("start", 101), false},
        {"<rsc_order id='o' first='web' then='mail'/>", MAIL_DID("start", 101), false},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        running_on_n1(state);
        SEE(100000, START(10), .constraints = cases[i].order, .more = MAIL(""));
        SEE(105000, START(102), .constraints = cases[i].order, .more = MAIL(""),
            .mail_on_n2 = cases[i].mail);
        assert_told(0, cases[i].is_cause
                           ? "web was restarted on n1; outage 2.5 s\n"
                             "    cause: it depends on mail, which had a start on n2 (o)\n"
                           : "web was restarted on n1; outage not known\n    cause: not known\n");
    }
}

#define TOGETHER "<rsc_colocation id='c' rsc='mail' with-rsc='web' score='INFINITY'/>"

static void
a_new_resource_that_is_disabled_stops_nothing(void **)
{
    SEE(100000, START(10), .constraints = TOGETHER, .more = MAIL(DISABLED));
    SEE(200000, START(10), .constraints = TOGETHER, .more = MAIL(DISABLED));
    assert_int_equal(h.n, 0);
    SEE(305000, STOP(300), START(301), .constraints = TOGETHER, .more = MAIL(DISABLED));
    assert_told(0, "web switched over from n1 to n2");
}

static void
a_stop_of_a_follower_is_no_stop_of_the_service(void **)
{
    SEE(60000, START(10), .constraints = TOGETHER, .more = MAIL(""), .mail = MAIL_DID("start", 55));
    SEE(200000, START(10), .constraints = TOGETHER, .more = MAIL(DISABLED),
        .mail = MAIL_DID("stop", 100));
    SEE(305000, START(10), .constraints = TOGETHER, .more = MAIL(""),
        .mail = MAIL_DID("start", 300));
    assert_told(0, "mail of web was stopped on n1\n");
    assert_told(1, "mail of web was started on n1\n");
}

static void
a_fencing_is_not_blamed_for_the_action_that_it_has_waited_for(void **)
{
    static const char slow[] =
        "<lrm_rsc_op id='mail_last_0' operation='start' call-id='9' rc-code='0' op-status='0'"
        " interval='0' last-rc-change='95' exec-time='150000'/>";

    SEE(245200, START(10), .n1_state = LOST, .ring_ms = 100000, .mail_on_n2 = slow);
    troubles_note_fencing(memory(), &(struct fencing){"n1", "n2", "", "n2", 250000});
    SEE(255000, "", START(250), FENCED);
    assert_told(1, "web failed over from n1 to n2; outage up to 157.1 s\n"
                   "    cause: n1 was lost: no heartbeat\n    n1: detection 6.6 s\n"
                   "    n2: waiting for mail 145.0 s\n    n1: fencing 5.0 s\n");
}

static void
a_failed_switchover_is_one_event_and_uses_up_its_announcement(void **)
{
    RECORD_ADD(record_root(&verbs), "verb", "name", "switchover", "subject", "web", "user", "ann",
               "on", "n2", "at", "99900");
    SEE(100000, START(10), .constraints = PREFER("own", "n2"));
    SEE(101600, STOP(100), OP("last_0", "start", 101, 1, 0) BAD_START(101));
    SEE(110000, START(103), STOP(102) BAD_START(101));
    SEE(120000, STOP(111), START(112));
    assert_told(
        0,
        "web did not stay on n2 and returned to n1; outage 3.5 s\n"
        "    cause: ocf-aws switchover by ann on n2\n    then: start of web failed on n2: error\n");
    assert_told(1, "web switched over from n1 to n2; outage 1.5 s\n    cause: not known\n");
}

static void
a_lost_node_is_fenced_once_and_fails_over(void **state)
{
    for (int i = 0; i < 2; i++) {
        running_on_n1(state);
        SEE(100000, START(10), .n1_state = i == 0 ? LOST : LOST_3, PREFER("old", "n2"));
        troubles_note_fencing(memory(), &(struct fencing){"n1", "n2", "", "n2", 107000});
        troubles_note_fencing(memory(), &(struct fencing){"n1", "n2", "", "n2", 108000});
        SEE(110000, "", START(107), FENCED);
        assert_int_equal(h.n, 2);
        assert_told(0, "n1 was fenced\n    cause: n1 was lost: no heartbeat\n");
        assert_told(
            1, "web failed over from n1 to n2; outage up to 14.1 s\n"
               "    cause: n1 was lost: no heartbeat\n    n1: detection 6.6 s, fencing 7.0 s\n");
    }
}

static void
a_loss_counts_from_the_new_membership_unless_that_is_a_later_one(void **state)
{
    for (int i = 0; i < 2; i++) {
        running_on_n1(state);
        SEE(100000, START(10), .n1_state = LOST, .ring_ms = i == 0 ? 90000 : 130000);
        SEE(110000, "", START(107), FENCED);
        assert_int_equal(h.n, 1);
        assert_int_equal(h.events[0].began_ms, i == 0 ? 83400 : 93400);
    }
}

static void
a_reason_from_before_a_gap_is_no_cause(void **)
{
    SEE(60000, START(10), .constraints = PREFER("cli-prefer-web", "n2"));
    SEE(112000, STOP(100), START(101), LOST);
    assert_told(0, "web switched over from n1 to n2; outage 1.5 s\n    cause: not known\n");
}

#define FAILED_STOP  OP_OF("mail", "last_failure_0", "stop", 100, 1, 0)
#define SELF_FENCING (&(struct fencing){"n1", "n2", "pacemaker-fenced", "n1", 107000})

static void
a_failed_stop_of_another_resource_begins_the_outage(void **)
{
    SEE(100600, START(10), .mail = FAILED_STOP);
    troubles_note_fencing(memory(), &(struct fencing){"n1", "n2", "", "n2", 107000});
    SEE(110000, "", START(108), FENCED);
    assert_told(1, "web failed over from n1 to n2; outage up to 7.9 s\n"
                   "    cause: stop of mail failed on n1");
}

static void
a_relayed_fencing_keeps_the_failure_that_the_next_dc_sees(void **)
{
    SEE(106000, START(10), "", LOST, .mail = FAILED_STOP);
    troubles_note_fencing(memory(), SELF_FENCING);
    SEE(110000, "", START(108), FENCED);
    assert_told(1, "web failed over from n1 to n2; outage up to 8.0 s\n"
                   "    cause: stop of mail failed on n1");
}

static void
assert_told_after_return(const struct fencing *f, const char *first_cause)
{
    OCF_HISTORY struct history dc = {};
    OCF_BUF struct buf of_dc = BUF_INIT(NODE_DATA_MAX);
    OCF_BUF struct buf of_peer = BUF_INIT(NODE_DATA_MAX);

    SEE(100600, START(10), .mail = FAILED_STOP);
    dc = h;
    h = (struct history){};

    running_on_n1(nullptr);
    troubles_note_fencing(memory(), f);
    SEE(110000, "", START(108), FENCED);
    troubles_explain_services(record_root(&h));
    assert_told(1, "web failed over from n1 to n2; outage not known\n");
    assert_non_null(xml_select(h.events[1].element, "cause[@id='%s']", first_cause));
    xml_write(record_root(&h), &of_peer);

    troubles_explain_fencing(xml_find(record_root(&dc), "state"), record_root(&h));
    xml_write(record_root(&dc), &of_dc);
    assert_int_equal(record_merge(&h, of_dc.data, nullptr), 0);
    troubles_explain_services(record_root(&h));
    assert_int_equal(record_merge(&h, of_peer.data, nullptr), 0);
    assert_int_equal(h.n, 2);
    assert_told(0, "n1 was fenced\n    cause: stop of mail failed on n1");
    assert_told(1, "web failed over from n1 to n2; outage up to 7.9 s\n"
                   "    cause: stop of mail failed on n1");
    assert_non_null(xml_select(h.events[1].element, "step[1][@name='fence'][@ms=6400]"));
}

static void
a_fenced_dc_tells_the_failure_when_it_is_back(void **state)
{
    assert_told_after_return(SELF_FENCING, "fencing-requested");
    running_on_n1(state);
    /* The next DC has asked for the fencing as well. */
    assert_told_after_return(&(struct fencing){"n1", "n2", "", "n2", 107000}, "node-fenced");
}

static void
a_start_follows_a_fencing_in_the_same_second(void **)
{
    SEE(100000, START(10), "", LOST_3);
    troubles_note_fencing(memory(), &(struct fencing){"n1", "n2", "", "n2", 107800});
    SEE(110000, "", START(107), FENCED);
    assert_told(0, "n1 was fenced\n");
    assert_told(1, "web failed over from n1 to n2; outage up to 14.9 s\n");
}

static void
a_loss_after_a_move_is_not_its_cause(void **)
{
    SEE(112000, STOP(100), START(101), LOST, PREFER("own", "n2"));
    assert_told(0, "web switched over from n1 to n2; outage 1.5 s\n    cause: the location "
                   "constraint own\n    n1: stop");
}

static void
a_failure_is_the_cause_even_after_a_cleanup(void **)
{
    SEE(100200, START(10) MONITOR(100, 7));
    SEE(110000, START(101));
    assert_told(0, "web was restarted on n1; outage at least 1.3 s\n    cause: monitor of web "
                   "failed on n1: not running\n");
}

#define ENDED_MONITOR(status, reason)                                                              \
    "<lrm_rsc_op id='web_last_failure_0' operation='monitor' transition-key='1:11:0:u'"            \
    " call-id='11' rc-code='1' op-status='" #status "' interval='10000' last-rc-change='95'"       \
    " exit-reason='" reason "'/>"
#define TIMED_OUT ENDED_MONITOR(2, "Resource agent did not complete within 30s")
#define KILLED    ENDED_MONITOR(4, "Resource agent interrupted by Terminated signal")
#define FAILED    ENDED_MONITOR(0, "any words")
#define ADDRESS   "provider='aws' type='route-table-vip'"

static void
an_outage_counts_from_a_monitor_only_if_that_saw_a_failure(void **state)
{
    static const char from_monitor[] = "web was restarted on n1; outage at least 5.5 s\n";
    static const char from_reaction[] = "web was restarted on n1; outage at least 1.3 s\n";
    static const struct {
        const char *agent;
        const char *before;
        const char *after;
        const char *told;
    } cases[] = {
        {nullptr, START(10) TIMED_OUT, START(101) TIMED_OUT, from_monitor},
        {nullptr, START(10) KILLED, START(101) KILLED, from_reaction},
        {nullptr, START(10) FAILED, START(101) FAILED, from_monitor},
        {ADDRESS, START(10) FAILED, START(101) FAILED, from_reaction},
        {ADDRESS, START(10) MONITOR(95, 7), START(101) MONITOR(95, 7), from_monitor},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        running_on_n1(state);
        SEE(100200, cases[i].before, .agent = cases[i].agent);
        SEE(110000, cases[i].after, .agent = cases[i].agent);
        assert_told(0, cases[i].told);
    }

    /* The recorder has seen nothing before the end. */
    running_on_n1(state);
    SEE(110000, STOP(100) KILLED, START(101));
    assert_told(0, "web failed over from n1 to n2; outage at least 1.5 s\n    cause: monitor of");
}

static void
elections_probes_and_degraded_monitors_are_no_events(void **)
{
    SEE(100000, "");
    SEE(101000, START(10));
    SEE(110000, START(10) MONITOR(109, 190));
    SEE(120000, "");
    SEE(130000, OP("last_0", "monitor", 121, 0, 0));
    assert_int_equal(h.n, 0);
    assert_null(xml_select(memory(), "*/open[@since]"));
}

static void
a_short_stop_is_a_restart_and_a_long_one_is_two_events(void **)
{
    SEE(100000, START(10), .role = "Stopped");
    SEE(102000, STOP(100));
    SEE(200000, START(102), .role = "Stopped");
    SEE(300000, STOP(200));
    SEE(310000, START(300));
    assert_told(0, "web was restarted on n1; outage 2.5 s\n    cause: an operator disabled");
    assert_told(1, "web was stopped on n1\n    cause: an operator disabled");
    assert_told(2, "web was started on n1\n");
}

static void
a_loss_of_all_nodes_has_no_invented_cause_or_outage(void **)
{
    SEE(900000, "");
    SEE(910000, "", START(901));
    assert_told(0, "web failed over from n1 to n2; outage not known\n    cause: not known\n");
}

static void
merging_keeps_the_better_account_and_refuses_damage(void **)
{
    static const char vague[] =
        "<history><event id='a' kind='stop' service='web' from='n1'/></history>";

    assert_int_equal(record_merge(&h, vague, nullptr), 0);
    assert_int_equal(record_merge(&h,
                                  "<history><event id='a' kind='stop' service='web' "
                                  "from='n1'><cause id='new'/></event></history>",
                                  nullptr),
                     0);
    assert_int_equal(record_merge(&h, vague, nullptr), 0);
    assert_int_equal(record_merge(&h, "<history><event id='b'", nullptr), -ERR_MALFORMED);
    assert_int_equal(h.n, 1);
    assert_told(0, "web was stopped on n1\n    cause: new\n");
}

static void
the_oldest_events_go_at_either_limit(void **state)
{
    for (int width = 1; width <= 1000; width *= 1000) {
        OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
        char name[1001];

        running_on_n1(state);
        (void)snprintf(name, sizeof(name), "%0*d", width, 0);
        for (uint64_t i = 300; i > 0; i--) {
            RECORD_ADD(record_root(&h), "event", "id", NUMBER(i), "service", name, "ended",
                       NUMBER(i));
        }
        record_tidy(&h);
        assert_int_equal(xml_write(record_root(&h), &text), 0);
        assert_true(width == 1 ? h.n == HISTORY_EVENTS_MAX : text.len > NODE_DATA_MAX - 2000);
        assert_int_equal(h.events[0].ended_ms, 301 - h.n);
    }
}

static void
times_of_the_fencer_have_fractions_and_zones(void **)
{
    assert_int_equal(cib_time_ms("1970-01-01 00:01:00Z"), 60000);
    assert_int_equal(cib_time_ms("1970-01-01 09:01:00.123456 +09:00"), 60123);
    assert_int_equal(cib_time_ms("now"), 0);
}

#define TEST(name) cmocka_unit_test_setup(name, running_on_n1)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_move_keeps_its_cause_after_the_constraint_is_gone),
        TEST(a_move_explains_a_restart_only_if_it_was_cleared_on_the_way),
        TEST(a_reload_is_no_restart),
        TEST(a_constraint_for_a_third_node_is_no_cause),
        TEST(a_constraint_is_a_cause_only_if_it_moves_the_service),
        TEST(a_restart_is_blamed_on_a_dependency_only_if_that_has_restarted),
        TEST(a_new_resource_that_is_disabled_stops_nothing),
        TEST(a_stop_of_a_follower_is_no_stop_of_the_service),
        TEST(a_fencing_is_not_blamed_for_the_action_that_it_has_waited_for),
        TEST(a_failed_switchover_is_one_event_and_uses_up_its_announcement),
        TEST(a_lost_node_is_fenced_once_and_fails_over),
        TEST(a_loss_counts_from_the_new_membership_unless_that_is_a_later_one),
        TEST(a_reason_from_before_a_gap_is_no_cause),
        TEST(a_failed_stop_of_another_resource_begins_the_outage),
        TEST(a_relayed_fencing_keeps_the_failure_that_the_next_dc_sees),
        TEST(a_fenced_dc_tells_the_failure_when_it_is_back),
        TEST(a_start_follows_a_fencing_in_the_same_second),
        TEST(a_loss_after_a_move_is_not_its_cause),
        TEST(a_failure_is_the_cause_even_after_a_cleanup),
        TEST(an_outage_counts_from_a_monitor_only_if_that_saw_a_failure),
        TEST(elections_probes_and_degraded_monitors_are_no_events),
        TEST(a_short_stop_is_a_restart_and_a_long_one_is_two_events),
        TEST(a_loss_of_all_nodes_has_no_invented_cause_or_outage),
        TEST(merging_keeps_the_better_account_and_refuses_damage),
        TEST(the_oldest_events_go_at_either_limit),
        TEST(times_of_the_fencer_have_fractions_and_zones),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
