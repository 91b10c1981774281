/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The settings that a program declares. */

#include <troupe/main.h>

#include <string.h>

#include "base/attr.h"
#include "support/check.h"

static struct shop {
    const char *web;
    const char *token;
    uint32_t abandon_ms;
    uint64_t cache;
    bool is_open;
    troupe_string_list_t banks;
} shop;

static const char *check_token(void *value)
{
    return strlen(*(const char **)value) < 3 ? "is too short" : NULL;
}

static const troupe_setting_t settings[] = {
    {.key = "shop.web", .kind = TROUPE_SETTING_ADDRESS, .value = &shop.web},
    {.key = "shop.bank.token",
     .kind = TROUPE_SETTING_SECRET,
     .is_required = true,
     .value = &shop.token,
     .check = check_token},
    {.key = "shop.abandon_ms", .kind = TROUPE_SETTING_NUMBER, .value = &shop.abandon_ms, .min = 1},
    {.key = "shop.cache", .kind = TROUPE_SETTING_SIZE, .value = &shop.cache},
    {.key = "shop.is_open", .kind = TROUPE_SETTING_BOOL, .value = &shop.is_open},
    {.key = "shop.banks", .kind = TROUPE_SETTING_LIST, .value = &shop.banks},
};

static troupe_config_t *declare(void)
{
    troupe_config_t *config = NULL;
    shop = (struct shop){.web = "127.0.0.1:80", .abandon_ms = 7};
    REQUIRE_OK(troupe_config_create(&config));
    REQUIRE_OK(troupe_config_declare(config, settings, TRP_ARRAY_LEN(settings)));
    return config;
}

static troupe_err_t load(troupe_config_t *config, const char *text)
{
    return troupe_config_load_text(config, "t.yaml", text, strlen(text));
}

static void the_strongest_source_sets_the_variable(void)
{
    const char *const environment[] = {"TROUPE_SHOP_ABANDON_MS=2s", "TROUPE_SHOP_CACHE=1KiB", NULL};
    troupe_config_t *config = declare();
    troupe_config_source_t source = TROUPE_CONFIG_DEFAULT;
    char text[16];
    CHECK_OK(troupe_config_set(config, TROUPE_CONFIG_FLAG, "shop.abandon_ms", "3s"));
    CHECK_OK(troupe_config_load_environment(config, environment));
    CHECK_OK(load(config, "shop: {abandon_ms: 1, cache: 1, is_open: yes, banks: [a, b], bank: {token: abc}}"));
    CHECK_OK(troupe_config_check(config));
    CHECK_EQ_STR(shop.web, "127.0.0.1:80");
    CHECK_EQ_STR(shop.token, "abc");
    CHECK_EQ_U64(shop.abandon_ms, 3000);
    CHECK_EQ_U64(shop.cache, 1024);
    CHECK_EQ_U64(shop.banks.len, 2);
    CHECK(shop.is_open);
    CHECK_OK(troupe_config_get(config, "shop.bank.token", text, sizeof(text), &source));
    CHECK_EQ_STR(text, "***");
    CHECK_EQ_U64(source, TROUPE_CONFIG_FILE);
    troupe_config_destroy(&config);
}

static void a_wrong_value_is_named_with_its_line(void)
{
    troupe_config_t *config = declare();
    CHECK_ERR(troupe_config_check(config), TROUPE_ECONFIG);
    CHECK_EQ_STR(troupe_config_errors(config), "configuration: shop.bank.token: is required\n");
    CHECK_ERR(load(config, "shop:\n wbe: a:1\n abandon_ms: 0\n bank: {token: a}"), TROUPE_ECONFIG);
    CHECK_EQ_STR(troupe_config_errors(config),
                 "t.yaml:2: shop.wbe: unknown key; did you mean shop.web?\n"
                 "t.yaml:3: shop.abandon_ms: \"0\" is out of range; give a number from 1 to 4294967295\n");
    CHECK_ERR(troupe_config_check(config), TROUPE_ECONFIG);
    CHECK_EQ_STR(troupe_config_errors(config), "t.yaml:4: shop.bank.token: is too short\n");
    troupe_config_destroy(&config);
}

static void a_wrong_declaration_is_refused(void)
{
    const troupe_setting_t wrong[] = {
        {.value = &shop.web},
        {.key = "web", .value = &shop.web},
        {.key = "Shop.web", .value = &shop.web},
        {.key = "shop.web", .value = &shop.web},
        {.key = "shop.bank", .value = &shop.web},
        {.key = "node.name", .value = &shop.web},
        {.key = "shop.bank_token", .value = &shop.web},
        {.key = "node.program.version", .value = &shop.web},
        {.key = "shop.new"},
        {.key = "shop.new", .kind = TROUPE_SETTING_NUMBER, .value = &shop.abandon_ms, .max = UINT64_MAX},
    };
    troupe_config_t *config = declare();
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_ERR(troupe_config_declare(config, &wrong[i], 1), TROUPE_ECONFIG);
    }
    CHECK_ERR(troupe_config_declare(config, NULL, 1), TROUPE_EINVAL);
    troupe_config_destroy(&config);
}

static void a_quoted_text_keeps_its_blanks(void)
{
    troupe_config_t *config = declare();
    CHECK_OK(load(config, "shop: {web: ' 127.0.0.1:81 ', bank: {token: \"\\t, \"}}"));
    CHECK_EQ_STR(shop.token, "\t, ");
    CHECK_EQ_STR(shop.web, "127.0.0.1:81");
    CHECK_OK(load(config, "shop.bank.token: |\n  abc\n"));
    CHECK_EQ_STR(shop.token, "abc");
    troupe_config_destroy(&config);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_quoted_text_keeps_its_blanks),
    CHECK_CASE(the_strongest_source_sets_the_variable),
    CHECK_CASE(a_wrong_value_is_named_with_its_line),
    CHECK_CASE(a_wrong_declaration_is_refused),
};
CHECK_MAIN("node.own_settings", cases)
