/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies between whole nodes: with headers, and in shared memory. */

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "actor/memory/shared_block.h"
#include "base/memory.h"
#include "base/shared_memory.h"
#include "net/link/link.h"
#include "net/link/shm/shm.h"
#include "net/link/state.h"
#include "node/node_private.h"
#include "support/check.h"

#define WAIT_MS 30000u
#define KIB ((size_t)1024)
#define MIB (1024 * KIB)
#define BODY_SIZE_MAX (24 * MIB)
#define SMALLEST TRP_SHARED_BODY_SIZE_MIN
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
static troupe_node_options_t common; /* The options that a case gives all its nodes. */

static void create(party_t *party, bool shares, size_t ceiling)
{
    const troupe_type_options_t frame = {
        .size = sizeof(frame), .name = "frame", .version = 1, .size_max = BODY_SIZE_MAX};
    const char *seed = party != &writer ? troupe_node_address(writer.node) : NULL;
    troupe_node_options_t options = common;
    options.size = sizeof(options);
    options.bind = "127.0.0.1:0";
    options.seeds = (troupe_string_list_t){&seed, seed != NULL};
    options.dispatchers = 2;
    options.memory_size_max = ceiling;
    options.link_no_shared_memory = !shares;
    REQUIRE_OK(troupe_node_create(&options, &party->node));
    REQUIRE_OK(troupe_type_register(party->node, &frame, &party->type));
}

static void run(party_t *party)
{
    REQUIRE_OK(troupe_node_start(party->node));
    REQUIRE_OK(troupe_node_wait_up(party->node, WAIT_MS));
    REQUIRE_OK(troupe_inbox_open(party->node, NULL, &party->inbox));
}

static void start(party_t *party, bool shares, size_t ceiling)
{
    create(party, shares, ceiling);
    run(party);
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

/* Counts this process's mappings of shared memory. With an address, counts only a private one that holds it. */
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
        len += strstr(line, "/memfd:troupe") != NULL && (address == NULL || (holds && strncmp(at, " rw-p", 5) == 0));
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
    common = (troupe_node_options_t){0};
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
    trp_depot_reclaim_lent(writer_depot());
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
    static const size_t sizes[] = {64 * KIB - 1, 64 * KIB, 64 * KIB + 1, 128 * KIB,     SMALLEST - 1,  SMALLEST,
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
            const bool is_expected = i == 0 && size >= SMALLEST;
            CHECK(consume(&readers[i], n, size, value_size) == is_expected);
            CHECK_OK(troupe_inbox_reply_with_headers(writer.inbox, troupe_inbox_ref(readers[i].inbox),
                                                     (troupe_header_list_t){&header, value_size > 0}, reply.type,
                                                     reply.body, reply.size, WAIT_MS));
            CHECK(consume(&readers[i], n, size, value_size) == is_expected);
        }
    }
    CHECK_GT_U64(link_to(&readers[0]).bodies_shared, 0);
    CHECK_EQ_U64(link_to(&readers[1]).bodies_shared, 0);
    CHECK_GT_U64(link_to(&readers[1]).bodies_chunked, 0);
    finish();
}

/* ---- what a receiver can do to others -------------------------------------------------------- */

static void scribble(const troupe_letter_t *letter)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    memset((void *)(uintptr_t)message->body, 'x', message->size);
}

static void a_receiver_that_writes_to_a_body_changes_it_on_no_other_node(void)
{
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    add_reader(&readers[1], true, 0);
    subscribe(&writer);

    /* Later rounds use the first round's memory again. */
    for (uint32_t n = 0; n < 4; n++) {
        publish(n, MIB, n % 2);
        troupe_letter_t *letters[] = {receive(&readers[0], n, MIB, n % 2), receive(&readers[1], n, MIB, n % 2),
                                      receive(&writer, n, MIB, n % 2)};
        CHECK(is_shared(letters[0]) && is_shared(letters[1]));

        scribble(letters[0]);
        CHECK(is_intact(letters[1], n, MIB) && is_intact(letters[2], n, MIB));
        scribble(letters[2]);
        CHECK(is_intact(letters[1], n, MIB));

        troupe_letters_free(letters, TRP_ARRAY_LEN(letters));
        CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    }
    finish();
}

