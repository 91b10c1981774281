/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/census.h"

#define NEVER UINT64_MAX

typedef struct peer {
    trp_table_entry_t entry;
    trp_census_origin_t origin;
    uint64_t heard_at;
    uint64_t want_at; /* When to ask for a snapshot; NEVER: none is needed. */
    bool is_gone;     /* It is kept for a while, so that no late bulletin brings it back. */
} peer_t;

static peer_t *peer_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry, peer_t, entry);
}

static trp_attendee_t *attendee_of(trp_node_link_t *link)
{
    return TRP_CONTAINER_OF(link, trp_attendee_t, in_origin);
}

static trp_bulletin_item_t item_of(trp_bulletin_verb_t verb, trp_stay_t stay)
{
    return (trp_bulletin_item_t){verb, stay.connection.id, stay.group, stay.user};
}

static void link_move(trp_node_link_t *link, trp_list_t *to)
{
    trp_list_remove(link);
    trp_list_push_back(to, link);
}

/* ---- members --------------------------------------------------------------------------------- */

static trp_list_t *census_queue(trp_census_t *census, troupe_ref_t connection)
{
    return connection.node == census->own.uid ? &census->unsent : &census->untold;
}

/* NULL is nobody. */
static void census_remove(trp_census_t *census, trp_attendee_t *attendee)
{
    if (attendee != NULL) {
        trp_list_remove(&attendee->in_origin);
        trp_attendance_remove(&census->attendance, attendee,
                              census_queue(census, attendee->key.connection));
        census->info.leaves++;
    }
}

static troupe_err_t census_put(trp_census_t *census, trp_census_origin_t *origin,
                               const trp_stay_t *stay)
{
    trp_attendee_t *attendee = trp_attendance_find(&census->attendance, stay);
    if (attendee != NULL && troupe_text_equal(trp_attendee_stay(attendee).user, stay->user)) {
        if (origin != &census->own) { /* Its own are listed as they are written. */
            link_move(&attendee->in_origin, &origin->listed);
        }
        return TROUPE_OK;
    }
    census_remove(census, attendee);
    troupe_err_t err = trp_attendance_add(&census->attendance, stay,
                                          census_queue(census, stay->connection), &attendee);
    if (err != TROUPE_OK) {
        census->info.refused++;
        return err;
    }
    trp_list_push_back(&origin->listed, &attendee->in_origin);
    census->info.joins++;
    return TROUPE_OK;
}

static void census_sweep(trp_census_t *census, trp_list_t *attendees)
{
    TRP_LIST_FOREACH_SAFE (link, attendees) {
        census_remove(census, attendee_of(link));
    }
}

troupe_err_t trp_census_enter(trp_census_t *census, const trp_stay_t *stay)
{
    TRP_ASSERT(stay->connection.node == census->own.uid);
    const trp_bulletin_item_t longest = item_of(TRP_BULLETIN_LEAVE, *stay);
    if (!trp_bulletin_fits(&census->draft, &longest)) {
        census->info.refused++;
        return TROUPE_ETOOBIG;
    }
    return census_put(census, &census->own, stay);
}

void trp_census_exit(trp_census_t *census, const trp_stay_t *stay)
{
    census_remove(census, trp_attendance_find(&census->attendance, stay));
}

/* ---- nodes ----------------------------------------------------------------------------------- */

static void origin_init(trp_census_origin_t *origin, uint64_t uid)
{
    origin->uid = uid;
    trp_list_init(&origin->listed);
    trp_list_init(&origin->unlisted);
}

static void origin_begin_snapshot(trp_census_origin_t *origin)
{
    trp_list_append(&origin->unlisted, &origin->listed);
    origin->is_listing = true;
}

static void origin_clear(trp_census_t *census, trp_census_origin_t *origin)
{
    census_sweep(census, &origin->listed);
    census_sweep(census, &origin->unlisted);
}

static peer_t *peer_find(const trp_census_t *census, uint64_t uid)
{
    trp_table_entry_t *entry = trp_table_find(&census->peers, &uid, sizeof(uid));
    return entry != NULL ? peer_of(entry) : NULL;
}

