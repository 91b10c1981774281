/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Receivers read large bodies in the frame that has brought them. */

#include "stage.h"

#define TOPIC "frames"
#define BURST_LEN 64u
#define BODY_SIZE_MAX 60000u
#define PATIENCE_MS 3000u
#define MEMORY_SIZE (256 * MIB)

typedef struct burst {
    size_t size;
    bool has_header;
    troupe_ref_t to; /* None: it is published. */
    uint32_t first;  /* The number of its first message. */
} burst_t;

static void fill(uint8_t *body, size_t size, uint32_t number)
{
    for (size_t i = 0; i < size; i++) {
        body[i] = (uint8_t)((number + i) % 251);
    }
}

static troupe_err_t sender_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args)
{
    static const troupe_header_t header = {{"tenant", 6}, {"blue", 4}};
    static uint8_t body[BODY_SIZE_MAX];
    const burst_t *burst = args;
    troupe_publish_options_t options = TROUPE_PUBLISH_OPTIONS_INIT;
    troupe_topic_t topic;
    options.headers = &header;
    options.headers_len = burst->has_header;
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), TOPIC, strlen(TOPIC), NULL, &topic));

    for (uint32_t i = 0; i < BURST_LEN; i++) {
        fill(body, burst->size, burst->first + i);
        if (troupe_ref_is_none(burst->to)) {
            CHECK_OK(troupe_publish_with(self, topic, &options, TROUPE_TYPE_BLOB, body, burst->size));
        } else {
            CHECK_OK(troupe_tell(self, burst->to, TROUPE_TYPE_BLOB, body, burst->size));
        }
    }
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t forwarder_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                      const troupe_message_t *message TRP_UNUSED)
{
    return troupe_forward(self, troupe_inbox_ref(stage.inboxes[0]));
}

static void send_burst(const burst_t *burst)
{
    static const troupe_behavior_t sender = {.size = sizeof(sender), .init = sender_init, .receive = forwarder_receive};
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = burst, .args_size = sizeof(*burst)};
    REQUIRE_OK(troupe_node_spawn(stage_node(0), &sender, &options, NULL));
}

static void check_letter(const troupe_letter_t *letter, const burst_t *burst, uint32_t number)
{
    static uint8_t body[BODY_SIZE_MAX];
    const troupe_message_t *message = troupe_letter_message(letter);
    troupe_text_t value;
    fill(body, burst->size, number);

    REQUIRE(message->size == burst->size && memcmp(message->body, body, burst->size) == 0);
    REQUIRE(message->type.id == TROUPE_TYPE_BLOB.id && (uintptr_t)message->body % 8 == 0);
    REQUIRE(troupe_letter_header(letter, "tenant", &value) == burst->has_header);
    REQUIRE(!burst->has_header || troupe_text_equal(value, troupe_text_from("blue")));
}

static void receive_burst(const burst_t *burst, troupe_letter_t *ret_letters[BURST_LEN])
{
    for (uint32_t i = 0; i < BURST_LEN; i++) {
        REQUIRE_OK(troupe_inbox_receive(stage.inboxes[0], PATIENCE_MS, &ret_letters[i]));
        check_letter(ret_letters[i], burst, burst->first + i);
    }
}

/* In a frame, only an envelope and the headers lie between two bodies. The sizes of blocks are powers of two. */
static uint32_t count_neighbours(troupe_letter_t *const letters[BURST_LEN], size_t size)
{
    uint32_t len = 0;
    for (uint32_t i = 1; i < BURST_LEN; i++) {
        const uintptr_t before = (uintptr_t)troupe_letter_message(letters[i - 1])->body;
        len += (uintptr_t)troupe_letter_message(letters[i])->body - before - size < 64;
    }
    return len;
}

static size_t used_size(void)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(stage_node(1), PATIENCE_MS, &stats));
    return stats.pool_bytes;
}

static void only_large_bodies_stay_in_their_frame(void)
{
    static const size_t sizes[] = {7000, 8200, 20001, BODY_SIZE_MAX};
    stage_begin(2, MEMORY_SIZE);
    const troupe_ref_t inbox = troupe_inbox_ref(stage_inbox(1, TOPIC));
    stage_sleep(1000);

    for (size_t i = 0; i < 3 * TRP_ARRAY_LEN(sizes); i++) {
        const burst_t burst = {
            .size = sizes[i / 3], .has_header = i % 3 == 1, .to = i % 3 == 2 ? inbox : troupe_ref_none()};
        troupe_letter_t *letters[BURST_LEN];
        send_burst(&burst);
        receive_burst(&burst, letters);

        const uint32_t neighbours = count_neighbours(letters, burst.size);
        CHECK(i < 3 ? neighbours == 0 : neighbours > BURST_LEN / 2);
        troupe_letters_free(letters, BURST_LEN);
    }
    stage_end();
}

static void such_a_body_can_be_forwarded_to_any_node(void)
{
    static const troupe_behavior_t forwarder = {.size = sizeof(forwarder), .receive = forwarder_receive};
    for (uint32_t node = 0; node < 2; node++) {
        troupe_letter_t *letters[BURST_LEN];
        stage_begin(2, MEMORY_SIZE);
        (void)stage_inbox(node, NULL);
        const burst_t burst = {.size = 20001, .to = stage_spawn(1, &forwarder, NULL)};

        send_burst(&burst);
        receive_burst(&burst, letters);
        troupe_letters_free(letters, BURST_LEN);
        stage_end();
    }
}

/* Each kept letter holds a frame. Together, these frames would take a quarter of the memory. */
static void kept_letters_hold_only_a_small_part_of_the_memory_in_frames(void)
{
    static troupe_letter_t *kept[320];
    stage_begin(2, MEMORY_SIZE);
    (void)stage_inbox(1, TOPIC);
    stage_sleep(1000);

    burst_t burst = {.size = 9000};
    for (size_t i = 0; i < TRP_ARRAY_LEN(kept); i++, burst.first += BURST_LEN) {
        troupe_letter_t *letters[BURST_LEN];
        send_burst(&burst);
        receive_burst(&burst, letters);
        kept[i] = letters[BURST_LEN / 2];
        letters[BURST_LEN / 2] = NULL;
        troupe_letter_keep(kept[i]);
        troupe_letters_free(letters, BURST_LEN);
    }
    CHECK_GT_U64(used_size(), MEMORY_SIZE / 16);
    CHECK_LT_U64(used_size(), MEMORY_SIZE / 8);

    for (uint32_t i = 0; i < TRP_ARRAY_LEN(kept); i++) {
        check_letter(kept[i], &burst, i * BURST_LEN + BURST_LEN / 2);
    }
    troupe_letters_free(kept, TRP_ARRAY_LEN(kept));
    CHECK_LT_U64(used_size(), MEMORY_SIZE / 64);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(only_large_bodies_stay_in_their_frame),
    CHECK_CASE(such_a_body_can_be_forwarded_to_any_node),
    CHECK_CASE(kept_letters_hold_only_a_small_part_of_the_memory_in_frames),
};

CHECK_MAIN("simulator.in_place", cases)
