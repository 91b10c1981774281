/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Random messages of random contracts come through everything unchanged, and are what msgpack-c and cJSON take them
 * for. */

#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>
#include <msgpack.h>

#include "breed.h"
#include "support/check.h"
#include "zoo.h"

#define PACKED_SIZE_MAX (8u * 1024u * 1024u)
#define MEMORY_MAX (512u * 1024u * 1024u)
#define MESSAGES_OF_EACH 4

typedef struct packed {
    uint8_t *data;
    size_t size;
} packed_t;

static packed_t pack(const troupe_layout_t *layout, const void *message)
{
    packed_t packed = {NULL, 0};
    troupe_problem_t problem;
    troupe_err_t err = troupe_layout_pack(layout, message, NULL, 0, &packed.size, &problem);
    if (err != TROUPE_OK) {
        CHECK_FAIL("%s: %s", layout->name, problem.text);
        REQUIRE_OK(err);
    }
    packed.data = malloc(packed.size);
    REQUIRE_NOT_NULL(packed.data);
    REQUIRE_OK(troupe_layout_pack(layout, message, packed.data, packed.size, &packed.size, NULL));
    return packed;
}

/* Packs a message and ends the test when the bytes are others. */
static void require_same(const troupe_layout_t *layout, const void *message, const packed_t *packed)
{
    packed_t again = pack(layout, message);
    REQUIRE_EQ_U64(again.size, packed->size);
    REQUIRE(memcmp(again.data, packed->data, packed->size) == 0);
    free(again.data);
}

/* ---- ways there and back --------------------------------------------------------------------- */

static void through_messagepack(const troupe_layout_t *layout, const packed_t *packed)
{
    void *copy = NULL;
    REQUIRE_OK(
        troupe_layout_unpack_copy(layout, packed->data, packed->size, MEMORY_MAX, &copy, NULL));
    require_same(layout, copy, packed);
    troupe_layout_free(copy);
}

static void read_json(const troupe_layout_t *layout, const char *json, size_t size,
                      const packed_t *packed)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    troupe_problem_t problem;
    void *message = NULL;
    REQUIRE_OK(troupe_memory_take(&memory, layout->size, &message));
    CHECK_OK(troupe_layout_unpack_json(layout, json, size, &memory, message, &problem));
    CHECK_STR(problem.text, "");
    require_same(layout, message, packed);
    troupe_memory_free(&memory);
}

static void through_json(const troupe_layout_t *layout, const void *message, const packed_t *packed)
{
    size_t size = 0;
    REQUIRE_OK(troupe_layout_pack_json(layout, message, NULL, 0, &size, NULL));
    char *json = malloc(size);
    REQUIRE_NOT_NULL(json);
    REQUIRE_OK(troupe_layout_pack_json(layout, message, json, size, &size, NULL));
    read_json(layout, json, size, packed);
    cJSON *tree = cJSON_ParseWithLength(json, size);
    CHECK_NOT_NULL(tree);
    cJSON_Delete(tree);
    free(json);
}

static void through_a_copy(const troupe_layout_t *layout, const void *message,
                           const packed_t *packed)
{
    void *copy = NULL;
    char line[300];
    REQUIRE_OK(troupe_layout_copy(layout, message, &copy));
    require_same(layout, copy, packed);
    troupe_layout_free(copy);
    REQUIRE(strlen(troupe_layout_print(layout, message, line, sizeof(line))) < sizeof(line));
}

