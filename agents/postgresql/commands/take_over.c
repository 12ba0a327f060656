/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/take_over.h"

#include "actions/site_takeover.h"
#include "base/program.h"
#include "commands/cluster.h"
#include "commands/regions.h"
#include "commands/resume.h"
#include "commands/run.h"
#include "regions/heartbeat.h"
#include "regions/pacemaker.h"
#include "regions/real.h"
#include "regions/ways.h"

#include <stdio.h>
#include <time.h>

#define FORCING pool_format("%s --force", verb("take-over"))

/* --- what is given up --- */

static const char *
consent_word(const struct takeover *t)
{
    static const char *const names[] = {
        [STANDING_COVERED] = "covered", [STANDING_GIVEN_UP] = "given-up",
        [STANDING_SILENT] = "silent",   [STANDING_DIVERGED] = "diverged",
        [STANDING_NEWER] = "newer",     [STANDING_UNREADABLE] = "unreadable",
        [STANDING_ACTIVE] = "active"};

    return pool_format("consent:loss:%s:%s", names[t->facts.remote], names[t->facts.sibling]);
}

static bool
consents(struct site *, const struct takeover *t)
{
    return !is_verb() || has_got(consent_word(t));
}

/* A verdict names only one node of the other region. */
static void
warn_of_silence(const struct site *s, const struct takeover *t, FILE *to)
{
    if (t->facts.remote == STANDING_SILENT && t->verdict != TAKEOVER_NO_SIBLING) {
        return;
    }
    for (size_t i = PEER_REMOTE; i < s->n; i++) {
        if (t->survey.peers[i].role == DATABASE_SILENT) {
            (void)fputs(
                TEXT(
                    "%s does not answer: it may still be active, and have further commits\n",
                    "%s が応答しません。まだ稼働中で、さらにコミットを持っている可能性があります\n",
                    address_of(s, i)),
                to);
        }
    }
}

static void
name_loss(enum standing standing, const char *address)
{
    if (standing == STANDING_GIVEN_UP) {
        SAY("%s keeps the commits that an earlier takeover has given up",
            "以前の引き継ぎで放棄したコミットは、%s に残っています", address);
    } else if (standing == STANDING_SILENT) {
        SAY("%s does not answer; commits that only it has are given up, and stay there",
            "%s が応答しません。そこにしかないコミットは放棄され、そのノードに残ります", address);
    } else if (standing != STANDING_COVERED) {
        SAY("%s has commits that this node lacks; they are given up, and stay there",
            "%s には、このノードにないコミットがあります。それらは放棄され、そのノードに残ります",
            address);
    }
}

static void
name_losses(const struct site *s, const struct takeover *t)
{
    const time_t complete = (time_t)t->complete_s;
    char until[64] = "";
    struct tm local;

    name_loss(t->facts.remote, address_of(s, t->remote));
    warn_of_silence(s, t, stdout);
    name_loss(t->facts.sibling, address_of(s, PEER_SIBLING));
    if (t->verdict == TAKEOVER_YES) {
        return;
    }
    if (complete != 0 && localtime_r(&complete, &local) != nullptr) {
        (void)strftime(until, sizeof(until), "%F %T %z", &local);
    }
    SAY("this node has all commits of the other region up to %s",
        "このノードには、相手リージョンの %s までのコミットがそろっています",
        until[0] == '\0' ? TEXT("an unknown time", "不明な時刻") : until);
}

/* This only informs the operator, so it never fails. */
static void
show_remote_instances(struct host *h)
{
    OCF_BUF struct buf place = BUF_INIT(ERR_TEXT_MAX);

    heartbeat_remote_place(regions_site(h), &place);
    if (place.len == 0) {
        SAY("this copy does not tell the place of the other region; look in EC2 for the instances "
            "with %s",
            "このコピーには相手のリージョンの場所の記録がありません。アドレスが %s "
            "のインスタンスを EC2 で確認してください",
            h->settings.remote);
        return;
    }
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);

    (void)!program_run(ARGV("ocf-aws", "show-instances",
                            pool_format("%s %s", buf_str(&place), h->settings.remote)),
                       nullptr, h->ctx.deadline, &output, nullptr);
    (void)fputs(buf_str(&output), stdout);
}

