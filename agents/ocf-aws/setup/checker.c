/* SPDX-License-Identifier: GPL-2.0-or-later */
/* check-parts DIRECTORY [RECOMMENDED-NAME]...: print each fault of the parts as FILE:LINE: TEXT. */
#include "setup/checker.h"

#include "base/text.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>

static const char *
read_file(struct checker *c, const char *path)
{
    const char *text = pool_read(path);

    if (text == nullptr) {
        checker_report_line(c, path, 1, strerror(errno));
    }
    return text;
}

static void
load_part(struct checker *c, const char *path)
{
    OCF_XML struct xml_document *document = nullptr;
    const char *text = read_file(c, path);

    if (text == nullptr) {
        return;
    }
    if (strstr(text, "<?xml") != nullptr) {
        checker_report_line(c, path, 1,
                            "the parts become one document; remove the XML declaration");
    } else if (xml_parse(text, strlen(text), &document, nullptr) < 0) {
        checker_report_line(
            c, path, xml_malformed_line(text),
            "this is not well-formed XML; check tags and quotes, and write & as &amp; and "
            "< as &lt;");
    } else {
        xml_set_attribute(xml_insert_copy(c->root, nullptr, xml_root(document, nullptr)), "path",
                          path);
    }
}

static void
check_step_file(struct checker *c, const char *path)
{
    const char *text = read_file(c, path);

    if (xml_select(c->root, "part/step[concat(@of, '/', @file)='%s']",
                   path + strlen(c->directory) + 1) == nullptr) {
        checker_report_line(c, path, 1, "no <step> names this file");
    }
    if (text != nullptr && !text_begins_with(text, "# SPDX-")) {
        checker_report_line(c, path, 1,
                            "the first line must be the licence, because the build drops it");
    }
}

static void
visit_files(struct checker *c, const char *pattern, void (*visit)(struct checker *, const char *))
{
    const char *path = pool_format("%s/%s", c->directory, pattern);
    glob_t found;

    if (glob(path, 0, nullptr, &found) != 0) {
        checker_report_line(c, path, 1, "there are no such files");
        return;
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        visit(c, found.gl_pathv[i]);
    }
    globfree(&found);
}

int
main(int argc, char **argv)
{
    static const char empty[] = "<parts/>";
    OCF_XML struct xml_document *document = nullptr;
    struct checker c = {.recommended = ""};

    if (argc < 2 || xml_parse(empty, strlen(empty), &document, nullptr) < 0) {
        (void)fputs("usage: check-parts DIRECTORY [RECOMMENDED-NAME]...\n", stderr);
        return 2;
    }
    c.directory = argv[1];
    c.root = xml_root(document, nullptr);
    c.documentation = read_file(&c, pool_format("%s/README.md", c.directory));
    for (int i = 2; i < argc; i++) {
        c.recommended = pool_add_word(c.recommended, argv[i]);
    }
    /* Each stage relies on the previous one. */
    visit_files(&c, "*.xml", load_part);
    if (!c.has_failed) {
        checker_check_elements(&c);
        visit_files(&c, "*/*.sh", check_step_file);
    }
    if (!c.has_failed) {
        checker_check_variables(&c);
    }
    pool_done();
    return c.has_failed ? 1 : 0;
}