/* The child keeps a body of that node, while the parent frees it and publishes more. */
static void fork_with_a_body_of(party_t *holder)
{
    int go[2];
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    subscribe(&writer);
    publish(0, MIB, 0);
    troupe_letter_t *kept = receive(holder, 0, MIB, 0);
    (void)consume(holder == &writer ? &readers[0] : &writer, 0, MIB, 0);
    /* Only the mapping that writes and the holder's remain. */
    REQUIRE(CHECK_WAIT(mappings(NULL) <= 2, WAIT_MS));

    REQUIRE(pipe(go) == 0);
    const pid_t child = fork();
    REQUIRE(child >= 0);
    if (child == 0) {
        char byte = 0;
        _exit(read(go[0], &byte, 1) == 1 && is_intact(kept, 0, MIB) ? 0 : 1);
    }

    troupe_letter_free(&kept);
    for (uint32_t n = 1; n < 20; n++) {
        publish(n, MIB, 0);
        CHECK(consume(&readers[0], n, MIB, 0));
        (void)consume(&writer, n, MIB, 0);
    }

    int status = -1;
    REQUIRE(write(go[1], "x", 1) == 1 && waitpid(child, &status, 0) == child);
    CHECK_EQ_I64(status, 0);
    CHECK(close(go[0]) == 0 && close(go[1]) == 0);
    CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    finish();
}

static void a_body_does_not_change_in_a_forked_child_of_the_writer(void)
{
    fork_with_a_body_of(&writer);
}

static void a_body_does_not_change_in_a_forked_child_of_a_reader(void)
{
    fork_with_a_body_of(&readers[0]);
}

/* Maps the only shared memory of this process without a lock, as a reader can that opens its loan again. */
static void *map_without_lock(size_t size)
{
    void *bytes = MAP_FAILED;
    for (int number = 0; number < 1024 && bytes == MAP_FAILED; number++) {
        char path[64];
        char target[64] = "";
        (void)snprintf(path, sizeof(path), "/proc/self/fd/%d", number);
        if (readlink(path, target, sizeof(target) - 1) > 0 && strstr(target, "/memfd:troupe") != NULL) {
            const int fd = open(path, O_RDONLY | O_CLOEXEC);
            bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
            (void)close(fd);
        }
    }

    REQUIRE(bytes != MAP_FAILED);
    return bytes;
}

static void a_reader_that_keeps_its_pages_sees_no_body_for_others(void)
{
    static uint8_t seen[MIB];
    const troupe_subscribe_options_t in_group = {
        .size = sizeof(in_group), .cluster = true, .group = "g", .group_size = 1};
    const troupe_publish_options_t to_groups = {.size = sizeof(to_groups), .to = TROUPE_TO_GROUPS};
    begin(true, 0);
    add_reader(&readers[0], true, 0);
    publish(0, MIB, 0);
    CHECK(consume(&readers[0], 0, MIB, 0));
    CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    void *kept = map_without_lock(MIB);
    memcpy(seen, kept, MIB);

    /* A body that stays within the writer. */
    REQUIRE_OK(troupe_inbox_tell(writer.inbox, troupe_inbox_ref(writer.inbox), writer.type, pattern + 1, MIB, WAIT_MS));
    CHECK_FALSE(consume(&writer, 1, MIB, 0));
    CHECK(memcmp(kept, seen, MIB) == 0);

    /* A tell to another reader. */
    start(&readers[1], true, 0);
    REQUIRE(CHECK_WAIT(link_to(&readers[1]).shares_memory, WAIT_MS));
    REQUIRE_OK(
        troupe_inbox_tell(writer.inbox, troupe_inbox_ref(readers[1].inbox), writer.type, pattern + 2, MIB, WAIT_MS));
    CHECK(consume(&readers[1], 2, MIB, 0));
    CHECK(memcmp(kept, seen, MIB) == 0);

    /* A job on the first reader's own topic. */
    REQUIRE_OK(troupe_inbox_subscribe(readers[1].inbox, "frames", &in_group));
    REQUIRE_OK(troupe_port_publish_with(port, topic, &to_groups, writer.type, pattern + 3, MIB, WAIT_MS));
    CHECK(consume(&readers[1], 3, MIB, 0));
    CHECK(memcmp(kept, seen, MIB) == 0);

    /* That topic again, after the first reader has left it. A later subscription's acknowledgement covers that. */
    REQUIRE_OK(troupe_inbox_unsubscribe(readers[0].inbox, "frames", NULL));
    REQUIRE_OK(troupe_inbox_subscribe(readers[0].inbox, "other", &in_group));
    publish(4, MIB, 0);
    CHECK(consume(&readers[1], 4, MIB, 0));
    CHECK(memcmp(kept, seen, MIB) == 0);

    CHECK(munmap(kept, MIB) == 0);
    finish();
}

