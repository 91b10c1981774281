/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cases of growth.h that run in the simulator, where every run takes the same steps. */

#include <string.h>

#include <troupe/testkit.h>

#include "growth.h"
#include "load.troupe.h"

#define SETTLE_MS 15u
#define BYTES TROUPE_TYPE_BYTES, "12345678", 8
#define TEXT(text) troupe_text_from(text)

/* By default, one actor runs all operations. */
enum {
    ON_THREAD = 1,  /* The main thread runs them. */
    IN_MEMBERS = 2, /* Each thing has an actor that runs them. */
    IN_ENTITY = 4,
    MEMBERS = 8, /* N actors exist. */
    TOPICS = 16, /* N topics exist, and have been published to. */
    PEER = 32,   /* A second node follows the changes. */
    STORE = 64,
    INBOX = 128, /* The backlog is an inbox's. */
};

typedef struct command {
    growth_op_fn *op;
    uint32_t first, step, end;
} command_t;

static struct {
    troupe_sim_t *sim;
    troupe_node_t *node;
    troupe_inbox_t *inbox;
    troupe_actor_t *self; /* Runs the operation. */
    troupe_ref_t driver, target;
    troupe_kind_t *kind;
    troupe_hub_t *hub;
    uint32_t len, commands, serial;
} run;

static struct {
    troupe_ref_t ref;
    troupe_topic_t topic;
    troupe_proxy_t *proxy;
    troupe_slot_t *slot;
    troupe_inbox_t *inbox;
    troupe_producer_t *producer;
    troupe_hub_probe_t *probe;
    troupe_kind_t *kind;
    troupe_service_t service;
    char name[16];
} things[GROWTH_LEN_MAX];

static const char *name_of(uint32_t i)
{
    return growth_text(growth_case->text != NULL ? growth_case->text : "n#", i);
}

static bool has(uint32_t flags)
{
    return (growth_case->flags & flags) != 0;
}

static troupe_err_t or_missing(troupe_err_t err)
{
    return err == TROUPE_ENOENT ? TROUPE_OK : err;
}

/* A blob is a command. */
static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_BLOB.id) {
        command_t command;
        memcpy(&command, message->body, sizeof(command));
        run.self = self;
        for (uint32_t i = command.first; i < command.end; i += command.step) {
            MUST(command.op(i));
        }
        run.commands--;
    }
    return TROUPE_OK;
}

static const troupe_behavior_t actor = {.size = sizeof(actor), .receive = actor_receive};

static troupe_err_t on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self, (void)state, (void)reply, (void)context;
    return TROUPE_OK;
}

static troupe_err_t tell(troupe_ref_t to)
{
    return troupe_tell(run.self, to, BYTES);
}

/* ---- actors ---------------------------------------------------------------------------------- */

OP(child_spawn, troupe_spawn(run.self, &actor, OPTIONS(spawn_options, .name = growth_text("n#", i)), &things[i].ref))

static troupe_err_t child_tell(uint32_t i)
{
    troupe_ref_t ref;
    MUST(or_missing(troupe_lookup(run.self, growth_text("/user/driver/n#", i), &ref)));
    return tell(things[i].ref);
}

OP(child_select, troupe_tell_selection(run.self, growth_text("/user/driver/n#", i), BYTES))

static troupe_err_t child_kill(uint32_t i)
{
    troupe_kill(run.self, things[i].ref);
    return TROUPE_OK;
}

OP(watch, troupe_watch(run.self, has(IN_MEMBERS) ? run.driver : things[i].ref))

static troupe_err_t unwatch(uint32_t i)
{
    troupe_unwatch(run.self, has(IN_MEMBERS) ? run.driver : things[i].ref);
    return TROUPE_OK;
}

OP(timer_set,
   (has(IN_ENTITY) ? troupe_entity_timer_once : troupe_timer_once)(run.self, i, GROWTH_FOREVER_MS + i, BYTES))
OP(timer_fire, (has(IN_ENTITY) ? troupe_entity_timer_once : troupe_timer_once)(run.self, i, 1, BYTES))

static troupe_err_t timer_cancel(uint32_t i)
{
    (void)troupe_timer_cancel(run.self, i);
    return has(IN_ENTITY) ? or_missing(troupe_entity_timer_cancel(run.self, i)) : TROUPE_OK;
}

