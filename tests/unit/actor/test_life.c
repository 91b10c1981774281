/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life of actors: spawning, mail before birth, stopping, killing, poisoning, names. */

#include "actor/delivery/deliver.h"

#include <stdio.h>
#include <string.h>

#include "actor/lifecycle/spawn.h"
#include "actor/threads/external_send.h"
#include "support/runtime.h"

static stage_t stage;
static probe_t parent;
static probe_t child;
static probe_t other;

static void begin(const trp_runtime_options_t *options)
{
    parent = (probe_t){0};
    child = (probe_t){0};
    other = (probe_t){0};
    stage_open(&stage, options);
}

/* ---- spawning -------------------------------------------------------------------------------- */

static troupe_ref_t spawned[4];

static troupe_err_t spawn_named(troupe_actor_t *self, probe_t *probe, void *name)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)probe;
    options.name = name;
    return puppet_spawn(self, &child, &options, &spawned[0]);
}

static void a_message_after_the_spawn_comes_after_init(void)
{
    begin(NULL);
    for (uint32_t place = 0; place < STAGE_DISPATCHERS; place++) {
        probe_t one = {0};
        troupe_ref_t who = stage_puppet_at(&stage, &one, place);
        CHECK_EQ_U64(trp_id_dispatcher(who.id), place);
        stage_tell(&stage, who, 5);
        CHECK_EVENTUALLY(probe_count(&one, PROBE_MESSAGE) == 1, STAGE_PATIENCE_MS);
        CHECK_EQ_U64(probe_entry(&one, 0).kind, PROBE_INIT);
        CHECK_EQ_U64(probe_entry(&one, 1).value, 5);
        troupe_port_kill(stage.port, who);
        CHECK_TRUE(stage_is_gone(&stage, who));
    }
    stage_close(&stage);
}

static troupe_err_t spawn_bad(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static const troupe_behavior_t no_receive = {.size = sizeof(troupe_behavior_t), .name = "x"};
    troupe_behavior_t odd = puppet_behavior;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref = troupe_ref_none();
    (void)probe;
    (void)argument;
    odd.size--;
    CHECK_ERR(troupe_spawn(self, NULL, NULL, &ref), TROUPE_EINVAL);
    CHECK_ERR(troupe_spawn(self, &no_receive, NULL, &ref), TROUPE_EINVAL);
    CHECK_ERR(troupe_spawn(self, &odd, NULL, &ref), TROUPE_EINVAL);
    options.size++;
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_EINVAL);
    options.size--;
    options.name = "";
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_EINVAL);
    options.name = NULL;
    options.place = TROUPE_PLACE(STAGE_DISPATCHERS);
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_ENOENT);
    options.place = TROUPE_PLACE_DEFAULT;
    options.group = "nobody";
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_ENOENT);
    options.group = NULL;
    options.overflow = (troupe_overflow_t)7;
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_EINVAL);
    options.overflow = TROUPE_OVERFLOW_DROP_NEWEST;
    options.supervision.directive = (troupe_directive_t)9;
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_EINVAL);
    CHECK_TRUE(troupe_ref_is_none(ref));
    CHECK_EQ_U64(troupe_children_len(self), 0);
    return TROUPE_OK;
}

static void spawns_that_make_no_sense_are_refused_and_leave_nothing(void)
{
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &parent, NULL);
    CHECK_OK(stage_do(&stage, who, spawn_bad, NULL));
    CHECK_EQ_U64(probe_count(&child, PROBE_INIT), 0);
    stage_close(&stage);
}

