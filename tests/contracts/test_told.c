/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Generated messages between actors: told and published, within a node and from one to another. */

#include <stdatomic.h>
#include <string.h>

#include <troupe/troupe.h>

#include "kinds.troupe.h"
#include "support/check.h"

#define TOLD_MS 20000u
#define TOLD_TOPIC "trees"

/* ---- the listener ------------------------------------------------------------------------------ */

typedef struct told_counts {
    _Atomic uint32_t subscribed;
    _Atomic uint32_t right; /* Messages that are as they were sent. */
    _Atomic uint32_t wrong;
} told_counts_t;

static told_counts_t told_counts;

static kinds_tree_t told_tree(void)
{
    static const kinds_tree_t leaf = {.name = TROUPE_TEXT("leaf")};
    static const kinds_tree_named_entry_t named[] = {
        {TROUPE_TEXT("x"), {.name = TROUPE_TEXT("y")}}};
    return (kinds_tree_t){TROUPE_TEXT("root"), &leaf, NULL, 0, named, 1};
}

static troupe_err_t listener_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_topic_t topic;
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    troupe_node_t *node = troupe_actor_node(self);
    (void)args;
    options.cluster = true;
    options.timeout_ms = TOLD_MS;
    troupe_err_t err = kinds_tree_type(node, state);
    if (err == TROUPE_OK) {
        err = troupe_topic_open(node, TOLD_TOPIC, strlen(TOLD_TOPIC), NULL, &topic);
    }
    return err == TROUPE_OK ? troupe_subscribe(self, topic, &options) : err;
}

static bool listener_is_right(const kinds_tree_t *tree)
{
    const kinds_tree_t sent = told_tree();
    return troupe_text_equal(tree->name, sent.name) && tree->left != NULL &&
           troupe_text_equal(tree->left->name, sent.left->name) && tree->named_len == 1 &&
           troupe_text_equal(tree->named[0].value.name, sent.named[0].value.name);
}

static troupe_err_t listener_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    const troupe_type_t *type = state;
    (void)self;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        atomic_fetch_add(&told_counts.subscribed, 1);
    } else if (message->type.id == type->id && listener_is_right(message->body)) {
        atomic_fetch_add(&told_counts.right, 1);
    } else {
        atomic_fetch_add(&told_counts.wrong, 1);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t listener_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "listener",
    .state_size = sizeof(troupe_type_t),
    .init = listener_init,
    .receive = listener_receive,
};

/* ---- the speaker ------------------------------------------------------------------------------- */

/* Tells and publishes a tree once, and again as one body for both. */
static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    const troupe_ref_t *listener = args;
    const kinds_tree_t tree = told_tree();
    troupe_type_t type;
    troupe_topic_t topic;
    troupe_body_t *body = NULL;
    troupe_node_t *node = troupe_actor_node(self);
    (void)state;
    CHECK_OK(kinds_tree_type(node, &type));
    CHECK_OK(troupe_topic_open(node, TOLD_TOPIC, strlen(TOLD_TOPIC), NULL, &topic));
    CHECK_OK(kinds_tree_tell(self, *listener, type, &tree));
    CHECK_OK(kinds_tree_body(self, type, &tree, &body));
    CHECK_OK(troupe_publish_shared(self, topic, body));
    CHECK_OK(troupe_tell_shared(self, *listener, body));
    troupe_body_unref(&body);
    CHECK_ERR(kinds_tree_tell(self, *listener, TROUPE_TYPE_BYTES, &tree), TROUPE_EINVAL);
    CHECK_ERR(kinds_tree_body(self, (troupe_type_t){4000}, &tree, &body), TROUPE_ETYPE);
    CHECK_NULL(body);
    return TROUPE_OK;
}

static troupe_err_t speaker_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .init = speaker_init,
    .receive = speaker_receive,
};

/* ---- the hoarder ------------------------------------------------------------------------------- */

#define HOARDER_LEN 100u
#define HOARDER_NAME_SIZE 1000u

