/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* When a reader of the link polls for an answer before it sleeps. */

#include "actor/threads/link_wait.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include "base/clock.h"
#include "support/check.h"

static struct fixture {
    trp_runtime_t *runtime;
    trp_link_wait_t *wait;
    int epoll_fd;
    int answer_fd;
    trp_link_waiter_t waiter;
    bool wants_read; /* The link's answer to the begin of a spin. */
    uint32_t reads;
} fixture;

static void begin(bool has_two_processors)
{
    const trp_runtime_options_t options = {.uid = 1, .dispatchers = 1, .has_two_processors = has_two_processors};
    fixture = (struct fixture){.epoll_fd = epoll_create1(EPOLL_CLOEXEC), .answer_fd = eventfd(1, EFD_CLOEXEC)};
    REQUIRE(epoll_ctl(fixture.epoll_fd, EPOLL_CTL_ADD, fixture.answer_fd, &(struct epoll_event){.events = EPOLLIN}) ==
            0);
    REQUIRE_OK(trp_runtime_create(&options, &fixture.runtime));
    fixture.wait = &trp_runtime_core(fixture.runtime)->link_wait;
}

static void end(void)
{
    trp_runtime_destroy(&fixture.runtime);
    close(fixture.answer_fd);
    close(fixture.epoll_fd);
}

static int poll_once(void)
{
    struct epoll_event event;
    return trp_link_wait_poll(fixture.runtime, fixture.epoll_fd, &event, 1, 1, fixture.waiter);
}

/* Every spin writes the end of the pause. */
static bool spins_after_send(uint64_t since_last_us, int events_len)
{
    atomic_store(&fixture.wait->pause_end_ns, 0);
    trp_link_wait_expect(fixture.runtime, since_last_us * TRP_NS_PER_US);
    CHECK_EQ_I64(poll_once(), events_len);
    return atomic_load(&fixture.wait->pause_end_ns) != 0;
}

static void only_a_send_that_follows_another_closely_leads_to_a_spin(void)
{
    begin(true);
    CHECK_FALSE(spins_after_send(1000, 1));
    CHECK(spins_after_send(100, 1));
    CHECK_FALSE(atomic_load(&fixture.wait->expects_answer));
    CHECK_FALSE(spins_after_send(1000, 1));
    end();
}

static void a_node_with_less_than_two_processors_never_spins(void)
{
    begin(false);
    CHECK_FALSE(spins_after_send(100, 1));
    end();
}

static void a_failed_spin_adds_many_times_its_duration_to_the_pause(void)
{
    eventfd_t value = 0;
    begin(true);
    REQUIRE(eventfd_read(fixture.answer_fd, &value) == 0);
    const uint64_t before = trp_clock_now();
    CHECK(spins_after_send(100, 0));
    CHECK(atomic_load(&fixture.wait->pause_end_ns) >= before + 5 * TRP_NS_PER_MS);
    end();
}

static void a_node_does_not_spin_in_a_long_pause(void)
{
    const uint64_t pause_end = trp_clock_now() + 3600 * TRP_NS_PER_S;
    begin(true);
    atomic_store(&fixture.wait->pause_end_ns, pause_end);
    trp_link_wait_expect(fixture.runtime, 100 * TRP_NS_PER_US);
    CHECK_EQ_I64(poll_once(), 1);
    CHECK_EQ_U64(atomic_load(&fixture.wait->pause_end_ns), pause_end);
    end();
}

static void take_answer(void)
{
    eventfd_t value = 0;
    REQUIRE(eventfd_read(fixture.answer_fd, &value) == 0);
}

static void an_asker_spins_twice_as_long(void)
{
    begin(true);
    fixture.waiter = TRP_LINK_WAITER_ASKER;
    take_answer();

    const uint64_t before = trp_clock_now();
    CHECK(spins_after_send(100, 0));
    CHECK_GE_U64(atomic_load(&fixture.wait->pause_end_ns), before + 12 * TRP_NS_PER_MS);
    end();
}

static bool link_read(void *context TRP_UNUSED, trp_dispatcher_t *borrowed TRP_UNUSED, bool is_flooded TRP_UNUSED)
{
    fixture.reads++;
    return false;
}

static bool link_begin_spin(void *context TRP_UNUSED, bool is_dispatcher TRP_UNUSED)
{
    return fixture.wants_read;
}

static uint32_t reads_after_spin(int events_len)
{
    fixture.reads = 0;
    CHECK(spins_after_send(100, events_len));
    return fixture.reads;
}

/* Until that read, no sleeper would notice a frame. */
static void a_spinner_reads_the_link_unless_its_caller_will(void)
{
    static trp_poll_t link_poll, other_poll;
    begin(true);
    REQUIRE(trp_runtime_open_link_wait(fixture.runtime, (trp_link_reading_t){NULL, link_read, link_begin_spin}) >= 0);
    atomic_store(&trp_runtime_core(fixture.runtime)->shared_poll, &link_poll);
    CHECK_EQ_U64(reads_after_spin(1), 0);

    fixture.wants_read = true;
    trp_poll_t *const sources[] = {NULL, &other_poll, &link_poll};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sources); i++) {
        struct epoll_event event = {EPOLLIN, {.ptr = sources[i]}};
        REQUIRE(epoll_ctl(fixture.epoll_fd, EPOLL_CTL_MOD, fixture.answer_fd, &event) == 0);
        CHECK_EQ_U64(reads_after_spin(1), sources[i] != &link_poll);
    }

    take_answer();
    CHECK_EQ_U64(reads_after_spin(0), 1);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(only_a_send_that_follows_another_closely_leads_to_a_spin),
    CHECK_CASE(a_node_with_less_than_two_processors_never_spins),
    CHECK_CASE(a_failed_spin_adds_many_times_its_duration_to_the_pause),
    CHECK_CASE(a_node_does_not_spin_in_a_long_pause),
    CHECK_CASE(an_asker_spins_twice_as_long),
    CHECK_CASE(a_spinner_reads_the_link_unless_its_caller_will),
};

CHECK_MAIN("unit.actor.link_wait", cases)
