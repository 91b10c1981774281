/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C side of the Python package's tests: an actor, a kind of entities and a service. */

#include <stdio.h>

#include <troupe/troupe.h>

#include "bank.troupe.h"

static troupe_type_t money_type;

/* The table of test_readers.py. */
static troupe_err_t send_kinds(troupe_actor_t *self)
{
    const troupe_history_retention_t retention = {.len_max = 1};
    const bank_money_t money = {42};
    troupe_topic_t retained;
    TROUPE_TRY(troupe_topic_open(troupe_actor_node(self), "kind.retained", 13, NULL, &retained));

    TROUPE_TRY(troupe_publish_name(self, "kind.text", 9, TROUPE_TYPE_TEXT, "tea", 3));
    TROUPE_TRY(troupe_publish_name(self, "kind.bytes", 10, TROUPE_TYPE_BYTES, "jam", 3));
    TROUPE_TRY(troupe_publish_name(self, "kind.typed", 10, money_type, &money, TROUPE_SIZE_OBJECT));
    TROUPE_TRY(troupe_publish_with(self, retained, TROUPE_WITH(publish, .retain = true), money_type, &money,
                                   TROUPE_SIZE_OBJECT));
    TROUPE_TRY(
        troupe_history_append(self, troupe_text_from("kind.appended.text"), &retention, TROUPE_TYPE_TEXT, "tea", 3));
    return troupe_history_append(self, troupe_text_from("kind.appended.typed"), &retention, money_type, &money,
                                 TROUPE_SIZE_OBJECT);
}

/* Any other message comes back, with its headers. */
static troupe_err_t counter_receive(troupe_actor_t *self, void *state, const troupe_message_t *m)
{
    const bool is_text = m->type.id == TROUPE_TYPE_TEXT.id || m->type.id == TROUPE_TYPE_BYTES.id;
    const troupe_text_t word = {m->body, is_text ? m->size : 0};
    long *count = state;
    char text[32];
    troupe_header_t headers[4];
    size_t len = 0;
    if (troupe_text_equal(word, troupe_text_from("add"))) {
        ++*count;
        return TROUPE_OK;
    }
    if (troupe_text_equal(word, troupe_text_from("silent"))) {
        return TROUPE_OK;
    }
    if (troupe_text_equal(word, troupe_text_from("slow"))) {
        return troupe_hold(self, 2);
    }
    if (troupe_text_equal(word, troupe_text_from("get"))) {
        return troupe_reply(self, m->type, text, (size_t)snprintf(text, sizeof(text), "%ld", *count));
    }
    if (troupe_text_equal(word, troupe_text_from("refuse"))) {
        return troupe_ask_refuse(self, m->sender, TROUPE_EREFUSED, "out of stock");
    }
    if (troupe_text_equal(word, troupe_text_from("money"))) {
        return troupe_publish_name(self, "money", 5, money_type, &(bank_money_t){42}, TROUPE_SIZE_OBJECT);
    }
    if (troupe_text_equal(word, troupe_text_from("kinds"))) {
        return send_kinds(self);
    }
    if (troupe_text_equal(word, troupe_text_from("subscribe"))) {
        return troupe_subscribe_pattern(self, "counter", 7, TROUPE_WITH(subscribe, .no_ack = true));
    }
    while (len < 4 && troupe_message_header_at(self, len, &headers[len])) {
        len++;
    }
    const bool is_object = troupe_type_layout(troupe_actor_node(self), m->type) != NULL;
    return troupe_tell_with_headers(self, m->sender, (troupe_header_list_t){headers, len}, m->type, m->body,
                                    is_object ? TROUPE_SIZE_OBJECT : m->size);
}

static troupe_err_t donate(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_money_t *money)
{
    (void)self;
    (void)call;
    *(long *)state += money->cents;
    return TROUPE_OK;
}

static troupe_err_t deposit(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_money_t *money)
{
    (void)!donate(self, state, call, money);
    return bank_teller_deposit_reply(call, &(bank_money_t){*(long *)state});
}

static troupe_err_t withdraw(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_money_t *money)
{
    (void)self;
    return bank_no_funds_raise(call, &(bank_no_funds_t){money->cents - *(long *)state});
}

static troupe_err_t echo(troupe_actor_t *self, void *state, troupe_call_t *call, const bank_all_t *all)
{
    (void)self;
    (void)state;
    return bank_teller_echo_reply(call, all);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t counter = {
        .size = sizeof(counter), .name = "counter", .state_size = sizeof(long), .receive = counter_receive};
    static const bank_teller_methods_t methods = {
        .deposit = deposit, .withdraw = withdraw, .donate = donate, .echo = echo};
    const troupe_servant_t servant = bank_teller_servant(&methods, &counter);
    const troupe_type_options_t point = {.size = sizeof(point), .name = "demo.point", .fixed_size = 16};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .name = "counter"};
    const troupe_kind_options_t cart = {.size = sizeof(cart), .name = "cart", .behavior = &counter};
    troupe_type_t type;
    troupe_ref_t ref;
    (void)config;
    (void)user;
    if (troupe_type_register(node, &point, &type) != TROUPE_OK || bank_all_type(node, &type) != TROUPE_OK ||
        bank_money_type(node, &money_type) != TROUPE_OK || troupe_serve(node, &servant, NULL, &ref) != TROUPE_OK ||
        troupe_node_spawn(node, &counter, &spawn, &ref) != TROUPE_OK ||
        troupe_kind_offer(node, &cart, NULL) != TROUPE_OK) {
        return TROUPE_EFAILED;
    }
    printf("%s\n", troupe_node_address(node));
    return fflush(stdout) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
