/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Links with keys on real sockets: who passes the gate, what each failure is called, and what the network sees. */

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include "net/link/keys/gate.h"
#include "net/link/keys/seal.h"
#include "proxy.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define KEYS_LEN 70u
#define MISMATCH_ROUNDS 10u
#define GREETING_SIZE 64u
#define GREETING_VERSION_END 11u /* The signature and the major version. */
#define CLUSTER "a-name-in-every-hello"

static trp_link_key_t all[KEYS_LEN];
static trp_link_key_t secrets[KEYS_LEN];
static proxy_t proxy;
static pair_end_t a, b;

static void begin(void)
{
    for (uint32_t i = 0; i < KEYS_LEN && secrets[i].text[0] == '\0'; i++) {
        REQUIRE_OK(trp_link_keygen(&all[i], &secrets[i]));
    }
    proxy_open(&proxy);
    atomic_store(&proxy.secret, CLUSTER);
    pair_prepare(&a, UID_A);
    pair_prepare(&b, UID_B);
    a.options.cluster = b.options.cluster = CLUSTER;
}

/* The end has the key `own`, and allows `len` keys from `first` on. */
static void use_keys(pair_end_t *end, uint32_t own, uint32_t first, uint32_t len)
{
    end->options.public_key = &all[own];
    end->options.secret_key = &secrets[own];
    end->options.allow = &all[first];
    end->options.allow_len = len;
}

/* Starts both ends. a dials b through the proxy. */
static void dial(void)
{
    b.options.advertise = proxy.address;
    REQUIRE_OK(pair_start(&a));
    REQUIRE_OK(pair_start(&b));
    proxy_lead_to(&proxy, b.link);
    CHECK_OK(trp_link_dial(a.link, proxy.address, 0));
}

static void end(void)
{
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
    proxy_end(&proxy);
    CHECK(!atomic_load(&proxy.has_seen_secret));
}

static void expect_failure(troupe_err_t reason, const char *text)
{
    a.awaited_text = text;
    dial();
    CHECK_EVENTUALLY(atomic_load(&a.has_text), PAIR_WAIT_MS);
    CHECK_ERR((troupe_err_t)atomic_load(&a.last_reason), reason);
    CHECK_EQ_U64(pair_events(&a, TRP_LINK_EVENT_UP) + pair_events(&b, TRP_LINK_EVENT_UP), 0);
    end();
}

/* ---- what is refused ------------------------------------------------------------------------- */

static void a_key_that_is_not_allowed_is_told_so(void)
{
    begin();
    use_keys(&a, 0, 1, 1);
    use_keys(&b, 1, 1, 1);
    expect_failure(TROUPE_EAUTH, "the peer does not allow this node's key");
}

/* A refusal would keep the node from founding its own cluster. */
static void a_node_of_another_cluster_counts_as_unreachable(void)
{
    begin();
    use_keys(&a, 0, 0, 1);
    use_keys(&b, 1, 1, 1);
    expect_failure(TROUPE_EUNREACHABLE, TRP_LINK_OTHER_KEY);
}

static void a_client_that_only_names_an_allowed_key_does_not_pass_the_gate(void)
{
    begin();
    use_keys(&a, 0, 0, 2);
    use_keys(&b, 1, 0, 2);
    a.options.secret_key = &secrets[2];
    expect_failure(TROUPE_EUNREACHABLE, TRP_LINK_OTHER_KEY);
}

/* libzmq's server closes before it has named its mechanism in some of these rounds. The first event must be right. */
static void expect_mismatch(pair_end_t *keyed, const char *text)
{
    for (uint32_t round = 0; round < MISMATCH_ROUNDS; round++) {
        begin();
        use_keys(keyed, 0, 0, 1);
        a.awaited_text = text;
        REQUIRE_OK(pair_start(&a));
        REQUIRE_OK(pair_start(&b));

        CHECK_OK(trp_link_dial(a.link, trp_link_bound(b.link), 0));
        CHECK_EVENTUALLY(pair_events(&a, TRP_LINK_EVENT_FAILED) > 0, PAIR_WAIT_MS);
        CHECK(atomic_load(&a.has_text));
        CHECK_ERR((troupe_err_t)atomic_load(&a.last_reason), TROUPE_EAUTH);
        end();
    }
}

