/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Waiting for slots, and giving them to a callback instead. */

#include "rpc/pending/table.h"

#include "base/assert.h"

/* Without the lock. Acquire: pairs with the release in slot_set_state (table.c). */
static bool slot_is_done(const troupe_slot_t *slot)
{
    return atomic_load_explicit(&slot->state, memory_order_acquire) == TRP_SLOT_DONE;
}

/* Whether one wait of the pending table's owner does for all. */
static bool slots_are_together(troupe_slot_t *const *slots, size_t len)
{
    for (size_t i = 1; i < len; i++) {
        if (slots[i]->pending != slots[0]->pending) {
            return false;
        }
    }
    return true;
}

/* Nobody waits by the pending table's own way: its owner has to see to the answers. */
static troupe_err_t pending_attend(const trp_pending_table_t *pending)
{
    return pending->hooks.attend != NULL ? pending->hooks.attend(pending->hooks.context)
                                         : TROUPE_OK;
}

bool trp_slot_is_done(troupe_slot_t *slot)
{
    const bool is_done = slot_is_done(slot);
    if (!is_done) { /* Who only looks doesn't wait. */
        (void)!pending_attend(slot->pending);
    }
    return is_done;
}

/* Says who waits for it. False: it is done, and knows nobody. */
static bool slot_set_sleeper(troupe_slot_t *slot, trp_sleeper_t *sleeper)
{
    trp_pending_table_shard_t *shard = slot->shard;
    (void)pthread_mutex_lock(&shard->mutex);
    TRP_ASSERT(slot->sleeper == NULL);
    bool must_wait = slot->state != TRP_SLOT_DONE;
    slot->sleeper = must_wait ? sleeper : NULL;
    (void)pthread_mutex_unlock(&shard->mutex);
    if (!must_wait && atomic_fetch_sub_explicit(&sleeper->left, 1, memory_order_acq_rel) == 1) {
        (void)trp_latch_set(&sleeper->latch); /* Nobody sleeps yet. */
    }
    return must_wait;
}

static void slot_clear_sleeper(troupe_slot_t *slot)
{
    trp_pending_table_shard_t *shard = slot->shard;
    (void)pthread_mutex_lock(&shard->mutex);
    slot->sleeper = NULL;
    (void)pthread_mutex_unlock(&shard->mutex);
}

bool trp_slots_await(troupe_slot_t *const *slots, size_t len, size_t done_min, uint64_t deadline_ns)
{
    TRP_ASSERT(done_min > 0 && done_min <= len);
    if (len == 1 && slot_is_done(slots[0])) {
        return true;
    }
    trp_sleeper_t sleeper;
    trp_latch_init(&sleeper.latch);
    atomic_init(&sleeper.left, (int32_t)done_min);
    bool must_wait = false;
    for (size_t i = 0; i < len; i++) {
        must_wait = slot_set_sleeper(slots[i], &sleeper) || must_wait;
    }
    if (!must_wait) { /* So it is with calls whose answers have come together. */
        return true;
    }
    const trp_pending_table_hooks_t *hooks = &slots[0]->pending->hooks;
    if (trp_latch_is_set(&sleeper.latch)) {
        /* There is nothing to wait for. */
    } else if (hooks->wait != NULL && slots_are_together(slots, len)) {
        hooks->wait(hooks->context, &sleeper.latch, deadline_ns);
    } else {
        for (size_t i = 0; i < len; i++) {
            (void)!pending_attend(slots[i]->pending); /* Else the deadline ends the wait. */
        }
        (void)trp_latch_wait(&sleeper.latch, deadline_ns);
    }
    /* Under the locks: whoever counts down has done so when this returns. */
    for (size_t i = 0; i < len; i++) {
        slot_clear_sleeper(slots[i]);
    }
    return trp_latch_is_set(&sleeper.latch);
}

void trp_slot_give(troupe_slot_t *slot, trp_slot_fn done)
{
    trp_pending_table_t *pending = slot->pending;
    trp_pending_table_shard_t *shard = slot->shard;
    (void)pthread_mutex_lock(&shard->mutex);
    slot->done = done;
    bool is_done = slot->state == TRP_SLOT_DONE;
    trp_caller_answer_t failure = {.id = slot->id, .error = TROUPE_ENOMEM};
    (void)pthread_mutex_unlock(&shard->mutex);
    if (is_done) {
        done(slot); /* On a thread that nobody waits for. */
    } else if (pending_attend(pending) != TROUPE_OK) {
        (void)trp_pending_table_answer(pending, &failure); /* Nobody else would end it. */
    }
}
