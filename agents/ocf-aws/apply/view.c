/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A plan for people and programs, and the files that belong to it. */
#include "apply/system.h"
#include "base/json_text.h"
#include "cli/installed.h"
#include "definition/shell.h"
#include "design/variables.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

static void
add_json(const struct system *s)
{
    struct buf *b = &s->t->outcome.details;

    buf_done(b);
    buf_adds(b, "\"changes\": [");
    EACH (line, s->effects.lines) {
        json_begin(b, nullptr, "{");
        json_add_text(b, "service", line->service);
        json_add_text(b, "node", line->node);
        json_add_text(b, "action",
                      line->sign == '+'   ? "add"
                      : line->sign == '-' ? "remove"
                                          : "change");
        json_add_text(b, "text", line->text);
        BUF_CAT(b, ", \"detail\": ", line->is_detail ? "true}" : "false}");
    }
    buf_adds(b, "], \"interrupted\": [");
    EACH (name, s->interrupted) {
        json_separate(b);
        json_add_quoted(b, *name);
    }
    buf_adds(b, "], \"notes\": [");
    EACH (note, s->effects.notes) {
        json_separate(b);
        json_add_quoted(b, *note);
    }
    BUF_CAT(b, "], \"needs_aws\": ", system_changes_aws(s, false) ? "true" : "false");
}

/* The same change on several nodes is one line. */
static void
add_lines(const struct system *s, const char *service, bool is_verbose)
{
    typeof_unqual(s->effects.lines) all = s->effects.lines;
    struct list shown = {};
    size_t width = 0;

    EACH (action, s->actions) {
        APPEND(all, *action);
    }
    EACH (line, all) {
        width = MAX(width, line->is_detail && !is_verbose ? 0 : strlen(line->service));
    }
    EACH (line, all) {
        const char *key = pool_format("%c%s", line->sign, line->text);
        struct list nodes = {};

        if (!is_same(line->service, service) || (line->is_detail && !is_verbose) ||
            list_has(shown, key)) {
            continue;
        }
        list_add(&shown, key);
        EACH (same, all) {
            list_add(&nodes, is_same(same->service, service) && same->sign == line->sign &&
                                     is_same(same->text, line->text)
                                 ? same->node
                                 : "");
        }
        buf_addf(&s->t->text, "%c %-*s  %s%s%s\n", line->sign, (int)width, service, commas(nodes),
                 nodes.n > 0 ? ": " : "", line->text);
    }
}

void
view_plan(const struct system *s, bool is_verbose)
{
    struct terminal *t = s->t;
    struct list names = {};

    EACH (line, s->effects.lines) {
        list_add(&names, line->service);
    }
    EACH (action, s->actions) {
        list_add(&names, action->service);
    }
    EACH (name, names) {
        add_lines(s, *name, is_verbose);
    }
    EACH (note, s->effects.notes) {
        SAY(t, "Note: %s\n", "注意: %s\n", *note);
    }
    if (s->effects.lines.n == 0) {
        SAY(t, "Nothing to change.\n", "変更はありません。\n");
    } else if (s->interrupted.n > 0) {
        SAY(t, "This interrupts: %s\n", "中断されるサービス: %s\n",
            list_join(s->interrupted, ", "));
    } else if (s->facts.is_live) {
        SAY(t, "No service is interrupted.\n", "中断されるサービスはありません。\n");
    }
    add_json(s);
    terminal_show(t);
}

/* --- files --- */

/* Somebody may have edited the older file, and no file is ever half written. */
const char *
view_write_file(const struct terminal *t, const char *directory, const char *name, const char *text)
{
    const char *path = pool_format("%s/%s", directory, name);
    const char *temporary = pool_format("%s/.%s.new", directory, name);
    const char *old = pool_read(path);

    if (old != nullptr && is_same(old, text)) {
        return nullptr;
    }
    (void)mkdir(directory, 0755);
    (void)unlink(temporary);
    OCF_CLOSE int fd = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);

    if (fd >= 0 && dprintf(fd, "%s", text) >= 0 &&
        (rename(path, pool_format("%s~", path)) == 0 || errno == ENOENT) &&
        rename(temporary, path) == 0) {
        return nullptr;
    }
    const int error = errno;

    (void)unlink(temporary);
    return PROBLEM(t, "cannot write %s: %s; choose another directory with --output",
                   "%s に書き込めません: %s。--output で別のディレクトリを指定してください", path,
                   strerror(error));
}

const char *
view_write_aws(const struct system *s, const char *directory, const char *stage)
{
    OCF_BUF struct buf cases = BUF_INIT(POOL_TEXT_MAX);
    const char *body = pool_read(installed_path("aws.sh"));
    struct list names = {};

    if (body == nullptr) {
        return PROBLEM(s->t, "cannot read %s: %s", "%s を読み取れません: %s",
                       installed_path("aws.sh"), strerror(errno));
    }
    EACH (p, s->services) {
        list_add(&names, p->design->name);
        BUF_CAT(&cases, "    ('", p->design->name, "')\n",
                shell_assignments(variables_for_aws(p->design), "        "), "        ;;\n");
    }
    return view_write_file(
        s->t, directory, "aws.sh",
        pool_format("#!/bin/sh\n"
                    "# Prepares AWS for %1$s. Run it as an administrator; --dry-run shows the "
                    "plan, and --help all options.\n"
                    "# %1$s 用に AWS を設定する。管理者権限で実行する。--dry-run "
                    "で変更計画を、--help で全オプションを表示する。\n"
                    "set -eu\n\nservices=%2$s\nstage=%3$s\n\ndescribe() {\n    case $1 in\n%4$s    "
                    "esac\n}\n\n%5$s",
                    list_join(names, ", "), shell_word(words(names)), stage, buf_str(&cases),
                    body));
}

const char *
view_write_sheets(const struct system *s, const char *directory)
{
    OCF_BUF struct buf english = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf japanese = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf cib = BUF_INIT(CIB_OUTPUT_MAX);

    EACH (p, s->services) {
        blueprint_sheet(&p->design->b, p->design->name, LANGUAGE_EN, &english);
        blueprint_sheet(&p->design->b, p->design->name, LANGUAGE_JA, &japanese);
    }
    PASS_PROBLEM(view_write_file(s->t, directory, "sheet.md", buf_str(&english)));
    PASS_PROBLEM(view_write_file(s->t, directory, "sheet.ja.md", buf_str(&japanese)));
    /* A running cluster may have secrets of other resources. */
    if (s->facts.is_live) {
        return nullptr;
    }
    (void)xml_write(xml_parent(s->result.root), &cib);
    return view_write_file(s->t, directory, "cib.xml", pool_format("%s\n", buf_str(&cib)));
}
