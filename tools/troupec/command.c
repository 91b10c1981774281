/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The work of the commands, except for generating code. */

#include "command.h"

#include <string.h>

#include <troupe/contract.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/attr.h"
#include "base/map.h"
#include "base/memory.h"
#include "contract/compare.h"
#include "contract/unknown.h"
#include "format.h"
#include "json.h"
#include "layout.h"

void trc_command_begin(const trc_arguments_t *arguments, trc_session_t *session)
{
    trc_session_init(session);
    memcpy(session->folders, arguments->folders, sizeof(session->folders));
    session->folders_len = arguments->folders_len;
}

trc_exit_t trc_command_end(trc_session_t *session, trc_exit_t exit)
{
    bool is_good = session->report.len == 0;
    trc_report_print(is_good ? &session->warnings : &session->report, stderr);
    trc_session_fini(session);
    return is_good ? exit : TRC_EXIT_WRONG;
}

/* ---- fmt --------------------------------------------------------------------------------------- */

static void command_save(trc_session_t *session, const trc_out_t *out, const char *path)
{
    const char *reason = trc_out_save(out, path);
    if (reason != nullptr) {
        trc_report_error(&session->report, (trc_place_t){}, "%s can't be written: %s", path, reason);
    }
}

static trc_exit_t command_fmt_file(const trc_arguments_t *arguments, const char *path)
{
    trc_session_t session;
    trc_command_begin(arguments, &session);
    trc_out_t out;
    trc_out_init(&out);

    trc_exit_t code = TRC_EXIT_OK;
    const trc_source_t *source = trc_load_source(&session, path);
    if (source != nullptr) {
        trc_format(&session, source, &out);
        bool is_same = out.buf.size == source->size && memcmp(out.buf.data, source->text, source->size) == 0;
        if (arguments->is_check) {
            if (!is_same) {
                code = TRC_EXIT_NO;
                (void)printf("%s\n", path);
            }
        } else if (strcmp(path, "-") == 0) {
            (void)fwrite(out.buf.data, 1, out.buf.size, stdout);
        } else if (!is_same) {
            command_save(&session, &out, path);
        }
    }

    trc_out_fini(&out);
    return trc_command_end(&session, code);
}

trc_exit_t trc_command_fmt(const trc_arguments_t *arguments)
{
    trc_exit_t worst = TRC_EXIT_OK;
    for (size_t i = 0; i < arguments->files_len; i++) {
        trc_exit_t code = command_fmt_file(arguments, arguments->files[i]);
        if (code > worst) {
            worst = code;
        }
    }
    return worst;
}

/* ---- check ------------------------------------------------------------------------------------- */

/* A message that a contract uses, and whether it does so within a list's element that has no id. */
typedef struct command_use {
    const troupe_layout_t *layout;
    bool lacks_id;
} command_use_t;

typedef struct command_uses {
    trp_map_t seen; /* By the layout's address + lacks_id. */
    command_use_t *queue;
    size_t len;
    size_t capacity;
} command_uses_t;

static troupe_err_t command_add_use(command_uses_t *uses, const troupe_layout_t *layout, bool lacks_id)
{
    const uint64_t key = (uintptr_t)layout + lacks_id;
    if (trp_map_find(&uses->seen, key) != nullptr) {
        return TROUPE_OK;
    }
    if (TRP_ARRAY_RESERVE(uses->queue, uses->capacity, uses->len + 1, 8) != TROUPE_OK) {
        return TROUPE_ENOMEM;
    }

    uses->queue[uses->len++] = (command_use_t){.layout = layout, .lacks_id = lacks_id};
    return trp_map_put(&uses->seen, key, 1);
}