static void
ask_for_consent(struct host *h, const struct takeover *t)
{
    name_losses(regions_site(h), t);
    show_remote_instances(h);
    need(consent_word(t),
         TEXT("Go on only if the other region serves nobody.",
              "相手のリージョンがサービスを提供していない場合に限り、続行してください。"));
}

/* --- refusals --- */

static const char *
hindrance(const struct host *h, const struct cluster_state *cluster)
{
    if (!cluster->is_managed) {
        return TEXT("The database or a node is in maintenance mode. End that first.",
                    "データベースまたはノードがメンテナンスモードです。先に解除してください。");
    }
    if (cluster->unclean != nullptr) {
        return TEXT(
            "The cluster is waiting for the fencing of %s. See: ocf-aws status",
            "クラスターは %s のフェンシングを待っています。ocf-aws status を確認してください",
            cluster->unclean);
    }
    return TEXT("The cluster would not promote the database of %s. Check for standby mode, a ban, "
                "a disabled resource and the health of the node: crm_mon -1ArL",
                "クラスターは %s "
                "のデータベースを昇格できません。スタンバイモード、配置禁止、無効なリソース、ノード"
                "のヘルスを確認してください: crm_mon -1ArL",
                h->name);
}

static const char *
objection_of_remote(enum standing standing, const char *address)
{
    if (standing == STANDING_ACTIVE) {
        return TEXT("The other region is active. First run there: %s",
                    "相手のリージョンが稼働中です。先に相手側で実行してください: %s",
                    verb("release"));
    }
    if (standing == STANDING_NEWER) {
        return TEXT(
            "%s has commits that this node lacks. Run take-over there, or accept the loss with: %s",
            "%s には、このノードにないコミットがあります。そちらで take-over "
            "を実行してください。損失を受け入れる場合は、次を実行します: %s",
            address, FORCING);
    }
    return TEXT(
        "%s does not answer: the other region may still be active, and may have commits that this "
        "one lacks. If it serves nobody, accept the loss with: %s",
        "%s "
        "が応答しません。相手のリージョンはまだ稼働中で、こちらにないコミットを持っている可能性があ"
        "ります。相手がサービスを提供しておらず、損失を受け入れる場合は、次を実行します: %s",
        address, FORCING);
}

static const char *
objection_of_sibling(enum standing standing)
{
    if (standing == STANDING_ACTIVE) {
        return TEXT(
            "The database on the other node of this region has not stopped. See: ocf-aws status",
            "このリージョンのもう一方のノードで、データベースが停止していません。ocf-aws status "
            "を確認してください");
    }
    if (standing == STANDING_NEWER) {
        return TEXT("The other node of this region has newer data. Run take-over there.",
                    "このリージョンのもう一方のノードに、より新しいデータがあります。そちらで "
                    "take-over を実行してください。");
    }
    return TEXT("The other node of this region has no copy that answers, and may have been active "
                "since this one last saw it. Start it, or if it was not, run: %s",
                "このリージョンのもう一方のノードは応答せず、最後の通信の後に稼働系だった可能性があ"
                "ります。そのノードを起動してください。稼働系でなかった場合は、次を実行します: %s",
                FORCING);
}

static const char *
objection(const struct site *s, const struct takeover *t)
{
    const bool is_remote = t->verdict == TAKEOVER_NO_REMOTE;
    const enum standing standing = is_remote ? t->facts.remote : t->facts.sibling;
    const char *address = address_of(s, is_remote ? t->remote : PEER_SIBLING);

    warn_of_silence(s, t, stderr);
    if (standing == STANDING_DIVERGED) {
        return TEXT("This node and %s each have commits that the other lacks. The data that you do "
                    "not choose is kept. Run on the node whose data is to be served: %s",
                    "このノードと %s "
                    "は、互いに相手にないコミットを持っています。選ばなかった方のデータも残ります。"
                    "使いたいデータのあるノードで実行してください: %s",
                    address, FORCING);
    }
    if (standing == STANDING_UNREADABLE) {
        return TEXT("The database on %s accepts connections, but does not say whether it is "
                    "active. Its log has the reason. Correct that, or stop that node. If a dump "
                    "has changed the role replicator, put the three other nodes in standby mode, "
                    "take over with --force, and run: %s",
                    "%s "
                    "のデータベースは接続を受け付けますが、稼働系かどうかを確認できません。原因はそ"
                    "のログにあります。原因を取り除くか、そのノードを停止してください。ダンプでロー"
                    "ル replicator が変わった場合は、他の 3 ノードをスタンバイモードにし、--force "
                    "で引き継いでから実行してください: %s",
                    address, verb("repair"));
    }
    return is_remote ? objection_of_remote(standing, address) : objection_of_sibling(standing);
}

