/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "vip/network_managers.h"

#include <limits.h>
#include <stdio.h>

#define STATE   "run/systemd/netif/links/2"
#define MANAGED "ADMIN_STATE=configured\nNETWORK_FILE=/run/systemd/network/10-ens5.network\n"
#define MAIN    "run/systemd/network/10-ens5.network"
#define DROP_IN "etc/systemd/network/10-ens5.network.d/own.conf"
#define IFCFG   "etc/sysconfig/network/ifcfg-ens5"
#define KEEP    "[Network]\nKeepConfiguration="

static void
each_service_that_removes_addresses_is_found(void **state)
{
    static const struct {
        const char *files[3][2];
        const char *id; /* nullptr: none */
    } cases[] = {
        {{{nullptr}}, nullptr},
        {{{STATE, "ADMIN_STATE=unmanaged\n"}}, nullptr},
        {{{STATE, MANAGED}, {MAIN, "[Network]\nDHCP=ipv4\n"}}, "networkd-removes-address"},
        {{{STATE, MANAGED}, {MAIN, KEEP "dhcp\n"}}, "networkd-removes-address"},
        {{{STATE, MANAGED}, {MAIN, KEEP "true\n"}}, nullptr},
        {{{STATE, MANAGED}, {DROP_IN, KEEP " static\r\n"}}, nullptr},
        {{{STATE, MANAGED}, {DROP_IN, "[Network]\n#KeepConfiguration=yes\n"}},
         "networkd-removes-address"},
        {{{STATE, MANAGED}, {MAIN, KEEP "yes\n"}, {DROP_IN, KEEP "no"}},
         "networkd-removes-address"},
        {{{STATE, MANAGED}, {"etc/systemd/network/10-ens6.network.d/own.conf", KEEP "yes\n"}},
         "networkd-removes-address"},
        {{{"etc/systemd/system/timers.target.wants/nm-cloud-setup.timer", ""}},
         "nm-cloud-setup-enabled"},
        {{{IFCFG, "CLOUD_NETCONFIG_MANAGE='yes'\n"}}, "cloud-netconfig-enabled"},
        {{{IFCFG, "CLOUD_NETCONFIG_MANAGE=\"no\"\n"}}, nullptr},
    };
    const struct netif_link link = {.index = 2, .name = "ens5"};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FINDINGS struct findings found = {};
        char root[PATH_MAX];

        (void)snprintf(root, sizeof(root), "%s", fake_path(*state, NUMBER(i)));
        for (size_t k = 0; k < ARRAY_LEN(cases[i].files) && cases[i].files[k][0] != nullptr; k++) {
            fake_file_below(root, cases[i].files[k][0], cases[i].files[k][1]);
        }
        network_managers_check(root, &link, &found);
        assert_int_equal(found.n, cases[i].id != nullptr);
        assert_true(cases[i].id == nullptr || finding_is(&found.items[0], cases[i].id));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(each_service_that_removes_addresses_is_found, fake_setup,
                                        fake_teardown),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
