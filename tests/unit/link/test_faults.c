/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Links under faults: broken and held connections, peers that vanish, floods, large bodies. */

#include "net/link/limits.h"
#include "net/link/peer/credit.h"
#include "net/link/state.h"
#include "proxy.h"
#include "rally.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)

/* Two nodes, each reached by the other through a forwarder: what it advertises is not what it binds. */
typedef struct faults {
    scene_t a, b;
    proxy_t to_a, to_b;
} faults_t;

static void faults_start(faults_t *faults)
{
    faults->a.end.options.advertise = faults->to_a.address;
    faults->b.end.options.advertise = faults->to_b.address;
    scene_start(&faults->a);
    scene_start(&faults->b);
    /* The links bound free ports, which the forwarders lead to. */
    proxy_lead_to(&faults->to_a, faults->a.end.link);
    proxy_lead_to(&faults->to_b, faults->b.end.link);
    scene_connect(&faults->a, &faults->b, NULL);
}

#define FAULTS_PATIENCE_MS 3600000u /* Who is parked stays so, however slow the machine is. */

/* `stall_ms`: after so long without credit nobody is parked any more; 0: the default. */
static void faults_open_patient(faults_t *faults, uint32_t stall_ms)
{
    proxy_open(&faults->to_a);
    proxy_open(&faults->to_b);
    scene_prepare(&faults->a, UID_A);
    scene_prepare(&faults->b, UID_B);
    faults->a.end.options.stall_ms = stall_ms;
    faults_start(faults);
}

static void faults_open(faults_t *faults)
{
    faults_open_patient(faults, 0);
}

static void faults_close(faults_t *faults)
{
    int64_t before = faults->a.stage.memory_before;
    scene_close(&faults->a);
    scene_close(&faults->b);
    proxy_end(&faults->to_a);
    proxy_end(&faults->to_b);
    CHECK_EQ_I64(trp_memory_live(), before);
}

typedef struct faults_stream {
    probe_t source, sink;
    scene_ledger_t ledger;
    scene_plan_t plan;
} faults_stream_t;

/* A stream from an actor of one node to one of the other, not yet begun. */
static troupe_ref_t faults_stream(faults_stream_t *stream, scene_t *from, scene_t *to, uint64_t len,
                                  size_t size)
{
    memset(stream, 0, sizeof(*stream));
    troupe_ref_t sink = scene_receiver(to, &stream->sink, &stream->ledger, 1);
    stream->plan = scene_plan(sink, 0, len, size);
    return stage_puppet_at(&from->stage, &stream->source, 0);
}

