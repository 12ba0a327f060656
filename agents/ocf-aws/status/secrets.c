/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find passwords, keys and tokens in text. */
#include "status/secrets.h"

#include "base/array.h"
#include "base/message.h"
#include "base/text.h"

#include <ctype.h>

constexpr int KNOWN_MIN = 4; /* a shorter value is part of too many other texts */
constexpr int CUT_MIN = 6; /* a secret that an exit reason has cut is known by so many characters */
#define BLANKS  " \t"
#define DIGITS  "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* The words that announce a secret. */
static const struct label {
    const char *word;
    bool ends_words;    /* it also counts at the end of a word, as in PGPASSWORD */
    bool needs_no_sign; /* the secret may follow after a blank, without "=" or ":" */
} labels[] = {
    {"password", true, true},       {"passwd", true, true},      {"passphrase", true, true},
    {"pwd", true, false},           {"secret", true, false},     {"token", true, false},
    {"apikey", true, false},        {"pass", false, false},      {"key", false, false},
    {"auth", false, false},         {"bearer", false, true},     {"identified by", false, true},
    {"psk", false, false},          {"community", false, false}, {"external_id", false, false},
    {"authorization", false, false}};

/* Return the label that ends at `end`, or nullptr. */
static const struct label *
label_before(const char *text, const char *end)
{
    for (const struct label *l = labels; l < labels + ARRAY_LEN(labels); l++) {
        size_t len = strlen(l->word);

        if ((size_t)(end - text) >= len && strncasecmp(end - len, l->word, len) == 0 &&
            (l->ends_words || end - len == text || !isalpha((unsigned char)*(end - len - 1)))) {
            return l;
        }
    }
    return nullptr;
}

bool
secrets_is_name(const char *name)
{
    return label_before(name, name + strlen(name)) != nullptr;
}

bool
secrets_may_be_in(const char *name, const char *value)
{
    static const char *const words[] = {"pass", "pwd",       "secret",      "token",   "key",
                                        "auth", "community", "external_id", "conninfo"};
    /* The command line of a program may have a password after any option. */
    static const char *const free_text[] = {"opt", "arg", "param", "cmd", "command"};
    static const char *const commands[] = {"start", "stop", "check",
                                           "ready"}; /* of generic-service */
    const char *host = strstr(value, "://");

    for (size_t i = 0; i < ARRAY_LEN(words); i++) {
        if (strcasestr(name, words[i]) != nullptr || strcasestr(value, words[i]) != nullptr) {
            return true;
        }
    }
    for (size_t i = 0; i < ARRAY_LEN(free_text); i++) {
        if (strcasestr(name, free_text[i]) != nullptr && strpbrk(value, " /") != nullptr) {
            return true;
        }
    }
    for (size_t i = 0; i < ARRAY_LEN(commands); i++) {
        if (strcmp(name, commands[i]) == 0 && strchr(value, ' ') != nullptr) {
            return true;
        }
    }
    return host != nullptr && strpbrk(host, "@?") != nullptr;
}

/* Whether the word that ends at `end` is an option of a command. */
static bool
is_option(const char *line, const char *end)
{
    while (end > line && end[-1] != ' ') {
        end--;
    }
    return *end == '-';
}

/* Return the length of the rest of a line, without the id of a finding at its end. */
static size_t
rest_len(const char *text)
{
    const char *last = strrchr(text, ' ');

    return last != nullptr && last[1] == '[' &&
                   strcmp(last + 2 + strspn(last + 2, LETTERS "-"), "]") == 0
               ? (size_t)(last - text)
               : strlen(text);
}

/* If a label ends at `at`, return the length of its secret, and where that begins. */
static size_t
labelled_secret(const char *line, const char *at, const char **ret_begin)
{
    const struct label *l = isalnum((unsigned char)*at) ? nullptr : label_before(line, at);
    const char *sign = at + strspn(at, "\"'" BLANKS);
    bool has_sign = *sign == '=' || *sign == ':';
    const char *value = has_sign ? sign + 1 : at;

    if (l == nullptr || (!has_sign && (*at != ' ' || !(l->needs_no_sign || is_option(line, at))))) {
        return 0;
    }
    value += strspn(value, BLANKS);
    /* These are a setting of Corosync and an error of PostgreSQL. */
    if ((strcmp(l->word, "token") == 0 && *sign == ':' && value[strspn(value, DIGITS)] == '\0') ||
        text_begins_with(value, "authentication failed")) {
        return 0;
    }
    if (*value == '"' || *value == '\'') {
        *ret_begin = value + 1;
        return (size_t)(strchrnul(value + 1, *value) - (value + 1));
    }
    *ret_begin = value;
    return *sign == '=' || is_option(line, at) ? strcspn(value, BLANKS) : rest_len(value);
}

/* If "://" is at `at`, return the length of the password or else the query of that URL. */
static size_t
url_secret(const char *at, const char **ret_begin)
{
    const char *host = at + strlen("://");
    size_t len = text_begins_with(at, "://") ? strcspn(host, BLANKS "\"") : 0;
    const char *end = len == 0 ? nullptr : memrchr(host, '@', len);
    const char *mark = len == 0 ? nullptr
                                : memchr(host, end == nullptr ? '?' : ':',
                                         end == nullptr ? len : (size_t)(end - host));

    if (end == nullptr && mark == nullptr) {
        return 0;
    }
    *ret_begin = mark == nullptr ? host : mark + 1;
    return (size_t)((end == nullptr ? host + len : end) - *ret_begin);
}

