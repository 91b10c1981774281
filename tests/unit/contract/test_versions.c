/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Descriptions of contracts, tables made of them, and what a change of a contract means to its
 * peers. */

#include <stdio.h>
#include <string.h>

#include <troupe/contract.h>

#include "base/memory.h"
#include "contract/compare.h"
#include "contract/description.h"
#include "support/check.h"
#include "zoo.h"

#define DESCRIPTION_SIZE 8192

typedef struct described {
    uint8_t data[DESCRIPTION_SIZE];
    size_t size;
} described_t;

static described_t describe(const troupe_contract_t *contract)
{
    described_t described = {{0}, 0};
    CHECK_OK(troupe_contract_describe(contract, described.data, sizeof(described.data),
                                      &described.size));
    REQUIRE(described.size <= sizeof(described.data));
    return described;
}

/* A description in words of its own: what troupe.description says as JSON. */
static described_t from_json(const char *json)
{
    described_t described = {{0}, 0};
    char room[16384];
    trp_description_t description;
    troupe_problem_t problem;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(room, sizeof(room), 65536);
    CHECK_OK(troupe_layout_unpack_json(&trp_description_message, json, strlen(json), &memory,
                                       &description, &problem));
    CHECK_STR(problem.text, "");
    CHECK_OK(troupe_layout_pack(&trp_description_message, &description, described.data,
                                sizeof(described.data), &described.size, NULL));
    troupe_memory_free(&memory);
    return described;
}

/* ---- descriptions ---------------------------------------------------------------------------- */

static const troupe_layout_t *const zoo_messages[] = {&zoo_animal_layout};
static const troupe_contract_t zoo = {.name = "zoo", .messages = zoo_messages, .message_len = 1};

static void a_loaded_contract_is_described_alike(void)
{
    described_t described = describe(&zoo);
    troupe_contract_t *loaded = NULL;
    troupe_problem_t problem;
    REQUIRE_OK(troupe_contract_load(described.data, described.size, &loaded, &problem));
    CHECK_STR(problem.text, "");
    REQUIRE_EQ_U64(loaded->message_len, 2);
    CHECK_STR(loaded->messages[0]->name, "zoo.animal");
    CHECK_STR(loaded->messages[1]->name, "zoo.point");
    described_t again = describe(loaded);
    CHECK_EQ_BYTES(again.data, again.size, described.data, described.size);
    CHECK_EQ_U64(troupe_description_hash(again.data, again.size),
                 troupe_description_hash(described.data, described.size));
    troupe_contract_destroy(&loaded);
    CHECK_NULL(loaded);
    troupe_contract_destroy(&loaded);
    troupe_contract_destroy(NULL);
}

static void a_loaded_layout_reads_what_a_generated_one_wrote(void)
{
    described_t described = describe(&zoo);
    troupe_contract_t *loaded = NULL;
    zoo_animal_t animal = zoo_animal_full();
    uint8_t packed[4096];
    uint8_t again[sizeof(packed)];
    size_t size = 0;
    size_t again_size = 0;
    char json[4096];
    char loaded_json[sizeof(json)];
    REQUIRE_OK(
        troupe_layout_pack(&zoo_animal_layout, &animal, packed, sizeof(packed), &size, NULL));
    REQUIRE_OK(troupe_contract_load(described.data, described.size, &loaded, NULL));
    const troupe_layout_t *layout = loaded->messages[0];
    void *message = NULL;
    REQUIRE_OK(troupe_layout_unpack_copy(layout, packed, size, 65536, &message, NULL));
    CHECK_OK(troupe_layout_pack(layout, message, again, sizeof(again), &again_size, NULL));
    CHECK_EQ_BYTES(again, again_size, packed, size);
    CHECK_STR(troupe_layout_print(layout, message, loaded_json, sizeof(json)),
              troupe_layout_print(&zoo_animal_layout, &animal, json, sizeof(json)));
    troupe_layout_free(message);
    /* Defaults came along, too. */
    CHECK_OK(troupe_layout_pack(layout, layout->defaults, again, sizeof(again), &again_size, NULL));
    animal = zoo_animal_new();
    CHECK_OK(troupe_layout_pack(&zoo_animal_layout, &animal, packed, sizeof(packed), &size, NULL));
    CHECK_EQ_BYTES(again, again_size, packed, size);
    troupe_contract_destroy(&loaded);
}

