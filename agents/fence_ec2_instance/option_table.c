/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Define the agent's options and their descriptions. options.c parses the options. */
#include "options.h"

const char *const fence_action_names[] = {
    [FENCE_REBOOT] = "reboot",
    [FENCE_OFF] = "off",
    [FENCE_ON] = "on",
    [FENCE_STATUS] = "status",
    [FENCE_MONITOR] = "monitor",
    [FENCE_LIST] = "list",
    [FENCE_LIST_STATUS] = "list-status",
    [FENCE_IDENTIFY] = "identify",
    [FENCE_VALIDATE] = "validate-all",
    [FENCE_METADATA] = "metadata",
    "manpage",
    nullptr,
};

/*
 * Each macro defines an option of one type. The arguments are the name of the option, and the
 * member of struct fence_options that receives the value.
 */
#define AT(name_, member_)     .name = (name_), .offset = offsetof(struct fence_options, member_)
#define STRING(name_, member_) AT(name_, member_), .type = PARAM_STRING
#define FLAG(name_, member_)   AT(name_, member_), .type = PARAM_BOOLEAN
#define TIME(name_, member_)   AT(name_, member_), .type = PARAM_DURATION, .max = HOUR_MS

#define NO_EFFECT(name_)                                                                           \
    .param = {STRING(name_, unused), .longdesc = {NO_EFFECT_EN, NO_EFFECT_JA}}, .no_effect = true
#define NO_EFFECT_EN "Without effect. Accepted because devices of fence_aws may have this option."
#define NO_EFFECT_JA "効果はありません。fence_aws のデバイスとの互換性のために受け付けます。"

/*
 * Each option has only a `longdesc`, because the metadata of a fence agent has only one description
 * for each option and language.
 */
