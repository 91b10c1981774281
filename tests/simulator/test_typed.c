/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A generated type skips its codec, and has the results of a type that does not. Each sample is registered in both
 * ways, and is sent in every way, within its node and to another. */

#include <troupe/testkit.h>

#include "kinds.troupe.h"
#include "simulator/stage.h"

typedef enum way {
    WAY_TELL,
    WAY_TELL_WITH_HEADERS,
    WAY_ASK,
    WAY_PUBLISH,
    WAY_ENTITY,
    WAY_GENERATED_TELL,
    WAY_GENERATED_BODY,
    WAY_PORT_TELL, /* From here on, the main thread sends. */
    WAY_PORT_PUBLISH,
    WAY_PORT_WITH_HEADERS,
    WAY_LEN,
} way_t;

typedef struct outcome {
    troupe_err_t err;
    uint32_t received;
    uint32_t with_header;
    uint32_t decodes;
    size_t weight;
    size_t packed_size;
    uint8_t packed[256];
    uint8_t as_bytes[sizeof(kinds_optionals_t)];
} outcome_t;

static struct {
    const troupe_layout_t *layout;
    const void *message;
    bool refuses;
    way_t way;
    uint32_t node;
    troupe_type_t type;
    troupe_ref_t sender;
    troupe_ref_t receivers[2];
    troupe_topic_t topics[2];
    troupe_kind_t *kind;
    outcome_t outcome;
} run;

static const troupe_header_t header = {TROUPE_TEXT("name"), TROUPE_TEXT("value")};

static troupe_err_t encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    return troupe_layout_pack(run.layout, object, out, capacity, ret_size, NULL);
}

static troupe_err_t decode(const void *data, size_t size, void **ret_object)
{
    run.outcome.decodes++;
    return run.refuses ? TROUPE_EBODY
                       : troupe_layout_unpack_copy(run.layout, data, size, TROUPE_MESSAGE_MEMORY_MAX, ret_object, NULL);
}

static troupe_type_options_t options_of(const char *name)
{
    return (troupe_type_options_t){sizeof(troupe_type_options_t),
                                   name,
                                   run.layout->hash,
                                   run.layout->size_max,
                                   .encode = encode,
                                   .decode = decode,
                                   .free_object = troupe_layout_free,
                                   .layout = run.layout,
                                   .weigh = troupe_layout_weigh};
}

/* Returns the type's number on node 0. */
static troupe_type_t register_type(bool is_generated)
{
    char name[64];
    troupe_type_t type = {0};
    (void)snprintf(name, sizeof(name), "%s.%d", run.layout->name, is_generated);
    const troupe_type_options_t options = options_of(name);
    for (uint32_t node = 2; node-- > 0;) {
        REQUIRE_OK(
            (is_generated ? troupe_type_register_generated : troupe_type_register)(stage_node(node), &options, &type));
    }
    return type;
}

static troupe_err_t receiver_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args)
{
    return stage_subscribe(self, args);
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    outcome_t *outcome = &run.outcome;
    troupe_text_t value;
    CHECK(message->body != run.message && (uintptr_t)message->body % alignof(max_align_t) == 0);
    outcome->received++;
    outcome->with_header += troupe_message_header(self, "name", &value) && troupe_text_equal(value, header.value);
    outcome->weight = troupe_layout_weigh(message->body);
    (void)!encode(message->body, outcome->packed, sizeof(outcome->packed), &outcome->packed_size);
    if (run.layout == &kinds_optionals_layout && outcome->weight <= sizeof(outcome->as_bytes) + 16) {
        memcpy(outcome->as_bytes, message->body, sizeof(outcome->as_bytes));
    }
    return TROUPE_OK;
}

static troupe_err_t ignore_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                 const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t send_shared(troupe_actor_t *self)
{
    troupe_body_t *body = NULL;
    troupe_err_t err = troupe_message_body(self, run.type, run.layout, run.message, &body);
    if (err == TROUPE_OK) {
        err = troupe_publish_shared(self, run.topics[run.node], body);
    }
    troupe_body_unref(&body);
    return err;
}

