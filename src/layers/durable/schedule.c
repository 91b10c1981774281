/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The calls that set, cancel and list schedules. */

#include <troupe/durable.h>

#include "base/cancel.h"
#include "base/clock.h"
#include "base/sized.h"
#include "base/text.h"
#include "durable/calendar/cron.h"
#include "durable/calendar/zone.h"
#include "durable/producer.h"
#include "durable/reader.h"

/* ---- setting --------------------------------------------------------------------------------- */

static trp_view_t schedule_view(const char *text)
{
    return trp_view_from_string(text != nullptr ? text : "");
}

/* NULL: the options are good, as far as that shows without parsing. */
static const char *schedule_find_fault(const troupe_schedule_options_t *options, const trp_durable_schedule_t *form)
{
    const size_t topic_size = schedule_view(options->topic).size;
    if (topic_size == 0 || form->name.size == 0) {
        return "a schedule needs a topic and a name";
    }
    if (trp_max(trp_max(topic_size, form->name.size), trp_max(form->cron.size, form->zone.size)) >
        TROUPE_DURABLE_NAME_SIZE_MAX) {
        return "a schedule's topic, name, cron line and zone have at most 255 bytes";
    }
    if (!trp_durable_has_one_timing(form)) {
        return "a schedule needs exactly one of a time, a delay, a period and a cron line";
    }
    if (form->zone.size > 0 && form->cron.size == 0) {
        return "a schedule's zone is only for a cron line";
    }
    if (trp_max(form->delay_ms, form->every_ms) > TROUPE_ENTRY_DELAY_MAX_MS) {
        return "a schedule's delay or period is at most 366 days";
    }
    if (form->at_ms > TRP_DURABLE_TIME_MAX_MS) {
        return "a schedule's time is after the year 9999";
    }
    return nullptr;
}

/* Also loads the zone's rules. */
static troupe_err_t schedule_check(const troupe_schedule_options_t *options, const trp_durable_schedule_t *form,
                                   trp_buf_t *rules, troupe_problem_t *problem)
{
    const char *fault = schedule_find_fault(options, form);
    if (fault != nullptr) {
        (void)trp_text_copy(problem->text, sizeof(problem->text), fault);
        return TROUPE_EINVAL;
    }

    if (form->cron.size > 0) {
        TROUPE_TRY(trp_cron_parse(form->cron, &(trp_cron_t){0}, problem));
    }
    if (form->zone.size == 0) {
        return TROUPE_OK;
    }

    const troupe_err_t err = trp_zone_load(options->zone, (int64_t)(trp_clock_wall_ms() / 1000), rules);
    if (err != TROUPE_ENOENT) {
        return err;
    }

    char shown[64];
    (void)trp_text_format(problem->text, sizeof(problem->text),
                          "the zone \"%s\" is unknown; give a name such as Europe/Berlin, on a "
                          "machine with the package tzdata; older names such as US/Eastern may need tzdata-legacy",
                          trp_text_escape(shown, sizeof(shown), form->zone.data, form->zone.size));
    return TROUPE_EINVAL;
}

/* The entry points into `out`. It has no trace, because the caller's would end long before. */
static troupe_err_t schedule_encode(troupe_node_t *node, const troupe_schedule_options_t *options, trp_buf_t *out,
                                    trp_durable_entry_t *ret_entry)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t scratch = {.limit = TRP_DURABLE_FRAME_SIZE_MAX};
    const troupe_entry_options_t extras = {
        .headers = options->headers, .headers_len = options->headers_len, .key = options->key};
    const troupe_type_t type = options->type.id != 0 ? options->type : TROUPE_TYPE_BYTES;
    const trp_typed_body_t body = {.type = type, .data = options->body, .size = options->body_size};
    TROUPE_TRY(trp_producer_encode(node, &extras, &body, nullptr, &scratch, out));

    trp_view_t bytes = trp_buf_view(out);
    if (!trp_durable_take_entry(&bytes, ret_entry)) {
        return TROUPE_ETOOBIG;
    }
    return TROUPE_OK;
}