static troupe_err_t command_find_uses(command_uses_t *uses, const troupe_contract_t *contract)
{
    for (uint32_t i = 0; i < contract->message_len; i++) {
        TROUPE_TRY(command_add_use(uses, contract->messages[i], false));
    }

    while (uses->len > 0) {
        uses->len--;
        const command_use_t use = uses->queue[uses->len];
        for (uint32_t i = 0; i < use.layout->field_len; i++) {
            const troupe_layout_field_t *field = &use.layout->fields[i];
            if (field->type.value == TROUPE_VALUE_MESSAGE) {
                const bool lacks_id =
                    field->form == TROUPE_FORM_LIST && trp_unknown_id_field(field->type.message) == nullptr;
                TROUPE_TRY(command_add_use(uses, field->type.message, use.lacks_id || lacks_id));
            }
        }
    }

    return TROUPE_OK;
}

/* The changes, by kind, a line each. */
typedef struct command_changes {
    command_uses_t uses; /* In the old contract. */
    trc_out_t breaking;
    trc_out_t compatible;
    trc_out_t rollback[TRP_ROLLBACK_LEN];
    trc_out_t order[TRP_ORDER_LEN];
    char place[TROUPE_PROBLEM_SIZE]; /* The last change is there. */
} command_changes_t;

static void command_add_change(void *context, troupe_change_t change, const char *place, const char *text)
{
    command_changes_t *changes = context;
    trc_out_t *out = change == TROUPE_CHANGE_BREAKING ? &changes->breaking : &changes->compatible;
    trc_out_format(out, "    %s %s\n", place, text);
    (void)snprintf(changes->place, sizeof(changes->place), "%s", place);
}

static void command_add_rollback(void *context, trp_rollback_t rollback)
{
    command_changes_t *changes = context;
    trc_out_format(&changes->rollback[rollback], "        %s\n", changes->place);
}

static void command_add_order(void *context, trp_order_t order)
{
    command_changes_t *changes = context;
    trc_out_format(&changes->order[order], "        %s\n", changes->place);
}

static bool command_lacks_id(void *context, const troupe_layout_t *layout)
{
    command_changes_t *changes = context;
    return trp_map_find(&changes->uses.seen, (uintptr_t)layout + 1) != nullptr;
}

/* Whether a call can fail if the deploy ignores the order. A field that is dropped fails no call. */
static bool command_needs_order(const command_changes_t *changes)
{
    return changes->order[TRP_ORDER_PREPARE].buf.size > 0 || changes->order[TRP_ORDER_CALL].buf.size > 0 ||
           changes->order[TRP_ORDER_VALUE].buf.size > 0;
}

static void command_tell_order(const command_changes_t *changes)
{
    static const char *const steps[TRP_ORDER_LEN] = {
        [TRP_ORDER_PREPARE] = "before the deploy, give every caller these permissions, and put "
                              "these fields into all\n"
                              "    JSON and stored data",
        [TRP_ORDER_RETIRE] = "before the deploy, make the old programs do without these",
        [TRP_ORDER_CALL] = "first deploy every node that serves these, and then call them",
        [TRP_ORDER_VALUE] = "first deploy every program that reads these, and then send or store the new values",
        [TRP_ORDER_FIELD] = "first deploy every program that reads or passes on these fields, and then set them;\n"
                            "    an old program drops them",
        [TRP_ORDER_JSON] = "no order helps a client that uses these names in JSON, as a browser does; for such\n"
                           "    clients, keep the old name, and add the new one with a new number",
    };

    const char *title = "order of deploys:\n";
    for (size_t i = 0; i < TRP_ORDER_LEN; i++) {
        const trp_buf_t *places = &changes->order[i].buf;
        if (places->size > 0) {
            (void)printf("%s    %s:\n%.*s", title, steps[i], (int)places->size, places->data);
            title = "";
        }
    }
}

