/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Translate messages for display. They travel between nodes and versions as English text, so the
 * formats that have made them are found again by matching.
 *
 * A message is a chain of clauses, such as "PREFIX: CAUSE (DETAIL); ADVICE". From the left, the
 * longest run of clauses that matches a format is translated.
 */
#include "cli/translation.h"

#include "base/text.h"

constexpr int ARGUMENTS_MAX = 9;
constexpr int CLAUSES_MAX = 16; /* in one format with its arguments */
constexpr int NESTING_MAX = 2;  /* of short formats in the arguments of short formats */
constexpr int NESTED_MAX = 64;  /* characters in such an argument; this bounds the search */
/* A shorter format, such as "%s of %s", also matches foreign sentences. */
constexpr int DISTINCT_LEN = 18;
#define QUOTE_OPEN "「"

struct span {
    const char *begin;
    const char *end;
};

struct match {
    const struct translation *entry;
    struct span arguments[ARGUMENTS_MAX];
    unsigned nesting;
};

static bool find_format(struct span text, unsigned nesting, struct match *ret);

/* Return the length of the separator of clauses at the beginning of a text, or 0. */
static size_t
separator_len(const char *text)
{
    if (text[0] == ')') {
        return 1;
    }
    return (text[0] == ' ' && text[1] == '(') ||
                   (text[0] != '\0' && strchr(":;,", text[0]) != nullptr && text[1] == ' ')
               ? 2
               : 0;
}

/* A comma does not end an argument, which may be a list. */
static bool
ends_argument(const char *text)
{
    return (separator_len(text) > 0 && text[0] != ',') || text_begins_with(text, ", request ");
}

static bool
is_plausible(const struct match *m, struct span argument)
{
    struct match inner = {};

    return strlen(m->entry->english) >= DISTINCT_LEN ||
           memchr(argument.begin, ' ', (size_t)(argument.end - argument.begin)) == nullptr ||
           (m->nesting < NESTING_MAX && argument.end - argument.begin <= NESTED_MAX &&
            find_format(argument, m->nesting + 1, &inner));
}

/* Match the rest of a format, whose next argument has the index `n`. */
static bool
matches(const char *format, struct span text, size_t n,
        struct match *m) /* NOLINT(misc-no-recursion) */
{
    const char *const literal = format;
    char opening = '\0';
    int depth = 0;

    for (; *format != '\0' && *format != '%'; format++, text.begin++) {
        if (text.begin == text.end || *text.begin != *format) {
            return false;
        }
        opening = *format;
    }
    if (*format == '\0' || n == ARGUMENTS_MAX) {
        return *format == '\0' && text.begin == text.end;
    }
    /* Any words may follow a colon, such as those of strerror(). */
    bool follows_colon = format - literal >= 2 && text_begins_with(format - 2, ": ");

    format += strlen("%s");
    /* An argument in quotes or parentheses may have separators. */
    bool is_enclosed = (opening == '"' && *format == '"') || (opening == '(' && *format == ')');

    for (const char *end = text.begin;; end++) {
        m->arguments[n] = (struct span){text.begin, end};
        if (depth == 0 && matches(format, (struct span){end, text.end}, n + 1, m) &&
            (is_enclosed || follows_colon || is_plausible(m, m->arguments[n]))) {
            return true;
        }
        if (end == text.end || (!is_enclosed && ends_argument(end))) {
            return false;
        }
        depth += opening == '(' ? (*end == '(') - (*end == ')') : 0;
        if (depth < 0) {
            return false;
        }
    }
}

/* Compare the ends of a format, which rules out nearly all formats without a search. */
static bool
may_match(const char *format, struct span text)
{
    const char *tail = nullptr;
    size_t len = 0;

    if (format[0] != '%' && format[0] != *text.begin) {
        return false;
    }
    tail = strrchr(format, '%');
    tail = tail == nullptr ? format : tail + strlen("%s");
    len = strlen(tail);
    return len <= (size_t)(text.end - text.begin) && memcmp(text.end - len, tail, len) == 0;
}

/* Find the longest format that matches the whole text. */
static bool
find_format(struct span text, unsigned nesting, struct match *ret) /* NOLINT(misc-no-recursion) */
{
    size_t best_len = 0;

    for (const struct translation *each = translations; each->english != nullptr; each++) {
        if (!may_match(each->english, text)) {
            continue;
        }
        struct match m = {.entry = each, .nesting = nesting};

        if (matches(each->english, text, 0, &m) && strlen(each->english) > best_len) {
            best_len = strlen(each->english);
            *ret = m;
        }
    }
    return best_len > 0;
}

/* Return the end of the first clause from `from` on. */
static const char *
clause_end(const char *from, const char *end)
{
    while (from < end && separator_len(from) == 0) {
        from++;
    }
    return from;
}

/* Match as many clauses as possible. Returns their end, or NULL if no format matches. */
static const char *
match_clauses(struct span text, struct match *ret)
{
    const char *found = nullptr;
    const char *end = text.begin;

    for (size_t i = 0; i < CLAUSES_MAX && end < text.end; i++) {
        end = clause_end(end + 1, text.end);
        if (find_format((struct span){text.begin, end}, 0, ret)) {
            found = end;
        }
    }
    return found;
}

static void add_clauses(struct span text, struct buf *ret);

/*
 * Append the Japanese format with its arguments. Those in quotes stay as they are. One in Japanese
 * quotes is the output of another program, and takes all of the text that is left.
 */
static const char *
add_match(const struct match *m, struct span rest, struct buf *ret) /* NOLINT(misc-no-recursion) */
{
    const char *format = m->entry->japanese;
    size_t next = 0;

    for (const char *mark = nullptr; (mark = strchr(format, '%')) != nullptr;) {
        bool has_index = mark[1] != 's';
        struct span argument = m->arguments[has_index ? (size_t)(mark[1] - '1') : next++];
        bool is_output = (size_t)(mark - format) >= strlen(QUOTE_OPEN) &&
                         text_begins_with(mark - strlen(QUOTE_OPEN), QUOTE_OPEN);

        buf_add(ret, format, (size_t)(mark - format));
        if (is_output) {
            argument.end = rest.begin = rest.end;
        }
        if (is_output || (mark > format && mark[-1] == '"')) {
            buf_add(ret, argument.begin, (size_t)(argument.end - argument.begin));
        } else {
            add_clauses(argument, ret);
        }
        format = mark + strlen(has_index ? "%1$s" : "%s");
    }
    buf_adds(ret, format);
    return rest.begin;
}

static void
add_clauses(struct span text, struct buf *ret) /* NOLINT(misc-no-recursion) */
{
    bool is_japanese = false;

    while (text.begin < text.end) {
        struct match m = {};
        size_t len = separator_len(text.begin);
        const char *end = len > 0 ? nullptr : match_clauses(text, &m);

        if (end != nullptr) {
            text.begin = add_match(&m, (struct span){end, text.end}, ret);
            is_japanese = true;
        } else if (len > 0 && is_japanese && strchr(";,", *text.begin) != nullptr) {
            buf_adds(ret, *text.begin == ';' ? "。" : "、");
            text.begin += len;
        } else {
            end = clause_end(text.begin, text.end);
            end = len > 0 && text.begin + len <= text.end ? text.begin + len : end;
            end += end == text.begin;
            buf_add(ret, text.begin, (size_t)(end - text.begin));
            text.begin = end;
        }
    }
}

void
translation_add(enum language language, const char *message, struct buf *ret)
{
    if (language == LANGUAGE_JA) {
        add_clauses((struct span){message, message + strlen(message)}, ret);
    } else {
        buf_adds(ret, message);
    }
}
