/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs the stages of a program, and counts what they send and handle. Only the public API is used, so that it also builds with the last release. */

#include "stages.h"

#include "journal.troupe.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    SMALL_BODY_SIZE = 900,
    LARGE_BODY_SIZE = 250000,
    BATCH_LEN = 1000,
    SEND_TIMEOUT_MS = 30000,
    FETCH_TIMEOUT_MS = 8000,
    SLEEP_MIN_US = 4000, /* Shorter work is added up, because each sleep costs real time. */
    SETTLE_MS = 3000,
    TOPIC_SIZE = 32,
    TICK_LEN = 4000,
    POLL_MS = 20,
    POLL_TIMEOUT_MS = 50, /* So some poll is always open. */
};

/* Every body begins with this. Questions and timers have no body. */
typedef struct item {
    uint8_t hops;
    bool is_last;
} item_t;

/* One copy of a stage. */
typedef struct worker {
    const stage_t *stage;
    uint32_t copy;
    troupe_node_t *node;
    troupe_ref_t ref;
    troupe_actor_t *actor; /* NULL in a thread, which has the next three. */
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    troupe_proxy_t *proxy;
    troupe_topic_t topics[COPIES_MAX];
    troupe_ref_t fetch_from;
    item_t *body;
    uint32_t sent;
    uint64_t work_us; /* Work for which it has not slept yet. */
    bool is_busy;
    bool is_stashing;
} worker_t;

typedef struct crew {
    worker_t workers[COPIES_MAX];
    uint32_t receivers;  /* A bit for each stage that takes this stage's messages. */
    const stage_t *next; /* The last of those stages. */
    uint64_t owed;
    uint64_t handled;
    uint64_t back_ms; /* When the last of its workers ends its work. */
} crew_t;

static crew_t crews[STAGES_MAX];
static const stage_t *watched;
static const stage_t *slowed; /* By the trouble "slow stage". */

#define STAGES_FOREACH(s)                                                                                              \
    for (const stage_t *s = trial.cell.program->stages;                                                                \
         s < trial.cell.program->stages + STAGES_MAX && (s->from != NULL || s->to != NULL); s++)

static uint32_t or_default(uint32_t value, uint32_t usual)
{
    return value != 0 ? value : usual;
}

static crew_t *crew_of(const stage_t *stage)
{
    return &crews[stage - trial.cell.program->stages];
}

static bool stage_feeds(const stage_t *stage, const stage_t *receiver)
{
    return (crew_of(stage)->receivers >> (crew_of(receiver) - crews) & 1) != 0;
}

static uint32_t stage_node(const stage_t *stage)
{
    return stage->node % trial.cell.nodes;
}

static uint32_t stage_copy_node(const stage_t *stage, uint32_t copy)
{
    return stage->from == NULL ? (stage->node + copy) % trial.cell.nodes : stage_node(stage);
}

static uint32_t stage_len(const stage_t *stage)
{
    const cell_t *cell = &trial.cell;
    uint32_t len = cell->program->len[cell->has_large_bodies] / or_default(stage->divisor, 1);
    return or_default(stage->len, len);
}

/* A gigabyte takes seconds of real time, so only cells without trouble send that much. */
static uint32_t source_len(const stage_t *stage)
{
    const bool is_long = trial.cell.has_large_bodies && trial.cell.trouble == TROUBLE_NONE;
    return stage_len(stage) * (is_long ? or_default(trial.cell.program->calm_factor, 1) : 1);
}

static size_t stage_size(const stage_t *stage)
{
    return or_default(stage->size, trial.cell.has_large_bodies ? LARGE_BODY_SIZE : SMALL_BODY_SIZE);
}

static troupe_topic_t stage_topic(const stage_t *stage, uint32_t copy, troupe_node_t *node)
{
    char name[TOPIC_SIZE];
    troupe_topic_t topic;
    (void)snprintf(name, sizeof(name), "%s.%u", stage->from, stage->route == ROUTE_OWN_TOPICS ? copy : 0);
    MUST(troupe_topic_open(node, name, strlen(name), NULL, &topic));
    return topic;
}

static troupe_subscribe_options_t stage_subscription(const stage_t *stage)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.slow = stage->policy;
    if (stage->route == ROUTE_GROUP) {
        options.group = "pool";
        options.group_size = strlen("pool");
    }
    return options;
}

