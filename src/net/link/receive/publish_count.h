/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which of a received frame's publishes have been accounted for. A publish goes to those dispatchers that
 * had subscribers when it came; each of them may find that its own have left since, and none can know of
 * the others. So each notes what it has accounted for, and who is last with the frame counts the rest.
 *
 * Thread rule: a tally belongs to one dispatcher; what has been seen is shared. */

#ifndef TROUPE_LINK_RECEIVE_PUBLISH_COUNT_H
#define TROUPE_LINK_RECEIVE_PUBLISH_COUNT_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#define TRP_SEEN_LEN_MAX 8192u /* Publishes of a frame that are told apart. */

/* A bit for each publish that some dispatcher has accounted for. */
typedef struct trp_seen {
    uint32_t len; /* Publishes, of those that are told apart. */
    _Atomic uint64_t words[TRP_SEEN_LEN_MAX / 64u];
} trp_seen_t;

/* Before the frame is given to dispatchers. */
void trp_seen_init(trp_seen_t *seen, uint32_t publishes);

/* For whoever is last with the frame. */
bool trp_seen_has(const trp_seen_t *seen, uint32_t at);
bool trp_seen_has_all(const trp_seen_t *seen);

/* One dispatcher's way through a frame: its bits are given to the frame a word at a time. */
typedef struct trp_publish_count {
    trp_seen_t *seen;
    uint32_t len; /* Publishes come by so far: the same number on all dispatchers. */
    uint64_t bits;
} trp_publish_count_t;

void trp_publish_count_add(trp_publish_count_t *tally, bool is_seen);
/* At the end of the frame. */
void trp_publish_count_end(trp_publish_count_t *tally);

#endif
