/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Options: what is made of them before anybody listens or connects. */

#include <string.h>

#include "gateway/connector/connector.h"
#include "gateway/listener/listener.h"
#include "gateway/session/state.h"
#include "support/check.h"

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .receive = guest_receive,
};

static trp_gateway_listener_args_t listener;
static trp_connector_args_t connector;

static troupe_session_options_t session_options(troupe_transport_t transport)
{
    troupe_session_options_t options = TROUPE_SESSION_OPTIONS_INIT;
    options.behavior = &guest_behavior;
    options.transport = transport;
    return options;
}

static void configure_listener(const troupe_session_options_t *session)
{
    const char *text = NULL;
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    options.address = "127.0.0.1:0";
    options.session = *session;
    REQUIRE_OK(trp_gateway_listener_configure(&options, &listener, &text));
}

static void configure_connector(const troupe_session_options_t *session, uint32_t backoff_min_ms,
                                uint32_t backoff_max_ms)
{
    const char *text = NULL;
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    options.address = "127.0.0.1:7";
    options.session = *session;
    options.backoff_min_ms = backoff_min_ms;
    options.backoff_max_ms = backoff_max_ms;
    REQUIRE_OK(trp_connector_configure(&options, &connector, &text));
}

/* ---- what is common -------------------------------------------------------------------------- */

static void listeners_and_connectors_make_the_same_of_a_session_s_options(void)
{
    troupe_session_options_t options = session_options(TROUPE_TRANSPORT_STREAM);
    options.args = "args";
    options.args_size = 4;
    options.framing.kind = TROUPE_FRAMING_LINE;
    options.send_size_max = 1;
    options.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    options.frames_per_second_max = 2;
    options.idle_ms = 3;
    options.frame_ms = 4;
    options.stall_ms = 6;
    options.keepalive_ms = 5;
    options.handshake_ms = 7;
    options.half_closed_ms = 8;
    options.heartbeat = (troupe_heartbeat_t){9, 10, "beat", 4};
    options.mail_len_max = 11;
    options.mail_size_max = 13;
    options.socket_buffer_size = 14;
    options.first_frame_ms = 15;
    configure_listener(&options);
    configure_connector(&options, 0, 0);
    const trp_session_rules_t *rules = &listener.config.rules;
    const size_t size = offsetof(trp_session_rules_t, websocket); /* That has padding. */
    CHECK_EQ_BYTES(&connector.config.rules, size, rules, size);
    CHECK_EQ_U64(connector.config.rules.websocket.fragments_max, rules->websocket.fragments_max);
    CHECK_EQ_PTR(rules->behavior, &guest_behavior);
    CHECK_EQ_BYTES(rules->args, rules->args_size, "args", 4);
    CHECK_EQ_I64(rules->framing.kind, TROUPE_FRAMING_LINE);
    CHECK_EQ_U64(rules->send_size_max, 1);
    CHECK_EQ_I64(rules->slow_client, TROUPE_SLOW_CLIENT_CLOSE);
    CHECK_EQ_U64(rules->frames.per_s, 2);
    CHECK_EQ_U64(rules->timeouts.idle_ns, 3 * TRP_NS_PER_MS);
    CHECK_EQ_U64(rules->timeouts.frame_ns, 4 * TRP_NS_PER_MS);
    CHECK_EQ_U64(rules->keepalive_ms, 5);
    CHECK_EQ_U64(rules->stall_ms, 6);
    CHECK_EQ_U64(rules->handshake_ms, 7);
    CHECK_EQ_U64(rules->half_closed_ms, 8);
    CHECK_EQ_U64(rules->timeouts.beat_ns, 9 * TRP_NS_PER_MS);
    CHECK_EQ_U64(rules->timeouts.answer_ns, 10 * TRP_NS_PER_MS);
    CHECK_EQ_BYTES(rules->heartbeat, rules->heartbeat_size, "beat", 4);
    CHECK_EQ_U64(rules->mail_len_max, 11);
    CHECK_EQ_U64(rules->mail.len, 6);
    CHECK_EQ_U64(rules->mail_size_max, 13);
    CHECK_EQ_U64(rules->mail.size, 7);
    CHECK_EQ_U64(rules->socket_buffer_size, 14);
    CHECK_EQ_U64(rules->timeouts.first_ns, 15 * TRP_NS_PER_MS);
    CHECK_FALSE(rules->timeouts.lets_listen);
}

