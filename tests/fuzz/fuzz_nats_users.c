/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The users file: it is read or refused with a reason, also without memory, and a denial always holds. */

/* Must reach: users_set_credential users_add_rules trp_nats_users_find_same trp_nats_user_may */

#include "base/assert.h"
#include "base/memory.h"
#include "nats/users.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_users(const trp_nats_users_t *users)
{
    TRP_ASSERT(trp_nats_users_find(users, TRP_NATS_TOKEN, "") == NULL);
    TRP_ASSERT(trp_nats_users_find(users, TRP_NATS_CERTIFICATE, "") == NULL);
    for (const trp_nats_user_t *user = trp_nats_users_find(users, TRP_NATS_TOKEN, "last"); user != NULL;
         user = user->next) {
        TRP_ASSERT(trp_nats_users_find_same(users, user) == user);
        for (trp_nats_action_t action = 0; action < TRP_NATS_ACTION_LEN; action++) {
            for (const trp_nats_rule_t *rule = user->rules[action]; rule != NULL; rule = rule->next) {
                TRP_ASSERT(!trp_nats_user_may(user, action, rule->pattern) || !rule->is_denial);
            }
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const int64_t live = trp_memory_live();
    troupe_err_t err = TROUPE_ENOMEM;
    for (uint64_t allocations = 0; err == TROUPE_ENOMEM; allocations++) {
        trp_text_file_t file;
        trp_nats_users_t *users = NULL;
        const char *problem = file.problem;
        trp_memory_fail_after(allocations);
        err = trp_text_file_decode(&file, data, size);
        err = err == TROUPE_OK ? trp_nats_users_parse(&file, true, &problem, &users) : err;
        (void)trp_memory_fail_off();
        TRP_ASSERT((err == TROUPE_OK) == (problem == NULL));
        trp_text_file_fini(&file);
        if (err == TROUPE_OK) {
            check_users(users);
        }
        trp_nats_users_unref(&users);
        TRP_ASSERT(trp_memory_live() == live);
    }
    return 0;
}
