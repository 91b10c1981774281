/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A contract for tests, as troupec would write it:
 *
 *     contract calc;
 *     message pair { 1 a: i64; 2 b: i64; }
 *     message sum { 1 value: i64; }
 *     message line { 1 text: text; }
 *     error 1 too_large { 1 limit: i64; }
 *     service desk {
 *         1 add(pair) -> sum raises too_large idempotent;
 *         2 oneway note(pair);
 *         3 ping();
 *         4 later(pair) -> sum;
 *         5 echo(line) -> line;
 *         6 secret() permit "keys";
 *         7 count(pair) -> stream sum;
 *         8 lines(line) -> stream line;
 *     } */

#ifndef TROUPE_TESTS_RPC_CALC_H
#define TROUPE_TESTS_RPC_CALC_H

#include <troupe/call.h>
#include <troupe/service.h>

typedef struct calc_pair {
    int64_t a;
    int64_t b;
} calc_pair_t;

typedef struct calc_sum {
    int64_t value;
} calc_sum_t;

typedef struct calc_line {
    troupe_text_t text;
} calc_line_t;

typedef struct calc_too_large {
    int64_t limit;
} calc_too_large_t;

extern const troupe_layout_t calc_pair_layout;
extern const troupe_layout_t calc_sum_layout;
extern const troupe_layout_t calc_line_layout;
extern const troupe_layout_t calc_too_large_layout;
extern const troupe_service_t calc_desk_service;

enum { CALC_ADD, CALC_NOTE, CALC_PING, CALC_LATER, CALC_ECHO, CALC_SECRET, CALC_COUNT, CALC_LINES };

/* NULL: TROUPE_EMETHOD. */
typedef struct calc_desk_methods {
    troupe_err_t (*add)(troupe_actor_t *self, void *state, troupe_call_t *call,
                        const calc_pair_t *request);
    troupe_err_t (*note)(troupe_actor_t *self, void *state, troupe_call_t *call,
                         const calc_pair_t *request);
    troupe_err_t (*ping)(troupe_actor_t *self, void *state, troupe_call_t *call);
    troupe_err_t (*later)(troupe_actor_t *self, void *state, troupe_call_t *call,
                          const calc_pair_t *request);
    troupe_err_t (*echo)(troupe_actor_t *self, void *state, troupe_call_t *call,
                         const calc_line_t *request);
    troupe_err_t (*secret)(troupe_actor_t *self, void *state, troupe_call_t *call);
    troupe_err_t (*count)(troupe_actor_t *self, void *state, troupe_call_t *call,
                          const calc_pair_t *request);
    troupe_err_t (*lines)(troupe_actor_t *self, void *state, troupe_call_t *call,
                          const calc_line_t *request);
} calc_desk_methods_t;

troupe_servant_t calc_desk_servant(const calc_desk_methods_t *methods,
                                   const troupe_behavior_t *behavior);

/* A request of one of the methods. */
static inline troupe_request_t calc_request(troupe_proxy_t *proxy, int method, const void *message)
{
    troupe_request_t request = {proxy, &calc_desk_service.methods[method], message, NULL};
    return request;
}

#endif
