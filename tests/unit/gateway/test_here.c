/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session's functions work in its own callbacks, and say so anywhere else. */

#include <troupe/gateway.h>
#include <troupe/protocol.h>

#include "lobby.h"

static lobby_t lobby;
static probe_t probe;
static troupe_audience_t *audience;
static _Atomic(troupe_actor_t *) session_self;

static void check_refused(troupe_actor_t *self)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    troupe_tls_info_t tls = {.size = sizeof(tls)};
    CHECK_ERR(troupe_session_send(self, "stray", 5), TROUPE_ETHREAD);
    CHECK_ERR(troupe_session_close(self), TROUPE_ETHREAD);
    CHECK_ERR(troupe_session_get(self, &info), TROUPE_ETHREAD);
    CHECK_ERR(troupe_session_get_tls(self, &tls), TROUPE_ETHREAD);
    CHECK_ERR(troupe_audience_join(self, audience), TROUPE_ETHREAD);
    CHECK_ERR(troupe_audience_leave(self, audience), TROUPE_ETHREAD);
    CHECK_ERR(troupe_audience_send(self, audience, "stray", 5), TROUPE_ETHREAD);
}

static void *foreign_main(void *argument)
{
    check_refused(argument);
    return NULL;
}

/* "t": another thread calls while this callback runs. */
static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    const char *body = message->body;
    pthread_t thread;
    (void)state;
    atomic_store(&session_self, self);
    if (message->size == 1 && body[0] == 't') {
        REQUIRE(pthread_create(&thread, NULL, foreign_main, self) == 0);
        REQUIRE(pthread_join(thread, NULL) == 0);
    }
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .receive = guest_receive,
};

static int enter(void)
{
    troupe_audience_options_t options = TROUPE_AUDIENCE_OPTIONS_INIT;
    lobby_open(&lobby, &guest_behavior);
    options.framing = lobby.options.session.framing;
    REQUIRE_OK(troupe_audience_open(&lobby.stage.node, &options, &audience));
    return client_connect(&lobby);
}

static void leave(int client)
{
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    troupe_audience_close(&audience);
    lobby_close(&lobby);
}

static void check_echo(int client, const char *text)
{
    char body[16];
    CHECK_TRUE(client_send(client, text, strlen(text)));
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), (ssize_t)strlen(text));
    CHECK_EQ_BYTES(body, strlen(text), text, strlen(text));
}

static void another_thread_is_refused(void)
{
    int client = enter();
    check_echo(client, "t");
    check_echo(client, "on");
    leave(client);
}

static troupe_err_t call_for_session(troupe_actor_t *self, probe_t *unused, void *argument)
{
    (void)self;
    (void)unused;
    (void)argument;
    check_refused(atomic_load(&session_self));
    return TROUPE_OK;
}

/* On its own dispatcher and on the other. */
static void another_actor_is_refused(void)
{
    int client = enter();
    check_echo(client, "a");
    for (uint32_t i = 0; i < lobby.stage.node.runtime->groups[0].len; i++) {
        troupe_ref_t who = stage_puppet_at(&lobby.stage, &probe, i);
        CHECK_OK(stage_do(&lobby.stage, who, call_for_session, NULL));
    }
    check_echo(client, "on");
    leave(client);
}

static const check_case_t cases[] = {
    CHECK_CASE(another_thread_is_refused),
    CHECK_CASE(another_actor_is_refused),
};

CHECK_MAIN("gateway.here", cases)
