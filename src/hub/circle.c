/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/circle.h"

#define KEY_SIZE_MAX (1u + TROUPE_HUB_NAME_SIZE_MAX)
#define WALK_AHEAD 8u /* Members that are fetched before their turn. */

/* ---- circles --------------------------------------------------------------------------------- */

static size_t key_write(char *key, troupe_hub_target_kind_t kind, troupe_text_t name)
{
    TRP_ASSERT(name.size < KEY_SIZE_MAX);
    key[0] = (char)kind;
    if (name.size > 0) {
        memcpy(key + 1, name.data, name.size);
    }
    return 1 + name.size;
}

trp_hub_circle_t *trp_hub_circle_find(const trp_hub_shard_t *shard, troupe_hub_target_kind_t kind,
                                      troupe_text_t name)
{
    char key[KEY_SIZE_MAX];
    trp_table_entry_t *entry = trp_table_find(&shard->circles, key, key_write(key, kind, name));
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_hub_circle_t, entry) : NULL;
}

static trp_hub_circle_t *circle_create(trp_hub_shard_t *shard, troupe_hub_target_kind_t kind,
                                       troupe_text_t name)
{
    trp_hub_circle_t *circle = trp_calloc(1, sizeof(*circle) + 1 + name.size);
    if (circle == NULL || trp_table_add(&shard->circles, &circle->entry, circle->key,
                                        key_write(circle->key, kind, name)) != TROUPE_OK) {
        trp_free(circle);
        return NULL;
    }
    circle->members = &circle->only;
    circle->capacity = 1;
    circle->name_size = (uint8_t)name.size;
    return circle;
}

/* NULL: it has taken no memory for its members. */
static trp_hub_connection_t **circle_array(const trp_hub_circle_t *circle)
{
    return circle->members != &circle->only ? circle->members : NULL;
}

static void circle_end_if_empty(trp_hub_shard_t *shard, trp_hub_circle_t *circle)
{
    if (circle->len == 0) {
        trp_table_remove(&shard->circles, &circle->entry);
        trp_free(circle_array(circle));
        trp_free(circle);
    }
}

static bool circle_push(trp_hub_circle_t *circle, trp_hub_connection_t *connection)
{
    if (circle->len == circle->capacity) {
        const uint32_t capacity = 2 * circle->capacity + 1;
        trp_hub_connection_t *first = circle->members[0];
        trp_hub_connection_t **members =
            trp_realloc(circle_array(circle), capacity * sizeof(*members));
        if (members == NULL) {
            return false;
        }
        members[0] = first;
        circle->members = members;
        circle->capacity = capacity;
    }
    circle->members[circle->len++] = connection;
    return true;
}

/* NULL: no memory. */
static trp_hub_circle_t *circle_enter(trp_hub_connection_t *connection,
                                      troupe_hub_target_kind_t kind, troupe_text_t name)
{
    trp_hub_shard_t *shard = connection->shard;
    trp_hub_circle_t *circle = trp_hub_circle_find(shard, kind, name);
    (void)pthread_mutex_lock(&shard->mutex);
    if (circle == NULL) {
        circle = circle_create(shard, kind, name);
    }
    if (circle != NULL && !circle_push(circle, connection)) {
        circle = NULL;
    }
    (void)pthread_mutex_unlock(&shard->mutex);
    return circle;
}

/* ---- seats ----------------------------------------------------------------------------------- */

trp_hub_seat_t *trp_hub_seat_find(const trp_hub_connection_t *connection,
                                  const trp_hub_circle_t *circle)
{
    for (uint32_t i = 0; i < connection->seats_len; i++) {
        if (connection->seats[i].circle == circle) {
            return &connection->seats[i];
        }
    }
    return NULL;
}

trp_hub_seat_t *trp_hub_seat_add(trp_hub_connection_t *connection, troupe_hub_target_kind_t kind,
                                 troupe_text_t name)
{
    trp_hub_seat_t *seats =
        trp_realloc(connection->seats, (connection->seats_len + 1) * sizeof(*seats));
    if (seats == NULL) {
        return NULL;
    }
    connection->seats = seats;
    trp_hub_circle_t *circle = circle_enter(connection, kind, name);
    if (circle == NULL) {
        return NULL;
    }
    seats[connection->seats_len] = (trp_hub_seat_t){circle, circle->len - 1, 0};
    return &seats[connection->seats_len++];
}

void trp_hub_seat_remove(trp_hub_connection_t *connection, trp_hub_seat_t *seat)
{
    trp_hub_circle_t *circle = seat->circle;
    trp_hub_connection_t *last = circle->members[circle->len - 1];
    TRP_ASSERT(circle->members[seat->index] == connection);
    trp_hub_seat_find(last, circle)->index = seat->index;
    (void)pthread_mutex_lock(&connection->shard->mutex);
    circle->members[seat->index] = last;
    circle->len--;
    circle_end_if_empty(connection->shard, circle);
    (void)pthread_mutex_unlock(&connection->shard->mutex);
    *seat = connection->seats[--connection->seats_len];
}

/* ---- walks ----------------------------------------------------------------------------------- */

/* Each walk has a number, which it leaves with whom it has met. Those who are excepted are met
 * first, and not visited. */
typedef struct walk {
    const trp_hub_shard_t *shard;
    trp_hub_walker_t walker;
    uint64_t number;
    trp_hub_visit_fn visit;
    void *context;
} walk_t;

static void walk_circle(const walk_t *walk, troupe_hub_target_kind_t kind, troupe_text_t name)
{
    const trp_hub_circle_t *circle = trp_hub_circle_find(walk->shard, kind, name);
    const uint32_t len = circle != NULL ? circle->len : 0;
    for (uint32_t i = 0; i < len; i++) {
        trp_hub_connection_t *member = circle->members[i];
        if (i + WALK_AHEAD < len) {
            trp_prefetch_write(circle->members[i + WALK_AHEAD]);
        }
        if (member->walked[walk->walker] != walk->number && walk->visit != NULL) {
            walk->visit(member, walk->context);
        }
        member->walked[walk->walker] = walk->number;
    }
}

void trp_hub_circles_walk(trp_hub_shard_t *shard, trp_hub_walker_t walker,
                          const troupe_hub_target_t *target, trp_hub_visit_fn visit, void *context)
{
    walk_t walk = {shard, walker, ++shard->walks[walker], NULL, context};
    if (target->except_connection.size > 0) {
        walk_circle(&walk, TROUPE_HUB_CONNECTION, target->except_connection);
    }
    if (target->except_session.size > 0) {
        walk_circle(&walk, TROUPE_HUB_SESSION, target->except_session);
    }
    walk.visit = visit;
    if (target->kind != TROUPE_HUB_GROUPS) {
        walk_circle(&walk, target->kind, target->id);
        return;
    }
    for (size_t i = 0; i < target->group_len; i++) {
        walk_circle(&walk, TROUPE_HUB_GROUP, target->groups[i]);
    }
}
