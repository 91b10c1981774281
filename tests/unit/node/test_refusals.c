/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the refusals that are kept for the tools. */

#include "node/refusals.h"

#include <stdio.h>
#include <string.h>

#include "support/check.h"

static trp_link_event_t event_of(trp_link_event_kind_t kind, troupe_err_t reason, uint64_t uid,
                                 const char *address)
{
    trp_link_event_t event = {.kind = kind, .reason = reason, .uid = uid};
    (void)snprintf(event.address, sizeof(event.address), "%s", address);
    return event;
}

static void note_refusal(trp_refusals_t *refusals, uint64_t uid, const char *address, uint64_t now)
{
    trp_link_event_t event = event_of(TRP_LINK_EVENT_REFUSED, TROUPE_ECLUSTER, uid, address);
    trp_refusals_note(refusals, &event, now);
}

static void one_that_comes_again_and_again_is_one_row(void)
{
    trp_refusals_t refusals;
    trp_refusal_row_t rows[TRP_REFUSALS_MAX];
    trp_refusals_init(&refusals);
    note_refusal(&refusals, 1, "a:1", 10);
    note_refusal(&refusals, 2, "b:1", 20);
    note_refusal(&refusals, 3, "a:1", 30); /* The same, started anew. */
    REQUIRE(trp_refusals_copy(&refusals, rows) == 2);
    CHECK_EQ_STR(rows[0].event.address, "b:1");
    CHECK_EQ_STR(rows[1].event.address, "a:1");
    CHECK_EQ_U64(rows[1].event.uid, 3);
    CHECK_EQ_U64(rows[1].count, 2);
    CHECK_EQ_U64(rows[1].at, 30);
    trp_refusals_fini(&refusals);
}

static void the_oldest_makes_room(void)
{
    trp_refusals_t refusals;
    trp_refusal_row_t rows[TRP_REFUSALS_MAX];
    trp_refusals_init(&refusals);
    for (uint64_t i = 1; i <= TRP_REFUSALS_MAX + 3; i++) {
        char address[16];
        (void)snprintf(address, sizeof(address), "a:%u", (unsigned)i);
        note_refusal(&refusals, i, address, i);
    }
    REQUIRE(trp_refusals_copy(&refusals, rows) == TRP_REFUSALS_MAX);
    CHECK_EQ_U64(rows[0].event.uid, 4);
    CHECK_EQ_U64(rows[TRP_REFUSALS_MAX - 1].event.uid, TRP_REFUSALS_MAX + 3);
    trp_refusals_fini(&refusals);
}

static void who_is_linked_after_all_is_forgotten(void)
{
    trp_refusals_t refusals;
    trp_refusal_row_t rows[TRP_REFUSALS_MAX];
    trp_refusals_init(&refusals);
    note_refusal(&refusals, 1, "a:1", 1);
    note_refusal(&refusals, 2, "b:1", 2);
    note_refusal(&refusals, 3, "c:1", 3);
    trp_link_event_t failed = event_of(TRP_LINK_EVENT_FAILED, TROUPE_EAUTH, 0, "d:1");
    trp_refusals_note(&refusals, &failed, 4); /* A wrong key. */
    failed = event_of(TRP_LINK_EVENT_FAILED, TROUPE_EUNREACHABLE, 0, "e:1");
    trp_refusals_note(&refusals, &failed, 5);
    trp_link_event_t up = event_of(TRP_LINK_EVENT_UP, TROUPE_OK, 9, "a:1");
    trp_refusals_note(&refusals, &up, 6);
    up = event_of(TRP_LINK_EVENT_DIALLED, TROUPE_OK, 2, "other:1");
    trp_refusals_note(&refusals, &up, 7);
    REQUIRE(trp_refusals_copy(&refusals, rows) == 2);
    CHECK_EQ_STR(rows[0].event.address, "c:1");
    CHECK_EQ_STR(rows[1].event.address, "d:1");
    trp_refusals_fini(&refusals);
}

static const check_case_t cases[] = {
    CHECK_CASE(one_that_comes_again_and_again_is_one_row),
    CHECK_CASE(the_oldest_makes_room),
    CHECK_CASE(who_is_linked_after_all_is_forgotten),
};

CHECK_MAIN("node.refusals", cases)