static const struct fence_option rows[] = {
    {.param = {STRING("action", action_name), .default_text = "reboot",
               .longdesc = {"Fencing action: on, off, reboot, status, monitor, list, list-status, "
                            "identify, validate-all or metadata.",
                            "フェンシングのアクション: on、off、reboot、status、monitor、list、"
                            "list-status、identify、validate-all、metadata。"}},
     .letter = 'o'},
    {.param = {STRING("plug", plug),
               .longdesc =
                   {"Name of the cluster node, or id of its EC2 instance, i-... Pacemaker sets "
                    "this option.",
                    "クラスターノードの名前、またはその EC2 インスタンスの ID (i-...)。Pacemaker "
                    "が指定します。"}},
     .obsoletes = "port",
     .letter = 'n'},
    {.param = {STRING("tag", tag),
               .longdesc = {"Key of the EC2 tag whose value is the name of the node, for example "
                            "Name. Needed only for nodes in another VPC, region or account; all "
                            "others are found by their address.",
                            "ノード名を値に持つ EC2 タグのキー (例: Name)。別の VPC、リージョン、"
                            "アカウントにあるノードでのみ必要です。それ以外のノードは IP アドレスで"
                            "特定します。"}}},
    {.param = {STRING("region", region),
               .longdesc = {"Region of the instance. Default: the region of the node that runs the "
                            "agent.",
                            "インスタンスのリージョン。省略時は、エージェントを実行するノードの"
                            "リージョン。"}},
     .letter = 'r'},
    {.param = {STRING("access_key", access_key),
               .longdesc = {"Access key id. Default: the first credentials found in environment "
                            "variables, AWS_PROFILE, web identity, container role, instance role "
                            "and [default].",
                            "アクセスキー ID。省略時は、環境変数、AWS_PROFILE、Web ID、コンテナの"
                            "ロール、インスタンスロール、[default] の順に探します。"}},
     .letter = 'a'},
    {.param = {STRING("secret_key", secret_key),
               .longdesc = {"Secret access key for access_key.",
                            "access_key のシークレットアクセスキー。"}},
     .letter = 's'},
    {.param = {AT("role_arn", aws.client.role_arn), .type = PARAM_ROLES,
               .longdesc = {"ARN of an IAM role to assume, if another account owns the instance. "
                            "Requests about the node's own instance still use the credentials of "
                            "the node.",
                            "インスタンスを別アカウントが所有する場合に引き受ける IAM ロールの "
                            "ARN。ノード自身のインスタンスに対するリクエストには、ノード自身の"
                            "認証情報を使います。"}}},
    {.param = {STRING("filter", filter),
               .longdesc = {"Filter for the actions list and list-status, NAME=VALUE, for example "
                            "vpc-id=vpc-0123456789abcdef0.",
                            "list と list-status のフィルター (名前=値)。例: "
                            "vpc-id=vpc-0123456789abcdef0。"}}},
    {.param = {FLAG("skip_race_check", skip_race_check), .default_text = "0",
               .longdesc = {"Fence also if this node's own instance is being stopped, or if its "
                            "state cannot be read. Two nodes may then stop each other. Needed only "
                            "on a node that is not an EC2 instance.",
                            "このノード自身のインスタンスが停止中の場合や、その状態を確認できない"
                            "場合でもフェンシングします。2 つのノードが互いを停止させるおそれが"
                            "あります。EC2 インスタンスではないノードでのみ必要です。"}},
     .is_flag = true},
    {.param = {FLAG("skip_os_shutdown", skip_os_shutdown), .default_text = "1",
               .longdesc = {"Take the power away at once. If disabled, EC2 gives the operating "
                            "system several minutes to shut down, and the service is away for as "
                            "long.",
                            "電源をすぐに切ります。無効にすると EC2 は OS のシャットダウンを数分間"
                            "待つため、その間サービスは停止したままになります。"}}},
    {.param = {TIME("delay", delay_ms), .default_text = "0",
               .longdesc = {"Wait before off and reboot. In a cluster of two nodes, set a delay of "
                            "at least 5 s for one of them, so that they do not stop each other.",
                            "off と reboot の前に待つ時間。2 ノードのクラスターでは、互いを停止"
                            "させないように、片方のノードに 5 秒以上を指定します。"}}},
    {.param =
         {TIME("power_timeout", power_timeout_ms), .default_text = "600",
          .longdesc =
              {"Time in which EC2 must have stopped or started the instance. Under Pacemaker it "
               "has no effect unless disable_timeout=0 is set: the limit is then "
               "pcmk_reboot_timeout or pcmk_off_timeout, 60 s by default. Set both to "
               "180 s, because EC2 may take minutes. The next attempt goes on waiting "
               "for the same stop.",
               "EC2 がインスタンスを停止または起動するまでの制限時間。Pacemaker から"
               "実行される場合は、disable_timeout=0 を指定しない限り無効で、"
               "pcmk_reboot_timeout または pcmk_off_timeout (既定値 60 秒) が制限時間"
               "になります。EC2 の停止は数分かかることがあるため、どちらも 180 秒に"
               "してください。次の試行は同じ停止の完了を待ち続けます。"}}},
    {.param = {TIME("next_level_after", next_level_ms), .default_text = "0",
               .longdesc = {"Fail if EC2 has not stopped the instance within this time, so that "
                            "Pacemaker tries the next fencing level, such as a watchdog. A stop "
                            "that EC2 has accepted goes on: the node runs no service until the "
                            "stop has ended, and a reboot then starts the instance. 0: there is "
                            "no other level.",
                            "この時間内に EC2 がインスタンスを停止しなければ失敗を返し、Pacemaker "
                            "に次のフェンシングレベル (ウォッチドッグなど) を実行させます。EC2 が"
                            "受け付けた停止は継続します。完了するまでそのノードではサービスを起動"
                            "せず、reboot の場合は完了後にインスタンスを起動します。0 は次の"
                            "レベルがないことを表します。"}}},
    {.param = {STRING("disable_timeout", disable_timeout),
               .longdesc = {"Ignore power_timeout (true or false). Default: true if Pacemaker runs "
                            "the agent.",
                            "power_timeout を無視します (true または false)。省略時、Pacemaker "
                            "から実行される場合は true。"}}},
    {.param =
         {TIME("power_wait", power_wait_ms), .default_text = "0",
          .longdesc = {"Wait after EC2 has accepted a stop or start, before the state is read.",
                       "EC2 が停止または起動を受け付けてから、状態を確認するまで待つ"
                       "時間。"}}},
    {.param = {STRING("retry_on", retry_on_text), .default_text = "1",
               .longdesc = {"How often a refused start is repeated.",
                            "拒否された起動を再試行する回数。"}}},
    {.param = {STRING("separator", separator), .default_text = ",",
               .longdesc = {"Separator in the output of list and list-status.",
                            "list と list-status の出力の区切り文字。"}},
     .letter = 'C'},
    {.param = {FLAG("quiet", quiet),
               .longdesc = {"Print no errors to stderr; the log still has them.",
                            "stderr にエラーを出力しません。ログには出力します。"}},
     .letter = 'q',
     .is_flag = true},
    {.param = {FLAG("verbose", verbose), .longdesc = {"Write debug messages to the log.",
                                                      "デバッグ情報をログに出力します。"}},
     .letter = 'v',
     .is_flag = true},
    {.param = {FLAG("version", version),
               .longdesc = {"Print the version and exit.", "バージョンを表示して終了します。"}},
     .letter = 'V',
     .is_flag = true},
    {.param = {FLAG("help", help),
               .longdesc = {"Print the options and exit.", "オプションを表示して終了します。"}},
     .letter = 'h',
     .is_flag = true},
    {NO_EFFECT("boto3_debug"), .letter = 'b'},
    {NO_EFFECT("debug_file"), .obsoletes = "debug", .letter = 'D'},
    {NO_EFFECT("verbose_level")},
    {NO_EFFECT("plug_separator")},
    {NO_EFFECT("login_timeout")},
    {NO_EFFECT("shell_timeout")},
    {NO_EFFECT("stonith_status_sleep")},
};

/* Options shared with the resource agents, where they have the same meaning. */
static const char *const shared[] = {"profile",      "credentials_file", "external_id",
                                     "endpoint_url", "metadata_url",     "proxy",
                                     "ca_file",      "record_dir",       "api_timeout"};

static_assert(ARRAY_LEN(rows) + ARRAY_LEN(shared) <= FENCE_OPTIONS_MAX, "too many options");

const struct fence_option *
fence_option_table(void)
{
    static struct fence_option all[FENCE_OPTIONS_MAX + 1];
    struct fence_option *next = all + ARRAY_LEN(rows);

    if (all[0].param.name != nullptr) {
        return all;
    }
    memcpy(all, rows, sizeof(rows));
    for (const struct param *p = aws_params_rows; p->name != nullptr; p++) {
        for (size_t i = 0; i < ARRAY_LEN(shared); i++) {
            if (strcmp(p->name, shared[i]) == 0) {
                next->param = *p;
                next->param.offset += offsetof(struct fence_options, aws);
                next++;
            }
        }
    }
    for (struct fence_option *o = all; o < next; o++) {
        for (size_t i = 0; o->param.name[i] != '\0' && i + 1 < sizeof(o->long_name); i++) {
            o->long_name[i] = (char)(o->param.name[i] == '_' ? '-' : o->param.name[i]);
        }
    }
    return all;
}
