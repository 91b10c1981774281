/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence as clients and the program see it, on one node and on several. */

#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>

#include <troupe/backplane.h>
#include <troupe/hub.h>
#include <troupe/node.h>

#include "hub/presence/presence_state.h"
#include "redis_server.h"

#define ROOM "{\"group\":\"room\"}"
#define REQUEST(action) "{\"id\":\"r\",\"action\":\"" action "\",\"data\":" ROOM "}"
#define MESSAGE_SIZE_MAX 1024u

typedef struct site {
    troupe_node_t *node;
    troupe_hub_t *hub;
} site_t;

static const troupe_text_t room = TROUPE_TEXT("room");

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)self;
    (void)group;
    (void)context;
    return true;
}

/* The token is the user. */
static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    return troupe_hub_admit(request,
                            &(troupe_hub_session_t){.id = TROUPE_TEXT("s"), .user = request->data});
}

/* `seed` NULL: without links; "": the first of a cluster. */
static site_t site_open(const char *seed, struct troupe_backplane *backplane)
{
    static const troupe_hub_group_rule_t rules[] = {{.prefix = "quiet"},
                                                    {.prefix = "", .has_presence = true}};
    const troupe_hub_options_t hub = {.size = sizeof(hub),
                                      .authenticate = authenticate,
                                      .hooks.may_join = may_join,
                                      .limits.message_size_max = MESSAGE_SIZE_MAX,
                                      .group_rules = rules,
                                      .group_rule_len = TRP_ARRAY_LEN(rules),
                                      .backplane = backplane};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 2;
    if (seed != NULL) {
        options.bind = "127.0.0.1:0";
        options.seeds = (troupe_string_list_t){&seed, seed[0] != '\0' ? 1 : 0};
    }
    site_t site = {NULL, NULL};
    REQUIRE_OK(troupe_node_create(&options, &site.node));
    REQUIRE_OK(troupe_node_start(site.node));
    REQUIRE_OK(troupe_node_wait_up(site.node, PATIENCE_MS));
    REQUIRE_OK(troupe_hub_open(site.node, &hub, &site.hub));
    return site;
}

static void site_close(site_t *site)
{
    CHECK_OK(troupe_node_stop(site->node, PATIENCE_MS));
    troupe_node_destroy(&site->node);
}

static troupe_hub_presence_info_t site_info(site_t site)
{
    troupe_hub_presence_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_hub_presence_get(site.hub, &info));
    return info;
}

static size_t site_count(site_t site)
{
    size_t len = 0;
    CHECK_OK(troupe_hub_presence_list(site.hub, room, NULL, 0, &len));
    return len;
}

/* In the room by its session; NULL: anonymous, and not in it. */
static troupe_hub_probe_t *client_open(site_t site, const char *user)
{
    const troupe_hub_session_t session = {troupe_text_from(user), troupe_text_from(user), &room, 1};
    troupe_hub_probe_t *client = NULL;
    REQUIRE_OK(troupe_hub_probe_open(site.hub, user != NULL ? &session : NULL, &client));
    return client;
}

static troupe_hub_heard_t call(troupe_hub_probe_t *client, const char *action, const char *data)
{
    troupe_hub_heard_t answer;
    REQUIRE_OK(troupe_hub_probe_call(client, action, data, PATIENCE_MS, &answer));
    return answer;
}

/* The next broadcast but for gaps is that event. Returns of whom. */
static troupe_ref_t expect(troupe_hub_probe_t *client, const char *event, const char *user)
{
    troupe_hub_heard_t heard;
    do {
        REQUIRE_OK(troupe_hub_probe_next(client, PATIENCE_MS, &heard));
    } while (heard.action[0] == '\0' || strcmp(heard.action, "@gap") == 0);
    char id[TROUPE_REF_TEXT_SIZE] = "";
    char expected[256];
    troupe_ref_t who = troupe_ref_none();
    CHECK_EQ_I64(sscanf(heard.data, "%*[^#]%35[^\"]", id), 1);
    (void)snprintf(expected, sizeof(expected),
                   "{\"group\":\"room\",\"event\":\"%s\",\"connection\":\"%s\",\"user\":\"%s\"}",
                   event, id, user);
    CHECK_EQ_STR(heard.action, "@presence");
    CHECK_EQ_STR(heard.data, expected);
    CHECK_OK(troupe_ref_parse(id, &who));
    return who;
}

