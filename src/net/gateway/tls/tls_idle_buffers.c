/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/tls/tls_idle_buffers.h"

#include <string.h>

#include "net/gateway/limits.h"

static void idle_buffers_set(trp_tls_idle_buffers_t *idle_buffers)
{
    trp_alarm_set(idle_buffers->d, &idle_buffers->alarm,
                  trp_dispatcher_now(idle_buffers->d) + trp_clock_from_ms(TRP_GATEWAY_COOL_MS));
}

/* Before 3.0.14, SSL_free_buffers could free a buffer that held a record header or a partly read record
 * (CVE-2024-4741), so check for those first. */
static bool idle_buffers_try(trp_tls_warmth_t *warmth)
{
    bool was_used = warmth->was_used;
    warmth->was_used = false;
    return !was_used && !trp_tls_is_amid(warmth->ssl) && SSL_free_buffers(warmth->ssl) == 1;
}

bool trp_tls_is_amid(const SSL *ssl)
{
    return SSL_has_pending(ssl) != 0 || strcmp(SSL_rstate_string(ssl), "RB") == 0;
}

static void idle_buffers_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_tls_idle_buffers_t *idle_buffers = TRP_CONTAINER_OF(alarm, trp_tls_idle_buffers_t, alarm);
    TRP_LIST_FOREACH_SAFE (at, &idle_buffers->warm) {
        if (idle_buffers_try(TRP_CONTAINER_OF(at, trp_tls_warmth_t, link))) {
            trp_list_remove(at);
        }
    }
    if (!trp_list_is_empty(&idle_buffers->warm)) {
        idle_buffers_set(idle_buffers);
    }
}

void trp_tls_idle_buffers_init(trp_tls_idle_buffers_t *idle_buffers, trp_dispatcher_t *d)
{
    idle_buffers->d = d;
    idle_buffers->alarm.fn = idle_buffers_on_alarm;
    trp_list_init(&idle_buffers->warm);
}

void trp_tls_idle_buffers_fini(trp_tls_idle_buffers_t *idle_buffers)
{
    trp_alarm_cancel(idle_buffers->d, &idle_buffers->alarm);
}

void trp_tls_warm(trp_tls_idle_buffers_t *idle_buffers, trp_tls_warmth_t *warmth)
{
    warmth->was_used = true;
    if (trp_list_is_linked(&warmth->link)) {
        return;
    }
    if (trp_list_is_empty(&idle_buffers->warm)) {
        idle_buffers_set(idle_buffers);
    }
    trp_list_push_back(&idle_buffers->warm, &warmth->link);
}

void trp_tls_chill(trp_tls_idle_buffers_t *idle_buffers, trp_tls_warmth_t *warmth)
{
    if (!trp_list_is_linked(&warmth->link)) {
        return;
    }
    trp_list_remove(&warmth->link);
    if (trp_list_is_empty(&idle_buffers->warm)) {
        trp_alarm_cancel(idle_buffers->d, &idle_buffers->alarm);
    }
}