static troupe_err_t look_at_oneself(troupe_actor_t *self, probe_t *probe, void *argument)
{
    char path[TROUPE_PATH_SIZE_MAX];
    troupe_ref_t children[4];
    troupe_ref_t found = troupe_ref_none();
    (void)probe;
    (void)argument;
    CHECK_OK(troupe_path(self, path, sizeof(path)));
    CHECK_EQ_STR(path, "/user/a%2Fb");
    CHECK_OK(troupe_lookup(self, path, &found));
    CHECK_TRUE(troupe_ref_equal(found, troupe_self(self)));
    CHECK_ERR(troupe_path(self, path, 5), TROUPE_ETOOBIG);
    CHECK_ERR(troupe_path(self, NULL, 5), TROUPE_EINVAL);
    CHECK_EQ_U64(troupe_children_len(self), 0);
    for (int i = 0; i < 3; i++) {
        CHECK_OK(puppet_spawn(self, &child, NULL, &spawned[i]));
    }
    CHECK_EQ_U64(troupe_children_len(self), 3);
    CHECK_EQ_U64(troupe_children(self, children, 4), 3);
    CHECK_EQ_U64(troupe_children(self, children, 2), 2);
    CHECK_EQ_PTR(troupe_actor_node(self), &stage.node);
    CHECK_TRUE(troupe_ref_is_none(troupe_sender(self)));
    CHECK_GT_U64(troupe_now(self), 0);
    CHECK_OK(troupe_lookup(self, "/user", &found));
    CHECK_TRUE(troupe_ref_equal(found, troupe_parent(self)));
    return TROUPE_OK;
}

static void an_actor_knows_its_path_parent_and_children(void)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = "a/b";
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &parent, &options);
    CHECK_OK(stage_do(&stage, who, look_at_oneself, NULL));
    troupe_ref_t found = troupe_ref_none();
    CHECK_OK(troupe_node_lookup(&stage.node, "/user/a%2Fb", &found));
    CHECK_TRUE(troupe_ref_equal(found, who));
    CHECK_ERR(troupe_node_lookup(&stage.node, "/user/ab", &found), TROUPE_ENOENT);
    stage_close(&stage);
}

static troupe_err_t spawn_unnamed(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
        options.place = TROUPE_PLACE(i);
        CHECK_OK(puppet_spawn(self, &child, &options, &spawned[i]));
    }
    return TROUPE_OK;
}

/* Looks "<parent>/$<id><rest>" up. */
static troupe_err_t look_up(const char *parent_path, uint64_t id, const char *rest)
{
    char path[TROUPE_PATH_SIZE_MAX];
    troupe_ref_t found = troupe_ref_none();
    (void)snprintf(path, sizeof(path), "%s/$%" PRIx64 "%s", parent_path, id, rest);
    troupe_err_t err = troupe_node_lookup(&stage.node, path, &found);
    CHECK_TRUE(err != TROUPE_OK || found.id == id || rest[0] != '\0');
    return err;
}

static void an_actor_without_a_name_is_found_below_its_parent_while_it_lives(void)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = "a";
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &parent, &options);
    troupe_ref_t unnamed = stage_puppet(&stage, &parent, NULL);
    CHECK_OK(stage_do(&stage, who, spawn_unnamed, NULL));
    CHECK_EVENTUALLY(probe_count(&child, PROBE_INIT) == STAGE_DISPATCHERS, STAGE_PATIENCE_MS);
    CHECK_OK(look_up("/user", unnamed.id, ""));
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        uint64_t id = spawned[i].id;
        CHECK_OK(look_up("/user/a", id, ""));
        CHECK_ERR(look_up("/user", id, ""), TROUPE_ENOENT);
        CHECK_ERR(look_up("/user/a", id + 1, ""), TROUPE_ENOENT);
        CHECK_ERR(look_up("/user/a", id, "/b"), TROUPE_ENOENT);
        troupe_port_kill(stage.port, spawned[i]);
        CHECK_TRUE(stage_is_gone(&stage, spawned[i]));
        CHECK_ERR(look_up("/user/a", id, ""), TROUPE_ENOENT);
    }
    CHECK_ERR(look_up("/user", who.id, ""), TROUPE_ENOENT); /* It has a name. */
    for (uint64_t id = 0; id < 10; id++) {
        CHECK_ERR(look_up("/user", id, ""), TROUPE_ENOENT);
        CHECK_ERR(look_up("/user", id << 32, ""), TROUPE_ENOENT);
        CHECK_ERR(look_up("/user", UINT64_MAX - id, ""), TROUPE_ENOENT);
    }
    stage_close(&stage);
}

