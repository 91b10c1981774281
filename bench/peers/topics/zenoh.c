/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Zenoh as a transport: two peers over TCP, without scouting, gossip or shared memory. A publisher blocks when the
 * connection is congested, and a subscriber is a callback on Zenoh's own thread, which is its fastest way.
 *
 *     round-trip   stream 0 has a querier, which waits for each reply, and a queryable
 *     encrypted    TLS, with ca.pem, cert.pem and key.pem of the working directory */

#include <stdio.h>

#include "harness.h"

/* The build leaves this program out where Zenoh is missing, but the linters read every file. */
#if __has_include(<zenoh.h>)
#include "peers/zenoh_session.h"

static z_owned_session_t transport_session;
static z_owned_publisher_t transport_publishers[PEER_STREAMS];
static z_owned_querier_t transport_querier;

/* A large payload arrives in fragments. Reading its two ends spares Zenoh a copy. */
static void transport_read(const z_loaned_bytes_t *payload)
{
    const size_t size = z_bytes_len(payload);
    z_bytes_reader_t reader = z_bytes_get_reader(payload);
    peer_head_t head;
    uint8_t last_byte = 0;
    peer_require(z_bytes_reader_read(&reader, (uint8_t *)&head, sizeof(head)) == sizeof(head),
                 "a message is too short");
    if (size > sizeof(head) && z_bytes_reader_seek(&reader, -1, SEEK_END) == Z_OK) {
        (void)z_bytes_reader_read(&reader, &last_byte, 1);
    }
    peer_sink_take_parts(&head, size, last_byte);
}

static void transport_take(z_loaned_sample_t *sample, void *context)
{
    (void)context;
    transport_read(z_sample_payload(sample));
}

static void transport_answer(z_loaned_query_t *query, void *context)
{
    z_owned_bytes_t payload;
    (void)context;
    z_bytes_clone(&payload, z_query_payload(query));
    peer_require(z_query_reply(query, z_query_keyexpr(query), z_bytes_move(&payload), NULL) == Z_OK,
                 "replying");
}

static z_result_t transport_declare_requests(const z_loaned_keyexpr_t *key, bool is_publisher)
{
    const z_loaned_session_t *session = z_session_loan(&transport_session);
    if (is_publisher) {
        z_querier_options_t options;
        z_querier_options_default(&options);
        options.consolidation = z_query_consolidation_none(); /* Passes a reply on at once. */
        return z_declare_querier(session, &transport_querier, key, &options);
    }
    z_owned_closure_query_t callback;
    z_closure_query(&callback, transport_answer, NULL, NULL);
    return z_declare_background_queryable(session, key, z_closure_query_move(&callback), NULL);
}

static bool transport_request(z_moved_bytes_t *payload)
{
    z_querier_get_options_t options;
    z_owned_closure_reply_t callback;
    z_owned_fifo_handler_reply_t replies;
    z_owned_reply_t reply;
    z_querier_get_options_default(&options);
    options.payload = payload;
    z_fifo_channel_reply_new(&callback, &replies, 1);
    const bool has_reply =
        z_querier_get(z_querier_loan(&transport_querier), "", z_closure_reply_move(&callback),
                      &options) == Z_OK &&
        z_fifo_handler_reply_recv(z_fifo_handler_reply_loan(&replies), &reply) == Z_OK;
    if (has_reply) {
        peer_require(z_reply_is_ok(z_reply_loan(&reply)), "a request has failed");
        transport_read(z_sample_payload(z_reply_ok(z_reply_loan(&reply))));
        z_reply_drop(z_reply_move(&reply));
    }
    z_fifo_handler_reply_drop(z_fifo_handler_reply_move(&replies));
    return has_reply;
}

void peer_transport_open(const peer_setup_t *setup)
{
    char endpoint[PEER_NAME_SIZE];
    (void)snprintf(endpoint, sizeof(endpoint), "['%s/127.0.0.1:%u']",
                   peer_has_flag("encrypted") ? "tls" : "tcp", setup->ports[0]);
    peer_zenoh_open(setup->is_publisher, endpoint, false, &transport_session);
    const z_loaned_session_t *session = z_session_loan(&transport_session);
    for (uint32_t i = 0; i < PEER_STREAMS; i++) {
        z_view_keyexpr_t key;
        z_result_t result;
        z_view_keyexpr_from_str_unchecked(&key, peer_stream_topic(i));
        if (peer_stream_has_requests(i)) {
            result = transport_declare_requests(z_view_keyexpr_loan(&key), setup->is_publisher);
        } else if (setup->is_publisher) {
            z_publisher_options_t options;
            z_publisher_options_default(&options);
            options.congestion_control = Z_CONGESTION_CONTROL_BLOCK;
            result = z_declare_publisher(session, &transport_publishers[i],
                                         z_view_keyexpr_loan(&key), &options);
        } else {
            z_owned_closure_sample_t callback;
            z_closure_sample(&callback, transport_take, NULL, NULL);
            result = z_declare_background_subscriber(session, z_view_keyexpr_loan(&key),
                                                     z_closure_sample_move(&callback), NULL);
        }
        peer_require(result == Z_OK, "declaring a stream");
    }
}

bool peer_transport_publish(peer_source_t *source)
{
    z_owned_bytes_t payload;
    if (z_bytes_copy_from_buf(&payload, source->body, source->head.size) != Z_OK) {
        return false;
    }
    if (peer_stream_has_requests(source->head.stream)) {
        return transport_request(z_bytes_move(&payload));
    }
    return z_publisher_put(z_publisher_loan(&transport_publishers[source->head.stream]),
                           z_bytes_move(&payload), NULL) == Z_OK;
}

bool peer_transport_flood(peer_source_t *source)
{
    (void)source;
    return false;
}

#endif
