/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Limit the combined rate of Route 53 calls from all agents on this node. Route 53's quota applies
 * to a whole AWS account, and is so low that one node with many resources would exceed it.
 *
 * Time is divided into slots, and each call uses one slot. A file in the state directory stores the
 * end of the last reserved slot (CLOCK_BOOTTIME). A caller reserves the next slot by updating the
 * file, and then waits until that slot begins.
 *
 * Source: ITU-T Recommendation I.371, annex on the generic cell rate algorithm.
 */
#include "aws/route53_rate.h"

#include "base/log.h"
#include "base/parse.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>

#define FILE_NAME "pace-route53"
constexpr int PER_SECOND = 3;
#define SLOT_MS ((MS_PER_S + PER_SECOND - 1) / PER_SECOND)

/*
 * How many times to try locking the file, and how long to pause between attempts. The lock is held
 * only for microseconds, unless the process that holds it gets suspended.
 */
constexpr int LOCK_TRIES = 100;
constexpr int LOCK_PAUSE_MS = 5;
/*
 * If the time stored in the file is more than this far in the future, it is ignored. Such a file is
 * damaged or was written before the last boot.
 */
constexpr int FUTURE_MAX_MS = 3600000;
constexpr int NUMBER_LEN = 20; /* digits of the number in the file, with leading zeros */

static bool
lock(int fd, struct deadline d)
{
    for (unsigned i = 0; flock(fd, LOCK_EX | LOCK_NB) < 0; i++) {
        if (errno != EWOULDBLOCK || i == LOCK_TRIES || deadline_sleep(d, LOCK_PAUSE_MS) < 0) {
            return false;
        }
    }
    return true;
}

/*
 * Read the end of the last reserved slot from the file. Returns `now_ms` if that slot is over or
 * the file is invalid.
 */
static uint64_t
read_used(int fd, uint64_t now_ms)
{
    char text[NUMBER_LEN + 1] = "";
    uint64_t used_ms = 0;
    bool is_valid = pread(fd, text, NUMBER_LEN, 0) == NUMBER_LEN && strlen(text) == NUMBER_LEN &&
                    parse_number(text, &used_ms) && used_ms <= now_ms + FUTURE_MAX_MS;

    return is_valid && used_ms > now_ms ? used_ms : now_ms;
}

/*
 * Reserve the next time slot, and return how many milliseconds the caller must wait. The wait ends
 * one slot early, which allows a burst of two calls. If the wait would last beyond the deadline, no
 * slot is reserved.
 */
static uint64_t
reserve(const struct cache *cache, struct deadline d)
{
    OCF_CLOSE int fd = openat(cache->dir_fd, FILE_NAME,
                              O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600);

    if (fd >= 0 && lock(fd, d)) {
        uint64_t now_ms = deadline_now_ms(d);
        unsigned long long used_ms = read_used(fd, now_ms);
        uint64_t wait_ms = used_ms > now_ms + SLOT_MS ? used_ms - now_ms - SLOT_MS : 0;

        if (wait_ms >= deadline_left_ms(d) || dprintf(fd, "%020llu\n", used_ms + SLOT_MS) > 0) {
            return wait_ms;
        }
    }
    log_debug("%s/" FILE_NAME ": %s; calling without a rate limit", cache->dir, strerror(errno));
    return 0;
}

int
route53_rate_wait(const struct cache *cache, struct deadline d, struct err *e)
{
    uint64_t wait_ms = cache == nullptr || cache->dir_fd < 0 ? 0 : reserve(cache, d);
    int rc = wait_ms == 0 ? 0 : deadline_sleep(d, wait_ms);

    if (rc < 0) {
        return err_set(e, (enum err_code) - rc,
                       "%s waiting for the rate limit of route53 (%d requests/s on this node)",
                       rc == -ERR_CANCELLED ? "ended by a signal while" : "timed out", PER_SECOND);
    }
    return 0;
}
