/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs cases of growth.h, for callgrind to count.
 *
 *     PROGRAM             prints the names of its cases
 *     PROGRAM N CASE...   runs each at N / 10 and at N, and prints a line for each counted step */

#include "growth.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define GROWTH_ROUNDS 3u
#define GROWTH_OPS 10u /* In each step. They are spread over all N things. */
#define GROWTH_FILL_LEN 250u

const growth_case_t *growth_case;

void growth_must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s: %s\n", growth_case->name, call, troupe_err_name(err));
        _Exit(1);
    }
}

const char *growth_text(const char *text, uint32_t index)
{
    static char texts[4][256];
    static uint32_t turn;
    char *start = texts[turn++ % 4];
    char *at = start;
    for (; *text != '\0'; text++) {
        for (uint32_t unit = 10000; *text == '#' && unit > 0; unit /= 10) {
            *at++ = (char)('0' + index / unit % 10);
        }
        *at = *text;
        at += *text != '#';
    }
    *at = '\0';
    return start;
}

void count_begin(void);
void count_end(void);

__attribute__((noinline)) void count_begin(void)
{
    (void)fflush(stdout);
}

__attribute__((noinline)) void count_end(void)
{
    (void)putchar('\n');
}

static void growth_count(const char *name, uint32_t step, growth_op_fn *op, uint32_t first, uint32_t len)
{
    if (op != NULL && len >= GROWTH_OPS) {
        (void)printf("%s %s %u %u %d", growth_case->name, name, len, GROWTH_OPS, (growth_case->linear & step) != 0);
        count_begin();
        growth_run(op, first % (len / GROWTH_OPS), len / GROWTH_OPS, len);
        count_end();
    }
}

static void growth_measure(uint32_t len)
{
    growth_start(len);
    for (uint32_t at = 0; at < len; at += GROWTH_FILL_LEN) {
        growth_run(growth_case->add, at, 1, at + GROWTH_FILL_LEN < len ? at + GROWTH_FILL_LEN : len);
    }
    for (uint32_t round = 0; round < GROWTH_ROUNDS; round++) {
        growth_count("remove", GROWTH_REMOVE, growth_case->remove, round, len);
        growth_count("miss", GROWTH_MISS, growth_case->miss, round, len);
        growth_count("add", GROWTH_ADD, growth_case->add, round, len);
        growth_count("use", GROWTH_USE, growth_case->use, round + GROWTH_ROUNDS, len);
    }
    growth_stop();
}

int main(int argc, char **argv)
{
    const unsigned long wanted = argc > 1 ? strtoul(argv[1], NULL, 10) : 0;
    for (growth_case = growth_cases; growth_case->name != NULL; growth_case++) {
        const uint32_t len_max = growth_case->len_max != 0 ? growth_case->len_max : GROWTH_LEN_MAX;
        const uint32_t len = wanted < len_max ? (uint32_t)wanted : len_max;
        if (argc == 1) {
            (void)puts(growth_case->name);
        }
        for (int i = 2; i < argc && len >= 10 * GROWTH_OPS; i++) {
            if (strcmp(argv[i], growth_case->name) == 0) {
                growth_measure(len / 10);
                growth_measure(len);
            }
        }
    }
    return 0;
}