static troupe_err_t send_one(troupe_actor_t *self)
{
    const troupe_publish_options_t with = {sizeof(with), .headers = &header, .headers_len = 1};
    const troupe_ref_t to = run.receivers[run.node];
    const troupe_topic_t topic = run.topics[run.node];
    const size_t size = TROUPE_SIZE_OBJECT;
    switch (run.way) {
    case WAY_TELL:
        return troupe_tell(self, to, run.type, run.message, size);
    case WAY_TELL_WITH_HEADERS:
        return troupe_tell_with_headers(self, to, (troupe_header_list_t){&header, 1}, run.type, run.message, size);
    case WAY_ASK:
        return troupe_ask(self, to, run.type, run.message, size, 1000, ignore_reply, NULL);
    case WAY_PUBLISH:
        return troupe_publish(self, topic, run.type, run.message, size);
    case WAY_ENTITY:
        return troupe_entity_tell(self, troupe_entity(run.kind, "key"), run.type, run.message, size);
    case WAY_GENERATED_TELL:
        return troupe_message_tell(self, to, run.type, run.layout, run.message);
    case WAY_GENERATED_BODY:
        return send_shared(self);
    case WAY_PORT_TELL:
        return troupe_port_tell(stage.ports[0], to, troupe_ref_none(), run.type, run.message, size, 1000);
    default:
        return troupe_port_publish_with(stage.ports[0], topic, run.way == WAY_PORT_PUBLISH ? NULL : &with, run.type,
                                        run.message, size, 1000);
    }
}

/* Three equal messages make a run on a link. */
static troupe_err_t send_three(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message TRP_UNUSED)
{
    for (uint32_t i = 0; i < 3; i++) {
        run.outcome.err = send_one(self);
    }
    return TROUPE_OK;
}

/* Each node has `len` subscribers, spread over `dispatchers`. */
static void begin_with(uint32_t len, uint32_t dispatchers)
{
    static const troupe_behavior_t receiver = {sizeof(receiver), .init = receiver_init, .receive = receiver_receive};
    static const troupe_behavior_t entity = {sizeof(entity), .receive = receiver_receive};
    static const troupe_behavior_t sender = {sizeof(sender), .receive = send_three};
    const troupe_kind_options_t kind = {sizeof(kind), .name = "kind", .behavior = &entity};
    memset(&run, 0, sizeof(run));
    stage_begin(2, 64 * MIB);
    for (uint32_t node = 0; node < 2; node++) {
        const char *name = node == 0 ? "a" : "b";
        for (uint32_t i = 0; i < len; i++) {
            const troupe_spawn_options_t spawn = {sizeof(spawn), .args = name, .args_size = 2,
                                                  .place = TROUPE_PLACE(i % dispatchers)};
            REQUIRE_OK(troupe_node_spawn(stage_node(node), &receiver, &spawn, &run.receivers[node]));
        }
        REQUIRE_OK(troupe_topic_open(stage_node(0), name, 1, NULL, &run.topics[node]));
    }
    REQUIRE_OK(troupe_kind_offer(stage_node(0), &kind, &run.kind));
    run.sender = stage_spawn(0, &sender, NULL);
    stage_sleep(5000);
}

/* Each node has a subscriber on both dispatchers, which then share the frames. */
static void begin(void)
{
    begin_with(2, 2);
}

static outcome_t outcome_of(troupe_type_t type)
{
    run.type = type;
    run.outcome = (outcome_t){0};
    REQUIRE_OK(run.way >= WAY_PORT_TELL ? send_three(NULL, NULL, NULL) : stage_tell(0, run.sender, 0));
    stage_sleep(100);
    return run.outcome;
}

/* `err` is the result of a tell. Returns how often the generated type was decoded by its codec. */
static uint32_t compare(const troupe_layout_t *layout, const void *message, troupe_err_t err)
{
    uint32_t decodes = 0;
    run.layout = layout;
    run.message = message;
    for (uint32_t i = 0; i < 2 * WAY_LEN; i++) {
        run.way = (way_t)(i / 2);
        run.node = i % 2;
        const outcome_t own = outcome_of(register_type(false));
        const outcome_t generated = outcome_of(register_type(true));
        CHECK(run.way != WAY_TELL || own.err == err);
        CHECK(err != TROUPE_OK || own.received >= 3);
        CHECK_ERR(generated.err, own.err);
        CHECK_EQ_U64(generated.received, own.received);
        CHECK_EQ_U64(generated.with_header, own.with_header);
        CHECK_EQ_U64(generated.weight, own.weight);
        CHECK_EQ_U64(generated.packed_size, own.packed_size);
        CHECK_EQ_BYTES(generated.packed, sizeof(own.packed), own.packed, sizeof(own.packed));
        CHECK_EQ_BYTES(generated.as_bytes, sizeof(own.as_bytes), own.as_bytes, sizeof(own.as_bytes));
        decodes += generated.decodes;
    }
    return decodes;
}

