/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of requests that come as frames of clients without a node, and of their answers. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <string.h>

#include "calc.h"
#include "rpc/endpoint/forward.h"
#include "support/check.h"

static troupe_err_t desk_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const calc_pair_t *request)
{
    (void)self;
    (void)state;
    const calc_sum_t sum = {request->a + request->b};
    return troupe_call_reply(call, &sum);
}

static troupe_err_t desk_echo(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_line_t *request)
{
    (void)self;
    (void)state;
    (void)request;
    const calc_line_t line = {troupe_call_principal(call)};
    return troupe_call_reply(call, &line);
}

static _Atomic uint32_t later_begun;
static _Atomic uint32_t later_ended;

static troupe_err_t desk_later(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    (void)request;
    atomic_fetch_add(&later_begun, 1);
    return troupe_call_defer(call, &due);
}

static troupe_err_t desk_on_due(troupe_actor_t *self, void *state, troupe_due_t due,
                                troupe_due_event_t event)
{
    (void)self;
    (void)state;
    (void)due;
    atomic_fetch_add(&later_ended, event == TROUPE_DUE_ENDED ? 1 : 0);
    return TROUPE_OK;
}

/* Two replies, and the next two when they are asked for. */
static troupe_err_t desk_count(troupe_actor_t *self, void *state, troupe_call_t *call,
                               const calc_pair_t *request)
{
    (void)self;
    (void)state;
    for (int64_t i = request->a; i <= request->b; i++) {
        const calc_sum_t sum = {i};
        CHECK_OK(troupe_call_reply(call, &sum));
    }
    return TROUPE_OK;
}

static const calc_desk_methods_t desk_methods = {
    .add = desk_add, .later = desk_later, .echo = desk_echo, .count = desk_count};

/* ---- the client's actor: passes one frame at a time -------------------------------------------- */

typedef struct wire {
    uint8_t frame[256];
    size_t size;
    const char *principal;
    troupe_err_t err;
    _Atomic uint32_t taken; /* Frames that the session has passed on. */
    _Atomic uint32_t answers;
    trp_answer_t answer;
    uint8_t body[256];
    size_t body_size;
} wire_t;

typedef struct session {
    trp_endpoint_client_t guest;
    wire_t *wire; /* Of the call that was passed last. */
} session_t;

static troupe_err_t session_on_answer(troupe_actor_t *self, void *state,
                                      const trp_forward_answer_t *answer)
{
    wire_t *wire = ((session_t *)state)->wire;
    uint8_t frame[512];
    trp_view_t headers;
    trp_view_t body;
    (void)self;
    REQUIRE(answer->rest.size <= sizeof(frame) - TRP_ANSWER_SIZE);
    memcpy(frame, answer->head, TRP_ANSWER_SIZE);
    if (answer->rest.size > 0) {
        memcpy(frame + TRP_ANSWER_SIZE, answer->rest.data, answer->rest.size);
    }
    CHECK_OK(trp_answer_get(trp_view_make(frame, TRP_ANSWER_SIZE + answer->rest.size),
                            &wire->answer, &headers, &body));
    wire->body_size = body.size;
    if (body.size > 0) {
        memcpy(wire->body, body.data, body.size);
    }
    atomic_fetch_add(&wire->answers, 1);
    return TROUPE_OK;
}

static troupe_err_t session_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)args;
    trp_endpoint_client_init(&((session_t *)state)->guest, session_on_answer, 2);
    return TROUPE_OK;
}

static troupe_err_t session_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    session_t *session = state;
    memcpy(&session->wire, message->body, sizeof(session->wire));
    wire_t *wire = session->wire;
    session->guest.principal = troupe_text_from(wire->principal);
    wire->err = trp_forward(self, state, &session->guest, trp_view_make(wire->frame, wire->size));
    atomic_fetch_add(&wire->taken, 1);
    return TROUPE_OK;
}

static void session_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    trp_endpoint_client_fini(&((session_t *)state)->guest, self);
}

static const troupe_behavior_t session_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "session",
    .state_size = sizeof(session_t),
    .init = session_init,
    .receive = session_receive,
    .stop = session_stop,
};

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t session;
    troupe_port_t *port;
} scene_t;

static void scene_begin(scene_t *scene)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&options, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    troupe_servant_t servant = calc_desk_servant(&desk_methods, NULL);
    servant.on_due = desk_on_due;
    atomic_store(&later_begun, 0);
    atomic_store(&later_ended, 0);
    troupe_ref_t ref;
    REQUIRE_OK(troupe_serve(scene->node, &servant, NULL, &ref));
    REQUIRE_OK(troupe_node_spawn(scene->node, &session_behavior, NULL, &scene->session));
    REQUIRE_OK(troupe_port_open(scene->node, &scene->port));
}

