/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Random contracts that change at random. What is judged compatible is: messages of either version are read by the
 * other, and come back from a newer peer as they were. What breaks is refused. And bytes that were damaged on the way
 * are refused, too, or are a message like any other. */

#include <stdlib.h>
#include <string.h>

#include "breed.h"
#include "contract/compare.h"
#include "contract/value.h"
#include "support/check.h"

#define MEMORY_MAX (64u * 1024u * 1024u)
#define DAMAGES_OF_EACH 40
#define NEW_NUMBER_MIN 60000u /* Above those of breed_contract. */

/* ---- messages ---------------------------------------------------------------------------------- */

typedef struct packed {
    uint8_t *data;
    size_t size;
} packed_t;

/* NULL data: it can't be packed, as it has an enum's value that is none. */
static packed_t pack_any(const troupe_layout_t *layout, const void *message, bool is_json)
{
    packed_t packed = {NULL, 0};
    troupe_err_t (*const write)(const troupe_layout_t *, const void *, char *, size_t, size_t *,
                                troupe_problem_t *) = troupe_layout_pack_json;
    troupe_err_t err = is_json ? write(layout, message, NULL, 0, &packed.size, NULL)
                               : troupe_layout_pack(layout, message, NULL, 0, &packed.size, NULL);
    if (err != TROUPE_OK) {
        CHECK_ERR(err, TROUPE_EBODY);
        return packed;
    }
    packed.data = malloc(packed.size);
    REQUIRE_NOT_NULL(packed.data);
    if (is_json) {
        CHECK_OK(write(layout, message, (char *)packed.data, packed.size, &packed.size, NULL));
    } else {
        CHECK_OK(troupe_layout_pack(layout, message, packed.data, packed.size, &packed.size, NULL));
    }
    return packed;
}

/* The message lies in the memory. */
static troupe_err_t unpack_any(const troupe_layout_t *layout, const packed_t *packed, bool is_json,
                               troupe_memory_t *memory, void **ret_message)
{
    troupe_problem_t problem;
    REQUIRE_OK(troupe_memory_take(memory, layout->size, ret_message));
    troupe_err_t err = is_json
                           ? troupe_layout_unpack_json(layout, (const char *)packed->data,
                                                       packed->size, memory, *ret_message, &problem)
                           : troupe_layout_unpack(layout, packed->data, packed->size, memory,
                                                  *ret_message, &problem);
    if (err != TROUPE_OK) {
        CHECK(problem.text[0] != '\0');
    }
    return err;
}

/* ---- changes ----------------------------------------------------------------------------------- */

typedef struct change {
    trp_random_t *random;
    troupe_memory_t *memory;
    trp_description_t *contract;
    trp_description_layout_t *message;
} change_t;

static void *copy_more(const change_t *change, const void *items, uint32_t len, size_t size)
{
    char *copy = NULL;
    REQUIRE_OK(troupe_memory_take(change->memory, (len + 1) * size, (void **)&copy));
    if (len > 0) {
        memcpy(copy, items, len * size);
    }
    memset(copy + len * size, 0, size);
    return copy;
}

/* One more field behind all others. */
static trp_description_field_t *change_add_field(const change_t *change, troupe_form_t form)
{
    trp_description_layout_t *message = change->message;
    trp_description_field_t *fields =
        copy_more(change, message->fields, message->fields_len, sizeof(*fields));
    trp_description_field_t *field = &fields[message->fields_len];
    uint32_t kinds = TROUPE_VALUE_BYTES;
    field->number = (uint16_t)(NEW_NUMBER_MIN + trp_random_below(change->random, 5000));
    field->name = troupe_text_from("added");
    field->form = form;
    field->type.kind = (troupe_value_t)(1 + trp_random_below(change->random, kinds));
    message->fields = fields;
    message->fields_len += 1;
    return field;
}

static bool change_add_optional(const change_t *change)
{
    (void)change_add_field(change, TROUPE_FORM_OPTIONAL);
    return true;
}

static bool change_add_list(const change_t *change)
{
    (void)change_add_field(change, TROUPE_FORM_LIST);
    return true;
}

static bool change_add_preset(const change_t *change)
{
    trp_description_field_t *field = change_add_field(change, TROUPE_FORM_PLAIN);
    field->type.kind = TROUPE_VALUE_U16;
    field->has_unsigned_value = true;
    field->unsigned_value = trp_random_below(change->random, 65536);
    return true;
}

static bool change_add_value(const change_t *change)
{
    uint32_t at = (uint32_t)trp_random_below(change->random, change->contract->enums_len);
    trp_description_choices_t *enums =
        copy_more(change, change->contract->enums, change->contract->enums_len, sizeof(*enums));
    trp_description_choice_t *choices =
        copy_more(change, enums[at].choices, enums[at].choices_len, sizeof(*choices));
    choices[enums[at].choices_len] =
        (trp_description_choice_t){NEW_NUMBER_MIN, troupe_text_from("added")};
    enums[at].choices = choices;
    enums[at].choices_len += 1;
    change->contract->enums = enums;
    return true;
}

