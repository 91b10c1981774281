/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends frames. A small frame is built on the stack. A larger frame, and any printed JSON, is built in a scratch. */

#include "protocol/send.h"

#include <cjson/cJSON.h>
#include <string.h>

#include <troupe/gateway.h>

#include "actor/api/runtime.h"
#include "base/text.h"
#include "protocol/frame.h"
#include "protocol/json_print.h"
#include "protocol/key.h"

/* A scratch while a frame is put together and sent. */
typedef struct sending {
    troupe_actor_t *self;
    const troupe_protocol_t *protocol;
    trp_scratch_t *scratch; /* NULL: no memory. */
} sending_t;

static sending_t sending_begin(troupe_actor_t *self, const troupe_protocol_t *protocol)
{
    sending_t sending = {self, protocol,
                         trp_scratch_take(&protocol->scratches, troupe_dispatcher(self))};
    return sending;
}

static void sending_give(sending_t *sending)
{
    trp_scratch_give(&sending->protocol->scratches, troupe_dispatcher(sending->self),
                     &sending->scratch);
}

/* Sends the scratch's frame, unless building it has failed. */
static troupe_err_t sending_end(sending_t *sending, troupe_err_t err)
{
    if (err == TROUPE_OK) {
        const trp_buf_t *frame = &sending->scratch->frame;
        err = troupe_session_send(sending->self, frame->data, frame->size);
    }
    sending_give(sending);
    return err;
}

static troupe_err_t send_put_together(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                      troupe_key_t key, trp_view_t body)
{
    sending_t sending = sending_begin(self, protocol);
    if (sending.scratch == NULL) {
        return TROUPE_ENOMEM;
    }
    return sending_end(&sending, trp_frame_put(protocol, key, body, &sending.scratch->frame));
}

static troupe_err_t send_small(troupe_actor_t *self, const troupe_protocol_t *protocol,
                               troupe_key_t key, trp_view_t body)
{
    uint8_t frame[TRP_KEY_SIZE_MAX + TRP_PROTOCOL_FRAME_SIZE];
    size_t key_size = trp_key_put(protocol, key, frame);
    if (body.size > 0) {
        memcpy(frame + key_size, body.data, body.size);
    }
    return troupe_session_send(self, frame, key_size + body.size);
}

static bool send_is_valid(const troupe_actor_t *self, const troupe_protocol_t *protocol,
                          troupe_key_t key)
{
    const char *text = NULL;
    return self != NULL && protocol != NULL && protocol->is_built &&
           trp_protocol_can_say(protocol, key, &text);
}

troupe_err_t troupe_protocol_send(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                  troupe_key_t key, const void *body, size_t size)
{
    TRP_REFUSE_IF(self, !send_is_valid(self, protocol, key),
                  "the protocol is NULL or not built, or its format cannot express the key");
    TRP_REFUSE_IF(self, body == NULL && size > 0, "body is NULL");
    trp_view_t view = trp_view_make(body, size);
    if (trp_protocol_is_member(protocol) || size > TRP_PROTOCOL_FRAME_SIZE) {
        return troupe_is_inside(self) ? send_put_together(self, protocol, key, view)
                                      : TROUPE_ETHREAD;
    }
    return send_small(self, protocol, key, view);
}

