/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/session/state.h"

#include "base/assert.h"
#include "base/attr.h"

bool trp_session_state_allows(trp_session_state_t state, trp_session_event_t event)
{
    const bool has_actor = state.phase == TRP_SESSION_OPEN || state.phase == TRP_SESSION_ABORTED;
    if (state.phase == TRP_SESSION_GONE) {
        return false;
    }

    switch (event) {
    case TRP_SESSION_ON_START:
    case TRP_SESSION_ON_DISMISS:
        return state.phase == TRP_SESSION_HANDSHAKE;
    case TRP_SESSION_ON_ABORT:
        return state.phase == TRP_SESSION_OPEN;
    case TRP_SESSION_ON_ACTOR_ENDED:
    case TRP_SESSION_ON_READ_OUT:
        return has_actor;
    case TRP_SESSION_ON_FREE:
        return !has_actor;
    case TRP_SESSION_ON_HALF_CLOSE:
        return has_actor && state.input == TRP_SESSION_INPUT_OPEN;
    case TRP_SESSION_ON_CLIENT_CLOSED:
        return state.phase == TRP_SESSION_CLOSING || state.phase == TRP_SESSION_LINGERING;
    case TRP_SESSION_ON_SHUT:
        return state.output == TRP_SESSION_OUTPUT_FLUSHING;
    case TRP_SESSION_ON_DRAIN:
        return state.drain == TRP_SESSION_DRAIN_NONE;
    case TRP_SESSION_ON_END_INPUT:
    case TRP_SESSION_ON_END_OUTPUT:
    case TRP_SESSION_ON_BREAK:
        break;
    }

    return true;
}

void trp_session_state_apply(trp_session_state_t *state, trp_session_event_t event)
{
    TRP_ASSERT(trp_session_state_allows(*state, event));

    switch (event) {
    case TRP_SESSION_ON_START:
        state->phase = TRP_SESSION_OPEN;
        break;
    case TRP_SESSION_ON_ABORT:
        state->phase = TRP_SESSION_ABORTED;
        break;
    case TRP_SESSION_ON_DISMISS:
    case TRP_SESSION_ON_ACTOR_ENDED:
        state->phase = TRP_SESSION_CLOSING;
        state->input = TRP_SESSION_INPUT_ENDED;
        if (state->output != TRP_SESSION_OUTPUT_BROKEN) {
            state->output = TRP_SESSION_OUTPUT_FLUSHING;
        }
        break;
    case TRP_SESSION_ON_FREE:
        state->phase = TRP_SESSION_GONE;
        break;
    case TRP_SESSION_ON_HALF_CLOSE:
        state->input = TRP_SESSION_INPUT_HALF_CLOSED;
        break;
    case TRP_SESSION_ON_END_INPUT:
        if (state->input < TRP_SESSION_INPUT_ENDED) {
            state->input = TRP_SESSION_INPUT_ENDED;
        }
        break;
    case TRP_SESSION_ON_CLIENT_CLOSED:
        state->input = TRP_SESSION_INPUT_CLOSED;
        break;
    case TRP_SESSION_ON_END_OUTPUT:
        if (state->output == TRP_SESSION_OUTPUT_OPEN) {
            state->output = TRP_SESSION_OUTPUT_FLUSHING;
        }
        break;
    case TRP_SESSION_ON_SHUT:
        state->output = TRP_SESSION_OUTPUT_SHUT;
        if (state->phase == TRP_SESSION_CLOSING) {
            state->phase = TRP_SESSION_LINGERING;
        }
        break;
    case TRP_SESSION_ON_BREAK:
        state->output = TRP_SESSION_OUTPUT_BROKEN;
        break;
    case TRP_SESSION_ON_DRAIN:
        state->drain = TRP_SESSION_DRAIN_READING;
        break;
    case TRP_SESSION_ON_READ_OUT:
        state->drain = TRP_SESSION_DRAIN_READ_OUT;
        break;
    }
}

/* ---- names ----------------------------------------------------------------------------------- */

/* The names of the reasons for which a session ends, or a frame is not sent. */

static const char *const end_names[] = {
    [TROUPE_SESSION_OPEN] = "open",
    [TROUPE_SESSION_BY_ACTOR] = "by actor",
    [TROUPE_SESSION_BY_CLIENT] = "by client",
    [TROUPE_SESSION_LOST] = "lost",
    [TROUPE_SESSION_BAD_FRAME] = "bad frame",
    [TROUPE_SESSION_FRAME_LARGE] = "frame too large",
    [TROUPE_SESSION_OVERLOAD] = "overload",
    [TROUPE_SESSION_FRAME_SLOW] = "frame too slow",
    [TROUPE_SESSION_SLOW] = "reads too slowly",
    [TROUPE_SESSION_IDLE] = "idle",
    [TROUPE_SESSION_DRAINED] = "drained",
    [TROUPE_SESSION_UNANSWERED] = "no answer",
    [TROUPE_SESSION_REPLACED] = "replaced",
    [TROUPE_SESSION_REVOKED] = "revoked",
};

const char *troupe_session_end_name(troupe_session_end_t end)
{
    if ((size_t)end >= TRP_ARRAY_LEN(end_names)) {
        return "?";
    }
    return end_names[end];
}

static const char *const unsent_names[] = {
    [TROUPE_UNSENT_OVERTAKEN] = "overtaken", [TROUPE_UNSENT_REPLACED] = "replaced", [TROUPE_UNSENT_SLOW] = "slow",
    [TROUPE_UNSENT_LOST] = "lost",           [TROUPE_UNSENT_LATE] = "late",         [TROUPE_UNSENT_STOPPED] = "stopped",
};

static_assert(TRP_ARRAY_LEN(unsent_names) == TROUPE_UNSENT_LEN, "each reason has its name");

const char *trp_session_unsent_name(troupe_unsent_t reason)
{
    if ((size_t)reason >= TRP_ARRAY_LEN(unsent_names)) {
        return "?";
    }
    return unsent_names[reason];
}
