/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes what stores hold since release 0.3.0: the cluster's name, the outbox, ids, headers, consumers' options and
 * sparse windows, resent dead letters, and purged and deleted topics. `check` prints the lines of entries.txt.
 *
 *     entries begin|write|crash|check|stranger URL [BACKUP]
 *
 * The recorded stores come from this program, so keep what it writes. */

#include <inttypes.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>

#include "expect.h"

#define SHOWN_SIZE_MAX 30
#define TEXT(text) TROUPE_TYPE_TEXT, text, strlen(text)
#define CONSUMER(topic_name, ...)                                                                                      \
    (&(troupe_consumer_options_t){.size = sizeof(troupe_consumer_options_t), .topic = topic_name, .name = __VA_ARGS__})
#define WITH(entry_id, len)                                                                                            \
    (&(troupe_entry_options_t){.size = sizeof(troupe_entry_options_t),                                                 \
                               .id = troupe_text_from(entry_id),                                                       \
                               .headers = headers,                                                                     \
                               .headers_len = (len)})

static const troupe_header_t headers[] = {
    {{"trace", 5}, {"4bf9", 4}}, {{"empty", 5}, {"", 0}}, {{"raw", 3}, {"\0\xff", 2}}};
static unsigned char large[300000];
static char long_id[256];
static troupe_node_t *node;
static troupe_kind_t *orders;

/* A topic forgets an id after an hour. So the wall clock of each run starts when the first stores were recorded.
 * A check starts a little later, when the back-off that stores keep since 0.5.0 is over. */
#define RECORDED_AT_S 1798524264
#define CHECKED_AFTER_S 1200
static time_t clock_offset_s;

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
int clock_gettime(clockid_t id, struct timespec *now)
{
    const int result = (int)syscall(SYS_clock_gettime, id, now);
    now->tv_sec += id == CLOCK_REALTIME ? clock_offset_s : 0;
    return result;
}

/* ---- writing --------------------------------------------------------------------------------- */

static troupe_err_t restore(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

/* Each step is one commit. The third deletes the entity while its entries are in the outbox. */
static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const char step = *(const char *)message->body;
    (void)state;
    EXPECT_OK(troupe_entity_save(self, TEXT("state")));
    if (step == '1') {
        EXPECT_OK(troupe_entity_publish(self, "held", NULL, TEXT("placed")));
        EXPECT_OK(troupe_entity_publish(self, "held", WITH("pay", 3), TEXT("paid")));
    } else if (step == '2') {
        EXPECT_OK(troupe_entity_publish(self, "held", WITH("pay", 0), TEXT("a repeat")));
        EXPECT_OK(troupe_entity_publish(self, "held", NULL, TROUPE_TYPE_BLOB, large, sizeof(large)));
    } else if (step == '3') {
        EXPECT_OK(troupe_entity_publish(self, "held", WITH("early", 0), TEXT("a repeat")));
        EXPECT_OK(troupe_entity_publish(self, "held", NULL, TEXT("closed")));
    } else {
        EXPECT_OK(troupe_entity_publish(self, "held", NULL, TEXT("later")));
    }
    EXPECT_OK(troupe_reply(self, TEXT("done")));
    return step == '3' ? troupe_entity_delete(self) : TROUPE_OK;
}

static void take_steps(const char *steps)
{
    troupe_inbox_t *inbox = NULL;
    EXPECT_OK(troupe_inbox_open(node, NULL, &inbox));
    for (; *steps != '\0'; steps++) {
        troupe_letter_t *reply = NULL;
        EXPECT_OK(
            troupe_inbox_entity_ask(inbox, troupe_entity(orders, "7"), TROUPE_TYPE_TEXT, steps, 1, WAIT_MS, &reply));
        troupe_letter_free(&reply);
    }
    troupe_inbox_close(&inbox);
}

static uint64_t publish(const char *topic, const troupe_entry_options_t *with, const char *body, int count)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    EXPECT_OK(troupe_producer_open(node, topic, 0, &producer));
    for (int i = 0; i < count; i++) {
        EXPECT_OK(troupe_producer_send_with(producer, with, TEXT(body), WAIT_MS));
    }
    EXPECT_OK(troupe_producer_flush(producer, WAIT_MS, &seq));
    troupe_producer_close(&producer);
    return seq;
}

