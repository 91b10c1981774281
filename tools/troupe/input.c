/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "input.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "base/text_file.h"

void tool_input_init(tool_input_t *input, FILE *stream, bool is_text)
{
    *input = (tool_input_t){.stream = stream, .is_text = is_text};
    const int first = is_text ? ungetc(getc(stream), stream) : EOF;
    input->size = fread(input->ahead, 1, first >= 0xfe ? 2 : 0, stream);
    if (memcmp(input->ahead, "\xff\xfe", 2) == 0 || memcmp(input->ahead, "\xfe\xff", 2) == 0) {
        memcpy(input->mark, input->ahead, 2);
        input->size = 0;
    }
}

/* Converts one character of UTF-16. */
static void input_convert(tool_input_t *input)
{
    uint8_t bytes[6] = {input->mark[0], input->mark[1]};
    size_t size = 2 + fread(bytes + 2, 1, 2, input->stream);
    if ((bytes[bytes[0] == 0xfe ? 2 : 3] & 0xfc) == 0xd8) { /* The first half of a pair. */
        size += fread(bytes + 4, 1, 2, input->stream);
    }
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_decode(&file, bytes, size);
    if (err != TROUPE_OK) {
        input->problem =
            err == TROUPE_ENOMEM ? "no memory" : "it is not valid UTF-16; save it as UTF-8";
        return;
    }
    memcpy(input->ahead, file.text, file.size);
    input->at = 0;
    input->size = file.size;
}

static int input_byte(tool_input_t *input)
{
    if (input->at == input->size && input->mark[0] != 0) {
        input_convert(input);
    }
    if (input->at < input->size) {
        return input->ahead[input->at++];
    }
    const int byte = input->mark[0] == 0 ? getc(input->stream) : EOF;
    if (byte == EOF && ferror(input->stream)) {
        input->problem = trp_text_of_errno(errno);
    }
    return byte;
}

/* After a byte 0xef, takes the rest of a byte order mark if it follows. Reads no further than the first other byte. */
static bool input_take_mark(tool_input_t *input)
{
    if (input->at == input->size) {
        input->at = 0;
        input->size = fread(input->ahead, 1, 1, input->stream);
        if (input->size == 1 && input->ahead[0] == 0xbb) {
            input->size += fread(input->ahead + 1, 1, 1, input->stream);
        }
    }
    const bool is_mark =
        input->size - input->at == 2 && memcmp(input->ahead + input->at, "\xbb\xbf", 2) == 0;
    input->at += is_mark ? 2 : 0;
    return is_mark;
}

int tool_input_next(tool_input_t *input)
{
    int byte = input_byte(input);
    if (byte == '\n' && input->follows_cr) {
        byte = input_byte(input);
    }
    while (input->is_text && !input->is_in_line && byte == 0xef && input_take_mark(input)) {
        byte = input_byte(input);
    }
    input->is_in_line = byte != '\n' && byte != '\r';
    input->follows_cr = input->is_text && byte == '\r';
    return input->follows_cr ? '\n' : byte;
}
