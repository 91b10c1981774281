/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/wire/type_version.h"

#include <string.h>

#include <troupe/contract.h>

#include "actor/memory/types.h"
#include "base/memory.h"
#include "base/text.h"
#include "contract/compatible.h"
#include "net/link/limits.h"

#define VERSION_CONTRACT_SIZE 64u /* Of a contract's name; the language allows 48. */

troupe_err_t trp_definition_get(trp_view_t body, trp_definition_t *ret_definition)
{
    trp_definition_t definition = {0, {NULL, 0}, {NULL, 0}};
    if (trp_view_take_u64(&body, &definition.version) != TROUPE_OK || body.size == 0) {
        return TROUPE_EPROTOCOL;
    }
    const uint8_t *end = memchr(body.data, 0, body.size);
    size_t size = end != NULL ? (size_t)(end - body.data) : body.size;
    if (size == 0 || size > TROUPE_TYPE_NAME_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }
    definition.name = trp_view_make(body.data, size);
    if (end != NULL) {
        definition.description = trp_view_make(end + 1, body.size - size - 1);
    }
    if (definition.description.size > TRP_LINK_DESCRIPTION_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }
    *ret_definition = definition;
    return TROUPE_OK;
}

/* As troupec does it, so that its hash is the version. */
troupe_err_t trp_version_describe(const troupe_layout_t *layout, uint8_t *out, size_t *ret_size)
{
    char name[VERSION_CONTRACT_SIZE];
    size_t size = strcspn(layout->name, ".");
    size_t described = 0;
    if (size >= sizeof(name)) {
        return TROUPE_ETOOBIG;
    }
    memcpy(name, layout->name, size);
    name[size] = '\0';
    const troupe_contract_t contract = {.name = name, .messages = &layout, .message_len = 1};
    troupe_err_t err =
        troupe_contract_describe(&contract, out, TRP_LINK_DESCRIPTION_SIZE_MAX, &described);
    if (err != TROUPE_OK || described > TRP_LINK_DESCRIPTION_SIZE_MAX) {
        return err == TROUPE_ENOMEM ? err : TROUPE_ETOOBIG;
    }
    *ret_size = described;
    return TROUPE_OK;
}

static troupe_err_t version_compare(const troupe_layout_t *layout, trp_view_t theirs, char *reason)
{
    size_t size = 0;
    uint8_t *data = trp_alloc(TRP_LINK_DESCRIPTION_SIZE_MAX);
    troupe_err_t err = data != NULL ? trp_version_describe(layout, data, &size) : TROUPE_ENOMEM;
    if (err == TROUPE_OK) {
        err = trp_compatible_message(trp_view_make(data, size), theirs, reason,
                                     TRP_VERSION_REASON_SIZE);
    } else if (err != TROUPE_ENOMEM) {
        (void)trp_text_copy(reason, TRP_VERSION_REASON_SIZE, "no room to describe it");
        err = TROUPE_EVERSION;
    }
    trp_free(data);
    return err;
}

troupe_err_t trp_version_check(const trp_type_t *own, const trp_definition_t *theirs,
                               char reason[TRP_VERSION_REASON_SIZE])
{
    if (own->version == theirs->version) {
        return TROUPE_OK;
    }
    if (own->layout == NULL || theirs->description.size == 0) {
        (void)trp_text_copy(reason, TRP_VERSION_REASON_SIZE, "they can't be compared");
        return TROUPE_EVERSION;
    }
    if (troupe_description_hash(theirs->description.data, theirs->description.size) !=
        theirs->version) {
        (void)trp_text_copy(reason, TRP_VERSION_REASON_SIZE, "its description is of another one");
        return TROUPE_EVERSION;
    }
    return version_compare(own->layout, theirs->description, reason);
}
