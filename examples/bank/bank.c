/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A bank with sessions: each customer is served by a teller of his own, who remembers him. What goes wrong is told by
 * errors that the contract declares, with their data. customer.c calls it, and so can the command line:
 *
 *     $ bank --node.bind=127.0.0.1:7001 &
 *     $ troupe call --key ann bank.teller.sign_in '{"name": "Ann"}' */

#include <troupe/troupe.h>

#include "bank.troupe.h"

#define WELCOME_CENTS 10000

/* The state of one teller, which lasts as long as his customer comes back. */
typedef struct account {
    bool is_open;
    int64_t cents;
} account_t;

static troupe_err_t sign_in(troupe_actor_t *self, void *state, troupe_call_t *call,
                            const bank_customer_t *customer)
{
    account_t *account = state;
    (void)self;
    (void)customer;
    if (!account->is_open) {
        *account = (account_t){true, WELCOME_CENTS};
    }
    return bank_teller_sign_in_reply(call, &(bank_money_t){account->cents});
}

static troupe_err_t deposit(troupe_actor_t *self, void *state, troupe_call_t *call,
                            const bank_money_t *money)
{
    account_t *account = state;
    (void)self;
    if (!account->is_open) {
        return bank_stranger_raise(call, &(bank_stranger_t)BANK_STRANGER_INIT);
    }
    account->cents += money->cents;
    return bank_teller_deposit_reply(call, &(bank_money_t){account->cents});
}

static troupe_err_t withdraw(troupe_actor_t *self, void *state, troupe_call_t *call,
                             const bank_money_t *money)
{
    account_t *account = state;
    (void)self;
    if (!account->is_open) {
        return bank_stranger_raise(call, &(bank_stranger_t)BANK_STRANGER_INIT);
    }
    if (money->cents > account->cents) {
        return bank_no_funds_raise(call, &(bank_no_funds_t){money->cents - account->cents});
    }
    account->cents -= money->cents;
    return bank_teller_withdraw_reply(call, &(bank_money_t){account->cents});
}

static const bank_teller_methods_t methods = {
    .sign_in = sign_in, .deposit = deposit, .withdraw = withdraw};
static const troupe_behavior_t teller = {
    .name = "teller", .state_size = sizeof(account_t)};

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    const troupe_servant_t servant = bank_teller_servant(&methods, &teller);
    /* Each customer gets a teller. */
    const troupe_serve_options_t *options = TROUPE_WITH(serve, .instances = TROUPE_INSTANCE_CALLER);
    return troupe_serve(node, &servant, options, NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
