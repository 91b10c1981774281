/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies between whole nodes: with headers, and in shared memory. */

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "actor/memory/body.h"
#include "base/memory.h"
#include "base/shared_memory.h"
#include "net/link/link.h"
#include "net/link/state.h"
#include "node/node_private.h"
#include "support/check.h"

#define WAIT_MS 30000u
#define KIB ((size_t)1024)
#define MIB (1024 * KIB)
#define BODY_SIZE_MAX (24 * MIB)
#define READERS_MAX 4u

typedef struct party {
    troupe_node_t *node;
    troupe_inbox_t *inbox;
    troupe_type_t type;
} party_t;

static party_t writer, readers[READERS_MAX];
static troupe_port_t *port;
static troupe_topic_t topic;
static uint8_t pattern[BODY_SIZE_MAX + 256]; /* Body number n begins at n % 256. */
static char long_value[8000];
static int64_t memory_before;

static void start(party_t *party, bool shares, size_t ceiling)
{
    const troupe_type_options_t frame = {
        .size = sizeof(frame), .name = "frame", .version = 1, .size_max = BODY_SIZE_MAX};
    const char *seed = party != &writer ? troupe_node_address(writer.node) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.seeds = (troupe_string_list_t){&seed, seed != NULL};
    options.dispatchers = 2;
    options.memory_size_max = ceiling;
    options.link_shared_memory = shares;
    REQUIRE_OK(troupe_node_create(&options, &party->node));
    REQUIRE_OK(troupe_type_register(party->node, &frame, &party->type));
    REQUIRE_OK(troupe_node_start(party->node));
    REQUIRE_OK(troupe_node_wait_up(party->node, WAIT_MS));
    REQUIRE_OK(troupe_inbox_open(party->node, NULL, &party->inbox));
}

static trp_link_peer_info_t link_to(const party_t *reader)
{
    trp_link_peer_info_t info = {0};
    (void)!trp_link_peer(trp_node_of(writer.node)->link, troupe_node_uid(reader->node), &info);
    return info;
}

static void subscribe(party_t *reader)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.cluster = true;
    REQUIRE_OK(troupe_inbox_subscribe(reader->inbox, "frames", &options));
}

static void add_reader(party_t *reader, bool shares, size_t ceiling)
{
    start(reader, shares, ceiling);
    subscribe(reader);
    REQUIRE(CHECK_WAIT(link_to(reader).shares_memory == shares, WAIT_MS));
}

static void begin(bool shares, size_t ceiling)
{
    memory_before = trp_memory_live();
    for (size_t i = 0; i < sizeof(pattern); i++) {
        pattern[i] = (uint8_t)(i + i / 251 + i / 65521);
    }
    memset(long_value, 'v', sizeof(long_value));
    start(&writer, shares, ceiling);
    REQUIRE_OK(troupe_port_open(writer.node, &port));
    REQUIRE_OK(troupe_topic_open(writer.node, "frames", strlen("frames"), NULL, &topic));
}

static void stop(party_t *party)
{
    troupe_inbox_close(&party->inbox);
    troupe_node_destroy(&party->node);
}

/* Counts this process's mappings of shared memory. With an address, counts only a read-only one that holds it. */
static uint32_t mappings(const void *address)
{
    FILE *maps = fopen("/proc/self/maps", "re");
    REQUIRE_NOT_NULL(maps);
    char line[512];
    uint32_t len = 0;
    while (fgets(line, sizeof(line), maps) != NULL) {
        char *at = NULL;
        const uintptr_t first = strtoull(line, &at, 16);
        const uintptr_t end = strtoull(at + 1, &at, 16);
        const bool holds = first <= (uintptr_t)address && (uintptr_t)address < end;
        len += strstr(line, "/memfd:troupe") != NULL && (address == NULL || (holds && strncmp(at, " r--", 4) == 0));
    }
    (void)fclose(maps);
    return len;
}

static void finish(void)
{
    troupe_port_close(&port);
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        stop(&readers[i]);
    }
    stop(&writer);
    CHECK_EQ_U64(mappings(NULL), 0);
    CHECK_EQ_I64(trp_memory_live(), memory_before);
}

static void publish(uint32_t number, size_t size, size_t value_size)
{
    const troupe_header_t header = {{"note", 4}, {long_value, value_size}};
    const troupe_publish_options_t with = {.size = sizeof(with), .headers = &header, .headers_len = value_size > 0};
    REQUIRE_OK(troupe_port_publish_with(port, topic, &with, writer.type, pattern + number % 256, size, WAIT_MS));
}

