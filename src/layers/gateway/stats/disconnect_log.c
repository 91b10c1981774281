/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/stats/disconnect_log.h"

#include "actor/api/stats.h"
#include "base/text.h"
#include "gateway/limits.h"
#include "gateway/sockaddr.h"

typedef struct disconnect {
    const struct sockaddr *client;
    troupe_session_end_t end; /* TROUPE_SESSION_OPEN: it was refused. */
    const char *text;
    bool is_normal;
} disconnect_t;

static void disconnect_write(trp_disconnect_log_t *own, const trp_session_origin_t *source,
                             const disconnect_t *disconnect)
{
    trp_log_t *log = own->d->runtime->log;
    troupe_log_level_t level = disconnect->is_normal ? TROUPE_LOG_DEBUG : TROUPE_LOG_INFO;
    if (disconnect->end == TROUPE_SESSION_SLOW) { /* The client has lost messages. */
        level = TROUPE_LOG_WARN;
    }

    if (!trp_log_is_on(log, TROUPE_LOG_GATEWAY, level)) {
        return;
    }

    uint64_t suppressed = 0;
    if (!trp_log_is_on(log, TROUPE_LOG_GATEWAY, TROUPE_LOG_DEBUG) &&
        !trp_log_limit_pass(&own->limits[disconnect->end], own->d->now, TRP_LOG_LIMIT_NS, &suppressed)) {
        return;
    }

    const char *reason = "refused";
    if (disconnect->end != TROUPE_SESSION_OPEN) {
        reason = troupe_session_end_name(disconnect->end);
    }

    char client[TROUPE_CLIENT_ADDRESS_SIZE];
    trp_sockaddr_format(disconnect->client, trp_sockaddr_client_size(disconnect->client), client, sizeof(client));
    trp_log_write(log, TROUPE_LOG_GATEWAY, level, "client.disconnected",
                  "peer=%s at=%s reason=%s text=%s suppressed=%llu", client, source->address, reason, disconnect->text,
                  (unsigned long long)suppressed);
}

void trp_disconnect_log_refusal(trp_disconnect_log_t *log, const trp_session_origin_t *source,
                                const struct sockaddr *client, const char *text)
{
    disconnect_write(log, source, &(disconnect_t){.client = client, .text = text});
}

static const char *end_explain(const trp_disconnect_t *ended)
{
    switch (ended->end) {
    case TROUPE_SESSION_LOST:
        return "the client has gone without closing in order, or has taken nothing for stall_ms";
    case TROUPE_SESSION_FRAME_LARGE:
        return "see frame_size_max";
    case TROUPE_SESSION_OVERLOAD:
        return "see limits.memory";
    case TROUPE_SESSION_IDLE:
        return "see idle_ms and first_frame_ms";
    case TROUPE_SESSION_UNANSWERED:
        return "see heartbeat.answer_ms, or handshake_ms for a guard";
    case TROUPE_SESSION_FRAME_SLOW:
        return "see frame_ms";
    case TROUPE_SESSION_SLOW:
        return "see send_size_max, limits.output, troupe_session_trust, nats.unbounded_pacing and "
               "a hub's broadcast_ms";
    case TROUPE_SESSION_REVOKED:
        return "the client's credentials are no longer accepted";
    default:
        return ended->has_failed ? "the actor has failed" : "";
    }
}

void trp_disconnect_log_end(trp_disconnect_log_t *log, const trp_session_origin_t *source,
                            const trp_disconnect_t *ended)
{
    const troupe_session_end_t end = ended->end != TROUPE_SESSION_OPEN ? ended->end : TROUPE_SESSION_BY_ACTOR;
    disconnect_t disconnect = {
        .client = ended->client,
        .end = end,
        .text = end_explain(ended),
        .is_normal = end == TROUPE_SESSION_BY_CLIENT || (end == TROUPE_SESSION_BY_ACTOR && !ended->has_failed),
    };

    char text[TROUPE_CLOSE_REASON_SIZE_MAX + sizeof("close code 65535: ")];
    const uint32_t code = ended->close_code;
    if (code != 0) {
        (void)trp_text_format(text, sizeof(text), "close code %u: %.*s", (unsigned)code, (int)ended->close_reason.size,
                              ended->close_reason.data);
        disconnect.text = text;
        disconnect.is_normal = end == TROUPE_SESSION_BY_CLIENT || code == TROUPE_CLOSE_NORMAL;
    }

    disconnect_write(log, source, &disconnect);
}

/* ---- failure events -------------------------------------------------------------------------- */

void trp_failure_events_raise(trp_failure_events_t *limit, trp_dispatcher_t *d, const trp_failure_events_item_t *item)
{
    static const trp_token_bucket_t rate = {.per_s = TRP_GATEWAY_NEWS_PER_S, .burst = TRP_GATEWAY_NEWS_PER_S};
    if (!trp_events_wanted(d, TROUPE_EVENT_GATEWAY)) {
        return;
    }

    if (limit != nullptr && !trp_token_bucket_take(&rate, &limit->fill, 1, trp_dispatcher_now(d))) {
        limit->unreported++;
        return;
    }

    char text[TROUPE_EVENT_TEXT_SIZE];
    size_t size = trp_text_format(text, sizeof(text), "%s: %s", item->other, item->text);
    troupe_event_t event;
    trp_event_init(&event, TROUPE_EVENT_GATEWAY, text, size);
    event.reason = item->kind;
    event.count = 1;
    event.target = trp_dispatcher_ref(d, item->who);

    if (limit != nullptr) {
        event.count += limit->unreported;
        limit->unreported = 0;
    }

    trp_events_raise(d, &event);
}
