/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames of durable topics, and the stored forms among them. */

#include "durable/wire.h"

#include "support/check.h"

#define VIEW(text) {(const uint8_t *)(text), sizeof(text) - 1}

/* One item of each kind. */
#define ENTRY "\x01\x02\x03\x04\x05\x06\x01w\x01t\x01x"
#define LEASE "\x09\0\0\0\0\0\0\0\x08\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0"
#define SETTLEMENT LEASE "\x05\0\0\0\x02\x01x"
#define WITH_RESULT                                                                                                    \
    LEASE "\0\0\0\0\x07\0"                                                                                             \
          "\0\0\0\0\0\x01\0\x01t\x01x"
#define SCHEDULE "\x01n\x01\0\0\0\x02\x03\x01*\x01z\x01r" ENTRY
#define RECEIPT "\x09\x01"
#define CONSUMER "\x01w\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x0e\x0f\x10\0"
#define STATUS "\x01\0\x02\x03\x01n\x04\x05\x01x"

typedef struct example {
    trp_durable_frame_t frame;
    trp_view_t bytes;
} example_t;

/* The fields of a frame differ, so its bytes show their order. */
/* clang-format off */
static const example_t examples[] = {
    {{TRP_DURABLE_PUBLISH, .publish = {1, 2, VIEW("\0\x05\0\0\0\x01\0\x01t\0")}},
     VIEW("\x01\x01\x02\0\x05\0\0\0\x01\0\x01t\0")},
    {{TRP_DURABLE_FORGET, .forget = {300}}, VIEW("\x02\xac\x02")},
    {{TRP_DURABLE_OUTBOX, .outbox = {UINT64_MAX}}, VIEW("\x03\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01")},
    {{TRP_DURABLE_READ, .read = {1, 2}}, VIEW("\x04\x01\x02")},
    {{TRP_DURABLE_READ_DEAD, .read = {1, 2}}, VIEW("\x05\x01\x02")},
    {{.op = TRP_DURABLE_INFO}, VIEW("\x06")},
    {{TRP_DURABLE_RETAIN, .retain = {1, 2}}, VIEW("\x07\x01\x02")},
    {{TRP_DURABLE_REMOVE_FINISHED, .remove_finished = {true}}, VIEW("\x08\x01")},
    {{TRP_DURABLE_PURGE, .purge = {2, true}}, VIEW("\x09\x02\x01")},
    {{TRP_DURABLE_RESEND, VIEW(""), .resend = {2}}, VIEW("\x0c\0\x02")},
    {{TRP_DURABLE_REMOVE, .remove = {2}}, VIEW("\x0d\x02")},
    {{TRP_DURABLE_FETCH, VIEW("w"), .fetch = {1, 2, 3, 4, 5, {6, 7, 8, 9}, true, false, true, false, true, 10, VIEW(SETTLEMENT)}},
     VIEW("\x20\x01w\x01\x02\x03\x04\x05\x06\x07\x08\x09\x01\0\x01\0\x01\x0a" SETTLEMENT)},
    {{TRP_DURABLE_FETCH, VIEW("w"), .fetch = {.worker = 1, .is_by_speed = true, .is_watched = true}},
     VIEW("\x20\x01w\x01\0\0\0\0\0\0\0\0\x01\x01\0\0\0\0")},
    {{TRP_DURABLE_PULL, VIEW("w"), .pull = {1, 2, 3, 5, 4}}, VIEW("\x21\x01w\x01\x02\x03\x05\x04")},
    {{TRP_DURABLE_PROGRESS, VIEW("w"), .progress = {1, 2}}, VIEW("\x22\x01w\x01\x02")},
    {{TRP_DURABLE_SETTLE, VIEW("w"), .settle = {VIEW(SETTLEMENT)}}, VIEW("\x23\x01w" SETTLEMENT)},
    {{TRP_DURABLE_SETTLE_MANY, VIEW("w"), .settle = {VIEW(SETTLEMENT)}}, VIEW("\x24\x01w" SETTLEMENT)},
    {{TRP_DURABLE_SEEK, VIEW("w"), .seek = {2}}, VIEW("\x25\x01w\x02")},
    {{TRP_DURABLE_DELETE, .consumer = VIEW("w")}, VIEW("\x26\x01w")},
    {{TRP_DURABLE_DESCRIBE, .consumer = VIEW("w")}, VIEW("\x27\x01w")},
    {{TRP_DURABLE_CONFIGURE, VIEW("w"), .configure = {1, {2, 3, 4, 5}, {6, 7, 8, VIEW("text")}}},
     VIEW("\x28\x01w\x01\x02\x03\x04\x05\x06\x07\x08\x04text")},
    {{TRP_DURABLE_RENEW, VIEW("w"), .renew = {1, 2, 3}}, VIEW("\x29\x01w\x01\x02\x03")},
    {{TRP_DURABLE_SETTLE, VIEW("w"), .settle = {VIEW(WITH_RESULT)}}, VIEW("\x23\x01w" WITH_RESULT)},
    {{TRP_DURABLE_RESULT, VIEW("w"), .result = {1, 2}}, VIEW("\x2a\x01w\x01\x02")},
    {{TRP_DURABLE_SCHEDULE, .schedule = {VIEW("n"), 1, 0, 0, 0, 2, 3, VIEW("*"), VIEW("z"), VIEW("r"), {1, 2, 3, 4, 5, 6, VIEW("w"), VIEW("t"), VIEW("x")}}},
     VIEW("\x0f" SCHEDULE)},
    {{TRP_DURABLE_CANCEL, .named = {VIEW("n")}}, VIEW("\x10\x01n")},
    {{TRP_DURABLE_SCHEDULES, .named = {VIEW("n")}}, VIEW("\x11\x01n")},
    {{TRP_DURABLE_OUTCOME, .outcome = {2, {1, 2, 3, 4, 5, 6, VIEW("w"), VIEW("t"), VIEW("x")}, VIEW("y")}}, VIEW("\x4b\x02" ENTRY "\x01y")},
    {{TRP_DURABLE_SCHEDULED, .scheduled = {2}}, VIEW("\x4c\x02")},
    {{TRP_DURABLE_SCHEDULE_PAGE, .schedules = VIEW(SCHEDULE)}, VIEW("\x4d" SCHEDULE)},
    {{.op = TRP_DURABLE_DONE}, VIEW("\x40")},
    {{TRP_DURABLE_PUBLISHED, .published = {2, VIEW(RECEIPT)}}, VIEW("\x41\x02" RECEIPT)},
    {{TRP_DURABLE_PAGE, .page = {2, VIEW(ENTRY)}}, VIEW("\x42\x02" ENTRY)},
    {{TRP_DURABLE_DEAD_PAGE, .page = {2, VIEW(ENTRY "\x01x")}}, VIEW("\x43\x02" ENTRY "\x01x")},
    {{TRP_DURABLE_TOPIC_INFO, .topic_info = {2, 3, 4, 5, 6, 7, 8, {9, 10}, 11, 12, 13, true, 14, VIEW(CONSUMER)}},
     VIEW("\x44\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x01\x0e" CONSUMER)},
    {{TRP_DURABLE_RESENT, .resent = {2}}, VIEW("\x45\x02")},
    {{TRP_DURABLE_BATCH, .batch = {1, 2, 3, VIEW(ENTRY)}}, VIEW("\x46\x01\x02\x03" ENTRY)},
    {{TRP_DURABLE_PULLED, .pulled = {1, 2, 3, 4, 5, VIEW(ENTRY)}}, VIEW("\x47\x01\x02\x03\x04\x05" ENTRY)},
    {{TRP_DURABLE_DELETED, .deleted = {true}}, VIEW("\x48\x01")},
    {{TRP_DURABLE_DESCRIBED, .described = {2, {VIEW("w"), 1, 2, 3, 4, 5, 6, 7, 8, 9, {10, 11, 12, 13}, {14, 15, 16, VIEW("")}}}},
     VIEW("\x49\x02" CONSUMER)},
    {{.op = TRP_DURABLE_INSPECT}, VIEW("\x12")},
    {{TRP_DURABLE_INSPECTED, .topic_info = {2, 3, 4, 5, 6, 7, 8, {9, 10}, 11, 12, 13, true, 14, VIEW(CONSUMER STATUS)}},
     VIEW("\x4e\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x01\x0e" CONSUMER STATUS)},
};