/* Returns nullptr if the takeover was not refused. */
static const char *
refusal(struct host *h, const struct takeover *t)
{
    switch (t->end) {
    case END_ACTIVE:
        return TEXT("This region is active already. See: ocf-aws status",
                    "このリージョンはすでに稼働中です。ocf-aws status を確認してください");
    case END_OTHER_DATA:
        return TEXT(
            "This region has the ticket, but not for the data of this node. Run this command on "
            "the other node, after starting it if it is off. If that does not help, first run: %s "
            "--force",
            "このリージョンにチケットはありますが、このノードのデータに対するものではありません。こ"
            "のコマンドは、もう一方のノードで実行してください。そのノードが停止している場合は、先に"
            "起動します。解消しない場合は、先に実行してください: %s --force",
            verb("release"));
    case END_RIVAL:
        return TEXT("The other node of this region is taking over.",
                    "このリージョンのもう一方のノードが引き継ぎ中です。");
    case END_TORN:
        return resume_describe_torn();
    case END_UNUSABLE:
        return TEXT("The data of this node cannot be used now. See: ocf-aws status",
                    "このノードのデータは、現在使用できません。ocf-aws status を確認してください");
    case END_FALLS_SILENT:
        return TEXT("The other region has just stopped answering, and may be taking over. See "
                    "there: ocf-aws status",
                    "相手のリージョンが応答しなくなりました。引き継ぎ中の可能性があります。相手側で"
                    " ocf-aws status を確認してください");
    case END_REFUSED:
        return t->verdict == TAKEOVER_NO_CLUSTER ? hindrance(h, &t->cluster)
                                                 : objection(regions_site(h), t);
    default:
        return nullptr;
    }
}

/* Returns nullptr if the grant was not revoked. */
static const char *
cancellation(const struct host *h, const struct takeover *t)
{
    switch (t->end) {
    case END_CANCELLED_ACTIVE:
        return TEXT("The other region is active.", "相手のリージョンが稼働中です。");
    case END_CANCELLED_UNREADABLE:
        return TEXT("A database of the other region does not say whether it is active.",
                    "相手リージョンのデータベースが稼働系かどうかを確認できません。");
    case END_CANCELLED_NO_START:
        (void)fprintf(stderr, "%s\n", h->e.text);
        return TEXT("The database does not start. See " OWN_DIRECTORY
                    "/passive.log and its own log, and try again.",
                    "データベースが起動しません。" OWN_DIRECTORY
                    "/passive.log とデータベースのログを確認し、再実行してください。");
    default:
        return nullptr;
    }
}

/* --- the takeover --- */

static void
begin_quietly(struct site *s, const struct takeover *)
{
    region_read_clock(region_of(s));
    begin_changes();
}

static void
begin_aloud(struct site *s, const struct takeover *t)
{
    name_losses(s, t);
    begin_quietly(s, t);
}

static bool
is_promoted_under_grant(struct host *h)
{
    struct ticket ticket;

    must(h, DO(regions_site(h), read_ticket, &ticket));
    if (!ticket.is_granted) {
        FAIL("This region was released, or the other one has taken over. See: ocf-aws status",
             "このリージョンで release が実行されたか、相手が引き継ぎました。ocf-aws status "
             "を確認してください");
    }
    return cluster_has_promoted(h);
}

static void
take_over(struct host *h, struct takeover *t)
{
    struct site *s = regions_site(h);

    regions_hold(h);
    if (!cluster_has_quorum(h)) {
        REFUSE("The cluster of this region does not run, or has no quorum. See: ocf-aws status",
               "このリージョンのクラスターは、動いていないか、クォーラムがありません。ocf-aws "
               "status を確認してください");
    }
    const int rc = site_take_over(s, t);
    const char *why = cancellation(h, t);

    if (why != nullptr) {
        FAIL("The takeover is cancelled, and this region stays passive. %s",
             "引き継ぎを中止しました。このリージョンは待機中のままです。%s", why);
    }
    must(h, rc);
    if (t->end == END_NO_CONSENT) {
        ask_for_consent(h, t);
    }
    if (t->end != END_GRANTED) {
        refuse(refusal(h, t));
    }
    begin_changes();
    SAY("this region has the ticket, and its cluster promotes a database even if this command "
        "ends; to cancel: %s --force",
        "チケットを取得しました。このコマンドが終了しても、クラスターがデータベースを昇格させます。"
        "中止する場合: %s --force",
        verb("release"));
    region_release(region_of(s));
    await(h, is_promoted_under_grant,
          TEXT("No database is promoted", "昇格したデータベースがありません"));
    cluster_settle(h);
}

