/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The messages that page.h describes, and the tokens of their values. spec/pubsub.md has the formats.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_LAST_PAGE_CODEC_H
#define TROUPE_PUBSUB_LAST_PAGE_CODEC_H

#include <string.h>

#include "base/clock.h"
#include "pubsub/directory/intern.h"

constexpr size_t TRP_PAGE_END_SIZE = 14;
constexpr size_t TRP_PAGE_SIZE_MAX = 26 + TRP_ATOM_SIZE_MAX;

/* A key has the asking dispatcher above these bits, and a cursor has the holder. Below, a key has a number that is not
 * 0, and a cursor has the id of a topic. */
constexpr uint32_t TRP_PAGE_INDEX_SHIFT = 24;
constexpr uint32_t TRP_PAGE_CURSOR_END = UINT32_MAX;
/* These tokens have the key 0, which no page has. They make another source give up its value of the topic. */
constexpr uint64_t TRP_PAGE_TOKEN_CLEAR = 0;     /* It leaves a tombstone. */
constexpr uint64_t TRP_PAGE_TOKEN_SUPERSEDE = 1; /* It leaves none, because the sender has a newer value. */

typedef struct trp_last_page {
    uint64_t node;          /* The other end; 0: this node. */
    const trp_atom_t *name; /* A topic or a pattern. */
    uint32_t key;
    uint32_t cursor;
    uint32_t len_max;
    uint32_t size_max; /* The last value may exceed it. */
    uint32_t len;      /* The values that were sent. */
    bool lacks_value;  /* One could not be sent, and never will. */
} trp_last_page_t;

/* A PAGE or an END on the wire, which has neither the node nor the atom of its page. */
typedef struct trp_page_message {
    trp_last_page_t page;
    /* The source sends no value until this version of the asker's subscriptions is in effect there. */
    uint64_t version;
    trp_view_t name; /* It is empty in an END. */
    trp_space_t space;
} trp_page_message_t;

/* The name points into `bytes`. False: they are neither message. */
bool trp_page_decode(trp_view_t bytes, trp_page_message_t *ret_message);

/* Returns the size. */
size_t trp_page_encode(const trp_page_message_t *message, uint8_t ret_bytes[TRP_PAGE_SIZE_MAX]);

/* A value's token has its page's key, and its age in seconds. The age is a float, so that it never overflows. */
static inline uint64_t trp_page_token(uint32_t key, uint64_t age_ns)
{
    const float age = (float)age_ns / (float)TRP_NS_PER_S;
    uint32_t bits = 0;
    memcpy(&bits, &age, sizeof(bits));
    return (uint64_t)key << 32 | bits;
}

static inline uint32_t trp_page_token_key(uint64_t token)
{
    return (uint32_t)(token >> 32);
}

static inline int64_t trp_page_token_age_ns(uint64_t token)
{
    constexpr float age_max = 1e9f;
    const uint32_t bits = (uint32_t)token;
    float age = 0;
    memcpy(&age, &bits, sizeof(age));

    if (age > 0 && age < age_max) {
        return (int64_t)(age * (float)TRP_NS_PER_S);
    }
    return 0;
}

#endif
