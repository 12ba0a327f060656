/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "definition/command_line.h"

#include "base/text.h"
#include "definition/shell.h"

static enum key_id
key_of_option(const char *word)
{
    return text_begins_with(word, "--") ? key_named(pool_copy(word + 2, strcspn(word + 2, "=")))
                                        : N_KEYS;
}

static bool
takes_command(enum key_id id)
{
    return id < N_KEYS && keys[id].kind == KIND_TEXT;
}

bool
command_line_wants_help(const char *const *arguments)
{
    for (bool has_command = false; *arguments != nullptr; arguments++) {
        if (is_same(*arguments, "--help") || (is_same(*arguments, "-h") && !has_command)) {
            return true;
        }
        has_command = has_command || takes_command(key_of_option(*arguments));
    }
    return false;
}

static const char *
refuse_word(const struct terminal *t, const char *word, enum key_id previous)
{
    if (takes_command(previous)) {
        return PROBLEM(
            t, "\"%s\" is no option of setup; put the whole command of --%s in quotes",
            "\"%s\" というオプションはありません。--%s のコマンドは、全体を引用符で囲んでください",
            word, key_name(previous));
    }
    return PROBLEM(t, "\"%s\" is no option of setup; see: ocf-aws setup --help",
                   "\"%s\" というオプションはありません。ocf-aws setup --help を参照してください",
                   word);
}

static const char *
read_tuning(const struct terminal *t, const char *text, struct definition *d)
{
    const size_t len = strcspn(text, "=");
    const char **path = pool_split(pool_copy(text, len), "/");
    const bool is_whole = text[len] == '=' && path[0] != nullptr && path[1] != nullptr &&
                          path[2] != nullptr && path[3] == nullptr;

    for (enum aspect aspect = 0; is_whole && aspect < N_ASPECTS; aspect++) {
        if (is_same(path[1], aspect_names[aspect])) {
            return definition_tune(
                t, d, (struct tuning){path[0], aspect, path[2], .value = text + len + 1});
        }
    }
    return definition_refuse_value(t, "--set", text,
                                   "RESOURCE/parameters|meta|timeouts|intervals/NAME=VALUE");
}

const char *
command_line_read(const struct terminal *t, const char *const *arguments, struct map *others,
                  struct definition *ret)
{
    enum key_id previous = N_KEYS;
    struct list seen = {};

    while (*arguments != nullptr) {
        const char *word = *arguments++;
        const char *option = pool_copy(word, strcspn(word, "="));
        const char *value = strchr(word, '=');
        const enum key_id id = key_of_option(word);
        const bool is_tuning = is_same(option, "--set");

        if (id == N_KEYS && !is_tuning && map_find(*others, option) == nullptr) {
            return refuse_word(t, word, previous);
        }
        if (list_has(seen, option) && !is_tuning) {
            return PROBLEM(t, "%s is given twice; separate the items of a list by commas",
                           "%s が 2 回指定されています。複数の値はカンマで区切ってください",
                           option);
        }
        list_add(&seen, option);
        if (value != nullptr) {
            value++;
        } else if (id < N_KEYS && key_shape(id) == SHAPE_FLAG) {
            value = "yes";
        } else {
            value = *arguments == nullptr || text_begins_with(*arguments, "--") ? "" : *arguments++;
        }
        if (id < N_KEYS) {
            const char *problem = definition_set(t, ret, id, value);

            PASS_PROBLEM(problem == nullptr ? nullptr : pool_format("--%s", problem));
        } else if (is_tuning) {
            PASS_PROBLEM(read_tuning(t, value, ret));
        } else if (is_set(value)) {
            map_set(others, option, value);
        } else {
            return PROBLEM(t, "%s needs a value", "%s には値が必要です", option);
        }
        previous = id;
    }
    return nullptr;
}

const char *
command_line_of(const struct definition *d)
{
    struct list options = {};

    EACH_KEY_ID (id) {
        const char *value = d->given[id];

        if (value == nullptr || keys[id].scope == SCOPE_OF_FACTS) {
            continue;
        }
        list_add(&options,
                 key_shape(id) == SHAPE_FLAG
                     ? pool_format("--%s", key_name(id))
                     : pool_format("--%s%s%s", key_name(id),
                                   text_begins_with(value, "--") ? "=" : " ", shell_word(value)));
    }
    EACH (x, d->tunings) {
        const char *text =
            pool_format("%s/%s/%s=%s", x->resource, aspect_names[x->aspect], x->name, x->value);

        list_add(&options, pool_format("--set %s", shell_word(text)));
    }
    return words(options);
}
