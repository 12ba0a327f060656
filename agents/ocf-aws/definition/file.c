/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "definition/file.h"

#include "base/text.h"
#include "definition/tree.h"

#include <errno.h>
#include <fcntl.h>

struct reader {
    const struct terminal *t;
    const char *path;
};

static const char *
at(const struct reader *r, const struct tree *node, const char *problem)
{
    return problem == nullptr ? nullptr : pool_format("%s:%zu: %s", r->path, node->line, problem);
}

#define REFUSE(r, node, ...) at((r), (node), PROBLEM((r)->t, __VA_ARGS__))

static const char *
shown(const char *text)
{
    char line[128];

    text_one_line(text, line, sizeof(line));
    return pool_format("%s", line);
}

static const char *
refuse_key(const struct reader *r, const struct tree *node, struct list allowed)
{
    const char *meant = key_suggestion(node->key, allowed);

    if (meant != nullptr) {
        return REFUSE(r, node, "\"%s\" is no key here; did you mean %s?",
                      "\"%s\" というキーは、ここでは使えません。%s の誤りではありませんか",
                      shown(node->key), meant);
    }
    return REFUSE(r, node, "\"%s\" is no key here; allowed are %s",
                  "\"%s\" というキーは、ここでは使えません。指定できるキー: %s", shown(node->key),
                  list_join(allowed, ", "));
}

/* A key without anything below it is an empty mapping. */
static const char *
require_mapping(const struct reader *r, const struct tree *node)
{
    if (node->form == TREE_MAPPING || node->form == TREE_NULL) {
        return nullptr;
    }
    return REFUSE(r, node,
                  "below %s, write indented lines \"KEY: VALUE\", with a space after the colon",
                  "%s の下には、「キー: "
                  "値」の行を字下げして書いてください。コロンの後には半角スペースが必要です",
                  shown(node->key));
}

static const char *
trimmed(const struct tree *node)
{
    return text_trim(pool_keep(strdup(node->text)));
}

/* Return a value as an option would have it, or nullptr if it has the wrong form. */
static const char *
text_of(const struct tree *node, enum shape shape)
{
    const bool is_several =
        shape == SHAPE_MAP || (shape == SHAPE_LIST && node->form != TREE_MAPPING);
    struct list items = {};

    if (node->form == TREE_NULL || node->form == TREE_SCALAR) {
        return trimmed(node);
    }
    EACH (child, *node) {
        const char *item =
            is_several
                ? text_of(*child,
                          node->form == TREE_SEQUENCE && shape == SHAPE_MAP ? shape : SHAPE_TEXT)
                : nullptr;

        if (item == nullptr || !is_set(item)) {
            return nullptr;
        }
        APPEND(items,
               node->form == TREE_MAPPING ? pool_format("%s=%s", (*child)->key, item) : item);
    }
    return is_several ? commas(items) : nullptr;
}

static const char *
read_value(const struct reader *r, const struct tree *node, enum key_id id, struct definition *d)
{
    const char *text = text_of(node, key_shape(id));

    if (text == nullptr) {
        return REFUSE(r, node, "%s has the wrong form; allowed is %s: %s",
                      "%s の書式が正しくありません。指定できる値: %s (%s)", node->key,
                      keys[id].argument, kind_allowed(keys[id].kind, r->t->language));
    }
    d->lines[id] = node->line;
    d->is_inherited[id] = false;
    return at(r, node, definition_set(r->t, d, id, text));
}

static const char *
read_aspect(const struct reader *r, const char *resource, const struct tree *node,
            struct definition *d)
{
    const struct list names = {aspect_names, N_ASPECTS};
    enum aspect aspect = 0;

    while (aspect < N_ASPECTS && !is_same(aspect_names[aspect], node->key)) {
        aspect++;
    }
    PASS_PROBLEM(aspect == N_ASPECTS ? refuse_key(r, node, names) : require_mapping(r, node));
    EACH (setting, *node) {
        const char *value = text_of(*setting, SHAPE_TEXT);

        if (value == nullptr) {
            return REFUSE(r, *setting, "%s takes one value", "%s に指定できる値は 1 つです",
                          shown((*setting)->key));
        }
        PASS_PROBLEM(at(r, *setting,
                        definition_tune(r->t, d,
                                        (struct tuning){resource, aspect, (*setting)->key, value,
                                                        (*setting)->line})));
    }
    return nullptr;
}