static const kinds_scalars_t scalars = {true,        1,          300,
                                        70000,       UINT64_MAX, -1,
                                        -300,        -70000,     INT64_MIN,
                                        1.5F,        -2.1,       TROUPE_TEXT("ä"),
                                        {"\xff", 1}, {1, 2},     KINDS_COLOR_BLUE,
                                        {-3, -4}};

static void every_kind_of_field_arrives_without_the_codec(void)
{
    const kinds_tree_t leaf = {.name = TROUPE_TEXT("leaf")};
    const kinds_tree_named_entry_t named = {TROUPE_TEXT("x"), leaf};
    const kinds_tree_t tree = {TROUPE_TEXT(""), &leaf, &leaf, 1, &named, 1};
    const kinds_optionals_t some = {.has_text = true, .text = TROUPE_TEXT("a"), .point = &scalars.point};
    const kinds_nothing_t nothing = KINDS_NOTHING_INIT;
    begin();
    CHECK_EQ_U64(compare(&kinds_scalars_layout, &scalars, TROUPE_OK), 0);
    CHECK_EQ_U64(compare(&kinds_point_layout, &scalars.point, TROUPE_OK), 0);
    CHECK_EQ_U64(compare(&kinds_tree_layout, &tree, TROUPE_OK), 0);
    CHECK_EQ_U64(compare(&kinds_optionals_layout, &some, TROUPE_OK), 0);
    CHECK_EQ_U64(compare(&kinds_nothing_layout, &nothing, TROUPE_OK), 0);
    stage_end();
}

/* The link puts a publish for one dispatcher straight into a mailbox, or passes it on unpacked. */
static void subscribers_of_one_dispatcher_get_the_same(void)
{
    static const kinds_tree_t children[1000];
    const kinds_tree_t wide = {.children = children, .children_len = TRP_ARRAY_LEN(children)};
    troupe_layout_t named = kinds_tree_layout;
    named.name = "kinds.named";
    named.field_len = 1;
    for (uint32_t len = 1; len <= 2; len++) {
        begin_with(len, 1);
        CHECK_EQ_U64(compare(&kinds_point_layout, &scalars.point, TROUPE_OK), 0);
        CHECK_EQ_U64(compare(&kinds_scalars_layout, &scalars, TROUPE_OK), 0);
        CHECK_EQ_U64(compare(&named, &(kinds_tree_t){.name = TROUPE_TEXT("a")}, TROUPE_OK), 0);
        CHECK_EQ_U64(compare(&named, &(kinds_tree_t){.name = TROUPE_TEXT("ä")}, TROUPE_OK), 0);
        CHECK_GT_U64(compare(&kinds_tree_layout, &wide, TROUPE_OK), 0);
        stage_end();
    }
}

static void padding_and_absent_fields_arrive_as_before(void)
{
    kinds_optionals_t dirty;
    memset(&dirty, 0x5a, sizeof(dirty));
    dirty.has_truth = dirty.has_f64 = dirty.has_text = dirty.has_bytes = dirty.has_ref = dirty.has_color = false;
    dirty.has_i64 = true;
    dirty.point = NULL;
    begin();
    CHECK_EQ_U64(compare(&kinds_optionals_layout, &dirty, TROUPE_OK), 0);
    CHECK(memchr(run.outcome.as_bytes, 0x5a, sizeof(dirty)) != NULL);
    stage_end();
}

static void only_a_large_message_needs_the_codec(void)
{
    static const size_t edges[] = {512, 2048, 65536 - 128, 65536 - 96};
    static const kinds_tree_t children[1000];
    begin();
    for (size_t i = 0; i < 2 * TRP_ARRAY_LEN(edges); i++) {
        const troupe_bytes_t blob = {zeros, edges[i / 2] + i % 2 - sizeof(kinds_lists_t) - sizeof(blob)};
        const kinds_lists_t lists = {.blobs = &blob, .blobs_len = 1};
        CHECK_EQ_U64(compare(&kinds_lists_layout, &lists, TROUPE_OK) > 0, i / 2 == 3);
    }
    const kinds_tree_t wide = {.children = children, .children_len = TRP_ARRAY_LEN(children)};
    CHECK_GT_U64(compare(&kinds_tree_layout, &wide, TROUPE_OK), 0);
    stage_end();
}

