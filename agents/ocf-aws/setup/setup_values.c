/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check the value of an option, and give it to the parts. */
#include "base/address.h"
#include "base/text.h"
#include "setup/kinds.h"
#include "setup/setup.h"

const char *
setup_spelling(const struct xml_node *option)
{
    char *spelling = pool_keep(strdup(pool_format("--%s", cib_attribute(option, "name"))));

    for (char *c = spelling; (c = strchr(c, '_')) != nullptr;) {
        *c = '-';
    }
    return spelling;
}

bool
setup_is_list(const struct xml_node *option)
{
    return strstr(cib_attribute(option, "argument"), ",...") != nullptr;
}

const char *
setup_choices(const struct parts *p, const char *name)
{
    const char *all = "";

    for (const struct xml_node **n = SELECT(p->root, "part[@option='%s']", name); *n != nullptr;
         n++) {
        const char *argument = cib_attribute(*n, "argument");

        all = pool_format("%s%s%s%s%s", all, all[0] != '\0' ? ", " : "", cib_attribute(*n, "value"),
                          argument[0] != '\0' ? ":" : "", argument);
    }
    return all;
}

static const char *
refuse_value(const struct terminal *t, const struct xml_node *option, const char *value,
             const char *allowed)
{
    char shown[256];

    text_one_line(value, shown, sizeof(shown));
    return PROBLEM(t, "%s \"%s\" is not valid; allowed is %s",
                   "%s \"%s\" は無効な値です。指定できる値: %s", setup_spelling(option), shown,
                   allowed);
}

static const char *
refuse_repetition(const struct terminal *t, const struct xml_node *option, const char *item)
{
    return PROBLEM(t, "%s has \"%s\" twice", "%s に \"%s\" が 2 回あります", setup_spelling(option),
                   item);
}

/* A choice is the `value` of a part. If that has an `argument`, it is the variable NAME_argument.
 */
static const char *
give_choice(const struct terminal *t, struct parts *p, const struct xml_node *option,
            const char *value)
{
    const char *name = cib_attribute(option, "name");
    const char *colon = strchr(value, ':');
    const char *choice = pool_copy(value, strcspn(value, ":"));

    for (const struct xml_node **n = SELECT(p->root, "part[@option='%s']", name); *n != nullptr;
         n++) {
        if (cib_is(*n, "value", choice) &&
            (xml_attribute(*n, "argument") == nullptr
                 ? colon == nullptr
                 : colon != nullptr && kind_allows(kind_named("word"), colon + 1))) {
            parts_give(p, name, choice);
            parts_give(p, pool_format("%s_argument", name), colon == nullptr ? "" : colon + 1);
            return nullptr;
        }
    }
    return refuse_value(t, option, value,
                        PROBLEM(t, "one of %s", "%s のいずれか", setup_choices(p, name)));
}

/* Give each port and address one spelling, because the scripts compare texts. */
static const char *
normalize(const struct xml_node *option, const char *item)
{
    int key_len = xml_attribute(option, "keys") != nullptr ? (int)strcspn(item, "=") + 1 : 0;
    struct addr a;

    if (cib_is(option, "kind", "ports") && text_begins_with(item, "tcp/")) {
        return item + strlen("tcp/");
    }
    if (cib_is(option, "kind", "address") && addr_parse(item + key_len, &a)) {
        return pool_format("%.*s%s", key_len, item, ADDR_TEXT(&a));
    }
    if (cib_is(option, "kind", "network") && addr_parse_cidr(item + key_len, &a)) {
        return pool_format("%.*s%s", key_len, item, CIDR_TEXT(&a));
    }
    return item;
}

/* The items of a list become words. Those of an option with `keys` have the form KEY=VALUE. */
static const char *
give_list(const struct terminal *t, struct parts *p, const struct xml_node *option,
          const char *value, const struct kind *kind)
{
    const char *keys = xml_attribute(option, "keys");
    const char *allowed = terminal_say(t, kind->english, kind->japanese);
    const char **items = pool_split(value, ", ");
    const char *list = "";
    size_t n = 0;

    allowed = pool_format("%s: %s", cib_attribute(option, "argument"), allowed);
    for (size_t i = 0; items[i] != nullptr; i++) {
        size_t len = keys == nullptr ? strlen(items[i]) : strcspn(items[i], "=");
        const char *key = pool_copy(items[i], len);

        if (keys == nullptr ? !kind_allows(kind, key)
                            : items[i][len] != '=' || !kind_allows(kind_named(keys), key) ||
                                  !kind_allows(kind, items[i] + len + 1)) {
            return refuse_value(t, option, items[i], allowed);
        }
        items[i] = normalize(option, items[i]);
        for (size_t k = 0; k < i; k++) {
            if (strcmp(pool_copy(items[k], strcspn(items[k], "=")),
                       keys != nullptr ? key : items[i]) == 0) {
                return refuse_repetition(t, option, key);
            }
        }
        /* Nodes may share a region or the name of a device, but no address, volume or instance. */
        if (keys != nullptr && items[i][len + 1] != '/' && !cib_is(option, "kind", "region") &&
            strstr(pool_format("%s ", list), pool_format("%s ", items[i] + len)) != nullptr) {
            return refuse_repetition(t, option, items[i] + len + 1);
        }
        list = pool_format("%s%s%s", list, i > 0 ? " " : "", items[i]);
        n++;
    }
    if (n == 0) {
        return refuse_value(t, option, value, allowed);
    }
    parts_give(p, cib_attribute(option, "name"), list);
    parts_give(p, pool_format("%s_count", cib_attribute(option, "name")), pool_format("%zu", n));
    return nullptr;
}

const char *
setup_give_value(const struct terminal *t, struct parts *p, const struct xml_node *option,
                 const char *value)
{
    const char *name = cib_attribute(option, "name");
    const struct kind *kind = kind_named(cib_attribute(option, "kind"));

    if (cib_is(option, "kind", "choice")) {
        return give_choice(t, p, option, value);
    }
    if (setup_is_list(option)) {
        return give_list(t, p, option, value, kind);
    }
    if (!kind_allows(kind, value)) {
        return refuse_value(t, option, value, terminal_say(t, kind->english, kind->japanese));
    }
    parts_give(p, name, normalize(option, value));
    if (cib_is(option, "kind", "url")) {
        parts_give(p, pool_format("%s_port", name), kind_port_of_url(value));
    } else if (cib_is(option, "kind", "ports")) {
        const char *range = normalize(option, value);

        /* The first TCP port, or "" for UDP. */
        parts_give(p, pool_format("%s_start", name), pool_copy(range, strspn(range, "0123456789")));
    } else if (cib_is(option, "kind", "host")) {
        parts_give(p, pool_format("%s_domain", name), value + strcspn(value, ".") + 1);
    } else if (cib_is(option, "kind", "sap-instance")) {
        parts_give(p, pool_format("%s_sid", name), pool_copy(value, strcspn(value, "_")));
    }
    return nullptr;
}
