/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/thread.h"

#include <dirent.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/number.h"

constexpr size_t THREAD_STATUS_SIZE_MAX = 4096;
constexpr size_t THREAD_PATH_SIZE = 48;
constexpr uint64_t THREAD_PRIORITY_AGE_NS = 16 * TRP_NS_PER_MS;
constexpr int THREAD_NICE_RANGE = 40;

uint32_t trp_fork_depth;
static _Atomic pid_t signals_reader;
static _Atomic pid_t signals_passed_to;
static _Atomic uint64_t signals_ignored_until;
static TRP_THREAD_LOCAL struct {
    uint64_t valid_until;
    int niceness;
} thread_priority;

void trp_signals_block(sigset_t *ret_before)
{
    static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS};
    sigset_t blocked;
    (void)sigfillset(&blocked);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        (void)sigdelset(&blocked, faults[i]);
    }
    (void)pthread_sigmask(SIG_SETMASK, &blocked, ret_before);
}

static void signals_on_signal(int number)
{
    /* The program's handler may call this one. A signal that came from the reader must not return to it. */
    if (number == SIGHUP && signals_passed_to == gettid()) {
        signals_passed_to = 0;
        return;
    }

    pid_t reader = 0;
    bool is_sent = false;
    while (!is_sent && reader != signals_reader) { /* A reader may end after another has taken over. */
        reader = signals_reader;
        is_sent = gettid() != reader && syscall(SYS_tgkill, getpid(), reader, number) == 0;
    }

    /* A forked child has no reader, and a reader that has unblocked the signal no longer reads it. */
    if (!is_sent && trp_clock_now() >= signals_ignored_until) {
        (void)sigaction(number, &(struct sigaction){.sa_handler = SIG_DFL}, nullptr);
        (void)raise(number);
    }
}

void trp_signals_forward(const sigset_t *signals)
{
    const struct sigaction action = {.sa_handler = signals_on_signal, .sa_flags = SA_RESTART};
    signals_reader = gettid();
    signals_ignored_until = 0;

    for (int number = 1; number < NSIG; number++) {
        if (sigismember(signals, number) == 1) {
            (void)sigaction(number, &action, nullptr);
        }
    }
}

int trp_signals_wait(const sigset_t *signals, uint64_t deadline_ns)
{
    /* A library that sets SIGPIPE to be ignored discards a pending wake-up, so a wait ends within a second. */
    const uint64_t left_ns = trp_sub_or_zero(deadline_ns, trp_clock_now());
    const struct timespec timeout = {.tv_nsec = (long)trp_min(left_ns, TRP_NS_PER_S - 1)};

    const int number = sigtimedwait(signals, nullptr, &timeout);
    return number > 0 ? number : 0;
}

void trp_signals_wake(void)
{
    (void)syscall(SYS_tgkill, getpid(), (pid_t)signals_reader, SIGPIPE);
}

void trp_signals_restore(int number, const struct sigaction *before, uint64_t until_ns)
{
    const struct sigaction late = {.sa_handler = signals_on_signal, .sa_flags = SA_RESTART};
    const bool is_late = before->sa_handler == SIG_DFL && until_ns > trp_clock_now();
    if (is_late) {
        signals_ignored_until = until_ns;
    }

    (void)sigaction(number, &(struct sigaction){.sa_handler = SIG_IGN}, nullptr);
    signals_reader = 0;
    (void)sigaction(number, is_late ? &late : before, nullptr);
}

/* Reads a thread's status file in /proc. Bit 0 is signal 1. */
static uint64_t signals_blocked_by(const char *path)
{
    char text[THREAD_STATUS_SIZE_MAX] = "";
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0) {
        (void)!read(fd, text, sizeof(text) - 1);
        (void)close(fd);
    }

    const char *line = strstr(text, "\nSigBlk:");
    if (line == nullptr) {
        return 0;
    }
    return strtoull(line + strlen("\nSigBlk:"), nullptr, 16);
}

