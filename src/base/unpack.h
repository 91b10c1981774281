/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads MessagePack from peers with msgpack-c, behind a scan that bounds its memory.
 *
 * msgpack-c allocates for as many elements as a head claims before it has seen one of them, so five
 * bytes could take gigabytes. After the scan every claimed element is known to be present, and the
 * tree takes one msgpack_object for each byte of input at most.
 *
 * Thread rule: a zone and its readers belong to their thread. */

#ifndef TROUPE_BASE_UNPACK_H
#define TROUPE_BASE_UNPACK_H

#include "base/view.h"

constexpr uint32_t TRP_UNPACK_DEPTH_MAX = 32; /* The depth of msgpack-c's stack. */

struct msgpack_object;

/* The memory of one tree. It starts as a NULL pointer, and can be used again for the next tree. */
typedef struct trp_unpack_zone trp_unpack_zone_t;

/* Makes a zone ahead of time, so that reading a small control message needs no memory. ENOMEM. */
troupe_err_t trp_unpack_zone_create(trp_unpack_zone_t **ret_zone);
void trp_unpack_zone_destroy(trp_unpack_zone_t **zone_p);

/* Takes one complete value off the front. Returns NULL, or a static text that says what is wrong. */
const char *trp_unpack_scan(trp_view_t *bytes, uint32_t depth_max, uint32_t values_max);
/* The same without limits. False: the value is malformed or incomplete. */
bool trp_unpack_skip(trp_view_t *bytes);

/* Builds the tree of a value that has passed the scan, in place of the zone's last one. Its strings
 * point into `value`. A new zone keeps `kept_size` bytes between trees. The caller destroys the zone,
 * also after an error. ENOMEM, EPROTOCOL. */
troupe_err_t trp_unpack_tree(trp_unpack_zone_t **zone_p, size_t kept_size, trp_view_t value,
                             const struct msgpack_object **ret_object);

/* A reader of the elements of an array, or of a map's keys and values in turn. If an element is
 * missing or of another type, the read sets `is_bad`. From then on all reads return zeros, so the
 * caller checks once, at the end. */
typedef struct trp_unpack {
    const struct msgpack_object *container;
    size_t at; /* The next element; the caller may move it. */
    size_t len;
    bool is_bad;
} trp_unpack_t;

/* Both steps: takes one value off the front, and gives a reader with it as the only element. */
troupe_err_t trp_unpack_open(trp_unpack_zone_t **zone_p, trp_view_t *bytes, trp_unpack_t *ret_reader);

/* Types of strings, as bits. */
constexpr uint32_t TRP_UNPACK_TEXT = 1;
constexpr uint32_t TRP_UNPACK_BYTES = 2;

uint64_t trp_unpack_uint(trp_unpack_t *reader, uint64_t max);
bool trp_unpack_bool(trp_unpack_t *reader);
trp_view_t trp_unpack_string(trp_unpack_t *reader, unsigned types, size_t size_max);
/* Takes the next element only if it is nil. */
bool trp_unpack_nil(trp_unpack_t *reader);
/* A reader for the next element. If that fails, both readers are bad. Later errors of the new
 * reader do not mark its parent. */
trp_unpack_t trp_unpack_array(trp_unpack_t *reader);
trp_unpack_t trp_unpack_map(trp_unpack_t *reader);

static inline uint64_t trp_unpack_u64(trp_unpack_t *reader)
{
    return trp_unpack_uint(reader, UINT64_MAX);
}

static inline uint32_t trp_unpack_u32(trp_unpack_t *reader)
{
    return (uint32_t)trp_unpack_uint(reader, UINT32_MAX);
}

static inline bool trp_unpack_has_more(const trp_unpack_t *reader)
{
    return !reader->is_bad && reader->at < reader->len;
}

#endif
