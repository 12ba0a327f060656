/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_FENCE_CASE_H
#define OCF_AWS_TESTS_FENCE_CASE_H

#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "../fence.h"

/* Runs of the fence agent against a script of EC2's answers, and against programs of a cluster. */

#define OWN    "i-0fedcba9876543210"
#define TARGET "i-0123456789abcdef0"
#define REMOTE "eu-central-1"

/* The options of an action for the node n2. */
#define DO(action) "action=" action "\nnodename=n2\nplug=" TARGET "\n"

#define ANSWER(instances)                                                                          \
    "<DescribeInstancesResponse><reservationSet><item><instancesSet>" instances                    \
    "</instancesSet></item></reservationSet></DescribeInstancesResponse>"
#define INSTANCE(id, state, more)                                                                  \
    "<item><instanceId>" id "</instanceId><instanceState><name>" state                             \
    "</name></instanceState>" more "</item>"

/* Members of a rule. */
#define SHOWS(part, instances) .body = (part), .status = 200, .answer = ANSWER(instances)
/* The id may be in a filter or in the parameter InstanceId. */
#define IS(id, state) .action = "DescribeInstances", SHOWS(".1=" id, INSTANCE(id, state, ""))
#define NOBODY        SHOWS("Action=DescribeInstances", "")
#define FAILS(action, status_, code)                                                               \
    .body = "Action=" action, .status = (status_), .answer = FAKE_EC2_ERROR(code, "m")
#define DENIES(action) FAILS(action, 403, "UnauthorizedOperation")
#define CHANGES(request, before)                                                                   \
    .body = (request), .status = 200,                                                              \
    .answer = "<R><instancesSet><item><previousState><name>" before                                \
              "</name></previousState></item></instancesSet></R>"
#define STOP_FINDS(id, before)                                                                     \
    CHANGES("Action=StopInstances&Version=2016-11-15&InstanceId.1=" id, before)
#define STOPS(id) STOP_FINDS(id, "running")
#define STARTS    CHANGES("Action=StartInstances", "stopped")
#define ALWAYS    .times = FAKE_ALWAYS

/* A member of a case. */
#define FAILED .code = FENCE_EXIT_FAILED

/* Rules. */
#define OWN_ID IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/instance-id", OWN)
/* A read shows the end of a stop, and the answer to another request confirms it. */
#define HAS_STOPPED(id)                                                                            \
    {IS(id, "stopped")},                                                                           \
    {                                                                                              \
        STOP_FINDS(id, "stopped")                                                                  \
    }
#define OWN_RUNS                                                                                   \
    OWN_ID,                                                                                        \
    {                                                                                              \
        IS(OWN, "running")                                                                         \
    }
#define OWN_KEEPS_RUNNING                                                                          \
    OWN_ID,                                                                                        \
    {                                                                                              \
        IS(OWN, "running"), ALWAYS                                                                 \
    }

/* One run of the agent, and what it must do. Members that are not set are not checked. */
struct fence_case {
    const char *name;
    const char *options; /* standard input */
    bool by_pacemaker;
    bool waits; /* afterwards do the work of the background process */
    struct cluster_nodes nodes;
    struct fake_rule script[12];
    int code;
    const char *says[4]; /* parts of the messages */
    const char *never_says;
    const char *sends;   /* a part of requests */
    size_t n_sent;       /* the number of these requests */
    const char *changes; /* see fence_case_changes() */
};

/*! \brief Group fixture: the cluster has no history, and accepts all changes of attributes. */
int fence_case_setup(void **state);

/*! \brief Add the script of a case to that of \p f, and run the case. Returns its messages. */
const char *fence_case_run(struct fake *f, const struct fence_case *c);

/*! \brief Run each case on a node of its own. */
void fence_cases_run(const struct fence_case *cases, size_t n);

/*! \brief The changes of node attributes in the last run: a line with the arguments for each. */
const char *fence_case_changes(void);

#endif
