/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/history/resume.h"

#include "base/text.h"
#include "hub/connection/call.h"
#include "hub/history/append.h"
#include "hub/options.h"

#define EPOCH_DIGITS 16u
#define EPOCH_FOREIGN UINT64_MAX
#define ANSWER_SIZE 64u

/* An epoch is opaque to clients, so a string that no hub wrote counts as a different epoch, not as an error. */
static uint64_t resume_parse_epoch(troupe_text_t text)
{
    uint64_t epoch = 0;
    bool is_ours = text.size == EPOCH_DIGITS && trp_text_parse_hex(text.data, text.size, &epoch);
    return is_ours && epoch != 0 ? epoch : EPOCH_FOREIGN;
}

static bool resume_parse_position(troupe_text_t epoch, troupe_text_t seq,
                                  troupe_history_position_t *ret_position)
{
    char buffer[TRP_HUB_QUOTED_SIZE];
    const troupe_text_t name = trp_hub_json_name(epoch, buffer);
    ret_position->epoch = resume_parse_epoch(name);
    return name.size > 0 && trp_hub_json_u64(seq, &ret_position->seq);
}

bool trp_hub_resume_parse(troupe_text_t data, troupe_text_t group, trp_hub_resume_t *ret_resume)
{
    enum { EPOCH, SEQ, LAST, RESUME_MEMBER_LEN };
    static const troupe_text_t names[] = {TROUPE_TEXT("epoch"), TROUPE_TEXT("seq"),
                                          TROUPE_TEXT("last")};
    troupe_text_t values[RESUME_MEMBER_LEN];
    uint64_t last = 0;
    (void)trp_hub_json_members(data, names, RESUME_MEMBER_LEN, values);
    if (values[LAST].size > 0 && !trp_hub_json_u64(values[LAST], &last)) {
        return false;
    }
    *ret_resume = (trp_hub_resume_t){.last = last < UINT32_MAX ? (uint32_t)last : UINT32_MAX,
                                     .group_size = (uint8_t)group.size};
    memcpy(ret_resume->group, group.data, group.size);
    return values[EPOCH].size + values[SEQ].size == 0 ||
           resume_parse_position(values[EPOCH], values[SEQ], &ret_resume->position);
}

troupe_err_t trp_hub_resume_begin(troupe_hub_request_t *request, trp_hub_resume_t *resume)
{
    troupe_hub_t *hub = request->hub;
    if (trp_hub_options_rule(&hub->options, trp_hub_resume_group(resume))->history_len == 0) {
        return TROUPE_OK;
    }
    TROUPE_TRY(troupe_hub_defer(request, &resume->ticket));
    return troupe_tell(request->self, trp_hub_shard_of(hub, request->self)->shard_actor,
                       hub->types[TRP_HUB_MAIL_RESUME], resume, sizeof(*resume));
}

void trp_hub_resume_end(trp_hub_connection_t *connection, const trp_hub_resume_t *resume)
{
    char json[ANSWER_SIZE] = "";
    trp_hub_call_t *call = trp_hub_call_find(connection, resume->ticket);
    if (resume->position.epoch != 0) {
        (void)trp_text_format(json, sizeof(json), "{" TRP_HUB_POSITION_FORMAT "}",
                              resume->position.epoch, resume->position.seq);
    }
    if (call != NULL) {
        (void)!troupe_hub_answer(&call->request, troupe_hub_json(troupe_text_from(json)));
    }
}
