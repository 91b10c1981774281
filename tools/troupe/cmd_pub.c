/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands `pub`, `request` and `replay`. */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <troupe/durable.h>

#include "allocation.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "client.h"
#include "input.h"
#include "print.h"
#include "recording.h"
#include "show.h"
#include "topic_args.h"

/* Messages that are sent together. So many entries can be in doubt after a failure. */
constexpr uint32_t TOPICS_BATCH_LEN = 1000;

/* ---- pub and request ------------------------------------------------------------------------- */

typedef struct pub {
    tool_exit_t (*flush)(struct pub *pub); /* Sends the batch. */
    const tool_args_t *args;
    tool_client_t client;
    int fd;           /* The input's descriptor, if its lines are gathered. */
    bool is_batching; /* Lines wait in `batch` until it is full, or the input pauses. */
    bool allows_json; /* For the replies to a request. */
    tool_exit_t code; /* The result of a batch that was sent while the input was read. */
    size_t sent;      /* Messages. */
    size_t in_doubt;  /* After those, so many entries may have been stored without an answer. */
    size_t batch_len;
    size_t batch_size;
    uint8_t batch[TOOL_REQUEST_BODY_SIZE_MAX];
} pub_t;

static bool pub_is_confirmed(const tool_args_t *args)
{
    return tool_flag(args, "confirm") != nullptr || tool_flag_number(args, "wait", 0) > 0;
}

static void pub_add_audience(cJSON *request, const tool_args_t *args)
{
    if (tool_flag(args, "groups") != nullptr) {
        cJSON_AddBoolToObject(request, "to_groups", true);
    }
    if (tool_flag(args, "subscribers") != nullptr) {
        cJSON_AddBoolToObject(request, "to_subscribers", true);
    }
}

/* `mark` is a field to set, or NULL. */
static cJSON *pub_request(const tool_args_t *args, trp_view_t part, const char *mark)
{
    cJSON *request = tool_request(args->command->name);
    tool_topic_add_name(request, args);
    tool_topic_add_kind(request, args);
    tool_request_add(request, "body", part.data, part.size);
    cJSON_AddNumberToObject(request, "timeout_ms", args->timeout_ms);

    if (mark != nullptr) {
        cJSON_AddBoolToObject(request, mark, true);
    }
    if (tool_flag(args, "durable") != nullptr) {
        cJSON_AddBoolToObject(request, "durable", true);
    }
    if (tool_flag(args, "retain") != nullptr || tool_flag(args, "clear") != nullptr) {
        cJSON_AddBoolToObject(request, "retain", true);
    }
    if (tool_flag(args, "clear") != nullptr) {
        cJSON_AddStringToObject(request, "type", TOOL_CLEARED_TYPE_NAME);
    }

    if (tool_flag(args, "id") != nullptr) {
        tool_request_add(request, "id", tool_flag(args, "id"), strlen(tool_flag(args, "id")));
    }

    if (tool_flag(args, "key") != nullptr) {
        tool_request_add(request, "order_key", tool_flag(args, "key"), strlen(tool_flag(args, "key")));
    }

    uint64_t delay_ms = 0;
    if (tool_flag(args, "delay") != nullptr && tool_parse_time(tool_flag(args, "delay"), &delay_ms) == TROUPE_OK) {
        cJSON_AddNumberToObject(request, "delay_ms", (double)delay_ms);
    }

    cJSON_AddBoolToObject(request, "confirm", pub_is_confirmed(args));
    pub_add_audience(request, args);
    cJSON_AddNumberToObject(request, "wait_ms", tool_flag_number(args, "wait", 0));
    cJSON_AddNumberToObject(request, "limit", tool_flag_number(args, "count", 1));
    return request;
}

