/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A protocol of JSON lines, in which a client logs in before it may say anything.
 *
 *     $ protocol &
 *     $ nc 127.0.0.1 7000
 *     {"type":"login","name":"ada"}
 *     {"type":"welcome","name":"ada"} */

#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#define STATE_USER 2u /* The state of a session that has logged in. TROUPE_STATE_NEW is 1. */
#define CODE_NAME (TROUPE_ERROR_CODE_USER + 0)

/* ---- handlers -------------------------------------------------------------------------------- */

/* The state of a session's actor. */
typedef struct guest {
    troupe_protocol_session_t session;
    char name[17];
    unsigned said;
} guest_t;

/* Before this runs the pipeline has seen to it that the client is not logged in yet, that the frame is
 * JSON within the limits, and that it has a "name" of at most 16 bytes. */
static troupe_err_t on_login(troupe_incoming_t *in)
{
    guest_t *guest = in->state;
    const cJSON *name = cJSON_GetObjectItemCaseSensitive(in->json, "name");
    if (name->valuestring[0] == '\0') {
        return troupe_protocol_refuse(in, CODE_NAME, "a name has a letter at least");
    }
    strcpy(guest->name, name->valuestring);
    guest->session.state = STATE_USER;
    cJSON *answer = cJSON_CreateObject();
    if (cJSON_AddStringToObject(answer, "name", guest->name) == NULL) {
        cJSON_Delete(answer);
        return TROUPE_ENOMEM;
    }
    troupe_err_t err =
        troupe_protocol_send_json(in->self, in->protocol, troupe_key_name("welcome"), answer);
    cJSON_Delete(answer);
    return err;
}

static troupe_err_t on_say(troupe_incoming_t *in)
{
    guest_t *guest = in->state;
    guest->said += 1;
    char body[64];
    snprintf(body, sizeof(body), "{\"heard\":%u}", guest->said);
    return troupe_protocol_send(in->self, in->protocol, troupe_key_name("heard"), body,
                                strlen(body));
}

static const troupe_field_t login_fields[] = {{"name", TROUPE_KIND_TEXT, false, 16}};
static const troupe_field_t say_fields[] = {{"text", TROUPE_KIND_TEXT, false, 0}};

static const troupe_handler_t handlers[] = {
    {.name = "login",
     .codec = TROUPE_CODEC_JSON,
     .states = TROUPE_STATE_NEW,
     .fields = login_fields,
     .field_len = 1,
     .handle = on_login},
    {.name = "say",
     .codec = TROUPE_CODEC_JSON,
     .states = STATE_USER,
     .fields = say_fields,
     .field_len = 1,
     .handle = on_say},
};

/* ---- sessions -------------------------------------------------------------------------------- */

static troupe_protocol_t *protocol; /* Immutable once built: all sessions share it. */

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    guest_t *guest = state;
    if (!troupe_message_is_frame(message)) {
        return TROUPE_OK; /* Nobody tells sessions anything here. */
    }
    return troupe_protocol_dispatch(protocol, self, &guest->session, guest, message);
}

static void guest_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    const guest_t *guest = state;
    (void)self;
    (void)reason;
    printf("%s said %u things\n", guest->name, guest->said);
    fflush(stdout);
}

static const troupe_behavior_t guest_behavior = {
    .name = "guest",
    .state_size = sizeof(guest_t),
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- the program ----------------------------------------------------------------------------- */

static const char *listen_address = "127.0.0.1:7000";
static const troupe_setting_t listen_setting = {
    .key = "protocol.listen",
    .kind = TROUPE_SETTING_ADDRESS,
    .value = &listen_address,
    .help = "Where clients connect.",
};

static troupe_err_t make_protocol(void)
{
    /* The key is the JSON member "type". */
    const troupe_protocol_options_t *options =
        TROUPE_WITH(protocol, .key_kind = TROUPE_KEY_MEMBER, .has_error_key = true,
                    .error_key = troupe_key_name("error"));
    TROUPE_TRY(troupe_protocol_create(options, &protocol));

    /* The first error of all these calls is kept: it is enough to look at the last. */
    (void)troupe_protocol_use_metrics(protocol);
    (void)troupe_protocol_use_rate(protocol, 100, 20);
    for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
        (void)troupe_protocol_add(protocol, &handlers[i]);
    }
    troupe_err_t err = troupe_protocol_build(protocol);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_protocol_problem(protocol));
    }
    return err;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    TROUPE_TRY(make_protocol());
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = listen_address, .session.behavior = &guest_behavior,
                    .session.framing.kind = TROUPE_FRAMING_LINE);
    return troupe_node_listen(node, options, NULL);
}

/* The node has stopped, so no session is left that uses the protocol. */
static void after_stop(troupe_node_t *node, void *user)
{
    (void)node;
    (void)user;
    troupe_protocol_destroy(&protocol);
}

int main(int argc, char **argv)
{
    const troupe_main_options_t *options =
        TROUPE_WITH(main, .setup = setup, .after_stop = after_stop, .settings = &listen_setting,
                    .setting_len = 1);
    return troupe_main_with(argc, argv, options);
}
