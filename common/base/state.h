/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STATE_H
#define OCF_AWS_STATE_H

#include "base/buffer.h"
#include "base/error.h"

/*
 * The state directory of a node holds entries that outlive one run of an agent. Each entry is a
 * file. The directory is $HA_RSCTMP/ocf-aws, by default /run/resource-agents/ocf-aws, so a reboot
 * clears it.
 *
 * The state_*() functions report each failure. Use them for data that an agent relies on, such as
 * whether a resource was started here. The cache_*() functions only log a failure at debug level.
 * Use them for data that can be fetched again, such as credentials. cache_get() reads entries
 * written by either state_store() or cache_put().
 *
 * An upgrade leaves resources running, so later releases must be able to read what earlier releases
 * have written: never rename a key, and use a new key when the meaning of a value changes. The keys
 * and their contents are listed below. AGENT is the agent's name, such as "elastic-ip", and
 * RESOURCE is the name of the resource:
 *
 *   address-started ADDRESS        empty: a start or monitor has run with this address here
 *   source-dest-check ENI          "on", "off" or "unknown", and monotonic time in ms of the read
 *   active AGENT RESOURCE          empty: started here, for agents that add no address to the host
 *   faultMS AGENT RESOURCE         see ocf/open_fault.c
 *   connections-shared AGENT RESOURCE
 *                                  see vip/tickler.h
 *   tickling AGENT RESOURCE        see vip/tickler.c
 *   known-routes AGENT RESOURCE    see vip/known_routes.h
 *   known-ids KIND PLACE AGENT RESOURCE
 *                                  see vip/known_ids.h
 *   started-by-id AGENT RESOURCE   see vip/unseen_routes.h
 *   links-here AGENT RESOURCE      see ocf/restart.h
 *   left-links AGENT RESOURCE      the links that IAM has kept a start from taking; see ocf/link.c
 *   first-monitor AGENT RESOURCE   monotonic time in ms of such a start, until the next monitor
 *   lost-routes AGENT RESOURCE     see vip/known_routes.h
 *   parameters AGENT RESOURCE      see OCF_PARAMS_KEY in ocf/agent.h
 *   copy-of                        see cluster/cluster_copy.c
 *   claim THING                    see ocf/claims.c
 *   last-stop AGENT RESOURCE       see checks.c of generic-service
 *   last-parameters AGENT RESOURCE see checks.c of generic-service
 *   earlier-parameters AGENT RESOURCE
 *                                  see ocf/running_params.c
 *   life AGENT RESOURCE            see life.c of generic-service
 *   origin-shown AGENT RESOURCE    empty: generic-service has set its node attribute
 *   unknown-since AGENT RESOURCE   monotonic time in ms of the first failure to reach AWS
 *   unknown-shown AGENT RESOURCE   empty: the node attribute unknown-RESOURCE is set
 *   said AGENT RESOURCE            see ocf/repeated_warning.c
 *   pending AGENT RESOURCE         see deferred.h of transit-gateway-vip
 *   tgw-regions AGENT RESOURCE     see region_cache.h of transit-gateway-vip
 *   tgw-inventory AGENT RESOURCE   see region_cache.h of transit-gateway-vip
 *   tgw-wrote AGENT RESOURCE       see plan.h of transit-gateway-vip
 *   tunnel-down AGENT RESOURCE     monotonic time in ms when ipsec-tunnel found the tunnel down
 *   tunnel-ping AGENT RESOURCE     monotonic time in ms of the last ping through the tunnel
 *   record-pending AGENT RESOURCE  monotonic time in ms when route53-record created a record
 *   resolved-by AGENT RESOURCE     address of the resolver that has had an address for the name
 *   unresolved-since AGENT RESOURCE
 *                                  monotonic time in ms of the first answer without an address
 *   zone-asked AGENT RESOURCE      monotonic time in ms of the last GetHostedZone of a monitor
 *   zone-shown AGENT RESOURCE      see visibility.c of route53-record
 *   accepts nginx FILE             the configuration on which nginx-accepts has passed
 *   event-since AGENT RESOURCE     monotonic time in ms when instance-health last saw an event
 *   report AGENT RESOURCE          see check/report.h
 *   report-seen-3 AGENT RESOURCE   see reporting.c of instance-health
 *   history-seen AGENT RESOURCE    see recording.c of instance-health
 *   reach AGENT RESOURCE           see reach.c of instance-health
 *   services-returned AGENT RESOURCE
 *                                  monotonic time in ms when services came back despite an event
 *
 * For the entries of fence_ec2_instance, see agents/fence_ec2_instance/operator.c.
 *
 * Early releases of nlb-health-probe kept more files here: see its listener_process.c.
 */

