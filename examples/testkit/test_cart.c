/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests an actor with a 30-minute timer in virtual time. The 50 minutes take a few milliseconds. */

#undef NDEBUG
#include <assert.h>
#include <string.h>

#include <troupe/inbox.h>
#include <troupe/testkit.h>

#include "cart.h"

#define MINUTE_MS 60000

int main(void)
{
    troupe_sim_t *sim = NULL;
    troupe_probe_t *customer = NULL;
    troupe_ref_t cart;
    troupe_message_t message;
    assert(troupe_sim_create(NULL, &sim) == TROUPE_OK);
    assert(troupe_sim_start_all(sim) == TROUPE_OK);
    assert(troupe_sim_probe(sim, 0, &customer) == TROUPE_OK);
    assert(troupe_node_spawn(troupe_sim_node(sim, 0), &cart_behavior, NULL, &cart) == TROUPE_OK);

    assert(troupe_probe_tell(customer, cart, TROUPE_TYPE_TEXT, "tea", strlen("tea")) == TROUPE_OK);
    troupe_sim_sleep(sim, 20 * MINUTE_MS);
    assert(troupe_probe_tell(customer, cart, TROUPE_TYPE_TEXT, "milk", strlen("milk")) == TROUPE_OK);

    assert(troupe_probe_expect_silence(customer, 30 * MINUTE_MS - 1) == TROUPE_OK);
    assert(troupe_probe_expect(customer, 1000, &message) == TROUPE_OK);
    assert(strcmp(message.body, "expired") == 0);
    troupe_sim_destroy(&sim);
    return 0;
}
