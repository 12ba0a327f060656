/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What cannot change while the cluster has a service. These refusals come before all others. */
#include "design/parts.h"

static void
keep_data(struct design *d)
{
    static const enum key_id fixed[] = {
        KEY_SERVICE,      KEY_DATA,       KEY_PREFIX,       KEY_DIRECTORY, KEY_DRBD_MINOR,
        KEY_VOLUME,       KEY_SAMBA_USER, KEY_REGIONS,      KEY_TICKET,    KEY_BOOTH_IP,
        KEY_REMOTE_NODES, KEY_REPLICA,    KEY_ASYNCHRONOUS, KEY_SID,       KEY_INSTANCE_NUMBER,
        KEY_HANA_AGENT,   KEY_ASCS,       KEY_ERS,          KEY_PROGRAMS};
    const char *place = d->old->data_place;

    REFUSE_IF(
        d, is_set(place) && is_set(d->data_place) && !is_same(place, d->data_place), KEY_DATA,
        "data and volume cannot change while the cluster has %1$s, whose current data is in %2$s. "
        "Make %3$s the active node, run \"ocf-aws remove %1$s\", and apply the file without an "
        "earlier import. apply then tells how to import the current data.",
        "%1$s がクラスターにある間は、data と volume を変更できません。最新のデータは %2$s "
        "にあります。%3$s を稼働系にして \"ocf-aws remove %1$s\" を実行し、以前の import "
        "を除いたファイルを apply してください。最新のデータを取り込む手順は apply が表示します。",
        d->name, place, d->first_node);
    for (size_t i = 0; i < ARRAY_LEN(fixed); i++) {
        /* With other programs, all replicating databases would restart at once. */
        const bool is_fixed = fixed[i] != KEY_PROGRAMS || d->data == &data_replication;

        REFUSE_IF(d, is_fixed && design_changes(d, fixed[i]), fixed[i],
                  "%1$s cannot change from \"%2$s\" while the cluster has %3$s. First run "
                  "\"ocf-aws remove %3$s\", which keeps the data.",
                  "%3$s がクラスターにある間は、%1$s を \"%2$s\" から変更できません。先に "
                  "\"ocf-aws remove %3$s\" を実行してください (データは残ります)。",
                  key_name(fixed[i]), values_text(&d->old->v, fixed[i]), d->name);
    }
    NOTICE_IF(d, is_set(d->v.import) && design_changes(d, KEY_IMPORT),
              "import %s has no effect, because %s has data already, which is never overwritten.",
              "import %s は無視されます。%s にはすでにデータがあり、上書きはしません。",
              d->v.import, d->name);
}

static void
keep_nodes(struct design *d)
{
    const struct list with_data =
        list_of(is_set(d->data_resource) ? record_get(d->cib, d->name, RECORD_NODES) : "");
    const struct map peers =
        map_of(list_of(d->data == &data_replication ? design_parameter(d, "db", "nodes") : ""));

    EACH (node, d->nodes) {
        const char *peer = or_else(map_get(peers, node->key), node->value);

        REFUSE_IF(d, with_data.n > 0 && !list_has(with_data, node->key), KEY_DATA,
                  "%s replicates its data between %s, and cannot take in the node %s. Remove that "
                  "node from the cluster; see \"Adding a node\" in the manual.",
                  "%s のデータは %s の間で複製されており、ノード %s "
                  "は追加できません。そのノードをクラスターから削除してください。詳しくはマニュアル"
                  "の「ノードの追加」を参照してください。",
                  d->name, words(with_data), node->key);
        REFUSE_IF(d, !is_same(peer, node->value), KEY_DATA,
                  "The databases replicate between %s, but %s has %s. Launch its instance with the "
                  "old address.",
                  "データベースは %s の間で複製していますが、%s のアドレスは %s "
                  "です。以前のアドレスでインスタンスを起動してください。",
                  words(map_values(peers)), node->key, node->value);
    }
    /* The agent would take the remaining nodes for all, and so change which commits it waits for.
     */
    EACH (peer, peers) {
        REFUSE_IF(d, map_find(d->nodes, peer->key) == nullptr, KEY_DATA,
                  "%s replicates its data to %s, which the cluster lacks; add a node of that name "
                  "again, with the address %s",
                  "%s のデータの複製先 %s がクラスターにありません。同じ名前のノードを、アドレス "
                  "%s で追加してください",
                  d->name, peer->key, peer->value);
    }
}

/* After a node was replaced. */
static void
require_current_instances(struct design *d)
{
    EACH (known, d->facts->instances) {
        const char *given = or_else(map_get(d->v.instances, known->key), known->value);

        REFUSE_IF(d, !is_same(given, known->value) && !design_changes(d, KEY_INSTANCES),
                  KEY_INSTANCES,
                  "The node %1$s is now %2$s, and no longer %3$s; correct instances.",
                  "ノード %1$s のインスタンスは %3$s から %2$s に変わっています。instances "
                  "を修正してください。",
                  known->key, known->value, given);
    }
    EACH (node, d->instances) {
        const struct list devices =
            FIND(d,
                 "resources//primitive[*/nvpair[@name='pcmk_host_map'][contains(concat(';', "
                 "@value), ';%s:i-')][not(contains(@value, '%s:%s'))]]",
                 node->key, node->key, node->value);

        REFUSE_IF(d, devices.n > 0, KEY_INSTANCES,
                  "The fence device %1$s would stop another instance than %2$s for %3$s. First "
                  "write its whole pcmk_host_map again, with %3$s:%2$s.",
                  "フェンスデバイス %1$s には、%3$s として %2$s "
                  "以外のインスタンスが登録されています。先に pcmk_host_map 全体を、%3$s:%2$s "
                  "を含む値で設定し直してください。",
                  words(devices), node->value, node->key);
    }
}

static void
add(struct design *d)
{
    const char *other_refusal = OCF_STEAL(d->refusal);
    const enum key_id other_key = d->blamed;

    if (d->old != nullptr) {
        keep_data(d);
        REFUSE_IF(d, design_changes(d, KEY_FENCING) && !is_same(d->v.fencing, fencing_present(d)),
                  KEY_FENCING,
                  "fencing %s: fencing serves the whole cluster, so apply does not replace it. "
                  "Change it by pcs or crmsh as in the manual, and then apply the file.",
                  "fencing %s: フェンシングはクラスター全体で共有するため、apply "
                  "では変更しません。マニュアルに従って pcs または crmsh で変更してから、apply "
                  "を実行してください。",
                  d->v.fencing);
        keep_nodes(d);
        require_current_instances(d);
    }
    if (d->refusal == nullptr) {
        d->refusal = other_refusal;
        d->blamed = other_key;
    } else {
        d->missing = N_KEYS;
        d->blamed_line = 0;
    }
}

const struct part part_changing = {.add = add};