/* ---- one node -------------------------------------------------------------------------------- */

static void members_see_who_comes_changes_and_goes(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_hub_probe_t *ann = client_open(site, "ann");
    troupe_hub_probe_t *guest = client_open(site, NULL);
    CHECK(troupe_ref_equal(expect(ann, "join", "ann"), troupe_hub_probe_ref(ann)));
    call(guest, "@join", ROOM);
    call(guest, "@join", ROOM);
    expect(ann, "join", "");
    CHECK_OK(troupe_hub_probe_send(guest, "auth:b\"b"));
    CHECK_OK(troupe_hub_probe_send(guest, "auth:b\"b"));
    CHECK_OK(troupe_hub_probe_send(guest, "logout"));
    expect(ann, "leave", "");
    expect(ann, "join", "b\\\"b");
    expect(ann, "leave", "b\\\"b");
    call(guest, "@join", ROOM);
    call(guest, "@leave", ROOM);
    call(guest, "@join", ROOM);
    troupe_hub_probe_close(&guest);
    for (size_t i = 0; i < 2; i++) {
        expect(ann, "join", "");
        expect(ann, "leave", "");
    }
    CHECK(site_info(site).joins == 5 && site_info(site).leaves == 4);
    troupe_hub_probe_close(&ann);
    site_close(&site);
}

static void who_asks_finds_itself_and_as_many_as_fit(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_hub_probe_t *clients[20];
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        char id[TROUPE_REF_TEXT_SIZE];
        char head[128];
        clients[i] = client_open(site, NULL);
        CHECK_OK(troupe_hub_probe_send(clients[i], REQUEST("@join")));
        const troupe_hub_heard_t answer = call(clients[i], "@presence", ROOM);
        (void)snprintf(head, sizeof(head),
                       "{\"count\":%zu,\"members\":[{\"connection\":\"%s\",\"user\":\"\"}", i + 1,
                       troupe_ref_format(troupe_hub_probe_ref(clients[i]), id));
        CHECK_EQ_PTR(strstr(answer.data, head), answer.data);
        const size_t each = strlen(",{'connection':'','user':''}") + strlen(id);
        const bool is_full = strlen(answer.text) + each > MESSAGE_SIZE_MAX;
        CHECK(is_full || strlen(answer.data) == strlen(head) + i * each + strlen("]}"));
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        troupe_hub_probe_close(&clients[i]);
    }
    site_close(&site);
}

static void who_cannot_be_counted_is_no_member_and_may_not_ask(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_hub_probe_t *guest = client_open(site, NULL);
    trp_hub_presence_lock(site.hub)->table.space = 0;
    trp_hub_presence_unlock(site.hub);
    CHECK_EQ_STR(call(guest, "@join", ROOM).error, "troupe:error:request-failed");
    CHECK_EQ_U64(site_info(site).refused, 1);
    CHECK_EQ_STR(call(guest, "@presence", ROOM).error, "troupe:error:authorization-required");
    CHECK_EQ_STR(call(guest, "@presence", NULL).error, "troupe:error:invalid-request");
    CHECK_EQ_STR(call(guest, "@join", "{\"group\":\"quiet\"}").error, "");
    CHECK_EQ_STR(call(guest, "@presence", "{\"group\":\"quiet\"}").error,
                 "troupe:error:invalid-request");
    troupe_hub_probe_close(&guest);
    site_close(&site);
}

#define CROWD 6u