static tool_exit_t pub_print(const tool_args_t *args, const cJSON *reply)
{
    const cJSON *subscribers = cJSON_GetObjectItemCaseSensitive(reply, "subscribers");
    const cJSON *nodes = cJSON_GetObjectItemCaseSensitive(reply, "nodes");
    const cJSON *seq = cJSON_GetObjectItemCaseSensitive(reply, "seq");
    const bool is_duplicate = cJSON_HasObjectItem(reply, "duplicate");
    const char *duplicate = is_duplicate ? "a duplicate, already " : "";
    bool is_confirmed = cJSON_IsNumber(subscribers) && cJSON_IsNumber(nodes);

    if (args->is_json) {
        print_json(reply);
    } else if (cJSON_IsNumber(seq)) {
        printf("%sstored as %.0f\n", duplicate, seq->valuedouble);
    } else if (cJSON_HasObjectItem(reply, "delayed")) {
        printf("%sstored for later\n", duplicate);
    } else if (is_confirmed) {
        printf("taken by %.0f subscribers on %.0f nodes\n", subscribers->valuedouble, nodes->valuedouble);
    }

    const char *warning = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(reply, "warning"));
    if (warning != nullptr && !args->is_json) {
        tool_complain("%s", warning);
    }

    if (!is_confirmed || subscribers->valuedouble > 0) {
        return TOOL_OK;
    }
    return TOOL_FAILED;
}

/* Takes the node's next answer, which may be a refusal. Lines wait for slow subscribers without a deadline, unless
 * --timeout gives one. */
static tool_exit_t pub_take(pub_t *pub, cJSON **ret_answer)
{
    const tool_args_t *args = pub->args;
    bool is_patient = (tool_flag(args, "lines") != nullptr || tool_topic_command_is(args, "replay")) && !args->is_timed;
    uint32_t timeout_ms = UINT32_MAX;
    if (!is_patient) {
        timeout_ms = args->timeout_ms + tool_flag_number(args, "wait", 0);
    }

    tool_exit_t code = tool_client_take(&pub->client, tool_client_deadline(timeout_ms), ret_answer);
    if (code != TOOL_OK) {
        tool_client_complain(&pub->client);
    }
    return code;
}

/* The node closes an idle connection, so after a long wait for input there is a new one. */
static tool_exit_t pub_exchange(pub_t *pub, cJSON *request, bool is_first, cJSON **ret_answer)
{
    tool_client_t *client = &pub->client;
    struct pollfd idle = {.fd = client->fd, .events = POLLIN};
    if (is_first && client->fd >= 0 && poll(&idle, 1, 0) > 0) {
        tool_client_close(client);
    }

    tool_exit_t code = TOOL_OK;
    if (client->fd < 0) {
        code = tool_client_begin(client, pub->args, request);
    } else {
        code = tool_client_send(client, request);
        if (code != TOOL_OK) {
            tool_client_complain(client);
        }
    }
    if (code != TOOL_OK) {
        return code;
    }

    return pub_take(pub, ret_answer);
}

/* The replies to a request come before the node's last answer. */
static tool_exit_t pub_send(pub_t *pub, trp_view_t part, bool is_first, bool is_last)
{
    const tool_show_t show = tool_show_of(pub->args);
    if (is_first && tool_topic_command_is(pub->args, "request")) {
        pub->allows_json =
            pub->args->is_json || print_allows_json_answer(tool_flag(pub->args, "type"), part.data, part.size);
    }

    const char *mark = is_last ? nullptr : "parts";
    cJSON *answer = nullptr;
    tool_exit_t code = pub_exchange(pub, pub_request(pub->args, part, mark), is_first, &answer);
    while (code == TOOL_OK && cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(answer, "more"))) {
        if (!pub->allows_json) {
            cJSON_DeleteItemFromObjectCaseSensitive(answer, "json");
        }

        if (tool_show_is_continued(answer) && tool_show_has_fields(&show, answer)) {
            code = tool_show_join(&pub->client, answer);
            if (code != TOOL_OK) {
                break;
            }
        }

        (void)tool_show_message(&show, answer);
        (void)fflush(stdout);
        cJSON_Delete(answer);
        code = pub_take(pub, &answer);
    }

    if (code == TOOL_OK) {
        code = tool_client_judge(answer);
    }
    if (code == TOOL_OK && is_last && tool_topic_command_is(pub->args, "pub")) {
        code = pub_print(pub->args, answer);
    }

    if (code == TOOL_OK && is_last) {
        pub->sent++;
    }
    const bool is_unanswered = code == TOOL_TIMEOUT || code == TOOL_UNREACHABLE;
    const bool is_in_doubt = is_last && pub->client.fd >= 0 && is_unanswered;
    pub->in_doubt = is_in_doubt ? 1 : 0;

    cJSON_Delete(answer);
    return code;
}

