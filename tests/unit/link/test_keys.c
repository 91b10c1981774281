/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keys that change while links run. */

#include "proxy.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define KEYS_LEN 4u

static trp_link_key_t secrets[KEYS_LEN];
static trp_link_key_t all[KEYS_LEN];

static void make_keys(void)
{
    for (uint32_t i = 0; i < KEYS_LEN; i++) {
        REQUIRE_OK(trp_link_keygen(&all[i], &secrets[i]));
    }
}

/* The end has key `own`, and allows the first `len`. */
static void use_keys(pair_end_t *end, uint32_t own, size_t len)
{
    end->options.public_key = &all[own];
    end->options.secret_key = &secrets[own];
    end->options.allow = all;
    end->options.allow_len = len;
}

static void open_with(pair_end_t *end, uint64_t uid, uint32_t own, size_t len)
{
    pair_prepare(end, uid);
    use_keys(end, own, len);
    REQUIRE_OK(pair_start(end));
}

static void reload(pair_end_t *end, uint32_t own, size_t len)
{
    CHECK_OK(trp_link_set_keys(end->link, &all[own], &secrets[own], all, len));
}

static void a_key_is_added_and_revoked(void)
{
    pair_end_t a, b;
    make_keys();
    open_with(&a, UID_A, 0, 1);
    open_with(&b, UID_B, 1, 2);
    CHECK_OK(trp_link_dial(b.link, trp_link_address(a.link), 0));
    CHECK_EVENTUALLY(atomic_load(&b.last_reason) == TROUPE_EAUTH, PAIR_WAIT_MS);
    reload(&a, 0, 2);
    CHECK_EVENTUALLY(pair_is_up(&a, UID_B) && pair_is_up(&b, UID_A), PAIR_WAIT_MS);
    reload(&a, 0, 3);
    CHECK_EQ_U64(pair_events(&a, TRP_LINK_EVENT_LOST), 0);
    atomic_store(&b.last_reason, TROUPE_OK);
    reload(&a, 0, 1);
    CHECK_FALSE(pair_is_up(&a, UID_B));
    CHECK_EVENTUALLY(atomic_load(&b.last_reason) == TROUPE_EAUTH, PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&a, TRP_LINK_EVENT_UP), 1);
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
}

static void no_message_is_lost_while_both_nodes_change_their_keys(void)
{
    static scene_t a, b;
    static probe_t source, sink;
    static scene_ledger_t ledger;
    static scene_plan_t plans[4];
    make_keys();
    scene_prepare(&a, UID_A);
    scene_prepare(&b, UID_B);
    use_keys(&a.end, 0, KEYS_LEN);
    use_keys(&b.end, 1, KEYS_LEN);
    scene_start(&a);
    scene_start(&b);
    scene_connect(&a, &b, NULL);
    troupe_ref_t to = scene_receiver(&b, &sink, &ledger, 1);
    troupe_ref_t from = stage_puppet_at(&a.stage, &source, 0);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        plans[i] = scene_plan(to, i, 5000, 64);
        stage_post(&a.stage, from, scene_send_burst, &plans[i]);
        reload(i % 2 == 0 ? &a.end : &b.end, (i + 2) % KEYS_LEN, KEYS_LEN);
        CHECK_EVENTUALLY(pair_is_up(&a.end, UID_B) && pair_is_up(&b.end, UID_A), PAIR_WAIT_MS);
    }
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == 20000, PAIR_WAIT_MS);
    CHECK_EQ_U64(atomic_load(&ledger.disorder), 0);
    CHECK_EQ_U64(pair_events(&a.end, TRP_LINK_EVENT_REFUSED), 0);
    scene_close(&a);
    scene_close(&b);
}

static void count_tls_failure(const troupe_log_record_t *record, void *user)
{
    if (strcmp(record->event, "link.tls.failed") == 0) {
        atomic_fetch_add((_Atomic uint64_t *)user, 1);
    }
}

