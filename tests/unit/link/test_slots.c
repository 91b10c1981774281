/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the slots of inbound connections, when ZeroMQ's I/O threads report events out of order. */

#include "base/clock.h"
#include "net/link/socket/connection_slots.h"
#include "support/check.h"

#define FD 7

enum { PAST_NONE, PAST_WAITING, PAST_EVICTED, PASTS };

/* An earlier connection leaves its slot behind if its end is reported before its beginning. */
static void a_connection_may_join_a_session_before_it_is_reported(void)
{
    for (int past = 0; past < PASTS; past++) {
        trp_connection_slots_t slots;
        trp_connection_slots_init(&slots, 4);
        CHECK_OK(past == PAST_NONE ? TROUPE_OK : trp_connection_slots_add(&slots, FD, 1));
        CHECK(past != PAST_EVICTED || trp_connection_slots_end_first(&slots) == FD);

        trp_connection_slots_hold(&slots, FD, &slots);
        CHECK_OK(trp_connection_slots_add(&slots, FD, 2));
        CHECK_EQ_U64(slots.len, 1);
        CHECK_EQ_U64(trp_connection_slots_first(&slots), TRP_CLOCK_NEVER);
        CHECK(trp_list_is_empty(&slots.unverified));

        trp_connection_slots_release(&slots, FD, &slots, 3);
        CHECK_EQ_U64(trp_connection_slots_first(&slots), 3);
        trp_connection_slots_fini(&slots);
    }
}

static void late_messages_of_closed_connections_take_no_slot(void)
{
    trp_connection_slots_t slots;
    trp_connection_slots_init(&slots, 4);
    for (int fd = 0; fd < 100; fd++) {
        trp_connection_slots_hold(&slots, fd, &slots);
        trp_connection_slots_release(&slots, fd, &slots, 1);
    }
    CHECK_OK(trp_connection_slots_add(&slots, 100, 2));
    CHECK_EQ_U64(slots.len, 1);
    CHECK_EQ_U64(trp_connection_slots_first(&slots), 2);
    trp_connection_slots_fini(&slots);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_connection_may_join_a_session_before_it_is_reported),
    CHECK_CASE(late_messages_of_closed_connections_take_no_slot),
};

CHECK_MAIN("link.slots", cases)
