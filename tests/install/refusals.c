/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Makes one call of test_refusals.py on a new node. Prints the warnings, and then the result. */

#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "refusals.h"

static sem_t is_done;
static const attempt_t *attempt;
static handles_t handles;
static troupe_err_t result;

static void on_log(const troupe_log_record_t *record, void *user)
{
    char line[2048];
    (void)user;
    (void)troupe_log_format_text(record, line, sizeof(line));
    printf("\t%s", line);
}

static troupe_err_t on_message(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state, (void)message;
    handles.actor = self;
    result = attempt->run(&handles);
    sem_post(&is_done);
    return TROUPE_OK;
}

static troupe_err_t on_request(troupe_hub_request_t *request)
{
    (void)request;
    return TROUPE_OK;
}

static troupe_err_t open_handles(void)
{
    static const troupe_hub_action_t action = {.name = "do", .run = on_request};
    static const troupe_hub_handler_t handler = {.name = "a", .actions = &action, .action_len = 1};
    TROUPE_TRY(troupe_node_create(TROUPE_WITH(node, .dispatchers = 1, .log = on_log, .log_level = TROUPE_LOG_WARN),
                                  &handles.node));
    TROUPE_TRY(troupe_node_start(handles.node));
    TROUPE_TRY(troupe_inbox_open(handles.node, NULL, &handles.inbox));
    TROUPE_TRY(troupe_port_open(handles.node, &handles.port));
    TROUPE_TRY(troupe_hub_open(handles.node, TROUPE_WITH(hub, .handlers = &handler, .handler_len = 1), &handles.hub));
    return troupe_hub_probe_open(handles.hub, NULL, &handles.hub_probe);
}

static troupe_err_t run_in_actor(void)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = on_message};
    troupe_ref_t actor;
    TROUPE_TRY(troupe_node_spawn(handles.node, &behavior, NULL, &actor));
    TROUPE_TRY(troupe_inbox_tell(handles.inbox, actor, TROUPE_TYPE_TEXT, "", 0, 1000));
    return sem_wait(&is_done) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

int main(int argc, char **argv)
{
    if (argc != 2 || sem_init(&is_done, 0, 0) != 0 || open_handles() != TROUPE_OK) {
        return 2;
    }
    attempt = &attempts[strtoul(argv[1], NULL, 10)];
    if (!attempt->needs_actor) {
        result = attempt->run(&handles);
    } else if (run_in_actor() != TROUPE_OK) {
        return 2;
    }
    printf("\n%s\n", troupe_err_name(result));
    (void)fflush(stdout);
    _Exit(0);
}