/* ---- counting -------------------------------------------------------------------------------- */

/* A stopping node owes nothing to later senders on other nodes. */
static bool count_is_owed(const stage_t *sender, const stage_t *receiver)
{
    const uint32_t from = stage_node(sender);
    const uint32_t to = stage_node(receiver);
    return !cell_kills(from) && !cell_kills(to) && !(trial.is_stopping && cell_troubles(to) && from != to);
}

static uint64_t count_backlog(const crew_t *crew)
{
    return crew->owed > crew->handled ? crew->owed - crew->handled : 0;
}

static void count_progress(const stage_t *stage)
{
    static uint64_t watched_ms;
    trial.progress_ms = cell_now_ms();
    if (watched == NULL || stage == watched) {
        if (trial.progress_ms - watched_ms > trial.gap_ms) {
            trial.gap_ms = trial.progress_ms - watched_ms;
        }
        watched_ms = trial.progress_ms;
    }
}

/* An error is the right answer once the receiver's node is gone, or to a source during a stop. */
static void count_refusal(const stage_t *stage)
{
    if (!cell_kills(stage_node(crew_of(stage)->next)) && !(trial.is_stopping && stage->from == NULL)) {
        trial.refused++;
    }
}

static void count_accepted(const stage_t *stage)
{
    trial.accepted++;
    count_progress(stage);
    STAGES_FOREACH (receiver) {
        crew_t *crew = crew_of(receiver);
        crew->owed += stage_feeds(stage, receiver) && count_is_owed(stage, receiver);
        if (!receiver->may_lose && count_backlog(crew) > trial.backlog_max) {
            trial.backlog_max = count_backlog(crew);
        }
    }
}

uint64_t stages_missing(void)
{
    uint64_t missing = 0;
    STAGES_FOREACH (stage) {
        missing += stage->may_lose ? 0 : count_backlog(crew_of(stage));
    }
    return missing;
}

uint64_t stages_await_stalled(void)
{
    uint64_t missing = 0;
    STAGES_FOREACH (stage) {
        const crew_t *crew = crew_of(stage);
        if (!stage->may_lose || stage->slow_ms == 0) {
            continue;
        }
        uint64_t handled = UINT64_MAX;
        while (count_backlog(crew) > 0 && (handled != crew->handled || cell_now_ms() < crew->back_ms + SETTLE_MS)) {
            handled = crew->handled;
            troupe_sim_sleep(trial.sim, SETTLE_MS);
        }
        missing += count_backlog(crew);
    }
    return missing;
}

static bool stage_is_busy(const stage_t *stage)
{
    bool is_busy = false;
    for (uint32_t i = 0; i < or_default(stage->copies, 1); i++) {
        is_busy = is_busy || crew_of(stage)->workers[i].is_busy;
    }
    return is_busy && !stage->may_lose && !cell_kills(stage_node(stage)) && !(trial.is_stopping && stage->from == NULL);
}

static bool stages_have_busy_source(void)
{
    STAGES_FOREACH (stage) {
        if (stage->from == NULL && stage_is_busy(stage)) {
            return true;
        }
    }
    return false;
}

bool stages_are_idle(void)
{
    STAGES_FOREACH (stage) {
        if (stage_is_busy(stage)) {
            return false;
        }
    }
    return true;
}

/* ---- actors and threads alike ---------------------------------------------------------------- */