/* The stored timers of topics hold these bytes. */
static const example_t timers[] = {
    {{TRP_DURABLE_TRIM, .trim = {false}}, VIEW("\x0a\0\0\0\0\0\0\0\0\0\0\0\0\0")},
    {{TRP_DURABLE_TRIM, .trim = {true}}, VIEW("\x0a\0\0\0\0\0\0\0\0\0\0\x80\x01\0\0")},
    {{.op = TRP_DURABLE_WAKE}, VIEW("\x0b\0\0\0\0\0\0\0\0\0\0\0\0\0")},
    {{.op = TRP_DURABLE_RELEASE}, VIEW("\x1a\0\0\0\0\0\0\0\0\0\0\0\0\0")},
    {{.op = TRP_DURABLE_EXPIRE}, VIEW("\x1b")},
    {{.op = TRP_DURABLE_TICK}, VIEW("\x1c")},
};
/* clang-format on */

static bool is_read(trp_view_t bytes)
{
    trp_durable_frame_t frame;
    return trp_durable_read_frame(bytes, &frame) == TROUPE_OK;
}

static void check_written(const trp_durable_frame_t *frame, trp_view_t bytes)
{
    trp_buf_t out;
    trp_buf_init(&out, bytes.size);
    CHECK_OK(trp_durable_put_frame(&out, frame));
    CHECK(trp_view_equal(trp_buf_view(&out), bytes));
    trp_buf_fini(&out);
}

