/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "cluster/cluster_nodes.h"

#include <stdlib.h>

/* Recorded from Corosync 3.1.7; n2 has left. */
#define CMAP                                                                                       \
    "cat <<'END'\n"                                                                                \
    "nodelist.local_node_pos (u32) = 0\n"                                                          \
    "nodelist.node.0.name (str) = n1\n"                                                            \
    "nodelist.node.0.nodeid (u32) = 1\n"                                                           \
    "nodelist.node.0.ring0_addr (str) = 10.0.2.10\n"                                               \
    "nodelist.node.1.name (str) = n2\n"                                                            \
    "nodelist.node.1.nodeid (u32) = 2\n"                                                           \
    "nodelist.node.1.ring0_addr (str) = n2.example\n"                                              \
    "nodelist.node.1.ring1_addr (str) = n2-b.example\n"                                            \
    "nodelist.node.2.nodeid (u32) = 12\n"                                                          \
    "nodelist.node.2.ring0_addr (str) = n3.example\n"                                              \
    "runtime.members.1.ip (str) = r(0) ip(10.0.2.10) \n"                                           \
    "runtime.members.1.status (str) = joined\n"                                                    \
    "runtime.members.2.ip (str) = r(0) ip(10.0.4.10) r(1) ip(10.1.4.10) \n"                        \
    "runtime.members.2.status (str) = left\n"                                                      \
    "END"

#define CIB                                                                                        \
    "cat <<'END'\n"                                                                                \
    "<nodes>\n"                                                                                    \
    "  <node id='1' uname='n1'/>\n"                                                                \
    "  <node id='2' uname='n2'><instance_attributes id='nodes-2'>\n"                               \
    "    <nvpair id='x' name='ec2-instance' value='i-0123456789abcdef2'/>\n"                       \
    "  </instance_attributes></node>\n"                                                            \
    "  <node id='12' uname='n3'><instance_attributes id='nodes-12'>\n"                             \
    "    <nvpair id='y' name='ec2-vpc' value='vpc-0123456789abcdef0 10.0.6.11'/>\n"                \
    "  </instance_attributes></node>\n"                                                            \
    "  <node id='r1' uname='r1' type='remote'/>\n"                                                 \
    "</nodes>\n"                                                                                   \
    "END"

static struct deadline
soon(void)
{
    return deadline_in(&clock_system, nullptr, 30000, -1);
}

static void
assert_node(const struct cluster_nodes *all, const char *name, const char *address,
            const char *instance)
{
    const struct cluster_node *n = cluster_nodes_find(all, name);
    char text[ADDR_TEXT_MAX] = "";

    assert_non_null(n);
    assert_string_equal(n->n_addresses == 0 ? "" : addr_text(&n->addresses[0], text), address);
    assert_string_equal(n->instance, instance);
}

static void
cluster_nodes_read_joins_corosync_and_the_configuration(void **)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes all = {};
    struct err e = {};

    fake_program("corosync-cmapctl", CMAP);
    fake_program("cibadmin", CIB);
    fake_program("getent", "echo '10.0.6.10       STREAM n3.example'");
    assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
    assert_int_equal(all.n, 4);
    assert_node(&all, "n1", "10.0.2.10", "");
    assert_node(&all, "n2", "10.0.4.10", "i-0123456789abcdef2");
    assert_node(&all, "n3", "10.0.6.10", "");
    assert_node(&all, "r1", "", "");
    assert_null(cluster_nodes_find(&all, "n"));
    assert_true(all.is_complete && all.items[0].is_member && !all.items[1].is_member);
    assert_int_equal(all.items[1].n_addresses, 2);
    assert_string_equal(ADDR_TEXT(&all.items[1].addresses[1]), "10.1.4.10");
    assert_string_equal(all.items[1].vpc_id, "");
    assert_string_equal(all.items[2].vpc_id, "vpc-0123456789abcdef0");
    assert_ptr_equal(cluster_nodes_find_instance(&all, "i-0123456789abcdef2"),
                     cluster_nodes_find(&all, "n2"));
    assert_null(cluster_nodes_find_instance(&all, "i-0123456789abcdef0"));
    /* Only the host name of the node that Corosync has never seen is resolved. */
    assert_string_equal(fake_program_arguments(),
                        "nodelist.\nruntime.members.\nruntime.totem.pg.mrp.srp.members.\n"
                        "totem.clear_node_high_bit\nahosts\nn3.example\n"
                        "--query\n--scope=nodes\n");
}