/* msgpack-c reads the bytes, and writes the same. */
static void through_msgpack_c(const packed_t *packed)
{
    msgpack_unpacked unpacked;
    msgpack_sbuffer buffer;
    msgpack_packer packer;
    size_t used = 0;
    msgpack_unpacked_init(&unpacked);
    REQUIRE(msgpack_unpack_next(&unpacked, (const char *)packed->data, packed->size, &used) ==
            MSGPACK_UNPACK_SUCCESS);
    REQUIRE_EQ_U64(used, packed->size);
    msgpack_sbuffer_init(&buffer);
    msgpack_packer_init(&packer, &buffer, msgpack_sbuffer_write);
    REQUIRE(msgpack_pack_object(&packer, unpacked.data) == 0);
    REQUIRE_EQ_U64(buffer.size, packed->size);
    REQUIRE(memcmp(buffer.data, packed->data, packed->size) == 0);
    msgpack_sbuffer_destroy(&buffer);
    msgpack_unpacked_destroy(&unpacked);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void try_layout(trp_random_t *random, const troupe_layout_t *layout)
{
    for (int i = 0; i < MESSAGES_OF_EACH; i++) {
        troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
        const void *message = breed_message(random, &memory, layout);
        packed_t packed = pack(layout, message);
        through_messagepack(layout, &packed);
        through_msgpack_c(&packed);
        through_json(layout, message, &packed);
        through_a_copy(layout, message, &packed);
        free(packed.data);
        troupe_memory_free(&memory);
    }
}

static packed_t describe(const troupe_contract_t *contract)
{
    packed_t described = {NULL, 0};
    REQUIRE_OK(troupe_contract_describe(contract, NULL, 0, &described.size));
    described.data = malloc(described.size);
    REQUIRE_NOT_NULL(described.data);
    REQUIRE_OK(troupe_contract_describe(contract, described.data, described.size, &described.size));
    return described;
}

static troupe_contract_t *load(const packed_t *packed)
{
    troupe_contract_t *contract = NULL;
    troupe_problem_t problem;
    CHECK_OK(troupe_contract_load(packed->data, packed->size, &contract, &problem));
    CHECK_STR(problem.text, "");
    REQUIRE_NOT_NULL(contract);
    return contract;
}

/* A random contract. What is made of its description is described by the same. */
static troupe_contract_t *load_random(trp_random_t *random)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    trp_description_t description = breed_contract(random, &memory);
    packed_t packed = pack(&trp_description_message, &description);
    troupe_contract_t *first = load(&packed);
    packed_t described = describe(first); /* Without enums that nobody uses. */
    troupe_contract_t *contract = load(&described);
    packed_t again = describe(contract);
    CHECK_EQ_BYTES(again.data, again.size, described.data, described.size);
    free(again.data);
    free(described.data);
    free(packed.data);
    troupe_contract_destroy(&first);
    troupe_memory_free(&memory);
    return contract;
}

static void random_messages_come_through_unchanged(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(60, 3000); left > 0; left--) {
        troupe_contract_t *contract = load_random(&random);
        for (uint32_t i = 0; i < contract->message_len; i++) {
            try_layout(&random, contract->messages[i]);
        }
        troupe_contract_destroy(&contract);
    }
}

/* Whatever two random contracts have in common: a judgement says the same about equal ones, and none is too hard. */
static void random_contracts_are_judged(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(300, 10000); left > 0; left--) {
        troupe_contract_t *before = load_random(&random);
        troupe_contract_t *after = load_random(&random);
        troupe_change_t change = TROUPE_CHANGE_BREAKING;
        CHECK_OK(troupe_contract_compare(before, before, NULL, NULL, &change));
        CHECK_EQ_U64(change, TROUPE_CHANGE_NONE);
        CHECK_OK(troupe_contract_compare(before, after, NULL, NULL, &change));
        troupe_contract_destroy(&before);
        troupe_contract_destroy(&after);
    }
}

/* With its own spaces and exponents. */
static void what_cjson_writes_is_read(void)
{
    zoo_point_t point = {0, 0};
    cJSON *tree = cJSON_CreateObject();
    REQUIRE_NOT_NULL(cJSON_AddNumberToObject(tree, "y", -2));
    REQUIRE_NOT_NULL(cJSON_AddNumberToObject(tree, "else", 1e300));
    REQUIRE_NOT_NULL(cJSON_AddNumberToObject(tree, "x", 2147483647));
    char *text = cJSON_Print(tree);
    REQUIRE_NOT_NULL(text);
    CHECK_OK(troupe_layout_unpack_json(&zoo_point_layout, text, strlen(text), NULL, &point, NULL));
    CHECK_EQ_I64(point.x, 2147483647);
    CHECK_EQ_I64(point.y, -2);
    cJSON_free(text);
    cJSON_Delete(tree);
}

static const check_case_t cases[] = {
    CHECK_CASE(random_messages_come_through_unchanged),
    CHECK_CASE(random_contracts_are_judged),
    CHECK_CASE(what_cjson_writes_is_read),
};

CHECK_MAIN("contract.random", cases)
