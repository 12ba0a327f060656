/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the senders of notifications, and report those that cannot deliver. */
#include "check/senders.h"

#include "base/array.h"
#include "cluster/node_attribute.h"
#include "cluster/resources.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/file.h>

const struct receiver_names receiver_names[N_RECEIVERS] = {
    [RECEIVER_TOPIC] = {"topic", "notify_topic", "aws-sender-topic", "aws-sent-topic"},
    [RECEIVER_COMMAND] = {"command", "notify_command", "aws-sender-command", "aws-sent-command"}};

const char *
notify_setting(const struct cib *c, const char *name)
{
    OCF_FREE const struct xml_node **all = resource_primitives(c->resources);

    for (size_t i = 0; all[i] != nullptr; i++) {
        if (resource_has_type(c, all[i], "instance-health")) {
            const char *value = resource_parameter(c, all[i], name, "");

            return value[0] == '\0' ? nullptr : value;
        }
    }
    return nullptr;
}

bool
notify_is_configured(const struct cib *c)
{
    for (size_t r = 0; r < N_RECEIVERS; r++) {
        if (notify_setting(c, receiver_names[r].parameter) != nullptr) {
            return true;
        }
    }
    return false;
}

int
notify_lock_job(const char *job, struct err *e)
{
    char path[PATH_MAX];
    int error = 0;
    int fd = -1;

    (void)snprintf(path, sizeof(path), "/run/ocf-aws-notify-%s.lock", job);
    fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0) {
        return fd;
    }
    error = errno;
    base_close_p(&fd);
    return err_set(e, error == EWOULDBLOCK ? ERR_CONFLICT : ERR_SYSTEM, "cannot lock %s: %s", path,
                   strerror(error));
}

void
sender_write(const struct sender *s, struct buf *ret)
{
    BUF_CAT(ret, "<sender claim=\"", NUMBER(s->claim), "\" tested=\"", NUMBER(s->tested), "\">");
    for (size_t i = 0; i < s->problems.n; i++) {
        finding_write(&s->problems.items[i], ret);
    }
    buf_adds(ret, "</sender>");
}

void
senders_add(struct senders *list, const char *node, const char *value)
{
    OCF_XML struct xml_document *x = nullptr;
    const struct xml_node *root =
        xml_parse(value, strlen(value), &x, nullptr) < 0 ? nullptr : xml_root(x, "sender");

    if (root != nullptr) {
        struct sender s = {.node = must_have(strdup(node)),
                           .claim = cib_number(root, "claim"),
                           .tested = cib_number(root, "tested")};

        for (const struct xml_node *n = xml_first(root); n != nullptr; n = xml_next(n)) {
            (void)findings_read(&s.problems, n);
        }
        ARRAY_PUSH(&list->items, &list->n, &s);
    }
}

static void
take_sender(void *list, const char *node, const char *value)
{
    senders_add(list, node, value);
}

int
senders_read(enum receiver r, struct deadline d, struct senders *ret, struct err *e)
{
    senders_done(ret);
    return node_attribute_each(receiver_names[r].state, d, take_sender, ret, e);
}

const struct sender *
senders_find(const struct senders *list, const char *node)
{
    for (size_t i = 0; i < list->n; i++) {
        if (strcmp(list->items[i].node, node) == 0) {
            return &list->items[i];
        }
    }
    return nullptr;
}

void
senders_judge(const struct senders *list, const char *receiver, struct findings *ret)
{
    if (list->n == 0) {
        FINDING(ret, "no-sender", "receiver", receiver);
    }
    for (const struct sender *s = list->items; s < list->items + list->n; s++) {
        for (size_t i = 0; i < s->problems.n; i++) {
            finding_set(findings_add_copy(ret, &s->problems.items[i]), "on", s->node);
        }
    }
}

void
senders_check(const struct cib *c, struct findings *ret)
{
    OCF_FREE const struct xml_node **nodes = xml_select_all(c->status, "node_state");

    for (const struct receiver_names *r = receiver_names; r < receiver_names + N_RECEIVERS; r++) {
        const char *receiver = notify_setting(c, r->parameter);
        OCF_SENDERS struct senders list = {};

        if (receiver == nullptr) {
            continue;
        }
        for (size_t i = 0; nodes[i] != nullptr; i++) {
            const char *node = cib_attribute(nodes[i], "uname");

            senders_add(&list, node, cib_attribute(cib_transient(c, node, r->state), "value"));
        }
        senders_judge(&list, receiver, ret);
    }
}

void
senders_done(struct senders *list)
{
    for (size_t i = 0; i < list->n; i++) {
        free(list->items[i].node);
        findings_done(&list->items[i].problems);
    }
    free(list->items);
    *list = (struct senders){};
}
