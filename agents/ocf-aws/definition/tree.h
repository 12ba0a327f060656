/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TREE_H
#define OCF_AWS_TREE_H

#include "cli/problem.h"
#include "definition/list.h"

/* A document of YAML, in the pool. Each scalar is a text. */

constexpr int TREE_BYTES_MAX = 256 * 1024;
constexpr int TREE_DEPTH_MAX = 8;

enum tree_form { TREE_NULL, TREE_SCALAR, TREE_SEQUENCE, TREE_MAPPING };

struct tree {
    enum tree_form form;
    const char *text; /* of a scalar, else "" */
    size_t line;      /* for a value of a mapping, that of its key */
    const char *key;  /* for a value of a mapping */
    bool is_compact;  /* it is written on one line */
    struct tree **items;
    size_t n;
};

/*!
 * \brief Parse the only document of a text. An alias is resolved, and a repeated key is refused.
 *
 * \return nullptr, or a problem that begins with its line and a colon
 */
const char *tree_parse(const struct terminal *t, const char *text, size_t len, struct tree **ret);

/*! \brief Append a node to a sequence, or with \p key to a mapping. \p parent may be nullptr. */
struct tree *tree_add(struct tree *parent, const char *key, enum tree_form form, const char *text)
    __attribute__((returns_nonnull));

/*! \brief Return the mapping that a mapping has at a key. It is added if necessary. */
struct tree *tree_mapping(struct tree *parent, const char *key) __attribute__((returns_nonnull));

const char *tree_write(const struct tree *root);

#endif
