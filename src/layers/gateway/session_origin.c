/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/session_origin.h"

#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/counter.h"
#include "base/number.h"
#include "base/sized.h"
#include "base/tsan.h"
#include "gateway/limits.h"
#include "gateway/websocket/websocket_handshake.h"

/* 0 also disables the timeout. */
static uint64_t option_ns(uint32_t option_ms)
{
    if (option_ms == 0 || option_ms == TROUPE_FRAME_FOREVER) {
        return TRP_CLOCK_NEVER;
    }
    return trp_clock_from_ms(option_ms);
}

/* Returns an error text if an option does not apply to datagrams, or NULL. */
static const char *origin_datagram_validate(const troupe_session_options_t *options)
{
    const struct {
        bool is_set;
        const char *text;
    } wrong[] = {
        {options->slow_client == TROUPE_SLOW_CLIENT_CLOSE,
         "slow_client cannot close a datagram session; choose another policy"},
        {options->frame_ms != 0, "frame_ms applies only to streams; leave it 0 for datagrams"},
        {options->first_frame_ms != 0, "first_frame_ms applies only to streams; leave it 0 for datagrams"},
        {options->stall_ms != 0, "stall_ms applies only to TCP; leave it 0 for datagrams"},
        {options->keepalive_ms != 0, "keepalive_ms applies only to TCP; leave it 0 for datagrams"},
        {options->handshake_ms != 0, "handshake_ms applies only to TLS; leave it 0 for datagrams"},
        {options->half_closed_ms != 0, "half_closed_ms applies only to streams; leave it 0 for datagrams"},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        if (wrong[i].is_set) {
            return wrong[i].text;
        }
    }
    return nullptr;
}

static const char *origin_transport_validate(const troupe_session_options_t *options)
{
    if ((unsigned)options->transport > TROUPE_TRANSPORT_DATAGRAM) {
        return "transport must be one of the TROUPE_TRANSPORT_ values";
    }
    if (options->transport != TROUPE_TRANSPORT_DATAGRAM) {
        return nullptr;
    }
    return origin_datagram_validate(options);
}

/* Checks the options that do not depend on the framing. Returns an error text, or NULL. */
static const char *origin_options_validate(const troupe_session_options_t *options)
{
    if (!TRP_SIZED_IS_VALID(options)) {
        return "session.size is wrong; zero the struct first";
    }
    if (!TRP_SIZED_IS_VALID(options->behavior) || options->behavior->receive == nullptr) {
        return "behavior is missing or invalid; give one with a receive function";
    }
    if (options->args_size > TROUPE_SESSION_ARGS_SIZE_MAX || (options->args == nullptr && options->args_size > 0)) {
        return "args are too large, or missing";
    }
    if ((unsigned)options->slow_client > TROUPE_SLOW_CLIENT_DROP_OLDEST) {
        return "slow_client must be one of the TROUPE_SLOW_CLIENT_ values";
    }

    const char *text = origin_transport_validate(options);
    if (text != nullptr) {
        return text;
    }

    if (options->keepalive_ms != TROUPE_KEEPALIVE_NEVER &&
        options->keepalive_ms >= trp_or(options->stall_ms, TRP_GATEWAY_STALL_MS)) {
        return "keepalive_ms must be less than stall_ms";
    }
    return trp_ws_options_validate(options);
}

/* A heartbeat must be a valid frame. Returns an error text, or NULL. */
static const char *heartbeat_validate(const troupe_session_options_t *options, const trp_framer_t *framer)
{
    const troupe_heartbeat_t *heartbeat = &options->heartbeat;
    if (heartbeat->after_ms == 0) {
        if (heartbeat->answer_ms != 0 || heartbeat->size != 0) {
            return "heartbeat has no after_ms";
        }
        return nullptr;
    }
    if (heartbeat->size > TROUPE_HEARTBEAT_SIZE_MAX || (heartbeat->body == nullptr && heartbeat->size > 0)) {
        return "heartbeat is too large, or missing";
    }

    const bool is_datagram = options->transport == TROUPE_TRANSPORT_DATAGRAM;
    const trp_view_t body = trp_view_make(heartbeat->body, heartbeat->size);
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t head_size = 0;
    trp_view_t tail;
    if (trp_framer_wrap(framer, body, head, &head_size, &tail) != TROUPE_OK ||
        (head_size + body.size + tail.size == 0 && !is_datagram)) {
        return "heartbeat is not a valid frame; give bytes that fit the framing";
    }
    return nullptr;
}

