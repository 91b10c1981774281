/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Watching actors of another node whose link is slow, full or away: however often an actor changes its mind,
 * little is said, and in the end both sides agree. The other node is a model, on the watcher's dispatcher. */

#include <string.h>

#include "actor/delivery/deliver.h"
#include "actor/lifecycle/watch.h"
#include "base/memory.h"
#include "base/random.h"
#include "support/runtime.h"

#define FAR_NODE UINT64_C(4711)
#define ACTORS 12u
#define QUEUE_LEN_MAX 100000u

/* An actor of the other node. */
typedef struct far_actor {
    bool is_dead;
    uint32_t watchers;
} far_actor_t;

typedef struct far_message {
    trp_system_kind_t kind;
    uint32_t actor;
} far_message_t;

static stage_t stage;
static probe_t watcher;
static troupe_ref_t watcher_ref;
static far_actor_t actors[ACTORS];
static far_message_t queue[QUEUE_LEN_MAX];
static uint32_t queue_len;
static _Atomic uint64_t sent; /* Stats ask for it on the test's thread. */
static bool is_slow;          /* What is sent waits. */
static bool is_full;          /* Nothing is taken. */
static trp_random_t random_source;

static troupe_ref_t far_ref(uint32_t actor)
{
    return (troupe_ref_t){FAR_NODE, trp_id_make(0, actor + 1, 1)};
}

/* ---- the other node -------------------------------------------------------------------------- */

static void tell_end(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_terminated_t terminated;
    REQUIRE(size == sizeof(terminated));
    memcpy(&terminated, payload, size);
    trp_incoming_t in = {.target = watcher_ref.id,
                         .sender = terminated.who,
                         .data = &terminated,
                         .size = sizeof(terminated),
                         .origin = TRP_RECEIVED};
    trp_deliver_system(d, &in, TRP_SYSTEM_TERMINATED);
}

static void far_tell_end(uint32_t actor, troupe_err_t reason)
{
    const trp_terminated_t terminated = {far_ref(actor), (uint64_t)reason};
    CHECK_OK(trp_runtime_post(stage.node.runtime, 0, tell_end, &terminated, sizeof(terminated)));
}

static void far_take(const far_message_t *message)
{
    far_actor_t *actor = &actors[message->actor];
    if (message->kind == TRP_SYSTEM_WATCH && actor->is_dead) {
        far_tell_end(message->actor, TROUPE_ENOACTOR);
    } else if (message->kind == TRP_SYSTEM_WATCH) {
        actor->watchers++;
    } else if (actor->watchers > 0) {
        actor->watchers--;
    }
}

static void far_kill(uint32_t index)
{
    far_actor_t *actor = &actors[index];
    actor->is_dead = true;
    for (; actor->watchers > 0; actor->watchers--) {
        far_tell_end(index, TROUPE_OK);
    }
}

static void far_drain(void)
{
    for (uint32_t i = 0; i < queue_len; i++) {
        far_take(&queue[i]);
    }
    queue_len = 0;
}

/* ---- the port -------------------------------------------------------------------------------- */

static trp_remote_verdict_t port_send(void *context, trp_dispatcher_t *d, const trp_outgoing_t *out)
{
    (void)context;
    (void)d;
    if (is_full) {
        return (trp_remote_verdict_t){.reason = TROUPE_DROP_LINK_QUEUE_FULL};
    }
    REQUIRE(out->is_system && queue_len < QUEUE_LEN_MAX);
    queue[queue_len++] = (far_message_t){(trp_system_kind_t)out->type, trp_id_slot(out->to.id) - 1};
    atomic_fetch_add(&sent, 1);
    if (!is_slow) {
        far_drain();
    }
    return (trp_remote_verdict_t){.is_sent = true};
}

static troupe_err_t port_account(void *context, uint64_t deadline_ns, troupe_flow_t *user,
                                 troupe_flow_t *system)
{
    (void)context;
    (void)deadline_ns;
    (void)user;
    system->handed_over += atomic_load(&sent);
    return TROUPE_OK;
}

static bool port_is_waiting(void *context, trp_dispatcher_t *d, uint64_t node)
{
    (void)context;
    (void)d;
    CHECK_EQ_U64(node, FAR_NODE);
    return is_slow || is_full;
}

static void begin(void)
{
    const trp_remote_port_t port = {
        .send = port_send, .account = port_account, .is_waiting = port_is_waiting};
    watcher = (probe_t){0};
    memset(actors, 0, sizeof(actors));
    queue_len = 0;
    atomic_store(&sent, 0);
    is_slow = false;
    is_full = false;
    stage_create(&stage, NULL);
    stage.node.runtime->remote = port;
    stage_start(&stage);
    watcher_ref = stage_puppet_at(&stage, &watcher, 0);
}

/* ---- acts: all on the watcher's dispatcher --------------------------------------------------- */

