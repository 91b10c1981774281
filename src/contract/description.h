/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The description of a contract is itself a message of a contract, troupe.description, which the codec packs and
 * unpacks like any other; so it is bounded, can be shown as JSON, and may grow by the same rules.
 *
 *     contract troupe;
 *     enum kind { 1 bool; 2 u8; ... 16 message; }          as troupe_value_t
 *     enum form { 1 plain; 2 optional; 3 list; 4 map; }    as troupe_form_t
 *     message type { 1 kind: kind; 2 size_max: u32?; 3 name: text(100)?; }
 *     message field { 1 number: u16; 2 name: text(100); 3 form: form = plain; 4 type: type; 5 key: type?;
 *                     6 len_max: u32?; 7 unsigned: u64?; 8 signed: i64?; 9 real: f64?; 10 text: text?; }
 *     message layout { 1 name: text(100); 2 fields: [field](256); 3 reserved: [u16]; 4 size_max: u32?;
 *                      5 error: u16?; 6 revision: u16?; }
 *     message choice { 1 number: u16; 2 name: text(100); }
 *     message choices { 1 name: text(100); 2 choices: [choice]; 3 reserved: [u16]; 4 revision: u16?; }
 *     message method { 1 number: u16; 2 name: text(100); 3 request: text(100)?; 4 reply: text(100)?;
 *                      5 errors: [text(100)](64); 6 oneway: bool = false; 7 idempotent: bool = false;
 *                      8 stream: bool = false; 9 deadline_ms: u32?; 10 permission: text(100)?; }
 *     message service { 1 name: text(100); 2 methods: [method]; 3 reserved: [u16]; 4 revision: u16?; }
 *     message description { 1 name: text(100); 2 enums: [choices]; 3 messages: [layout]; 4 services: [service]; }
 *
 * It is canonical: enums, messages and services are in the order of their names, all else by number.
 *
 * Thread rule: immutable tables. */

#ifndef TROUPE_CONTRACT_DESCRIPTION_H
#define TROUPE_CONTRACT_DESCRIPTION_H

#include <troupe/contract.h>

constexpr uint32_t TRP_DESCRIPTION_SIZE_MAX = 1024u * 1024u;
constexpr uint32_t TRP_DESCRIPTION_LEN_MAX = 4096; /* Enums, messages, services. */
constexpr uint32_t TRP_DESCRIPTION_NAME_SIZE_MAX = 100;
constexpr uint32_t TRP_DESCRIPTION_ERRORS_MAX = 64;

/* The members of a list field, as the codec expects them. */
#define TRP_DESCRIPTION_LIST(type, name)                                                                               \
    const type *name;                                                                                                  \
    uint32_t name##_len

typedef struct trp_description_type {
    troupe_value_t kind;
    bool has_size_max;
    uint32_t size_max;
    bool has_name; /* The enum's or message's name. */
    troupe_text_t name;
} trp_description_type_t;

typedef struct trp_description_field {
    uint16_t number;
    troupe_text_t name;
    troupe_form_t form;
    trp_description_type_t type;
    const trp_description_type_t *key;
    bool has_len_max;
    uint32_t len_max;
    /* The default, in the member that matches the field's kind. Enums and bools use `unsigned_value`. */
    bool has_unsigned_value;
    uint64_t unsigned_value;
    bool has_signed_value;
    int64_t signed_value;
    bool has_real;
    double real;
    bool has_text;
    troupe_text_t text;
} trp_description_field_t;

typedef struct trp_description_layout {
    troupe_text_t name;
    TRP_DESCRIPTION_LIST(trp_description_field_t, fields);
    TRP_DESCRIPTION_LIST(uint16_t, reserved);
    bool has_size_max;
    uint32_t size_max;
    bool has_error;
    uint16_t error;
    bool has_revision;
    uint16_t revision;
} trp_description_layout_t;

typedef struct trp_description_choice {
    uint16_t number;
    troupe_text_t name;
} trp_description_choice_t;

typedef struct trp_description_choices {
    troupe_text_t name;
    TRP_DESCRIPTION_LIST(trp_description_choice_t, choices);
    TRP_DESCRIPTION_LIST(uint16_t, reserved);
    bool has_revision;
    uint16_t revision;
} trp_description_choices_t;

typedef struct trp_description_method {
    uint16_t number;
    troupe_text_t name;
    bool has_request;
    troupe_text_t request;
    bool has_reply;
    troupe_text_t reply;
    TRP_DESCRIPTION_LIST(troupe_text_t, errors);
    bool oneway;
    bool idempotent;
    bool stream;
    bool has_deadline_ms;
    uint32_t deadline_ms;
    bool has_permission;
    troupe_text_t permission;
} trp_description_method_t;

typedef struct trp_description_service {
    troupe_text_t name;
    TRP_DESCRIPTION_LIST(trp_description_method_t, methods);
    TRP_DESCRIPTION_LIST(uint16_t, reserved);
    bool has_revision;
    uint16_t revision;
} trp_description_service_t;

typedef struct trp_description {
    troupe_text_t name;
    TRP_DESCRIPTION_LIST(trp_description_choices_t, enums);
    TRP_DESCRIPTION_LIST(trp_description_layout_t, messages);
    TRP_DESCRIPTION_LIST(trp_description_service_t, services);
} trp_description_t;

/* The layout of trp_description_t. */
extern const troupe_layout_t trp_description_message;

#endif