static bool is_intact(const troupe_letter_t *letter, uint32_t number, size_t size)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    return message->size == size && memcmp(message->body, pattern + number % 256, size) == 0;
}

static bool is_shared(const troupe_letter_t *letter)
{
    return mappings(troupe_letter_message(letter)->body) == 1;
}

static troupe_letter_t *receive(party_t *reader, uint32_t number, size_t size, size_t value_size)
{
    troupe_letter_t *letter = NULL;
    troupe_text_t value = {NULL, 0};
    REQUIRE_OK(troupe_inbox_receive(reader->inbox, WAIT_MS, &letter));
    CHECK(is_intact(letter, number, size));
    CHECK(troupe_letter_header(letter, "note", &value) == (value_size > 0));
    CHECK_EQ_BYTES(value.data, value.size, long_value, value_size);
    return letter;
}

/* Returns whether the body came as shared memory. */
static bool consume(party_t *reader, uint32_t number, size_t size, size_t value_size)
{
    troupe_letter_t *letter = receive(reader, number, size, value_size);
    const bool was_shared = is_shared(letter);
    troupe_letter_free(&letter);
    return was_shared;
}

static trp_depot_t *writer_depot(void)
{
    return writer.node->runtime->depot;
}

static bool has_no_loans(void)
{
    trp_shared_block_reclaim(writer_depot());
    return trp_depot_used(writer_depot()) < MIB;
}

/* ---- headers --------------------------------------------------------------------------------- */

/* The writer has no memory for a second copy, and a reader none for a third. */
static void a_body_with_headers_is_not_copied_for_them(void)
{
    begin(false, 40 * MIB);
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        add_reader(&readers[i], false, 50 * MIB);
    }
    publish(0, BODY_SIZE_MAX, 2);
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        CHECK_FALSE(consume(&readers[i], 0, BODY_SIZE_MAX, 2));
    }
    finish();
}

static void every_size_arrives_on_both_ways_as_a_publish_and_as_a_reply(void)
{
    static const size_t sizes[] = {64 * KIB - 1, 64 * KIB, 64 * KIB + 1, 128 * KIB - 1, 128 * KIB,
                                   MIB - 20,     MIB,      MIB + 1,      4 * MIB - 144, 4 * MIB + 4095};
    static const size_t value_sizes[] = {0, 2, sizeof(long_value)};
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    add_reader(&readers[1], false, 0);
    for (uint32_t n = 0; n < TRP_ARRAY_LEN(sizes) * TRP_ARRAY_LEN(value_sizes); n++) {
        const size_t size = sizes[n / TRP_ARRAY_LEN(value_sizes)];
        const size_t value_size = value_sizes[n % TRP_ARRAY_LEN(value_sizes)];
        const troupe_header_t header = {{"note", 4}, {long_value, value_size}};
        const troupe_message_t reply = {.type = writer.type, .body = pattern + n, .size = size};
        publish(n, size, value_size);
        for (uint32_t i = 0; i < 2; i++) {
            const bool is_expected = i == 0 && size > 64 * KIB;
            CHECK(consume(&readers[i], n, size, value_size) == is_expected);
            CHECK_OK(troupe_inbox_reply_with_headers(writer.inbox, troupe_inbox_ref(readers[i].inbox),
                                                     (troupe_header_list_t){&header, value_size > 0}, &reply, WAIT_MS));
            CHECK(consume(&readers[i], n, size, value_size) == is_expected);
        }
    }
    CHECK_GT_U64(link_to(&readers[0]).bodies_shared, 0);
    CHECK_EQ_U64(link_to(&readers[1]).bodies_shared, 0);
    CHECK_GT_U64(link_to(&readers[1]).bodies_chunked, 0);
    finish();
}

/* ---- readers that keep bodies ---------------------------------------------------------------- */

