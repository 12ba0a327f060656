/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CIB_H
#define OCF_AWS_CIB_H

#include "base/xml.h"
#include "ocf/agent.h"

/* --- the programs of the cluster -------------------------------------------------------------- */

#define CIB_OUTPUT_MAX (16 * 1024 * 1024)

/* Time limit for each of Pacemaker's tools, which block if the cluster daemons hang. */
#define CIB_LIMIT_MS 5000

/*!
 * \brief Return the deadline for one of Pacemaker's tools: CIB_LIMIT_MS from now, or the deadline
 * of the action if that is earlier. The result uses clock_system, as program_run() requires
 */
struct deadline cib_deadline(struct deadline action);

/*!
 * \brief Run a program that queries the cluster, until cib_deadline() of \p d at the latest
 *
 * \param[in]     argv    the program and its arguments; ends with NULL
 * \param[in,out] output  the program's output is appended, even if the program fails
 *
 * \return 0; -ERR_SYSTEM if the exit code is not 0; other errors as program_run()
 */
int cib_ask(const char *const argv[], struct deadline d, struct buf *output,
            struct err *e) OCF_MUST_CHECK;

/*! \brief Like cib_ask(), but parse the output as XML. Free \p ret with xml_done(). */
int cib_ask_xml(const char *const argv[], struct deadline d, struct xml_document **ret,
                struct err *e) OCF_MUST_CHECK;

/*
 * XPath condition for a <resource> of crm_mon or crm_simulate that has the promoted role. Pacemaker
 * prints "Master" before version 2.1, and if it was built with --enable-compat-2.0, as in SLES 15.
 */
#define CIB_IS_PROMOTED "(@role='Promoted' or @role='Master')"

/* --- the configuration of the cluster --------------------------------------------------------- */

/* The configuration section of the CIB. Its strings and elements are valid until cib_done(). */
struct cib {
    struct xml_document *document;
    const struct xml_node *root; /* <configuration> */
    const struct xml_node *resources;
    const struct xml_node *nodes;
    const struct xml_node **devices; /* NULL-terminated array of the fence devices */
    unsigned missing;                /* number of problems that were printed */
};

/*!
 * \brief Read the configuration with cibadmin
 *
 * \param[out] ret  free with cib_done(), even after a failure
 *
 * \return 0; a negative code if this node runs no cluster
 */
int cib_read(struct deadline d, struct cib *ret, struct err *e) OCF_MUST_CHECK;

void cib_done(struct cib *c);

/*! \brief Return the value of an XML attribute, or "" if the element has no such attribute. */
const char *cib_attribute(const struct xml_node *n, const char *name);

/*! \brief Check whether an XML attribute of an element has the given value. */
bool cib_is(const struct xml_node *n, const char *name, const char *value);

/*!
 * \brief Find the value of an <nvpair> in the attribute sets of an element
 *
 * \param[in] n          an element such as <primitive>; may be NULL
 * \param[in] set_name   name of the sets, such as "meta_attributes"
 * \param[in] otherwise  the result if the setting does not exist; may be NULL
 */
const char *cib_setting(const struct xml_node *n, const char *set_name, const char *name,
                        const char *otherwise);

/*! \brief Return a resource parameter or a node attribute, or NULL if it is unset or empty. */
const char *cib_parameter(const struct xml_node *n, const char *name);

/*! \brief Return the template of a resource, or NULL if it has none. */
const struct xml_node *cib_template(const struct cib *c, const struct xml_node *resource);

/*! \brief Return a cluster property, or \p otherwise if the property is not set. */
const char *cib_property(const struct cib *c, const char *name, const char *otherwise);

/*!
 * \brief Return the name that this cluster uses for a property that Pacemaker 3.0.2 has renamed
 *
 * If the property is set under both names, the new name takes precedence.
 */
const char *cib_property_name(const struct cib *c, const char *new_name, const char *old_name);

/*! \brief Check whether the cluster fences by the action `off` instead of `reboot`. */
bool cib_fences_by_off(const struct cib *c);

/*! \brief Check whether a fence device uses fence_ec2_instance or fence_aws. */
bool cib_is_for_ec2(const struct xml_node *device);

/* --- checks of validate-all with OCF_CHECK_LEVEL=10 ------------------------------------------- */

/*! \brief Print a problem, and the command that solves it, as a warning: "PROBLEM: COMMAND". */
void cib_missing(struct cib *c, const char *format, ...) OCF_PRINTF(2, 3);

/*! \brief Check the resource's stickiness, operations and location constraints. */
void resource_settings_check(const struct ocf_ctx *ctx, struct cib *c);

/*! \brief Report each data volume that could hang without getting its node fenced. */
void volume_settings_check(struct cib *c);

/*!
 * \brief Check whether each node can be fenced, and store any problem in the node's attribute
 *        `fencing-problem`
 *
 * Each call that EC2 refuses appears in the audit logs, so the function asks EC2 in only three
 * cases: once a day; when the fence devices or the nodes have changed; and when an operator runs a
 * validation.
 *
 * \param[in] is_validation  if true, also print the problems as findings of validate-all
 */
void fencing_trial(struct ocf_ctx *ctx, struct cib *c, bool is_validation);

#endif
