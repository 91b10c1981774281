/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/flood.h"

#include <inttypes.h>

#define FLOOD_SEEDS 32u /* In each run of so many seeds, those from FIRST to LAST have a flood. */
#define FLOOD_SEED_FIRST 13u
#define FLOOD_SEED_LAST 18u
#define FLOOD_LEN 1400u /* More than a mailbox holds. */
#define FLOOD_SIZE 60000u
#define FLOOD_AHEAD_MAX 800u /* The watermark and the link's queue, and half as much again. */
#define FLOOD_WORK_MS 5u
#define FLOOD_CALM_MS 10000u /* After a fault. */

typedef struct flood_head {
    uint64_t number;
    uint64_t previous_ms; /* When the message before was sent. */
} flood_head_t;

typedef struct flooder {
    life_t *life;
    troupe_topic_t topic;
    uint64_t received; /* The number of the last message. */
} flooder_t;

static uint64_t flood_sent;
static uint64_t flood_sent_ms;

static bool flood_is_calm_since(uint64_t since_ms)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault->at_ms <= record_now() && fault->at_ms + fault->duration_ms + FLOOD_CALM_MS >= since_ms) {
            return false;
        }
    }
    return true;
}

static troupe_err_t flood_publish(troupe_actor_t *self, const flooder_t *flooder)
{
    static flood_head_t body[FLOOD_SIZE / sizeof(flood_head_t)];
    troupe_topic_info_t info;
    MUST(troupe_topic_count(troupe_actor_node(self), flooder->topic, &info));
    if (flood_sent == FLOOD_LEN) {
        return TROUPE_OK;
    }
    if (info.subscribers_others != 1 || !flood_is_calm_since(record_now())) {
        if (!flood_is_calm_since(record_now())) {
            record_check("flow", false, EXCUSE_RECENT_FAULT);
        }
        return troupe_timer_once(self, 1, 100, TROUPE_TYPE_TEXT, NULL, 0);
    }
    body[0] = (flood_head_t){++flood_sent, flood_sent_ms};
    flood_sent_ms = record_now();
    MUST(troupe_publish(self, flooder->topic, TROUPE_TYPE_BYTES, body, sizeof(body)));
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, NULL, 0);
}

static troupe_err_t flood_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    flooder_t *flooder = state;
    if (record.is_over || !record_may_send(flooder->life) || message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        return TROUPE_OK;
    }
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return flood_publish(self, flooder);
    }
    const flood_head_t *head = message->body;
    if (flooder->received > 0 &&
        record_check("flow", head->number != flooder->received + 1 || flood_sent - head->number > FLOOD_AHEAD_MAX,
                     excuse_if(!flood_is_calm_since(head->previous_ms), EXCUSE_RECENT_FAULT))) {
        record_fail("flow", "the slow subscriber gets message %" PRIu64 " after %" PRIu64 ", of %" PRIu64, head->number,
                    flooder->received, flood_sent);
    }
    flooder->received = head->number;
    return troupe_hold(self, FLOOD_WORK_MS);
}

static troupe_err_t flood_init(troupe_actor_t *self, void *state, const void *args)
{
    flooder_t *flooder = state;
    *flooder = *(const flooder_t *)args;
    MUST(troupe_topic_open(troupe_actor_node(self), "flood", 5, NULL, &flooder->topic));
    return flooder->life->host == 0 ? flood_publish(self, flooder) : troupe_subscribe(self, flooder->topic, NULL);
}

void flood_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "flooder",
                                               .state_size = sizeof(flooder_t),
                                               .init = flood_init,
                                               .receive = flood_receive};
    const flooder_t flooder = {.life = life};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &flooder, .args_size = sizeof(flooder)};
    const uint64_t place = record.plan->seed % FLOOD_SEEDS;
    if (place < FLOOD_SEED_FIRST || place > FLOOD_SEED_LAST) {
        record_check("flow", false, EXCUSE_NOT_SAMPLED);
    } else if (life->host <= 1) {
        troupe_err_t err = troupe_node_spawn(node, &behavior, &spawn, NULL);
        record_must_start(life, err);
    }
}
