/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FENCE_OPTIONS_H
#define OCF_AWS_FENCE_OPTIONS_H

#include "base/buffer.h"
#include "ocf/aws_params.h"

/*
 * The options of the fence agent. Pacemaker writes them to standard input, one "NAME=VALUE" per
 * line. On the command line they take the form "--name=VALUE". The names and short options match
 * those of fence_aws.
 *
 * Source: ClusterLabs fence-agents, FenceAgentAPI.md.
 */

#define FENCE_NAME "fence_ec2_instance"

enum fence_action {
    FENCE_REBOOT,
    FENCE_OFF,
    FENCE_ON,
    FENCE_STATUS,
    FENCE_MONITOR,
    FENCE_LIST,
    FENCE_LIST_STATUS,
    FENCE_IDENTIFY,
    FENCE_VALIDATE,
    FENCE_METADATA,
};

/* The strings point into `input` or into main()'s arguments. An unset option is nullptr. */
struct fence_options {
    /*
     * aws.region is the region of this node. It is normally nullptr, and the region is then read
     * from the metadata service. With skip_race_check, this node may be outside EC2, so aws.region
     * is set to the option `region`, the region of the instance to fence.
     */
    struct aws_params aws;
    const char *action_name;
    enum fence_action action;
    bool stops;           /* the action is off or reboot */
    bool waits;           /* the action is off, reboot or on: it waits for a state */
    const char *plug;     /* id of the instance, or name of the node */
    const char *plug_id;  /* `plug` if it is the id of an instance */
    const char *nodename; /* name of the node to fence, which Pacemaker adds to the options */
    const char *tag;      /* key of the tag that holds the node name; nullptr: none */
    const char *region;   /* the instance's region, or nullptr for this node's region */
    const char *access_key;
    const char *secret_key;
    const char *filter;
    bool skip_race_check;
    bool skip_os_shutdown;
    uint64_t delay_ms;
    const char *disable_timeout;
    bool by_pacemaker; /* Pacemaker's fencer runs the agent */
    bool has_timeout;  /* power_timeout applies, not just Pacemaker's timeout */
    uint64_t power_timeout_ms;
    uint64_t next_level_ms;
    bool hands_over; /* the action is off or reboot, and next_level_after limits it */
    uint64_t power_wait_ms;
    const char *retry_on_text;
    uint64_t retry_on;
    const char *separator;
    const char *unused; /* receives the values of the options that have no effect */
    bool quiet;
    bool verbose;
    bool help;
    bool version;
    char unknown[256]; /* names of ignored options, for the log */
    struct buf input;  /* standard input */
};

/*!
 * \brief Read the options from the command line, or from stdin if there are no arguments
 *
 * \param[in]  stdin_fd  descriptor of standard input
 * \param[out] ret       free with fence_options_done(), even after a failure
 *
 * \return 0; -ERR_PARAM, with option, value and allowed values in \p e; -ERR_SYSTEM; -ERR_TOO_BIG
 */
int fence_options_read(int argc, char **argv, int stdin_fd, struct fence_options *ret,
                       struct err *e) OCF_MUST_CHECK;

void fence_options_done(struct fence_options *o);

/* --- the definitions of the options, for the parser, the metadata and the usage text ---------- */

constexpr int FENCE_OPTIONS_MAX = 64;

struct fence_option {
    struct param param;
    const char *obsoletes; /* older name of the same option; nullptr: there is none */
    char long_name[32];    /* command-line spelling, with '-' instead of '_' */
    char letter;           /* short option; '\0': there is none */
    bool is_flag;          /* the option takes no value on the command line */
    bool no_effect;        /* ignored; accepted for compatibility with fence_aws */
};

/*! \brief All options; the last row has no name. Static storage. */
const struct fence_option *fence_option_table(void);

/* All actions in the metadata; the last row is nullptr. */
extern const char *const fence_action_names[];

/*! \brief Append the metadata as XML. Source: ClusterLabs fence-agents, lib/metadata.rng. */
void fence_metadata_xml(struct buf *ret);

/*! \brief Append the usage text. */
void fence_metadata_usage(struct buf *ret);

#endif
