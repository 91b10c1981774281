/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/lookout.h"

#include <string.h>

#include "actor/events.h"
#include "base/attr.h"
#include "base/clock.h"
#include "base/text.h"
#include "net/gateway/limits.h"

static const char *const news_texts[] = {
    [TROUPE_NEWS_OPENED] = "listens",
    [TROUPE_NEWS_DRAINING] = "drains",
    [TROUPE_NEWS_CLOSED] = "closed",
    [TROUPE_NEWS_FULL] = "refuses clients, there are too many",
    [TROUPE_NEWS_ADDRESS_FULL] = "refuses clients, too many from one address",
    [TROUPE_NEWS_OVERLOAD] = "has no memory for clients",
    [TROUPE_NEWS_HANDSHAKES] = "sees TLS handshakes fail",
    [TROUPE_NEWS_SLOW] = "sends clients away that do not read",
};

_Static_assert(TRP_ARRAY_LEN(news_texts) == TROUPE_NEWS_FULL + TRP_LOOKOUT_LEN,
               "each episode has its words");

/* ---- telling --------------------------------------------------------------------------------- */

static void lookout_tell(const trp_lookout_t *lookout, uint32_t news, uint64_t count)
{
    trp_dispatcher_t *d = lookout->d;
    const trp_source_t *source = &lookout->listener->source;
    const bool is_over = (news & TROUPE_NEWS_OVER) != 0;
    const char *text = news_texts[news & ~(uint32_t)TROUPE_NEWS_OVER];
    troupe_event_t event;
    TRP_LOG(d->channel_set.runtime->log, TROUPE_LOG_GATEWAY,
            count > 0 && !is_over ? TROUPE_LOG_WARN : TROUPE_LOG_INFO, "listener.news",
            "listener=%s text=\"%s\" over=%s count=%llu", source->address, text,
            is_over ? "yes" : "no", (unsigned long long)count);
    if (!trp_events_wanted(d, TROUPE_EVENT_GATEWAY)) {
        return;
    }
    trp_event_init(&event, TROUPE_EVENT_GATEWAY, NULL, 0);
    event.reason = news;
    event.count = count;
    event.target = trp_dispatcher_ref(d, lookout->listener->id);
    (void)trp_text_format(event.text, sizeof(event.text), "%s %s%s", source->address, text,
                          is_over ? ": over" : "");
    event.text_size = (uint32_t)strlen(event.text);
    trp_events_raise(d, &event);
}

/* ---- looking --------------------------------------------------------------------------------- */

static uint64_t lookout_load(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

static uint64_t lookout_count(const trp_gateway_listener_t *listener, uint32_t news)
{
    const trp_source_t *source = &listener->source;
    switch (news) {
    case TROUPE_NEWS_FULL:
        return lookout_load(&source->refused_full);
    case TROUPE_NEWS_ADDRESS_FULL:
        return lookout_load(&listener->refused_address);
    case TROUPE_NEWS_HANDSHAKES:
        return lookout_load(&source->handshakes_failed);
    case TROUPE_NEWS_SLOW:
        return lookout_load(&source->past.ended[TROUPE_SESSION_SLOW]);
    default:
        return lookout_load(&source->refused_memory) +
               lookout_load(&source->past.ended[TROUPE_SESSION_OVERLOAD]);
    }
}

static void lookout_follow(const trp_lookout_t *lookout, trp_episode_t *episode, uint32_t news)
{
    uint64_t now = lookout_count(lookout->listener, news);
    uint64_t more = now - episode->seen;
    episode->seen = now;
    episode->quiet = more > 0 ? 0 : episode->quiet + 1;
    if (more > 0 && episode->count == 0) {
        lookout_tell(lookout, news, more);
    }
    episode->count += more;
    if (episode->count > 0 && episode->quiet == TRP_GATEWAY_QUIET_LEN) {
        lookout_tell(lookout, news | TROUPE_NEWS_OVER, episode->count);
        episode->count = 0;
    }
}

static void lookout_look(trp_lookout_t *lookout)
{
    if (!lookout->has_told_draining && trp_source_is_draining(&lookout->listener->source)) {
        lookout->has_told_draining = true;
        lookout_tell(lookout, TROUPE_NEWS_DRAINING, 0);
    }
    for (uint32_t i = 0; i < TRP_LOOKOUT_LEN; i++) {
        lookout_follow(lookout, &lookout->episodes[i], TROUPE_NEWS_FULL + i);
    }
}

static void lookout_set(trp_lookout_t *lookout)
{
    trp_alarm_set(lookout->d, &lookout->alarm,
                  trp_dispatcher_now(lookout->d) + trp_clock_from_ms(TRP_GATEWAY_LOOKOUT_MS));
}

static void lookout_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_lookout_t *lookout = TRP_CONTAINER_OF(alarm, trp_lookout_t, alarm);
    lookout_look(lookout);
    lookout_set(lookout);
}

void trp_lookout_begin(trp_lookout_t *lookout, trp_dispatcher_t *d,
                       trp_gateway_listener_t *listener)
{
    lookout->d = d;
    lookout->listener = listener;
    lookout->alarm.fn = lookout_on_alarm;
    lookout_tell(lookout, TROUPE_NEWS_OPENED, 0);
    lookout_set(lookout);
}

/* What has begun since the last look is not forgotten. */
void trp_lookout_end(trp_lookout_t *lookout)
{
    trp_alarm_cancel(lookout->d, &lookout->alarm);
    lookout_look(lookout);
    lookout_tell(lookout, TROUPE_NEWS_CLOSED, 0);
}
