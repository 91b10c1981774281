/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The public face of protocols in use: dispatching, and looking at counters. */

#include <string.h>

#include "base/attr.h"
#include "net/protocol/pipeline.h"

static const char *const outcome_names[TROUPE_OUTCOME_LEN] = {
    [TROUPE_OUTCOME_HANDLED] = "handled",     [TROUPE_OUTCOME_ANSWERED] = "answered",
    [TROUPE_OUTCOME_STOPPED] = "stopped",     [TROUPE_OUTCOME_UNKNOWN] = "unknown",
    [TROUPE_OUTCOME_MALFORMED] = "malformed", [TROUPE_OUTCOME_FORBIDDEN] = "forbidden",
    [TROUPE_OUTCOME_LIMITED] = "limited",     [TROUPE_OUTCOME_FAILED] = "failed",
};

const char *troupe_outcome_name(troupe_outcome_t outcome)
{
    return (size_t)outcome < TRP_ARRAY_LEN(outcome_names) ? outcome_names[outcome] : "?";
}

/* What an actor has told a session is no reason to end its client's connection. */
static TRP_NOINLINE troupe_err_t dispatch_not_frame(const troupe_protocol_t *protocol,
                                                    uint32_t dispatcher)
{
    trp_protocol_stats_row_t *nobody =
        trp_protocol_stats_at(&protocol->counts, dispatcher, protocol->len);
    atomic_fetch_add_explicit(&nobody->not_frames, 1, memory_order_relaxed);
    return TROUPE_OK;
}

troupe_err_t troupe_protocol_dispatch(const troupe_protocol_t *protocol, troupe_actor_t *self,
                                      troupe_protocol_session_t *session, void *state,
                                      const troupe_message_t *message)
{
    if (protocol == NULL || !protocol->is_built || self == NULL || session == NULL ||
        message == NULL) {
        return TROUPE_EINVAL;
    }
    if (!troupe_is_inside(self)) {
        return TROUPE_ETHREAD;
    }
    if (TRP_UNLIKELY(!troupe_message_is_frame(message))) {
        return dispatch_not_frame(protocol, troupe_dispatcher(self));
    }
    trp_run_site_t site = {self, troupe_dispatcher(self), troupe_now(self)};
    return trp_pipeline_run(protocol, &site, session, state, message);
}

/* ---- counters -------------------------------------------------------------------------------- */

troupe_err_t troupe_protocol_get(const troupe_protocol_t *protocol,
                                 troupe_protocol_info_t *ret_info)
{
    if (protocol == NULL || !protocol->is_built || ret_info == NULL ||
        ret_info->size != sizeof(*ret_info)) {
        return TROUPE_EINVAL;
    }
    memset(ret_info, 0, sizeof(*ret_info));
    ret_info->size = sizeof(*ret_info);
    for (uint32_t row = 0; row <= protocol->len; row++) {
        troupe_handler_info_t info;
        uint64_t lost = 0;
        trp_protocol_stats_sum(&protocol->counts, row, &info, &lost);
        for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
            ret_info->counts[i] += info.counts[i];
        }
        ret_info->answers_lost += lost;
    }
    ret_info->not_frames = trp_protocol_stats_not_frames(&protocol->counts);
    return TROUPE_OK;
}

troupe_err_t troupe_handler_get(const troupe_protocol_t *protocol, troupe_key_t key,
                                troupe_handler_info_t *ret_info)
{
    uint64_t lost = 0;
    if (protocol == NULL || !protocol->is_built || ret_info == NULL ||
        ret_info->size != sizeof(*ret_info) ||
        (!trp_protocol_is_numbered(protocol) && key.name == NULL)) {
        return TROUPE_EINVAL;
    }
    uint32_t row = trp_protocol_is_numbered(protocol)
                       ? trp_key_numbers_find(&protocol->numbers, key.number)
                       : trp_key_names_find(&protocol->names, trp_view_from_string(key.name));
    if (row == TRP_ROW_NONE) {
        return TROUPE_ENOENT;
    }
    trp_protocol_stats_sum(&protocol->counts, row, ret_info, &lost);
    ret_info->size = sizeof(*ret_info);
    return TROUPE_OK;
}