static void a_reader_that_keeps_bodies_gets_chunks_and_the_others_do_not(void)
{
    enum { LEN = 40 };
    troupe_letter_t *kept[LEN];
    begin(true, 128 * MIB);
    add_reader(&readers[0], true, 128 * MIB);
    add_reader(&readers[1], true, 128 * MIB);
    for (uint32_t n = 0; n < LEN; n++) {
        publish(n, MIB, 0);
        kept[n] = receive(&readers[0], n, MIB, 0);
        CHECK(consume(&readers[1], n, MIB, 0));
    }
    CHECK(is_shared(kept[0]) && is_shared(kept[1]));
    CHECK_FALSE(is_shared(kept[LEN - 1]));
    CHECK_FALSE(has_no_loans());
    for (uint32_t n = 0; n < LEN; n++) {
        CHECK(is_intact(kept[n], n, MIB));
    }
    troupe_letters_free(kept, LEN);
    CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    publish(0, MIB, 0);
    CHECK(consume(&readers[0], 0, MIB, 0));
    finish();
}

static void keep_more_than_the_writer_shares(size_t ceiling, size_t size, uint32_t len)
{
    troupe_letter_t *kept[2 * TRP_SHARED_BLOCKS_MAX];
    begin(true, ceiling);
    add_reader(&readers[0], true, 2048 * MIB);
    uint32_t shared = 0;
    for (uint32_t n = 0; n < len; n++) {
        publish(n, size, 0);
        kept[n] = receive(&readers[0], n, size, 0);
        shared += is_shared(kept[n]);
    }
    CHECK_GT_U64(shared, 0);
    CHECK_LE_U64(shared, TRP_SHARED_BLOCKS_MAX);
    CHECK_LE_U64(shared * size, ceiling / TRP_SHARED_BLOCKS_CEILING_SHARE);
    CHECK_GE_U64(trp_depot_used(writer_depot()), shared * size);
    troupe_port_close(&port);
    stop(&writer);
    for (uint32_t n = 0; n < len; n++) {
        CHECK(is_intact(kept[n], n, size));
    }
    troupe_letters_free(kept, len);
    finish();
}

static void kept_bodies_take_a_bounded_part_of_the_writers_memory_and_outlive_it(void)
{
    keep_more_than_the_writer_shares(32 * MIB, MIB, 48);
}

static void kept_bodies_take_a_bounded_number_of_descriptors(void)
{
    keep_more_than_the_writer_shares(256 * MIB, 65 * KIB, 2 * TRP_SHARED_BLOCKS_MAX);
}

/* The link to the reader is gone, but its bodies are still in use. */
static void a_body_does_not_change_after_its_readers_node_has_stopped(void)
{
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    add_reader(&readers[1], true, 0);
    publish(0, MIB, 0);
    troupe_letter_t *kept = receive(&readers[0], 0, MIB, 0);
    CHECK(consume(&readers[1], 0, MIB, 0));
    stop(&readers[0]);
    for (uint32_t n = 1; n < 20; n++) {
        publish(n, MIB, 0);
        CHECK(consume(&readers[1], n, MIB, 0));
    }
    CHECK(is_shared(kept) && is_intact(kept, 0, MIB));
    troupe_letter_free(&kept);
    CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    finish();
}

/* ---- bodies that cannot be taken as they are ------------------------------------------------- */

/* Returns the bodies of the writer that the reader's link remembers. */
static size_t remembered(const party_t *reader)
{
    trp_link_t *link = trp_node_of(reader->node)->link;
    trp_thread_lock_begin(&link->thread_lock);
    trp_peer_t *peer = trp_link_peer_table_find(&link->registry, troupe_node_uid(writer.node));
    const size_t len = trp_table_len(&peer->bulk_in.table);
    trp_peer_unref(&peer);
    trp_thread_lock_end(&link->thread_lock);
    trp_waker_wake(link->work_queue.waker);
    return len;
}

static bool forgets_all_but_the_last(party_t *reader)
{
    publish(0, 70000, 0);
    (void)consume(reader, 0, 70000, 0);
    return remembered(reader) == 1;
}

/* The reader confirms such a body at its first chunk, so later offers overtake the other chunks. */
static void a_body_that_is_too_large_for_the_reader_leaves_nothing_behind(void)
{
    begin(true, 512 * MIB);
    add_reader(&readers[0], true, 32 * MIB);
    for (uint32_t round = 0; round < 10; round++) {
        publish(0, 20 * MIB, 0);
        for (uint32_t n = 0; n < 8; n++) {
            publish(n, 70000, 0);
            (void)consume(&readers[0], n, 70000, 0);
        }
    }
    CHECK_EVENTUALLY(forgets_all_but_the_last(&readers[0]), WAIT_MS);
    finish();
}

