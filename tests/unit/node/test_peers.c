/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of known peers: the list, its file, and files that are not as they should be. */

#include "node/discovery/known_peers.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/memory.h"
#include "node/node_cluster.h"
#include "node/node_private.h"
#include "support/check.h"

typedef struct fixture {
    char folder[64];
    char path[128];
    char problem[TRP_OPTION_PROBLEM_SIZE];
    trp_known_peers_t peers;
} fixture_t;

static void fixture_init(fixture_t *f)
{
    memset(f, 0, sizeof(*f));
    (void)snprintf(f->folder, sizeof(f->folder), "/tmp/troupe-peers-XXXXXX");
    REQUIRE(mkdtemp(f->folder) != NULL);
    (void)snprintf(f->path, sizeof(f->path), "%s/peers", f->folder);
}

static void fixture_fini(fixture_t *f)
{
    (void)unlink(f->path);
    CHECK(rmdir(f->folder) == 0); /* Nothing is left beside the file. */
}

static void fixture_write(const fixture_t *f, const char *text, size_t size)
{
    REQUIRE_OK(trp_file_replace(f->path, text, size));
}

static troupe_err_t fixture_read(fixture_t *f)
{
    memset(&f->peers, 0, sizeof(f->peers));
    f->problem[0] = '\0';
    return trp_known_peers_read(&f->peers, f->path, f->problem);
}

static void add_numbered(trp_known_peers_t *peers, uint32_t number)
{
    char address[32];
    (void)snprintf(address, sizeof(address), "host%u:7001", number);
    trp_known_peers_add(peers, address);
}

/* ---- the list ------------------------------------------------------------------------------------ */

static void the_newest_comes_first_and_each_once(void)
{
    fixture_t f = {0};
    trp_known_peers_add(&f.peers, "a:1");
    CHECK(f.peers.is_changed);
    trp_known_peers_add(&f.peers, "b:1");
    trp_known_peers_add(&f.peers, "a:1");
    REQUIRE_EQ_U64(f.peers.len, 2);
    CHECK_EQ_STR(f.peers.addresses[0], "a:1");
    CHECK_EQ_STR(f.peers.addresses[1], "b:1");
    f.peers.is_changed = false;
    trp_known_peers_add(&f.peers, "a:1");
    CHECK(!f.peers.is_changed);
    trp_known_peers_remove(&f.peers, "c:1");
    CHECK(!f.peers.is_changed);
    trp_known_peers_remove(&f.peers, "a:1");
    CHECK(f.peers.is_changed);
    REQUIRE_EQ_U64(f.peers.len, 1);
    CHECK_EQ_STR(f.peers.addresses[0], "b:1");
}

static void the_oldest_goes_when_there_are_too_many(void)
{
    fixture_t f = {0};
    for (uint32_t i = 0; i < TRP_KNOWN_PEERS_MAX + 10; i++) {
        add_numbered(&f.peers, i);
    }
    REQUIRE_EQ_U64(f.peers.len, TRP_KNOWN_PEERS_MAX);
    CHECK_EQ_STR(f.peers.addresses[0], "host73:7001");
    CHECK_EQ_STR(f.peers.addresses[TRP_KNOWN_PEERS_MAX - 1], "host10:7001");
    trp_known_peers_remove(&f.peers, "host10:7001");
    trp_known_peers_remove(&f.peers, "host73:7001");
    REQUIRE_EQ_U64(f.peers.len, TRP_KNOWN_PEERS_MAX - 2);
    CHECK_EQ_STR(f.peers.addresses[0], "host72:7001");
}

/* ---- the file ------------------------------------------------------------------------------------ */

static void what_was_written_is_read_in_order(void)
{
    fixture_t f;
    fixture_init(&f);
    for (uint32_t i = 0; i < TRP_KNOWN_PEERS_MAX; i++) {
        add_numbered(&f.peers, i);
    }
    trp_known_peers_t before = f.peers;
    CHECK_OK(trp_known_peers_write(&f.peers, f.path, f.problem));
    CHECK_OK(fixture_read(&f));
    REQUIRE_EQ_U64(f.peers.len, TRP_KNOWN_PEERS_MAX);
    for (size_t i = 0; i < TRP_KNOWN_PEERS_MAX; i++) {
        CHECK_EQ_STR(f.peers.addresses[i], before.addresses[i]);
    }
    CHECK(!f.peers.is_changed);
    fixture_fini(&f);
}

