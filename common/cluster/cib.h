/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CIB_H
#define OCF_AWS_CIB_H

#include "base/buffer.h"
#include "base/deadline.h"
#include "base/xml.h"

/* --- the programs of the cluster -------------------------------------------------------------- */

constexpr int CIB_OUTPUT_MAX = 16 * 1024 * 1024;

/* Time limit for each of Pacemaker's tools, which block if the cluster daemons hang. */
constexpr int CIB_LIMIT_MS = 5000;

/*!
 * \brief Return the deadline for one of Pacemaker's tools: CIB_LIMIT_MS from now, or the deadline
 * of the action if that is earlier. The result uses clock_system, as program_run() requires
 */
struct deadline cib_deadline(struct deadline action);

/*!
 * \brief Run a program that queries the cluster, until cib_deadline() of \p d at the latest
 *
 * \param[in]     argv    the program and its arguments; ends with nullptr
 * \param[in,out] output  the program's output is appended, even if the program fails
 *
 * \return 0; -ERR_SYSTEM if the exit code is not 0; other errors as program_run()
 */
int cib_ask(const char *const argv[], struct deadline d, struct buf *output,
            struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Parse the XML in the output of a program, without the lines of standard error around it
 *
 * \param[out] ret  free with xml_done()
 */
int cib_parse_output(const char *program, const struct buf *output, struct xml_document **ret,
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

/* The CIB, or its configuration section. Its strings and elements are valid until cib_done(). */
struct cib {
    struct xml_document *document;
    const struct xml_node *root;   /* <configuration> */
    const struct xml_node *status; /* nullptr if only the configuration was read */
    const struct xml_node *resources;
    const struct xml_node *nodes;
    const struct xml_node **devices; /* null-terminated array of the fence devices */
};

/*!
 * \brief Read the configuration with cibadmin
 *
 * \param[out] ret  free with cib_done(), even after a failure
 *
 * \return 0; a negative code if this node runs no cluster
 */
int cib_read(struct deadline d, struct cib *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief As cib_read(), but with the status section. */
int cib_read_all(struct deadline d, struct cib *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief As cib_read_all(), from a file that may be compressed with bzip2. */
int cib_read_file(const char *path, struct deadline d, struct cib *ret,
                  struct err *e) OCF_MUST_CHECK;

/*! \brief As cib_read_all(), from a text whose root is <cib> or has that as a child. */
int cib_parse(const char *text, size_t len, struct cib *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Make a copy that the caller may change. Free \p ret with cib_done(). */
void cib_copy(const struct cib *c, struct cib *ret);

void cib_done(struct cib *c);

/*! \brief Return the value of an XML attribute, or "" if the element has no such attribute. */
const char *cib_attribute(const struct xml_node *n, const char *name);

/*! \brief Check whether an XML attribute of an element has the given value. */
bool cib_is(const struct xml_node *n, const char *name, const char *value);

/*!
 * \brief Find the value of an <nvpair> in the attribute sets of an element
 *
 * \param[in] n          an element such as <primitive>; may be nullptr
 * \param[in] set_name   name of the sets, such as "meta_attributes"
 * \param[in] otherwise  the result if the setting does not exist; may be nullptr
 */
const char *cib_setting(const struct xml_node *n, const char *set_name, const char *name,
                        const char *otherwise);

/*! \brief Return a resource parameter or a node attribute, or nullptr if it is unset or empty. */
const char *cib_parameter(const struct xml_node *n, const char *name);

/*! \brief Return the <nvpair> of a node's transient attribute, or nullptr if there is none. */
const struct xml_node *cib_transient(const struct cib *c, const char *node, const char *name);

/*! \brief Return a transient attribute of a node, else the permanent one, else nullptr. */
const char *cib_node_attribute(const struct cib *c, const char *node, const char *name);

/*! \brief Return an XML attribute as a number, or 0 if it is none. */
uint64_t cib_number(const struct xml_node *n, const char *name);

constexpr int CIB_INFINITY = 1000000;

/*! \brief Parse a score. nullptr and any text that is no score count as 0. */
int cib_score(const char *text);

/*! \brief Parse a Boolean. The result is \p otherwise for nullptr and for any other text. */
bool cib_boolean(const char *text, bool otherwise);

/*! \brief Parse a duration. nullptr and any text that is no duration count as 0. */
uint64_t cib_duration_ms(const char *text);

/*!
 * \brief Parse a time as Pacemaker prints it: "2026-12-31 23:59:59Z", also with a fraction of a
 * second or with " +09:00". Returns 0 for any other text.
 */
uint64_t cib_time_ms(const char *text);

/*! \brief Return the template of a resource, or nullptr if it has none. */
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

#define OCF_CIB OCF_CLEANUP(cib_done)

#endif
