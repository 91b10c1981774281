/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Attributes: what middleware and other parts that don't know the actor's state keep for each session.
 *
 *     typedef struct quota { uint64_t used; } quota_t;
 *     static const troupe_attribute_t quota_attribute = {"quota", sizeof(quota_t), NULL};
 *
 *     quota_t *quota = troupe_session_attribute(in->self, &quota_attribute, NULL);
 *
 * An attribute is known by its address: it needs no registration, and nobody else can reach its values by
 * accident. A session that uses none has no memory for them. Since 0.1. */

#ifndef TROUPE_ATTRIBUTE_H
#define TROUPE_ATTRIBUTE_H

#include <stddef.h>

#include <troupe/actor.h>

TROUPE_BEGIN_DECLS

#define TROUPE_ATTRIBUTES_MAX 32u       /* That one session has values of. */
#define TROUPE_ATTRIBUTE_SIZE_MAX 4096u /* Bytes of a value. */

/* Immutable, and there as long as any session that has a value of it. */
typedef struct troupe_attribute {
    const char *name;  /* For people. */
    size_t value_size; /* Bytes; 1 at least. */
    /* Gives back what the value holds: once, behind the actor's `stop`, on its dispatcher. NULL: nothing. */
    void (*end)(void *value);
} troupe_attribute_t;

/* The session's value of that attribute, which is the same until the session's actor has ended; zeroed when
 * it is asked for first, 16-byte aligned. In the session's callbacks, those of its middleware among them; also
 * in `stop`. NULL when there is none, and `ret_error` (NULL: not asked for) says why: EINVAL: `self` is no
 * session, or the attribute's size is none; EFULL: too many; EOVERLOAD; ETHREAD. It is OK else. The value is
 * what is returned, as a pointer of any type can be set to it, but not be written through a `void **`. */
TROUPE_API void *troupe_session_attribute(troupe_actor_t *self, const troupe_attribute_t *attribute,
                                          troupe_err_t *ret_error);

TROUPE_END_DECLS

#endif
