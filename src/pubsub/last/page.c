/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/page.h"

#include "base/number.h"
#include "pubsub/last/fetch.h"
#include "pubsub/last/values.h"
#include "pubsub/publish/publish.h"
#include "pubsub/remote.h"
#include "pubsub/subscribe/mediator.h"

/* The topics that a holder looks at for one page. Its other work waits meanwhile. */
constexpr uint32_t PAGE_SCAN_LEN = 65536;
/* The size of a page for a link that is full. The pages of many subscribers would otherwise overflow its queue. */
constexpr uint32_t PAGE_SIZE_WHEN_FULL = 16 * 1024;

static uint32_t page_cursor(uint32_t index, uint32_t id)
{
    return index << TRP_PAGE_INDEX_SHIFT | id;
}

/* ---- the end of a page ----------------------------------------------------------------------- */

static void page_on_end(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    if (shard != nullptr) {
        trp_fetch_take_end(shard, &TRP_PAYLOAD(trp_last_page_t, payload, size));
    }
}

static void page_post_end(trp_dispatcher_t *d, const trp_last_page_t *page)
{
    const uint32_t index = page->key >> TRP_PAGE_INDEX_SHIFT;
    if (index < d->runtime->len) {
        (void)trp_dispatcher_post(d, index, page_on_end, page, sizeof(*page));
    }
}

/* Releases the page's name. If the END is lost, the replay asks again. */
static void page_end(trp_pubsub_shard_t *shard, trp_last_page_t *page)
{
    trp_intern_unref(&shard->pubsub->names, &page->name);
    if (page->node == 0) {
        page_post_end(shard->d, page);
        return;
    }

    uint8_t bytes[TRP_PAGE_SIZE_MAX];
    const size_t size = trp_page_encode(&(trp_page_message_t){.page = *page}, bytes);
    (void)trp_link_control_send_reliably(shard->pubsub->link, page->node, TRP_SERVICE_PUBSUB, bytes, size);
}

/* ---- serving --------------------------------------------------------------------------------- */

/* Returns TROUPE_DROP_LEN, or why the value was not sent. */
static troupe_drop_t page_send(trp_pubsub_shard_t *shard, const trp_last_page_t *page,
                               const trp_route_cache_topic_t *topic, trp_publication_t what, uint64_t age_ns)
{
    const uint64_t token = trp_page_token(page->key, age_ns);
    if (page->node != 0) {
        uint8_t bytes[TRP_FLAT_BODY_PACKED_SIZE];
        trp_publish_pack_shared(shard, &what, bytes);
        return trp_remote_send_value(shard, topic, page->node, &what, token);
    }

    const uint8_t index = (uint8_t)(page->key >> TRP_PAGE_INDEX_SHIFT);
    if (index == shard->d->index) {
        trp_fetch_take_value(shard, topic, &what, token);
        return TROUPE_DROP_LEN;
    }

    const trp_routing_words_t words = {.route = TRP_ROUTE_VALUE, .token = token};
    if (!trp_publish_routed(shard, topic, index, &what, &words)) {
        return TROUPE_DROP_OVERLOAD;
    }
    return TROUPE_DROP_LEN;
}

/* Whether the link may take the same value later. */
static bool page_may_retry(troupe_drop_t reason)
{
    const bool lacks_room =
        reason == TROUPE_DROP_LINK_QUEUE_FULL || reason == TROUPE_DROP_OVERLOAD || reason == TROUPE_DROP_NO_MEMORY;
    const bool lacks_link =
        reason == TROUPE_DROP_NODE_UNREACHABLE || reason == TROUPE_DROP_UNKNOWN_NODE || reason == TROUPE_DROP_STOPPED;
    return lacks_room || lacks_link;
}

/* Adds the value of a topic if it matches. False: the page must end before it. */
static bool page_add(trp_pubsub_shard_t *shard, trp_last_page_t *page, uint32_t id, const trp_value_t *value)
{
    trp_route_cache_topic_t *topic = nullptr;
    if (page->len >= page->len_max || page->size_max == 0 ||
        trp_route_cache_resolve_any(&shard->cache, id, &topic) != TROUPE_OK) {
        return false;
    }
    if (page->name->space == TRP_SPACE_PATTERN &&
        !trp_pattern_matches(trp_atom_view(page->name), trp_atom_view(topic->name))) {
        return true;
    }

    trp_body_t *body = value->body;
    const trp_publication_t what = {
        .sender = value->sender, .shared = body, .size = (uint32_t)body->size, .type = body->type};
    const uint64_t age_ns = shard->d->now - trp_min(shard->d->now, value->stored_ns);
    const troupe_drop_t reason = page_send(shard, page, topic, what, age_ns);
    if (page_may_retry(reason)) {
        return false;
    }

    if (reason == TROUPE_DROP_LEN) {
        page->len++;
        page->size_max -= (uint32_t)trp_min(page->size_max, trp_body_weight(body));
    } else {
        page->lacks_value = true;
        trp_publish_dead_letter(shard, topic->name, &what, reason);
    }
    return true;
}

