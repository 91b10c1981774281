/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/stats/failure_events.h"

#include "actor/api/stats.h"
#include "base/text.h"
#include "gateway/limits.h"

void trp_failure_events_raise(trp_failure_events_t *limit, trp_dispatcher_t *d,
                              const trp_failure_events_item_t *item)
{
    static const trp_token_bucket_t rate = {TRP_GATEWAY_NEWS_PER_S, TRP_GATEWAY_NEWS_PER_S};
    char text[TROUPE_EVENT_TEXT_SIZE];
    troupe_event_t event;
    if (!trp_events_wanted(d, TROUPE_EVENT_GATEWAY)) {
        return;
    }
    if (limit != NULL && !trp_token_bucket_take(&rate, &limit->fill, 1, trp_dispatcher_now(d))) {
        limit->unreported++;
        return;
    }
    size_t size = trp_text_format(text, sizeof(text), "%s: %s", item->other, item->text);
    trp_event_init(&event, TROUPE_EVENT_GATEWAY, text, size);
    event.reason = item->kind;
    event.count = 1;
    event.target = trp_dispatcher_ref(d, item->who);
    if (limit != NULL) {
        event.count += limit->unreported;
        limit->unreported = 0;
    }
    trp_events_raise(d, &event);
}
