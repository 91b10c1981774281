/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The examples of docs/wire-contract.md are what the library writes. */

#include <string.h>

#include <troupe/contract.h>

#include "contract/description.h"
#include "support/check.h"
#include "support/document.h"

#define DOCUMENT (TROUPE_SOURCE_DIR "/docs/wire-contract.md")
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

static const check_case_t cases[] = {
    CHECK_CASE(the_account_is_packed_as_documented),
};

CHECK_MAIN("contract.documented", cases)
