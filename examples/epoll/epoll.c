/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A service with its own event loop, which joins a cluster as a guest. It prints the topic "news", and publishes the
 * ticks of a timer. The loop blocks only in epoll_wait.
 *
 *     troupe node --node.bind=127.0.0.1:7001
 *     epoll 127.0.0.1:7001
 *     troupe sub ticks
 *     troupe pub news hello
 *
 * Restart the server, and the service comes back. The descriptors and the subscription stay, and an outage looks
 * like a slow receiver. The loop only reports what the outage has lost. */

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define TICK_NS 200000000
/* Without a bound, a flood of messages would keep the loop from its other descriptors. */
#define MESSAGES_PER_TURN_MAX 64
/* troupe_main has the same exit code for a guest whose stop has lost messages. */
#define EXIT_MESSAGES_LOST 4

typedef struct service {
    troupe_joined_t *member;
    int epoll_fd;
    int signal_fd;
    int timer_fd;
    int port_fd; /* The port owns it. */
    uint64_t ticks_due;
    uint64_t ticks_sent;
} service_t;

/* Turns the result of a system call into an error for TROUPE_TRY. */
static troupe_err_t check_system(int result, const char *what)
{
    if (result < 0) {
        perror(what);
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

static troupe_err_t service_watch(const service_t *service, int operation, int fd, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.fd = fd};
    return check_system(epoll_ctl(service->epoll_fd, operation, fd, &event), "epoll_ctl");
}

/* Opens the descriptors that the service would also have without a node. */
static troupe_err_t service_open(service_t *service)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    TROUPE_TRY(check_system(sigprocmask(SIG_BLOCK, &signals, NULL), "sigprocmask"));
    service->signal_fd = signalfd(-1, &signals, SFD_CLOEXEC);
    TROUPE_TRY(check_system(service->signal_fd, "signalfd"));

    const struct itimerspec period = {{0, TICK_NS}, {0, TICK_NS}};
    service->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
    TROUPE_TRY(check_system(service->timer_fd, "timerfd_create"));
    TROUPE_TRY(
        check_system(timerfd_settime(service->timer_fd, 0, &period, NULL), "timerfd_settime"));

    service->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    TROUPE_TRY(check_system(service->epoll_fd, "epoll_create1"));
    TROUPE_TRY(service_watch(service, EPOLL_CTL_ADD, service->signal_fd, EPOLLIN));
    return service_watch(service, EPOLL_CTL_ADD, service->timer_fd, EPOLLIN);
}

static void service_close(const service_t *service)
{
    close(service->epoll_fd);
    close(service->timer_fd);
    close(service->signal_fd);
}

/* The port's descriptor is readable whenever the port may send, so the loop watches it only while ticks are due. */
static troupe_err_t service_on_timer(service_t *service)
{
    uint64_t expirations = 0;
    if (read(service->timer_fd, &expirations, sizeof(expirations)) != sizeof(expirations)) {
        return TROUPE_OK;
    }
    service->ticks_due += expirations;
    return service_watch(service, EPOLL_CTL_MOD, service->port_fd, EPOLLIN);
}

static troupe_err_t service_send(service_t *service)
{
    for (int i = 0; i < MESSAGES_PER_TURN_MAX; i++) {
        if (service->ticks_sent == service->ticks_due) {
            return service_watch(service, EPOLL_CTL_MOD, service->port_fd, 0);
        }
        char text[32];
        int size = snprintf(text, sizeof(text), "tick %" PRIu64, service->ticks_sent + 1);
        troupe_err_t err = troupe_port_publish(service->member->port, "ticks", TROUPE_TYPE_TEXT,
                                               text, (size_t)size, 0);
        if (err == TROUPE_EFULL) {
            /* A subscriber is behind, or the guest is away. The descriptor says when to try again. */
            printf("%s waits\n", text);
            break;
        }
        TROUPE_TRY(err);
        service->ticks_sent += 1;
    }
    return TROUPE_OK;
}

/* If letters are left, the inbox's descriptor stays readable, and a later turn takes them. */
static troupe_err_t service_receive(const service_t *service)
{
    for (int i = 0; i < MESSAGES_PER_TURN_MAX; i++) {
        troupe_letter_t *letter = NULL;
        troupe_err_t err = troupe_inbox_receive(service->member->inbox, 0, &letter);
        if (err == TROUPE_EAGAIN) {
            break;
        }
        TROUPE_TRY(err);
        const troupe_message_t *message = troupe_letter_message(letter);
        troupe_outage_t outage;
        if (troupe_outage_read(service->member->node, message, &outage) && !outage.is_away) {
            printf("back after %" PRIu64 " ms; %" PRIu64 " ticks are lost\n", outage.away_ms,
                   outage.lost);
        } else if (message->type.id == TROUPE_TYPE_TEXT.id) {
            printf("news: %.*s\n", (int)message->size, (const char *)message->body);
        }
        troupe_letter_free(&letter);
    }
    return TROUPE_OK;
}

/* Runs until a signal arrives. If several descriptors are ready, epoll reports them in turn. */
static troupe_err_t service_run(service_t *service)
{
    TROUPE_TRY(troupe_inbox_subscribe(service->member->inbox, "news", NULL));
    TROUPE_TRY(
        troupe_outage_subscribe(service->member->node, troupe_inbox_ref(service->member->inbox)));
    TROUPE_TRY(troupe_port_fd(service->member->port, &service->port_fd));
    TROUPE_TRY(
        service_watch(service, EPOLL_CTL_ADD, troupe_inbox_fd(service->member->inbox), EPOLLIN));
    TROUPE_TRY(service_watch(service, EPOLL_CTL_ADD, service->port_fd, 0));
    for (;;) {
        struct epoll_event event;
        int len = epoll_wait(service->epoll_fd, &event, 1, -1);
        if (len < 0 && errno == EINTR) {
            continue; /* The process was paused. */
        }
        TROUPE_TRY(check_system(len, "epoll_wait"));
        if (event.data.fd == service->signal_fd) {
            return TROUPE_OK;
        }
        if (event.data.fd == service->timer_fd) {
            TROUPE_TRY(service_on_timer(service));
        } else if (event.data.fd == service->port_fd) {
            TROUPE_TRY(service_send(service));
        } else {
            TROUPE_TRY(service_receive(service));
        }
    }
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: epoll SEED\n");
        return EXIT_FAILURE;
    }
    setlinebuf(stdout);
    service_t service = {0};
    if (service_open(&service) != TROUPE_OK) {
        return EXIT_FAILURE;
    }
    troupe_err_t err = troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &service.member);
    if (err == TROUPE_OK) {
        err = service_run(&service);
    }
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    service_close(&service);
    troupe_err_t leave_err = troupe_leave(&service.member);
    if (err == TROUPE_OK && leave_err == TROUPE_ETIMEOUT) {
        return EXIT_MESSAGES_LOST;
    }
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