static troupe_err_t worker_try_send(worker_t *worker)
{
    const stage_t *next = crew_of(worker->stage)->next;
    const troupe_ref_t to = crew_of(next)->workers[0].ref;
    const size_t size = stage_size(worker->stage);
    const uint32_t timeout_ms = or_default(trial.cell.program->timeout_ms, SEND_TIMEOUT_MS);
    if (worker->stage->asks) {
        troupe_letter_t *reply = NULL;
        troupe_err_t err =
            troupe_inbox_ask(worker->inbox, to, TROUPE_TYPE_BLOB, worker->body, size, timeout_ms, &reply);
        troupe_letter_free(&reply);
        return err;
    }
    if (next->route == ROUTE_ONE_WAY_CALL) {
        troupe_call_options_t call = TROUPE_CALL_OPTIONS_INIT;
        call.key = troupe_text_from("today");
        return journal_writer_append(worker->proxy, &(journal_line_t){.number = worker->sent}, &call);
    }
    if (next->route == ROUTE_TELL) {
        return worker->actor != NULL ? troupe_tell(worker->actor, to, TROUPE_TYPE_BLOB, worker->body, size)
                                     : troupe_port_tell(worker->port, to, (troupe_ref_t){0}, TROUPE_TYPE_BLOB,
                                                        worker->body, size, timeout_ms);
    }
    const troupe_topic_t topic = worker->topics[worker->sent % or_default(next->copies, 1)];
    troupe_publish_options_t options = TROUPE_PUBLISH_OPTIONS_INIT;
    options.to = next->route == ROUTE_GROUP ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS;
    return worker->actor != NULL
               ? troupe_publish_with(worker->actor, topic, &options, TROUPE_TYPE_BLOB, worker->body, size)
               : troupe_port_publish_with(worker->port, topic, &options, TROUPE_TYPE_BLOB, worker->body, size,
                                          timeout_ms);
}

/* A refused message is not sent again. */
static void worker_send(worker_t *worker, item_t item)
{
    *worker->body = item;
    if (worker_try_send(worker) == TROUPE_OK) {
        count_accepted(worker->stage);
    } else {
        count_refusal(worker->stage);
    }
    worker->sent++;
}

/* Adds the work for one message, and returns the time to sleep now. */
static uint64_t worker_add_work(worker_t *worker, uint32_t whole_ms)
{
    worker->work_us += (uint64_t)whole_ms * 1000 / stage_len(worker->stage);
    const uint64_t sleep_ms = worker->work_us >= SLEEP_MIN_US ? worker->work_us / 1000 : 0;
    worker->work_us -= sleep_ms * 1000;
    return sleep_ms;
}

/* An actor occupies its dispatcher meanwhile. */
static void worker_work(worker_t *worker)
{
    const stage_t *stage = worker->stage;
    const uint64_t now_ms = cell_now_ms();
    uint64_t sleep_ms = now_ms < stage->slow_for_ms ? stage->slow_ms : 0;
    if (worker->actor != NULL && stage->copies > STAGE_DISPATCHERS) {
        sleep_ms /= stage->copies / STAGE_DISPATCHERS; /* Together, they are as fast as threads. */
    }
    if (stage == slowed && now_ms >= TROUBLE_AT_MS && now_ms < 12000) {
        sleep_ms += 20;
    }
    sleep_ms += worker_add_work(worker, stage->work_ms);
    if (now_ms + sleep_ms > crew_of(stage)->back_ms) {
        crew_of(stage)->back_ms = now_ms + sleep_ms;
    }
    if (sleep_ms > 0) {
        troupe_sim_sleep(trial.sim, sleep_ms);
    }
}

static void worker_handle(worker_t *worker, item_t item)
{
    const stage_t *stage = worker->stage;
    worker->is_busy = true;
    crew_of(stage)->handled++;
    worker_work(worker);
    if (!stage->may_lose) {
        count_progress(stage);
    }
    if (stage->to != NULL && ++item.hops != stage->hops) {
        for (uint32_t i = 0; i < or_default(stage->fan_out, 1); i++) {
            worker_send(worker, item);
        }
    }
    worker->is_busy = false;
}

