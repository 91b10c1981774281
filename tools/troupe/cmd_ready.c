/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe ready`: whether a node should get traffic, and why not. */

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/text.h"
#include "client.h"
#include "print.h"

#define READY_RETRY_US 100000u
#define READY_REASON_SIZE 512u

static const cJSON *ready_member(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

static const char *ready_text(const cJSON *object, const char *key)
{
    const char *text = cJSON_GetStringValue(ready_member(object, key));
    return text != NULL ? text : "";
}

/* Replaces `*answer`, which may also be a refusal. */
static tool_exit_t ready_ask(tool_client_t *client, const char *op, cJSON **answer)
{
    cJSON *request = tool_request(op);
    cJSON_AddNumberToObject(request, "timeout_ms", client->args->timeout_ms);
    cJSON_Delete(*answer);
    *answer = NULL;
    const tool_exit_t code = tool_client_send(client, request);
    return code == TOOL_OK
               ? tool_client_take(client, tool_client_deadline(client->args->timeout_ms), answer)
               : code;
}

static void ready_set(cJSON **answer, const char *prefix, const char *reason)
{
    char text[READY_REASON_SIZE];
    (void)trp_text_format(text, sizeof(text), "%s%s", prefix, reason);
    cJSON_Delete(*answer);
    *answer = cJSON_CreateObject();
    cJSON_AddBoolToObject(*answer, "ready", text[0] == '\0');
    cJSON_AddStringToObject(*answer, "reason", text);
}

/* A node of release 0.4 or earlier has no verdict to give. But it wants shards of a durable kind only once the cluster
 * has accepted its database, and each node with a store has the kind of durable topics. */
static tool_exit_t ready_ask_older(tool_client_t *client, cJSON **answer)
{
    tool_exit_t code = ready_ask(client, "ping", answer);
    if (code != TOOL_OK) {
        return code;
    }
    if (strcmp(ready_text(*answer, "state"), "up") != 0) {
        ready_set(answer, "not up: ", ready_text(*answer, "state"));
        return TOOL_OK;
    }
    code = ready_ask(client, "entities", answer);
    if (code != TOOL_OK) {
        return code;
    }
    const cJSON *store = ready_member(*answer, "store");
    const cJSON *kind = NULL;
    bool is_accepted = false;
    cJSON_ArrayForEach(kind, ready_member(*answer, "kinds"))
    {
        is_accepted |= strncmp(ready_text(kind, "mode"), "durable", strlen("durable")) == 0 &&
                       cJSON_GetNumberValue(ready_member(kind, "shards_wanted")) > 0;
    }
    if (strcmp(ready_text(store, "state"), "unavailable") == 0 &&
        ready_text(store, "problem")[0] != '\0') {
        ready_set(answer, "store: ", ready_text(store, "problem"));
    } else {
        ready_set(answer, "",
                  store == NULL || is_accepted ? "" : "store: the node runs no durable kind yet");
    }
    return TOOL_OK;
}

/* Unless `is_quiet`, it says why there is no answer. */
static tool_exit_t ready_ask_once(const tool_args_t *args, bool is_quiet, cJSON **answer)
{
    tool_client_t client;
    tool_exit_t code = tool_client_open(&client, args);
    code = code == TOOL_OK ? ready_ask(&client, "ready", answer) : code;
    if (code == TOOL_OK && strcmp(ready_text(*answer, "error"), "TROUPE_EPROTOCOL") == 0) {
        code = ready_ask_older(&client, answer);
    }
    if (code != TOOL_OK && !is_quiet) {
        tool_client_complain(&client);
    }
    tool_client_close(&client);
    return code;
}

tool_exit_t tool_run_ready(const tool_args_t *args)
{
    const uint32_t wait_ms = tool_flag_number(args, "wait", 0);
    const uint64_t deadline_ns = trp_clock_now() + trp_clock_from_ms(wait_ms);
    cJSON *answer = NULL;
    tool_exit_t code = TOOL_OK;
    bool is_ready = false;
    for (;;) {
        const bool is_last = trp_clock_now() >= deadline_ns;
        code = ready_ask_once(args, !is_last, &answer);
        is_ready = code == TOOL_OK && cJSON_IsTrue(ready_member(answer, "ready"));
        if (is_ready || is_last) {
            break;
        }
        (void)usleep(READY_RETRY_US);
    }
    if (code == TOOL_OK && ready_member(answer, "ready") == NULL) {
        code = tool_client_judge(answer);
    } else if (code == TOOL_OK) {
        cJSON_DeleteItemFromObjectCaseSensitive(answer, "ok");
        if (args->is_json) {
            print_json(answer);
        } else {
            print_raw(answer, "reason");
            (void)puts(is_ready ? "ready" : "");
        }
        const tool_exit_t failure = wait_ms > 0 ? TOOL_TIMEOUT : TOOL_FAILED;
        code = is_ready ? TOOL_OK : failure;
    }
    cJSON_Delete(answer);
    return code;
}
