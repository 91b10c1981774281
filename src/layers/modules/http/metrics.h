/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The page /metrics. Thread rule: the monitor's worker. */

#ifndef TROUPE_MODULES_HTTP_METRICS_H
#define TROUPE_MODULES_HTTP_METRICS_H

#include "node/monitor/state.h"

/* ENOMEM; ETOOBIG; ESTOPPED. */
troupe_err_t trp_metrics_write(trp_monitor_t *monitor, trp_buf_t *out);

#endif