static troupe_err_t ask(uint32_t i)
{
    MUST(troupe_ask(run.self, run.driver, BYTES, GROWTH_FOREVER_MS, on_reply, NULL));
    things[i].ref = troupe_ask_last(run.self);
    return TROUPE_OK;
}

OP(ask_answer, tell(things[i].ref))
OP(ask_cancel, troupe_ask_cancel(run.self, things[i].ref))

static uint64_t router_key(const troupe_message_t *message)
{
    return message->size;
}

OP(router_set_up, troupe_router_spawn(run.self,
                                      OPTIONS(router_options, .route = (troupe_route_t)growth_case->variant,
                                              .hash_key = router_key, .routees = &things[0].ref, .routees_len = 1),
                                      &run.target))
OP(routee_add, troupe_router_add(run.self, run.target, things[i].ref))
OP(routee_remove, troupe_router_remove(run.self, run.target, things[i].ref))
OP(target_tell, tell(run.target))

static troupe_err_t type_add(uint32_t i)
{
    (void)i;
    troupe_type_t type;
    return troupe_type_register(run.node, OPTIONS(type_options, .name = name_of(run.serial++)), &type);
}

static troupe_err_t type_find(uint32_t i)
{
    troupe_type_t type;
    return troupe_type_find(run.node, name_of(i), &type);
}

OP(inbox_open, troupe_inbox_open(run.node, NULL, &things[i].inbox))

static troupe_err_t inbox_close(uint32_t i)
{
    troupe_inbox_close(&things[i].inbox);
    return TROUPE_OK;
}

OP(events_subscribe, troupe_cluster_subscribe(run.self, TROUPE_MEMBER_EVENTS_ALL))
OP(events_unsubscribe, troupe_cluster_subscribe(run.self, 0))

/* ---- topics ---------------------------------------------------------------------------------- */

enum { IN_GROUP = 1, OWN_GROUP, OWN_ID, CLUSTER_ACK };

static troupe_topic_t topic_of(const char *name)
{
    troupe_topic_t topic;
    MUST(troupe_topic_open(run.node, name, strlen(name), NULL, &topic));
    return topic;
}

static troupe_err_t subscription_change(uint32_t i, bool is_on)
{
    const uint32_t variant = growth_case->variant;
    const char *name = name_of(i);
    troupe_subscribe_options_t *options = OPTIONS(subscribe_options, .id = variant == OWN_ID ? i : 0,
                                                  .cluster = variant == CLUSTER_ACK, .timeout_ms = GROWTH_FOREVER_MS);
    if (variant == IN_GROUP || variant == OWN_GROUP) {
        options->group = growth_text(TROUPE_QUEUE_GROUP "#", variant == OWN_GROUP ? i : 0);
        options->group_size = strlen(options->group);
    }
    if (strpbrk(name, "*>") != NULL) {
        return (is_on ? troupe_subscribe_pattern : troupe_unsubscribe_pattern)(run.self, name, strlen(name), options);
    }
    return (is_on ? troupe_subscribe : troupe_unsubscribe)(run.self, topic_of(name), options);
}

OP(subscribe, subscription_change(i, true))
OP(unsubscribe, subscription_change(i, false))

static troupe_err_t publish(uint32_t i)
{
    const char *name = growth_text("a.#.z", i);
    return troupe_publish_name(run.self, name, strlen(name), BYTES);
}

OP(publish_new, publish(run.len + run.serial++))
OP(publish_same, troupe_publish_name(run.self, "t", 1, BYTES))
OP(publish_keyed,
   troupe_publish_with(run.self, topic_of("t"),
                       OPTIONS(publish_options, .to = TROUPE_TO_GROUPS, .routing = TROUPE_ROUTING_HASH, .key = i),
                       BYTES))
OP(publish_lossy, troupe_publish_with(run.self, things[i].topic, OPTIONS(publish_options, .never_wait = true), BYTES))

static troupe_err_t publish_confirmed(uint32_t i)
{
    troupe_body_t *body = NULL;
    MUST(troupe_body_create(run.self, BYTES, &body));
    MUST(troupe_publish_confirmed(run.self, topic_of(name_of(i)),
                                  OPTIONS(confirm_options, .wait_ms = GROWTH_FOREVER_MS), body));
    troupe_body_unref(&body);
    return TROUPE_OK;
}