static void a_body_for_no_reader_takes_no_shared_memory(void)
{
    begin(true, 0);
    start(&readers[0], true, 0);
    REQUIRE(CHECK_WAIT(link_to(&readers[0]).shares_memory, WAIT_MS));
    add_reader(&readers[1], false, 0);
    subscribe(&writer);

    publish(0, MIB, 0);
    CHECK_FALSE(consume(&writer, 0, MIB, 0));
    CHECK_FALSE(consume(&readers[1], 0, MIB, 0));
    CHECK_EQ_U64(mappings(NULL), 0);
    finish();
}

static void each_member_of_a_group_gets_its_jobs_in_blocks_of_its_own(void)
{
    const troupe_subscribe_options_t in_group = {
        .size = sizeof(in_group), .cluster = true, .group = "g", .group_size = 1};
    const troupe_publish_options_t in_turn = {.size = sizeof(in_turn), .routing = TROUPE_ROUTING_ROUND_ROBIN};
    begin(true, 0);
    for (uint32_t i = 0; i < 2; i++) {
        start(&readers[i], true, 0);
        REQUIRE_OK(troupe_inbox_subscribe(readers[i].inbox, "frames", &in_group));
        REQUIRE(CHECK_WAIT(link_to(&readers[i]).shares_memory, WAIT_MS));
    }

    for (uint32_t n = 0; n < 4; n++) {
        REQUIRE_OK(troupe_port_publish_with(port, topic, &in_turn, writer.type, pattern + n, MIB, WAIT_MS));
        REQUIRE_OK(troupe_port_publish_with(port, topic, &in_turn, writer.type, pattern + n, MIB, WAIT_MS));
        CHECK(consume(&readers[0], n, MIB, 0) && consume(&readers[1], n, MIB, 0));
        CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    }
    CHECK_EQ_U64(atomic_load(&writer_depot()->heap.shared.len), 2);
    finish();
}

static void the_subscribers_of_a_publish_read_one_copy(void)
{
    begin(true, 0);
    for (uint32_t i = 0; i < READERS_MAX; i++) {
        add_reader(&readers[i], true, 0);
    }

    for (uint32_t n = 0; n < 4; n++) {
        if (n % 2 == 0) {
            publish(n, 4 * MIB, 0);
        } else {
            REQUIRE_OK(troupe_port_publish(port, "frames", writer.type, pattern + n, 4 * MIB, WAIT_MS));
        }
        for (uint32_t i = 0; i < READERS_MAX; i++) {
            CHECK(consume(&readers[i], n, 4 * MIB, 0));
        }
        CHECK_EVENTUALLY(has_no_loans(), WAIT_MS);
    }
    CHECK_EQ_U64(atomic_load(&writer_depot()->heap.shared.len), 1);
    finish();
}

/* ---- processes without a key ----------------------------------------------------------------- */

typedef struct head {
    uint64_t kind, id, proof, size, floor;
} head_t;

static socklen_t address_of(const party_t *party, struct sockaddr_un *ret_address)
{
    *ret_address = (struct sockaddr_un){.sun_family = AF_UNIX};
    const int size = snprintf(ret_address->sun_path + 1, sizeof(ret_address->sun_path) - 1, "troupe.2.%016llx",
                              (unsigned long long)troupe_node_uid(party->node));
    return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)size);
}

static int new_socket(void)
{
    const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    const struct timeval patience = {.tv_sec = WAIT_MS / 1000};
    REQUIRE(setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) == 0);
    return fd;
}

/* Returns whether the node closes the connection at that message, without an answer. */
static bool is_turned_away(int fd, head_t head)
{
    const bool is_closed = send(fd, &head, sizeof(head), MSG_NOSIGNAL) > 0 && recv(fd, &head, sizeof(head), 0) == 0;
    (void)close(fd);
    return is_closed;
}

