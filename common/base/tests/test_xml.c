/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "base/buffer.h"
#include "base/xml.h"

#include <libxml/tree.h>

static struct xml_document *
parse(const char *text)
{
    struct xml_document *x = nullptr;
    struct err e = {};

    if (xml_parse(text, strlen(text), &x, &e) < 0) {
        fail_msg("%s", e.text);
    }
    return x;
}

static void
xml_parse_bad_texts_refused_untouched(void **)
{
    static const struct {
        const char *name;
        const char *text;
    } cases[] = {
        {"empty", ""},
        {"space", "  \n"},
        {"no XML", "502 Bad Gateway"},
        {"truncated", "<Response><routeTableSet><item>"},
        {"truncated in a tag", "<Response><routeTab"},
        {"two roots", "<a/><b/>"},
        {"junk behind", "<a/>x"},
        {"HTML", "<html><hr><body>502</body></html>"},
        {"invalid UTF-8", "<a>\xff\xfe</a>"},
        {"invalid EUC-JP", "<?xml version='1.0' encoding='EUC-JP'?><a>\xff\xfe</a>"},
        {"unknown encoding", "<?xml version='1.0' encoding='x-none'?><a>\xff\xfe</a>"},
        {"undeclared entity", "<a>&lol;</a>"},
        {"document type", "<!DOCTYPE a><a/>"},
        {"document type on the net", "<!DOCTYPE a SYSTEM \"http://192.0.2.1/a.dtd\"><a/>"},
        {"file by an entity", "<!DOCTYPE a [<!ENTITY x SYSTEM \"file:///etc/passwd\">]><a>&x;</a>"},
        {"entity bomb", "<!DOCTYPE a [<!ENTITY a \"aaaaaaaaaaaaaaaa\">"
                        "<!ENTITY b \"&a;&a;&a;&a;&a;&a;&a;&a;&a;&a;\">"
                        "<!ENTITY c \"&b;&b;&b;&b;&b;&b;&b;&b;&b;&b;\">"
                        "<!ENTITY d \"&c;&c;&c;&c;&c;&c;&c;&c;&c;&c;\">"
                        "<!ENTITY e \"&d;&d;&d;&d;&d;&d;&d;&d;&d;&d;\">"
                        "<!ENTITY f \"&e;&e;&e;&e;&e;&e;&e;&e;&e;&e;\">"
                        "<!ENTITY g \"&f;&f;&f;&f;&f;&f;&f;&f;&f;&f;\">"
                        "<!ENTITY h \"&g;&g;&g;&g;&g;&g;&g;&g;&g;&g;\">]><a b=\"&h;\">&h;</a>"},
    };
    static const char untouched;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct xml_document *x = (struct xml_document *)(uintptr_t)&untouched;
        struct err e = {};

        struct fake_instance_stderr caught;
        char said[256];
        int rc = 0;

        print_message("  %s\n", cases[i].name);
        fake_instance_stderr_begin(&caught);
        rc = xml_parse(cases[i].text, strlen(cases[i].text), &x, &e);
        fake_instance_stderr_end(&caught, said, sizeof(said));
        assert_int_equal(rc, -ERR_MALFORMED);
        assert_string_equal(said, "");
        assert_ptr_equal(x, &untouched);
        assert_int_equal(e.code, -ERR_MALFORMED);
        assert_true(e.text[0] != '\0');
    }
}

/* Markup of four bytes makes a node of more than a hundred. */
static void
xml_parse_more_nodes_than_allowed_refused(void **)
{
    static const struct {
        const char *part;
        size_t n;
        int code;
    } cases[] = {
        {"<a/>", XML_NODES_MAX - 1, 0},
        {"<a/>", XML_NODES_MAX, -ERR_TOO_BIG},
        {"<a/>x", XML_NODES_MAX / 2 - 1, 0},
        {"<a/>x", XML_NODES_MAX / 2, -ERR_TOO_BIG},
        {"<a b=''/>", XML_NODES_MAX / 3 + 1, -ERR_TOO_BIG},
        {"<!---->", XML_NODES_MAX, -ERR_TOO_BIG},
        {"x", 2 * XML_NODES_MAX, 0},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf text = BUF_INIT(2 * 1024 * 1024);
        OCF_XML struct xml_document *x = nullptr;
        struct err e = {};

        assert_int_equal(buf_adds(&text, "<r>"), 0);
        for (size_t k = 0; k < cases[i].n; k++) {
            assert_int_equal(buf_adds(&text, cases[i].part), 0);
        }
        assert_int_equal(buf_adds(&text, "</r>"), 0);
        assert_int_equal(xml_parse(text.data, text.len, &x, &e), cases[i].code);
        assert_int_equal(strncmp(e.text, "answer too large", 16) == 0, cases[i].code < 0);
    }
}