static void a_client_without_keys_is_told_so(void)
{
    expect_mismatch(&b, "the peer requires a key");
}

static void a_server_without_keys_is_told_so(void)
{
    expect_mismatch(&a, "the peer uses no keys");
}

/* Serves one connection as libzmq does on its worst schedule. If the client goes beyond its major version, the server
 * closes without a word. Otherwise it sends `size` bytes of its greeting, one at a time. */
static void serve_greeting(int listener, const uint8_t *greeting, size_t size)
{
    struct pollfd item = {.fd = listener, .events = POLLIN};
    if (poll(&item, 1, 10) != 1) {
        return;
    }

    uint8_t bytes[GREETING_VERSION_END];
    item.fd = accept(listener, NULL, NULL);
    REQUIRE(setsockopt(item.fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) == 0);
    (void)send(item.fd, greeting, GREETING_VERSION_END, MSG_NOSIGNAL);
    (void)recv(item.fd, bytes, sizeof(bytes), MSG_WAITALL);

    const bool is_waiting = poll(&item, 1, 100) == 0;
    for (size_t at = GREETING_VERSION_END; is_waiting && at < size; at++) {
        (void)send(item.fd, greeting + at, 1, MSG_NOSIGNAL);
    }
    (void)close(item.fd);
}

static void dial_silent_server(bool has_keys, const char *mechanism, size_t size, troupe_err_t reason, const char *text)
{
    uint8_t greeting[GREETING_SIZE] = {[0] = 0xff, [9] = 0x7f, [10] = 3, [11] = 1};
    memcpy(greeting + GREETING_VERSION_END + 1, mechanism, strlen(mechanism) + 1);
    int listener = -1;
    char address[32];
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", proxy_listen(&listener));

    begin();
    if (has_keys) {
        use_keys(&a, 0, 0, 1);
    }
    a.awaited_text = text;
    REQUIRE_OK(pair_start(&a));

    CHECK_OK(trp_link_dial(a.link, address, 0));
    CHECK_EVENTUALLY((serve_greeting(listener, greeting, size), pair_events(&a, TRP_LINK_EVENT_FAILED) > 0),
                     PAIR_WAIT_MS);
    CHECK(atomic_load(&a.has_text));
    CHECK_ERR((troupe_err_t)atomic_load(&a.last_reason), reason);

    end();
    (void)close(listener);
}

static void a_server_that_always_closes_first_is_asked_for_its_mechanism(void)
{
    dial_silent_server(true, "NULL", GREETING_SIZE, TROUPE_EAUTH, "the peer uses no keys");
    dial_silent_server(false, "PLAIN", GREETING_SIZE, TROUPE_EAUTH, "the peer requires a key");
}

static void a_silent_close_with_another_cause_is_no_refusal(void)
{
    dial_silent_server(true, "NULL", GREETING_SIZE - 1, TROUPE_EUNREACHABLE, "it is not ready");
    dial_silent_server(true, "PLAIN", GREETING_SIZE, TROUPE_EUNREACHABLE, "it is not ready");
    dial_silent_server(false, "NULL", GREETING_SIZE, TROUPE_EUNREACHABLE, "it is not ready");
}

/* All nodes often share one key, and TLS then cannot tell this node from another. */
static void a_connection_that_is_reflected_to_its_sender_is_refused(void)
{
    begin();
    use_keys(&a, 0, 0, 1);
    REQUIRE_OK(pair_start(&a));
    proxy_lead_to(&proxy, a.link);
    CHECK_OK(trp_link_dial(a.link, proxy.address, 0));
    CHECK_EVENTUALLY(pair_events(&a, TRP_LINK_EVENT_DIALLED) == 1, PAIR_WAIT_MS);
    CHECK_OK(trp_link_dial(a.link, proxy.address, UID_B));
    CHECK_EVENTUALLY(atomic_load(&proxy.accepted) >= 2, PAIR_WAIT_MS);
    CHECK(!CHECK_WAIT(pair_events(&a, TRP_LINK_EVENT_UP) > 0, 300));
    end();
}

