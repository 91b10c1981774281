/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The model of a contract, as the parser leaves it and the checks complete it. All of it lies in the arena of
 * its session; names are zero-terminated.
 *
 *     contract -> declarations -> members (fields, values, methods) -> types -> declarations
 *
 * Thread rule: a model belongs to its thread. */

#ifndef TROUPEC_MODEL_H
#define TROUPEC_MODEL_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/contract.h>

#include "source.h"

constexpr uint32_t TRC_NUMBER_MAX = TROUPE_LAYOUT_NUMBER_MAX;
constexpr uint32_t TRC_NAME_SIZE_MAX = 48;      /* Bytes. */
constexpr uint32_t TRC_PERMIT_SIZE_MAX = 64;    /* Bytes. */
constexpr uint32_t TRC_DECLARATIONS_MAX = 1024; /* The most declarations in one contract. */
constexpr uint32_t TRC_MEMBERS_MAX = 1024;      /* Values of an enum, methods of a service. */
constexpr uint32_t TRC_FIELDS_MAX = TROUPE_LAYOUT_FIELDS_MAX;
constexpr uint32_t TRC_RAISED_MAX = 64;          /* Errors of a method. */
constexpr uint32_t TRC_NESTING_MAX = 16;         /* Messages by value in one another. */
constexpr uint32_t TRC_STRUCT_SIZE_MAX = 65536;  /* Bytes of a message's struct in C. */
constexpr uint32_t TRC_DEADLINE_MAX = 86400000;  /* Milliseconds: a day. */
constexpr uint32_t TRC_SIZE_MAX = 256u << 20;    /* Bytes, and elements of a list or map. */
constexpr uint32_t TRC_MESSAGE_SIZE = 64u << 10; /* Bytes of a message that says nothing else. */

typedef struct trc_declaration trc_declaration_t;
typedef struct trc_contract trc_contract_t;

typedef struct trc_name {
    const char *text; /* NULL: none. */
    trc_place_t place;
} trc_name_t;

typedef struct trc_number {
    uint32_t value;
    trc_place_t place; /* Without a source: not given. */
} trc_number_t;

/* `quote` or, of an imported contract, `market.quote`. */
typedef struct trc_path {
    trc_name_t scope;
    trc_name_t name;
    trc_declaration_t *target; /* Once it is resolved. */
} trc_path_t;

typedef enum trc_form {
    TRC_FORM_PLAIN = 0,
    TRC_FORM_OPTIONAL, /* T?           `inner` */
    TRC_FORM_LIST,     /* [T](n)       `inner` */
    TRC_FORM_MAP,      /* {K: T}(n)    `key` and `inner` */
} trc_form_t;

typedef struct trc_type {
    trc_form_t form;
    trc_place_t place;
    troupe_value_t value; /* A plain type's kind of value, once it is resolved. */
    trc_path_t path;      /* A plain type's name. */
    trc_number_t limit;   /* Bytes or elements. */
    struct trc_type *key;
    struct trc_type *inner;
} trc_type_t;

typedef enum trc_constant_kind {
    TRC_CONSTANT_NUMBER,
    TRC_CONSTANT_STRING,
    TRC_CONSTANT_WORD, /* true, false, or a value of an enum. */
} trc_constant_kind_t;

typedef struct trc_constant {
    trc_constant_kind_t kind;
    trc_place_t place;
    const char *text; /* As written, without quotes and escapes, with its sign. */
    size_t size;
    /* The value in the field's type, once it is checked. */
    uint64_t u; /* Unsigned integers, bool, the number of an enum's value. */
    int64_t i;
    double f;
} trc_constant_t;

typedef struct trc_raised {
    struct trc_raised *next;
    trc_path_t path;
} trc_raised_t;

typedef struct trc_method {
    bool is_oneway;
    bool is_stream;
    bool is_idempotent;
    trc_path_t *input;  /* NULL: none. */
    trc_path_t *output; /* NULL: none. */
    trc_raised_t *raised;
    trc_number_t deadline_ms;
    trc_name_t permit;
} trc_method_t;

