/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RECORD_H
#define OCF_AWS_RECORD_H

#include "aws/route53.h"
#include "ocf/agent.h"

/*
 * Declarations that the files of route53-record share. The agent points a host name to this node.
 * Functions that take a struct ocf_ctx find the agent's struct record in ctx->params.
 */

constexpr int ZONES_PER_NAME = 2; /* a name can be in a private and a public zone */

enum family { FAMILY_IPV4, FAMILY_IPV6, FAMILIES }; /* A records and AAAA records */

/*
 * Choices for the `zone_visibility` and `value` parameters. Keep them in the same order as the
 * `allowed` strings in params.c.
 */
enum zone_visibility { ZONE_PRIVATE, ZONE_PUBLIC, ZONE_BOTH };
enum value_word { VALUE_ADDRESSES, VALUE_PRIVATE, VALUE_PUBLIC };

/* A hosted zone in which the agent manages the records of the host name. */
struct zone {
    char id[ROUTE53_ID_MAX];
    struct route53_sets sets; /* all records of the host name, from the last read */
    /* The A and the AAAA record in `sets` that the agent may change, or nullptr if none. */
    const struct route53_set *of[FAMILIES];
    struct route53_zone shown; /* result of GetHostedZone; `id` is "" until the zone is read */
    struct route53_batch batch;
    struct route53_change_info change; /* the last change that this action made in the zone */
};

struct record {
    /* The parameters. */
    struct aws_params aws;
    const char *name;
    const char *hosted_zone_id;
    const char *zone;
    int visibility; /* a value of enum zone_visibility */
    struct param_addresses value;
    bool create_aaaa;
    uint64_t ttl_ms;
    const char *set_identifier;
    const char *interface;
    bool wait_insync;
    uint64_t insync_interval_ms;
    struct addr resolver;
    bool delete_on_stop;

    /* The remaining members are set while an action runs. */
    char host[DNS_NAME_MAX];           /* `name` in canonical form */
    char zone_name[DNS_NAME_MAX];      /* `zone` in canonical form */
    struct addr_list wanted[FAMILIES]; /* the addresses that the records must have */
    struct zone zones[ZONES_PER_NAME];
    size_t n_zones;
    unsigned n_conflicts; /* number of writes that failed because another writer was faster */
    bool is_denied;       /* IAM has denied a write */
    /* This action has found all records correct, so read_links() does not read them again. */
    bool is_in_place;
    bool was_active; /* the resource was active on this node before the stop */
};

/* --- params.c --------------------------------------------------------------------------------- */

extern const struct param record_rows[];

/*!
 * \brief Check the parameters name, zone and hosted_zone_id, and store their canonical forms
 *
 * \return 0 or -ERR_PARAM
 */
int record_parse_names(struct record *r, struct err *e) OCF_MUST_CHECK;

