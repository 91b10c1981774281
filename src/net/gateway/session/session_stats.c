/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a session has received and sent, and what became of it. */

#include "actor/memory/cell.h"
#include "net/gateway/session/session.h"
#include "net/gateway/udp/udp.h"

void trp_gateway_session_discard(trp_gateway_session_t *session, troupe_unsent_t reason)
{
    uint64_t frames = trp_output_clear(&session->output, &session->shard->memory);
    frames += trp_conflation_clear(&session->latest, &session->shard->memory);
    trp_gateway_session_lag(session);
    if (frames > 0) { /* Once at most. */
        session->frames_discarded += frames;
        session->discarded_for = (uint8_t)reason;
    }
}

static uint64_t session_frames(const trp_gateway_session_t *session)
{
    return session->transport->frames != NULL
               ? session->transport->frames(session)
               : trp_output_frames(&session->output) + trp_conflation_len(session->latest);
}

troupe_traffic_t trp_gateway_session_traffic(const trp_gateway_session_t *session)
{
    troupe_traffic_t traffic = {
        .sessions = 1,
        .frames_in = session->frames_in,
        .frames_out = session->frames_out,
        .frames_refused = session->frames_refused,
        .bytes_in = session->bytes_in,
        .bytes_out = session->bytes_out,
        .waiting_size = trp_gateway_session_waiting(session),
        .sent = {.written = session->output.frames_written, .waiting = session_frames(session)},
    };
    traffic.sent.unsent[session->discarded_for] = session->frames_discarded;
    traffic.sent.unsent[TROUPE_UNSENT_OVERTAKEN] = session->frames_overtaken;
    traffic.sent.unsent[TROUPE_UNSENT_REPLACED] = session->frames_replaced;
    return traffic;
}

troupe_datagram_drops_t trp_gateway_session_drops(const trp_gateway_session_t *session)
{
    troupe_datagram_drops_t drops = {0};
    if (session->transport->put != NULL) {
        drops.busy = session->peer.busy;
        drops.bad = session->peer.bad;
        drops.hasty = session->peer.hasty;
        drops.unconfirmed = session->peer.unconfirmed;
        drops.unsent = session->frames_discarded;
    }
    return drops;
}

troupe_session_info_t trp_gateway_session_info(const trp_gateway_session_t *session)
{
    const bool is_stopping = (session->cell->flags & TRP_CELL_STOPPING) != 0;
    return (troupe_session_info_t){
        .size = sizeof(troupe_session_info_t),
        .end = session->end == TROUPE_SESSION_OPEN && is_stopping ? TROUPE_SESSION_BY_ACTOR
                                                                  : session->end,
        .frames_in = session->frames_in,
        .frames_out = session->frames_out,
        .bytes_in = session->bytes_in,
        .bytes_out = session->bytes_out,
        .waiting_size = trp_gateway_session_waiting(session),
        .frames_refused = session->frames_refused,
        .dropped = trp_gateway_session_drops(session),
        .sent = trp_gateway_session_traffic(session).sent,
    };
}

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
};

const char *troupe_session_end_name(troupe_session_end_t end)
{
    return (size_t)end < TRP_ARRAY_LEN(end_names) ? end_names[end] : "?";
}

static const char *const unsent_names[] = {
    [TROUPE_UNSENT_OVERTAKEN] = "overtaken", [TROUPE_UNSENT_REPLACED] = "replaced",
    [TROUPE_UNSENT_SLOW] = "slow",           [TROUPE_UNSENT_LOST] = "lost",
    [TROUPE_UNSENT_LATE] = "late",           [TROUPE_UNSENT_STOPPED] = "stopped",
};

_Static_assert(TRP_ARRAY_LEN(unsent_names) == TROUPE_UNSENT_LEN, "each reason has its name");

const char *troupe_unsent_name(troupe_unsent_t reason)
{
    return (size_t)reason < TRP_ARRAY_LEN(unsent_names) ? unsent_names[reason] : "?";
}
