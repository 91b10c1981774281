/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The states of a session. Only trp_session_state_apply changes them.
 *
 *     phase    HANDSHAKE --start--> OPEN --actor ended--> CLOSING --shut--> LINGERING --free--> GONE
 *                 |                  +--abort--> ABORTED ----^ ^
 *                 +-------------------dismiss------------------+
 *
 *     input    OPEN --> HALF_CLOSED --> ENDED --> CLOSED
 *     output   OPEN --> FLUSHING --> SHUT --> BROKEN
 *     drain    NONE --> READING --> READ_OUT
 *
 * The last three may skip a state. They never go back, with one exception: when the actor ends, SHUT becomes FLUSHING,
 * because the actor's half-close has left TLS and WebSocket connections open below. Any phase without an actor may be
 * freed.
 *
 * Thread rule: pure. A zeroed struct is a new session. */

#ifndef TROUPE_GATEWAY_SESSION_STATE_H
#define TROUPE_GATEWAY_SESSION_STATE_H

#include <stdint.h>

#include <troupe/gateway.h>

typedef enum trp_session_phase : uint8_t {
    TRP_SESSION_HANDSHAKE, /* No actor exists yet. */
    TRP_SESSION_OPEN,      /* The actor runs. */
    TRP_SESSION_ABORTED,   /* The actor is being killed. */
    TRP_SESSION_CLOSING,   /* No actor exists any more. The remaining output is written. */
    TRP_SESSION_LINGERING, /* All is written. The session waits for the client to close. */
    TRP_SESSION_GONE,
} trp_session_phase_t;

typedef enum trp_session_input : uint8_t {
    TRP_SESSION_INPUT_OPEN,
    TRP_SESSION_INPUT_HALF_CLOSED, /* The client sends no more, and the actor continues. */
    TRP_SESSION_INPUT_ENDED,       /* The actor gets no more input. It is ending, or has ended. */
    TRP_SESSION_INPUT_CLOSED,      /* The actor has ended, and the client has closed its side. */
} trp_session_input_t;

typedef enum trp_session_output : uint8_t {
    TRP_SESSION_OUTPUT_OPEN,
    TRP_SESSION_OUTPUT_FLUSHING, /* Sends are refused. Queued output is still written. */
    TRP_SESSION_OUTPUT_SHUT,     /* The client was told that the output has ended. */
    TRP_SESSION_OUTPUT_BROKEN,   /* Nothing can be written. */
} trp_session_output_t;

/* See drain.c. */
typedef enum trp_session_drain : uint8_t {
    TRP_SESSION_DRAIN_NONE,
    TRP_SESSION_DRAIN_READING,  /* The input from before the drain is being read. */
    TRP_SESSION_DRAIN_READ_OUT, /* That input has been read, and nothing more will be. */
} trp_session_drain_t;

typedef struct trp_session_state {
    trp_session_phase_t phase;
    trp_session_input_t input;
    trp_session_output_t output;
    trp_session_drain_t drain;
} trp_session_state_t;

typedef enum trp_session_event {
    TRP_SESSION_ON_START,   /* The actor was spawned. */
    TRP_SESSION_ON_DISMISS, /* The client gets no actor. */
    TRP_SESSION_ON_ABORT,
    TRP_SESSION_ON_ACTOR_ENDED,
    TRP_SESSION_ON_FREE,
    TRP_SESSION_ON_HALF_CLOSE,
    TRP_SESSION_ON_END_INPUT,
    TRP_SESSION_ON_CLIENT_CLOSED,
    TRP_SESSION_ON_END_OUTPUT,
    TRP_SESSION_ON_SHUT,
    TRP_SESSION_ON_BREAK,
    TRP_SESSION_ON_DRAIN,
    TRP_SESSION_ON_READ_OUT,
} trp_session_event_t;

/* Whether the event can happen in that state. */
bool trp_session_state_allows(trp_session_state_t state, trp_session_event_t event);
/* Makes the transition. It asserts that the state allows the event. */
void trp_session_state_apply(trp_session_state_t *state, trp_session_event_t event);

/* Returns a static text such as "overtaken", or "?" for an unknown value. Any thread. */
const char *trp_session_unsent_name(troupe_unsent_t reason);

/* Whether frames are still read for the actor. */
static inline bool trp_session_takes_input(const trp_session_state_t *state)
{
    return state->input == TRP_SESSION_INPUT_OPEN;
}

/* Whether the actor has been told to end, or has ended. */
static inline bool trp_session_is_ending(const trp_session_state_t *state)
{
    return state->input >= TRP_SESSION_INPUT_ENDED;
}

/* Whether sends are accepted. */
static inline bool trp_session_takes_output(const trp_session_state_t *state)
{
    return state->output == TRP_SESSION_OUTPUT_OPEN;
}

static inline bool trp_session_is_broken(const trp_session_state_t *state)
{
    return state->output == TRP_SESSION_OUTPUT_BROKEN;
}

#endif