/* Datagrams can be lost, so by default a UDP heartbeat needs no answer, and idle_ms detects a dead client. */
static void rules_set_heartbeat(const troupe_heartbeat_t *heartbeat, trp_session_rules_t *rules)
{
    rules->timeouts.beat_ns = TRP_CLOCK_NEVER;
    if (heartbeat->after_ms == 0) {
        return;
    }

    const uint32_t answer_ms = trp_or(heartbeat->answer_ms, heartbeat->after_ms);
    const bool is_awaited = heartbeat->answer_ms != 0 || rules->transport != TROUPE_TRANSPORT_DATAGRAM;
    rules->timeouts.beat_ns = trp_clock_from_ms(heartbeat->after_ms);
    rules->timeouts.answer_ns = TRP_CLOCK_NEVER;
    if (is_awaited) {
        rules->timeouts.answer_ns = trp_clock_from_ms(answer_ms);
    }

    rules->heartbeat_size = (uint32_t)heartbeat->size;
    if (heartbeat->size > 0) {
        memcpy(rules->heartbeat, heartbeat->body, heartbeat->size);
    }
}

/* Frames get half of the mailbox, so that a client cannot lock out other senders. */
static void rules_set_mail(const troupe_session_options_t *options, trp_session_rules_t *rules)
{
    rules->mail_len_max = options->mail_len_max;
    rules->mail_size_max = options->mail_size_max;

    const uint32_t len = options->mail_len_max / 2 + options->mail_len_max % 2;
    size_t size = options->mail_size_max / 2 + options->mail_size_max % 2;
    TRP_DEFAULT(size, TRP_GATEWAY_MAIL_SIZE);
    rules->mail.len = trp_min_u32(trp_or(len, TRP_GATEWAY_MAIL_LEN), TRP_GATEWAY_MAIL_LEN);
    rules->mail.size = trp_min(size, TRP_GATEWAY_MAIL_SIZE);
}

static void rules_set_limits(const troupe_session_options_t *options, trp_session_rules_t *rules)
{
    rules->send_size_max = options->send_size_max;
    TRP_DEFAULT(rules->send_size_max, TRP_GATEWAY_SEND_SIZE);
    rules->socket_buffer_size = options->socket_buffer_size;
    rules->handshake_ms = trp_or(options->handshake_ms, TRP_GATEWAY_HANDSHAKE_MS);
    rules->stall_ms = trp_or(options->stall_ms, TRP_GATEWAY_STALL_MS);
    rules->keepalive_ms = trp_or(options->keepalive_ms, rules->stall_ms / 2);
    rules->slow_client = options->slow_client;
    rules->half_closed_ms = options->half_closed_ms;
    rules->frames =
        (trp_token_bucket_t){.per_s = options->frames_per_second_max, .burst = options->frames_per_second_max};

    rules->timeouts.idle_ns = option_ns(options->idle_ms);
    rules->timeouts.frame_ns = option_ns(trp_or(options->frame_ms, TRP_GATEWAY_FRAME_MS));
    rules->timeouts.first_ns = option_ns(options->first_frame_ms);
}

troupe_err_t trp_session_rules_init(const troupe_session_options_t *options, trp_session_rules_t *ret_rules,
                                    const char **ret_text)
{
    *ret_text = origin_options_validate(options);
    if (*ret_text != nullptr) {
        return TROUPE_EINVAL;
    }

    trp_framer_t framer;
    TROUPE_TRY(trp_framer_init(&options->framing, &framer, ret_text));
    *ret_text = heartbeat_validate(options, &framer);
    if (*ret_text != nullptr) {
        return TROUPE_EINVAL;
    }

    memset(ret_rules, 0, sizeof(*ret_rules));
    ret_rules->behavior = options->behavior;
    ret_rules->args_size = (uint32_t)options->args_size;
    if (options->args_size > 0) {
        memcpy(ret_rules->args, options->args, options->args_size);
    }

    ret_rules->transport = options->transport;
    ret_rules->framing = options->framing;
    ret_rules->websocket = trp_ws_options_complete(options->websocket);
    rules_set_limits(options, ret_rules);
    rules_set_mail(options, ret_rules);
    rules_set_heartbeat(&options->heartbeat, ret_rules);
    return TROUPE_OK;
}

void trp_session_origin_init(trp_session_origin_t *source, trp_drain_gate_t *drain_gate,
                             const trp_session_origin_ops_t *ops, const trp_session_rules_t *rules)
{
    atomic_init(&source->refs, 1);
    source->drain_gate = drain_gate;
    source->ops = ops;
    source->rules = *rules;

    const char *text = nullptr;
    troupe_err_t err = trp_framer_init(&rules->framing, &source->framer, &text);
    TRP_ASSERT(err == TROUPE_OK); /* It was checked with the rules. */
}

