/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Images: they may be copied as bytes, and there is one of what can be packed, and of nothing else. */

#include "contract/flat_copy.h"

#include <stdlib.h>
#include <string.h>

#include "breed.h"
#include "support/check.h"
#include "zoo.h"

#define MEMORY_MAX (512u * 1024u * 1024u)

static size_t pack(const troupe_layout_t *layout, const void *message, void *out, size_t capacity)
{
    size_t size = 0;
    REQUIRE_OK(troupe_layout_pack(layout, message, out, capacity, &size, NULL));
    return size;
}

static void require_same(const troupe_layout_t *layout, const void *message, const void *other)
{
    size_t size = pack(layout, message, NULL, 0);
    char *one = malloc(size);
    char *two = malloc(size);
    REQUIRE(one != NULL && two != NULL);
    (void)pack(layout, message, one, size);
    REQUIRE_EQ_U64(pack(layout, other, two, size), size);
    REQUIRE(memcmp(one, two, size) == 0);
    free(one);
    free(two);
}

/* Makes an image, copies it twice, and spoils what is left behind each time. */
static void through_moved_images(const troupe_layout_t *layout, const void *message)
{
    size_t size = 0;
    size_t again = 0;
    REQUIRE(trp_layout_image_checked(layout, message, NULL, 0, &size));
    char *first = malloc(size);
    char *second = malloc(size);
    REQUIRE(first != NULL && second != NULL);
    REQUIRE(trp_layout_image_checked(layout, message, first, size, &again));
    REQUIRE_EQ_U64(again, size);
    require_same(layout, message, first);
    memcpy(second, first, size);
    memset(first, 0xee, size);
    trp_layout_image_moved(layout, second, (uint64_t)(uintptr_t)first);
    require_same(layout, message, second);
    trp_layout_image_moved(layout, second, (uint64_t)(uintptr_t)second); /* It hasn't. */
    memcpy(first, second, size);
    memset(second, 0xee, size);
    trp_layout_image_moved(layout, first, (uint64_t)(uintptr_t)second);
    require_same(layout, message, first);
    free(first);
    free(second);
}

/* A limit of packed bytes counts for images, exactly. */
static void within_its_limit(const troupe_layout_t *layout, const void *message)
{
    troupe_layout_t bounded = *layout;
    size_t size = 0;
    bounded.size_max = (uint32_t)pack(layout, message, NULL, 0);
    CHECK(trp_layout_image_checked(&bounded, message, NULL, 0, &size));
    bounded.size_max--;
    CHECK(bounded.size_max == 0 || !trp_layout_image_checked(&bounded, message, NULL, 0, &size));
}

static void random_messages_may_be_moved(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t left = check_count(60, 3000); left > 0; left--) {
        troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
        trp_description_t description = breed_contract(&random, &memory);
        through_moved_images(&trp_description_message, &description);
        within_its_limit(&trp_description_message, &description);
        troupe_memory_free(&memory);
        const zoo_animal_t *animal = breed_message(&random, &memory, &zoo_animal_layout);
        through_moved_images(&zoo_animal_layout, animal);
        within_its_limit(&zoo_animal_layout, animal);
        troupe_memory_free(&memory);
    }
}

static void check_refused(const zoo_animal_t *animal)
{
    size_t size = 0;
    zoo_animal_t parent = zoo_animal_new();
    CHECK_ERR(troupe_layout_check(&zoo_animal_layout, animal, NULL), TROUPE_EBODY);
    CHECK(!trp_layout_image_checked(&zoo_animal_layout, animal, NULL, 0, &size));
    parent.parent = animal;
    CHECK(!trp_layout_image_checked(&zoo_animal_layout, &parent, NULL, 0, &size));
    parent.parent = NULL;
    parent.children = animal;
    parent.children_len = 1;
    CHECK(!trp_layout_image_checked(&zoo_animal_layout, &parent, NULL, 0, &size));
}

static void what_cannot_be_packed_has_no_image(void)
{
    const troupe_text_t tags[3] = {TROUPE_TEXT("12345"), TROUPE_TEXT(""), TROUPE_TEXT("")};
    zoo_animal_t bad[9];
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        bad[i] = zoo_animal_new();
    }
    bad[0].name = troupe_text_from("123456789");
    bad[1].name = troupe_text_from("\xff");
    bad[2].name = (troupe_text_t){NULL, 1};
    bad[3].image = (troupe_bytes_t){"12345", 5};
    bad[4].color = (zoo_color_t)3;
    bad[5].tags = tags;
    bad[5].tags_len = 1;
    bad[6].tags = tags + 1;
    bad[6].tags_len = 3;
    bad[7].tags_len = 1; /* At NULL. */
    bad[8].has_note = true;
    bad[8].note = troupe_text_from("12345678901");
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        check_refused(&bad[i]);
    }
}

/* Packing lets it pass, and reading doesn't. */
static void a_ref_without_a_node_has_no_image(void)
{
    size_t size = 0;
    zoo_animal_t animal = zoo_animal_new();
    animal.keeper = (troupe_ref_t){0, 5};
    CHECK(!trp_layout_image_checked(&zoo_animal_layout, &animal, NULL, 0, &size));
}

static void too_many_levels_have_no_image(void)
{
    size_t size = 0;
    zoo_animal_t line[TROUPE_LAYOUT_DEPTH_MAX + 1];
    for (size_t i = 0; i < TRP_ARRAY_LEN(line); i++) {
        line[i] = zoo_animal_new();
        line[i].parent = i > 0 ? &line[i - 1] : NULL;
    }
    /* The innermost one has a point as its home: one level more. */
    CHECK(trp_layout_image_checked(&zoo_animal_layout, &line[TROUPE_LAYOUT_DEPTH_MAX - 2], NULL, 0,
                                   &size));
    CHECK(!trp_layout_image_checked(&zoo_animal_layout, &line[TROUPE_LAYOUT_DEPTH_MAX], NULL, 0,
                                    &size));
}

/* A program may leave anything in members that it says aren't there. */
static void what_is_absent_is_not_copied(void)
{
    alignas(8) char room[1024];
    size_t size = 0;
    zoo_animal_t animal = zoo_animal_new();
    animal.age = 9;
    animal.note = troupe_text_from("gone");
    animal.tags = &animal.note;
    REQUIRE(trp_layout_image_checked(&zoo_animal_layout, &animal, room, sizeof(room), &size));
    const zoo_animal_t *copy = (const void *)room;
    CHECK_EQ_U64(copy->age, 0);
    CHECK(copy->note.data == NULL && copy->note.size == 0);
    CHECK_NULL(copy->tags);
}

static const check_case_t cases[] = {
    CHECK_CASE(random_messages_may_be_moved),      CHECK_CASE(what_cannot_be_packed_has_no_image),
    CHECK_CASE(a_ref_without_a_node_has_no_image), CHECK_CASE(too_many_levels_have_no_image),
    CHECK_CASE(what_is_absent_is_not_copied),
};

CHECK_MAIN("contract.image", cases)