static troupe_err_t topic_open(uint32_t i)
{
    things[i].topic = topic_of(growth_text("a.#.z", i));
    return publish(i);
}

static troupe_err_t topic_count(uint32_t i)
{
    (void)i;
    troupe_topic_info_t info;
    return troupe_topic_count(run.node, topic_of("t"), &info);
}

OP(path_put, troupe_put(run.self, NULL))
OP(path_send, troupe_send(run.self, growth_text("/user/driver/n#", i), NULL, BYTES))
OP(path_remove, troupe_remove(run.self, NULL))
OP(history_append,
   troupe_history_append(run.self, TEXT(name_of(i)),
                         &(troupe_history_retention_t){.len_max = run.len, .size_max = TROUPE_HISTORY_SIZE_MAX}, BYTES))
OP(history_read, troupe_history_subscribe(run.self, TEXT(name_of(i)),
                                          OPTIONS(history_options, .last = 1, .is_replay_only = true), &things[i].ref))

/* ---- backlogs -------------------------------------------------------------------------------- */

/* The variant is a troupe_slow_t, or one of these. */
enum { DROPS_NEWEST = 4, DROPS_OLDEST, STASHES, FAILS };

static troupe_subscribe_options_t backlog_policy(void)
{
    return *OPTIONS(subscribe_options, .slow = (troupe_slow_t)growth_case->variant, .queue_len_max = run.len);
}

static troupe_err_t worker_resume(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state, (void)reply, (void)context;
    troupe_unstash_all(self);
    troupe_release(self);
    return TROUPE_OK;
}

/* It handles one message each time that its ask is answered. */
static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state, (void)message;
    if (growth_case->variant == FAILS) {
        return TROUPE_EFAILED;
    }
    if (growth_case->variant == STASHES && run.serial++ < run.len - 1) {
        return troupe_stash(self);
    }
    MUST(troupe_ask(self, run.driver, BYTES, GROWTH_FOREVER_MS, worker_resume, NULL));
    things[0].ref = troupe_ask_last(self);
    return troupe_hold(self, GROWTH_FOREVER_MS);
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    const troupe_subscribe_options_t options = backlog_policy();
    return has(TOPICS) ? troupe_subscribe_pattern(self, "a.>", 3, &options) : TROUPE_OK;
}

static troupe_err_t backlog_set_up(uint32_t len)
{
    static const troupe_behavior_t worker = {.size = sizeof(worker), .init = worker_init, .receive = worker_receive};
    const uint32_t variant = growth_case->variant;
    return troupe_spawn(run.self, &worker,
                        OPTIONS(spawn_options,
                                .mailbox_len_max = variant == DROPS_NEWEST || variant == DROPS_OLDEST ? len : 0,
                                .overflow = variant == DROPS_OLDEST),
                        &run.target);
}

static troupe_err_t backlog_take(uint32_t i)
{
    (void)i;
    troupe_letter_t *letter = NULL;
    if (has(INBOX)) {
        MUST(troupe_inbox_receive(run.inbox, 0, &letter));
        troupe_letter_free(&letter);
    } else {
        MUST(troupe_inbox_tell(run.inbox, things[0].ref, BYTES, 0));
        troupe_sim_sleep(run.sim, 1);
    }
    return TROUPE_OK;
}

/* ---- services -------------------------------------------------------------------------------- */

static troupe_err_t mirror_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *number)
{
    (void)self, (void)state;
    troupe_due_t due;
    return number->value != 0 ? troupe_call_defer(call, &due) : troupe_call_reply(call, number);
}

/* If the case has a text, each thing is a service of its own. */
static const troupe_service_t *service_of(uint32_t i)
{
    i = growth_case->text != NULL ? i : 0;
    things[i].service = load_mirror_service;
    things[i].service.name = memcpy(things[i].name, name_of(i), sizeof(things[i].name));
    things[i].service.hash += i;
    return &things[i].service;
}

static troupe_err_t proxy_close(uint32_t i)
{
    troupe_proxy_close(&things[i].proxy);
    return TROUPE_OK;
}

static troupe_err_t proxy_open(uint32_t i)
{
    troupe_proxy_close(&things[i].proxy);
    return troupe_proxy_open(
        run.node, OPTIONS(proxy_options, .service = service_of(i), .timeout_ms = GROWTH_FOREVER_MS), &things[i].proxy);
}