static void a_lost_split_is_kept_in_comments(void)
{
    fixture_t f;
    fixture_init(&f);
    trp_known_peers_add(&f.peers, "a:1");
    const trp_last_view_t view = {
        .members = {{"a:1", false, false}, {"b:2", true, false}, {"[::1]:3", false, true}},
        .len = 3,
        .unlisted = 7,
        .promise = {.uid = UINT64_C(0x0fedcba987654321), .address = "d:4"}};
    f.peers.last_view = view;
    CHECK_OK(trp_known_peers_write(&f.peers, f.path, f.problem));
    CHECK_OK(fixture_read(&f));
    CHECK_EQ_U64(f.peers.len, 1);
    CHECK(memcmp(&f.peers.last_view, &view, sizeof(view)) == 0);

    static const char damaged[] =
        "# lost-split self a:1\r\n# lost-split member ???\n# lost-split promise 12 d:4\n"
        "# lost-split promise 0123456789abcdef\n# lost-split x";
    fixture_write(&f, damaged, sizeof(damaged) - 1);
    CHECK_OK(fixture_read(&f));
    CHECK_EQ_U64(f.peers.last_view.len, 1);
    CHECK_EQ_U64(f.peers.last_view.unlisted, 4);
    CHECK_EQ_U64(f.peers.last_view.promise.uid, 0);
    fixture_fini(&f);
}

static void the_longest_addresses_fit(void)
{
    fixture_t f;
    fixture_init(&f);
    char address[TROUPE_MEMBER_ADDRESS_SIZE];
    memset(address, 'h', sizeof(address));
    memcpy(address + sizeof(address) - 6, ":7001", 6);
    for (size_t i = 0; i < TRP_KNOWN_PEERS_MAX; i++) {
        address[0] = (char)('A' + i % 26);
        address[1] = (char)('a' + i / 26);
        trp_known_peers_add(&f.peers, address);
    }
    CHECK_OK(trp_known_peers_write(&f.peers, f.path, f.problem));
    CHECK_OK(fixture_read(&f));
    CHECK_EQ_U64(f.peers.len, TRP_KNOWN_PEERS_MAX);
    fixture_fini(&f);
}

static void a_file_that_is_not_there_is_empty(void)
{
    fixture_t f;
    fixture_init(&f);
    CHECK_OK(fixture_read(&f));
    CHECK_EQ_U64(f.peers.len, 0);
    fixture_fini(&f);
}

static void a_damaged_line_is_told_and_the_others_count(void)
{
    static const char text[] = "# mine\na:1\nno address\n\n[::1]:7\na:1\nb:0\n";
    fixture_t f;
    fixture_init(&f);
    fixture_write(&f, text, sizeof(text) - 1);
    CHECK_ERR(fixture_read(&f), TROUPE_ECONFIG);
    CHECK_EQ_STR(f.problem + strlen(f.path), ":3: isn't host:port");
    REQUIRE_EQ_U64(f.peers.len, 2);
    CHECK_EQ_STR(f.peers.addresses[0], "a:1");
    CHECK_EQ_STR(f.peers.addresses[1], "[::1]:7");
    fixture_fini(&f);
}

static void bytes_that_are_no_text_are_refused(void)
{
    static const char bytes[] = "a:1\n\0b:1\n";
    fixture_t f;
    fixture_init(&f);
    fixture_write(&f, bytes, sizeof(bytes) - 1);
    CHECK_ERR(fixture_read(&f), TROUPE_ECONFIG);
    CHECK_EQ_STR(f.problem + strlen(f.path), ":2: has a zero byte; save the file as UTF-8 text");
    CHECK_EQ_U64(f.peers.len, 0);
    fixture_fini(&f);
}