static const char *
read_tunings(const struct reader *r, const struct tree *node, struct definition *d)
{
    PASS_PROBLEM(require_mapping(r, node));
    EACH (resource, *node) {
        PASS_PROBLEM(require_mapping(r, *resource));
        EACH (aspect, **resource) {
            PASS_PROBLEM(read_aspect(r, (*resource)->key, *aspect, d));
        }
    }
    return nullptr;
}

static bool
is_allowed(enum key_id id, bool is_cluster)
{
    return keys[id].scope == SCOPE_OF_BOTH || (keys[id].scope != SCOPE_OF_SERVICE) == is_cluster;
}

static const char *
refuse_stray_key(const struct reader *r, const struct tree *node, bool is_cluster)
{
    struct list allowed = {};

    if (key_named(node->key) < N_KEYS) {
        return is_cluster
                   ? REFUSE(r, node, "%s belongs to a service; move it there",
                            "%s はサービスのキーです。サービスの下に移してください", node->key)
                   : REFUSE(r, node, "%s is for the whole cluster; move it below \"cluster:\"",
                            "%s はクラスター全体のキーです。\"cluster:\" の下に移してください",
                            node->key);
    }
    EACH_KEY_ID (id) {
        list_add(&allowed, is_allowed(id, is_cluster) ? key_name(id) : "");
    }
    list_add(&allowed, is_cluster ? "" : "resources");
    return refuse_key(r, node, allowed);
}

static const char *
read_keys(const struct reader *r, const struct tree *node, bool is_cluster, struct definition *d)
{
    PASS_PROBLEM(require_mapping(r, node));
    EACH (child, *node) {
        const enum key_id id = key_named((*child)->key);

        if (!is_cluster && is_same((*child)->key, "resources")) {
            PASS_PROBLEM(read_tunings(r, *child, d));
        } else if (id < N_KEYS && is_allowed(id, is_cluster)) {
            PASS_PROBLEM(read_value(r, *child, id, d));
            d->is_inherited[id] = is_cluster;
        } else {
            return refuse_stray_key(r, *child, is_cluster);
        }
    }
    return nullptr;
}

struct definition *
definitions_find(struct definitions all, const char *name)
{
    EACH (d, all) {
        if (is_same(d->name, name)) {
            return d;
        }
    }
    return nullptr;
}

const char *
definition_check_name(const struct terminal *t, const char *name)
{
    if (kind_read(KIND_NAME, name) == nullptr) {
        return definition_refuse_value(t, terminal_say(t, "the name", "名前"), name,
                                       kind_allowed(KIND_NAME, t->language));
    }
    if (pool_has_word("fence health watchdog active with then meta op clone rule params start stop "
                      "master slave started promoted",
                      name)) {
        return PROBLEM(
            t, "the word %s means something to the cluster or its tools; choose another name",
            "%s はクラスターやそのツールが使用する語です。別の名前を指定してください", name);
    }
    return nullptr;
}

static const char *
read_service(const struct reader *r, const struct tree *node, struct definition d,
             struct definitions *all)
{
    const struct definition *namesake = definitions_find(*all, node->key);

    PASS_PROBLEM(at(r, node, definition_check_name(r->t, node->key)));
    if (namesake != nullptr) {
        return REFUSE(r, node, "%s is described in %s too", "%s は %s にも記述されています",
                      node->key, namesake->path);
    }
    if (all->n == FILE_SERVICES_MAX) {
        return REFUSE(r, node, "at most %d services are allowed", "サービスは %d 個までです",
                      FILE_SERVICES_MAX);
    }
    d.name = node->key;
    d.line = node->line;
    PASS_PROBLEM(read_keys(r, node, false, &d));
    APPEND(*all, d);
    return nullptr;
}

