/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Histories of topics on whole nodes: one alone, and several that join, leave and die. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "node/node_private.h"
#include "pubsub/history/history.h"
#include "pubsub/history/owner.h"
#include "pubsub/history/owner_state.h"
#include "support/check.h"

#define PATIENCE_MS 30000u
#define TOPIC_LEN 24u

/* ---- nodes ----------------------------------------------------------------------------------- */

static troupe_node_t *node_start(troupe_node_options_t *options)
{
    troupe_node_t *node = NULL;
    options->dispatchers = 2;
    REQUIRE_OK(troupe_node_create(options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, PATIENCE_MS));
    return node;
}

static troupe_node_t *node_alone(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.pubsub_histories_max = 2;
    return node_start(&options);
}

static troupe_node_t *node_linked(const troupe_node_t *seed)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.gossip_interval_ms = 50;
    options.stable_after_ms = PATIENCE_MS;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    return node_start(&options);
}

static troupe_history_stats_t stats_of(troupe_node_t *node)
{
    troupe_history_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_history_stats(node, &stats));
    return stats;
}

static troupe_text_t topic_of(size_t index)
{
    return (troupe_text_t){&"abcdefghijklmnopqrstuvwxyz"[index], 1};
}

/* ---- actors ---------------------------------------------------------------------------------- */

typedef struct player player_t;
typedef troupe_err_t (*act_fn)(troupe_actor_t *self, player_t *player);

/* Runs its act at first and at each tick, and writes down events. Bodies are numbers. */
struct player {
    act_fn act;
    size_t topic;
    troupe_history_options_t options;
    troupe_history_retention_t retention;
    uint64_t first, last;    /* To be appended. */
    trp_history_note_t note; /* To be forged. */
    troupe_ref_t follower;
    _Atomic bool must_stop;
    _Atomic uint64_t number; /* The last that it has appended, or got. */
    _Atomic uint64_t entries, jumps, gaps, missed, caught_up, epoch, ends;
};

static troupe_err_t player_init(troupe_actor_t *self, void *state, const void *args)
{
    player_t *player = *(player_t *const *)args;
    *(player_t **)state = player;
    return player->act(self, player);
}

static void player_note(player_t *player, const troupe_history_event_t *event)
{
    CHECK_EQ_U64(event->tag, player->options.tag);
    player->epoch = event->position.epoch;
    if (event->kind == TROUPE_HISTORY_ENTRY) {
        uint64_t number = *(const uint64_t *)event->body;
        CHECK_EQ_U64(event->type.id, TROUPE_TYPE_BYTES.id);
        player->jumps += player->entries++ > 0 && number != player->number + 1;
        player->number = number;
    } else if (event->kind == TROUPE_HISTORY_GAP) {
        player->missed = event->missed;
        player->gaps++;
    } else {
        player->caught_up++;
    }
}

static troupe_err_t player_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    player_t *player = *(player_t **)state;
    troupe_history_event_t event;
    if (troupe_history_read(self, message, &event)) {
        player_note(player, &event);
    } else if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        player->caught_up++;
    } else if (message->size == sizeof(uint64_t)) {
        player_note(player, &(troupe_history_event_t){.kind = TROUPE_HISTORY_ENTRY,
                                                      .type = message->type,
                                                      .body = message->body});
    } else {
        CHECK_OK(player->act(self, player));
    }
    return TROUPE_OK;
}

static troupe_err_t player_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)self;
    (*(player_t **)state)->ends += signal->kind == TROUPE_SIGNAL_CHILD_ENDED;
    return TROUPE_OK;
}

static void play(troupe_node_t *node, player_t *player, act_fn act)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior),
        .name = "player",
        .state_size = sizeof(player_t *),
        .init = player_init,
        .receive = player_receive,
        .signal = player_signal,
    };
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    options.args = &player;
    options.args_size = sizeof(player_t *);
    options.place = TROUPE_PLACE(1); /* One channel to the keeper: acts keep their order. */
    player->act = act;
    REQUIRE_OK(troupe_node_spawn(node, &behavior, &options, &ref));
}

static troupe_err_t act_append(troupe_actor_t *self, player_t *player)
{
    for (uint64_t number = player->first; number <= player->last; number++) {
        CHECK_OK(troupe_history_append(self, topic_of(player->topic), &player->retention,
                                       TROUPE_TYPE_BYTES, &number, sizeof(number)));
    }
    return TROUPE_OK;
}

