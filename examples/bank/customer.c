/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A customer of bank.c, who handles the errors that its contract declares.
 *
 *     $ bank-customer 127.0.0.1:7001 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "bank.troupe.h"

static troupe_err_t withdraw(troupe_proxy_t *teller, int64_t cents)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_err_t err = bank_teller_withdraw(teller, &(bank_money_t){cents}, NULL, &result);
    if (err == TROUPE_OK) {
        printf("%" PRId64 " left\n", bank_teller_withdraw_result(&result)->cents);
    } else if (bank_no_funds_result(&result) != NULL) {
        printf("%" PRId64 " missing\n", bank_no_funds_result(&result)->missing);
        err = TROUPE_OK;
    } else if (bank_stranger_result(&result) != NULL) {
        printf("sign in first\n");
        err = TROUPE_OK;
    }

    troupe_result_free(&result);
    return err;
}

static troupe_err_t visit(troupe_proxy_t *teller)
{
    TROUPE_TRY(troupe_proxy_wait(teller, 10000));
    TROUPE_TRY(withdraw(teller, 7000));
    TROUPE_TRY(bank_teller_sign_in(teller, &(bank_customer_t){TROUPE_TEXT("Ann")}, NULL, NULL));
    TROUPE_TRY(withdraw(teller, 7000));
    return withdraw(teller, 7000);
}

static troupe_err_t run(troupe_node_t *node)
{
    troupe_proxy_t *teller = NULL; /* The bank knows a customer by this proxy. */
    TROUPE_TRY(troupe_proxy_open(node, TROUPE_WITH(proxy, .service = &bank_teller_service), &teller));
    troupe_err_t err = visit(teller);
    troupe_proxy_close(&teller);
    return err;
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: bank-customer SEED\n");
        return EXIT_FAILURE;
    }

    troupe_joined_t *member = NULL;
    if (troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member) != TROUPE_OK) {
        return EXIT_FAILURE; /* It has logged the reason. */
    }

    troupe_err_t err = run(member->node);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }

    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
