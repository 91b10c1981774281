/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Types that a peer has in another version: what it may have us compare, and what a moment without memory does. */

#include <stdio.h>
#include <string.h>

#include <troupe/contract.h>

#include "base/memory.h"
#include "contract/description.h"
#include "net/link/wire/ids_in.h"
#include "net/link/wire/ids_out.h"
#include "support/check.h"

#define HEAD_SIZE (TRP_WIRE_TYPE_DEFINITION_SIZE + sizeof("shop.order"))

/* ---- versions ---------------------------------------------------------------------------------- */

typedef struct order {
    uint64_t id;
    bool has_weight;
    uint64_t weight;
} order_t;

static const order_t order_blank;

static const troupe_layout_field_t order_fields[] = {
    {.name = "id",
     .type = {.value = TROUPE_VALUE_U64},
     .offset = offsetof(order_t, id),
     .number = 1,
     .form = TROUPE_FORM_PLAIN},
    {.name = "weight",
     .type = {.value = TROUPE_VALUE_U64},
     .offset = offsetof(order_t, weight),
     .side_offset = offsetof(order_t, has_weight),
     .number = 2,
     .form = TROUPE_FORM_OPTIONAL},
};

#define ORDER(len)                                                                                 \
    {                                                                                              \
        .name = "shop.order", .fields = order_fields, .field_len = (len),                          \
        .defaults = &order_blank, .size = sizeof(order_t)                                          \
    }

static const troupe_layout_t order_old = ORDER(1);
static const troupe_layout_t order_new = ORDER(2);

typedef struct definition {
    uint8_t data[HEAD_SIZE + TRP_LINK_DESCRIPTION_SIZE_MAX + 1];
    size_t size;
} definition_t;

static trp_view_t definition_view(const definition_t *definition)
{
    return trp_view_make(definition->data, definition->size);
}

/* The head of a definition that is described by `size` bytes, which are there. */
static void definition_end(definition_t *definition, size_t size)
{
    trp_store_le64(definition->data, troupe_description_hash(definition->data + HEAD_SIZE, size));
    memcpy(definition->data + TRP_WIRE_TYPE_DEFINITION_SIZE, "shop.order", sizeof("shop.order"));
    definition->size = HEAD_SIZE + size;
}

static void define_order(const troupe_layout_t *layout, definition_t *ret_definition)
{
    size_t size = 0;
    REQUIRE_OK(trp_version_describe(layout, ret_definition->data + HEAD_SIZE, &size));
    definition_end(ret_definition, size);
}

/* ---- the node ---------------------------------------------------------------------------------- */

typedef struct bench {
    trp_types_t types;
    trp_link_topic_hooks_t hooks;
    trp_ids_in_t numbers;
} bench_t;

static void bench_open(bench_t *bench)
{
    memset(bench, 0, sizeof(*bench));
    REQUIRE_OK(trp_types_init(&bench->types, 1));
    trp_ids_in_init(&bench->numbers, 9, &bench->types, &bench->hooks);
}

static void bench_close(bench_t *bench)
{
    trp_ids_in_fini(&bench->numbers);
    trp_types_fini(&bench->types);
}

static troupe_type_t bench_register(bench_t *bench)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    troupe_type_t type = {0};
    options.name = "shop.order";
    options.version = 1;
    options.layout = &order_old;
    REQUIRE_OK(trp_types_register(&bench->types, &options, &type));
    return type;
}

/* ---- what a peer may have us compare ----------------------------------------------------------- */

static void a_second_number_of_a_type_is_refused(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    define_order(&order_new, &definition);
    troupe_type_t type = bench_register(&bench);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    CHECK_ERR(trp_ids_in_define_type(&bench.numbers, 6, definition_view(&definition)),
              TROUPE_EPROTOCOL);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 5), type.id);
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 6), 0);
    bench_close(&bench);
}

