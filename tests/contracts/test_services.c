/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What troupec generates for the service of bank.troupe, in use: a servant, and callers of each kind. */

#include <stdatomic.h>

#include <troupe/node.h>

#include "bank.troupe.h"
#include "support/check.h"

#define SERVICES_QUOTES 5
#define SERVICES_PATIENCE_MS 20000

static _Atomic uint32_t services_pings;

/* ---- the servant ------------------------------------------------------------------------------- */

static troupe_err_t teller_open(troupe_actor_t *self, void *state, troupe_call_t *call,
                                const bank_account_t *request)
{
    (void)self;
    (void)state;
    if (request->id == 0) {
        const bank_no_funds_t data = {.missing = 50};
        return bank_no_funds_raise(call, &data);
    }
    if (request->id == 1) {
        const market_closed_t data = {.opens_at_ms = 9};
        return market_closed_raise(call, &data);
    }
    bank_account_t reply = *request;
    reply.currency = BANK_CURRENCY_USD;
    return bank_teller_open_reply(call, &reply);
}

static troupe_err_t teller_ping1(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    (void)call;
    atomic_fetch_add(&services_pings, 1);
    return TROUPE_OK;
}

static troupe_err_t teller_ping2(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    return teller_ping1(self, state, call);
}

static troupe_err_t teller_quotes(troupe_actor_t *self, void *state, troupe_call_t *call,
                                  const bank_query_t *request)
{
    (void)self;
    (void)state;
    market_quote_t quote = MARKET_QUOTE_INIT;
    troupe_due_t due;
    CHECK_OK(troupe_call_defer(call, &due)); /* As streams want it. */
    quote.symbol = troupe_text_from("TRP");
    for (uint64_t i = 0; i < request->id; i++) {
        quote.at_ms = i;
        CHECK_OK(bank_teller_quotes_reply(call, &quote));
    }
    return troupe_call_end(call);
}

static const bank_teller_methods_t teller_methods = {
    .open = teller_open, .ping1 = teller_ping1, .ping2 = teller_ping2, .quotes = teller_quotes};

static bool teller_permits(void *context, troupe_text_t principal, const char *permission)
{
    (void)context;
    return troupe_text_equal(principal, troupe_text_from(permission));
}

typedef struct scene {
    troupe_node_t *node;
    troupe_ref_t servant;
    troupe_proxy_t *teller;
} scene_t;

static void scene_begin(scene_t *scene)
{
    troupe_node_options_t node_options = TROUPE_NODE_OPTIONS_INIT;
    troupe_serve_options_t serve_options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    REQUIRE_OK(troupe_node_create(&node_options, &scene->node));
    REQUIRE_OK(troupe_node_start(scene->node));
    const troupe_servant_t servant = bank_teller_servant(&teller_methods, NULL);
    serve_options.permit = teller_permits;
    REQUIRE_OK(troupe_serve(scene->node, &servant, &serve_options, &scene->servant));
    options.service = &bank_teller_service;
    options.principal = "teller";
    options.timeout_ms = SERVICES_PATIENCE_MS;
    REQUIRE_OK(troupe_proxy_open(scene->node, &options, &scene->teller));
}

static void scene_end(scene_t *scene)
{
    troupe_proxy_close(&scene->teller);
    CHECK_OK(troupe_node_stop(scene->node, SERVICES_PATIENCE_MS));
    troupe_node_destroy(&scene->node);
}

/* ---- callers ----------------------------------------------------------------------------------- */

static bank_account_t services_account(uint64_t id)
{
    bank_account_t account = BANK_ACCOUNT_INIT;
    account.id = id;
    account.owner = troupe_text_from("Ann");
    return account;
}

static void a_call_has_a_reply_of_its_type(void)
{
    scene_t scene;
    scene_begin(&scene);
    const bank_account_t account = services_account(7);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_OK(bank_teller_open(scene.teller, &account, NULL, &result));
    const bank_account_t *opened = bank_teller_open_result(&result);
    REQUIRE_NOT_NULL(opened);
    CHECK(opened->id == 7 && opened->currency == BANK_CURRENCY_USD);
    CHECK(troupe_text_equal(opened->owner, account.owner));
    CHECK_NULL(bank_no_funds_result(&result));
    CHECK_OK(bank_teller_ping2(scene.teller, NULL, &result));
    troupe_result_free(&result);
    scene_end(&scene);
}

