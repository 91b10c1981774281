/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Adds a program's own settings to a configuration, as further options. */

#include <string.h>

#include "node/config/config_private.h"

static const struct {
    trp_option_kind_t kind;
    const char *name;
    uint64_t max;
} declare_kinds[] = {
    [TROUPE_SETTING_TEXT] = {TRP_OPTION_TEXT, "text", 0},
    [TROUPE_SETTING_SECRET] = {TRP_OPTION_SECRET, "secret", 0},
    [TROUPE_SETTING_ADDRESS] = {TRP_OPTION_ADDRESS, "address", 0},
    [TROUPE_SETTING_BOOL] = {TRP_OPTION_BOOL, "true or false", 0},
    [TROUPE_SETTING_NUMBER] = {TRP_OPTION_U32, "number", UINT32_MAX},
    [TROUPE_SETTING_SIZE] = {TRP_OPTION_SIZE, "size", UINT64_MAX},
    [TROUPE_SETTING_LIST] = {TRP_OPTION_LIST, "list", 0},
};

static bool declare_is_key(const char *key)
{
    const size_t size = strspn(key, "abcdefghijklmnopqrstuvwxyz0123456789_.");
    return size < TRP_OPTION_KEY_SIZE_MAX && key[size] == '\0' && strchr(key, '.') != NULL &&
           key[0] != '.' && key[size - 1] != '.' && strstr(key, "..") == NULL;
}

/* In the name of a variable, a dot becomes an underscore. */
static bool declare_share_variable(const char *a, const char *b)
{
    while (*a != '\0' && (*a == '.' ? '_' : *a) == (*b == '.' ? '_' : *b)) {
        a++;
        b++;
    }
    return *a == *b;
}

static bool declare_is_variable_taken(const troupe_config_t *config, const char *key)
{
    bool is_taken = false;
    for (const trp_config_setting_t *own = config->settings; own != NULL; own = own->next) {
        is_taken = is_taken || declare_share_variable(key, own->declared.key);
    }
    for (size_t i = 0; i < trp_option_len(); i++) {
        is_taken = is_taken || declare_share_variable(key, trp_option_at(i)->about.key);
    }
    return is_taken;
}

/* Returns what is wrong with the setting, or NULL. */
static const char *declare_validate(const troupe_config_t *config, const troupe_setting_t *setting)
{
    if (setting->key == NULL || !declare_is_key(setting->key)) {
        return "a key is section.name, in up to 63 lower-case letters, digits and _";
    }
    if (trp_config_find(config, setting->key) != NULL ||
        trp_config_is_section(config, setting->key)) {
        return "the key is taken";
    }
    if (declare_is_variable_taken(config, setting->key)) {
        return "another key has the same environment variable";
    }
    if (setting->value == NULL || (size_t)setting->kind >= TRP_ARRAY_LEN(declare_kinds)) {
        return "a setting needs a kind and a variable";
    }
    const uint64_t max = declare_kinds[setting->kind].max;
    return setting->max > max || setting->min > (setting->max != 0 ? setting->max : max)
               ? "min and max do not fit the kind"
               : NULL;
}

static troupe_err_t declare_add(troupe_config_t *config, const troupe_setting_t *setting)
{
    char text[TROUPE_CONFIG_TEXT_SIZE_MAX + 1];
    trp_config_setting_t *own = trp_arena_take(&config->arena, 1, sizeof(*own));
    if (own == NULL) {
        return TROUPE_ENOMEM;
    }
    own->declared = *setting;
    own->option = (trp_option_t){
        .about = {.key = setting->key,
                  .kind = declare_kinds[setting->kind].name,
                  .choices = "",
                  .help = setting->help != NULL ? setting->help : "",
                  .min = setting->min,
                  .max = setting->max != 0 ? setting->max : declare_kinds[setting->kind].max},
        .kind = declare_kinds[setting->kind].kind,
        .variable = setting->value,
    };
    if (setting->is_required ||
        trp_option_show(&own->option, &config->values, text, sizeof(text)) != TROUPE_OK) {
        text[0] = '\0';
    }
    own->option.about.default_text = trp_arena_keep(&config->arena, text, strlen(text));
    if (own->option.about.default_text == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_config_setting_t **last = &config->settings;
    while (*last != NULL) {
        last = &(*last)->next;
    }
    *last = own;
    return TROUPE_OK;
}

troupe_err_t troupe_config_declare(troupe_config_t *config, const troupe_setting_t *settings,
                                   size_t len)
{
    static const trp_config_place_t place = {TROUPE_CONFIG_DEFAULT, "the program's settings", 0};
    if (config == NULL || (settings == NULL && len > 0)) {
        return TROUPE_EINVAL;
    }
    trp_config_begin(config);
    for (size_t i = 0; i < len; i++) {
        const char *problem = declare_validate(config, &settings[i]);
        if (problem != NULL) {
            (void)trp_config_complain(config, &place, "%s: %s",
                                      settings[i].key != NULL ? settings[i].key : "", problem);
        } else if (declare_add(config, &settings[i]) != TROUPE_OK) {
            return TROUPE_ENOMEM;
        }
    }
    return trp_config_verdict(config);
}
