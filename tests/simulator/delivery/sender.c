/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The senders of the delivery table. Each sends its messages in batches, and notes every result. */

#include "base/assert.h"
#include "base/attr.h"
#include "cell.h"
#include "desk.troupe.h"
#include "testkit/fiber.h"

#define SENDER_BATCH_LEN 8u
#define SENDER_STEP_MS 3u /* Between two messages of a batch. */
#define SENDER_PERIOD_MS 200u
#define SENDER_WAIT_MS 5000u

static const char *const keys[] = {"a", "b", "c", "d", "e", "f", "g"};

static bool sender_has_work(void)
{
    const bool needs_ref = cell_run.cell.what == WHAT_TELL || cell_run.cell.what == WHAT_ASK;
    return cell_run.is_sending && (!needs_ref || cell_run.receiver != NULL);
}

static desk_item_t sender_next_item(cell_life_t *life)
{
    TRP_ASSERT(cell_run.messages_len < CELL_MESSAGES_MAX);
    cell_run.messages[cell_run.messages_len] =
        (cell_message_t){.sender = life, .receiver = cell_run.receiver, .sent_ms = cell_now_ms()};
    return (desk_item_t){cell_run.messages_len++};
}

static troupe_entity_t sender_entity(const cell_life_t *life, const desk_item_t *item)
{
    return troupe_entity(life->kind, keys[item->number % TRP_ARRAY_LEN(keys)]);
}

static troupe_publish_to_t sender_audience(void)
{
    return cell_run.cell.what == WHAT_PUBLISH ? TROUPE_TO_SUBSCRIBERS : TROUPE_TO_GROUPS;
}

static troupe_err_t sender_note(cell_message_t *message, troupe_err_t result)
{
    message->has_result = true;
    message->result = result;
    return TROUPE_OK;
}

/* ---- a thread -------------------------------------------------------------------------------- */

static troupe_err_t thread_call(const cell_life_t *life, const desk_item_t *item)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_err_t err = desk_clerk_take(life->proxy, item, NULL, &result);
    troupe_result_free(&result);
    return err;
}

static troupe_err_t thread_send(const cell_life_t *life, const desk_item_t *item)
{
    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *reply = NULL;
    const troupe_type_t type = TROUPE_TYPE_OF(life->node, desk_item);
    const size_t size = TROUPE_SIZE_OBJECT;
    switch (cell_run.cell.what) {
    case WHAT_CONFIRMED:
        return troupe_port_publish_confirmed(life->port, life->topic, NULL, type, item, size, NULL);
    case WHAT_REQUEST:
        return troupe_inbox_request(life->inbox, "items", NULL, type, item, size, SENDER_WAIT_MS, &reply, &(size_t){1});
    case WHAT_TELL:
        return troupe_inbox_tell(life->inbox, cell_run.receiver_ref, type, item, size, SENDER_WAIT_MS);
    case WHAT_ASK:
        return troupe_inbox_ask(life->inbox, cell_run.receiver_ref, type, item, size, SENDER_WAIT_MS, &reply);
    case WHAT_ENTITY_TELL:
        return troupe_inbox_entity_tell(life->inbox, sender_entity(life, item), type, item, size, SENDER_WAIT_MS);
    case WHAT_ENTITY_ASK:
        return troupe_inbox_entity_ask(life->inbox, sender_entity(life, item), type, item, size, SENDER_WAIT_MS,
                                       &reply);
    case WHAT_CALL:
        return thread_call(life, item);
    case WHAT_ONE_WAY_CALL:
        return desk_clerk_drop(life->proxy, item, NULL);
    case WHAT_ENTRY:
        return troupe_producer_publish(life->producer, type, item, size, SENDER_WAIT_MS, NULL);
    default:
        return troupe_port_publish_with(life->port, life->topic, TROUPE_WITH(publish, .to = sender_audience()), type,
                                        item, size, SENDER_WAIT_MS);
    }
}

/* The thread ends just after a send, as a script does. */
static void *thread_main(void *argument)
{
    cell_life_t *life = argument;
    for (uint32_t i = 0; !life->threads_must_end; i++) {
        if (sender_has_work()) {
            cell_sleep(i > 0 && i % SENDER_BATCH_LEN == 0 ? SENDER_PERIOD_MS : SENDER_STEP_MS);
            const desk_item_t item = sender_next_item(life);
            (void)sender_note(&cell_run.messages[item.number], thread_send(life, &item));
        } else {
            cell_sleep(SENDER_PERIOD_MS);
        }
    }
    return NULL;
}

/* ---- an actor -------------------------------------------------------------------------------- */

typedef struct sender {
    cell_life_t *life;
    troupe_ref_t producer;
} sender_t;

static troupe_err_t actor_on_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                   void *message)
{
    return sender_note(message, reply->error);
}

static troupe_err_t actor_on_result(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_result_t *result, void *message)
{
    return sender_note(message, result->error);
}

static troupe_err_t actor_publish_confirmed(troupe_actor_t *self, const cell_life_t *life, const desk_item_t *item)
{
    TRP_CLEANUP(troupe_body_unref) troupe_body_t *body = NULL;
    TROUPE_TRY(desk_item_body(self, TROUPE_TYPE_OF(self, desk_item), item, &body));
    return troupe_publish_confirmed(self, life->topic, TROUPE_WITH(confirm, .tag = item->number), body);
}