static void actors_of_the_default_place_are_spread_evenly(void)
{
    enum { LEN = 100 };
    uint32_t at[STAGE_DISPATCHERS] = {0};
    begin(NULL);
    for (int i = 0; i < LEN; i++) {
        at[trp_id_dispatcher(stage_puppet(&stage, &child, NULL).id)]++;
    }
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        CHECK_EQ_U64(at[i], LEN / STAGE_DISPATCHERS);
    }
    stage_close(&stage);
}

static void actors_go_to_the_group_that_was_asked_for(void)
{
    static const trp_group_options_t groups[] = {{"blocking", 2}};
    trp_runtime_options_t options = {.groups = groups, .groups_len = 1};
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    begin(&options);
    spawn.group = "blocking";
    for (uint32_t i = 0; i < 4; i++) {
        uint32_t index = trp_id_dispatcher(stage_puppet(&stage, &child, &spawn).id);
        CHECK_TRUE(index == STAGE_DISPATCHERS || index == STAGE_DISPATCHERS + 1);
    }
    spawn.place = TROUPE_PLACE(1);
    CHECK_EQ_U64(trp_id_dispatcher(stage_puppet(&stage, &child, &spawn).id), STAGE_DISPATCHERS + 1);
    stage_close(&stage);
}

static void a_group_is_filled_evenly_whatever_others_get(void)
{
    static const trp_group_options_t groups[] = {{"blocking", 2}};
    trp_runtime_options_t options = {.groups = groups, .groups_len = 1};
    uint32_t at[2 * STAGE_DISPATCHERS] = {0};
    begin(&options);
    for (uint32_t i = 0; i < 20; i++) {
        troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
        spawn.group = i % 2 == 0 ? "blocking" : NULL;
        at[trp_id_dispatcher(stage_puppet(&stage, &child, &spawn).id)]++;
    }
    for (uint32_t i = 0; i < 2 * STAGE_DISPATCHERS; i++) {
        CHECK_EQ_U64(at[i], 5);
    }
    stage_close(&stage);
}

static void only_children_are_spread_by_who_spawns_them(void)
{
    uint32_t at[STAGE_DISPATCHERS] = {0};
    begin(NULL);
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        troupe_ref_t who = stage_puppet_at(&stage, &parent, i);
        CHECK_OK(stage_do(&stage, who, spawn_named, NULL));
        at[trp_id_dispatcher(spawned[0].id)]++;
    }
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        CHECK_EQ_U64(at[i], 1);
    }
    stage_close(&stage);
}

static troupe_err_t spawn_among_the_system(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    (void)probe;
    (void)argument;
    options.group = "system";
    CHECK_ERR(puppet_spawn(self, &child, &options, &ref), TROUPE_EPERM);
    options.place = TROUPE_PLACE(0);
    return puppet_spawn(self, &child, &options, &ref);
}

static troupe_err_t spawn_beside(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)probe;
    options.place = TROUPE_PLACE_SAME;
    return puppet_spawn(self, &child, &options, argument);
}

static void the_system_s_dispatcher_takes_its_own_actors_only(void)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    puppet_args_t args = {&parent};
    troupe_ref_t ref = troupe_ref_none();
    troupe_ref_t refused = troupe_ref_none();
    begin(NULL);
    uint32_t system = trp_runtime_system_index(stage.node.runtime);
    options.args = &args;
    options.args_size = sizeof(args);
    CHECK_OK(trp_runtime_spawn_system(stage.node.runtime, &puppet_behavior, &options, &ref));
    CHECK_EQ_U64(trp_id_dispatcher(ref.id), system);
    CHECK_OK(stage_do(&stage, ref, spawn_beside, &spawned[0]));
    CHECK_EQ_U64(trp_id_dispatcher(spawned[0].id), system);
    options.place = TROUPE_PLACE_SAME;
    CHECK_ERR(troupe_node_spawn(&stage.node, &puppet_behavior, &options, &refused), TROUPE_EPERM);
    options.place = TROUPE_PLACE_DEFAULT;
    options.group = "system";
    CHECK_ERR(troupe_node_spawn(&stage.node, &puppet_behavior, &options, &refused), TROUPE_EPERM);
    CHECK_ERR(stage_do(&stage, stage_puppet(&stage, &parent, NULL), spawn_among_the_system, NULL),
              TROUPE_EPERM);
    CHECK_OK(trp_external_system(stage.node.runtime, ref, TRP_SYSTEM_KILL));
    CHECK_TRUE(stage_is_gone(&stage, ref));
    stage_close(&stage);
}

