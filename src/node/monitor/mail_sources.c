/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/mail_sources.h"

#include <string.h>

#include "base/text.h"
#include "pubsub/publish/slow_subscriber.h"

constexpr float SOURCES_NAMED_SHARE = 0.1f;

static const trp_subscription_t *sources_first_subscription(const troupe_actor_t *cell)
{
    const trp_pubsub_shard_t *shard = trp_pubsub_shard_of(cell->dispatcher);
    if (shard == nullptr) {
        return nullptr;
    }
    return trp_subscription_first(&shard->cache, cell->id);
}

/* A list such as "orders, prices and 3 more". */
typedef struct sources_list {
    char *text;
    size_t size;
    uint32_t left_out;
} sources_list_t;

static void sources_list_add(sources_list_t *list, const trp_subscription_t *subscription)
{
    if (list->left_out > 0) {
        list->left_out++;
        return;
    }

    char label[TRP_LABEL_SIZE];
    const char *comma = list->size > 0 ? ", " : "";
    const size_t label_size = strlen(trp_label_of_name(label, trp_atom_view(subscription->name)));
    if (list->size + strlen(comma) + label_size >= TRP_LABEL_SIZE) {
        list->left_out++;
        return;
    }

    list->size += trp_text_format(list->text + list->size, TRP_LABEL_SIZE - list->size, "%s%s", comma, label);
}

static void sources_list_end(const sources_list_t *list)
{
    list->text[list->size] = '\0';
    if (list->left_out > 0) {
        (void)trp_text_format(list->text + list->size, TRP_MAIL_TOPICS_SIZE - list->size, " and %u more",
                              list->left_out);
    }
}

void trp_mail_sources_write(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE])
{
    sources_list_t list = {.text = out};
    for (const trp_subscription_t *next = sources_first_subscription(cell); next != nullptr; next = next->actor_next) {
        const float share = trp_samples_share(&trp_pubsub_shard_of(cell->dispatcher)->samples, cell, next);
        if (trp_slow_subscriber_is_dropping(next) || share >= SOURCES_NAMED_SHARE) {
            sources_list_add(&list, next);
        }
    }

    sources_list_end(&list);
}

void trp_mail_sources_write_all(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE])
{
    sources_list_t list = {.text = out};
    for (const trp_subscription_t *next = sources_first_subscription(cell); next != nullptr; next = next->actor_next) {
        sources_list_add(&list, next);
    }
    sources_list_end(&list);
}

bool trp_mail_sources_are_skipped(const troupe_actor_t *cell)
{
    const trp_subscription_t *next = sources_first_subscription(cell);
    while (next != nullptr && !trp_slow_subscriber_is_dropping(next)) {
        next = next->actor_next;
    }
    return next != nullptr && !trp_mailbox_hinders_senders(cell);
}
