/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mistakes that give another error than TROUPE_EINVAL leave a record that names the cause. */

#include <pthread.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char records[8192];
static troupe_joined_t *member;

static void note(const troupe_log_record_t *record, void *user TRP_UNUSED)
{
    pthread_mutex_lock(&mutex);
    const size_t size = strlen(records);
    (void)troupe_log_format_text(record, records + size, sizeof(records) - size);
    pthread_mutex_unlock(&mutex);
}

static void begin(void)
{
    records[0] = '\0';
    REQUIRE_OK(troupe_join(TROUPE_WITH(join, .defaults = "admin.socket: none", .log = note), &member));
}

static void end_with(const char *first, const char *second)
{
    (void)!troupe_leave(&member);
    if (strstr(records, first) == NULL || strstr(records, second) == NULL) {
        CHECK_EQ_STR(records, first);
    }
}

static troupe_err_t ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                           const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static const troupe_behavior_t idle = {.size = sizeof(idle), .receive = ignore};

static void a_mistyped_kind_is_named(void)
{
    troupe_kind_t *kind = NULL;
    troupe_letter_t *reply = NULL;
    begin();
    REQUIRE_OK(troupe_kind_open(member->node, "crat", &kind));
    CHECK_ERR(troupe_inbox_entity_ask(member->inbox, troupe_entity(kind, "ann"), TROUPE_TYPE_TEXT, "", 0, 50, &reply),
              TROUPE_ETIMEOUT);
    end_with("kind.not_offered kind=crat", "no member offers this kind");
}

static void a_missing_store_is_named(void)
{
    troupe_letter_t *page = NULL;
    begin();
    CHECK_ERR(troupe_inbox_states_ask(member->inbox, "cart", TROUPE_WITH(states, .timeout_ms = 50), &page),
              TROUPE_ETIMEOUT);
    end_with("kind.not_offered", "store.url");
}

static void a_missing_dispatcher_group_is_named(void)
{
    troupe_ref_t ref;
    begin();
    CHECK_ERR(troupe_node_spawn(member->node, &idle, TROUPE_WITH(spawn, .group = "slow"), &ref), TROUPE_ENOENT);
    end_with("dispatchers.groups", "given=slow");
}

static void a_wrong_name_and_its_limit_are_shown(void)
{
    troupe_ref_t ref;
    begin();
    CHECK_ERR(troupe_node_spawn(member->node, &idle, TROUPE_WITH(spawn, .name = "$ann"), &ref), TROUPE_EINVAL);
    end_with("1 to 255 bytes", "$ann");
}

static void an_address_that_cannot_be_bound_is_named(void)
{
    troupe_ref_t listener;
    begin();
    CHECK(troupe_node_listen(member->node,
                             TROUPE_WITH(listener, .address = "unix:/proc/troupe.sock", .session.behavior = &idle),
                             &listener) != TROUPE_OK);
    end_with("listener.failed", "unix:/proc/troupe.sock");
}

static const check_case_t cases[] = {
    CHECK_CASE(a_mistyped_kind_is_named),
    CHECK_CASE(a_missing_store_is_named),
    CHECK_CASE(a_missing_dispatcher_group_is_named),
    CHECK_CASE(a_wrong_name_and_its_limit_are_shown),
    CHECK_CASE(an_address_that_cannot_be_bound_is_named),
};

CHECK_MAIN("unit.node.causes", cases)
