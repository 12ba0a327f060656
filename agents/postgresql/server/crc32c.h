/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_CRC32C_H
#define OCF_AWS_POSTGRESQL_CRC32C_H

#include "base/macros.h"

/* The checksum of WAL records. None of the libraries that the agent uses offers it. */

constexpr uint32_t CRC32C_FIRST = UINT32_MAX;

/*! \brief Continue a checksum. The result is the complement of the last value. */
uint32_t crc32c_add(uint32_t crc, const void *data, size_t len);

#endif
