/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Scans a received frame: validates each envelope, records definitions, replaces the peer's numbers with local ids,
 * and finds the dispatchers that need the frame. Dispatchers may then trust its structure.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RECEIVE_FRAME_SCAN_H
#define TROUPE_LINK_RECEIVE_FRAME_SCAN_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/attr.h"
#include "base/number.h"
#include "net/link/deadline_hook.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/ids_in.h"
#include "net/link/wire/wire.h"

constexpr uint32_t TRP_FRAME_SCAN_PLACED_LEN = 32;

typedef struct trp_frame_scan {
    trp_ids_in_t *numbers;
    uint32_t dispatchers; /* The number of local dispatchers. */
    uint16_t timed_type;  /* The type of `deadline_hook`, or 0. */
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
    bool has_placeholders;
    /* The definition of a single-use name, until its publish is scanned. */
    const uint8_t *once;
    /* Topics that were placed, by the low bits of their numbers. */
    struct {
        uint64_t from; /* The target on the wire. */
        uint64_t to;   /* The local target; 0: empty entry. */
    } placed[TRP_FRAME_SCAN_PLACED_LEN];
} trp_frame_scan_t;

/* The target's dispatcher, or 0 if the target has no valid one. */
static inline uint32_t trp_frame_scan_index(uint64_t target, uint32_t dispatchers)
{
    uint32_t index = trp_id_dispatcher(target);
    const bool is_valid = index < dispatchers && trp_id_slot(target) != TRP_SLOT_DISPATCHER;
    return is_valid ? index : 0;
}

/* The size of the envelope at `at`, with its body. Most have no flags, and that case takes fewer instructions. */
static TRP_ALWAYS_INLINE size_t trp_frame_scan_size(const uint8_t *at)
{
    if (TRP_LIKELY(at[TRP_AT_FLAGS] == 0)) {
        return trp_wire_envelope_size(0, trp_load_le32(at));
    }
    return trp_wire_envelope_size(at[TRP_AT_FLAGS], trp_load_le32(at));
}

/* A publish whose plain subscribers are all on one dispatcher is *placed*: the top byte of its target names the
 * dispatcher, as in an actor id, so other dispatchers skip both in the same way. */
static inline uint64_t trp_frame_scan_place(uint32_t topic, uint32_t dispatcher)
{
    return topic | (uint64_t)dispatcher << 56;
}

static inline uint32_t trp_frame_scan_placed_topic(uint64_t target)
{
    return (uint32_t)target;
}

/* A placed publish with a single-use name has a pattern instead of a topic. Bits 32 to 55 of its target hold the
 * distance back to the name's definition. They are 0 in other publishes. */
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

/* Whether the message is a reply or an ask failure for a blocking caller (actor/api/hooks.h). The link thread
 * delivers these directly. */
static inline bool trp_frame_scan_is_answer(uint8_t kind, uint8_t flags, uint16_t type, uint64_t target)
{
    if (!trp_id_is_caller(target) || (trp_id_slot(target) & TRP_SLOT_ASK) == 0) {
        return false;
    }

    if (kind == TRP_ENVELOPE_USER) {
        return (flags & TRP_ENVELOPE_PLACEHOLDER) == 0;
    }
    return kind == TRP_ENVELOPE_SYSTEM && flags == 0 && trp_system_kind_of(type) == TRP_SYSTEM_ASK_FAILED;
}

/* Scans and patches the envelopes that follow the frame header. Envelopes of unknown kinds are dropped individually.
 * EPROTOCOL: the whole frame is unusable. ENOMEM: a definition could not be stored. */
troupe_err_t trp_frame_scan_frame(trp_frame_scan_t *scan, uint8_t *data, size_t size);

/* Turns a scanned envelope or run into one that the frame's first dispatcher drops. */
void trp_frame_scan_void(uint8_t *at, troupe_drop_t reason);

/* Finds the dispatchers that wait for a placeholder's body. For a tell, that is the target's. For a publish, it is all
 * that see the frame, because each holds back the sender's later messages. */
void trp_frame_scan_mask(const trp_frame_scan_t *scan, const trp_envelope_t *envelope,
                         uint64_t ret_mask[TRP_LINK_MASK_WORDS]);

/* The first dispatcher in a mask. It counts the envelopes that have no receiver. */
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

/* Tracks which publishes of a frame were accounted for. A dispatcher's subscribers may leave after the scan, and it
 * cannot see those of other dispatchers. So each marks its publishes, and the last to finish counts the rest.
 *
 * Thread rule: a trp_publish_count_t belongs to one dispatcher; trp_seen_t is shared. */

constexpr uint32_t TRP_SEEN_LEN_MAX = 8192; /* Publishes tracked per frame. */

/* A bit for each publish that some dispatcher has accounted for. */
typedef struct trp_seen {
    uint32_t len; /* Tracked publishes. */
    _Atomic uint64_t words[TRP_SEEN_LEN_MAX / 64u];
} trp_seen_t;

/* Before the frame is given to dispatchers. */
void trp_seen_init(trp_seen_t *seen, uint32_t publishes);

/* For the last dispatcher to finish the frame. */
bool trp_seen_has(const trp_seen_t *seen, uint32_t at);
bool trp_seen_has_all(const trp_seen_t *seen);

/* Collects one dispatcher's bits, and merges them into `seen` a word at a time. */
typedef struct trp_publish_count {
    trp_seen_t *seen;
    uint32_t len; /* Publishes so far. All dispatchers number them alike. */
    uint64_t bits;
} trp_publish_count_t;

void trp_publish_count_add(trp_publish_count_t *tally, bool is_seen);
/* At the end of the frame. */
void trp_publish_count_end(trp_publish_count_t *tally);

/* ---- frame index ----------------------------------------------------------------------------- */

/* Chains the envelopes of a frame by dispatcher, so that each visits only its own and those that are for all.
 *
 * Thread rule: the link thread builds it; the dispatchers that have the frame read it. */

constexpr uint32_t TRP_FRAME_INDEX_END = UINT32_MAX;

/* Starts zeroed, and is reused for later frames. All entries are offsets in the frame. */
typedef struct trp_frame_index {
    uint32_t *firsts; /* A chain per dispatcher, then the common chain. NULL: no index. */
    uint32_t *nexts;  /* Indexed by offset / TRP_WIRE_ENVELOPE_SIZE. */
    uint32_t capacity;
} trp_frame_index_t;

/* `frame` has been scanned. Without memory there is no index. */
void trp_frame_index_build(trp_frame_index_t *index, trp_view_t frame, uint32_t dispatchers);
void trp_frame_index_fini(trp_frame_index_t *index);

/* One dispatcher's cursor. */
typedef struct trp_frame_walk {
    uint32_t own;
    uint32_t common;
} trp_frame_walk_t;

/* The offset of the next envelope, or TRP_FRAME_INDEX_END. */
static inline uint32_t trp_frame_walk_next(trp_frame_walk_t *walk, const trp_frame_index_t *index)
{
    const uint32_t at = trp_min_u32(walk->own, walk->common);
    if (at != walk->common) {
        walk->own = index->nexts[at / TRP_WIRE_ENVELOPE_SIZE];
    } else if (at != TRP_FRAME_INDEX_END) {
        walk->common = index->nexts[at / TRP_WIRE_ENVELOPE_SIZE];
    }
    return at;
}

#endif
