/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The names that the manual's examples leave to the reader's program. */

#ifndef TROUPE_TESTS_DOCS_CONTEXT_H
#define TROUPE_TESTS_DOCS_CONTEXT_H

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <troupe/troupe.h>

#define MINUTE_MS 60000

typedef struct account {
    int64_t cents;
} account_t;

extern troupe_err_t err;
extern troupe_node_t *node;
extern troupe_actor_t *self;
extern troupe_port_t *port;
extern troupe_inbox_t *inbox;
extern troupe_hub_t *hub;
extern troupe_hub_request_t *request;
extern troupe_kind_t *carts;
extern troupe_slot_t *slot;
extern troupe_result_t result;
extern troupe_servant_t servant;
extern troupe_due_t due;
extern troupe_ref_t ref, listener, asker;
extern troupe_topic_t topic;
extern troupe_type_t type;
extern const troupe_message_t *message;
extern const troupe_behavior_t admin_behavior, cart_behavior, chat_behavior, echo_behavior, ticker_behavior;
extern troupe_reply_fn on_reply;
extern troupe_receive_fn restore;
extern troupe_log_fn my_log;
extern void *state, *shop, *job, *line;
extern const char *token, **seeds, page[64];
extern char **environ;
extern size_t size, seeds_len;
extern uint64_t order_id, screen_id;

typedef struct my_claims {
    troupe_text_t user;
    uint64_t expires_s;
} my_claims_t;

troupe_err_t charge(const void *body, size_t body_size);
bool database_insert(const void *row, size_t row_size);
void finish_order(uint64_t id, troupe_err_t error, const troupe_message_t *answer);
void handle(const char *name, const troupe_message_t *received);
bool is_good(troupe_text_t ticket);
bool my_is_member(void *context, troupe_text_t principal, troupe_text_t key);
bool my_is_staff(void *context, troupe_text_t principal);
bool my_keys_are_loaded(void);
bool my_verify(troupe_text_t signed_claims, my_claims_t *ret_claims);
bool my_quota_take(void *context, troupe_text_t tenant, char *ret_left);
void open_screen(uint64_t id, uint32_t error);
bool orders_add_up(void);
void process(void *work);
void serve(troupe_node_t *created);
bool shop_is_connected(void *context);
uint64_t shop_orders(void *context);
void show(const void *quote);

#endif
