/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests libzmq's edge cases: signals, lost wake-ups, shortages, and peers that misuse ZMTP. The program's own
 * zmq_msg_send stands before the library's. */

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "net/link/socket/socket.h"
#include "proxy.h"
#include "puppeteer.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define FLOOD_SIZE_MAX ((size_t)512 * 1024 * 1024)
#define NOBODY_UID 54321u

static _Atomic bool is_interrupting;
static _Atomic(void (*)(void)) before_send; /* Once, before a message of a service is sent. */
static thread_local bool was_interrupted;

int zmq_msg_send(zmq_msg_t *message, void *socket, int flags)
{
    int (*next)(zmq_msg_t *, void *, int) = NULL;
    void *found = dlsym(RTLD_NEXT, "zmq_msg_send");
    memcpy(&next, &found, sizeof(next));
    const uint8_t *bytes = zmq_msg_data(message);
    const bool is_frame = zmq_msg_size(message) >= TRP_WIRE_FRAME_SIZE && memcmp(bytes, "TRP", 3) == 0;
    was_interrupted = is_frame && atomic_load(&is_interrupting) && !was_interrupted;
    if (was_interrupted) {
        errno = EINTR;
        return -1;
    }
    void (*hook)(void) = is_frame && bytes[4] == TRP_FRAME_SERVICE ? atomic_exchange(&before_send, NULL) : NULL;
    if (hook != NULL) {
        hook();
    }
    return next(message, socket, flags);
}

static void an_interrupted_send_is_repeated(void)
{
    static scene_t a, b;
    static probe_t source, sink;
    static scene_ledger_t ledger;
    scene_open(&a, UID_A);
    scene_open(&b, UID_B);
    scene_connect(&a, &b, NULL);
    atomic_store(&is_interrupting, true);
    scene_plan_t plan = scene_plan(scene_receiver(&b, &sink, &ledger, 1), 0, 200, 16);
    stage_post(&a.stage, stage_puppet_at(&a.stage, &source, 0), scene_send_burst, &plan);
    CHECK_EVENTUALLY(atomic_load(&ledger.total) == 200 && atomic_load(&plan.is_done), PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&a.end, TRP_LINK_EVENT_LOST), 0);
    atomic_store(&is_interrupting, false);
    scene_close(&a);
    scene_close(&b);
}

/* ---- what comes back on the link's own connections -------------------------------------------- */

static puppet_t puppet;
static uint8_t route[32];
static int route_size;

/* Notes the routing id of the connection that brings the next frame of that kind. */
static void find_route(uint8_t kind)
{
    uint8_t frame[TRP_WIRE_FRAME_SIZE] = {0};
    while (frame[4] != kind) {
        route_size = zmq_recv(puppet.router, route, sizeof(route), 0);
        REQUIRE(route_size > 0 && zmq_recv(puppet.router, frame, sizeof(frame), 0) > 0);
    }
}

static void reply(const void *data, size_t size, int flags)
{
    CHECK_EQ_I64(zmq_send(puppet.router, route, (size_t)route_size, ZMQ_SNDMORE), route_size);
    CHECK_EQ_I64(zmq_send(puppet.router, data, size, flags), size);
}

static void refuse_now(void)
{
    const trp_frame_header_t header = {.kind = TRP_FRAME_REFUSE, .lane = TRP_LANE_CONTROL};
    const trp_refusal_t refusal = {.reason = TROUPE_EUNREACHABLE, .uid = UID_B, .text = trp_view_from_string("no")};
    uint8_t head[TRP_WIRE_FRAME_SIZE];
    trp_buf_t frame;
    trp_buf_init(&frame, TRP_LINK_HELLO_SIZE_MAX);
    trp_wire_put_frame(head, &header);
    CHECK_OK(trp_buf_append(&frame, head, sizeof(head)));
    CHECK_OK(trp_hello_put_refusal(&refusal, &frame));
    reply(frame.data, frame.size, 0);
    trp_buf_fini(&frame);
    check_pause(50); /* The send that follows then finds the refusal's signal, and swallows it. */
}