/* ---- names ----------------------------------------------------------------------------------- */

static troupe_err_t kill_child(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    troupe_kill(self, spawned[0]);
    return TROUPE_OK;
}

static troupe_err_t kill_and_spawn_again(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)kill_child(self, probe, NULL);
    /* The end is not acknowledged yet. */
    CHECK_ERR(spawn_named(self, probe, argument), TROUPE_EEXIST);
    return TROUPE_OK;
}

static troupe_err_t spawn_again(troupe_actor_t *self, probe_t *probe, const troupe_signal_t *signal)
{
    if (signal->kind == TROUPE_SIGNAL_CHILD_ENDED && atomic_fetch_add(&probe->number, 1) == 0) {
        CHECK_OK(spawn_named(self, probe, (void *)(uintptr_t) "twin"));
    }
    return TROUPE_OK;
}

static void a_name_is_taken_until_the_end_is_acknowledged(void)
{
    begin(NULL);
    parent.on_signal = spawn_again;
    troupe_ref_t who = stage_puppet(&stage, &parent, NULL);
    CHECK_OK(stage_do(&stage, who, spawn_named, (void *)(uintptr_t) "twin"));
    CHECK_ERR(stage_do(&stage, who, kill_and_spawn_again, (void *)(uintptr_t) "twin"), TROUPE_OK);
    CHECK_EVENTUALLY(probe_count(&child, PROBE_INIT) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(probe_count_value(&parent, PROBE_SIGNAL, TROUPE_SIGNAL_CHILD_ENDED), 1);
    stage_close(&stage);
}

/* ---- birth ----------------------------------------------------------------------------------- */

static troupe_err_t refuse(troupe_actor_t *self, probe_t *probe)
{
    (void)self;
    (void)probe;
    return TROUPE_EFAILED;
}

static troupe_err_t give_up(troupe_actor_t *self, probe_t *)
{
    troupe_stop(self);
    return TROUPE_EFAILED;
}

static troupe_err_t spawn_and_tell(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)probe;
    options.place = TROUPE_PLACE(*(uint32_t *)argument);
    CHECK_OK(puppet_spawn(self, &child, &options, &spawned[0]));
    for (uint64_t i = 0; i < 10; i++) {
        CHECK_OK(puppet_tell(self, spawned[0], i));
    }
    return TROUPE_OK;
}

static void mail_of_an_actor_whose_init_gives_up_is_dropped_and_the_parent_told(void)
{
    for (uint32_t place = 0; place < STAGE_DISPATCHERS; place++) {
        begin(NULL);
        child.on_init = give_up;
        troupe_ref_t who = stage_puppet_at(&stage, &parent, 0);
        CHECK_OK(stage_do(&stage, who, spawn_and_tell, &place));
        CHECK_EVENTUALLY(probe_count(&parent, PROBE_SIGNAL) == 1, STAGE_PATIENCE_MS);
        probe_entry_t signal = probe_at(&parent, PROBE_SIGNAL, 0);
        CHECK_EQ_U64(signal.value, TROUPE_SIGNAL_CHILD_ENDED);
        CHECK_ERR(signal.error, TROUPE_EFAILED);
        CHECK_TRUE(troupe_ref_equal(signal.who, spawned[0]));
        CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_INIT_FAILED], 10);
        CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 0); /* There was nothing to stop. */
        CHECK_EQ_U64(probe_count(&child, PROBE_MESSAGE), 0);
        stage_close(&stage);
    }
}

