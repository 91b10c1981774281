/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs one cell: its nodes, its bystanders and its trouble. */

#include "cell.h"

#include "stages.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    BYSTANDERS_MAX = 3,
    BYSTANDER_REST_MS = 250,
    SHORT_TROUBLE_MS = 3000, /* Too short for a downing. */
    SLOW_LINK_MS = 15000,
    SLOW_LINK_BYTES_PER_S = 100000,
    STOP_AT_MS = 1200,
    STOP_TIMEOUT_MS = 100000,
    STANDSTILL_MS = 45000, /* Longer than any timeout or absence in a program. */
    RUN_MS_MAX = 150000,
    STALL_MS_MAX = 86400000,
};

/* An actor or thread that has no part in the program. It asks an idle actor of another node four times a second. */
typedef struct bystander {
    troupe_ref_t server;
    bool is_waiting;
    uint64_t since_ms;
} bystander_t;

trial_t trial;
static bystander_t bystanders[BYSTANDERS_MAX];
static uint64_t longest_wait_ms;
static bool is_stop_cut_short;
static bool has_stopped;

void cell_require(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s\n", call, troupe_err_name(err));
        _Exit(EXIT_FAILURE);
    }
}

uint64_t cell_now_ms(void)
{
    return troupe_sim_now_ms(trial.sim) - trial.begin_ms;
}

bool cell_troubles(uint32_t node)
{
    return trial.cell.trouble >= TROUBLE_STOP && node == 1 % trial.cell.nodes;
}

bool cell_kills(uint32_t node)
{
    return trial.cell.trouble >= TROUBLE_CRASH && cell_troubles(node);
}

troupe_ref_t cell_spawn(uint32_t node, uint32_t dispatcher, const troupe_behavior_t *behavior, void *context)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    if (dispatcher == OWN_GROUP) {
        options.group = "blocking";
    } else {
        options.place = TROUPE_PLACE(dispatcher);
    }
    options.args = &context;
    options.args_size = sizeof(context);
    troupe_ref_t ref;
    MUST(troupe_node_spawn(troupe_sim_node(trial.sim, node), behavior, &options, &ref));
    return ref;
}

/* ---- bystanders ------------------------------------------------------------------------------ */

/* Like the manual's examples, the server fails if a publish does. */
static troupe_err_t bystander_serve(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    const troupe_err_t err = troupe_publish_name(self, "status", strlen("status"), TROUPE_TYPE_TEXT, "ok", 2);
    return err == TROUPE_OK ? troupe_reply(self, TROUPE_TYPE_BYTES, "", 0) : err;
}

static void bystander_note_wait(const bystander_t *bystander)
{
    if (bystander->is_waiting && cell_now_ms() - bystander->since_ms > longest_wait_ms) {
        longest_wait_ms = cell_now_ms() - bystander->since_ms;
    }
}

/* After a failed ask, the earlier wait goes on. */
static void bystander_begin(bystander_t *bystander)
{
    if (!bystander->is_waiting) {
        bystander->is_waiting = true;
        bystander->since_ms = cell_now_ms();
    }
}

static void bystander_end(bystander_t *bystander, troupe_err_t err)
{
    bystander_note_wait(bystander);
    bystander->is_waiting = err != TROUPE_OK;
}

static void bystander_thread(troupe_node_t *node, void *user)
{
    bystander_t *bystander = user;
    troupe_inbox_t *inbox = NULL;
    MUST(troupe_inbox_open(node, NULL, &inbox));
    for (;;) {
        troupe_letter_t *reply = NULL;
        bystander_begin(bystander);
        bystander_end(bystander,
                      troupe_inbox_ask(inbox, bystander->server, TROUPE_TYPE_BYTES, "", 0, RUN_MS_MAX, &reply));
        troupe_letter_free(&reply);
        troupe_sim_sleep(trial.sim, BYSTANDER_REST_MS);
    }
}

static troupe_err_t bystander_rest(troupe_actor_t *self)
{
    return troupe_timer_once(self, 1, BYSTANDER_REST_MS, TROUPE_TYPE_BYTES, "", 0);
}

static troupe_err_t bystander_init(troupe_actor_t *self, void *state, const void *args)
{
    *(bystander_t **)state = *(bystander_t *const *)args;
    return bystander_rest(self);
}

static troupe_err_t bystander_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)context;
    bystander_end(*(bystander_t **)state, reply->error);
    return bystander_rest(self);
}

static troupe_err_t bystander_on_timer(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    bystander_t *bystander = *(bystander_t **)state;
    bystander_begin(bystander);
    return troupe_ask(self, bystander->server, TROUPE_TYPE_BYTES, "", 0, RUN_MS_MAX, bystander_on_reply, NULL);
}

/* A node in trouble has no bystander, since the wait would only measure the trouble. */
static void bystanders_start(void)
{
    static const troupe_behavior_t server = {.size = sizeof(server), .name = "idle", .receive = bystander_serve};
    static const troupe_behavior_t actor = {.size = sizeof(actor),
                                            .name = "bystander",
                                            .state_size = sizeof(bystander_t *),
                                            .init = bystander_init,
                                            .receive = bystander_on_timer};
    for (uint32_t node = 0; node < trial.cell.nodes && node < BYSTANDERS_MAX; node++) {
        if (cell_troubles(node)) {
            continue;
        }
        uint32_t asker = (node + 1) % trial.cell.nodes;
        asker += cell_troubles(asker);
        bystanders[node].server = cell_spawn(node, STAGE_DISPATCHERS, &server, NULL);
        if (trial.cell.kind == KIND_ACTOR) {
            (void)cell_spawn(asker, STAGE_DISPATCHERS, &actor, &bystanders[node]);
        } else {
            MUST(troupe_sim_thread(trial.sim, asker, bystander_thread, &bystanders[node]));
        }
    }
}

