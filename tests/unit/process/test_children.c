/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Child processes: the signal mask of a program that a job starts, and a forked child's calls on its parent's node. */

#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/memory.h"
#include "node/node_private.h"
#include "support/check.h"

#define WAIT_S 20u
#define WAIT_MS (WAIT_S * 1000u)

static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;
static troupe_letter_t *letter;
static troupe_actor_t *actor;
static troupe_work_fn job;
static _Atomic bool is_done;

static void create(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    REQUIRE_OK(troupe_node_create(&options, &node));
}

static void start(void)
{
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, WAIT_MS));
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "news", NULL));
}

static void publish_and_receive(void)
{
    troupe_letter_free(&letter);
    CHECK_OK(troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "a", 1, WAIT_MS));
    CHECK_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
}

static void finish(void)
{
    troupe_letter_free(&letter);
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_node_destroy(&node);
}

static int status_of_child(void (*run)(void))
{
    int status = -1;
    pid_t child = fork();
    if (child == 0) {
        check_begin_child();
        (void)alarm(WAIT_S);
        run();
        _exit(0);
    }
    CHECK_EQ_I64(waitpid(child, &status, 0), child);
    return status;
}

static void run_in_child(void (*run)(void))
{
    CHECK_EQ_I64(status_of_child(run), 0);
}

static troupe_err_t ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                           const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

/* ---- signals --------------------------------------------------------------------------------- */

static troupe_err_t job_done(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_err_t result,
                             void *context TRP_UNUSED)
{
    is_done = true;
    return result;
}

static troupe_err_t job_begin(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_offload(self, job, job_done, NULL);
}

static const troupe_behavior_t offloader = {
    .size = sizeof(offloader), .name = "offloader", .init = job_begin, .receive = ignore};

static void run_job(troupe_node_t *on, troupe_work_fn work)
{
    job = work;
    is_done = false;
    CHECK_OK(troupe_node_spawn(on, &offloader, NULL, NULL));
    CHECK_EVENTUALLY(is_done, WAIT_MS);
}

static troupe_err_t start_and_terminate_a_program(void *context TRP_UNUSED)
{
    char *words[] = {(char[]){"sleep"}, (char[]){"10"}, NULL};
    pid_t child = 0;
    int status = 0;
    if (CHECK_EQ_I64(posix_spawnp(&child, words[0], NULL, NULL, words, environ), 0)) {
        CHECK(kill(child, SIGTERM) == 0 && waitpid(child, &status, 0) == child);
        CHECK_EQ_I64(status, SIGTERM);
    }
    return TROUPE_OK;
}

static troupe_err_t raise_deadly_signals(void *context TRP_UNUSED)
{
    int ends[2];
    CHECK(pipe(ends) == 0 && close(ends[0]) == 0 && write(ends[1], "a", 1) < 0 && close(ends[1]) == 0);
    CHECK_EQ_I64(kill(getpid(), SIGTERM), 0);
    return TROUPE_OK;
}

static void a_program_that_a_job_starts_ends_at_sigterm(void)
{
    create();
    start();
    run_job(node, start_and_terminate_a_program);
    finish();
}

static void check_signalfd(bool blocks_before_start)
{
    sigset_t signals;
    struct signalfd_siginfo info;
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGTERM);
    (void)pthread_sigmask(blocks_before_start ? SIG_BLOCK : SIG_UNBLOCK, &signals, NULL);
    create();
    start();
    (void)pthread_sigmask(SIG_BLOCK, &signals, NULL);
    int fd = signalfd(-1, &signals, SFD_NONBLOCK);
    run_job(node, raise_deadly_signals);
    CHECK(read(fd, &info, sizeof(info)) > 0);
    (void)close(fd);
    finish();
    (void)pthread_sigmask(SIG_UNBLOCK, &signals, NULL);
}

static void a_job_takes_no_signal_that_the_program_blocks(void)
{
    check_signalfd(true);
    check_signalfd(false);
}

static troupe_work_fn last_job;