static troupe_err_t give_one_up(const troupe_entry_t *entry, void *seq)
{
    if (entry->seq == *(const uint64_t *)seq) {
        return troupe_entry_give_up(entry);
    }
    return entry->seq == 4 ? TROUPE_EEND : TROUPE_OK;
}

static troupe_err_t fail_two(const troupe_entry_t *entry, void *context)
{
    (void)context;
    if (entry->seq == 2 || entry->seq == 1500) {
        return TROUPE_EINVAL;
    }
    return entry->seq == 2000 ? TROUPE_EEND : TROUPE_OK;
}

static void write_all(void)
{
    const troupe_consumer_options_t *billing =
        CONSUMER("mail", "billing", .window = 7, .ack_timeout_ms = 45000, .tries_max = 9, .backoff_ms = 250);
    const troupe_consumer_options_t *sparse =
        CONSUMER("jobs", "sparse", .tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED, .backoff_ms = 600000);
    publish("mail", WITH("a", 3), "one", 1);
    publish("mail", WITH("", 1), "two", 1);
    publish("mail", WITH(long_id, 0), "three", 1);
    publish("mail", NULL, "four", 1);
    EXPECT_OK(troupe_consumer_run(node, CONSUMER("mail", "audit"), WAIT_MS, give_one_up, &(uint64_t){1}));
    EXPECT_OK(troupe_durable_resend(node, "mail", "audit", WAIT_MS));
    EXPECT_OK(troupe_consumer_run(node, billing, WAIT_MS, give_one_up, &(uint64_t){2}));
    publish("jobs", NULL, "job", 2001);
    EXPECT_OK(troupe_consumer_run(node, sparse, WAIT_MS, fail_two, NULL));
    publish("purged", NULL, "four", 5);
    EXPECT_OK(troupe_durable_purge(node, "purged", 3, WAIT_MS));
    publish("gone", WITH("a", 0), "old", 1);
    EXPECT_OK(troupe_durable_delete(node, "gone", WAIT_MS));
    take_steps("123");
}

/* ---- checking -------------------------------------------------------------------------------- */

static void show_bytes(const char *label, troupe_text_t text)
{
    uint32_t sum = 0;
    printf("%s", label);
    for (size_t i = 0; i < text.size; i++) {
        const unsigned char byte = (unsigned char)text.data[i];
        sum = sum * 31 + byte;
        if (text.size <= SHOWN_SIZE_MAX) {
            printf(byte >= ' ' && byte <= '~' ? "%c" : "<%02x>", byte);
        }
    }
    if (text.size > SHOWN_SIZE_MAX) {
        printf("%zu bytes, sum %08x", text.size, sum);
    }
}

static troupe_err_t show(const troupe_entry_t *entry, void *label)
{
    troupe_header_t header;
    printf("%s %" PRIu64 ":", (const char *)label, entry->seq);
    show_bytes(" ", entry->type_name);
    show_bytes(":", entry->bytes);
    show_bytes(troupe_entry_id(entry).size > 0 ? " id " : "", troupe_entry_id(entry));
    for (size_t i = 0; troupe_entry_header_at(entry, i, &header); i++) {
        show_bytes(" ", header.name);
        show_bytes("=", header.value);
    }
    if (entry->failures > 0) {
        printf(" failures %u", entry->failures);
    }
    if (entry->consumer.size > 0) {
        show_bytes(" from ", entry->consumer);
        printf(" at %" PRIu64, entry->origin_seq);
    }
    printf("\n");
    return TROUPE_OK;
}

static troupe_err_t show_one(const troupe_entry_t *entry, void *label)
{
    EXPECT_OK(show(entry, label));
    return TROUPE_EEND;
}

static void show_consumer(const troupe_consumer_info_t *info, void *context)
{
    (void)context;
    printf("%s: next %" PRIu64 ", lag %" PRIu64 ", window %u, timeout %u, tries %u, back-off %u\n", info->name,
           info->next_seq, info->lag, info->window, info->ack_timeout_ms, info->tries_max, info->backoff_ms);
}