static size_t pub_number(const cJSON *answer, const char *key)
{
    const cJSON *number = cJSON_GetObjectItemCaseSensitive(answer, key);
    if (!cJSON_IsNumber(number) || number->valueint <= 0) {
        return 0;
    }
    return (size_t)number->valueint;
}

/* Prints for each of `len` lines what a `pub` of that line alone would. */
static void pub_print_lines(const tool_args_t *args, cJSON *answer, size_t len)
{
    const cJSON *seqs = cJSON_GetObjectItemCaseSensitive(answer, "seqs");
    const bool has_output = args->is_json || cJSON_HasObjectItem(answer, "delayed");
    cJSON_DeleteItemFromObjectCaseSensitive(answer, "lines");
    cJSON_DeleteItemFromObjectCaseSensitive(answer, "in_doubt");
    cJSON_DeleteItemFromObjectCaseSensitive(answer, "more");

    for (size_t i = 0; i < len && seqs == nullptr && has_output; i++) {
        (void)pub_print(args, answer);
    }

    /* `seqs` has two numbers for each run of entries: the first entry's, and the run's length. */
    for (const cJSON *run = cJSON_GetArrayItem(seqs, 0); run != nullptr && run->next != nullptr;
         run = run->next->next) {
        const unsigned long long first = (unsigned long long)run->valuedouble;
        for (unsigned long long seq = first; seq < first + (unsigned)run->next->valueint; seq++) {
            printf(args->is_json ? "{\"ok\":true,\"seq\":%llu}\n" : "stored as %llu\n", seq);
        }
    }

    (void)fflush(stdout);
}

/* Sends `len` lines, of which the node may take only the first few. If it then fails, a refusal follows its answer. */
static tool_exit_t pub_send_lines(pub_t *pub, trp_view_t lines, size_t len)
{
    const bool is_durable = tool_flag(pub->args, "durable") != nullptr;
    const char *mark = is_durable ? "by_line" : "lines";
    cJSON *answer = nullptr;
    tool_exit_t code = pub_exchange(pub, pub_request(pub->args, lines, mark), true, &answer);
    if (code != TOOL_OK) {
        pub->in_doubt = pub->client.fd >= 0 ? len : 0;
        return code;
    }

    const size_t taken = trp_min(pub_number(answer, "lines"), len);
    const bool has_failed = cJSON_HasObjectItem(answer, "more");
    code = tool_client_judge(answer);
    pub->sent += taken;
    pub->in_doubt = pub_number(answer, "in_doubt");
    pub_print_lines(pub->args, answer, taken);
    cJSON_Delete(answer);

    if (has_failed) {
        code = pub_take(pub, &answer);
        if (code == TOOL_OK) {
            code = tool_client_judge(answer);
        }
        cJSON_Delete(answer);
    }
    return code;
}

static tool_exit_t pub_flush(pub_t *pub)
{
    const uint8_t *at = pub->batch;
    const uint8_t *end = at + pub->batch_size;
    const size_t last = pub->sent + pub->batch_len;
    pub->batch_size = 0;
    pub->batch_len = 0;

    while (pub->sent < last && pub->code == TOOL_OK) {
        size_t line = pub->sent;
        pub->code = pub_send_lines(pub, trp_view_make(at, (size_t)(end - at)), last - line);
        for (; line < pub->sent; line++) {
            at = (const uint8_t *)memchr(at, '\n', (size_t)(end - at)) + 1;
        }
    }

    return pub->code;
}

