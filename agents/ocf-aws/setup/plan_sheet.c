/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A plan as a parameter sheet in Markdown: each value with its reason. */
#include "setup/plan.h"

#define A(n, name) cib_attribute((n), (name))

struct sheet {
    struct buf *b;
    enum language language;
    bool marks_own_values;
};

static const char *
say(const struct sheet *s, const char *english, const char *japanese)
{
    return s->language == LANGUAGE_JA ? japanese : english;
}

static void
add_heading(const struct sheet *s, const char *title, const char *name)
{
    BUF_CAT(s->b, "\n## ", title, name, "\n\n",
            say(s, "| item | value | reason |", "| 設定項目 | 設定値 | 設定理由 |"),
            "\n|---|---|---|\n");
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

static const char *
reason_of(const struct sheet *s, const struct xml_node *n)
{
    if (xml_attribute(n, "kept") != nullptr) {
        return say(s, "The cluster has this value already, and keeps it.",
                   "クラスターに設定済みの値で、変更しない。");
    }
    if (xml_attribute(n, "en") != nullptr) {
        return parts_text(n, s->language);
    }
    if (plan_is(n, "op") && cib_is(n, "name", "monitor")) {
        return say(s, "A failure is noticed within one interval.",
                   "監視間隔以内に故障を検出する。");
    }
    if (plan_is(n, "op")) {
        return say(s, "The timeout that the agent recommends.", "エージェントの推奨値。");
    }
    return say(s, "As above.", "同上。");
}

static void
add_row(const struct sheet *s, const char *item, const char *value, const struct xml_node *n)
{
    bool is_own = s->marks_own_values && xml_attribute(n, "own") != nullptr;

    buf_adds(s->b, "| ");
    add_code(s->b, item);
    buf_adds(s->b, " | ");
    add_code(s->b, value);
    BUF_CAT(s->b, " | ", is_own ? say(s, "**own:** ", "**要変更:** ") : "", reason_of(s, n),
            " |\n");
}

/* Return the attributes of an element and of its children as text, without names and reasons. */
static const char *
settings_of(const struct xml_node *n)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);
    const char *name = nullptr;

    for (size_t i = 0; (name = xml_attribute_name(n, i)) != nullptr; i++) {
        if (strstr(" id name en ja own ", pool_format(" %s ", name)) == nullptr) {
            BUF_CAT(&text, " ", strcmp(name, "level") == 0 ? "OCF_CHECK_LEVEL" : name, "=",
                    A(n, name));
        }
    }
    for (const struct xml_node *c = xml_first(n); c != nullptr; c = xml_next(c)) {
        if (plan_is(c, "when")) {
            BUF_CAT(&text, " (", A(c, "attribute"), " ", A(c, "is"),
                    A(c, "value")[0] != '\0' ? " " : "", A(c, "value"), ")");
        } else {
            BUF_CAT(&text, " ", A(c, "name"), "=", A(c, "value"));
        }
    }
    return pool_copy(buf_str(&text) + (text.len > 0), text.len);
}

static void
add_rows(const struct sheet *s, const struct xml_node **all)
{
    for (; *all != nullptr; all++) {
        const struct xml_node *n = *all;
        const char *name = A(n, xml_attribute(n, "name") != nullptr ? "name" : "id");
        const char *line = A(n, "text") + strspn(A(n, "text"), " ");

        if (plan_is(n, "line")) {
            size_t len = strcspn(line, " =");

            add_row(s, pool_copy(line, len), line + len + strspn(line + len, " ="), n);
        } else if (xml_attribute(n, "value") != nullptr) {
            add_row(s, name, A(n, "value"), n);
        } else {
            add_row(s, pool_format("%s %s", xml_name(n), name), settings_of(n), n);
        }
    }
}

static void
add_table(const struct sheet *s, const char *title, const char *name, const struct xml_node **all)
{
    if (*all != nullptr) {
        add_heading(s, title, name);
        add_rows(s, all);
    }
}

static void
add_top(const struct sheet *s, const struct xml_node *top)
{
    const struct xml_node **members = plan_members(top);

    if (plan_is(top, "group")) {
        OCF_BUF struct buf ids = BUF_INIT(POOL_TEXT_MAX);

        for (size_t i = 0; members[i] != nullptr; i++) {
            BUF_CAT(&ids, i > 0 ? " " : "", A(members[i], "id"));
        }
        add_heading(s, say(s, "Group ", "グループ "), A(top, "id"));
        add_row(s, "group", buf_str(&ids), top);
        add_rows(s, SELECT(top, "meta"));
    }
    for (; *members != nullptr; members++) {
        add_heading(s, say(s, "Resource ", "リソース "), A(*members, "id"));
        add_row(s, xml_attribute(*members, "clone") != nullptr ? "clone" : "primitive",
                A(*members, "agent"), *members);
        add_rows(s, SELECT(*members, "param | variant"));
        add_rows(s, SELECT(*members, "meta | clone-meta"));
        add_rows(s, SELECT(*members, "op"));
    }
}

void
write_sheet(struct buf *b, const struct xml_node *plan, enum language language)
{
    const struct sheet s = {b, language, A(plan, "example")[0] != '\0'};

    for (const struct xml_node **n = SELECT(plan, "header[@of='sheet']"); *n != nullptr; n++) {
        BUF_CAT(b, b->len > 0 ? "\n" : "# ", parts_text(*n, language), "\n");
    }
    add_table(&s, "AWS", "", SELECT(plan, "aws"));
    add_table(&s, say(&s, "Cluster properties", "クラスタープロパティ"), "",
              SELECT(plan, "property[not(@kept='unset')]"));
    add_table(&s, say(&s, "Resource defaults", "リソースの既定値"), "",
              SELECT(plan, "default[not(@kept='unset')]"));
    add_table(&s, say(&s, "Nodes", "ノード"), "", SELECT(plan, "node[@number]"));
    for (const struct xml_node **top = plan_top(plan); *top != nullptr; top++) {
        add_top(&s, *top);
    }
    add_table(&s, say(&s, "Constraints", "制約"), "", plan_constraints(plan));
    add_table(&s, say(&s, "Fencing levels", "フェンシングレベル"), "", SELECT(plan, "level"));
    add_table(&s, say(&s, "Alerts", "アラート"), "", SELECT(plan, "alert"));
    for (const struct xml_node **file = SELECT(plan, "file"); *file != nullptr; file++) {
        add_table(&s, say(&s, "File ", "ファイル "), A(*file, "name"), SELECT(*file, "line[@en]"));
    }
}