static void
xml_parse_nesting_bomb_refused(void **)
{
    OCF_BUF struct buf bomb = BUF_INIT(2 * 1024 * 1024);
    struct xml_document *x = nullptr;

    for (int i = 0; i < 100000; i++) {
        assert_int_equal(buf_adds(&bomb, "<a>"), 0);
    }
    for (int i = 0; i < 100000; i++) {
        assert_int_equal(buf_adds(&bomb, "</a>"), 0);
    }
    assert_int_equal(xml_parse(bomb.data, bomb.len, &x, nullptr), -ERR_MALFORMED);
    assert_null(x);
}

static void
xml_root_by_name_without_namespace(void **)
{
    OCF_XML struct xml_document *x =
        parse("<?xml version=\"1.0\" encoding=\"UTF-8\"?><!-- c -->\n"
              "<e:R xmlns:e=\"http://ec2.amazonaws.com/doc/\"><e:a>1</e:a>"
              "</e:R>");

    assert_non_null(xml_root(x, "R"));
    assert_ptr_equal(xml_root(x, nullptr), xml_root(x, "R"));
    assert_null(xml_root(x, "r"));
    assert_null(xml_root(x, "Re"));
    assert_null(xml_root(nullptr, nullptr));
    assert_string_equal(xml_name(xml_root(x, nullptr)), "R");
    assert_string_equal(xml_text(xml_root(x, nullptr), "a"), "1");
}

static void
xml_find_paths_exact_names(void **)
{
    OCF_XML struct xml_document *x =
        parse("<r> text <ab>no</ab><a><x/><b>yes</b></a><a><b>second</b></a>"
              "<empty/></r>");
    const struct xml_node *r = xml_root(x, "r");

    assert_string_equal(xml_text(r, "a/b"), "yes");
    assert_string_equal(xml_text(r, "ab"), "no");
    assert_string_equal(xml_text(r, "a/x"), "");
    assert_string_equal(xml_text(r, "empty"), "");
    assert_string_equal(xml_text(xml_find(r, "ab"), ""), "no");
    assert_null(xml_text(r, "a/c"));
    assert_null(xml_text(r, "b"));
    assert_null(xml_text(r, "a/b/c"));
    assert_null(xml_text(nullptr, "a"));
    assert_null(xml_find(r, "A"));
    assert_null(xml_find(nullptr, "a"));
    assert_true(xml_is(r, "a/b", "yes"));
    assert_false(xml_is(r, "a/b", "ye"));
    assert_false(xml_is(r, "a/b", "yes "));
    assert_false(xml_is(r, "nothing", ""));
    assert_false(xml_is(nullptr, "a", ""));
}

static void
xml_next_all_siblings_elements_only(void **)
{
    static const char *const names[] = {"a", "b", "a"};
    OCF_XML struct xml_document *x = parse("<r>\n <a/><!-- c --><?pi x?>t<b/>\n<a/>\n</r>");
    const struct xml_node *n = xml_first(xml_root(x, "r"));
    size_t i = 0;

    for (; n != nullptr; n = xml_next(n)) {
        assert_true(i < ARRAY_LEN(names));
        assert_string_equal(xml_name(n), names[i++]);
    }
    assert_int_equal(i, ARRAY_LEN(names));
    assert_null(xml_first(nullptr));
    assert_null(xml_next(nullptr));
    assert_null(xml_first(xml_find(xml_root(x, "r"), "a")));
}

