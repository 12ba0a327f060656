/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Write the files of a plan. No file is half written, and none with other content is lost. */
#include "setup/plan.h"
#include "setup/setup.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>

constexpr int PASSWORD_BYTES = 16;

struct output {
    int fd;
    const char *failed; /* the first file that could not be written, or nullptr */
    int error;
};

static bool
has_content(const struct output *o, const char *name, const struct buf *text)
{
    OCF_CLOSE int fd = openat(o->fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    OCF_BUF struct buf old = BUF_INIT(POOL_TEXT_MAX);

    return fd >= 0 && buf_read(&old, fd) == 0 && strcmp(buf_str(&old), buf_str(text)) == 0;
}

static bool
write_new(const struct output *o, const char *name, const struct buf *text, mode_t mode)
{
    OCF_CLOSE int fd = openat(o->fd, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);

    for (size_t done = 0; fd >= 0 && done < text->len;) {
        ssize_t n = write(fd, text->data + done, text->len - done);

        if (n < 0) {
            return false;
        }
        done += (size_t)n;
    }
    return fd >= 0;
}

/* Write a file, and empty `text`. An older file gets a tilde, because somebody may have edited it.
 */
static void
put(struct output *o, const char *name, struct buf *text, mode_t mode)
{
    const char *temporary = pool_format(".%s.new", name);

    if (o->failed == nullptr && !has_content(o, name, text)) {
        (void)unlinkat(o->fd, temporary, 0);
        if (!write_new(o, temporary, text, mode) ||
            (renameat(o->fd, name, o->fd, pool_format("%s~", name)) != 0 && errno != ENOENT) ||
            renameat(o->fd, temporary, o->fd, name) != 0) {
            o->error = errno;
            o->failed = name;
            (void)unlinkat(o->fd, temporary, 0);
        }
    }
    buf_done(text);
}

/* Nodes may have the password of an earlier run, so an existing one stays. */
static void
put_password(struct output *o, const char *name)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(POOL_TEXT_MAX);
    uint8_t bytes[PASSWORD_BYTES];

    if (o->failed != nullptr || faccessat(o->fd, name, F_OK, 0) == 0) {
        return;
    }
    if (getrandom(bytes, sizeof(bytes), 0) != (ssize_t)sizeof(bytes)) {
        o->error = errno;
        o->failed = name;
        return;
    }
    for (size_t i = 0; i < sizeof(bytes); i++) {
        buf_addf(&text, "%02x", bytes[i]);
    }
    buf_adds(&text, "\n");
    put(o, name, &text, 0600);
}

const char *
setup_write_files(const struct terminal *t, struct parts *p, const struct xml_node *plan,
                  const char *directory)
{
    static const char *const scripts[] = {"aws", "node", "cluster"};
    OCF_CLOSE int fd = mkdir(directory, 0755) != 0 && errno != EEXIST
                           ? -1
                           : open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    struct output o = {.fd = fd, .failed = fd < 0 ? "" : nullptr, .error = errno};
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    for (size_t i = 0; i < ARRAY_LEN(scripts); i++) {
        write_script(&text, p, plan, scripts[i]);
        put(&o, pool_format("%s.sh", scripts[i]), &text, 0755);
    }
    write_pcs(&text, plan);
    put(&o, "cluster.pcs", &text, 0755);
    write_crm(&text, plan);
    put(&o, "cluster.crm", &text, 0644);
    write_cib(&text, plan);
    put(&o, "cluster.xml", &text, 0644);
    write_sheet(&text, plan, LANGUAGE_EN);
    put(&o, "sheet.md", &text, 0644);
    write_sheet(&text, plan, LANGUAGE_JA);
    put(&o, "sheet.ja.md", &text, 0644);
    for (const struct xml_node **file = SELECT(plan, "file"); *file != nullptr; file++) {
        write_file(&text, *file);
        put(&o, cib_attribute(*file, "name"), &text, 0644);
    }
    /* A new password would not be the one that an installed service has. */
    for (const struct xml_node **n = SELECT(plan, "password");
         *n != nullptr && p->installed == nullptr; n++) {
        put_password(&o, cib_attribute(*n, "name"));
    }
    if (o.failed == nullptr) {
        return nullptr;
    }
    return PROBLEM(t, "cannot write %s/%s: %s; choose another directory with --output",
                   "%s/%s に書き込めません: %s。--output で別のディレクトリを指定してください",
                   directory, o.failed, strerror(o.error));
}
