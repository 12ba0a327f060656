/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROFILE_H
#define OCF_AWS_PROFILE_H

#include "base/buffer.h"
#include "base/error.h"

/*
 * Reads the shared credentials and config files in the same way as the AWS CLI and the SDKs:
 *
 *   - A setting is "KEY = VALUE" or "KEY: VALUE", and may be indented.
 *   - Keys may be in upper or lower case. If a key occurs more than once, the last value is used.
 *   - A '#' or ';' after a blank begins a comment.
 *   - The name of a profile may be in quotes: [profile "my cluster"].
 *
 * Source: AWS SDKs and Tools Reference Guide, "Shared config and credentials files"; botocore's
 * configloader.py. A test compares this parser with configloader.py.
 */

constexpr int PROFILE_FILE_MAX = 1024 * 1024;
constexpr int PROFILE_SETTINGS_MAX = 100000; /* maximum number of settings in one file */

/* The contents of a file; zeroed if the file is missing. */
struct profile_file {
    struct buf text; /* the file's text; the strings of `settings` point into it */
    struct profile_setting *settings;
    size_t n_settings;
};

struct profile_files {
    struct profile_file credentials; /* credentials file, with sections [NAME] */
    struct profile_file config;      /* config file, with sections [profile NAME] and [default] */
    /*
     * The first syntax error in the files, if any. The message gives the line number and never
     * quotes the line, because the line may contain a secret.
     */
    struct err damage;
};

/*! \brief Read an environment variable. As in the SDKs, an empty variable counts as unset. */
const char *aws_getenv(const char *name);

/*!
 * \brief Read the credentials file and the config file
 *
 * \param[in]  credentials_path  the only file to read; it may contain both kinds of section.
 *                               nullptr: read the files that AWS_SHARED_CREDENTIALS_FILE and
 *                               AWS_CONFIG_FILE name, or the files in ~/.aws
 * \param[out] ret               must be zeroed; free with profile_files_done(), even on failure
 *
 * \return 0, even if there are no files in ~/.aws; -ERR_PROFILE when a file cannot be read
 */
int profile_files_read(const char *credentials_path, struct profile_files *ret,
                       struct err *e) OCF_MUST_CHECK;

void profile_files_done(struct profile_files *f);

/*! \brief Check whether a profile exists in one of the files. */
bool profile_exists(const struct profile_files *f, const char *profile);

/*!
 * \brief Find the value of \p key in \p profile; the value may be a secret
 *
 * A value in the credentials file is preferred to a value in the config file. Within a file, a
 * value in [profile NAME] is preferred to a value in [NAME].
 *
 * \return a string that belongs to \p f; nullptr when the profile does not have the key, or its
 * value is empty
 */
const char *profile_value(const struct profile_files *f, const char *profile, const char *key);

/*!
 * \brief Find a setting of \p profile that seems to hold credentials, however it is spelled
 *
 * An example is "export AWS_ACCESS_KEY_ID=...", which the AWS access portal offers for shells.
 *
 * \return the number of its line; 0 if there is none
 */
unsigned profile_line_with_keys(const struct profile_files *f, const char *profile);

/*!
 * \brief Find the endpoint URL that \p profile sets for a service
 *
 * A profile can refer to a [services NAME] section with the setting "services = NAME". A URL in
 * that section takes precedence over the profile's own `endpoint_url`.
 *
 * \param[in] service  the key to look up in that section, e.g. "route_53" (case is ignored)
 *
 * \return a string that belongs to \p f; nullptr when the profile sets no URL for the service
 *
 * Source: AWS SDKs and Tools Reference Guide, "Service-specific endpoints".
 */
const char *profile_endpoint_url(const struct profile_files *f, const char *profile,
                                 const char *service);

/*!
 * \brief Read a small text file that holds a secret, such as a token, and append it to \p ret
 *
 * Logs a warning when other users can read the file.
 *
 * \return 0; -ERR_PROFILE when the file cannot be read, is not a regular file, is writable by all
 *         users, does not fit into \p ret, or has a NUL byte
 */
int profile_read_file(const char *path, struct buf *ret, struct err *e) OCF_MUST_CHECK;

#endif
