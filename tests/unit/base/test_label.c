/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Names as tables show them. */

#include "base/label.h"

#include <string.h>

#include "base/text.h"
#include "support/check.h"

static void check_name(const char *name, size_t size, const char *wanted)
{
    char label[TRP_LABEL_SIZE];
    CHECK(strcmp(trp_label_of_name(label, trp_view_make(name, size)), wanted) == 0);
}

static void check_path(const char *path, const char *wanted)
{
    char label[TRP_LABEL_SIZE];
    CHECK(strcmp(trp_label_of_path(label, path), wanted) == 0);
}

static void only_unprintable_bytes_are_escaped(void)
{
    check_name("", 0, "");
    check_name("caf\xc3\xa9 %C3%A9", 12, "caf\xc3\xa9 %C3%A9");
    check_name("a\0\n\xff\xc3", 5, "a\\x00\\x0a\\xff\\xc3");
}

static void a_path_is_decoded_as_far_as_it_stays_valid(void)
{
    check_path("/user/caf%C3%A9%F0%9F%8E%AD", "/user/caf\xc3\xa9\xf0\x9f\x8e\xad");
    check_path("/user/%3Cb%3E%20%3F%5C", "/user/<b>%20%3F%5C");
    check_path("/user/a%2Fb%25%2A%0A", "/user/a%2Fb%25%2A%0A");
    check_path("/user/%C2%9B%FF%C3%zz%C3%", "/user/%C2%9B%FF%C3%zz%C3%");
}

static void a_long_name_is_marked_and_cut_between_characters(void)
{
    char name[3 * TRP_LABEL_SIZE];
    char label[TRP_LABEL_SIZE];
    for (size_t plain = 0; plain < 3; plain++) {
        memset(name, 'a', plain);
        for (size_t size = plain + 3; size <= sizeof(name); size += 3) {
            memcpy(name + size - 3, (const uint8_t[]){0xe2, 0x82, 0xac}, 3);
            (void)trp_label_of_name(label, trp_view_make(name, size));
            CHECK(trp_text_is_utf8(label, strlen(label)));
            CHECK(size < TRP_LABEL_SIZE ? strlen(label) == size : strstr(label, "...") != NULL);
        }
    }
}

static void long_names_that_differ_anywhere_have_different_labels(void)
{
    char name[400];
    char first[TRP_LABEL_SIZE];
    char label[TRP_LABEL_SIZE];
    memset(name, 'a', sizeof(name));
    (void)trp_label_of_name(first, trp_view_make(name, sizeof(name)));
    for (size_t i = 0; i < sizeof(name); i++) {
        name[i] = 'b';
        CHECK(strcmp(trp_label_of_name(label, trp_view_make(name, sizeof(name))), first) != 0);
        name[i] = 'a';
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(only_unprintable_bytes_are_escaped),
    CHECK_CASE(a_path_is_decoded_as_far_as_it_stays_valid),
    CHECK_CASE(a_long_name_is_marked_and_cut_between_characters),
    CHECK_CASE(long_names_that_differ_anywhere_have_different_labels),
};

CHECK_MAIN("base.label", cases)
