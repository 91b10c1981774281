/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Passes sized structs that end at an inaccessible page. It is compiled with the headers of each release. */

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "expect.h"

#define GUARDED(type, ...) ((type *)guard(&(type){.size = sizeof(type), __VA_ARGS__}, sizeof(type)))

static void *guard(const void *data, size_t size)
{
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    char *pages = mmap(NULL, 2 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    EXPECT(pages != MAP_FAILED && mprotect(pages + page, page, PROT_NONE) == 0);
    return memcpy(pages + page - size, data, size);
}

static troupe_node_t *start(const troupe_node_options_t *options)
{
    troupe_node_t *node = NULL;
    EXPECT_OK(troupe_node_create(options, &node));
    EXPECT_OK(troupe_node_start(node));
    return node;
}

static void expect_node(const troupe_node_options_t *options, bool has_monitor)
{
    troupe_node_t *node = start(options);
    EXPECT(strncmp(troupe_node_address(node), "127.0.0.1:", 10) == 0);
#if TROUPE_VERSION_MINOR >= 2
    const char *address = troupe_monitor_address(node);
    EXPECT((address != NULL && address[0] != '\0') == has_monitor);
#endif
    (void)has_monitor;
    troupe_node_destroy(&node);
}

static void copy_the_options_of_a_configuration(void)
{
    troupe_config_t *config = NULL;
    struct {
        troupe_node_options_t options;
        char behind[256];
    } copy;
    EXPECT_OK(troupe_config_create(&config));
    EXPECT_OK(troupe_config_set(config, TROUPE_CONFIG_FLAG, "node.bind", "127.0.0.1:0"));
    const troupe_node_options_t *options = troupe_config_node_options(config);
    EXPECT_OK(troupe_config_check(config));
    memset(&copy, 0xa5, sizeof(copy));
    copy.options = *options;
    expect_node(options, false);
    expect_node(&copy.options, false);
    expect_node(guard(options, sizeof(*options)), false);
    troupe_node_options_t *on_heap = malloc(sizeof(*on_heap));
    EXPECT(on_heap != NULL);
    *on_heap = *options;
    expect_node(on_heap, false);
    free(on_heap);
#if TROUPE_VERSION_MINOR >= 2
    /* A field that 0.1 lacks counts, whether the program or the configuration sets it. */
    copy.options.monitor_address = "127.0.0.1:0";
    copy.options.endpoint_proxy_protocol = false;
    expect_node(&copy.options, true);
    EXPECT_OK(troupe_config_set(config, TROUPE_CONFIG_FLAG, "monitor.address", "127.0.0.1:0"));
    copy.options = *troupe_config_node_options(config);
    expect_node(guard(&copy.options, sizeof(copy.options)), true);
    copy.options.monitor_address = NULL;
    expect_node(&copy.options, false);
#endif
    troupe_config_destroy(&config);
}

static troupe_err_t subscribe(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_topic_t topic;
    (void)state;
    EXPECT_OK(troupe_topic_open(troupe_actor_node(self), "t", 1, GUARDED(troupe_topic_options_t, ),
                                &topic));
    EXPECT_OK(troupe_subscribe(self, topic, GUARDED(troupe_subscribe_options_t, .no_ack = true)));
    return troupe_reply(self, message->type, "", 0);
}

static void pass_options_and_get_results(void)
{
    troupe_node_t *node = start(GUARDED(troupe_node_options_t, .dispatchers = 1));
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    troupe_backplane_t *backplane = NULL;
    troupe_type_t type;
    troupe_ref_t actor;
    EXPECT_OK(troupe_type_register(node, GUARDED(troupe_type_options_t, .name = "note"), &type));
    EXPECT_OK(troupe_inbox_open(node, GUARDED(troupe_inbox_options_t, ), &inbox));
    EXPECT_OK(troupe_node_spawn(node, GUARDED(troupe_behavior_t, .receive = subscribe),
                                GUARDED(troupe_spawn_options_t, ), &actor));
    EXPECT_OK(troupe_inbox_ask(inbox, actor, type, "", 0, WAIT_MS, &letter));
    EXPECT_OK(troupe_redis_create(GUARDED(troupe_redis_options_t, .channel = "never-started"),
                                  &backplane));
    troupe_stats_t *stats = GUARDED(troupe_stats_t, );
    EXPECT_OK(troupe_node_stats(node, WAIT_MS, stats));
    EXPECT(stats->size == sizeof(*stats) && stats->user.made > 0);
    EXPECT_OK(troupe_pubsub_stats(node, GUARDED(troupe_pubsub_stats_t, )));
    EXPECT_OK(troupe_history_stats(node, GUARDED(troupe_history_stats_t, )));
    troupe_backplane_destroy(&backplane);
    troupe_letter_free(&letter);
    troupe_inbox_close(&inbox);
    troupe_node_destroy(&node);
}

int main(void)
{
    copy_the_options_of_a_configuration();
    pass_options_and_get_results();
    return 0;
}
