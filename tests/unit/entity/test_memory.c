/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Each allocation fails in turn, on whichever thread, while a node offers a kind, runs an entity or stores a topic.
 * Nothing that was confirmed is lost, nothing is stored twice, and all works again afterwards. */

#include <stdio.h>

#include <troupe/troupe.h>

#include "base/memory.h"
#include "support/check.h"
#include "testkit/store/memory_store.h"

#define SHORT_MS 50u /* While an allocation may fail, no answer need come. */
#define PATIENCE_MS 30000u

static troupe_node_t *node;
static troupe_inbox_t *inbox;
static troupe_kind_t *kind;
static char name[32];
static uint64_t sent;
static uint64_t confirmed;
static uint64_t seen; /* A bit for each entry. */

static troupe_err_t store_create(const char *url, troupe_store_t **ret_store)
{
    (void)url;
    return trp_memory_store_create(1, ret_store);
}

static void start_node(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 1;
    options.log_level = TROUPE_LOG_OFF;
    options.store_url = "memory";
    options.store_create = store_create;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
}

/* Calls `step` with its first, second, ... allocation failing, and `check` after each call. */
static void sweep(void (*step)(void), void (*check)(void))
{
    const int64_t live = trp_memory_live();
    start_node();
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    kind = NULL;
    for (uint64_t count = 0, left = 0; left == 0; count++) {
        (void)snprintf(name, sizeof(name), "name%u", (unsigned)count);
        sent = confirmed = seen = 0;
        (void)trp_memory_fail_in(count);
        step();
        left = trp_memory_fail_in(0);
        check();
    }
    troupe_inbox_close(&inbox);
    CHECK_OK(troupe_node_stop(node, PATIENCE_MS));
    troupe_node_destroy(&node);
    CHECK_EQ_I64(trp_memory_live(), live);
}

/* ---- entities -------------------------------------------------------------------------------- */

static troupe_err_t counter_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    (void)event;
    ++*(uint64_t *)state;
    return TROUPE_OK;
}

static troupe_err_t counter_restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    memcpy(state, saved->body, sizeof(uint64_t));
    return TROUPE_OK;
}

static troupe_err_t counter_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const char command = *(const char *)message->body;
    troupe_err_t err = command == 'f' ? TROUPE_EPERM : TROUPE_OK;
    if (command == 'a') {
        err = troupe_entity_append(self, TROUPE_TYPE_TEXT, "+", 1);
    } else if (command == 'c') {
        err = troupe_entity_compact(self, TROUPE_TYPE_BYTES, state, sizeof(uint64_t));
    } else if (command == 't') {
        err = troupe_entity_timer_once(self, 1, 3600000, TROUPE_TYPE_TEXT, "g", 1);
    }
    return err == TROUPE_OK ? troupe_reply(self, TROUPE_TYPE_BYTES, state, sizeof(uint64_t)) : err;
}

static troupe_err_t offer(bool is_singleton)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "counter", .state_size = sizeof(uint64_t), .receive = counter_receive};
    const troupe_kind_options_t options = {.size = sizeof(options),
                                           .name = name,
                                           .behavior = &behavior,
                                           .is_durable = true,
                                           .is_singleton = is_singleton,
                                           .restore = counter_restore,
                                           .apply = counter_apply};
    return troupe_kind_offer(node, &options, &kind);
}

/* The count, or UINT64_MAX. */
static uint64_t ask(const char *key, char command, uint32_t timeout_ms)
{
    troupe_letter_t *letter = NULL;
    uint64_t count = UINT64_MAX;
    if (troupe_inbox_entity_ask(inbox, troupe_entity(kind, key), TROUPE_TYPE_TEXT, &command, 1, timeout_ms, &letter) ==
        TROUPE_OK) {
        memcpy(&count, troupe_letter_message(letter)->body, sizeof(count));
    }
    troupe_letter_free(&letter);
    return count;
}

static void offer_step(void)
{
    if (offer(true) == TROUPE_OK) {
        (void)ask("", 'g', SHORT_MS);
    }
}

/* An offer that has failed, or has ended, can be made again. */
static bool answers_after_offer(void)
{
    troupe_err_t err = offer(true);
    return (err == TROUPE_OK || err == TROUPE_EEXIST) && troupe_kind_open(node, name, &kind) == TROUPE_OK &&
           ask("", 'g', SHORT_MS) == 0;
}

static void offer_check(void)
{
    CHECK_EVENTUALLY(answers_after_offer(), PATIENCE_MS);
}

