/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Confirmed publishes: the same route as any other, with a token; who expanded it answers how many
 * took it, and the publisher's dispatcher adds up.
 *
 *     publisher's shard: confirm {what each node owes, taken, missed}
 *        |  cell with token                                   ^
 *        v                                                    | answer {token, taken, missed, parts}
 *     each dispatcher with subscribers, here and on other nodes (there: every dispatcher answers,
 *     `parts` is how many they are)
 *
 * With wait_ms one that finds nobody is kept at its topic until the topic has targets, or others than
 * those that had left when it came, and tries the same ones again now and then; one that finds only pending
 * subscriptions is *held* where they are, until they turn active. */

#include "pubsub/confirm/confirm.h"

#include <string.h>

#include "actor/delivery/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "pubsub/confirm/confirm_reply.h"
#include "pubsub/confirm/confirm_state.h"
#include "pubsub/publish/incoming.h"
#include "pubsub/tasks.h"

#define CONFIRM_TIMEOUT_MS 5000u
#define CONFIRMS_MAX 65536u /* Open on one dispatcher. */

/* ---- ends ------------------------------------------------------------------------------------- */

static void confirm_free(trp_confirm_t *confirm)
{
    trp_pubsub_shard_t *shard = confirm->shard;
    trp_confirm_leave(confirm);
    trp_alarm_cancel(shard->d, &confirm->alarm);
    (void)trp_map_remove(&shard->confirms, confirm->key, NULL);
    shard->confirm_len--;
    trp_body_unref(confirm->body);
    trp_pending_acks_fini(&confirm->awaited);
    trp_free(confirm);
}

static void confirm_finish(trp_confirm_t *confirm, bool is_late)
{
    trp_dispatcher_t *d = confirm->shard->d;
    troupe_published_t published = {.tag = confirm->tag, .subscribers = confirm->awaited.taken};
    published.nodes = trp_pending_acks_nodes(&confirm->awaited);
    published.error = TROUPE_OK;
    if ((is_late && !confirm->is_waiting) || confirm->is_lost) {
        published.error = TROUPE_ETIMEOUT;
    } else if (published.subscribers == 0) {
        published.error = TROUPE_ENOSUBSCRIBER;
    }
    uint64_t actor = confirm->actor;
    confirm_free(confirm);
    if (trp_cell_find(d, actor) != NULL) {
        trp_letter_spec_t spec = {trp_dispatcher_ref(d, actor), 0, TROUPE_TYPE_PUBLISHED,
                                  &published, sizeof(published)};
        troupe_err_t err = trp_send(d, &spec);
        (void)err; /* At the ceiling it is counted as shed. */
    }
}

static bool confirm_is_complete(const trp_confirm_t *confirm)
{
    return !confirm->is_sending && trp_pending_acks_is_complete(&confirm->awaited);
}

static void confirm_dropped(trp_confirm_t *confirm)
{
    trp_route_cache_topic_t *topic =
        trp_route_cache_at(&confirm->shard->cache, confirm->topic_id, confirm->topic_generation);
    trp_body_t *body = confirm->body;
    trp_publication_t what = {confirm->actor, 0, NULL, body, (uint32_t)body->size, body->type};
    if (topic != NULL) {
        trp_publish_drop(confirm->shard, topic->name, &what, TROUPE_DROP_NO_SUBSCRIBER);
    }
}

/* ---- going on --------------------------------------------------------------------------------- */

/* For one that nobody took, as whoever it went to had left by then: targets that became known since are
 * tried at once, the same ones after a pause, others waited for. One that is not to wait itself does so as long
 * as an earlier one may. False: it is to end. */
static bool confirm_try_again(trp_confirm_t *confirm)
{
    trp_pubsub_shard_t *shard = confirm->shard;
    trp_route_cache_topic_t *topic =
        trp_route_cache_at(&shard->cache, confirm->topic_id, confirm->topic_generation);
    if (topic == NULL || shard->d->now >= confirm->wait_until ||
        !(confirm->may_wait || trp_confirm_follows(confirm, topic))) {
        return false;
    }
    trp_confirm_leave(confirm);
    trp_confirm_pause(confirm);
    if (!trp_confirm_may_go(confirm, topic)) {
        return trp_confirm_wait(confirm, topic) == TROUPE_OK;
    }
    if (trp_confirm_send(confirm, topic) != TROUPE_OK) {
        confirm->is_lost = true;
        return false;
    }
    return !confirm_is_complete(confirm);
}

