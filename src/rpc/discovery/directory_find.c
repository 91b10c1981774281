/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finding one servant by what it serves, for clients that have no entry; and the verdict on one version. */

#include "rpc/discovery/directory.h"

#include <errno.h>
#include <time.h>

#include "actor/memory/message.h"
#include "base/clock.h"
#include "base/text.h"

/* ---- finding --------------------------------------------------------------------------------- */

static uint64_t rank_nearness(troupe_ref_t servant, troupe_ref_t near)
{
    if (servant.node != near.node) {
        return 1;
    }
    /* Another dispatcher costs the waking of a thread there, and of this one for the answer. */
    return trp_id_dispatcher(servant.id) == trp_id_dispatcher(near.id) ? 3 : 2;
}

/* Of any version. */
static uint64_t rank_by_name(const trp_servant_info_t *info, const trp_seek_t *seek)
{
    if (!trp_view_equal_string(seek->name, info->name)) {
        return 0;
    }
    if (seek->is_next) { /* It comes last itself. */
        uint64_t rank = UINT64_MAX - (info->contract - seek->contract - 1);
        return rank > 0 ? rank : 1;
    }
    return rank_nearness(info->servant, seek->near) + (info->contract == seek->contract ? 3 : 0);
}

/* How good a servant is for that client; 0: not at all. */
static uint64_t known_rank(const trp_servant_info_t *info, const trp_seek_t *seek)
{
    if (!info->is_reachable || troupe_ref_equal(info->servant, seek->failed)) {
        return 0;
    }
    if (seek->name.size > 0) {
        return rank_by_name(info, seek);
    }
    if (info->contract != seek->contract) {
        return 0;
    }
    if (troupe_ref_equal(info->servant, seek->home)) {
        return UINT64_MAX;
    }
    return seek->key_hash != 0 ? trp_key_rank(info->servant, seek->key_hash)
                               : rank_nearness(info->servant, seek->near);
}

bool trp_service_directory_find(trp_service_directory_t *known, const trp_seek_t *seek,
                                trp_balancer_choice_t *ret_choice)
{
    uint64_t best = 0;
    uint64_t equals = 0;
    (void)pthread_mutex_lock(&known->mutex);
    uint64_t turn = known->finds[seek->purpose]++;
    for (size_t i = 0; i < known->servants_len; i++) {
        uint64_t rank = known_rank(&known->servants[i], seek);
        equals = rank > best ? 1 : equals + (rank == best);
        best = rank > best ? rank : best;
    }
    uint64_t left = best > 0 ? turn % equals + 1 : 0;
    for (size_t i = 0; left > 0; i++) {
        const trp_servant_info_t *info = &known->servants[i];
        left -= known_rank(info, seek) == best;
        if (left == 0) {
            *ret_choice = (trp_balancer_choice_t){info->servant, info->contract, info->instances,
                                                  info->service, false};
        }
    }
    (void)pthread_mutex_unlock(&known->mutex);
    return best > 0;
}

/* ---- comparing ------------------------------------------------------------------------------- */

/* Locked. */
static troupe_err_t known_compare(const trp_entry_t *entry, uint64_t contract, char *ret_text)
{
    const trp_verdict_on_t *verdict = entry->verdicts;
    while (verdict != NULL && verdict->contract != contract) {
        verdict = verdict->next;
    }
    if (contract == entry->contract ||
        (verdict != NULL && verdict->judgement == TRP_JUDGEMENT_GOOD)) {
        return TROUPE_OK;
    }
    bool is_refused = verdict != NULL && verdict->judgement == TRP_JUDGEMENT_REFUSED;
    trp_text_copy(ret_text, TRP_SERVICE_DIRECTORY_TEXT_SIZE,
                  is_refused ? verdict->text : "versions are still being compared");
    return is_refused ? TROUPE_EVERSION : TROUPE_ENOTREADY;
}

troupe_err_t trp_service_directory_compare(trp_service_directory_t *known, const trp_entry_t *entry,
                                           uint64_t contract, uint64_t deadline_ns,
                                           char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE])
{
    const struct timespec deadline = {(time_t)(deadline_ns / TRP_NS_PER_S),
                                      (long)(deadline_ns % TRP_NS_PER_S)};
    (void)pthread_mutex_lock(&known->mutex);
    troupe_err_t err = known_compare(entry, contract, ret_text);
    while (err == TROUPE_ENOTREADY && deadline_ns != 0 &&
           pthread_cond_timedwait(&known->changed, &known->mutex, &deadline) != ETIMEDOUT) {
        err = known_compare(entry, contract, ret_text);
    }
    (void)pthread_mutex_unlock(&known->mutex);
    return err;
}