/* The new key cannot open the messages that the peer has already sealed for the old one. */
static void a_new_key_in_mid_traffic_causes_no_tls_failure(void)
{
    static scene_t a, b;
    static probe_t source, sink;
    static scene_ledger_t ledger;
    static scene_plan_t plans[6];
    static trp_log_t log;
    static _Atomic uint64_t warnings;
    make_keys();
    scene_prepare(&a, UID_A);
    scene_prepare(&b, UID_B);
    use_keys(&a.end, 0, KEYS_LEN);
    use_keys(&b.end, 1, KEYS_LEN);
    trp_log_init(&log, count_tls_failure, &warnings, TROUPE_LOG_WARN);
    b.end.options.log = &log;
    scene_start(&a);
    scene_start(&b);
    scene_connect(&a, &b, NULL);
    troupe_ref_t to = scene_receiver(&b, &sink, &ledger, 1);
    troupe_ref_t from = stage_puppet_at(&a.stage, &source, 0);
    const uint64_t burst_len = 5000;
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        plans[i] = scene_plan(to, i, burst_len, 4096);
        stage_post(&a.stage, from, scene_send_burst, &plans[i]);
        CHECK_EVENTUALLY(atomic_load(&ledger.total) > i * burst_len, PAIR_WAIT_MS);
        reload(&b.end, 2 + i % 2, KEYS_LEN);
        CHECK_EVENTUALLY(atomic_load(&ledger.total) == (i + 1) * burst_len, PAIR_WAIT_MS);
    }
    CHECK_EQ_U64(atomic_load(&warnings), 0);
    scene_close(&a);
    scene_close(&b);
}

static void a_node_with_a_new_key_is_reached_with_that_key_only(void)
{
    pair_end_t a, old, young;
    make_keys();
    open_with(&a, UID_A, 0, KEYS_LEN);
    reload(&a, 1, KEYS_LEN);
    open_with(&old, UID_B, 2, 1);
    open_with(&young, UID_B + 1, 3, 2);
    CHECK_OK(trp_link_dial(old.link, trp_link_address(a.link), 0));
    CHECK_OK(trp_link_dial(young.link, trp_link_address(a.link), 0));
    CHECK_EVENTUALLY(pair_is_up(&young, UID_A), PAIR_WAIT_MS);
    CHECK_EVENTUALLY(pair_events(&old, TRP_LINK_EVENT_FAILED) >= 1, PAIR_WAIT_MS);
    CHECK_FALSE(pair_is_up(&old, UID_A));
    trp_link_destroy(&a.link);
    trp_link_destroy(&old.link);
    trp_link_destroy(&young.link);
}

/* Whether it names its own address or the peer's, it cannot answer at the peer's. */
static void another_allowed_key_cannot_take_over_an_incarnation(void)
{
    pair_end_t a, b, other;
    make_keys();
    open_with(&a, UID_A, 0, KEYS_LEN);
    open_with(&b, UID_B, 1, KEYS_LEN);
    CHECK_OK(trp_link_dial(a.link, trp_link_address(b.link), 0));
    CHECK_EVENTUALLY(pair_is_up(&a, UID_B) && pair_is_up(&b, UID_A), PAIR_WAIT_MS);
    open_with(&other, UID_B, 2, 1);
    CHECK_OK(trp_link_dial(other.link, trp_link_address(a.link), 0));
    CHECK_EVENTUALLY(atomic_load(&other.last_reason) == TROUPE_EAUTH, PAIR_WAIT_MS);
    trp_link_destroy(&other.link);
    pair_prepare(&other, UID_B);
    use_keys(&other, 2, 1);
    other.options.advertise = trp_link_address(b.link);
    REQUIRE_OK(pair_start(&other));
    CHECK_OK(trp_link_dial(a.link, trp_link_bound(other.link), 0));
    /* Both ends time out. If the other end is first, it refuses. */
    CHECK_EVENTUALLY(atomic_load(&a.last_reason) == TROUPE_ETIMEOUT ||
                         atomic_load(&a.last_reason) == TROUPE_EUNREACHABLE,
                     PAIR_WAIT_MS);
    CHECK_OK(pair_send(&a, UID_B, 1));
    CHECK_EVENTUALLY(atomic_load(&b.received) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&other, TRP_LINK_EVENT_UP), 0);
    trp_link_destroy(&other.link);
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
}