static troupe_err_t schedule_set(troupe_node_t *node, const troupe_schedule_options_t *options, uint32_t timeout_ms,
                                 uint64_t *ret_next_ms, troupe_problem_t *problem)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t entry = {.limit = 2 * (size_t)TRP_DURABLE_FRAME_SIZE_MAX};
    TRP_CLEANUP(trp_reader_close) trp_reader_t reader = {0};

    trp_durable_frame_t frame = {.op = TRP_DURABLE_SCHEDULE,
                                 .schedule = {.name = schedule_view(options->name),
                                              .at_ms = options->at_ms,
                                              .delay_ms = options->delay_ms,
                                              .every_ms = options->every_ms,
                                              .cron = schedule_view(options->cron),
                                              .zone = schedule_view(options->zone)}};
    TROUPE_TRY(schedule_check(options, &frame.schedule, &rules, problem));

    const troupe_err_t err = schedule_encode(node, options, &entry, &frame.schedule.entry);
    if (err == TROUPE_ETOOBIG) {
        const size_t size = options->body_size != TROUPE_SIZE_OBJECT ? options->body_size : entry.size;
        (void)trp_text_format(problem->text, sizeof(problem->text),
                              "the body has %zu bytes; an entry may have 1 MiB, or less if its type says so", size);
    }
    TROUPE_TRY(err);

    TROUPE_TRY(trp_reader_open(&reader, node, options->topic, timeout_ms));
    frame.schedule.rules = trp_buf_view(&rules);
    frame.schedule.setter = reader.client.id;
    TROUPE_TRY(trp_reader_call(&reader, &frame));
    if (ret_next_ms != nullptr) {
        *ret_next_ms = reader.answer.frame.scheduled.next_ms;
    }
    return TROUPE_OK;
}

troupe_err_t troupe_schedule_set(troupe_node_t *node, const troupe_schedule_options_t *options, uint32_t timeout_ms,
                                 uint64_t *ret_next_ms, troupe_problem_t *ret_problem)
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, !TRP_SIZED_IS_VALID(options), TRP_RULE_SIZED(options));

    troupe_problem_t problem = {.text = ""};
    const troupe_err_t err = schedule_set(node, options, timeout_ms, ret_next_ms, &problem);
    if (ret_problem != nullptr) {
        *ret_problem = problem;
    } else if (problem.text[0] != '\0') {
        TRP_LOG(trp_node_runtime(node)->log, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, "schedule.refused", "problem=%s",
                problem.text);
    }
    return err;
}

/* ---- cancelling and listing ------------------------------------------------------------------ */

troupe_err_t troupe_schedule_cancel(troupe_node_t *node, const char *topic, const char *name, uint32_t timeout_ms)
{
    TRP_DEFER_CANCEL();
    TRP_CLEANUP(trp_reader_close) trp_reader_t reader = {0};
    TROUPE_TRY(trp_durable_check_name(TRP_CALLER(node), name));
    TROUPE_TRY(trp_reader_open(&reader, node, topic, timeout_ms));

    const trp_durable_frame_t frame = {.op = TRP_DURABLE_CANCEL, .named.name = trp_view_from_string(name)};
    TROUPE_TRY(trp_reader_call(&reader, &frame));
    if (!reader.answer.frame.deleted.has_existed) {
        return TROUPE_ENOENT;
    }
    return TROUPE_OK;
}

typedef struct schedule_listing {
    trp_durable_schedule_t form;
    troupe_schedule_fn fn;
    void *context;
} schedule_listing_t;

static troupe_err_t schedule_give(const troupe_entry_t *entry, void *context)
{
    const schedule_listing_t *listing = context;
    const trp_durable_schedule_t *form = &listing->form;
    const troupe_schedule_t schedule = {.name = trp_durable_text(form->name),
                                        .at_ms = form->at_ms,
                                        .delay_ms = form->delay_ms,
                                        .every_ms = form->every_ms,
                                        .cron = trp_durable_text(form->cron),
                                        .zone = trp_durable_text(form->zone),
                                        .next_ms = form->next_ms,
                                        .last_ms = form->last_ms,
                                        .entry = entry,
                                        .skipped = form->entry.missed};
    return listing->fn(&schedule, listing->context);
}

troupe_err_t troupe_schedule_list(troupe_node_t *node, const char *topic, uint32_t timeout_ms, troupe_schedule_fn fn,
                                  void *context)
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_NULL(node, fn);

    TRP_CLEANUP(trp_reader_close) trp_reader_t reader = {0};
    schedule_listing_t listing = {.fn = fn, .context = context};
    trp_durable_delivery_t delivery = {.fn = schedule_give, .context = &listing, .topic = topic};
    uint8_t after[TROUPE_DURABLE_NAME_SIZE_MAX];
    trp_durable_frame_t frame = {.op = TRP_DURABLE_SCHEDULES, .named.name = {.data = after, .size = 0}};
    TROUPE_TRY(trp_reader_open(&reader, node, topic, timeout_ms));

    do {
        TROUPE_TRY(trp_reader_call(&reader, &frame));
        for (trp_view_t items = reader.answer.frame.schedules; trp_durable_take_schedule(&items, &listing.form);) {
            const trp_durable_entry_t *stored = &listing.form.entry;
            const trp_durable_entry_t entry = {.version = stored->version, .type = stored->type, .body = stored->body};
            troupe_err_t err = TROUPE_OK;
            TROUPE_TRY(trp_durable_deliver(node, &entry, &delivery, &err));
            TROUPE_TRY(err);

            memcpy(after, listing.form.name.data, listing.form.name.size);
            frame.named.name.size = listing.form.name.size;
        }
    } while (reader.answer.frame.schedules.size > 0);

    return TROUPE_OK;
}
