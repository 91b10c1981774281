/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The receivers and the sender. In a message, `spare` asks for a reply. */

#include "entity_load.h"

#include <string.h>

#include <troupe/durable.h>

#include "harness/clock.h"

#define LOAD_ASK_TIMEOUT_MS 40000

typedef struct receiver_args {
    const bench_node_t *node;
    bool is_durable;
    bool saves; /* In place of appending. */
    const char *topic;
} receiver_args_t;

typedef struct receiver {
    receiver_args_t args;
    uint64_t next;
    uint64_t lost;
} receiver_t;
static_assert(sizeof(receiver_t) <= BENCH_ENTITY_STATE_SIZE, "the state holds a receiver");

typedef struct sender {
    const bench_entity_load_t *load;
    troupe_ref_t boss;
    uint64_t index; /* The index of the next receiver. */
    uint64_t round; /* Messages that it has got. */
    uint64_t unsent;
    uint64_t unanswered;
    bench_order_t result;
} sender_t;

/* ---- receivers -------------------------------------------------------------------------------- */

static troupe_err_t receiver_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    ((receiver_t *)state)->args = *(const receiver_args_t *)args;
    return TROUPE_OK;
}

static troupe_err_t receiver_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    (void)state;
    (void)event;
    return TROUPE_OK;
}

/* Each state differs from the last, because SQLite writes no page for an update that changes nothing. */
static void receiver_write(troupe_actor_t *self, const receiver_t *receiver)
{
    char event[BENCH_ENTITY_EVENT_SIZE] = "";
    memcpy(event, &receiver->next, sizeof(receiver->next));
    if (receiver->args.topic != NULL) {
        bench_must(
            troupe_entity_publish(self, receiver->args.topic, NULL, receiver->args.node->bytes, event, sizeof(event)),
            "publish");
    }
    if (receiver->args.saves) {
        bench_must(troupe_entity_save(self, receiver->args.node->bytes, event, sizeof(event)), "save");
    } else {
        bench_must(troupe_entity_append(self, receiver->args.node->bytes, event, sizeof(event)), "append");
    }
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    receiver_t *receiver = state;
    bench_message_t body;
    memcpy(&body, message->body, sizeof(body));
    receiver->lost += body.sequence != receiver->next;
    receiver->next = body.sequence + 1;
    if (receiver->args.is_durable) {
        receiver_write(self, receiver);
    }
    if (body.spare != 0) {
        const bench_order_t done = {.op = BENCH_OP_DONE, .lost = receiver->lost};
        receiver->lost = 0;
        bench_must(troupe_reply(self, receiver->args.node->order, &done, sizeof(done)), "reply");
    }
    return TROUPE_OK;
}

static const troupe_behavior_t receiver_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "receiver",
    .state_size = BENCH_ENTITY_STATE_SIZE,
    .init = receiver_init,
    .receive = receiver_receive,
};

static troupe_kind_t *receiver_offer(const char *name, uint32_t place, receiver_args_t args)
{
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    troupe_kind_t *kind = NULL;
    spawn.place = place;
    spawn.args = &args;
    spawn.args_size = sizeof(args);
    options.name = name;
    options.behavior = &receiver_behavior;
    options.is_durable = args.is_durable;
    options.apply = args.is_durable ? receiver_apply : NULL;
    options.restore = args.saves ? receiver_apply : NULL;
    options.spawn = &spawn;
    bench_must(troupe_kind_offer(args.node->node, &options, &kind), "offer a kind");
    return kind;
}

troupe_kind_t *bench_entity_offer(bench_node_t *node, const char *name, uint32_t place, bool is_durable)
{
    return receiver_offer(name, place, (receiver_args_t){.node = node, .is_durable = is_durable});
}

troupe_kind_t *bench_entity_offer_saving(bench_node_t *node, const char *name, const char *topic)
{
    return receiver_offer(name, TROUPE_PLACE_DEFAULT, (receiver_args_t){node, true, true, topic});
}

bool bench_entity_spawn_actors(bench_node_t *node, uint32_t place, troupe_ref_t *ret_actors, size_t len)
{
    const receiver_args_t args = {.node = node};
    bool ok = true;
    for (size_t i = 0; ok && i < len; i++) {
        ok = bench_node_spawn(node, &receiver_behavior, place, &args, sizeof(args), &ret_actors[i]);
    }
    return ok;
}

