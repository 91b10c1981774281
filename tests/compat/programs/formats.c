/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The program of test_formats.py. It prints each message that it gets.
 *
 *     write FLAG...     a singleton turns an entry of `go` into a state, an event and an entry of `kept`
 *     read FLAG...      the singleton loads them, and consumes `kept`
 *     listen FLAG...    an actor subscribes to `fleet`
 *     load JSON         packs an order by the description on standard input, and unpacks it by generated code */

#include <stdlib.h>
#include <string.h>

#include "expect.h"
#include "shop.troupe.h"

#define BUFFER_SIZE 4096u
#define TEXT(text) (int)(text).size, (text).data

static const char *mode;

static void print_order(const shop_order_t *order)
{
    char json[BUFFER_SIZE];
    size_t size = 0;
    EXPECT_OK(troupe_layout_pack_json(&shop_order_layout, order, json, sizeof(json), &size, NULL));
    printf("%.*s", (int)size, json);
}

static void print_message(troupe_actor_t *self, const char *source, const troupe_message_t *message)
{
    const shop_order_t *order = TROUPE_BODY_OF(self, shop_order, message);
    printf("%s %s ", source, troupe_type_name(troupe_actor_node(self), message->type));
    if (order != NULL) {
        print_order(order);
        return;
    }
    for (size_t i = 0; i < message->size; i++) {
        printf("%02x", ((const uint8_t *)message->body)[i]);
    }
}

static troupe_err_t clerk_on_entry(const troupe_entry_t *entry, void *self)
{
    if (strcmp(mode, "write") == 0) {
        EXPECT_OK(troupe_entity_save(self, TROUPE_TYPE_BULK, "saved", 5));
        EXPECT_OK(troupe_entity_append(self, TROUPE_TYPE_BULK, "appended", 8));
        return troupe_entity_publish(self, "kept", NULL, TROUPE_TYPE_BULK, "published", 9);
    }
    print_message(self, "entry", &entry->message);
    printf(" tracestate=%.*s\n", TEXT(troupe_trace_state()));
    return TROUPE_OK;
}

static troupe_err_t clerk_load(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    print_message(self, "loaded", message);
    printf("\n");
    return TROUPE_OK;
}

static troupe_err_t clerk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)troupe_consumer_receive(self, message, clerk_on_entry, self);
    return TROUPE_OK;
}

static troupe_err_t clerk_start(troupe_actor_t *self, void *state)
{
    const troupe_consumer_options_t options = {
        .size = sizeof(options), .topic = strcmp(mode, "write") == 0 ? "go" : "kept", .name = "clerk"};
    (void)state;
    return troupe_consumer_spawn(self, &options, NULL);
}

static troupe_err_t listener_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    return troupe_subscribe_pattern(self, "fleet", 5, NULL);
}

static troupe_err_t listener_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_header_t header;
    (void)state;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        (void)fputs("the listener has subscribed\n", stderr);
        return TROUPE_OK;
    }
    print_message(self, "heard", message);
    for (size_t i = 0; troupe_message_header_at(self, i, &header); i++) {
        printf(" %.*s=%.*s", TEXT(header.name), TEXT(header.value));
    }
    printf("\n");
    return TROUPE_OK;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t listener = {
        .size = sizeof(listener), .init = listener_init, .receive = listener_receive};
    static const troupe_behavior_t clerk = {.size = sizeof(clerk), .state_size = 8, .receive = clerk_receive};
    const troupe_kind_options_t kind = {.size = sizeof(kind),
                                        .name = "clerk",
                                        .behavior = &clerk,
                                        .is_durable = true,
                                        .is_singleton = true,
                                        .restore = clerk_load,
                                        .apply = clerk_load,
                                        .start = clerk_start};
    (void)config, (void)user;
    EXPECT_OK(TROUPE_REGISTER(node, shop_order));
    return strcmp(mode, "listen") == 0 ? troupe_node_spawn(node, &listener, NULL, NULL)
                                       : troupe_kind_offer(node, &kind, NULL);
}

static void repack_order(const troupe_layout_t *loaded, const char *json)
{
    static const char too_long[] = "{\"item\":\"123456789\",\"id\":1}";
    max_align_t object[BUFFER_SIZE / sizeof(max_align_t)];
    max_align_t parts[BUFFER_SIZE / sizeof(max_align_t)];
    troupe_memory_t memory = TROUPE_MEMORY_INIT(parts, sizeof(parts), sizeof(parts));
    char packed[BUFFER_SIZE];
    size_t size = 0;
    shop_order_t order;
    EXPECT(loaded->hash == shop_order_layout.hash);
    EXPECT(troupe_layout_unpack_json(loaded, too_long, strlen(too_long), &memory, object, NULL) != TROUPE_OK);
    EXPECT_OK(troupe_layout_unpack_json(loaded, json, strlen(json), &memory, object, NULL));
    EXPECT_OK(troupe_layout_pack(loaded, object, packed, sizeof(packed), &size, NULL));
    EXPECT_OK(troupe_layout_unpack(&shop_order_layout, packed, size, &memory, &order, NULL));
    print_order(&order);
}

static void load_description(const char *json)
{
    char description[BUFFER_SIZE];
    const size_t size = fread(description, 1, sizeof(description), stdin);
    troupe_contract_t *contract = NULL;
    EXPECT_OK(troupe_contract_load(description, size, &contract, NULL));
    EXPECT(contract->service_len == 1 && contract->services[0]->method_len == 3);
    EXPECT(contract->services[0]->hash == shop_till_service.hash);
    for (size_t i = 0; i < contract->message_len; i++) {
        if (strcmp(contract->messages[i]->name, "shop.order") == 0) {
            repack_order(contract->messages[i], json);
        }
    }
    troupe_contract_destroy(&contract);
}

int main(int argc, char **argv)
{
    EXPECT(argc >= 3);
    mode = argv[1];
    setlinebuf(stdout);
    if (strcmp(mode, "load") == 0) {
        load_description(argv[2]);
        return 0;
    }
    return troupe_main(argc - 1, argv + 1, setup, NULL);
}
