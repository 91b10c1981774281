/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bytes of a peer as what nodes take them for: a description of a contract, and messages of such a contract.
 *
 *     kind of input, 1 byte | description                                        0
 *                           | MessagePack of a description: it is a message      1
 *                           | JSON of one                                        2
 *                           | two descriptions, which are compared               3
 *                           | description, message of its first layout           4: sizes before both, 2 bytes */

/* Must reach: load_field load_enum load_method troupe_contract_compare trp_compatible_service troupe_layout_unpack_copy
 * decode_elements troupe_layout_pack_json decode_wrong */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/contract.h>

#include "base/assert.h"
#include "base/view.h"
#include "contract/compare.h"
#include "contract/description.h"
#include "contract/flat_copy.h"

#define MEMORY_MAX (1024u * 1024u)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* What was read can be written, is then read again, and is the same; also by way of JSON and as a copy. */
static void check_message(const troupe_layout_t *layout, const void *message)
{
    size_t size = 0;
    size_t json_size = 0;
    size_t image_size = 0;
    char line[64];
    void *copy = NULL;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 64 * MEMORY_MAX);
    (void)troupe_layout_print(layout, message, line, sizeof(line));
    TRP_ASSERT(strlen(line) < sizeof(line));
    if (troupe_layout_pack(layout, message, NULL, 0, &size, NULL) != TROUPE_OK) {
        return; /* An enum's value that is not known. */
    }
    uint8_t *packed = malloc(2 * size);
    TRP_ASSERT(packed != NULL);
    TRP_ASSERT(trp_layout_image_checked(layout, message, NULL, 0, &image_size));
    TRP_ASSERT(troupe_layout_pack(layout, message, packed, size, &size, NULL) == TROUPE_OK);
    TRP_ASSERT(troupe_layout_copy(layout, message, &copy) == TROUPE_OK);
    TRP_ASSERT(troupe_layout_pack_json(layout, copy, NULL, 0, &json_size, NULL) == TROUPE_OK);
    char *json = malloc(json_size);
    TRP_ASSERT(json != NULL);
    TRP_ASSERT(troupe_layout_pack_json(layout, copy, json, json_size, &json_size, NULL) ==
               TROUPE_OK);
    TRP_ASSERT(troupe_layout_unpack_json(layout, json, json_size, &memory, copy, NULL) ==
               TROUPE_OK);
    TRP_ASSERT(troupe_layout_pack(layout, copy, packed + size, size, &size, NULL) == TROUPE_OK);
    /* There are many NaNs, and JSON has one. */
    TRP_ASSERT(memcmp(packed, packed + size, size) == 0 ||
               memmem(json, json_size, "\"NaN\"", 5) != NULL);
    troupe_memory_free(&memory);
    troupe_layout_free(copy);
    free(json);
    free(packed);
}

static void read_message(const troupe_layout_t *layout, trp_view_t input)
{
    void *message = NULL;
    troupe_problem_t problem;
    troupe_err_t err =
        troupe_layout_unpack_copy(layout, input.data, input.size, MEMORY_MAX, &message, &problem);
    TRP_ASSERT((err == TROUPE_OK) == (problem.text[0] == '\0'));
    if (err == TROUPE_OK) {
        check_message(layout, message);
    }
    troupe_layout_free(message);
}

static void read_json(trp_view_t input)
{
    trp_description_t description;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    if (troupe_layout_unpack_json(&trp_description_message, (const char *)input.data, input.size,
                                  &memory, &description, NULL) == TROUPE_OK) {
        check_message(&trp_description_message, &description);
    }
    troupe_memory_free(&memory);
}

/* NULL: it is none. One that was loaded is described, and loaded again. */
static troupe_contract_t *load(trp_view_t input)
{
    troupe_contract_t *contract = NULL;
    troupe_contract_t *again = NULL;
    troupe_change_t change = TROUPE_CHANGE_BREAKING;
    size_t size = 0;
    if (troupe_contract_load(input.data, input.size, &contract, NULL) != TROUPE_OK) {
        return NULL;
    }
    TRP_ASSERT(troupe_contract_describe(contract, NULL, 0, &size) == TROUPE_OK);
    uint8_t *described = malloc(size);
    TRP_ASSERT(described != NULL);
    TRP_ASSERT(troupe_contract_describe(contract, described, size, &size) == TROUPE_OK);
    TRP_ASSERT(troupe_contract_load(described, size, &again, NULL) == TROUPE_OK);
    TRP_ASSERT(troupe_contract_compare(contract, again, NULL, NULL, &change) == TROUPE_OK);
    TRP_ASSERT(change == TROUPE_CHANGE_NONE);
    troupe_contract_destroy(&again);
    free(described);
    return contract;
}

static void read_both(trp_view_t input)
{
    uint16_t size = 0;
    trp_view_t first;
    if (trp_view_take_u16(&input, &size) != TROUPE_OK ||
        trp_view_take_view(&input, size, &first) != TROUPE_OK) {
        return;
    }
    troupe_contract_t *contract = load(first);
    if (contract != NULL && contract->message_len > 0) {
        read_message(contract->messages[0], input);
    }
    troupe_contract_destroy(&contract);
}

static void compare_both(trp_view_t input)
{
    char reason[64];
    uint16_t size = 0;
    trp_view_t first;
    if (trp_view_take_u16(&input, &size) == TROUPE_OK &&
        trp_view_take_view(&input, size, &first) == TROUPE_OK) {
        bool goes = trp_compatible_service(first, input, reason, sizeof(reason)) == TROUPE_OK;
        TRP_ASSERT(goes == (reason[0] == '\0'));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_view_t input = trp_view_make(data, size);
    uint8_t kind = 0;
    if (trp_view_take_u8(&input, &kind) != TROUPE_OK) {
        return 0;
    }
    troupe_contract_t *contract = NULL;
    switch (kind) {
    case 0:
        contract = load(input);
        troupe_contract_destroy(&contract);
        break;
    case 1:
        read_message(&trp_description_message, input);
        break;
    case 2:
        read_json(input);
        break;
    case 3:
        compare_both(input);
        break;
    case 4:
        read_both(input);
        break;
    default:
        break;
    }
    return 0;
}
