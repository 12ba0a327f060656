/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FAULTS_H
#define OCF_AWS_FAULTS_H

#include "findings/finding.h"

/*
 * Pacemaker keeps only the first exit reason of a degraded monitor, and keeps it after the fault
 * has ended. So each monitor also keeps its fault, as the XML of a finding, in a transient
 * attribute for as long as the fault lasts. crm_mon does not show these attributes.
 */

#define FAULT_ATTRIBUTE_PREFIX    "#aws-fault-"    /* followed by RESOURCE#INTERVAL, in ms */
#define REPAIRED_ATTRIBUTE_PREFIX "#aws-repaired-" /* followed by RESOURCE; the last repair */

/*
 * Followed by RESOURCE; the last error that a start has waited for. This attribute is private,
 * because a change of the CIB would hold up all other recoveries until the start has ended. It is
 * never deleted, and counts only while the start that has set it is pending.
 */
#define AWAITED_ATTRIBUTE_PREFIX "aws-awaited-"

/* XPath of the pending starts of our agents, below a <node_state>. */
#define PENDING_STARTS "lrm/*/*[@provider='aws']/lrm_rsc_op[@operation='start'][@op-status=-1]"

/* generic-service has this attribute, followed by RESOURCE, while it cannot end its service. */
#define ORIGIN_ATTRIBUTE_PREFIX "#aws-origin-"
#define ORIGIN_ADOPTED          "adopted"   /* the service was started outside the cluster */
#define ORIGIN_DELEGATED        "delegated" /* the start has left the service to another program */
#define ORIGIN_UNSTOPPABLE      "unstoppable" /* one of these, and the stop command does nothing */

/*! \brief Add the finding for the fault of a monitor. */
void faults_add(struct findings *list, enum clients clients, const struct err *e);

/*! \brief Add the finding in the value of such an attribute. Returns nullptr if it has none. */
struct finding *faults_parse(struct findings *list, const char *value);

#endif
