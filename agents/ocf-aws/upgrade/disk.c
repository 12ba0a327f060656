/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Convert the replicated disks of 0.2.0 and 0.3.0. Their data and DRBD's metadata stay as they are.
 */
#include "upgrade/disk.h"

#include "cli/installed.h"
#include "cluster/resources.h"
#include "data/data_program.h"
#include "upgrade/patch.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <regex.h>
#include <stdio.h>
#include <sys/stat.h>

static const char *
name_of(const struct operation *op, const struct xml_node *disk)
{
    return pool_format("%s", resource_parameter(op->o.cib, disk, "drbd_resource", ""));
}

static const char *
configuration_of(const struct operation *op, const struct xml_node *disk)
{
    return pool_format("%s", resource_parameter(op->o.cib, disk, "drbdconf", "/etc/drbd.conf"));
}

/* --- the nodes that have the data --- */

/* With further nodes, only DRBD's configuration tells which two have the disk. */
static enum status
find_data_nodes(struct operation *op, const struct xml_node *disk, const char *ret[static 2])
{
    const char *const argv[] = {"drbdadm",  "--config-file",   configuration_of(op, disk),
                                "dump-xml", name_of(op, disk), nullptr};
    const struct xml_node **nodes = SELECT(op->o.cib->nodes, "node");
    OCF_XML struct xml_document *dump = nullptr;
    bool has_two = xml_select(op->o.cib->nodes, "node[3]") == nullptr;
    size_t n = 0;

    if (!has_two && cib_ask_xml(argv, operation_limit(op, CIB_LIMIT_MS), &dump, nullptr) < 0) {
        return GIVE_UP(op, "drbdadm does not show the disk of %s; run this on a node that has it",
                       "drbdadm で %s のディスクを確認できません。そのディスクを持つノードで"
                       "実行してください",
                       resource_id(disk));
    }
    for (; *nodes != nullptr; nodes++) {
        const char *node = cib_attribute(*nodes, "uname");

        if (has_two || xml_select(xml_root(dump, nullptr), "//host[@name='%s']", node) != nullptr) {
            ret[n++ % 2] = node;
        }
    }
    if (n != 2) {
        return GIVE_UP(op, "the disk of %s is on %zu nodes of the cluster, instead of two",
                       "%s のディスクを持つクラスターのノードが、2 台ではなく %zu 台です",
                       resource_id(disk), n);
    }
    return STATUS_OK;
}

static void
confine(const struct cib *c, const struct xml_node *clone, const char *const nodes[static 2],
        struct xml_document *patch)
{
    const char *id = pool_format("%s-on-data-nodes", resource_id(clone));
    const struct xml_node *location =
        patch_child(patch_place(patch, xml_find(c->root, "constraints")), "rsc_location", id);
    const struct xml_node *rule = patch_child(location, "rule", pool_format("%s-rule", id));

    patch_setting(patch, clone, "meta_attributes", "clone-max", "2");
    xml_set_attribute(location, "rsc", resource_id(clone));
    xml_set_attribute(location, "resource-discovery", "never");
    xml_set_attribute(rule, "score", "-INFINITY");
    xml_set_attribute(rule, "boolean-op", "and");
    for (size_t i = 0; i < 2; i++) {
        const struct xml_node *term =
            patch_child(rule, "expression", pool_format("%s-not-%s", id, nodes[i]));

        xml_set_attribute(term, "attribute", "#uname");
        xml_set_attribute(term, "operation", "ne");
        xml_set_attribute(term, "value", nodes[i]);
    }
}

