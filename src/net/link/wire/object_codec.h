/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Converts between objects and their wire bytes. The result is cached with its source, so an object is encoded once
 * for all nodes, and decoded once for all dispatchers.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_LINK_WIRE_OBJECT_CODEC_H
#define TROUPE_LINK_WIRE_OBJECT_CODEC_H

#include <pthread.h>
#include <stdint.h>

#include <troupe/monitor.h>

#include "actor/api/memory.h"
#include "actor/api/message.h"
#include "base/view.h"

constexpr uint32_t TRP_OBJECT_LOCKS = 16;

/* A conversion holds the lock that its source maps to. Other threads wait instead of repeating the work. */
typedef struct trp_objects {
    trp_depot_t *depot; /* Allocates the bodies; NULL without a runtime. */
    pthread_mutex_t locks[TRP_OBJECT_LOCKS];
} trp_objects_t;

/* The decoded objects of a frame that several dispatchers share. */
typedef struct trp_object_row {
    trp_body_t **items; /* References, in the `data` of a body; NULL: none was needed yet. */
    uint32_t len;
} trp_object_row_t;

void trp_objects_init(trp_objects_t *objects, trp_depot_t *depot);
void trp_objects_fini(trp_objects_t *objects);

/* On success, these return TROUPE_DROP_LEN and a new reference. */

troupe_drop_t trp_object_encode(trp_objects_t *objects, const trp_type_t *type, trp_body_t *object,
                                trp_body_t **ret_bytes);

/* Decodes unshared bytes. */
troupe_drop_t trp_object_decode(trp_objects_t *objects, const trp_type_t *type, trp_view_t bytes,
                                trp_body_t **ret_object);
/* Decodes a shared body. */
troupe_drop_t trp_object_of_body(trp_objects_t *objects, const trp_type_t *type, trp_body_t *bytes,
                                 trp_body_t **ret_object);
/* Decodes entry `number`, which must be less than the row's length. */
troupe_drop_t trp_object_of_row(trp_objects_t *objects, const trp_type_t *type, trp_object_row_t *row, uint32_t number,
                                trp_view_t bytes, trp_body_t **ret_object);

/* Call after all dispatchers have finished the frame, if the row has items. */
void trp_object_row_fini(trp_object_row_t *row);

#endif
