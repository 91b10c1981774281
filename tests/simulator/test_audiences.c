/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The receivers of a publish on a topic that has both a plain subscriber and a group. */

#include "simulator/stage.h"

static uint32_t count_letters(troupe_inbox_t *inbox)
{
    uint32_t len = 0;
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(inbox, 100, &letter) == TROUPE_OK; len++) {
        troupe_letter_free(&letter);
    }
    return len;
}

static troupe_inbox_t *open_member(uint32_t node)
{
    troupe_inbox_t *inbox = stage_inbox(node, NULL);
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "orders", TROUPE_WITH(subscribe, .group = "packers", .cluster = true)));
    return inbox;
}

static void a_publish_reaches_both_unless_it_names_one(void)
{
    troupe_topic_t topic;
    stage_begin(2, 0);
    troupe_inbox_t *plain = stage_inbox(1, "orders");
    troupe_inbox_t *members[] = {open_member(0), open_member(1)};
    REQUIRE_OK(troupe_topic_open(stage_node(0), "orders", strlen("orders"), NULL, &topic));
    REQUIRE_OK(stage_publish(0, "orders", 1));
    CHECK_EQ_U64(count_letters(plain), 1);
    CHECK_EQ_U64(count_letters(members[0]) + count_letters(members[1]), 1);
    for (troupe_publish_to_t to = TROUPE_TO_ALL; to <= TROUPE_TO_SUBSCRIBERS; to++) {
        troupe_published_t published;
        REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic, TROUPE_WITH(publish, .to = to), TROUPE_TYPE_TEXT, "",
                                            0, 1000));
        REQUIRE_OK(troupe_port_publish_confirmed(
            stage.ports[0], topic,
            TROUPE_WITH(confirm, .to_groups = to == TROUPE_TO_GROUPS, .to_subscribers = to == TROUPE_TO_SUBSCRIBERS),
            TROUPE_TYPE_TEXT, "", 0, &published));
        CHECK_EQ_U64(published.subscribers, to == TROUPE_TO_ALL ? 2 : 1);
        CHECK_EQ_U64(count_letters(plain), to == TROUPE_TO_GROUPS ? 0 : 2);
        CHECK_EQ_U64(count_letters(members[0]) + count_letters(members[1]), to == TROUPE_TO_SUBSCRIBERS ? 0 : 2);
    }
    troupe_topic_close(stage_node(0), &topic);
    stage_end();
}

static void a_full_group_slows_a_plain_publish_but_no_broadcast(void)
{
    troupe_topic_t topic;
    troupe_err_t err = TROUPE_OK;
    stage_begin(2, 0);
    (void)open_member(1);
    REQUIRE_OK(troupe_topic_open(stage_node(0), "orders", strlen("orders"), NULL, &topic));
    for (uint32_t i = 0; i < 20000 && err == TROUPE_OK; i++) {
        err = stage_publish(0, "orders", 16000);
    }
    CHECK_ERR(err, TROUPE_EFULL);
    CHECK_OK(troupe_port_publish_with(stage.ports[0], topic, TROUPE_WITH(publish, .to = TROUPE_TO_SUBSCRIBERS),
                                      TROUPE_TYPE_TEXT, "", 0, 1000));
    troupe_topic_close(stage_node(0), &topic);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_publish_reaches_both_unless_it_names_one),
    CHECK_CASE(a_full_group_slows_a_plain_publish_but_no_broadcast),
};

CHECK_MAIN("simulator.audiences", cases)