enum status
disk_confine(struct operation *op, const struct outdated *x, struct xml_document *patch)
{
    const struct xml_node *clone = x->element;
    const struct xml_node *check =
        xml_select(op->o.cib->resources,
                   "clone[contains('%s', 'drbd-clone')][not(meta_attributes/*[@name='clone-max'])]"
                   "[@id = concat(substring-before('%s', 'drbd-clone'), 'volume-clone')]",
                   resource_id(clone), resource_id(clone));
    const char *nodes[2] = {"", ""};

    STEP(find_data_nodes(op, x->resource, nodes));
    confine(op->o.cib, clone, nodes, patch);
    if (check != nullptr) {
        confine(op->o.cib, check, nodes, patch);
    }
    return STATUS_OK;
}

/* --- the handler fence-peer --- */

/* The setting, and its command. That may lack the quotes if it has no options. */
static const char direct_handler[] =
    "^([^#\n]*\\<fence-peer[ \t]+)\"?(/[^ \t\n\";]*/crm-fence-peer(\\.9)?\\.sh[^\n\";]*)\"?";

/* After a power loss the file must be whole, or DRBD would not start. It keeps its owner and mode.
 */
static bool
replace_file(const char *path, const struct stat *old, const char *text)
{
    const char *temporary = pool_format("%s.ocf-aws-new", path);
    OCF_FREE char *copy = must_have(strdup(path));
    OCF_CLOSE int directory_fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    OCF_CLOSE int fd = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);

    return fd >= 0 && directory_fd >= 0 && dprintf(fd, "%s", text) >= 0 &&
           fchown(fd, old->st_uid, old->st_gid) == 0 && fchmod(fd, old->st_mode & ALLPERMS) == 0 &&
           fsync(fd) == 0 && rename(temporary, path) == 0 && fsync(directory_fd) == 0;
}

/* Returns false with errno set. */
static bool
wrap_handlers(const char *name, const regex_t *pattern)
{
    OCF_FREE char *path = realpath(name, nullptr);
    OCF_CLOSE int fd = path == nullptr ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    OCF_BUF struct buf old = BUF_INIT_SECRET(POOL_TEXT_MAX);
    OCF_BUF struct buf new = BUF_INIT_SECRET(2 * POOL_TEXT_MAX);
    struct stat status;
    regmatch_t m[3];
    const char *rest = nullptr;

    if (fd < 0 || fstat(fd, &status) < 0 || buf_read(&old, fd) < 0) {
        return false;
    }
    for (rest = buf_str(&old); regexec(pattern, rest, ARRAY_LEN(m), m, 0) == 0;
         rest += m[0].rm_eo) {
        buf_addf(&new, "%.*s\"/usr/libexec/ocf-aws/drbd-fence-peer %.*s\"", m[1].rm_eo, rest,
                 m[2].rm_eo - m[2].rm_so, rest + m[2].rm_so);
    }
    return new.len == 0 || (buf_adds(&new, rest) == 0 && replace_file(path, &status, new.data));
}

/* drbdadm reads these files each time that the kernel calls the handler. */
enum status
disk_wrap_handler(struct operation *op, const struct outdated *x)
{
    OCF_CLEANUP(globfree) glob_t files = {};
    OCF_CLEANUP(regfree) regex_t pattern = {};

    if (regcomp(&pattern, direct_handler, REG_EXTENDED | REG_NEWLINE) != 0) {
        no_memory();
    }
    (void)glob(
        pool_format("{%s,/etc/drbd.d/*.conf,/etc/drbd.d/*.res}", configuration_of(op, x->resource)),
        GLOB_BRACE, nullptr, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        if (!wrap_handlers(files.gl_pathv[i], &pattern)) {
            return GIVE_UP(op, "cannot change %s: %s", "%s を変更できません: %s", files.gl_pathv[i],
                           strerror(errno));
        }
    }
    return STATUS_OK;
}

/* --- the shared secret --- */

enum status
disk_give_secret(struct operation *op, const struct outdated *x)
{
    const char *const argv[] = {installed_path("drbd-secret"), name_of(op, x->resource),
                                op->call->option[OPTION_SECRET], nullptr};

    return data_program_run(op, resource_id(x->resource), argv);
}
