/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Look up this node's region, account and network interfaces in the instance metadata, and cache
 * the values that never change.
 */
#include "aws/instance.h"

#include "base/text.h"

#include <fcntl.h>
#include <stdio.h>

#define NIC_PATH "meta-data/network/interfaces/macs/%.40s/%s"
constexpr int PATH_LEN_MAX = 128;
constexpr int KEY_MAX = 1024;
constexpr int VALUE_MAX = 512;

/*
 * Build the cache key for a value that is valid until the next boot. The key contains the boot id,
 * because files in /run can survive a boot, for example in a disk image. The key also contains the
 * URL of the metadata service, so that a change of metadata_url invalidates the cached values.
 */
static void
boot_key(const struct ec2_instance *node, const char *what, const char *of, char key[KEY_MAX])
{
    OCF_CLOSE int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
    char boot_id[37] = "";
    ssize_t n = fd < 0 ? -1 : read(fd, boot_id, sizeof(boot_id) - 1);

    boot_id[n < 0 ? 0 : n] = '\0';
    (void)snprintf(key, KEY_MAX, "%s %s %s %.*s", what, of, boot_id, node->imds.base_len,
                   node->imds.base_url);
}

/* Get a metadata value from the cache or from IMDS. The value must be a single word. */
static int
cached_value(struct ec2_instance *n, const char *path, struct deadline d, struct buf *ret,
             struct err *e)
{
    char key[KEY_MAX];
    int rc = 0;

    boot_key(n, "imds", path, key);
    if (cache_get(n->cache, key, ret) && ret->len > 0) {
        return 0;
    }
    rc = imds_get_one(&n->imds, path, d, ret, e);
    if (rc == -ERR_NOT_FOUND) {
        /* Do not propagate -ERR_NOT_FOUND: callers would conclude that a resource was deleted. */
        return err_set(e, ERR_MALFORMED, "metadata service has no %s", path);
    }
    TRY(rc);
    if (ret->len == 0 || strlen(buf_str(ret)) != ret->len || !text_is_word(buf_str(ret)) ||
        strpbrk(buf_str(ret), "\"'<>") != nullptr) {
        buf_done(ret); /* the caller may try again with the same buffer */
        return err_set(e, ERR_MALFORMED, "metadata service sent an invalid %s", path);
    }
    cache_put(n->cache, key, ret->data, ret->len);
    return 0;
}

int
instance_region(struct ec2_instance *n, struct deadline d, struct buf *ret, struct err *e)
{
    return cached_value(n, "meta-data/placement/region", d, ret, e);
}

int
instance_zone(struct ec2_instance *n, struct deadline d, struct buf *ret, struct err *e)
{
    return cached_value(n, "meta-data/placement/availability-zone", d, ret, e);
}

int
instance_id(struct ec2_instance *n, struct deadline d, struct buf *ret, struct err *e)
{
    return cached_value(n, "meta-data/instance-id", d, ret, e);
}

int
instance_account(struct ec2_instance *n, struct deadline d, struct buf *ret, struct err *e)
{
    OCF_BUF struct buf mac = BUF_INIT(VALUE_MAX);
    char path[PATH_LEN_MAX];

    TRY(cached_value(n, "meta-data/mac", d, &mac, e));
    (void)snprintf(path, sizeof(path), NIC_PATH, buf_str(&mac), "owner-id");
    return cached_value(n, path, d, ret, e);
}

/* --- network interfaces ---------------------------------------------------------------------- */

/* Metadata values of one interface. */
struct nic_values {
    char paths[INSTANCE_LEAVES_MAX][PATH_LEN_MAX];
    struct imds_item items[INSTANCE_LEAVES_MAX];
};

static void
nic_values_done(struct nic_values *v)
{
    imds_items_done(v->items, INSTANCE_LEAVES_MAX);
}

/*
 * Fetch metadata values of the interface with the MAC address `mac`, in one round trip. Returns the
 * errors of imds_get().
 */
static int
fetch_nic_values(struct ec2_instance *n, const char *mac, const char *const *leaves,
                 size_t n_leaves, struct deadline d, struct nic_values *ret)
{
    for (size_t i = 0; i < n_leaves; i++) {
        (void)snprintf(ret->paths[i], PATH_LEN_MAX, NIC_PATH, mac, leaves[i]);
        ret->items[i].path = ret->paths[i];
    }
    return imds_get(&n->imds, ret->items, n_leaves, d);
}

/* Append the ENI id, VPC id and subnet id, separated by spaces. */
static int
fetch_ids(struct ec2_instance *n, const struct netif_link *link, struct deadline d, struct buf *ret,
          struct err *e)
{
    static const char *const leaves[] = {"interface-id", "vpc-id", "subnet-id"};
    OCF_CLEANUP(nic_values_done) struct nic_values v = {};
    int rc = fetch_nic_values(n, link->mac, leaves, ARRAY_LEN(leaves), d, &v);

