/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A server crashes: mail waits for the successor, and only a true restart shortens that wait. */

#include <troupe/testkit.h>

#include "base/place.h"
#include "entity/placement/peer_lease.h"
#include "load.troupe.h"
#include "simulator/counter.h"
#include "testkit/world.h"

#define KEYS 32u
#define QUICK_MS 500u
#define LEASE_MIN_MS 4000u /* A lease of 5 s is renewed each second. */

static struct {
    troupe_proxy_t *proxy;
    uint32_t open;
    uint32_t failed;
    uint64_t answered_ms;
} traffic;

static uint64_t uid_of(uint32_t node)
{
    return troupe_node_uid(troupe_sim_node(scene.sim, node));
}

static troupe_err_t serve_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *request)
{
    (void)self;
    (void)state;
    return load_mirror_echo_reply(call, request);
}

static troupe_err_t on_start(uint32_t index, troupe_node_t *node, void *user)
{
    static const load_mirror_methods_t methods = {.echo = serve_echo};
    const troupe_servant_t servant = load_mirror_servant(&methods, NULL);
    const troupe_kind_options_t kind = {.size = sizeof(kind), .is_durable = scene.kind.is_durable};
    const troupe_serve_options_t serve = {.size = sizeof(serve), .instances = TROUPE_INSTANCE_KEY, .kind = &kind};
    troupe_ref_t ref;
    TROUPE_TRY(troupe_serve(node, &servant, &serve, &ref));
    return scene_on_start(index, node, user);
}

static troupe_err_t note_answer(troupe_err_t err)
{
    traffic.open--;
    traffic.failed += err != TROUPE_OK;
    traffic.answered_ms = troupe_sim_now_ms(scene.sim);
    return TROUPE_OK;
}

static troupe_err_t on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    return note_answer(reply->error);
}

static troupe_err_t on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    return note_answer(result->error);
}

/* Sends a tell, an ask and a call to each key. */
static troupe_err_t client_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    for (uint32_t i = 0; i < KEYS; i++) {
        const char key[] = {(char)('A' + i), '\0'};
        const troupe_call_options_t options = {sizeof(options), PATIENCE_MS, .key = {key, 1}};
        CHECK_OK(troupe_entity_tell(self, troupe_entity(scene.kinds[0], key), TROUPE_TYPE_TEXT, "tick0", 5));
        CHECK_OK(troupe_entity_ask(self, troupe_entity(scene.kinds[0], key), TROUPE_TYPE_TEXT, "add?", 4, PATIENCE_MS,
                                   on_reply, NULL));
        CHECK_OK(load_mirror_echo_ask(self, traffic.proxy, &(load_number_t){0}, &options, on_result, NULL));
    }
    return TROUPE_OK;
}

static void send_all(troupe_ref_t client)
{
    traffic.open = 2 * KEYS;
    traffic.failed = 0;
    scene.ticks[0] = 0;
    REQUIRE_OK(troupe_inbox_tell(scene.inboxes[0], client, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS));
}

/* Returns the time of the last answer. */
static uint64_t await_all(void)
{
    while (traffic.open > 0) {
        troupe_sim_sleep(scene.sim, 10);
    }
    CHECK_EQ_U64(traffic.failed, 0);
    CHECK_EQ_U64(scene.ticks[0], KEYS);
    return traffic.answered_ms;
}

/* Returns a client on node 0, which has a ticket for each key. */
static troupe_ref_t begin(uint32_t nodes, bool is_durable)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "client", .receive = client_receive};
    const troupe_proxy_options_t proxy = {.size = sizeof(proxy), .service = &load_mirror_service};
    troupe_ref_t client;
    scene_prepare(nodes, is_durable);
    scene.options.on_start = on_start;
    scene_begin();
    REQUIRE_OK(troupe_proxy_open(troupe_sim_node(scene.sim, 0), &proxy, &traffic.proxy));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, 0), &behavior, NULL, &client));
    send_all(client);
    (void)await_all();
    return client;
}

static void end(void)
{
    troupe_proxy_close(&traffic.proxy);
    scene_end();
}

