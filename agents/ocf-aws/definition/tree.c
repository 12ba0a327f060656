/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read and write YAML with libyaml. */
#include "definition/tree.h"

#include "base/text.h"

#include <yaml.h>

/* Aliases can make a small text stand for a huge tree. */
constexpr size_t NODES_MAX = 50000;

struct reader {
    const struct terminal *t;
    yaml_parser_t parser;
    yaml_event_t event;
    size_t n_nodes;
    struct {
        const struct anchor {
            const char *name;
            const struct tree *tree;
            size_t n_nodes;
        } *items;
        size_t n;
    } anchors;
    const char *text;
};

struct tree *
tree_add(struct tree *parent, const char *key, enum tree_form form, const char *text)
{
    struct tree *node = pool_keep(NEW(struct tree, 1));

    *node = (struct tree){.form = form, .text = text, .key = key};
    if (parent == nullptr) {
        return node;
    }
    /* The room doubles whenever the number of items is a power of two. */
    if ((parent->n & (parent->n - 1)) == 0) {
        struct tree **items = pool_keep(NEW(struct tree *, 2 * parent->n));

        for (size_t i = 0; i < parent->n; i++) {
            items[i] = parent->items[i];
        }
        parent->items = items;
    }
    parent->items[parent->n++] = node;
    return node;
}

static struct tree *
find(const struct tree *mapping, const char *key)
{
    EACH (child, *mapping) {
        if (is_same((*child)->key, key)) {
            return *child;
        }
    }
    return nullptr;
}

struct tree *
tree_mapping(struct tree *parent, const char *key)
{
    struct tree *found = find(parent, key);

    return found != nullptr ? found : tree_add(parent, key, TREE_MAPPING, "");
}

static bool
means_null(const char *text)
{
    return !is_set(text) || pool_has_word("~ null Null NULL", text);
}

/* --- reading --- */

static size_t
line_of(const struct reader *r)
{
    return r->event.start_mark.line + 1;
}

#define REFUSE(r, english, japanese, ...)                                                          \
    pool_format("%zu: %s", line_of(r), PROBLEM((r)->t, english, japanese, __VA_ARGS__))

static const char *
next_event(struct reader *r)
{
    const yaml_parser_t *p = &r->parser;
    size_t line = 1;

    yaml_event_delete(&r->event);
    if (yaml_parser_parse(&r->parser, &r->event)) {
        return nullptr;
    }
    /* The scanner has stopped at this character. */
    if (p->error == YAML_SCANNER_ERROR && *p->buffer.pointer == '\t') {
        return PROBLEM(r->t, "%zu: indent with spaces; YAML allows no tab here",
                       "%zu: 字下げには半角スペースを使ってください。ここではタブを使えません",
                       p->problem_mark.line + 1);
    }
    if (p->error != YAML_READER_ERROR) {
        return PROBLEM(r->t, "%zu: this is not valid YAML: %s %s",
                       "%zu: YAML として正しくありません: %s %s", p->problem_mark.line + 1,
                       p->problem, p->context == nullptr ? "" : p->context);
    }
    for (size_t i = 0; i < p->problem_offset; i++) {
        line += r->text[i] == '\n';
    }
    return PROBLEM(r->t, "%zu: %s; save the file as UTF-8",
                   "%zu: %s。ファイルを UTF-8 で保存してください", line, p->problem);
}

static const char *read_node(struct reader *r, int depth, struct tree *node);