/* ---- the sender ------------------------------------------------------------------------------- */

static troupe_err_t sender_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context);

static void sender_send(troupe_actor_t *self, sender_t *sender)
{
    const bench_entity_load_t *load = sender->load;
    const troupe_type_t type = load->node->message;
    const troupe_entity_t to = {load->kind, {(const char *)&sender->index, sizeof(sender->index)}};
    const bool wants_reply = load->window > 0 || sender->unsent <= load->len;
    const bench_message_t body = {.sequence = sender->round, .spare = wants_reply};
    if (load->window > 0) {
        bench_must(troupe_entity_ask(self, to, type, &body, sizeof(body), LOAD_ASK_TIMEOUT_MS, sender_on_reply, NULL),
                   "ask");
    } else if (load->kind != NULL) {
        bench_must(troupe_entity_tell(self, to, type, &body, sizeof(body)), "tell");
    } else {
        bench_must(troupe_tell(self, load->actors[sender->index], type, &body, sizeof(body)), "tell");
    }
    sender->unsent--;
    if (++sender->index == load->len) {
        sender->index = 0;
        sender->round++;
    }
}

static void sender_count_answer(troupe_actor_t *self, sender_t *sender, uint64_t lost)
{
    sender->result.lost += lost;
    if (--sender->unanswered == 0) {
        sender->result.time_ns = bench_clock_now();
        bench_send_order(self, sender->load->node, sender->boss, &sender->result);
    }
}

static troupe_err_t sender_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    sender_t *sender = state;
    (void)context;
    if (sender->unsent > 0) {
        sender_send(self, sender);
    }
    sender_count_answer(self, sender, reply->error != TROUPE_OK);
    return TROUPE_OK;
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    *(sender_t *)state = *(const sender_t *)args;
    return TROUPE_OK;
}

static troupe_err_t sender_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    sender_t *sender = state;
    const bench_entity_load_t *load = sender->load;
    bench_order_t order;
    memcpy(&order, message->body, sizeof(order));
    if (order.op == BENCH_OP_DONE) {
        sender_count_answer(self, sender, order.lost);
        return TROUPE_OK;
    }
    if (order.op == BENCH_OP_GO) {
        sender->boss = message->sender;
        sender->unsent = order.count;
        sender->unanswered = load->window > 0 ? order.count : load->len;
        sender->result = (bench_order_t){.op = BENCH_OP_DONE, .count = order.count};
    }
    const uint64_t batch = load->window > 0 ? load->window : BENCH_BATCH;
    for (uint64_t i = 0; i < batch && sender->unsent > 0; i++) {
        sender_send(self, sender);
    }
    if (load->window == 0 && sender->unsent > 0) {
        order.op = BENCH_OP_MORE;
        bench_send_order(self, load->node, troupe_self(self), &order);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t sender_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "sender",
    .state_size = sizeof(sender_t),
    .init = sender_init,
    .receive = sender_receive,
};

bool bench_entity_load_start(bench_entity_load_t *load)
{
    const sender_t args = {.load = load};
    return bench_node_spawn(load->node, &sender_behavior, TROUPE_PLACE(0), &args, sizeof(args), &load->sender);
}

bool bench_entity_load_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    bench_entity_load_t *load = context;
    const uint64_t count = (messages + load->len - 1) / load->len * load->len;
    const bench_allocs_t allocs = bench_alloc_total();
    const uint64_t start = bench_clock_now();
    bench_tally_t tally;
    if (!bench_node_order_op(load->node, load->sender, BENCH_OP_GO, count) ||
        !bench_node_collect_within(load->node, BENCH_OP_DONE, 1, BENCH_ENTITY_RUN_TIMEOUT_MS, &tally)) {
        return false;
    }
    load->total += count;
    ret_sample->messages = count;
    ret_sample->elapsed_ns = tally.end_ns - start;
    ret_sample->lost = tally.lost;
    bench_sample_allocs(ret_sample, &allocs, count);
    return true;
}
