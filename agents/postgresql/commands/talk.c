/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/talk.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>

constexpr int WORDS_FD = 5;

static const char *
variable(const char *name)
{
    const char *value = getenv(name);

    return value == nullptr ? "" : value;
}

const char *
talk_choose(const char *english, const char *japanese)
{
    return strcmp(variable("OCF_AWS_LANGUAGE"), "ja") == 0 ? japanese : english;
}

void
say(const char *text)
{
    (void)puts(text);
    (void)fflush(stdout);
}

void
talk_end(int exit_code)
{
    exit(exit_code);
}

void
fail(const char *text)
{
    (void)fflush(stdout);
    (void)fprintf(stderr, "%s\n", text);
    talk_end(1);
}

void
refuse(const char *text)
{
    fail(has_got("ban") ? text : TEXT("Nothing was changed. %s", "何も変更していません。%s", text));
}

void
fail_with(const struct err *e)
{
    fail(pool_format("%s%s%s", e->text, e->advice[0] == '\0' ? "" : "; ", e->advice));
}

/* ocf-aws takes the resource db for its service. */
const char *
verb(const char *name)
{
    return pool_format("ocf-aws %s %s", name, is_verb() ? variable("OCF_AWS_SERVICE") : "db");
}

bool
is_verb(void)
{
    return variable("OCF_AWS_SERVICE")[0] != '\0';
}

bool
has_got(const char *word)
{
    return pool_has_word(variable("OCF_AWS_GRANTED"), word);
}

static void
send_word(const char *word)
{
    if (dprintf(WORDS_FD, "%s\n", word) < 0) {
        FAIL("ocf-aws cannot be reached: %s", "ocf-aws と通信できません: %s", strerror(errno));
    }
}

void
need(const char *word, const char *text)
{
    if (!is_verb() || has_got(word)) {
        return;
    }
    if (text != nullptr) {
        say(text);
    }
    send_word(word);
    talk_end(0);
}

void
begin_changes(void)
{
    if (is_verb()) {
        send_word("changed");
    }
}

int
talk_open(void)
{
    sigset_t signals;

    if (is_verb() && fcntl(WORDS_FD, F_SETFD, FD_CLOEXEC) < 0) {
        FAIL("OCF_AWS_SERVICE is set, but ocf-aws has not started this program. Unset it.",
             "OCF_AWS_SERVICE は ocf-aws 専用の環境変数です。設定を解除してください。");
    }
    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGTERM);
    (void)sigaddset(&signals, SIGINT);
    const int all = epoll_create1(EPOLL_CLOEXEC);
    const int signalled = signalfd(-1, &signals, SFD_CLOEXEC);

    if (all < 0 || signalled < 0 || sigprocmask(SIG_BLOCK, &signals, nullptr) < 0 ||
        epoll_ctl(all, EPOLL_CTL_ADD, signalled, &(struct epoll_event){.events = EPOLLIN}) < 0) {
        FAIL("Signals cannot be watched: %s", "シグナルを監視できません: %s", strerror(errno));
    }
    /*
     * Nobody renews the ban once ocf-aws has died. A change of the effective user clears the signal
     * that would report this, but the pipe of the output then has an error.
     */
    if (is_verb()) {
        (void)epoll_ctl(all, EPOLL_CTL_ADD, STDOUT_FILENO, &(struct epoll_event){});
    }
    return all;
}
