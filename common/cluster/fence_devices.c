/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the parameters of fence devices as Pacemaker's fencer does. */
#include "cluster/fence_devices.h"

#include "base/parse.h"

#include <stdio.h>
#include <strings.h>
#include <sys/param.h>

/* Pacemaker separates the entries of a list by any of these. */
#define SEPARATORS "; ,\t\n"

bool
fence_entry_next(const char **list, struct fence_entry *ret)
{
    const char *text = *list == nullptr ? "" : *list + strspn(*list, SEPARATORS);
    int len = (int)strcspn(text, SEPARATORS);
    int name_len = (int)strcspn(text, SEPARATORS ":=");
    int value_at = name_len < len ? name_len + 1 : len;

    (void)snprintf(ret->node, sizeof(ret->node), "%.*s", name_len, text);
    (void)snprintf(ret->value, sizeof(ret->value), "%.*s", len - value_at, text + value_at);
    *list = text + len;
    return len > 0;
}

static bool
find_entry(const char *list, const char *node, struct fence_entry *ret)
{
    while (fence_entry_next(&list, ret)) {
        if (strcasecmp(ret->node, node) == 0) {
            return true;
        }
    }
    return false;
}

bool
fence_device_is_for(const struct xml_node *device, const char *node, char ret_plug[AWS_ID_MAX])
{
    const char *map = cib_parameter(device, "pcmk_host_map");
    const char *list = cib_parameter(device, "pcmk_host_list");
    const char *plug = cib_parameter(device, "plug");
    struct fence_entry entry = {};
    bool is_listed = find_entry(list, node, &entry);
    bool is_mapped = find_entry(map, node, &entry);

    if (plug == nullptr) {
        plug = cib_setting(device, "instance_attributes", "port", "");
    }
    (void)snprintf(ret_plug, AWS_ID_MAX, "%s", is_mapped ? entry.value : plug);
    return is_mapped || is_listed || (map == nullptr && list == nullptr);
}

bool
fence_device_has(const struct xml_node *device, const char *name, const char *value)
{
    const char *found = cib_parameter(device, name);

    return found == nullptr || value == nullptr ? found == value : strcmp(found, value) == 0;
}

/* Return the longest time of a value such as "5s" or "n1:0;n2:5s", which may be nullptr. */
static uint64_t
longest_ms(const char *list)
{
    struct fence_entry entry = {};
    uint64_t ret = 0;

    while (fence_entry_next(&list, &entry)) {
        uint64_t ms = 0;

        if (parse_duration(entry.value[0] != '\0' ? entry.value : entry.node, &ms)) {
            ret = MAX(ret, MIN(ms, HOUR_MS));
        }
    }
    return ret;
}

uint64_t
fence_device_delay_ms(const struct xml_node *device, const char *node)
{
    const char *list = cib_parameter(device, "pcmk_delay_base");
    struct fence_entry entry = {};

    while (fence_entry_next(&list, &entry)) {
        if (entry.value[0] == '\0') {
            return longest_ms(entry.node);
        }
        if (strncasecmp(node, entry.node, strlen(entry.node)) == 0) {
            return longest_ms(entry.value);
        }
    }
    return 0;
}

uint64_t
fence_devices_delay_ms(const struct cib *c)
{
    uint64_t ret = 0;

    for (size_t i = 0; c->devices[i] != nullptr; i++) {
        uint64_t base_ms = longest_ms(cib_parameter(c->devices[i], "pcmk_delay_base"));
        uint64_t max_ms = longest_ms(cib_parameter(c->devices[i], "pcmk_delay_max"));
        uint64_t agent_ms = longest_ms(cib_parameter(c->devices[i], "delay"));

        ret = MAX(ret, MAX(base_ms, max_ms) + agent_ms);
    }
    return ret + longest_ms(cib_property(c, "priority-fencing-delay", nullptr));
}