/* A contract does not say which messages are stored, so each limit has its condition. */
static void command_tell_rollback(const command_changes_t *changes)
{
    static const char *const limits[TRP_ROLLBACK_LEN] = {
        [TRP_ROLLBACK_FIELD] = "the old program keeps these fields, unless it removes or moves their message",
        [TRP_ROLLBACK_ELEMENT] = "the old program loses these fields if it changes or moves the "
                                 "list's element that has\n"
                                 "    them; a field named `id` or `key` in each enclosing element "
                                 "keeps them through a change",
        [TRP_ROLLBACK_CHOICE] = "the old program cannot save an entity that has stored these",
        [TRP_ROLLBACK_UNREADABLE] = "the old program cannot load these new messages, or values beyond its limits",
    };

    const bool is_blocked =
        changes->rollback[TRP_ROLLBACK_CHOICE].buf.size > 0 || changes->rollback[TRP_ROLLBACK_UNREADABLE].buf.size > 0;
    const bool is_lossy = changes->rollback[TRP_ROLLBACK_ELEMENT].buf.size > 0;
    const bool has_fields = is_lossy || changes->rollback[TRP_ROLLBACK_FIELD].buf.size > 0;
    const char *verdict = "yes";
    if (is_blocked) {
        verdict = "only until an entity has stored the new data:";
    } else if (is_lossy) {
        verdict = "only at the risk of losing stored fields:";
    } else if (has_fields) {
        verdict = "yes, with limits for stored data:";
    }
    (void)printf("can be rolled back: %s\n", verdict);

    for (size_t i = 0; i < TRP_ROLLBACK_LEN; i++) {
        const trp_buf_t *places = &changes->rollback[i].buf;
        if (places->size > 0) {
            (void)printf("    %s:\n%.*s", limits[i], (int)places->size, places->data);
        }
    }

    if (has_fields) {
        (void)puts("    if an entity stores one of these messages as an event, first deploy a version\n"
                   "    that has the new fields but does not set them, so that you can roll back to it");
    }
}

static void command_tell_changes(const command_changes_t *changes)
{
    const trp_buf_t *breaking = &changes->breaking.buf;
    const trp_buf_t *compatible = &changes->compatible.buf;
    if (breaking->size > 0) {
        (void)printf("can be rolled over: no, because\n%.*s", (int)breaking->size, breaking->data);
        if (compatible->size > 0) {
            (void)puts("what else changed breaks nothing:");
        }
    } else if (changes->order[TRP_ORDER_JSON].buf.size > 0) {
        (void)puts("can be rolled over: yes, in the order below, unless JSON has the old names:");
    } else if (command_needs_order(changes)) {
        (void)puts("can be rolled over: yes, in the order below:");
    } else if (compatible->size > 0) {
        (void)puts("can be rolled over: yes, these changes break nothing:");
    } else {
        (void)puts("can be rolled over: yes, nothing changed");
    }

    if (compatible->size > 0) {
        (void)fwrite(compatible->data, 1, compatible->size, stdout);
    }

    if (compatible->size > 0 && breaking->size == 0) {
        command_tell_order(changes);
        command_tell_rollback(changes);
    }
}

static void command_changes_init(command_changes_t *changes)
{
    *changes = (command_changes_t){};
    trc_out_init(&changes->breaking);
    trc_out_init(&changes->compatible);

    for (size_t i = 0; i < TRP_ROLLBACK_LEN; i++) {
        trc_out_init(&changes->rollback[i]);
    }
    for (size_t i = 0; i < TRP_ORDER_LEN; i++) {
        trc_out_init(&changes->order[i]);
    }
}

static void command_changes_fini(command_changes_t *changes)
{
    trp_map_fini(&changes->uses.seen);
    trp_free(changes->uses.queue);
    trc_out_fini(&changes->breaking);
    trc_out_fini(&changes->compatible);

    for (size_t i = 0; i < TRP_ROLLBACK_LEN; i++) {
        trc_out_fini(&changes->rollback[i]);
    }
    for (size_t i = 0; i < TRP_ORDER_LEN; i++) {
        trc_out_fini(&changes->order[i]);
    }
}

static troupe_err_t command_find_changes(command_changes_t *changes, const troupe_contract_t *before,
                                         const troupe_contract_t *after, troupe_change_t *ret_change)
{
    if (before == nullptr || after == nullptr) {
        return TROUPE_EINVAL;
    }
    TROUPE_TRY(command_find_uses(&changes->uses, before));

    trp_comparison_t comparison = {.on_change = command_add_change,
                                   .on_rollback = command_add_rollback,
                                   .on_order = command_add_order,
                                   .lacks_id = command_lacks_id,
                                   .context = changes};
    return trp_compare_run(&comparison, before, after, ret_change);
}

