/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames that define a type for a peer. */

#include <troupe/contract.h>

#include "puppeteer.h"
#include "scene.h"

#define NODE UINT64_C(0xa1a1a1a1a1)
#define PEER UINT64_C(0xb2b2b2b2b2)
#define NONCE UINT64_C(77)
#define NOBODY UINT64_C(0x0000000500000001) /* An actor's id, on the peer. */
#define TYPE_NAME "shop.order"

static const uint64_t order_blank;
static const troupe_layout_field_t order_fields[] = {
    {.name = "id", .type = {.value = TROUPE_VALUE_U64}, .number = 1, .form = TROUPE_FORM_PLAIN},
};
static const troupe_layout_t order_layout = {
    .name = TYPE_NAME, .fields = order_fields, .field_len = 1, .defaults = &order_blank, .size = sizeof(order_blank)};

static scene_t node;
static puppet_t puppet;
static probe_t probe;
static troupe_ref_t actor;
static troupe_type_t type;

static void begin(const troupe_layout_t *layout)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    options.name = TYPE_NAME;
    options.version = 1;
    options.layout = layout;
    memset(&probe, 0, sizeof(probe));
    scene_open(&node, NODE);
    REQUIRE_OK(troupe_type_register(&node.stage.node, &options, &type));
    actor = stage_puppet_at(&node.stage, &probe, 0);
    puppet_open(&puppet, PEER);
}

static void finish(void)
{
    scene_close(&node);
    puppet_close(&puppet);
}

static troupe_err_t act_order(troupe_actor_t *self, probe_t *own, void *argument)
{
    uint64_t order = 1;
    (void)own;
    (void)argument;
    return troupe_tell(self, (troupe_ref_t){PEER, NOBODY}, type, &order, sizeof(order));
}

/* Bytes of a frame that defines the type and has one message of it. */
static uint64_t frame_size(size_t described)
{
    return TRP_WIRE_FRAME_SIZE +
           trp_wire_envelope_size(0, TRP_WIRE_TYPE_DEFINITION_SIZE + strlen(TYPE_NAME) + described) +
           trp_wire_envelope_size(0, sizeof(uint64_t));
}

static void a_definition_has_its_description(void)
{
    uint64_t nonce = 0;
    begin(&order_layout);
    (void)puppet_meet(&puppet, &node.end, NONCE, &nonce);
    CHECK_OK(stage_do(&node.stage, actor, act_order, NULL));
    CHECK(puppet_hear(&puppet, TRP_FRAME_DATA).size > frame_size(1));
    finish();
}

static troupe_err_t act_fill(troupe_actor_t *self, probe_t *own, void *argument)
{
    uint8_t ones[512];
    (void)own;
    (void)argument;
    memset(ones, 0xff, sizeof(ones));
    return troupe_tell(self, (troupe_ref_t){PEER, NOBODY}, TROUPE_TYPE_BYTES, ones, sizeof(ones));
}

/* The definition is written into a frame that has carried other bytes before. */
static void the_padding_of_a_definition_is_zero(void)
{
    uint64_t nonce = 0;
    uint8_t ack[TRP_WIRE_ACK_SIZE];
    begin(NULL);
    uint32_t conn = puppet_meet(&puppet, &node.end, NONCE, &nonce);
    CHECK_OK(stage_do(&node.stage, actor, act_fill, NULL));
    const trp_link_ack_t all = {1, 0, puppet_hear(&puppet, TRP_FRAME_DATA).size, 0, false, false};
    trp_wire_put_ack(ack, &all);
    CHECK_EQ_I64(zmq_send(puppet.conns[conn], ack, sizeof(ack), 0), sizeof(ack));
    CHECK_EVENTUALLY(stage_stats(&node.stage).user.in_flight == 0, PAIR_WAIT_MS);
    CHECK_OK(stage_do(&node.stage, actor, act_order, NULL));
    puppet_frame_t frame = puppet_hear(&puppet, TRP_FRAME_DATA);
    CHECK_EQ_U64(frame.size, frame_size(0));
    CHECK_EQ_U64(frame.padding_set, 0);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_definition_has_its_description),
    CHECK_CASE(the_padding_of_a_definition_is_zero),
};

CHECK_MAIN("link.definitions", cases)
