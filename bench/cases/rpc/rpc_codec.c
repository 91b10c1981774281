/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a message costs on its way between a struct and bytes: packing and unpacking of ten fields
 * of common kinds, none of which is a list, so that nothing is allocated. */

#include "rpc_codec.h"

#include <string.h>

#include <troupe/actor.h>
#include <troupe/contract.h>

#include "harness/alloc_count.h"
#include "harness/clock.h"
#include "harness/measure.h"

#define CODEC_PACKED_SIZE 192
#define CODEC_BATCH_LEN 64
#define CODEC_MESSAGES_START 100000

typedef enum codec_currency { CODEC_EUR = 1, CODEC_USD = 2 } codec_currency_t;

typedef struct codec_order {
    uint64_t id;
    uint64_t at_ms;
    int64_t amount;
    uint32_t count;
    double rate;
    bool is_open;
    codec_currency_t currency;
    troupe_text_t owner;
    bool has_note;
    troupe_text_t note;
    troupe_ref_t teller;
} codec_order_t;

static const troupe_layout_choice_t codec_choices[] = {{CODEC_EUR, "eur"}, {CODEC_USD, "usd"}};
static const troupe_layout_enum_t codec_currencies = {
    .name = "bench.currency", .choices = codec_choices, .choice_len = 2};

#define CODEC_FIELD(n, member, kind)                                                               \
    .number = (n), .name = #member, .form = TROUPE_FORM_PLAIN, .type.value = (kind),               \
    .offset = offsetof(codec_order_t, member)

static const troupe_layout_field_t codec_fields[] = {
    {CODEC_FIELD(1, id, TROUPE_VALUE_U64)},
    {CODEC_FIELD(2, at_ms, TROUPE_VALUE_U64)},
    {CODEC_FIELD(3, amount, TROUPE_VALUE_I64)},
    {CODEC_FIELD(4, count, TROUPE_VALUE_U32)},
    {CODEC_FIELD(5, rate, TROUPE_VALUE_F64)},
    {CODEC_FIELD(6, is_open, TROUPE_VALUE_BOOL)},
    {CODEC_FIELD(7, currency, TROUPE_VALUE_ENUM), .type.choices = &codec_currencies},
    {CODEC_FIELD(8, owner, TROUPE_VALUE_TEXT), .type.size_max = 64},
    {.number = 9,
     .name = "note",
     .form = TROUPE_FORM_OPTIONAL,
     .type = {.value = TROUPE_VALUE_TEXT, .size_max = 100},
     .offset = offsetof(codec_order_t, note),
     .side_offset = offsetof(codec_order_t, has_note)},
    {CODEC_FIELD(10, teller, TROUPE_VALUE_REF)},
};

static const codec_order_t codec_defaults;
static const troupe_layout_t codec_layout = {.name = "bench.order",
                                             .fields = codec_fields,
                                             .field_len = 10,
                                             .defaults = &codec_defaults,
                                             .size = sizeof(codec_order_t),
                                             .size_max = 64 * 1024};

typedef struct codec_packed {
    uint8_t data[CODEC_PACKED_SIZE];
    size_t size;
} codec_packed_t;

/* Packs so many messages, then unpacks them: bytes that were written a moment ago would be read
 * from the processor's store buffer, which is not what happens to messages that travel. Returns how
 * many did not come through. */
static uint64_t codec_round_trips(codec_order_t *order, size_t len)
{
    static codec_packed_t packed[CODEC_BATCH_LEN];
    const uint64_t first = order->id + 1;
    uint64_t arrived = 0;
    codec_order_t read;
    for (size_t i = 0; i < len; i++) {
        order->id += 1;
        order->at_ms += 17;
        if (troupe_layout_pack(&codec_layout, order, packed[i].data, CODEC_PACKED_SIZE,
                               &packed[i].size, NULL) != TROUPE_OK) {
            return len;
        }
    }
    for (size_t i = 0; i < len; i++) {
        const troupe_err_t err =
            troupe_layout_unpack(&codec_layout, packed[i].data, packed[i].size, NULL, &read, NULL);
        const bool is_same = read.id == first + i && read.note.size == order->note.size;
        arrived += err == TROUPE_OK && is_same ? 1 : 0;
    }
    return len - arrived;
}

static bool codec_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    const uint64_t allocs = bench_alloc_total().troupe;
    const uint64_t start = bench_clock_now();
    for (uint64_t left = messages; left > 0;) {
        const size_t len = left < CODEC_BATCH_LEN ? (size_t)left : CODEC_BATCH_LEN;
        ret_sample->lost += codec_round_trips(context, len);
        left -= len;
    }
    ret_sample->elapsed_ns = bench_clock_now() - start;
    ret_sample->messages = messages;
    ret_sample->counted = bench_alloc_is_counted() ? messages : 0;
    ret_sample->allocs = bench_alloc_total().troupe - allocs;
    bench_sample_set(ret_sample, (double)ret_sample->elapsed_ns / (double)messages);
    return true;
}

bool bench_rpc_codec(bench_context_t *context)
{
    codec_order_t order = {.id = 1000000,
                           .at_ms = 1750000000000,
                           .amount = -129900,
                           .count = 3,
                           .rate = 1.0825,
                           .is_open = true,
                           .currency = CODEC_USD,
                           .owner = TROUPE_TEXT("Ann of the hill"),
                           .has_note = true,
                           .note = TROUPE_TEXT("leave it at the door, please"),
                           .teller = {7, 9}};
    const bench_plan_t plan = {
        .run = codec_run, .context = &order, .messages_start = CODEC_MESSAGES_START};
    bench_row_t *row = bench_report_add(context->report, "rpc", "codec", "ns");
    return row != NULL && bench_measure(context, &plan, row);
}