static troupe_err_t act_slow(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    is_slow = *(const bool *)argument;
    if (!is_slow) {
        far_drain();
    }
    return TROUPE_OK;
}

static troupe_err_t act_full(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    is_full = *(const bool *)argument;
    return TROUPE_OK;
}

static troupe_err_t act_watch(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    return troupe_watch(self, far_ref(*(const uint32_t *)argument));
}

static troupe_err_t act_unwatch(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    troupe_unwatch(self, far_ref(*(const uint32_t *)argument));
    return TROUPE_OK;
}

static troupe_err_t act_kill(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    far_kill(*(const uint32_t *)argument);
    return TROUPE_OK;
}

static troupe_err_t act_waver(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    for (uint32_t i = 0; i < 50000; i++) {
        CHECK_OK(troupe_watch(self, far_ref(*(const uint32_t *)argument)));
        troupe_unwatch(self, far_ref(*(const uint32_t *)argument));
    }
    return TROUPE_OK;
}

/* How many watchers the other node has noted of that actor. */
static uint32_t noted_of;
static uint32_t noted;

static troupe_err_t act_note(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    (void)argument;
    noted = actors[noted_of].watchers;
    return TROUPE_OK;
}

static bool far_has_watchers(uint32_t actor, uint32_t len)
{
    noted_of = actor;
    CHECK_OK(stage_do(&stage, watcher_ref, act_note, NULL));
    return noted == len;
}

static const bool yes = true;
static const bool no = false;

#define DO(act, argument)                                                                          \
    CHECK_OK(stage_do(&stage, watcher_ref, (act), (void *)(uintptr_t)(argument)))

/* ---- tests ----------------------------------------------------------------------------------- */

static void a_hundred_thousand_changes_of_mind_are_two_messages(void)
{
    static const uint32_t whom = 3;
    begin();
    DO(act_slow, &yes);
    DO(act_waver, &whom);
    CHECK_EQ_U64(atomic_load(&sent), 1); /* The first word, which keeps its place among the mail. */
    DO(act_slow, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 0), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&sent), 2);
    DO(act_slow, &yes);
    DO(act_waver, &whom);
    DO(act_watch, &whom);
    DO(act_slow, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 1), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&sent), 3); /* It was the last word, too. */
    DO(act_kill, &whom);
    CHECK_EVENTUALLY(probe_count(&watcher, PROBE_SIGNAL) == 1, STAGE_PATIENCE_MS);
    stage_close(&stage);
}

static void a_full_queue_is_not_the_end_of_an_actor(void)
{
    static const uint32_t whom = 5;
    begin();
    DO(act_full, &yes);
    DO(act_watch, &whom);
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(probe_count(&watcher, PROBE_SIGNAL), 0);
    DO(act_full, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 1), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(probe_count(&watcher, PROBE_SIGNAL), 0);
    DO(act_full, &yes);
    DO(act_unwatch, &whom);
    CHECK_TRUE(far_has_watchers(whom, 1));
    DO(act_full, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 0), STAGE_PATIENCE_MS);
    stage_close(&stage);
}

/* Each allocation of a watch fails once. */
static troupe_err_t act_watch_without_memory(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const troupe_ref_t who = far_ref(*(const uint32_t *)argument);
    (void)probe;
    troupe_err_t err = TROUPE_ENOMEM;
    for (uint64_t len = 0; err != TROUPE_OK && len < 100; len++) {
        trp_memory_fail_once(len);
        err = troupe_watch(self, who);
        (void)trp_memory_fail_off();
        CHECK_TRUE(err == TROUPE_OK || err == TROUPE_ENOMEM);
        CHECK_TRUE(err == TROUPE_OK || len < 20);
    }
    return err;
}

static void without_memory_for_what_is_unsaid_a_watch_fails(void)
{
    static const uint32_t whom = 6;
    begin();
    DO(act_full, &yes);
    DO(act_watch_without_memory, &whom);
    DO(act_full, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 1), STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&sent), 1);
    stage_close(&stage);
}

static void who_ends_meanwhile_is_no_watcher_afterwards(void)
{
    static const uint32_t whom = 7;
    begin();
    probe_t other = {0};
    troupe_ref_t keeper = stage_puppet_at(&stage, &other, 0);
    DO(act_watch, &whom);
    DO(act_full, &yes);
    troupe_port_kill(stage.port, watcher_ref);
    CHECK_TRUE(stage_is_gone(&stage, watcher_ref));
    watcher_ref = keeper;
    CHECK_TRUE(far_has_watchers(whom, 1));
    DO(act_full, &no);
    CHECK_EVENTUALLY(far_has_watchers(whom, 0), STAGE_PATIENCE_MS);
    stage_close(&stage);
}

