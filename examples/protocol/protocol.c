/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A protocol of JSON lines, in which a client logs in before it may say anything; and a client that
 * tries it out. With an address as its argument it only serves:
 *
 *     $ build/protocol 127.0.0.1:7000 &
 *     $ nc 127.0.0.1 7000
 *     {"type":"login","name":"ada"}
 *     {"type":"welcome","name":"ada"} */

#include <arpa/inet.h>
#include <cjson/cJSON.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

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
    {.size = sizeof(troupe_handler_t),
     .name = "login",
     .codec = TROUPE_CODEC_JSON,
     .states = TROUPE_STATE_NEW,
     .fields = login_fields,
     .field_len = 1,
     .handle = on_login},
    {.size = sizeof(troupe_handler_t),
     .name = "say",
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
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(guest_t),
    .receive = guest_receive,
    .stop = guest_stop,
};

/* ---- the program ----------------------------------------------------------------------------- */

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* The first error of all these calls is kept: it is enough to look at the last. */
static void make_protocol(void)
{
    /* The key is the JSON member "type". */
    const troupe_protocol_options_t *options =
        TROUPE_WITH(protocol, .key_kind = TROUPE_KEY_MEMBER, .has_error_key = true,
                    .error_key = troupe_key_name("error"));
    must(troupe_protocol_create(options, &protocol), "options");
    (void)troupe_protocol_use_metrics(protocol);
    (void)troupe_protocol_use_rate(protocol, 100, 20);
    for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
        (void)troupe_protocol_add(protocol, &handlers[i]);
    }
    troupe_err_t err = troupe_protocol_build(protocol);
    must(err, troupe_protocol_problem(protocol));
}

static troupe_ref_t serve(troupe_node_t *node, const char *address)
{
    troupe_ref_t listener = troupe_ref_none();
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = address, .session.behavior = &guest_behavior,
                    .session.framing.kind = TROUPE_FRAMING_LINE);
    must(troupe_node_listen(node, options, &listener), "listen");
    return listener;
}

static void try_out(const char *address)
{
    static const char lines[] = "{\"type\":\"say\",\"text\":\"too early\"}\n"
                                "{\"type\":\"login\",\"name\":\"ada\"}\n"
                                "{\"type\":\"say\",\"text\":\"hello\"}\n"
                                "{\"type\":\"say\",\"text\":\"good-bye\"}\n";
    struct sockaddr_in place = {.sin_family = AF_INET};
    place.sin_port = htons((uint16_t)atoi(strrchr(address, ':') + 1));
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    int client = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(client, (const struct sockaddr *)&place, sizeof(place)) != 0 ||
        write(client, lines, sizeof(lines) - 1) != (ssize_t)(sizeof(lines) - 1)) {
        perror(address);
        exit(EXIT_FAILURE);
    }
    shutdown(client, SHUT_WR); /* The session answers what came before, and ends. */
    char text[512];
    ssize_t size = 0;
    while ((size = read(client, text, sizeof(text))) > 0) {
        fwrite(text, 1, (size_t)size, stdout);
    }
    close(client);
}

int main(int argc, char **argv)
{
    troupe_joined_t *member = NULL;
    make_protocol();
    must(troupe_join(NULL, &member), "join");
    troupe_ref_t listener = serve(member->node, argc > 1 ? argv[1] : "127.0.0.1:0");
    if (argc > 1) {
        pause();
    }
    troupe_listener_info_t info = {.size = sizeof(info)};
    must(troupe_listener_get(member->node, listener, &info), "listener");
    try_out(info.address);
    must(troupe_leave(&member), "leave");
    troupe_protocol_destroy(&protocol); /* When no session is left. */
    return EXIT_SUCCESS;
}