static void errors_arrive_with_their_data(void)
{
    scene_t scene;
    scene_begin(&scene);
    bank_account_t account = services_account(0);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_ERR(bank_teller_open(scene.teller, &account, NULL, &result), TROUPE_ERAISED);
    CHECK_EQ_U64(result.raised, BANK_NO_FUNDS);
    REQUIRE_NOT_NULL(bank_no_funds_result(&result));
    CHECK_EQ_I64(bank_no_funds_result(&result)->missing, 50);
    CHECK_NULL(bank_teller_open_result(&result));
    account.id = 1;
    CHECK_ERR(bank_teller_open(scene.teller, &account, NULL, &result), TROUPE_ERAISED);
    CHECK_NULL(bank_no_funds_result(&result));
    REQUIRE_NOT_NULL(market_closed_result(&result));
    CHECK_EQ_U64(market_closed_result(&result)->opens_at_ms, 9);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_method_without_a_function_is_none(void)
{
    scene_t scene;
    scene_begin(&scene);
    const bank_entry_t entry = BANK_ENTRY_INIT;
    CHECK_ERR(bank_teller_note(scene.teller, &entry, NULL, NULL), TROUPE_EMETHOD);
    scene_end(&scene);
}

static void one_way_calls_and_slots_arrive(void)
{
    scene_t scene;
    scene_begin(&scene);
    atomic_store(&services_pings, 0);
    troupe_slot_t *slot = NULL;
    CHECK_OK(bank_teller_ping1(scene.teller, NULL));
    REQUIRE_OK(bank_teller_ping2_begin(scene.teller, NULL, &slot));
    CHECK_OK(troupe_slot_take(&slot, NULL));
    CHECK_EVENTUALLY(atomic_load(&services_pings) == 2, SERVICES_PATIENCE_MS);
    scene_end(&scene);
}

static void a_stream_gives_one_after_the_other(void)
{
    scene_t scene;
    scene_begin(&scene);
    const bank_query_t query = {SERVICES_QUOTES};
    troupe_slot_t *slot = NULL;
    troupe_result_t result = TROUPE_RESULT_INIT;
    REQUIRE_OK(bank_teller_quotes_begin(scene.teller, &query, NULL, &slot));
    for (uint64_t i = 0; i < SERVICES_QUOTES; i++) {
        REQUIRE_OK(troupe_slot_next(slot, SERVICES_PATIENCE_MS, &result));
        REQUIRE_NOT_NULL(bank_teller_quotes_result(&result));
        CHECK_EQ_U64(bank_teller_quotes_result(&result)->at_ms, i);
    }
    CHECK_ERR(troupe_slot_next(slot, SERVICES_PATIENCE_MS, &result), TROUPE_EEND);
    troupe_slot_cancel(&slot);
    troupe_result_free(&result);
    scene_end(&scene);
}

static void a_loaded_contract_has_the_generated_hashes(void)
{
    const troupe_service_t *generated = &bank_teller_service;
    troupe_contract_t *contract = NULL;
    REQUIRE_OK(
        troupe_contract_load(generated->description, generated->description_size, &contract, NULL));
    const troupe_service_t *loaded = contract->services[0];
    CHECK_EQ_U64(loaded->hash, generated->hash);
    CHECK_EQ_BYTES(loaded->description, loaded->description_size, generated->description,
                   generated->description_size);
    for (uint32_t i = 0; i < generated->method_len; i++) {
        if (generated->methods[i].request != NULL) {
            CHECK_EQ_U64(loaded->methods[i].request->hash, generated->methods[i].request->hash);
        }
    }
    troupe_contract_destroy(&contract);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_loaded_contract_has_the_generated_hashes),
    CHECK_CASE(a_call_has_a_reply_of_its_type),
    CHECK_CASE(errors_arrive_with_their_data),
    CHECK_CASE(a_method_without_a_function_is_none),
    CHECK_CASE(one_way_calls_and_slots_arrive),
    CHECK_CASE(a_stream_gives_one_after_the_other),
};

CHECK_MAIN("contracts.services", cases)
