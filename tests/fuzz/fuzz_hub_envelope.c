/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hub's envelopes, each input as JSON and as MessagePack. What is taken in one encoding can be said
 * in the other and comes back, and whatever has a usable id can be answered in both. */

/* Must reach: trp_hub_envelope_parse trp_hub_envelope_write unpack_members pack_members */

#include "base/assert.h"
#include "base/text.h"
#include "hub/codec/json.h"
#include "hub/codec/transcode.h"

static trp_buf_t buf_make(void)
{
    trp_buf_t buf;
    trp_buf_init(&buf, TROUPE_FRAME_SIZE_MAX);
    return buf;
}

static troupe_text_t text_of(const trp_buf_t *buf)
{
    return trp_hub_text(trp_buf_view(buf));
}

static trp_buf_t there_and_back(troupe_text_t json)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = buf_make();
    trp_buf_t again = buf_make();
    troupe_err_t err = trp_hub_msgpack_from_json(json, &packed);
    TRP_ASSERT(err == TROUPE_OK);
    err = trp_hub_json_from_msgpack(trp_buf_view(&packed), &again);
    TRP_ASSERT(err == TROUPE_OK);
    return again;
}

/* Of JSON that was made of MessagePack, which has one spelling. */
static void check_round_trip(troupe_text_t json)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t again = there_and_back(json);
    TRP_ASSERT(troupe_text_equal(text_of(&again), json));
}

static void check_answer(const trp_hub_envelope_t *envelope)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t written = buf_make();
    trp_hub_pieces_t pieces;
    trp_hub_envelope_write(envelope, TRP_HUB_TEXT(""), &pieces);
    troupe_err_t err = trp_hub_json_append(&written, pieces.views, pieces.len);
    TRP_ASSERT(err == TROUPE_OK && written.size == pieces.size);

    TRP_CLEANUP(trp_buf_fini) trp_buf_t heard = there_and_back(text_of(&written));
    trp_hub_envelope_t again;
    char rooms[2][TRP_HUB_QUOTED_SIZE];
    const bool is_object = trp_hub_envelope_parse(text_of(&heard), &again);
    const troupe_text_t id = trp_hub_json_name(again.id, rooms[0]);
    TRP_ASSERT(is_object && id.size > 0);
    TRP_ASSERT(troupe_text_equal(id, trp_hub_json_name(envelope->id, rooms[1])));
    check_round_trip(text_of(&heard));
}

static void check_json(troupe_text_t json)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = buf_make();
    trp_hub_envelope_t envelope;
    const bool is_object = trp_hub_envelope_parse(json, &envelope);
    const bool is_packed = trp_hub_msgpack_from_json(json, &packed) == TROUPE_OK;
    TRP_ASSERT(is_packed || !(is_object || trp_hub_json_check(json)));
    TRP_ASSERT(envelope.data.size == 0 || trp_hub_json_check(envelope.data));
    if (trp_hub_envelope_has_id(&envelope)) {
        check_answer(&envelope);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t json = buf_make();
    const trp_view_t input = trp_view_make(data, size);
    if (trp_text_is_utf8(data, size)) {
        check_json(trp_hub_text(input));
    }
    if (trp_hub_json_from_msgpack(input, &json) == TROUPE_OK) {
        check_round_trip(text_of(&json));
    }
    /* The hub looks for an id also in what came before a fault. */
    TRP_ASSERT(trp_text_is_utf8(json.data, json.size));
    check_json(text_of(&json));
    return 0;
}
