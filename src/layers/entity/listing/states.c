/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/listing/states.h"

#include <inttypes.h>

#include <troupe/entity.h>

#include "actor/api/threads.h"
#include "base/cancel.h"
#include "base/number.h"
#include "base/sized.h"
#include "base/text.h"
#include "entity/kind.h"
#include "entity/listing/page.h"
#include "entity/mail/send.h"
#include "entity/state/stored.h"

constexpr uint32_t STATES_LEN = 256;
constexpr uint32_t STATES_TIMEOUT_MS = 10000;
constexpr uint32_t STATES_SEQ_DIGITS = 16;

static_assert(TROUPE_STATES_CURSOR_SIZE > STATES_SEQ_DIGITS + 2 * TROUPE_STORE_KEY_SIZE_MAX,
              "a cursor holds any position");

/* A request that is ready to be sent. */
typedef struct states_question {
    troupe_entity_t to;
    troupe_type_t type;
    trp_buf_t body;
    uint32_t timeout_ms;
} states_question_t;

static void states_question_fini(states_question_t *question)
{
    trp_buf_fini(&question->body);
}

/* ---- cursors: a position's number and its text, in hexadecimal ------------------------------- */

static void states_write_cursor(const trp_inspect_position_t *position, char out[TROUPE_STATES_CURSOR_SIZE])
{
    size_t size = trp_text_format(out, TROUPE_STATES_CURSOR_SIZE, "%016" PRIx64, position->seq);
    for (size_t i = 0; i < position->size; i++) {
        size += trp_text_format(out + size, TROUPE_STATES_CURSOR_SIZE - size, "%02x", (unsigned char)position->text[i]);
    }
}

static bool states_read_cursor(const char *cursor, trp_inspect_position_t *position)
{
    const size_t size = strnlen(cursor, TROUPE_STATES_CURSOR_SIZE);
    if (size < STATES_SEQ_DIGITS || size % 2 != 0 || size > STATES_SEQ_DIGITS + 2 * TROUPE_ENTITY_KEY_SIZE_MAX) {
        return false;
    }
    if (!trp_text_parse_hex(cursor, STATES_SEQ_DIGITS, &position->seq)) {
        return false;
    }

    for (const char *at = cursor + STATES_SEQ_DIGITS; *at != '\0'; at += 2) {
        uint64_t byte = 0;
        if (!trp_text_parse_hex(at, 2, &byte)) {
            return false;
        }
        position->text[position->size++] = (char)byte;
    }

    return position->seq <= INT64_MAX; /* The engines store signed numbers. */
}

/* ---- asking ---------------------------------------------------------------------------------- */

/* Every node with a store offers the kind of durable topics, and no topic has the empty name. So mail to that key finds
 * a server with a working store, and waits for the next one if it fails. */
static troupe_err_t states_address(trp_entities_t *entities, const trp_page_request_t *request,
                                   states_question_t *question)
{
    question->type = entities->page_type;
    question->to.key = (troupe_text_t){.data = "", .size = 0};
    trp_buf_init(&question->body, (size_t)TROUPE_BODY_SIZE_MAX);
    TROUPE_TRY(trp_kind_open(entities, trp_view_from_string(TROUPE_DURABLE_KIND), &question->to.kind));
    return trp_page_write_request(&question->body, request);
}

static troupe_err_t states_prepare(trp_runtime_t *runtime, const char *kind, const troupe_states_options_t *options,
                                   states_question_t *question)
{
    const trp_caller_t caller = {.call = "troupe_*states_ask*", .runtime = runtime};
    options = TRP_SIZED_READ_OPTIONAL(options);
    TRP_REFUSE_IF(caller, options == nullptr, TRP_RULE_SIZED(options));
    TRP_REFUSE_IF(caller, kind == nullptr || kind[0] == '\0' || strlen(kind) > TROUPE_KIND_NAME_SIZE_MAX,
                  "kind must have 1 to 255 bytes");
    TRP_REFUSE_IF(caller, options->len > TROUPE_STATES_LEN_MAX, "len must be at most 4096");

    const char *prefix = options->prefix != nullptr ? options->prefix : "";
    trp_page_request_t request = {.kind = trp_view_from_string(kind),
                                  .key = trp_view_from_string(prefix),
                                  .subject = TRP_INSPECT_STATES,
                                  .len = trp_or(options->len, STATES_LEN)};
    TRP_REFUSE_IF(caller,
                  options->after != nullptr && options->after[0] != '\0' &&
                      !states_read_cursor(options->after, &request.from),
                  "after must be the cursor of a page");

    if (request.key.size > TROUPE_ENTITY_KEY_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }

    question->timeout_ms = trp_or(options->timeout_ms, STATES_TIMEOUT_MS);
    return states_address(runtime->entities.context, &request, question);
}

troupe_err_t troupe_states_ask(troupe_actor_t *self, const char *kind, const troupe_states_options_t *options,
                               troupe_reply_fn on_reply, void *context)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    TRP_CLEANUP(states_question_fini) states_question_t question = {};
    TROUPE_TRY(states_prepare(self->dispatcher->runtime, kind, options, &question));
    return troupe_entity_ask(self, question.to, question.type, question.body.data, question.body.size,
                             question.timeout_ms, on_reply, context);
}

