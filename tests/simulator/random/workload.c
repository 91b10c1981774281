/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The worker and the servant of each node. */

#include "simulator/random/workload.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/topics.h>

#include "actor/api/send.h"
#include "base/number.h"
#include "base/random.h"
#include "load.troupe.h"
#include "simulator/random/membership.h"

#define WORKLOAD_TICK_MS 700u
#define WORKLOAD_TIMEOUT_MS 3000u
#define WORKLOAD_LATE_MS 1000u /* A result may come so long after its deadline. */
/* A silent connection is noticed within 5 s. Then it is dialled again. */
#define WORKLOAD_DELIVERY_MS 8000u
/* By then a member has either told of its subscriptions, or is known to lack a link. */
#define WORKLOAD_KNOWN_MS 20000u
#define WORKLOAD_LARGE_SIZE 70000u /* It crosses a link in chunks. */
#define WORKLOAD_REQUESTS_MAX 65536u
#define WORKLOAD_ENTRIES_MAX 4096u
#define WORKLOAD_AUDIT_TRIES 20u
#define WORKLOAD_NS_PER_MS 1000000u

static const char *const topic_names[RECORD_TOPICS] = {"all", "red", "blue"};
static const troupe_text_t history_name = {"log", 3};

typedef enum note_kind { NOTE_PUBLISH, NOTE_TELL, NOTE_ASK, NOTE_REPLY } note_kind_t;
static const char *const note_names[] = {"a publish", "a tell", "an ask", "a reply"};

/* The head of every body. It has no padding. */
typedef struct note {
    uint32_t kind;
    uint32_t sender; /* Its life. */
    uint64_t stamp;  /* Counts all that the sender sends. */
    uint64_t number; /* TELL: counts the tells to this receiver. ASK: the request. An entry: 1 after the last fault. */
    uint64_t sent_ms;
} note_t;

/* An ask or a call. */
typedef struct request {
    const life_t *life;
    uint64_t deadline_ns; /* On the clock of its node. */
    bool has_result;
    bool is_served;
} request_t;

/* A tell that is under way. */
typedef struct tell {
    const life_t *sender;
    const life_t *receiver;
    uint64_t number;
    uint64_t sent_ms;
} tell_t;

typedef struct entry {
    troupe_history_position_t position;
    note_t note;
} entry_t;

typedef struct worker {
    life_t *life;
    trp_random_t random;
    troupe_type_t note_type;
    troupe_type_t event_type;
    uint64_t stamp;
    uint64_t ticked_ns;
    uint32_t first_open;          /* No earlier request of this worker is open. */
    bool knows[RECORD_LIVES_MAX]; /* It has had a publish of that life. */
    troupe_history_position_t position;
    note_t confirming; /* The confirmed publish that has no answer yet; else its stamp is 0. */
} worker_t;

static request_t requests[WORKLOAD_REQUESTS_MAX];
static uint32_t requests_len;
static tell_t tells[WORKLOAD_REQUESTS_MAX];
static uint32_t tells_len;
static entry_t entries[WORKLOAD_ENTRIES_MAX];
static uint32_t entries_len;
static uint64_t converged_stamps[RECORD_LIVES_MAX];

/* ---- order ----------------------------------------------------------------------------------- */

static void check_order(const worker_t *worker, const note_t *note)
{
    life_t *sender = record.lives[note->sender];
    stream_t *stream = &sender->streams[worker->life->index];
    record.outcome->messages++;
    if (record_check("order", note->stamp <= stream->last_stamp, EXCUSE_NONE)) {
        record_fail("order", "node %u gets message %" PRIu64 " (%s) of node %u after %" PRIu64, worker->life->host,
                    note->stamp, note_names[note->kind], sender->host, stream->last_stamp);
    }
    stream->last_stamp = note->stamp;
}

/* ---- every ask and call has one result ------------------------------------------------------- */

static request_t *request_open(troupe_actor_t *self, life_t *life)
{
    MUST(requests_len < WORKLOAD_REQUESTS_MAX ? TROUPE_OK : TROUPE_EFULL);
    request_t *request = &requests[requests_len++];
    request->life = life;
    request->deadline_ns = troupe_now(self) + (uint64_t)WORKLOAD_TIMEOUT_MS * WORKLOAD_NS_PER_MS;
    life->requests_open++;
    return request;
}

