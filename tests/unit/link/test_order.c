/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order between each sender and each receiver of two nodes, whatever the sizes of the messages and however often
 * the connections break. All that is chosen comes from the seed, but for what the threads make of it. */

#include "base/random.h"
#include "net/link/limits.h"
#include "proxy.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define SENDERS                                                                                    \
    4u /* On each node, and as many receivers less one: no pair has a dispatcher to itself. */
#define RECEIVERS 3u
#define BURST_MAX 24u
#define SIZE_MAX_BODY (1024u * 1024u)
#define ORDER_PATIENCE_MS 60000u

/* What every message begins with; it ends with its number, so that a body of another's bytes shows. */
typedef struct order_head {
    uint64_t sender;
    uint64_t number; /* Between these two. */
} order_head_t;

#define SIZE_MIN_BODY (sizeof(order_head_t) + sizeof(uint64_t))

/* What a receiver has seen of one sender. */
typedef struct order_ledger {
    _Atomic uint64_t next;
    _Atomic uint64_t received;
    _Atomic uint64_t wrong; /* Came twice, too late, or damaged. */
} order_ledger_t;

typedef struct order_receiver {
    probe_t probe;
    order_ledger_t ledgers[SENDERS];
    troupe_ref_t ref;
} order_receiver_t;

typedef struct order_sender {
    probe_t probe;
    struct order_team *team;
    uint64_t index;
    trp_random_t random;
    uint64_t left;
    uint64_t sent[RECEIVERS];
    _Atomic bool is_done;
    uint8_t body[SIZE_MAX_BODY];
} order_sender_t;

/* Senders of one node, and receivers of the other. */
typedef struct order_team {
    troupe_type_t type;
    order_sender_t senders[SENDERS];
    order_receiver_t receivers[RECEIVERS];
} order_team_t;

static scene_t a, b;
static proxy_t to_a, to_b;
static order_team_t teams[2];
static trp_random_t chance;

/* ---- receiving ------------------------------------------------------------------------------- */

static troupe_err_t on_message(troupe_actor_t *self, probe_t *probe,
                               const troupe_message_t *message)
{
    order_receiver_t *receiver = probe->context;
    order_head_t head = {SENDERS, 0};
    uint64_t tail = 0;
    (void)self;
    if (!CHECK_GE_U64(message->size, SIZE_MIN_BODY)) {
        return TROUPE_OK;
    }
    memcpy(&head, message->body, sizeof(head));
    memcpy(&tail, (const uint8_t *)message->body + message->size - sizeof(tail), sizeof(tail));
    if (!CHECK_LT_U64(head.sender, SENDERS)) {
        return TROUPE_OK;
    }
    order_ledger_t *ledger = &receiver->ledgers[head.sender];
    if (head.number < atomic_load(&ledger->next) || tail != head.number) {
        atomic_fetch_add(&ledger->wrong, 1);
    }
    atomic_store(&ledger->next, head.number + 1);
    atomic_fetch_add(&ledger->received, 1);
    return TROUPE_OK;
}

/* ---- sending --------------------------------------------------------------------------------- */

/* Mostly small ones, some about the size from which on bodies go in chunks, and some large ones. */
static size_t choose_size(trp_random_t *random)
{
    uint64_t kind = trp_random_below(random, 32);
    if (kind == 0) {
        return TRP_LINK_ORDINARY_SIZE_MAX + 1 +
               trp_random_below(random, SIZE_MAX_BODY - TRP_LINK_ORDINARY_SIZE_MAX);
    }
    if (kind == 1) {
        return TRP_LINK_ORDINARY_SIZE_MAX - 2 + trp_random_below(random, 5);
    }
    return SIZE_MIN_BODY + trp_random_below(random, kind < 8 ? 4000 : 60);
}

static void send_one(troupe_actor_t *self, order_sender_t *sender)
{
    uint64_t whom = trp_random_below(&sender->random, RECEIVERS);
    size_t size = choose_size(&sender->random);
    order_head_t head = {sender->index, sender->sent[whom]++};
    memcpy(sender->body, &head, sizeof(head));
    memcpy(sender->body + size - sizeof(head.number), &head.number, sizeof(head.number));
    troupe_err_t err = troupe_tell(self, sender->team->receivers[whom].ref, sender->team->type,
                                   sender->body, size);
    CHECK_TRUE(err == TROUPE_OK || err == TROUPE_EFULL); /* Counted as dropped. */
}

static troupe_err_t act_send(troupe_actor_t *self, probe_t *probe, void *argument)
{
    order_sender_t *sender = argument;
    (void)probe;
    uint64_t burst = 1 + trp_random_below(&sender->random, BURST_MAX);
    for (; burst > 0 && sender->left > 0; burst--, sender->left--) {
        send_one(self, sender);
    }
    if (sender->left > 0) {
        puppet_post(self, troupe_self(self), act_send, sender);
    } else {
        atomic_store(&sender->is_done, true);
    }
    return TROUPE_OK;
}

/* ---- the play -------------------------------------------------------------------------------- */

static void open_nodes(void)
{
    proxy_open(&to_a);
    proxy_open(&to_b);
    a.end.options.advertise = to_a.address;
    b.end.options.advertise = to_b.address;
    scene_start(&a);
    scene_start(&b);
    proxy_lead_to(&to_a, a.end.link);
    proxy_lead_to(&to_b, b.end.link);
    scene_connect(&a, &b, NULL);
}