static void check_round_trip(const example_t *example)
{
    trp_durable_frame_t frame;
    check_written(&example->frame, example->bytes);
    REQUIRE_OK(trp_durable_read_frame(example->bytes, &frame));
    check_written(&frame, example->bytes);
}

static void every_op_is_written_as_specified_and_read_back(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        check_round_trip(&examples[i]);
    }
}

static void the_frames_of_stored_timers_keep_their_bytes(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(timers); i++) {
        uint8_t bytes[TRP_DURABLE_SIGNAL_SIZE_MAX];
        check_round_trip(&timers[i]);
        CHECK(trp_view_equal(trp_durable_signal(&timers[i].frame, bytes), timers[i].bytes));
    }
}

static void the_outbox_keeps_an_entrys_delay_in_the_place_of_its_time(void)
{
    const trp_view_t stored = VIEW("\0\x05\0\0\0\x07\0\x01t\x01x");
    uint8_t bytes[32];
    trp_buf_t out = trp_buf_fixed(bytes, sizeof(bytes));
    trp_view_t in = stored;
    trp_durable_new_entry_t entry;
    REQUIRE(trp_durable_take_new_entry(&in, &entry));
    CHECK_EQ_U64(entry.delay_ms, 5);
    CHECK_EQ_U64(entry.version, 7);
    CHECK_OK(trp_durable_put_new_entry(&out, &entry));
    CHECK(trp_view_equal(trp_buf_view(&out), stored));
}

static void a_settlement_is_written_as_specified_and_read_back(void)
{
    const trp_durable_settlement_t settlement = {{9, 8, 7}, TROUPE_LEASE_RETRY, 5, .text = VIEW("x")};
    const trp_view_t specified = VIEW(SETTLEMENT);
    uint8_t bytes[2 * TRP_DURABLE_SETTLEMENT_SIZE_MAX];
    trp_buf_t out = trp_buf_fixed(bytes, sizeof(bytes));
    trp_view_t in = specified;
    trp_durable_settlement_t back;
    CHECK_OK(trp_durable_put_settlement(&out, &settlement));
    CHECK(trp_view_equal(trp_buf_view(&out), specified));
    REQUIRE(trp_durable_take_settlement(&in, &back));
    trp_buf_clear(&out);
    CHECK_OK(trp_durable_put_settlement(&out, &back));
    CHECK(trp_view_equal(trp_buf_view(&out), specified));
}

