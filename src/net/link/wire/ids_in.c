/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of a peer's numbers, and the check of its types' versions. */

#include "net/link/wire/ids_in.h"

#include <string.h>

#include <troupe/contract.h>

#include "actor/api/send.h"
#include "base/array.h"
#include "base/assert.h"
#include "base/memory.h"
#include "base/text.h"
#include "contract/compare.h"
#include "net/link/limits.h"

/* Only a hung dispatcher causes this many retired names. Further ones are released at once. */
constexpr uint32_t IDS_IN_RETIRED_MAX = 1u << 20;

void trp_ids_in_init(trp_ids_in_t *numbers, uint64_t uid, trp_types_t *types, const trp_link_topic_hooks_t *hooks)
{
    TRP_ASSERT(hooks != nullptr);
    memset(numbers, 0, sizeof(*numbers));
    numbers->uid = uid;
    numbers->types = types;
    numbers->hooks = hooks;
}

static void ids_in_forget_page(trp_ids_in_t *numbers, uint32_t *page)
{
    for (uint32_t i = 0; i < TRP_IDS_IN_PAGE; i++) {
        if (page[i] != 0 && numbers->hooks->undefine != nullptr) {
            numbers->hooks->undefine(numbers->hooks->context, numbers->uid, page[i]);
        }
    }
    trp_free(page);
}

static void ids_in_release(trp_ids_in_t *numbers, trp_ids_in_turn_t *turn)
{
    for (uint32_t i = 0; i < turn->len; i++) {
        numbers->hooks->undefine(numbers->hooks->context, numbers->uid, turn->ids[i]);
    }
    turn->len = 0;
}

void trp_ids_in_fini(trp_ids_in_t *numbers)
{
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(numbers->turns); i++) {
        ids_in_release(numbers, &numbers->turns[i]);
        trp_free(numbers->turns[i].ids);
        numbers->turns[i].ids = nullptr;
        numbers->turns[i].capacity = 0;
    }

    for (uint32_t i = 0; i < numbers->names_max / TRP_IDS_IN_PAGE; i++) {
        if (numbers->pages[i] != nullptr) {
            ids_in_forget_page(numbers, numbers->pages[i]);
        }
    }

    trp_free(numbers->pages);
    numbers->pages = nullptr;
    numbers->names_max = 0;
    for (uint32_t i = 0; numbers->type_unknown != nullptr && i < TRP_LINK_TYPES_MAX; i++) {
        trp_free(numbers->type_unknown[i]);
    }
    trp_free(numbers->type_unknown);
    trp_free(numbers->type_ids);
    trp_free(numbers->type_named);

    numbers->type_unknown = nullptr;
    numbers->type_ids = nullptr;
    numbers->type_named = nullptr;
}

/* ---- types ----------------------------------------------------------------------------------- */

static void ids_in_log_refusal(const trp_ids_in_t *numbers, const trp_type_t *own, uint64_t version, const char *reason)
{
    char text[TROUPE_TYPE_NAME_SIZE_MAX + TRP_VERSION_REASON_SIZE + 64];
    (void)trp_text_format(text, sizeof(text), "%s: version %016llx here, %016llx there: %s", own->name,
                          (unsigned long long)own->version, (unsigned long long)version, reason);
    TRP_LOG(numbers->log, TROUPE_LOG_LINK, TROUPE_LOG_WARN, "type.refused", "peer=%016llx text=%s",
            (unsigned long long)numbers->uid, text);
}

/* Compares two versions, within the peer's budget of TRP_LINK_COMPARED_MAX. */
static troupe_err_t ids_in_compare(trp_ids_in_t *numbers, const trp_type_t *own, const trp_definition_t *definition)
{
    /* Identical versions need no comparison. */
    size_t size = 0;
    if (own->version != definition->version) {
        size = definition->description.size;
    }
    if (size > TRP_LINK_COMPARED_MAX - numbers->compared_size) {
        ids_in_log_refusal(numbers, own, definition->version, "the peer has sent too many contracts to compare");
        return TROUPE_EVERSION;
    }

    char reason[TRP_VERSION_REASON_SIZE];
    troupe_err_t err = trp_version_check(own, definition, reason);
    if (err != TROUPE_ENOMEM) {
        numbers->compared_size += size;
    }
    if (err == TROUPE_EVERSION) {
        ids_in_log_refusal(numbers, own, definition->version, reason);
    }
    return err;
}

