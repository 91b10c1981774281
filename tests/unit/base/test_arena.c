/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that is given back all at once. */

#include "base/arena.h"

#include <string.h>

#include "base/memory.h"
#include "support/check.h"

static void pieces_are_zeroed_aligned_and_apart(void)
{
    static const char zeros[3000];
    char *pieces[100];
    const int64_t before = trp_memory_live();
    trp_arena_t arena = TRP_ARENA_INIT;
    for (size_t i = 0; i < TRP_ARRAY_LEN(pieces); i++) {
        pieces[i] = trp_arena_take(&arena, i, 29);
        if (pieces[i] == NULL) {
            CHECK_FAIL("no memory for piece %zu", i);
            trp_arena_fini(&arena);
            return;
        }
        CHECK_EQ_U64((uintptr_t)pieces[i] % alignof(max_align_t), 0);
        CHECK_EQ_BYTES(pieces[i], i * 29, zeros, i * 29);
        memset(pieces[i], (int)i, i * 29);
    }
    for (size_t i = 1; i < TRP_ARRAY_LEN(pieces); i++) {
        CHECK_EQ_U64(pieces[i][0], i);
        CHECK_EQ_U64(pieces[i][i * 29 - 1], i);
    }
    trp_arena_fini(&arena);
    CHECK_EQ_I64(trp_memory_live(), before);
}

static void a_size_that_overflows_is_refused(void)
{
    trp_arena_t arena = TRP_ARENA_INIT;
    CHECK_NULL(trp_arena_take(&arena, SIZE_MAX / 2 + 2, 2));
    CHECK_NULL(trp_arena_take(&arena, 1, SIZE_MAX - 1));
    trp_arena_fini(&arena);
}

static troupe_err_t keep_texts(void *user)
{
    trp_arena_t arena;
    const char *kept = "";
    (void)user;
    trp_arena_init(&arena);
    for (int i = 0; i < 500 && kept != NULL; i++) {
        kept = trp_arena_keep(&arena, "abcdef", 3);
        CHECK(kept == NULL || strcmp(kept, "abc") == 0);
    }
    trp_arena_fini(&arena);
    return kept != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

static void texts_are_kept_while_there_is_memory(void)
{
    CHECK_ALLOCATIONS(keep_texts, NULL);
}

static const check_case_t cases[] = {
    CHECK_CASE(pieces_are_zeroed_aligned_and_apart),
    CHECK_CASE(a_size_that_overflows_is_refused),
    CHECK_CASE(texts_are_kept_while_there_is_memory),
};

CHECK_MAIN("base.arena", cases)
