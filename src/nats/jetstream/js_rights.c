/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "nats/jetstream/js_rights.h"

#include "base/text.h"

bool trp_js_may_consume(const trp_nats_user_t *user, const trp_js_names_t *names)
{
    char both[TRP_JS_SUBJECT_SIZE];
    if (user == NULL) {
        return true;
    }
    trp_text_format(both, sizeof(both), "%s.%s", names->topic, names->consumer);
    return trp_nats_user_may(user, TRP_NATS_CONSUME, trp_view_from_string(both)) &&
           !trp_nats_user_is_denied(user, TRP_NATS_CONSUME, trp_view_from_string(names->topic));
}

/* The user must be allowed to append to the topic, or to use one of its consumers. */
static bool rights_may_use_stream(const trp_nats_user_t *user, const char *topic)
{
    char entries[TRP_JS_SUBJECT_SIZE];
    char consumers[TRP_JS_SUBJECT_SIZE];
    trp_text_format(entries, sizeof(entries), TRP_JS_APPEND "%s", topic);
    trp_text_format(consumers, sizeof(consumers), "%s.*", topic);
    return trp_nats_user_may(user, TRP_NATS_PUBLISH, trp_view_from_string(entries)) ||
           (trp_nats_user_may_some(user, TRP_NATS_CONSUME, trp_view_from_string(consumers)) &&
            !trp_nats_user_is_denied(user, TRP_NATS_CONSUME, trp_view_from_string(topic)));
}

trp_view_t trp_js_pull_subject(const trp_js_names_t *names, char room[TRP_JS_SUBJECT_SIZE])
{
    return trp_view_make(room, trp_text_format(room, TRP_JS_SUBJECT_SIZE,
                                               "$JS.API.CONSUMER.MSG.NEXT.%s.%s", names->stream,
                                               names->consumer));
}

/* A denial of the pull's subject, or of the entries' subject, wins over `consume`. */
bool trp_js_may_pull(const trp_nats_user_t *user, const trp_js_names_t *names)
{
    char pull[TRP_JS_SUBJECT_SIZE];
    char entries[TRP_JS_SUBJECT_SIZE];
    if (user == NULL) {
        return true;
    }
    trp_text_format(entries, sizeof(entries), TRP_JS_APPEND "%s", names->topic);
    return trp_js_may_consume(user, names) &&
           !trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, trp_js_pull_subject(names, pull)) &&
           !trp_nats_user_is_denied(user, TRP_NATS_SUBSCRIBE, trp_view_from_string(entries));
}

bool trp_js_is_allowed(const trp_nats_user_t *user, const trp_js_request_t *request,
                       trp_view_t subject)
{
    if (request->call == TRP_JS_NEXT) {
        return trp_js_may_pull(user, &request->names);
    }
    if (user == NULL || trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, subject)) {
        return user == NULL;
    }
    if (request->call >= TRP_JS_CONSUMER_INFO) {
        return trp_js_may_consume(user, &request->names);
    }
    return request->names.topic[0] == '\0' || rights_may_use_stream(user, request->names.topic);
}
