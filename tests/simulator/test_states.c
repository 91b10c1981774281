/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A kind's entities with their states, page by page (<troupe/entity.h>). */

#include <troupe/entity.h>

#include "simulator/counter.h"

#define KEYS 700u
#define GUEST 2u

/* The counts of the keys "0" to "699", as the rows give them. */
typedef struct listing {
    uint64_t counts[KEYS];
    uint32_t states[KEYS];
    uint32_t rows;
    uint32_t pages;
    char cursor[TROUPE_STATES_CURSOR_SIZE];
    bool is_done;
} listing_t;

static listing_t listing;

static troupe_err_t on_start(uint32_t index, troupe_node_t *node, void *user)
{
    if (index != GUEST) {
        return scene_on_start(index, node, user);
    }
    TROUPE_TRY(scene_open_inbox(index, node));
    return troupe_kind_open(node, KIND, &scene.kinds[index]);
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    scene_configure(index, options, user);
    options->guest = index == GUEST;
    options->seeds.len = GUEST;
}

static void begin(bool has_store, bool is_durable)
{
    scene_prepare(GUEST + 1, is_durable);
    scene.options.has_store = has_store;
    scene.options.on_start = on_start;
    scene.options.configure = configure;
    scene_begin();
    listing = (listing_t){0};
}

static void command(uint32_t number, const char *text)
{
    char key[16];
    (void)snprintf(key, sizeof(key), "%u", number);
    (void)scene_do(GUEST, key, text);
}

static troupe_err_t take_row(const troupe_state_row_t *row, void *context TRP_UNUSED)
{
    char key[16];
    (void)snprintf(key, sizeof(key), "%.*s", (int)row->key.size, row->key.data);
    const unsigned long number = strtoul(key, NULL, 10);
    REQUIRE(number < KEYS);
    listing.rows++;
    if (row->is_event) {
        CHECK_EQ_U64(row->message.type.id, TROUPE_TYPE_TEXT.id);
        CHECK_EQ_U64(row->seq, ++listing.counts[number]);
    } else if (row->message.size == sizeof(uint64_t)) {
        memcpy(&listing.counts[number], row->message.body, sizeof(uint64_t));
        listing.states[number]++;
    }
    return TROUPE_OK;
}

static troupe_err_t take_page(troupe_node_t *node, const troupe_message_t *page)
{
    listing.pages++;
    TROUPE_TRY(troupe_states_read(node, page, take_row, NULL, listing.cursor));
    listing.is_done = listing.cursor[0] == '\0';
    return TROUPE_OK;
}

static troupe_err_t list_page(uint32_t node, const char *kind, const char *prefix, uint32_t len)
{
    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *page = NULL;
    const uint32_t before = listing.rows;
    TROUPE_TRY(troupe_inbox_states_ask(
        scene.inboxes[node], kind,
        TROUPE_WITH(states, .prefix = prefix, .after = listing.cursor, .len = len, .timeout_ms = PATIENCE_MS), &page));
    TROUPE_TRY(take_page(troupe_sim_node(scene.sim, node), troupe_letter_message(page)));
    CHECK(listing.rows - before <= (len != 0 ? len : 256));
    return TROUPE_OK;
}

static void list_all(uint32_t node, const char *prefix, uint32_t len)
{
    for (listing = (listing_t){0}; !listing.is_done;) {
        REQUIRE_OK(list_page(node, KIND, prefix, len));
    }
}

/* Key N counts to N % 4 + 1. An odd key has a state for all but its last event. */
static void fill(void)
{
    for (uint32_t number = 0; number < KEYS; number++) {
        for (uint32_t i = 0; i < number % 4; i++) {
            command(number, "add?");
        }
        if (number % 2 == 1) {
            command(number, "compact?");
        }
        command(number, "add?");
        command(number, "stop?");
    }
}

static void check_filled(void)
{
    for (uint32_t number = 0; number < KEYS; number++) {
        CHECK_EQ_U64(listing.counts[number], number % 4 + 1);
        CHECK_EQ_U64(listing.states[number], number % 2);
    }
}

static void every_node_gets_each_row_once_and_starts_no_entity(void)
{
    static const uint32_t lens[] = {0, 1, 7};
    begin(true, true);
    list_all(GUEST, NULL, 0);
    CHECK(listing.rows == 0 && listing.pages == 1);
    fill();
    const uint64_t starts = scene.starts;
    for (uint32_t node = 0; node <= GUEST; node++) {
        list_all(node, NULL, lens[node]);
        check_filled();
    }
    list_all(GUEST, "69", 3);
    CHECK(listing.counts[69] == 2 && listing.counts[699] == 4 && listing.counts[169] == 0);
    CHECK_EQ_U64(scene.starts, starts);
    scene_check_balance(0);
    scene_end();
}

static troupe_err_t ask_next(troupe_actor_t *self);

static troupe_err_t on_page(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                            void *context TRP_UNUSED)
{
    REQUIRE_OK(reply->error);
    CHECK_OK(take_page(troupe_actor_node(self), &reply->message));
    return listing.is_done ? TROUPE_OK : ask_next(self);
}

static troupe_err_t ask_next(troupe_actor_t *self)
{
    return troupe_states_ask(self, KIND, TROUPE_WITH(states, .after = listing.cursor), on_page, NULL);
}

static troupe_err_t lister_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return ask_next(self);
}

static troupe_err_t lister_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_ETYPE;
}