static void begin_team(order_team_t *team, scene_t *from, scene_t *to, uint64_t len)
{
    memset(team, 0, sizeof(*team));
    team->type = scene_type(from, "test.any", SIZE_MAX_BODY);
    (void)scene_type(to, "test.any", SIZE_MAX_BODY);
    for (uint32_t i = 0; i < RECEIVERS; i++) {
        order_receiver_t *receiver = &team->receivers[i];
        receiver->probe.context = receiver;
        receiver->probe.on_message = on_message;
        receiver->ref = stage_puppet_at(&to->stage, &receiver->probe, i % SCENE_DISPATCHERS);
    }
    for (uint32_t i = 0; i < SENDERS; i++) {
        order_sender_t *sender = &team->senders[i];
        sender->team = team;
        sender->index = i;
        sender->left = len;
        trp_random_seed(&sender->random, trp_random_next(&chance));
        troupe_ref_t ref = stage_puppet_at(&from->stage, &sender->probe, i % SCENE_DISPATCHERS);
        stage_post(&from->stage, ref, act_send, sender);
    }
}

static uint64_t received_so_far(void)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < 2 * RECEIVERS * SENDERS; i++) {
        order_team_t *team = &teams[i % 2];
        sum += atomic_load(&team->receivers[i / 2 % RECEIVERS].ledgers[i / 2 / RECEIVERS].received);
    }
    return sum;
}

static bool all_have_sent(void)
{
    bool is_done = true;
    for (uint32_t i = 0; i < 2 * SENDERS; i++) {
        is_done = is_done && atomic_load(&teams[i % 2].senders[i / 2].is_done);
    }
    return is_done;
}

static uint64_t user_drops(scene_t *scene)
{
    troupe_stats_t stats = stage_stats(&scene->stage);
    uint64_t sum = 0;
    for (uint32_t reason = 0; reason < TROUPE_DROP_LEN; reason++) {
        sum += stats.user.dropped[reason];
    }
    return sum;
}

/* Waits until each message has come or is counted as dropped, looks at each pair, and closes the nodes. Returns how
 * many were dropped. */
static uint64_t finish(uint64_t all)
{
    CHECK_EVENTUALLY(all_have_sent(), ORDER_PATIENCE_MS);
    CHECK_EVENTUALLY(received_so_far() + user_drops(&a) + user_drops(&b) == all, ORDER_PATIENCE_MS);
    STAGE_QUIET(&a.stage);
    STAGE_QUIET(&b.stage);
    uint64_t dropped = user_drops(&a) + user_drops(&b);
    CHECK_EQ_U64(received_so_far() + dropped, all);
    CHECK_GT_U64(received_so_far(), 0);
    for (uint32_t i = 0; i < 2 * RECEIVERS * SENDERS; i++) {
        order_ledger_t *ledger =
            &teams[i % 2].receivers[i / 2 % RECEIVERS].ledgers[i / 2 / RECEIVERS];
        const uint64_t wrong = atomic_load(&ledger->wrong);
        CHECK_EQ_U64(wrong, 0);
    }
    scene_close(&a);
    scene_close(&b);
    proxy_end(&to_a);
    proxy_end(&to_b);
    return dropped;
}

static void prepare(void)
{
    (void)printf("seed %llu ", (unsigned long long)check_fresh_seed());
    trp_random_seed(&chance, check_fresh_seed());
    scene_prepare(&a, UID_A);
    scene_prepare(&b, UID_B);
}

static void each_pair_keeps_its_order_and_loses_nothing_though_connections_break(void)
{
    const uint64_t len = check_count(1000, 20000);
    const uint64_t all = 2 * SENDERS * len;
    const uint64_t cuts = check_count(8, 60);
    prepare();
    open_nodes();
    begin_team(&teams[0], &a, &b, len);
    begin_team(&teams[1], &b, &a, len);
    uint64_t mark = 0;
    for (uint64_t i = 0; i < cuts; i++) {
        mark += trp_random_below(&chance, 2 * all / cuts);
        (void)CHECK_WAIT(received_so_far() >= mark || all_have_sent(), ORDER_PATIENCE_MS);
        proxy_cut(trp_random_below(&chance, 2) == 0 ? &to_a : &to_b);
    }
    CHECK_EQ_U64(finish(all), 0);
}

/* A peer that takes nothing for a while makes holes, but no disorder. */
static void each_pair_keeps_its_order_though_full_queues_drop_some(void)
{
    const uint64_t len = check_count(1000, 20000);
    const uint64_t all = 2 * SENDERS * len;
    const uint64_t holds = check_count(3, 30);
    prepare();
    for (uint32_t i = 0; i < 2; i++) {
        trp_link_options_t *options = i == 0 ? &a.end.options : &b.end.options;
        options->window = 64u * 1024u;
        options->queue_size_max = 4 * options->window;
        options->stall_ms = 100;
    }
    open_nodes();
    begin_team(&teams[0], &a, &b, len);
    begin_team(&teams[1], &b, &a, len);
    uint64_t mark = 0;
    for (uint64_t i = 0; i < holds; i++) {
        proxy_t *proxy = trp_random_below(&chance, 2) == 0 ? &to_a : &to_b;
        const uint64_t before = user_drops(&a) + user_drops(&b);
        mark += trp_random_below(&chance, all / holds / 2);
        (void)CHECK_WAIT(received_so_far() + before >= mark || all_have_sent(), ORDER_PATIENCE_MS);
        atomic_store(&proxy->is_held, true);
        (void)CHECK_WAIT(user_drops(&a) + user_drops(&b) > before || all_have_sent(),
                         ORDER_PATIENCE_MS);
        atomic_store(&proxy->is_held, false);
        if (trp_random_below(&chance, 2) == 0) {
            proxy_cut(proxy);
        }
    }
    CHECK_GT_U64(finish(all), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(each_pair_keeps_its_order_and_loses_nothing_though_connections_break),
    CHECK_CASE(each_pair_keeps_its_order_though_full_queues_drop_some),
};

CHECK_MAIN("link.order", cases)