/* After OK, the result is noted already, or an answer will bring it. */
static troupe_err_t actor_send(troupe_actor_t *self, const sender_t *sender, const desk_item_t *item)
{
    const cell_life_t *life = sender->life;
    cell_message_t *message = &cell_run.messages[item->number];
    const troupe_type_t type = TROUPE_TYPE_OF(self, desk_item);
    const size_t size = TROUPE_SIZE_OBJECT;
    switch (cell_run.cell.what) {
    case WHAT_CONFIRMED:
        return actor_publish_confirmed(self, life, item);
    case WHAT_REQUEST:
        return troupe_request(self, "items", NULL, type, item, size, SENDER_WAIT_MS, actor_on_reply, message);
    case WHAT_TELL:
        return sender_note(message, troupe_tell(self, cell_run.receiver_ref, type, item, size));
    case WHAT_ASK:
        return troupe_ask(self, cell_run.receiver_ref, type, item, size, SENDER_WAIT_MS, actor_on_reply, message);
    case WHAT_ENTITY_TELL:
        return sender_note(message, troupe_entity_tell(self, sender_entity(life, item), type, item, size));
    case WHAT_ENTITY_ASK:
        return troupe_entity_ask(self, sender_entity(life, item), type, item, size, SENDER_WAIT_MS, actor_on_reply,
                                 message);
    case WHAT_CALL:
        return desk_clerk_take_ask(self, life->proxy, item, NULL, actor_on_result, message);
    case WHAT_ONE_WAY_CALL:
        return sender_note(message, desk_clerk_drop(life->proxy, item, NULL));
    case WHAT_ENTRY:
        return troupe_producer_ask(self, sender->producer, type, item, size, SENDER_WAIT_MS, actor_on_reply, message);
    default:
        return sender_note(message, troupe_topic_publish(self, "items", TROUPE_WITH(publish, .to = sender_audience()),
                                                         type, item, size));
    }
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    sender_t *sender = state;
    *sender = *(const sender_t *)args;
    if (cell_run.cell.what == WHAT_ENTRY) {
        TROUPE_TRY(troupe_producer_spawn(self, "items", &sender->producer));
    }
    TROUPE_TRY(troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0));
    return troupe_timer_every(self, 1, SENDER_PERIOD_MS, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const sender_t *sender = state;
    if (message->type.id == TROUPE_TYPE_PUBLISHED.id) {
        const troupe_published_t *answer = message->body;
        return sender_note(&cell_run.messages[answer->tag], (troupe_err_t)answer->error);
    }
    for (uint32_t i = 0; i < SENDER_BATCH_LEN && sender_has_work(); i++) {
        const desk_item_t item = sender_next_item(sender->life);
        const troupe_err_t err = actor_send(self, sender, &item);
        if (err != TROUPE_OK) {
            (void)sender_note(&cell_run.messages[item.number], err);
        }
        cell_sleep(SENDER_STEP_MS);
    }
    return TROUPE_OK;
}

troupe_err_t cell_sender_start(cell_life_t *life)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(sender_t), .init = actor_init, .receive = actor_receive};
    const sender_t sender = {.life = life};
    TROUPE_TRY(troupe_topic_open(life->node, "items", sizeof("items") - 1, NULL, &life->topic));
    if (cell_is_for_entities(&cell_run.cell)) {
        TROUPE_TRY(troupe_kind_open(life->node, "shelf", &life->kind));
    }
    if (cell_is_for_a_service(&cell_run.cell)) {
        TROUPE_TRY(troupe_proxy_open(life->node, TROUPE_WITH(proxy, .service = &desk_clerk_service), &life->proxy));
    }
    if (!life->process->uses_thread) {
        return troupe_node_spawn(life->node, &behavior,
                                 TROUPE_WITH(spawn, .args = &sender, .args_size = sizeof(sender)), &life->actor);
    }
    if (cell_run.cell.what == WHAT_ENTRY) {
        TROUPE_TRY(troupe_producer_open(life->node, "items", 0, &life->producer));
    }
    life->threads[0] = trp_fiber_start(trp_fiber_process(), thread_main, life);
    return TROUPE_OK;
}

/* ---- the bystander --------------------------------------------------------------------------- */

static troupe_err_t bystander_try(const cell_life_t *life)
{
    const troupe_subscribe_options_t *everywhere = TROUPE_WITH(subscribe, .cluster = true);
    TROUPE_TRY(troupe_port_publish_confirmed(life->port, life->topic, NULL, TROUPE_TYPE_TEXT, "", 0, NULL));
    TROUPE_TRY(troupe_inbox_subscribe(life->inbox, "silence", everywhere));
    return troupe_inbox_unsubscribe(life->inbox, "silence", everywhere);
}

static void *bystander_main(void *argument)
{
    const cell_life_t *life = argument;
    for (; !life->threads_must_end; cell_sleep(SENDER_PERIOD_MS)) {
        if (cell_run.is_sending) {
            cell_note_error(&cell_run.bystander_error, bystander_try(life));
        }
    }
    return NULL;
}

troupe_err_t cell_bystander_start(cell_life_t *life)
{
    TROUPE_TRY(troupe_topic_open(life->node, "other", sizeof("other") - 1, NULL, &life->topic));
    life->threads[1] = trp_fiber_start(trp_fiber_process(), bystander_main, life);
    return TROUPE_OK;
}