/* system() ignores SIGINT in the whole process while it waits. */
static troupe_err_t interrupt_during_system(void *context TRP_UNUSED)
{
    /* NOLINTNEXTLINE(cert-env33-c,concurrency-mt-unsafe): programs do this. */
    CHECK_EQ_I64(system("kill -INT $PPID"), 0);
    return TROUPE_OK;
}

static troupe_err_t main_setup(troupe_node_t *own, troupe_config_t *config TRP_UNUSED, void *user TRP_UNUSED)
{
    run_job(own, start_and_terminate_a_program);
    run_job(own, last_job);
    return TROUPE_OK;
}

static void run_main(void)
{
    char folder[] = "/tmp/troupe-children-XXXXXX";
    char flag[64];
    CHECK(mkdtemp(folder) != NULL);
    (void)snprintf(flag, sizeof(flag), "--admin.socket=%s/socket", folder);
    CHECK_EQ_I64(
        troupe_main(3, (char *[]){(char[]){"test"}, (char[]){"--log.level=error"}, flag, NULL}, main_setup, NULL), 0);
    (void)rmdir(folder);
}

static void under_troupe_main_sigterm_ends_a_jobs_program_and_stops_the_node_in_order(void)
{
    last_job = raise_deadly_signals;
    run_in_child(run_main);
}

static void under_troupe_main_a_job_in_system_does_not_swallow_sigint(void)
{
    last_job = interrupt_during_system;
    run_in_child(run_main);
}

static troupe_err_t open_port_and_leave(troupe_node_t *own, troupe_config_t *config, void *calls)
{
    (void)config;
    *(uint32_t *)calls = 1;
    CHECK_OK(troupe_port_open(own, &port));
    return troupe_node_leave(own);
}

static void note_before_stop(troupe_node_t *own, void *calls)
{
    CHECK_LT_U64(troupe_node_state(own), TROUPE_NODE_STOPPING);
    CHECK_EQ_U64((*(uint32_t *)calls)++, 1);
}

static void note_after_stop(troupe_node_t *own, void *calls)
{
    CHECK_EQ_U64(troupe_node_state(own), TROUPE_NODE_STOPPED);
    CHECK_EQ_U64((*(uint32_t *)calls)++, 2);
    node = own;
}

static void run_main_with_a_port(void)
{
    uint32_t calls = 0;
    const troupe_main_options_t options = {sizeof(options), open_port_and_leave, note_before_stop, note_after_stop,
                                           .user = &calls};
    char *words[] = {(char[]){"test"}, (char[]){"--log.level=error"}, (char[]){"--admin.socket=none"}, NULL};
    CHECK_EQ_I64(troupe_main_with(3, words, &options), 0);
    CHECK_EQ_U64(calls, 3);
    /* A thread has found the log on, and finishes its record only now. */
    trp_log_t *log = &trp_node_of(node)->log;
    CHECK(log->sink != NULL && !trp_log_is_on(log, TROUPE_LOG_USER, TROUPE_LOG_ERROR));
    log->sink(&(troupe_log_record_t){.level = TROUPE_LOG_ERROR, .event = "late"}, log->user);
    CHECK_EQ_U64(troupe_node_state(node), TROUPE_NODE_STOPPED);
    CHECK_ERR(troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_ESTOPPED);
    troupe_port_close(&port);
}

static void troupe_main_tells_of_its_stop_and_keeps_the_node_for_an_open_port(void)
{
    run_in_child(run_main_with_a_port);
}

static void run_main_with(troupe_setup_fn setup)
{
    char *words[] = {(char[]){"test"}, (char[]){"--log.level=warn"}, (char[]){"--admin.socket=none"}, NULL};
    CHECK_EQ_I64(troupe_main(3, words, setup, NULL), 0);
}

/* Some libraries start threads before main, and those block no signal. */
static pthread_t early_thread;

static void *idle(void *unused)
{
    while (pause() < 0) {
    }
    return unused;
}

