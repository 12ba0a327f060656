/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What EC2 says about the nodes of another region. The program postgresql calls both commands: the
 * active region notes its place in the data, and a forced takeover shows the instances there.
 */
#include "aws/client.h"
#include "aws/ec2_instances.h"
#include "base/pool.h"
#include "cli/commands.h"
#include "cluster/resources.h"

/* An operator is waiting to take over, and the API of a lost region is often silent. */
constexpr int LIMIT_MS = 5000;

struct access {
    struct cib cib;
    struct aws_options options;
    struct cache cache;
    struct aws_client client;
    struct deadline deadline;
};

static void
access_done(struct access *a)
{
    aws_client_done(&a->client);
    cache_close(&a->cache);
    cib_done(&a->cib);
}

/* Reach AWS as the fence device does. Its endpoint_url belongs to this region. */
static int
access_init(struct access *a, struct err *e)
{
    const struct xml_node *device = nullptr;

    a->deadline = deadline_in(&clock_system, nullptr, LIMIT_MS, -1);
    cache_open(&a->cache, getenv("HA_RSCTMP"));
    a->client.options = &a->options;
    a->client.cache = &a->cache;
    TRY(cib_read(a->deadline, &a->cib, e));
    device = xml_select(a->cib.resources, ".//primitive[@type='fence_ec2_instance']");
    if (device != nullptr) {
        a->options.profile = resource_parameter(&a->cib, device, "profile", nullptr);
        a->options.credentials_file =
            resource_parameter(&a->cib, device, "credentials_file", nullptr);
        a->options.metadata_url = resource_parameter(&a->cib, device, "metadata_url", nullptr);
        a->options.proxy = resource_parameter(&a->cib, device, "proxy", nullptr);
        a->options.ca_file = resource_parameter(&a->cib, device, "ca_file", nullptr);
    }
    return 0;
}

static int
add_place(struct buf *ret, struct err *e)
{
    OCF_CLEANUP(access_done) struct access a = {};
    OCF_BUF struct buf region = BUF_INIT(ENDPOINT_REGION_MAX);
    struct ec2_instance *instance = nullptr;
    struct instance_nic nic = {};

    TRY(access_init(&a, e));
    TRY(aws_client_instance(&a.client, &instance, e));
    TRY(instance_region(instance, a.deadline, &region, e));
    TRY(instance_nic(instance, nullptr, a.deadline, &nic, e));
    BUF_CAT(ret, buf_str(&region), " ", nic.vpc_id, "\n");
    return 0;
}

static enum status
run_place(struct terminal *t, const struct call *)
{
    struct err e = {};

    return add_place(&t->text, &e) < 0 ? command_fail(t, STATUS_UNKNOWN, "%s", e.text) : STATUS_OK;
}

/* Other VPCs may have the same address. */
static int
find_instance(struct access *a, const char *region, const char *vpc, const char *address,
              struct ec2_listed_instance *ret, struct err *e)
{
    const struct ec2_instance_query query = {
        .filter = strchr(address, ':') == nullptr ? EC2_FILTER_IPV4 : EC2_FILTER_IPV6,
        .values = &address,
        .n_values = 1};
    OCF_EC2_INSTANCES struct ec2_instance_list found = {};
    struct aws_session *session = nullptr;

    TRY(aws_client_session_in(&a->client, region, a->deadline, &session, e));
    TRY(ec2_describe_instances(session, &query, &found, a->deadline, e));
    for (size_t i = 0; i < found.n; i++) {
        if (strcmp(found.items[i].vpc_id, vpc) == 0) {
            memcpy(ret->id, found.items[i].id, sizeof(ret->id));
            ret->state = found.items[i].state;
        }
    }
    return 0;
}

static int
show(struct terminal *t, const char *region, const char *vpc, const char *const *addresses,
     struct err *e)
{
    OCF_CLEANUP(access_done) struct access a = {};
    const char *to_stop = "";

    TRY(access_init(&a, e));
    for (; *addresses != nullptr; addresses++) {
        struct ec2_listed_instance one = {};

        TRY(find_instance(&a, region, vpc, *addresses, &one, e));
        if (one.id[0] == '\0') {
            SAY(t, "EC2 shows this account no instance with %s in %s\n",
                "このアカウントから見える %s のインスタンスは、%s にありません\n", *addresses, vpc);
            continue;
        }
        SAY(t, "EC2 shows %s (%s) as %s\n", "EC2 での %s (%s) の状態は %s です\n", one.id,
            *addresses, ec2_instance_state_name(one.state));
        if (one.state == EC2_INSTANCE_PENDING || one.state == EC2_INSTANCE_RUNNING) {
            to_stop = pool_add_word(to_stop, one.id);
        }
    }
    if (to_stop[0] != '\0') {
        SAY(t, "to stop the other region, run with the rights of an administrator:\n",
            "相手のリージョンを停止するには、管理者の権限で次を実行します:\n");
        BUF_CAT(&t->text, "  aws ec2 stop-instances --force --region ", region, " --instance-ids ",
                to_stop, "\n");
    }
    return 0;
}

static enum status
run_instances(struct terminal *t, const struct call *call)
{
    const char **words = pool_split(call->argument, " ");
    struct err e = {};

    if (words[0] == nullptr || words[1] == nullptr || words[2] == nullptr) {
        return FAIL(t, STATUS_UNKNOWN,
                    "the argument is \"%s\"; allowed is \"REGION VPC ADDRESS...\"",
                    "引数が \"%s\" です。\"REGION VPC ADDRESS...\" の形式で指定してください",
                    call->argument);
    }
    if (show(t, words[0], words[1], words + 2, &e) == 0) {
        return STATUS_OK;
    }
    SAY(t, "EC2 in %s does not tell whether the nodes of the other region are running: %s\n",
        "相手のリージョンのノードが稼働中かどうかを、%s の EC2 で確認できません: %s\n", words[0],
        e.text);
    return STATUS_UNKNOWN;
}

const struct command command_place = {.name = "print-place", .run = run_place};
const struct command command_instances = {
    .name = "show-instances", .argument = {"PLACE", "PLACE"}, .run = run_instances};