/* Bits: which of the crowd the text names. */
static unsigned named(troupe_hub_probe_t *const *crowd, const char *text)
{
    char id[TROUPE_REF_TEXT_SIZE];
    unsigned bits = 0;
    for (unsigned i = 0; i < CROWD; i++) {
        bits |= strstr(text, troupe_ref_format(troupe_hub_probe_ref(crowd[i]), id)) != NULL
                    ? 1u << i
                    : 0;
    }
    return bits;
}

/* What a client makes of answers and events, until that user joins. */
static unsigned follow(troupe_hub_probe_t *client, troupe_hub_probe_t *const *crowd,
                       const char *user)
{
    unsigned there = 0;
    for (troupe_hub_heard_t heard = {.data = ""}; strstr(heard.data, user) == NULL;) {
        REQUIRE_OK(troupe_hub_probe_next(client, PATIENCE_MS, &heard));
        const unsigned bits = named(crowd, heard.data);
        if (heard.action[0] == '\0') {
            there = bits;
        } else {
            there = strstr(heard.data, "\"join\"") != NULL ? there | bits : there & ~bits;
        }
    }
    return there;
}

static void an_answer_and_the_events_behind_it_make_the_truth(void)
{
    static const char *const moves[] = {REQUEST("@join"), REQUEST("@leave")};
    site_t site = site_open(NULL, NULL);
    troupe_hub_probe_t *crowd[CROWD];
    for (size_t i = 0; i < CROWD; i++) {
        crowd[i] = client_open(site, NULL);
    }
    for (unsigned truth = 0; truth < 1u << CROWD; truth++) {
        troupe_hub_probe_t *client = client_open(site, NULL);
        for (unsigned i = 0; i < 2 * CROWD; i++) {
            CHECK_OK(troupe_hub_probe_send(crowd[i / 2], moves[((truth >> i / 2) + i) % 2]));
            if (i == truth % (2 * CROWD)) {
                CHECK_OK(troupe_hub_probe_send(client, REQUEST("@join")));
                CHECK_OK(troupe_hub_probe_send(client, REQUEST("@presence")));
            }
        }
        for (size_t i = 0; i <= CROWD; i++) {
            call(i < CROWD ? crowd[i] : client, "@leave", "{\"group\":\"quiet\"}");
        }
        char user[16];
        (void)snprintf(user, sizeof(user), "last%02u", truth);
        troupe_hub_probe_t *last = client_open(site, user);
        CHECK_EQ_U64(follow(client, crowd, user), truth);
        troupe_hub_probe_close(&last);
        troupe_hub_probe_close(&client);
    }
    for (size_t i = 0; i < CROWD; i++) {
        troupe_hub_probe_close(&crowd[i]);
    }
    site_close(&site);
}

/* ---- the program ----------------------------------------------------------------------------- */

static troupe_hub_presence_event_t event_next(site_t site, troupe_inbox_t *inbox)
{
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
    const troupe_hub_presence_event_t *body =
        troupe_hub_presence_event(site.hub, troupe_letter_message(letter));
    REQUIRE_NOT_NULL(body);
    const troupe_hub_presence_event_t event = *body;
    troupe_letter_free(&letter);
    return event;
}

static bool watch(site_t site, troupe_inbox_t *inbox, const char *prefix)
{
    CHECK_OK(
        troupe_hub_presence_watch(site.hub, troupe_inbox_ref(inbox), troupe_text_from(prefix)));
    return event_next(site, inbox).kind == TROUPE_HUB_PRESENCE_WATCHING;
}