/* Its snapshot is wanted at once, by which it learns of this node, too. NULL: there is no room. */
static peer_t *peer_create(trp_census_t *census, const trp_bulletin_t *first)
{
    peer_t *peer = trp_calloc(1, sizeof(*peer));
    if (peer == NULL) {
        return NULL;
    }
    origin_init(&peer->origin, first->from);
    peer->origin.seq = first->seq - 1;
    if (trp_table_add(&census->peers, &peer->entry, &peer->origin.uid, sizeof(uint64_t)) !=
        TROUPE_OK) {
        trp_free(peer);
        return NULL;
    }
    census->info.nodes++;
    return peer;
}

static void peer_dismiss(trp_census_t *census, peer_t *peer)
{
    origin_clear(census, &peer->origin);
    census->info.nodes -= peer->is_gone ? 0 : 1;
    peer->is_gone = true;
    peer->want_at = NEVER;
}

static void peer_destroy(trp_census_t *census, peer_t *peer)
{
    peer_dismiss(census, peer);
    trp_table_remove(&census->peers, &peer->entry);
    trp_free(peer);
}

void trp_census_dismiss(trp_census_t *census, uint64_t uid)
{
    peer_t *peer = peer_find(census, uid);
    if (peer != NULL) {
        peer_dismiss(census, peer);
    }
}

void trp_census_tick(trp_census_t *census)
{
    census->now++;
    census->allowance = TRP_CENSUS_PACE;
    TRP_TABLE_FOREACH (entry, &census->peers) {
        peer_t *peer = peer_of(entry);
        if (census->now - peer->heard_at > TRP_CENSUS_SILENCE_TICKS) {
            census->info.expired += peer->is_gone ? 0 : 1;
            peer_destroy(census, peer);
        }
    }
}

/* ---- reading --------------------------------------------------------------------------------- */

static void peer_doubt(peer_t *peer, uint64_t want_at)
{
    if (peer->want_at == NEVER) {
        peer->want_at = want_at;
    }
}

static void peer_apply(trp_census_t *census, peer_t *peer, const trp_bulletin_item_t *item)
{
    trp_census_origin_t *origin = &peer->origin;
    const trp_stay_t stay = {{origin->uid, item->id}, item->group, item->user};
    switch (item->verb) {
    case TRP_BULLETIN_JOIN:
        if (census_put(census, origin, &stay) != TROUPE_OK) {
            peer_doubt(peer, census->now + TRP_CENSUS_BEAT_TICKS); /* There may be room by then. */
        }
        break;
    case TRP_BULLETIN_LEAVE:
        trp_census_exit(census, &stay);
        break;
    case TRP_BULLETIN_BEGIN:
        origin_begin_snapshot(origin);
        peer->want_at = NEVER;
        break;
    case TRP_BULLETIN_END:
        if (origin->is_listing) {
            census_sweep(census, &origin->unlisted);
        }
        origin->is_listing = false;
        break;
    case TRP_BULLETIN_WANT:
        census->owes_snapshot = census->owes_snapshot || item->id == census->own.uid;
        break;
    default:
        peer_dismiss(census, peer);
        break;
    }
}

/* What follows a hole is newer than all that is known, so it is applied all the same. */
static void peer_read(trp_census_t *census, peer_t *peer, trp_bulletin_t *bulletin)
{
    if (bulletin->seq != peer->origin.seq + 1) {
        census->info.holes++;
        peer->origin.is_listing = false;
        peer_doubt(peer, census->now);
    }
    peer->origin.seq = bulletin->seq;
    peer->heard_at = census->now;
    trp_bulletin_item_t item;
    while (!peer->is_gone && trp_bulletin_take(bulletin, &item)) {
        peer_apply(census, peer, &item);
    }
}

void trp_census_read(trp_census_t *census, trp_bulletin_t *bulletin)
{
    if (bulletin->from == census->own.uid) {
        return;
    }
    peer_t *peer = peer_find(census, bulletin->from);
    if (peer == NULL) {
        peer = peer_create(census, bulletin);
    }
    if (peer == NULL) {
        census->info.refused++;
    } else if (!peer->is_gone && bulletin->seq > peer->origin.seq) {
        peer_read(census, peer, bulletin);
    }
}

