/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "check/start_paths.h"

#include "base/array.h"
#include "base/buffer.h"
#include "base/memory.h"
#include "base/text.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>

constexpr int SCRIPT_MAX = 65536;
constexpr int SCRIPTS_MAX = 8;

#define NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define PATH_CHARS NAME_CHARS "./+@-"
#define OPERATORS  ";&|()`\n"
#define BLANKS     " \t\r"

struct variable {
    char *name;
    char *value;
};

struct scan {
    struct start_paths *list;
    const char *script; /* $0, or nullptr for a command line */
    struct variable *variables;
    size_t n_variables;
    char *directory; /* of the last `cd`, or nullptr */
    bool is_command; /* the next word is one */
    bool is_first;   /* of the whole command line */
    enum { ARGUMENTS, CD, CREATES, SOURCES } command;
};

static bool
is_among(const char *word, const char *const *words)
{
    while (*words != nullptr && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != nullptr;
}

#define IS_AMONG(word, ...) is_among((word), (const char *const[]){__VA_ARGS__, nullptr})

/* The content of these directories comes and goes, or is on NFS that may hang. */
static bool
is_volatile(const char *path)
{
    static const char *const places[] = {"/dev",      "/proc",    "/run",     "/sys",    "/tmp",
                                         "/var/lock", "/var/run", "/var/tmp", "/usr/sap"};

    for (size_t i = 0; i < ARRAY_LEN(places); i++) {
        if (text_begins_with(path, places[i]) && strchr("/", path[strlen(places[i])]) != nullptr) {
            return true;
        }
    }
    return false;
}

/* A start by hand may have left such a file, with another owner. */
static bool
is_left_over(const char *path, enum path_use use)
{
    return use >= PATH_TARGET &&
           (strstr(path, "/run/") != nullptr || strstr(path, "/tmp/") != nullptr);
}

void
start_paths_add(struct start_paths *list, const char *path, enum path_use use, bool is_required)
{
    struct start_path new = {.use = use, .is_required = is_required};

    if (path[0] == '\0' || path[0] == '-' || path[strspn(path, PATH_CHARS)] != '\0' ||
        (is_volatile(path) && !is_left_over(path, use)) ||
        (path[0] != '/' && (use != PATH_RUN || strchr(path, '/') != nullptr))) {
        return;
    }
    for (struct start_path *p = list->items; p < list->items + list->n; p++) {
        if (strcmp(p->path, path) == 0) {
            p->use = MAX(p->use, use);
            p->is_required = p->is_required || is_required;
            return;
        }
    }
    if (list->n < START_PATHS_MAX) {
        new.path = must_have(strdup(path));
        ARRAY_PUSH(&list->items, &list->n, &new);
    }
}

void
start_paths_done(struct start_paths *list)
{
    for (size_t i = 0; i < list->n; i++) {
        free(list->items[i].path);
    }
    free(list->items);
    *list = (struct start_paths){};
}

/* --- words --- */

static const char *
value_of(const struct scan *s, const char *name, size_t len)
{
    for (size_t i = s->n_variables; i-- > 0;) {
        if (strlen(s->variables[i].name) == len && strncmp(s->variables[i].name, name, len) == 0) {
            return s->variables[i].value;
        }
    }
    return "$"; /* no path has this character */
}

/* Append the value of what begins with '$'. Returns its length in the text. */
static size_t
expand(const struct scan *s, const char *text, struct buf *ret)
{
    static const char *const own_directory[] = {"$(dirname \"$0\")", "$(dirname $0)", "${0%/*}"};
    size_t has_brace = text[1] == '{' ? 1 : 0;
    size_t len = strspn(text + 1 + has_brace, NAME_CHARS);

    for (size_t i = 0; s->script != nullptr && i < ARRAY_LEN(own_directory); i++) {
        if (text_begins_with(text, own_directory[i])) {
            buf_add(ret, s->script, (size_t)(strrchr(s->script, '/') - s->script));
            return strlen(own_directory[i]);
        }
    }
    if (has_brace != 0 && text[2 + len] != '}') {
        buf_adds(ret, "$");
        return 1;
    }
    buf_adds(ret, value_of(s, text + 1 + has_brace, len));
    return 1 + len + 2 * has_brace;
}

/* Quotes are dropped, so that the command of `su -c '...'` is seen too. Returns the word's end. */
static const char *
read_word(const struct scan *s, const char *text, struct buf *ret)
{
    while (strchr(BLANKS OPERATORS "<>", *text) == nullptr) {
        if (*text == '$') {
            text += expand(s, text, ret);
        } else {
            buf_add(ret, text, strchr("\"'", *text) == nullptr ? 1 : 0);
            text++;
        }
    }
    return text;
}

static void
add(struct scan *s, const char *word, enum path_use use, bool is_required)
{
    OCF_BUF struct buf path = BUF_INIT(SCRIPT_MAX);
    bool is_relative = word[0] != '/' && strchr(word, '/') != nullptr;

    if (is_relative && s->directory != nullptr) {
        BUF_CAT(&path, s->directory, "/");
    }
    buf_adds(&path, is_relative && path.len > 0 && text_begins_with(word, "./") ? word + 2 : word);
    start_paths_add(s->list, buf_str(&path), use, is_required);
}

static void
take_target(struct scan *s, char *word)
{
    char *slash = strrchr(word, '/');

    add(s, word, PATH_TARGET, false);
    if (slash != nullptr && slash != word) {
        *slash = '\0';
        add(s, word, PATH_WRITTEN, false);
    }
}

static void
take_command(struct scan *s, const char *word, bool is_plain)
{
    size_t name_len = strspn(word, NAME_CHARS);

    if (name_len > 0 && word[name_len] == '=') {
        const struct variable v = {must_have(strndup(word, name_len)),
                                   must_have(strdup(word + name_len + 1))};

        ARRAY_PUSH(&s->variables, &s->n_variables, &v);
        return;
    }
    if (IS_AMONG(word, "if", "then", "else", "elif", "do", "while", "until", "!", "{", "exec",
                 "export", "readonly", "nohup", "setsid", "env")) {
        return;
    }
    s->is_command = false;
    s->command = strcmp(word, "cd") == 0         ? CD
                 : IS_AMONG(word, ".", "source") ? SOURCES
                 : IS_AMONG(word, "mkdir", "install", "cp", "mv", "ln", "touch", "tee", "rm")
                     ? CREATES
                     : ARGUMENTS;
    if (!IS_AMONG(word, ".", "source", "cd", "echo", "exit", "return", "set", "kill", "test",
                  "true", "false", "case", "esac", "for", "done", "fi", "local", "trap", "wait")) {
        add(s, word, PATH_RUN, s->is_first && is_plain && word[0] == '/');
    }
}

static void
take_argument(struct scan *s, const char *word)
{
    const char *value = strchr(word, '=');

    if (s->command == CD) {
        free(s->directory);
        s->directory = word[0] == '/' ? must_have(strdup(word)) : nullptr;
    }
    add(s, value == nullptr ? word : value + 1,
        s->command == CREATES     ? PATH_MADE
        : s->command == ARGUMENTS ? PATH_NAMED
                                  : PATH_READ,
        false);
}

static void
scan_text(struct start_paths *list, const char *script, const char *text)
{
    struct scan s = {
        .list = list, .script = script, .is_command = true, .is_first = script == nullptr};
    bool is_target = false;

    while (*(text += strspn(text, BLANKS)) != '\0') {
        OCF_BUF struct buf word = BUF_INIT(SCRIPT_MAX);
        const char *end = text + 1;

        if (*text == '#') {
            end = strchrnul(text, '\n');
        } else if (text_begins_with(text, "\\\n")) {
            end++;
        } else if (strchr("<>", *text) != nullptr) {
            is_target = *text == '>';
            end += text[1] == '&' ? 1 + strspn(text + 2, "0123456789-") : 0;
            is_target = is_target && text[1] != '&';
        } else if (strchr(OPERATORS, *text) != nullptr) {
            s.is_command = true;
            s.is_first = false;
        } else if ((end = read_word(&s, text, &word)) != text && word.len > 0) {
            if (is_target) {
                take_target(&s, word.data);
            } else if (s.is_command) {
                take_command(&s, word.data, strncmp(text, word.data, word.len) == 0);
            } else {
                take_argument(&s, word.data);
            }
            is_target = false;
        }
        text = end;
    }
    for (size_t i = 0; i < s.n_variables; i++) {
        free(s.variables[i].name);
        free(s.variables[i].value);
    }
    free(s.variables);
    free(s.directory);
}

/* --- scripts --- */

/* The scripts of the system's packages have many branches that a start never takes. */
static bool
read_script(const char *path, struct buf *ret)
{
    bool is_of_system = text_begins_with(path, "/bin/") || text_begins_with(path, "/sbin/") ||
                        text_begins_with(path, "/usr/bin/") || text_begins_with(path, "/usr/sbin/");
    struct stat status;
    OCF_CLOSE int fd = path[0] != '/' || is_of_system || stat(path, &status) < 0 ||
                               !S_ISREG(status.st_mode) || status.st_size > SCRIPT_MAX
                           ? -1
                           : open(path, O_RDONLY | O_CLOEXEC);
    const char *text = fd < 0 || buf_read(ret, fd) < 0 ? "" : buf_str(ret);

    return text_begins_with(text, "#!") ? memmem(text, strcspn(text, "\n"), "sh", 2) != nullptr
                                        : text[0] != '\0' && strstr(path, ".sh") != nullptr;
}

void
start_paths_of_command(struct start_paths *list, const char *line)
{
    size_t first = list->n;
    size_t n_scripts = 0;

    scan_text(list, nullptr, line);
    for (size_t i = first; i < list->n && n_scripts < SCRIPTS_MAX; i++) {
        OCF_BUF struct buf text = BUF_INIT_SECRET(SCRIPT_MAX);

        if (list->items[i].use <= PATH_RUN && read_script(list->items[i].path, &text)) {
            scan_text(list, list->items[i].path, buf_str(&text));
            list->items[i].is_script = true;
            n_scripts++;
        }
    }
}
