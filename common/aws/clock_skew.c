/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Remember on this node by how much AWS's clock differs from this host's. call.c measures the
 * difference, and signs with AWS's time.
 */
#include "aws/clock_skew.h"

#include "base/parse.h"

/* The entry is the time of AWS's clock, in seconds since 1970, at which CLOCK_BOOTTIME was 0. */
#define KEY        "aws-clock"
#define NUMBER_LEN 12 /* digits of this number, with leading zeros */

static int64_t
boot_s(struct deadline d)
{
    return (int64_t)(deadline_now_ms(d) / MS_PER_S);
}

int64_t
clock_skew_get(const struct cache *cache, struct deadline d)
{
    OCF_BUF struct buf text = BUF_INIT(NUMBER_LEN);
    uint64_t begin_s = 0;
    int64_t skew_s = 0;

    if (!cache_get(cache, KEY, &text) || strlen(buf_str(&text)) != NUMBER_LEN ||
        !parse_number(text.data, &begin_s)) {
        return 0;
    }
    skew_s = (int64_t)begin_s + boot_s(d) - deadline_wall_s(d);
    return llabs(skew_s) < CLOCK_SKEW_MIN_S ? 0 : skew_s;
}

void
clock_skew_learn(const struct cache *cache, struct deadline d, int64_t aws_s)
{
    OCF_BUF struct buf text = BUF_INIT(NUMBER_LEN);
    long long begin_s = aws_s - boot_s(d);

    if (begin_s >= 0 && buf_addf(&text, "%0*lld", NUMBER_LEN, begin_s) == 0) {
        cache_put(cache, KEY, text.data, text.len);
    }
}
