/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Doors: a listener has all of them or none; and what becomes of a connection between two of them. */

#include <fcntl.h>

#include "actor/scheduler/dispatcher.h"
#include "gateway/listener/listener.h"
#include "lobby.h"
#include "papers.h"

static lobby_t lobby;
static probe_t probes[STAGE_DISPATCHERS];
static troupe_ref_t puppets[STAGE_DISPATCHERS];

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .receive = guest_receive,
};

/* ---- dispatchers that lack memory ------------------------------------------------------------ */

/* What is left of the memory for actors is given up: the next one has to ask for some. */
static troupe_err_t fail_once(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    trp_core(self->dispatcher)->cells.cut_size = 0;
    trp_memory_fail_once(*(const uint64_t *)argument);
    return TROUPE_OK;
}

static troupe_err_t fail_off(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    *(uint64_t *)argument += trp_memory_fail_off();
    return TROUPE_OK;
}

static void on_each_dispatcher(stage_act_fn act, uint64_t *argument)
{
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        CHECK_OK(stage_do(&lobby.stage, puppets[i], act, argument));
    }
}

/* ---- the scene ------------------------------------------------------------------------------- */

static void begin(troupe_transport_t transport)
{
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.transport = transport;
    lobby_begin(&lobby);
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        memset(&probes[i], 0, sizeof(probes[i]));
        puppets[i] = stage_puppet_at(&lobby.stage, &probes[i], i);
    }
}

static bool doors_are_open(void)
{
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    bool are_open = listener != NULL;
    for (uint32_t i = 0; are_open && i < listener->acceptors_len; i++) {
        are_open = atomic_load(&listener->acceptors[i]) != 0;
    }
    trp_gateway_listener_unref(&listener);
    return are_open;
}

/* Listens while the n-th allocation of each dispatcher fails; false: there are not so many. */
static bool try_to_listen(uint64_t n)
{
    uint64_t failed = 0;
    on_each_dispatcher(fail_once, &n);
    troupe_err_t err = troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener);
    if (err == TROUPE_OK) {
        CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
        troupe_port_poison(lobby.stage.port, lobby.listener);
        CHECK_TRUE(stage_is_gone(&lobby.stage, lobby.listener));
    }
    on_each_dispatcher(fail_off, &failed);
    CHECK_TRUE(err == TROUPE_OK || failed > 0);
    return failed > 0;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void check_memory(troupe_transport_t transport)
{
    uint64_t n = 0;
    begin(transport);
    while (try_to_listen(n)) {
        n++;
    }
    CHECK_GT_U64(n, STAGE_DISPATCHERS);
    lobby_close(&lobby);
}

static void without_memory_a_listener_has_all_its_doors_or_none(void)
{
    check_memory(TROUPE_TRANSPORT_STREAM);
    check_memory(TROUPE_TRANSPORT_DATAGRAM);
}

static uint32_t drain_steps(trp_drain_gate_t *turnstile)
{
    (void)pthread_mutex_lock(&turnstile->mutex);
    uint32_t steps = turnstile->steps;
    (void)pthread_mutex_unlock(&turnstile->mutex);
    return steps;
}

/* Lets a client in while the listener is drained, when the other dispatcher has done its part of that. */
static uint32_t dawdling_usher(const struct sockaddr *client, size_t size, void *context)
{
    trp_drain_gate_t *turnstile = &lobby.gateway->drain_gate;
    (void)client;
    (void)size;
    atomic_store((_Atomic bool *)context, true);
    CHECK_EVENTUALLY(drain_steps(turnstile) == 1, STAGE_PATIENCE_MS);
    return TROUPE_PLACE(1);
}

static void who_is_handed_over_in_a_drain_is_not_waited_for_to_shake_hands(void)
{
    static _Atomic bool is_asked;
    paper_t paper;
    troupe_tls_options_t tls = TROUPE_TLS_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    papers_open();
    paper_make(&paper, "server", "chat.test", NULL);
    const troupe_tls_identity_t identity = {NULL, paper.certificate_file, paper.key_file};
    tls.identities = &identity;
    tls.identities_len = 1;
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.tls = &tls;
    lobby.options.session.handshake_ms = 10 * STAGE_PATIENCE_MS;
    lobby.options.spread = TROUPE_SPREAD_IN_TURN;
    lobby.options.usher = dawdling_usher;
    lobby.options.usher_context = &is_asked;
    atomic_store(&is_asked, false);
    lobby_start(&lobby);
    CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
    int silent = client_connect(&lobby);
    CHECK_EVENTUALLY(atomic_load(&is_asked), STAGE_PATIENCE_MS);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, &info));
    CHECK_EQ_U64(info.refused, 1);
    CHECK_TRUE(client_is_closed(silent));
    (void)close(silent);
    lobby_close(&lobby);
    paper_free(&paper);
    papers_close();
}