static void of_two_numbers_one_is_the_type_that_is_registered_late(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    define_order(&order_new, &definition);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 6, definition_view(&definition)));
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 6), 0);
    troupe_type_t type = bench_register(&bench);
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 6), type.id);
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 5), 0);
    CHECK_EQ_U64(bench.numbers.compared_size, definition.size - HEAD_SIZE);
    bench_close(&bench);
}

static void a_description_over_its_limit_is_refused(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    definition_end(&definition, TRP_LINK_DESCRIPTION_SIZE_MAX + 1);
    CHECK_ERR(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)),
              TROUPE_EPROTOCOL);
    definition_end(&definition, TRP_LINK_DESCRIPTION_SIZE_MAX);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    bench_close(&bench);
}

/* Each level holds the one below it eight times by value, from 64 bytes to 32 KiB; the holders have the last one. */
#define LEVELS 4u
#define LEVEL_FIELDS 8u
#define HOLDERS 600u

typedef struct crowd {
    trp_description_field_t fields[LEVELS + 1][LEVEL_FIELDS];
    trp_description_layout_t messages[HOLDERS + LEVELS + 1];
    char names[HOLDERS + LEVELS][16];
} crowd_t;

static void crowd_level(crowd_t *crowd, uint32_t level)
{
    static const char *const names[LEVEL_FIELDS] = {"a", "b", "c", "d", "e", "f", "g", "h"};
    for (uint32_t i = 0; i < LEVEL_FIELDS; i++) {
        trp_description_field_t *field = &crowd->fields[level][i];
        field->number = (uint16_t)(i + 1);
        field->name = troupe_text_from(names[i]);
        field->form = TROUPE_FORM_PLAIN;
        field->type.kind = level > 0 ? TROUPE_VALUE_MESSAGE : TROUPE_VALUE_U64;
        field->type.has_name = level > 0;
        field->type.name = troupe_text_from(level > 0 ? crowd->names[HOLDERS + level - 1] : NULL);
    }
}

/* Small on the wire; the tables' defaults take 600 times 32 KiB. The order itself could be understood. */
static void define_crowd(definition_t *ret_definition)
{
    static crowd_t crowd;
    static const trp_description_field_t id = {.number = 1,
                                               .name = {"id", 2},
                                               .form = TROUPE_FORM_PLAIN,
                                               .type = {.kind = TROUPE_VALUE_U64}};
    size_t size = 0;
    for (uint32_t i = 0; i < HOLDERS + LEVELS; i++) {
        bool is_holder = i < HOLDERS;
        (void)snprintf(crowd.names[i], sizeof(crowd.names[i]), "%s%03u", is_holder ? "h" : "l",
                       is_holder ? i : i - HOLDERS);
        crowd.messages[i].name = troupe_text_from(crowd.names[i]);
        crowd.messages[i].fields = crowd.fields[is_holder ? LEVELS : i - HOLDERS];
        crowd.messages[i].fields_len = is_holder ? 1 : LEVEL_FIELDS;
    }
    for (uint32_t level = 0; level <= LEVELS; level++) {
        crowd_level(&crowd, level);
    }
    crowd.messages[HOLDERS + LEVELS] = (trp_description_layout_t){
        .name = troupe_text_from("shop.order"), .fields = &id, .fields_len = 1};
    const trp_description_t description = {.name = troupe_text_from("shop"),
                                           .messages = crowd.messages,
                                           .messages_len = TRP_ARRAY_LEN(crowd.messages)};
    REQUIRE_OK(troupe_layout_pack(&trp_description_message, &description,
                                  ret_definition->data + HEAD_SIZE, TRP_LINK_DESCRIPTION_SIZE_MAX,
                                  &size, NULL));
    REQUIRE(size <= TRP_LINK_DESCRIPTION_SIZE_MAX);
    definition_end(ret_definition, size);
}

static void a_description_that_grows_in_memory_is_not_compared(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    define_crowd(&definition);
    (void)bench_register(&bench);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 5), 0);
    bench_close(&bench);
}