static void a_plain_thread_gets_the_error_of_init(void)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    puppet_args_t args = {&child};
    troupe_ref_t ref = troupe_ref_none();
    begin(NULL);
    child.on_init = refuse;
    options.args = &args;
    options.args_size = sizeof(args);
    CHECK_ERR(troupe_node_spawn(&stage.node, &puppet_behavior, &options, &ref), TROUPE_EFAILED);
    CHECK_TRUE(troupe_ref_is_none(ref));
    CHECK_ERR(troupe_node_spawn(NULL, &puppet_behavior, &options, &ref), TROUPE_EINVAL);
    options.name = "$x";
    CHECK_ERR(troupe_node_spawn(&stage.node, &puppet_behavior, &options, &ref), TROUPE_EINVAL);
    stage_close(&stage);
}

/* The waiter as the child's init finds it: from then on its thread may go on, and its memory end. */
static troupe_err_t look_at_waiter(troupe_actor_t *self, probe_t *probe)
{
    const trp_spawn_waiter_t *waiter = probe->context;
    CHECK_TRUE(troupe_ref_equal(waiter->ref, troupe_self(self)));
    return TROUPE_OK;
}

static troupe_err_t spawn_for_waiter(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    puppet_args_t args = {&child};
    (void)probe;
    options.args = &args;
    options.args_size = sizeof(args);
    options.place = TROUPE_PLACE(1);
    return trp_spawn_awaited(self, &puppet_behavior, &options, argument, NULL);
}

static void who_waits_for_an_init_has_the_reference_before_it(void)
{
    trp_spawn_waiter_t waiter = {.err = TROUPE_OK};
    begin(NULL);
    child.context = &waiter;
    child.on_init = look_at_waiter;
    troupe_ref_t who = stage_puppet_at(&stage, &parent, 0);
    CHECK_OK(stage_do(&stage, who, spawn_for_waiter, &waiter));
    CHECK(trp_latch_wait(&waiter.done, TRP_CLOCK_NEVER));
    CHECK_OK(waiter.err);
    CHECK_EQ_U64(probe_count(&child, PROBE_INIT), 1);
    stage_close(&stage);
}

/* A spawn is on its way from 0 to 1 while a message overtakes it by way of 2. */
typedef struct race {
    troupe_ref_t third;
    uint64_t rounds;
} race_t;

static troupe_err_t race_tell(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    troupe_ref_t *to = argument;
    for (uint64_t i = 0; i < 3; i++) {
        CHECK_OK(puppet_tell(self, *to, 100 + i));
    }
    return TROUPE_OK;
}

static troupe_err_t race_spawn(troupe_actor_t *self, probe_t *probe, void *argument)
{
    race_t *race = argument;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    (void)probe;
    options.place = TROUPE_PLACE(1);
    CHECK_OK(puppet_spawn(self, &child, &options, &spawned[0]));
    puppet_post(self, race->third, race_tell, &spawned[0]);
    CHECK_OK(puppet_tell(self, spawned[0], 1));
    return TROUPE_OK;
}

static void mail_that_comes_before_the_spawn_waits_for_it(void)
{
    trp_runtime_options_t options = {.dispatchers = 3};
    begin(&options);
    race_t race = {stage_puppet_at(&stage, &other, 2), 0};
    troupe_ref_t who = stage_puppet_at(&stage, &parent, 0);
    uint64_t rounds = check_count(300, 10000);
    for (uint64_t i = 0; i < rounds; i++) {
        probe_clear(&child);
        CHECK_OK(stage_do(&stage, who, race_spawn, &race));
        CHECK_EVENTUALLY(probe_count(&child, PROBE_MESSAGE) == 4, STAGE_PATIENCE_MS);
        CHECK_EQ_U64(probe_entry(&child, 0).kind, PROBE_INIT);
        CHECK_OK(stage_do(&stage, who, kill_child, NULL));
        REQUIRE(stage_is_gone(&stage, spawned[0]));
    }
    stage_close(&stage);
}

/* ---- the end --------------------------------------------------------------------------------- */

static troupe_err_t stop_self(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    troupe_stop(self);
    return TROUPE_OK;
}

static troupe_err_t fill_and_stop(troupe_actor_t *self, probe_t *probe, void *argument)
{
    for (uint64_t i = 0; i < 10; i++) {
        CHECK_OK(puppet_tell(self, troupe_self(self), i));
    }
    return stop_self(self, probe, argument);
}