static void
xml_text_escapes_and_cdata_read_as_text(void **)
{
    OCF_XML struct xml_document *x =
        parse("<r><a>x &lt;&amp;&gt; y</a><b><![CDATA[<raw>]]></b><c>&#x6771;</c></r>");
    const struct xml_node *r = xml_root(x, "r");

    assert_string_equal(xml_text(r, "a"), "x <&> y");
    assert_string_equal(xml_text(r, "b"), "<raw>");
    assert_string_equal(xml_text(r, "c"), "\xe6\x9d\xb1");
}

/* What is copied of such an element would say something else than what was read of it. */
static void
xml_text_between_elements_is_none(void **)
{
    OCF_XML struct xml_document *x = parse("<r><a>A<b/></a><c><b/>A</c><d>A<!-- c --></d></r>");
    const struct xml_node *r = xml_root(x, "r");

    assert_string_equal(xml_text(r, "a"), "");
    assert_string_equal(xml_text(r, "c"), "");
    assert_string_equal(xml_text(r, "d"), "A");
}

/* libxml2 shares texts of up to three characters among documents: no secret is as short. */
static void
xml_attribute_values(void **)
{
    static const char text[] = "<a xmlns:x='urn:x' x:by='no' by='a &lt;human&gt;' none=''/>";
    OCF_XML struct xml_document *x = nullptr;

    assert_int_equal(xml_parse(text, strlen(text), &x, nullptr), 0);
    assert_string_equal(xml_attribute(xml_root(x, "a"), "by"), "a <human>");
    assert_string_equal(xml_attribute(xml_root(x, "a"), "none"), "");
    assert_null(xml_attribute(xml_root(x, "a"), "By"));
}

static void
xml_wipe_every_text_is_gone(void **)
{
    OCF_XML struct xml_document *x =
        parse("<r>first<a><b>a-long-secret-of-many-characters</b><c>four</c>"
              "</a><d><![CDATA[fifth]]></d><e/>last</r>");
    const struct xml_node *r = xml_root(x, "r");
    xmlChar *all = nullptr;

    xml_wipe(x);
    all = xmlNodeGetContent(xmlDocGetRootElement((xmlDocPtr)(uintptr_t)x));
    assert_string_equal((const char *)all, "");
    xmlFree(all);
    assert_string_equal(xml_text(r, "a/b"), "");
    assert_string_equal(xml_text(r, "a/c"), "");
    assert_string_equal(xml_text(r, "d"), "");
    assert_string_equal(xml_name(xml_find(r, "a/c")), "c"); /* the names stay */
    xml_wipe(nullptr);
}

static void
xml_select_finds_elements_in_document_order(void **)
{
    OCF_XML struct xml_document *x = parse("<r><a id='1'><b id='2'/></a><b id='3'/></r>");
    const struct xml_node *r = xml_root(x, "r");
    OCF_FREE const struct xml_node **all = xml_select_all(r, ".//%s", "b");

    assert_ptr_equal(all[0], xml_find(r, "a/b"));
    assert_ptr_equal(all[1], xml_find(r, "b"));
    assert_null(all[2]);
    assert_ptr_equal(xml_select(r, "*[@id='%d']", 3), all[1]);
    assert_null(xml_select(r, "*[@id='%d']", 2));
    assert_null(xml_select(r, "*[@id='%s']", "it's"));
    assert_null(xml_select(nullptr, "*"));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(xml_parse_bad_texts_refused_untouched),
        cmocka_unit_test(xml_parse_more_nodes_than_allowed_refused),
        cmocka_unit_test(xml_parse_nesting_bomb_refused),
        cmocka_unit_test(xml_root_by_name_without_namespace),
        cmocka_unit_test(xml_find_paths_exact_names),
        cmocka_unit_test(xml_next_all_siblings_elements_only),
        cmocka_unit_test(xml_text_escapes_and_cdata_read_as_text),
        cmocka_unit_test(xml_text_between_elements_is_none),
        cmocka_unit_test(xml_attribute_values),
        cmocka_unit_test(xml_select_finds_elements_in_document_order),
        cmocka_unit_test(xml_wipe_every_text_is_gone),
    };

    return cmocka_run_group_tests_name("xml", tests, nullptr, nullptr);
}
