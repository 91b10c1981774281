/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What clients are sent in several turns leaves together while actors wait for theirs, and nothing waits for long. */

#include <troupe/gateway.h>

#include "actor/scheduler/dispatcher.h"
#include "gateway/limits.h"
#include "gateway/output/audience.h"
#include "gateway/shard.h"
#include "lobby.h"

#define WORDS 200u
#define WORD_SIZE 32u
#define AGE_NS (UINT64_C(3600) * TRP_NS_PER_S) /* Longer than any client waits. */

static lobby_t lobby;
static troupe_audience_t *hall;
static _Atomic uint64_t refused;
static _Atomic uint64_t early; /* Bytes that left between the first word and the last. */

/* ---- a session that says a word a turn ------------------------------------------------------- */

typedef struct speaker {
    char way; /* 's' to its client, 'a' to its audience. */
    uint32_t left;
    uint32_t size;
    uint64_t bytes_out; /* Had left before the first word. */
} speaker_t;

static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_audience_join(self, hall);
}

static troupe_err_t speaker_say(troupe_actor_t *self, const speaker_t *own)
{
    static const uint8_t word[TRP_GATEWAY_GATHER_SIZE];
    return own->way == 'a' ? troupe_audience_send(self, hall, word, own->size)
                           : troupe_session_send(self, word, own->size);
}

/* The client's order is the first message, on the spot; its own ones come through the mailbox. */
static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    speaker_t *own = state;
    if (message->is_frame) {
        REQUIRE(message->size == sizeof(*own));
        memcpy(own, message->body, sizeof(*own));
        /* As if the last write had taken so long. */
        trp_gateway_shard_of(self->dispatcher)->write_ns = AGE_NS;
        own->bytes_out = trp_gateway_session_of(self)->bytes_out;
    } else {
        atomic_fetch_add(&refused, speaker_say(self, own) == TROUPE_OK ? 0 : 1);
        own->left--;
    }
    if (own->left == 0) {
        atomic_store(&early, trp_gateway_session_of(self)->bytes_out - own->bytes_out);
        return TROUPE_OK;
    }
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "on", 2);
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .state_size = sizeof(speaker_t),
    .init = speaker_init,
    .receive = speaker_receive,
};

/* ---- an actor that speaks from a dispatcher without members ---------------------------------- */

static _Atomic uint64_t heard; /* Bytes under way, and deliveries, before its last word. */
static _Atomic bool is_said;

static uint64_t deliveries(void)
{
    troupe_audience_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_audience_get(hall, &info));
    return info.deliveries;
}

static troupe_err_t herald_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    static const uint8_t word[WORD_SIZE];
    uint32_t *said = state;
    if (*said == 0) {
        trp_gateway_shard_of(self->dispatcher)->gather_ns_max = AGE_NS;
        atomic_store(&hall->write_ns, AGE_NS); /* As if its members took so long to write to. */
    }
    if (*said == WORDS - 1) {
        uint64_t underway = atomic_load(&hall->in_flight_size); /* First: it becomes deliveries. */
        atomic_store(&heard, underway + deliveries());
        atomic_store(&is_said, true);
    }
    CHECK_OK(troupe_audience_send(self, hall, word, sizeof(word)));
    return ++*said < WORDS ? troupe_tell(self, troupe_self(self), message->type, "on", 2)
                           : TROUPE_OK;
}

static const troupe_behavior_t herald_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "herald",
    .state_size = sizeof(uint32_t),
    .receive = herald_receive,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static int begin_on(uint32_t dispatchers, size_t send_size_max)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    lobby_prepare(&lobby, &speaker_behavior);
    lobby.runtime.dispatchers = dispatchers;
    lobby.options.session.send_size_max = send_size_max;
    options.framing = lobby.options.session.framing;
    atomic_store(&refused, 0);
    lobby_begin(&lobby);
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &hall));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    return client_connect(&lobby);
}

static int begin(size_t send_size_max)
{
    return begin_on(1, send_size_max);
}

static void finish(int client)
{
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_audience_close(&hall);
    lobby_close(&lobby);
}