static void a_stopping_actor_takes_nothing_more(void)
{
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &child, NULL);
    CHECK_OK(stage_do(&stage, who, fill_and_stop, NULL));
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EQ_U64(probe_count(&child, PROBE_MESSAGE), 0);
    CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 1);
    CHECK_ERR(probe_at(&child, PROBE_STOP, 0).error, TROUPE_OK);
    CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_STOPPED], 10);
    stage_tell(&stage, who, 1);
    CHECK_EVENTUALLY(stage_stats(&stage).user.dropped[TROUPE_DROP_STALE] == 1, STAGE_PATIENCE_MS);
    stage_close(&stage);
}

static troupe_err_t fill_and_end(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    bool is_kill = argument != NULL;
    for (uint64_t i = 0; i < 5; i++) {
        CHECK_OK(puppet_tell(self, troupe_self(self), i));
    }
    if (is_kill) {
        troupe_kill(self, troupe_self(self));
    } else {
        troupe_poison(self, troupe_self(self));
    }
    for (uint64_t i = 5; i < 10; i++) {
        CHECK_OK(puppet_tell(self, troupe_self(self), i));
    }
    return TROUPE_OK;
}

static void poison_waits_its_turn(void)
{
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &child, NULL);
    CHECK_OK(stage_do(&stage, who, fill_and_end, NULL));
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EQ_U64(probe_count(&child, PROBE_MESSAGE), 5);
    CHECK_EQ_U64(probe_at(&child, PROBE_MESSAGE, 4).value, 4);
    stage_close(&stage);
}

static void kill_overtakes_the_mail(void)
{
    begin(NULL);
    troupe_ref_t who = stage_puppet(&stage, &child, NULL);
    CHECK_OK(stage_do(&stage, who, fill_and_end, &who));
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EQ_U64(probe_count(&child, PROBE_MESSAGE), 0);
    CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 1);
    stage_close(&stage);
}

/* A family of three generations over both dispatchers; all of them write into one probe. */
static troupe_err_t found_family(troupe_actor_t *self, probe_t *probe)
{
    uint64_t generation = atomic_fetch_add(&probe->number, 1);
    if (generation < 7) { /* Each of the first has children. */
        for (uint32_t i = 0; i < 3; i++) {
            troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
            troupe_ref_t ref;
            options.place = TROUPE_PLACE(i % STAGE_DISPATCHERS);
            CHECK_OK(puppet_spawn(self, probe, &options, &ref));
        }
    }
    return TROUPE_OK;
}

static troupe_err_t note_children(troupe_actor_t *self, probe_t *probe)
{
    troupe_ref_t ref;
    CHECK_EQ_U64(troupe_children_len(self), 0);
    CHECK_ERR(puppet_spawn(self, probe, NULL, &ref), TROUPE_ESTOPPED);
    return TROUPE_OK;
}

static void children_stop_first_and_a_stopping_actor_can_not_spawn(void)
{
    begin(NULL);
    parent.on_init = found_family;
    parent.on_stop = note_children;
    troupe_ref_t who = stage_puppet(&stage, &parent, NULL);
    CHECK_EVENTUALLY(probe_count(&parent, PROBE_INIT) == 22, STAGE_PATIENCE_MS);
    troupe_port_kill(stage.port, who);
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EQ_U64(probe_count(&parent, PROBE_STOP), 22);
    CHECK_TRUE(troupe_ref_equal(probe_at(&parent, PROBE_STOP, 21).who, who));
    stage_close(&stage);
}

static troupe_err_t stop_in_init(troupe_actor_t *self, probe_t *probe)
{
    (void)probe;
    troupe_stop(self);
    return TROUPE_OK;
}

static void an_actor_may_stop_in_its_init(void)
{
    begin(NULL);
    child.on_init = stop_in_init;
    troupe_ref_t who = stage_puppet(&stage, &child, NULL);
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 1);
    stage_close(&stage);
}

