/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node behind the edges. It serves shop.troupe, and publishes the topic "feed". It prints "ready" when it serves,
 * and the number of Bob's calls when it ends. */

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "shop.troupe.h"

#define FEED_SIZE 16000
#define FEED_BATCH_LEN 5
#define FEED_PAUSE_MS 10
#define WAIT_MS 30000

typedef struct news {
    troupe_due_t due;
    uint32_t backlog_len;
} news_t;

static char filler[1000000];
static troupe_topic_t feed_topic;
static troupe_ref_t feed;
static troupe_ref_t mute; /* It answers no ask. */
static atomic_uint feed_left;
static atomic_uint sessions;
static atomic_uint open_calls;
static atomic_uint bobs_calls;

static troupe_err_t answer(troupe_call_t *call, const char *text)
{
    return troupe_call_reply(call, &(shop_page_t){troupe_text_from(text)});
}

/* ---- the feed -------------------------------------------------------------------------------- */

/* Each pause begins after a batch, so a feed that was held up never catches up. A message is a JSON string. */
static troupe_err_t feed_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    char body[FEED_SIZE];
    troupe_err_t err = TROUPE_OK;
    memset(body, 'x', sizeof(body));
    body[0] = body[FEED_SIZE - 1] = '"';
    for (int i = 0; i < FEED_BATCH_LEN && feed_left > 0 && err == TROUPE_OK; i++, feed_left--) {
        err = troupe_publish(self, feed_topic, TROUPE_TYPE_BYTES, body, sizeof(body));
    }
    return err == TROUPE_OK && feed_left > 0 ? troupe_timer_once(self, 1, FEED_PAUSE_MS, TROUPE_TYPE_BYTES, "", 0)
                                             : err;
}

static troupe_err_t news_watch(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)amount;
    const troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true};
    troupe_err_t err = troupe_call_defer(call, &((news_t *)state)->due);
    open_calls += err == TROUPE_OK;
    return err == TROUPE_OK ? troupe_subscribe(self, feed_topic, &options) : err;
}

/* The messages of the feed are alike, so a stream's backlog is a number. */
static troupe_err_t news_flush(troupe_actor_t *self, news_t *news)
{
    troupe_call_t *call = troupe_call_due(self, news->due);
    troupe_err_t err = TROUPE_OK;
    while (call != NULL && news->backlog_len > 0 && err == TROUPE_OK) {
        err = troupe_call_reply(call, &(shop_page_t){{filler, FEED_SIZE}});
        news->backlog_len -= err == TROUPE_OK;
    }
    return err == TROUPE_EFULL ? TROUPE_OK : err;
}

static troupe_err_t news_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    news_t *news = state;
    (void)message;
    news->backlog_len++;
    return news_flush(self, news);
}

/* ---- the till -------------------------------------------------------------------------------- */

static troupe_err_t till_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    (void)state;
    (void)args;
    sessions++;
    return TROUPE_OK;
}

static void till_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    sessions--;
}

static troupe_err_t till_add(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)self;
    const troupe_text_t user = troupe_call_principal(call);
    uint32_t *sum = state;
    char text[64];
    *sum += amount->n;
    (void)snprintf(text, sizeof(text), "%.*s %u", (int)user.size, user.data, *sum);
    return answer(call, text);
}

/* ---- the desk -------------------------------------------------------------------------------- */

static void desk_count_call(const troupe_call_t *call)
{
    bobs_calls += troupe_text_equal(troupe_call_principal(call), troupe_text_from("CN=bob"));
}

static troupe_err_t desk_note(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)self;
    (void)state;
    desk_count_call(call);
    if (amount->n > 0) {
        (void)usleep(amount->n);
    }
    return TROUPE_OK;
}

static troupe_err_t desk_work(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)desk_note(self, state, call, amount);
    return answer(call, "done");
}

static troupe_err_t desk_wait(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)state;
    troupe_due_t due;
    desk_count_call(call);
    troupe_err_t err = troupe_call_defer(call, &due);
    open_calls += err == TROUPE_OK;
    return err == TROUPE_OK ? troupe_timer_once(self, due.id, amount->n, TROUPE_TYPE_BYTES, &due, sizeof(due)) : err;
}

static troupe_err_t desk_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    troupe_call_t *call = troupe_call_due(self, *(const troupe_due_t *)message->body);
    open_calls -= call != NULL;
    return call != NULL ? answer(call, "done") : TROUPE_OK;
}

static troupe_err_t desk_fetch(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)self;
    (void)state;
    const shop_page_t page = {{filler, amount->n}};
    return amount->n <= sizeof(filler) ? troupe_call_reply(call, &page) : TROUPE_ETOOBIG;
}

static troupe_err_t desk_count(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)self;
    (void)state;
    (void)amount;
    char text[64];
    (void)snprintf(text, sizeof(text), "%u %u %u", sessions, open_calls, bobs_calls);
    return answer(call, text);
}