static void the_program_lists_and_watches(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_inbox_t *inbox = NULL;
    REQUIRE_OK(troupe_inbox_open(site.node, NULL, &inbox));
    CHECK(watch(site, inbox, "") && watch(site, inbox, "ro"));
    troupe_hub_probe_t *ann = client_open(site, "ann");
    call(ann, "@join", "{\"group\":\"r\"}");
    call(ann, "@join", "{\"group\":\"hall\"}");
    troupe_hub_member_t members[2];
    size_t len = 0;
    CHECK_OK(troupe_hub_presence_list(site.hub, room, members, 2, &len));
    CHECK(len == 1 && troupe_ref_equal(members[0].connection, troupe_hub_probe_ref(ann)));
    CHECK_EQ_STR(members[0].user.text, "ann");
    troupe_hub_probe_close(&ann);
    for (unsigned kind = TROUPE_HUB_PRESENCE_JOIN; kind <= TROUPE_HUB_PRESENCE_LEAVE; kind++) {
        const troupe_hub_presence_event_t event = event_next(site, inbox);
        CHECK(event.kind == kind &&
              troupe_ref_equal(event.member.connection, members[0].connection));
        CHECK_EQ_STR(event.group.text, "room");
        CHECK_EQ_STR(event.member.user.text, "ann");
    }
    CHECK_EQ_U64(site_count(site), 0);
    troupe_inbox_close(&inbox);
    site_close(&site);
}

static void watchers_are_bounded_and_give_their_places_back(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_inbox_t *inboxes[TROUPE_HUB_WATCHERS_MAX + 1];
    for (size_t i = 0; i < TRP_ARRAY_LEN(inboxes); i++) {
        REQUIRE_OK(troupe_inbox_open(site.node, NULL, &inboxes[i]));
        CHECK(watch(site, inboxes[i], NULL) == (i < TROUPE_HUB_WATCHERS_MAX));
    }
    CHECK_OK(troupe_hub_presence_unwatch(site.hub, troupe_inbox_ref(inboxes[0])));
    SOON(watch(site, inboxes[TROUPE_HUB_WATCHERS_MAX], ""));
    troupe_inbox_close(&inboxes[1]);
    SOON(watch(site, inboxes[0], ""));
    for (size_t i = 0; i < TRP_ARRAY_LEN(inboxes); i++) {
        troupe_inbox_close(&inboxes[i]);
    }
    site_close(&site);
}

/* With a herald of its own, whose first telling fails behind the couriers. */
static troupe_err_t stammerer_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_hub_t *hub = ((const site_t *)args)->hub;
    const troupe_type_t type = hub->types[TRP_HUB_MAIL_PRESENCE];
    trp_hub_presence_group_t venue = {.group = room};
    trp_hub_presence_entry_t attendee = {.key = {troupe_self(self), &venue}, .join.is_join = true};
    trp_hub_presence_notify_init(state, self, hub);
    trp_hub_presence_notify_watch(state, hub->root_actor, room);
    hub->types[TRP_HUB_MAIL_PRESENCE].id = UINT16_MAX;
    CHECK_ERR(trp_hub_presence_notify_tell(state, &attendee.join), TROUPE_ETYPE);
    hub->types[TRP_HUB_MAIL_PRESENCE] = type;
    CHECK_OK(trp_hub_presence_notify_tell(state, &attendee.join));
    CHECK_OK(trp_hub_presence_notify_tell(state, &attendee.leave));
    trp_hub_presence_notify_fini(state);
    return TROUPE_OK;
}

static troupe_err_t stammerer_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static void a_change_that_is_tried_again_is_told_once(void)
{
    static const troupe_behavior_t stammerer = {.size = sizeof(stammerer),
                                                .name = "stammerer",
                                                .state_size = sizeof(trp_hub_presence_notify_t),
                                                .init = stammerer_init,
                                                .receive = stammerer_receive};
    site_t site = site_open(NULL, NULL);
    const troupe_spawn_options_t options = {
        .size = sizeof(options), .args = &site, .args_size = sizeof(site)};
    troupe_hub_probe_t *ann = client_open(site, "ann");
    troupe_ref_t ref;
    expect(ann, "join", "ann");
    CHECK_OK(troupe_node_spawn(site.node, &stammerer, &options, &ref));
    expect(ann, "join", "");
    expect(ann, "leave", "");
    troupe_hub_probe_close(&ann);
    site_close(&site);
}