static void request_close(life_t *life, request_t *request)
{
    if (record_check("one-result", request->has_result, EXCUSE_NONE)) {
        record_fail("one-result", "a request of node %u has a second result", life->host);
    }
    request->has_result = true;
    life->requests_open--;
}

static troupe_err_t request_end(troupe_actor_t *self, life_t *life, request_t *request, troupe_err_t error,
                                uint64_t number)
{
    request_close(life, request);
    if (record_check("one-result",
                     error == TROUPE_OK && (number != (uint64_t)(request - requests) || !request->is_served),
                     EXCUSE_NONE)) {
        record_fail("one-result", "a request of node %u has the reply to another", life->host);
    }
    if (record_check("one-result", error == TROUPE_ETIMEOUT && troupe_now(self) < request->deadline_ns, EXCUSE_NONE)) {
        record_fail("one-result", "a request of node %u times out %" PRIu64 " us early", life->host,
                    (request->deadline_ns - troupe_now(self)) / 1000);
    }
    return TROUPE_OK;
}

static void request_serve(uint64_t number)
{
    if (record_check("at-most-once", number >= requests_len || requests[number].is_served, EXCUSE_NONE)) {
        record_fail("at-most-once", "request %" PRIu64 " is served twice", number);
        return;
    }
    requests[number].is_served = true;
}

/* Judges by the tick before, because timers that were due during a pause fire in any order. */
static void requests_check(worker_t *worker)
{
    while (worker->first_open < requests_len &&
           (requests[worker->first_open].life != worker->life || requests[worker->first_open].has_result)) {
        worker->first_open++;
    }
    if (record_check("one-result",
                     worker->first_open < requests_len &&
                         requests[worker->first_open].deadline_ns + WORKLOAD_LATE_MS * WORKLOAD_NS_PER_MS <
                             worker->ticked_ns,
                     EXCUSE_NONE)) {
        record_fail("one-result", "a request of node %u has no result", worker->life->host);
    }
}

static troupe_err_t on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    const note_t *note = reply->error == TROUPE_OK ? reply->message.body : NULL;
    if (note != NULL) {
        check_order(state, note);
    }
    return request_end(self, ((worker_t *)state)->life, context, reply->error, note != NULL ? note->number : 0);
}

static troupe_err_t on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    const load_number_t *number = load_mirror_echo_result(result);
    return request_end(self, ((worker_t *)state)->life, context, result->error,
                       number != NULL ? (uint64_t)number->value : 0);
}

static troupe_err_t serve_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *number)
{
    (void)self;
    (void)state;
    request_serve((uint64_t)number->value);
    return load_mirror_echo_reply(call, number);
}

/* ---- sending --------------------------------------------------------------------------------- */

static note_t worker_note(worker_t *worker, note_kind_t kind, uint64_t number)
{
    return (note_t){kind, worker->life->index, ++worker->stamp, number, record_now()};
}

/* A member whose worker is known, or NULL. */
static const life_t *worker_pick_peer(worker_t *worker)
{
    const life_t *chosen = NULL;
    uint64_t seen = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const opinion_t *opinion = &worker->life->opinions[i];
        if (worker->knows[i] && opinion->is_member && !opinion->is_down &&
            trp_random_below(&worker->random, ++seen) == 0) {
            chosen = record.lives[i];
        }
    }
    return chosen;
}

static void worker_tell(troupe_actor_t *self, worker_t *worker, const life_t *peer, size_t size)
{
    static unsigned char bodies[PLAN_NODES_MAX][WORKLOAD_LARGE_SIZE];
    unsigned char *body = bodies[worker->life->host];
    note_t note = worker_note(worker, NOTE_TELL, ++worker->life->streams[peer->index].told);
    worker->life->streams[peer->index].told_ms = note.sent_ms;
    uint64_t *bulk = &worker->life->streams[peer->index].bulk;
    *bulk = *bulk << 1 | (size == WORKLOAD_LARGE_SIZE);
    memcpy(body, &note, sizeof(note));
    MUST(tells_len < TRP_ARRAY_LEN(tells) ? TROUPE_OK : TROUPE_EFULL);
    tells[tells_len++] = (tell_t){worker->life, peer, note.number, note.sent_ms};
    MUST(troupe_tell(self, peer->worker, worker->note_type, body, size));
}

