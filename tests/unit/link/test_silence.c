/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* When a lane counts as silent, and what follows. Time is given, one check a second. */

#include "base/clock.h"
#include "net/link/limits.h"
#include "net/link/peer/silence.h"
#include "proxy.h"

static trp_silence_t silence;
static trp_lane_sample_t samples[TRP_LANE_LEN];
static uint64_t now;

static trp_silence_verdict_t tick(uint64_t seconds)
{
    now += seconds * TRP_NS_PER_S;
    return trp_silence_check(&silence, samples, now, trp_clock_from_ms(TRP_LINK_SILENT_MS));
}

static void renew(void)
{
    trp_silence_begin_session(&silence);
    CHECK_EQ_I64(tick(1), TRP_SILENCE_NONE);
}

static void begin(void)
{
    memset(&silence, 0, sizeof(silence));
    for (uint32_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        samples[lane] = (trp_lane_sample_t){.is_awaited = lane == TRP_LANE_CONTROL, .fd = -1};
    }
    renew();
}

/* Seconds until that verdict, while the control lane works. No other verdict may come first. */
static uint32_t seconds_until(trp_silence_verdict_t wanted)
{
    for (uint32_t seconds = 1; seconds < 100; seconds++) {
        samples[TRP_LANE_CONTROL].progress++;
        trp_silence_verdict_t verdict = tick(1);
        if (verdict != TRP_SILENCE_NONE) {
            CHECK_EQ_I64(verdict, wanted);
            return seconds;
        }
    }
    return 0;
}

static void a_silent_control_lane_is_noticed_while_data_flows(void)
{
    begin();
    samples[TRP_LANE_ORDINARY].is_awaited = true;
    for (uint32_t second = 1; second <= 3; second++) {
        samples[TRP_LANE_ORDINARY].progress++;
        CHECK_EQ_I64(tick(1), second < 3 ? TRP_SILENCE_NONE : TRP_SILENCE_END);
    }
    CHECK_EQ_U64(silence.lane, TRP_LANE_CONTROL);
}

static void a_pause_of_this_process_is_not_the_silence_of_a_peer(void)
{
    begin();
    CHECK_EQ_I64(tick(60), TRP_SILENCE_NONE);
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 0);
}

static void a_lane_that_stays_blocked_is_reported_once_and_tried_rarely(void)
{
    static const uint32_t renewals[] = {11, 21, 21};
    begin();
    samples[TRP_LANE_BULK].is_awaited = true;
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 4);
    renew();
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_BLOCKED), 3);
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 3);
    for (size_t i = 0; i < TRP_ARRAY_LEN(renewals); i++) {
        renew();
        CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), renewals[i]);
    }
    renew();
    samples[TRP_LANE_BULK] = (trp_lane_sample_t){.progress = 1, .fd = -1};
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_RESUMED), 1);
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 0);
    samples[TRP_LANE_BULK].is_awaited = true;
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 4);
}

static void slow_pings_give_only_the_data_lanes_more_time(void)
{
    begin();
    silence.ping_ns = trp_clock_from_ms(TRP_LINK_PING_MS);
    samples[TRP_LANE_BULK].is_awaited = true;
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 12);
    begin();
    silence.ping_ns = trp_clock_from_ms(TRP_LINK_PING_MS);
    for (uint32_t second = 1; second <= 3; second++) {
        CHECK_EQ_I64(tick(1), second < 3 ? TRP_SILENCE_NONE : TRP_SILENCE_END);
    }
}

static void distance_gives_a_lane_no_more_time(void)
{
    begin();
    silence.ping_ns = silence.best_ping_ns = trp_clock_from_ms(300);
    samples[TRP_LANE_BULK].is_awaited = true;
    CHECK_EQ_U64(seconds_until(TRP_SILENCE_END), 4);
}

static void late_checks_give_the_control_lane_more_time(void)
{
    begin();
    silence.late_ns = trp_clock_from_ms(200);
    for (uint32_t second = 1; second <= 11; second++) {
        CHECK_EQ_I64(tick(1), second < 11 ? TRP_SILENCE_NONE : TRP_SILENCE_END);
    }
}

/* Reads a little, and waits until TCP has moved more. */
static void let_some_through(int from, int to)
{
    char bytes[4096];
    const uint64_t acked = trp_system_tcp_counts(from).acked;
    while (!CHECK_WAIT(trp_system_tcp_counts(from).acked > acked, 5)) {
        REQUIRE(recv(to, bytes, sizeof(bytes), 0) > 0);
    }
}

static void a_lane_on_which_tcp_moves_a_backlog_is_only_slow(void)
{
    if (proxy_lacks_tcp_info()) {
        return;
    }
    static char backlog[1 << 20];
    const int small = 4096;
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(at);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    int from = socket(AF_INET, SOCK_STREAM, 0);
    (void)setsockopt(listener, SOL_SOCKET, SO_RCVBUF, &small, sizeof(small));
    REQUIRE(bind(listener, (struct sockaddr *)&at, size) == 0 && listen(listener, 1) == 0 &&
            getsockname(listener, (struct sockaddr *)&at, &size) == 0 &&
            connect(from, (struct sockaddr *)&at, size) == 0);
    int to = accept(listener, NULL, NULL);
    begin();
    samples[TRP_LANE_ORDINARY] = (trp_lane_sample_t){.is_awaited = true, .fd = from};
    for (uint32_t second = 0; second < 8; second++) {
        (void)!send(from, backlog, sizeof(backlog), MSG_DONTWAIT);
        let_some_through(from, to);
        samples[TRP_LANE_CONTROL].progress++;
        CHECK_EQ_I64(tick(1), TRP_SILENCE_NONE);
    }
    CHECK_GT_U64(seconds_until(TRP_SILENCE_END), 0);
    (void)close(from);
    (void)close(to);
    (void)close(listener);
}

static void a_lane_whose_handshake_advances_is_only_slow(void)
{
    if (proxy_lacks_tcp_info()) {
        return;
    }
    int listener = -1;
    const int from = trp_tcp_connect("127.0.0.1:1", proxy_listen(&listener));
    REQUIRE(from >= 0);
    const int to = accept(listener, NULL, NULL);
    begin();
    samples[TRP_LANE_ORDINARY] = (trp_lane_sample_t){.is_awaited = true, .fd = from};
    for (uint32_t second = 0; second < 8; second++) {
        const uint64_t before = trp_system_tcp_counts(from).received;
        CHECK_EQ_I64(send(to, "x", 1, 0), 1);
        CHECK_EVENTUALLY(trp_system_tcp_counts(from).received > before, 10000);
        samples[TRP_LANE_CONTROL].progress++;
        CHECK_EQ_I64(tick(1), TRP_SILENCE_NONE);
    }
    CHECK_GT_U64(seconds_until(TRP_SILENCE_END), 0);
    (void)close(from);
    (void)close(to);
    (void)close(listener);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_silent_control_lane_is_noticed_while_data_flows),
    CHECK_CASE(a_pause_of_this_process_is_not_the_silence_of_a_peer),
    CHECK_CASE(a_lane_that_stays_blocked_is_reported_once_and_tried_rarely),
    CHECK_CASE(slow_pings_give_only_the_data_lanes_more_time),
    CHECK_CASE(distance_gives_a_lane_no_more_time),
    CHECK_CASE(late_checks_give_the_control_lane_more_time),
    CHECK_CASE(a_lane_on_which_tcp_moves_a_backlog_is_only_slow),
    CHECK_CASE(a_lane_whose_handshake_advances_is_only_slow),
};

CHECK_MAIN("link.silence", cases)
