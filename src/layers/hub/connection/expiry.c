/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/expiry.h"

#include "base/hash.h"
#include "base/memory.h"
#include "hub/connection/output.h"

#define EXPIRY_NOTICE_NS_MIN TRP_NS_PER_S /* A repeated notice leaves this much time to renew. */

typedef struct trp_hub_expiry {
    trp_alarm_t alarm;
    trp_hub_connection_t *connection;
    trp_login_times_t times;
    uint64_t offered_hash; /* The token that has answered the last notice, */
    uint64_t cached_hash;  /* and one that has brought the same expiry. 0: none. */
    bool awaits_answer;
} expiry_t;

static void expiry_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    expiry_t *expiry = TRP_CONTAINER_OF(alarm, expiry_t, alarm);
    const uint64_t now = trp_dispatcher_now_exact(d);
    if (now >= expiry->times.end_ns) {
        trp_hub_output_abort(expiry->connection, TROUPE_SESSION_BY_ACTOR, "the login has expired");
        return;
    }
    /* The renewal may fail, or bring a cached token. So the notice repeats after half of the time that is left. */
    const uint64_t left_ns = expiry->times.end_ns - now;
    trp_alarm_set(d, alarm, now + (left_ns / 2 >= EXPIRY_NOTICE_NS_MIN ? left_ns / 2 : left_ns));
    expiry->awaits_answer = true;
    trp_hub_output_notice(expiry->connection, "@expiring", "ms", left_ns / TRP_NS_PER_MS,
                          ",\"renew\":true");
}

/* A client may renew with the token that it has cached. The notices then keep their times. */
troupe_err_t trp_hub_expiry_set(trp_hub_connection_t *connection, trp_login_times_t times)
{
    if (connection->expiry != NULL && connection->expiry->times.expires_ms == times.expires_ms) {
        connection->expiry->cached_hash = connection->expiry->offered_hash;
        return TROUPE_OK;
    }
    trp_hub_expiry_cancel(connection);
    if (times.end_ns == TRP_CLOCK_NEVER) {
        return TROUPE_OK;
    }
    expiry_t *expiry = trp_alloc(sizeof(*expiry));
    if (expiry == NULL) {
        return TROUPE_ENOMEM;
    }
    *expiry = (expiry_t){{.fn = expiry_on_alarm}, connection, .times = times};
    trp_alarm_set(connection->shard->d, &expiry->alarm, times.renew_ns);
    connection->expiry = expiry;
    return TROUPE_OK;
}

bool trp_hub_expiry_offer(trp_hub_connection_t *connection, troupe_text_t token)
{
    expiry_t *expiry = connection->expiry;
    if (expiry == NULL) {
        return false;
    }
    expiry->offered_hash =
        expiry->awaits_answer ? trp_hash_bytes(token.data, token.size, expiry->times.end_ns) : 0;
    expiry->awaits_answer = false;
    return expiry->offered_hash != 0 && expiry->offered_hash == expiry->cached_hash;
}

void trp_hub_expiry_cancel(trp_hub_connection_t *connection)
{
    if (connection->expiry != NULL) {
        trp_alarm_cancel(connection->shard->d, &connection->expiry->alarm);
        trp_free(connection->expiry);
        connection->expiry = NULL;
    }
}