static troupe_err_t tell_on_stop(troupe_actor_t *self, probe_t *probe)
{
    CHECK_OK(puppet_tell(self, troupe_self(self), 1)); /* A dead letter. */
    CHECK_OK(puppet_tell(self, *(troupe_ref_t *)probe->context, 9));
    troupe_kill(self, troupe_self(self));
    troupe_stop(self);
    CHECK_OK(troupe_watch(self, troupe_self(self)));
    CHECK_ERR(troupe_timer_once(self, 1, 1, TROUPE_TYPE_BYTES, NULL, 0), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_hold(self, 1), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_receive_timeout(self, 1), TROUPE_ESTOPPED);
    CHECK_ERR(
        troupe_ask(self, troupe_self(self), TROUPE_TYPE_BYTES, NULL, 0, 5, puppet_reply, NULL),
        TROUPE_ESTOPPED);
    return TROUPE_OK;
}

static void a_stop_callback_may_send_and_what_else_it_asks_for_means_nothing(void)
{
    begin(NULL);
    troupe_ref_t sink = stage_puppet(&stage, &other, NULL);
    child.on_stop = tell_on_stop;
    child.context = &sink;
    troupe_ref_t who = stage_puppet(&stage, &child, NULL);
    troupe_port_kill(stage.port, who);
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_EVENTUALLY(probe_count(&other, PROBE_MESSAGE) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 1);
    stage_close(&stage);
}

/* References may come from anywhere; none of them does harm. */
static troupe_err_t tell_nonsense(troupe_actor_t *self, probe_t *probe, void *argument)
{
    uint64_t uid = troupe_self(self).node;
    uint32_t dispatcher = *(uint32_t *)argument;
    const uint64_t ids[] = {
        trp_id_make(dispatcher, TRP_SLOT_DISPATCHER, 1),
        trp_id_make(dispatcher, TRP_SLOT_DISPATCHER, 2),
        trp_id_make(dispatcher, 5000, 0),
        trp_id_make(dispatcher, TRP_SLOT_ASK, 0),
        trp_id_make(dispatcher, TRP_SLOT_ASK | 77, 1),
        trp_id_make(dispatcher, (1u << TRP_SLOT_BITS) - 1, UINT32_MAX),
        trp_id_make(200, 1, 1),
    };
    (void)probe;
    for (size_t i = 0; i < TRP_ARRAY_LEN(ids); i++) {
        troupe_ref_t to = {uid, ids[i]};
        CHECK_OK(puppet_tell(self, to, 1));
        CHECK_OK(troupe_watch(self, to));
        troupe_kill(self, to);
        troupe_poison(self, to);
        CHECK_OK(troupe_ask(self, to, TROUPE_TYPE_BYTES, NULL, 0, 60000, puppet_reply, NULL));
        troupe_unwatch(self, to);
        CHECK_OK(troupe_watch(self, to));
    }
    CHECK_OK(puppet_tell(self, troupe_ref_none(), 1));
    CHECK_OK(puppet_tell(self, (troupe_ref_t){uid, 0}, 1));
    CHECK_ERR(troupe_watch(self, troupe_ref_none()), TROUPE_EINVAL);
    CHECK_ERR(troupe_watch(self, (troupe_ref_t){uid, 0}), TROUPE_EINVAL);
    CHECK_OK(puppet_tell(self, (troupe_ref_t){uid + 1, 77}, 1));
    return TROUPE_OK;
}

static void references_to_nobody_are_dead_letters_and_do_no_harm(void)
{
    for (uint32_t dispatcher = 0; dispatcher < STAGE_DISPATCHERS; dispatcher++) {
        begin(NULL);
        troupe_ref_t who = stage_puppet_at(&stage, &child, 0);
        CHECK_OK(stage_do(&stage, who, tell_nonsense, &dispatcher));
        CHECK_EVENTUALLY(probe_count(&child, PROBE_REPLY) == 7, STAGE_PATIENCE_MS);
        CHECK_EVENTUALLY(probe_count(&child, PROBE_SIGNAL) == 7, STAGE_PATIENCE_MS);
        for (uint32_t i = 0; i < 7; i++) {
            CHECK_ERR(probe_at(&child, PROBE_REPLY, i).error, TROUPE_ENOACTOR);
            CHECK_ERR(probe_at(&child, PROBE_SIGNAL, i).error, TROUPE_ENOACTOR);
        }
        CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_UNKNOWN_NODE], 1);
        stage_close(&stage);
    }
}