/* The name of a peer without shared memory is free, as is that of a peer on another host. */
static void a_process_that_takes_a_peers_name_gets_no_body_and_passes_none(void)
{
    char public_key[TROUPE_KEY_SIZE];
    char secret_key[TROUPE_KEY_SIZE];
    const char *allowed = public_key;
    struct sockaddr_un address;
    REQUIRE_OK(troupe_key_generate(public_key, secret_key));
    common = (troupe_node_options_t){.secret_key = secret_key, .allowed_keys = {&allowed, 1}};
    begin(true, 0);
    add_reader(&readers[0], true, 0);

    create(&readers[1], false, 0);
    const int listener = new_socket();
    socklen_t size = address_of(&readers[1], &address);
    REQUIRE(bind(listener, (struct sockaddr *)&address, size) == 0 && listen(listener, 8) == 0);
    run(&readers[1]);
    subscribe(&readers[1]);

    /* All that it can learn is the writer's proof, which is good for neither direction. */
    head_t head = {0};
    const int inbound = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    REQUIRE(recv(inbound, &head, sizeof(head), 0) == sizeof(head) && head.kind == TRP_SHM_OPEN);
    CHECK(is_turned_away(inbound, (head_t){.kind = TRP_SHM_ACCEPT, .proof = head.proof}));
    for (head.kind = TRP_SHM_OPEN; head.kind <= TRP_SHM_OFFER; head.kind++) {
        const int outbound = new_socket();
        size = address_of(&writer, &address);
        REQUIRE(connect(outbound, (struct sockaddr *)&address, size) == 0);
        CHECK(is_turned_away(outbound, (head_t){head.kind, troupe_node_uid(readers[1].node), head.proof, MIB, 0}));
    }

    publish(0, MIB, 0);
    CHECK(consume(&readers[0], 0, MIB, 0));
    CHECK_FALSE(consume(&readers[1], 0, MIB, 0));
    CHECK(close(listener) == 0);
    finish();
}

/* ---- readers that keep bodies ---------------------------------------------------------------- */

static bool shares_with_the_first_of_two(void)
{
    publish(0, MIB, 0);
    CHECK(consume(&readers[1], 0, MIB, 0));
    return consume(&readers[0], 0, MIB, 0);
}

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
    CHECK_EVENTUALLY(shares_with_the_first_of_two(), WAIT_MS);
    finish();
}

static bool publishes_without_sharing(void)
{
    const uint64_t uid = troupe_node_uid(readers[0].node);
    publish(0, MIB, 0);
    CHECK_FALSE(consume(&readers[0], 0, MIB, 0));

    trp_body_t *body = trp_body_for(writer_depot(), writer.type.id, trp_view_make(pattern, MIB), trp_view_make(NULL, 0),
                                    (trp_receivers_t){&uid, 1});
    const bool is_plain = body != NULL && !trp_body_is_shared(body);
    trp_body_unref(body);
    return is_plain;
}

static void a_reader_that_always_declines_gets_no_new_blocks(void)
{
    begin(true, 0);
    add_reader(&readers[0], true, 32 * MIB);
    publish(0, 4 * MIB, 0);
    troupe_letter_t *kept = receive(&readers[0], 0, 4 * MIB, 0);

    CHECK_EVENTUALLY(publishes_without_sharing(), WAIT_MS);
    troupe_letter_free(&kept);
    finish();
}

/* Returns how many of the bodies were shared. */
static uint32_t keep_more_than_the_writer_shares(size_t ceiling, size_t size, uint32_t len)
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
    return shared;
}

static void kept_bodies_take_a_bounded_part_of_the_writers_memory_and_outlive_it(void)
{
    (void)keep_more_than_the_writer_shares(32 * MIB, MIB, 48);
}

static void kept_bodies_take_a_bounded_number_of_descriptors(void)
{
    (void)keep_more_than_the_writer_shares(256 * MIB, SMALLEST, 2 * TRP_SHARED_BLOCKS_MAX);
}