static void worker_ask(troupe_actor_t *self, worker_t *worker, const life_t *peer)
{
    request_t *request = request_open(self, worker->life);
    note_t note = worker_note(worker, NOTE_ASK, (uint64_t)(request - requests));
    MUST(
        troupe_ask(self, peer->worker, worker->note_type, &note, sizeof(note), WORKLOAD_TIMEOUT_MS, on_reply, request));
}

static void worker_call(troupe_actor_t *self, worker_t *worker)
{
    request_t *request = request_open(self, worker->life);
    const load_number_t number = {.value = request - requests};
    if (load_mirror_echo_ask(self, worker->life->proxy, &number, NULL, on_result, request) != TROUPE_OK) {
        request_close(worker->life, request); /* There is no call, so a result would be a second. */
    }
}

static void worker_toggle(troupe_actor_t *self, life_t *life, uint64_t topic)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = true;
    life->is_subscribed[topic] = !life->is_subscribed[topic];
    MUST(life->is_subscribed[topic] ? troupe_subscribe(self, life->topics[topic], &options)
                                    : troupe_unsubscribe(self, life->topics[topic], &options));
}

static void worker_publish(troupe_actor_t *self, worker_t *worker, uint64_t topic)
{
    note_t note = worker_note(worker, NOTE_PUBLISH, 0);
    MUST(troupe_publish(self, worker->life->topics[topic], worker->note_type, &note, sizeof(note)));
    worker->life->published_stamp = note.stamp;
}

/* One at a time, to the topic that every worker subscribes to. */
static void worker_confirm(troupe_actor_t *self, worker_t *worker)
{
    troupe_body_t *body = NULL;
    if (worker->confirming.stamp != 0) {
        return;
    }
    worker->confirming = worker_note(worker, NOTE_PUBLISH, 0);
    MUST(troupe_body_create(self, worker->note_type, &worker->confirming, sizeof(note_t), &body));
    MUST(troupe_publish_confirmed(self, worker->life->topics[0], NULL, body));
    troupe_body_unref(&body);
}

static void worker_append(troupe_actor_t *self, worker_t *worker)
{
    static const troupe_history_retention_t retention = {.len_max = 8};
    note_t note = worker_note(worker, NOTE_PUBLISH, record.is_quiet);
    MUST(troupe_history_append(self, history_name, &retention, worker->note_type, &note, sizeof(note)));
}

static void worker_act(troupe_actor_t *self, worker_t *worker)
{
    const life_t *peer = worker_pick_peer(worker);
    const uint64_t choice = trp_random_below(&worker->random, 64);
    if (choice < 4) {
        worker_confirm(self, worker);
    } else if (choice < 12) {
        worker_publish(self, worker, choice % RECORD_TOPICS);
    } else if (choice < 18) {
        worker_toggle(self, worker->life, 1 + choice % (RECORD_TOPICS - 1));
    } else if (choice < 21) {
        worker_append(self, worker);
    } else if (choice < 33) {
        worker_call(self, worker);
    } else if (peer != NULL && choice < 45) {
        worker_ask(self, worker, peer);
    } else if (peer != NULL) {
        worker_tell(self, worker, peer, choice == 63 ? WORKLOAD_LARGE_SIZE : sizeof(note_t));
        worker_tell(self, worker, peer, sizeof(note_t));
    }
}

static void worker_tick(troupe_actor_t *self, worker_t *worker)
{
    requests_check(worker);
    worker->ticked_ns = troupe_now(self);
    if (record.is_quiet && !worker->life->has_read_back) {
        worker_append(self, worker);
    }
    if (record.is_quiet || worker->life->published_stamp == 0) {
        worker_publish(self, worker, 0);
    } else {
        worker_act(self, worker);
        worker_act(self, worker);
    }
}

/* ---- receiving ------------------------------------------------------------------------------- */

static bool is_member_since(const life_t *life, uint64_t since_ms)
{
    return !life->has_ended && !life->is_given_up && !record_was_away(life, since_ms);
}

static bool are_well(const life_t *a, const life_t *b, uint64_t since_ms)
{
    return is_member_since(a, since_ms) && is_member_since(b, since_ms);
}