static _Atomic uint32_t entity_mail_len;

static troupe_err_t count_mail(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    atomic_fetch_add(&entity_mail_len, message->size == 70000 && memcmp(message->body, pattern, 70000) == 0);
    return TROUPE_OK;
}

/* A node writes into the envelopes that it returns or passes on. */
static void large_mail_follows_entities_from_a_node_that_leaves(void)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "sink", .receive = count_mail};
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    troupe_kind_t *kind = NULL;
    uint32_t sent = 0;
    options.name = "sink";
    options.behavior = &behavior;
    begin(true, 0);
    REQUIRE_OK(troupe_kind_offer(writer.node, &options, &kind));
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        add_reader(&readers[i], true, 0);
        REQUIRE_OK(troupe_kind_offer(readers[i].node, &options, NULL));
    }
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        for (uint32_t n = 0; n < 1000; n++, sent++) {
            char key[16];
            (void)snprintf(key, sizeof(key), "k%u", n % 50);
            REQUIRE_OK(
                troupe_inbox_entity_tell(writer.inbox, troupe_entity(kind, key), writer.type, pattern, 70000, WAIT_MS));
            if (n == 300) {
                REQUIRE_OK(troupe_node_leave(readers[i].node));
            }
        }
        CHECK_EVENTUALLY(atomic_load(&entity_mail_len) == sent, WAIT_MS);
    }
    finish();
}

/* ---- the system ------------------------------------------------------------------------------ */

static void a_loan_lasts_until_its_last_holder_is_killed_and_cannot_be_written(void)
{
    int fd = -1;
    uint8_t *bytes = trp_shared_memory_create(MIB, &fd);
    REQUIRE_NOT_NULL(bytes);
    const int loan = trp_shared_memory_lend(fd);
    const uint8_t *view = trp_shared_memory_map(loan, MIB, trp_view_make("tail", 4));
    REQUIRE_NOT_NULL(view);
    CHECK_NULL(trp_shared_memory_map(loan, 2 * MIB, trp_view_make(NULL, 0)));
    CHECK_NULL(trp_shared_memory_map(STDIN_FILENO, 1, trp_view_make(NULL, 0)));
    CHECK(mmap(NULL, MIB, PROT_WRITE, MAP_SHARED, fd, 0) == MAP_FAILED);
    CHECK(ftruncate(fd, 0) != 0 && write(fd, "x", 1) < 0);
    (void)close(loan);
    const pid_t child = fork();
    REQUIRE(child >= 0);
    if (child == 0) {
        (void)pause();
        _exit(0);
    }
    trp_shared_memory_unmap(view, MIB + 4);
    CHECK(trp_shared_memory_is_lent(fd));
    CHECK(kill(child, SIGKILL) == 0 && waitpid(child, NULL, 0) == child);
    CHECK_EVENTUALLY(!trp_shared_memory_is_lent(fd), WAIT_MS);
    trp_shared_memory_destroy(bytes, MIB, fd);
}

static void a_forked_child_that_releases_a_body_leaves_the_parents_reference(void)
{
    troupe_body_t *body = NULL;
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    body = trp_body_copy(writer_depot(), writer.type.id, pattern, MIB);
    REQUIRE(body != NULL && trp_body_shared_fd(body, &(size_t){0}) >= 0);
    troupe_body_t *second = troupe_body_ref(body);
    const pid_t child = fork();
    if (child == 0) {
        troupe_body_unref(&second);
        _exit(0);
    }
    REQUIRE(child > 0 && waitpid(child, NULL, 0) == child);
    REQUIRE_EQ_U64(atomic_load(&body->refs), 2);
    troupe_body_unref(&second);
    troupe_body_unref(&body);
    finish();
}

static void *publish_while_cancelled(void *has_returned)
{
    (void)pthread_cancel(pthread_self());
    *(bool *)has_returned = troupe_port_publish(port, "frames", writer.type, pattern, MIB, 0) == TROUPE_OK;
    return NULL;
}

static void a_thread_is_not_cancelled_while_it_makes_shared_memory(void)
{
    bool has_returned = false;
    pthread_t thread;
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    REQUIRE(pthread_create(&thread, NULL, publish_while_cancelled, &has_returned) == 0);
    REQUIRE(pthread_join(thread, NULL) == 0 && has_returned);
    CHECK(consume(&readers[0], 0, MIB, 0));
    finish();
}