/* Returns the time of the crash, which is 100 ms ago. */
static uint64_t crash(uint32_t node, troupe_ref_t client)
{
    const uint64_t crashed_ms = troupe_sim_now_ms(scene.sim);
    REQUIRE_OK(troupe_sim_crash(scene.sim, node));
    troupe_sim_sleep(scene.sim, 50);
    send_all(client);
    troupe_sim_sleep(scene.sim, 50);
    return crashed_ms;
}

/* The node runs on, and reaches nothing. Returns the time. */
static uint64_t isolate(uint32_t node)
{
    REQUIRE_OK(troupe_sim_partition(scene.sim, &node, 1));
    (void)!troupe_sim_store_outage(scene.sim, node, true);
    return troupe_sim_now_ms(scene.sim);
}

/* Returns when the key answers on another node. */
static uint64_t await_key(const char *key)
{
    for (uint32_t tries = 0; scene_ask(0, key, "get?", 100, NULL) != TROUPE_OK; tries++) {
        REQUIRE(tries < 300);
    }
    return troupe_sim_now_ms(scene.sim);
}

/* The crashed server's port refuses connections all the time. */
static void mail_and_calls_wait_one_lease_for_a_successor(void)
{
    for (uint64_t variant = 0; variant < 4; variant++) {
        const troupe_ref_t client = begin(3, variant > 0);
        troupe_sim_sleep(scene.sim, 333 * variant);
        const uint64_t crashed_ms = crash(2, client);
        const uint64_t took_ms = await_all() - crashed_ms;
        CHECK_GT_U64(took_ms, LEASE_MIN_MS);
        CHECK_LT_U64(took_ms, 5750);
        end();
    }
}

/* A third of the feed's 30 MB waits for the successor. */
static void a_feed_to_all_keys_goes_on_while_some_await_a_successor(void)
{
    static const uint8_t body[30000];
    const troupe_ref_t client = begin(3, false);
    const uint64_t crashed_ms = crash(2, client);
    for (uint32_t i = 0; i < 1000; i++, troupe_sim_sleep(scene.sim, 1)) {
        const char key[] = {(char)('A' + i % KEYS), '\0'};
        CHECK_OK(troupe_inbox_entity_tell(scene.inboxes[0], troupe_entity(scene.kinds[0], key), TROUPE_TYPE_BLOB, body,
                                          sizeof(body), PATIENCE_MS));
    }
    uint32_t answered = 0;
    for (uint32_t i = 0; i < KEYS; i++) {
        answered += scene_ask(0, (const char[]){(char)('A' + i), '\0'}, "get?", 20, NULL) == TROUPE_OK;
    }
    CHECK_GT_U64(answered, KEYS / 3);
    CHECK_LT_U64(troupe_sim_now_ms(scene.sim) - crashed_ms, LEASE_MIN_MS);
    (void)await_all();
    end();
}

static void a_restart_ends_the_wait(void)
{
    for (uint32_t is_durable = 0; is_durable < 2; is_durable++) {
        const troupe_ref_t client = begin(3, is_durable);
        for (uint32_t round = 0; round < 4; round++) {
            const uint64_t crashed_ms = crash(1 + round % 2, client);
            REQUIRE_OK(troupe_sim_start(scene.sim, 1 + round % 2));
            CHECK_LT_U64(await_all() - crashed_ms, QUICK_MS);
            troupe_sim_sleep(scene.sim, 1300);
        }
        end();
    }
}

static void a_lone_server_ends_the_writer_of_its_predecessor(void)
{
    scene_prepare(1, true);
    scene_begin();
    (void)scene_do(0, "ann", "add?");
    REQUIRE_OK(troupe_sim_crash(scene.sim, 0));
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    CHECK_OK(scene_ask(0, "ann", "add?", QUICK_MS, NULL));
    scene_end();
}