/* A field of the message that may be changed; NULL: it has none. */
static trp_description_field_t *change_field(const change_t *change)
{
    trp_description_layout_t *message = change->message;
    if (message->fields_len == 0) {
        return NULL;
    }
    trp_description_field_t *fields =
        copy_more(change, message->fields, message->fields_len, sizeof(*fields));
    message->fields = fields;
    return &fields[trp_random_below(change->random, message->fields_len)];
}

static bool change_allow_more(const change_t *change)
{
    trp_description_field_t *field = change_field(change);
    if (field == NULL || !field->has_len_max) {
        return false;
    }
    field->len_max += 1 + (uint32_t)trp_random_below(change->random, 100);
    return true;
}

static bool change_need_more(const change_t *change)
{
    (void)change_add_field(change, TROUPE_FORM_PLAIN);
    return true;
}

static void change_forget_default(trp_description_field_t *field)
{
    field->has_unsigned_value = false;
    field->unsigned_value = 0;
    field->has_text = false;
    field->text = troupe_text_from(NULL);
}

static bool change_type(const change_t *change)
{
    trp_description_field_t *field = change_field(change);
    if (field == NULL) {
        return false;
    }
    bool was_text = field->type.kind == TROUPE_VALUE_TEXT;
    change_forget_default(field);
    field->type = (trp_description_type_t){.kind = was_text ? TROUPE_VALUE_REF : TROUPE_VALUE_TEXT};
    return true;
}

static bool change_form(const change_t *change)
{
    trp_description_field_t *field = change_field(change);
    if (field == NULL || field->form >= TROUPE_FORM_LIST) {
        return false;
    }
    change_forget_default(field);
    field->form = TROUPE_FORM_LIST;
    return true;
}

static bool change_limit(const change_t *change)
{
    trp_description_field_t *field = change_field(change);
    if (field == NULL || field->form < TROUPE_FORM_LIST || field->has_len_max) {
        return false;
    }
    field->has_len_max = true;
    field->len_max = 3;
    return true;
}

typedef bool (*change_fn)(const change_t *change);

static const change_fn compatible[] = {change_add_optional, change_add_list, change_add_preset,
                                       change_add_value, change_allow_more};
static const change_fn breaking[] = {change_need_more, change_type, change_form, change_limit};

/* ---- two versions ------------------------------------------------------------------------------ */

typedef struct versions {
    troupe_memory_t memory;
    packed_t descriptions[2];
    troupe_contract_t *contracts[2]; /* The older one, and the newer one. */
} versions_t;

/* False: the change was not possible with this contract. */
static bool versions_make(versions_t *versions, trp_random_t *random, const change_fn *changes,
                          size_t len)
{
    *versions = (versions_t){.memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX)};
    trp_description_t contract = breed_contract(random, &versions->memory);
    versions->descriptions[0] = pack_any(&trp_description_message, &contract, false);
    uint32_t at = (uint32_t)trp_random_below(random, contract.messages_len);
    change_t change = {random, &versions->memory, &contract, NULL};
    trp_description_layout_t *messages =
        copy_more(&change, contract.messages, contract.messages_len, sizeof(*messages));
    contract.messages = messages;
    change.message = &messages[at];
    if (!changes[trp_random_below(random, len)](&change)) {
        return false;
    }
    versions->descriptions[1] = pack_any(&trp_description_message, &contract, false);
    for (int i = 0; i < 2; i++) {
        const packed_t *described = &versions->descriptions[i];
        REQUIRE_NOT_NULL(described->data);
        REQUIRE_OK(
            troupe_contract_load(described->data, described->size, &versions->contracts[i], NULL));
    }
    return true;
}

static void versions_end(versions_t *versions)
{
    for (int i = 0; i < 2; i++) {
        free(versions->descriptions[i].data);
        troupe_contract_destroy(&versions->contracts[i]);
    }
    troupe_memory_free(&versions->memory);
}

static troupe_change_t versions_judge(const versions_t *versions)
{
    char reason[256];
    troupe_change_t change = TROUPE_CHANGE_NONE;
    const packed_t *old = &versions->descriptions[0];
    const packed_t *new = &versions->descriptions[1];
    CHECK_OK(troupe_contract_compare(versions->contracts[0], versions->contracts[1], NULL, NULL,
                                     &change));
    troupe_change_t back = TROUPE_CHANGE_NONE;
    CHECK_OK(
        troupe_contract_compare(versions->contracts[1], versions->contracts[0], NULL, NULL, &back));
    const bool is_refused = change == TROUPE_CHANGE_BREAKING && back == TROUPE_CHANGE_BREAKING;
    CHECK_ERR(trp_compatible_service(trp_view_make(old->data, old->size),
                                     trp_view_make(new->data, new->size), reason, sizeof(reason)),
              is_refused ? TROUPE_EVERSION : TROUPE_OK);
    return change;
}

