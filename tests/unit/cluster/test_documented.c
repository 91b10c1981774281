/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The examples of spec/cluster.md: a member understands the one, and computes the other. */

#include <string.h>

#include "base/clock.h"
#include "cluster/core/core.h"
#include "cluster/core/view.h"
#include "cluster/wire/wire.h"
#include "support/check.h"
#include "support/cluster_core.h"
#include "support/document.h"

#define DOCUMENT (TROUPE_SOURCE_DIR "/spec/cluster.md")

#define SELF UINT64_C(0x1122334455667788)
#define SEEKER UINT64_C(0x99aabbccddeeff00)
#define START (1000 * TRP_NS_PER_S)

/* A core that has formed a cluster of its own. */
static trp_cluster_core_t *formed(void)
{
    trp_cluster_core_t *core = NULL;
    trp_cluster_options_t options = {.uid = SELF, .random_seed = 1, .address = "10.0.0.1:7000"};
    REQUIRE_OK(trp_cluster_core_create(&options, START, &core));
    trp_cluster_core_tick(core, START);
    REQUIRE(trp_cluster_core_is_member(core));
    return core;
}

/* How many messages of the type the core wants sent to the seeker; takes all that it wants. */
static size_t sent(trp_cluster_core_t *core, trp_wire_type_t type)
{
    trp_output_t output;
    size_t len = 0;
    while (trp_cluster_core_next(core, &output)) {
        trp_wire_t wire;
        trp_unpack_t items;
        trp_unpack_zone_t *zone = NULL;
        if (output.kind == TRP_OUTPUT_SEND && output.uid == SEEKER) {
            CHECK_OK(
                trp_wire_decode(&zone, trp_view_make(output.data, output.size), &wire, &items));
            trp_unpack_zone_destroy(&zone);
            len += wire.type == type ? 1 : 0;
        }
        trp_output_fini(&output);
    }
    return len;
}

static void who_seeks_as_documented_is_welcomed(void)
{
    uint8_t seek[TRP_MESSAGE_SIZE_MAX];
    size_t size = document_example(DOCUMENT, "seek", seek, sizeof(seek));
    trp_cluster_core_t *core = formed();
    trp_cluster_core_peer_connected(core, START + 1, SEEKER, "10.0.0.2:7000");
    CHECK_EQ_U64(sent(core, TRP_WIRE_WELCOME), 0);
    trp_cluster_core_message(core, START + 1, SEEKER, seek, size);
    CHECK_EQ_U64(sent(core, TRP_WIRE_WELCOME), 1);
    trp_cluster_core_destroy(&core);
}

static void the_digest_is_as_documented(void)
{
    uint8_t example[sizeof(uint64_t)];
    REQUIRE_EQ_U64(document_example(DOCUMENT, "digest", example, sizeof(example)), sizeof(example));
    uint64_t documented = 0;
    for (size_t i = 0; i < sizeof(example); i++) {
        documented = documented << 8 | example[i];
    }
    trp_cluster_core_t *core = formed();
    CHECK_EQ_U64(trp_view_digest(core), documented);
    trp_cluster_core_destroy(&core);
}

static const check_case_t cases[] = {
    CHECK_CASE(who_seeks_as_documented_is_welcomed),
    CHECK_CASE(the_digest_is_as_documented),
};

CHECK_MAIN("cluster.documented", cases)