static troupe_err_t interrupt_for_ever(troupe_node_t *own TRP_UNUSED, troupe_config_t *config TRP_UNUSED,
                                       void *user TRP_UNUSED)
{
    while (pthread_kill(early_thread, SIGINT) == 0) {
        (void)usleep(100000);
    }
    return TROUPE_OK;
}

static void run_main_whose_setup_hangs(void)
{
    CHECK_EQ_I64(pthread_create(&early_thread, NULL, idle, NULL), 0);
    run_main_with(interrupt_for_ever);
}

static void troupe_main_gets_an_early_threads_signals_and_the_second_ends_its_setup(void)
{
    const int status = status_of_child(run_main_whose_setup_hangs);
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == 1);
}

static troupe_err_t hang_up_and_terminate(troupe_node_t *own TRP_UNUSED, troupe_config_t *config TRP_UNUSED,
                                          void *user TRP_UNUSED)
{
    CHECK(raise(SIGPIPE) == 0 && kill(getpid(), SIGHUP) == 0 && kill(getpid(), SIGTERM) == 0);
    return TROUPE_OK;
}

static volatile sig_atomic_t hang_ups;

static void count_hang_up(int number TRP_UNUSED)
{
    hang_ups = hang_ups + 1;
}

static void run_main_and_go_on(void)
{
    sigset_t mask;
    (void)sigemptyset(&mask);
    (void)sigaddset(&mask, SIGINT);
    CHECK(pthread_sigmask(SIG_SETMASK, &mask, NULL) == 0 && signal(SIGPIPE, SIG_DFL) != SIG_ERR &&
          signal(SIGHUP, count_hang_up) != SIG_ERR);
    const uint64_t begun_ns = trp_clock_now();
    run_main_with(hang_up_and_terminate);
    CHECK(pthread_sigmask(SIG_BLOCK, NULL, &mask) == 0 && sigismember(&mask, SIGINT) == 1);
    CHECK(raise(SIGHUP) == 0 && hang_ups == 1);
    /* A repeated SIGTERM is still ignored within a second of the first, and a later one ends the process. */
    const pid_t child = fork();
    while (child == 0 && hang_ups == 1 && raise(SIGTERM) == 0) {
        (void)usleep(10000);
    }
    int status = 0;
    CHECK(child > 0 && waitpid(child, &status, 0) == child && status == SIGTERM);
    CHECK_GE_U64(trp_clock_now() - begun_ns, TRP_NS_PER_S);
}

static void troupe_main_gives_the_signals_back(void)
{
    run_in_child(run_main_and_go_on);
}

/* ---- the log --------------------------------------------------------------------------------- */

static troupe_err_t fill_the_log(troupe_node_t *own, troupe_config_t *config TRP_UNUSED, void *user TRP_UNUSED)
{
    const int before = dup(STDERR_FILENO);
    int ends[2];
    char text[1024] = "";
    CHECK(pipe(ends) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 && dup2(ends[1], STDERR_FILENO) >= 0);
    for (int i = 0; i < 50000; i++) {
        troupe_logf(own, TROUPE_LOG_WARN, "unread", "i=%d", i);
    }
    for (char old[1024]; read(ends[0], old, sizeof(old)) > 0;) {
    }
    troupe_logf(own, TROUPE_LOG_WARN, "resumed", "i=%d", 0);
    CHECK(dup2(before, STDERR_FILENO) >= 0 && read(ends[0], text, sizeof(text) - 1) > 0);
    CHECK(strstr(text, "log.dropped records=") != NULL && strstr(text, "resumed") != NULL);
    return troupe_node_leave(own);
}

static void run_main_with_an_unread_log(void)
{
    run_main_with(fill_the_log);
}

static void troupe_main_drops_and_counts_records_while_nobody_reads_its_log(void)
{
    run_in_child(run_main_with_an_unread_log);
}

static void run_a_node_with_an_unread_log(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.log = troupe_log_to_stderr;
    options.log_level = TROUPE_LOG_WARN;
    troupe_log_to_stderr(NULL, NULL);
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    CHECK_OK(fill_the_log(node, NULL, NULL));
    finish();
}

