/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls shop.desk.wait as Bob, from several threads and with one of Troupe's own clients, until standard input ends.
 * The method is not idempotent, and the program retries nothing. It prints the first failure, or else the number of
 * successes.
 *
 *     callers troupe+tls://ADDRESS | wss://ADDRESS */

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

#include "../../compat/programs/expect.h"
#include "shop.troupe.h"

#define THREAD_LEN 8

static troupe_proxy_t *proxy;
static troupe_hub_client_t *hub_client;
static atomic_bool is_over;
static atomic_uint successes;

static void check(troupe_err_t err, const char *text)
{
    if (err != TROUPE_OK) {
        (void)dprintf(STDOUT_FILENO, "%s: %s\n", troupe_err_name(err), text);
        _exit(1);
    }
}

static void call_endpoint(uint32_t ms)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    const troupe_err_t err = shop_desk_wait(proxy, &(shop_amount_t){ms}, NULL, &result);
    check(err, result.text);
    troupe_result_free(&result);
}

static void call_hub(uint32_t ms)
{
    char json[32];
    (void)snprintf(json, sizeof(json), "{\"text\":\"wait %u\"}", ms);
    const troupe_hub_call_t call = {.action = "shop:call", .data = troupe_hub_json(troupe_text_from(json))};
    troupe_hub_reply_t reply;
    const troupe_err_t err = troupe_hub_client_call(hub_client, &call, &reply);
    check(err, reply.problem.text);
    troupe_hub_reply_fini(&reply);
}

static void *keep_calling(void *ms)
{
    while (!is_over) {
        (proxy != NULL ? call_endpoint : call_hub)(*(const uint32_t *)ms);
        successes++;
    }
    return NULL;
}

int main(int argc, char **argv)
{
    /* The long calls keep a drain open while the short ones arrive. */
    static uint32_t waits_ms[THREAD_LEN] = {1, 2, 5, 10, 20, 50, 200, 300};
    const troupe_tls_client_options_t tls = {.size = sizeof(tls),
                                             .server_name = "localhost",
                                             .ca_file = "ca.pem",
                                             .certificate_file = "bob.pem",
                                             .key_file = "key.pem"};
    troupe_node_t *node = NULL;
    pthread_t threads[THREAD_LEN];
    EXPECT(argc == 2);
    if (strncmp(argv[1], "wss:", 4) == 0) {
        const troupe_node_options_t small = {.size = sizeof(small), .dispatchers = 1};
        const troupe_hub_client_options_t options = {
            .size = sizeof(options), .url = argv[1], .tls = &tls, .backoff_max_ms = 500};
        EXPECT_OK(troupe_node_create(&small, &node));
        EXPECT_OK(troupe_node_start(node));
        EXPECT_OK(troupe_hub_client_open(node, &options, &hub_client));
    } else { /* The address leads to one node, so calls must wait for its return. */
        const troupe_proxy_options_t options = {.size = sizeof(options),
                                                .service = &shop_desk_service,
                                                .address = argv[1],
                                                .tls = &tls,
                                                .dispatch_timeout_ms = WAIT_MS};
        EXPECT_OK(troupe_proxy_open(NULL, &options, &proxy));
    }
    for (size_t i = 0; i < THREAD_LEN; i++) {
        EXPECT(pthread_create(&threads[i], NULL, keep_calling, &waits_ms[i]) == 0);
    }
    (void)getchar();
    is_over = true;
    for (size_t i = 0; i < THREAD_LEN; i++) {
        EXPECT(pthread_join(threads[i], NULL) == 0);
    }
    printf("%u\n", successes);
    troupe_proxy_close(&proxy);
    troupe_hub_client_close(&hub_client);
    EXPECT_OK(node != NULL ? troupe_node_stop(node, WAIT_MS) : TROUPE_OK);
    troupe_node_destroy(&node);
    return 0;
}