/* ---- what is the node's own ------------------------------------------------------------------ */

static troupe_err_t end_other(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    troupe_kill(self, *(troupe_ref_t *)argument);
    troupe_poison(self, *(troupe_ref_t *)argument);
    return TROUPE_OK;
}

/* By an actor and by a thread; each in its turn and at once. */
static void check_refused(troupe_ref_t who, troupe_ref_t by)
{
    uint64_t before = stage_stats(&stage).system.dropped[TROUPE_DROP_PROTOCOL];
    CHECK_OK(stage_do(&stage, by, end_other, &who));
    troupe_port_kill(stage.port, who);
    troupe_port_poison(stage.port, who);
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(stage_stats(&stage).system.dropped[TROUPE_DROP_PROTOCOL] - before, 4);
}

static void nobody_ends_what_is_the_node_s_own(void)
{
    begin(NULL);
    const trp_runtime_t *runtime = stage.node.runtime;
    const uint64_t guardians[] = {runtime->guardian_user, runtime->guardian_system,
                                  trp_runtime_core(runtime)->guardian_temp,
                                  trp_runtime_core(runtime)->guardian_remote};
    troupe_ref_t by = stage_puppet_at(&stage, &parent, 0);
    for (size_t i = 0; i < TRP_ARRAY_LEN(guardians); i++) {
        check_refused((troupe_ref_t){runtime->uid, guardians[i]}, by);
    }
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    puppet_args_t args = {&child};
    troupe_ref_t own = troupe_ref_none();
    options.args = &args;
    options.args_size = sizeof(args);
    CHECK_OK(trp_runtime_spawn_system(stage.node.runtime, &puppet_behavior, &options, &own));
    check_refused(own, by);
    CHECK_EQ_U64(probe_count(&child, PROBE_STOP), 0);
    CHECK_OK(trp_external_system(stage.node.runtime, own, TRP_SYSTEM_KILL)); /* The node does. */
    CHECK_TRUE(stage_is_gone(&stage, own));
    (void)stage_puppet(&stage, &other, NULL); /* There are still children of /user. */
    stage_close(&stage);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_message_after_the_spawn_comes_after_init),
    CHECK_CASE(spawns_that_make_no_sense_are_refused_and_leave_nothing),
    CHECK_CASE(an_actor_knows_its_path_parent_and_children),
    CHECK_CASE(an_actor_without_a_name_is_found_below_its_parent_while_it_lives),
    CHECK_CASE(actors_of_the_default_place_are_spread_evenly),
    CHECK_CASE(actors_go_to_the_group_that_was_asked_for),
    CHECK_CASE(a_group_is_filled_evenly_whatever_others_get),
    CHECK_CASE(only_children_are_spread_by_who_spawns_them),
    CHECK_CASE(the_system_s_dispatcher_takes_its_own_actors_only),
    CHECK_CASE(a_name_is_taken_until_the_end_is_acknowledged),
    CHECK_CASE(mail_of_an_actor_whose_init_gives_up_is_dropped_and_the_parent_told),
    CHECK_CASE(a_plain_thread_gets_the_error_of_init),
    CHECK_CASE(who_waits_for_an_init_has_the_reference_before_it),
    CHECK_CASE(mail_that_comes_before_the_spawn_waits_for_it),
    CHECK_CASE(a_stopping_actor_takes_nothing_more),
    CHECK_CASE(poison_waits_its_turn),
    CHECK_CASE(kill_overtakes_the_mail),
    CHECK_CASE(children_stop_first_and_a_stopping_actor_can_not_spawn),
    CHECK_CASE(an_actor_may_stop_in_its_init),
    CHECK_CASE(a_stop_callback_may_send_and_what_else_it_asks_for_means_nothing),
    CHECK_CASE(references_to_nobody_are_dead_letters_and_do_no_harm),
    CHECK_CASE(nobody_ends_what_is_the_node_s_own),
};

CHECK_MAIN("actor.life", cases)