static void an_invalid_message_gets_the_error_of_the_codec(void)
{
    static const bool truths[11];
    kinds_scalars_t wrong[] = {scalars, scalars, scalars, scalars};
    wrong[0].color = (kinds_color_t)0;
    wrong[1].text = troupe_text_from("\xff");
    wrong[2].bytes = (troupe_bytes_t){zeros, 41};
    wrong[3].ref.node = 0;
    kinds_tree_t cycle = {.children_len = 1};
    cycle.left = cycle.children = &cycle;
    begin();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        (void)compare(&kinds_scalars_layout, &wrong[i], TROUPE_EBODY);
    }
    (void)compare(&kinds_lists_layout, &(kinds_lists_t){.truths = truths, .truths_len = 11}, TROUPE_EBODY);
    (void)compare(&kinds_tree_layout, &cycle, TROUPE_EBODY);
    (void)compare(&kinds_tree_layout, &(kinds_tree_t){.name = {(const char *)zeros, 65536}}, TROUPE_ETOOBIG);
    (void)compare(&kinds_tree_layout, NULL, TROUPE_EINVAL);
    stage_end();
}

static void the_limit_of_a_type_is_exact(void)
{
    troupe_layout_t small = kinds_point_layout;
    small.size_max = 5;
    begin();
    CHECK_EQ_U64(compare(&small, &(kinds_point_t){1, 127}, TROUPE_OK), 0);
    (void)compare(&small, &(kinds_point_t){1, 128}, TROUPE_ETOOBIG);
    stage_end();
}

static void a_codec_of_the_program_is_never_skipped(void)
{
    troupe_type_t type;
    begin();
    run.layout = &kinds_point_layout;
    run.message = &scalars.point;
    run.refuses = true;
    troupe_type_options_t options = options_of(run.layout->name);
    REQUIRE_OK(troupe_type_register(stage_node(0), &options, &type));
    REQUIRE_OK(kinds_point_type(stage_node(0), &type));
    CHECK_ERR(outcome_of(type).err, TROUPE_EBODY);
    CHECK_ERR(troupe_message_tell(NULL, run.sender, type, run.layout, run.message), TROUPE_EINVAL);
    CHECK_ERR(troupe_type_register_generated(NULL, &options, &type), TROUPE_EINVAL);
    options.layout = NULL;
    CHECK_ERR(troupe_type_register_generated(stage_node(0), &options, &type), TROUPE_EINVAL);
    stage_end();
}

static void a_probe_keeps_a_contracts_message(void)
{
    stage_begin(2, 0);
    const kinds_tree_t tree = {.name = TROUPE_TEXT("tea")};
    for (uint32_t node = 0; node < 2; node++) {
        troupe_probe_t *probe = NULL;
        REQUIRE_OK(troupe_sim_probe(stage.sim, node, &probe));
        const troupe_type_t type = TROUPE_TYPE_OF(stage_node(node), kinds_tree);
        stage_sleep(1000);
        REQUIRE_OK(troupe_port_tell(stage.ports[0], troupe_probe_ref(probe), troupe_ref_none(),
                                    TROUPE_BODY(stage_node(0), kinds_tree, &tree), 1000));

        troupe_message_t message;
        REQUIRE_OK(troupe_probe_expect(probe, 1000, &message));
        const kinds_tree_t *kept = message.body;
        REQUIRE(message.type.id == type.id && kept->name.size == 3);
        CHECK(memcmp(kept->name.data, "tea", 3) == 0);
    }
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(every_kind_of_field_arrives_without_the_codec),  CHECK_CASE(subscribers_of_one_dispatcher_get_the_same),
    CHECK_CASE(padding_and_absent_fields_arrive_as_before),     CHECK_CASE(only_a_large_message_needs_the_codec),
    CHECK_CASE(an_invalid_message_gets_the_error_of_the_codec), CHECK_CASE(the_limit_of_a_type_is_exact),
    CHECK_CASE(a_codec_of_the_program_is_never_skipped),        CHECK_CASE(a_probe_keeps_a_contracts_message),
};

CHECK_MAIN("simulator.typed", cases)
