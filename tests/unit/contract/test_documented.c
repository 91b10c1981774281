/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The examples of spec/contract.md are what the library writes. */

#include <stdio.h>
#include <string.h>

#include <troupe/contract.h>

#include "contract/description.h"
#include "support/check.h"
#include "support/document.h"

#define DOCUMENT (TROUPE_SOURCE_DIR "/spec/contract.md")
#define EXAMPLE_SIZE_MAX 256u

/* The contract of the document. */
static const char bank[] =
    "{\"name\":\"bank\",\"enums\":[{\"name\":\"bank.currency\",\"choices\":["
    "{\"number\":1,\"name\":\"eur\"},{\"number\":2,\"name\":\"usd\"}]}],\"messages\":["
    "{\"name\":\"bank.account\",\"fields\":["
    "{\"number\":1,\"name\":\"id\",\"type\":{\"kind\":\"u64\"}},"
    "{\"number\":2,\"name\":\"owner\",\"type\":{\"kind\":\"text\",\"size_max\":64}},"
    "{\"number\":3,\"name\":\"currency\",\"type\":{\"kind\":\"enum\",\"name\":\"bank.currency\"},"
    "\"unsigned\":1},"
    "{\"number\":4,\"name\":\"note\",\"form\":\"optional\",\"type\":{\"kind\":\"text\"}},"
    "{\"number\":5,\"name\":\"history\",\"form\":\"list\",\"len_max\":1000,"
    "\"type\":{\"kind\":\"message\",\"name\":\"bank.entry\"}},"
    "{\"number\":6,\"name\":\"limits\",\"form\":\"map\",\"len_max\":8,"
    "\"key\":{\"kind\":\"text\",\"size_max\":16},\"type\":{\"kind\":\"i64\"}}]},"
    "{\"name\":\"bank.entry\",\"fields\":["
    "{\"number\":1,\"name\":\"at_ms\",\"type\":{\"kind\":\"u64\"}},"
    "{\"number\":2,\"name\":\"text\",\"type\":{\"kind\":\"text\",\"size_max\":100},"
    "\"text\":\"none\"}]}]}";

static const char account[] =
    "{\"id\": 7, \"owner\": \"Ann\", \"currency\": \"usd\", \"note\": \"\", "
    "\"history\": [{\"at_ms\": 1000}], \"limits\": {\"day\": -100}}";

static troupe_contract_t *load_bank(void)
{
    uint8_t packed[2048];
    size_t size = 0;
    trp_description_t description;
    troupe_contract_t *contract = NULL;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 65536);
    REQUIRE_OK(troupe_layout_unpack_json(&trp_description_message, bank, strlen(bank), &memory,
                                         &description, NULL));
    REQUIRE_OK(troupe_layout_pack(&trp_description_message, &description, packed, sizeof(packed),
                                  &size, NULL));
    REQUIRE_OK(troupe_contract_load(packed, size, &contract, NULL));
    troupe_memory_free(&memory);
    return contract;
}

static void the_account_is_packed_as_documented(void)
{
    uint8_t documented[EXAMPLE_SIZE_MAX];
    uint8_t packed[EXAMPLE_SIZE_MAX];
    size_t size = 0;
    void *message = NULL;
    troupe_contract_t *contract = load_bank();
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 65536);
    REQUIRE_OK(troupe_memory_take(&memory, contract->messages[0]->size, &message));
    REQUIRE_OK(troupe_layout_unpack_json(contract->messages[0], account, strlen(account), &memory,
                                         message, NULL));
    REQUIRE_OK(
        troupe_layout_pack(contract->messages[0], message, packed, sizeof(packed), &size, NULL));
    size_t documented_size = document_example(DOCUMENT, "account", documented, sizeof(documented));
    CHECK_EQ_BYTES(packed, size, documented, documented_size);
    troupe_memory_free(&memory);
    troupe_contract_destroy(&contract);
}

/* An account's id and currency as "id currency", or "refused". */
static const char *read_account(const char *data, size_t size)
{
    static char text[64];
    char *message = NULL;
    uint64_t id = 0;
    uint32_t currency = 0;
    troupe_contract_t *contract = load_bank();
    const troupe_layout_t *layout = contract->messages[0];
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 65536);
    REQUIRE_OK(troupe_memory_take(&memory, layout->size, (void **)&message));
    troupe_err_t err = data[0] == '{'
                           ? troupe_layout_unpack_json(layout, data, size, &memory, message, NULL)
                           : troupe_layout_unpack(layout, data, size, &memory, message, NULL);
    if (err == TROUPE_OK) {
        memcpy(&id, message + layout->fields[0].offset, sizeof(id));
        memcpy(&currency, message + layout->fields[2].offset, sizeof(currency));
    }
    (void)snprintf(text, sizeof(text), "%llu %u", (unsigned long long)id, currency);
    troupe_memory_free(&memory);
    troupe_contract_destroy(&contract);
    return err == TROUPE_OK ? text : "refused";
}

#define READ(literal) read_account(literal, sizeof(literal) - 1)
#define READ_JSON(members) READ("{\"owner\": \"\\ud83d\", " members "}")

static void json_and_messagepack_follow_the_same_rules(void)
{
    CHECK_EQ_STR(READ_JSON("\"id\": 1200.0, \"currency\": \"chf\""), "1200 0");
    CHECK_EQ_STR(READ("\x83\x01\xca\x44\x96\x00\x00\x02\xa0\x03\x09"), "1200 0");
    CHECK_EQ_STR(READ_JSON("\"id\": 1200.5"), "refused");
    CHECK_EQ_STR(READ("\x82\x01\xca\x44\x96\x10\x00\x02\xa0"), "refused");
    CHECK_EQ_STR(READ_JSON("\"id\": 1.8446744073709551615e+19"), "18446744073709551615 1");
    CHECK_EQ_STR(READ_JSON("\"id\": 12000e-1"), "1200 1");
    CHECK_EQ_STR(READ_JSON("\"id\": 1e20"), "refused");
    CHECK_EQ_STR(READ_JSON("\"id\": 1e-999999999999"), "refused");
    CHECK_EQ_STR(READ_JSON("\"id\": 1, \"note\": null, \"note\": \"\""), "refused");
    CHECK_EQ_STR(READ("\x84\x01\x01\x02\xa0\x04\xc0\x04\xa0"), "refused");
}

static const check_case_t cases[] = {
    CHECK_CASE(the_account_is_packed_as_documented),
    CHECK_CASE(json_and_messagepack_follow_the_same_rules),
};

CHECK_MAIN("contract.documented", cases)
