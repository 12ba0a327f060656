/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PATCH_H
#define OCF_AWS_PATCH_H

#include "base/xml.h"

/*
 * A change of the CIB that lease_merge() writes in one step. It has only the values that change, so
 * it cannot undo what somebody else has written since the CIB was read.
 */

/*! \brief Return an empty patch. Free it with xml_done(). */
struct xml_document *patch_new();

/*! \brief Return the place of an element of the configuration in the patch; add it if necessary. */
const struct xml_node *patch_place(struct xml_document *patch, const struct xml_node *element);

/*! \brief Return the child of a place with this name and id; add it if necessary. */
const struct xml_node *patch_child(const struct xml_node *place, const char *name, const char *id);

/*! \brief Give the place of an attribute set an <nvpair>. */
void patch_pair(const struct xml_node *set, const char *id, const char *name, const char *value);

/*!
 * \brief Set a value of an element of the configuration
 *
 * \param[in] set_name  such as "instance_attributes"
 */
void patch_setting(struct xml_document *patch, const struct xml_node *element, const char *set_name,
                   const char *name, const char *value);

/*!
 * \brief Remove an element of the configuration that has an id
 *
 * A merge cannot remove anything. So the patch lists the id in the record of the upgrade, and
 * maintenance.c removes the element before the probes, also after an interruption.
 */
void patch_remove(struct xml_document *patch, const struct xml_node *element);

/*! \brief Append the sections of the patch, as lease_merge() takes them. */
void patch_write(const struct xml_document *patch, struct buf *ret);

#endif