/* The stream's read function. The batch leaves before a read that would wait. */
static ssize_t pub_read(void *context, char *data, size_t size)
{
    pub_t *pub = context;
    struct pollfd input = {.fd = pub->fd, .events = POLLIN};
    if (poll(&input, 1, 0) <= 0 && pub->flush(pub) != TOOL_OK) {
        return 0;
    }
    return read(pub->fd, data, size);
}

/* Reads one body, which begins with `byte` and is a line or the whole input, and sends it. */
static tool_exit_t pub_body(pub_t *pub, tool_input_t *input, int byte)
{
    static uint8_t part[TOOL_TOPIC_PART_SIZE];
    bool is_first = true;
    size_t size = 0;
    const int end = input->is_text ? '\n' : EOF;

    for (; byte != EOF && byte != end; byte = tool_input_next(input)) {
        if (size == sizeof(part)) {
            if (pub_flush(pub) == TOOL_OK) {
                pub->code = pub_send(pub, trp_view_make(part, size), is_first, false);
            }
            if (pub->code != TOOL_OK) {
                return pub->code;
            }

            is_first = false;
            size = 0;
        }
        part[size++] = (uint8_t)byte;
    }

    const bool joins = pub->is_batching && is_first;
    const bool is_full = pub->batch_size + size >= sizeof(pub->batch) || pub->batch_len == TOPICS_BATCH_LEN;
    if (!joins || is_full || input->problem != nullptr) {
        (void)pub_flush(pub);
    }
    if (pub->code != TOOL_OK) {
        return pub->code;
    }

    if (input->problem != nullptr) {
        tool_complain("the input can't be read: %s", input->problem);
        return TOOL_FAILED;
    }

    if (!joins) {
        return pub_send(pub, trp_view_make(part, size), is_first, true);
    }

    memcpy(pub->batch + pub->batch_size, part, size);
    pub->batch_size += size;
    pub->batch[pub->batch_size++] = '\n';
    pub->batch_len++;
    return TOOL_OK;
}

/* A guest learns only when it leaves whether other nodes have taken its messages. */
static const char *pub_progress(const pub_t *pub)
{
    if (pub->sent == 0 || pub->args->is_guest) {
        return "";
    }
    return "; the lines before it were sent";
}

static void pub_tell_progress(const pub_t *pub)
{
    const size_t line = pub->sent + 1;
    const char *before = pub->sent > 0 ? "; the lines before it were stored" : "";
    if (tool_flag(pub->args, "durable") == nullptr) {
        tool_complain("pub: stopped at line %zu%s", line, pub_progress(pub));
    } else if (pub->in_doubt > 1) {
        tool_complain("pub: stopped at line %zu%s; lines %zu to %zu may be stored, and no later one is", line, before,
                      line, pub->sent + pub->in_doubt);
    } else if (pub->in_doubt == 1) {
        tool_complain("pub: stopped at line %zu%s; this line may be stored, and no later one is", line, before);
    } else {
        tool_complain("pub: stopped at line %zu%s", line, before);
    }
}

static tool_exit_t pub_input(pub_t *pub, FILE *stream)
{
    tool_exit_t code = TOOL_OK;
    bool is_lines = tool_flag(pub->args, "lines") != nullptr;
    tool_input_t input = {.stream = stream, .is_text = is_lines};

    do {
        int byte = tool_input_next(&input);
        if (is_lines && byte == EOF && input.problem == nullptr) {
            code = pub_flush(pub);
            break;
        }
        code = pub_body(pub, &input, byte);
    } while (is_lines && code == TOOL_OK);

    if (is_lines && code != TOOL_OK) {
        pub_tell_progress(pub);
    }

    tool_client_close(&pub->client);
    return code;
}

static bool pub_check_job(const tool_args_t *args)
{
    const char *delay = tool_flag(args, "delay");
    if (tool_flag(args, "durable") == nullptr && (delay != nullptr || tool_flag(args, "key") != nullptr)) {
        tool_complain("pub: --key and --delay need --durable");
        return false;
    }

    uint64_t delay_ms = 0;
    if (delay != nullptr && (tool_parse_time(delay, &delay_ms) != TROUPE_OK || delay_ms > TROUPE_ENTRY_DELAY_MAX_MS)) {
        tool_complain("pub: --delay takes a number and ms, s, m, h or d, up to 366d");
        return false;
    }
    return true;
}

