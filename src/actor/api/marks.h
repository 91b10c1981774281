/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Every level of memory use at which a node changes its behavior: the name, the fraction of the ceiling, and the effect
 * above it. scripts/lib/marks.py copies this table into the manual. Each mark needs a test that fails without it.
 *
 * A wait helps only if it frees memory. So the marks between CACHES and CEILING divide the memory that is not pinned
 * (trp_depot_pin):
 *
 *     0 ........ pinned ........ pinned + fraction * (ceiling - pinned) ........ ceiling
 *
 * The bound of a single queue or cache is not a mark. Its divisor is a constant whose name ends in _SHARE.
 *
 * Thread rule: pure. */

#ifndef TROUPE_ACTOR_API_MARKS_H
#define TROUPE_ACTOR_API_MARKS_H

#include <stddef.h>

#include "base/attr.h"

/* clang-format off */
#define TRP_MARKS(X) \
    X(CACHES,      1, 16, "The node keeps no large scratch buffers, and copies received bodies into its pools.") \
    X(DEFERRAL,    1,  4, "A publish to many subscribers waits as one message in an actor `/relay-N`. Senders to a blocked dispatcher wait sooner.") \
    X(LOSSY,      29, 64, "A subscriber that allows drops, and is 250 ms behind, drops early. Large backlogs go first. Hung subscribers get no loan. Mail for a blocked dispatcher is dropped, or holds up its link.") \
    X(PRODUCERS,   1,  2, "Threads wait to send over 512 bytes. Actors that send more than they take are parked.") \
    X(BACKLOGS,    5,  8, "Receivers have no space for backlogs. Below, each may take as much as is left.") \
    X(BURSTS,     23, 32, "A callback's burst to topics or other nodes gets `TROUPE_EOVERLOAD`.") \
    X(INTAKE,      3,  4, "Links and ports wait, and take turns as memory is freed.") \
    X(RECOVERY,    4,  5, "If use has reached the limit, sends go on failing.") \
    X(PRIORITY,    7,  8, "Priority topics from other nodes wait, and so does every relay. A stalled receiver takes no mail.") \
    X(READERS,    31, 32, "Over 512 bytes, an actor's publish is refused, and even a reading thread waits.") \
    X(CEILING,     1,  1, "Every send that needs memory gets `TROUPE_EOVERLOAD`.") \
    X(ACCEPTED,   33, 32, "The copies of a publish that was already accepted are dropped.") \
    X(SYSTEM,     17, 16, "The node's own messages get no memory.")
/* clang-format on */

/* A mark's value is its fraction of this number, so marks can be compared. */
#define TRP_MARK_SCALE 320
#define TRP_MARK_VALUE(name, parts, whole, effect)                                                 \
    TRP_MARK_##name = TRP_MARK_SCALE / (whole) * (parts),
typedef enum trp_mark { TRP_MARKS(TRP_MARK_VALUE) } trp_mark_t;

#define TRP_MARK_BETWEEN(name, parts, whole, effect)                                               \
    TRP_MARK_##name &&TRP_MARK_SCALE % (whole) == 0 && TRP_MARK_##name <
_Static_assert(0 < TRP_MARKS(TRP_MARK_BETWEEN) 2 * TRP_MARK_SCALE, "the marks are exact, and rise");
_Static_assert(TRP_MARK_DEFERRAL < TRP_MARK_PRODUCERS,
               "a fan-out waits before unrelated senders do");
_Static_assert(TRP_MARK_LOSSY < TRP_MARK_PRODUCERS, "a subscriber that allows drops slows nobody");
_Static_assert(TRP_MARK_PRODUCERS < TRP_MARK_BACKLOGS,
               "a thread that fills inboxes before it reads them waits only for memory");
_Static_assert(TRP_MARK_BACKLOGS < TRP_MARK_BURSTS, "slow receivers get no callback refused");
_Static_assert(TRP_MARK_PRODUCERS < TRP_MARK_INTAKE,
               "two nodes whose memory is queued for each other still drain");
_Static_assert(TRP_MARK_BURSTS < TRP_MARK_INTAKE, "one callback cannot stop its node's intake");
_Static_assert(TRP_MARK_INTAKE < TRP_MARK_PRIORITY, "priority topics pass a paused intake");
_Static_assert(TRP_MARK_PRIORITY < TRP_MARK_READERS,
               "input cannot stop the threads that free memory");
_Static_assert(TRP_MARK_READERS < TRP_MARK_CEILING, "a reader waits before it is refused");
_Static_assert(TRP_MARK_ACCEPTED < TRP_MARK_SYSTEM,
               "user messages leave a reserve for the node's own");

#define TRP_MARK_CASE(name, parts, whole, effect)                                                  \
    case TRP_MARK_##name:                                                                          \
        return ceiling / (whole) * (parts);

static TRP_ALWAYS_INLINE size_t trp_mark_size(size_t ceiling, trp_mark_t mark)
{
    switch (mark) {
        TRP_MARKS(TRP_MARK_CASE)
    }
    return ceiling;
}

#endif
