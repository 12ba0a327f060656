/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read settings from the environment and from the shared credentials and config files of AWS, in
 * the same way as the AWS CLI. Each file is parsed once, into a list of settings.
 */
#include "aws/profile.h"

#include "base/array.h"
#include "base/log.h"
#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>

/* One parsed line of a credentials or config file. For a section header, `key` is "". */
struct profile_setting {
    const char *kind;    /* KIND in [KIND NAME]: "profile" or "services"; "" for [NAME] */
    const char *section; /* section name, or nullptr if the line is outside any section */
    const char *key;
    const char *subkey; /* name of a setting that is nested below `key`, or nullptr */
    const char *value;
    unsigned line;
};

const char *
aws_getenv(const char *name)
{
    const char *value = getenv(name);

    return value == nullptr || *value == '\0' ? nullptr : value;
}

/* --- syntax ---------------------------------------------------------------------------------- */

/* The state of parsing a file. */
struct parser {
    struct profile_setting last; /* the most recent section header or top-level setting */
    /* Indentation of `last`, or SIZE_MAX if the section has no setting yet. */
    size_t indent;
};

/* A '#' or ';' begins a comment only after a blank; otherwise it belongs to the value. */
static char *
without_comment(char *value)
{
    for (char *p = value; *p != '\0'; p++) {
        if ((p[0] == ' ' || p[0] == '\t') && (p[1] == '#' || p[1] == ';')) {
            *p = '\0';
            break;
        }
    }
    return text_trim(value);
}

/* Parse the text between the brackets of a section header. */
static struct profile_setting
parse_head(char *text)
{
    struct profile_setting head = {.kind = "", .section = text, .key = "", .value = ""};
    char *name = strpbrk(text, " \t");
    size_t len = name == nullptr ? 0 : (size_t)(name - text);

    if ((len != strlen("profile") || strncmp(text, "profile", len) != 0) &&
        (len != strlen("services") || strncmp(text, "services", len) != 0)) {
        return head;
    }
    text[len] = '\0';
    name = text_trim(text + len + 1);
    len = strlen(name);
    if (len > 2 && (name[0] == '"' || name[0] == '\'') && name[len - 1] == name[0]) {
        name[len - 1] = '\0';
        name++;
    }
    head.kind = text;
    head.section = name;
    return head;
}

/*
 * Return the message for a syntax error. If the line contains a full-width character, such as a
 * Japanese equals sign, the message says so. Otherwise the message is `error`.
 */
static const char *
describe_error(const char *text, const char *error)
{
    bool full_width = strstr(text, "\xef\xbc") != nullptr || strstr(text, "\xef\xbd") != nullptr;

    return full_width ? "full-width characters instead of ASCII" : error;
}

/*
 * Parse one line, and store its setting, if any, in `ret`. Returns nullptr on success, or a message
 * that describes the syntax error.
 */
static const char *
parse_line(struct parser *p, char *line, struct profile_setting *ret)
{
    char *text = text_trim(line);
    size_t indent = (size_t)(text - line);
    char *sign = strpbrk(text, text[0] == '[' ? "]" : "=:");

    if (text[0] == '\0' || text[0] == '#' || text[0] == ';') {
        return nullptr;
    }
    if (sign != nullptr) {
        *sign = '\0';
    }
    if (text[0] == '[') {
        *p = (struct parser){.indent = SIZE_MAX};
        if (sign == nullptr) {
            return describe_error(text, "a section without \"]\"");
        }
        *ret = p->last = parse_head(text_trim(text + 1));
        return nullptr;
    }
    /*
     * An indented line is either the continuation of a value, which is ignored, or a nested
     * setting.
     */
    if (indent > p->indent && sign == nullptr) {
        return nullptr;
    }
    if (indent > p->indent && p->last.value[0] == '\0') {
        *ret = p->last;
        ret->subkey = text_trim(text);
        ret->value = without_comment(sign + 1);
        return nullptr;
    }
    p->indent = indent;
    p->last.key = text_trim(text);
    p->last.value = sign == nullptr ? "" : without_comment(sign + 1);
    if (sign == nullptr) {
        return describe_error(text, "no \"=\"");
    }
    *ret = p->last;
    return describe_error(text, ret->section == nullptr ? "a setting before the first [section]"
                                                        : nullptr);
}

