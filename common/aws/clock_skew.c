/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Store the difference between AWS's clock and this host's clock in the node's cache. call.c
 * measures the difference, and uses AWS's time to sign requests.
 */
#include "aws/clock_skew.h"

#include "base/parse.h"

/*
 * The cache entry holds the time at which this host booted, according to AWS's clock, in seconds
 * since 1970.
 */
#define KEY "aws-clock"
constexpr int NUMBER_LEN = 12; /* digits of the cache entry, with leading zeros */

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