/* Sends until the source has to rest, and returns for how long; 0: it has finished. Sources end when a stop begins. */
static uint64_t worker_produce(worker_t *worker)
{
    const stage_t *stage = worker->stage;
    while (worker->sent < source_len(stage) && !trial.is_stopping) {
        if (stage->skips && cell_now_ms() >= stage->work_ms) {
            break; /* No source catches up, so it skips by ending on time. */
        }
        worker_send(worker, (item_t){.is_last = worker->sent + 1 == source_len(stage)});
        const uint64_t rest_ms = worker_add_work(worker, or_default(stage->work_ms, 1000));
        if (rest_ms > 0 && !stage->is_burst) {
            return rest_ms;
        }
    }
    worker->is_busy = false;
    return 0;
}

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    worker_t *worker = *(worker_t **)state = *(worker_t *const *)args;
    const stage_t *stage = worker->stage;
    troupe_subscribe_options_t options = stage_subscription(stage);
    options.no_ack = true;
    worker->actor = self;
    worker->is_stashing = stage->habit == HABIT_STASHES_UNTIL_READY;
    if (stage->habit == HABIT_ASKS_AT_TICKS && stage->from == NULL) {
        return troupe_timer_every(self, 1, POLL_MS, TROUPE_TYPE_BYTES, "", 0);
    }
    if (stage->habit == HABIT_STASHES_UNTIL_TICK) {
        MUST(troupe_timer_every(self, 1, 1000, TROUPE_TYPE_BYTES, "", 0));
    }
    if (stage->from == NULL) {
        return troupe_timer_once(self, 1, stage->after_ms + 1, TROUPE_TYPE_BYTES, "", 0);
    }
    if (stage->to != NULL && crew_of(stage)->next->fetch == FETCH_BY_REQUEST) {
        MUST(troupe_subscribe_pattern(self, "lookup", strlen("lookup"), &options));
    }
    if (stage->route != ROUTE_TELL) {
        MUST(troupe_subscribe(self, stage_topic(stage, worker->copy, worker->node), &options));
    }
    return TROUPE_OK;
}

static troupe_err_t actor_on_fetched(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    trial.refused += reply->error != TROUPE_OK;
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t actor_fetch(worker_t *worker)
{
    troupe_actor_t *self = worker->actor;
    const troupe_err_t err =
        worker->stage->fetch == FETCH_BY_REQUEST
            ? troupe_request(self, "lookup", NULL, TROUPE_TYPE_BYTES, "", 0, FETCH_TIMEOUT_MS, actor_on_fetched, NULL)
            : troupe_ask(self, worker->fetch_from, TROUPE_TYPE_BYTES, "", 0, FETCH_TIMEOUT_MS, actor_on_fetched, NULL);
    return err == TROUPE_OK ? troupe_hold(self, 0) : err;
}

static troupe_err_t actor_on_item(worker_t *worker, item_t item)
{
    const stage_t *stage = worker->stage;
    if (stage->habit == HABIT_STASHES_UNTIL_READY && item.is_last) {
        worker->is_stashing = false;
        troupe_unstash_all(worker->actor);
    }
    if (worker->is_stashing) {
        return troupe_stash(worker->actor);
    }
    worker_handle(worker, item);
    if (stage->habit == HABIT_STASHES_UNTIL_TICK) {
        worker->is_stashing = crew_of(stage)->handled % TICK_LEN == 0;
    }
    if (stage->habit == HABIT_STASHES_WHILE_WRITING && crew_of(stage)->handled % 50 == 0) {
        worker->is_stashing = true;
        return troupe_timer_once(worker->actor, 1, 5, TROUPE_TYPE_BYTES, "", 0);
    }
    return stage->fetch != FETCH_NOTHING ? actor_fetch(worker) : TROUPE_OK;
}

static troupe_err_t actor_on_polled(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)reply;
    (void)context;
    return TROUPE_OK;
}

static troupe_err_t actor_on_timer(worker_t *worker)
{
    if (worker->stage->habit == HABIT_ASKS_AT_TICKS) {
        const troupe_ref_t next = crew_of(crew_of(worker->stage)->next)->workers[0].ref;
        if (worker->stage->from == NULL) {
            return troupe_tell(worker->actor, next, TROUPE_TYPE_BYTES, "", 0);
        }
        (void)!troupe_ask(worker->actor, next, TROUPE_TYPE_BYTES, "", 0, POLL_TIMEOUT_MS, actor_on_polled, NULL);
        return TROUPE_OK;
    }
    if (worker->stage->from != NULL) {
        worker->is_stashing = false;
        troupe_unstash_all(worker->actor);
        return TROUPE_OK;
    }
    const uint64_t rest_ms = worker_produce(worker);
    return rest_ms > 0 ? troupe_timer_once(worker->actor, 1, rest_ms, TROUPE_TYPE_BYTES, "", 0) : TROUPE_OK;
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    worker_t *worker = *(worker_t **)state;
    if (message->size > 0) {
        trial.refused += actor_on_item(worker, *(const item_t *)message->body) != TROUPE_OK;
    }
    if (troupe_ref_is_ask(message->sender)) {
        (void)!troupe_reply(self, TROUPE_TYPE_BYTES, "", 0); /* The asker counts a failure. */
    } else if (message->size == 0) {
        trial.refused += actor_on_timer(worker) != TROUPE_OK;
    }
    return TROUPE_OK;
}

