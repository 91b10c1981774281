/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Encodes a client's calls and decodes the hub's messages: spec/hub.md. MessagePack is transcoded
 * here, so that the rest of the client knows JSON alone.
 *
 * Thread rule: sending, the client's dispatcher; reading is pure. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_WIRE_H
#define TROUPE_HUB_CLIENT_CLIENT_WIRE_H

#include "hub/client/client_call.h"

typedef enum trp_hub_client_input_kind {
    TRP_HUB_CLIENT_INPUT_PONG,
    TRP_HUB_CLIENT_INPUT_COMMAND, /* A command's answer: `command` and `outcome`. */
    TRP_HUB_CLIENT_INPUT_ANSWER,  /* `id` and `outcome`. */
    TRP_HUB_CLIENT_INPUT_EVENT,
    TRP_HUB_CLIENT_INPUT_DRAIN, /* `read_len` */
} trp_hub_client_input_kind_t;

/* A decoded message. It points into itself, and into the input or `scratch`. */
typedef struct trp_hub_client_input {
    trp_hub_client_input_kind_t kind;
    troupe_hub_call_kind_t command;
    trp_hub_client_outcome_t outcome;
    troupe_hub_event_t event;
    uint64_t read_len;
    char id[TROUPE_HUB_NAME_SIZE_MAX + 1];
    char name[TROUPE_HUB_NAME_SIZE_MAX + 1]; /* The action, or the error code. */
    char group[TROUPE_HUB_NAME_SIZE_MAX + 1];
} trp_hub_client_input_t;

/* Writes the call to the client's socket. ETOOBIG, EBODY, ENOMEM, and the errors of troupe_session_send. */
troupe_err_t trp_hub_client_wire_send(const trp_hub_client_call_t *call);

/* Tells the hub that the sent request is no longer wanted. After a failure, the hub keeps it until `action_ms`. */
void trp_hub_client_wire_cancel(const trp_hub_client_call_t *call);

/* Decodes a message from the hub. A text message must be UTF-8. EPROTOCOL, ENOMEM. */
troupe_err_t trp_hub_client_wire_read(troupe_text_t message, bool is_binary, trp_buf_t *scratch,
                                      trp_hub_client_input_t *ret_input);

/* The position in the answer to `@join`; zeroed if there is none. */
troupe_hub_position_t trp_hub_client_wire_position(troupe_text_t data);

#endif