/* Everybody has answered. */
static void confirm_complete(trp_confirm_t *confirm)
{
    if (trp_confirm_found_nobody(confirm) && confirm_try_again(confirm)) {
        return;
    }
    if (trp_confirm_found_nobody(confirm)) {
        confirm_dropped(confirm);
    }
    confirm_finish(confirm, false);
}

/* ---- answers ---------------------------------------------------------------------------------- */

static void confirm_add(trp_pubsub_shard_t *shard, const trp_confirm_answer_t *answer)
{
    const uint64_t *value = trp_map_find(&shard->confirms, answer->key);
    trp_confirm_t *confirm = value != NULL ? (trp_confirm_t *)(uintptr_t)*value : NULL;
    if (confirm == NULL || confirm->is_waiting) {
        return; /* Late. */
    }
    trp_pending_acks_add(&confirm->awaited, answer);
    if (!trp_confirm_found_nobody(confirm)) {
        trp_confirm_leave(confirm);
    }
    if (confirm_is_complete(confirm)) {
        confirm_complete(confirm);
    }
}

void trp_confirm_answered(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_confirm_answer_t answer;
    TRP_ASSERT(size == sizeof(answer));
    memcpy(&answer, payload, sizeof(answer));
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    if (shard != NULL) {
        confirm_add(shard, &answer);
    }
}

/* ---- waking ----------------------------------------------------------------------------------- */

/* Sends those that may go now, in order: an actor's, or all (0). */
static void confirm_go_on(trp_route_cache_topic_t *topic, uint64_t actor)
{
    trp_waiting_t *waiting = topic->waiting;
    if (waiting == NULL) {
        return;
    }
    waiting->held_len++; /* Kept from being freed while it is walked. */
    TRP_LIST_FOREACH_SAFE (link, &waiting->confirms) {
        trp_confirm_t *confirm = TRP_CONTAINER_OF(link, trp_confirm_t, link);
        if ((actor != 0 && confirm->actor != actor) || !trp_confirm_may_go(confirm, topic)) {
            continue;
        }
        trp_confirm_leave(confirm);
        if (trp_confirm_send(confirm, topic) != TROUPE_OK) {
            confirm->is_lost = true;
        }
        if (confirm_is_complete(confirm)) {
            confirm_complete(confirm);
        }
    }
    waiting->held_len--;
    trp_waiting_put(topic);
}

void trp_confirm_wake(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic)
{
    trp_waiting_t *waiting = topic->waiting;
    if (TRP_LIKELY(waiting == NULL)) {
        return;
    }
    waiting->len++; /* Kept from being freed, as above. */
    if (waiting->held_len > 0) {
        trp_incoming_held(shard, topic);
    }
    waiting->len--;
    confirm_go_on(topic, 0);
}

/* Its pause, its turn behind another one, or its time is over. */
static void confirm_expired(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_confirm_t *confirm = TRP_CONTAINER_OF(alarm, trp_confirm_t, alarm);
    trp_route_cache_topic_t *topic =
        trp_route_cache_at(&confirm->shard->cache, confirm->topic_id, confirm->topic_generation);
    uint64_t actor = confirm->actor;
    if (confirm->is_waiting && d->now < confirm->wait_until) {
        trp_confirm_rest(confirm, topic);
    } else {
        if (confirm->is_waiting) {
            confirm_dropped(confirm);
        }
        confirm_finish(confirm, true);
    }
    if (topic != NULL) {
        confirm_go_on(topic, actor);
    }
}

void trp_confirm_fini(trp_pubsub_shard_t *shard)
{
    trp_map_t confirms = shard->confirms;
    trp_map_init(&shard->confirms);
    TRP_MAP_FOREACH(entry, &confirms)
    {
        confirm_free((trp_confirm_t *)(uintptr_t)entry->value);
    }
    trp_map_fini(&confirms);
}