static void an_embedded_node_drops_and_counts_records_while_nobody_reads_stderr(void)
{
    run_in_child(run_a_node_with_an_unread_log);
}

/* ---- fork ------------------------------------------------------------------------------------ */

static void call_the_parents_node(void)
{
    CHECK_EQ_I64(troupe_inbox_fd(inbox), -1);
    troupe_ref_t ref = troupe_inbox_ref(inbox);
    troupe_stats_t stats = {.size = sizeof(stats)};
    troupe_producer_t *producer = NULL;
    troupe_topic_t topic;
    const uint32_t long_ms = 2 * WAIT_MS;
    CHECK_ERR(troupe_port_tell(port, ref, ref, TROUPE_TYPE_TEXT, "a", 1, long_ms), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "a", 1, long_ms), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_flush(port, long_ms), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_receive(inbox, long_ms, &letter), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_ask(inbox, ref, TROUPE_TYPE_TEXT, "a", 1, long_ms, &letter), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_subscribe(inbox, "more", NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_open(node, &port), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_open(node, NULL, &inbox), TROUPE_EINVAL);
    CHECK_ERR(troupe_producer_open(node, "orders", 0, &producer), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_open(node, "a", 1, NULL, &topic), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_node_spawn(node, &offloader, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_lookup(node, "/user", &ref), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_stats(node, long_ms, &stats), TROUPE_EINVAL);
    CHECK_ERR(troupe_cluster_found(node), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_wait_up(node, long_ms), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_leave(node), TROUPE_EINVAL);
    CHECK_ERR(troupe_node_stop(node, long_ms), TROUPE_EINVAL);
    CHECK_EQ_I64(troupe_node_state(node), TROUPE_NODE_STOPPED);
    finish();
    CHECK(node == NULL && port == NULL && inbox == NULL && letter == NULL);
}

static void a_forked_child_is_refused_and_the_parent_goes_on(void)
{
    create();
    start();
    publish_and_receive();
    run_in_child(call_the_parents_node);
    publish_and_receive();
    finish();
}

static void tell_as_the_parents_actor(void)
{
    CHECK_ERR(troupe_tell(actor, troupe_inbox_ref(inbox), TROUPE_TYPE_TEXT, "a", 1), TROUPE_ETHREAD);
}

static troupe_err_t forker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    actor = self;
    run_in_child(tell_as_the_parents_actor);
    return TROUPE_OK;
}

static void a_child_of_a_callback_is_not_the_actor(void)
{
    static const troupe_behavior_t forker = {
        .size = sizeof(forker), .name = "forker", .init = forker_init, .receive = ignore};
    create();
    start();
    CHECK_OK(troupe_node_spawn(node, &forker, NULL, NULL));
    finish();
}

static void start_and_use(void)
{
    start();
    publish_and_receive();
    finish();
}

static void a_daemon_starts_a_node_that_was_created_before_its_fork(void)
{
    create();
    run_in_child(start_and_use);
    finish();
}

/* Returns a socket that holds a port without listening, so that the port goes to no other test. */
static int reserve_port(uint32_t *ret_port)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(at);
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    CHECK(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0 &&
          bind(fd, (struct sockaddr *)&at, size) == 0 && getsockname(fd, (struct sockaddr *)&at, &size) == 0);
    *ret_port = ntohs(at.sin_port);
    return fd;
}

