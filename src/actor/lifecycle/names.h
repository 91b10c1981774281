/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The directory maps a parent and a child's name to an actor. This file also formats and parses paths.
 *
 * Every actor that has a name, or has had a child, owns a trp_name_t that points to its parent's. A parent outlives
 * its children, so the chain is valid while the actor lives. Unnamed actors are called "$<id in hexadecimal>".
 * Removed names go on a retired list. The watchdog releases them, because it reads names on another thread.
 *
 * Thread rule: any thread; one mutex. Not on the path of a message. */

#ifndef TROUPE_ACTOR_LIFECYCLE_NAMES_H
#define TROUPE_ACTOR_LIFECYCLE_NAMES_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/actor.h>

#include "base/table.h"

constexpr size_t TRP_NAMES_MAX = (size_t)16 * 1024 * 1024;
constexpr uint32_t TRP_PATH_DEPTH_MAX = 64;
#define TRP_NAMES_RULE_PATH "a path begins with /, and has 1 to 64 percent-encoded names, such as /user/shop"

typedef struct trp_name {
    const struct trp_name *parent; /* NULL: a child of the root (/user, /system, ...). */
    struct trp_name *retired_next;
    uint64_t id;           /* The owner. */
    const char *text;      /* Raw, not percent-encoded; NULL: unnamed. */
    uint32_t size;         /* Bytes of text. */
    _Atomic uint32_t refs; /* The directory's, until the sweep, and that of the parent's list of children. */
} trp_name_t;

typedef struct trp_names {
    pthread_mutex_t mutex;
    trp_table_t table; /* By parent and text. */
    trp_table_t by_id;
    trp_name_t *retired;
    /* Whether `id` is an unnamed child of that parent. Any thread. May be NULL. */
    bool (*has_unnamed)(void *context, uint64_t parent_id, uint64_t id);
    void *context;
    bool is_closing; /* Stops the sweeps: at shutdown, parents may end before their children. */
} trp_names_t;

troupe_err_t trp_names_init(trp_names_t *names, uint64_t seed);
void trp_names_fini(trp_names_t *names);

/* Makes a name for `id` under `parent`; `text` may be NULL for an unnamed actor. EEXIST; EINVAL: empty,
 * too long, or starting with '$'; ENOMEM; EFULL. */
troupe_err_t trp_names_add(trp_names_t *names, const trp_name_t *parent, uint64_t id, const char *text,
                           trp_name_t **ret_name);
/* Makes an actor's name available again, if it has one. Its trp_name_t stays valid. */
void trp_names_release(trp_names_t *names, uint64_t id);
/* Makes the name available again, and sets the pointer to NULL. *name may be NULL. */
void trp_names_remove(trp_names_t *names, trp_name_t **name);
/* Frees the retired names. Watchdog only. */
void trp_names_sweep(trp_names_t *names);
/* From now on nothing is swept. */
void trp_names_close(trp_names_t *names);

/* A reference keeps a name's text, but not its `parent`. The second function accepts NULL. */
trp_name_t *trp_names_ref(trp_name_t *name);
void trp_names_unref(trp_name_t *name);

/* Looks up one child. ENOENT. */
troupe_err_t trp_names_find(trp_names_t *names, uint64_t parent_id, const char *text, size_t size, uint64_t *ret_id);

/* Looks up an absolute path. ENOENT, EINVAL. */
troupe_err_t trp_names_resolve(trp_names_t *names, const char *path, uint64_t *ret_id);

/* Reads one component of a path: percent-decodes to `out` (TROUPE_NAME_SIZE_MAX + 1 bytes) and moves
 * *path_p past it and its slash. EINVAL: empty or malformed; ENOENT at the end of the path. */
troupe_err_t trp_names_component(const char **path_p, char *out, size_t *ret_size);

/* Writes the path of the owner of `name`, which is NULL for the root. Appends "/$id" unless `child_id` is 0.
 * ETOOBIG. */
troupe_err_t trp_names_format(const trp_name_t *name, uint64_t child_id, char *ret_text, size_t capacity);

/* True when `text` matches the first component of `pattern`, in which `*` is any run of bytes and `?` any one.
 * Percent-encoded bytes are literal: %2A matches a star. */
bool trp_names_match(const char *pattern, const char *text);

/* A pattern's first component, with the facts that rule out most names before a match. */
typedef struct trp_name_pattern {
    const char *text;   /* Borrowed. */
    size_t prefix_size; /* The bytes at its start that stand for themselves. */
    size_t size_min;    /* The size of the shortest name that matches. */
    bool has_run;       /* It has a `*`, so longer names may match too. */
} trp_name_pattern_t;

trp_name_pattern_t trp_names_pattern(const char *text);

/* Whether the actor `id` matches. Its name has a text, or is NULL. Without a name that is still its own, the actor
 * matches as "$<id>". Takes no lock. */
bool trp_names_match_actor(const trp_name_pattern_t *pattern, const trp_name_t *name, uint64_t id);
/* Fetches the memory that trp_names_match_actor will read. Accepts NULL. */
void trp_names_prefetch(const trp_name_t *name);

#endif