static const char *
read_children(struct reader *r, int depth, struct tree *parent)
{
    for (;;) {
        struct tree key = {};

        PASS_PROBLEM(next_event(r));
        if (r->event.type == YAML_SEQUENCE_END_EVENT || r->event.type == YAML_MAPPING_END_EVENT) {
            return nullptr;
        }
        const size_t line = line_of(r);

        if (parent->form == TREE_MAPPING) {
            PASS_PROBLEM(read_node(r, depth, &key));
            if (key.form != TREE_SCALAR) {
                return REFUSE(r, "a key must be a word", "キーは単語で指定してください");
            }
            const struct tree *earlier = find(parent, key.text);

            if (earlier != nullptr) {
                char shown[128];

                text_one_line(key.text, shown, sizeof(shown));
                return REFUSE(r, "%1$s is given twice, first on line %2$zu",
                              "%1$s が 2 回指定されています (最初は %2$zu 行目)", shown,
                              earlier->line);
            }
            PASS_PROBLEM(next_event(r));
        }
        struct tree *child = tree_add(parent, key.text, TREE_NULL, "");

        PASS_PROBLEM(read_node(r, depth, child));
        child->key = key.text;
        child->line = line;
    }
}

static const char *
read_alias(struct reader *r, struct tree *node)
{
    const char *name = (const char *)r->event.data.alias.anchor;

    for (size_t i = r->anchors.n; i > 0; i--) {
        if (is_same(r->anchors.items[i - 1].name, name)) {
            *node = *r->anchors.items[i - 1].tree;
            r->n_nodes += r->anchors.items[i - 1].n_nodes;
            return nullptr;
        }
    }
    return REFUSE(
        r, "no &%s stands before this alias; put a text that begins with * in quotes",
        "このエイリアスより前に &%s がありません。* で始まる文字列は引用符で囲んでください", name);
}

static const char *
read_scalar(const struct reader *r, struct tree *node)
{
    const char *text = (const char *)r->event.data.scalar.value;

    if (strlen(text) != r->event.data.scalar.length) {
        return REFUSE(r, "a text must not have a NUL", "文字列に NUL は使えません");
    }
    const bool is_null = r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE && means_null(text);

    node->form = is_null ? TREE_NULL : TREE_SCALAR;
    node->text = is_null ? "" : pool_format("%s", text);
    return nullptr;
}

/* Read the node that begins with the current event. */
static const char *
read_node(struct reader *r, int depth, struct tree *node)
{
    const size_t n_before = r->n_nodes++;
    const yaml_event_t *e = &r->event;
    const bool is_scalar = e->type == YAML_SCALAR_EVENT;
    const bool is_mapping = e->type == YAML_MAPPING_START_EVENT;

    if (depth > TREE_DEPTH_MAX || r->n_nodes > NODES_MAX) {
        return REFUSE(r, "the file may have %d levels and %zu values",
                      "ファイルの上限は、%d 階層、%zu 個の値です", TREE_DEPTH_MAX, NODES_MAX);
    }
    if (e->type == YAML_ALIAS_EVENT) {
        return read_alias(r, node);
    }
    const yaml_char_t *tag = is_scalar    ? e->data.scalar.tag
                             : is_mapping ? e->data.mapping_start.tag
                                          : e->data.sequence_start.tag;
    const yaml_char_t *anchor = is_scalar    ? e->data.scalar.anchor
                                : is_mapping ? e->data.mapping_start.anchor
                                             : e->data.sequence_start.anchor;
    const char *name = anchor == nullptr ? nullptr : pool_format("%s", (const char *)anchor);

    /* YAML would drop the beginning of a command such as "! test -e FILE". */
    if (tag != nullptr) {
        return REFUSE(r, "put a text that begins with ! in quotes",
                      "! で始まる文字列は引用符で囲んでください");
    }
    *node = (struct tree){
        .form = is_mapping ? TREE_MAPPING : TREE_SEQUENCE, .text = "", .line = line_of(r)};
    PASS_PROBLEM(is_scalar ? read_scalar(r, node) : read_children(r, depth + 1, node));
    if (name != nullptr) {
        APPEND(r->anchors, ((struct anchor){name, pool_append(nullptr, 0, node, sizeof(*node)),
                                            r->n_nodes - n_before}));
    }
    return nullptr;
}