static void order(int client, char way, uint32_t words, uint32_t size)
{
    speaker_t speaker;
    memset(&speaker, 0, sizeof(speaker));
    speaker.way = way;
    speaker.left = words;
    speaker.size = size;
    CHECK_TRUE(client_send(client, &speaker, sizeof(speaker)));
}

static void hear(int client, uint32_t words, uint32_t size)
{
    static uint8_t word[TRP_GATEWAY_GATHER_SIZE];
    for (uint32_t i = 0; i < words; i++) {
        REQUIRE(client_receive(client, word, sizeof(word)) == (ssize_t)size);
    }
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void what_is_said_in_many_turns_leaves_together(void)
{
    int client = begin(0);
    for (const char *way = "sa"; *way != '\0'; way++) {
        order(client, *way, WORDS, WORD_SIZE);
        hear(client, WORDS, WORD_SIZE);
        CHECK_EQ_U64(atomic_load(&early), 0);
    }
    finish(client);
}

static void nothing_waits_when_nobody_else_has_a_turn(void)
{
    int client = begin(0);
    for (const char *way = "sa"; *way != '\0'; way++) {
        order(client, *way, 1, WORD_SIZE);
        hear(client, 1, WORD_SIZE);
    }
    finish(client);
}

static void enough_for_one_client_does_not_wait(void)
{
    int client = begin(0);
    lobby_make_busy(&lobby);
    order(client, 's', 2, TRP_GATEWAY_GATHER_SIZE / 2);
    hear(client, 2, TRP_GATEWAY_GATHER_SIZE / 2);
    order(client, 'a', 2, TRP_GATEWAY_GATHER_SIZE / 2); /* The second does not fit the round. */
    hear(client, 1, TRP_GATEWAY_GATHER_SIZE / 2);
    finish(client);
}

/* Once its output was written the time that this took counts, however long it had been before. */
static void nothing_waits_for_long(void)
{
    int client = begin(0);
    lobby_make_busy(&lobby);
    order(client, 's', 3, TRP_GATEWAY_GATHER_SIZE / 2);
    hear(client, 3, TRP_GATEWAY_GATHER_SIZE / 2);
    finish(client);
}

static void a_client_that_keeps_up_misses_nothing_that_was_put_off(void)
{
    int client = begin((size_t)4 * WORD_SIZE);
    for (const char *way = "sa"; *way != '\0'; way++) {
        order(client, *way, WORDS, WORD_SIZE);
        hear(client, WORDS, WORD_SIZE);
    }
    CHECK_EQ_U64(atomic_load(&refused), 0);
    finish(client);
}

/* The client's order makes its session a member, wherever the kernel has put it. */
static void a_sender_waits_for_those_who_write_elsewhere(void)
{
    int client = begin_on(2, 0);
    order(client, 's', 1, WORD_SIZE);
    hear(client, 1, WORD_SIZE);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t herald;
    options.place = TROUPE_PLACE(atomic_load(&hall->parts[0].members_len) > 0 ? 1 : 0);
    atomic_store(&is_said, false);
    REQUIRE_OK(troupe_node_spawn(&lobby.stage.node, &herald_behavior, &options, &herald));
    REQUIRE_OK(troupe_port_tell(lobby.stage.port, herald, troupe_ref_none(), TROUPE_TYPE_TEXT, "go",
                                2, 0));
    hear(client, WORDS, WORD_SIZE);
    CHECK_TRUE(atomic_load(&is_said));
    CHECK_EQ_U64(atomic_load(&heard), 0);
    finish(client);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_sender_waits_for_those_who_write_elsewhere),
    CHECK_CASE(what_is_said_in_many_turns_leaves_together),
    CHECK_CASE(nothing_waits_when_nobody_else_has_a_turn),
    CHECK_CASE(enough_for_one_client_does_not_wait),
    CHECK_CASE(nothing_waits_for_long),
    CHECK_CASE(a_client_that_keeps_up_misses_nothing_that_was_put_off),
};

CHECK_MAIN("gateway.gather", cases)
