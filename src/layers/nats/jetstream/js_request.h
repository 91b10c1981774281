/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JetStream's requests as text: the subjects under `$JS.`, and the settings in their bodies.
 * spec/jetstream.md specifies them.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_NATS_JETSTREAM_JS_REQUEST_H
#define TROUPE_NATS_JETSTREAM_JS_REQUEST_H

#include "durable/wire.h"
#include "nats/protocol.h"
#include "nats/users.h"

#define TRP_JS_APPEND "troupe.append."
constexpr uint32_t TRP_JS_NAME_SIZE = TROUPE_DURABLE_NAME_SIZE_MAX + 1;
/* Enough for any subject that a node writes. */
constexpr uint32_t TRP_JS_SUBJECT_SIZE = 2 * TRP_JS_NAME_SIZE + 192;
constexpr size_t TRP_JS_FILTER_SIZE = sizeof(TRP_JS_APPEND) + TRP_JS_NAME_SIZE;
constexpr uint32_t TRP_JS_PROBLEM_SIZE = 384;

typedef enum trp_js_call {
    TRP_JS_UNKNOWN,
    TRP_JS_INFO,
    TRP_JS_STREAM_NAMES,
    TRP_JS_STREAM_LIST,
    /* The rest name a stream. */
    TRP_JS_STREAM_CREATE,
    TRP_JS_STREAM_UPDATE,
    TRP_JS_STREAM_INFO,
    /* The rest also name a consumer. */
    TRP_JS_CONSUMER_INFO,
    TRP_JS_CONSUMER_CREATE,
    TRP_JS_CONSUMER_DELETE,
    TRP_JS_NEXT,
    TRP_JS_ACK,
} trp_js_call_t;

typedef struct trp_js_names {
    char topic[TRP_JS_NAME_SIZE];
    char stream[TRP_JS_NAME_SIZE]; /* The topic, with `~` for each dot. */
    char consumer[TRP_JS_NAME_SIZE];
} trp_js_names_t;

/* A topic's retention, in the units of a stream's settings. 0: none. */
typedef struct trp_js_limits {
    uint64_t age_ns;
    uint64_t size;
} trp_js_limits_t;

/* A setting that was not given is zero. */
typedef struct trp_js_request {
    trp_js_call_t call;
    trp_js_names_t names;
    /* STREAM_NAMES for a subject without wildcards. `names` is empty if the subject belongs to no stream. */
    bool is_lookup;
    uint64_t offset; /* STREAM_NAMES and STREAM_LIST: these two. */
    char filter[TRP_JS_FILTER_SIZE];
    trp_js_limits_t limits; /* STREAM_UPDATE */
    uint64_t start_seq;     /* CONSUMER_CREATE: these four are as in troupe_consumer_options_t. */
    uint64_t window;
    uint64_t ack_timeout_ms;
    uint64_t tries_max;
    uint64_t stated_window; /* Two of them before they were lowered or rounded. */
    uint64_t stated_timeout_ns;
    uint64_t stated_waiting; /* These two are only stored. */
    char description[TRP_DURABLE_DESCRIPTION_SIZE];
    uint64_t batch; /* NEXT: these four. */
    uint64_t expires_ms;
    uint64_t heartbeat_ms;
    bool is_no_wait;
    trp_durable_settlement_t settlement; /* ACK */
    char problem[TRP_JS_PROBLEM_SIZE];   /* Printable ASCII. */
} trp_js_request_t;

/* False: the request is refused. Then only `call` and `problem`, which names the call or the setting, are valid. */
bool trp_js_request_parse(trp_view_t subject, trp_view_t body, trp_js_request_t *request);

void trp_js_stream_of(const char *topic, char ret_stream[TRP_JS_NAME_SIZE]);
/* Sets the topic and the stream of zeroed names. False: clients cannot name this topic. */
bool trp_js_name_topic(trp_view_t topic, trp_js_names_t *names);
trp_view_t trp_js_subject_of(const char *topic, char room[TRP_JS_SUBJECT_SIZE]);

/* Writes the reply subject for an entry of the answer to a PULL. */
trp_view_t trp_js_ack_subject(const trp_js_names_t *names, const trp_durable_pulled_t *answer,
                              const trp_durable_entry_t *entry, char room[TRP_JS_SUBJECT_SIZE]);

/* ---- js rights ------------------------------------------------------------------------------- */

/* Applies a user's rules to JetStream's requests. A NULL user may do everything.
 *
 * Thread rule: pure functions. */

/* Returns NULL if the request is allowed, and otherwise the reason, which is static. */
const char *trp_js_check_request(const trp_nats_user_t *user, const trp_js_request_t *request, trp_view_t subject);
/* Whether a list may show the stream. */
bool trp_js_may_see(const trp_nats_user_t *user, const trp_js_names_t *names);
/* These two check work that is already open. The first returns as trp_js_check_request does. */
const char *trp_js_check_call(const trp_nats_user_t *user, trp_js_call_t call, const trp_js_names_t *names);
bool trp_js_may_pull(const trp_nats_user_t *user, const trp_js_names_t *names);

/* Writes the subject of the consumer's pulls, which rules and errors name. */
trp_view_t trp_js_pull_subject(const trp_js_names_t *names, char room[TRP_JS_SUBJECT_SIZE]);

#endif