/* ---- writing --------------------------------------------------------------------------------- */

static bool write_verb(trp_census_t *census, trp_bulletin_verb_t verb, uint64_t id)
{
    return trp_bulletin_add(&census->draft, &(trp_bulletin_item_t){.verb = verb, .id = id});
}

static bool write_stay(trp_census_t *census, bool is_join, trp_stay_t stay)
{
    const trp_bulletin_item_t item =
        item_of(is_join ? TRP_BULLETIN_JOIN : TRP_BULLETIN_LEAVE, stay);
    return trp_bulletin_add(&census->draft, &item);
}

static void write_wants(trp_census_t *census)
{
    TRP_TABLE_FOREACH (entry, &census->peers) {
        peer_t *peer = peer_of(entry);
        if (peer->want_at <= census->now &&
            write_verb(census, TRP_BULLETIN_WANT, peer->origin.uid)) {
            peer->want_at = census->now + TRP_CENSUS_BEAT_TICKS;
        }
    }
}

/* This and the next return whether all are written. */
static bool write_changes(trp_census_t *census)
{
    trp_change_t *change = trp_change_oldest(&census->unsent);
    while (change != NULL && write_stay(census, change->is_join, trp_change_stay(change))) {
        link_move(&change->link, &census->untold);
        change = trp_change_oldest(&census->unsent);
    }
    return change == NULL;
}

static bool write_unlisted(trp_census_t *census)
{
    TRP_LIST_FOREACH_SAFE (link, &census->own.unlisted) {
        if (census->allowance == 0 ||
            !write_stay(census, true, trp_attendee_stay(attendee_of(link)))) {
            return false;
        }
        census->allowance--;
        link_move(link, &census->own.listed);
    }
    return true;
}

static void write_snapshot(trp_census_t *census)
{
    trp_census_origin_t *own = &census->own;
    const bool is_due = census->owes_snapshot && census->rested_at <= census->now;
    if (!own->is_listing && is_due && write_verb(census, TRP_BULLETIN_BEGIN, 0)) {
        origin_begin_snapshot(own);
        census->owes_snapshot = false;
        census->info.snapshots++;
    }
    if (own->is_listing && write_unlisted(census) && write_verb(census, TRP_BULLETIN_END, 0)) {
        own->is_listing = false;
        census->rested_at = census->now + TRP_CENSUS_REST_TICKS;
    }
}

troupe_text_t trp_census_write(trp_census_t *census)
{
    trp_bulletin_begin(&census->draft, census->own.uid, census->own.seq + 1);
    write_wants(census);
    if (write_changes(census)) { /* A snapshot tells the present, which must not overtake them. */
        write_snapshot(census);
    }
    if (census->draft.len == 0 && census->now < census->beat_at) {
        return TRP_HUB_TEXT("");
    }
    census->own.seq++;
    census->beat_at = census->now + TRP_CENSUS_BEAT_TICKS;
    return trp_bulletin_end(&census->draft);
}

troupe_text_t trp_census_write_bye(trp_census_t *census)
{
    trp_bulletin_begin(&census->draft, census->own.uid, ++census->own.seq);
    (void)write_verb(census, TRP_BULLETIN_BYE, 0);
    return trp_bulletin_end(&census->draft);
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_census_init(trp_census_t *census, const trp_census_options_t *options)
{
    memset(census, 0, sizeof(*census));
    trp_attendance_init(&census->attendance, options->seed, options->members_max);
    origin_init(&census->own, options->uid);
    trp_table_init(&census->peers, options->seed, TRP_CENSUS_PEERS_MAX);
    trp_list_init(&census->unsent);
    trp_list_init(&census->untold);
    census->allowance = TRP_CENSUS_PACE;
    census->info.size = sizeof(census->info);
    census->draft.size_max = options->bulletin_size_max;
}

void trp_census_fini(trp_census_t *census)
{
    TRP_TABLE_FOREACH (entry, &census->peers) {
        peer_destroy(census, peer_of(entry));
    }
    origin_clear(census, &census->own);
    trp_list_append(&census->untold, &census->unsent);
    while (!trp_list_is_empty(&census->untold)) {
        trp_attendance_retire(&census->attendance, &census->untold);
    }
}
