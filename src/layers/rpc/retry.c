/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/retry.h"

#include <troupe/call.h>

static_assert(TROUPE_ATTEMPTS_MAX == 9, "the header has one digit");

/* The header is parsed only here, so a successful call pays nothing for it. */
static bool retry_has_attempts(const trp_attempt_t *attempt, trp_view_t headers)
{
    const troupe_text_t max = trp_headers_find(headers, TRP_HEADER_ATTEMPTS_MAX);
    if (max.size == 1 && max.data[0] >= '1' && max.data[0] <= '9') {
        return attempt->tries + attempt->repeats < (uint32_t)(max.data[0] - '0');
    }
    return attempt->tries < TRP_TRIES_MAX;
}

trp_retry_t trp_retry_decide(trp_attempt_t *attempt, troupe_err_t error)
{
    const bool may_have_begun = error == TROUPE_EUNREACHABLE;
    if (error == TROUPE_ETIMEOUT || (may_have_begun && !attempt->may_repeat)) {
        return TRP_RETRY_NONE;
    }

    const trp_view_t frame = trp_view_make(attempt->request.data, attempt->request.size);
    trp_request_t head;
    trp_view_t headers;
    trp_view_t body;
    if (trp_request_get(frame, &head, &headers, &body) != TROUPE_OK) {
        return TRP_RETRY_NONE;
    }

    /* The actor that has ended may be only an instance. Another host would then create a second one for its key. */
    const bool has_ended = error == TROUPE_ENOACTOR || error == TROUPE_ESTOPPED;
    const bool stays = attempt->key_hash != 0 && has_ended && attempt->repeats < TRP_REPEATS_MAX;
    if (stays) {
        attempt->repeats++;
    } else {
        attempt->tries++;
    }

    if (!retry_has_attempts(attempt, headers)) {
        return TRP_RETRY_NONE;
    }
    if (stays) {
        return TRP_RETRY_SAME_HOST;
    }

    /* A session holds state, so it leaves only a host that is lost. A key moves only when the directory changes. */
    const bool is_host_lost = has_ended || error == TROUPE_EUNREACHABLE || error == TROUPE_ENODE;
    const bool is_session = (head.flags & TRP_REQUEST_OWN_KEY) != 0;
    if (attempt->key_hash == 0 || (is_session && is_host_lost)) {
        return TRP_RETRY_ELSEWHERE;
    }
    return TRP_RETRY_IF_MOVED;
}
