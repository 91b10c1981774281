/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A load generator for servers of lines: many clients that each send a line and wait for one. Says how many answers
 * came a second, and how long they took.
 *
 *     load [OPTION...] [ADDRESS]     without an address: a server of its own that echoes
 *       -c N      connections (10)
 *       -r N      lines a second of all together (0: each client sends when it was answered)
 *       -s BYTES  size of a line (32)
 *       -t S      seconds (1)
 *       -f LINE   what each client says first, such as a login
 *       -m LINE   what it says then, instead of -s
 *       -e        encrypted; the server's certificate is not looked at
 *
 * The servers of the other examples, `protocol` and `chatserver`:
 *     $ load -f '{"type":"login","name":"ada"}' -m '{"type":"say","text":"hello"}' 127.0.0.1:7000
 *     $ load -e -c 100 -r 1000 -f '{"type":"login","name":"ada"}' -m '{"type":"leave","room":"x"}' 127.0.0.1:7100 */

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define LINE_SIZE_MAX 65536
#define NS_PER_S 1000000000ull

/* What all clients do. Set before they begin. */
static struct {
    const char *address;
    const char *first; /* NULL: nothing. */
    const char *line;
    size_t line_size;
    unsigned connections;
    uint64_t rate; /* 0: each client sends when it was answered. */
    unsigned seconds;
    bool is_encrypted;
} plan = {.connections = 10, .line_size = 32, .seconds = 1};

static uint64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

/* ---- what is counted --------------------------------------------------------------------------------- */

/* Each power of two is cut into 32 parts: 0 .. 31 | 32 .. 63 by 1 | 64 .. 127 by 2 | ... */
#define PARTS 32u

static atomic_uint_fast64_t latencies[60 * PARTS];
static atomic_uint_fast64_t sent;
static atomic_uint_fast64_t answered;
static atomic_uint connected;

static void count_latency(uint64_t ns)
{
    unsigned shift = 0;
    while ((ns >> shift) >= 2 * PARTS) {
        shift++;
    }
    atomic_fetch_add_explicit(&latencies[shift * PARTS + (ns >> shift)], 1, memory_order_relaxed);
    atomic_fetch_add_explicit(&answered, 1, memory_order_relaxed);
}

/* In milliseconds: a share `quantile` of all answers took no longer. */
static double latency_at(double quantile)
{
    const uint64_t all = atomic_load(&answered);
    uint64_t seen = 0;
    for (unsigned i = 0; i < sizeof(latencies) / sizeof(latencies[0]); i++) {
        seen += atomic_load(&latencies[i]);
        if (seen > 0 && (double)seen >= quantile * (double)all) {
            const unsigned shift = i < 2 * PARTS ? 0 : i / PARTS - 1;
            return (double)((uint64_t)(i - shift * PARTS) << shift) / 1e6;
        }
    }
    return 0.0;
}

/* ---- clients ----------------------------------------------------------------------------------------- */

typedef struct client {
    uint64_t start_ns;    /* Of the measured part; 0: what it says first is not answered yet. */
    uint64_t interval_ns; /* Between two lines, with a rate. */
    uint64_t sent;
    uint64_t answered;
    uint64_t sent_ns; /* The last line, without a rate. */
} client_t;

static troupe_err_t client_say(troupe_actor_t *self, client_t *client)
{
    troupe_err_t err = troupe_session_send(self, plan.line, plan.line_size);
    if (err == TROUPE_EFULL) {
        return TROUPE_OK; /* The server does not read: it is tried again soon. */
    }
    client->sent++;
    atomic_fetch_add_explicit(&sent, 1, memory_order_relaxed);
    return err;
}

/* Sends what is due by now, and sleeps until the next line is. */
static troupe_err_t client_keep_pace(troupe_actor_t *self, client_t *client)
{
    const uint64_t now = now_ns();
    const uint64_t due = (now - client->start_ns) / client->interval_ns + 1;
    for (uint64_t i = client->sent; i < due; i++) {
        TROUPE_TRY(client_say(self, client));
    }
    const uint64_t next_ns = client->start_ns + client->sent * client->interval_ns;
    const uint64_t wait_ms = next_ns > now ? (next_ns - now) / 1000000 : 0;
    return troupe_timer_once(self, 0, wait_ms + 1, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t client_begin(troupe_actor_t *self, client_t *client)
{
    client->start_ns = client->sent_ns = now_ns();
    if (plan.rate == 0) {
        return client_say(self, client);
    }
    client->interval_ns = NS_PER_S * plan.connections / plan.rate;
    return client_keep_pace(self, client);
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)args;
    atomic_fetch_add(&connected, 1);
    return plan.first == NULL ? client_begin(self, state)
                              : troupe_session_send(self, plan.first, strlen(plan.first));
}

/* With a rate an answer's time counts from when its line was due, not from when it was sent: a server that
 * holds everybody up for a second has made all wait who would have asked meanwhile. */
static troupe_err_t client_on_answer(troupe_actor_t *self, client_t *client)
{
    const uint64_t now = now_ns();
    if (client->start_ns == 0) {
        return client_begin(self, client);
    }
    if (plan.rate == 0) {
        count_latency(now - client->sent_ns);
        client->sent_ns = now;
        return client_say(self, client);
    }
    const uint64_t due_ns = client->start_ns + client->answered++ * client->interval_ns;
    count_latency(now > due_ns ? now - due_ns : 0);
    return TROUPE_OK;
}

static troupe_err_t client_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    return troupe_message_is_frame(message) ? client_on_answer(self, state)
                                            : client_keep_pace(self, state);
}