static void a_proxy_without_a_backend_does_not_refuse_the_key(void)
{
    static proxy_t proxy;
    pair_end_t a;
    make_keys();
    proxy_open(&proxy);
    atomic_store(&proxy.is_refusing, true);
    open_with(&a, UID_A, 0, 2);
    CHECK_OK(trp_link_dial(a.link, proxy.address, 0));
    CHECK_EVENTUALLY(pair_events(&a, TRP_LINK_EVENT_FAILED) >= 1, PAIR_WAIT_MS);
    CHECK_EQ_I64(atomic_load(&a.last_reason), TROUPE_EUNREACHABLE);
    trp_link_destroy(&a.link);
    proxy_end(&proxy);
}

static void a_named_key_is_tried_first_but_only_if_it_is_allowed(void)
{
    static proxy_t proxy;
    pair_end_t a, b, wary;
    make_keys();
    proxy_open(&proxy);
    open_with(&a, UID_A, 0, KEYS_LEN);
    pair_prepare(&b, UID_B);
    use_keys(&b, KEYS_LEN - 1, KEYS_LEN);
    b.options.advertise = proxy.address;
    REQUIRE_OK(pair_start(&b));
    atomic_store(&proxy.target_port, proxy_port_of(trp_link_bound(b.link)));
    const char *key = all[KEYS_LEN - 1].text;
    CHECK_OK(trp_link_dial_with_key(a.link, proxy.address, UID_B, key));
    CHECK_EVENTUALLY(pair_is_up(&a, UID_B), PAIR_WAIT_MS);
    CHECK_EQ_U64(atomic_load(&proxy.accepted), 1);
    open_with(&wary, UID_A + 1, 1, KEYS_LEN - 1);
    CHECK_OK(trp_link_dial_with_key(wary.link, proxy.address, UID_B, key));
    CHECK_EVENTUALLY(pair_events(&wary, TRP_LINK_EVENT_FAILED) >= 1, PAIR_WAIT_MS);
    CHECK_FALSE(pair_is_up(&wary, UID_B));
    trp_link_destroy(&wary.link);
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
    proxy_end(&proxy);
}

static void a_timeout_does_not_skip_the_right_key(void)
{
    static proxy_t proxy;
    pair_end_t a, b;
    make_keys();
    proxy_open(&proxy);
    open_with(&a, UID_A, 1, KEYS_LEN);
    open_with(&b, UID_B, 0, KEYS_LEN);
    atomic_store(&proxy.target_port, proxy_port_of(trp_link_bound(b.link)));
    atomic_store(&proxy.is_held, true);
    CHECK_OK(trp_link_dial(a.link, proxy.address, 0));
    CHECK_EVENTUALLY(atomic_load(&proxy.accepted) >= 2, PAIR_WAIT_MS);
    atomic_store(&proxy.is_held, false);
    CHECK_EVENTUALLY(pair_is_up(&a, UID_B), PAIR_WAIT_MS);
    CHECK(atomic_load(&proxy.accepted) <= KEYS_LEN);
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
    proxy_end(&proxy);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_key_is_added_and_revoked),
    CHECK_CASE(no_message_is_lost_while_both_nodes_change_their_keys),
    CHECK_CASE(a_new_key_in_mid_traffic_causes_no_tls_failure),
    CHECK_CASE(a_node_with_a_new_key_is_reached_with_that_key_only),
    CHECK_CASE(another_allowed_key_cannot_take_over_an_incarnation),
    CHECK_CASE(a_named_key_is_tried_first_but_only_if_it_is_allowed),
    CHECK_CASE(a_timeout_does_not_skip_the_right_key),
    CHECK_CASE(a_proxy_without_a_backend_does_not_refuse_the_key),
};

CHECK_MAIN("link.keys", cases)
