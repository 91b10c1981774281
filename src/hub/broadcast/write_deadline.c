/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/broadcast/write_deadline.h"

#include "hub/connection/output.h"
#include "net/gateway/output/writer.h"

#define DEADLINE_LOOKS 20u /* Within `broadcast_ms`. */

static uint64_t shard_patience_ns(const trp_hub_shard_t *shard)
{
    return trp_clock_from_ms(shard->hub->options.limits.broadcast_ms);
}

static bool debt_is_paid(const trp_hub_connection_t *connection, const trp_hub_debt_t *debt)
{
    return connection->socket->bytes_out >= debt->bytes || connection->socket->output.size == 0;
}

static void debtor_judge(trp_hub_connection_t *connection, uint64_t now)
{
    if (connection->oldest_debt.due_ns <= now) {
        trp_writer_flush(connection->socket); /* It may be this dispatcher that was late. */
    }
    if (debt_is_paid(connection, &connection->newest_debt)) {
        trp_list_remove(&connection->debtor);
    } else if (debt_is_paid(connection, &connection->oldest_debt)) {
        connection->oldest_debt = connection->newest_debt;
    } else if (connection->oldest_debt.due_ns <= now) {
        trp_hub_output_cut(connection);
    }
}

static void shard_dun(trp_dispatcher_t *d, trp_alarm_t *alarm);

static void shard_dun_soon(trp_hub_shard_t *shard)
{
    shard->dunning.fn = shard_dun;
    trp_alarm_set(shard->d, &shard->dunning,
                  shard->d->now + shard_patience_ns(shard) / DEADLINE_LOOKS);
}

static void shard_dun(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_hub_shard_t *shard = TRP_CONTAINER_OF(alarm, trp_hub_shard_t, dunning);
    TRP_LIST_FOREACH_SAFE (at, &shard->debtors) {
        debtor_judge(TRP_CONTAINER_OF(at, trp_hub_connection_t, debtor), d->now);
    }
    if (!trp_list_is_empty(&shard->debtors)) {
        shard_dun_soon(shard);
    }
}

void trp_hub_deadline_set(trp_hub_connection_t *connection)
{
    trp_hub_shard_t *shard = connection->shard;
    const trp_gateway_session_t *socket = connection->socket;
    connection->newest_debt = (trp_hub_debt_t){socket->bytes_out + socket->output.size,
                                               shard->d->now + shard_patience_ns(shard)};
    if (trp_list_is_empty(&shard->debtors)) {
        shard_dun_soon(shard);
    }
    if (!trp_list_is_linked(&connection->debtor)) {
        connection->oldest_debt = connection->newest_debt;
        trp_list_push_back(&shard->debtors, &connection->debtor);
    }
}

void trp_hub_deadline_cancel(trp_hub_connection_t *connection)
{
    trp_hub_shard_t *shard = connection->shard;
    if (trp_list_is_linked(&connection->debtor)) {
        trp_list_remove(&connection->debtor);
    }
    if (trp_list_is_empty(&shard->debtors)) {
        trp_alarm_cancel(shard->d, &shard->dunning);
    }
}