/* Split the text of a file into settings. A line may end with LF, CR LF or CR. */
static int
parse_file(const char *path, struct profile_file *f, struct err *damage, struct err *e)
{
    struct parser parser = {.indent = SIZE_MAX};
    char *rest = f->text.data;

    for (unsigned number = 1; rest != nullptr; number++) {
        bool crlf = strncmp(rest + strcspn(rest, "\r\n"), "\r\n", 2) == 0;
        struct profile_setting setting = {};
        const char *error = parse_line(&parser, strsep(&rest, "\r\n"), &setting);

        rest = crlf ? rest + 1 : rest;
        setting.line = number;
        if (error != nullptr && damage->code == 0) {
            (void)err_set(damage, ERR_PROFILE, "%s line %u has %s", path, number, error);
        }
        if (setting.section != nullptr &&
            ARRAY_ADD(&f->settings, &f->n_settings, PROFILE_SETTINGS_MAX, &setting) < 0) {
            return err_set(e, ERR_PROFILE, "cannot read %s: file is too large", path);
        }
    }
    return 0;
}

/* --- files ----------------------------------------------------------------------------------- */

/*
 * Read a text file. Log a warning if the file contains the string `sign_of_secret` and is readable
 * by other users.
 */
static int
read_text(const char *path, const char *sign_of_secret, struct buf *ret, struct err *e)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    struct stat st;

    if (fd < 0) {
        return err_set(e, ERR_PROFILE, "cannot read %s: %s", path, strerror(errno));
    }
    if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode)) {
        return err_set(e, ERR_PROFILE, "%s is not a regular file", path);
    }
    if ((st.st_mode & S_IWOTH) != 0) {
        (void)err_set(e, ERR_PROFILE, "%s is writable by all users", path);
        return err_advise(e, "run chmod 600 on it");
    }
    if (buf_read(ret, fd) < 0) {
        return err_set(e, ERR_PROFILE, "cannot read %s: %s", path,
                       ret->overflowed ? "file is too large" : strerror(errno));
    }
    if (strncmp(buf_str(ret), "\xff\xfe", 2) == 0 || strncmp(buf_str(ret), "\xfe\xff", 2) == 0) {
        (void)err_set(e, ERR_PROFILE, "%s is encoded in UTF-16", path);
        return err_advise(e, "save it as UTF-8");
    }
    if (strlen(buf_str(ret)) != ret->len) {
        return err_set(e, ERR_PROFILE, "%s is not a text file (it contains a NUL byte)", path);
    }
    if ((st.st_mode & (S_IRGRP | S_IROTH)) != 0 &&
        strcasestr(buf_str(ret), sign_of_secret) != nullptr) {
        log_warning("%s is readable by other users: chmod 600", path);
    }
    return 0;
}

int
profile_read_file(const char *path, struct buf *ret, struct err *e)
{
    return read_text(path, "", ret, e);
}

/*
 * Find ~/.aws/NAME. If HOME is not set, as in actions that Pacemaker starts, the home directory is
 * read from the user database. Returns `out`; nullptr when there is no such file.
 */
static const char *
find_in_home(const char *name, char out[PATH_MAX])
{
    const char *home = aws_getenv("HOME");
    const struct passwd *user = home == nullptr ? getpwuid(geteuid()) : nullptr;

    home = user != nullptr ? user->pw_dir : home;
    if (home == nullptr || snprintf(out, PATH_MAX, "%s/.aws/%s", home, name) >= PATH_MAX) {
        return nullptr;
    }
    return access(out, F_OK) == 0 ? out : nullptr;
}

/* Read the file at `path`, which must exist. For nullptr, read ~/.aws/NAME if it exists. */
static int
read_settings(const char *path, const char *name, struct profile_file *ret, struct err *damage,
              struct err *e)
{
    char in_home[PATH_MAX];

    path = path != nullptr ? path : find_in_home(name, in_home);
    if (path == nullptr) {
        return 0;
    }
    ret->text = BUF_INIT_SECRET(PROFILE_FILE_MAX);
    TRY(read_text(path, "aws_secret_access_key", &ret->text, e));
    return parse_file(path, ret, damage, e);
}

