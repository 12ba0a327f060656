/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fuzz the check of the return paths with answers of EC2. The pieces of the input are the answers
 * for two regions, as in fuzz_ec2_transit_gateways.c, then the route tables of the clients and of
 * the node's subnet, then the results of the route searches.
 */
#include "tests/fuzz.h"

#include "../return_path.h"

FUZZ_XML_MUTATOR

constexpr int REGIONS = 2;

static const char *const names[REGIONS] = {"ap-northeast-1", "ap-northeast-3"};

/* Check that each line is a printable finding. */
static void
check_findings(char *output, struct buf *trace)
{
    char *rest = nullptr;

    for (char *line = strtok_r(output, "\n", &rest); line != nullptr;
         line = strtok_r(nullptr, "\n", &rest)) {
        FUZZ_CHECK(strncmp(line, "ok: ", 4) == 0 || strncmp(line, "ERROR: ", 7) == 0);
        fuzz_line(line);
        fuzz_say(trace, "%s\n", line);
    }
}

/* Redirect stderr to read the findings. Only the FILE changes, not file descriptor 2. */
static void
preflight(struct ocf_ctx *ctx, const struct takeover *t, struct buf *trace)
{
    FILE *before = stderr;
    char *output = nullptr;
    size_t size = 0;
    FILE *file = open_memstream(&output, &size);

    FUZZ_CHECK(file != nullptr);
    stderr = file;
    return_path_check(ctx, t);
    stderr = before;
    FUZZ_CHECK(fclose(file) == 0);
    check_findings(output, trace);
    free(output);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    struct aws_session *s = fuzz_answers(text, len);
    struct aws_session sessions[REGIONS] = {*s, *s};
    struct tgw_region *regions[REGIONS];
    struct takeover t = {.nic = {.vpc_id = FAKE_VPC, .subnet_id = FAKE_SUBNET},
                         .vip = {.addresses = {.n = 2}},
                         .n_regions = REGIONS};
    struct param_addresses *addresses = &t.vip.addresses;
    FAKE_INSTANCE ctx;

    fuzz_node(&ctx);
    (void)fuzz_answers(text, len);
    FUZZ_CHECK(addr_parse("10.1.0.10", &addresses->items[0]));
    FUZZ_CHECK(addr_parse("2001:db8:200::10", &addresses->items[1]));
    for (size_t i = 0; i < REGIONS; i++) {
        sessions[i].region = names[i];
        regions[i] = &t.regions[i];
        regions[i]->session = regions[i]->tgw_session = &sessions[i];
        (void)snprintf(regions[i]->name, AWS_REGION_MAX, "%s", names[i]);
    }
    FUZZ_CHECK(
        tgw_read_regions(s, regions, REGIONS, addresses->items, addresses->n, ctx.deadline) == 0);
    for (size_t i = 0; i < REGIONS; i++) {
        if (!regions[i]->answered) {
            tgw_region_clear(regions[i]);
        }
    }
    preflight(&ctx, &t, trace);
    fuzz_say(trace, "%d\n", fake_instance_exit_code(&ctx));
    tgw_region_clear(regions[0]);
    tgw_region_clear(regions[1]);
}
