/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/takeover.h"
#include "base/lock.h"
#include "base/number.h"
#include "base/place.h"

constexpr uint64_t TAKEOVER_OWN_NS = 100 * TRP_NS_PER_MS; /* Between looks at an earlier writer of this node. */

typedef struct takeover_other {
    uint64_t id;
    uint64_t node;
    uint64_t turn;
    uint64_t since_ns; /* When the look that first showed this turn was answered. */
} takeover_other_t;

typedef struct takeover_look {
    const trp_writer_t *writer;
    trp_buf_t others;
    troupe_err_t err;
} takeover_look_t;

static void takeover_on_writer(void *context, uint64_t id, uint64_t node, uint64_t turn)
{
    takeover_look_t *look = context;
    const takeover_other_t other = {.id = id, .node = node, .turn = turn, .since_ns = 0};
    if (id != look->writer->id && look->err == TROUPE_OK) {
        look->err = trp_buf_append(&look->others, &other, sizeof(other));
    }
}

static uint64_t takeover_since(const trp_writer_t *writer, const takeover_other_t *other, uint64_t now)
{
    const takeover_other_t *before = (void *)writer->others.data;
    for (size_t i = 0; i < writer->others.size / sizeof(*before); i++) {
        if (before[i].id == other->id && before[i].turn == other->turn) {
            return before[i].since_ns;
        }
    }
    return now;
}

/* An earlier writer of this node is never spared. While a stop stands, all others are. */
static bool takeover_spares(trp_writer_t *writer, uint64_t node)
{
    if (node == writer->options.runtime->uid) {
        return false;
    }

    TRP_LOCK(&writer->mutex);
    const uint64_t *nodes = (void *)writer->spared.data;
    if (nodes == nullptr || atomic_load(&writer->options.status->is_stop_stored)) {
        return true;
    }

    for (size_t i = 0; i < writer->spared.size / sizeof(*nodes); i++) {
        if (nodes[i] == node) {
            return true;
        }
    }
    return false;
}

static troupe_err_t takeover_end(trp_writer_t *writer, const takeover_other_t *other)
{
    troupe_err_t err = writer->store->end(writer->store, other->id, other->turn);
    if (err == TROUPE_EREFUSED) {
        return TROUPE_OK;
    }
    TROUPE_TRY(err);

    TRP_LOG(writer->options.runtime->log, TROUPE_LOG_ENTITY, TROUPE_LOG_INFO, "store.takeover", "node=%016llx",
            (unsigned long long)other->node);
    trp_writer_tell_change(writer);
    return TROUPE_OK;
}

/* This node ends writers only once it is up, and so has its port. A writer that has appeared or committed since the first
 * look is no predecessor, whatever its uid says. */
static bool takeover_is_predecessor(const trp_writer_t *writer, const takeover_other_t *other)
{
    return other->since_ns == writer->first_look_ns && trp_place_is_shared(other->node, writer->options.runtime->uid);
}

/* This node need not wait out its own earlier lease, once the entities that ran on it have stopped. */
static uint64_t takeover_end_at(const trp_writer_t *writer, const takeover_other_t *other, uint64_t now)
{
    const trp_writer_status_t *status = writer->options.status;
    const uint64_t end_at = other->since_ns + TRP_LEASE_WAIT_NS;
    if (other->node != writer->options.runtime->uid) {
        if (takeover_is_predecessor(writer, other)) {
            return now;
        }
        return end_at;
    }

    if (atomic_load(&status->released) == trp_writer_generation(status)) {
        return now;
    }
    return trp_min(end_at, now + TAKEOVER_OWN_NS);
}

troupe_err_t trp_takeover_look(trp_writer_t *writer)
{
    takeover_look_t look = {.writer = writer};
    const troupe_store_visitor_t visitor = {
        .writer = takeover_on_writer, .shard = trp_writer_skip_shard, .context = &look};
    trp_buf_init(&look.others, writer->others.limit);

    troupe_err_t err = writer->store->look(writer->store, 0, 0, &visitor);
    if (err == TROUPE_OK) {
        err = look.err;
    }

    uint64_t now = trp_clock_now();
    writer->look_at = now + TRP_LEASE_RENEW_NS;
    if (writer->first_look_ns == 0 && err == TROUPE_OK) {
        writer->first_look_ns = now;
    }

    takeover_other_t *others = (void *)look.others.data;
    for (size_t i = 0; i < look.others.size / sizeof(*others) && err == TROUPE_OK; i++) {
        others[i].since_ns = takeover_since(writer, &others[i], now);
        uint64_t end_at = takeover_end_at(writer, &others[i], now);
        if (takeover_spares(writer, others[i].node)) {
            continue;
        }

        if (now >= end_at) {
            err = takeover_end(writer, &others[i]);
        } else if (end_at < writer->look_at) {
            writer->look_at = end_at;
        }
    }

    trp_buf_fini(&writer->others);
    writer->others = look.others;
    return err;
}

void trp_takeover_forget(trp_writer_t *writer)
{
    trp_buf_clear(&writer->others);
}

bool trp_takeover_has_seen(const trp_writer_t *writer, uint64_t id)
{
    const takeover_other_t *others = (void *)writer->others.data;
    for (size_t i = 0; i < writer->others.size / sizeof(*others); i++) {
        if (others[i].id == id) {
            return true;
        }
    }
    return false;
}