/* Returns the problem of --retain or --clear, or NULL. */
static const char *pub_check_value(const tool_args_t *args)
{
    const bool retains = tool_flag(args, "retain") != nullptr;
    const bool clears = tool_flag(args, "clear") != nullptr;
    if (!retains && !clears) {
        return nullptr;
    }

    if (tool_topic_has_any_flag(args, (const char *[]){"groups", "confirm", "wait", "durable", nullptr})) {
        return "--retain and --clear do not go with --groups, --confirm, --wait or --durable";
    }
    if (clears &&
        (args->len > 1 || tool_topic_has_any_flag(args, (const char *[]){"type", "file", "lines", nullptr}))) {
        return "--clear takes no BODY, --type, --file or --lines";
    }
    if (!clears && args->is_guest && tool_flag(args, "lines") == nullptr) {
        return "a guest's last value would end with this command; let a node keep it with --socket or --via, "
               "or use --durable";
    }
    return nullptr;
}

/* Opens the BODY, the --file or standard input, and sends it. */
static tool_exit_t pub_send_input(pub_t *pub)
{
    const tool_args_t *args = pub->args;
    const char *path = tool_flag(args, "file");
    if (path != nullptr) {
        pub->fd = open(path, O_RDONLY | O_CLOEXEC);
    }

    const char *body = tool_item(args, 1, "-");
    char *copy = nullptr;
    FILE *input = nullptr;
    if (strcmp(body, "-") != 0) {
        copy = tool_strdup(body);
        input = fmemopen(copy, strlen(copy), "r");
    } else if (pub->fd >= 0) {
        input = fopencookie(pub, "r", (cookie_io_functions_t){.read = pub_read});
    }

    tool_exit_t code = TOOL_FAILED;
    if (input == nullptr) {
        tool_complain("%s can't be read: %s", tool_text_or(path, "the body"), trp_text_of_errno(errno));
    } else {
        code = pub_input(pub, input);
        (void)fclose(input);
    }

    if (path != nullptr && pub->fd >= 0) {
        (void)close(pub->fd);
    }
    free(copy);
    return code;
}

/* Also runs `request`. */
tool_exit_t tool_run_pub(const tool_args_t *args)
{
    if (!tool_topic_check(args) || !pub_check_job(args)) {
        return TOOL_USAGE;
    }

    const char *problem = pub_check_value(args);
    if (problem != nullptr) {
        tool_complain("pub: %s", problem);
        return TOOL_USAGE;
    }

    pub_t pub = {.flush = pub_flush, .args = args, .client = {.args = args, .fd = -1}, .fd = STDIN_FILENO};
    if (tool_flag(args, "clear") != nullptr) {
        const tool_exit_t code = pub_send(&pub, trp_view_from_string(""), true, true);
        tool_client_close(&pub.client);
        return code;
    }

    if (tool_flag(args, "file") != nullptr && args->len > 1) {
        tool_complain("%s: give either BODY or --file", args->command->name);
        return TOOL_USAGE;
    }

    if (pub_is_confirmed(args) && args->options_len > 0) {
        tool_complain("pub: --header does not go with --confirm or --wait");
        return TOOL_USAGE;
    }

    const bool is_durable = tool_flag(args, "durable") != nullptr;
    if (tool_flag(args, "id") != nullptr && (!is_durable || tool_flag(args, "lines") != nullptr)) {
        tool_complain("pub: --id needs --durable, and does not go with --lines");
        return TOOL_USAGE;
    }

    pub.is_batching = tool_flag(args, "lines") != nullptr && !pub_is_confirmed(args);
    return pub_send_input(&pub);
}

/* ---- replay ---------------------------------------------------------------------------------- */

/* The batch of `pub` holds messages as the protocol's `packed_messages`. */
typedef struct replay {
    pub_t pub;
    size_t line; /* The line of the message that is being sent. */
    size_t lines[TOPICS_BATCH_LEN];
    bool have_both_forms[TOPICS_BATCH_LEN];
} replay_t;