static trc_exit_t command_compare(trc_session_t *session, const troupe_contract_t *before,
                                  const troupe_contract_t *after)
{
    command_changes_t changes;
    command_changes_init(&changes);

    troupe_change_t change = TROUPE_CHANGE_NONE;
    const troupe_err_t err = command_find_changes(&changes, before, after, &change);
    if (err == TROUPE_OK) {
        command_tell_changes(&changes);
    } else {
        trc_report_error(&session->report, (trc_place_t){}, "these can't be compared: %s", troupe_err_text(err));
    }

    command_changes_fini(&changes);
    return change == TROUPE_CHANGE_BREAKING ? TRC_EXIT_NO : TRC_EXIT_OK;
}

/* The revisions say which contract is the new one, as they do when two nodes meet. */
static trc_exit_t command_judge(trc_session_t sessions[2], const trc_contract_t *contracts[2])
{
    const size_t old = contracts[1]->revision < contracts[0]->revision ? 1 : 0;
    const size_t new = 1 - old;
    const trc_exit_t code = command_compare(&sessions[0], trc_layout_make(&sessions[old], contracts[old]),
                                            trc_layout_make(&sessions[new], contracts[new]));

    if (old != 0) {
        (void)printf("note: the first file has the higher revision, and so is the new one\n");
    }

    if (code == TRC_EXIT_NO && contracts[new]->revision == contracts[old]->revision) {
        (void)printf("hint: raise the revision, `contract %s revision %u;`: else nodes can't tell\n"
                     "      which is the new one, and refuse only what breaks either way round\n",
                     contracts[new]->name.text, contracts[new]->revision + 1);
    }
    return code;
}

trc_exit_t trc_command_check(const trc_arguments_t *arguments)
{
    trc_session_t sessions[2];
    const trc_contract_t *contracts[2] = {nullptr, nullptr};
    size_t len = arguments->files_len;
    TRP_ASSERT(len <= TRP_ARRAY_LEN(sessions));

    for (size_t i = 0; i < len; i++) {
        trc_command_begin(arguments, &sessions[i]);
        contracts[i] = trc_load_file(&sessions[i], arguments->files[i]);
    }

    trc_exit_t code = TRC_EXIT_OK;
    if (contracts[0] != nullptr && contracts[1] != nullptr) {
        code = command_judge(sessions, contracts);
    }

    for (size_t i = 0; i < len; i++) {
        trc_exit_t ended = trc_command_end(&sessions[i], code);
        if (ended > code) {
            code = ended;
        }
    }
    return code;
}

/* ---- json -------------------------------------------------------------------------------------- */

trc_exit_t trc_command_json(const trc_arguments_t *arguments)
{
    trc_session_t session;
    trc_command_begin(arguments, &session);

    const trc_contract_t *contract = trc_load_file(&session, arguments->files[0]);
    if (contract != nullptr) {
        trc_out_t out;
        trc_out_init(&out);
        trc_json(contract, &out);
        (void)fwrite(out.buf.data, 1, out.buf.size, stdout);
        trc_out_fini(&out);
    }

    return trc_command_end(&session, TRC_EXIT_OK);
}

trc_exit_t trc_command_describe(const trc_arguments_t *arguments)
{
    trc_session_t session;
    trc_command_begin(arguments, &session);

    const trc_contract_t *contract = trc_load_file(&session, arguments->files[0]);
    trc_description_t description = {};
    if (contract != nullptr) {
        description = trc_layout_describe_all(&session, contract);
    }

    const bool is_written = description.size > 0 && fwrite(description.data, description.size, 1, stdout) == 1;
    return trc_command_end(&session, is_written ? TRC_EXIT_OK : TRC_EXIT_WRONG);
}