static troupe_err_t serve(uint32_t i)
{
    static const load_mirror_methods_t methods = {.echo = mirror_echo};
    troupe_servant_t servant = load_mirror_servant(&methods, NULL);
    servant.service = service_of(i);
    MUST(troupe_serve(run.node, &servant,
                      OPTIONS(serve_options, .name = growth_text("s#", run.serial++),
                              .instances = (troupe_instances_t)growth_case->variant),
                      &things[i].ref));
    return proxy_open(i);
}

OP(service_set_up, serve(0))

static troupe_err_t call_begin(uint32_t i, bool is_deferred, troupe_slot_t **ret_slot)
{
    const troupe_request_t request = {
        things[things[i].proxy != NULL ? i : 0].proxy, load_mirror_service.methods, &(load_number_t){is_deferred},
        OPTIONS(call_options, .key = TEXT(growth_case->variant == TROUPE_INSTANCE_KEY ? name_of(i) : ""))};
    return troupe_proxy_begin(&request, ret_slot);
}

static troupe_err_t call(uint32_t i)
{
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    MUST(call_begin(i, false, &slot));
    MUST(troupe_slot_take(&slot, &result));
    troupe_result_free(&result);
    return TROUPE_OK;
}

OP(call_new, call(run.serial++ % GROWTH_LEN_MAX))
OP(call_defer, call_begin(i, true, &things[i].slot))

static troupe_err_t call_cancel(uint32_t i)
{
    troupe_slot_cancel(&things[i].slot);
    return TROUPE_OK;
}

static troupe_err_t caller_add(uint32_t i)
{
    MUST(proxy_open(i));
    return call(i);
}

/* ---- entities and durable topics ------------------------------------------------------------- */

static troupe_err_t entity_run(const char *key, command_t command)
{
    run.commands++;
    return troupe_inbox_entity_tell(run.inbox, troupe_entity(run.kind, key), TROUPE_TYPE_BLOB, &command,
                                    sizeof(command), GROWTH_FOREVER_MS);
}

OP(state_save, troupe_entity_save(run.self, BYTES))

static troupe_err_t state_delete(uint32_t i)
{
    (void)i;
    MUST(troupe_entity_delete(run.self));
    troupe_stop(run.self);
    return TROUPE_OK;
}

OP(event_append, troupe_entity_append(run.self, BYTES))
OP(entity_save, entity_run(name_of(i), (command_t){state_save, 0, 1, 1}))
OP(entity_delete, entity_run(name_of(i), (command_t){state_delete, 0, 1, 1}))
OP(kind_open, troupe_kind_open(run.node, name_of(i), &things[i].kind))

static troupe_err_t produce(uint32_t i)
{
    const uint32_t own = growth_case->variant != 0 ? i : 0;
    if (things[own].producer == NULL) {
        MUST(troupe_producer_open(run.node, name_of(i), 0, &things[own].producer));
    }
    return troupe_producer_send_with(things[own].producer,
                                     OPTIONS(entry_options, .id = TEXT(growth_text("#", run.serial++))), BYTES,
                                     GROWTH_FOREVER_MS);
}

static troupe_err_t producer_close(uint32_t i)
{
    troupe_producer_close(&things[i].producer);
    return TROUPE_OK;
}

OP(consumer_add,
   troupe_consumer_spawn(run.self, OPTIONS(consumer_options, .topic = "t", .name = name_of(i)), &things[i].ref))

/* ---- the hub --------------------------------------------------------------------------------- */

static bool hub_may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)self, (void)group, (void)context;
    return true;
}

static troupe_err_t hub_connect(uint32_t i)
{
    const troupe_text_t user = TEXT(growth_text("u#", i));
    const troupe_text_t group = TEXT(name_of(i));
    return troupe_hub_probe_open(run.hub, &(troupe_hub_session_t){user, user, &group, 1}, &things[i].probe);
}

static troupe_err_t hub_disconnect(uint32_t i)
{
    troupe_hub_probe_close(&things[i].probe);
    return TROUPE_OK;
}

static troupe_err_t hub_set_up(uint32_t len)
{
    (void)len;
    static const troupe_hub_group_rule_t rule = {.prefix = "present", .has_presence = true};
    MUST(troupe_hub_open(
        run.node, OPTIONS(hub_options, .hooks.may_join = hub_may_join, .group_rules = &rule, .group_rule_len = 1),
        &run.hub));
    return growth_case->add != hub_connect ? hub_connect(0) : TROUPE_OK;
}

