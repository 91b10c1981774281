/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The names of the reasons for which a session ends, or a frame is not sent. */

#include <troupe/session.h>

#include "base/attr.h"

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
