/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* NATS as a transport: libnats on both sides of a nats-server, which compare.py starts on the first port.
 *
 *     at-once      the client sends each message at once, instead of collecting for a millisecond
 *     patterns     every message has a new name, and the subscriber has patterns, which share one thread */

#include <stdio.h>

#include "harness.h"

/* The build leaves this program out where libnats is missing, but the linters read every file. */
#if __has_include(<nats/nats.h>)
#include <nats/nats.h>

static natsConnection *transport_connection;
static bool transport_has_patterns;

static void transport_check(natsStatus status)
{
    peer_require(status == NATS_OK, natsStatus_GetText(status));
}

static void transport_take(natsConnection *connection, natsSubscription *subscription,
                           natsMsg *message, void *context)
{
    (void)connection;
    (void)subscription;
    (void)context;
    peer_sink_take(natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
    natsMsg_Destroy(message);
}

static void transport_subscribe(const char *subject)
{
    natsSubscription *subscription;
    transport_check(natsConnection_Subscribe(&subscription, transport_connection, subject,
                                             transport_take, NULL));
}

void peer_transport_open(const peer_setup_t *setup)
{
    char text[PEER_NAME_SIZE];
    natsOptions *options;
    transport_has_patterns = peer_has_flag("patterns");
    (void)snprintf(text, sizeof(text), "nats://127.0.0.1:%u", setup->ports[0]);
    transport_check(natsOptions_Create(&options));
    transport_check(natsOptions_SetURL(options, text));
    transport_check(natsOptions_SetAllowReconnect(options, false));
    transport_check(natsOptions_SetSendAsap(options, peer_has_flag("at-once")));
    transport_check(natsOptions_UseGlobalMessageDelivery(options, transport_has_patterns));
    transport_check(natsConnection_Connect(&transport_connection, options));
    natsOptions_Destroy(options);
    if (setup->is_publisher) {
        return;
    }
    for (uint32_t i = 0; i < PEER_STREAMS; i++) {
        transport_subscribe(peer_stream_topic(i));
    }
    for (uint32_t i = 0; transport_has_patterns && i < PEER_PATTERNS; i++) {
        (void)peer_pattern(i, text);
        transport_subscribe(text);
    }
    transport_check(natsConnection_Flush(transport_connection));
}

bool peer_transport_publish(peer_source_t *source)
{
    char name[PEER_NAME_SIZE];
    const char *subject = peer_stream_topic(source->head.stream);
    if (transport_has_patterns) {
        (void)peer_new_name(source->head.sequence, name);
        subject = name;
    }
    return natsConnection_Publish(transport_connection, subject, source->body,
                                  (int)source->head.size) == NATS_OK;
}

bool peer_transport_flood(peer_source_t *source)
{
    (void)source;
    return false;
}

#endif