static troupe_err_t hub_post(uint32_t i)
{
    const troupe_hub_target_kind_t kind = (troupe_hub_target_kind_t)growth_case->variant;
    const troupe_hub_broadcast_t news = {
        .to = {.kind = kind, .id = TEXT(kind == TROUPE_HUB_GROUP ? name_of(i) : growth_text("u#", i))},
        .action = "news"};
    return troupe_hub_post(run.hub, &news, GROWTH_FOREVER_MS);
}

static troupe_err_t hub_join(uint32_t i)
{
    troupe_hub_heard_t answer;
    return troupe_hub_probe_call(things[0].probe, "@join", growth_text("{\"group\":\"n#\"}", i), 1000, &answer);
}

static troupe_err_t hub_leave(uint32_t i)
{
    troupe_hub_heard_t answer;
    return troupe_hub_probe_call(things[0].probe, "@leave", growth_text("{\"group\":\"n#\"}", i), 1000, &answer);
}

/* ---- the table ------------------------------------------------------------------------------- */

#define ROUTER(route)                                                                                                  \
    routee_add, target_tell, routee_remove, routee_remove, router_set_up, .variant = TROUPE_ROUTE_##route,             \
        .flags = MEMBERS
#define BY_NAME(name) subscribe, publish, publish, unsubscribe, .text = (name)
#define ON_ONE_TOPIC(use) subscribe, use, unsubscribe, unsubscribe, .text = "t"
#define MAILBOX(state) target_tell, NULL, NULL, backlog_take, backlog_set_up, .variant = (state)
#define POLICY(policy) publish, publish, publish_new, backlog_take, .variant = TROUPE_SLOW_##policy
#define OF_ACTOR .set_up = backlog_set_up, .flags = TOPICS
#define OF_INBOX .flags = TOPICS | INBOX
/* Both sizes must be on one side of the mark from which each send also spends credit, or drops. */
#define UNTHROTTLED .len_max = 3000
#define HUB(group, to)                                                                                                 \
    hub_connect, hub_post, hub_post, hub_disconnect, hub_set_up, group, TROUPE_HUB_##to, .flags = ON_THREAD