static const char *
read_stream(struct reader *r, struct tree *root)
{
    do {
        PASS_PROBLEM(next_event(r));
        if (r->event.type == YAML_DOCUMENT_START_EVENT) {
            struct tree document = {};

            PASS_PROBLEM(next_event(r));
            PASS_PROBLEM(read_node(r, 0, &document));
            if (document.form != TREE_NULL && root->form != TREE_NULL) {
                return PROBLEM(r->t, "%zu: a second document begins; put it into a file of its own",
                               "%zu: 2 つ目のドキュメントがあります。別のファイルに分けてください",
                               document.line);
            }
            *root = document.form == TREE_NULL ? *root : document;
        }
    } while (r->event.type != YAML_STREAM_END_EVENT);
    return nullptr;
}

const char *
tree_parse(const struct terminal *t, const char *text, size_t len, struct tree **ret)
{
    struct reader r = {.t = t, .text = text};

    if (!yaml_parser_initialize(&r.parser)) {
        no_memory();
    }
    yaml_parser_set_input_string(&r.parser, (const unsigned char *)text, len);
    *ret = tree_add(nullptr, nullptr, TREE_NULL, "");
    (*ret)->line = 1;
    const char *problem = read_stream(&r, *ret);

    yaml_event_delete(&r.event);
    yaml_parser_delete(&r.parser);
    return problem;
}

/* --- writing --- */

static int
must(int result)
{
    if (result == 0) {
        no_memory();
    }
    return result;
}

/* Another reader would take "00" for the number 0. */
static int
add_text(yaml_document_t *document, const char *text)
{
    const bool needs_quotes =
        means_null(text) || (text[0] == '0' && text[1] != '\0' && text[1] != '.');

    return must(yaml_document_add_scalar(document, nullptr, (const yaml_char_t *)text, -1,
                                         needs_quotes ? YAML_DOUBLE_QUOTED_SCALAR_STYLE
                                                      : YAML_ANY_SCALAR_STYLE));
}

static int
add_node(yaml_document_t *document, const struct tree *node)
{
    int id = 0;

    switch (node->form) {
    case TREE_NULL:
        return must(yaml_document_add_scalar(document, nullptr, (const yaml_char_t *)"null", -1,
                                             YAML_PLAIN_SCALAR_STYLE));
    case TREE_SCALAR:
        return add_text(document, node->text);
    case TREE_SEQUENCE:
        id = must(yaml_document_add_sequence(document, nullptr,
                                             node->is_compact ? YAML_FLOW_SEQUENCE_STYLE
                                                              : YAML_BLOCK_SEQUENCE_STYLE));
        EACH (child, *node) {
            (void)must(
                yaml_document_append_sequence_item(document, id, add_node(document, *child)));
        }
        break;
    case TREE_MAPPING:
        id = must(yaml_document_add_mapping(document, nullptr,
                                            node->is_compact ? YAML_FLOW_MAPPING_STYLE
                                                             : YAML_BLOCK_MAPPING_STYLE));
        EACH (child, *node) {
            const int key = add_text(document, (*child)->key);

            (void)must(
                yaml_document_append_mapping_pair(document, id, key, add_node(document, *child)));
        }
        break;
    }
    return id;
}

static int
collect(void *text, unsigned char *bytes, size_t len) /* NOLINT(readability-non-const-parameter) */
{
    return buf_add(text, bytes, len) == 0;
}

const char *
tree_write(const struct tree *root)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);
    yaml_document_t document;
    yaml_emitter_t emitter;

    (void)must(yaml_document_initialize(&document, nullptr, nullptr, nullptr, true, true));
    (void)add_node(&document, root);
    (void)must(yaml_emitter_initialize(&emitter));
    yaml_emitter_set_output(&emitter, collect, &text);
    yaml_emitter_set_width(&emitter, -1);
    (void)must(yaml_emitter_dump(&emitter, &document));
    yaml_emitter_delete(&emitter);
    return pool_copy(buf_str(&text), text.len);
}
