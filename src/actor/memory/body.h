/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shared bodies: written once, then immutable and shared by any number of messages, local receivers
 * and links. Reference-counted with atomics, since references are dropped on any thread. */

#ifndef TROUPE_ACTOR_MEMORY_BODY_H
#define TROUPE_ACTOR_MEMORY_BODY_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/actor.h>
#include <troupe/type.h>

typedef struct troupe_body trp_body_t;
typedef struct trp_depot trp_depot_t;

struct troupe_body {
    _Atomic uint32_t refs;
    uint16_t type;
    bool is_object;     /* `object` holds the value and `free_object` ends it. */
    trp_depot_t *depot; /* Whose ceiling it is charged to. */
    size_t size;        /* Bytes of `data`; 0 for objects. */
    size_t charge;      /* Bytes charged. */
    union {
        troupe_free_fn free_object;
        _Atomic uint32_t clients; /* Of bytes: outputs of gateways that refer to them. */
    };
    union {
        void *object;
        size_t headers_size; /* Of bytes: a publish's headers, which follow them in `data`. */
    };
    void (*release)(void *context); /* Not NULL: `external` is foreign memory, ended by this. */
    union {
        void *release_context;
        size_t weight; /* Of an object: its own bytes, charged besides. */
    };
    /* An object's encoding, or the object that bytes stand for, once it was needed: a reference. Whoever makes
     * them sees to the locking (net/link/wire/object_codec.h). */
    trp_body_t *twin;
    const uint8_t *external; /* Bytes that lie elsewhere (a link's frame); NULL: in `data`. */
    uint8_t data[];
};

static inline const uint8_t *trp_body_bytes(const trp_body_t *body)
{
    return body->external != NULL ? body->external : body->data;
}

/* What the body counts for where bytes of messages are added up: an object's `size` is 0, but it is not
 * nothing. */
static inline uint32_t trp_body_weight(const trp_body_t *body)
{
    return (uint32_t)(body->is_object ? body->weight : body->size);
}

static inline trp_body_t *trp_body_ref(trp_body_t *body)
{
    /* Relaxed: a new reference is made from one that is held. */
    atomic_fetch_add_explicit(&body->refs, 1, memory_order_relaxed);
    return body;
}

/* A new body with one reference and room for `size` bytes, all else zero. NULL at the ceiling or
 * without memory. Any thread. */
trp_body_t *trp_body_new(trp_depot_t *depot, size_t size, bool is_system);

/* Makes a new body of no bytes an object's, which is charged with so many more. The object stays the
 * caller's until `free_object` is set. False at the ceiling: the body is as it was. Any thread. */
bool trp_body_set_object(trp_body_t *body, void *object, size_t weight);

/* A client begins and ends to wait for the bytes: they count in the depot's output meanwhile, once for however
 * many clients. Entering returns whether the count has grown by them. Any thread. */
bool trp_body_enter_output(trp_body_t *body);
void trp_body_leave_output(trp_body_t *body);

/* Drops one reference; the last one ends the body. Any thread. */
void trp_body_unref(trp_body_t *body);

#endif
