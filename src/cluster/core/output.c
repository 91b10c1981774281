/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The output queue as a growing ring with a bound. */

#include "cluster/core/output.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"
#include "cluster/limits.h"

constexpr int OUTPUTS_CAPACITY_MIN = 64;

void trp_output_fini(trp_output_t *output)
{
    trp_identity_unref(&output->who);
    trp_free(output->data);
    trp_free(output->address);
    output->data = nullptr;
    output->address = nullptr;
}

void trp_outputs_fini(trp_outputs_t *outputs)
{
    trp_output_t output;
    outputs->events_lost = false;
    while (trp_outputs_pop(outputs, &output)) {
        trp_output_fini(&output);
    }
    trp_free(outputs->items);
    memset(outputs, 0, sizeof(*outputs));
}

static bool outputs_grow(trp_outputs_t *outputs)
{
    TRP_ASSERT(outputs->len <= outputs->capacity);

    if (outputs->len < outputs->capacity) {
        return true;
    }
    if (outputs->capacity == TRP_OUTPUTS_MAX) {
        return false;
    }

    const size_t capacity = trp_max(outputs->capacity * 2, OUTPUTS_CAPACITY_MIN);
    trp_output_t *items = trp_alloc(capacity * sizeof(*items));
    if (items == nullptr) {
        return false;
    }

    for (size_t i = 0; i < outputs->len; i++) {
        items[i] = outputs->items[(outputs->first + i) % outputs->capacity];
    }

    trp_free(outputs->items);
    outputs->items = items;
    outputs->first = 0;
    outputs->capacity = capacity;
    return true;
}

static bool outputs_may_be_lost(const trp_output_t *output)
{
    switch (output->kind) {
    case TRP_OUTPUT_SEND:
    case TRP_OUTPUT_CONNECT:
    case TRP_OUTPUT_HANGUP:
    case TRP_OUTPUT_NOTE:
    case TRP_OUTPUT_DISCONNECT:
        return true;
    default:
        return false;
    }
}

void trp_outputs_push(trp_outputs_t *outputs, trp_output_t *output)
{
    bool lossy = outputs_may_be_lost(output);
    bool has_space = !lossy || outputs->len < TRP_OUTPUTS_MAX / 2;
    if (!has_space || !outputs_grow(outputs)) {
        if (lossy) {
            outputs->dropped_sends++;
        } else {
            outputs->events_lost = true;
        }
        trp_output_fini(output);
        return;
    }

    TRP_ASSERT(outputs->len < outputs->capacity);
    outputs->items[(outputs->first + outputs->len) % outputs->capacity] = *output;
    outputs->len++;
}

bool trp_outputs_pop(trp_outputs_t *outputs, trp_output_t *ret_output)
{
    if (outputs->len > 0) {
        *ret_output = outputs->items[outputs->first];
        outputs->first = (outputs->first + 1) % outputs->capacity;
        outputs->len--;
        return true;
    }

    if (outputs->events_lost) {
        outputs->events_lost = false;
        memset(ret_output, 0, sizeof(*ret_output));
        ret_output->kind = TRP_OUTPUT_LOST;
        return true;
    }
    return false;
}

const char *trp_note_name(trp_cluster_note_t note)
{
    static const char *const names[] = {
        "unknown",           "starved",       "indirect_only", "probes_fail",  "suspect",        "refuted",
        "blocked",           "other_cluster", "spoofed",       "waiting_seed", "replaced",       "seed_is_self",
        "member_table_full", "unlinked",      "refounded",     "two_members",  "asked_to_leave", "asked_to_down",
    };
    size_t index = (size_t)note;
    return index < TRP_ARRAY_LEN(names) ? names[index] : names[0];
}

const char *trp_stop_reason_name(trp_stop_reason_t reason)
{
    static const char *const names[] = {"unknown", "left", "downed", "split", "join_lost", "yielded"};
    size_t index = (size_t)reason;
    return index < TRP_ARRAY_LEN(names) ? names[index] : names[0];
}
