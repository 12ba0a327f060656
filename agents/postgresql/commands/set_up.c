/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/set_up.h"

#include "server/config.h"

const char *
owner_text(struct host *h, const char *path)
{
    OCF_BUF struct buf text = BUF_INIT(CONFIG_MAX);

    must(h, file_read(h->server, path, &text, &h->e));
    return pool_copy(buf_str(&text), text.len);
}

const char *
setting_of(struct host *h, const char *name)
{
    OCF_BUF struct buf value = BUF_INIT(SMALL_FILE_MAX);

    must(h, config_get(h->server, nullptr, name, &value, &h->e));
    return pool_copy(buf_str(&value), value.len);
}

const char *
must_ask(struct host *h, const char *address, const char *query)
{
    const char *answer = host_ask(h, address, query);

    if (answer == nullptr) {
        fail_with(&h->e);
    }
    return answer;
}