/* During sigwait, a thread's mask lacks the awaited signals. Jobs and early threads lack SIGTERM too. */
static bool signals_is_wanted_by(long thread, bool has_handler)
{
    char path[THREAD_PATH_SIZE];
    (void)snprintf(path, sizeof(path), "/proc/self/task/%ld/status", thread);
    const uint64_t mask = signals_blocked_by(path);
    const bool blocks_hang_up = (mask & 1u << (SIGHUP - 1)) != 0;
    const bool blocks_term = (mask & 1u << (SIGTERM - 1)) != 0;
    return !blocks_hang_up && (has_handler || blocks_term);
}

/* A second signal to the whole process would interrupt whichever thread the kernel picks, such as a job. */
void trp_signals_pass_hang_up(void)
{
    struct sigaction action = {.sa_handler = SIG_DFL};
    (void)sigaction(SIGHUP, nullptr, &action);
    const bool has_handler =
        action.sa_handler != signals_on_signal && action.sa_handler != SIG_DFL && action.sa_handler != SIG_IGN;

    DIR *threads = opendir("/proc/self/task");
    if (threads == nullptr) {
        return;
    }

    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has this stream.
    for (const struct dirent *entry = readdir(threads); entry != nullptr; entry = readdir(threads)) {
        const long thread = strtol(entry->d_name, nullptr, 10);
        if (thread > 0 && thread != gettid() && signals_is_wanted_by(thread, has_handler)) {
            signals_passed_to = (pid_t)thread;
            (void)syscall(SYS_tgkill, getpid(), thread, SIGHUP);
            break;
        }
    }

    (void)closedir(threads);
}

/* A program may block signals for a signalfd after its node has started. */
static uint64_t signals_of_main_thread(void)
{
    const uint64_t mask = signals_blocked_by("/proc/self/status");
    /* While a thread starts another, it blocks all signals for a moment, up to the last. */
    if (mask >> 63 != 0) {
        return 0;
    }
    return mask;
}

void trp_signals_unblock(sigset_t blocked)
{
    /* A failed write raises these two, and must only return its error. */
    uint64_t kept = signals_of_main_thread() | 1u << (SIGPIPE - 1) | 1u << (SIGXFSZ - 1);
    for (int number = 1; number < NSIG; number++) {
        const bool is_wanted = (kept & 1u) != 0 || sigismember(&blocked, number) == 1;
        kept >>= 1;

        struct sigaction action;
        if (!is_wanted || sigaction(number, nullptr, &action) != 0) {
            continue;
        }

        /* During system(), a job would discard SIGINT. */
        const bool is_harmless = action.sa_handler == signals_on_signal && number != SIGINT;
        if (is_harmless) {
            (void)sigdelset(&blocked, number);
        } else {
            (void)sigaddset(&blocked, number);
        }
    }

    (void)pthread_sigmask(SIG_SETMASK, &blocked, nullptr);
}

int trp_thread_niceness(void)
{
    const uint64_t now = trp_clock_coarse();
    if (now >= thread_priority.valid_until) {
        const int policy = sched_getscheduler(0) & ~SCHED_RESET_ON_FORK;
        int offset = 0;
        if (policy == SCHED_BATCH || policy == SCHED_IDLE) {
            offset = THREAD_NICE_RANGE;
        } else if (policy > SCHED_OTHER) {
            offset = -THREAD_NICE_RANGE;
        }

        thread_priority.niceness = getpriority(PRIO_PROCESS, 0) + offset;
        thread_priority.valid_until = now + THREAD_PRIORITY_AGE_NS;
    }

    return thread_priority.niceness;
}

troupe_err_t trp_thread_start(const char *name, void *(*run)(void *), void *context, pthread_t *ret_thread)
{
    sigset_t before;
    trp_signals_block(&before);
    int failed = pthread_create(ret_thread, nullptr, run, context);
    (void)pthread_sigmask(SIG_SETMASK, &before, nullptr);
    if (failed != 0) {
        return TROUPE_ESYSTEM;
    }

    (void)pthread_setname_np(*ret_thread, name);
    return TROUPE_OK;
}