/* A link between a hidden guest and another guest needs one server that is up, and whose links to both work. */
static uint64_t relay_hindered_until_ms(const life_t *a, const life_t *b)
{
    if (!a->is_guest || !b->is_guest ||
        !(plan_is_hidden(record.plan, a->host) || plan_is_hidden(record.plan, b->host))) {
        return 0;
    }
    uint64_t until_ms = UINT64_MAX;
    for (uint32_t i = 0; i < plan_servers(record.plan); i++) {
        const host_t *server = &record.hosts[i];
        if (server->life != NULL && !server->life->has_ended && server->life->up_ms != 0) {
            const uint64_t linked_ms = trp_max(server->hindered_until_ms[a->host], server->hindered_until_ms[b->host]);
            const bool is_new = server->life->began_ms > trp_max(a->began_ms, b->began_ms);
            const uint64_t started_ms =
                trp_max(server->life->up_ms, is_new ? server->life->began_ms + RECORD_RECOVERY_MS : 0);
            until_ms = trp_min(until_ms, trp_max(started_ms, linked_ms));
        }
    }
    return until_ms;
}

/* The time counts from when no fault hinders the link between the two nodes. */
static void check_delivery_time(const life_t *sender, const life_t *receiver, uint64_t sent_ms)
{
    const uint64_t since_ms = trp_max(trp_max(sent_ms, relay_hindered_until_ms(sender, receiver)),
                                      record.hosts[sender->host].hindered_until_ms[receiver->host]);
    if (are_well(sender, receiver, sent_ms) && record_now() >= since_ms &&
        record_check("delivery-time", record_now() > since_ms + WORKLOAD_DELIVERY_MS, EXCUSE_NONE)) {
        record_fail("delivery-time", "a tell from node %u to node %u is under way for %" PRIu64 " ms", sender->host,
                    receiver->host, record_now() - sent_ms);
    }
}

void workload_check(void)
{
    uint32_t kept = 0;
    for (const tell_t *tell = tells; tell < tells + tells_len; tell++) {
        if (are_well(tell->sender, tell->receiver, tell->sent_ms) &&
            tell->sender->streams[tell->receiver->index].heard < tell->number) {
            check_delivery_time(tell->sender, tell->receiver, tell->sent_ms);
            tells[kept++] = *tell;
        }
    }
    tells_len = kept;
}

static void worker_hear(const life_t *life, const life_t *sender, stream_t *stream, const note_t *note)
{
    const excuse_t ended = excuse_if(!are_well(life, sender, stream->heard_sent_ms), EXCUSE_ENDED);
    /* When a node is down, a bulk body that is not whole is dropped, and the tell behind it goes on. */
    const uint64_t age = stream->told - stream->heard - 1;
    const bool skips_bulk =
        ended != EXCUSE_NONE && note->number == stream->heard + 2 && age < 64 && (stream->bulk >> age & 1) != 0;
    if (record_check("no-loss", note->number != stream->heard + 1 && !skips_bulk, ended)) {
        record_fail("no-loss", "node %u gets tell %" PRIu64 " of node %u after tell %" PRIu64, life->host, note->number,
                    sender->host, stream->heard);
    }
    stream->heard = note->number;
    stream->heard_sent_ms = note->sent_ms;
    check_delivery_time(sender, life, note->sent_ms);
}

static void worker_on_note(troupe_actor_t *self, worker_t *worker, const note_t *note)
{
    life_t *sender = record.lives[note->sender];
    stream_t *stream = &sender->streams[worker->life->index];
    check_order(worker, note);
    worker->knows[sender->index] = true;
    if (note->kind == NOTE_TELL) {
        worker_hear(worker->life, sender, stream, note);
    } else if (note->kind == NOTE_ASK) {
        request_serve(note->number);
        const note_t reply = worker_note(worker, NOTE_REPLY, note->number);
        const troupe_err_t err = troupe_reply(self, worker->note_type, &reply, sizeof(reply));
        MUST(err == TROUPE_ESTOPPED && !record_may_send(worker->life) ? TROUPE_OK : err);
    }
}

/* A success names every member that it has missed. */
static void worker_on_published(worker_t *worker, const troupe_published_t *published)
{
    const life_t *life = worker->life;
    uint64_t members = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const opinion_t *opinion = &life->opinions[i];
        members += opinion->is_up && !opinion->is_down && are_well(life, record.lives[i], worker->confirming.sent_ms) &&
                   opinion->up_ms + WORKLOAD_KNOWN_MS < worker->confirming.sent_ms;
    }
    if (record_check("no-loss",
                     published->error == TROUPE_OK && published->subscribers + published->missed_len < members,
                     EXCUSE_NONE)) {
        record_fail("no-loss", "a publish of node %u is confirmed by %" PRIu64 " of %" PRIu64 " members", life->host,
                    published->subscribers, members);
    }
    worker->confirming.stamp = 0;
}

