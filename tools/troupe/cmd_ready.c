/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupe ready`: whether a node should get traffic, and why not. */

#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"
#include "client.h"
#include "print.h"

constexpr uint32_t READY_RETRY_US = 100000;

static const cJSON *ready_member(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

/* Replaces `*answer`, which may also be a refusal. */
static tool_exit_t ready_ask(tool_client_t *client, const char *op, cJSON **answer)
{
    cJSON *request = tool_request(op);
    cJSON_AddNumberToObject(request, "timeout_ms", client->args->timeout_ms);
    cJSON_Delete(*answer);
    *answer = nullptr;

    const tool_exit_t code = tool_client_send(client, request);
    if (code != TOOL_OK) {
        return code;
    }
    return tool_client_take(client, tool_client_deadline(client->args->timeout_ms), answer);
}

/* Unless `is_quiet`, it says why there is no answer. */
static tool_exit_t ready_ask_once(const tool_args_t *args, bool is_quiet, cJSON **answer)
{
    tool_client_t client;
    tool_exit_t code = tool_client_open(&client, args);
    if (code == TOOL_OK) {
        code = ready_ask(&client, "ready", answer);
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

    cJSON *answer = nullptr;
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

    if (code == TOOL_OK && ready_member(answer, "ready") == nullptr) {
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
