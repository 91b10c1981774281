/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cases of `scripts/bench growth`. A case fills a node with N numbered things. Then, in several rounds, it removes
 * a few, misses them, adds them again, and uses some others. growth.py counts the instructions of each step.
 *
 * Thread rule: one operation runs at a time. */

#ifndef TROUPE_BENCH_INSTRUCTIONS_GROWTH_H
#define TROUPE_BENCH_INSTRUCTIONS_GROWTH_H

#include <troupe/troupe.h>

#define GROWTH_LEN_MAX 30000u
#define GROWTH_FOREVER_MS 3000000u
#define MUST(call) growth_must((call), #call)
#define OPTIONS(type, ...) (&(troupe_##type##_t){.size = sizeof(troupe_##type##_t), __VA_ARGS__})

typedef troupe_err_t growth_op_fn(uint32_t index);

/* Defines an operation that is one expression, in which `i` is the index. */
#define OP(name, ...)                                                                                                  \
    static troupe_err_t name(uint32_t i)                                                                               \
    {                                                                                                                  \
        (void)i;                                                                                                       \
        return __VA_ARGS__;                                                                                            \
    }

enum { GROWTH_ADD = 1, GROWTH_USE = 2, GROWTH_MISS = 4, GROWTH_REMOVE = 8 };

typedef struct growth_case {
    const char *name;
    growth_op_fn *add, *use, *miss, *remove; /* All but `add` may be NULL. */
    growth_op_fn *set_up;                    /* Gets N. */
    const char *text;                        /* For the operations, as is `variant`. */
    uint32_t variant;
    uint32_t flags;   /* For growth_start and growth_run. */
    uint32_t len_max; /* The largest N; 0: GROWTH_LEN_MAX. */
    uint32_t linear;  /* The GROWTH_* steps that may cost in proportion to N. */
} growth_case_t;

extern const growth_case_t *growth_case; /* The current one. */

void growth_must(troupe_err_t err, const char *call);
/* The text with the index in place of each '#'. It is valid for the next three calls. */
const char *growth_text(const char *text, uint32_t index);

/* ---- each program defines these -------------------------------------------------------------- */

extern const growth_case_t growth_cases[]; /* The last has no name. */

void growth_start(uint32_t len);
/* Runs the operation for first, first + step, ... below `end`, and waits for its effects. */
void growth_run(growth_op_fn *op, uint32_t first, uint32_t step, uint32_t end);
void growth_stop(void);

#endif