void trp_session_origin_unref(trp_session_origin_t *source)
{
    if (trp_refs_drop(&source->refs)) {
        source->ops->free(source);
    }
}

/* ---- connections ----------------------------------------------------------------------------- */

bool trp_session_origin_has_space(const trp_session_origin_t *source, uint32_t connections_max, bool is_counted)
{
    const trp_drain_gate_t *drain_gate = source->drain_gate;
    const uint64_t more = is_counted ? 0 : 1;
    if (atomic_load_explicit(&source->connections, memory_order_relaxed) + more > connections_max) {
        return false;
    }

    return drain_gate->connections_max == 0 ||
           atomic_load_explicit(&drain_gate->connections, memory_order_relaxed) + more <= drain_gate->connections_max;
}

void trp_session_origin_enter(trp_session_origin_t *source)
{
    atomic_fetch_add_explicit(&source->connections, 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&source->drain_gate->connections, 1, memory_order_relaxed);
}

/* Sequentially consistent: trp_drain sets its flag and then reads the count, so at least one side sees the other. */
void trp_session_origin_leave(trp_session_origin_t *source)
{
    trp_drain_gate_t *drain_gate = source->drain_gate;
    uint64_t own = atomic_fetch_sub_explicit(&source->connections, 1, memory_order_seq_cst);
    uint64_t all = atomic_fetch_sub_explicit(&drain_gate->connections, 1, memory_order_seq_cst);
    if ((own == 1 || all == 1) && trp_session_origin_is_draining(source)) {
        trp_drain_gate_notify(drain_gate);
    }
}

void trp_session_origin_close(trp_session_origin_t *source)
{
    atomic_store_explicit(&source->is_closed, true, memory_order_relaxed);
    trp_drain_gate_notify(source->drain_gate);
}

/* ---- totals of ended sessions ---------------------------------------------------------------- */

void trp_session_origin_add_totals(trp_session_origin_t *source, const troupe_traffic_t *traffic,
                                   troupe_session_end_t end)
{
    trp_session_origin_past_t *past = &source->past;
    trp_counter_add_shared(&past->frames_in, traffic->frames_in);
    trp_counter_add_shared(&past->frames_out, traffic->frames_out);
    trp_counter_add_shared(&past->frames_refused, traffic->frames_refused);
    trp_counter_add_shared(&past->bytes_in, traffic->bytes_in);
    trp_counter_add_shared(&past->bytes_out, traffic->bytes_out);
    trp_counter_add_shared(&past->written, traffic->sent.written);
    for (uint32_t i = 0; i < TROUPE_UNSENT_LEN; i++) {
        trp_counter_add_shared(&past->unsent[i], traffic->sent.unsent[i]);
    }

    TRP_ASSERT((size_t)end < TROUPE_SESSION_ENDS);
    if (end != TROUPE_SESSION_OPEN) { /* OPEN: it never started, or moved to another acceptor. */
        trp_counter_add_shared(&past->ended[end], 1);
    }
}

void trp_session_origin_get_totals(const trp_session_origin_t *source, troupe_traffic_t *ret_traffic)
{
    const trp_session_origin_past_t *past = &source->past;
    *ret_traffic = (troupe_traffic_t){
        .frames_in = atomic_load_explicit(&past->frames_in, memory_order_relaxed),
        .frames_out = atomic_load_explicit(&past->frames_out, memory_order_relaxed),
        .frames_refused = atomic_load_explicit(&past->frames_refused, memory_order_relaxed),
        .bytes_in = atomic_load_explicit(&past->bytes_in, memory_order_relaxed),
        .bytes_out = atomic_load_explicit(&past->bytes_out, memory_order_relaxed),
        .sent.written = atomic_load_explicit(&past->written, memory_order_relaxed),
    };
    for (uint32_t i = 0; i < TROUPE_UNSENT_LEN; i++) {
        ret_traffic->sent.unsent[i] = atomic_load_explicit(&past->unsent[i], memory_order_relaxed);
    }
}

/* ---- datagrams ------------------------------------------------------------------------------- */

void trp_gateway_drops_get(const trp_gateway_drops_t *drops, troupe_datagram_drops_t *ret_drops)
{
    ret_drops->busy = trp_counter_get(&drops->busy);
    ret_drops->bad = trp_counter_get(&drops->bad);
    ret_drops->unsent = trp_counter_get(&drops->unsent);
    ret_drops->truncated = trp_counter_get(&drops->truncated);
    ret_drops->overrun = trp_counter_get(&drops->overrun);
    ret_drops->hasty = trp_counter_get(&drops->hasty);
    ret_drops->unconfirmed = trp_counter_get(&drops->unconfirmed);
}
