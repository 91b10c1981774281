/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The record of one run. */

#include "simulator/random/record.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/uid.h"

record_t record;

uint64_t record_now(void)
{
    return troupe_sim_now_ms(record.sim);
}

life_t *record_add_life(uint32_t host)
{
    life_t *life = record.lives_len < RECORD_LIVES_MAX ? calloc(1, sizeof(*life)) : NULL;
    if (life == NULL) {
        record_fail("convergence", "the nodes have been through %u incarnations", record.lives_len);
        abort();
    }
    life->index = record.lives_len;
    life->cluster = life->index;
    life->host = host;
    life->is_guest = host >= plan_servers(record.plan);
    life->began_ms = record_now();
    record.lives[record.lives_len++] = life;
    return life;
}

life_t *record_find_life(uint64_t uid)
{
    for (uint32_t i = record.lives_len; i > 0; i--) {
        if (trp_uid_is_same_process(record.lives[i - 1]->uid, uid)) {
            return record.lives[i - 1];
        }
    }
    return NULL;
}

void record_allow_down(excuse_t excuse)
{
    record.may_down = excuse_either(record.may_down, excuse);
    record.may_down_ms = excuse != EXCUSE_NONE ? record_now() : record.may_down_ms;
}

bool record_was_hindered(const life_t *life)
{
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (record.hosts[life->host].hindered_until_ms[i] > life->began_ms) {
            return true;
        }
    }
    return false;
}

bool record_check(const char *invariant, bool is_violated, excuse_t excuse)
{
    if (!record.is_over) {
        tally_note(&record.outcome->tally, invariant, is_violated, excuse);
    }
    return is_violated && (excuse == EXCUSE_NONE || (record.strict != NULL && strcmp(record.strict, invariant) == 0));
}

void record_finish(uint32_t incarnations)
{
    outcome_t *outcome = record.outcome;
    record.is_over = true;
    outcome->virtual_ms = record_now();
    outcome->incarnations = incarnations;
    outcome->stats.size = sizeof(outcome->stats);
    (void)!troupe_sim_stats(record.sim, &outcome->stats);
}

void record_fail(const char *invariant, const char *format, ...)
{
    outcome_t *outcome = record.outcome;
    if (record.is_over) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(outcome->detail, sizeof(outcome->detail), format, arguments);
    va_end(arguments);
    (void)snprintf(outcome->invariant, sizeof(outcome->invariant), "%s", invariant);
    outcome->virtual_ms = record_now();
    (void)fflush(stdout);
    _exit(EXIT_SUCCESS);
}

void record_must(troupe_err_t err, const char *text)
{
    if (record_check("error", err != TROUPE_OK, EXCUSE_NONE)) {
        record_fail("error", "%s: %s", text, troupe_err_name(err));
    }
}

void record_must_start(const life_t *life, troupe_err_t err)
{
    if (record_check("error", err != TROUPE_OK, excuse_if(!record_may_send(life), EXCUSE_ENDED))) {
        record_fail("error", "node %u cannot start its actors: %s", life->host, troupe_err_name(err));
    }
}

void record_print_log(const troupe_log_record_t *line, uint32_t host)
{
    if (record.is_verbose && !record.is_over) {
        char text[1024];
        (void)troupe_log_format_text(line, text, sizeof(text));
        printf("%8.3f node%u %s\n", (double)record_now() / 1000, host, strchr(text, ' ') + 1);
    }
}