static void check_complaint(const troupe_session_options_t *session)
{
    const char *text = NULL;
    troupe_listener_options_t listening = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_connect_options_t connecting = TROUPE_CONNECT_OPTIONS_INIT;
    listening.address = "127.0.0.1:0";
    listening.session = *session;
    connecting.address = "127.0.0.1:7";
    connecting.session = *session;
    CHECK_ERR(trp_gateway_listener_configure(&listening, &listener, &text), TROUPE_EINVAL);
    CHECK_TRUE(text != NULL);
    text = NULL;
    CHECK_ERR(trp_connector_configure(&connecting, &connector, &text), TROUPE_EINVAL);
    CHECK_TRUE(text != NULL);
}

static void a_session_s_options_have_their_size(void)
{
    troupe_session_options_t options = session_options(TROUPE_TRANSPORT_STREAM);
    options.size--;
    check_complaint(&options);
}

static void datagrams_are_asked_for_nothing_that_only_streams_have(void)
{
    troupe_session_options_t options = session_options(TROUPE_TRANSPORT_DATAGRAM);
    uint32_t *const times[] = {
        &options.frame_ms,     &options.stall_ms,       &options.keepalive_ms,
        &options.handshake_ms, &options.half_closed_ms, &options.first_frame_ms,
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(times); i++) {
        *times[i] = 1000;
        check_complaint(&options);
        *times[i] = 0;
    }
    options.slow_client = TROUPE_SLOW_CLIENT_CLOSE;
    check_complaint(&options);
}

/* ---- what 0 means ---------------------------------------------------------------------------- */

static void without_a_wish_a_stream_s_session_has_the_documented_bounds(void)
{
    const troupe_session_options_t options = session_options(TROUPE_TRANSPORT_STREAM);
    configure_listener(&options);
    const trp_session_rules_t *rules = &listener.config.rules;
    CHECK_EQ_U64(rules->send_size_max, 12 * 1024 * 1024);
    CHECK_EQ_U64(rules->frames.per_s, 0);
    CHECK_EQ_U64(rules->mail_len_max, 0);
    CHECK_EQ_U64(rules->mail.len, 1024);
    CHECK_EQ_U64(rules->mail.size, 1024 * 1024);
    CHECK_EQ_U64(rules->timeouts.idle_ns, 600 * TRP_NS_PER_S);
    CHECK_TRUE(rules->timeouts.is_mutual);
    CHECK_EQ_U64(rules->timeouts.frame_ns, 30 * TRP_NS_PER_S);
    CHECK_EQ_U64(rules->timeouts.beat_ns, TRP_CLOCK_NEVER);
    CHECK_EQ_U64(rules->stall_ms, 30000);
    CHECK_EQ_U64(rules->keepalive_ms, 15000);
    CHECK_EQ_U64(rules->handshake_ms, 10000);
    CHECK_EQ_U64(rules->half_closed_ms, 0);
    CHECK_EQ_U64(listener.config.backlog, 1024);
    CHECK_EQ_U64(listener.config.connections_max, 1000000);
}