static void a_writer_that_may_make_no_large_file_sends_chunks(void)
{
    struct rlimit before;
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    REQUIRE(getrlimit(RLIMIT_FSIZE, &before) == 0);
    REQUIRE(setrlimit(RLIMIT_FSIZE, &(struct rlimit){8 * MIB, before.rlim_max}) == 0);
    publish(0, 8 * MIB, 0);
    CHECK_FALSE(consume(&readers[0], 0, 8 * MIB, 0));
    CHECK(setrlimit(RLIMIT_FSIZE, &before) == 0);
    finish();
}

static size_t inbound_len(const party_t *reader)
{
    trp_link_t *link = trp_node_of(reader->node)->link;
    trp_thread_lock_begin(&link->thread_lock);
    const size_t len = trp_table_len(&link->acceptor.inbounds);
    trp_thread_lock_end(&link->thread_lock);
    trp_waker_wake(link->work_queue.waker);
    return len;
}

static void a_writer_that_is_short_of_descriptors_sends_chunks_on_the_same_session(void)
{
    struct rlimit before;
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    publish(0, MIB, 0);
    CHECK(consume(&readers[0], 0, MIB, 0));
    /* The first chunk would otherwise still have to wait for its connection. */
    REQUIRE(CHECK_WAIT(inbound_len(&readers[0]) >= TRP_LANE_LEN, WAIT_MS));
    REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
    const int lowest_free = dup(STDERR_FILENO);
    REQUIRE(close(lowest_free) == 0);
    const rlim_t limits[] = {(rlim_t)lowest_free + 100, 16};
    for (uint32_t n = 0; n < TRP_ARRAY_LEN(limits); n++) {
        const size_t size = (2 - n) * MIB; /* The second one fits the first block. */
        REQUIRE(setrlimit(RLIMIT_NOFILE, &(struct rlimit){limits[n], before.rlim_max}) == 0);
        publish(n, size, 0);
        troupe_letter_t *letter = receive(&readers[0], n, size, 0);
        REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
        CHECK_FALSE(is_shared(letter));
        troupe_letter_free(&letter);
    }
    CHECK_EQ_U64(link_to(&readers[0]).sessions, 1);
    finish();
}

/* The raw system call changes only this thread, and the threads that it starts. */
static void a_reader_of_another_user_gets_chunks(void)
{
    begin(true, 0);
    if (geteuid() != 0 || syscall(SYS_setresuid, -1, 65534, -1) != 0) {
        check_skip("only root can become another user");
        finish();
        return;
    }
    start(&readers[0], true, 0);
    REQUIRE(syscall(SYS_setresuid, -1, 0, -1) == 0);
    subscribe(&readers[0]);
    add_reader(&readers[1], true, 0);
    publish(0, MIB, 0);
    CHECK_FALSE(consume(&readers[0], 0, MIB, 0));
    CHECK(consume(&readers[1], 0, MIB, 0));
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_loan_lasts_until_its_last_holder_is_killed_and_cannot_be_written),
    CHECK_CASE(a_body_with_headers_is_not_copied_for_them),
    CHECK_CASE(every_size_arrives_on_both_ways_as_a_publish_and_as_a_reply),
    CHECK_CASE(a_reader_that_keeps_bodies_gets_chunks_and_the_others_do_not),
    CHECK_CASE(kept_bodies_take_a_bounded_part_of_the_writers_memory_and_outlive_it),
    CHECK_CASE(kept_bodies_take_a_bounded_number_of_descriptors),
    CHECK_CASE(a_body_does_not_change_after_its_readers_node_has_stopped),
    CHECK_CASE(a_forked_child_that_releases_a_body_leaves_the_parents_reference),
    CHECK_CASE(a_body_that_is_too_large_for_the_reader_leaves_nothing_behind),
    CHECK_CASE(large_mail_follows_entities_from_a_node_that_leaves),
    CHECK_CASE(a_thread_is_not_cancelled_while_it_makes_shared_memory),
    CHECK_CASE(a_writer_that_may_make_no_large_file_sends_chunks),
    CHECK_CASE(a_writer_that_is_short_of_descriptors_sends_chunks_on_the_same_session),
    CHECK_CASE(a_reader_of_another_user_gets_chunks),
};

CHECK_MAIN("process.large_bodies", cases)
