/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The walk over a received frame: checks every envelope's bounds and kind, takes in definitions, writes
 * this node's numbers over the peer's, and finds which dispatchers must see the frame. After it the
 * dispatchers may trust the frame's structure.
 *
 * Thread rule: the link thread (in tests, any one). */

#ifndef TROUPE_LINK_RECEIVE_FRAME_SCAN_H
#define TROUPE_LINK_RECEIVE_FRAME_SCAN_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/error.h>

#include "net/link/deadline_hook.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/ids_in.h"
#include "net/link/wire/system_code.h"
#include "net/link/wire/wire.h"

#define TRP_FRAME_SCAN_PLACED_LEN 32u

typedef struct trp_frame_scan {
    trp_ids_in_t *numbers;
    uint32_t dispatchers; /* Of this node. */
    uint16_t timed_type;  /* That of `deadline_hook`; 0: there is none. */
    const trp_deadline_hook_t *deadline_hook;
    uint64_t peer; /* Its uid. */
    uint64_t now_ns;
    /* Results. */
    uint64_t mask[TRP_LINK_MASK_WORDS]; /* Dispatchers that must see the frame. */
    uint32_t numbered;                  /* Envelopes that have a number. */
    uint32_t unknown_types;
    uint32_t topics;  /* Publishes for dispatchers. */
    uint32_t callers; /* Answers for blocking callers, which have no dispatcher. */
    bool has_publishes;
    bool has_standins;
    /* The definition of a name that is used once, until its publish has come. */
    const uint8_t *once;
    /* Topics that were placed, by the low bits of their numbers. */
    struct {
        uint64_t from; /* The target as the peer has it, */
        uint64_t to;   /* and as it is here. 0: there is none. */
    } placed[TRP_FRAME_SCAN_PLACED_LEN];
} trp_frame_scan_t;

/* The target's dispatcher, or 0 if the target has no valid one. */
static inline uint32_t trp_frame_scan_index(uint64_t target, uint32_t dispatchers)
{
    uint32_t index = trp_id_dispatcher(target);
    return index < dispatchers && trp_id_slot(target) != TRP_SLOT_DISPATCHER ? index : 0;
}

/* A publish to plain subscribers of one dispatcher only is *placed* there: that stands in the highest byte
 * of its target, as in an actor's id, so that the other dispatchers pass over both alike. */
static inline uint64_t trp_frame_scan_place(uint32_t topic, uint32_t dispatcher)
{
    return topic | (uint64_t)dispatcher << 56;
}

static inline uint32_t trp_frame_scan_placed_topic(uint64_t target)
{
    return (uint32_t)target;
}

/* A placed publish whose name is used once has a pattern in place of its topic. The bytes between the two say how far
 * before it the name's definition begins. Of other publishes they are 0. */
static inline uint32_t trp_frame_scan_once_distance(uint64_t target)
{
    return (uint32_t)(target >> 32) & 0xffffffu;
}

/* `at` is a definition that the scan has checked. */
static inline trp_view_t trp_frame_scan_name(const uint8_t *at)
{
    return trp_view_make(at + TRP_WIRE_ENVELOPE_SIZE + TRP_WIRE_NAME_DEFINITION_SIZE,
                         trp_load_le32(at) - TRP_WIRE_NAME_DEFINITION_SIZE);
}

/* Whether a message is an answer for a caller (actor/api/hooks.h): a reply, or the news that there is
 * none. The link thread gives it to the waiting thread, and no dispatcher takes it. */
static inline bool trp_frame_scan_is_answer(uint8_t kind, uint8_t flags, uint16_t type,
                                            uint64_t target)
{
    if (!trp_id_is_caller(target) || (trp_id_slot(target) & TRP_SLOT_ASK) == 0) {
        return false;
    }
    return kind == TRP_ENVELOPE_USER ? (flags & TRP_ENVELOPE_STANDIN) == 0
                                     : kind == TRP_ENVELOPE_SYSTEM && flags == 0 &&
                                           trp_system_kind_of(type) == TRP_SYSTEM_ASK_FAILED;
}

/* Walks over the envelopes in `data`, which is the frame after its header, and patches them. One of a kind that
 * isn't known is dropped alone. EPROTOCOL when they are malformed: then nothing of the frame may be used. ENOMEM
 * for definitions. */
troupe_err_t trp_frame_scan_frame(trp_frame_scan_t *scan, uint8_t *data, size_t size);

/* The dispatchers that wait for the body of a stand-in: its target's. A publish is looked at by all that
 * see the frame, whoever has subscribers, and each of them holds its sender's mail back. */
void trp_frame_scan_mask(const trp_frame_scan_t *scan, const trp_envelope_t *envelope,
                         uint64_t ret_mask[TRP_LINK_MASK_WORDS]);

/* The first dispatcher of a mask: it counts what belongs to no one else. */
static inline uint32_t trp_frame_scan_first(const uint64_t mask[TRP_LINK_MASK_WORDS])
{
    for (uint32_t word = 0; word < TRP_LINK_MASK_WORDS; word++) {
        if (mask[word] != 0) {
            return word * 64u + (uint32_t)__builtin_ctzll(mask[word]);
        }
    }
    return 0;
}

/* ---- counting publishes ---------------------------------------------------------------------- */

/* Which of a received frame's publishes have been accounted for. A publish goes to those dispatchers that
 * had subscribers when it came; each of them may find that its own have left since, and none can know of
 * the others. So each notes what it has accounted for, and the last to finish counts the rest.
 *
 * Thread rule: a tally belongs to one dispatcher; what has been seen is shared. */

#define TRP_SEEN_LEN_MAX 8192u /* Publishes of a frame that are told apart. */

/* A bit for each publish that some dispatcher has accounted for. */
typedef struct trp_seen {
    uint32_t len; /* Publishes, of those that are told apart. */
    _Atomic uint64_t words[TRP_SEEN_LEN_MAX / 64u];
} trp_seen_t;

/* Before the frame is given to dispatchers. */
void trp_seen_init(trp_seen_t *seen, uint32_t publishes);

/* For the last dispatcher to finish the frame. */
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