static troupe_err_t load_once(void *user)
{
    const described_t *described = user;
    troupe_contract_t *contracts[2] = {NULL, NULL};
    uint8_t out[DESCRIPTION_SIZE];
    size_t size = 0;
    troupe_change_t change = TROUPE_CHANGE_NONE;
    troupe_err_t err = troupe_contract_load(described->data, described->size, &contracts[0], NULL);
    if (err == TROUPE_OK) {
        err = troupe_contract_load(described->data, described->size, &contracts[1], NULL);
    }
    if (err == TROUPE_OK) {
        err = troupe_contract_describe(contracts[0], out, sizeof(out), &size);
    }
    if (err == TROUPE_OK) {
        err = troupe_contract_compare(contracts[0], contracts[1], NULL, NULL, &change);
    }
    troupe_contract_destroy(&contracts[0]);
    troupe_contract_destroy(&contracts[1]);
    return err;
}

static void lack_of_memory_is_an_error(void)
{
    described_t described = describe(&zoo);
    CHECK_ALLOCATIONS(load_once, &described);
}

static void check_bad(const char *json, const char *text)
{
    described_t described = from_json(json);
    troupe_contract_t *loaded = NULL;
    troupe_problem_t problem;
    CHECK_ERR(troupe_contract_load(described.data, described.size, &loaded, &problem),
              TROUPE_EBODY);
    CHECK_STR(problem.text, text);
    CHECK_NULL(loaded);
}

#define FIELD(rest) "{\"name\":\"x\",\"messages\":[{\"name\":\"x.m\",\"fields\":[" rest "]}]}"

static void a_description_must_hold_together(void)
{
    check_bad("{\"name\":\"\"}", "a name that is none");
    check_bad("{\"name\":\"x\\n\"}", "a name that is none");
    check_bad(FIELD("{\"number\":0,\"name\":\"a\",\"type\":{\"kind\":\"u8\"}}"),
              "x.m: number 0 behind 0");
    check_bad(FIELD("{\"number\":2,\"name\":\"a\",\"type\":{\"kind\":\"u8\"}},"
                    "{\"number\":2,\"name\":\"b\",\"type\":{\"kind\":\"u8\"}}"),
              "x.m: number 2 behind 2");
    check_bad(
        FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"message\",\"name\":\"x.m\"}}"),
        "x.m.a: a message that holds itself, or too many levels");
    check_bad(
        FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"message\",\"name\":\"x.n\"}}"),
        "x.m.a: a type that is not described");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"enum\"}}"),
              "x.m.a: a type that is not described");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"form\":\"map\",\"type\":{\"kind\":\"u8\"}}"),
              "x.m.a: a map without a key");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"form\":\"map\",\"type\":{\"kind\":\"u8\"},"
                    "\"key\":{\"kind\":\"f32\"}}"),
              "x.m.a: a key of the kind f32");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"u8\"},\"unsigned\":256}"),
              "x.m.a: a default that does not fit");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"ref\"},\"unsigned\":1}"),
              "x.m.a: a default that can't be");
    check_bad(FIELD("{\"number\":1,\"name\":\"a\",\"type\":{\"kind\":\"u8\"}},"
                    "{\"number\":2,\"name\":\"a\",\"type\":{\"kind\":\"u8\"}}"),
              "x.m: two are called a");
    check_bad("{\"name\":\"x\",\"messages\":[{\"name\":\"b\"},{\"name\":\"a\"}]}", "a behind b");
    check_bad("{\"name\":\"x\",\"services\":[{\"name\":\"x.s\",\"methods\":["
              "{\"number\":1,\"name\":\"a\",\"request\":\"x.m\"}]}]}",
              "x.s: a message that is not described");
}

/* ---- changes --------------------------------------------------------------------------------- */

typedef struct heard {
    troupe_change_t worst;
    char text[1024]; /* All of them. */
} heard_t;

static void hear(void *context, troupe_change_t change, const char *place, const char *text)
{
    heard_t *heard = context;
    size_t size = strlen(heard->text);
    heard->worst = change > heard->worst ? change : heard->worst;
    (void)snprintf(heard->text + size, sizeof(heard->text) - size, "%s%s %s", size > 0 ? "; " : "",
                   place, text);
}

