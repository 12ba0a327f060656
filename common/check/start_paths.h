/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_START_PATHS_H
#define OCF_AWS_START_PATHS_H

#include <stddef.h>

/*
 * Find the paths that command lines and their shell scripts name. This is no shell: it knows words,
 * comments, plain assignments, `cd` and redirections. A path that it misses is only not checked,
 * and one that it invents is missing on all nodes alike, which is no finding.
 */

constexpr int START_PATHS_MAX = 48;

enum path_use {
    PATH_NAMED,   /* as an argument */
    PATH_READ,    /* a file that must exist */
    PATH_RUN,     /* as a command; a name without a slash is in PATH */
    PATH_WRITTEN, /* the directory of a redirection */
    PATH_TARGET,  /* the file of a redirection */
    PATH_MADE,    /* an argument of a command that creates or removes it */
};

struct start_path {
    char *path;
    enum path_use use;
    bool is_script;   /* a shell script, whose paths are in the list too */
    bool is_required; /* the start fails without it, whatever the scripts do */
};

struct start_paths {
    struct start_path *items;
    size_t n;
};

/*! \brief Add a path. If it is known already, the later use in the enum counts. */
void start_paths_add(struct start_paths *list, const char *path, enum path_use use,
                     bool is_required);

/*! \brief Add the paths of a shell command line, and those of the scripts that it runs. */
void start_paths_of_command(struct start_paths *list, const char *line);

void start_paths_done(struct start_paths *list);

#endif
