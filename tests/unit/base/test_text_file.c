/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Text as editors and shells save it. */

#include "base/text_file.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.h"
#include "support/check.h"

#define KEY "1#34567890123456789012345678901234567890"
#define BYTES(literal) literal, sizeof(literal) - 1

/* Each word as "line=word;". */
static const char *words_of(const char *data, size_t size)
{
    static char out[256];
    size_t used = 0;
    trp_text_file_t file;
    out[0] = '\0';
    if (trp_text_file_decode(&file, data, size) != TROUPE_OK) {
        trp_text_file_explain(&file, "f", NULL, out, sizeof(out));
    }
    for (const char *word = NULL; (word = trp_text_file_next_word(&file)) != NULL;) {
        used += trp_text_format(out + used, sizeof(out) - used, "%u=%s;", file.line, word);
    }
    trp_text_file_fini(&file);
    return out;
}

static void encodings_and_line_ends_give_the_same_words(void)
{
    CHECK_EQ_STR(words_of(BYTES("a\nb\n")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("a\r\nb")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("a\rb\r")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("\357\273\277a\n\357\273\277b\302\240\n")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("\377\376a\0\r\0\n\0b\0")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("\376\377\0a\0\n\0b")), "1=a;2=b;");
    CHECK_EQ_STR(words_of(BYTES("\377\376\344\0\75\330\0\336")), "1=\303\244\360\237\230\200;");
    CHECK_EQ_STR(words_of(BYTES("")), "");
}

static void lists_take_comments_commas_quotes_and_dashes(void)
{
    CHECK_EQ_STR(words_of(BYTES("# caf\351\n#seeds\n\n  a  # one, two\n- \"b\",'c'\td,")), "4=a;5=b;5=c;5=d;");
    CHECK_EQ_STR(words_of(BYTES(KEY " # a key\n#" KEY "\n")), "1=" KEY ";");
}

static void what_is_not_text_is_refused_with_its_line(void)
{
    CHECK_EQ_STR(words_of(BYTES("a\nb\0")), "f:2: has a zero byte; save the file as UTF-8 text");
    CHECK_EQ_STR(words_of(BYTES("\377\376\n\0\75\330a\0")), "f:2: is not valid UTF-16; save the file as UTF-8");
    CHECK_EQ_STR(words_of(BYTES("\377\376a")), "f:1: is not valid UTF-16; save the file as UTF-8");
}

static troupe_err_t read_secret(const char *path, mode_t mode, size_t size_max)
{
    trp_text_file_t file;
    (void)chmod(path, mode);
    troupe_err_t err = trp_text_file_read_secret(&file, path, size_max);
    if (err == TROUPE_OK) {
        CHECK_EQ_STR(trp_text_file_next_line(&file), "Bearer a #b");
    }
    trp_text_file_fini(&file);
    return err;
}

static void a_secret_may_be_read_by_its_group_and_is_never_cut_short(void)
{
    char path[] = "/tmp/troupe-text-XXXXXX";
    int fd = mkstemp(path);
    REQUIRE(fd >= 0);
    CHECK_EQ_I64(write(fd, BYTES("# token\nBearer a #b\n")), 20);
    (void)close(fd);
    CHECK_OK(read_secret(path, 0440, 20));
    CHECK_ERR(read_secret(path, 0440, 19), TROUPE_ECONFIG);
    CHECK_ERR(read_secret(path, 0660, 20), TROUPE_ECONFIG);
    CHECK_ERR(read_secret(path, 0604, 20), TROUPE_ECONFIG);
    (void)unlink(path);
    CHECK_ERR(read_secret(path, 0600, 20), TROUPE_ENOENT);
}

static void text_for_a_terminal_has_no_controls_and_is_utf8(void)
{
    char out[32];
    CHECK_EQ_STR(trp_text_printable(out, sizeof(out), "a\033\302\233\303\244\377"), "a\\x1b\\xc2\\x9b\303\244\\xff");
    CHECK_EQ_STR(trp_text_printable(out, 3, "a\303\244"), "a");
}

static const check_case_t cases[] = {
    CHECK_CASE(encodings_and_line_ends_give_the_same_words),
    CHECK_CASE(lists_take_comments_commas_quotes_and_dashes),
    CHECK_CASE(what_is_not_text_is_refused_with_its_line),
    CHECK_CASE(a_secret_may_be_read_by_its_group_and_is_never_cut_short),
    CHECK_CASE(text_for_a_terminal_has_no_controls_and_is_utf8),
};

CHECK_MAIN("base.text_file", cases)