static troupe_err_t front_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    *(troupe_ref_t *)state = **(troupe_ref_t *const *)args;
    return TROUPE_OK;
}

static troupe_err_t front_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    return troupe_forward(self, *(troupe_ref_t *)state);
}

static troupe_err_t service_append(troupe_actor_t *self, void *state, troupe_call_t *call, const journal_line_t *line)
{
    (void)state;
    (void)call;
    const stage_t *stage = crews[0].next;
    worker_handle(&crew_of(stage)->workers[0], (item_t){0});
    return line->number == 0 ? troupe_hold(self, stage->after_ms) : TROUPE_OK;
}

/* ---- threads --------------------------------------------------------------------------------- */

static void thread_fetch(worker_t *worker)
{
    troupe_letter_t *reply = NULL;
    const troupe_err_t err =
        worker->stage->fetch == FETCH_BY_REQUEST
            ? troupe_inbox_request(worker->inbox, "lookup", NULL, TROUPE_TYPE_BYTES, "", 0, FETCH_TIMEOUT_MS, &reply,
                                   &(size_t){1})
            : troupe_inbox_ask(worker->inbox, worker->fetch_from, TROUPE_TYPE_BYTES, "", 0, FETCH_TIMEOUT_MS, &reply);
    trial.refused += err != TROUPE_OK;
    troupe_letter_free(&reply);
}

static void thread_read(troupe_node_t *node, void *user)
{
    (void)node;
    worker_t *worker = user;
    const habit_t habit = worker->stage->habit;
    while (habit == HABIT_READS_LAST && (trial.accepted == 0 || stages_have_busy_source())) {
        troupe_sim_sleep(trial.sim, 100);
    }
    while (habit != HABIT_NEVER_READS) {
        troupe_letter_t *letters[BATCH_LEN];
        size_t len = habit == HABIT_READS_BATCHES ? BATCH_LEN : 1;
        if (troupe_inbox_receive_many(worker->inbox, 1000000, letters, &len) != TROUPE_OK) {
            return;
        }
        for (size_t i = 0; i < len; i++) {
            worker_handle(worker, *(const item_t *)troupe_letter_message(letters[i])->body);
            if (worker->stage->fetch != FETCH_NOTHING) {
                thread_fetch(worker);
            }
            if (habit != HABIT_KEEPS_LETTERS) {
                troupe_letter_free(&letters[i]);
            }
        }
    }
}

static void thread_produce(troupe_node_t *node, void *user)
{
    worker_t *worker = user;
    if (crew_of(worker->stage)->next->route == ROUTE_ONE_WAY_CALL) {
        troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
        options.service = &journal_writer_service;
        MUST(troupe_proxy_open(node, &options, &worker->proxy));
        MUST(troupe_proxy_wait(worker->proxy, 5000));
    }
    for (uint64_t rest_ms = worker->stage->after_ms + 1; rest_ms > 0; rest_ms = worker_produce(worker)) {
        troupe_sim_sleep(trial.sim, rest_ms);
    }
}

static void thread_check_health(troupe_node_t *node, void *user)
{
    const worker_t *worker = user;
    troupe_inbox_t *inbox = NULL;
    MUST(troupe_inbox_open(node, NULL, &inbox));
    while (!trial.is_stopping) {
        troupe_letter_t *reply = NULL;
        (void)!troupe_inbox_ask(inbox, worker->ref, TROUPE_TYPE_BYTES, "", 0, 5000, &reply);
        troupe_letter_free(&reply);
        troupe_sim_sleep(trial.sim, 100);
    }
}

/* ---- starting -------------------------------------------------------------------------------- */

static void start_thread(worker_t *worker)
{
    const stage_t *stage = worker->stage;
    MUST(troupe_port_open(worker->node, &worker->port));
    MUST(troupe_inbox_open(worker->node, NULL, &worker->inbox));
    worker->ref = troupe_inbox_ref(worker->inbox);
    if (stage->from != NULL && stage->route != ROUTE_TELL) {
        const troupe_subscribe_options_t options = stage_subscription(stage);
        MUST(troupe_inbox_subscribe_topic(worker->inbox, stage_topic(stage, worker->copy, worker->node), &options));
    }
    MUST(troupe_sim_thread(trial.sim, stage_copy_node(stage, worker->copy),
                           stage->from != NULL ? thread_read : thread_produce, worker));
}