static troupe_err_t desk_publish(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)state;
    feed_left += amount->n;
    const troupe_err_t err = troupe_tell(self, feed, TROUPE_TYPE_BYTES, "", 0);
    return err == TROUPE_OK ? answer(call, "done") : err;
}

static bool desk_permit(void *context, troupe_text_t principal, const char *permission)
{
    (void)context;
    (void)permission;
    return troupe_text_equal(principal, troupe_text_from("CN=ann"));
}

/* ---- the fleet ------------------------------------------------------------------------------- */

static troupe_err_t mute_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static troupe_err_t fleet_on_timeout(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)reply;
    (void)context;
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t fleet_report(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    ++*(uint32_t *)state;
    desk_count_call(call);
    if (amount->n == 0) {
        return TROUPE_OK;
    }
    const troupe_err_t err = troupe_ask(self, mute, TROUPE_TYPE_BYTES, "", 0, amount->n, fleet_on_timeout, NULL);
    return err == TROUPE_OK ? troupe_hold(self, 0) : err;
}

static troupe_err_t fleet_reports(troupe_actor_t *self, void *state, troupe_call_t *call, const shop_amount_t *amount)
{
    (void)self;
    (void)amount;
    char text[16];
    (void)snprintf(text, sizeof(text), "%u", *(const uint32_t *)state);
    return answer(call, text);
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t on_due(troupe_actor_t *self, void *state, troupe_due_t due, troupe_due_event_t event)
{
    if (event == TROUPE_DUE_ROOM) {
        return news_flush(self, state);
    }
    open_calls--;
    troupe_timer_cancel(self, due.id);
    return TROUPE_OK;
}

/* The desk blocks its dispatcher, so all other actors are on the second one. */
static troupe_err_t serve(troupe_node_t *node, troupe_servant_t servant, troupe_instances_t instances)
{
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn),
                                          .place = TROUPE_PLACE(instances == TROUPE_INSTANCE_SINGLE ? 0 : 1)};
    const troupe_serve_options_t options = {
        .size = sizeof(options), .instances = instances, .permit = desk_permit, .spawn = &spawn};
    troupe_ref_t ref;
    servant.on_due = on_due;
    return troupe_serve(node, &servant, &options, &ref);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    static const troupe_behavior_t publisher = {sizeof(publisher), "feed", .receive = feed_receive};
    static const troupe_behavior_t desk = {sizeof(desk), "desk", .receive = desk_receive};
    static const troupe_behavior_t news = {sizeof(news), "news", sizeof(news_t), .receive = news_receive};
    static const troupe_behavior_t till = {sizeof(till), "till", sizeof(uint32_t), .init = till_init,
                                           .stop = till_stop};
    static const troupe_behavior_t silent = {sizeof(silent), "mute", .receive = mute_receive};
    static const troupe_behavior_t fleet = {sizeof(fleet), "fleet", sizeof(uint32_t), .receive = mute_receive};
    static const shop_fleet_methods_t fleet_methods = {.report = fleet_report, .reports = fleet_reports};
    static const shop_till_methods_t till_methods = {.add = till_add};
    static const shop_news_methods_t news_methods = {.watch = news_watch};
    static const shop_desk_methods_t desk_methods = {.work = desk_work,
                                                     .note = desk_note,
                                                     .wait = desk_wait,
                                                     .fetch = desk_fetch,
                                                     .audit = desk_work,
                                                     .count = desk_count,
                                                     .publish = desk_publish};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .place = TROUPE_PLACE(1)};
    troupe_err_t err = troupe_node_wait_up(node, WAIT_MS);
    err = err == TROUPE_OK ? troupe_topic_open(node, "feed", 4, NULL, &feed_topic) : err;
    err = err == TROUPE_OK ? troupe_node_spawn(node, &publisher, &spawn, &feed) : err;
    err = err == TROUPE_OK ? troupe_node_spawn(node, &silent, &spawn, &mute) : err;
    err = err == TROUPE_OK ? serve(node, shop_fleet_servant(&fleet_methods, &fleet), TROUPE_INSTANCE_KEY) : err;
    err = err == TROUPE_OK ? serve(node, shop_till_servant(&till_methods, &till), TROUPE_INSTANCE_CALLER) : err;
    err = err == TROUPE_OK ? serve(node, shop_news_servant(&news_methods, &news), TROUPE_INSTANCE_CALL) : err;
    err = err == TROUPE_OK ? serve(node, shop_desk_servant(&desk_methods, &desk), TROUPE_INSTANCE_SINGLE) : err;
    (void)dprintf(STDOUT_FILENO, "%s\n", err == TROUPE_OK ? "ready" : troupe_err_name(err));
    return err;
}

int main(int argc, char **argv)
{
    memset(filler, 'x', sizeof(filler));
    const int code = troupe_main(argc, argv, setup, NULL);
    printf("%u\n", bobs_calls);
    return code;
}