/*! \brief The callback check() of struct ocf_agent. */
int record_check(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Return true if \p e means that the parameters do not match the zones or records at AWS.
 */
bool record_is_misconfigured(const struct err *e);

/* --- hosted_zone.c ---------------------------------------------------------------------------- */

/*!
 * \brief Open the AWS session, and find the id of each hosted zone
 *
 * If there are two zones, zones[0] is the private zone.
 *
 * \param[in] refresh  true to ask Route 53 even if the ids are cached
 *
 * \return 0; -ERR_PARAM_LOCAL if no zone or more than one zone matches the parameters; other errors
 *         from aws_call_all() and ocf_nic()
 */
int hosted_zone_find(struct ocf_ctx *ctx, bool refresh, struct err *e) OCF_MUST_CHECK;

/* --- record.c --------------------------------------------------------------------------------- */

/*
 * The callbacks that read and change the records (see ocf/link.h). Once the zone ids are cached,
 * read() sends one request to Route 53 for each zone. It fails with -ERR_PARAM if the user must
 * change a parameter or a record, and with -ERR_NOT_FOUND if the zone does not exist.
 */
extern const struct link_ops record_links;

/*! \brief In a stop, after link_read(): warn of each AAAA record that delete_on_stop spares. */
void record_warn_of_kept(const struct ocf_ctx *ctx);

/* --- wanted.c --------------------------------------------------------------------------------- */

/*!
 * \brief Find the addresses that the parameter `value` stands for, and store them in `wanted`
 *
 * \return 0; -ERR_PARAM_LOCAL if the interface has no suitable address; an error of IMDS
 */
int record_find_wanted(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Return true if the two lists contain the same addresses, in any order. */
bool record_has_exactly(const struct addr_list *list, const struct addr_list *wanted);

/* --- untouchable.c ---------------------------------------------------------------------------- */

/*!
 * \brief Check that an existing record does not prevent the agent from writing
 *
 * \param[in] set  a CNAME record, or a record of the type that the agent wants to write
 *
 * \return 0 or -ERR_PARAM
 */
int untouchable_check(const struct record *r, const struct zone *z, const struct route53_set *set,
                      struct err *e) OCF_MUST_CHECK;

/*!
 * \brief If a write has failed because the record is protected, change \p e to -ERR_REJECTED, and
 *        suggest the command that removes the protection
 */
void untouchable_explain_protection(const struct record *r, const struct zone *z, struct err *e);

/* --- insync.c --------------------------------------------------------------------------------- */

/*!
 * \brief Wait until all name servers have the changes that this action has written
 *
 * \param[out] why  the change that is still PENDING, or the error of GetChange
 *
 * \return ACTIVE if all changes are INSYNC; PROPAGATING if the deadline or a signal came first;
 *         UNKNOWN if Route 53 has lost a change, so that the records must be read again
 */
enum ocf_state insync_wait(struct ocf_ctx *ctx, struct err *why);

/* --- resolver.c ------------------------------------------------------------------------------- */

struct dns_answer {
    /* The addresses, even if the name is a CNAME. Empty if the name has none of this family. */
    struct addr_list addresses;
    char zone[DNS_NAME_MAX]; /* the zone that says that there is no address; "" if not known */
};

/*!
 * \brief Ask one DNS server for a host name's addresses, using libc's resolver
 *
 * Only UDP is used, because libc has no timeout for TCP. With EDNS, all addresses of a record fit
 * into one UDP answer. If the server does not answer, the two attempts take 3 s. So no query is
 * sent if less than 3.5 s are left until the deadline.
 *
 * \param[in]  name    canonical host name (see aws/dns_name.h); no search domain is appended
 * \param[in]  family  AF_INET or AF_INET6
 * \param[out] ret     unchanged on failure
 *
 * \return 0; -ERR_TIMEOUT for no answer or SERVFAIL; -ERR_SERVICE for an error that libc reports as
 *         permanent; -ERR_MALFORMED; -ERR_TOO_BIG for a truncated answer; -ERR_DEADLINE;
 *         -ERR_SYSTEM
 *
 * Source: resolver(3); RFC 1035.
 */
int dns_addresses(const struct addr *server, const char *name, int family, struct deadline d,
                  struct dns_answer *ret, struct err *e) OCF_MUST_CHECK;

/* --- visibility.c ----------------------------------------------------------------------------- */

/*!
 * \brief In a monitor of the active node, check that the resolver has an address for the host name
 *
 * \return false only if clients in this VPC get no address. \p why then has the cause
 */
bool visibility_monitor(struct ocf_ctx *ctx, struct err *why);

/*! \brief The callback is_in_effect() of struct ocf_agent. */
bool visibility_has_value(struct ocf_ctx *ctx);

/*!
 * \brief Check whether a negative answer comes from a more specific zone than the agent's zone
 *
 * \return 0; -ERR_PARAM_LOCAL if such a zone hides the record
 */
int visibility_check_zone(const struct record *r, const struct dns_answer *answer,
                          struct err *e) OCF_MUST_CHECK;

/*! \brief As visibility_check_zone(), but ask the resolver. The record need not exist yet. */
int visibility_preflight(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Set \p e to the error that the private zone \p z does not serve the VPC. */
int visibility_not_associated(const struct ocf_ctx *ctx, const struct zone *z, const char *vpc_id,
                              struct err *e);

/*! \brief Call this before a record is created. Monitors then do not ask for it for a while. */
void visibility_note_creation(const struct ocf_ctx *ctx);

/*! \brief Call this when Route 53 has sent the status of a change. INSYNC lets monitors ask again.
 */
void visibility_note_status(const struct ocf_ctx *ctx);

/*! \brief Forget what earlier monitors have learned about the resolver and the zone. */
void visibility_forget(const struct ocf_ctx *ctx);

/* --- checks.c --------------------------------------------------------------------------------- */

/*!
 * \brief Check the zones and the resolver, as far as OCF_CHECK_LEVEL demands
 *
 * \return ACTIVE, DEGRADED or UNKNOWN
 */
enum ocf_state checks_by_depth(struct ocf_ctx *ctx, struct err *why);

/*!
 * \brief Check for an A or AAAA record that this node cannot update
 *
 * For example, a node without an IPv6 address leaves the AAAA record unchanged, so that record
 * still points to another node. The same is reported if only AWS knows the node's IPv6 address.
 *
 * \return 0; -ERR_PARAM_LOCAL if there is such a record
 */
int checks_leftover(const struct record *r, const struct zone *z, struct err *e) OCF_MUST_CHECK;

/*! \brief The callback preflight() of struct ocf_agent. */
void checks_preflight(struct ocf_ctx *ctx);

#endif
