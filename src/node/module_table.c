/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/module_table.h"

#include "base/attr.h"

static const struct trp_module *const modules[] = {
#ifndef TRP_CORE_ONLY
    &trp_trace_module, &trp_gateway_module, &trp_http_module, &trp_entity_module, &trp_durable_module,
    &trp_rpc_module,   &trp_hub_module,
#endif
#ifndef TRP_WITHOUT_NATS
    &trp_nats_module,
#endif
    nullptr,
};

#if defined(TRP_CORE_ONLY)
#define MISSING "gateway.", "limits.output", "monitor.", "store.", "endpoint.", "services.", "nats.", "trace.", nullptr
#define BUILT_WITH "TROUPE_CORE_ONLY=ON"
#elif defined(TRP_WITHOUT_NATS)
#define MISSING "nats.address", "nats.websocket_address", nullptr
#define BUILT_WITH "TROUPE_NATS=OFF"
#else
#define MISSING nullptr
#define BUILT_WITH "all modules"
#endif

static const char *const missing[] = {MISSING};

const trp_modules_t trp_modules = {.items = modules,
                                   .len = TRP_ARRAY_LEN(modules) - 1,
                                   .missing_options = missing,
                                   .why_missing = "Troupe was built with " BUILT_WITH};
