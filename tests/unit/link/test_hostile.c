/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a peer with a fault or ill will may send on a session that stands: it ends the session, or is
 * counted, and the node goes on. */

#include "actor/api/budget.h"
#include "net/link/state.h"
#include "puppeteer.h"
#include "scene.h"

#define NODE UINT64_C(0xa1a1a1a1a1)
#define PEER UINT64_C(0xb2b2b2b2b2)
#define NONCE UINT64_C(77)
#define NOBODY UINT64_C(0x0000000500000001) /* An actor's id, on the peer. */

static scene_t node;
static puppet_t puppet;
static probe_t probe;
static troupe_ref_t actor;
static uint64_t nonce;   /* Of the node's control connection. */
static uint32_t control; /* The puppet's connections. */
static uint32_t ordinary;
static uint64_t sequences[TRP_LANE_LEN];

/* ---- what the peer says ---------------------------------------------------------------------- */

/* A session with the puppet; its window is set before. */
static void meet(void)
{
    control = puppet_meet(&puppet, &node.end, NONCE, &nonce);
    ordinary = puppet_open_lane(&puppet, node.end.link, TRP_LANE_ORDINARY,
                                (const uint64_t[]){NONCE, nonce});
}

static void begin(void)
{
    memset(&probe, 0, sizeof(probe));
    memset(sequences, 0, sizeof(sequences));
    scene_open(&node, NODE);
    puppet_open(&puppet, PEER);
    actor = stage_puppet_at(&node.stage, &probe, 1);
}

static void finish(void)
{
    scene_close(&node);
    puppet_close(&puppet);
}

/* Envelopes for one frame. */
#define BEATS_SIZE_MAX 4096u /* What a session says besides, even on a slow machine. */

typedef struct words {
    uint8_t bytes[900];
    size_t size;
    uint32_t count; /* Of those that have a number. */
} words_t;

static void words_add(words_t *words, trp_envelope_t envelope, const void *body)
{
    size_t size = trp_wire_envelope_size(envelope.flags, envelope.size);
    REQUIRE(words->size + size <= sizeof(words->bytes));
    uint8_t *to = trp_wire_put_envelope(words->bytes + words->size, &envelope);
    if (envelope.size > 0) {
        memcpy(to, body, envelope.size);
    }
    words->size += size;
    words->count += envelope.kind != TRP_ENVELOPE_TYPE && envelope.kind != TRP_ENVELOPE_NAME;
}

/* A message of 8 bytes for the node's actor. */
static void words_add_mail(words_t *words, uint64_t number)
{
    words_add(words,
              (trp_envelope_t){.kind = TRP_ENVELOPE_USER,
                               .type = TROUPE_TYPE_BYTES.id,
                               .size = sizeof(number),
                               .target = actor.id,
                               .sender = NOBODY},
              &number);
}

static void say(uint32_t conn, uint8_t lane, const words_t *words)
{
    trp_frame_header_t header = {
        .kind = TRP_FRAME_DATA, .lane = lane, .count = words->count, .sequence = sequences[lane]};
    trp_buf_t body;
    trp_buf_init(&body, sizeof(words->bytes));
    CHECK_OK(trp_buf_append(&body, words->bytes, words->size));
    puppet_say(&puppet, conn, header, &body);
    trp_buf_fini(&body);
    sequences[lane] += words->count;
}

static void say_ack(trp_link_ack_t ack)
{
    uint8_t bytes[TRP_WIRE_ACK_SIZE];
    trp_wire_put_ack(bytes, &ack);
    CHECK_EQ_I64(zmq_send(puppet.conns[control], bytes, sizeof(bytes), 0), sizeof(bytes));
}

/* ---- what the node does ---------------------------------------------------------------------- */

static troupe_err_t act_send(troupe_actor_t *self, probe_t *own, void *argument)
{
    (void)own;
    static const uint8_t body[60000];
    const size_t *size = argument;
    return troupe_tell(self, (troupe_ref_t){PEER, NOBODY}, TROUPE_TYPE_BYTES, body, *size);
}

