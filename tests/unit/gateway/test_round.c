/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Rounds: what is written frame by frame is found again frame by frame. */

#include <string.h>

#include "actor/memory/pool.h"
#include "base/random.h"
#include "gateway/output/writer.h"
#include "support/check.h"

#define FRAMES_MAX 3000u

typedef struct frame {
    size_t size;
    uint64_t key;
} frame_t;

static frame_t frames[FRAMES_MAX];
static trp_random_t chance;

/* As many frames as there is room for; each byte says whose it is. */
static uint32_t fill(trp_batch_t *round)
{
    uint32_t len = 0;
    size_t size = trp_random_below(&chance, 100);
    while (len < FRAMES_MAX && size + TRP_BATCH_NOTE_SIZE <= trp_batch_space(round)) {
        frames[len] = (frame_t){size, trp_random_next(&chance)};
        memset(round->body->data + round->size, (int)(len % 251), size);
        trp_batch_note(round, &frames[len].key, size);
        len++;
        if (trp_random_below(&chance, 5) == 0) { /* Else there is another one of that size. */
            size = trp_random_below(&chance, trp_random_below(&chance, 50) == 0 ? 60000 : 100);
        }
    }
    return len;
}

static void check_frame(const trp_batch_span_t *span, uint32_t at, uint32_t number)
{
    const uint8_t *bytes = span->data + at * span->cut;
    REQUIRE_EQ_U64(span->cut, frames[number].size);
    for (size_t i = 0; i < span->cut; i++) {
        REQUIRE(bytes[i] == number % 251);
    }
}

static void check_round(trp_depot_t *depot, trp_batch_notes_t notes)
{
    trp_batch_t round = {.body = trp_body_new(depot, 65000, false), .notes = notes};
    trp_batch_span_t span = {.next = 0};
    uint32_t number = 0;
    uint32_t len = fill(&round);
    CHECK_EQ_U64(round.frames, len);
    while (trp_batch_next(&round, &span)) {
        REQUIRE(span.frames > 0 && number + span.frames <= len);
        for (uint32_t i = 0; i < span.frames; i++) {
            check_frame(&span, i, number++);
        }
        CHECK_TRUE(number == len || frames[number].size != span.cut); /* One span a size. */
    }
    CHECK_EQ_U64(number, notes == TRP_BATCH_BARE ? 0 : len);
    for (uint32_t i = 0; i < len && notes == TRP_BATCH_KEYS; i++) {
        CHECK_EQ_U64(trp_batch_key(&round, i)->key, frames[i].key);
    }
    trp_body_unref(round.body);
}

static void frames_are_found_as_they_were_written(void)
{
    trp_depot_t depot;
    trp_random_seed(&chance, check_fresh_seed());
    REQUIRE_OK(trp_depot_init(&depot, (size_t)16 << 20));
    for (uint64_t i = check_count(300, 10000); i > 0; i--) {
        check_round(&depot, TRP_BATCH_CUTS);
        check_round(&depot, TRP_BATCH_KEYS);
    }
    check_round(&depot, TRP_BATCH_BARE);
    trp_depot_fini(&depot);
}

static const check_case_t cases[] = {
    CHECK_CASE(frames_are_found_as_they_were_written),
};

CHECK_MAIN("gateway.round", cases)