static void a_frame_that_is_too_short_or_too_long_is_refused(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        const trp_view_t whole = examples[i].bytes;
        uint8_t bytes[128] = {0};
        memcpy(bytes, whole.data, whole.size);
        CHECK(!is_read(trp_view_make(bytes, whole.size - 1)));
        CHECK(!is_read(trp_view_make(bytes, whole.size + 1)));
    }
}

static void a_frame_that_does_not_fit_leaves_the_buffer_as_it_was(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        uint8_t bytes[128];
        trp_buf_t out = trp_buf_fixed(bytes, examples[i].bytes.size - 1);
        CHECK_ERR(trp_durable_put_frame(&out, &examples[i].frame), TROUPE_ETOOBIG);
        CHECK_EQ_U64(out.size, 0);
    }
}

static void a_field_out_of_range_is_refused(void)
{
    /* clang-format off */
    static const trp_view_t frames[] = {
        VIEW("\0"),                                         /* No op. */
        VIEW("\x0e"),                                       /* Unknown ops. */
        VIEW("\x29\x01w"),
        VIEW("\x4a"),
        VIEW("\x02\0"),                                     /* The producer 0. */
        VIEW("\x04\x01\xe9\x07"),                           /* A page of 1,001. */
        VIEW("\x08\x02"),                                   /* A flag of 2. */
        VIEW("\x26\0"),                                     /* No consumer. */
        VIEW("\x21\x01w\x01\x01\x89\x27\x01\x01"),          /* A wait of 5,001 ms. */
        VIEW("\x21\x01w\x01\x01\x01\x01\x02"),              /* More new pulls than pulls. */
        VIEW("\x23\x01w" LEASE "\0\0\0\0\0\0"),             /* The verdicts 0 and 8. */
        VIEW("\x23\x01w" LEASE "\0\0\0\0\x08\0"),
        VIEW("\x23\x01w" LEASE "\0\0\0\0\x07\0"),           /* No result. */
        VIEW("\x0f\x01n\0\x01\x01\0\0\0\0\0\0" ENTRY),      /* A time and a delay. */
        VIEW("\x28\x01w\0\x81\x08\0\0\0\0\0\0\0"),          /* A window of 1,025. */
    };
    /* clang-format on */
    for (size_t i = 0; i < TRP_ARRAY_LEN(frames); i++) {
        CHECK(!is_read(frames[i]));
    }
}

static void a_frame_holds_a_whole_batch_of_the_largest_settlements_and_no_more(void)
{
    static const uint8_t text[TROUPE_ENTRY_ERROR_SIZE_MAX];
    const trp_durable_frame_t frame = {TRP_DURABLE_FETCH, VIEW("w"), .fetch.worker = 1};
    const trp_durable_settlement_t settlement = {
        {UINT64_MAX, UINT64_MAX, UINT64_MAX}, TROUPE_LEASE_RETRY, UINT32_MAX, .text = {text, sizeof(text)}};
    trp_buf_t out;
    trp_buf_init(&out, TRP_DURABLE_FRAME_SIZE_MAX);
    REQUIRE_OK(trp_durable_put_frame(&out, &frame));
    for (uint32_t i = 0; i < TRP_DURABLE_BATCH_LEN; i++) {
        REQUIRE_OK(trp_durable_put_settlement(&out, &settlement));
    }
    CHECK(is_read(trp_buf_view(&out)));
    REQUIRE_OK(trp_durable_put_settlement(&out, &settlement));
    CHECK(!is_read(trp_buf_view(&out)));
    trp_buf_fini(&out);
}

static const check_case_t cases[] = {
    CHECK_CASE(every_op_is_written_as_specified_and_read_back),
    CHECK_CASE(the_frames_of_stored_timers_keep_their_bytes),
    CHECK_CASE(the_outbox_keeps_an_entrys_delay_in_the_place_of_its_time),
    CHECK_CASE(a_settlement_is_written_as_specified_and_read_back),
    CHECK_CASE(a_frame_that_is_too_short_or_too_long_is_refused),
    CHECK_CASE(a_frame_that_does_not_fit_leaves_the_buffer_as_it_was),
    CHECK_CASE(a_field_out_of_range_is_refused),
    CHECK_CASE(a_frame_holds_a_whole_batch_of_the_largest_settlements_and_no_more),
};

CHECK_MAIN("durable.wire", cases)