static void a_node_comes_back_while_a_forked_worker_lives(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    char folder[] = "/tmp/troupe-children-XXXXXX";
    char address[32];
    char monitor[32];
    char path[64];
    uint32_t number = 0;
    uint32_t monitor_number = 0;
    const int reserved[] = {reserve_port(&number), reserve_port(&options.link_direct_port),
                            reserve_port(&monitor_number)};
    (void)snprintf(monitor, sizeof(monitor), "127.0.0.1:%u", monitor_number);
    CHECK(mkdtemp(folder) != NULL);
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", number);
    (void)snprintf(path, sizeof(path), "%s/socket", folder);
    options.bind = address;
    options.monitor_address = monitor;
    options.admin_socket = path;
    options.link_direct = true;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    const pid_t worker = fork();
    if (worker == 0) {
        (void)usleep(WAIT_MS * 1000u);
        _exit(0);
    }
    CHECK_OK(troupe_node_recreate(&options, &node));
    CHECK_OK(troupe_node_start(node));
    CHECK(worker > 0 && kill(worker, SIGKILL) == 0 && waitpid(worker, NULL, 0) == worker);
    finish();
    (void)snprintf(path, sizeof(path), "%s/socket.lock", folder);
    CHECK(unlink(path) == 0 && rmdir(folder) == 0 && close(reserved[0]) == 0 && close(reserved[1]) == 0 &&
          close(reserved[2]) == 0);
}

/* While a thread waits for a signal, Linux shows that signal as not blocked. */
static bool main_thread_waits_for_sighup(void)
{
    char *status = NULL;
    size_t size = 0;
    CHECK_OK(trp_file_read("/proc/self/status", 1 << 16, &status, &size));
    const bool waits = (strtoull(strstr(status, "SigBlk:") + strlen("SigBlk:"), NULL, 16) & 1) == 0;
    trp_free(status);
    return waits;
}

static troupe_err_t sleep_through_a_reload(void *context TRP_UNUSED)
{
    CHECK_EVENTUALLY(main_thread_waits_for_sighup(), WAIT_MS);
    /* NOLINTNEXTLINE(cert-env33-c): the signal must come from another process. */
    FILE *sender = popen("kill -HUP $PPID", "r");
    CHECK_EQ_I64(poll(&(struct pollfd){.fd = fileno(sender), .events = POLLIN}, 1, WAIT_MS), 1);
    CHECK_EQ_I64(pclose(sender), 0);
    CHECK_EQ_I64(kill(getpid(), SIGTERM), 0);
    return TROUPE_OK;
}

static troupe_err_t begin_a_sleeping_job(troupe_node_t *own, troupe_config_t *config TRP_UNUSED, void *user TRP_UNUSED)
{
    static const troupe_behavior_t sleeper = {sizeof(sleeper), "sleeper", .init = job_begin, .receive = ignore};
    job = sleep_through_a_reload;
    return troupe_node_spawn(own, &sleeper, NULL, NULL);
}

static void run_main_with_a_sleeping_job(void)
{
    run_main_with(begin_a_sleeping_job);
}

static void under_troupe_main_a_signal_does_not_interrupt_a_job(void)
{
    run_in_child(run_main_with_a_sleeping_job);
}

static void terminate_on_hang_up(int number TRP_UNUSED)
{
    (void)kill(getpid(), SIGTERM);
}

static troupe_err_t take_over_sighup(troupe_node_t *own TRP_UNUSED, troupe_config_t *config TRP_UNUSED,
                                     void *user TRP_UNUSED)
{
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGHUP};
    timer_t timer;
    sigset_t mask;
    (void)sigemptyset(&mask);
    (void)sigaddset(&mask, SIGHUP);
    CHECK(signal(SIGHUP, terminate_on_hang_up) != SIG_ERR && pthread_sigmask(SIG_UNBLOCK, &mask, NULL) == 0);
    CHECK(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0 &&
          timer_settime(timer, 0, &(struct itimerspec){{10, 0}, {0, 200000000}}, NULL) == 0);
    return TROUPE_OK;
}

static void run_main_with_an_own_handler(void)
{
    run_main_with(take_over_sighup);
}

static void a_setup_can_take_a_signal_over(void)
{
    run_in_child(run_main_with_an_own_handler);
}

static bool reloader_has_handler;
static void (*_Atomic previous_handler)(int);

static void count_and_chain(int number)
{
    count_hang_up(number);
    previous_handler(number);
}