static void kept_bodies_leave_most_of_a_low_limit_of_descriptors_to_the_program(void)
{
    struct rlimit before;
    REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
    REQUIRE(setrlimit(RLIMIT_NOFILE, &(struct rlimit){1024, before.rlim_max}) == 0);

    CHECK_LE_U64(keep_more_than_the_writer_shares(256 * MIB, SMALLEST, 64), 32);
    REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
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
    publish(0, SMALLEST, 0);
    (void)consume(reader, 0, SMALLEST, 0);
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
            publish(n, SMALLEST, 0);
            (void)consume(&readers[0], n, SMALLEST, 0);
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
    atomic_fetch_add(&entity_mail_len, message->size == SMALLEST && memcmp(message->body, pattern, SMALLEST) == 0);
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
        for (uint32_t n = 0; n < 400; n++, sent++) {
            char key[16];
            (void)snprintf(key, sizeof(key), "k%u", n % 50);
            REQUIRE_OK(troupe_inbox_entity_tell(writer.inbox, troupe_entity(kind, key), writer.type, pattern, SMALLEST,
                                                WAIT_MS));
            if (n == 120) {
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
    const uint64_t uid = troupe_node_uid(readers[0].node);
    body =
        trp_body_share(writer_depot(), trp_view_make(pattern, MIB), trp_view_make(NULL, 0), (trp_receivers_t){&uid, 1});
    REQUIRE_NOT_NULL(body);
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

static _Atomic uint32_t warnings_len;

static void count_warning(const troupe_log_record_t *record, void *user)
{
    (void)user;
    if (record->level >= TROUPE_LOG_WARN && strcmp(record->event, "link.shared_memory.unavailable") == 0) {
        atomic_fetch_add(&warnings_len, 1);
    }
}

/* The filter holds for this thread, and for the threads that it starts. */
static void *start_without_memfd(void *reader)
{
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_memfd_create, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog filter = {TRP_ARRAY_LEN(steps), steps};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        start(reader, true, 0);
    }
    return NULL;
}

static void a_sandbox_without_memfd_gets_chunks_and_a_warning_only_on_request(void)
{
    common.log = count_warning;
    begin(true, 0);
    for (uint32_t i = 0; i < 2; i++) {
        pthread_t thread;
        common.link_shared_memory = i == 1;
        REQUIRE(pthread_create(&thread, NULL, start_without_memfd, &readers[i]) == 0 &&
                pthread_join(thread, NULL) == 0);
        if (readers[i].node == NULL) {
            check_skip("the system has no seccomp");
            break;
        }
        CHECK_EQ_U64(atomic_load(&warnings_len), i);

        REQUIRE_OK(
            troupe_inbox_tell(writer.inbox, troupe_inbox_ref(readers[i].inbox), writer.type, pattern, MIB, WAIT_MS));
        CHECK_FALSE(consume(&readers[i], 0, MIB, 0));
    }
    finish();
}

static void a_configuration_has_shared_memory_until_it_turns_it_off(void)
{
    troupe_config_t *config = NULL;
    REQUIRE_OK(troupe_config_create(&config));
    const troupe_node_options_t *options = troupe_config_node_options(config);
    CHECK(!options->link_no_shared_memory && !options->link_shared_memory);

    REQUIRE_OK(troupe_config_set(config, TROUPE_CONFIG_FILE, "link.shared_memory", "false"));
    CHECK(options->link_no_shared_memory && !options->link_shared_memory);
    REQUIRE_OK(troupe_config_set(config, TROUPE_CONFIG_FLAG, "link.shared_memory", "true"));
    CHECK(!options->link_no_shared_memory && options->link_shared_memory);
    troupe_config_destroy(&config);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_configuration_has_shared_memory_until_it_turns_it_off),
    CHECK_CASE(a_receiver_that_writes_to_a_body_changes_it_on_no_other_node),
    CHECK_CASE(a_body_does_not_change_in_a_forked_child_of_the_writer),
    CHECK_CASE(a_body_does_not_change_in_a_forked_child_of_a_reader),
    CHECK_CASE(a_reader_that_keeps_its_pages_sees_no_body_for_others),
    CHECK_CASE(a_body_for_no_reader_takes_no_shared_memory),
    CHECK_CASE(each_member_of_a_group_gets_its_jobs_in_blocks_of_its_own),
    CHECK_CASE(the_subscribers_of_a_publish_read_one_copy),
    CHECK_CASE(a_process_that_takes_a_peers_name_gets_no_body_and_passes_none),
    CHECK_CASE(a_sandbox_without_memfd_gets_chunks_and_a_warning_only_on_request),
    CHECK_CASE(a_loan_lasts_until_its_last_holder_is_killed_and_cannot_be_written),
    CHECK_CASE(a_body_with_headers_is_not_copied_for_them),
    CHECK_CASE(every_size_arrives_on_both_ways_as_a_publish_and_as_a_reply),
    CHECK_CASE(a_reader_that_keeps_bodies_gets_chunks_and_the_others_do_not),
    CHECK_CASE(a_reader_that_always_declines_gets_no_new_blocks),
    CHECK_CASE(kept_bodies_take_a_bounded_part_of_the_writers_memory_and_outlive_it),
    CHECK_CASE(kept_bodies_take_a_bounded_number_of_descriptors),
    CHECK_CASE(kept_bodies_leave_most_of_a_low_limit_of_descriptors_to_the_program),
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
