/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A service with an event loop of its own that takes a node in. The loop waits for a timer of its own
 * and for an inbox, whose descriptor is readable while messages wait; nothing of the service's
 * structure has to change. */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define TICKS 5

static void must_sys(int result, const char *what)
{
    if (result < 0) {
        perror(what);
        exit(EXIT_FAILURE);
    }
}

/* ---- an actor that sends to the inbox every 10 ms --------------------------------------------------- */

typedef struct ticker {
    troupe_ref_t inbox;
} ticker_t;

static troupe_err_t ticker_init(troupe_actor_t *self, void *state, const void *args)
{
    ticker_t *ticker = state;
    ticker->inbox = *(const troupe_ref_t *)args;
    return troupe_timer_every(self, 1, 10, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t ticker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    ticker_t *ticker = state;
    (void)message; /* Only the timer sends. */
    return troupe_tell(self, ticker->inbox, TROUPE_TYPE_TEXT, "tick", 4);
}

static const troupe_behavior_t ticker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "ticker",
    .state_size = sizeof(ticker_t),
    .init = ticker_init,
    .receive = ticker_receive,
};

/* ---- the service's loop ------------------------------------------------------------------------------ */

typedef struct service {
    int epoll_fd;
    int timer_fd;
    troupe_inbox_t *inbox;
    unsigned timer_ticks;
    unsigned actor_ticks;
} service_t;

static void service_watch(service_t *service, int fd)
{
    struct epoll_event event = {.events = EPOLLIN, .data.fd = fd};
    must_sys(epoll_ctl(service->epoll_fd, EPOLL_CTL_ADD, fd, &event), "epoll_ctl");
}

static void service_open(service_t *service, troupe_inbox_t *inbox)
{
    struct itimerspec every_7_ms = {{0, 7000000}, {0, 7000000}};
    service->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    service->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
    must_sys(service->epoll_fd, "epoll_create1");
    must_sys(service->timer_fd, "timerfd_create");
    must_sys(timerfd_settime(service->timer_fd, 0, &every_7_ms, NULL), "timerfd_settime");
    service->inbox = inbox;
    service_watch(service, service->timer_fd);
    service_watch(service, troupe_inbox_fd(service->inbox));
}

static void service_on_timer(service_t *service)
{
    uint64_t expirations = 0;
    if (read(service->timer_fd, &expirations, sizeof(expirations)) == sizeof(expirations) &&
        service->timer_ticks < TICKS) {
        service->timer_ticks += 1;
    }
}

/* Takes all that waits: with a time-out of 0 the inbox never blocks. */
static void service_on_inbox(service_t *service)
{
    troupe_letter_t *letter = NULL;
    while (troupe_inbox_receive(service->inbox, 0, &letter) == TROUPE_OK) {
        if (service->actor_ticks < TICKS) {
            service->actor_ticks += 1;
        }
        troupe_letter_free(&letter);
    }
}

static void service_run(service_t *service)
{
    while (service->timer_ticks < TICKS || service->actor_ticks < TICKS) {
        struct epoll_event events[8];
        int len = epoll_wait(service->epoll_fd, events, 8, 10000);
        must_sys(len, "epoll_wait");
        if (len == 0) {
            fprintf(stderr, "nothing happens\n");
            exit(EXIT_FAILURE);
        }
        for (int i = 0; i < len; i++) {
            if (events[i].data.fd == service->timer_fd) {
                service_on_timer(service);
            } else {
                service_on_inbox(service);
            }
        }
    }
}

static troupe_err_t count_ticks(const troupe_joined_t *member)
{
    const troupe_ref_t inbox = troupe_inbox_ref(member->inbox);
    TROUPE_TRY(troupe_node_spawn(member->node, &ticker_behavior,
                                 TROUPE_WITH(spawn, .args = &inbox, .args_size = sizeof(inbox)),
                                 NULL));

    service_t service = {0};
    service_open(&service, member->inbox);
    service_run(&service);
    printf("%u ticks of the timer, %u of the actor\n", service.timer_ticks, service.actor_ticks);
    close(service.timer_fd);
    close(service.epoll_fd);
    return TROUPE_OK;
}

int main(void)
{
    troupe_joined_t *member = NULL;
    if (troupe_join(NULL, &member) != TROUPE_OK) { /* Without seeds, the node runs alone. */
        return EXIT_FAILURE;
    }
    troupe_err_t err = count_ticks(member);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