typedef enum replay_field {
    REPLAY_TOPIC,
    REPLAY_TYPE,
    REPLAY_HEADERS,
    REPLAY_BODY,
    REPLAY_FIELDS,
} replay_field_t;

/* Sends a message alone. The node then waits for slow subscribers, or says what is wrong. */
static tool_exit_t replay_send(pub_t *pub, const trp_view_t fields[REPLAY_FIELDS], bool has_both_forms)
{
    const trp_view_t body = fields[REPLAY_BODY];
    tool_exit_t code = TOOL_OK;
    size_t at = 0;
    do {
        const size_t size = trp_min(body.size - at, TOOL_TOPIC_PART_SIZE);
        const uint8_t *part = size > 0 ? body.data + at : nullptr;

        cJSON *request = tool_request("pub");
        tool_request_add(request, "topic", fields[REPLAY_TOPIC].data, fields[REPLAY_TOPIC].size);
        tool_request_add(request, "body", part, size);
        if (fields[REPLAY_TYPE].size > 0) {
            tool_request_add(request, "type", fields[REPLAY_TYPE].data, fields[REPLAY_TYPE].size);
        }
        if (fields[REPLAY_HEADERS].size > 0) {
            tool_request_add(request, "packed_headers", fields[REPLAY_HEADERS].data, fields[REPLAY_HEADERS].size);
        }
        pub_add_audience(request, pub->args);
        cJSON_AddBoolToObject(request, "parts", at + size < body.size);

        cJSON *answer = nullptr;
        code = pub_exchange(pub, request, at == 0, &answer);
        if (code == TOOL_OK) {
            code = tool_client_judge(answer);
        }

        cJSON_Delete(answer);
        at += size;
    } while (code == TOOL_OK && at < body.size);

    if (code == TOOL_USAGE && has_both_forms) {
        tool_complain("if a field was renamed since the recording, remove \"json\" from its lines");
    }

    if (code == TOOL_OK) {
        pub->sent++;
    }
    return code;
}

/* The node may take only the first few messages, or none. */
static tool_exit_t replay_send_packed(pub_t *pub, trp_view_t packed, size_t *ret_len)
{
    cJSON *request = tool_request("pub");
    cJSON_AddStringToObject(request, "topic", "");
    tool_request_add(request, "packed_messages", packed.data, packed.size);
    pub_add_audience(request, pub->args);

    cJSON *answer = nullptr;
    tool_exit_t code = pub_exchange(pub, request, true, &answer);
    if (code == TOOL_OK) {
        code = tool_client_judge(answer);
    }

    *ret_len = pub_number(answer, "lines");
    pub->sent += *ret_len;
    cJSON_Delete(answer);
    return code;
}

static tool_exit_t replay_flush(pub_t *pub)
{
    replay_t *replay = TRP_CONTAINER_OF(pub, replay_t, pub);
    trp_view_t rest = trp_view_make(pub->batch, pub->batch_size);
    size_t taken = 0;
    bool is_refused = false; /* The node has stopped at the next message that it has not taken. */

    for (size_t i = 0; i < pub->batch_len && pub->code == TOOL_OK; i++) {
        replay->line = replay->lines[i];
        if (taken == 0 && !is_refused) {
            pub->code = replay_send_packed(pub, rest, &taken);
            is_refused = true;
        }

        trp_view_t fields[REPLAY_FIELDS] = {};
        for (size_t field = 0; field < REPLAY_FIELDS; field++) {
            (void)trp_view_take_block(&rest, rest.size, &fields[field]);
        }

        if (taken > 0) {
            taken--;
        } else if (pub->code == TOOL_OK) {
            pub->code = replay_send(pub, fields, replay->have_both_forms[i]);
            is_refused = false;
        }
    }

    pub->batch_len = 0;
    pub->batch_size = 0;
    return pub->code;
}

