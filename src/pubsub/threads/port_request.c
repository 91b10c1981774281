/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/threads/port_request.h"

void trp_port_request_send(troupe_actor_t *self, trp_route_cache_topic_t *topic,
                           trp_publication_t what, const trp_async_ask_t *request)
{
    trp_dispatcher_t *d = self->dispatcher;
    what.sender = trp_answer_open_ask(self, request, 0, what.type);
    if (what.sender == 0) {
        return;
    }
    what.deadline = trp_ask_deadline(d, what.sender);
    what.sender =
        trp_topic_request_begin(trp_pubsub_shard_of(d), topic, what.sender, request->many);
    trp_publish_to(trp_pubsub_shard_of(d), topic, &what, TROUPE_TO_ALL, &(trp_choice_t){0});
}