static const troupe_behavior_t client_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "client",
    .state_size = sizeof(client_t),
    .init = client_init,
    .receive = client_receive,
};

/* ---- a server to be measured ------------------------------------------------------------------------- */

static troupe_err_t echo_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .receive = echo_receive,
};

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

static void serve(troupe_node_t *node, troupe_listener_info_t *ret_info)
{
    troupe_ref_t listener = troupe_ref_none();
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = "127.0.0.1:0", .session.behavior = &echo_behavior,
                    .session.framing.kind = TROUPE_FRAMING_LINE);
    must(troupe_node_listen(node, options, &listener), "listen");
    must(troupe_listener_get(node, listener, ret_info), "listener");
}

/* ---- a run ------------------------------------------------------------------------------------------- */

static void connect_all(troupe_node_t *node)
{
    const troupe_tls_client_options_t *tls = TROUPE_WITH(tls_client, .is_unverified = true);
    const troupe_connect_options_t *options = TROUPE_WITH(
        connect, .address = plan.address, .session.behavior = &client_behavior,
        .session.framing.kind = TROUPE_FRAMING_LINE, .tls = plan.is_encrypted ? tls : NULL);
    for (unsigned i = 0; i < plan.connections; i++) {
        troupe_ref_t connector = troupe_ref_none();
        must(troupe_node_connect(node, options, &connector), plan.address);
    }
}

static void report(double seconds)
{
    const uint64_t answers = atomic_load(&answered);
    printf("%u connections, %llu answers to %llu lines, %.0f a second\n", atomic_load(&connected),
           (unsigned long long)answers, (unsigned long long)atomic_load(&sent),
           (double)answers / seconds);
    printf("latency in ms: 50 %% %.3f, 90 %% %.3f, 99 %% %.3f, 99.9 %% %.3f, all %.3f\n",
           latency_at(0.5), latency_at(0.9), latency_at(0.99), latency_at(0.999), latency_at(1.0));
}

/* False: an option that is none, or no number. */
static bool read_plan(int argc, char **argv)
{
    static char line[LINE_SIZE_MAX];
    int option = 0;
    while ((option = getopt(argc, argv, "c:r:s:t:f:m:e")) != -1) {
        const unsigned long number = optarg != NULL ? strtoul(optarg, NULL, 10) : 0;
        switch (option) {
        case 'c':
            plan.connections = (unsigned)number;
            break;
        case 'r':
            plan.rate = number;
            break;
        case 's':
            plan.line_size = number;
            break;
        case 't':
            plan.seconds = (unsigned)number;
            break;
        case 'f':
            plan.first = optarg;
            break;
        case 'm':
            plan.line = optarg;
            break;
        case 'e':
            plan.is_encrypted = true;
            break;
        default:
            return false;
        }
    }
    if (plan.line == NULL && plan.line_size < sizeof(line)) {
        memset(line, 'x', plan.line_size);
        plan.line = line;
    }
    plan.address = argv[optind];
    plan.line_size = plan.line != NULL && plan.line != line ? strlen(plan.line) : plan.line_size;
    return plan.line != NULL && plan.connections > 0 && plan.seconds > 0 && plan.rate <= NS_PER_S;
}

int main(int argc, char **argv)
{
    troupe_listener_info_t own = {.size = sizeof(own)};
    troupe_joined_t *member = NULL;
    if (!read_plan(argc, argv)) {
        fprintf(stderr,
                "usage: %s [-c CONNECTIONS] [-r RATE] [-s BYTES] [-t SECONDS] [-f LINE] "
                "[-m LINE] [-e] [ADDRESS]\n",
                argv[0]);
        return 2;
    }
    must(troupe_join(NULL, &member), "join");
    if (plan.address == NULL) {
        serve(member->node, &own);
        plan.address = own.address;
    }
    const uint64_t start = now_ns();
    connect_all(member->node);
    sleep(plan.seconds);
    report((double)(now_ns() - start) / (double)NS_PER_S);
    must(troupe_leave(&member), "leave");
    return atomic_load(&answered) > 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