static void scene_end(scene_t *scene)
{
    troupe_port_close(&scene->port);
    CHECK_OK(troupe_node_stop(scene->node, 5000));
    troupe_node_destroy(&scene->node);
}

static void wire_write(wire_t *wire, trp_request_t head, const troupe_layout_t *layout,
                       const void *message)
{
    size_t size = 0;
    trp_request_put(wire->frame, &head);
    if (layout != NULL) {
        REQUIRE_OK(troupe_layout_pack(layout, message, wire->frame + TRP_REQUEST_SIZE,
                                      sizeof(wire->frame) - TRP_REQUEST_SIZE, &size, NULL));
    }
    wire->size = TRP_REQUEST_SIZE + size;
}

/* Gives the frame to the session, and waits for that many answers in all. */
static void scene_pass(const scene_t *scene, wire_t *wire, uint32_t answers)
{
    uint32_t taken = atomic_load(&wire->taken);
    REQUIRE_OK(troupe_port_tell(scene->port, scene->session, troupe_ref_none(), TROUPE_TYPE_BYTES,
                                &wire, sizeof(wire), 1000));
    CHECK_EVENTUALLY(atomic_load(&wire->taken) == taken + 1, 10000);
    CHECK_EVENTUALLY(atomic_load(&wire->answers) == answers, 10000);
    CHECK_OK(wire->err);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void a_frame_is_answered_with_a_frame(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    const calc_pair_t pair = {30, 12};
    trp_request_t head = {
        .kind = TRP_REQUEST_CALL, .method = 1, .contract = calc_desk_service.hash, .id = 77};
    wire_write(&wire, head, &calc_pair_layout, &pair);
    scene_pass(&scene, &wire, 1);
    calc_sum_t sum = {0};
    CHECK_EQ_U64(wire.answer.status, TROUPE_OK);
    CHECK_EQ_U64(wire.answer.id, 77);
    CHECK_OK(troupe_layout_unpack(&calc_sum_layout, wire.body, wire.body_size, NULL, &sum, NULL));
    CHECK_EQ_I64(sum.value, 42);
    /* Another version, and a method that there is not. */
    head.contract++;
    wire_write(&wire, head, &calc_pair_layout, &pair);
    scene_pass(&scene, &wire, 2);
    CHECK_EQ_U64(wire.answer.status, TROUPE_EVERSION);
    head.contract--;
    head.method = 99;
    wire_write(&wire, head, &calc_pair_layout, &pair);
    scene_pass(&scene, &wire, 3);
    CHECK_EQ_U64(wire.answer.status, TROUPE_EMETHOD);
    scene_end(&scene);
}

static void a_client_asks_for_the_description(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    const trp_request_t head = {.kind = TRP_REQUEST_CALL, .method = TRP_METHOD_DESCRIBE, .id = 1};
    wire_write(&wire, head, NULL, NULL);
    memcpy(wire.frame + wire.size, "calc.desk", 9);
    wire.size += 9;
    scene_pass(&scene, &wire, 1);
    CHECK_EQ_U64(wire.answer.detail, calc_desk_service.hash);
    CHECK_EQ_BYTES(wire.body, wire.body_size, calc_desk_service.description,
                   calc_desk_service.description_size);
    scene_end(&scene);
}

static void the_session_says_who_the_client_is(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    uint8_t headers[64];
    trp_headers_t row = {headers, 0, sizeof(headers)};
    CHECK_OK(trp_headers_add(&row, troupe_text_from("principal"), troupe_text_from("root")));
    const calc_line_t line = {{"", 0}};
    const trp_request_t head = {.kind = TRP_REQUEST_CALL,
                                .method = 5,
                                .contract = calc_desk_service.hash,
                                .headers_size = (uint32_t)row.size};
    trp_request_put(wire.frame, &head);
    memcpy(wire.frame + TRP_REQUEST_SIZE, headers, row.size);
    size_t size = 0;
    size_t at = TRP_REQUEST_SIZE + row.size;
    CHECK_OK(troupe_layout_pack(&calc_line_layout, &line, wire.frame + at, sizeof(wire.frame) - at,
                                &size, NULL));
    wire.size = at + size;
    const char *const who[] = {NULL, "ann"};
    for (uint32_t i = 0; i < 2; i++) {
        calc_line_t back;
        wire.principal = who[i];
        scene_pass(&scene, &wire, i + 1);
        CHECK_OK(
            troupe_layout_unpack(&calc_line_layout, wire.body, wire.body_size, NULL, &back, NULL));
        CHECK(troupe_text_equal(back.text, troupe_text_from(who[i])));
    }
    scene_end(&scene);
}

static void calls_can_be_cancelled_and_streams_pulled(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    const calc_pair_t pair = {1, 2};
    trp_request_t head = {
        .kind = TRP_REQUEST_CALL, .method = 4, .contract = calc_desk_service.hash, .id = 5};
    wire_write(&wire, head, &calc_pair_layout, &pair);
    scene_pass(&scene, &wire, 0);
    const trp_request_t cancel = {.kind = TRP_REQUEST_CANCEL, .id = 5};
    wire_write(&wire, cancel, NULL, NULL);
    scene_pass(&scene, &wire, 1);
    CHECK_EQ_U64(wire.answer.status, TROUPE_ECANCELED);
    head.method = 7;
    wire_write(&wire, head, &calc_pair_layout, &pair);
    scene_pass(&scene, &wire, 2);
    CHECK_EQ_U64(wire.answer.status, TROUPE_OK);
    CHECK_EQ_U64(wire.answer.flags, TRP_ANSWER_MORE);
    CHECK_GT_U64(wire.body_size, 0);
    /* The servant has no more for now: it gives a sign of life before the time is over. */
    const trp_request_t pull = {
        .kind = TRP_REQUEST_PULL, .left_ns = 100000000, .contract = wire.answer.detail, .id = 6};
    wire_write(&wire, pull, NULL, NULL);
    scene_pass(&scene, &wire, 3);
    CHECK_EQ_U64(wire.answer.id, 6);
    CHECK_EQ_U64(wire.answer.flags, TRP_ANSWER_MORE);
    CHECK_EQ_U64(wire.body_size, 0);
    scene_end(&scene);
}

/* A client that has lost its connection may go on asking for what it had: by the next one, whose session may be elsewhere. */
static void streams_of_two_nodes_have_different_names(void)
{
    static wire_t wires[2];
    const calc_pair_t pair = {1, 2};
    const trp_request_t head = {
        .kind = TRP_REQUEST_CALL, .method = 7, .contract = calc_desk_service.hash, .id = 5};
    for (size_t i = 0; i < TRP_ARRAY_LEN(wires); i++) {
        scene_t scene;
        scene_begin(&scene);
        wire_write(&wires[i], head, &calc_pair_layout, &pair);
        scene_pass(&scene, &wires[i], 1);
        CHECK_EQ_U64(wires[i].answer.flags, TRP_ANSWER_MORE);
        scene_end(&scene);
    }
    CHECK_NE_U64(wires[0].answer.detail, wires[1].answer.detail);
}

static void what_is_no_request_is_refused(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    wire.size = 5;
    REQUIRE_OK(troupe_port_tell(scene.port, scene.session, troupe_ref_none(), TROUPE_TYPE_BYTES,
                                &(wire_t *){&wire}, sizeof(void *), 1000));
    CHECK_EVENTUALLY(atomic_load(&wire.taken) == 1, 10000);
    CHECK_ERR(wire.err, TROUPE_EPROTOCOL);
    scene_end(&scene);
}

static void a_client_has_a_bound_and_its_end_is_told(void)
{
    scene_t scene;
    static wire_t wire;
    scene_begin(&scene);
    const calc_pair_t pair = {1, 2};
    trp_request_t head = {
        .kind = TRP_REQUEST_CALL, .method = 4, .contract = calc_desk_service.hash, .id = 5};
    for (uint32_t i = 0; i < 3; i++) { /* The third is one too many. */
        wire_write(&wire, head, &calc_pair_layout, &pair);
        scene_pass(&scene, &wire, i / 2);
        head.id++;
    }
    CHECK_EQ_U64(wire.answer.status, TROUPE_EFULL);
    CHECK_EQ_U64(wire.answer.id, 7);
    CHECK_EVENTUALLY(atomic_load(&later_begun) == 2, 10000);
    CHECK_EQ_U64(atomic_load(&later_ended), 0);
    troupe_port_kill(scene.port, scene.session);
    CHECK_EVENTUALLY(atomic_load(&later_ended) == 2, 10000);
    scene_end(&scene);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_frame_is_answered_with_a_frame),
    CHECK_CASE(a_client_asks_for_the_description),
    CHECK_CASE(the_session_says_who_the_client_is),
    CHECK_CASE(calls_can_be_cancelled_and_streams_pulled),
    CHECK_CASE(streams_of_two_nodes_have_different_names),
    CHECK_CASE(what_is_no_request_is_refused),
    CHECK_CASE(a_client_has_a_bound_and_its_end_is_told),
};

CHECK_MAIN("rpc.pass", cases)