static void a_peer_has_no_more_compared_than_a_bound(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    define_order(&order_new, &definition);
    (void)bench_register(&bench);
    bench.numbers.compared_size = TRP_LINK_COMPARED_MAX - (definition.size - HEAD_SIZE) + 1;
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    CHECK_EQ_U64(trp_ids_in_type(&bench.numbers, 5), 0);
    bench_close(&bench);
}

/* ---- a moment without memory ------------------------------------------------------------------- */

typedef struct lack {
    bench_t bench;
    definition_t definition;
    troupe_type_t type;
} lack_t;

static troupe_err_t lack_define(void *user)
{
    lack_t *lack = user;
    trp_ids_in_t *numbers = &lack->bench.numbers;
    troupe_err_t err = trp_ids_in_define_type(numbers, 5, definition_view(&lack->definition));
    if (err == TROUPE_OK) {
        CHECK_EQ_U64(trp_ids_in_type(numbers, 5), lack->type.id);
    }
    trp_ids_in_fini(numbers);
    trp_ids_in_init(numbers, 9, &lack->bench.types, &lack->bench.hooks);
    return err;
}

static void a_type_is_not_refused_for_want_of_memory(void)
{
    static lack_t lack;
    bench_open(&lack.bench);
    define_order(&order_new, &lack.definition);
    lack.type = bench_register(&lack.bench);
    CHECK_ALLOCATIONS(lack_define, &lack);
    bench_close(&lack.bench);
}

static void a_late_type_is_compared_again_when_there_is_memory(void)
{
    static bench_t bench;
    static definition_t definition;
    bench_open(&bench);
    define_order(&order_new, &definition);
    CHECK_OK(trp_ids_in_define_type(&bench.numbers, 5, definition_view(&definition)));
    troupe_type_t type = bench_register(&bench);
    uint32_t failures = 0;
    uint16_t found = 0;
    for (; found == 0 && failures < 1000; failures++) {
        trp_memory_fail_once(failures);
        found = trp_ids_in_type(&bench.numbers, 5);
        (void)trp_memory_fail_off();
    }
    CHECK_EQ_U64(found, type.id);
    CHECK(failures > 1);
    bench_close(&bench);
}

/* The peer would stay with a definition that lacks its description. */
static void a_type_is_defined_once_it_can_be_described(void)
{
    static bench_t bench;
    static trp_batcher_t outbox;
    static trp_out_t out;
    static trp_peer_t peer;
    static uint8_t frame[sizeof(definition_t) + TRP_WIRE_ENVELOPE_SIZE];
    static definition_t definition;
    bench_open(&bench);
    troupe_type_t type = bench_register(&bench);
    outbox.types = &bench.types;
    memset(&out, 0, sizeof(out));
    out.peer = &peer;
    define_order(&order_old, &definition);
    uint32_t failures = 0;
    size_t size = 0;
    for (; size == 0 && failures < 1000; failures++) {
        CHECK_FALSE(trp_ids_out_knows_type(&out, type.id));
        trp_memory_fail_once(failures);
        size = trp_ids_out_type(&outbox, out.types, frame, type.id);
        (void)trp_memory_fail_off();
    }
    CHECK(failures > 1);
    CHECK_EQ_U64(size, trp_wire_envelope_size(0, definition.size));
    CHECK_EQ_U64(trp_ids_out_type(&outbox, out.types, frame, type.id), 0);
    bench_close(&bench);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_second_number_of_a_type_is_refused),
    CHECK_CASE(of_two_numbers_one_is_the_type_that_is_registered_late),
    CHECK_CASE(a_description_over_its_limit_is_refused),
    CHECK_CASE(a_description_that_grows_in_memory_is_not_compared),
    CHECK_CASE(a_peer_has_no_more_compared_than_a_bound),
    CHECK_CASE(a_type_is_not_refused_for_want_of_memory),
    CHECK_CASE(a_late_type_is_compared_again_when_there_is_memory),
    CHECK_CASE(a_type_is_defined_once_it_can_be_described),
};

CHECK_MAIN("link.version", cases)