/* Each stage has a behavior of its own, because flow control treats the actors of one behavior alike. */
static void start_actor(worker_t *worker)
{
    static troupe_behavior_t behaviors[STAGES_MAX];
    const stage_t *stage = worker->stage;
    const uint32_t index = (uint32_t)(crew_of(stage) - crews);
    behaviors[index] = (troupe_behavior_t){.size = sizeof(troupe_behavior_t),
                                           .name = stage->from != NULL ? stage->from : "source",
                                           .state_size = sizeof(worker_t *),
                                           .init = actor_init,
                                           .receive = actor_receive};
    worker->ref = cell_spawn(stage_copy_node(stage, worker->copy),
                             stage->has_own_group ? OWN_GROUP : (index + worker->copy) % STAGE_DISPATCHERS,
                             &behaviors[index], worker);
}

static void start_service(worker_t *worker)
{
    static const journal_writer_methods_t methods = {.append = service_append};
    const troupe_servant_t servant = journal_writer_servant(&methods, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    options.instances = TROUPE_INSTANCE_KEY;
    MUST(troupe_serve(worker->node, &servant, &options, &worker->ref));
}

static troupe_ref_t start_fetching(const stage_t *stage)
{
    static const troupe_behavior_t front = {.size = sizeof(front),
                                            .name = "front",
                                            .state_size = sizeof(troupe_ref_t),
                                            .init = front_init,
                                            .receive = front_receive};
    troupe_ref_t *publisher = &crew_of(stage - 1)->workers[0].ref;
    return stage->fetch == FETCH_BY_FORWARD ? cell_spawn(stage_node(stage - 1), 0, &front, publisher) : *publisher;
}

static void start_worker(const stage_t *stage, uint32_t copy)
{
    const stage_t *next = crew_of(stage)->next;
    worker_t *worker = &crew_of(stage)->workers[copy];
    *worker = (worker_t){.stage = stage,
                         .copy = copy,
                         .node = troupe_sim_node(trial.sim, stage_copy_node(stage, copy)),
                         .body = calloc(1, stage_size(stage)),
                         .is_busy = stage->from == NULL};
    MUST(worker->body != NULL ? TROUPE_OK : TROUPE_ENOMEM);
    for (uint32_t i = 0; next != NULL && i < or_default(next->copies, 1); i++) {
        worker->topics[i] = stage_topic(next, i, worker->node);
    }
    if (stage->fetch != FETCH_NOTHING) {
        worker->fetch_from = start_fetching(stage);
    }
    if (stage->route == ROUTE_ONE_WAY_CALL) {
        start_service(worker);
    } else if (or_default(stage->kind, trial.cell.kind) == KIND_ACTOR) {
        start_actor(worker);
    } else {
        start_thread(worker);
    }
    if (stage->is_checked) {
        MUST(troupe_sim_thread(trial.sim, stage_node(stage), thread_check_health, worker));
    }
}

static void stage_connect(const stage_t *stage)
{
    STAGES_FOREACH (receiver) {
        if (stage->to != NULL && receiver->from != NULL && strcmp(stage->to, receiver->from) == 0) {
            crew_of(stage)->receivers |= 1u << (crew_of(receiver) - crews);
            crew_of(stage)->next = receiver;
        }
    }
}

void stages_start_receivers(void)
{
    STAGES_FOREACH (stage) {
        stage_connect(stage);
        if (stage->from == NULL) {
            continue;
        }
        if (stage->is_watched) {
            watched = stage;
        } else if (trial.cell.trouble == TROUBLE_SLOW_STAGE) {
            slowed = stage;
        }
        for (uint32_t i = 0; i < or_default(stage->copies, 1); i++) {
            start_worker(stage, i);
        }
    }
}

void stages_start_sources(void)
{
    STAGES_FOREACH (stage) {
        for (uint32_t i = 0; stage->from == NULL && i < or_default(stage->copies, 1); i++) {
            start_worker(stage, i);
        }
    }
}