static void show_other_body(const char *topic, const troupe_entry_options_t *with)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    EXPECT_OK(troupe_producer_open(node, topic, 0, &producer));
    EXPECT_OK(troupe_producer_send_with(producer, with, TEXT("other"), WAIT_MS));

    const troupe_err_t err = troupe_producer_flush(producer, WAIT_MS, &seq);
    printf("an id with another body: %s\n", troupe_err_name(err));
    troupe_producer_close(&producer);
}

static void await_held(uint64_t seq)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    for (uint32_t ms = 0; info.last_seq < seq; ms += 10) {
        EXPECT(ms < WAIT_MS);
        (void)usleep(10000);
        EXPECT_OK(troupe_durable_info(node, "held", WAIT_MS, NULL, NULL, &info));
    }
}

static void check_all(void)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    await_held(5); /* The outbox empties without a new publish. */
    take_steps("4");
    await_held(6);
    EXPECT_OK(troupe_durable_read(node, "held", 0, WAIT_MS, show, (char[]){"held"}));
    EXPECT_OK(troupe_durable_read(node, "mail", 0, WAIT_MS, show, (char[]){"mail"}));
    EXPECT_OK(troupe_durable_read_dead(node, "mail", 0, WAIT_MS, show, (char[]){"dead letter"}));
    EXPECT_OK(troupe_durable_info(node, "mail", WAIT_MS, show_consumer, NULL, &info));
    EXPECT_OK(troupe_durable_info(node, "jobs", WAIT_MS, show_consumer, NULL, &info));
    EXPECT(publish("mail", WITH("a", 0), "one", 1) == 1);
    EXPECT(publish("mail", WITH(long_id, 0), "three", 1) == 3);
    show_other_body("mail", WITH("a", 0));
    EXPECT(publish("mail", WITH("b", 0), "six", 1) == 6);
    EXPECT_OK(troupe_consumer_run(node, CONSUMER("mail", "audit"), WAIT_MS, show_one, (char[]){"audit"}));
    EXPECT_OK(troupe_consumer_run(node, CONSUMER("mail", "billing"), WAIT_MS, show_one, (char[]){"billing"}));
    for (int i = 0; i < 3; i++) {
        EXPECT_OK(troupe_consumer_run(node, CONSUMER("jobs", "sparse"), WAIT_MS, show_one, (char[]){"sparse"}));
    }
    EXPECT_OK(troupe_durable_read(node, "purged", 0, WAIT_MS, show, (char[]){"purged"}));
    EXPECT(troupe_durable_info(node, "gone", WAIT_MS, NULL, NULL, &info) == TROUPE_ENOENT);
    EXPECT(publish("gone", WITH("a", 0), "new", 1) == 2);
}

int main(int argc, char **argv)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = receive};
    EXPECT(argc >= 3);
    const bool is_check = strcmp(argv[1], "check") == 0;
    clock_offset_s = RECORDED_AT_S + (is_check ? CHECKED_AFTER_S : 0) - time(NULL);
    const bool is_stranger = strcmp(argv[1], "stranger") == 0;
    const troupe_node_options_t options = {.size = sizeof(options),
                                           .dispatchers = 2,
                                           .store_url = argv[2],
                                           .cluster_name = is_stranger ? "other" : "shop"};
    const troupe_kind_options_t kind = {
        .size = sizeof(kind), .name = "order", .behavior = &behavior, .is_durable = true, .restore = restore};
    for (size_t i = 0; i < sizeof(large); i++) {
        large[i] = (unsigned char)(i * i >> 3);
    }
    memset(long_id, 'i', sizeof(long_id) - 1);
    troupe_err_t err = troupe_node_create(&options, &node);
    err = err == TROUPE_OK ? troupe_node_start(node) : err;
    if (is_stranger) {
        EXPECT(err != TROUPE_OK);
        _exit(0);
    }
    EXPECT_OK(err);
    EXPECT_OK(troupe_kind_offer(node, &kind, &orders));
    if (strcmp(argv[1], "begin") == 0) {
        publish("held", WITH("early", 0), "opened", 1);
    } else {
        (is_check ? check_all : write_all)();
    }
    EXPECT_OK(argc > 3 ? troupe_store_backup(node, argv[3]) : TROUPE_OK);
    if (strcmp(argv[1], "crash") == 0) {
        _exit(0);
    }
    EXPECT_OK(troupe_node_stop(node, 9000));
    troupe_node_destroy(&node);
    return 0;
}