/* Has the node send a message in a frame of its own, and returns the frame's size. */
static uint64_t provoke(size_t size)
{
    CHECK_OK(stage_do(&node.stage, actor, act_send, &size));
    puppet_frame_t frame = puppet_hear(&puppet, TRP_FRAME_DATA);
    CHECK_EQ_U64(frame.count, 1);
    return frame.size;
}

static trp_link_peer_info_t info_of_peer(void)
{
    trp_link_peer_info_t info = {0};
    CHECK_OK(trp_link_peer(node.end.link, PEER, &info));
    return info;
}

static void check_session_ends(void)
{
    CHECK_EVENTUALLY(pair_events(&node.end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 1);
    CHECK_EQ_U64(probe_count(&probe, PROBE_MESSAGE), 0);
}

/* ---- acknowledgements ------------------------------------------------------------------------ */

static void an_ack_that_releases_more_than_it_takes_ends_the_session(void)
{
    begin();
    meet();
    uint64_t size = provoke(100);
    say_ack((trp_link_ack_t){.taken_ordinary = 0, .released = size});
    check_session_ends();
    finish();
}

/* The duplicates exceed the window and its tolerance, so the session would end if they kept their credit. */
static void a_duplicate_frame_returns_its_credit(void)
{
    static const uint8_t body[800];
    words_t words = {0};
    begin();
    meet();
    words_add(&words,
              (trp_envelope_t){.kind = TRP_ENVELOPE_USER,
                               .type = TROUPE_TYPE_BYTES.id,
                               .size = sizeof(body),
                               .target = actor.id,
                               .sender = NOBODY},
              body);
    for (size_t size = 0; size <= TRP_LINK_WINDOW + TRP_LINK_MESSAGE_SIZE_MAX; size += words.size) {
        sequences[TRP_LANE_ORDINARY] = 0;
        say(ordinary, TRP_LANE_ORDINARY, &words);
    }
    say(ordinary, TRP_LANE_ORDINARY, &words);
    CHECK_EVENTUALLY(info_of_peer().messages_in == 2, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 0);
    finish();
}

/* A frame of an older session may be taken before it is sent again. */
static void what_is_taken_before_it_is_sent_again_leaves_the_queue(void)
{
    begin();
    meet();
    uint64_t size = provoke(60000) + provoke(60000);
    (void)provoke(60000);
    (void)provoke(60000);
    puppet.generation = 1;
    puppet.window = 0; /* Counts as 64 KiB: two frames. */
    control = puppet_hello(&puppet, node.end.link, NONCE + 1, 0);
    uint64_t other = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    puppet_welcome(&puppet, control, NONCE + 1, other);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_DATA).sequence, 0);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_DATA).sequence, 1);
    say_ack((trp_link_ack_t){.taken_ordinary = 4, .released = size});
    CHECK_EVENTUALLY(info_of_peer().queue_bytes == 0, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 0);
    finish();
}

static void credit_that_is_overdrawn_is_shown_as_none(void)
{
    begin();
    puppet.window = 0;
    meet();
    uint64_t small = provoke(100);
    (void)provoke(60000);
    (void)provoke(60000);
    say_ack((trp_link_ack_t){.taken_ordinary = 1, .released = small});
    CHECK_EVENTUALLY(info_of_peer().credit_bytes == 0, PAIR_WAIT_MS);
    finish();
}

/* ---- frames ---------------------------------------------------------------------------------- */

