/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* iceoryx 2 as a transport of the mix, beside the daemon that compare.py starts. A publisher copies each body into a
 * loaned chunk, and waits while a subscriber's queue is full. A sink is a thread that sleeps on a wait set, and reads
 * the chunks in place. There is one source, and there are no headers. */

#include "mix.h"

/* The build leaves this program out where iceoryx is missing, but the linters read every file. */
#if __has_include(<iceoryx_binding_c/api.h>)
#include <string.h>

#include <iceoryx_binding_c/api.h>

#define TRANSPORT_TOPICS_MAX 128u
/* The daemon's pools, in compare.py, are large enough for full queues. */
#define TRANSPORT_SMALL_SIZE_MAX 128u
#define TRANSPORT_LARGE_QUEUE_LEN 8u
#define TRANSPORT_RUNTIME "troupe-mix-%u"

static iox_pub_t transport_publishers[TRANSPORT_TOPICS_MAX];

static void transport_join(uint32_t process)
{
    char name[MIX_ADDRESS_SIZE];
    peer_require(mix_options.topics <= TRANSPORT_TOPICS_MAX && mix_options.publishers == 1 && mix_options.headers == 0,
                 "the system has no such load");
    (void)snprintf(name, sizeof(name), TRANSPORT_RUNTIME, process);
    iox_set_loglevel(Iceoryx_LogLevel_Error);
    iox_runtime_init(name);
}

static void *transport_receive(void *set)
{
    iox_notification_info_t ready[TRANSPORT_TOPICS_MAX];
    uint64_t missed;
    for (uint64_t len; (len = iox_ws_wait(set, ready, TRANSPORT_TOPICS_MAX, &missed)) != 0;) {
        for (uint64_t i = 0; i < len; i++) {
            iox_sub_t subscriber = iox_notification_info_get_subscriber_origin(ready[i]);
            const void *chunk;
            while (iox_sub_take_chunk(subscriber, &chunk) == ChunkReceiveResult_SUCCESS) {
                mix_sink_take(0, chunk, ((const mix_head_t *)chunk)->size);
                iox_sub_release_chunk(subscriber, chunk);
            }
        }
    }
    return NULL;
}

void mix_transport_subscribe(uint32_t process)
{
    static iox_ws_storage_t set_storage;
    static iox_sub_storage_t storage[TRANSPORT_TOPICS_MAX];
    iox_sub_options_t options;
    transport_join(process);
    iox_ws_t set = iox_ws_init(&set_storage);
    iox_sub_options_init(&options);
    options.queueFullPolicy = QueueFullPolicy_BLOCK_PRODUCER;
    if (mix_options.size == 0 || mix_options.size > TRANSPORT_SMALL_SIZE_MAX) {
        options.queueCapacity = TRANSPORT_LARGE_QUEUE_LEN;
    }
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        if (mix_topic_is_for(i, process)) {
            char name[MIX_NAME_SIZE];
            mix_topic_name(i, '.', name);
            iox_sub_t subscriber = iox_sub_init(&storage[i], "troupe", "mix", name, &options);
            peer_require(iox_ws_attach_subscriber_state(set, subscriber, SubscriberState_HAS_DATA, i, NULL) ==
                             WaitSetResult_SUCCESS,
                         "subscribing");
        }
    }
    peer_thread_start(transport_receive, set);
}

void mix_transport_connect(void)
{
    static iox_pub_storage_t storage[TRANSPORT_TOPICS_MAX];
    iox_pub_options_t options;
    transport_join(mix_options.processes);
    iox_pub_options_init(&options);
    options.subscriberTooSlowPolicy = ConsumerTooSlowPolicy_WAIT_FOR_CONSUMER;
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        char name[MIX_NAME_SIZE];
        mix_topic_name(i, '.', name);
        transport_publishers[i] = iox_pub_init(&storage[i], "troupe", "mix", name, &options);
    }
}

void mix_transport_publish(const mix_head_t *message)
{
    iox_pub_t publisher = transport_publishers[message->topic];
    void *chunk;
    peer_require(iox_pub_loan_chunk(publisher, &chunk, message->size) == AllocationResult_SUCCESS, "loaning a chunk");
    iox_pub_publish_chunk(publisher, memcpy(chunk, message, message->size));
}

bool mix_transport_start(uint32_t source)
{
    (void)source;
    return false;
}

/* iceoryx gives each process a socket and a lock file, always in /tmp. */
void mix_transport_clean_up(void)
{
    for (uint32_t i = 0; i <= mix_options.processes; i++) {
        char path[MIX_ADDRESS_SIZE];
        (void)snprintf(path, sizeof(path), "/tmp/" TRANSPORT_RUNTIME, i);
        (void)unlink(path);
        (void)snprintf(path, sizeof(path), "/tmp/" TRANSPORT_RUNTIME ".lock", i);
        (void)unlink(path);
    }
}

#endif