static void
name_active(struct host *h)
{
    const char *active = cluster_active_node(h);

    if (active == nullptr) {
        FAIL("No database is active. See: ocf-aws status",
             "稼働系のデータベースがありません。ocf-aws status を確認してください");
    }
    SAY("this region is active, on %s", "このリージョンが稼働側になりました。稼働系は %s です",
        active);
}

void
command_take_over(struct host *h, const char *const arguments[])
{
    take_over(h, &(struct takeover){.is_forced = arguments[0] != nullptr,
                                    .consents = consents,
                                    .begins = begin_aloud});
    const struct xml_node **ways = pool_keep(ways_select(regions_site(h)));

    for (; *ways != nullptr; ways++) {
        const char *id = cib_attribute(*ways, "id");

        if (xml_select(cluster_overview(h), "resources//resource[@id='%s']/node", id) == nullptr) {
            FAIL("This region has the active database, but %s has not started. See: ocf-aws status",
                 "このリージョンのデータベースは稼働系ですが、%s が起動していません。ocf-aws "
                 "status を確認してください",
                 id);
        }
    }
    name_active(h);
}

/* --- a new database --- */

static bool
has_new_lineage(struct host *h, struct survey *v)
{
    must(h, survey_begin(regions_site(h), v));
    return h->settings.replica[0] == '\0' && !v->ticket.is_granted && v->state.own.n_grants == 0;
}

/* Version 0.3.0 has not recorded each grant in the lineage, so the epoch of the copy counts too. */
static struct copy_view
read_copy(struct host *h)
{
    return host_is_passive(h) ? DO(regions_site(h), read_copy) : (struct copy_view){};
}

static bool
has_open_copy(struct host *h)
{
    return read_copy(h).is_open;
}

void
command_is_new(struct host *h, const char *const[])
{
    struct survey v = {};

    say(has_new_lineage(h, &v) && v.state.own.role == DATABASE_PASSIVE && read_copy(h).epoch == 0
            ? "yes"
            : "no");
}

static enum answer
leads_elsewhere(struct host *h)
{
    OCF_BUF struct buf places = BUF_INIT(SMALL_FILE_MAX);

    must(h, ways_locate(regions_site(h), false, &places));
    for (const char **place = pool_split(buf_str(&places), "\n"); *place != nullptr; place++) {
        /* The record of imported data may still lead to its former server. Zones begin with Z. */
        if (h->settings.import[0] == '\0' || strstr(*place, "/Z") == nullptr) {
            return ANSWER_YES;
        }
    }
    return ANSWER_UNKNOWN;
}

void
command_begin(struct host *h, const char *const[])
{
    if (!has_new_lineage(h, &(struct survey){})) {
        return;
    }
    await(h, has_open_copy,
          TEXT("The new database does not start", "新しいデータベースが起動しません"));
    if (read_copy(h).epoch != 0) {
        SAY("this region stays passive, because its database may have served before; to make it "
            "the active one, run: %s",
            "データベースが以前に稼働していた可能性があるため、このリージョンは待機中のままです。稼"
            "働側にする場合は、次を実行します: %s",
            verb("take-over"));
        return;
    }
    regions_require_first(h, leads_elsewhere(h),
                          TEXT("Remove the service here, and apply it with the key replica. To "
                               "give the clients to the new database all the same, run: %s",
                               "こちらのサービスを削除し、キー replica を指定して "
                               "apply してください。それでも新しいデータベースにクライアントを"
                               "向ける場合は、次を実行します: %s",
                               FORCING));
    take_over(h,
              &(struct takeover){.is_forced = true, .consents = consents, .begins = begin_quietly});
    name_active(h);
}