/* ---- public ----------------------------------------------------------------------------------- */

/* A number that no open confirm of this dispatcher has. */
static uint32_t confirm_key(trp_pubsub_shard_t *shard)
{
    uint32_t key = 0;
    do {
        shard->next_confirm++;
        key = shard->d->index << 24 | (uint32_t)(shard->next_confirm & 0xffffffu);
    } while ((key & 0xffffffu) == 0 || trp_map_find(&shard->confirms, key) != NULL);
    return key;
}

static troupe_err_t confirm_create(trp_pubsub_shard_t *shard, const troupe_actor_t *self,
                                   const troupe_confirm_options_t *options,
                                   trp_confirm_t **ret_confirm)
{
    if (shard->confirm_len >= CONFIRMS_MAX) {
        return TROUPE_EFULL;
    }
    trp_confirm_t *confirm = trp_calloc(1, sizeof(*confirm));
    if (confirm == NULL) {
        return TROUPE_ENOMEM;
    }
    uint32_t timeout_ms = options->timeout_ms != 0 ? options->timeout_ms : CONFIRM_TIMEOUT_MS;
    confirm->key = confirm_key(shard);
    if (trp_map_put(&shard->confirms, confirm->key, (uint64_t)(uintptr_t)confirm) != TROUPE_OK) {
        trp_free(confirm);
        return TROUPE_ENOMEM;
    }
    shard->confirm_len++;
    confirm->number = shard->next_confirm;
    confirm->shard = shard;
    confirm->actor = self->id;
    confirm->tag = options->tag;
    confirm->to_groups = options->to_groups;
    confirm->choice.routing = options->routing;
    confirm->choice.key = options->key;
    confirm->alarm.fn = confirm_expired;
    confirm->timeout_ns = trp_clock_from_ms(timeout_ms);
    confirm->may_wait = options->wait_ms != 0;
    confirm->wait_until =
        trp_clock_add(trp_dispatcher_now(shard->d),
                      trp_clock_from_ms(confirm->may_wait ? options->wait_ms : timeout_ms));
    *ret_confirm = confirm;
    return TROUPE_OK;
}

/* In order behind those that wait already. One that finds nobody and is not to wait ends at once. */
static troupe_err_t confirm_begin(trp_confirm_t *confirm, trp_route_cache_topic_t *topic)
{
    if (!trp_confirm_may_go(confirm, topic)) {
        return trp_confirm_wait(confirm, topic);
    }
    troupe_err_t err = trp_confirm_send(confirm, topic);
    if (err == TROUPE_OK && confirm_is_complete(confirm)) {
        confirm_complete(confirm);
    }
    return err;
}

troupe_err_t troupe_publish_confirmed(troupe_actor_t *self, troupe_topic_t handle,
                                      const troupe_confirm_options_t *options, troupe_body_t *body)
{
    troupe_confirm_options_t defaults = TROUPE_CONFIRM_OPTIONS_INIT;
    const troupe_confirm_options_t *used = options != NULL ? options : &defaults;
    trp_pubsub_shard_t *shard = NULL;
    trp_route_cache_topic_t *topic = NULL;
    trp_confirm_t *confirm = NULL;
    if (body == NULL || used->size != sizeof(*used) ||
        (unsigned)used->routing > TROUPE_ROUTING_HASH) {
        return TROUPE_EINVAL;
    }
    troupe_err_t err = trp_pubsub_shard_get(self, &shard);
    if (err == TROUPE_OK) {
        err = trp_route_cache_resolve_id(&shard->cache, handle.id, handle.generation, &topic);
    }
    if (err == TROUPE_OK) {
        err = confirm_create(shard, self, used, &confirm);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    confirm->body = trp_body_ref(body);
    confirm->topic_id = handle.id;
    confirm->topic_generation = handle.generation;
    err = confirm_begin(confirm, topic);
    if (err != TROUPE_OK) {
        confirm_free(confirm);
    }
    return err;
}