/* An old peer's message through a new one and back; and a new peer's message to an old one. */
static void versions_exchange(const versions_t *versions, trp_random_t *random, uint32_t at,
                              bool is_json)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    const troupe_layout_t *old = versions->contracts[0]->messages[at];
    const troupe_layout_t *new = versions->contracts[1]->messages[at];
    void *message = NULL;
    packed_t sent = pack_any(old, breed_message(random, &memory, old), is_json);
    REQUIRE_OK(unpack_any(new, &sent, is_json, &memory, &message));
    packed_t answer = pack_any(new, message, is_json);
    REQUIRE_OK(unpack_any(old, &answer, is_json, &memory, &message));
    packed_t back = pack_any(old, message, is_json);
    CHECK_EQ_BYTES(back.data, back.size, sent.data, sent.size);
    packed_t newer = pack_any(new, breed_message(random, &memory, new), is_json);
    troupe_err_t err = unpack_any(old, &newer, is_json, &memory, &message);
    CHECK(err == TROUPE_OK || err == TROUPE_EBODY); /* More elements than it may have. */
    free(newer.data);
    free(back.data);
    free(answer.data);
    free(sent.data);
    troupe_memory_free(&memory);
}

static void compatible_versions_understand_each_other(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(150, 10000); left > 0; left--) {
        versions_t versions;
        if (versions_make(&versions, &random, compatible, TRP_ARRAY_LEN(compatible))) {
            CHECK_LE_U64(versions_judge(&versions), TROUPE_CHANGE_COMPATIBLE);
            for (uint32_t i = 0; i < versions.contracts[0]->message_len; i++) {
                versions_exchange(&versions, &random, i, left % 2 == 0);
            }
        }
        versions_end(&versions);
    }
}

static void breaking_versions_are_refused(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(500, 20000); left > 0; left--) {
        versions_t versions;
        if (versions_make(&versions, &random, breaking, TRP_ARRAY_LEN(breaking))) {
            CHECK_EQ_U64(versions_judge(&versions), TROUPE_CHANGE_BREAKING);
        }
        versions_end(&versions);
    }
}

/* ---- damage ------------------------------------------------------------------------------------ */

/* Into memory of its own size, so that sanitizers see who reads behind it. */
static packed_t damage(trp_random_t *random, const packed_t *good)
{
    packed_t bad = {malloc(good->size + 1), good->size};
    size_t at = (size_t)trp_random_below(random, good->size);
    REQUIRE_NOT_NULL(bad.data);
    memcpy(bad.data, good->data, good->size);
    switch (trp_random_below(random, 4)) {
    case 0: /* Cut off. */
        bad.size = at;
        break;
    case 1: /* A part is there twice. */
        memmove(bad.data + at, bad.data + at / 2, good->size - at);
        break;
    case 2:
        bad.data[at] ^= (uint8_t)(1u << trp_random_below(random, 8));
        break;
    default:
        bad.data[at] = (uint8_t)trp_random_next(random);
        break;
    }
    uint8_t *tight = realloc(bad.data, bad.size > 0 ? bad.size : 1);
    bad.data = tight != NULL ? tight : bad.data;
    return bad;
}

/* What is read from damaged bytes can be written and read as any message. */
static void damage_check(const troupe_layout_t *layout, const packed_t *bad, bool is_json)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    void *message = NULL;
    if (unpack_any(layout, bad, is_json, &memory, &message) == TROUPE_OK) {
        packed_t first = pack_any(layout, message, false);
        if (first.data != NULL) {
            REQUIRE_OK(unpack_any(layout, &first, false, &memory, &message));
            packed_t second = pack_any(layout, message, false);
            CHECK_EQ_BYTES(second.data, second.size, first.data, first.size);
            free(second.data);
        }
        free(first.data);
    }
    troupe_memory_free(&memory);
}

static void damaged_messages_are_refused_or_are_messages(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(60, 3000); left > 0; left--) {
        versions_t versions;
        bool is_json = left % 2 == 0;
        REQUIRE(versions_make(&versions, &random, compatible, 1));
        const troupe_layout_t *layout =
            versions.contracts[0]->messages[left % versions.contracts[0]->message_len];
        packed_t good = pack_any(layout, breed_message(&random, &versions.memory, layout), is_json);
        for (int i = 0; i < DAMAGES_OF_EACH; i++) {
            packed_t bad = damage(&random, &good);
            damage_check(layout, &bad, is_json);
            free(bad.data);
        }
        free(good.data);
        versions_end(&versions);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(compatible_versions_understand_each_other),
    CHECK_CASE(breaking_versions_are_refused),
    CHECK_CASE(damaged_messages_are_refused_or_are_messages),
};

CHECK_MAIN("contract.changes", cases)