/* ---- troubles -------------------------------------------------------------------------------- */

static void trouble_stop(troupe_node_t *node, void *user)
{
    (void)user;
    is_stop_cut_short = troupe_node_stop(node, STOP_TIMEOUT_MS) != TROUPE_OK;
    trial.progress_ms = cell_now_ms();
    has_stopped = true;
}

static void trouble_limit_links(uint64_t bytes_per_s)
{
    MUST(troupe_sim_bandwidth(trial.sim, 0, 1, bytes_per_s));
    MUST(troupe_sim_bandwidth(trial.sim, 1, 2, bytes_per_s));
}

static void trouble_run(void)
{
    troupe_sim_t *sim = trial.sim;
    const uint32_t node = 1 % trial.cell.nodes;
    troupe_sim_sleep(sim, TROUBLE_AT_MS);
    switch (trial.cell.trouble) {
    case TROUBLE_STOP:
        troupe_sim_sleep(sim, STOP_AT_MS - TROUBLE_AT_MS);
        trial.is_stopping = true;
        MUST(troupe_sim_thread(sim, node, trouble_stop, NULL));
        while (!has_stopped) {
            troupe_sim_sleep(sim, 100);
        }
        break;
    case TROUBLE_PAUSE:
        MUST(troupe_sim_pause(sim, node, true));
        troupe_sim_sleep(sim, SHORT_TROUBLE_MS);
        MUST(troupe_sim_pause(sim, node, false));
        break;
    case TROUBLE_CUT:
        MUST(troupe_sim_partition(sim, &node, 1));
        troupe_sim_sleep(sim, SHORT_TROUBLE_MS);
        MUST(troupe_sim_heal(sim));
        break;
    case TROUBLE_SLOW_LINK:
        trouble_limit_links(SLOW_LINK_BYTES_PER_S);
        troupe_sim_sleep(sim, SLOW_LINK_MS);
        trouble_limit_links(0);
        break;
    case TROUBLE_POWER_LOSS:
        MUST(troupe_sim_partition(sim, &node, 1));
        MUST(troupe_sim_crash(sim, node));
        break;
    case TROUBLE_CRASH:
        MUST(troupe_sim_crash(sim, node));
        break;
    default:
        break;
    }
}

/* ---- the run --------------------------------------------------------------------------------- */

static void cell_log(const troupe_log_record_t *record, void *user)
{
    char text[512];
    (void)troupe_log_format_text(record, text, sizeof(text));
    (void)fprintf(stderr, "%6" PRIu64 " ms, node %u: %s\n", cell_now_ms(), (unsigned)(uintptr_t)user, text);
}

static void cell_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = STAGE_DISPATCHERS + 1;
    for (size_t i = 0; i < STAGES_MAX; i++) {
        static const char *const group = "blocking=1";
        if (trial.cell.program->stages[i].has_own_group) {
            options->groups = (troupe_string_list_t){&group, 1};
        }
    }
    options->memory_size_max = (uint64_t)(trial.cell.has_small_memory ? SMALL_MEMORY_MIB : DEFAULT_MEMORY_MIB) << 20;
    if (trial.cell.program->never_drops) {
        options->flow_stall_ms = STALL_MS_MAX;
        options->link_stall_ms = STALL_MS_MAX;
    }
    if (trial.cell.logs) {
        options->log = cell_log;
        options->log_user = (void *)(uintptr_t)index;
    }
}

void cell_run(const cell_t *cell)
{
    trial.cell = *cell;
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = cell->seed;
    options.nodes = cell->nodes > 1 ? cell->nodes : 0;
    options.configure = cell_configure;
    MUST(troupe_sim_create(&options, &trial.sim));
    MUST(troupe_sim_start_all(trial.sim));
    stages_start_receivers();
    troupe_sim_sleep(trial.sim, 3000); /* The subscriptions spread. */

    trial.begin_ms = troupe_sim_now_ms(trial.sim);
    bystanders_start();
    stages_start_sources();
    trouble_run();
    while (!(stages_are_idle() && stages_missing() == 0) && cell_now_ms() < RUN_MS_MAX &&
           cell_now_ms() - trial.progress_ms < STANDSTILL_MS) {
        troupe_sim_sleep(trial.sim, 100);
    }
    for (uint32_t node = 0; node < BYSTANDERS_MAX; node++) {
        bystander_note_wait(&bystanders[node]);
    }
    (void)printf("accepted=%" PRIu64 " lost=%" PRIu64 " refused=%" PRIu64 " duration=%" PRIu64 " wait=%" PRIu64
                 " gap=%" PRIu64 " backlog=%" PRIu64 " cut_short=%d",
                 trial.accepted, stages_missing(), trial.refused, stages_are_idle() ? trial.progress_ms : RUN_MS_MAX,
                 longest_wait_ms, trial.gap_ms, trial.backlog_max, is_stop_cut_short);
    (void)printf(" stall_lost=%" PRIu64 "\n", stages_await_stalled());
}
