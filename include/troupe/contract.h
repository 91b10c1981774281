/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Contracts at run time: messages to MessagePack, to JSON and back, by their layouts
 * (<troupe/layout.h>); copies, checks and prints of them; descriptions of contracts, and whether
 * two versions of one can work together. troupec generates typed functions over these, which is
 * what programs call: bank_account_pack(...).
 *
 * `message` is a struct of the layout everywhere. What is read from bytes is checked against all
 * limits of its layout before memory is taken for it; what is written is checked, too, so that
 * nothing leaves that the other side would refuse. docs/wire-contract.md specifies what
 * messages look like in MessagePack and JSON.
 *
 * Thread rule: any thread; what is passed belongs to the caller. Since 0.1. */

#ifndef TROUPE_CONTRACT_H
#define TROUPE_CONTRACT_H

#include <troupe/error.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

/* What is wrong with a message, for people: "history[3].text: 120 bytes, at most 100". Where a
 * function takes one it may be NULL; else it is written always, empty when nothing is wrong. */
#define TROUPE_PROBLEM_SIZE 256
typedef struct troupe_problem {
    char text[TROUPE_PROBLEM_SIZE];
} troupe_problem_t;

/* ---- memory ---------------------------------------------------------------------------------- */

/* Where readers put lists, maps, optional messages, and texts that are not as they came: first into
 * a block of the caller's, then into allocated ones up to a limit. Messages without any of these
 * need none.
 *
 *     char room[1024];
 *     troupe_memory_t memory = TROUPE_MEMORY_INIT(room, sizeof(room), 64 * 1024);
 *     ... unpack, use ...
 *     troupe_memory_free(&memory); */
typedef struct troupe_memory {
    void *room; /* The caller's; NULL: none. */
    size_t room_size;
    size_t size_max; /* The most that is allocated besides; 0: nothing. */
    /* Its own from here on. */
    char *at;
    size_t left;
    size_t allocated;
    void *blocks;
} troupe_memory_t;

#define TROUPE_MEMORY_INIT(room, room_size, size_max)                                              \
    {                                                                                              \
        (room), (room_size), (size_max), 0, 0, 0, 0                                                \
    }

/* Takes room for anything, aligned to 16 bytes and not zeroed. ETOOBIG: beyond `size_max`;
 * ENOMEM. */
TROUPE_API troupe_err_t troupe_memory_take(troupe_memory_t *memory, size_t size, void **ret_data);
/* Frees all that was taken at once; then it is as new. NULL is allowed. */
TROUPE_API void troupe_memory_free(troupe_memory_t *memory);

/* ---- MessagePack and JSON -------------------------------------------------------------------- */

/* Both write at most `capacity` bytes, and the size of the whole to `ret_size`: if that is larger
 * than the capacity, what was written is of no use, and the caller comes back with more room (`out`
 * may be NULL for a capacity of 0). Nothing is allocated. EBODY: the message is not what its layout
 * allows; ETOOBIG: it is larger than the layout's `size_max`. */
TROUPE_API troupe_err_t troupe_layout_pack(const troupe_layout_t *layout, const void *message,
                                           void *out, size_t capacity, size_t *ret_size,
                                           troupe_problem_t *problem);
TROUPE_API troupe_err_t troupe_layout_pack_json(const troupe_layout_t *layout, const void *message,
                                                char *out, size_t capacity, size_t *ret_size,
                                                troupe_problem_t *problem);

/* Both read exactly one message. Its texts and bytes point into `data`, or into `memory`, which may
 * be NULL for messages that need none; it is the caller's to free, after an error, too. EBODY: it
 * is no such message; ETOOBIG: it needs more memory than it may take, or is larger than `size_max`;
 * ENOMEM. After an error the message holds nothing of use. */
TROUPE_API troupe_err_t troupe_layout_unpack(const troupe_layout_t *layout, const void *data,
                                             size_t size, troupe_memory_t *memory,
                                             void *ret_message, troupe_problem_t *problem);
/* Members that the layout does not have are skipped, as they may come from a newer peer; `problem`
 * then names the first one though the result is OK, for people mistype names. */
TROUPE_API troupe_err_t troupe_layout_unpack_json(const troupe_layout_t *layout, const char *text,
                                                  size_t size, troupe_memory_t *memory,
                                                  void *ret_message, troupe_problem_t *problem);