/* Ends the program once SIGHUP has reached this thread. */
static void *reloader_main(void *unused)
{
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGHUP};
    const uint64_t begun_ns = trp_clock_now();
    const struct itimerspec every = {{0, 200000000}, {0, 200000000}};
    timer_t timer;
    sigset_t mask;
    int number = 0;
    (void)sigemptyset(&mask);
    (void)sigaddset(&mask, SIGHUP);
    REQUIRE(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0 && timer_settime(timer, 0, &every, NULL) == 0);
    if (reloader_has_handler) {
        previous_handler = signal(SIGHUP, count_and_chain);
        CHECK(pthread_sigmask(SIG_UNBLOCK, &mask, NULL) == 0);
        while (hang_ups < 5) {
            (void)pause();
        }
        /* The signal must not bounce between the node and this thread. */
        CHECK_GE_U64(trp_clock_now() - begun_ns, 600 * TRP_NS_PER_MS);
    } else {
        CHECK(sigwait(&mask, &number) == 0);
    }
    CHECK(timer_delete(timer) == 0 && kill(getpid(), SIGTERM) == 0);
    return unused;
}

static troupe_err_t start_reloader(troupe_node_t *own TRP_UNUSED, troupe_config_t *config TRP_UNUSED,
                                   void *user TRP_UNUSED)
{
    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, reloader_main, NULL) == 0 && pthread_detach(thread) == 0);
    return TROUPE_OK;
}

static void run_main_with_a_reloader(void)
{
    run_main_with(start_reloader);
}

static void a_thread_of_the_program_gets_sighup_too(void)
{
    run_in_child(run_main_with_a_reloader);
    reloader_has_handler = true;
    run_in_child(run_main_with_a_reloader);
}

static troupe_err_t reset_sigpipe(troupe_node_t *own TRP_UNUSED, troupe_config_t *config TRP_UNUSED,
                                  void *user TRP_UNUSED)
{
    sigset_t mask;
    (void)sigemptyset(&mask);
    (void)sigaddset(&mask, SIGPIPE);
    CHECK(signal(SIGPIPE, SIG_DFL) != SIG_ERR && pthread_sigmask(SIG_UNBLOCK, &mask, NULL) == 0);
    return kill(getpid(), SIGTERM) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

static void run_main_with_the_default_sigpipe(void)
{
    run_main_with(reset_sigpipe);
}

static void a_setup_can_reset_sigpipe(void)
{
    run_in_child(run_main_with_the_default_sigpipe);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_setup_can_reset_sigpipe),
    CHECK_CASE(a_setup_can_take_a_signal_over),
    CHECK_CASE(a_thread_of_the_program_gets_sighup_too),
    CHECK_CASE(under_troupe_main_a_signal_does_not_interrupt_a_job),
    CHECK_CASE(a_program_that_a_job_starts_ends_at_sigterm),
    CHECK_CASE(a_job_takes_no_signal_that_the_program_blocks),
    CHECK_CASE(under_troupe_main_sigterm_ends_a_jobs_program_and_stops_the_node_in_order),
    CHECK_CASE(under_troupe_main_a_job_in_system_does_not_swallow_sigint),
    CHECK_CASE(troupe_main_tells_of_its_stop_and_keeps_the_node_for_an_open_port),
    CHECK_CASE(troupe_main_gets_an_early_threads_signals_and_the_second_ends_its_setup),
    CHECK_CASE(troupe_main_gives_the_signals_back),
    CHECK_CASE(troupe_main_drops_and_counts_records_while_nobody_reads_its_log),
    CHECK_CASE(an_embedded_node_drops_and_counts_records_while_nobody_reads_stderr),
    CHECK_CASE(a_node_comes_back_while_a_forked_worker_lives),
    CHECK_CASE(a_forked_child_is_refused_and_the_parent_goes_on),
    CHECK_CASE(a_child_of_a_callback_is_not_the_actor),
    CHECK_CASE(a_daemon_starts_a_node_that_was_created_before_its_fork),
};

CHECK_MAIN("process.children", cases)
