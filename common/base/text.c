/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make any text safe for logs, for Pacemaker's XML and for terminals, and recognise non-ASCII white
 * space.
 */
#include "base/text.h"

#include <stdio.h>

bool
text_begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool
text_is_printable(const char *text)
{
    for (; *text >= ' ' && *text <= '~'; text++) {
    }
    return *text == '\0';
}

bool
text_is_word(const char *text)
{
    return text_is_printable(text) && strchr(text, ' ') == nullptr;
}

/*
 * Return the length in bytes of the white space character at the beginning of a text, or 0 if there
 * is none. Japanese input methods write U+3000, and text copied from a web page often has U+00A0.
 */
static size_t
blank_len(const char *text)
{
    /* All White_Space characters of Unicode, the zero-width space and the byte order mark. */
    static const char *const blanks[] = {
        " ",      "\t",     "\n",     "\r",     "\v",     "\f",     "\xc2\x85", "\u00a0", "\u1680",
        "\u2000", "\u2001", "\u2002", "\u2003", "\u2004", "\u2005", "\u2006",   "\u2007", "\u2008",
        "\u2009", "\u200a", "\u2028", "\u2029", "\u202f", "\u205f", "\u3000",   "\u200b", "\ufeff"};

    for (size_t i = 0; i < ARRAY_LEN(blanks); i++) {
        if (text_begins_with(text, blanks[i])) {
            return strlen(blanks[i]);
        }
    }
    return 0;
}

const char *
text_after_userinfo(const char *url)
{
    const char *at = strrchr(url, '@');

    return at == nullptr ? nullptr : at + 1;
}

/* XML does not allow UTF-16 surrogates, U+FFFE, U+FFFF, or code points beyond Unicode. */
static bool
is_in_xml(unsigned c)
{
    return c < 0xd800 || (c >= 0xe000 && c <= 0xfffd) || (c >= 0x10000 && c <= 0x10ffff);
}

/*
 * Decode the UTF-8 character at s. Returns its length in bytes, or 0 if the bytes are invalid UTF-8
 * or the character is forbidden in XML.
 *
 * Source: RFC 3629, section 3; XML 1.0, "Characters".
 */
static size_t
decode(const unsigned char *s, unsigned *ret)
{
    /*
     * Each row describes the UTF-8 sequences of one length: the range of their first byte, and the
     * lowest code point that needs this length.
     */
    static const struct {
        unsigned first, last, lowest;
    } forms[] = {{0x00, 0x7f, 0}, {0xc0, 0xdf, 0x80}, {0xe0, 0xef, 0x800}, {0xf0, 0xf7, 0x10000}};
    size_t more = 0; /* number of bytes after the first one */
    unsigned c = 0;

    while (more < ARRAY_LEN(forms) - 1 && s[0] > forms[more].last) {
        more++;
    }
    if (s[0] < forms[more].first || s[0] > forms[more].last) {
        return 0;
    }
    c = s[0] - forms[more].first;
    for (size_t i = 1; i <= more; i++) {
        if ((s[i] & 0xc0) != 0x80) {
            return 0;
        }
        c = c << 6 | (s[i] & 0x3f);
    }
    *ret = c;
    return c >= forms[more].lowest && is_in_xml(c) ? more + 1 : 0;
}

/* Return the length of "://USER:PASSWORD@" at the beginning of a text, or 0. */
static size_t
login_len(const char *text)
{
    const char *user = nullptr;
    const char *end = nullptr;

    if (!text_begins_with(text, "://")) {
        return 0;
    }
    user = text + strlen("://");
    end = memrchr(user, '@', strcspn(user, " \t\r\n"));
    return end != nullptr && memchr(user, ':', (size_t)(end - user)) != nullptr
               ? (size_t)(end + 1 - text)
               : 0;
}

void
text_one_line(const char *text, char *out, size_t size)
{
    size_t used = 0;

    while (*text != '\0') {
        unsigned c = 0;
        size_t len = decode((const unsigned char *)text, &c);
        char shown[16] = {*text};

        if (login_len(text) > 0) {
            len = login_len(text);
            (void)snprintf(shown, sizeof(shown), "://...@");
        } else if (len == 0) {
            shown[0] = '?';
        } else if (c < ' ' || (c >= 0x7f && c < 0xa0)) {
            /* C1 characters are replaced too, because a terminal may interpret them as commands. */
            shown[0] = ' ';
        } else if (len > 1) {
            (void)snprintf(shown, sizeof(shown), "<U+%04X>", c);
        }
        if (used + strlen(shown) >= size) {
            break;
        }
        memcpy(out + used, shown, strlen(shown));
        used += strlen(shown);
        text += len == 0 ? 1 : len;
    }
    out[used] = '\0';
}

void
text_shorten(const char *text, char *out, size_t size)
{
    const char *mark = strlen(text) < size ? "" : "...";
    size_t used = 0;

    while (*text != '\0') {
        unsigned c = 0;
        size_t len = decode((const unsigned char *)text, &c);
        bool is_control =
            (c < ' ' && c != '\n') || (c >= 0x7f && c < 0xa0) || c == 0x2028 || c == 0x2029;
        size_t shown = len == 0 || is_control ? 1 : len;

        if (used + shown + strlen(mark) >= size) {
            break;
        }
        memcpy(out + used, text, shown);
        if (len == 0 || is_control) {
            out[used] = len == 0 ? '?' : ' ';
        }
        used += shown;
        text += len == 0 ? 1 : len;
    }
    memcpy(out + used, mark, strlen(mark) + 1);
}

void
text_format_line(char *out, size_t size, const char *format, va_list args)
{
    char text[TEXT_FORMAT_MAX];

    (void)vsnprintf(text, sizeof(text), format, args);
    text_one_line(text, out, size);
}

char *
text_trim(char *text)
{
    char *begin = nullptr;
    char *end = text;

    while (*text != '\0') {
        size_t space_len = blank_len(text);

        if (space_len == 0) {
            begin = begin == nullptr ? text : begin;
            end = ++text;
        }
        text += space_len;
    }
    *end = '\0';
    return begin == nullptr ? end : begin;
}