/* Host 2 has the kernel of host 3, and host 1 has the number of its namespace. */
static void an_address_that_moves_ends_no_wait(void)
{
    for (uint32_t variant = 0; variant < 4; variant++) {
        const uint32_t next = 1 + variant / 2;
        (void)begin(4, variant % 2);
        scene_stop(next);
        const char *key = scene_key_on(3);
        const uint64_t cut_ms = isolate(3);
        trp_world.hosts[next].ip = trp_world.hosts[3].ip;
        trp_world.hosts[3].ip = trp_world_free_ip();
        REQUIRE_OK(troupe_sim_start(scene.sim, next));
        CHECK_GT_U64(await_key(key) - cut_ms, LEASE_MIN_MS);
        end();
    }
}

/* Node 2 has its lease only from node 1, which forgets that promise in its restart. */
static void a_restart_ends_no_wait_for_another_server(void)
{
    (void)begin(3, false);
    const char *key = scene_key_on(2);
    REQUIRE_OK(troupe_sim_cut(scene.sim, 0, 2, true));
    REQUIRE_OK(troupe_sim_cut(scene.sim, 2, 0, true));
    troupe_sim_sleep(scene.sim, 6000);
    const uint64_t cut_ms = isolate(2);
    REQUIRE_OK(troupe_cluster_down(troupe_sim_node(scene.sim, 0), uid_of(2)));
    troupe_sim_sleep(scene.sim, 100);
    REQUIRE_OK(troupe_sim_crash(scene.sim, 1));
    REQUIRE_OK(troupe_sim_start(scene.sim, 1));
    CHECK_GT_U64(await_key(key) - cut_ms, LEASE_MIN_MS);
    end();
}

static void a_late_pong_of_an_earlier_node_ends_no_wait(void)
{
    static trp_entities_t entities = {.is_poked = true};
    const trp_entity_peer_t downed = {
        .uid = TRP_PLACE_MASK + 1, .state = TROUPE_MEMBER_UP, .promised_until = TRP_CLOCK_NEVER};
    trp_entity_peer_t other = {.uid = TRP_PLACE_MASK + 2};
    const uint64_t before = trp_clock_boot() - 1;
    trp_table_init(&entities.peers, 0, 1);
    trp_peer_lease_on_down(&entities, &downed, trp_clock_now());
    trp_peer_lease_on_pong(&entities, &other, before);
    CHECK_EQ_U64(trp_peer_lease_vacant_until(&entities), TRP_CLOCK_NEVER);
    trp_peer_lease_on_pong(&entities, &other, trp_clock_boot());
    CHECK_EQ_U64(trp_peer_lease_vacant_until(&entities), 0);
    trp_table_fini(&entities.peers);
}

static void note_writer(void *context, uint64_t id, uint64_t node, uint64_t turn)
{
    (void)id;
    (void)turn;
    *(bool *)context |= node != uid_of(0);
}

static bool has_other_writer(troupe_store_t *store)
{
    bool is_found = false;
    REQUIRE_OK(store->look(store, 0, 0, &(troupe_store_visitor_t){note_writer, NULL, &is_found}));
    return is_found;
}

/* A random uid can match by chance. */
static void a_later_writer_is_no_predecessor(void)
{
    scene_prepare(1, true);
    scene_begin();
    troupe_store_t *store = troupe_sim_store(scene.sim);
    REQUIRE_OK(store->open(store, 1, uid_of(0) ^ 1, &(uint64_t){0}));
    troupe_sim_sleep(scene.sim, LEASE_MIN_MS);
    CHECK(has_other_writer(store));
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(mail_and_calls_wait_one_lease_for_a_successor),
    CHECK_CASE(a_feed_to_all_keys_goes_on_while_some_await_a_successor),
    CHECK_CASE(a_restart_ends_the_wait),
    CHECK_CASE(a_lone_server_ends_the_writer_of_its_predecessor),
    CHECK_CASE(an_address_that_moves_ends_no_wait),
    CHECK_CASE(a_restart_ends_no_wait_for_another_server),
    CHECK_CASE(a_late_pong_of_an_earlier_node_ends_no_wait),
    CHECK_CASE(a_later_writer_is_no_predecessor),
};

CHECK_MAIN("simulator.failover", cases)
