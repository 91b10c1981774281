/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Endpoints that stop. Such a one says good-bye, with the ids of the calls that it has begun and will answer. All others
 * that were sent by that connection it has never seen: they are made again by the next one, whichever methods they call.
 *
 *     line 7 --good-bye: a, b--> calls a, b: line 8, read by a farewell until they are answered
 *                                all others: parked, until there is line 9 */

#include "base/clock.h"
#include "base/text.h"
#include "rpc/carrier_state.h"
#include "rpc/desk_marks.h"

#define PART_SLICE_NS (50 * TRP_NS_PER_MS)

/* ---- farewells ------------------------------------------------------------------------------- */

static void farewell_end(trp_farewell_t *farewell, uint64_t line)
{
    trp_wire_close(&farewell->wire);
    trp_buf_fini(&farewell->in.buf);
    trp_desk_end_all(farewell->carrier->desk, trp_slot_is_on_line, &line, TROUPE_EUNREACHABLE);
    atomic_store(&farewell->line, 0);
}

/* Reads until nobody waits for anything any more. */
static bool farewell_work(void *context)
{
    trp_farewell_t *farewell = context;
    trp_carrier_t *carrier = farewell->carrier;
    uint64_t line = atomic_load(&farewell->line);
    if (line == 0) {
        return false;
    }
    troupe_err_t err = trp_carrier_take(carrier, &farewell->in);
    if (err == TROUPE_OK && trp_desk_has(carrier->desk, trp_slot_is_on_line, &line)) {
        err = trp_intake_fill(&farewell->in, &farewell->wire, trp_clock_now() + PART_SLICE_NS);
        if (err == TROUPE_OK || err == TROUPE_ETIMEOUT) {
            return true;
        }
    }
    farewell_end(farewell, line);
    return true;
}

void trp_farewells_init(trp_carrier_t *carrier)
{
    for (uint32_t i = 0; i < TRP_FAREWELLS_MAX; i++) {
        trp_farewell_t *farewell = &carrier->farewells[i];
        farewell->carrier = carrier;
        trp_attendant_init(&farewell->attendant, farewell_work, farewell);
        trp_wire_init(&farewell->wire, &carrier->is_closed);
    }
}

void trp_farewells_stop(trp_carrier_t *carrier)
{
    for (uint32_t i = 0; i < TRP_FAREWELLS_MAX; i++) {
        trp_attendant_stop(&carrier->farewells[i].attendant);
    }
}

void trp_farewells_fini(trp_carrier_t *carrier)
{
    for (uint32_t i = 0; i < TRP_FAREWELLS_MAX; i++) {
        trp_farewell_t *farewell = &carrier->farewells[i];
        trp_attendant_fini(&farewell->attendant);
        trp_wire_fini(&farewell->wire);
        trp_buf_fini(&farewell->in.buf);
    }
}

static bool slot_wants_line(const troupe_slot_t *slot, const void *context)
{
    (void)context;
    return slot->attempt.servant.id == 0;
}

bool trp_carrier_is_at_rest(trp_carrier_t *carrier)
{
    bool is_on = false;
    for (uint32_t i = 0; i < TRP_FAREWELLS_MAX; i++) {
        is_on = is_on || atomic_load(&carrier->farewells[i].line) != 0;
    }
    return is_on && !atomic_load(&carrier->must_connect) &&
           !trp_desk_has(carrier->desk, slot_wants_line, NULL);
}

/* ---- parting --------------------------------------------------------------------------------- */

void trp_carrier_part(trp_carrier_t *carrier, trp_view_t frame)
{
    trp_answer_t answer;
    trp_view_t headers;
    trp_view_t ids = {NULL, 0};
    uint64_t id = 0;
    uint64_t rest = ++carrier->lines;
    bool is_any = false;
    (void)pthread_mutex_lock(&carrier->mutex);
    uint64_t line = atomic_load(&carrier->line);
    atomic_store(&carrier->line, 0);
    trp_buf_clear(&carrier->out); /* Nobody would read it. */
    trp_text_copy(carrier->text, sizeof(carrier->text), "the endpoint stops");
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (trp_answer_get(frame, &answer, &headers, &ids) != TROUPE_OK) {
        ids.size = 0;
    }
    while (trp_view_take_u64(&ids, &id) == TROUPE_OK) {
        is_any = trp_desk_mark(carrier->desk, id, rest) || is_any;
    }
    carrier->is_parted = true;
    carrier->parting = is_any ? rest : 0;
    carrier->place++; /* Others may be there for longer. */
    if (line != 0) {
        trp_desk_end_all(carrier->desk, trp_slot_is_on_line, &line, TROUPE_ESTOPPED);
    }
}

static trp_farewell_t *carrier_free_farewell(trp_carrier_t *carrier)
{
    for (uint32_t i = 0; i < TRP_FAREWELLS_MAX; i++) {
        if (atomic_load(&carrier->farewells[i].line) == 0) {
            return &carrier->farewells[i];
        }
    }
    return NULL;
}

void trp_carrier_see_off(trp_carrier_t *carrier)
{
    uint64_t line = carrier->parting;
    trp_farewell_t *farewell = line != 0 ? carrier_free_farewell(carrier) : NULL;
    carrier->is_parted = false;
    carrier->parting = 0;
    if (farewell != NULL) {
        (void)pthread_mutex_lock(&carrier->mutex);
        trp_wire_move(&farewell->wire, &carrier->wire);
        (void)pthread_mutex_unlock(&carrier->mutex);
        farewell->in = carrier->in;
        trp_buf_init(&carrier->in.buf, farewell->in.buf.limit);
        atomic_store(&farewell->line, line);
    }
    trp_carrier_hang_up(carrier);
    if (line != 0 && (farewell == NULL || trp_attendant_rouse(&farewell->attendant) != TROUPE_OK)) {
        /* Too many endpoints stop at a time, or there is no thread: as if the connection had broken. */
        if (farewell != NULL) {
            farewell_end(farewell, line);
        } else {
            trp_desk_end_all(carrier->desk, trp_slot_is_on_line, &line, TROUPE_EUNREACHABLE);
        }
    }
}