static void
cluster_nodes_read_needs_only_one_of_both(void **)
{
    struct cluster_nodes all = {};
    struct err e = {};

    fake_program("getent", "exit 2");
    fake_program("corosync-cmapctl", CMAP);
    fake_program("cibadmin", "exit 102");
    assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
    assert_int_equal(all.n, 2);
    assert_false(all.is_complete);
    assert_node(&all, "n2", "10.0.4.10", "");
    cluster_nodes_done(&all);

    fake_program("cibadmin", CIB);
    assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
    assert_node(&all, "n3", "10.0.6.11", ""); /* the record stands in for the host name */
    cluster_nodes_done(&all);

    fake_program("corosync-cmapctl", "exit 1"); /* as on a remote node */
    fake_program("cibadmin", CIB);
    assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
    assert_int_equal(all.n, 4);
    assert_node(&all, "n2", "", "i-0123456789abcdef2");
    cluster_nodes_done(&all);

    fake_program("cibadmin", "exit 102");
    assert_true(cluster_nodes_read(soon(), &all, &e) < 0);
    assert_string_equal(e.text, "corosync-cmapctl finds no cluster (exit code 1)");
    assert_null(all.items);
}

/* Like corosync-cmapctl, print the keys that begin with an argument. */
#define CMAP_OF(keys) "for prefix; do printf '%s\\n' " keys " | grep \"^$prefix\"; done; exit 0"

/* The keys are those of exec/main.c in Corosync 2.4.6. */
#define MEMBER_OF_2_4(id, address, status)                                                         \
    " 'runtime.totem.pg.mrp.srp.members." id ".ip (str) = r(0) ip(" address ") '"                  \
    " 'runtime.totem.pg.mrp.srp.members." id ".status (str) = " status "'"

static void
members_of_corosync_2_are_known(void **)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes all = {};
    struct err e = {};

    fake_program("corosync-cmapctl",
                 CMAP_OF("'nodelist.node.0.nodeid (u32) = 1' "
                         "'nodelist.node.0.ring0_addr (str) = n1' "
                         "'nodelist.node.1.nodeid (u32) = 2' "
                         "'nodelist.node.1.ring0_addr (str) = n2'" MEMBER_OF_2_4(
                             "1", "10.0.2.10", "joined") MEMBER_OF_2_4("2", "10.0.4.10", "left")));
    fake_program("cibadmin", CIB);
    fake_program("getent", "exit 2");
    assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
    assert_true(all.items[0].is_member && !all.items[1].is_member);
    assert_node(&all, "n2", "10.0.4.10", "i-0123456789abcdef2");
    assert_true(cluster_node_is_still_member(&all.items[0], soon()));
    assert_false(cluster_node_is_still_member(&all.items[1], soon()));
}

static void
node_without_a_number_has_that_of_its_address(void **)
{
#define NODE "'nodelist.node.0.ring0_addr (str) = 172.31.0.10'"
    static const struct {
        const char *cmap;
        const char *cib;
    } cases[] = {
        {CMAP_OF(NODE MEMBER_OF_2_4("2887712778", "172.31.0.10", "joined")),
         "echo '<nodes><node id=\"2887712778\" uname=\"n1\"/></nodes>'"},
        {CMAP_OF(NODE " 'totem.clear_node_high_bit (str) = yes'" MEMBER_OF_2_4(
             "740229130", "172.31.0.10", "joined")),
         "echo '<nodes><node id=\"740229130\" uname=\"n1\"/></nodes>'"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes all = {};
        struct err e = {};

        fake_program("corosync-cmapctl", cases[i].cmap);
        fake_program("cibadmin", cases[i].cib);
        assert_int_equal(cluster_nodes_read(soon(), &all, &e), 0);
        assert_node(&all, "n1", "172.31.0.10", "");
        assert_true(all.items[0].is_member);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cluster_nodes_read_joins_corosync_and_the_configuration),
        cmocka_unit_test(cluster_nodes_read_needs_only_one_of_both),
        cmocka_unit_test(members_of_corosync_2_are_known),
        cmocka_unit_test(node_without_a_number_has_that_of_its_address),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