static void check_position(troupe_history_position_t position, const note_t *note)
{
    for (uint32_t i = entries_len; i > 0; i--) {
        if (memcmp(&entries[i - 1].position, &position, sizeof(position)) == 0) {
            if (record_check("history", memcmp(&entries[i - 1].note, note, sizeof(*note)) != 0, EXCUSE_NONE)) {
                record_fail("history", "position %" PRIu64 " names two entries", position.seq);
            }
            return;
        }
    }
    if (entries_len < WORKLOAD_ENTRIES_MAX) {
        entries[entries_len++] = (entry_t){position, *note};
    } else {
        record_check("history", false, EXCUSE_FULL);
    }
}

static void worker_on_history(worker_t *worker, const troupe_history_event_t *event)
{
    if (event->kind == TROUPE_HISTORY_ENTRY) {
        if (record_check("history",
                         event->position.epoch == worker->position.epoch &&
                             event->position.seq != worker->position.seq + 1,
                         EXCUSE_NONE)) {
            record_fail("history", "node %u gets entry %" PRIu64 " after %" PRIu64, worker->life->host,
                        event->position.seq, worker->position.seq);
        }
        const note_t *note = event->body;
        check_position(event->position, note);
        worker->life->has_read_back |= note->sender == worker->life->index && note->number != 0;
    }
    worker->position = event->position;
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    worker_t *worker = state;
    troupe_history_event_t event;
    if (record.is_over) {
        return TROUPE_OK;
    }
    if (message->type.id == worker->note_type.id) {
        worker_on_note(self, worker, message->body);
    } else if (message->type.id == worker->event_type.id) {
        membership_on_event(worker->life, message->body);
    } else if (message->type.id == TROUPE_TYPE_PUBLISHED.id) {
        worker_on_published(worker, message->body);
    } else if (troupe_history_read(self, message, &event)) {
        worker_on_history(worker, &event);
    } else if (record_may_send(worker->life) && !trp_send_is_closed(self->dispatcher)) {
        /* A node closes its sends a moment before it reports why. */
        worker_tick(self, worker);
    }
    return TROUPE_OK;
}

/* ---- starting and stopping ------------------------------------------------------------------- */

static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    worker_t *worker = memcpy(state, args, sizeof(worker_t));
    troupe_ref_t follower;
    worker->life->worker = troupe_self(self);
    worker_toggle(self, worker->life, 0);
    MUST(troupe_cluster_subscribe(self, TROUPE_MEMBER_EVENTS_ALL));
    MUST(troupe_history_subscribe(self, history_name, NULL, &follower));
    return troupe_timer_every(self, 1, WORKLOAD_TICK_MS, TROUPE_TYPE_BYTES, NULL, 0);
}

void workload_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "worker",
                                               .state_size = sizeof(worker_t),
                                               .init = worker_init,
                                               .receive = worker_receive};
    static const load_mirror_methods_t methods = {.echo = serve_echo};
    const troupe_servant_t servant = load_mirror_servant(&methods, NULL);
    const troupe_type_options_t type = {
        .size = sizeof(type), .name = "note", .version = 1, .size_max = WORKLOAD_LARGE_SIZE};
    const troupe_proxy_options_t proxy = {
        .size = sizeof(proxy), .service = &load_mirror_service, .timeout_ms = WORKLOAD_TIMEOUT_MS};
    worker_t worker = {.life = life, .first_open = requests_len};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &worker, .args_size = sizeof(worker)};
    troupe_ref_t ref;
    trp_random_seed(&worker.random, life->uid);
    MUST(troupe_type_register(node, &type, &worker.note_type));
    MUST(troupe_cluster_event_type(node, &worker.event_type));
    for (uint32_t i = 0; i < RECORD_TOPICS; i++) {
        MUST(troupe_topic_open(node, topic_names[i], strlen(topic_names[i]), NULL, &life->topics[i]));
    }
    MUST(troupe_proxy_open(node, &proxy, &life->proxy));
    troupe_err_t err = troupe_node_spawn(node, &behavior, &spawn, &ref);
    err = err == TROUPE_OK ? troupe_serve(node, &servant, NULL, &ref) : err;
    record_must_start(life, err);
}

