/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE53_H
#define OCF_AWS_ROUTE53_H

#include "aws/call.h"
#include "aws/dns_name.h"
#include "base/address.h"

/*
 * The Route 53 API, version 2013-04-01. Each function wraps one API action and stores the result in
 * a struct. The parameter `e` must not be nullptr, and is written only on failure. All DNS names
 * are in canonical form (dns_name.h).
 *
 * All agents of a node together make at most three calls per second on average, because the quota
 * is ten calls per second for the whole AWS account.
 */

constexpr int ROUTE53_ID_MAX = 33;   /* buffer size for the id of a zone or a change */
constexpr int ROUTE53_PATH_MAX = 80; /* buffer size for a request path that contains an id */

/*!
 * \brief Copy the id of a zone or a change, without a leading "/hostedzone/" or "/change/"
 *
 * \return false when \p text is not an id
 */
bool route53_id(const char *text, char ret[ROUTE53_ID_MAX]) OCF_MUST_CHECK;

struct route53_zone {
    char id[ROUTE53_ID_MAX];
    char name[DNS_NAME_MAX];
    bool is_private;
    bool in_vpc; /* the zone is associated with the VPC; set only by route53_get_zone() */
};

struct route53_zones {
    struct route53_zone *items;
    size_t n;
};

void route53_zones_done(struct route53_zones *z);

/*!
 * \brief Find all hosted zones with exactly this name (ListHostedZonesByName)
 *
 * AWS lists zones in the order of their reversed labels ("com.example.db"), beginning with \p name.
 * The function reads pages until the next page would begin with a different name.
 *
 * \param[out] ret  must be empty; free with route53_zones_done(), even on failure
 *
 * Source: Route 53 API Reference, ListHostedZonesByName.
 */
int route53_find_zones(struct aws_session *s, const char *name, struct route53_zones *ret,
                       struct deadline d, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Read a hosted zone (GetHostedZone)
 *
 * \param[in] vpc_id  the VPC to look for. ret->in_vpc is set if the zone is associated with it
 *
 * \return 0; -ERR_NOT_FOUND when the zone does not exist; other errors as aws_call_all()
 */
int route53_get_zone(struct aws_session *s, const char *id, const char *vpc_id,
                     struct route53_zone *ret, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*
 * A record set: the records with the same name, type and set identifier. The set's XML is kept as
 * it was read, so that a change can preserve elements that this code does not know, such as the
 * weight, the region or the health check.
 */
struct route53_set {
    char type[16];        /* record type: "A", "AAAA", "CNAME" ... */
    char *set_identifier; /* nullptr for a simple record, which has no routing policy */
    bool has_values;      /* false if the set is an alias or belongs to a traffic policy */
    uint64_t ttl_s;
    /* The first ADDR_LIST_MAX values; a value that is not an IP address has family 0. */
    struct addr_list values;
    struct buf before; /* XML elements that come before TTL and ResourceRecords */
    struct buf data;   /* XML elements TTL and ResourceRecords */
    struct buf after;  /* XML elements that come after TTL and ResourceRecords */
};

struct route53_sets {
    struct route53_set *items;
    size_t n;
};

void route53_sets_done(struct route53_sets *sets);

/*!
 * \brief Read all record sets with exactly this name, of any type (ListResourceRecordSets)
 *
 * One call reads up to 16 record sets. The result includes changes that Route 53 has accepted but
 * not yet sent to all its name servers (PENDING).
 *
 * \param[out] ret  must be empty; free with route53_sets_done(), even on failure
 *
 * \return 0; -ERR_NOT_FOUND when the zone does not exist; other errors as aws_call_all()
 *
 * Source: Route 53 API Reference, ListResourceRecordSets, "Sort order" and "Changes that are
 * pending".
 */
int route53_list_sets(struct aws_session *s, const char *zone_id, const char *name,
                      struct route53_sets *ret, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*
 * A change to one record set: the old set is deleted, and a new set is created. The new set keeps
 * the other elements of the old one, such as its weight. All pointers refer to caller-owned memory.
 */
struct route53_change {
    const struct route53_set *old; /* the old set as read, or nullptr to only create a set */
    const char *type; /* type of the new set, "A" or "AAAA"; used only when `old` is nullptr */
    const struct addr *values; /* values of the new set */
    size_t n_values;           /* number of new values, or 0 to only delete the old set */
    uint64_t ttl_s;            /* TTL of the new set */
    bool is_trial;             /* route53_trial() has built this change */
};

/*!
 * \brief Build a change that only tests the permission to change "A" or "AAAA" records
 *
 * Route 53 has no dry run. Instead, this change deletes a made-up record and creates it again. The
 * record does not exist, so Route 53 checks the permission and then fails with -ERR_CONFLICT. Even
 * if the record existed, the change would have no effect.
 */
struct route53_change route53_trial(const char *type);

/* Changes to one name's A and AAAA records in one zone. */
struct route53_batch {
    const char *zone_id;
    const char *name;
    struct route53_change changes[2];
    size_t n;
    char path[ROUTE53_PATH_MAX]; /* route53_change_call() stores the request path here */
};

struct route53_change_info {
    char id[ROUTE53_ID_MAX];
    bool is_pending; /* the change has not yet reached all name servers of Route 53 */
};

/*!
 * \brief Set up a call that applies a batch of changes atomically (ChangeResourceRecordSets)
 *
 * A change is a DELETE of the old set, exactly as it was read, and a CREATE of the new set. UPSERT
 * is never used. If somebody else has changed the set since it was read, Route 53 refuses the whole
 * request with -ERR_CONFLICT (InvalidChangeBatch). If the zone does not exist, the error is
 * -ERR_NOT_FOUND.
 *
 * \param[in] batch  must stay valid until the call is done
 *
 * Source: Route 53 API Reference, ChangeResourceRecordSets, "Change Batches and Transactional
 * Changes".
 */
void route53_change_call(struct route53_batch *batch, struct aws_call *ret);

/*!
 * \brief Parse the answer, if any, to a call set up by route53_change_call()
 *
 * If the answer cannot be understood, the error of the call becomes -ERR_UNCERTAIN.
 *
 * \param[out] ret  untouched on failure
 */
void route53_change_settle(struct aws_call *c, struct route53_change_info *ret);

/*!
 * \brief Get the status of a change, PENDING or INSYNC (GetChange)
 *
 * \param[in] id  id of the change, from route53_change_settle()
 *
 * \return 0; -ERR_NOT_FOUND when the change does not exist; other errors as aws_call_all()
 */
int route53_get_change(struct aws_session *s, const char *id, struct route53_change_info *ret,
                       struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
