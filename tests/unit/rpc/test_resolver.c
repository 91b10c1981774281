/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of proxies whose endpoint has a name that nobody can look up for a while. */

#include <troupe/troupe.h>

#include <netdb.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>

#include "actor/api/threads.h"
#include "base/clock.h"
#include "calc.h"
#include "gateway/connector/connector.h"
#include "support/check.h"

#define HANG_MS 30000 /* At most, so that a call that waits for it fails rather than hangs. */

static _Atomic uint32_t lookups_begun;
static _Atomic uint32_t lookups_ended;
static _Atomic bool is_answering;
static _Atomic bool blocks_signals;

/* In the place of the system's resolver, whose servers no test can silence: it hangs until the case lets it go. */
int getaddrinfo(const char *restrict name, const char *restrict service,
                const struct addrinfo *restrict hints, struct addrinfo **restrict ret_first)
{
    (void)name;
    (void)service;
    (void)hints;
    (void)ret_first;
    sigset_t mask;
    (void)pthread_sigmask(SIG_BLOCK, NULL, &mask);
    atomic_store(&blocks_signals, sigismember(&mask, SIGTERM) == 1);
    atomic_fetch_add(&lookups_begun, 1);
    (void)CHECK_WAIT(atomic_load(&is_answering), HANG_MS);
    atomic_fetch_add(&lookups_ended, 1);
    return EAI_NONAME;
}

static troupe_proxy_t *named_proxy(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.address = "troupe+tcp://silent.example:4000";
    options.timeout_ms = 100;
    options.dispatch_timeout_ms = 100;
    atomic_store(&lookups_begun, 0);
    atomic_store(&lookups_ended, 0);
    atomic_store(&is_answering, false);
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

static void a_call_does_not_outlast_its_time_for_a_name(void)
{
    troupe_proxy_t *proxy = named_proxy();
    const calc_pair_t pair = {1, 2};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    for (int i = 0; i < 3; i++) {
        troupe_err_t err = troupe_proxy_call(&add, NULL);
        CHECK(err == TROUPE_ETIMEOUT || err == TROUPE_EUNREACHABLE);
    }
    /* All have waited for the same, whose thread may be later than they. */
    CHECK_EVENTUALLY(atomic_load(&lookups_begun) == 1, HANG_MS);
    CHECK_EQ_U64(atomic_load(&lookups_ended), 0);
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(atomic_load(&lookups_ended) == 1, HANG_MS);
    troupe_result_t result = TROUPE_RESULT_INIT;
    CHECK_EVENTUALLY(troupe_proxy_call(&add, &result) == TROUPE_EUNREACHABLE &&
                         strstr(result.text, gai_strerror(EAI_NONAME)) != NULL,
                     HANG_MS);
    troupe_result_free(&result);
    troupe_proxy_close(&proxy);
}

static void a_proxy_is_closed_though_its_name_is_looked_up(void)
{
    troupe_proxy_t *proxy = named_proxy();
    const calc_pair_t pair = {1, 2};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    CHECK(troupe_proxy_call(&add, NULL) != TROUPE_OK);
    CHECK_EVENTUALLY(atomic_load(&lookups_begun) == 1, HANG_MS);
    troupe_proxy_close(&proxy);
    CHECK_EQ_U64(atomic_load(&lookups_ended), 0);
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(atomic_load(&lookups_ended) == 1, HANG_MS);
}

static void the_thread_of_a_lookup_takes_no_signals(void)
{
    troupe_proxy_t *proxy = named_proxy();
    const calc_pair_t pair = {1, 2};
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    CHECK(troupe_proxy_call(&add, NULL) != TROUPE_OK);
    CHECK_EVENTUALLY(atomic_load(&lookups_begun) == 1, HANG_MS);
    CHECK(atomic_load(&blocks_signals));
    troupe_proxy_close(&proxy);
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(atomic_load(&lookups_ended) == 1, HANG_MS);
}

/* Asks again when the answer is there that nobody has waited for. Returns whether the name was looked up again. */
static bool is_asked_again(uint64_t keep_ns)
{
    const _Atomic bool is_closed = false;
    trp_detached_job_t job = {.is_over = &is_closed, .keep_ns = keep_ns};
    trp_resolve_t target;
    REQUIRE_OK(trp_resolve_parse("silent.example:4000", &target));
    atomic_store(&lookups_begun, 0);
    atomic_store(&lookups_ended, 0);
    atomic_store(&is_answering, false);
    CHECK_ERR(
        trp_detached_job_ask(&job, trp_resolve_lookup, &target, sizeof(target), trp_clock_now()),
        TROUPE_ETIMEOUT);
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(atomic_load(&lookups_ended) == 1, HANG_MS);
    CHECK_ERR(
        trp_detached_job_ask(&job, trp_resolve_lookup, &target, sizeof(target), TRP_CLOCK_NEVER),
        TROUPE_ENOENT);
    uint32_t begun = atomic_load(&lookups_begun);
    CHECK_EVENTUALLY(atomic_load(&lookups_ended) == begun, HANG_MS);
    trp_detached_job_fini(&job);
    return begun == 2;
}

static void an_old_answer_is_not_taken(void)
{
    CHECK_FALSE(is_asked_again(TRP_CLOCK_NEVER));
    /* In the end, as the first answer may come just when the second one asks: then it is new. */
    CHECK_EVENTUALLY(is_asked_again(0), HANG_MS);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_call_does_not_outlast_its_time_for_a_name),
    CHECK_CASE(a_proxy_is_closed_though_its_name_is_looked_up),
    CHECK_CASE(the_thread_of_a_lookup_takes_no_signals),
    CHECK_CASE(an_old_answer_is_not_taken),
};

CHECK_MAIN("rpc.resolver", cases)