troupe_err_t troupe_protocol_body(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                  troupe_key_t key, const void *body, size_t size,
                                  troupe_body_t **ret_body)
{
    TRP_REFUSE_IF(self, !send_is_valid(self, protocol, key),
                  "the protocol is NULL or not built, or its format cannot express the key");
    TRP_REFUSE_IF(self, body == NULL && size > 0, "body is NULL");
    TRP_REFUSE_NULL(self, ret_body);
    if (!troupe_is_inside(self)) {
        return TROUPE_ETHREAD;
    }
    sending_t sending = sending_begin(self, protocol);
    if (sending.scratch == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_buf_t *out = &sending.scratch->frame;
    troupe_err_t err = trp_frame_put(protocol, key, trp_view_make(body, size), out);
    if (err == TROUPE_OK) {
        err = troupe_body_create(self, TROUPE_TYPE_BYTES, out->data, out->size, ret_body);
    }
    sending_give(&sending);
    return err;
}

troupe_err_t trp_send_error(troupe_actor_t *self, const troupe_protocol_t *protocol, uint32_t code,
                            trp_view_t about, trp_view_t text)
{
    sending_t sending = sending_begin(self, protocol);
    if (sending.scratch == NULL) {
        return TROUPE_ENOMEM;
    }
    if (about.size > TROUPE_KEY_NAME_SIZE_MAX) {
        about.size = 0; /* A member may be longer than any key. Such a value is not quoted. */
    }
    return sending_end(&sending,
                       trp_frame_put_error(protocol, code, about, text, &sending.scratch->frame));
}

/* ---- JSON ------------------------------------------------------------------------------------ */

/* Prints the JSON after the key. */
static troupe_err_t send_json_behind(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                     troupe_key_t key, const cJSON *json)
{
    sending_t sending = sending_begin(self, protocol);
    if (sending.scratch == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_buf_t *out = &sending.scratch->frame;
    troupe_err_t err = trp_frame_put(protocol, key, trp_view_make("", 0), out);
    return sending_end(&sending, err == TROUPE_OK ? trp_json_print(json, out) : err);
}

/* Prints the JSON into one scratch, and merges it with the key's member in another. */
static troupe_err_t send_json_around(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                     troupe_key_t key, const cJSON *json)
{
    uint32_t dispatcher = troupe_dispatcher(self);
    const trp_caller_t caller = {"troupe_protocol_send_json", NULL};
    TRP_REFUSE_IF(caller,
                  !cJSON_IsObject(json) ||
                      cJSON_GetObjectItemCaseSensitive(json, protocol->options.key_member) != NULL,
                  "json must be an object without the member of the key");
    trp_scratch_t *scratch = trp_scratch_take(&protocol->scratches, dispatcher);
    if (scratch == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = trp_json_print(json, &scratch->frame);
    if (err == TROUPE_OK) {
        err = send_put_together(self, protocol, key, trp_buf_view(&scratch->frame));
    }
    trp_scratch_give(&protocol->scratches, dispatcher, &scratch);
    return err;
}

troupe_err_t troupe_protocol_send_json(troupe_actor_t *self, const troupe_protocol_t *protocol,
                                       troupe_key_t key, const struct cJSON *json)
{
    TRP_REFUSE_IF(self, !send_is_valid(self, protocol, key),
                  "the protocol is NULL or not built, or its format cannot express the key");
    TRP_REFUSE_NULL(self, json);
    if (!troupe_is_inside(self)) {
        return TROUPE_ETHREAD;
    }
    return trp_protocol_is_member(protocol) ? send_json_around(self, protocol, key, json)
                                            : send_json_behind(self, protocol, key, json);
}

/* ---- errors ---------------------------------------------------------------------------------- */

troupe_err_t troupe_protocol_refuse(troupe_incoming_t *in, uint32_t code, const char *text)
{
    TRP_REFUSE_NULL(NULL, in);
    TRP_REFUSE_NULL(NULL, text);
    TRP_REFUSE_IF(NULL, !in->protocol->options.has_error_key, "the protocol has no error_key");
    TRP_REFUSE_IF(NULL, code > UINT16_MAX, "code exceeds 65535");
    trp_view_t view = trp_view_from_string(text);
    TRP_REFUSE_IF(NULL,
                  view.size > TROUPE_ERROR_TEXT_SIZE_MAX || !trp_text_is_utf8(view.data, view.size),
                  "text must be at most TROUPE_ERROR_TEXT_SIZE_MAX bytes of UTF-8");
    return trp_send_error(in->self, in->protocol, code, trp_view_make(in->key, in->key_size), view);
}