static const char *
read_root(const struct reader *r, const struct tree *root, struct definitions *all)
{
    const struct tree *services = nullptr;
    struct definition cluster = {.path = r->path};

    for (size_t i = 0; root->form == TREE_MAPPING && i < root->n; i++) {
        const struct tree *section = root->items[i];

        if (is_same(section->key, "cluster")) {
            PASS_PROBLEM(read_keys(r, section, true, &cluster));
        } else if (is_same(section->key, "services")) {
            PASS_PROBLEM(require_mapping(r, section));
            services = section;
        } else {
            return refuse_key(r, section, list_of("cluster services"));
        }
    }
    if (services == nullptr || services->n == 0) {
        return REFUSE(
            r, root, "the file has no service below \"services:\"; ocf-aws setup writes one",
            "ファイルの \"services:\" の下にサービスがありません。ocf-aws setup で作成できます");
    }
    EACH (service, *services) {
        PASS_PROBLEM(read_service(r, *service, cluster, all));
    }
    return nullptr;
}

const char *
file_read(const struct terminal *t, const char *path, struct definitions *all)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
    OCF_BUF struct buf text = BUF_INIT(TREE_BYTES_MAX);
    struct tree *root = nullptr;

    if (fd < 0 || buf_read(&text, fd) < 0) {
        return text.overflowed
                   ? PROBLEM(t, "%s is too large; allowed are %d KiB",
                             "%s は大きすぎます。上限は %d KiB です", path, TREE_BYTES_MAX / 1024)
                   : PROBLEM(t, "cannot read %s: %s", "%s を読み取れません: %s", path,
                             strerror(errno));
    }
    const char *problem = tree_parse(t, buf_str(&text), text.len, &root);

    return problem != nullptr ? pool_format("%s:%s", path, problem)
                              : read_root(&(struct reader){t, path}, root, all);
}

/* --- writing --- */

static void
add_value(struct tree *parent, enum key_id id, const char *text)
{
    const enum shape shape = key_shape(id);
    const struct list items = list_of(text);

    if (shape == SHAPE_TEXT || shape == SHAPE_FLAG || (shape == SHAPE_LIST && items.n == 1)) {
        (void)tree_add(parent, key_name(id), TREE_SCALAR, shape == SHAPE_FLAG ? "true" : text);
        return;
    }
    struct tree *node =
        tree_add(parent, key_name(id), shape == SHAPE_MAP ? TREE_MAPPING : TREE_SEQUENCE, "");
    const struct map pairs = map_of(items);

    node->is_compact = true;
    EACH (p, pairs) {
        (void)tree_add(node, p->key, TREE_SCALAR, shape == SHAPE_MAP ? p->value : p->key);
    }
}

/* Return the value of a key for the section `cluster`, or nullptr. */
static const char *
shared_value(struct definitions all, enum key_id id)
{
    const bool may_be_shared =
        keys[id].scope == SCOPE_OF_BOTH && id != KEY_CLIENTS && id != KEY_TRANSIT_GATEWAY;

    if (keys[id].scope == SCOPE_OF_CLUSTER || keys[id].scope == SCOPE_OF_FACTS) {
        return all.items[0].given[id];
    }
    EACH (d, all) {
        if (!is_same(definition_get(d, id), definition_get(all.items, id))) {
            return nullptr;
        }
    }
    return may_be_shared ? all.items[0].given[id] : nullptr;
}

const char *
file_text(struct definitions all)
{
    struct tree *root = tree_add(nullptr, nullptr, TREE_MAPPING, "");

    EACH_KEY_ID (id) {
        if (shared_value(all, id) != nullptr) {
            add_value(tree_mapping(root, "cluster"), id, shared_value(all, id));
        }
    }
    EACH (d, all) {
        struct tree *service = tree_mapping(tree_mapping(root, "services"), d->name);

        EACH_KEY_ID (id) {
            if (d->given[id] != nullptr && is_allowed(id, false) &&
                shared_value(all, id) == nullptr) {
                add_value(service, id, d->given[id]);
            }
        }
        EACH (x, d->tunings) {
            struct tree *resource = tree_mapping(tree_mapping(service, "resources"), x->resource);

            (void)tree_add(tree_mapping(resource, aspect_names[x->aspect]), x->name,
                           is_set(x->value) ? TREE_SCALAR : TREE_NULL, x->value);
        }
    }
    return tree_write(root);
}
