/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/exposure.h"

#include <string.h>

#include <troupe/service.h>

/* Counts the words of a list that equal `word`, or all words if that is NULL. */
static size_t exposure_count_words(const char *list, const char *word)
{
    size_t len = 0;
    for (list += strspn(list, " "); *list != '\0'; list += strspn(list, " ")) {
        const troupe_text_t next = {.data = list, .size = strcspn(list, " ")};
        if (word == nullptr || troupe_text_equal(next, troupe_text_from(word))) {
            len++;
        }
        list += next.size;
    }
    return len;
}

bool trp_exposure_has_method(const trp_exposure_t *exposure, const troupe_method_t *method)
{
    return exposure->methods == nullptr ||
           (method != nullptr && exposure_count_words(exposure->methods, method->name) > 0);
}

const char *trp_exposure_validate(const trp_exposure_t *exposure)
{
    if (exposure->user_is_key && (exposure->client_names_key || exposure->is_anonymous)) {
        return "user_is_key: excludes is_anonymous, and a key that the client names";
    }

    size_t len = 0;
    for (uint32_t i = 0; i < exposure->service->method_len; i++) {
        if (trp_exposure_has_method(exposure, &exposure->service->methods[i])) {
            len++;
        }
    }

    if (exposure->methods != nullptr && exposure_count_words(exposure->methods, nullptr) != len) {
        return "methods: a name is repeated, or is not a method of the service";
    }
    return nullptr;
}

bool trp_exposure_bind_key(const trp_exposure_t *exposure, troupe_text_t user, troupe_text_t *key)
{
    if (!exposure->user_is_key) {
        return key->size == 0 || exposure->client_names_key;
    }
    if (user.size == 0 || (key->size > 0 && !troupe_text_equal(*key, user))) {
        return false;
    }

    *key = user;
    return true;
}

bool trp_exposure_check_servant(const trp_exposure_t *exposure, uint32_t instances, trp_log_t *log)
{
    if (!exposure->user_is_key || instances != TROUPE_INSTANCE_SINGLE) {
        return true;
    }

    TRP_LOG(log, TROUPE_LOG_RPC, TROUPE_LOG_ERROR, "service.not_keyed", "service=%s problem=%s",
            exposure->service->name,
            "all users would share one instance; serve it with TROUPE_INSTANCE_KEY, or remove "
            "user_is_key");
    return false;
}