/*
 * Return where a line begins to quote a script of the user, or nullptr. No rule knows the secrets
 * in such output. It follows the first `sign` after `words`.
 */
static const char *
script_output(const char *line)
{
    static const struct {
        const char *words;
        const char *sign;
    } quotes[] = {{"", MESSAGE_OUTPUT_MARK},
                  /* Version 0.4.0 has stored these forms in the history, the CIB and the log. */
                  {" exited with ", ": "},
                  {" command got signal ", ": "},
                  {" command does not exit in time", ": "},
                  {"check_port: ", ": "},
                  {"check_url: ", ": "},
                  {"cannot open a socket: ", ": "},
                  {"cannot run the check command: ", ": "},
                  {" and the output", " "}};
    const char *first = nullptr;

    for (size_t i = 0; i < ARRAY_LEN(quotes); i++) {
        const char *words = strstr(line, quotes[i].words);
        const char *sign =
            words == nullptr ? nullptr : strstr(words + strlen(quotes[i].words), quotes[i].sign);

        if (sign != nullptr && (first == nullptr || sign < first)) {
            first = sign + strlen(quotes[i].sign);
        }
    }
    return first;
}

/* Find the next secret from `from` on by its form. Returns its length, or 0 if there is none. */
static size_t
next_secret(const char *line, const char *from, const char **ret_begin)
{
    for (; *from != '\0'; from++) {
        size_t len = url_secret(from, ret_begin);

        len = len > 0 ? len : labelled_secret(line, from, ret_begin);
        if (len > 0) {
            return len;
        }
    }
    return 0;
}

static void
remember(struct secrets *s, const char *value, size_t len)
{
    char *copy = must_have(strndup(value, len));
    char line[TEXT_FORMAT_MAX];

    if (len < KNOWN_MIN || strcasecmp(copy, "true") == 0 || strcasecmp(copy, "false") == 0) {
        free(copy);
        return;
    }
    /* The agents write other characters than ASCII in this form. */
    text_one_line(copy, line, sizeof(line));
    ARRAY_PUSH(&s->values, &s->n, &copy);
    if (strcmp(line, copy) != 0) {
        copy = must_have(strdup(line));
        ARRAY_PUSH(&s->values, &s->n, &copy);
    }
}

void
secrets_collect(const struct cib *c, struct secrets *ret)
{
    OCF_FREE const struct xml_node **all = xml_select_all(c->root, ".//nvpair | .//recipient");

    for (size_t i = 0; all[i] != nullptr; i++) {
        const char *name = cib_attribute(all[i], "name");
        const char *value = cib_attribute(all[i], "value");
        const char *found = value;
        const char *option = strstr(value, " -p"); /* as in mysql -pSECRET */

        /* The address of a web hook is its password. A path only says where a secret is. */
        if (name[0] == '\0' ? strstr(value, "://") != nullptr
                            : secrets_is_name(name) &&
                                  (value[0] != '/' || strcasestr(name, "key") == nullptr)) {
            remember(ret, value, strlen(value));
        }
        if (option != nullptr) {
            remember(ret, option + strlen(" -p"), strcspn(option + strlen(" -p"), BLANKS));
        }
        for (size_t len = 0; (len = next_secret(value, found + len, &found)) > 0;) {
            remember(ret, found, len);
        }
    }
}

void
secrets_done(struct secrets *s)
{
    for (size_t i = 0; i < s->n; i++) {
        explicit_bzero(s->values[i], strlen(s->values[i]));
        free(s->values[i]);
    }
    free(s->values);
    *s = (struct secrets){};
}

/* Return the length of the longest known secret at `at`, or 0. */
static size_t
known_len(const struct secrets *s, const char *line, const char *at)
{
    size_t longest = 0;

    for (size_t i = 0; i < s->n; i++) {
        const char *value = s->values[i];
        size_t len = 0;

        while (value[len] != '\0' && value[len] == at[len]) {
            len++;
        }
        if (len <= longest) {
            continue;
        }
        bool is_cut = len >= CUT_MIN && (at[len] == '\0' || text_begins_with(at + len, "..."));
        /* A password such as "postgres" is no secret in "postgresql". */
        bool is_in_word =
            value[strspn(value, LETTERS)] == '\0' &&
            (isalpha((unsigned char)at[len]) || (at > line && isalpha((unsigned char)at[-1])));

        longest = (value[len] == '\0' || is_cut) && !is_in_word ? len : longest;
    }
    return longest;
}

void
secrets_mask(const struct secrets *s, const char *line, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(strlen(line) + sizeof(SECRET_MASK));
    const char *output = s->spares_output ? nullptr : script_output(line);
    const char *rest = nullptr;
    const char *found = nullptr;

    /* Known values go first, because they may have blanks and quotes. */
    for (const char *at = line; *at != '\0';) {
        size_t len = output != nullptr && at >= output ? strlen(at) : known_len(s, line, at);

        buf_add(&text, len > 0 ? SECRET_MASK : at, len > 0 ? strlen(SECRET_MASK) : 1);
        at += len > 0 ? len : 1;
    }
    rest = buf_str(&text);
    for (size_t len = 0; (len = next_secret(buf_str(&text), rest, &found)) > 0;
         rest = found + len) {
        buf_add(ret, rest, (size_t)(found - rest));
        buf_adds(ret, SECRET_MASK);
    }
    buf_adds(ret, rest);
}
