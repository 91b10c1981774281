/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/broadcast/send.h"

#include "hub/backplane/bridge_out.h"
#include "hub/broadcast/publish.h"
#include "hub/broadcast/receipt.h"
#include "hub/codec/json.h"
#include "hub/history/append.h"

bool trp_hub_broadcast_fits(const troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast)
{
    char buffer[TRP_HUB_QUOTED_SIZE];
    const trp_hub_envelope_t envelope = trp_hub_envelope_of_broadcast(broadcast->action, broadcast->data, buffer);
    trp_hub_pieces_t pieces;
    trp_hub_envelope_write(&envelope, TRP_HUB_TEXT(""), &pieces);

    return pieces.size <= hub->options.limits.message_size_max &&
           (pieces.size <= TROUPE_HISTORY_SIZE_MAX / 2 || !trp_hub_is_numbered(hub, broadcast));
}

troupe_err_t trp_hub_broadcast_of(const troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast, trp_buf_t *scratch,
                                  trp_hub_broadcast_t *ret_broadcast)
{
    *ret_broadcast = (trp_hub_broadcast_t){.to = broadcast->to, .action = troupe_text_from(broadcast->action)};
    const trp_caller_t caller = {.call = "a broadcast", .runtime = hub->runtime};
    TRP_REFUSE_IF(caller, !trp_hub_is_name(ret_broadcast->action) || broadcast->action[0] == '@',
                  "action must be 1 to 255 bytes of UTF-8, and not begin with @");
    TRP_REFUSE_IF(caller, !trp_hub_target_check(&broadcast->to), TRP_HUB_RULE_TARGET);

    troupe_err_t err = trp_hub_json_of(&broadcast->data, scratch, &ret_broadcast->data);
    if (err != TROUPE_OK) {
        return trp_refusal_of_message(caller, err, broadcast->data.layout, broadcast->data.message);
    }

    if (!trp_hub_broadcast_fits(hub, ret_broadcast)) {
        return TROUPE_ETOOBIG;
    }
    return TROUPE_OK;
}

/* The backplane would take the broadcast at once. A tell waits for the entity's commit, so the root actor sends it. */
static troupe_err_t send_after_commit(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast)
{
    trp_buf_t *packed = trp_hub_buffer(trp_hub_shard_of(hub, self), TRP_HUB_BUFFER_BROADCAST);
    TROUPE_TRY(trp_bridge_check(hub->bridge, broadcast));
    TROUPE_TRY(trp_hub_broadcast_pack(broadcast, packed));
    return troupe_tell(self, hub->root_actor, hub->types[TRP_HUB_MAIL_BROADCAST], packed->data, packed->size);
}

troupe_err_t trp_hub_send(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast)
{
    if (hub->bridge != nullptr && trp_cell_is_stateful(self)) {
        return send_after_commit(self, hub, broadcast);
    }

    troupe_err_t err;
    if (hub->bridge != nullptr) {
        err = trp_bridge_send(self, hub->bridge, broadcast);
    } else {
        err = trp_hub_publish(self, hub, broadcast);
    }

    /* The hub's own broadcasts, whose actions begin with @, are not counted. */
    if (err == TROUPE_OK && broadcast->action.data[0] != '@') {
        trp_hub_count(trp_hub_shard_of(hub, self), TRP_HUB_BROADCASTS, 1);
    }
    return err;
}

static troupe_err_t actor_broadcast_of(const troupe_actor_t *self, troupe_hub_t *hub,
                                       const troupe_hub_broadcast_t *broadcast, trp_hub_broadcast_t *ret_broadcast)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    const trp_caller_t caller = {.call = "troupe_hub_broadcast*", .runtime = nullptr};
    TRP_REFUSE_NULL(caller, hub);
    TRP_REFUSE_NULL(caller, broadcast);
    TRP_REFUSE_IF(caller, hub->runtime != self->dispatcher->runtime, "the hub belongs to another node");

    return trp_hub_broadcast_of(hub, broadcast, trp_hub_buffer(trp_hub_shard_of(hub, self), TRP_HUB_BUFFER_DATA),
                                ret_broadcast);
}

troupe_err_t troupe_hub_broadcast(troupe_actor_t *self, troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast)
{
    trp_hub_broadcast_t checked;
    TROUPE_TRY(actor_broadcast_of(self, hub, broadcast, &checked));
    return trp_hub_send(self, hub, &checked);
}

troupe_err_t troupe_hub_broadcast_confirmed(troupe_actor_t *self, troupe_hub_t *hub,
                                            const troupe_hub_broadcast_t *broadcast, uint64_t tag)
{
    trp_hub_broadcast_t checked;
    TROUPE_TRY(actor_broadcast_of(self, hub, broadcast, &checked));
    TROUPE_TRY(trp_hub_receipt_expect(self, hub, tag, &checked.receipt_to));

    troupe_err_t err = trp_hub_send(self, hub, &checked);
    if (err != TROUPE_OK) {
        trp_hub_receipt_cancel(self, hub, &checked.receipt_to);
    }
    return err;
}

const troupe_hub_receipt_t *troupe_hub_receipt(const troupe_hub_t *hub, const troupe_message_t *message)
{
    if (hub == nullptr || message == nullptr) {
        return nullptr;
    }
    if (!trp_hub_is_mail(hub, message, TRP_HUB_MAIL_RECEIPT) || message->size != sizeof(troupe_hub_receipt_t)) {
        return nullptr;
    }
    return message->body;
}

/* A plain thread can't publish: the root actor does it for all of them. */
troupe_err_t trp_hub_post(troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast, uint32_t timeout_ms)
{
    const size_t size_max = hub->options.limits.message_size_max;
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = size_max + TRP_HUB_BROADCAST_OVERHEAD};
    if (hub->bridge != nullptr) {
        TROUPE_TRY(trp_bridge_check(hub->bridge, broadcast));
    }

    TROUPE_TRY(trp_hub_broadcast_pack(broadcast, &packed));
    return troupe_port_tell(hub->port, hub->root_actor, troupe_ref_none(), hub->types[TRP_HUB_MAIL_BROADCAST],
                            packed.data, packed.size, timeout_ms);
}

troupe_err_t troupe_hub_post(troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast, uint32_t timeout_ms)
{
    TRP_HUB_ENTER(hub);
    TRP_REFUSE_NULL(hub->runtime, broadcast);

    TRP_CLEANUP(trp_buf_fini) trp_buf_t data = {.limit = hub->options.limits.message_size_max};
    trp_hub_broadcast_t checked;
    TROUPE_TRY(trp_hub_broadcast_of(hub, broadcast, &data, &checked));
    return trp_hub_post(hub, &checked, timeout_ms);
}
