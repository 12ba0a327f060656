/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_INSTALLED_H
#define OCF_AWS_INSTALLED_H

/*! \brief Return the path of a file in /usr/libexec/ocf-aws, or in the build of this program. */
const char *installed_path(const char *name);

#endif