static troupe_err_t act_count_pairs(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const trp_remote_watch_watches_t *watches = trp_core(self->dispatcher)->remote_watches;
    (void)probe;
    *(size_t *)argument = watches != NULL ? trp_table_len(&watches->pairs) : 0;
    return TROUPE_OK;
}

static void those_who_come_and_go_while_a_node_is_full_leave_nothing_behind(void)
{
    static uint32_t whom = 8;
    size_t pairs = 0;
    begin();
    DO(act_full, &yes);
    for (uint32_t i = 0; i < 100; i++) {
        probe_t other = {0};
        troupe_ref_t passer = stage_puppet_at(&stage, &other, 0);
        CHECK_OK(stage_do(&stage, passer, act_watch, &whom));
        troupe_port_kill(stage.port, passer);
        CHECK_TRUE(stage_is_gone(&stage, passer));
    }
    DO(act_count_pairs, &pairs);
    CHECK_EQ_U64(pairs, 0);
    DO(act_full, &no);
    CHECK_TRUE(far_has_watchers(whom, 0));
    stage_close(&stage);
}

static void when_the_node_goes_what_was_unsaid_is_answered_for(void)
{
    static const uint32_t whom[2] = {1, 2};
    begin();
    DO(act_watch, &whom[0]);
    DO(act_full, &yes);
    DO(act_unwatch, &whom[0]);
    DO(act_watch, &whom[1]);
    trp_runtime_node_down(stage.node.runtime, FAR_NODE, TROUPE_EUNREACHABLE);
    CHECK_EVENTUALLY(probe_count(&watcher, PROBE_SIGNAL) == 1, STAGE_PATIENCE_MS);
    CHECK_TRUE(troupe_ref_equal(probe_at(&watcher, PROBE_SIGNAL, 0).who, far_ref(whom[1])));
    uint64_t before = atomic_load(&sent);
    DO(act_full, &no);
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(atomic_load(&sent), before);
    stage_close(&stage);
}

/* ---- at random ------------------------------------------------------------------------------- */

static bool is_watching[ACTORS]; /* As the watcher wishes. */

static troupe_err_t random_turn(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint64_t i = trp_random_below(&random_source, 10); i > 0; i--) {
        uint32_t actor = (uint32_t)trp_random_below(&random_source, ACTORS);
        uint64_t what = trp_random_below(&random_source, 100);
        if (what < 45) {
            CHECK_OK(troupe_watch(self, far_ref(actor)));
            is_watching[actor] = true;
        } else if (what < 90) {
            troupe_unwatch(self, far_ref(actor));
            is_watching[actor] = false;
        } else if (what < 92) {
            far_kill(actor);
        } else if (what < 96) {
            is_full = !is_full;
        } else {
            is_slow = !is_slow;
            far_drain();
        }
    }
    return TROUPE_OK;
}

static troupe_err_t note_end(troupe_actor_t *self, probe_t *probe, const troupe_signal_t *signal)
{
    uint32_t actor = trp_id_slot(signal->who.id) - 1;
    (void)self;
    (void)probe;
    CHECK_TRUE(is_watching[actor] && actors[actor].is_dead);
    is_watching[actor] = false;
    return TROUPE_OK;
}

static bool agrees;

static troupe_err_t compare(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    (void)argument;
    agrees = true;
    for (uint32_t i = 0; i < ACTORS; i++) {
        agrees = agrees && actors[i].watchers == (is_watching[i] ? 1 : 0);
    }
    return TROUPE_OK;
}

static bool both_sides_agree(void)
{
    CHECK_OK(stage_do(&stage, watcher_ref, compare, NULL));
    return agrees;
}

static void in_the_end_both_sides_agree_on_who_is_watched(void)
{
    trp_random_seed(&random_source, check_fresh_seed());
    for (uint64_t round = 0; round < check_count(40, 2000); round++) {
        begin();
        memset(is_watching, 0, sizeof(is_watching));
        watcher.on_signal = note_end;
        for (int i = 0; i < 200; i++) {
            stage_post(&stage, watcher_ref, random_turn, NULL);
        }
        DO(act_full, &no);
        DO(act_slow, &no);
        CHECK_EVENTUALLY(both_sides_agree(), STAGE_PATIENCE_MS);
        stage_close(&stage);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_hundred_thousand_changes_of_mind_are_two_messages),
    CHECK_CASE(a_full_queue_is_not_the_end_of_an_actor),
    CHECK_CASE(without_memory_for_what_is_unsaid_a_watch_fails),
    CHECK_CASE(who_ends_meanwhile_is_no_watcher_afterwards),
    CHECK_CASE(those_who_come_and_go_while_a_node_is_full_leave_nothing_behind),
    CHECK_CASE(when_the_node_goes_what_was_unsaid_is_answered_for),
    CHECK_CASE(in_the_end_both_sides_agree_on_who_is_watched),
};

CHECK_MAIN("actor.far_watch", cases)