/* ---- whoever has read the network ------------------------------------------------------------ */

/* Opens a plain DEALER to b, with a's name and that password. It chooses its routing id. */
static void *connect_with(void *zmq, const uint8_t *password)
{
    char endpoint[80];
    const int zero = 0;
    const int timeout_ms = PAIR_WAIT_MS;
    (void)snprintf(endpoint, sizeof(endpoint), "tcp://%s", trp_link_bound(b.link));
    void *dealer = zmq_socket(zmq, ZMQ_DEALER);
    REQUIRE(zmq_setsockopt(dealer, ZMQ_LINGER, &zero, sizeof(zero)) == 0);
    REQUIRE(zmq_setsockopt(dealer, ZMQ_RCVTIMEO, &timeout_ms, sizeof(timeout_ms)) == 0);
    REQUIRE(zmq_setsockopt(dealer, ZMQ_PLAIN_USERNAME, all[0].text, TRP_LINK_KEY_SIZE) == 0);
    REQUIRE(zmq_setsockopt(dealer, ZMQ_PLAIN_PASSWORD, password, TRP_LINK_PASSWORD_SIZE) == 0);
    REQUIRE(zmq_setsockopt(dealer, ZMQ_ROUTING_ID, "chosen", strlen("chosen")) == 0);
    REQUIRE(zmq_connect(dealer, endpoint) == 0);
    return dealer;
}

static void a_repeated_password_gives_only_the_public_key(void)
{
    begin();
    use_keys(&b, 1, 0, 2);
    REQUIRE_OK(pair_start(&b));
    trp_link_shared_t shared;
    REQUIRE(trp_link_key_derive(&all[0], &secrets[0], &all[1], &shared));
    void *zmq = zmq_ctx_new();
    void *dealer = connect_with(zmq, shared.outbound.password);
    char answer[64] = "";
    REQUIRE(zmq_send(dealer, "", 0, 0) == 0);
    CHECK_EQ_I64(zmq_recv(dealer, answer, sizeof(answer), 0), TRP_LINK_KEY_SIZE);
    CHECK(strcmp(answer, all[1].text) == 0);
    uint8_t ping[TRP_WIRE_FRAME_SIZE];
    trp_wire_put_frame(ping, &(trp_frame_header_t){.kind = TRP_FRAME_PING});
    REQUIRE(zmq_send(dealer, ping, sizeof(ping), 0) > 0);
    CHECK_EQ_I64(zmq_recv(dealer, answer, sizeof(answer), 0), 0); /* TLS has failed. */
    (void)zmq_close(dealer);
    (void)zmq_ctx_term(zmq);
    end();
}

/* libzmq ignores a connection while another has its routing id, so this may need several. */
static bool is_told_the_key(void *zmq, const uint8_t *password)
{
    void *dealer = connect_with(zmq, password);
    zmq_pollitem_t item = {.socket = dealer, .events = ZMQ_POLLIN};
    const bool is_told = zmq_send(dealer, "", 0, 0) == 0 && zmq_poll(&item, 1, 200) == 1;
    (void)zmq_close(dealer);
    return is_told;
}

static void a_connection_does_not_inherit_the_state_of_its_routing_id(void)
{
    begin();
    use_keys(&b, 1, 0, 2);
    REQUIRE_OK(pair_start(&b));
    trp_link_shared_t shared;
    REQUIRE(trp_link_key_derive(&all[0], &secrets[0], &all[1], &shared));
    void *zmq = zmq_ctx_new();
    void *first = connect_with(zmq, shared.outbound.password);
    REQUIRE(zmq_send(first, "not a ClientHello", 17, 0) > 0);
    CHECK_EQ_I64(zmq_recv(first, NULL, 0, 0), 0);
    (void)zmq_close(first);
    /* The failed state would expire only after TRP_LINK_UNVERIFIED_PEER_MS. */
    CHECK_EVENTUALLY(is_told_the_key(zmq, shared.outbound.password), TRP_LINK_UNVERIFIED_PEER_MS / 2);
    (void)zmq_ctx_term(zmq);
    end();
}

