/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* NATS as a transport of the mix, with its own headers and queue groups. Each process has one connection to the
 * nats-server on the first port, and one delivery thread. Without `patterns`, each stream has a thread of its own.
 * NATS has no back-pressure, so a flood needs `backlog` to lose nothing. */

#include "mix.h"

/* The build leaves this program out where libnats is missing, but the linters read every file. */
#if __has_include(<nats/nats.h>)
#include <nats/nats.h>

static natsConnection *transport_connection;
static char transport_names[MIX_TOPICS_MAX][MIX_NAME_SIZE];

static void transport_check(natsStatus status)
{
    peer_require(status == NATS_OK, natsStatus_GetText(status));
}

void mix_transport_connect(void)
{
    char url[MIX_ADDRESS_SIZE];
    natsOptions *options;
    (void)snprintf(url, sizeof(url), "nats://127.0.0.1:%u", mix_options.ports[0]);
    transport_check(natsOptions_Create(&options));
    transport_check(natsOptions_SetURL(options, url));
    transport_check(natsOptions_UseGlobalMessageDelivery(options, !MIX_HAS_STREAMS || mix_options.patterns != 0));
    transport_check(natsOptions_SetAllowReconnect(options, !MIX_HAS_STREAMS));
    transport_check(natsOptions_SetSendAsap(options, mix_options.at_once != 0));
    if (mix_options.keys != 0) {
        transport_check(natsOptions_SetSecure(options, true));
        transport_check(natsOptions_LoadCATrustedCertificates(options, "ca.pem"));
        transport_check(natsOptions_SetExpectedHostname(options, "localhost"));
    }
    transport_check(natsConnection_Connect(&transport_connection, options));
    natsOptions_Destroy(options);
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        mix_topic_name(i, '.', transport_names[i]);
    }
}

static void transport_take(natsConnection *connection, natsSubscription *subscription, natsMsg *message, void *context)
{
    const char *tenant;
    (void)connection;
    (void)subscription;
    (void)context;
    if (mix_options.headers != 0) {
        transport_check(natsMsgHeader_Get(message, MIX_TENANT_NAME, &tenant));
    }
    mix_sink_take(0, natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
    natsMsg_Destroy(message);
}

void mix_transport_subscribe(uint32_t process)
{
    natsSubscription *subscription;
    (void)process;
    mix_transport_connect();
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        if (mix_topic_has_group(i)) {
            transport_check(natsConnection_QueueSubscribe(&subscription, transport_connection, transport_names[i],
                                                          MIX_GROUP, transport_take, NULL));
        } else {
            transport_check(natsConnection_Subscribe(&subscription, transport_connection, transport_names[i],
                                                     transport_take, NULL));
        }
    }
    for (uint32_t i = 0; mix_options.patterns != 0 && i < MIX_PATTERNS; i++) {
        char pattern[MIX_ADDRESS_SIZE];
        (void)mix_pattern(i, pattern);
        transport_check(natsConnection_Subscribe(&subscription, transport_connection, pattern, transport_take, NULL));
    }
    transport_check(natsConnection_Flush(transport_connection));
}

static void stream_publish(const mix_head_t *message)
{
    char name[MIX_ADDRESS_SIZE];
    const char *subject = transport_names[message->topic];
    if (mix_options.patterns != 0) {
        (void)mix_new_name(message->sequence, name);
        subject = name;
    }
    if (natsConnection_Publish(transport_connection, subject, message, (int)message->size) != NATS_OK) {
        mix_source_refuse(message->source);
    }
}

void mix_transport_publish(const mix_head_t *message)
{
    natsMsg *copy;
    if (MIX_HAS_STREAMS) {
        stream_publish(message);
        return;
    }
    transport_check(
        natsMsg_Create(&copy, transport_names[message->topic], NULL, (const char *)message, (int)message->size));
    if (mix_options.headers != 0) {
        transport_check(natsMsgHeader_Set(copy, MIX_TRACE_NAME, MIX_TRACE_VALUE));
        transport_check(natsMsgHeader_Set(copy, MIX_TENANT_NAME, MIX_TENANT_VALUE));
    }
    transport_check(natsConnection_PublishMsg(transport_connection, copy));
    natsMsg_Destroy(copy);
}

bool mix_transport_start(uint32_t source)
{
    (void)source;
    return false;
}

void mix_transport_clean_up(void)
{
}

#endif
