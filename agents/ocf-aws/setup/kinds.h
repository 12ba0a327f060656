/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KINDS_H
#define OCF_AWS_KINDS_H

/* A kind of value of an option of `setup`. */
struct kind {
    const char *name;
    const char *pattern;                /* an extended regular expression, or nullptr */
    bool (*is_valid)(const char *text); /* a further check, or nullptr */
    const char *english;
    const char *japanese;
};

/*! \brief Return the kind of this name, or nullptr. */
const struct kind *kind_named(const char *name);

bool kind_allows(const struct kind *kind, const char *text);

/*! \brief Check whether a network has an address, a range a TCP port, or a domain a host name. */
bool kind_contains(const char *whole, const char *item);

/*! \brief Return the port of a value of the kind `url`. */
const char *kind_port_of_url(const char *url);

#endif