static void check_change(const char *before, const char *after, troupe_change_t expected,
                         const char *text)
{
    described_t descriptions[2] = {from_json(before), from_json(after)};
    troupe_contract_t *contracts[2] = {NULL, NULL};
    heard_t heard = {TROUPE_CHANGE_NONE, ""};
    troupe_change_t change = TROUPE_CHANGE_NONE;
    char reason[256];
    for (int i = 0; i < 2; i++) {
        REQUIRE_OK(
            troupe_contract_load(descriptions[i].data, descriptions[i].size, &contracts[i], NULL));
    }
    CHECK_OK(troupe_contract_compare(contracts[0], contracts[1], hear, &heard, &change));
    CHECK_EQ_U64(change, expected);
    CHECK_EQ_U64(heard.worst, expected);
    CHECK_STR(heard.text, text);
    CHECK_OK(troupe_contract_compare(contracts[1], contracts[0], NULL, NULL, &change));
    const bool is_refused = expected == TROUPE_CHANGE_BREAKING && change == expected;
    for (int i = 0; i < 2; i++) { /* Whichever side asks. */
        const trp_view_t ours = trp_view_make(descriptions[i].data, descriptions[i].size);
        const trp_view_t theirs = trp_view_make(descriptions[1 - i].data, descriptions[1 - i].size);
        const troupe_err_t verdict = is_refused ? TROUPE_EVERSION : TROUPE_OK;
        CHECK_ERR(trp_compatible_service(ours, theirs, reason, sizeof(reason)), verdict);
        CHECK_ERR(trp_compatible_message(ours, theirs, reason, sizeof(reason)), verdict);
        CHECK_EQ_U64(reason[0] != '\0', is_refused);
    }
    troupe_contract_destroy(&contracts[0]);
    troupe_contract_destroy(&contracts[1]);
}

/* One field, before and after; "" is none. */
typedef struct field_change {
    const char *before;
    const char *after;
    troupe_change_t change;
    const char *text; /* Behind the place. */
} field_change_t;

#define SAME TROUPE_CHANGE_NONE
#define GOOD TROUPE_CHANGE_COMPATIBLE
#define BAD TROUPE_CHANGE_BREAKING
#define OTHER_DEFAULT "has another default, also in stored data that lacks the field"