/* A field, a value of an enum, a method, or a number that is reserved. */
typedef struct trc_member {
    struct trc_member *next;
    trc_number_t number;
    trc_name_t name; /* None: the number is reserved. */
    const char *doc; /* Lines without their `///`; NULL: none. */
    trc_place_t place;
    trc_type_t *type;       /* Only a field has a type. */
    trc_constant_t *preset; /* A field's default; NULL: none. */
    trc_method_t *method;   /* Only a method has this. */
} trc_member_t;

typedef enum trc_declaration_kind {
    TRC_ENUM,
    TRC_MESSAGE,
    TRC_ERROR,
    TRC_SERVICE,
} trc_declaration_kind_t;

struct trc_declaration {
    trc_declaration_t *next;
    trc_declaration_kind_t kind;
    trc_contract_t *contract;
    trc_name_t name;
    const char *doc;
    trc_place_t place;
    trc_number_t number;   /* An error's number. */
    trc_number_t limit;    /* The most bytes of a packed message or error. */
    trc_member_t *members; /* In the order of the file, without reserved ones. */
    trc_member_t *reserved;
    size_t members_len;
    /* trc_check_sizes sets these for messages and errors. */
    uint32_t struct_size;
    uint32_t nesting_below; /* Levels of messages by value in it. */
    uint32_t nesting;       /* The same and itself; 0: not known yet. */
    bool is_visited;
    bool is_written;  /* To the generated header. */
    bool is_complete; /* Its C++ struct holds no message that comes later. */
    /* The declaration's form at run time, which trc_layout_make sets. */
    troupe_layout_t *layout;
    troupe_layout_enum_t *choices;
    troupe_service_t *service;
    /* trc_layout_hash uses these for messages and errors. */
    const trc_declaration_t *reached_from; /* The message whose search came here last. */
    trc_declaration_t *next_reached;
    uint32_t reach; /* How many messages this one leads to, itself included; 0: it has no hash yet. */
    uint64_t hash;
};

typedef struct trc_import {
    struct trc_import *next;
    const char *path; /* As written. */
    trc_place_t place;
    trc_contract_t *contract; /* NULL when it couldn't be loaded. */
} trc_import_t;

struct trc_contract {
    trc_contract_t *next; /* In the session. */
    trc_source_t *source;
    const char *identity;                /* The file's real path; NULL for text from elsewhere. */
    const struct trc_contract *importer; /* Who made it be loaded; NULL for the first one. */
    bool is_loading;
    bool is_whole; /* Nothing was wrong with it so far. */
    trc_name_t name;
    uint32_t revision; /* 0: it names none. */
    const char *doc;
    trc_import_t *imports;
    trc_declaration_t *declarations;
};

/* The type inside a list, a map or `?`, or else the type itself. */
static inline const trc_type_t *trc_type_plain(const trc_type_t *type)
{
    return type->inner != nullptr ? type->inner : type;
}

/* Orders two numbers, for qsort. */
static inline int trc_compare(uint32_t a, uint32_t b)
{
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

/* Whether it is one of those that can be packed: a message or an error. */
static inline bool trc_declaration_has_fields(const trc_declaration_t *declaration)
{
    return declaration->kind == TRC_MESSAGE || declaration->kind == TRC_ERROR;
}

/* "message", "enum" ... */
const char *trc_kind_name(trc_declaration_kind_t kind);

/* The contract's declaration of that name; NULL when there is none. */
trc_declaration_t *trc_contract_find(const trc_contract_t *contract, const char *name);

trc_member_t *trc_declaration_find(const trc_declaration_t *declaration, const char *name);

/* The bytes that a message may have when packed. */
static inline uint32_t trc_declaration_limit(const trc_declaration_t *declaration)
{
    return declaration->limit.value != 0 ? declaration->limit.value : TRC_MESSAGE_SIZE;
}

/* The members (or reserved ones) by their numbers, in the arena. */
const trc_member_t **trc_members_sorted(trp_arena_t *arena, const trc_member_t *members, size_t *ret_len);

#endif