constexpr int CACHE_ENTRY_MAX = 262144; /* maximum length of the content of an entry, in bytes */

/* The state directory of this node, after cache_open(). */
struct cache {
    int dir_fd;          /* -1 if the directory is unusable (cache_get() then always misses) */
    bool records_starts; /* all starts are recorded here; see state_has_start_records() */
    char dir[160];       /* path of the directory, for messages */
    int error; /* errno that explains why dir_fd is -1; EPERM: the directory is not private */
};

/*! \brief Return \p rsctmp, the value of HA_RSCTMP, or its default for nullptr and "". */
const char *state_parent(const char *rsctmp);

/*!
 * \brief Open the state directory
 *
 * The state directory and its parent, \p rsctmp, are created if necessary. The parent of \p rsctmp
 * must already exist. If the state directory is a symbolic link, belongs to another user or is
 * writable by other users, it is rejected and dir_fd is set to -1.
 *
 * \param[in] rsctmp  value of HA_RSCTMP, or nullptr or "" for the default
 */
void cache_open(struct cache *c, const char *rsctmp);

void cache_close(struct cache *c);

/*!
 * \brief Read an entry
 *
 * \param[in]  key  any string; the file name is the hash of the key
 * \param[out] ret  the content is appended here on a hit. Use a secret buffer for secrets
 *
 * \return true for a hit; false for a miss. A damaged file is a miss, and so is a file that another
 *         user owns or can access.
 */
bool cache_get(const struct cache *c, const char *key, struct buf *ret);

/*!
 * \brief Check whether an entry exists
 *
 * A missing directory is not an error: the result is then 0.
 *
 * \return 1: the entry exists; 0: the entry does not exist; -ERR_SYSTEM, with the path and errno's
 *         text in \p e
 */
int state_has(const struct cache *c, const char *key, struct err *e) OCF_MUST_CHECK;

/*! \brief Return when an entry was written, in seconds since 1970; 0 if that is unknown. */
int64_t state_written_s(const struct cache *c, const char *key);

/*!
 * \brief Write an entry. Readers see either the old or the new content, never a mixture
 *
 * \return 0; -ERR_SYSTEM, with the path and errno's text in \p e; -ERR_BUG: \p len is more than
 *         CACHE_ENTRY_MAX
 */
int state_store(const struct cache *c, const char *key, const void *data, size_t len,
                struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Create an empty entry, or keep an existing entry. Works on a full file system, too
 *
 * \return 0, or -ERR_SYSTEM with the path and errno's text in \p e
 */
int state_touch(const struct cache *c, const char *key, struct err *e) OCF_MUST_CHECK;

/*! \brief Remove an entry. Returns 0 (even if it did not exist) or -ERR_SYSTEM. */
int state_remove(const struct cache *c, const char *key, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check that state_remove() would succeed for an existing entry, without removing it
 *
 * \return 0, or -ERR_SYSTEM with the path and errno's text in \p e: the file system is read-only,
 *         or the file is immutable
 */
int state_check_removable(const struct cache *c, const char *key, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check whether resource starts have been recorded ever since the directory was created
 *
 * The first release did not record starts, and its resources keep running after an upgrade.
 * Later releases record them, and mark the directory with the sticky bit when they create it. This
 * function tests that bit. For a read-only directory the result is false, because new starts cannot
 * be recorded.
 */
bool state_has_start_records(const struct cache *c);

/*! \brief As state_store(), but a failure is only logged. */
void cache_put(const struct cache *c, const char *key, const void *data, size_t len);

/*! \brief As state_remove(), but a failure is only logged. */
void cache_drop(const struct cache *c, const char *key);

/*! \brief Store the monotonic time of an event. A failure is only logged. */
void cache_put_time(const struct cache *c, const char *key, uint64_t now_ms);

/*!
 * \brief Find out how long ago cache_put_time() stored a time
 *
 * \return false, with \p ret_ms unchanged, if the time is not known, as after a reboot
 */
bool cache_get_age(const struct cache *c, const char *key, uint64_t now_ms,
                   uint64_t *ret_ms) OCF_MUST_CHECK;

#endif