/* Adds the current message to the batch, or sends it if it is too large for that. */
static void replay_add(replay_t *replay, const tool_recording_t *recording)
{
    pub_t *pub = &replay->pub;
    const trp_view_t fields[REPLAY_FIELDS] = {trp_buf_view(&recording->topic), trp_buf_view(&recording->type),
                                              trp_buf_view(&recording->headers), trp_buf_view(&recording->body)};
    size_t size = 0;
    for (size_t field = 0; field < REPLAY_FIELDS; field++) {
        size += TRP_VARINT_SIZE_MAX + fields[field].size;
    }

    const bool is_full = pub->batch_len == TOPICS_BATCH_LEN || pub->batch_size + size > sizeof(pub->batch);
    if (pub->code != TOOL_OK || (is_full && replay_flush(pub) != TOOL_OK)) {
        return;
    }

    if (size > sizeof(pub->batch)) {
        replay->line = recording->line;
        pub->code = replay_send(pub, fields, recording->has_both_forms);
        return;
    }

    trp_buf_t out = trp_buf_fixed(pub->batch + pub->batch_size, size);
    for (size_t field = 0; field < REPLAY_FIELDS; field++) {
        (void)trp_buf_append_block(&out, fields[field].data, fields[field].size);
    }

    pub->batch_size += out.size;
    replay->lines[pub->batch_len] = recording->line;
    replay->have_both_forms[pub->batch_len++] = recording->has_both_forms;
}

/* Pauses add up from the first message, so the time for sending does not stretch them. */
static tool_exit_t replay_all(replay_t *replay, tool_recording_t *recording)
{
    pub_t *pub = &replay->pub;
    const bool is_fast = tool_flag(pub->args, "fast") != nullptr;
    uint64_t due_ns = 0;

    while (pub->code == TOOL_OK && tool_recording_next(recording)) {
        due_ns = trp_clock_add(due_ns, trp_clock_from_ms(recording->pause_ms));
        while (!is_fast && trp_clock_now() < due_ns && replay_flush(pub) == TOOL_OK) {
            (void)poll(nullptr, 0, trp_clock_poll_ms(due_ns));
        }

        replay_add(replay, recording);
        if (pub->sent + pub->batch_len == 1) {
            (void)replay_flush(pub);
            due_ns = trp_clock_now();
        }
    }

    tool_exit_t code = replay_flush(pub);
    if (code == TOOL_OK && recording->problem != nullptr) {
        tool_complain("%s", recording->problem);
        replay->line = recording->line;
        code = TOOL_USAGE;
    }

    if (code != TOOL_OK) {
        tool_complain("replay: stopped at line %zu%s", replay->line, pub_progress(pub));
    } else if (pub->args->is_json) {
        printf("{\"ok\":true,\"messages\":%zu}\n", pub->sent);
    } else {
        printf("messages published: %zu\n", pub->sent);
    }
    return code;
}

tool_exit_t tool_run_replay(const tool_args_t *args)
{
    replay_t replay = {.pub = {.flush = replay_flush, .args = args, .client = {.args = args, .fd = -1}}};

    const char *path = tool_item(args, 0, "-");
    FILE *file = stdin;
    if (strcmp(path, "-") != 0) {
        file = fopen(path, "re");
    }
    if (file == nullptr) {
        tool_complain("%s can't be read: %s", args->items[0], trp_text_of_errno(errno));
        return TOOL_FAILED;
    }

    replay.pub.fd = fileno(file);
    FILE *stream = file;
    struct stat status;
    if (fstat(replay.pub.fd, &status) != 0 || !S_ISREG(status.st_mode)) { /* A read may wait. */
        stream = fopencookie(&replay.pub, "r", (cookie_io_functions_t){.read = pub_read});
    }
    if (stream == nullptr) {
        tool_exit_without_memory();
    }

    tool_recording_t recording;
    tool_recording_init(&recording, stream);
    const tool_exit_t code = replay_all(&replay, &recording);
    tool_recording_fini(&recording);

    tool_client_close(&replay.pub.client);

    if (stream != file) {
        (void)fclose(stream);
    }
    (void)fclose(file);
    return code;
}
