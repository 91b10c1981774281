/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Host names in addresses. The program's own getaddrinfo stands before the C library's, also for ZeroMQ. */

#include <dlfcn.h>
#include <netdb.h>
#include <sys/prctl.h>

#include "pair.h"
#include "proxy.h"

#define UID_A UINT64_C(0xa1)
#define UID_B UINT64_C(0xb2)
#define UID_C UINT64_C(0xc3)
#define SILENT_NAMES 150u

static _Atomic bool is_answering;
static _Atomic bool is_failing;
static _Atomic uint32_t waiting;   /* Lookups of silent names that have not ended. */
static _Atomic uint32_t misplaced; /* Lookups of a name by a thread that serves all links. */
static _Atomic uint32_t moving_to; /* The last byte of the address of "moving.test". */

typedef int (*lookup_fn)(const char *, const char *, const struct addrinfo *, struct addrinfo **);

/* The C library gives each element memory of its own, so answers can be joined. */
static int lookup_two(lookup_fn next, const char *const hosts[2], const char *service, const struct addrinfo *hints,
                      struct addrinfo **ret_found)
{
    int error = next(hosts[0], service, hints, ret_found);
    return error != 0 ? error : next(hosts[1], service, hints, &(*ret_found)->ai_next);
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **ret_found)
{
    lookup_fn next = NULL;
    void *found = dlsym(RTLD_NEXT, "getaddrinfo");
    char text[16] = "";
    memcpy(&next, &found, sizeof(next));
    if (host == NULL || strstr(host, ".test") == NULL) {
        return next(host, service, hints, ret_found);
    }
    (void)prctl(PR_GET_NAME, text);
    atomic_fetch_add(&misplaced, strncmp(text, "ZMQ", 3) == 0 ? 1 : 0);
    if (strncmp(host, "silent", strlen("silent")) == 0) {
        atomic_fetch_add(&waiting, 1);
        while (!atomic_load(&is_answering)) {
            (void)usleep(50000);
        }
        atomic_fetch_sub(&waiting, 1);
    }
    if (atomic_load(&is_failing) || strcmp(host, "unknown.test") == 0) {
        return EAI_NONAME;
    }
    if (strcmp(host, "both.test") == 0) {
        return lookup_two(next, (const char *[]){"::1", "127.0.0.1"}, service, hints, ret_found);
    }
    /* Not 127.0.0.1, where another test may have the same port. */
    if (strcmp(host, "six.test") == 0) {
        return lookup_two(next, (const char *[]){"::1", "127.0.0.9"}, service, hints, ret_found);
    }
    if (strcmp(host, "two.test") == 0) {
        return lookup_two(next, (const char *[]){"127.0.0.9", "127.0.0.1"}, service, hints, ret_found);
    }
    (void)snprintf(text, sizeof(text), "127.0.0.%u", strcmp(host, "moving.test") == 0 ? atomic_load(&moving_to) : 1u);
    return next(text, service, hints, ret_found);
}

static void open_named(pair_end_t *end, uint64_t uid, const char *listen, const char *advertise)
{
    pair_prepare(end, uid);
    end->options.listen = listen;
    end->options.advertise = advertise;
    end->options.insecure_ok = true;
    REQUIRE_OK(pair_start(end));
}

static void meet(pair_end_t *a, pair_end_t *b)
{
    CHECK_OK(trp_link_dial(a->link, trp_link_address(b->link), 0));
    CHECK_EVENTUALLY(pair_is_up(a, b->options.uid) && pair_is_up(b, a->options.uid), PAIR_WAIT_MS);
}

static void finish(pair_end_t *a, pair_end_t *b)
{
    trp_link_destroy(&a->link);
    trp_link_destroy(&b->link);
    CHECK_EQ_U64(atomic_load(&misplaced), 0);
}

