/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A bank with sessions: each customer is served by a teller of his own, who remembers him. What goes wrong is told by
 * errors that the contract declares, with their data.
 *
 *     bank            two customers come and go
 *     bank SOCKET     open until SIGINT or SIGTERM, for
 *                         $ troupe call --socket SOCKET --key ann bank.teller.sign_in '{"name": "Ann"}' */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "bank.troupe.h"

#define WELCOME_CENTS 10000

/* ---- the bank ------------------------------------------------------------------------------------------ */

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
    .size = sizeof(troupe_behavior_t), .name = "teller", .state_size = sizeof(account_t)};

/* ---- customers ----------------------------------------------------------------------------------------- */

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* The bank knows a customer by his proxy. */
static troupe_proxy_t *come(troupe_node_t *node)
{
    troupe_proxy_t *proxy = NULL;
    must(troupe_proxy_open(node, TROUPE_WITH(proxy, .service = &bank_teller_service), &proxy),
         "proxy");
    return proxy;
}

static void try_to_withdraw(troupe_proxy_t *proxy, const char *name, int64_t cents)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_err_t err = bank_teller_withdraw(proxy, &(bank_money_t){cents}, NULL, &result);
    if (err == TROUPE_OK) {
        const bank_money_t *left = bank_teller_withdraw_result(&result);
        printf("%s takes %lld and has %lld left\n", name, (long long)cents, (long long)left->cents);
    } else if (bank_no_funds_result(&result) != NULL) {
        const bank_no_funds_t *no_funds = bank_no_funds_result(&result);
        printf("%s lacks %lld\n", name, (long long)no_funds->missing);
    } else if (bank_stranger_result(&result) != NULL) {
        printf("%s must sign in first\n", name);
    } else {
        must(err, result.text);
    }
    troupe_result_free(&result);
}

static void visit(troupe_node_t *node)
{
    troupe_proxy_t *ann = come(node);
    troupe_proxy_t *ben = come(node);
    must(bank_teller_sign_in(ann, &(bank_customer_t){TROUPE_TEXT("Ann")}, NULL, NULL), "sign in");
    try_to_withdraw(ann, "Ann", 7000);
    try_to_withdraw(ann, "Ann", 7000);
    try_to_withdraw(ben, "Ben", 7000);
    troupe_proxy_close(&ann);
    troupe_proxy_close(&ben);
}

/* ---- both ---------------------------------------------------------------------------------------------- */

static void wait_for_the_end(const sigset_t *ends)
{
    int signal_number = 0;
    printf("the bank is open\n");
    fflush(stdout);
    sigwait(ends, &signal_number);
}

int main(int argc, char **argv)
{
    troupe_servant_t servant = bank_teller_servant(&methods, &teller);
    troupe_joined_t *member = NULL;
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends, NULL); /* For the node's threads as well. */
    if (argc > 1) {
        setenv("TROUPE_ADMIN_SOCKET", argv[1], 1); /* troupe_join reads the environment. */
    }
    must(troupe_join(NULL, &member), "join");
    /* Each customer gets a teller. */
    const troupe_serve_options_t *options = TROUPE_WITH(serve, .instances = TROUPE_INSTANCE_CALLER);
    must(troupe_serve(member->node, &servant, options, NULL), "serve");
    if (argc > 1) {
        wait_for_the_end(&ends);
    } else {
        visit(member->node);
    }
    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