    if (rc == -ERR_NOT_FOUND) {
        return err_set(
            e, ERR_PARAM_LOCAL,
            "interface \"%s\" (%s) is not a network interface (ENI) of this EC2 instance",
            link->name, link->mac);
    }
    for (size_t i = 0; i < ARRAY_LEN(leaves); i++) {
        if (rc < 0 && v.items[i].error.code == rc) {
            *e = v.items[i].error;
        } else if (rc == 0 &&
                   buf_addf(ret, "%s%s", i == 0 ? "" : " ", buf_str(&v.items[i].value)) < 0) {
            return err_set(e, ERR_MALFORMED, "metadata service sent too much for %s", v.paths[i]);
        }
    }
    return rc;
}

static bool
parse_ids(const char *text, struct instance_nic *nic)
{
    return sscanf(text, "%39s %39s %39s", nic->eni_id, nic->vpc_id, nic->subnet_id) == 3 &&
           resource_id_is(nic->eni_id, "eni") && resource_id_is(nic->vpc_id, "vpc") &&
           resource_id_is(nic->subnet_id, "subnet");
}

/* Find the network interface that the parameter `interface` names. */
static int
named_link(const char *interface, struct netif_link *ret, struct err *e)
{
    int rc = netif_by_name(interface, ret, e);

    if (rc == -ERR_NO_LINK) {
        return err_set(e, ERR_PARAM_LOCAL, "interface=\"%s\": %.400s", interface, e->text);
    }
    return rc;
}

int
instance_check_interface(const char *interface, struct err *e)
{
    struct netif_link link;

    return interface == nullptr ? 0 : named_link(interface, &link, e);
}

int
instance_nic(struct ec2_instance *n, const char *interface, struct deadline d,
             struct instance_nic *ret, struct err *e)
{
    OCF_BUF struct buf mac = BUF_INIT(VALUE_MAX);
    OCF_BUF struct buf ids = BUF_INIT(VALUE_MAX);
    struct instance_nic nic = {};
    char key[KEY_MAX];

    if (interface != nullptr) {
        TRY(named_link(interface, &nic.link, e));
    } else {
        TRY(cached_value(n, "meta-data/mac", d, &mac, e));
        TRY(netif_by_mac(buf_str(&mac), &nic.link, e));
    }
    boot_key(n, "nic", nic.link.mac, key);
    if (!cache_get(n->cache, key, &ids) || !parse_ids(buf_str(&ids), &nic)) {
        buf_done(&ids);
        TRY(fetch_ids(n, &nic.link, d, &ids, e));
        if (!parse_ids(buf_str(&ids), &nic)) {
            return err_set(e, ERR_MALFORMED, "metadata service sent invalid ids of interface %s",
                           nic.link.mac);
        }
        cache_put(n->cache, key, ids.data, ids.len);
    }
    *ret = nic;
    return 0;
}

/* Parse the addresses in a metadata value and append them to the list. */
static int
append_addresses(const char *text, struct addr_list *list)
{
    while (*text != '\0') {
        size_t len = strcspn(text, " \r\n");
        char word[ADDR_TEXT_MAX];

        (void)snprintf(word, sizeof(word), "%.*s", (int)(len < sizeof(word) ? len : 0), text);
        if (list->n == ADDR_LIST_MAX || !addr_parse(word, &list->items[list->n])) {
            return -ERR_MALFORMED;
        }
        list->n++;
        text += len + strspn(text + len, " \r\n");
    }
    return 0;
}

int
instance_nic_addresses(struct ec2_instance *n, const struct instance_nic *nic,
                       const char *const *leaves, size_t n_leaves, struct deadline d,
                       struct addr_list *ret, struct err *e)
{
    OCF_CLEANUP(nic_values_done) struct nic_values v = {};
    struct addr_list found = {.n = 0};

    if (n_leaves > INSTANCE_LEAVES_MAX) {
        return err_set(e, ERR_BUG, "more than %d lists of addresses", INSTANCE_LEAVES_MAX);
    }
    /* A missing list is not an error, so check the result of each list separately. */
    (void)fetch_nic_values(n, nic->link.mac, leaves, n_leaves, d, &v);
    for (const struct imds_item *item = v.items; item < v.items + n_leaves; item++) {
        if (item->error.code < 0 && item->error.code != -ERR_NOT_FOUND) {
            *e = item->error;
            return e->code;
        }
        if (append_addresses(buf_str(&item->value), &found) < 0) {
            return err_set(e, ERR_MALFORMED, "metadata service sent an invalid address in %s",
                           item->path);
        }
    }
    *ret = found;
    return 0;
}

int
instance_primary_ip(struct ec2_instance *n, const struct instance_nic *nic, struct deadline d,
                    struct addr *ret, struct err *e)
{
    static const char *const leaves[] = {"local-ipv4s"};
    OCF_BUF struct buf text = BUF_INIT(ADDR_TEXT_MAX);
    struct addr_list found = {.n = 0};
    char key[KEY_MAX];

    boot_key(n, "primary", nic->link.mac, key);
    if (cache_get(n->cache, key, &text) && addr_parse(buf_str(&text), ret)) {
        return 0;
    }
    TRY(instance_nic_addresses(n, nic, leaves, ARRAY_LEN(leaves), d, &found, e));
    if (found.n == 0) {
        return err_set(e, ERR_NOT_FOUND, "%s has no IPv4 address", nic->eni_id);
    }
    *ret = found.items[0];
    cache_put(n->cache, key, ADDR_TEXT(ret), strlen(ADDR_TEXT(ret)));
    return 0;
}