/* Tells itself more than its mailbox has room for. */
static troupe_err_t hoarder_init(troupe_actor_t *self, void *state, const void *args)
{
    static char name[HOARDER_NAME_SIZE];
    troupe_type_t type;
    (void)state;
    (void)args;
    memset(name, 'x', sizeof(name));
    const kinds_tree_t tree = {.name = {name, sizeof(name)}};
    CHECK_OK(kinds_tree_type(troupe_actor_node(self), &type));
    for (uint32_t i = 0; i < HOARDER_LEN; i++) {
        CHECK_OK(kinds_tree_tell(self, troupe_self(self), type, &tree));
    }
    return TROUPE_OK;
}

static troupe_err_t hoarder_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    const kinds_tree_t *tree = message->body;
    (void)self;
    (void)state;
    CHECK_EQ_U64(tree->name.size, HOARDER_NAME_SIZE);
    atomic_fetch_add(&told_counts.right, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t hoarder_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "hoarder",
    .init = hoarder_init,
    .receive = hoarder_receive,
};

/* ---- cases ------------------------------------------------------------------------------------- */

static troupe_node_t *node_up(const troupe_node_t *seed)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 2;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, TOLD_MS * (uint32_t)check_slowness()));
    return node;
}

static void node_down(troupe_node_t **node)
{
    CHECK_OK(troupe_node_stop(*node, TOLD_MS));
    troupe_node_destroy(node);
}

static void told_run(troupe_node_t *from, troupe_node_t *to)
{
    troupe_ref_t listener;
    troupe_ref_t speaker;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    memset(&told_counts, 0, sizeof(told_counts));
    REQUIRE_OK(troupe_node_spawn(to, &listener_behavior, NULL, &listener));
    CHECK_EVENTUALLY(atomic_load(&told_counts.subscribed) == 1, TOLD_MS);
    options.args = &listener;
    options.args_size = sizeof(listener);
    REQUIRE_OK(troupe_node_spawn(from, &speaker_behavior, &options, &speaker));
    CHECK_EVENTUALLY(atomic_load(&told_counts.right) == 3, TOLD_MS);
    CHECK_EQ_U64(atomic_load(&told_counts.wrong), 0);
}

static void a_message_is_told_and_published_within_a_node(void)
{
    troupe_node_t *node = node_up(NULL);
    told_run(node, node);
    node_down(&node);
}

static void a_message_is_told_and_published_to_another_node(void)
{
    troupe_node_t *first = node_up(NULL);
    troupe_node_t *second = node_up(first);
    told_run(second, first);
    node_down(&second);
    node_down(&first);
}

static uint64_t node_dropped(troupe_node_t *node, troupe_drop_t reason)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(node, TOLD_MS, &stats));
    return stats.user.dropped[reason];
}

static void messages_fill_a_mailbox_with_all_that_they_point_to(void)
{
    troupe_ref_t hoarder;
    troupe_node_t *node = node_up(NULL);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.mailbox_size_max = HOARDER_LEN / 2 * HOARDER_NAME_SIZE;
    memset(&told_counts, 0, sizeof(told_counts));
    REQUIRE_OK(troupe_node_spawn(node, &hoarder_behavior, &options, &hoarder));
    CHECK_EVENTUALLY(node_dropped(node, TROUPE_DROP_MAILBOX_FULL) +
                             atomic_load(&told_counts.right) ==
                         HOARDER_LEN,
                     TOLD_MS);
    CHECK_GE_U64(atomic_load(&told_counts.right), HOARDER_LEN / 4);
    CHECK_LE_U64(atomic_load(&told_counts.right), HOARDER_LEN / 2);
    node_down(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_message_is_told_and_published_within_a_node),
    CHECK_CASE(a_message_is_told_and_published_to_another_node),
    CHECK_CASE(messages_fill_a_mailbox_with_all_that_they_point_to),
};

CHECK_MAIN("contracts.told", cases)
