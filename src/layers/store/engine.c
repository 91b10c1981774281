/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The engines' messages, and their check of a database's identity. */

#include "store/engine.h"

#include "base/random.h"
#include "base/text.h"

troupe_err_t trp_engine_fail(troupe_store_t *store, troupe_err_t err, const char *text)
{
    char line[TROUPE_STORE_PROBLEM_SIZE];
    trp_text_format(line, sizeof(line), "%.*s", (int)strcspn(text, "\n"), text);
    (void)trp_text_printable(store->problem, sizeof(store->problem), line);
    return err;
}

troupe_err_t trp_engine_refuse(troupe_store_t *store)
{
    return trp_engine_fail(store, TROUPE_EREFUSED, "the writer has another turn, or was ended");
}

troupe_err_t trp_engine_check_meta(troupe_store_t *store, trp_engine_meta_t *meta, uint64_t known_id,
                                   uint64_t version_max)
{
    if (meta->version > version_max) {
        trp_text_format(store->problem, sizeof(store->problem),
                        "the database has schema version %llu, but this release of Troupe "
                        "knows only versions up to %llu",
                        (unsigned long long)meta->version, (unsigned long long)version_max);
        return TROUPE_EVERSION;
    }

    if (known_id != 0 && (meta->id != known_id || meta->version != version_max)) {
        return trp_engine_fail(store, TROUPE_EBODY, "the database was replaced by another");
    }

    if (meta->version == 0) {
        if (trp_random_system(&meta->id, sizeof(meta->id)) != TROUPE_OK) {
            return trp_engine_fail(store, TROUPE_ESYSTEM, "the system gives no random numbers");
        }
        meta->id = meta->id % INT64_MAX + 1;
    }
    return TROUPE_OK;
}