int
profile_files_read(const char *credentials_path, struct profile_files *ret, struct err *e)
{
    if (credentials_path != nullptr) {
        return read_settings(credentials_path, "credentials", &ret->credentials, &ret->damage, e);
    }
    TRY(read_settings(aws_getenv("AWS_SHARED_CREDENTIALS_FILE"), "credentials", &ret->credentials,
                      &ret->damage, e));
    return read_settings(aws_getenv("AWS_CONFIG_FILE"), "config", &ret->config, &ret->damage, e);
}

void
profile_files_done(struct profile_files *f)
{
    buf_done(&f->credentials.text);
    buf_done(&f->config.text);
    free(f->credentials.settings);
    free(f->config.settings);
    *f = (struct profile_files){};
}

/* --- values ---------------------------------------------------------------------------------- */

/*
 * Returns the value of the last setting that matches all arguments, or nullptr if no setting
 * matches. The value may be "".
 */
static const char *
find(const struct profile_file *f, const char *kind, const char *section, const char *key,
     const char *subkey)
{
    for (size_t i = f->n_settings; i-- > 0;) {
        const struct profile_setting *s = &f->settings[i];
        bool has_subkey = subkey == nullptr
                              ? s->subkey == nullptr
                              : s->subkey != nullptr && strcasecmp(s->subkey, subkey) == 0;

        if (has_subkey && strcmp(s->kind, kind) == 0 && strcmp(s->section, section) == 0 &&
            strcasecmp(s->key, key) == 0) {
            return s->value;
        }
    }
    return nullptr;
}

static const char *
find_in_profile(const struct profile_file *f, const char *profile, const char *key)
{
    const char *value = find(f, "profile", profile, key, nullptr);

    return value != nullptr ? value : find(f, "", profile, key, nullptr);
}

/* Return the first argument that is neither nullptr nor empty, or nullptr if there is none. */
static const char *
either(const char *first, const char *second)
{
    const char *value = first != nullptr && *first != '\0' ? first : second;

    return value != nullptr && *value != '\0' ? value : nullptr;
}

bool
profile_exists(const struct profile_files *f, const char *profile)
{
    return find_in_profile(&f->credentials, profile, "") != nullptr ||
           find_in_profile(&f->config, profile, "") != nullptr;
}

const char *
profile_value(const struct profile_files *f, const char *profile, const char *key)
{
    return either(find_in_profile(&f->credentials, profile, key),
                  find_in_profile(&f->config, profile, key));
}

/* Whether a name is that of a credential in any spelling: of a shell, of JSON, or with a typo. */
static bool
is_about_keys(const char *name)
{
    static const char *const signs[] = {
        "access_key", "access-key",    "access key",   "accesskey",    "secret_key",
        "secretkey",  "session_token", "sessiontoken", "aws_role_arn", "aws_secret"};

    for (size_t i = 0; i < ARRAY_LEN(signs); i++) {
        if (strcasestr(name, signs[i]) != nullptr) {
            return true;
        }
    }
    return false;
}

static unsigned
line_with_keys(const struct profile_file *f, const char *profile)
{
    for (size_t i = 0; i < f->n_settings; i++) {
        const struct profile_setting *s = &f->settings[i];
        /* In PowerShell's "$Env:NAME=VALUE", the colon has been taken for the separator. */
        const char *name = strcasecmp(s->key, "$Env") == 0 ? s->value : s->key;

        if (strcmp(s->section, profile) == 0 && strcmp(s->kind, "services") != 0 &&
            s->value[0] != '\0' && is_about_keys(name)) {
            return s->line;
        }
    }
    return 0;
}

unsigned
profile_line_with_keys(const struct profile_files *f, const char *profile)
{
    unsigned line = line_with_keys(&f->credentials, profile);

    return line > 0 ? line : line_with_keys(&f->config, profile);
}

const char *
profile_endpoint_url(const struct profile_files *f, const char *profile, const char *service)
{
    const char *section = profile_value(f, profile, "services");
    const char *url = nullptr;

    if (section != nullptr) {
        url = either(find(&f->credentials, "services", section, service, "endpoint_url"),
                     find(&f->config, "services", section, service, "endpoint_url"));
    }
    return either(url, profile_value(f, profile, "endpoint_url"));
}
