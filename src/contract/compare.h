/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Compares two versions of a contract.
 *
 * Thread rule: one thread per comparison. */

#ifndef TROUPE_CONTRACT_COMPARE_H
#define TROUPE_CONTRACT_COMPARE_H

#include <troupe/contract.h>
#include <troupe/error.h>

#include "base/hash_table.h"
#include "base/view.h"

typedef struct trp_compare_pair {
    const void *before; /* Layouts, or enums. */
    const void *after;
    bool are_enums;
} trp_compare_pair_t;

/* How a compatible change affects the old program, once the new one has stored it in an entity. */
typedef enum trp_rollback {
    TRP_ROLLBACK_FIELD,      /* A save must carry it over. */
    TRP_ROLLBACK_ELEMENT,    /* The same within a list's element without an id, where a change drops it. */
    TRP_ROLLBACK_CHOICE,     /* A value of an enum, which no save can carry over. */
    TRP_ROLLBACK_UNREADABLE, /* A new message, or a value beyond the old limit. */
    TRP_ROLLBACK_LEN,
} trp_rollback_t;

/* The step that must come first, so that a compatible change fails no call and loses no data in a deploy. */
typedef enum trp_order {
    TRP_ORDER_PREPARE, /* Callers must bring a field or a permission before the deploy. */
    TRP_ORDER_RETIRE,  /* Old programs must stop relying on what is gone. */
    TRP_ORDER_CALL,    /* Servants must have a method before it is called. */
    TRP_ORDER_VALUE,   /* Readers must know a value before it is sent. */
    TRP_ORDER_FIELD,   /* Programs must know a field, or they drop it. */
    TRP_ORDER_JSON,    /* A name has changed, and no order helps the users of JSON. */
    TRP_ORDER_LEN,
} trp_order_t;

typedef struct trp_comparison {
    troupe_change_fn on_change; /* May be NULL. */
    /* Follows `on_change` for such a change. May be NULL. */
    void (*on_rollback)(void *context, trp_rollback_t rollback);
    void (*on_order)(void *context, trp_order_t order); /* The same. */
    /* Whether a message of the old contract occurs within such an element. May be NULL. */
    bool (*lacks_id)(void *context, const troupe_layout_t *layout);
    void *context;
    bool is_brief;             /* Report only the first breaking change, and stop there. */
    troupe_change_t change;    /* The worst so far. */
    troupe_err_t err;          /* The first error. */
    trp_compare_pair_t *pairs; /* The work queue, in order of discovery. */
    trp_hash_table_t seen;     /* The same pairs, by their hash. */
    size_t pair_len;
    size_t pair_capacity;
} trp_comparison_t;

/* As troupe_contract_compare. `comparison` must be unused, and its memory is freed on return. */
troupe_err_t trp_compare_run(trp_comparison_t *comparison, const troupe_contract_t *before,
                             const troupe_contract_t *after, troupe_change_t *ret_change);

/* ---- compatible ------------------------------------------------------------------------------ */

/* Checks whether two peers' versions are compatible, from their descriptions.
 *
 * Revisions determine which version is newer, also for referenced types without a revision. If they do not, it is
 * enough that either version is a compatible change of the other.
 *
 * EVERSION: incompatible, and `reason` names the breaking change or the fault in a description. ENOMEM: no verdict.
 *
 * Thread rule: any thread. */

/* For a service whose description this side has requested. */
troupe_err_t trp_compatible_service(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* For a single message. A peer may send one unasked, so time and memory are proportional to the descriptions' size. */
troupe_err_t trp_compatible_message(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* How a caller must treat a servant of another, compatible version. */
typedef struct trp_call_terms {
    /* Calls that may have started are not retried: only the caller declares some method idempotent, or a description
     * cannot be loaded. */
    bool is_once;
    uint16_t first_missing; /* The lowest of the caller's methods that the servant lacks; 0: none. */
} trp_call_terms_t;

trp_call_terms_t trp_compatible_terms(trp_view_t caller, trp_view_t servant);

#endif
