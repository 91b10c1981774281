/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "chat_guests.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>

#include "cases/gateway/echo/echo_wire.h"
#include "harness/clock.h"
#include "harness/say.h"

#define GUESTS_EVENTS_MAX 128
#define GUESTS_PATIENCE_MS 20000

static_assert(sizeof(bench_chat_words_t) == BENCH_ECHO_BODY_SIZE, "words are a message");

static bool guest_say(const bench_chat_guests_t *guests, uint32_t talker, uint64_t number)
{
    const uint32_t size = BENCH_ECHO_BODY_SIZE;
    const bench_chat_words_t words = {bench_clock_now(), number, guests->node, talker, 0};
    uint8_t frame[BENCH_ECHO_FRAME_SIZE];
    memcpy(frame, &size, sizeof(size));
    memcpy(frame + sizeof(size), &words, sizeof(words));
    return bench_echo_channel_write(&guests->clients.sockets[talker].channel, frame, sizeof(frame));
}

/* A talker has heard its own words. */
static bool guest_go_on(bench_chat_guests_t *guests, const bench_chat_words_t *words)
{
    if (words->number + 1 == guests->rounds) {
        return true;
    }
    if (guests->pace_ns == 0) {
        return guest_say(guests, words->talker, words->number + 1);
    }
    guests->next = words->number + 1;
    guests->next_ns = words->stamp_ns + guests->pace_ns;
    return true;
}

/* Listens to the frames at the front of the buffer; answers when its own words are among them. */
static bool guest_listen(bench_chat_guests_t *guests, uint32_t who, size_t size)
{
    bench_fanout_socket_t *own = &guests->clients.sockets[who];
    const uint64_t now = bench_clock_now();
    size_t at = 0;
    bool ok = true;
    for (; size - at >= BENCH_ECHO_FRAME_SIZE; at += BENCH_ECHO_FRAME_SIZE) {
        bench_chat_words_t words;
        memcpy(&words, own->buffer + at + sizeof(uint32_t), sizeof(words));
        bench_histogram_record(&guests->latency, now - words.stamp_ns);
        guests->due--;
        if (words.node == guests->node && words.talker == who) {
            ok = ok && guest_go_on(guests, &words);
        }
    }
    own->left = (uint32_t)(size - at);
    memmove(own->buffer, own->buffer + at, own->left);
    return ok;
}

static bool guest_on_event(bench_chat_guests_t *guests, uint32_t who)
{
    bench_fanout_socket_t *own = &guests->clients.sockets[who];
    bool has_more = true;
    while (has_more) {
        const ssize_t got = bench_echo_channel_read(&own->channel, own->buffer + own->left,
                                                    BENCH_FANOUT_READ_SIZE, &has_more);
        if (got <= 0) {
            return got < 0 && errno == EAGAIN;
        }
        if (!guest_listen(guests, who, own->left + (size_t)got)) {
            return false;
        }
    }
    return true;
}

/* Waits for words, or until it is time to say some. */
static bool guests_await_some(bench_chat_guests_t *guests)
{
    struct epoll_event events[GUESTS_EVENTS_MAX];
    const uint64_t now = bench_clock_now();
    const bool is_due = guests->next_ns != 0 && guests->next_ns <= now;
    if (is_due) {
        guests->next_ns = 0;
        return guest_say(guests, 0, guests->next);
    }
    const int wait_ms = guests->next_ns == 0 ? GUESTS_PATIENCE_MS
                                             : (int)((guests->next_ns - now) / BENCH_NS_PER_MS) + 1;
    const int len = epoll_wait(guests->clients.epoll_fd, events, GUESTS_EVENTS_MAX, wait_ms);
    bool ok = len > 0 || guests->next_ns != 0;
    for (int i = 0; i < len && ok; i++) {
        ok = guest_on_event(guests, events[i].data.u32);
    }
    return ok;
}

void *bench_chat_talk(void *argument)
{
    bench_chat_guests_t *guests = argument;
    bool ok = true;
    for (uint32_t i = 0; i < guests->talkers && ok; i++) {
        ok = guest_say(guests, i, 0);
    }
    while (ok && guests->due > 0) {
        ok = guests_await_some(guests);
    }
    if (!ok) {
        bench_complain("the room is silent; %llu deliveries are due",
                       (unsigned long long)guests->due);
    }
    guests->is_heard = ok;
    return NULL;
}