static void silent_names_delay_no_other_link_or_lookup(void)
{
    pair_end_t a, b, c;
    open_named(&a, UID_A, "127.0.0.1:0", "a.test:0");
    open_named(&b, UID_B, "127.0.0.1:0", "b.test:0");
    open_named(&c, UID_C, "127.0.0.1:0", "silent.test:0");
    CHECK_OK(trp_link_dial(c.link, trp_link_bound(a.link), 0)); /* To be dialled back. */
    for (uint32_t i = 1; i < SILENT_NAMES; i++) {
        char address[64];
        (void)snprintf(address, sizeof(address), "silent%u.test:1", i);
        CHECK_OK(trp_link_dial(a.link, address, 0x1000 + i));
    }
    CHECK_EVENTUALLY(atomic_load(&waiting) == SILENT_NAMES, PAIR_WAIT_MS);
    meet(&a, &b);
    CHECK_OK(pair_send(&a, UID_B, 1));
    CHECK_EVENTUALLY(atomic_load(&b.received) == 1, PAIR_WAIT_MS);
    CHECK_FALSE(pair_is_up(&a, UID_C));
    atomic_store(&is_answering, true);
    CHECK_EVENTUALLY(pair_is_up(&a, UID_C) && atomic_load(&waiting) == 0, PAIR_WAIT_MS);
    trp_link_destroy(&c.link);
    finish(&a, &b);
}

static void nodes_that_bind_a_name_of_both_families_meet(void)
{
    pair_end_t a, b;
    open_named(&a, UID_A, "both.test:0", NULL);
    open_named(&b, UID_B, "both.test:0", NULL);
    meet(&a, &b);
    finish(&a, &b);
}

static void each_address_of_a_name_is_tried(void)
{
    pair_end_t a, b;
    open_named(&a, UID_A, "127.0.0.1:0", "two.test:0");
    pair_prepare(&b, UID_B);
    b.options.listen = "[::1]:0";
    b.options.advertise = "six.test:0";
    if (pair_start(&b) != TROUPE_OK) { /* This host has no IPv6. */
        trp_link_destroy(&b.link);
        open_named(&b, UID_B, "127.0.0.1:0", "two.test:0");
    }
    meet(&a, &b);
    CHECK_EQ_U64(atomic_load(&a.failed_dials), 0);
    finish(&a, &b);
}

static void a_name_that_moves_is_followed_and_outlives_its_name_service(void)
{
    pair_end_t a, b;
    char listen[64];
    atomic_store(&moving_to, 2);
    pair_open(&a, UID_A);
    open_named(&b, UID_B, "127.0.0.2:0", "moving.test:0");
    meet(&a, &b);
    (void)snprintf(listen, sizeof(listen), "127.0.0.3:%u", proxy_port_of(trp_link_bound(b.link)));
    for (uint64_t uid = UID_B + 1; uid <= UID_B + 2; uid++) {
        trp_link_destroy(&b.link);
        atomic_store(&moving_to, 3);
        if (uid == UID_B + 2) {
            atomic_store(&is_failing, true);
            check_pause(1100); /* The last answer is no longer fresh. */
        }
        open_named(&b, uid, listen, "moving.test:0");
        CHECK_OK(trp_link_dial(a.link, trp_link_address(b.link), uid));
        CHECK_EVENTUALLY(pair_is_up(&a, uid), PAIR_WAIT_MS);
    }
    atomic_store(&is_failing, false);
    finish(&a, &b);
}

static void an_unknown_or_malformed_name_is_reported(void)
{
    pair_end_t a;
    pair_open(&a, UID_A);
    CHECK_OK(trp_link_dial(a.link, "unknown.test:1", 0));
    CHECK_EVENTUALLY(atomic_load(&a.last_reason) == TROUPE_ENOENT, PAIR_WAIT_MS);
    /* ZeroMQ would read this as a source and a destination. */
    CHECK_OK(trp_link_dial(a.link, "a.test:0;b.test:1", 0));
    CHECK_EVENTUALLY(atomic_load(&a.last_reason) == TROUPE_EINVAL, PAIR_WAIT_MS);
    trp_link_destroy(&a.link);
}

static const check_case_t cases[] = {
    CHECK_CASE(silent_names_delay_no_other_link_or_lookup),
    CHECK_CASE(nodes_that_bind_a_name_of_both_families_meet),
    CHECK_CASE(each_address_of_a_name_is_tried),
    CHECK_CASE(a_name_that_moves_is_followed_and_outlives_its_name_service),
    CHECK_CASE(an_unknown_or_malformed_name_is_reported),
};

CHECK_MAIN("link.names", cases)