/* The columns are add, use, miss, remove and set-up. */
/* clang-format off */
const growth_case_t growth_cases[] = {
    {"children", child_spawn, child_tell, child_tell, child_kill, .flags = 0},
    {"selections", child_spawn, child_select, child_select, child_kill, .flags = 0},
    {"watches", watch, NULL, unwatch, unwatch, .flags = MEMBERS},
    {"watchers", watch, NULL, unwatch, unwatch, .flags = IN_MEMBERS},
    {"timers", timer_set, timer_fire, timer_cancel, timer_cancel, .flags = 0},
    {"asks", ask, ask_answer, ask_answer, ask_cancel, .flags = 0},
    {"types", type_add, type_find, .len_max = 4000},
    {"inboxes", inbox_open, NULL, NULL, inbox_close, .flags = ON_THREAD, .len_max = 1000},
    {"member-events", events_subscribe, NULL, events_unsubscribe, events_unsubscribe, .flags = IN_MEMBERS | PEER, .len_max = 1000},
    {"routees", ROUTER(ROUND_ROBIN)},
    {"routees-smallest", ROUTER(SMALLEST_MAILBOX)},
    /* Rendezvous hashing scores every candidate, here and in groups. */
    {"routees-by-key", ROUTER(CONSISTENT_HASH), .linear = GROWTH_USE},

    {"mailbox-held", MAILBOX(0), UNTHROTTLED},
    {"mailbox-drop-newest", MAILBOX(DROPS_NEWEST), UNTHROTTLED},
    {"mailbox-drop-oldest", MAILBOX(DROPS_OLDEST), UNTHROTTLED},
    {"mailbox-stashed", MAILBOX(STASHES), UNTHROTTLED},
    {"mailbox-restarting", target_tell, .set_up = backlog_set_up, .variant = FAILS, UNTHROTTLED},
    {"actor-backlog", POLICY(MAILBOX), OF_ACTOR, UNTHROTTLED},
    {"actor-drop-newest", POLICY(DROP_NEWEST), OF_ACTOR},
    {"actor-drop-oldest", POLICY(DROP_OLDEST), OF_ACTOR},
    {"actor-keep-latest", POLICY(KEEP_LATEST), OF_ACTOR},
    {"actor-never-wait", publish_lossy, OF_ACTOR, UNTHROTTLED},
    {"inbox-backlog", POLICY(MAILBOX), OF_INBOX, UNTHROTTLED},
    {"inbox-drop-newest", POLICY(DROP_NEWEST), OF_INBOX},
    {"inbox-drop-oldest", POLICY(DROP_OLDEST), OF_INBOX},
    {"inbox-keep-latest", POLICY(KEEP_LATEST), OF_INBOX},

    {"topics", BY_NAME("a.#.z"), .variant = CLUSTER_ACK, .flags = PEER},
    {"patterns", BY_NAME("a.#.>"), .flags = TOPICS | PEER},
    {"patterns-by-suffix", BY_NAME("*.#.z"), .flags = TOPICS},
    {"patterns-unmatched", BY_NAME("a.*.#"), .flags = TOPICS},
    {"patterns-in-groups", BY_NAME("a.#.*"), .variant = IN_GROUP, .flags = TOPICS},
    {"subscribers", ON_ONE_TOPIC(publish_same), .flags = IN_MEMBERS, .linear = GROWTH_USE},
    {"subscription-ids", ON_ONE_TOPIC(NULL), .variant = OWN_ID},
    {"group-members", ON_ONE_TOPIC(publish_same), .variant = IN_GROUP, .flags = IN_MEMBERS},
    {"group-members-by-key", ON_ONE_TOPIC(publish_keyed), .variant = IN_GROUP, .flags = IN_MEMBERS, .linear = GROWTH_USE},
    /* A change makes a snapshot that lists all groups. */
    {"groups", ON_ONE_TOPIC(publish_same), .variant = OWN_GROUP, .len_max = 500, .linear = GROWTH_ADD | GROWTH_USE | GROWTH_REMOVE},
    {"groups-counted", subscribe, topic_count, .text = "t", .variant = OWN_GROUP, .len_max = 500, .linear = GROWTH_USE},
    {"paths", path_put, path_send, path_send, path_remove, .flags = IN_MEMBERS},
    {"confirms", publish_confirmed, subscribe, .flags = 0},
    {"confirms-of-a-topic", publish_confirmed, .text = "t", .flags = IN_MEMBERS, .len_max = 900},
    {"histories", history_append, history_read, .len_max = 16000},
    {"history-entries", history_append, history_read, .text = "t"},

    /* A node announces the whole list of its servants. */
    {"services", serve, call, proxy_open, .text = "s.n#", .flags = ON_THREAD, .len_max = 150, .linear = GROWTH_ADD},
    {"servants", serve, call, .flags = ON_THREAD, .len_max = 150, .linear = GROWTH_ADD},
    {"calls", call_defer, call, NULL, call_cancel, service_set_up, .flags = ON_THREAD},
    {"instances-by-key", call_new, call, .set_up = service_set_up, .variant = TROUPE_INSTANCE_KEY, .flags = ON_THREAD, .len_max = 20000},
    {"instances-by-caller", caller_add, call, NULL, proxy_close, service_set_up, .variant = TROUPE_INSTANCE_CALLER, .flags = ON_THREAD},

    {"kinds", kind_open, .flags = ON_THREAD, .len_max = 1000},
    {"entities", entity_save, entity_save, entity_delete, entity_delete, .flags = ON_THREAD | STORE},
    {"entity-events", event_append, .flags = IN_ENTITY | STORE},
    {"entity-timers", timer_set, timer_fire, timer_cancel, timer_cancel, .flags = IN_ENTITY | STORE, .len_max = 1000},
    {"durable-entries", produce, .text = "t", .flags = ON_THREAD | STORE},
    {"durable-topics", produce, produce, NULL, producer_close, .variant = 1, .flags = ON_THREAD | STORE, .len_max = 1000},
    {"durable-producers", produce, produce, NULL, producer_close, .text = "t", .variant = 1, .flags = ON_THREAD | STORE},
    {"durable-consumers", consumer_add, NULL, NULL, child_kill, .flags = STORE, .len_max = 200},
    {"durable-workers", consumer_add, NULL, NULL, child_kill, .text = "c", .flags = STORE, .len_max = 900},

    {"hub-connections", HUB("all", SESSION)},
    {"hub-groups", HUB("present#", GROUP)},
    {"hub-memberships", hub_join, hub_post, hub_leave, hub_leave, hub_set_up, .variant = TROUPE_HUB_GROUP, .flags = ON_THREAD, .len_max = 200},
    {.name = NULL},
};
/* clang-format on */

