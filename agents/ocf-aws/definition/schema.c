/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws schema` prints a JSON Schema of the file, for editors and for the reference page. */
#include "base/json_text.h"
#include "cli/commands.h"
#include "definition/definition.h"

#define SCALAR "{\"type\": [\"string\", \"number\", \"boolean\", \"null\"]}"

static void
add_scalar(struct terminal *t, const struct kind *kind)
{
    struct buf *b = &t->text;

    buf_adds(b, "{\"type\": [\"string\", \"integer\", \"boolean\"]");
    if (kind->choices != nullptr) {
        json_begin(b, "examples", "[");
        for (const struct choice *c = kind->choices; c->name != nullptr; c++) {
            json_separate(b);
            json_add_quoted(b, c->name);
        }
        buf_adds(b, "]");
        json_begin(b, "x-choices", "{");
        for (const struct choice *c = kind->choices; c->name != nullptr; c++) {
            json_add_text(b, c->name, text_in(c->help, t->language));
        }
        buf_adds(b, "}");
    }
}

static void
add_key(struct terminal *t, enum key_id id)
{
    static const char *const types[] = {
        [SHAPE_LIST] = "{\"type\": [\"array\", \"string\", \"integer\"]",
        [SHAPE_MAP] = "{\"type\": [\"object\", \"array\", \"string\"]",
        [SHAPE_FLAG] = "{\"type\": [\"boolean\", \"string\"]"};
    const struct key *k = &keys[id];

    json_add_key(&t->text, key_name(id));
    if (key_shape(id) == SHAPE_TEXT) {
        add_scalar(t, &kinds[k->kind]);
    } else {
        buf_adds(&t->text, types[key_shape(id)]);
    }
    json_add_text(&t->text, "description", text_in(k->help, t->language));
    json_add_text(&t->text, "x-topic", text_in(topic_titles[k->topic], t->language));
    json_add_text(&t->text, "x-argument", k->argument);
    json_add_text(&t->text, "x-allowed", kind_allowed(k->kind, t->language));
    buf_adds(&t->text, "}\n");
}

/* Begin the members of an object that has no others. */
static void
begin_properties(struct buf *b, const char *key)
{
    json_begin(b, key, "{\"type\": \"object\", \"additionalProperties\": false, \"properties\": {");
}

static enum status
print_schema(struct terminal *t, const struct call *)
{
    struct buf *b = &t->text;

    buf_adds(b,
             "{\"$schema\": \"http://json-schema.org/draft-07/schema#\", \"title\": \"ocf-aws\", "
             "\"type\": \"object\", \"required\": [\"services\"], \"additionalProperties\": false, "
             "\"properties\": {");
    begin_properties(b, "cluster");
    EACH_KEY_ID (id) {
        if (keys[id].scope != SCOPE_OF_SERVICE) {
            add_key(t, id);
        }
    }
    buf_adds(b, "}}");
    json_begin(b, "services", "{\"type\": \"object\"");
    begin_properties(b, "additionalProperties");
    EACH_KEY_ID (id) {
        if (keys[id].scope == SCOPE_OF_SERVICE || keys[id].scope == SCOPE_OF_BOTH) {
            add_key(t, id);
        }
    }
    json_begin(b, "resources", "{\"type\": \"object\"");
    begin_properties(b, "additionalProperties");
    for (enum aspect aspect = 0; aspect < N_ASPECTS; aspect++) {
        json_begin(b, aspect_names[aspect],
                   "{\"type\": \"object\", \"additionalProperties\": " SCALAR "}");
    }
    buf_adds(b, "}}}}, \"required\": [\"service\"]}}}}\n");
    pool_done();
    return STATUS_OK;
}

const struct command command_schema = {
    .name = "schema",
    .summary = {"print a JSON Schema of the file, for editors",
                "エディター用に、ファイルの JSON Schema を出力する"},
    .run = print_schema};
