/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Each event in each state that a session can reach. */

#include <string.h>

#include "gateway/session/state.h"
#include "support/check.h"

#define EVENTS_LEN (TRP_SESSION_ON_READ_OUT + 1)
#define STATES_MAX 512u

/* A part's next state for each of its present states, as digits in the order of its enum. A dash refuses the event. */
typedef struct transition {
    const char *phase;  /* HANDSHAKE OPEN ABORTED CLOSING LINGERING GONE */
    const char *input;  /* OPEN HALF_CLOSED ENDED CLOSED */
    const char *output; /* OPEN FLUSHING SHUT BROKEN */
    const char *drain;  /* NONE READING READ_OUT */
} transition_t;

static const transition_t transitions[EVENTS_LEN] = {
    [TRP_SESSION_ON_START] = {"1-----", "0123", "0123", "012"},
    [TRP_SESSION_ON_DISMISS] = {"3-----", "2222", "1113", "012"},
    [TRP_SESSION_ON_ABORT] = {"-2----", "0123", "0123", "012"},
    [TRP_SESSION_ON_ACTOR_ENDED] = {"-33---", "2222", "1113", "012"},
    [TRP_SESSION_ON_FREE] = {"5--55-", "0123", "0123", "012"},
    [TRP_SESSION_ON_HALF_CLOSE] = {"-12---", "1---", "0123", "012"},
    [TRP_SESSION_ON_END_INPUT] = {"01234-", "2223", "0123", "012"},
    [TRP_SESSION_ON_CLIENT_CLOSED] = {"---34-", "3333", "0123", "012"},
    [TRP_SESSION_ON_END_OUTPUT] = {"01234-", "0123", "1123", "012"},
    [TRP_SESSION_ON_SHUT] = {"0124--", "0123", "-2--", "012"},
    [TRP_SESSION_ON_BREAK] = {"01234-", "0123", "3333", "012"},
    [TRP_SESSION_ON_DRAIN] = {"01234-", "0123", "0123", "1--"},
    [TRP_SESSION_ON_READ_OUT] = {"-12---", "0123", "0123", "222"},
};

static trp_session_state_t states[STATES_MAX];

static bool is_known(trp_session_state_t state, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (memcmp(&states[i], &state, sizeof(state)) == 0) {
            return true;
        }
    }
    return false;
}

/* Fills `states` with all that a new session can reach, and returns their number. */
static size_t reach_all(void)
{
    size_t len = 1;
    for (size_t i = 0; i < len * EVENTS_LEN; i++) {
        trp_session_state_t state = states[i / EVENTS_LEN];
        const trp_session_event_t event = (trp_session_event_t)(i % EVENTS_LEN);
        if (trp_session_state_allows(state, event)) {
            trp_session_state_apply(&state, event);
        }
        if (!is_known(state, len)) {
            states[len++] = state;
        }
    }
    return len;
}

static void each_event_in_each_state_follows_the_table(void)
{
    const size_t len = reach_all();
    for (size_t i = 0; i < len * EVENTS_LEN; i++) {
        trp_session_state_t state = states[i / EVENTS_LEN];
        const trp_session_event_t event = (trp_session_event_t)(i % EVENTS_LEN);
        const transition_t *row = &transitions[event];
        const char next[] = {row->phase[state.phase], row->input[state.input], row->output[state.output],
                             row->drain[state.drain], '\0'};
        const bool is_allowed = strchr(next, '-') == NULL;
        CHECK_EQ_U64(trp_session_state_allows(state, event), is_allowed);
        if (is_allowed) {
            trp_session_state_apply(&state, event);
            CHECK_EQ_U64(state.phase + '0', next[0]);
            CHECK_EQ_U64(state.input + '0', next[1]);
            CHECK_EQ_U64(state.output + '0', next[2]);
            CHECK_EQ_U64(state.drain + '0', next[3]);
        }
    }
}

static void a_closing_session_takes_neither_input_nor_output(void)
{
    const size_t len = reach_all();
    for (const trp_session_state_t *state = states; state < states + len; state++) {
        const bool is_closing = state->phase == TRP_SESSION_CLOSING || state->phase == TRP_SESSION_LINGERING;
        CHECK_FALSE(is_closing && !trp_session_is_ending(state));
        CHECK_FALSE(is_closing && trp_session_takes_output(state));
        CHECK_FALSE(state->phase == TRP_SESSION_LINGERING && state->output < TRP_SESSION_OUTPUT_SHUT);
    }
}

static void each_state_has_a_way_out(void)
{
    const size_t len = reach_all();
    for (size_t i = 0; i < len; i++) {
        trp_session_state_t state = states[i];
        if (trp_session_state_allows(state, TRP_SESSION_ON_ACTOR_ENDED)) {
            trp_session_state_apply(&state, TRP_SESSION_ON_ACTOR_ENDED);
        }
        CHECK_TRUE(state.phase == TRP_SESSION_GONE || trp_session_state_allows(state, TRP_SESSION_ON_FREE));
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(each_event_in_each_state_follows_the_table),
    CHECK_CASE(a_closing_session_takes_neither_input_nor_output),
    CHECK_CASE(each_state_has_a_way_out),
};

CHECK_MAIN("gateway.state", cases)