/* ---- messages -------------------------------------------------------------------------------- */

/* Whether the message could be packed: limits, UTF-8, enums, depth. The errors of
 * troupe_layout_pack. */
TROUPE_API troupe_err_t troupe_layout_check(const troupe_layout_t *layout, const void *message,
                                            troupe_problem_t *problem);

/* Writes a line for people, cut off to fit, with "..." for what is long. Always zero-terminated;
 * returns `out`. */
TROUPE_API const char *troupe_layout_print(const troupe_layout_t *layout, const void *message,
                                           char *out, size_t capacity);

/* The message with all that it points to, in one new block, which troupe_layout_free frees. ENOMEM;
 * EBODY: too many levels of messages. */
TROUPE_API troupe_err_t troupe_layout_copy(const troupe_layout_t *layout, const void *message,
                                           void **ret_copy);
/* Unpacks into such a block, for a message that outlives its bytes. Reading may take `size_max`
 * bytes besides. The errors of troupe_layout_unpack. */
TROUPE_API troupe_err_t troupe_layout_unpack_copy(const troupe_layout_t *layout, const void *data,
                                                  size_t size, size_t size_max, void **ret_copy,
                                                  troupe_problem_t *problem);
/* Frees a copy. NULL is allowed. (A troupe_free_fn.) */
TROUPE_API void troupe_layout_free(void *copy);
/* Bytes of memory that a copy takes, with all that it points to. (A troupe_weigh_fn.) Since 0.1. */
TROUPE_API size_t troupe_layout_weigh(const void *copy);

/* ---- contracts ------------------------------------------------------------------------------- */

/* Writes the canonical description of a contract: its services, its messages, and all that these
 * need, without comments and in an order that does not depend on the file. A contract of one
 * service, or of one message, describes that alone. Sizes are as with troupe_layout_pack. EINVAL:
 * also two messages or enums of one name; EBODY: a name or number is not valid; EFULL: more than
 * 4,096 of a kind; ETOOBIG: more than 1 MiB; ENOMEM. */
TROUPE_API troupe_err_t troupe_contract_describe(const troupe_contract_t *contract, void *out,
                                                 size_t capacity, size_t *ret_size);

/* What names a version: the same on every machine. It is no protection against forgery. */
TROUPE_API uint64_t troupe_description_hash(const void *description, size_t size);

/* Makes the tables of a description, which may come from anywhere, so that messages can be read,
 * written and shown without generated code. All messages are among the contract's own; hashes and
 * descriptions are not set. EBODY, ETOOBIG, ENOMEM. */
TROUPE_API troupe_err_t troupe_contract_load(const void *description, size_t size,
                                             troupe_contract_t **ret_contract,
                                             troupe_problem_t *problem);
/* Frees a contract that was loaded, and nulls the pointer. NULL is allowed. */
TROUPE_API void troupe_contract_destroy(troupe_contract_t **contract);

/* ---- versions -------------------------------------------------------------------------------- */

typedef enum troupe_change {
    TROUPE_CHANGE_NONE = 0,   /* The versions are the same. */
    TROUPE_CHANGE_COMPATIBLE, /* Both may be in use at the same time. */
    TROUPE_CHANGE_BREAKING,   /* One side can't understand the other. */
} troupe_change_t;

/* One difference in words: `place` is "bank.account, field 3 balance", `text` "i64 became i32". */
typedef void (*troupe_change_fn)(void *context, troupe_change_t change, const char *place,
                                 const char *text);

/* Whether peers with the old and with the new version of a contract can work together, in both
 * directions: old messages are read by new peers, and new ones by old peers. Of two versions of a
 * service, message or enum that differ in the revision of one contract the higher one is the new one, whichever
 * argument has it. Each difference is told to `on_change` (NULL: to nobody); `ret_change` is the
 * worst of them. EINVAL, EFULL (more than 65,536 pairs of messages), ENOMEM. */
TROUPE_API troupe_err_t troupe_contract_compare(const troupe_contract_t *before,
                                                const troupe_contract_t *after,
                                                troupe_change_fn on_change, void *context,
                                                troupe_change_t *ret_change);

TROUPE_END_DECLS

#endif