static void a_file_that_is_too_large_is_left_alone(void)
{
    fixture_t f;
    fixture_init(&f);
    char *text = malloc(TRP_KNOWN_PEERS_FILE_SIZE_MAX + 1);
    REQUIRE(text != NULL);
    memset(text, '\n', TRP_KNOWN_PEERS_FILE_SIZE_MAX + 1);
    memcpy(text, "a:1", 3);
    fixture_write(&f, text, TRP_KNOWN_PEERS_FILE_SIZE_MAX);
    CHECK_OK(fixture_read(&f));
    CHECK_EQ_U64(f.peers.len, 1);
    fixture_write(&f, text, TRP_KNOWN_PEERS_FILE_SIZE_MAX + 1);
    CHECK_ERR(fixture_read(&f), TROUPE_ECONFIG);
    CHECK_EQ_STR(f.problem + strlen(f.path), ": is larger than 49152 bytes");
    CHECK_EQ_U64(f.peers.len, 0);
    free(text);
    fixture_fini(&f);
}

static void more_addresses_than_fit_are_told(void)
{
    char text[TRP_KNOWN_PEERS_MAX * 16 + 64];
    size_t size = 0;
    fixture_t f;
    fixture_init(&f);
    for (uint32_t i = 0; i <= TRP_KNOWN_PEERS_MAX; i++) {
        size += (size_t)snprintf(text + size, sizeof(text) - size, "host%u:7001\n", i);
    }
    fixture_write(&f, text, size);
    CHECK_ERR(fixture_read(&f), TROUPE_ECONFIG);
    CHECK_EQ_STR(f.problem + strlen(f.path), ":65: has more than 64 addresses");
    CHECK_EQ_U64(f.peers.len, TRP_KNOWN_PEERS_MAX);
    fixture_fini(&f);
}

static void what_can_not_be_read_or_written_is_told(void)
{
    fixture_t f;
    fixture_init(&f);
    trp_known_peers_add(&f.peers, "a:1");
    CHECK_ERR(trp_known_peers_write(&f.peers, "/nowhere/at/all", f.problem), TROUPE_ESYSTEM);
    CHECK_EQ_STR(f.problem, "can't be written: No such file or directory");
    REQUIRE(mkdir(f.path, 0700) == 0);
    CHECK_ERR(trp_known_peers_write(&f.peers, f.path, f.problem), TROUPE_ESYSTEM);
    CHECK_EQ_STR(f.problem, "can't be written: Is a directory");
    CHECK_ERR(fixture_read(&f), TROUPE_ECONFIG);
    CHECK_EQ_STR(f.problem + strlen(f.path), ": can't be read: Is a directory");
    CHECK(rmdir(f.path) == 0);
    fixture_fini(&f);
}

static void a_link_in_the_way_is_not_followed(void)
{
    char beside[160];
    char target[160];
    fixture_t f;
    fixture_init(&f);
    (void)snprintf(beside, sizeof(beside), "%s.new", f.path);
    (void)snprintf(target, sizeof(target), "%s/precious", f.folder);
    REQUIRE(symlink(target, beside) == 0);
    CHECK_ERR(trp_file_replace(f.path, "a:1\n", 4), TROUPE_ESYSTEM);
    CHECK(access(target, F_OK) != 0);
    CHECK_OK(trp_file_replace(f.path, "a:1\n", 4)); /* The link is out of the way. */
    fixture_fini(&f);
}

static troupe_err_t round_step(void *user)
{
    fixture_t *f = user;
    troupe_err_t err = trp_known_peers_write(&f->peers, f->path, f->problem);
    return err == TROUPE_OK ? fixture_read(f) : err;
}

static void writing_and_reading_survive_want_of_memory(void)
{
    fixture_t f;
    fixture_init(&f);
    trp_known_peers_add(&f.peers, "a:1");
    CHECK_ALLOCATIONS(round_step, &f);
    fixture_fini(&f);
}

/* ---- promises of running nodes ------------------------------------------------------------------ */

#define WAIT_MS 30000u