troupe_err_t troupe_inbox_states_ask(troupe_inbox_t *inbox, const char *kind, const troupe_states_options_t *options,
                                     troupe_letter_t **ret_page)
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_NULL(nullptr, inbox);

    troupe_refusal_t *refusal = nullptr;
    if (TRP_SIZED_IS_VALID(options)) {
        refusal = options->refusal;
    }
    trp_ask_clear_refusal(refusal);

    TRP_CLEANUP(states_question_fini) states_question_t question = {};
    TROUPE_TRY(states_prepare(trp_inbox_runtime(inbox), kind, options, &question));
    const trp_question_t asked = {.type = question.type,
                                  .body = trp_buf_view(&question.body),
                                  .timeout_ms = question.timeout_ms,
                                  .refusal = refusal};
    return trp_inbox_entity_ask(inbox, question.to, asked, ret_page);
}

troupe_err_t troupe_inbox_states_ask_begin(troupe_inbox_t *inbox, const char *kind,
                                           const troupe_states_options_t *options, const troupe_ask_options_t *ask)
{
    TRP_REFUSE_NULL(nullptr, inbox);
    ask = TRP_SIZED_READ_OPTIONAL(ask);
    TRP_REFUSE_IF(inbox, ask == nullptr, TRP_RULE_SIZED(ask));

    TRP_CLEANUP(states_question_fini) states_question_t question = {};
    TROUPE_TRY(states_prepare(trp_inbox_runtime(inbox), kind, options, &question));
    const trp_typed_body_t body = {.type = question.type, .data = question.body.data, .size = question.body.size};
    return trp_inbox_entity_ask_begin(inbox, question.to, &body, trp_view_make("", 0), ask);
}

/* ---- reading --------------------------------------------------------------------------------- */

static troupe_err_t states_open_page(const trp_entities_t *entities, const troupe_message_t *message,
                                     trp_page_t *ret_page)
{
    if (message->type.id != entities->page_type.id) {
        return TROUPE_ETYPE;
    }
    return trp_page_read(trp_view_make(message->body, message->size), ret_page);
}

static troupe_err_t states_give(trp_types_t *types, const troupe_store_row_t *stored, troupe_state_row_fn fn,
                                void *context)
{
    troupe_state_row_t row = {.key = stored->key,
                              .seq = stored->seq,
                              .is_event = stored->op == TROUPE_STORE_APPEND,
                              .message.body = "",
                              .type_name = stored->type,
                              .bytes = stored->body};
    const troupe_err_t decoded = trp_stored_decode(types, stored, &row.message);
    if (decoded == TROUPE_ENOMEM) {
        return decoded;
    }

    const troupe_err_t err = fn(&row, context);
    if (decoded == TROUPE_OK) {
        trp_stored_free(types, &row.message);
    }
    return err;
}

troupe_err_t troupe_states_read(troupe_node_t *node, const troupe_message_t *page, troupe_state_row_fn fn,
                                void *context, char ret_next[TROUPE_STATES_CURSOR_SIZE])
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, page);
    TRP_REFUSE_NULL(node, fn);
    TRP_REFUSE_NULL(node, ret_next);

    trp_page_t opened;
    TROUPE_TRY(states_open_page(trp_entities_of(node), page, &opened));

    troupe_store_row_t row;
    while (trp_page_take_row(&opened.rows, &row)) {
        TROUPE_TRY(states_give(&trp_node_runtime(node)->types, &row, fn, context));
    }

    ret_next[0] = '\0';
    if (opened.has_more) {
        states_write_cursor(&opened.next, ret_next);
    }
    return TROUPE_OK;
}

/* ---- for the commands ------------------------------------------------------------------------ */

static troupe_err_t states_inspect_page(troupe_inbox_t *inbox, const trp_inspection_t *inspection, trp_page_t *page)
{
    const troupe_kind_t *kind = inspection->entity.kind;
    const trp_page_request_t request = {.kind = trp_view_from_string(kind->name),
                                        .key = trp_view_make(inspection->entity.key.data, inspection->entity.key.size),
                                        .subject = inspection->subject,
                                        .len = TROUPE_STATES_LEN_MAX,
                                        .from = page->next};
    TRP_CLEANUP(states_question_fini) states_question_t question = {};
    TROUPE_TRY(states_address(kind->entities, &request, &question));

    TRP_CLEANUP(troupe_letter_free) troupe_letter_t *answer = nullptr;
    TROUPE_TRY(troupe_inbox_entity_ask(inbox, question.to, question.type, question.body.data, question.body.size,
                                       inspection->timeout_ms, &answer));
    TROUPE_TRY(states_open_page(kind->entities, troupe_letter_message(answer), page));

    troupe_store_row_t row;
    while (trp_page_take_row(&page->rows, &row)) {
        TROUPE_TRY(inspection->fn(inspection->user, &row));
    }
    return TROUPE_OK;
}

troupe_err_t trp_states_inspect(const trp_inspection_t *inspection)
{
    if (inspection->entity.key.size > TROUPE_ENTITY_KEY_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }

    TRP_CLEANUP(troupe_inbox_close) troupe_inbox_t *inbox = nullptr;
    TROUPE_TRY(troupe_inbox_open(inspection->entity.kind->entities->runtime->node, nullptr, &inbox));

    for (trp_page_t page = {.has_more = true}; page.has_more;) {
        TROUPE_TRY(states_inspect_page(inbox, inspection, &page));
    }
    return TROUPE_OK;
}
