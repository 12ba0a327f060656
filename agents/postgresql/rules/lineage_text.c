/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "rules/lineage_text.h"

#include "base/memory.h"
#include "base/parse.h"
#include "base/sha256.h"
#include "base/text.h"

#include <inttypes.h>

constexpr size_t DIGEST_DIGITS = 16;

static bool
parse_grant(char *line, struct wal_memory **memory, struct grant *ret)
{
    const char *base = strsep(&line, " ");

    ret->node = strsep(&line, " ");
    return line != nullptr && position_parse(base, memory, &ret->base) &&
           parse_number(line, &ret->epoch);
}

bool
lineage_parse(const char *text, struct wal_memory **memory, struct database *ret)
{
    char *lines = text_trim(wal_memory_keep(memory, strdup(text)));
    size_t n = 0;

    for (const char *c = lines; *c != '\0'; c++) {
        n += *c == '\n';
    }
    struct grant *grants = wal_memory_keep(memory, NEW(struct grant, n + 1));
    bool is_valid = parse_number(strsep(&lines, "\n"), &ret->system);

    for (size_t i = 0; i < n && is_valid; i++) {
        is_valid = parse_grant(strsep(&lines, "\n"), memory, &grants[i]);
    }
    ret->grants = grants;
    ret->n_grants = is_valid ? n : 0;
    return is_valid;
}

void
lineage_format_grant(struct buf *b, const struct grant *g)
{
    position_format(b, g->base);
    buf_addf(b, " %s %" PRIu64 "\n", g->node, g->epoch);
}

void
lineage_format(struct buf *b, const struct database *d)
{
    buf_addf(b, "%" PRIu64 "\n", d->system);
    for (size_t i = 0; i < d->n_grants; i++) {
        lineage_format_grant(b, &d->grants[i]);
    }
}

uint64_t
lineage_digest(const char *text)
{
    char hex[SHA256_HEX_SIZE];

    return sha256_hex(text, strlen(text), hex) < 0 ? 0 : lineage_parse_digest(hex, DIGEST_DIGITS);
}

uint64_t
lineage_parse_digest(const char *text, size_t len)
{
    static const char digits[] = "0123456789abcdef";
    uint64_t digest = 0;

    if (len != DIGEST_DIGITS || strspn(text, digits) < len) {
        return 0;
    }
    for (size_t i = 0; i < len; i++) {
        digest = digest << 4 | (uint64_t)(strchr(digits, text[i]) - digits);
    }
    return digest;
}