static troupe_err_t act_stream(troupe_actor_t *self, player_t *player)
{
    if (player->must_stop) {
        player->ends++;
        return TROUPE_OK;
    }
    player->first = player->last = ++player->number;
    for (player->topic = 0; player->topic < TOPIC_LEN; player->topic++) {
        CHECK_OK(act_append(self, player));
    }
    return troupe_timer_once(self, 1, 5, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t act_follow(troupe_actor_t *self, player_t *player)
{
    player->options.size = sizeof(player->options);
    return troupe_history_subscribe(self, topic_of(player->topic), &player->options,
                                    &player->follower);
}

static troupe_err_t act_match(troupe_actor_t *self, player_t *player)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    (void)player;
    options.cluster = true;
    return troupe_subscribe_pattern(self, "*", 1, &options);
}

static troupe_err_t act_forge(troupe_actor_t *self, player_t *player)
{
    const trp_history_owner_t *keeper = trp_node_of(troupe_actor_node(self))->history_owner;
    return trp_history_tell(self, keeper->ref, &player->note, NULL);
}

static void append(troupe_node_t *node, size_t topic, uint64_t first, uint64_t last)
{
    player_t writer = {.topic = topic, .retention.len_max = 5, .first = first, .last = last};
    play(node, &writer, act_append);
}

static void subscribe(troupe_node_t *node, player_t *reader, act_fn act)
{
    play(node, reader, act);
    CHECK_EVENTUALLY(reader->caught_up == 1, PATIENCE_MS);
}

static void forge(troupe_node_t *node, trp_history_note_t note)
{
    player_t forger = {.note = note};
    play(node, &forger, act_forge);
}

static void expect(player_t *reader, uint64_t number, uint64_t entries, uint64_t gaps)
{
    CHECK_EVENTUALLY(reader->number == number, PATIENCE_MS);
    CHECK_EQ_U64(reader->entries, entries);
    CHECK_EQ_U64(reader->gaps, gaps);
    CHECK_EQ_U64(reader->jumps, 0);
    CHECK_EQ_U64(reader->caught_up, 1);
}

/* ---- one node -------------------------------------------------------------------------------- */

static void a_subscriber_begins_where_it_says_and_goes_on_with_what_comes(void)
{
    troupe_node_t *node = node_alone();
    player_t value = {.options = {.tag = 7, .last = 1, .is_replay_only = true}};
    append(node, 0, 1, 10);
    subscribe(node, &value, act_follow);
    CHECK_EVENTUALLY(value.ends == 1, PATIENCE_MS);
    player_t readers[] = {
        {.options.last = 0},
        {.options.last = 3},
        {.options.after = {value.epoch, 5}},
        {.options.after = {value.epoch, 2}},
        {.options.after = {value.epoch + 1, 9}},
        {.options.last = 0},
    };
    const uint64_t replayed[] = {0, 3, 5, 5, 5, 0};
    const uint64_t missed[] = {0, 0, 0, 3, TROUPE_HISTORY_MISSED_UNKNOWN, 0};
    for (size_t i = 0; i < TRP_ARRAY_LEN(readers); i++) {
        subscribe(node, &readers[i], i < 5 ? act_follow : act_match);
    }
    append(node, 0, 11, 110);
    for (size_t i = 0; i < TRP_ARRAY_LEN(readers); i++) {
        expect(&readers[i], 110, replayed[i] + 100, missed[i] > 0);
        CHECK_EQ_U64(readers[i].missed, missed[i]);
    }
    expect(&value, 10, 1, 0);
    CHECK_EQ_U64(stats_of(node).appended, 110);
    CHECK_EQ_U64(stats_of(node).entries, 5);
    troupe_node_destroy(&node);
}

static void a_history_that_was_evicted_comes_back_with_a_gap(void)
{
    troupe_node_t *node = node_alone();
    player_t reader = {0};
    subscribe(node, &reader, act_follow);
    for (size_t topic = 0; topic < 3; topic++) {
        append(node, topic, 1, 2);
    }
    append(node, 0, 3, 4);
    expect(&reader, 4, 4, 1);
    CHECK_EQ_U64(stats_of(node).evicted, 4);
    troupe_node_destroy(&node);
}

/* On the keeper's thread: an entry is kept, as if its publish were lost. */
static void keep_unpublished(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint8_t packed[64];
    const trp_type_t *type = trp_types_at(d->types, TROUPE_TYPE_BYTES.id);
    trp_history_store_t *archive = &trp_pubsub_shard_of(d)->pubsub->history_owner->store;
    trp_history_entry_t entry = {
        0, type->version, trp_view_from_string(type->name), {payload, size}};
    trp_history_note_t note = {.retention.len_max = 5,
                               .entries = {packed, trp_history_entry_size(&entry)}};
    (void)trp_history_entry_write(&entry, packed);
    trp_history_store_append(archive, trp_history_store_any(archive), &note, d->now);
    trp_counter_add_shared(&trp_pubsub_shard_of(d)->pubsub->history_owner->counts.appended, 1);
}

static void an_entry_that_was_lost_on_its_way_is_fetched(void)
{
    troupe_node_t *node = node_alone();
    player_t reader = {0};
    const uint64_t lost = 1;
    subscribe(node, &reader, act_follow);
    CHECK_OK(trp_runtime_post(node->runtime, 0, keep_unpublished, &lost, sizeof(lost)));
    CHECK_EVENTUALLY(stats_of(node).appended == 1, PATIENCE_MS);
    append(node, 0, 2, 4);
    expect(&reader, 4, 4, 0);
    troupe_node_destroy(&node);
}

static troupe_err_t act_misuse(troupe_actor_t *self, player_t *player)
{
    const troupe_history_retention_t huge = {.size_max = TROUPE_HISTORY_SIZE_MAX + 1};
    const troupe_history_retention_t *one = &player->retention;
    const troupe_text_t topic = topic_of(0);
    const troupe_text_t too_long = {topic.data, TROUPE_HISTORY_NAME_SIZE_MAX + 1};
    const troupe_type_t bytes = TROUPE_TYPE_BYTES;
    CHECK_ERR(troupe_history_append(self, topic, NULL, bytes, "", 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_history_append(self, topic, &huge, bytes, "", 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_history_append(self, too_long, one, bytes, "", 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_history_append(self, topic, one, bytes, NULL, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_history_append(self, topic, one, bytes, "", huge.size_max), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_history_append(self, topic, one, (troupe_type_t){999}, "", 0), TROUPE_ETYPE);
    CHECK_ERR(troupe_history_subscribe(self, topic, &(troupe_history_options_t){.size = 1}, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_history_subscribe(self, too_long, NULL, NULL), TROUPE_EINVAL);
    return TROUPE_OK;
}

static void wrong_calls_are_refused_and_wrong_notes_counted(void)
{
    troupe_node_t *node = node_alone();
    player_t player = {0};
    play(node, &player, act_misuse);
    CHECK_ERR(troupe_history_stats(node, NULL), TROUPE_EINVAL);
    forge(node, (trp_history_note_t){.kind = TRP_NOTE_APPEND});
    forge(node, (trp_history_note_t){
                    .kind = TRP_NOTE_GAP, .position = {1, 1}, .topic = trp_view_from_string("a")});
    CHECK_EVENTUALLY(stats_of(node).dropped == 2, PATIENCE_MS);
    troupe_node_destroy(&node);
}

/* ---- several --------------------------------------------------------------------------------- */

static void histories_go_on_in_order_while_their_keepers_join_and_leave(void)
{
    static player_t readers[TOPIC_LEN];
    player_t writer = {.retention.len_max = 100000};
    troupe_node_t *first = node_linked(NULL);
    for (size_t topic = 0; topic < TOPIC_LEN; topic++) {
        append(first, topic, 0, 0);
    }
    troupe_node_t *second = node_linked(first);
    troupe_node_t *third = node_linked(first);
    play(third, &writer, act_stream);
    for (size_t topic = 0; topic < TOPIC_LEN; topic++) {
        readers[topic].topic = topic;
        readers[topic].options.last = UINT32_MAX;
        subscribe(third, &readers[topic], act_follow);
    }
    CHECK_EQ_U64(stats_of(second).histories + stats_of(third).histories, 0);
    CHECK_OK(troupe_node_stop(first, PATIENCE_MS));
    CHECK_EQ_U64(stats_of(first).handed_over, TOPIC_LEN);
    CHECK_OK(troupe_node_leave(second));
    CHECK_EVENTUALLY(troupe_node_state(second) == TROUPE_NODE_LEFT, PATIENCE_MS);
    CHECK_GT_U64(stats_of(second).handed_over, 0);
    writer.must_stop = true;
    CHECK_EVENTUALLY(writer.ends == 1, PATIENCE_MS);
    for (size_t topic = 0; topic < TOPIC_LEN; topic++) {
        expect(&readers[topic], writer.number, writer.number + 1, 0);
    }
    CHECK_EVENTUALLY(stats_of(third).entries == TOPIC_LEN * (writer.number + 1), PATIENCE_MS);
    troupe_node_destroy(&first);
    troupe_node_destroy(&second);
    troupe_node_destroy(&third);
}

static troupe_err_t act_append_large(troupe_actor_t *self, player_t *player)
{
    static uint64_t body[TROUPE_BODY_SIZE_MAX / sizeof(uint64_t)];
    for (body[0] = 1; body[0] <= player->last; body[0]++) {
        CHECK_OK(troupe_history_append(self, topic_of(player->topic), &player->retention,
                                       TROUPE_TYPE_BYTES, body, sizeof(body)));
    }
    return TROUPE_OK;
}

static void the_largest_histories_are_replayed_and_handed_over_whole(void)
{
    const uint64_t topic_len = 5; /* More than the queue of a link takes. */
    const uint64_t kept = TROUPE_HISTORY_SIZE_MAX / TROUPE_BODY_SIZE_MAX - 1;
    player_t writer = {.retention.len_max = 100, .last = 70};
    player_t reader = {.options.last = 100};
    troupe_node_t *keeper = node_linked(NULL);
    for (writer.topic = 0; writer.topic < topic_len; writer.topic++) {
        play(keeper, &writer, act_append_large);
    }
    CHECK_EVENTUALLY(stats_of(keeper).appended == topic_len * writer.last, PATIENCE_MS);
    troupe_node_t *heir = node_linked(keeper);
    subscribe(heir, &reader, act_follow);
    expect(&reader, writer.last, kept, 0);
    CHECK_OK(troupe_node_stop(keeper, PATIENCE_MS));
    CHECK_EVENTUALLY(stats_of(heir).entries == topic_len * kept, PATIENCE_MS);
    troupe_node_destroy(&keeper);
    troupe_node_destroy(&heir);
}

static void begin_to_leave(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    trp_history_owner_leave(trp_pubsub_shard_of(d)->pubsub->history_owner);
}

static void a_keeper_that_withdraws_inherits_nothing(void)
{
    troupe_node_t *first = node_linked(NULL);
    for (size_t topic = 0; topic < TOPIC_LEN; topic++) {
        append(first, topic, 0, 0);
    }
    troupe_node_t *unused = node_linked(first);
    troupe_node_t *heir = node_linked(first);
    player_t reader = {0};
    subscribe(heir, &reader, act_follow);
    CHECK_OK(trp_runtime_post(unused->runtime, 0, begin_to_leave, NULL, 0));
    CHECK_OK(troupe_node_stop(first, PATIENCE_MS));
    CHECK_EVENTUALLY(stats_of(heir).entries == TOPIC_LEN, PATIENCE_MS);
    troupe_node_destroy(&first);
    troupe_node_destroy(&unused);
    troupe_node_destroy(&heir);
}

static void a_keeper_that_dies_leaves_a_gap(void)
{
    player_t reader = {.options.last = 5};
    troupe_node_t *keeper = node_linked(NULL);
    uint64_t uid = troupe_node_uid(keeper);
    append(keeper, 0, 1, 3);
    troupe_node_t *other = node_linked(keeper);
    subscribe(other, &reader, act_follow);
    player_t late = {.options.after = {reader.epoch, 3}};
    troupe_node_destroy(&keeper);
    play(other, &late, act_follow);
    (void)!troupe_cluster_down(other, uid); /* It may have been removed already. */
    CHECK_EVENTUALLY(late.caught_up == 1, PATIENCE_MS);
    append(other, 0, 4, 5);
    expect(&reader, 5, 5, 1);
    expect(&late, 5, 2, 1);
    troupe_node_destroy(&other);
}

static bool is_settled(troupe_node_t *one, troupe_node_t *other)
{
    check_pause(10);
    forge(one, (trp_history_note_t){.kind = TRP_NOTE_ASK, .topic = trp_view_from_string("a")});
    return stats_of(one).conflicts + stats_of(other).conflicts > 0 &&
           stats_of(one).histories + stats_of(other).histories == 1;
}

static void two_keepers_of_one_topic_become_one_in_a_new_epoch(void)
{
    player_t reader = {.options.last = 5};
    troupe_node_t *one = node_linked(NULL);
    append(one, 0, 1, 3);
    troupe_node_t *other = node_linked(one);
    subscribe(other, &reader, act_follow);
    forge(other, (trp_history_note_t){.kind = TRP_NOTE_TRANSFER,
                                      .position = {1, 9},
                                      .topic = trp_view_from_string("a")});
    CHECK_EVENTUALLY(is_settled(one, other), PATIENCE_MS);
    append(one, 0, 4, 5);
    expect(&reader, 5, 5, 1);
    troupe_node_destroy(&one);
    troupe_node_destroy(&other);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_subscriber_begins_where_it_says_and_goes_on_with_what_comes),
    CHECK_CASE(a_history_that_was_evicted_comes_back_with_a_gap),
    CHECK_CASE(an_entry_that_was_lost_on_its_way_is_fetched),
    CHECK_CASE(wrong_calls_are_refused_and_wrong_notes_counted),
    CHECK_CASE(histories_go_on_in_order_while_their_keepers_join_and_leave),
    CHECK_CASE(the_largest_histories_are_replayed_and_handed_over_whole),
    CHECK_CASE(a_keeper_that_withdraws_inherits_nothing),
    CHECK_CASE(a_keeper_that_dies_leaves_a_gap),
    CHECK_CASE(two_keepers_of_one_topic_become_one_in_a_new_epoch),
};

CHECK_MAIN("node.history", cases)
