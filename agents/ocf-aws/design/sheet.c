/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A blueprint as a parameter sheet in Markdown: each value with its reason. */
#include "design/blueprint.h"

struct sheet {
    struct buf *b;
    enum language language;
    const char *heading; /* of a table that has no row yet, or nullptr */
};

static void
begin_table(struct sheet *s, struct text title, const char *name)
{
    s->heading = pool_format("%s%s", text_in(title, s->language), name);
}

/* A code span ends at as many backticks as it has begun with, and a cell at a bar. */
static void
add_code(struct buf *b, const char *text)
{
    const char *fence = "`";

    while (strstr(text, fence) != nullptr) {
        fence = pool_format("%s`", fence);
    }
    BUF_CAT(b, fence, fence[1] != '\0' ? " " : "");
    for (; text[0] != '\0'; text++) {
        buf_adds(b, text[0] == '|' ? "\\" : "");
        buf_add(b, text, 1);
    }
    BUF_CAT(b, fence[1] != '\0' ? " " : "", fence);
}

static void
add_row(struct sheet *s, const char *item, const char *value, struct text why)
{
    if (s->heading != nullptr) {
        BUF_CAT(s->b, "\n## ", OCF_STEAL(s->heading), "\n\n",
                text_in(WHY("| item | value | reason |", "| 設定項目 | 設定値 | 設定理由 |"),
                        s->language),
                "\n|---|---|---|\n");
    }
    buf_adds(s->b, "| ");
    add_code(s->b, item);
    buf_adds(s->b, " | ");
    add_code(s->b, value);
    BUF_CAT(s->b, " | ", text_in(why.en != nullptr ? why : WHY("As above.", "同上。"), s->language),
            " |\n");
}

static void
add_settings(struct sheet *s, struct settings all)
{
    const struct text kept = {"The cluster has this value already, and keeps it.",
                              "クラスターに設定済みの値で、変更しない。"};

    EACH (x, all) {
        if (!x->is_left_out) {
            add_row(s, x->name, x->value, x->is_kept ? kept : x->why);
        }
    }
}

static const char *
term_text(const struct term *term)
{
    return pool_format("(%s %s%s%s)", term->attribute, term->operation,
                       term->value != nullptr ? " " : "",
                       term->value != nullptr ? term->value : "");
}

static void
add_operation(struct sheet *s, const struct op *op)
{
    const struct pair all[] = {{"interval", op->interval},
                               {"timeout", op->timeout},
                               {"role", op->role},
                               {"on-fail", op->on_fail},
                               {"OCF_CHECK_LEVEL", op->level},
                               {"enabled", op->is_disabled ? "false" : nullptr}};
    const struct text usual =
        is_same(op->name, "monitor")
            ? WHY("A failure is noticed within one interval.", "監視間隔以内に故障を検出する。")
            : WHY("The timeout that the agent recommends.", "エージェントの推奨値。");
    struct map given = {};

    for (size_t i = 0; i < ARRAY_LEN(all); i++) {
        if (all[i].value != nullptr) {
            map_set(&given, all[i].key, all[i].value);
        }
    }
    add_row(s, pool_format("op %s", op->name), words(map_items(given)),
            op->why.en != nullptr ? op->why : usual);
}

static void
add_primitive(struct sheet *s, const struct resource *r)
{
    begin_table(s, WHY("Resource ", "リソース "), r->id);
    add_row(s, r->is_cloned ? "clone" : "primitive", r->agent, r->why);
    add_settings(s, r->parameters);
    EACH (v, r->variants) {
        add_row(s, v->parameter.name, pool_format("%s %s", v->parameter.value, term_text(&v->term)),
                v->parameter.why);
    }
    add_settings(s, r->meta);
    add_settings(s, r->clone_meta);
    EACH (op, r->ops) {
        add_operation(s, op);
    }
}

static void
add_top(struct sheet *s, const struct blueprint *b, struct resource *top)
{
    const struct resources members = blueprint_members(b, top);

    if (top->agent == nullptr) {
        struct list ids = {};

        EACH (member, members) {
            list_add(&ids, (*member)->id);
        }
        begin_table(s, WHY("Group ", "グループ "), top->id);
        add_row(s, "group", words(ids), top->why);
        add_settings(s, top->meta);
    }
    EACH (member, members) {
        add_primitive(s, *member);
    }
}

static void
add_constraint(struct sheet *s, const struct constraint *c)
{
    struct list all = map_items(c->attributes);

    list_add_all(&all, map_items(c->rule));
    EACH (term, c->terms) {
        list_add(&all, term_text(term));
    }
    add_row(s, pool_format("%s %s", c->tag + strlen("rsc_"), c->id), words(all), c->why);
}

static void
add_file(struct sheet *s, const struct file *f)
{
    begin_table(s, WHY("File ", "ファイル "), f->name);
    EACH (line, f->lines) {
        const char *text = line->text + strspn(line->text, " ");
        const size_t len = strcspn(text, " =");

        if (line->why.en != nullptr) {
            add_row(s, pool_copy(text, len), text + len + strspn(text + len, " ="), line->why);
        }
    }
}

void
blueprint_sheet(const struct blueprint *b, const char *name, enum language language,
                struct buf *ret)
{
    const struct resources tops = blueprint_tops(b);
    struct sheet s = {.b = ret, .language = language};

    BUF_CAT(ret, ret->len > 0 ? "\n# " : "# ",
            text_in(WHY("Parameter sheet: ", "パラメーターシート: "), language), name, "\n");
    begin_table(&s, WHY("AWS", "AWS"), "");
    add_settings(&s, b->aws);
    begin_table(&s, WHY("Cluster properties", "クラスタープロパティ"), "");
    add_settings(&s, b->properties);
    begin_table(&s, WHY("Resource defaults", "リソースの既定値"), "");
    add_settings(&s, b->defaults);
    begin_table(&s, WHY("Nodes", "ノード"), "");
    EACH (x, b->node_settings) {
        add_row(&s, pool_format("%s %s", x->node, x->setting.name), x->setting.value,
                x->setting.why);
    }
    EACH (top, tops) {
        add_top(&s, b, *top);
    }
    begin_table(&s, WHY("Constraints", "制約"), "");
    EACH (c, b->constraints) {
        add_constraint(&s, *c);
    }
    begin_table(&s, WHY("Fencing levels", "フェンシングレベル"), "");
    add_settings(&s, b->levels);
    EACH (f, b->files) {
        add_file(&s, *f);
    }
}