static const field_change_t field_changes[] = {
    {"'type':{'kind':'u8'}", "'type':{'kind':'u8'}", SAME, ""},
    {"'type':{'kind':'i64'}", "'type':{'kind':'i32'}", BAD, "i64 became i32"},
    {"'type':{'kind':'i32'}", "'type':{'kind':'i64'}", GOOD,
     "i32 became i64; old peers refuse what they can't hold"},
    {"'type':{'kind':'u32'}", "'type':{'kind':'i64'}", GOOD,
     "u32 became i64; old peers refuse what they can't hold"},
    {"'type':{'kind':'u32'}", "'type':{'kind':'i32'}", BAD, "u32 became i32"},
    {"'type':{'kind':'text'}", "'type':{'kind':'bytes'}", BAD, "text became bytes"},
    {"'type':{'kind':'f32'}", "'type':{'kind':'f64'}", GOOD,
     "f32 became f64; old peers refuse what they can't hold"},
    {"'type':{'kind':'text','size_max':5}", "'type':{'kind':'text','size_max':9}", GOOD,
     "may have 9 bytes; old peers refuse more than 5"},
    {"'type':{'kind':'text','size_max':5}", "'type':{'kind':'text'}", GOOD,
     "may have any number of bytes; old peers refuse more than 5"},
    {"'type':{'kind':'text'}", "'type':{'kind':'text','size_max':9}", BAD,
     "may have only 9 bytes, and old peers send more"},
    {"'form':'list','type':{'kind':'u8'},'len_max':4",
     "'form':'list','type':{'kind':'u8'},'len_max':3", BAD,
     "may have only 3 elements, and old peers send more"},
    {"'form':'list','type':{'kind':'u8'}", "'type':{'kind':'u8'}", BAD, "a list became a value"},
    {"'form':'list','type':{'kind':'u8'}", "'form':'map','type':{'kind':'u8'},'key':{'kind':'u8'}",
     BAD, "a list became a map"},
    {"'form':'map','type':{'kind':'u8'},'key':{'kind':'u16'}",
     "'form':'map','type':{'kind':'u8'},'key':{'kind':'u8'}", BAD, "u16 became u8"},
    {"'type':{'kind':'u8'}", "'form':'optional','type':{'kind':'u8'}", BAD,
     "became optional, and old peers need it"},
    {"'form':'optional','type':{'kind':'u8'}", "'type':{'kind':'u8'}", BAD,
     "was optional and must be there, which old peers don't know"},
    {"'form':'optional','type':{'kind':'u8'}", "'type':{'kind':'u8'},'unsigned':1", GOOD,
     "became a value with a default"},
    {"'type':{'kind':'u8'},'unsigned':1", "'form':'optional','type':{'kind':'u8'}", GOOD,
     "became optional"},
    {"'type':{'kind':'u8'}", "'type':{'kind':'u8'},'unsigned':1", GOOD,
     "became a value with a default"},
    {"'type':{'kind':'u8'},'unsigned':1", "'type':{'kind':'u8'}", GOOD, "became needed"},
    {"'type':{'kind':'u8'},'unsigned':1", "'type':{'kind':'u8'},'unsigned':2", GOOD, OTHER_DEFAULT},
    {"'type':{'kind':'f32'},'real':1.5", "'type':{'kind':'f32'},'real':2.5", GOOD, OTHER_DEFAULT},
    {"'type':{'kind':'f64'},'real':1.5", "'type':{'kind':'f64'},'real':1.5", SAME, ""},
    {"'type':{'kind':'text'},'text':'a'", "'type':{'kind':'text'},'text':'b'", GOOD, OTHER_DEFAULT},
    {"'type':{'kind':'text'},'text':'a'", "'type':{'kind':'text'},'text':'a'", SAME, ""},
    {"'type':{'kind':'i8'},'signed':-1", "'type':{'kind':'i64'},'signed':-1", GOOD,
     "i8 became i64; old peers refuse what they can't hold"},
    {"", "'type':{'kind':'u8'}", BAD, "is new and must be there, which old peers don't know"},
    {"", "'type':{'kind':'u8'},'unsigned':1", GOOD, "is new; old peers pass it over"},
    {"", "'form':'optional','type':{'kind':'u8'}", GOOD, "is new; old peers pass it over"},
    {"", "'form':'list','type':{'kind':'u8'}", GOOD, "is new; old peers pass it over"},
    {"'type':{'kind':'u8'}", "", BAD, "is gone, and old peers need it"},
    {"'form':'optional','type':{'kind':'u8'}", "", GOOD, "is gone; its number should be reserved"},
};

/* Single quotes stand for double ones. */
static void quote(char *text)
{
    for (; *text != '\0'; text++) {
        *text = *text == '\'' ? '"' : *text;
    }
}

static void write_field(char *out, size_t capacity, const char *field)
{
    (void)snprintf(out, capacity, "{'name':'x','messages':[{'name':'x.m','fields':[%s%s%s]}]}",
                   field[0] != '\0' ? "{'number':3,'name':'balance'," : "", field,
                   field[0] != '\0' ? "}" : "");
    quote(out);
}

static void each_change_of_a_field_is_judged(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(field_changes); i++) {
        const field_change_t *change = &field_changes[i];
        char before[512];
        char after[512];
        char text[512] = "";
        write_field(before, sizeof(before), change->before);
        write_field(after, sizeof(after), change->after);
        if (change->change != SAME) {
            (void)snprintf(text, sizeof(text), "x.m, field 3 balance %s", change->text);
        }
        check_change(before, after, change->change, text);
    }
}

static void check_service(const char *before, const char *after, troupe_change_t change,
                          const char *text)
{
    static const char format[] =
        "{'name':'x','enums':[{'name':'x.e','choices':[{'number':1,'name':'a'}]}],"
        "'messages':[{'name':'x.f','error':2},{'name':'x.m'}],"
        "'services':[{'name':'x.s','methods':[{'number':1,'name':'go'%s],'reserved':[7]}]}";
    char texts[2][1024];
    (void)snprintf(texts[0], sizeof(texts[0]), format, before);
    (void)snprintf(texts[1], sizeof(texts[1]), format, after);
    quote(texts[0]);
    quote(texts[1]);
    check_change(texts[0], texts[1], change, text);
}