/* Starts a node that lost a split. It remembers itself and, if given, the candidate. */
static troupe_node_t *start_after_split(const fixture_t *f, const troupe_node_t *candidate,
                                        uint32_t form_quorum)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    const char *seed = troupe_node_address(candidate);
    char text[512] = "# lost-split self 127.0.0.1:1\n";
    if (candidate != NULL) {
        (void)snprintf(text + strlen(text), sizeof(text) - strlen(text), "# lost-split member %s\n",
                       seed);
        options.seeds = (troupe_string_list_t){&seed, 1};
    }
    FILE *file = fopen(f->path, "w");
    REQUIRE(file != NULL && fputs(text, file) >= 0 && fclose(file) == 0);
    options.cluster_name = "peers";
    options.bind = "127.0.0.1:0";
    options.peers_file = f->path;
    options.form_quorum = form_quorum;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    return node;
}

static void a_seeking_node_hands_its_promise_to_the_file_and_to_the_next_node(void)
{
    fixture_t first;
    fixture_t second;
    fixture_init(&first);
    fixture_init(&second);
    troupe_node_t *candidate = start_after_split(&first, NULL, 3); /* It asks, but never founds. */
    troupe_node_t *giver = start_after_split(&second, candidate, 0);
    const uint64_t uid = troupe_node_uid(candidate);
    const uint64_t deadline = trp_clock_now() + trp_clock_from_ms(WAIT_MS);
    while (fixture_read(&second) == TROUPE_OK && second.peers.last_view.promise.uid == 0 &&
           trp_clock_now() < deadline) {
        (void)usleep(10000);
    }
    CHECK_EQ_U64(second.peers.last_view.promise.uid, uid);

    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.cluster_name = "peers";
    options.bind = "127.0.0.1:0";
    REQUIRE_OK(troupe_node_recreate(&options, &giver));
    CHECK_EQ_U64(trp_node_cluster_peers(trp_node_of(giver)->cluster)->last_view.promise.uid, uid);
    troupe_node_destroy(&giver);
    troupe_node_destroy(&candidate);
    fixture_fini(&first);
    fixture_fini(&second);
}

static void a_file_that_cannot_be_written_does_not_stop_the_founder(void)
{
    fixture_t first;
    fixture_t second;
    char beside[sizeof(second.path) + 16];
    fixture_init(&first);
    fixture_init(&second);
    (void)snprintf(beside, sizeof(beside),
                   "%s"
                   ".new",
                   second.path);
    REQUIRE(mkdir(beside, 0700) == 0);
    troupe_node_t *candidate = start_after_split(&first, NULL, 0);
    troupe_node_t *giver = start_after_split(&second, candidate, 0);
    const uint64_t deadline = trp_clock_now() + trp_clock_from_ms(WAIT_MS);
    while (troupe_node_state(giver) != TROUPE_NODE_UP && trp_clock_now() < deadline) {
        (void)usleep(10000);
    }
    CHECK_EQ_U64(troupe_node_state(giver), TROUPE_NODE_UP);
    troupe_node_destroy(&giver);
    troupe_node_destroy(&candidate);
    CHECK(rmdir(beside) == 0);
    fixture_fini(&first);
    fixture_fini(&second);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_newest_comes_first_and_each_once),
    CHECK_CASE(the_oldest_goes_when_there_are_too_many),
    CHECK_CASE(what_was_written_is_read_in_order),
    CHECK_CASE(a_lost_split_is_kept_in_comments),
    CHECK_CASE(the_longest_addresses_fit),
    CHECK_CASE(a_file_that_is_not_there_is_empty),
    CHECK_CASE(a_damaged_line_is_told_and_the_others_count),
    CHECK_CASE(bytes_that_are_no_text_are_refused),
    CHECK_CASE(a_file_that_is_too_large_is_left_alone),
    CHECK_CASE(more_addresses_than_fit_are_told),
    CHECK_CASE(what_can_not_be_read_or_written_is_told),
    CHECK_CASE(a_link_in_the_way_is_not_followed),
    CHECK_CASE(writing_and_reading_survive_want_of_memory),
    CHECK_CASE(a_seeking_node_hands_its_promise_to_the_file_and_to_the_next_node),
    CHECK_CASE(a_file_that_cannot_be_written_does_not_stop_the_founder),
};
CHECK_MAIN("node.peers", cases)