static void a_definition_that_stands_for_a_large_body_ends_the_session(void)
{
    begin();
    meet();
    static words_t words;
    words = (words_t){.size = 0};
    uint8_t body[TRP_WIRE_PLACEHOLDER_SIZE] = {1, 0, 0, 0, 0, 0, 0, 0, 1};
    words_add_mail(&words, 1);
    words_add(&words,
              (trp_envelope_t){.kind = TRP_ENVELOPE_TYPE,
                               .flags = TRP_ENVELOPE_PLACEHOLDER,
                               .type = 9,
                               .size = sizeof(body),
                               .target = trp_id_make(255, 1, 1)},
              body);
    say(ordinary, TRP_LANE_ORDINARY, &words);
    check_session_ends();
    finish();
}

static void a_large_body_with_two_places_in_a_frame_ends_the_session(void)
{
    begin();
    meet();
    static words_t words;
    words = (words_t){.size = 0};
    uint8_t body[TRP_WIRE_PLACEHOLDER_SIZE] = {1, 0, 0, 0, 0, 0, 0, 0, 1};
    for (uint32_t i = 0; i < 2; i++) {
        words_add(&words,
                  (trp_envelope_t){.kind = TRP_ENVELOPE_USER,
                                   .flags = TRP_ENVELOPE_PLACEHOLDER,
                                   .type = TROUPE_TYPE_BYTES.id,
                                   .size = sizeof(body),
                                   .target = actor.id,
                                   .sender = NOBODY},
                  body);
    }
    say(ordinary, TRP_LANE_ORDINARY, &words);
    check_session_ends();
    CHECK_EQ_U64(info_of_peer().messages_in, 0);
    finish();
}