static void each_change_of_a_method_is_judged(void)
{
    check_service("}", "}", SAME, "");
    check_service("}", "},{'number':2,'name':'stop'}", GOOD,
                  "x.s, method 2 stop is new; old servants don't know it");
    check_service("},{'number':2,'name':'stop'}", "}", BAD,
                  "x.s, method 2 stop is gone, and old callers call it; reserve its number");
    check_service("}", "},{'number':7,'name':'stop'}", BAD,
                  "x.s, method 7 stop is new; old servants don't know it; x.s, method 7 stop has a "
                  "number that was reserved: old peers may mean something else");
    check_service("}", ",'oneway':true}", BAD, "x.s, method 1 go was two-way and is one-way");
    check_service(",'reply':'x.m'}", ",'reply':'x.m','stream':true}", BAD,
                  "x.s, method 1 go was two-way and is a stream");
    check_service("}", ",'request':'x.m'}", BAD, "x.s, method 1 go has a new request");
    check_service(",'reply':'x.m'}", "}", BAD, "x.s, method 1 go has no more reply");
    check_service("}", ",'idempotent':true}", GOOD,
                  "x.s, method 1 go became idempotent; calls between old and new are not repeated");
    check_service(
        ",'idempotent':true}", "}", GOOD,
        "x.s, method 1 go is idempotent no more; calls between old and new are not repeated");
    check_service("}", ",'errors':['x.f']}", GOOD,
                  "x.s, method 1 go raises x.f; old callers see a failure without its data");
    check_service(",'errors':['x.f']}", "}", GOOD, "x.s, method 1 go raises no more x.f");
    check_service("}", ",'permission':'teller'}", GOOD,
                  "x.s, method 1 go needed the permission none, and needs teller");
    check_service("}", ",'deadline_ms':5}", GOOD,
                  "x.s, method 1 go had a deadline of 0 ms, and has 5 ms");
}

static void check_enum(const char *before, const char *after, troupe_change_t change,
                       const char *text)
{
    static const char format[] =
        "{'name':'x','enums':[{'name':'x.e','choices':[{'number':1,'name':%s],'reserved':[3]}],"
        "'messages':[{'name':'x.m','fields':["
        "{'number':1,'name':'a','type':{'kind':'enum','name':'x.e'}},"
        "{'number':2,'name':'b','type':{'kind':'enum','name':'x.e'}}]}]}";
    char texts[2][1024];
    (void)snprintf(texts[0], sizeof(texts[0]), format, before);
    (void)snprintf(texts[1], sizeof(texts[1]), format, after);
    quote(texts[0]);
    quote(texts[1]);
    check_change(texts[0], texts[1], change, text);
}

static void each_change_of_an_enum_is_judged_once(void)
{
    check_enum("'a'}", "'a'},{'number':2,'name':'b'}", GOOD,
               "x.e, value 2 b is new; old peers read it as none");
    check_enum("'a'},{'number':2,'name':'b'}", "'a'}", BAD,
               "x.e, value 2 b is gone, and old peers send it");
    check_enum("'a'}", "'b'}", GOOD,
               "x.e, value 1 b was called a; JSON of old peers is not understood");
    check_enum("'a'}", "'a'},{'number':3,'name':'c'}", BAD,
               "x.e, value 3 c is new; old peers read it as none; x.e, value 3 c has a number that "
               "was reserved: old peers may mean something else");
}

/* A description around two gaps: for what changes, and for the revision. */
typedef struct revised {
    const char *head;
    const char *middle;
    const char *tail;
} revised_t;

/* `newer` has the higher revision: it is the new one in both orders. */
static void check_revised(revised_t form, const char *older, const char *newer,
                          troupe_change_t change, const char *text)
{
    char texts[2][1024];
    (void)snprintf(texts[0], sizeof(texts[0]), "%s%s%s%s", form.head, older, form.middle,
                   form.tail);
    (void)snprintf(texts[1], sizeof(texts[1]), "%s%s%s,'revision':1%s", form.head, newer,
                   form.middle, form.tail);
    quote(texts[0]);
    quote(texts[1]);
    check_change(texts[0], texts[1], change, text);
    check_change(texts[1], texts[0], change, text);
}

