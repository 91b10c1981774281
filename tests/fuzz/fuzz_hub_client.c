/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes what the hub's client hears, as MessagePack and as text. */

/* Must reach: wire_read_event wire_read_answer wire_read_position wire_read_missed trp_hub_json_from_msgpack */

#include <stdlib.h>

#include "base/text.h"
#include "hub/client/client_wire.h"
#include "hub/codec/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* What the program is given is JSON, and a group that is followed can be named in `@join`. */
static bool heard_is_sound(const trp_hub_client_input_t *heard)
{
    troupe_text_t data = TROUPE_TEXT("");
    if (heard->kind == TRP_HUB_CLIENT_INPUT_ANSWER) {
        data = heard->outcome.data;
        (void)trp_hub_client_wire_position(data);
    } else if (heard->kind == TRP_HUB_CLIENT_INPUT_EVENT) {
        data = heard->event.data;
        if (trp_hub_client_is_position(&heard->event.position) &&
            !trp_hub_is_name(troupe_text_from(heard->event.group))) {
            return false;
        }
    }
    return data.size == 0 || trp_hub_json_check(data);
}

static void hear(troupe_text_t message, bool is_binary)
{
    trp_hub_client_input_t heard;
    trp_buf_t scratch;
    trp_buf_init(&scratch, (message.size + 1) * TRP_JSON_ESCAPE_SIZE_MAX);
    if (trp_hub_client_wire_read(message, is_binary, &scratch, &heard) == TROUPE_OK &&
        !heard_is_sound(&heard)) {
        abort();
    }
    trp_buf_fini(&scratch);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const troupe_text_t message = {(const char *)data, size};
    hear(message, true);
    if (trp_text_is_utf8(data, size)) {
        hear(message, false);
    }
    return 0;
}
