/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "nats/jetstream/js_rights.h"

#include "base/text.h"

static bool rights_may_use_consumer(const trp_nats_user_t *user, trp_nats_action_t action,
                                    const trp_js_names_t *names)
{
    char both[TRP_JS_SUBJECT_SIZE];
    trp_text_format(both, sizeof(both), "%s.%s", names->topic, names->consumer);
    return trp_nats_user_may(user, action, trp_view_from_string(both)) &&
           !trp_nats_user_is_denied(user, action, trp_view_from_string(names->topic));
}

/* The user must be allowed to append to the topic, or to use one of its consumers. */
static bool rights_may_use_stream(const trp_nats_user_t *user, const char *topic)
{
    char entries[TRP_JS_SUBJECT_SIZE];
    char consumers[TRP_JS_SUBJECT_SIZE];
    trp_text_format(consumers, sizeof(consumers), "%s.*", topic);
    return trp_nats_user_may(user, TRP_NATS_PUBLISH, trp_js_subject_of(topic, entries)) ||
           (trp_nats_user_may_some(user, TRP_NATS_CONSUME, trp_view_from_string(consumers)) &&
            !trp_nats_user_is_denied(user, TRP_NATS_CONSUME, trp_view_from_string(topic)));
}

const char *trp_js_check_call(const trp_nats_user_t *user, trp_js_call_t call,
                              const trp_js_names_t *names)
{
    if (user == NULL || names->topic[0] == '\0') {
        return NULL;
    }
    if (call < TRP_JS_CONSUMER_INFO) {
        return rights_may_use_stream(user, names->topic)
                   ? NULL
                   : "the user may neither append to this stream nor consume it";
    }
    if (!rights_may_use_consumer(user, TRP_NATS_CONSUME, names)) {
        return "this consumer needs a `consume` line, and no `deny-consume` line";
    }
    if (call == TRP_JS_CONSUMER_DELETE && !rights_may_use_consumer(user, TRP_NATS_DELETE, names)) {
        return "the user needs an `allow-delete` line for this consumer";
    }
    return NULL;
}

bool trp_js_may_see(const trp_nats_user_t *user, const trp_js_names_t *names)
{
    char info[TRP_JS_SUBJECT_SIZE];
    trp_text_format(info, sizeof(info), "$JS.API.STREAM.INFO.%s", names->stream);
    return user == NULL ||
           (rights_may_use_stream(user, names->topic) &&
            !trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, trp_view_from_string(info)));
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
    return rights_may_use_consumer(user, TRP_NATS_CONSUME, names) &&
           !trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, trp_js_pull_subject(names, pull)) &&
           !trp_nats_user_is_denied(user, TRP_NATS_SUBSCRIBE,
                                    trp_js_subject_of(names->topic, entries));
}

const char *trp_js_check_request(const trp_nats_user_t *user, const trp_js_request_t *request,
                                 trp_view_t subject)
{
    const char *reason = trp_js_check_call(user, request->call, &request->names);
    if (user == NULL || reason != NULL) {
        return reason;
    }
    bool is_denied = request->call == TRP_JS_NEXT
                         ? !trp_js_may_pull(user, &request->names)
                         : trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, subject);
    if (request->call == TRP_JS_STREAM_UPDATE) { /* Its reply is that of an info. */
        is_denied = is_denied || !trp_js_may_see(user, &request->names);
    }
    return is_denied ? "a `deny-publish` or `deny-subscribe` line forbids this" : NULL;
}