static void count_tls_failure(const troupe_log_record_t *record, void *user)
{
    if (strcmp(record->event, "link.tls.failed") == 0) {
        atomic_fetch_add((_Atomic uint64_t *)user, 1);
    }
}

static void a_bad_tls_handshake_is_logged(void)
{
    static trp_log_t log;
    static _Atomic uint64_t warnings;
    begin();
    use_keys(&b, 1, 0, 2);
    trp_log_init(&log, count_tls_failure, &warnings, TROUPE_LOG_WARN);
    b.options.log = &log;
    REQUIRE_OK(pair_start(&b));
    trp_link_shared_t shared;
    REQUIRE(trp_link_key_derive(&all[0], &secrets[0], &all[1], &shared));
    void *zmq = zmq_ctx_new();
    void *dealer = connect_with(zmq, shared.outbound.password);
    REQUIRE(zmq_send(dealer, "not a ClientHello", 17, 0) > 0);
    CHECK_EVENTUALLY(atomic_load(&warnings) == 1, PAIR_WAIT_MS);
    (void)zmq_close(dealer);
    (void)zmq_ctx_term(zmq);
    end();
}

static void shake_hands(void *dealer, trp_seal_t *seal)
{
    uint8_t answer[TRP_SEAL_FLIGHT_SIZE_MAX];
    uint8_t flight[TRP_SEAL_FLIGHT_SIZE_MAX];
    int size = 0;
    while (!trp_seal_is_open(seal)) {
        trp_buf_t out = trp_buf_fixed(flight, sizeof(flight));
        REQUIRE(trp_seal_handshake(seal, trp_view_make(answer, (size_t)size), &out));
        REQUIRE(zmq_send(dealer, out.data, out.size, 0) > 0);
        if (!trp_seal_is_open(seal)) {
            size = zmq_recv(dealer, answer, sizeof(answer), 0);
            REQUIRE(size > 0);
        }
    }
}

static void a_part_behind_a_sealed_message_fails_the_connection(void)
{
    begin();
    use_keys(&b, 1, 0, 2);
    REQUIRE_OK(pair_start(&b));
    trp_link_shared_t shared;
    REQUIRE(trp_link_key_derive(&all[0], &secrets[0], &all[1], &shared));
    void *zmq = zmq_ctx_new();
    void *dealer = connect_with(zmq, shared.outbound.password);
    trp_psk_tls_context_t *context = trp_psk_tls_context_create();
    REQUIRE(context != NULL);
    trp_seal_t *seal = trp_seal_create(context, NULL, shared.outbound.psk, false);
    REQUIRE(seal != NULL);
    shake_hands(dealer, seal);
    for (uint32_t i = 0; i < 2; i++) {
        zmq_msg_t part;
        REQUIRE(zmq_msg_init_size(&part, 1) == 0);
        memset(zmq_msg_data(&part), 0, 1);
        REQUIRE(trp_seal_part(seal, &part, i == 0));
        REQUIRE(zmq_msg_send(&part, dealer, ZMQ_SNDMORE) > 0);
    }
    REQUIRE(zmq_send(dealer, "third", 5, 0) > 0);
    CHECK_EQ_I64(zmq_recv(dealer, NULL, 0, 0), 0); /* TLS has failed. */
    trp_seal_destroy(&seal);
    trp_psk_tls_context_destroy(&context);
    (void)zmq_close(dealer);
    (void)zmq_ctx_term(zmq);
    end();
}

/* ---- what passes ----------------------------------------------------------------------------- */

static void one_connection_offers_31_keys(void)
{
    static const struct {
        uint32_t key, connections;
    } places[] = {{1, 1}, {30, 1}, {31, 2}, {KEYS_LEN - 1, 3}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(places); i++) {
        begin();
        use_keys(&a, 0, 0, KEYS_LEN);
        use_keys(&b, places[i].key, 0, KEYS_LEN);
        dial();
        CHECK_EVENTUALLY(pair_is_up(&a, UID_B) && pair_is_up(&b, UID_A), PAIR_WAIT_MS);
        CHECK_EQ_U64(atomic_load(&proxy.accepted), places[i].connections);
        CHECK_EQ_U64(pair_events(&a, TRP_LINK_EVENT_FAILED), 0);
        CHECK_EQ_U64(pair_events(&b, TRP_LINK_EVENT_REFUSED), 0);
        end();
    }
}