static void misuse_is_refused(void)
{
    site_t site = site_open(NULL, NULL);
    troupe_hub_t *hub = site.hub;
    troupe_hub_t *plain = NULL;
    const troupe_hub_options_t options = {.size = sizeof(options), .name = "plain"};
    troupe_hub_presence_info_t info = {.size = sizeof(info)};
    size_t len = 0;
    REQUIRE_OK(troupe_hub_open(site.node, &options, &plain));
    CHECK_ERR(troupe_hub_presence_list(plain, room, NULL, 0, &len), TROUPE_ENOENT);
    CHECK_ERR(troupe_hub_presence_watch(plain, hub->root_actor, room), TROUPE_ENOENT);
    CHECK_ERR(troupe_hub_presence_get(plain, &info), TROUPE_ENOENT);
    CHECK_ERR(troupe_hub_presence_list(NULL, room, NULL, 0, &len), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_list(hub, TRP_HUB_TEXT(""), NULL, 0, &len), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_list(hub, room, NULL, 1, &len), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_list(hub, room, NULL, 0, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_watch(hub, troupe_ref_none(), room), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_watch(hub, hub->root_actor, TRP_HUB_TEXT("\xff")), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_unwatch(NULL, hub->root_actor), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_get(NULL, &info), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_presence_get(hub, NULL), TROUPE_EINVAL);
    CHECK_NULL(troupe_hub_presence_event(NULL, NULL));
    CHECK_NULL(troupe_hub_presence_event(plain, NULL));
    CHECK_NULL(troupe_hub_presence_event(hub, NULL));
    CHECK_NULL(troupe_hub_presence_event(hub, &(troupe_message_t){.body = &len}));
    site_close(&site);
}

/* ---- several nodes --------------------------------------------------------------------------- */

/* A process that is written a seed, joins it with the client "cat", and waits to be killed. */
static pid_t victim_fork(int *ret_fd)
{
    int fds[2];
    REQUIRE(pipe(fds) == 0);
    const pid_t pid = fork();
    REQUIRE(pid >= 0);
    (void)close(fds[pid == 0 ? 1 : 0]);
    if (pid == 0) {
        char seed[TROUPE_MEMBER_ADDRESS_SIZE] = "";
        check_begin_child();
        REQUIRE(read(fds[0], seed, sizeof(seed) - 1) > 0);
        client_open(site_open(seed, NULL), "cat");
        _exit((int)read(fds[0], seed, 1));
    }
    *ret_fd = fds[1];
    return pid;
}

static void three_nodes_agree_also_when_one_is_killed(void)
{
    int fd = -1;
    const pid_t victim = victim_fork(&fd);
    site_t a = site_open("", NULL);
    const char *seed = troupe_node_address(a.node);
    troupe_hub_probe_t *ann = client_open(a, "ann");
    expect(ann, "join", "ann");
    REQUIRE(write(fd, seed, strlen(seed)) > 0);
    const troupe_ref_t cat = expect(ann, "join", "cat");
    site_t b = site_open(seed, NULL);
    SOON(site_count(b) == 2);
    troupe_hub_probe_t *bob = client_open(b, "bob");
    CHECK(troupe_ref_equal(expect(ann, "join", "bob"), troupe_hub_probe_ref(bob)));
    CHECK_NOT_NULL(strstr(call(bob, "@presence", ROOM).data, "\"cat\""));

    CHECK(kill(victim, SIGKILL) == 0 && waitpid(victim, NULL, 0) == victim && close(fd) == 0);
    (void)!troupe_cluster_down(a.node, cat.node); /* Unless the cluster was quicker. */
    CHECK(troupe_ref_equal(expect(ann, "leave", "cat"), cat));
    SOON(site_count(b) == 2);

    CHECK_OK(troupe_node_leave(b.node));
    expect(ann, "leave", "bob");
    CHECK(site_info(a).nodes == 0 && site_info(a).expired == 0);
    troupe_hub_probe_close(&bob);
    troupe_hub_probe_close(&ann);
    site_close(&b);
    site_close(&a);
}

/* With the smallest envelopes that there are. */
static site_t site_open_on(const redis_server_t *server)
{
    const troupe_redis_options_t options = {.size = sizeof(options),
                                            .address = server->address,
                                            .channel = "p",
                                            .backoff_max_ms = 20,
                                            .timeout_ms = PATIENCE_MS};
    troupe_backplane_t *backplane = NULL;
    REQUIRE_OK(troupe_redis_create(&options, &backplane));
    backplane->policy.envelope_size_max = 1024;
    return site_open(NULL, backplane);
}

static troupe_backplane_info_t site_backplane(site_t site)
{
    troupe_backplane_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_backplane_get(site.hub, &info));
    return info;
}