/* Its socket would take clients whom nobody lets in. */
static void a_listener_without_one_of_its_doors_begins_anew(void)
{
    uint64_t first = 0;
    begin(TROUPE_TRANSPORT_STREAM);
    CHECK_OK(stage_do(&lobby.stage, puppets[1], fail_once, &first));
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
    uint64_t failed = 0;
    CHECK_OK(stage_do(&lobby.stage, puppets[1], fail_off, &failed));
    CHECK_EQ_U64(failed, 1);
    lobby_close(&lobby);
}

static _Atomic bool may_enter;

static uint32_t patient_usher(const struct sockaddr *client, size_t size, void *context)
{
    (void)client;
    (void)size;
    atomic_store((_Atomic bool *)context, true);
    CHECK_EVENTUALLY(atomic_load(&may_enter), STAGE_PATIENCE_MS);
    return TROUPE_PLACE(1);
}

/* Keeps its dispatcher until the other one has done its part of the drain, too. */
static troupe_err_t block(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    (void)argument;
    atomic_store(&may_enter, true);
    CHECK_EVENTUALLY(drain_steps(&lobby.gateway->drain_gate) == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(lobby_info(&lobby).connections, 1);
    return TROUPE_OK;
}

static void *drain_main(void *info)
{
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, info));
    return NULL;
}

static void a_drain_waits_for_who_is_between_two_doors(void)
{
    static _Atomic bool is_asked;
    troupe_listener_info_t info = {.size = sizeof(info)};
    pthread_t drain;
    char body[8];
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.spread = TROUPE_SPREAD_IN_TURN;
    lobby.options.usher = patient_usher;
    lobby.options.usher_context = &is_asked;
    atomic_store(&is_asked, false);
    atomic_store(&may_enter, false);
    lobby_start(&lobby);
    CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
    memset(&probes[1], 0, sizeof(probes[1]));
    puppets[1] = stage_puppet_at(&lobby.stage, &probes[1], 1);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "hello", 5));
    CHECK_EVENTUALLY(atomic_load(&is_asked), STAGE_PATIENCE_MS);
    REQUIRE(pthread_create(&drain, NULL, drain_main, &info) == 0);
    CHECK_EVENTUALLY(drain_steps(&lobby.gateway->drain_gate) == 1, STAGE_PATIENCE_MS);
    CHECK_OK(stage_do(&lobby.stage, puppets[1], block, NULL));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 5);
    REQUIRE(pthread_join(drain, NULL) == 0);
    CHECK_EQ_U64(info.accepted, 1);
    CHECK_EQ_U64(info.ended[TROUPE_SESSION_DRAINED], 1);
    (void)close(client);
    lobby_close(&lobby);
}

static _Atomic bool may_go_on;

static troupe_err_t wait_to_go_on(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    atomic_store((_Atomic bool *)argument, true);
    CHECK_EVENTUALLY(atomic_load(&may_go_on), STAGE_PATIENCE_MS);
    return TROUPE_OK;
}

/* The dispatcher has taken its step of the drain before the door begins there. */
static void a_door_that_begins_in_a_drain_lets_nobody_in(void)
{
    static _Atomic bool is_waiting;
    atomic_store(&is_waiting, false);
    atomic_store(&may_go_on, false);
    begin(TROUPE_TRANSPORT_STREAM);
    stage_post(&lobby.stage, puppets[1], wait_to_go_on, &is_waiting);
    CHECK_EVENTUALLY(atomic_load(&is_waiting), STAGE_PATIENCE_MS);
    REQUIRE_OK(troupe_node_listen(&lobby.stage.node, &lobby.options, &lobby.listener));
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    REQUIRE(listener != NULL);
    int fd = atomic_load(&listener->sockets[1]);
    CHECK_TRUE(fcntl(fd, F_GETFD) >= 0);
    atomic_store(&listener->source.is_draining, true);
    atomic_store(&may_go_on, true);
    CHECK_EVENTUALLY(doors_are_open(), STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(fcntl(fd, F_GETFD) < 0, STAGE_PATIENCE_MS);
    trp_gateway_listener_unref(&listener);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_door_that_begins_in_a_drain_lets_nobody_in),
    CHECK_CASE(a_drain_waits_for_who_is_between_two_doors),
    CHECK_CASE(a_listener_without_one_of_its_doors_begins_anew),
    CHECK_CASE(who_is_handed_over_in_a_drain_is_not_waited_for_to_shake_hands),
    CHECK_CASE(without_memory_a_listener_has_all_its_doors_or_none),
};

CHECK_MAIN("gateway.doors", cases)
