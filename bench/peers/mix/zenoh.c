/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Zenoh as a transport of the mix. Each topic has a declared publisher, which blocks when the connection is congested.
 * A sink is a callback on Zenoh's own thread, and the headers are one attachment. */

#include "mix.h"

/* The build leaves this program out where Zenoh is missing, but the linters read every file. */
#if __has_include(<zenoh.h>)
#include "peers/zenoh_session.h"

static z_owned_session_t transport_session;
static z_owned_publisher_t transport_publishers[MIX_TOPICS_MAX];

/* The key is valid until the next call. */
static const z_loaned_keyexpr_t *transport_key(uint32_t topic)
{
    static char names[MIX_TOPICS_MAX][MIX_NAME_SIZE];
    static z_view_keyexpr_t key;
    mix_topic_name(topic, '/', names[topic]);
    z_view_keyexpr_from_str_unchecked(&key, names[topic]);
    return z_view_keyexpr_loan(&key);
}

static void transport_take(z_loaned_sample_t *sample, void *context)
{
    const z_loaned_bytes_t *payload = z_sample_payload(sample);
    z_bytes_reader_t reader = z_bytes_get_reader(payload);
    mix_head_t head;
    (void)context;
    peer_require(mix_options.headers == 0 || z_sample_attachment(sample) != NULL,
                 "a header is missing");
    (void)z_bytes_reader_read(&reader, (uint8_t *)&head, sizeof(head));
    mix_sink_take(0, &head, z_bytes_len(payload));
}

void mix_transport_subscribe(uint32_t process)
{
    char endpoints[MIX_ADDRESS_SIZE];
    (void)snprintf(endpoints, sizeof(endpoints), "['tcp/127.0.0.1:%u']",
                   mix_options.ports[process]);
    peer_zenoh_open(false, endpoints, &transport_session);
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        if (mix_topic_is_for(i, process)) {
            z_owned_closure_sample_t callback;
            z_closure_sample(&callback, transport_take, NULL, NULL);
            peer_require(z_declare_background_subscriber(
                             z_session_loan(&transport_session), transport_key(i),
                             z_closure_sample_move(&callback), NULL) == Z_OK,
                         "subscribing");
        }
    }
}

void mix_transport_connect(void)
{
    char endpoints[MIX_ADDRESS_SIZE];
    z_publisher_options_t options;
    (void)snprintf(endpoints, sizeof(endpoints),
                   mix_options.processes == 1 ? "['tcp/127.0.0.1:%u']"
                                              : "['tcp/127.0.0.1:%u','tcp/127.0.0.1:%u']",
                   mix_options.ports[0], mix_options.ports[1]);
    peer_zenoh_open(true, endpoints, &transport_session);
    z_publisher_options_default(&options);
    options.congestion_control = Z_CONGESTION_CONTROL_BLOCK;
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        peer_require(z_declare_publisher(z_session_loan(&transport_session),
                                         &transport_publishers[i], transport_key(i),
                                         &options) == Z_OK,
                     "declaring a publisher");
    }
}

void mix_transport_publish(const mix_head_t *message)
{
    z_publisher_put_options_t options;
    z_owned_bytes_t payload;
    z_owned_bytes_t headers;
    z_publisher_put_options_default(&options);
    if (mix_options.headers != 0) {
        peer_require(z_bytes_copy_from_str(&headers, MIX_HEADERS) == Z_OK, "copying headers");
        options.attachment = z_bytes_move(&headers);
    }
    peer_require(z_bytes_copy_from_buf(&payload, (const uint8_t *)message, message->size) == Z_OK &&
                     z_publisher_put(z_publisher_loan(&transport_publishers[message->topic]),
                                     z_bytes_move(&payload), &options) == Z_OK,
                 "publishing");
}

bool mix_transport_start(uint32_t source)
{
    (void)source;
    return false;
}

#endif
