/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of what a node knows of others' services. */

#include "rpc/discovery/directory.h"

#include <string.h>

#include "calc.h"
#include "support/check.h"

/* A node that comes back in ever new versions, as it may in years, or on purpose. */
static void versions_that_are_gone_are_forgotten(void)
{
    enum { VERSIONS = 5000 };
    trp_servant_info_t info = {.servant = {7, 1}, .is_reachable = true, .name = "calc.desk"};
    trp_service_directory_t known;
    trp_entry_t *entry = NULL;
    trp_unjudged_t unjudged;
    trp_service_directory_init(&known);
    REQUIRE_OK(trp_service_directory_open(&known, &calc_desk_service, &entry));
    for (uint32_t i = 1; i <= VERSIONS; i++) {
        info.contract = i;
        REQUIRE_OK(trp_service_directory_set_node(&known, 7, &info, 1));
        REQUIRE(trp_service_directory_take_unjudged(&known, &unjudged));
        CHECK_EQ_U64(unjudged.contract, i);
        trp_service_directory_judge(&known, &unjudged, TRP_JUDGEMENT_GOOD, NULL);
    }
    uint32_t kept = 0;
    bool is_last_kept = false;
    for (const trp_verdict_on_t *verdict = entry->verdicts; verdict != NULL;
         verdict = verdict->next) {
        kept++;
        is_last_kept = is_last_kept || verdict->contract == VERSIONS;
    }
    CHECK_LE_U64(kept, 100);
    CHECK(is_last_kept);
    trp_service_directory_fini(&known);
}

static const check_case_t cases[] = {
    CHECK_CASE(versions_that_are_gone_are_forgotten),
};

CHECK_MAIN("rpc.known", cases)