static void a_refusal_just_before_a_send_is_heard(void)
{
    pair_end_t a;
    uint64_t nonce = 0;
    pair_open(&a, UID_A);
    puppet_open(&puppet, UID_B);
    (void)puppet_meet(&puppet, &a, 77, &nonce);
    find_route(TRP_FRAME_PING);
    atomic_store(&before_send, refuse_now);
    CHECK_OK(pair_send(&a, UID_B, 1));
    CHECK_EVENTUALLY(pair_events(&a, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    trp_link_destroy(&a.link);
    puppet_close(&puppet);
}

static void messages_back_on_a_data_lane_end_the_session(void)
{
    static scene_t a;
    static probe_t source;
    uint64_t nonce = 0;
    scene_open(&a, UID_A);
    puppet_open(&puppet, UID_B);
    (void)puppet_meet(&puppet, &a.end, 77, &nonce);
    scene_plan_t plan = scene_plan((troupe_ref_t){UID_B, trp_id_make(0, 1, 1)}, 0, 1, 16);
    stage_post(&a.stage, stage_puppet_at(&a.stage, &source, 0), scene_send_burst, &plan);
    find_route(TRP_FRAME_DATA);
    for (uint32_t i = 0; i < 40; i++) {
        reply("x", 1, 0);
    }
    CHECK_EVENTUALLY(pair_events(&a.end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
    scene_close(&a);
    puppet_close(&puppet);
}

/* ---- peers that speak ZMTP by hand ------------------------------------------------------------ */

static void zmtp_greet(int fd, const char *type)
{
    static const uint8_t greeting[64] = "\xff\0\0\0\0\0\0\0\x01\x7f\x03\x01NULL";
    static const uint8_t ready[] = "\x04\x1c\x05READY\x0bSocket-Type\0\0\0\x06";
    uint8_t theirs[sizeof(greeting) + 1];
    CHECK_EQ_I64(send(fd, greeting, sizeof(greeting), MSG_NOSIGNAL), sizeof(greeting));
    CHECK_EQ_I64(recv(fd, theirs, sizeof(theirs), MSG_WAITALL), sizeof(theirs));
    CHECK_EQ_I64(send(fd, ready, sizeof(ready) - 1, MSG_NOSIGNAL), sizeof(ready) - 1);
    CHECK_EQ_I64(send(fd, type, strlen(type), MSG_NOSIGNAL), strlen(type));
}

static int zmtp_connect(const pair_end_t *end)
{
    const struct sockaddr_in to = {.sin_family = AF_INET,
                                   .sin_port = htons(proxy_port_of(trp_link_address(end->link))),
                                   .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(connect(fd, (const struct sockaddr *)&to, sizeof(to)) == 0);
    zmtp_greet(fd, "DEALER");
    return fd;
}

/* Sends a message that never ends, and returns how many bytes were taken before the connection was closed. */
static size_t zmtp_flood(int fd)
{
    static uint8_t part[9 + 0x8000] = {0x03, 0, 0, 0, 0, 0, 0, 0x80, 0};
    struct pollfd peer = {fd, POLLOUT | POLLRDHUP, 0};
    size_t sent = 0;
    while (sent < FLOOD_SIZE_MAX && poll(&peer, 1, -1) == 1 && peer.revents == POLLOUT) {
        const size_t at = sent % sizeof(part);
        ssize_t size = send(fd, part + at, sizeof(part) - at, MSG_NOSIGNAL | MSG_DONTWAIT);
        sent += size > 0 ? (size_t)size : 0;
    }
    (void)close(fd);
    return sent;
}

static void an_endless_message_of_an_unverified_peer_is_cut_off(void)
{
    if (proxy_lacks_tcp_info()) {
        return;
    }
    pair_end_t a;
    pair_open(&a, UID_A);
    CHECK_LT_U64(zmtp_flood(zmtp_connect(&a)), FLOOD_SIZE_MAX);
    trp_link_destroy(&a.link);
}

static void an_endless_answer_of_a_dialled_address_is_cut_off(void)
{
    if (proxy_lacks_tcp_info()) {
        return;
    }
    pair_end_t a;
    char address[64];
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(at);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(bind(listener, (struct sockaddr *)&at, size) == 0 && listen(listener, 1) == 0 &&
            getsockname(listener, (struct sockaddr *)&at, &size) == 0);
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", (unsigned)ntohs(at.sin_port));
    pair_open(&a, UID_A);
    CHECK_OK(trp_link_dial(a.link, address, 0));
    int fd = accept(listener, NULL, NULL);
    zmtp_greet(fd, "ROUTER");
    CHECK_LT_U64(zmtp_flood(fd), FLOOD_SIZE_MAX);
    CHECK_EVENTUALLY(atomic_load(&a.last_reason) == TROUPE_EPROTOCOL, PAIR_WAIT_MS);
    trp_link_destroy(&a.link);
    (void)close(listener);
}

/* With a high-water mark, libzmq would keep the heartbeat until after the reset, and abort when it answers. */
static void a_heartbeat_behind_unread_messages_and_a_reset_is_survived(void)
{
    static const uint8_t heartbeat[] = "\x04\x07\x04PING\0\0";
    static const struct linger reset = {1, 0};
    uint8_t bytes[2 * 1500 + sizeof(heartbeat) - 1] = {0}; /* Empty messages come first. */
    pair_end_t a, b;
    pair_prepare(&a, UID_A);
    a.pause_ms = 400;
    REQUIRE_OK(pair_start(&a));
    pair_open(&b, UID_B);
    CHECK_OK(trp_link_dial(b.link, trp_link_address(a.link), 0));
    CHECK_EVENTUALLY(pair_is_up(&b, UID_A), PAIR_WAIT_MS);
    int fd = zmtp_connect(&a);
    CHECK_OK(pair_send(&b, UID_A, 1)); /* Holds up the link thread. */
    check_pause(100);
    memcpy(bytes + sizeof(bytes) - (sizeof(heartbeat) - 1), heartbeat, sizeof(heartbeat) - 1);
    CHECK_EQ_I64(send(fd, bytes, sizeof(bytes), MSG_NOSIGNAL), sizeof(bytes));
    check_pause(100);
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    (void)close(fd);
    CHECK_OK(pair_send(&b, UID_A, 1));
    CHECK_EVENTUALLY(atomic_load(&a.received) == 2, PAIR_WAIT_MS);
    trp_link_destroy(&a.link);
    trp_link_destroy(&b.link);
}

/* ---- shortages -------------------------------------------------------------------------------- */

/* Starts a link in a child process with that limit of threads or descriptors.
 * The result of the start, or -1 if the child has crashed. */
static int start_with_limit(bool is_threads, rlim_t limit)
{
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        const struct rlimit tight = {limit, limit};
        pair_end_t a;
        pair_prepare(&a, UID_A);
        if (is_threads && geteuid() == 0) {
            (void)!setuid(NOBODY_UID); /* The limit does not bind root. */
        }
        (void)(is_threads ? setrlimit(RLIMIT_NPROC, &tight) : setrlimit(RLIMIT_NOFILE, &tight));
        troupe_err_t err = pair_start(&a);
        trp_link_destroy(&a.link);
        _exit((int)err);
    }
    REQUIRE(waitpid(child, &status, 0) == child);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void a_start_without_descriptors_returns_an_error(void)
{
    int first = dup(STDERR_FILENO);
    (void)close(first);
    CHECK_EQ_I64(start_with_limit(false, (rlim_t)first), TROUPE_ESYSTEM);
    for (rlim_t left = 1; left < 24; left++) {
        int result = start_with_limit(false, (rlim_t)first + left);
        CHECK(result == TROUPE_OK || result == TROUPE_ESYSTEM);
    }
    CHECK_EQ_I64(start_with_limit(false, (rlim_t)first + 32), TROUPE_OK);
}

static void a_start_without_threads_returns_an_error(void)
{
    for (rlim_t limit = 1; limit < 6; limit++) {
        int result = start_with_limit(true, limit);
        CHECK(result == TROUPE_OK || result == TROUPE_ESYSTEM);
    }
}

/* ---- sandboxes -------------------------------------------------------------------------------- */

/* Makes a system call fail, unless its second argument is `allowed`. Returns false under an emulator. */
static bool deny_call(uint32_t number, uint32_t allowed)
{
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, number, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[1])),
        BPF_JUMP(BPF_JMP | BPF_JEQ, allowed, 1, 0),
        BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog filter = {TRP_ARRAY_LEN(steps), steps};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

static void check_start_without(uint32_t call, uint32_t allowed, troupe_err_t expected)
{
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        pair_end_t a;
        pair_prepare(&a, UID_A);
        if (allowed == SCHED_OTHER) {
            /* glibc passes this policy on to new threads, and the kernel does not. */
            (void)pthread_setschedparam(pthread_self(), SCHED_OTHER | SCHED_RESET_ON_FORK, &(struct sched_param){0});
        }
        if (!deny_call(call, allowed)) {
            _exit((int)expected);
        }
        troupe_err_t err = pair_start(&a);
        trp_link_destroy(&a.link);
        _exit((int)err);
    }
    REQUIRE(waitpid(child, &status, 0) == child);
    CHECK_EQ_I64(WIFEXITED(status) ? WEXITSTATUS(status) : -1, expected);
}

static void a_start_without_scheduling_calls_returns_an_error(void)
{
    check_start_without(SYS_sched_setscheduler, UINT32_MAX, TROUPE_ESYSTEM);
    check_start_without(SYS_sched_getparam, UINT32_MAX, TROUPE_ESYSTEM);
}

/* The filter stands for the privilege that a real-time policy needs. */
static void a_thread_whose_policy_is_not_inherited_can_start_a_link(void)
{
    if (syscall(SYS_sched_getscheduler, 0) == SCHED_OTHER) {
        check_start_without(SYS_sched_setscheduler, SCHED_OTHER, TROUPE_OK);
    }
}

static void a_start_opens_no_file(void)
{
    check_start_without(SYS_openat, UINT32_MAX, TROUPE_OK);
}

/* ---- what a handover assumes (direct/handover.h) --------------------------------------------- */

/* Returns the descriptor of the monitor's next event, which must be that one. */
static int await_event(void *monitor, uint16_t wanted)
{
    trp_monitor_event_t event = {0};
    REQUIRE(CHECK_WAIT(trp_monitor_next(monitor, &event), PAIR_WAIT_MS));
    CHECK_EQ_U64(event.event, wanted);
    return (int)event.value;
}

/* Sends a header above the other end's limit, and spins until ZeroMQ has closed that end's descriptor. */
static void check_drop(int from, int zmq_fd, void *monitor)
{
    const uint64_t end = trp_clock_now() + trp_clock_from_ms(PAIR_WAIT_MS);
    uint8_t header[TRP_ZMTP_HEADER_SIZE_MAX];
    trp_monitor_event_t event = {0};
    CHECK_EQ_I64(send(from, header, trp_zmtp_put_header(header, INT32_MAX), MSG_NOSIGNAL), sizeof(header));
    while (fcntl(zmq_fd, F_GETFD) >= 0) {
        REQUIRE(trp_clock_now() < end);
    }
    CHECK_TRUE(trp_monitor_next(monitor, &event));
    CHECK_EQ_U64(event.event, ZMQ_EVENT_DISCONNECTED);
    CHECK_EQ_I64(event.value, zmq_fd);
}

static void an_oversized_header_is_reported_before_a_close_without_shutdown(void)
{
    static const char *const names[] = {"inproc://router", "inproc://dealer"};
    void *context = zmq_ctx_new();
    void *sockets[] = {zmq_socket(context, ZMQ_ROUTER), zmq_socket(context, ZMQ_DEALER)};
    void *monitors[] = {zmq_socket(context, ZMQ_PAIR), zmq_socket(context, ZMQ_PAIR)};
    char text[64];
    for (size_t i = 0; i < 2; i++) {
        (void)zmq_setsockopt(sockets[i], ZMQ_MAXMSGSIZE, &(int64_t){1000}, sizeof(int64_t));
        (void)zmq_setsockopt(sockets[i], ZMQ_RECONNECT_IVL, &(int){-1}, sizeof(int));
        (void)zmq_socket_monitor(sockets[i], names[i],
                                 ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_CONNECTED | ZMQ_EVENT_DISCONNECTED);
        REQUIRE(zmq_connect(monitors[i], names[i]) == 0);
    }
    REQUIRE(zmq_bind(sockets[0], "tcp://127.0.0.1:*") == 0);
    (void)zmq_getsockopt(sockets[0], ZMQ_LAST_ENDPOINT, text, &(size_t){sizeof(text)});
    REQUIRE(zmq_connect(sockets[1], text) == 0 && zmq_send(sockets[1], "x", 1, 0) == 1);
    const int fds[] = {await_event(monitors[0], ZMQ_EVENT_ACCEPTED), await_event(monitors[1], ZMQ_EVENT_CONNECTED)};
    const int copies[] = {dup(fds[0]), dup(fds[1])};
    REQUIRE(zmq_recv(sockets[0], text, sizeof(text), 0) > 0);
    for (size_t i = 0; i < 2; i++) {
        check_drop(copies[1 - i], fds[i], monitors[i]);
        (void)zmq_socket_monitor(sockets[i], NULL, 0);
        (void)zmq_close(monitors[i]);
        (void)zmq_close(sockets[i]);
    }
    (void)zmq_ctx_term(context);
    for (size_t i = 0; i < 2; i++) {
        CHECK_EQ_I64(send(copies[i], "y", 1, MSG_NOSIGNAL), 1);
        REQUIRE(poll(&(struct pollfd){copies[1 - i], POLLIN, 0}, 1, PAIR_WAIT_MS) == 1);
        CHECK(recv(copies[1 - i], text, sizeof(text), 0) == 1 && text[0] == 'y');
    }
    (void)close(copies[0]);
    (void)close(copies[1]);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_start_without_scheduling_calls_returns_an_error),
    CHECK_CASE(a_thread_whose_policy_is_not_inherited_can_start_a_link),
    CHECK_CASE(a_start_opens_no_file),
    CHECK_CASE(a_start_without_descriptors_returns_an_error),
    CHECK_CASE(a_start_without_threads_returns_an_error),
    CHECK_CASE(an_interrupted_send_is_repeated),
    CHECK_CASE(a_refusal_just_before_a_send_is_heard),
    CHECK_CASE(messages_back_on_a_data_lane_end_the_session),
    CHECK_CASE(an_endless_message_of_an_unverified_peer_is_cut_off),
    CHECK_CASE(an_endless_answer_of_a_dialled_address_is_cut_off),
    CHECK_CASE(a_heartbeat_behind_unread_messages_and_a_reset_is_survived),
    CHECK_CASE(an_oversized_header_is_reported_before_a_close_without_shutdown),
};

CHECK_MAIN("link.libzmq", cases)