static void mail_for_a_link_without_actors_ends_the_session(void)
{
    static pair_end_t end;
    pair_open(&end, NODE);
    puppet_open(&puppet, PEER);
    CHECK_OK(trp_link_dial(end.link, puppet.address, 0));
    uint64_t ours = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    control = puppet_hello(&puppet, end.link, NONCE, ours);
    CHECK_EVENTUALLY(pair_is_up(&end, PEER), PAIR_WAIT_MS);
    static words_t words;
    words = (words_t){.size = 0};
    words_add_mail(&words, 1);
    memset(sequences, 0, sizeof(sequences));
    say(control, TRP_LANE_CONTROL, &words);
    CHECK_EVENTUALLY(pair_events(&end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    trp_link_destroy(&end.link);
    puppet_close(&puppet);
}

/* ---- what a newer node may say --------------------------------------------------------------- */

enum { NEWER_ENVELOPE = 200, NEWER_FRAME = 100, NEWER_SERVICE = 40 };

static void words_add_newer(words_t *words, uint8_t flags)
{
    uint8_t body[TRP_WIRE_PLACEHOLDER_SIZE] = {1, 0, 0, 0, 0, 0, 0, 0, 1};
    size_t at = words->size;
    words_add(words,
              (trp_envelope_t){.kind = TRP_ENVELOPE_USER,
                               .flags = flags,
                               .size = sizeof(body),
                               .target = actor.id,
                               .sender = NOBODY},
              body);
    words->bytes[at + 4] = NEWER_ENVELOPE;
}

static void an_envelope_of_an_unknown_kind_is_dropped_alone(void)
{
    begin();
    meet();
    static words_t words;
    words = (words_t){.size = 0};
    words_add_mail(&words, 1);
    words_add_newer(&words, 0);
    words_add_newer(&words, TRP_ENVELOPE_PLACEHOLDER);
    words_add_mail(&words, 2);
    say(ordinary, TRP_LANE_ORDINARY, &words);
    CHECK_EVENTUALLY(probe_count(&probe, PROBE_MESSAGE) == 2, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(scene_dropped(&node, TROUPE_DROP_UNKNOWN_TYPE) == 2, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().unknown_types, 2);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 0);
    finish();
}

static void frames_and_services_that_are_not_known_are_skipped_and_counted(void)
{
    begin();
    meet();
    uint8_t frame[TRP_WIRE_FRAME_SIZE];
    trp_frame_header_t header = {
        .kind = TRP_FRAME_SERVICE, .lane = TRP_LANE_CONTROL, .sequence = NEWER_SERVICE};
    trp_wire_put_frame(frame, &header);
    CHECK_EQ_I64(zmq_send(puppet.conns[control], frame, sizeof(frame), 0), sizeof(frame));
    frame[4] = NEWER_FRAME;
    CHECK_EQ_I64(zmq_send(puppet.conns[control], frame, sizeof(frame), 0), sizeof(frame));
    CHECK_EVENTUALLY(info_of_peer().unknown_frames == 2, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 0);
    CHECK_EQ_U64(pair_events(&node.end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

/* ---- system messages -------------------------------------------------------------------------- */

/* By number, as the wire has them. */
enum { WATCH = 1, TERMINATED = 3, KILL = 5 };

static void words_add_system(words_t *words, uint16_t code, uint64_t target, const uint64_t *body,
                             uint32_t len)
{
    words_add(words,
              (trp_envelope_t){.kind = TRP_ENVELOPE_SYSTEM,
                               .type = code,
                               .size = len * (uint32_t)sizeof(*body),
                               .target = target,
                               .sender = code == TERMINATED ? 0 : NOBODY},
              body);
}

static void who_watches_nobody_is_told_so(void)
{
    begin();
    meet();
    const uint64_t nobodies[] = {trp_id_make(200, 1, 1), trp_id_make(1, TRP_SLOT_DISPATCHER, 0),
                                 trp_id_make(1, TRP_SLOT_ASK, 1), trp_id_make(1, 3000, 9)};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(nobodies); i++) {
        static words_t words;
        words = (words_t){.size = 0};
        words_add_system(&words, WATCH, nobodies[i], NULL, 0);
        say(ordinary, TRP_LANE_ORDINARY, &words);
        CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_DATA).sequence, i);
    }
    troupe_stats_t stats = stage_stats(&node.stage);
    CHECK_EQ_U64(stats.system.received, TRP_ARRAY_LEN(nobodies));
    CHECK_EQ_U64(stats.system.dropped[TROUPE_DROP_NO_ACTOR], TRP_ARRAY_LEN(nobodies));
    CHECK_EQ_U64(stats.user.received, 0);
    finish();
}

static troupe_err_t act_watch(troupe_actor_t *self, probe_t *own, void *argument)
{
    (void)own;
    return troupe_watch(self, *(const troupe_ref_t *)argument);
}

static void nobody_tells_of_the_end_of_another_node_s_actor(void)
{
    const uint64_t third = 0xc3;
    begin();
    meet();
    troupe_ref_t watched = {third, NOBODY};
    CHECK_OK(trp_link_dial(node.end.link, "127.0.0.1:1", third));
    CHECK_OK(stage_do(&node.stage, actor, act_watch, &watched));
    static words_t words;
    words = (words_t){.size = 0};
    words_add_system(&words, TERMINATED, actor.id, (const uint64_t[]){third, NOBODY, 0}, 3);
    words_add_mail(&words, 1);
    say(ordinary, TRP_LANE_ORDINARY, &words);
    CHECK_EVENTUALLY(probe_count(&probe, PROBE_MESSAGE) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(probe_count(&probe, PROBE_SIGNAL), 0);
    finish();
}

static void nobody_ends_what_belongs_to_the_node(void)
{
    begin();
    meet();
    static probe_t own;
    memset(&own, 0, sizeof(own));
    trp_runtime_t *runtime = node.stage.node.runtime;
    const puppet_args_t args = {&own};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &args;
    options.args_size = sizeof(args);
    troupe_ref_t service = troupe_ref_none();
    CHECK_OK(trp_runtime_spawn_system(runtime, &puppet_behavior, &options, &service));
    static words_t words;
    words = (words_t){.size = 0};
    words_add_system(&words, KILL, runtime->guardian_user, NULL, 0);
    words_add_system(&words, KILL, service.id, NULL, 0);
    say(control, TRP_LANE_CONTROL, &words);
    CHECK_EVENTUALLY(scene_dropped(&node, TROUPE_DROP_PROTOCOL) == 2, PAIR_WAIT_MS);
    words = (words_t){.size = 0};
    words_add_mail(&words, 1);
    say(ordinary, TRP_LANE_ORDINARY, &words);
    CHECK_EVENTUALLY(probe_count(&probe, PROBE_MESSAGE) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(probe_count(&own, PROBE_STOP), 0);
    finish();
}

/* ---- floods ---------------------------------------------------------------------------------- */

static _Atomic bool is_blocked;
static _Atomic bool hangs; /* The dispatcher: what comes now waits. */

static troupe_err_t act_block(troupe_actor_t *self, probe_t *own, void *argument)
{
    (void)self;
    (void)own;
    (void)argument;
    atomic_store(&hangs, true);
    while (atomic_load(&is_blocked)) {
        check_rest();
    }
    return TROUPE_OK;
}

static void who_sends_beyond_his_credit_loses_the_session(void)
{
    begin();
    meet();
    static words_t words;
    words = (words_t){.size = 0};
    while (words.size + 32 <= sizeof(words.bytes)) {
        words_add_mail(&words, 1);
    }
    /* Below this mark, the frames of a blocked dispatcher would return their credit. */
    const size_t used = trp_budget_mark(node.end.link->runtime, TRP_MARK_LOSSY);
    CHECK(trp_depot_charge(node.end.link->runtime->depot, used, false));
    atomic_store(&is_blocked, true);
    stage_post(&node.stage, actor, act_block, NULL);
    CHECK_EVENTUALLY(atomic_load(&hangs), PAIR_WAIT_MS);
    uint64_t frames = (TRP_LINK_WINDOW + 2 * TRP_LINK_MESSAGE_SIZE_MAX) / words.size;
    for (uint64_t i = 0; i < frames; i++) {
        say(ordinary, TRP_LANE_ORDINARY, &words);
    }
    CHECK_EVENTUALLY(pair_events(&node.end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 1);
    CHECK_LE_U64(info_of_peer().bytes_in, TRP_LINK_WINDOW + TRP_LINK_MESSAGE_SIZE_MAX +
                                              sizeof(words.bytes) + BEATS_SIZE_MAX);
    atomic_store(&is_blocked, false);
    trp_depot_discharge(node.end.link->runtime->depot, used);
    finish();
}

static void who_has_much_answered_and_hears_nothing_loses_the_session(void)
{
    begin();
    meet();
    for (uint32_t i = 0; i <= TRP_LINK_ANSWERED_MAX; i++) {
        puppet_ping(&puppet, control, 1);
    }
    CHECK_EVENTUALLY(pair_events(&node.end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(info_of_peer().protocol_errors, 1);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(an_ack_that_releases_more_than_it_takes_ends_the_session),
    CHECK_CASE(a_duplicate_frame_returns_its_credit),
    CHECK_CASE(what_is_taken_before_it_is_sent_again_leaves_the_queue),
    CHECK_CASE(credit_that_is_overdrawn_is_shown_as_none),
    CHECK_CASE(a_definition_that_stands_for_a_large_body_ends_the_session),
    CHECK_CASE(a_large_body_with_two_places_in_a_frame_ends_the_session),
    CHECK_CASE(mail_for_a_link_without_actors_ends_the_session),
    CHECK_CASE(an_envelope_of_an_unknown_kind_is_dropped_alone),
    CHECK_CASE(frames_and_services_that_are_not_known_are_skipped_and_counted),
    CHECK_CASE(who_watches_nobody_is_told_so),
    CHECK_CASE(nobody_tells_of_the_end_of_another_node_s_actor),
    CHECK_CASE(nobody_ends_what_belongs_to_the_node),
    CHECK_CASE(who_sends_beyond_his_credit_loses_the_session),
    CHECK_CASE(who_has_much_answered_and_hears_nothing_loses_the_session),
};

CHECK_MAIN("link.hostile", cases)