/* Sends this holder's values from the cursor on, and advances the cursor. Returns whether it has sent the last. */
static bool page_fill(trp_pubsub_shard_t *shard, trp_last_page_t *page)
{
    const bool is_pattern = page->name->space == TRP_SPACE_PATTERN;
    const uint64_t filter = trp_values_filter(trp_atom_view(page->name), is_pattern);

    uint32_t id = page->name->id;
    uint32_t last_end = id + 1;
    if (is_pattern) {
        id = page->cursor % (1u << TRP_PAGE_INDEX_SHIFT);
        last_end = trp_values_id_end(shard->pubsub->values);
    }
    const uint32_t end = (uint32_t)trp_min(last_end, id + PAGE_SCAN_LEN);

    trp_value_t value;
    for (; trp_values_next(shard, filter, &id, end, &value); id++) {
        const bool goes_on = page_add(shard, page, id, &value);
        trp_body_unref(value.body);
        if (!goes_on) {
            break;
        }
    }

    page->cursor = page_cursor(shard->d->index, id);
    return id == last_end;
}

static void page_pass_on(trp_pubsub_shard_t *shard, trp_last_page_t *page);

static void page_serve(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_last_page_t page = TRP_PAYLOAD(trp_last_page_t, payload, size);
    if (shard == nullptr) {
        return; /* The node stops, and its names go with it. */
    }

    (void)trp_dispatcher_now_exact(d);
    if (page.node != 0 && !trp_link_has_room(shard->pubsub->link, d, page.node)) {
        page.size_max = (uint32_t)trp_min(page.size_max, PAGE_SIZE_WHEN_FULL);
    }

    if (page_fill(shard, &page)) {
        page.cursor = page_cursor(d->index + 1, 0);
        page_pass_on(shard, &page);
    } else {
        page_end(shard, &page);
    }
}

/* Gives the page, with a reference to its name, to the first holder from its cursor on. */
static void page_pass_on(trp_pubsub_shard_t *shard, trp_last_page_t *page)
{
    const uint32_t len = shard->d->runtime->len;
    uint32_t index = page->cursor >> TRP_PAGE_INDEX_SHIFT;
    while (index < len && !trp_values_has_holder(shard->pubsub->values, index)) {
        index++;
        page->cursor = page_cursor(index, 0);
    }

    if (index >= len) {
        page->cursor = TRP_PAGE_CURSOR_END;
    } else if (trp_dispatcher_post(shard->d, index, page_serve, page, sizeof(*page)) == TROUPE_OK) {
        return;
    }
    page_end(shard, page);
}

/* ---- receiving ------------------------------------------------------------------------------- */

void trp_last_page_serve_own(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_last_page_t page = TRP_PAYLOAD(trp_last_page_t, payload, size);
    if (shard != nullptr) {
        page_pass_on(shard, &page);
    }
}

/* If a page cannot be served now, it ends at once with the same cursor. */
static void page_answer(trp_pubsub_shard_t *shard, trp_page_message_t *message)
{
    trp_last_page_t *page = &message->page;

    /* Until the subscription is in effect here, a publish after the page would not come live. */
    if (trp_mediator_has_applied(shard->pubsub->mediator, page->node, message->version) &&
        trp_intern_add(&shard->pubsub->names, message->space, message->name, &page->name) == TROUPE_OK) {
        page_pass_on(shard, page);
    } else {
        page_end(shard, page);
    }
}

void trp_last_page_receive(trp_dispatcher_t *d, uint64_t node, trp_view_t bytes)
{
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_page_message_t message;
    if (shard == nullptr || !trp_page_decode(bytes, &message)) {
        return;
    }

    message.page.node = node;
    if (message.name.size == 0) {
        page_post_end(d, &message.page);
    } else {
        page_answer(shard, &message);
    }
}
