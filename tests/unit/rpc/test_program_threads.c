/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of a program's threads that are cancelled, or that have a low priority. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#include "actor/threads/letter_queue.h"
#include "calc.h"
#include "node/node_private.h"
#include "nodes.h"
#include "pubsub/threads/port_publisher.h"
#include "support/check.h"

#define WAIT_MS 30000
#define FOR_EVER_MS 86400000u
#define ROUNDS 20

/* The threads under test use the near node. The far one has a servant that also echoes messages. */
static struct {
    troupe_node_t *near;
    troupe_node_t *far;
    troupe_ref_t echo;
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    troupe_inbox_t *far_inbox;
    troupe_proxy_t *proxies[2]; /* Through the cluster, and through an endpoint. */
    _Atomic uint32_t steps;
} scene;

static troupe_err_t desk_ping(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    return troupe_call_reply(call, NULL);
}

static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_tell(self, message->sender, TROUPE_TYPE_TEXT, "", 0);
}

static void scene_begin(void)
{
    static const calc_desk_methods_t methods = {.ping = desk_ping};
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = desk_receive};
    const troupe_subscribe_options_t everywhere = {.size = sizeof(everywhere), .cluster = true};
    const troupe_servant_t servant = calc_desk_servant(&methods, &behavior);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    char url[NODES_URL_SIZE];
    scene.near = node_up(NULL);
    scene.far = node_up(scene.near);
    REQUIRE_OK(troupe_serve(scene.far, &servant, NULL, &scene.echo));
    REQUIRE_OK(troupe_port_open(scene.near, &scene.port));
    REQUIRE_OK(troupe_inbox_open(scene.near, NULL, &scene.inbox));
    REQUIRE_OK(troupe_inbox_open(scene.far, NULL, &scene.far_inbox));
    REQUIRE_OK(troupe_inbox_subscribe(scene.far_inbox, "news", &everywhere));
    (void)node_endpoint(scene.far, (troupe_endpoint_options_t)TROUPE_ENDPOINT_OPTIONS_INIT, url);
    options.service = &calc_desk_service;
    options.timeout_ms = options.dispatch_timeout_ms = WAIT_MS;
    for (int i = 0; i < 2; i++) {
        options.address = i == 0 ? NULL : url;
        REQUIRE_OK(troupe_proxy_open(i == 0 ? scene.near : NULL, &options, &scene.proxies[i]));
        REQUIRE_OK(troupe_proxy_wait(scene.proxies[i], WAIT_MS));
    }
}

static void scene_end(void)
{
    troupe_proxy_close(&scene.proxies[0]);
    troupe_proxy_close(&scene.proxies[1]);
    troupe_port_close(&scene.port);
    troupe_inbox_close(&scene.inbox);
    troupe_inbox_close(&scene.far_inbox);
    node_end(&scene.far);
    node_end(&scene.near);
}

/* ---- steps of a thread ----------------------------------------------------------------------- */

typedef void (*step_fn)(void);

/* A cancellation skips the frames of the steps. AddressSanitizer would keep their stack poisoned, so they have no
 * variables there. */
static troupe_letter_t *letter;
static troupe_request_t request;

static void step_send(void)
{
    CHECK_OK(troupe_port_publish(scene.port, "news", TROUPE_TYPE_TEXT, "", 0, WAIT_MS));
    CHECK_OK(troupe_inbox_tell(scene.inbox, scene.echo, TROUPE_TYPE_TEXT, "", 0, WAIT_MS));
}

static void step_receive(void)
{
    CHECK_OK(troupe_inbox_receive(scene.inbox, FOR_EVER_MS, &letter));
    troupe_letter_free(&letter);
}

static void step_ask(void)
{
    CHECK_OK(troupe_inbox_ask(scene.inbox, scene.echo, TROUPE_TYPE_TEXT, "", 0, WAIT_MS, &letter));
    troupe_letter_free(&letter);
}

static void step_call(void)
{
    request = calc_request(scene.proxies[scene.steps % 2], CALC_PING, NULL);
    CHECK_OK(troupe_proxy_call(&request, NULL));
}

static bool on_topic(const troupe_topic_info_t *info, void *context)
{
    (void)info;
    (void)context;
    pthread_testcancel();
    return true;
}

static void step_visit(void)
{
    CHECK_OK(troupe_topics_visit(scene.far, on_topic, NULL));
}

static void step_start_and_stop(void)
{
    troupe_node_t *node = node_up(NULL);
    char url[NODES_URL_SIZE];
    (void)node_endpoint(node, (troupe_endpoint_options_t)TROUPE_ENDPOINT_OPTIONS_INIT, url);
    node_end(&node);
}