static void the_proxy_sees_plain_text_without_keys(void)
{
    begin();
    dial();
    CHECK_EVENTUALLY(atomic_exchange(&proxy.has_seen_secret, false), PAIR_WAIT_MS);
    atomic_store(&proxy.secret, NULL);
    end();
}

/* ---- a session ------------------------------------------------------------------------------- */

static scene_t from, to;
static scene_ledger_t ledger;

/* Both nodes have one key. Only `to` is behind the proxy. */
static void open_session(void)
{
    begin();
    memset(&ledger, 0, sizeof(ledger));
    scene_prepare(&from, UID_A);
    scene_prepare(&to, UID_B);
    use_keys(&from.end, 0, 0, 1);
    use_keys(&to.end, 0, 0, 1);
    to.end.options.advertise = proxy.address;
    to.end.awaited_text = "a message from the peer was damaged or forged";
    scene_start(&from);
    scene_start(&to);
    proxy_lead_to(&proxy, to.end.link);
    scene_connect(&from, &to, proxy.address);
}

static void send_stream(void)
{
    static probe_t source, sink;
    static scene_plan_t plan;
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    plan = scene_plan(scene_receiver(&to, &sink, &ledger, 1), 0, 20000, 64);
    stage_post(&from.stage, stage_puppet_at(&from.stage, &source, 0), scene_send_burst, &plan);
}

static void close_session(void)
{
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == 20000, PAIR_WAIT_MS);
    CHECK_EQ_U64(atomic_load(&ledger.disorder), 0);
    scene_close(&from);
    scene_close(&to);
    end();
}

static void a_damaged_byte_ends_the_session_and_loses_nothing(void)
{
    open_session();
    atomic_store(&proxy.must_damage, true);
    send_stream();
    CHECK_EVENTUALLY(atomic_load(&to.end.has_text), PAIR_WAIT_MS);
    close_session();
}

static void a_data_lane_that_is_reflected_to_its_sender_is_refused(void)
{
    open_session();
    const uint64_t before = atomic_load(&proxy.accepted);
    proxy_lead_to(&proxy, from.end.link);
    send_stream();
    CHECK_EVENTUALLY(atomic_load(&proxy.accepted) > before, PAIR_WAIT_MS);
    CHECK(!CHECK_WAIT(atomic_load(&ledger.total) > 0, 300));
    trp_link_peer_info_t info;
    REQUIRE_OK(trp_link_peer(from.end.link, UID_B, &info));
    CHECK_EQ_U64(info.messages_in, 0);
    proxy_lead_to(&proxy, to.end.link);
    proxy_cut(&proxy);
    close_session();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_key_that_is_not_allowed_is_told_so),
    CHECK_CASE(a_node_of_another_cluster_counts_as_unreachable),
    CHECK_CASE(a_client_that_only_names_an_allowed_key_does_not_pass_the_gate),
    CHECK_CASE(a_client_without_keys_is_told_so),
    CHECK_CASE(a_server_without_keys_is_told_so),
    CHECK_CASE(a_server_that_always_closes_first_is_asked_for_its_mechanism),
    CHECK_CASE(a_silent_close_with_another_cause_is_no_refusal),
    CHECK_CASE(a_connection_that_is_reflected_to_its_sender_is_refused),
    CHECK_CASE(a_repeated_password_gives_only_the_public_key),
    CHECK_CASE(a_connection_does_not_inherit_the_state_of_its_routing_id),
    CHECK_CASE(a_bad_tls_handshake_is_logged),
    CHECK_CASE(a_part_behind_a_sealed_message_fails_the_connection),
    CHECK_CASE(one_connection_offers_31_keys),
    CHECK_CASE(the_proxy_sees_plain_text_without_keys),
    CHECK_CASE(a_damaged_byte_ends_the_session_and_loses_nothing),
    CHECK_CASE(a_data_lane_that_is_reflected_to_its_sender_is_refused),
};

CHECK_MAIN("link.gate", cases)