/* Maps `number` to the compatible local type of the same name. ENOENT: not registered yet; EVERSION: incompatible;
 * EPROTOCOL: the name already has another number (each is compared only once); ENOMEM: undecided. */
static troupe_err_t ids_in_find_type(trp_ids_in_t *numbers, uint16_t number, const trp_definition_t *definition)
{
    troupe_type_t type = {};
    const char *name = (const char *)definition->name.data;
    if (numbers->types == nullptr || trp_types_find(numbers->types, name, definition->name.size, &type) != TROUPE_OK) {
        return TROUPE_ENOENT;
    }

    uint16_t *named = &numbers->type_named[trp_types_first_id(numbers->types, type.id)];
    if (!definition->is_variant) {
        if (*named != 0 && *named != number) {
            return TROUPE_EPROTOCOL;
        }
        *named = number;
    }

    TROUPE_TRY(ids_in_compare(numbers, trp_types_at(numbers->types, type.id), definition));
    numbers->type_ids[number] = type.id;
    return TROUPE_OK;
}

static troupe_err_t ids_in_make_types(trp_ids_in_t *numbers)
{
    if (numbers->type_ids == nullptr) {
        numbers->type_ids = trp_calloc(TRP_LINK_TYPES_MAX, sizeof(*numbers->type_ids));
    }
    if (numbers->type_unknown == nullptr) {
        numbers->type_unknown = trp_calloc(TRP_LINK_TYPES_MAX, sizeof(*numbers->type_unknown));
    }
    if (numbers->type_named == nullptr) {
        numbers->type_named = trp_calloc(TROUPE_TYPES_MAX, sizeof(*numbers->type_named));
    }

    bool are_there = numbers->type_ids != nullptr && numbers->type_unknown != nullptr;
    if (!are_there || numbers->type_named == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

/* Stores an unresolved definition. If its description exceeds the budget, only an identical version can match later. */
static troupe_err_t ids_in_keep_type(trp_ids_in_t *numbers, uint16_t number, trp_view_t body,
                                     const trp_definition_t *definition, bool is_refused)
{
    size_t described = definition->description.size;
    if (is_refused || described > TRP_LINK_DESCRIPTIONS_MAX - numbers->described_size) {
        body.size -= described;
        described = 0;
    }

    trp_unknown_type_t *unknown = trp_alloc(sizeof(*unknown) + body.size);
    if (unknown == nullptr) {
        return TROUPE_ENOMEM;
    }

    unknown->is_refused = is_refused;
    unknown->size = (uint32_t)body.size;
    memcpy(unknown->definition, body.data, body.size);
    numbers->described_size += described;
    numbers->type_unknown[number] = unknown;
    return TROUPE_OK;
}

/* As ids_in_find_type, for a definition that has just arrived. A message of that type follows it. */
static troupe_err_t ids_in_resolve_type(trp_ids_in_t *numbers, uint16_t number, const trp_definition_t *definition)
{
    troupe_type_t type = {};
    troupe_err_t adopted = TROUPE_ENOENT;
    if (numbers->types != nullptr) {
        adopted =
            trp_types_adopt(numbers->types, definition->name, definition->version, definition->description, &type);
    }
    if (adopted == TROUPE_OK || adopted == TROUPE_ENOMEM) {
        numbers->type_ids[number] = type.id;
        return adopted;
    }

    const troupe_err_t err = ids_in_find_type(numbers, number, definition);
    if (err == TROUPE_ENOENT && !trp_types_is_library_name(definition->name)) {
        const char *text = "its messages are dropped until the program registers it, as with TROUPE_REGISTER";
        if (adopted == TROUPE_EFULL) {
            text = "this node has adopted too many types; restart it";
        }

        char name[TROUPE_TYPE_NAME_SIZE_MAX + 1];
        TRP_LOG(numbers->log, TROUPE_LOG_LINK, TROUPE_LOG_WARN, "type.unknown", "peer=%016llx type=%s text=%s",
                (unsigned long long)numbers->uid,
                trp_text_escape(name, sizeof(name), definition->name.data, definition->name.size), text);
    }

    return err;
}

troupe_err_t trp_ids_in_define_type(trp_ids_in_t *numbers, uint16_t number, trp_view_t body)
{
    trp_definition_t definition;
    troupe_err_t err = trp_definition_get(body, &definition);
    if (err != TROUPE_OK || number == 0 || number >= TRP_LINK_TYPES_MAX) {
        return TROUPE_EPROTOCOL;
    }

    TROUPE_TRY(ids_in_make_types(numbers));
    if (numbers->type_ids[number] != 0 || numbers->type_unknown[number] != nullptr) {
        return TROUPE_OK; /* A repeated definition: types never change their number. */
    }

    err = ids_in_resolve_type(numbers, number, &definition);
    if (err == TROUPE_ENOENT || err == TROUPE_EVERSION) {
        return ids_in_keep_type(numbers, number, body, &definition, err == TROUPE_EVERSION);
    }
    return err;
}

void trp_ids_in_renew_types(trp_ids_in_t *numbers)
{
    if (numbers->type_ids == nullptr || numbers->type_named == nullptr || numbers->types == nullptr) {
        return;
    }

    while (TRP_UNLIKELY(numbers->types_len < atomic_load(&numbers->types->len))) {
        const uint16_t id = (uint16_t)numbers->types_len;
        numbers->types_len++;

        const uint16_t number = numbers->type_named[trp_types_first_id(numbers->types, id)];
        if (numbers->type_ids[number] != 0) {
            numbers->type_ids[number] = id;
        }
    }
}

uint16_t trp_ids_in_type_slow(trp_ids_in_t *numbers, uint16_t number)
{
    if (number == TROUPE_TYPE_BYTES.id || number == TROUPE_TYPE_TEXT.id) {
        return number;
    }
    if (number >= TRP_LINK_TYPES_MAX || numbers->type_unknown == nullptr) {
        return 0;
    }

    trp_unknown_type_t *unknown = numbers->type_unknown[number];
    if (unknown == nullptr || unknown->is_refused) {
        return 0;
    }

    trp_definition_t definition;
    troupe_err_t err = trp_definition_get(trp_view_make(unknown->definition, unknown->size), &definition);
    TRP_ASSERT(err == TROUPE_OK); /* It was validated on arrival. */

    err = ids_in_find_type(numbers, number, &definition);
    unknown->is_refused = err == TROUPE_EVERSION || err == TROUPE_EPROTOCOL;
    if (err == TROUPE_OK) {
        numbers->type_unknown[number] = nullptr;
        numbers->described_size -= definition.description.size;
        trp_free(unknown);
    }

    return numbers->type_ids[number];
}

/* ---- names ----------------------------------------------------------------------------------- */

static uint32_t *ids_in_slot(trp_ids_in_t *numbers, uint32_t number)
{
    if (numbers->pages == nullptr) {
        numbers->pages = trp_calloc(TRP_LINK_NAMES_MAX / TRP_IDS_IN_PAGE, sizeof(*numbers->pages));
        if (numbers->pages == nullptr) {
            return nullptr;
        }
        numbers->names_max = TRP_LINK_NAMES_MAX;
    }

    uint32_t **page = &numbers->pages[number / TRP_IDS_IN_PAGE];
    if (*page == nullptr) {
        *page = trp_calloc(TRP_IDS_IN_PAGE, sizeof(**page));
    }
    if (*page == nullptr) {
        return nullptr;
    }
    return &(*page)[number % TRP_IDS_IN_PAGE];
}

/* Returns false if the list is full or cannot grow. */
static bool ids_in_retire(trp_ids_in_turn_t *turn, uint32_t id)
{
    if (turn->len == IDS_IN_RETIRED_MAX ||
        TRP_ARRAY_RESERVE(turn->ids, turn->capacity, turn->len + 1, TRP_IDS_IN_PAGE) != TROUPE_OK) {
        return false;
    }
    turn->ids[turn->len++] = id;
    return true;
}

void trp_ids_in_frame_returned(trp_ids_in_t *numbers, uint8_t turn)
{
    /* The table may have been recreated while the frame was away. */
    if (numbers->turns[turn].frames > 0) {
        numbers->turns[turn].frames--;
    }

    for (uint32_t i = 0; i < 2 && numbers->turns[numbers->turn ^ 1].frames == 0; i++) {
        numbers->turn ^= 1;
        ids_in_release(numbers, &numbers->turns[numbers->turn]);
    }
}

troupe_err_t trp_ids_in_define_name(trp_ids_in_t *numbers, uint64_t number, trp_view_t body)
{
    uint32_t generation = 0;
    uint8_t space = 0;
    if (trp_view_take_u32(&body, &generation) != TROUPE_OK || trp_view_take_u8(&body, &space) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    if (number == 0 || number >= TRP_LINK_NAMES_MAX || body.size > TRP_LINK_TOPIC_NAME_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }
    if (numbers->hooks->define == nullptr) {
        return TROUPE_OK;
    }

    uint32_t *slot = ids_in_slot(numbers, (uint32_t)number);
    if (slot == nullptr) {
        return TROUPE_ENOMEM;
    }

    /* Define first, so that the reference count of a repeated name never reaches zero. */
    uint32_t id = numbers->hooks->define(numbers->hooks->context, numbers->uid, space, body);
    const bool has_old_id = *slot != 0 && numbers->hooks->undefine != nullptr;
    if (has_old_id && (*slot == id || !ids_in_retire(&numbers->turns[numbers->turn], *slot))) {
        numbers->hooks->undefine(numbers->hooks->context, numbers->uid, *slot);
    }

    *slot = id;
    return TROUPE_OK;
}

/* ---- versions of types ----------------------------------------------------------------------- */

constexpr size_t VERSION_CONTRACT_SIZE = 64; /* For a contract's name; the language allows 48. */

troupe_err_t trp_definition_get(trp_view_t body, trp_definition_t *ret_definition)
{
    trp_definition_t definition = {};
    if (trp_view_take_u64(&body, &definition.version) != TROUPE_OK || body.size == 0) {
        return TROUPE_EPROTOCOL;
    }

    const uint8_t *end = memchr(body.data, 0, body.size);
    size_t size = body.size;
    if (end != nullptr) {
        size = (size_t)(end - body.data);
    }
    if (size == 0 || size > TROUPE_TYPE_NAME_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }

    definition.is_variant = size > 1 && body.data[size - 1] == TRP_VERSION_VARIANT_MARK;
    definition.name = trp_view_make(body.data, size);
    if (definition.is_variant) {
        definition.name.size--;
    }
    if (end != nullptr) {
        definition.description = trp_view_make(end + 1, body.size - size - 1);
    }

    if (definition.description.size > TRP_LINK_DESCRIPTION_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }

    *ret_definition = definition;
    return TROUPE_OK;
}

/* Must match troupec's output, whose hash is the version. */
troupe_err_t trp_version_describe(const troupe_layout_t *layout, uint8_t *out, size_t *ret_size)
{
    char name[VERSION_CONTRACT_SIZE];
    size_t size = strcspn(layout->name, ".");
    if (size >= sizeof(name)) {
        return TROUPE_ETOOBIG;
    }

    memcpy(name, layout->name, size);
    name[size] = '\0';

    const troupe_contract_t contract = {.name = name, .messages = &layout, .message_len = 1};
    size_t described = 0;
    troupe_err_t err = troupe_contract_describe(&contract, out, TRP_LINK_DESCRIPTION_SIZE_MAX, &described);
    if (err == TROUPE_ENOMEM) {
        return err;
    }
    if (err != TROUPE_OK || described > TRP_LINK_DESCRIPTION_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }

    *ret_size = described;
    return TROUPE_OK;
}

static troupe_err_t version_compare(const troupe_layout_t *layout, trp_view_t theirs, char *reason)
{
    uint8_t *data = trp_alloc(TRP_LINK_DESCRIPTION_SIZE_MAX);
    if (data == nullptr) {
        return TROUPE_ENOMEM;
    }

    size_t size = 0;
    troupe_err_t err = trp_version_describe(layout, data, &size);
    if (err == TROUPE_OK) {
        err = trp_compatible_message(trp_view_make(data, size), theirs, reason, TRP_VERSION_REASON_SIZE);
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

    if (own->layout == nullptr || theirs->description.size == 0) {
        (void)trp_text_copy(reason, TRP_VERSION_REASON_SIZE, "they can't be compared");
        return TROUPE_EVERSION;
    }

    if (troupe_description_hash(theirs->description.data, theirs->description.size) != theirs->version) {
        (void)trp_text_copy(reason, TRP_VERSION_REASON_SIZE, "its description belongs to another type or version");
        return TROUPE_EVERSION;
    }

    return version_compare(own->layout, theirs->description, reason);
}