static void an_actor_of_a_guest_lists_without_blocking(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = lister_init, .receive = lister_receive};
    troupe_ref_t actor;
    begin(true, true);
    fill();
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(scene.sim, GUEST), &behavior, NULL, &actor));
    troupe_sim_sleep(scene.sim, 5000);
    CHECK(listing.is_done && listing.pages > 1);
    check_filled();
    scene_end();
}

static void a_cursor_outlives_its_server(void)
{
    for (uint32_t stopped = 0; stopped < GUEST; stopped++) {
        begin(true, true);
        fill();
        REQUIRE_OK(list_page(GUEST, KIND, NULL, 500));
        scene_stop(stopped);
        while (!listing.is_done) {
            REQUIRE_OK(list_page(GUEST, KIND, NULL, 500));
        }
        check_filled();
        scene_end();
    }
}

static void a_state_follows_events_that_were_compacted_between_two_pages(void)
{
    begin(true, true);
    for (uint32_t i = 0; i < 10; i++) {
        command(5, "add?");
    }
    REQUIRE_OK(list_page(GUEST, KIND, NULL, 4));
    CHECK(listing.counts[5] == 4 && !listing.is_done);
    command(5, "compact?");
    command(5, "add?");
    REQUIRE_OK(list_page(GUEST, KIND, NULL, 4));
    CHECK(listing.counts[5] == 11 && listing.states[5] == 1 && listing.is_done);
    command(5, "delete?");
    list_all(GUEST, NULL, 0);
    CHECK_EQ_U64(listing.rows, 0);
    scene_end();
}

static void large_states_make_short_pages(void)
{
    begin(true, true);
    for (uint32_t number = 0; number < 8; number++) {
        command(number, "bloat?");
    }
    list_all(GUEST, NULL, 0);
    CHECK(listing.rows == 8 && listing.pages == 8);
    scene_end();
}

/* If all listings were read at once, the write would wait behind them in the writer's queue. */
static void many_listings_hold_up_no_write(void)
{
    enum { LISTINGS = 50, DELAY_MS = 10 };
    troupe_inbox_t *answers = NULL;
    begin(true, true);
    fill();
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(scene.sim, GUEST), NULL, &answers));
    for (uint32_t node = 0; node < GUEST; node++) {
        REQUIRE_OK(troupe_sim_store_delay(scene.sim, node, DELAY_MS));
    }
    for (uint32_t i = 0; i < LISTINGS; i++) {
        CHECK_OK(troupe_inbox_states_ask_begin(
            scene.inboxes[GUEST], KIND, NULL,
            TROUPE_WITH(ask, .answer_to = troupe_inbox_ref(answers), .timeout_ms = 60000)));
    }
    for (uint32_t number = 0; number < 20; number++) {
        const uint64_t began_ms = troupe_sim_now_ms(scene.sim);
        command(number, "add?");
        CHECK_LT_U64(troupe_sim_now_ms(scene.sim) - began_ms, 15 * DELAY_MS);
    }
    for (uint32_t i = 0; i < LISTINGS; i++) {
        TRP_CLEANUP(troupe_letter_free) troupe_letter_t *page = NULL;
        REQUIRE_OK(troupe_inbox_receive(answers, PATIENCE_MS, &page));
        listing = (listing_t){0};
        CHECK_OK(take_page(troupe_sim_node(scene.sim, GUEST), troupe_letter_message(page)));
        CHECK_EQ_U64(listing.rows, 256);
    }
    troupe_inbox_close(&answers);
    scene_end();
}

static void mistakes_are_errors_and_no_empty_pages(void)
{
    static const char *const cursors[] = {"ann", "000000000000000", "0000000000000000z1", "ffffffffffffffff"};
    char long_prefix[TROUPE_ENTITY_KEY_SIZE_MAX + 2] = "";
    memset(long_prefix, 'x', sizeof(long_prefix) - 1);
    begin(true, false);
    CHECK_ERR(list_page(GUEST, KIND, NULL, 0), TROUPE_EPERM);
    CHECK_ERR(list_page(GUEST, "countr", NULL, 0), TROUPE_ENOENT);
    CHECK_ERR(list_page(GUEST, "", NULL, 0), TROUPE_EINVAL);
    CHECK_ERR(list_page(GUEST, KIND, NULL, TROUPE_STATES_LEN_MAX + 1), TROUPE_EINVAL);
    CHECK_ERR(list_page(GUEST, KIND, long_prefix, 0), TROUPE_ETOOBIG);
    for (size_t i = 0; i < TRP_ARRAY_LEN(cursors); i++) {
        (void)snprintf(listing.cursor, sizeof(listing.cursor), "%s", cursors[i]);
        CHECK_ERR(list_page(GUEST, KIND, NULL, 0), TROUPE_EINVAL);
    }
    const troupe_message_t text = {.type = TROUPE_TYPE_TEXT, .body = "tea", .size = 3};
    CHECK_ERR(take_page(troupe_sim_node(scene.sim, GUEST), &text), TROUPE_ETYPE);
    scene_end();
    begin(false, false);
    CHECK_ERR(list_page(GUEST, KIND, NULL, 0), TROUPE_ETIMEOUT);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(every_node_gets_each_row_once_and_starts_no_entity),
    CHECK_CASE(an_actor_of_a_guest_lists_without_blocking),
    CHECK_CASE(a_cursor_outlives_its_server),
    CHECK_CASE(a_state_follows_events_that_were_compacted_between_two_pages),
    CHECK_CASE(large_states_make_short_pages),
    CHECK_CASE(many_listings_hold_up_no_write),
    CHECK_CASE(mistakes_are_errors_and_no_empty_pages),
};

CHECK_MAIN("simulator.states", cases)