void workload_stop(life_t *life)
{
    troupe_proxy_close(&life->proxy);
}

/* ---- the message counts balance -------------------------------------------------------------- */

static int64_t flow_surplus(const troupe_flow_t *flow)
{
    uint64_t out = flow->taken + flow->handed_over + flow->in_flight;
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        out += flow->dropped[i];
    }
    return (int64_t)(flow->made + flow->received - out);
}

/* The terms are read one after the other, so they are exact only in a quiet moment. */
void workload_audit(uint32_t index, troupe_node_t *node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    for (uint32_t i = 0; i < WORKLOAD_AUDIT_TRIES; i++) {
        troupe_err_t err = troupe_node_stats(node, 100, &stats);
        if (record.hosts[index].life->has_ended) {
            record_check("balance", false, EXCUSE_ENDED);
            return;
        }
        MUST(err);
        record_check("balance", false, EXCUSE_NONE);
        if (flow_surplus(&stats.user) == 0 && flow_surplus(&stats.system) == 0) {
            return;
        }
        troupe_sim_sleep(record.sim, 1);
    }
    record_fail("balance", "node %u misses %" PRId64 " user and %" PRId64 " system messages", index,
                flow_surplus(&stats.user), flow_surplus(&stats.system));
}

/* ---- convergence ----------------------------------------------------------------------------- */

static bool knows_subscribers(const life_t *life, uint32_t topic)
{
    troupe_topic_info_t info = {0};
    uint64_t living = 0;
    uint64_t lost = 0; /* With keep-all, its node is still a member. */
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const host_t *host = &record.hosts[i];
        living += !host->is_lost && host->life->is_subscribed[topic];
    }
    for (uint32_t i = 0; i < record.lives_len; i++) {
        lost += membership_may_linger(record.lives[i]);
    }
    MUST(troupe_topic_count(troupe_sim_node(record.sim, life->host), life->topics[topic], &info));
    const uint64_t known = info.subscribers_here + info.subscribers_others;
    return known >= living && known <= living + lost;
}

static void note_servant(void *user, const troupe_service_info_t *info)
{
    const life_t *life = record_find_life(info->servant.node);
    if (life != NULL && !life->has_ended && info->is_reachable) {
        *(uint32_t *)user |= 1u << life->host;
    }
}

static bool knows_servants(const life_t *life)
{
    uint32_t hosts = 0;
    troupe_services(troupe_sim_node(record.sim, life->host), note_servant, &hosts);
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        hosts |= record.hosts[i].is_lost ? 1u << i : 0;
    }
    return hosts == (1u << record.plan->nodes) - 1;
}

static const char *life_divergence(const life_t *life)
{
    for (uint32_t topic = 0; topic < RECORD_TOPICS; topic++) {
        if (!knows_subscribers(life, topic)) {
            return "has a wrong count of subscribers";
        }
    }
    if (!knows_servants(life)) {
        return "lacks a servant";
    }
    if (!life->has_read_back) {
        return "appends to a history, but reads no entry";
    }
    if (converged_stamps[life->index] == 0) {
        converged_stamps[life->index] = life->published_stamp + 1;
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (record.hosts[i].is_lost) {
            continue;
        }
        const stream_t *stream = &life->streams[record.hosts[i].life->index];
        const bool had_outage =
            record_was_away(life, stream->told_ms) || record_was_away(record.hosts[i].life, stream->told_ms);
        if (stream->heard != stream->told && !had_outage) {
            return "has sent a tell that does not arrive";
        }
        if (stream->last_stamp < converged_stamps[life->index] || stream->last_stamp < life->published_stamp) {
            return "publishes, but does not reach every subscriber";
        }
    }
    return life->requests_open > 0 ? "has a request without a result" : NULL;
}

const char *workload_divergence(void)
{
    static char text[80];
    const char *first = NULL;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const char *problem = record.hosts[i].is_lost ? NULL : life_divergence(record.hosts[i].life);
        if (problem != NULL && first == NULL) {
            (void)snprintf(text, sizeof(text), "node %u %s", i, problem);
            first = text;
        }
    }
    return first;
}