static void a_listener_s_clients_may_not_be_silent_for_ever_from_the_beginning(void)
{
    troupe_session_options_t options = session_options(TROUPE_TRANSPORT_STREAM);
    const trp_timeouts_limits_t *patience = &listener.config.rules.timeouts;
    configure_listener(&options);
    configure_connector(&options, 0, 0);
    CHECK_EQ_U64(patience->first_ns, 60 * TRP_NS_PER_S);
    CHECK_TRUE(patience->lets_listen);
    CHECK_EQ_U64(connector.config.rules.timeouts.first_ns, TRP_CLOCK_NEVER);
    CHECK_EQ_U64(connector.config.rules.timeouts.idle_ns, TRP_CLOCK_NEVER);
    options.idle_ms = 100000; /* Who says how long silence may be means this one, too. */
    configure_listener(&options);
    CHECK_EQ_U64(patience->first_ns, TRP_CLOCK_NEVER);
    CHECK_FALSE(patience->is_mutual);
    options.idle_ms = TROUPE_IDLE_FOREVER;
    configure_listener(&options);
    CHECK_EQ_U64(patience->first_ns, TRP_CLOCK_NEVER);
    CHECK_EQ_U64(patience->idle_ns, TRP_CLOCK_NEVER);
    options.idle_ms = 0;
    /* Who is silent is asked first. */
    options.heartbeat = (troupe_heartbeat_t){90000, 0, "beat", 4};
    configure_listener(&options);
    CHECK_EQ_U64(patience->first_ns, TRP_CLOCK_NEVER);
    CHECK_EQ_U64(patience->idle_ns, TRP_CLOCK_NEVER);
    options.heartbeat = (troupe_heartbeat_t){0, 0, NULL, 0};
    options.first_frame_ms = TROUPE_FRAME_FOREVER;
    configure_listener(&options);
    CHECK_EQ_U64(patience->first_ns, TRP_CLOCK_NEVER);
}

static void without_a_wish_only_a_listener_s_datagrams_have_an_idle_time(void)
{
    const troupe_session_options_t options = session_options(TROUPE_TRANSPORT_DATAGRAM);
    configure_listener(&options);
    configure_connector(&options, 0, 0);
    CHECK_EQ_U64(listener.config.rules.timeouts.idle_ns, 60 * TRP_NS_PER_S);
    CHECK_EQ_U64(connector.config.rules.timeouts.idle_ns, TRP_CLOCK_NEVER);
}

static void check_backoff(uint32_t min_ms, uint32_t max_ms, uint32_t then_min, uint32_t then_max)
{
    const troupe_session_options_t options = session_options(TROUPE_TRANSPORT_STREAM);
    configure_connector(&options, min_ms, max_ms);
    CHECK_EQ_U64(connector.config.backoff_min_ms, then_min);
    CHECK_EQ_U64(connector.config.backoff_max_ms, then_max);
}

static void a_bound_between_attempts_that_is_not_given_makes_room_for_the_other(void)
{
    check_backoff(0, 0, 100, 10000);
    check_backoff(0, 20, 20, 20);
    check_backoff(60000, 0, 60000, 60000);
    check_backoff(5, 7, 5, 7);
    CHECK_EQ_U64(connector.config.connect_ms, 10000);
}

static void states_and_reasons_have_names(void)
{
    CHECK_EQ_STR(trp_connector_state_name(TROUPE_CONNECTOR_RESOLVING), "resolving");
    CHECK_EQ_STR(trp_connector_state_name((troupe_connector_state_t)99), "?");
    CHECK_EQ_STR(trp_session_unsent_name(TROUPE_UNSENT_SLOW), "slow");
    CHECK_EQ_STR(trp_session_unsent_name(TROUPE_UNSENT_LEN), "?");
    CHECK_EQ_STR(troupe_drop_text(TROUPE_DROP_MAILBOX_FULL), "mailbox full");
}

static const check_case_t cases[] = {
    CHECK_CASE(states_and_reasons_have_names),
    CHECK_CASE(listeners_and_connectors_make_the_same_of_a_session_s_options),
    CHECK_CASE(a_session_s_options_have_their_size),
    CHECK_CASE(datagrams_are_asked_for_nothing_that_only_streams_have),
    CHECK_CASE(without_a_wish_a_stream_s_session_has_the_documented_bounds),
    CHECK_CASE(a_listener_s_clients_may_not_be_silent_for_ever_from_the_beginning),
    CHECK_CASE(without_a_wish_only_a_listener_s_datagrams_have_an_idle_time),
    CHECK_CASE(a_bound_between_attempts_that_is_not_given_makes_room_for_the_other),
};

CHECK_MAIN("gateway.options", cases)