static void a_broken_connection_neither_loses_nor_doubles(void)
{
    static faults_t faults;
    faults_open(&faults);
    static faults_stream_t there, back;
    uint64_t len = check_count(300000, 3000000);
    troupe_ref_t a = faults_stream(&there, &faults.a, &faults.b, len, 32);
    troupe_ref_t b = faults_stream(&back, &faults.b, &faults.a, len, 48);
    stage_post(&faults.a.stage, a, scene_send_burst, &there.plan);
    stage_post(&faults.b.stage, b, scene_send_burst, &back.plan);
    for (uint32_t i = 1; i <= 6; i++) {
        uint64_t mark = len * i / 8;
        (void)CHECK_WAIT(atomic_load(&there.ledger.total) >= mark, 20000);
        proxy_cut(i % 2 == 0 ? &faults.to_a : &faults.to_b);
    }
    CHECK_EVENTUALLY(atomic_load(&there.ledger.total) == len, 60000);
    CHECK_EVENTUALLY(atomic_load(&back.ledger.total) == len, 60000);
    CHECK_EQ_U64(atomic_load(&there.ledger.disorder), 0);
    CHECK_EQ_U64(atomic_load(&back.ledger.disorder), 0);
    CHECK_EQ_U64(scene_dropped(&faults.a, TROUPE_DROP_LINK_LOST), 0);
    CHECK_EQ_U64(scene_dropped(&faults.b, TROUPE_DROP_LINK_LOST), 0);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

/* One message at a time, which dispatchers send themselves while the link thread sleeps. */
static void a_ball_survives_broken_connections(void)
{
    static faults_t faults;
    faults_open(&faults);
    static rally_t rallies[4];
    uint64_t len = check_count(2000, 50000);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(rallies); i++) {
        rally_begin(&rallies[i], &faults.a, &faults.b, i % SCENE_DISPATCHERS, len);
    }
    for (uint64_t i = 1; i <= 6; i++) {
        (void)CHECK_WAIT(atomic_load(&rallies[0].hits) >= len * i / 8, 20000);
        proxy_cut(i % 2 == 0 ? &faults.to_a : &faults.to_b);
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(rallies); i++) {
        CHECK_EVENTUALLY(rally_is_over(&rallies[i]), 60000);
        CHECK_EQ_U64(atomic_load(&rallies[i].disorder), 0);
    }
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void a_held_connection_stalls_and_goes_on(void)
{
    static faults_t faults;
    proxy_open(&faults.to_a);
    proxy_open(&faults.to_b);
    scene_prepare(&faults.a, UID_A);
    scene_prepare(&faults.b, UID_B);
    faults.a.end.options.stall_ms = 300;
    faults.a.end.options.queue_size_max = 4u << 20;
    faults_start(&faults);
    static faults_stream_t stream;
    troupe_ref_t a = faults_stream(&stream, &faults.a, &faults.b, 20000, 1000);
    atomic_store(&faults.to_b.is_held, true);
    stage_post(&faults.a.stage, a, scene_send_burst, &stream.plan);
    CHECK_EVENTUALLY(pair_events(&faults.a.end, TRP_LINK_EVENT_STALLED) == 1, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(atomic_load(&stream.plan.is_done), PAIR_WAIT_MS);
    troupe_stats_t stats = stage_stats(&faults.a.stage);
    uint64_t dropped = stats.user.dropped[TROUPE_DROP_LINK_QUEUE_FULL];
    CHECK_GT_U64(dropped, 0);
    CHECK_EQ_U64(stats.parked, 0);
    atomic_store(&faults.to_b.is_held, false);
    CHECK_EVENTUALLY(atomic_load(&stream.ledger.total) == 20000 - dropped, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(pair_events(&faults.a.end, TRP_LINK_EVENT_RESUMED) > 0, PAIR_WAIT_MS);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void senders_are_parked_before_anything_is_dropped(void)
{
    static faults_t faults;
    faults_open_patient(&faults, FAULTS_PATIENCE_MS);
    static faults_stream_t stream;
    troupe_ref_t a = faults_stream(&stream, &faults.a, &faults.b, 40000, 1000);
    atomic_store(&faults.to_b.is_held, true);
    stage_post(&faults.a.stage, a, scene_send_burst, &stream.plan);
    CHECK_EVENTUALLY(stage_stats(&faults.a.stage).parked == 1, PAIR_WAIT_MS);
    atomic_store(&faults.to_b.is_held, false);
    CHECK_EVENTUALLY(atomic_load(&stream.ledger.total) == 40000, PAIR_WAIT_MS);
    CHECK_EQ_U64(scene_dropped(&faults.a, TROUPE_DROP_LINK_QUEUE_FULL), 0);
    faults_close(&faults);
}

static void what_a_vanished_peer_did_not_take_is_counted_as_lost(void)
{
    static faults_t faults;
    faults_open(&faults);
    static faults_stream_t stream;
    uint64_t len = 400000;
    troupe_ref_t a = faults_stream(&stream, &faults.a, &faults.b, len, 32);
    stage_post(&faults.a.stage, a, scene_send_burst, &stream.plan);
    (void)CHECK_WAIT(atomic_load(&stream.ledger.total) > 50000, PAIR_WAIT_MS);
    atomic_store(&faults.to_a.is_refusing, true);
    atomic_store(&faults.to_b.is_refusing, true);
    proxy_cut(&faults.to_a);
    proxy_cut(&faults.to_b);
    CHECK_EVENTUALLY(pair_state(&faults.a.end, UID_B) == TRP_LINK_LOST, PAIR_WAIT_MS);
    trp_link_forget(faults.a.end.link, UID_B);
    CHECK_EVENTUALLY(atomic_load(&stream.plan.is_done), PAIR_WAIT_MS);
    troupe_stats_t stats;
    CHECK_TRUE(stage_is_quiet(&faults.a.stage, &stats));
    CHECK_EQ_U64(stats.user.in_flight, 0);
    /* What was acknowledged was received; of what is lost some may have been. */
    uint64_t received = atomic_load(&stream.ledger.total);
    CHECK_EVENTUALLY(stage_stats(&faults.b.stage).user.received >= stats.user.handed_over,
                     PAIR_WAIT_MS);
    CHECK_LE_U64(received, len);
    CHECK_GE_U64(stats.user.handed_over + stats.user.dropped[TROUPE_DROP_LINK_LOST], received);
    faults_close(&faults);
}

static troupe_err_t act_watch_often(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    troupe_ref_t who = *(troupe_ref_t *)argument;
    for (uint32_t i = 0; i < 10000; i++) {
        CHECK_OK(troupe_watch(self, who));
        troupe_unwatch(self, who);
    }
    return troupe_watch(self, who);
}

static void a_flood_of_watches_does_not_end_the_session(void)
{
    static faults_t faults;
    faults_open(&faults);
    static probe_t watcher, watched;
    memset(&watcher, 0, sizeof(watcher));
    memset(&watched, 0, sizeof(watched));
    troupe_ref_t who = stage_puppet_at(&faults.b.stage, &watched, 1);
    troupe_ref_t by = stage_puppet_at(&faults.a.stage, &watcher, 0);
    atomic_store(&faults.to_b.is_held, true);
    CHECK_OK(stage_do(&faults.a.stage, by, act_watch_often, &who));
    atomic_store(&faults.to_b.is_held, false);
    troupe_port_poison(faults.b.stage.port, who);
    CHECK_EVENTUALLY(probe_count(&watcher, PROBE_SIGNAL) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&faults.a.end, TRP_LINK_EVENT_LOST), 0);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

/* The last ping's time, waiting for a new one. */
static uint64_t faults_rtt(faults_t *faults)
{
    trp_link_peer_info_t info = {0};
    CHECK_OK(trp_link_peer(faults->a.end.link, UID_B, &info));
    return info.rtt_ns;
}

static void large_bodies_do_not_delay_the_control_lane(void)
{
    static faults_t faults;
    faults_open(&faults);
    troupe_type_t type = scene_type(&faults.a, "huge", 64u << 20);
    (void)scene_type(&faults.b, "huge", 64u << 20);
    static faults_stream_t bulk, small;
    uint64_t len = check_count(4, 20);
    troupe_ref_t a = faults_stream(&bulk, &faults.a, &faults.b, len, 64u << 20);
    bulk.plan.type = type;
    bulk.plan.burst = 1;
    troupe_ref_t other = faults_stream(&small, &faults.a, &faults.b, 20000, 32);
    stage_post(&faults.a.stage, a, scene_send_burst, &bulk.plan);
    stage_post(&faults.a.stage, other, scene_send_burst, &small.plan);
    uint64_t worst = 0;
    uint64_t end = check_now_ms() + 60000 * check_slowness();
    while (atomic_load(&bulk.ledger.total) < len && check_now_ms() < end) {
        uint64_t rtt = faults_rtt(&faults);
        worst = rtt > worst ? rtt : worst;
        check_rest();
    }
    CHECK_EQ_U64(atomic_load(&bulk.ledger.total), len);
    CHECK_EQ_U64(atomic_load(&bulk.ledger.bytes), len * (64u << 20));
    CHECK_EVENTUALLY(atomic_load(&small.ledger.total) == 20000, PAIR_WAIT_MS);
    CHECK_LT_U64(worst, UINT64_C(500) * TRP_NS_PER_MS * check_slowness());
    CHECK_EQ_U64(pair_events(&faults.a.end, TRP_LINK_EVENT_LOST), 0);
    STAGE_QUIET(&faults.a.stage);
    faults_close(&faults);
}

static void large_bodies_that_wait_park_only_who_sends_them(void)
{
    static faults_t faults;
    faults_open_patient(&faults, FAULTS_PATIENCE_MS);
    troupe_type_t type = scene_type(&faults.a, "huge", 64u << 20);
    (void)scene_type(&faults.b, "huge", 64u << 20);
    static faults_stream_t bulk, small;
    troupe_ref_t a = faults_stream(&bulk, &faults.a, &faults.b, 2, 64u << 20);
    bulk.plan.type = type;
    bulk.plan.burst = 1;
    troupe_ref_t other = faults_stream(&small, &faults.a, &faults.b, 1000, 32);
    atomic_store(&faults.to_b.is_held, true);
    stage_post(&faults.a.stage, a, scene_send_burst, &bulk.plan);
    CHECK_EVENTUALLY(stage_stats(&faults.a.stage).parked == 1, PAIR_WAIT_MS);
    stage_post(&faults.a.stage, other, scene_send_burst, &small.plan);
    CHECK_EVENTUALLY(atomic_load(&small.plan.is_done), PAIR_WAIT_MS);
    CHECK_EQ_U64(stage_stats(&faults.a.stage).parked, 1);
    atomic_store(&faults.to_b.is_held, false);
    CHECK_EVENTUALLY(atomic_load(&small.ledger.total) == 1000, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(atomic_load(&bulk.ledger.total) == 2, PAIR_WAIT_MS);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void who_waits_for_large_bodies_of_a_stalled_peer_is_let_go(void)
{
    static faults_t faults;
    faults_open_patient(&faults, 300);
    troupe_type_t type = scene_type(&faults.a, "huge", 16u << 20);
    (void)scene_type(&faults.b, "huge", 16u << 20);
    static faults_stream_t bulk;
    troupe_ref_t a = faults_stream(&bulk, &faults.a, &faults.b, 4, 16u << 20);
    bulk.plan = scene_plan(bulk.plan.to, 0, 1, 1u << 20);
    bulk.plan.type = type;
    bulk.plan.burst = 1;
    /* Opens the lane: its handshake would not wait for so long. */
    stage_post(&faults.a.stage, a, scene_send_burst, &bulk.plan);
    CHECK_EVENTUALLY(atomic_load(&bulk.plan.is_done), PAIR_WAIT_MS);
    CHECK_EVENTUALLY(atomic_load(&bulk.ledger.total) == 1, PAIR_WAIT_MS);
    atomic_store(&bulk.plan.is_done, false);
    bulk.plan.len += 4;
    bulk.plan.size = 16u << 20;
    uint64_t stalls = pair_events(&faults.a.end, TRP_LINK_EVENT_STALLED);
    atomic_store(&faults.to_b.is_held, true);
    stage_post(&faults.a.stage, a, scene_send_burst, &bulk.plan);
    CHECK_EVENTUALLY(pair_events(&faults.a.end, TRP_LINK_EVENT_STALLED) > stalls, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(atomic_load(&bulk.plan.is_done), PAIR_WAIT_MS);
    CHECK_EQ_U64(stage_stats(&faults.a.stage).parked, 0);
    atomic_store(&faults.to_b.is_held, false);
    /* They are whole at about the same time, and may be too much for the mailbox. */
    CHECK_EVENTUALLY(
        atomic_load(&bulk.ledger.total) + scene_dropped(&faults.b, TROUPE_DROP_MAILBOX_FULL) == 5,
        PAIR_WAIT_MS);
    /* A slow machine may take long enough over them to stall the link once more. */
    CHECK_EVENTUALLY(pair_events(&faults.a.end, TRP_LINK_EVENT_RESUMED) ==
                         pair_events(&faults.a.end, TRP_LINK_EVENT_STALLED),
                     PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&faults.a.end, TRP_LINK_EVENT_LOST), 0);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void large_bodies_survive_a_broken_connection_in_order(void)
{
    static faults_t faults;
    faults_open(&faults);
    troupe_type_t type = scene_type(&faults.a, "big", 8u << 20);
    (void)scene_type(&faults.b, "big", 8u << 20);
    static faults_stream_t stream;
    troupe_ref_t a = faults_stream(&stream, &faults.a, &faults.b, 0, 0);
    static scene_plan_t plans[40];
    for (uint32_t i = 0; i < 40; i++) {
        size_t size = i % 3 == 0 ? 4u << 20 : i % 3 == 1 ? 100 : 200000;
        plans[i] = scene_plan(stream.plan.to, 0, i + 1, size);
        plans[i].sent = i;
        plans[i].type = type;
        stage_post(&faults.a.stage, a, scene_send_burst, &plans[i]);
    }
    for (uint32_t i = 1; i <= 3; i++) {
        (void)CHECK_WAIT(atomic_load(&stream.ledger.total) >= 9 * i, 20000);
        proxy_cut(i % 2 == 0 ? &faults.to_a : &faults.to_b);
    }
    CHECK_EVENTUALLY(atomic_load(&stream.ledger.total) == 40, 60000);
    CHECK_EQ_U64(atomic_load(&stream.ledger.disorder), 0);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void a_large_body_of_a_vanished_peer_is_counted_as_lost(void)
{
    static faults_t faults;
    faults_open(&faults);
    troupe_type_t type = scene_type(&faults.a, "huge", 64u << 20);
    (void)scene_type(&faults.b, "huge", 64u << 20);
    static faults_stream_t stream;
    troupe_ref_t a = faults_stream(&stream, &faults.a, &faults.b, 1, 64u << 20);
    stream.plan.type = type;
    stage_post(&faults.a.stage, a, scene_send_burst, &stream.plan);
    trp_link_peer_info_t info = {0};
    CHECK_EVENTUALLY(trp_link_peer(faults.b.end.link, UID_A, &info) == TROUPE_OK &&
                         info.bytes_in > (1u << 20) && info.messages_in == 1,
                     PAIR_WAIT_MS);
    atomic_store(&faults.to_b.is_held, true);
    trp_link_forget(faults.b.end.link, UID_A);
    CHECK_EVENTUALLY(scene_dropped(&faults.b, TROUPE_DROP_LINK_LOST) == 1 ||
                         atomic_load(&stream.ledger.total) == 1,
                     PAIR_WAIT_MS);
    atomic_store(&faults.to_b.is_held, false);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void a_peer_that_hangs_up_at_once_is_dialled_ever_less_often(void)
{
    static proxy_t proxy;
    proxy_open(&proxy);
    atomic_store(&proxy.is_refusing, true);
    static pair_end_t a;
    pair_open(&a, UID_A);
    CHECK_OK(trp_link_dial(a.link, proxy.address, 0));
    /* Each attempt connects twice, because it probes whether the silence is a refusal. */
    CHECK_EVENTUALLY(pair_events(&a, TRP_LINK_EVENT_FAILED) == 1, PAIR_WAIT_MS);
    const uint64_t first = atomic_load(&proxy.accepted);
    CHECK_LT_U64(first, 20);
    CHECK_EVENTUALLY(atomic_load(&proxy.accepted) > first, PAIR_WAIT_MS);
    (void)CHECK_WAIT(false, 2000);
    CHECK_LT_U64(atomic_load(&proxy.accepted) - first, 19);
    CHECK_EQ_U64(pair_events(&a, TRP_LINK_EVENT_FAILED), 1);
    trp_link_destroy(&a.link);
    proxy_end(&proxy);
}

/* ---- plain threads --------------------------------------------------------------------------- */

typedef enum plain_way {
    PLAIN_PORT,  /* In nobody's name. */
    PLAIN_ACTOR, /* By a port, in an actor's name. */
    PLAIN_INBOX,
} plain_way_t;

typedef struct plain {
    faults_t faults;
    probe_t sink, source;
    scene_ledger_t ledger;
    troupe_ref_t to, from;
    troupe_inbox_t *inbox;
    troupe_type_t type;
    plain_way_t way;
    size_t size;
    uint64_t sent;
} plain_t;

#define PLAIN_SIZE_MAX ((size_t)1024 * 1024)
#define PLAIN_WAIT_MS 50
#define PLAIN_PATIENCE_MS 60000u /* For all that was accepted. */

static troupe_err_t plain_tell(plain_t *plain, uint32_t timeout_ms)
{
    static uint8_t body[PLAIN_SIZE_MAX];
    const scene_word_t word = {0, plain->sent};
    troupe_port_t *port = plain->faults.a.stage.port;
    memcpy(body, &word, sizeof(word));
    troupe_err_t err =
        plain->way == PLAIN_INBOX
            ? troupe_inbox_tell(plain->inbox, plain->to, plain->type, body, plain->size, timeout_ms)
            : troupe_port_tell(port, plain->to, plain->from, plain->type, body, plain->size,
                               timeout_ms);
    plain->sent += err == TROUPE_OK ? 1 : 0;
    return err;
}

static void plain_open(plain_t *plain, plain_way_t way, size_t size, uint32_t stall_ms)
{
    memset(plain, 0, sizeof(*plain));
    plain->way = way;
    plain->size = size;
    faults_open_patient(&plain->faults, stall_ms);
    plain->type = scene_type(&plain->faults.a, "test.plain", PLAIN_SIZE_MAX);
    (void)scene_type(&plain->faults.b, "test.plain", PLAIN_SIZE_MAX);
    plain->to = scene_receiver(&plain->faults.b, &plain->sink, &plain->ledger, 1);
    if (way == PLAIN_ACTOR) {
        plain->from = stage_puppet_at(&plain->faults.a.stage, &plain->source, 1);
    }
    REQUIRE_OK(troupe_inbox_open(&plain->faults.a.stage.node, NULL, &plain->inbox));
}

/* Whether the peer takes no more. EFULL may come of a dispatcher, too, that is late with plain threads' mail. */
static bool plain_is_full(plain_t *plain)
{
    trp_link_t *link = plain->faults.a.end.link;
    trp_peer_t *peer = trp_link_peer_table_find(&link->registry, UID_B);
    REQUIRE(peer != NULL);
    trp_park_t wait = plain->size > TRP_LINK_ORDINARY_SIZE_MAX ? TRP_PARK_BULK : TRP_PARK_FRAMES;
    bool is_full = trp_credit_is_short(link, peer, wait);
    trp_peer_unref(&peer);
    return is_full;
}

/* Sends until there is no room; that many bytes were let through. */
static void plain_fill(plain_t *plain, size_t size_max)
{
    uint64_t len_max = 2 * size_max / plain->size;
    uint64_t end = check_now_ms() + PLAIN_PATIENCE_MS;
    atomic_store(&plain->faults.to_b.is_held, true);
    bool is_full = false;
    while (!is_full && plain->sent < len_max && check_now_ms() < end) {
        is_full = plain_tell(plain, PLAIN_WAIT_MS) == TROUPE_EFULL && plain_is_full(plain);
    }
    CHECK_TRUE(is_full);
    CHECK_LE_U64(plain->sent * plain->size, size_max);
}

/* Lets the peer go on: all that was accepted arrives, in order. */
static void plain_end(plain_t *plain)
{
    atomic_store(&plain->faults.to_b.is_held, false);
    CHECK_EVENTUALLY(plain_tell(plain, PLAIN_WAIT_MS) == TROUPE_OK, PLAIN_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&plain->ledger.total) == plain->sent, PLAIN_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&plain->ledger.disorder), 0);
    CHECK_EQ_U64(scene_dropped(&plain->faults.a, TROUPE_DROP_LINK_QUEUE_FULL), 0);
    troupe_inbox_close(&plain->inbox);
    STAGE_QUIET(&plain->faults.a.stage);
    STAGE_QUIET(&plain->faults.b.stage);
    faults_close(&plain->faults);
}

/* Twice the window, and what ZeroMQ and the sockets have taken. */
#define PLAIN_FRAMES_MAX ((size_t)16 * 1024 * 1024)

static void plain_threads_wait_for_a_held_peer(void)
{
    static plain_t plain;
    for (plain_way_t way = PLAIN_PORT; way <= PLAIN_INBOX; way++) {
        plain_open(&plain, way, 1000, FAULTS_PATIENCE_MS);
        plain_fill(&plain, PLAIN_FRAMES_MAX);
        plain_end(&plain);
    }
}

static void plain_threads_with_large_bodies_wait_for_a_held_peer(void)
{
    static plain_t plain;
    plain_open(&plain, PLAIN_PORT, PLAIN_SIZE_MAX, FAULTS_PATIENCE_MS);
    plain_fill(&plain, TRP_LINK_BULK_QUEUE_MARK + 2 * PLAIN_SIZE_MAX);
    plain_end(&plain);
}

static void nobody_waits_for_a_stalled_peer_that_is_full(void)
{
    static plain_t plain;
    plain_open(&plain, PLAIN_PORT, 1000, 300);
    plain_fill(&plain, PLAIN_FRAMES_MAX);
    CHECK_EVENTUALLY(pair_events(&plain.faults.a.end, TRP_LINK_EVENT_STALLED) > 0, PAIR_WAIT_MS);
    CHECK_ERR(plain_tell(&plain, FAULTS_PATIENCE_MS), TROUPE_EFULL);
    plain_end(&plain);
}

/* `b` was never asked to keep `a`, which dials it. */
static void faults_open_unwanted(faults_t *faults)
{
    proxy_open(&faults->to_a);
    proxy_open(&faults->to_b);
    scene_prepare(&faults->a, UID_A);
    scene_prepare(&faults->b, UID_B);
    faults->b.end.options.tries_max = 1;
    faults_start(faults);
}

/* Keeps them apart until `b` has forgotten `a`. */
static void faults_part(faults_t *faults)
{
    atomic_store(&faults->to_a.is_refusing, true);
    atomic_store(&faults->to_b.is_refusing, true);
    proxy_cut(&faults->to_a);
    proxy_cut(&faults->to_b);
    CHECK_EVENTUALLY(pair_events(&faults->b.end, TRP_LINK_EVENT_GONE) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(trp_link_peers(faults->b.end.link, NULL, 0), 0);
    CHECK_EQ_U64(pair_events(&faults->a.end, TRP_LINK_EVENT_GONE), 0);
}

static void faults_meet(faults_t *faults)
{
    atomic_store(&faults->to_a.is_refusing, false);
    atomic_store(&faults->to_b.is_refusing, false);
    CHECK_EVENTUALLY(pair_is_up(&faults->b.end, UID_A), PAIR_WAIT_MS);
}

static void who_was_lost_and_is_no_member_is_forgotten_and_may_come_again(void)
{
    static faults_t faults;
    faults_open_unwanted(&faults);
    (void)scene_type(&faults.a, "large", 1u << 20);
    troupe_type_t type = scene_type(&faults.b, "large", 1u << 20);
    static faults_stream_t before, after;
    troupe_ref_t sender = faults_stream(&before, &faults.b, &faults.a, 10, 100000);
    before.plan.type = type;
    stage_post(&faults.b.stage, sender, scene_send_burst, &before.plan);
    CHECK_EVENTUALLY(atomic_load(&before.ledger.total) == 10, PAIR_WAIT_MS);
    faults_part(&faults);
    faults_meet(&faults);
    sender = faults_stream(&after, &faults.b, &faults.a, 10, 100000);
    after.plan.type = type;
    stage_post(&faults.b.stage, sender, scene_send_burst, &after.plan);
    CHECK_EVENTUALLY(atomic_load(&after.ledger.total) == 10, PAIR_WAIT_MS);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static void who_was_lost_is_forgotten_though_its_address_is_dialled_anew(void)
{
    static faults_t faults;
    faults_open_unwanted(&faults);
    trp_link_redial(faults.b.end.link, faults.to_a.address);
    CHECK_EVENTUALLY(pair_events(&faults.b.end, TRP_LINK_EVENT_DIALLED) == 1, PAIR_WAIT_MS);
    atomic_store(&faults.to_a.is_refusing, true);
    atomic_store(&faults.to_b.is_refusing, true);
    proxy_cut(&faults.to_a);
    proxy_cut(&faults.to_b);
    CHECK_EVENTUALLY((trp_link_redial(faults.b.end.link, faults.to_a.address),
                      pair_events(&faults.b.end, TRP_LINK_EVENT_GONE) == 1),
                     PAIR_WAIT_MS);
    faults_meet(&faults);
    faults_close(&faults);
}

static void who_was_lost_is_forgotten_though_its_address_was_hung_up(void)
{
    static faults_t faults;
    faults_open_unwanted(&faults);
    trp_link_hangup(faults.b.end.link, faults.to_a.address);
    faults_part(&faults);
    faults_meet(&faults);
    faults_close(&faults);
}

/* Whether `a` is held in the middle of a body, whose stand-in it has: that comes by another connection, which may be behind.
 * Then some more is let through. */
static bool faults_is_amid(faults_t *faults)
{
    trp_link_peer_info_t info = {0};
    if (!atomic_load(&faults->to_a.is_held)) {
        return false;
    }
    check_pause(20);
    CHECK_OK(trp_link_peer(faults->a.end.link, UID_B, &info));
    if (info.messages_in == 0) {
        atomic_store(&faults->to_a.allowed, 1 << 20);
        atomic_store(&faults->to_a.is_held, false);
    }
    return info.messages_in == 1 && info.bytes_in > (1u << 20);
}

/* `b` forgets `a` in the middle of a large body, whose stand-in `a` has: what the same sender says later to the
 * same receiver doesn't wait for it for ever. */
static void who_was_forgotten_in_the_middle_of_a_large_body_waits_for_it_no_more(void)
{
    static faults_t faults;
    faults_open_unwanted(&faults);
    (void)scene_type(&faults.a, "huge", 64u << 20);
    troupe_type_t type = scene_type(&faults.b, "huge", 64u << 20);
    static faults_stream_t stream;
    troupe_ref_t sender = faults_stream(&stream, &faults.b, &faults.a, 1, 64u << 20);
    stream.plan.type = type;
    atomic_store(&faults.to_a.allowed, 8 << 20);
    stage_post(&faults.b.stage, sender, scene_send_burst, &stream.plan);
    CHECK_EVENTUALLY(faults_is_amid(&faults), PAIR_WAIT_MS);
    faults_part(&faults);
    atomic_store(&faults.to_a.is_held, false);
    faults_meet(&faults);
    static scene_plan_t later;
    later = scene_plan(stream.plan.to, 1, 10, 32);
    stage_post(&faults.b.stage, sender, scene_send_burst, &later);
    CHECK_EVENTUALLY(atomic_load(&stream.ledger.total) == 10, PAIR_WAIT_MS);
    CHECK_EQ_U64(atomic_load(&stream.ledger.disorder), 0);
    CHECK_EQ_U64(scene_dropped(&faults.a, TROUPE_DROP_LINK_LOST), 1);
    STAGE_QUIET(&faults.a.stage);
    STAGE_QUIET(&faults.b.stage);
    faults_close(&faults);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_broken_connection_neither_loses_nor_doubles),
    CHECK_CASE(a_ball_survives_broken_connections),
    CHECK_CASE(a_held_connection_stalls_and_goes_on),
    CHECK_CASE(senders_are_parked_before_anything_is_dropped),
    CHECK_CASE(what_a_vanished_peer_did_not_take_is_counted_as_lost),
    CHECK_CASE(a_flood_of_watches_does_not_end_the_session),
    CHECK_CASE(large_bodies_do_not_delay_the_control_lane),
    CHECK_CASE(large_bodies_that_wait_park_only_who_sends_them),
    CHECK_CASE(who_waits_for_large_bodies_of_a_stalled_peer_is_let_go),
    CHECK_CASE(plain_threads_wait_for_a_held_peer),
    CHECK_CASE(plain_threads_with_large_bodies_wait_for_a_held_peer),
    CHECK_CASE(nobody_waits_for_a_stalled_peer_that_is_full),
    CHECK_CASE(large_bodies_survive_a_broken_connection_in_order),
    CHECK_CASE(a_large_body_of_a_vanished_peer_is_counted_as_lost),
    CHECK_CASE(a_peer_that_hangs_up_at_once_is_dialled_ever_less_often),
    CHECK_CASE(who_was_lost_and_is_no_member_is_forgotten_and_may_come_again),
    CHECK_CASE(who_was_lost_is_forgotten_though_its_address_is_dialled_anew),
    CHECK_CASE(who_was_lost_is_forgotten_though_its_address_was_hung_up),
    CHECK_CASE(who_was_forgotten_in_the_middle_of_a_large_body_waits_for_it_no_more),
};

CHECK_MAIN("link.faults", cases)