/* ---- cancellation ---------------------------------------------------------------------------- */

static void *run_with_cancel_pending(void *step)
{
    (void)usleep(1000); /* A thread sends in place of a dispatcher that sleeps. */
    (void)pthread_cancel(pthread_self());
    (*(step_fn *)step)();
    scene.steps++;
    pthread_testcancel();
    return NULL;
}

static void check_step_is_whole(step_fn step)
{
    pthread_t thread;
    void *result = NULL;
    scene.steps = 0;
    REQUIRE(pthread_create(&thread, NULL, run_with_cancel_pending, (void *)&step) == 0);
    REQUIRE(pthread_join(thread, &result) == 0 && result == PTHREAD_CANCELED);
    REQUIRE(scene.steps == 1);
}

static void a_cancelled_thread_completes_its_call(void)
{
    scene_begin();
    for (int i = 0; i < ROUNDS; i++) {
        check_step_is_whole(step_send);
        step_receive();
        CHECK_OK(troupe_inbox_receive(scene.far_inbox, WAIT_MS, &letter));
        troupe_letter_free(&letter);
    }
    check_step_is_whole(step_visit);
    check_step_is_whole(step_start_and_stop);
    check_step_is_whole(scene_end);
}

static void *run_for_ever(void *step)
{
    for (;; scene.steps++) {
        (*(step_fn *)step)();
    }
    return NULL;
}

static void a_cancellation_ends_a_loop_of_calls_that_wait(void)
{
    static step_fn steps[] = {step_receive, step_ask, step_call};
    scene_begin();
    for (int i = 0; i < 3 * ROUNDS; i++) {
        pthread_t thread;
        scene.steps = 0;
        if (steps[i % 3] == step_receive) {
            step_send();
        }
        REQUIRE(pthread_create(&thread, NULL, run_for_ever, (void *)&steps[i % 3]) == 0);
        CHECK_EVENTUALLY(scene.steps > 0, WAIT_MS);
        REQUIRE(pthread_cancel(thread) == 0 && pthread_join(thread, NULL) == 0);
    }
    scene_end();
}

/* ---- priority -------------------------------------------------------------------------------- */

static void *run_in_background(void *runtime)
{
    CHECK(trp_runtime_may_help(runtime));
    REQUIRE(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) == 0);
    CHECK_EVENTUALLY(!trp_runtime_may_help(runtime), WAIT_MS);
    for (int i = 0; i < ROUNDS; i++) {
        step_send();
        step_receive();
        step_call();
        (void)usleep(1000);
        REQUIRE(trp_dispatcher_borrow(runtime, 0) == NULL);
    }
    return NULL;
}

static void a_background_thread_does_no_work_of_the_node(void)
{
    pthread_t thread;
    scene_begin();
    REQUIRE(pthread_create(&thread, NULL, run_in_background, trp_node_runtime(scene.near)) == 0);
    REQUIRE(pthread_join(thread, NULL) == 0);
    scene_end();
}

/* The test holds each mutex, as a thread does that has lost its processor in a call. */
static void a_thread_that_is_preempted_in_a_call_holds_up_no_dispatcher(void)
{
    scene_begin();
    trp_letter_queue_t *queue = (trp_letter_queue_t *)scene.far_inbox; /* Its first member. */
    pthread_mutex_lock(&queue->mutex);
    step_send();
    REQUIRE_OK(troupe_port_flush(scene.port, WAIT_MS));

    trp_port_publisher_t *publisher = scene.port->publisher;
    const uint64_t actor = trp_port_actor(publisher);
    pthread_mutex_lock(&publisher->mutex);
    CHECK_OK(
        trp_runtime_post(publisher->runtime, trp_id_dispatcher(actor), trp_port_on_records, &actor, sizeof(actor)));
    step_ask();
    pthread_mutex_unlock(&publisher->mutex);
    pthread_mutex_unlock(&queue->mutex);

    CHECK_OK(troupe_inbox_receive(scene.far_inbox, WAIT_MS, &letter));
    troupe_letter_free(&letter);
    scene_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_cancelled_thread_completes_its_call),
    CHECK_CASE(a_cancellation_ends_a_loop_of_calls_that_wait),
    CHECK_CASE(a_background_thread_does_no_work_of_the_node),
    CHECK_CASE(a_thread_that_is_preempted_in_a_call_holds_up_no_dispatcher),
};

CHECK_MAIN("rpc.program_threads", cases)
