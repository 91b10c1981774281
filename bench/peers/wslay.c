/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What it takes to make a message of a masked text frame: wslay beside Troupe's own decoder, which
 * is there for this reason (src/README.md). With libwslay-dev, after scripts/test:
 *
 *     cc -O2 -D_GNU_SOURCE -Iinclude -Isrc bench/peers/wslay.c build/release/libtroupe.a \
 *         -lwslay -lz -o build/wslay && build/wslay */

#include <stdio.h>

#include <wslay/wslay.h>

#include "base/clock.h"
#include "gateway/websocket/websocket_frame.h"

enum { PAYLOAD_SIZE = 364, FRAME_SIZE = 8 + PAYLOAD_SIZE, FRAMES = 44, READS = 1000, RUNS = 5 };

/* One read of a socket. */
typedef struct work {
    uint8_t frames[FRAMES * FRAME_SIZE];
    size_t at;
    uint64_t messages;
} work_t;

static void work_init(work_t *work)
{
    const uint32_t mask = 0x91a2b3c4;
    for (size_t i = 0; i < FRAMES; i++) {
        uint8_t *frame = work->frames + i * FRAME_SIZE;
        uint8_t *payload = frame + FRAME_SIZE - PAYLOAD_SIZE;
        trp_store_le32(frame + trp_ws_head_put(frame, TRP_WS_TEXT, PAYLOAD_SIZE), mask);
        frame[1] |= TRP_WS_MASKED;
        (void)trp_ws_mask(memset(payload, 'x', PAYLOAD_SIZE), PAYLOAD_SIZE, mask);
    }
}

static ssize_t on_read(wslay_event_context_ptr context, uint8_t *to, size_t capacity, int flags,
                       void *user)
{
    (void)flags;
    work_t *work = user;
    const size_t left = sizeof(work->frames) - work->at;
    const size_t size = left < capacity ? left : capacity;
    if (size == 0) {
        wslay_event_set_error(context, WSLAY_ERR_WOULDBLOCK);
        return -1;
    }
    memcpy(to, work->frames + work->at, size);
    work->at += size;
    return (ssize_t)size;
}

static void on_message(wslay_event_context_ptr context,
                       const struct wslay_event_on_msg_recv_arg *message, void *user)
{
    (void)context;
    ((work_t *)user)->messages += message->msg_length == PAYLOAD_SIZE;
}

static void read_by_troupe(work_t *work)
{
    const trp_ws_rules_t rules = {.size_max = PAYLOAD_SIZE, .fragments_max = 1, .is_masked = true};
    uint8_t buffer[sizeof(work->frames)];
    trp_ws_bytes_t bytes = {memcpy(buffer, work->frames, sizeof(buffer)), sizeof(buffer)};
    trp_ws_decoder_t decoder = {.left = 0};
    for (trp_ws_message_t message = {.place = {NULL, 0}};
         trp_ws_decode(&decoder, &rules, &bytes, &message) == TROUPE_OK;) {
        work->messages += message.body.size == PAYLOAD_SIZE;
    }
}

/* Nanoseconds a message; without a context, of Troupe. */
static double measure(work_t *work, wslay_event_context_ptr context)
{
    const uint64_t began = trp_clock_now();
    work->messages = 0;
    for (int i = 0; i < READS; i++) {
        work->at = 0;
        context != NULL ? (void)wslay_event_recv(context) : read_by_troupe(work);
    }
    return (double)(trp_clock_now() - began) / (double)work->messages;
}

int main(void)
{
    static work_t work;
    const struct wslay_event_callbacks callbacks = {.recv_callback = on_read,
                                                    .on_msg_recv_callback = on_message};
    wslay_event_context_ptr context = NULL;
    if (wslay_event_context_server_init(&context, &callbacks, &work) != 0) {
        return 1;
    }
    work_init(&work);
    for (int i = 0; i < RUNS; i++) {
        const double theirs = measure(&work, context);
        (void)printf("wslay %.0f ns, troupe %.0f ns\n", theirs, measure(&work, NULL));
    }
    wslay_event_context_free(context);
    return 0;
}