static void revisions_say_which_version_is_the_new_one(void)
{
    const revised_t message = {
        "{'name':'x','messages':[{'name':'x.m','fields':[{'number':1,'name':'a','type':{'kind':'",
        "'}}]", "}]}"};
    const revised_t service = {
        "{'name':'x','services':[{'name':'x.s','methods':[{'number':1,'name':'go'}", "]", "}]}"};
    const revised_t imported = {
        "{'name':'x','enums':[{'name':'y.e','choices':[{'number':1,'name':'a'}", "]",
        "}],'messages':[{'name':'x.m','fields':["
        "{'number':1,'name':'a','type':{'kind':'enum','name':'y.e'}}]}]}"};
    static const char *const second = ",{'number':2,'name':'b'}";
    check_revised(message, "i64", "i64", SAME, "");
    check_revised(message, "i64", "i32", BAD, "x.m, field 1 a i64 became i32");
    check_revised(message, "i32", "i64", GOOD,
                  "x.m, field 1 a i32 became i64; old peers refuse what they can't hold");
    check_revised(service, second, "", BAD,
                  "x.s, method 2 b is gone, and old callers call it; reserve its number");
    check_revised(service, "", second, GOOD, "x.s, method 2 b is new; old servants don't know it");
    check_revised(imported, second, "", BAD, "y.e, value 2 b is gone, and old peers send it");
}

/* An enum has moved into an import, whose revisions are counted apart. */
static void revisions_of_different_contracts_say_nothing(void)
{
    char before[] =
        "{'name':'x','enums':[{'name':'x.e','choices':[{'number':1,'name':'a'}],'revision':7}],"
        "'messages':[{'name':'x.m','fields':["
        "{'number':1,'name':'a','type':{'kind':'enum','name':'x.e'}}],'revision':7}]}";
    char after[] = "{'name':'x','enums':[{'name':'xy.e','choices':[{'number':1,'name':'a'},"
                   "{'number':2,'name':'b'}],'revision':1}],'messages':[{'name':'x.m','fields':["
                   "{'number':1,'name':'a','type':{'kind':'enum','name':'xy.e'}}],'revision':8}]}";
    quote(before);
    quote(after);
    check_change(before, after, GOOD, "xy.e, value 2 b is new; old peers read it as none");
    check_change(after, before, GOOD, "xy.e, value 2 b is new; old peers read it as none");
}

static void what_can_not_be_read_does_not_go(void)
{
    described_t described = describe(&zoo);
    trp_view_t good = trp_view_make(described.data, described.size);
    char reason[128];
    CHECK_OK(trp_compatible_service(good, good, reason, sizeof(reason)));
    CHECK_STR(reason, "");
    CHECK_ERR(trp_compatible_service(good, trp_view_make("abc", 3), reason, sizeof(reason)),
              TROUPE_EVERSION);
    CHECK_STR(reason, "a description can't be read: no message, but an integer");
}

static void misuse_is_an_error(void)
{
    troupe_contract_t *loaded = NULL;
    troupe_change_t change = TROUPE_CHANGE_NONE;
    size_t size = 0;
    const troupe_layout_t twin = zoo_point_layout;
    const troupe_layout_t *const twins[] = {&zoo_point_layout, &twin};
    const troupe_contract_t wrong = {.name = "zoo", .messages = twins, .message_len = 2};
    CHECK_ERR(troupe_contract_describe(NULL, NULL, 0, &size), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_describe(&zoo, NULL, 1, &size), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_describe(&zoo, NULL, 0, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_describe(&wrong, NULL, 0, &size), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_load(NULL, 1, &loaded, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_load("", 0, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_load("", 0, &loaded, NULL), TROUPE_EBODY);
    CHECK_ERR(troupe_contract_compare(NULL, &zoo, NULL, NULL, &change), TROUPE_EINVAL);
    CHECK_ERR(troupe_contract_compare(&zoo, &zoo, NULL, NULL, NULL), TROUPE_EINVAL);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_loaded_contract_is_described_alike),
    CHECK_CASE(a_loaded_layout_reads_what_a_generated_one_wrote),
    CHECK_CASE(lack_of_memory_is_an_error),
    CHECK_CASE(a_description_must_hold_together),
    CHECK_CASE(each_change_of_a_field_is_judged),
    CHECK_CASE(each_change_of_a_method_is_judged),
    CHECK_CASE(each_change_of_an_enum_is_judged_once),
    CHECK_CASE(revisions_say_which_version_is_the_new_one),
    CHECK_CASE(revisions_of_different_contracts_say_nothing),
    CHECK_CASE(what_can_not_be_read_does_not_go),
    CHECK_CASE(misuse_is_an_error),
};

CHECK_MAIN("contract.versions", cases)
