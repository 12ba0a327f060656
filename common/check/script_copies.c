/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the scripts for PostgreSQL that an operator has copied to /srv, where no upgrade mends them.
 */
#include "check/node_checks.h"
#include "cluster/resources.h"

#include <string.h>
#include <sys/stat.h>

#define COPY "/srv/postgresql-node.sh"
#define PSQL "/usr/libexec/ocf-aws/postgresql-psql"

void
script_copies_check(const struct cib *c, const struct xml_node *resource, struct findings *ret)
{
    struct stat status;

    /* The scripts work only with a resource of this name. `upgrade` converts three nodes. */
    if (strcmp(resource_id(resource), "db") != 0 || !resource_has_type(c, resource, "pgsql") ||
        lstat(COPY, &status) < 0) {
        return;
    }
    /* The migration replaces the copy by a link, and changes the resource when all nodes have one.
     */
    if (!S_ISLNK(status.st_mode)) {
        FINDING(ret, "scripts-copied", "resource", resource_id(resource), "file", COPY);
    } else if (strcmp(resource_parameter(c, resource, "psql", ""), PSQL) != 0) {
        FINDING(ret, "scripts-half-migrated", "resource", resource_id(resource), "parameter",
                "psql");
    }
}