static void a_kind_can_be_offered_after_a_shortage(void)
{
    sweep(offer_step, offer_check);
}

static void entity_step(void)
{
    if (kind == NULL) {
        REQUIRE_OK(offer(false));
        CHECK_EQ_U64(ask(name, 'g', PATIENCE_MS), 0);
    }
    for (const char *command = "atcafa"; *command != '\0'; command++) {
        bool is_answered = ask(name, *command, SHORT_MS) != UINT64_MAX;
        sent += *command == 'a';
        confirmed += *command == 'a' && is_answered;
    }
}

static void entity_check(void)
{
    uint64_t count = UINT64_MAX;
    (void)ask(name, 'f', PATIENCE_MS); /* So that the count is the store's. */
    CHECK_EVENTUALLY((count = ask(name, 'g', PATIENCE_MS)) != UINT64_MAX, PATIENCE_MS);
    CHECK_GE_U64(count, confirmed);
    CHECK_LE_U64(count, sent);
}

static void an_entity_keeps_what_it_has_confirmed(void)
{
    sweep(entity_step, entity_check);
}

/* ---- durable topics -------------------------------------------------------------------------- */

static troupe_err_t note_entry(const troupe_entry_t *entry, void *context)
{
    uint64_t *bits = context;
    if (CHECK_EQ_U64(entry->message.size, sizeof(*bits))) {
        uint64_t bit = 0;
        memcpy(&bit, entry->message.body, sizeof(bit));
        CHECK(bits == &seen || (*bits & bit) == 0);
        *bits |= bit;
    }
    return bits == &seen && (seen & confirmed) == confirmed ? TROUPE_EEND : TROUPE_OK;
}

static troupe_err_t consume(uint32_t timeout_ms)
{
    const troupe_consumer_options_t options = {
        .size = sizeof(options), .topic = name, .name = "all", .ack_timeout_ms = 200, .backoff_ms = 1};
    return troupe_consumer_run(node, &options, timeout_ms, note_entry, &seen);
}

static void topic_step(void)
{
    const uint32_t timeout_ms = strcmp(name, "name0") == 0 ? PATIENCE_MS : SHORT_MS;
    troupe_producer_t *producer = NULL;
    troupe_err_t err = troupe_producer_open(node, name, 0, &producer);
    for (uint64_t bit = 1, seq = 0; bit <= 2 && err == TROUPE_OK; bit <<= 1) {
        err = troupe_producer_publish(producer, TROUPE_TYPE_BYTES, &bit, sizeof(bit), timeout_ms, &seq);
        confirmed |= err == TROUPE_OK ? bit : 0;
    }
    troupe_producer_close(&producer);
    if (confirmed != 0) {
        (void)!consume(SHORT_MS);
    }
}

static void topic_check(void)
{
    uint64_t stored = 0;
    CHECK_OK(troupe_durable_read(node, name, 0, PATIENCE_MS, note_entry, &stored));
    CHECK_EQ_U64(stored & confirmed, confirmed);
    if ((seen & confirmed) != confirmed) {
        CHECK_OK(consume(PATIENCE_MS));
    }
}

static void a_topic_keeps_and_delivers_what_it_has_confirmed(void)
{
    sweep(topic_step, topic_check);
}

static troupe_err_t destroy_node(const troupe_entry_t *entry, void *context)
{
    (void)context;
    troupe_node_destroy(&node);
    CHECK(entry->bytes.size == 3 && memcmp(entry->bytes.data, "tea", 3) == 0);
    return TROUPE_ECANCELED;
}

static void a_consumers_callback_may_outlast_its_node(void)
{
    const int64_t live = trp_memory_live();
    const troupe_consumer_options_t options = {.size = sizeof(options), .topic = "t", .name = "c"};
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    start_node();
    REQUIRE_OK(troupe_producer_open(node, "t", 0, &producer));
    CHECK_OK(troupe_producer_publish(producer, TROUPE_TYPE_TEXT, "tea", 3, PATIENCE_MS, &seq));
    troupe_producer_close(&producer);
    CHECK_ERR(troupe_consumer_run(node, &options, PATIENCE_MS, destroy_node, NULL), TROUPE_ESTOPPED);
    CHECK_EQ_I64(trp_memory_live(), live);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_kind_can_be_offered_after_a_shortage),
    CHECK_CASE(an_entity_keeps_what_it_has_confirmed),
    CHECK_CASE(a_topic_keeps_and_delivers_what_it_has_confirmed),
    CHECK_CASE(a_consumers_callback_may_outlast_its_node),
};

CHECK_MAIN("entity.memory", cases)