/* ---- running --------------------------------------------------------------------------------- */

static void run_settle(void)
{
    const uint64_t end_ms = troupe_sim_now_ms(run.sim) + 60000;
    do {
        MUST(troupe_sim_now_ms(run.sim) < end_ms ? TROUPE_OK : TROUPE_ETIMEOUT);
        troupe_sim_sleep(run.sim, SETTLE_MS);
    } while (run.commands > 0);
}

static void run_in(troupe_ref_t ref, command_t command)
{
    run.commands++;
    MUST(troupe_inbox_tell(run.inbox, ref, TROUPE_TYPE_BLOB, &command, sizeof(command), GROWTH_FOREVER_MS));
}

void growth_run(growth_op_fn *op, uint32_t first, uint32_t step, uint32_t end)
{
    if (has(ON_THREAD) || op == backlog_take) {
        for (uint32_t i = first; i < end; i += step) {
            MUST(op(i));
        }
    } else if (has(IN_MEMBERS)) {
        for (uint32_t i = first; i < end; i += step) {
            run_in(things[i].ref, (command_t){op, i, 1, i + 1});
        }
    } else if (has(IN_ENTITY)) {
        MUST(entity_run("key", (command_t){op, first, step, end}));
    } else {
        run_in(run.driver, (command_t){op, first, step, end});
    }
    if (op != backlog_take) { /* It is complete, and the samples of a long backlog would outweigh it. */
        run_settle();
    }
}

static void run_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index, (void)user;
    options->dispatchers = 1;
    options->log_level = TROUPE_LOG_ERROR;
}

void growth_start(uint32_t len)
{
    memset(&run, 0, sizeof(run));
    run.len = len;
    MUST(troupe_sim_create(OPTIONS(sim_options, .seed = 1, .nodes = has(PEER) ? 2 : 0, .configure = run_configure,
                                   .has_store = has(STORE)),
                           &run.sim));
    MUST(troupe_sim_start_all(run.sim));
    run.node = troupe_sim_node(run.sim, 0);
    MUST(troupe_inbox_open(run.node, NULL, &run.inbox));
    MUST(troupe_node_spawn(run.node, &actor,
                           OPTIONS(spawn_options, .name = "driver",
                                   .supervision = {.directive = TROUPE_RESTART,
                                                   .backoff_min_ms = GROWTH_FOREVER_MS,
                                                   .backoff_max_ms = GROWTH_FOREVER_MS}),
                           &run.driver));
    if (has(STORE)) {
        MUST(troupe_kind_offer(run.node,
                               OPTIONS(kind_options, .name = "kind", .behavior = &actor, .is_durable = true,
                                       .restore = actor_receive, .apply = actor_receive),
                               &run.kind));
        troupe_sim_sleep(run.sim, 3000);
    }
    run_in(run.driver, (command_t){child_spawn, 0, 1, has(MEMBERS | IN_MEMBERS) ? len : 0});
    run_in(run.driver, (command_t){topic_open, 0, 1, has(TOPICS) ? len : 0});
    run_settle();
    if (has(INBOX)) {
        const troupe_subscribe_options_t options = backlog_policy();
        MUST(troupe_inbox_subscribe_pattern(run.inbox, "a.>", &options));
    }
    if (growth_case->set_up != NULL) {
        growth_run(growth_case->set_up, len, 1, len + 1);
    }
}

void growth_stop(void)
{
    for (uint32_t i = run.len; i-- > 0;) {
        troupe_slot_cancel(&things[i].slot);
        troupe_proxy_close(&things[i].proxy);
        troupe_inbox_close(&things[i].inbox);
        troupe_producer_close(&things[i].producer);
        troupe_hub_probe_close(&things[i].probe);
    }
    troupe_inbox_close(&run.inbox);
    (void)!troupe_node_stop(run.node, 1); /* It would wait for the open asks. */
    troupe_sim_destroy(&run.sim);
}