static void site_hurry(site_t site, size_t ticks)
{
    troupe_hub_t *hub = site.hub;
    for (size_t i = 0; i < ticks; i++) {
        CHECK_OK(troupe_port_tell(hub->port, hub->presence->sync_actor, troupe_ref_none(),
                                  hub->types[TRP_HUB_MAIL_OVERDUE], NULL, 0, PATIENCE_MS));
    }
}

static void join_many(troupe_hub_probe_t *client, unsigned len)
{
    for (unsigned i = 0; i < len; i++) {
        char data[32];
        (void)snprintf(data, sizeof(data), "{\"group\":\"%u\"}", i);
        CHECK_EQ_STR(call(client, "@join", data).error, "");
    }
}

static void over_redis_an_outage_is_mended(void)
{
    redis_server_t server = {.pid = 0};
    if (redis_server_is_missing()) {
        return;
    }
    redis_server_init(&server);
    redis_server_start(&server);
    site_t a = site_open_on(&server);
    troupe_hub_probe_t *ann = client_open(a, "ann");
    troupe_hub_probe_t *busy = client_open(a, NULL);
    join_many(busy, 200);
    site_t b = site_open_on(&server);
    troupe_hub_probe_t *bob = client_open(b, "bob");
    expect(ann, "join", "ann");
    expect(ann, "join", "bob");
    SOON(site_info(b).joins == 202);

    troupe_hub_info_t info = {.size = sizeof(info)};
    redis_server_do(&server, "PUBLISH p %s", "{\"target\":0,\"action\":\"@roster\"}");
    SOON(troupe_hub_get(a.hub, &info) == TROUPE_OK && info.dropped == 1);

    redis_server_kill(&server);
    SOON(!site_backplane(a).is_connected && !site_backplane(b).is_connected);
    troupe_hub_probe_close(&busy);
    site_hurry(a, (size_t)2 * TRP_REPLICATION_SILENCE_TICKS);
    expect(ann, "leave", "bob");
    redis_server_start(&server);
    expect(ann, "join", "bob");
    SOON(site_info(b).joins - site_info(b).leaves == 2);

    troupe_hub_probe_close(&bob);
    site_close(&b);
    SOON(site_info(a).nodes == 0);
    CHECK(site_info(a).expired == 1 && site_backplane(a).rejected == 0);
    troupe_hub_probe_close(&ann);
    site_close(&a);
    redis_server_kill(&server);
}

static const check_case_t cases[] = {
    CHECK_CASE(three_nodes_agree_also_when_one_is_killed), /* First: it forks. */
    CHECK_CASE(members_see_who_comes_changes_and_goes),
    CHECK_CASE(who_asks_finds_itself_and_as_many_as_fit),
    CHECK_CASE(who_cannot_be_counted_is_no_member_and_may_not_ask),
    CHECK_CASE(the_program_lists_and_watches),
    CHECK_CASE(watchers_are_bounded_and_give_their_places_back),
    CHECK_CASE(an_answer_and_the_events_behind_it_make_the_truth),
    CHECK_CASE(a_change_that_is_tried_again_is_told_once),
    CHECK_CASE(over_redis_an_outage_is_mended),
    CHECK_CASE(misuse_is_refused),
};

CHECK_MAIN("hub.presence", cases)
