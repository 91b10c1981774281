/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "json_work.h"

#include <string.h>

#include <cjson/cJSON.h>

cJSON *bench_json_answer(const cJSON *request)
{
    const cJSON *message = cJSON_GetObjectItemCaseSensitive(request, BENCH_JSON_MESSAGE);
    const cJSON *turn = cJSON_GetObjectItemCaseSensitive(request, BENCH_JSON_TURN);
    if (!cJSON_IsString(message) || !cJSON_IsNumber(turn)) {
        return NULL;
    }
    cJSON *answer = cJSON_CreateObject();
    if (cJSON_AddStringToObject(answer, BENCH_JSON_MESSAGE, message->valuestring) == NULL ||
        cJSON_AddNumberToObject(answer, BENCH_JSON_TURN, turn->valuedouble + 1.0) == NULL) {
        cJSON_Delete(answer);
        return NULL;
    }
    return answer;
}

/* Answers a frame behind the others; false: it is no request. */
static bool json_answer_frame(const uint8_t *frame, uint32_t size, bench_twin_out_t *out)
{
    char *text = (char *)out->bytes + out->size + BENCH_JSON_HEAD_SIZE;
    const uint32_t room = BENCH_TWIN_OUT_SIZE - out->size - BENCH_JSON_HEAD_SIZE;
    cJSON *request = cJSON_ParseWithLength((const char *)frame + BENCH_JSON_HEAD_SIZE,
                                           size - BENCH_JSON_HEAD_SIZE);
    cJSON *answer = bench_json_answer(request);
    const bool ok = answer != NULL && cJSON_PrintPreallocated(answer, text, (int)room, false) != 0;
    if (ok) {
        const uint32_t body = (uint32_t)strlen(text) + (uint32_t)sizeof(uint32_t);
        memcpy(out->bytes + out->size, &body, sizeof(body));
        memcpy(out->bytes + out->size + sizeof(body), frame + sizeof(body), sizeof(uint32_t));
        out->size += body + (uint32_t)sizeof(body);
    }
    cJSON_Delete(answer);
    cJSON_Delete(request);
    return ok;
}

uint32_t bench_json_work(const uint8_t *data, uint32_t size, bench_twin_out_t *out)
{
    uint32_t at = 0;
    while (size - at >= BENCH_JSON_HEAD_SIZE) {
        uint32_t body = 0;
        memcpy(&body, data + at, sizeof(body));
        if (body < sizeof(uint32_t) || size - at - sizeof(body) < body ||
            !json_answer_frame(data + at, body + (uint32_t)sizeof(body), out)) {
            break; /* Not all has come. What is no request is not answered, nor what follows. */
        }
        at += body + (uint32_t)sizeof(body);
    }
    return at;
}
