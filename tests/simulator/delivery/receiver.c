/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The receivers of the delivery table. They are slow enough to hold mail most of the time. */

#include "base/attr.h"
#include "cell.h"
#include "desk.troupe.h"
#include "testkit/fiber.h"

#define RECEIVER_WORK_MS 20u
#define RECEIVER_POLL_MS 500u

static const troupe_consumer_options_t consumer = {.size = sizeof(consumer), .topic = "items", .name = "workers"};

static void receiver_take(const desk_item_t *item)
{
    if (item != NULL) {
        cell_run.messages[item->number].arrivals++;
        cell_sleep(RECEIVER_WORK_MS);
    }
}

static bool receiver_subscribes(void)
{
    return cell_run.cell.what <= WHAT_REQUEST;
}

static troupe_subscribe_options_t receiver_options(void)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    if (cell_run.cell.what == WHAT_JOB || cell_run.cell.what == WHAT_SOLE_JOB) {
        options.group = "workers";
        options.group_size = sizeof("workers") - 1;
    }
    return options;
}

/* ---- a thread -------------------------------------------------------------------------------- */

static troupe_err_t thread_take_entry(const troupe_entry_t *entry, void *context)
{
    const cell_life_t *life = context;
    receiver_take(TROUPE_BODY_OF(life->node, desk_item, &entry->message));
    return life->threads_must_end ? TROUPE_EEND : TROUPE_OK;
}

static troupe_err_t thread_take_letter(const cell_life_t *life)
{
    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *letter = NULL;
    TROUPE_TRY(troupe_inbox_receive(life->inbox, RECEIVER_POLL_MS, &letter));
    const troupe_message_t *message = troupe_letter_message(letter);
    receiver_take(TROUPE_BODY_OF(life->node, desk_item, message));
    if (troupe_ref_is_ask(message->sender)) { /* The asker notes a failure. */
        (void)!troupe_inbox_reply(life->inbox, message->sender, TROUPE_TYPE_TEXT, "", 0, RECEIVER_POLL_MS);
    }
    return TROUPE_OK;
}

static void *thread_main(void *argument)
{
    cell_life_t *life = argument;
    troupe_err_t err = TROUPE_OK;
    /* Any other thread reads until its inbox returns ESTOPPED. */
    const bool ends_itself = life->process->closes_first || cell_run.cell.what == WHAT_ENTRY;
    while (!(ends_itself && life->threads_must_end) && (err == TROUPE_OK || err == TROUPE_ETIMEOUT)) {
        err = cell_run.cell.what == WHAT_ENTRY
                  ? troupe_consumer_run(life->node, &consumer, RECEIVER_POLL_MS, thread_take_entry, life)
                  : thread_take_letter(life);
    }
    return NULL;
}

/* ---- actors, servants and entities ----------------------------------------------------------- */

static troupe_err_t actor_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_subscribe_options_t options = receiver_options();
    if (cell_run.cell.what == WHAT_ENTRY) {
        return troupe_consumer_spawn(self, &consumer, NULL);
    }
    return receiver_subscribes() ? troupe_topic_subscribe(self, "items", &options) : TROUPE_OK;
}

static troupe_err_t actor_take_entry(const troupe_entry_t *entry, void *self)
{
    receiver_take(TROUPE_BODY_OF((troupe_actor_t *)self, desk_item, &entry->message));
    return TROUPE_OK;
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (troupe_consumer_receive(self, message, actor_take_entry, self)) {
        return TROUPE_OK;
    }
    receiver_take(TROUPE_BODY_OF(self, desk_item, message));
    return troupe_ref_is_ask(message->sender) ? troupe_reply(self, TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static troupe_err_t servant_drop(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                 troupe_call_t *call TRP_UNUSED, const desk_item_t *item)
{
    receiver_take(item);
    return TROUPE_OK;
}

static troupe_err_t servant_take(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_call_t *call,
                                 const desk_item_t *item)
{
    receiver_take(item);
    return desk_clerk_take_reply(call, item);
}

static troupe_err_t entity_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    TROUPE_TRY(troupe_entity_save(self, TROUPE_TYPE_TEXT, "used", sizeof("used")));
    return actor_receive(self, state, message);
}

static troupe_err_t ignore_message(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

troupe_err_t cell_receiver_start(cell_life_t *life)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .init = actor_init, .receive = actor_receive};
    static const desk_clerk_methods_t methods = {servant_take, servant_drop};
    const troupe_servant_t servant = desk_clerk_servant(&methods, NULL);
    const troupe_subscribe_options_t options = receiver_options();
    if (cell_is_for_a_service(&cell_run.cell)) {
        TROUPE_TRY(troupe_serve(life->node, &servant, NULL, &life->actor));
    } else if (life->process->uses_thread) {
        TROUPE_TRY(receiver_subscribes() ? troupe_inbox_subscribe(life->inbox, "items", &options) : TROUPE_OK);
        life->actor = troupe_inbox_ref(life->inbox);
        life->threads[0] = trp_fiber_start(trp_fiber_process(), thread_main, life);
    } else {
        TROUPE_TRY(troupe_node_spawn(life->node, &behavior, NULL, &life->actor));
    }
    if (!life->process->is_bystander) {
        cell_run.receiver = life;
        cell_run.receiver_ref = life->actor;
    }
    return TROUPE_OK;
}

static troupe_err_t listener_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_topic_subscribe(self, "other", NULL);
}

troupe_err_t cell_server_start(cell_life_t *life)
{
    static const troupe_behavior_t shelf = {.size = sizeof(shelf), .receive = entity_receive};
    static const troupe_behavior_t listener = {
        .size = sizeof(listener), .init = listener_init, .receive = ignore_message};
    if (cell_is_for_entities(&cell_run.cell)) {
        TROUPE_TRY(troupe_kind_offer(
            life->node,
            TROUPE_WITH(kind, .name = "shelf", .behavior = &shelf, .restore = ignore_message, .is_durable = true),
            NULL));
    }
    const bool hears_bystander = life->process->host == cell_run.first_server && cell_run.servers > 1;
    return hears_bystander ? troupe_node_spawn(life->node, &listener, NULL, NULL) : TROUPE_OK;
}
