/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read XML of AWS and of Pacemaker's programs with libxml2. Documents that could use too much
 * memory are refused.
 */
#include "base/xml.h"

#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define PARSE_OPTIONS                                                                              \
    (XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NOCDATA)

/*
 * The types of xml.h are other names for types of libxml2. This saves an allocation, and files that
 * include xml.h do not need the headers of libxml2.
 */
static xmlDocPtr
doc_of(const struct xml_document *x)
{
    return (xmlDocPtr)(uintptr_t)x;
}

static const xmlNode *
instance_of(const struct xml_node *n)
{
    return (const xmlNode *)n;
}

static const struct xml_node *
next_element(const xmlNode *n)
{
    while (n != NULL && n->type != XML_ELEMENT_NODE) {
        n = n->next;
    }
    return (const struct xml_node *)n;
}

size_t
xml_nodes(const char *text, size_t len)
{
    size_t n = 0;

    for (size_t i = 0; i + 1 < len; i++) {
        n += text[i] == '<' && text[i + 1] != '/'; /* an element or a comment */
        n += text[i] == '>' && text[i + 1] != '<'; /* the text after a tag */
        n += text[i] == '=' ? 2 : 0;               /* an attribute and its text */
    }
    return n;
}

/* Discard messages of libxml2. The caller of xml_parse() reports the error. */
static void
say_nothing(void *unused, const char *format, ...)
{
    (void)unused;
    (void)format;
}

int
xml_parse(const char *text, size_t len, struct xml_document **ret, struct err *e)
{
    xmlDocPtr doc = NULL;

    if (len == 0 || len > INT_MAX) {
        return err_set(e, ERR_MALFORMED, "empty answer where XML is expected");
    }
    if (xml_nodes(text, len) > XML_NODES_MAX) {
        return err_set(e, ERR_TOO_BIG, "answer too large to be valid (over %d XML elements)",
                       XML_NODES_MAX);
    }
    /* PARSE_OPTIONS silence the parser, but not the character decoders that it uses. */
    xmlSetGenericErrorFunc(NULL, say_nothing);
    doc = xmlReadMemory(text, (int)len, NULL, NULL, PARSE_OPTIONS);
    if (doc == NULL || doc->intSubset != NULL) {
        xmlFreeDoc(doc);
        return err_set(e, ERR_MALFORMED, "answer is no valid XML");
    }
    *ret = (struct xml_document *)doc;
    return 0;
}

void
xml_free(struct xml_document *x)
{
    xmlFreeDoc(doc_of(x));
}

/*
 * The node after n in document order. The function is not recursive, because the sender of the
 * document chooses its depth.
 */
static xmlNodePtr
next_in_document(xmlNodePtr n)
{
    if (n->children != NULL && n->type == XML_ELEMENT_NODE) {
        return n->children;
    }
    while (n != NULL && n->next == NULL) {
        n = n->parent;
    }
    return n == NULL ? NULL : n->next;
}

void
xml_wipe(struct xml_document *x)
{
    xmlDocPtr doc = doc_of(x);
    xmlNodePtr n = doc == NULL ? NULL : doc->children;

    for (; n != NULL; n = next_in_document(n)) {
        if (n->type == XML_TEXT_NODE && n->content != NULL &&
            xmlDictOwns(doc->dict, n->content) != 1) {
            explicit_bzero(n->content, strlen((const char *)n->content));
        }
    }
}

const struct xml_node *
xml_root(const struct xml_document *x, const char *name)
{
    const struct xml_node *root = next_element(xmlDocGetRootElement(doc_of(x)));

    if (root == NULL || (name != NULL && strcmp(xml_name(root), name) != 0)) {
        return NULL;
    }
    return root;
}

const struct xml_node *
xml_first(const struct xml_node *n)
{
    return n == NULL ? NULL : next_element(instance_of(n)->children);
}

const struct xml_node *
xml_next(const struct xml_node *n)
{
    return n == NULL ? NULL : next_element(instance_of(n)->next);
}

const char *
xml_name(const struct xml_node *n)
{
    return (const char *)instance_of(n)->name;
}

const struct xml_node *
xml_find(const struct xml_node *n, const char *path)
{
    while (n != NULL && *path != '\0') {
        size_t len = strcspn(path, "/");

        n = xml_first(n);
        while (n != NULL && (strncmp(xml_name(n), path, len) != 0 || xml_name(n)[len] != '\0')) {
            n = xml_next(n);
        }
        path += len + (path[len] == '/' ? 1 : 0);
    }
    return n;
}

const char *
xml_text(const struct xml_node *n, const char *path)
{
    const struct xml_node *found = xml_find(n, path);
    const xmlNode *child = found == NULL ? NULL : instance_of(found)->children;

    if (found == NULL) {
        return NULL;
    }
    if (xml_first(found) != NULL) {
        return "";
    }
    while (child != NULL && child->type != XML_TEXT_NODE) {
        child = child->next;
    }
    return child == NULL || child->content == NULL ? "" : (const char *)child->content;
}

const char *
xml_attribute(const struct xml_node *n, const char *name)
{
    const xmlAttr *a = xmlHasNsProp(instance_of(n), (const xmlChar *)name, NULL);

    if (a == NULL) {
        return NULL;
    }
    return a->children == NULL ? "" : (const char *)a->children->content;
}

bool
xml_is(const struct xml_node *n, const char *path, const char *text)
{
    const char *found = xml_text(n, path);

    return found != NULL && strcmp(found, text) == 0;
}

static const struct xml_node **select_all(const struct xml_node *n, const char *format,
                                          va_list args) OCF_PRINTF(2, 0);

static const struct xml_node **
select_all(const struct xml_node *n, const char *format, va_list args)
{
    xmlNodePtr from = (xmlNodePtr)(uintptr_t)n;
    xmlXPathContextPtr context = must_have(xmlXPathNewContext(n == NULL ? NULL : from->doc));
    OCF_FREE char *path = NULL;
    xmlXPathObjectPtr found = NULL;
    const struct xml_node **ret = NULL;
    int n_found = 0;

    if (vasprintf(&path, format, args) < 0) {
        no_memory();
    }
    found = xmlXPathNodeEval(from, (const xmlChar *)path, context);
    if (context->lastError.code == XML_ERR_NO_MEMORY) {
        no_memory();
    }
    n_found = found == NULL ? 0 : xmlXPathNodeSetGetLength(found->nodesetval);
    ret = NEW(const struct xml_node *, (size_t)n_found + 1);
    for (int i = 0; i < n_found; i++) {
        ret[i] = (const struct xml_node *)found->nodesetval->nodeTab[i];
    }
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return ret;
}

const struct xml_node **
xml_select_all(const struct xml_node *n, const char *format, ...)
{
    const struct xml_node **ret = NULL;
    va_list args;

    va_start(args, format);
    ret = select_all(n, format, args);
    va_end(args);
    return ret;
}

const struct xml_node *
xml_select(const struct xml_node *n, const char *format, ...)
{
    OCF_FREE const struct xml_node **all = NULL;
    va_list args;

    va_start(args, format);
    all = select_all(n, format, args);
    va_end(args);
    return all[0];
}
