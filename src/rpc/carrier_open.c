/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life of carriers. */

#include <poll.h>
#include <string.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "rpc/carrier_state.h"

#define CARRIER_CONNECT_MS 10000u
#define CARRIER_BACKOFF_MIN_NS (10 * TRP_NS_PER_MS)
#define CARRIER_BACKOFF_MAX_NS (2 * TRP_NS_PER_S)
#define CARRIER_NAME_KEEP_NS (5 * TRP_NS_PER_S)   /* So long a late answer of a look-up is good. */
#define CARRIER_CLOSE_NS TRP_NS_PER_S             /* What was sent has so long to leave. */
#define CARRIER_ANSWER_SIZE ((size_t)1024 * 1024) /* Headers, rows of a stream, descriptions. */

/* ---- opening ------------------------------------------------------------------------------------ */

/* Splits "troupe+tls://host:port". */
static troupe_err_t address_parse(const char *address, trp_resolve_t *ret_target, bool *ret_is_tls)
{
    static const char tcp[] = TRP_CARRIER_SCHEME "tcp://";
    static const char tls[] = TRP_CARRIER_SCHEME "tls://";
    *ret_is_tls = strncmp(address, tls, strlen(tls)) == 0;
    if (!*ret_is_tls && strncmp(address, tcp, strlen(tcp)) != 0) {
        return TROUPE_EINVAL;
    }
    return trp_resolve_parse(address + strlen(tcp), ret_target);
}

static troupe_err_t carrier_set_tls(trp_carrier_t *carrier,
                                    const troupe_tls_client_options_t *options)
{
    const troupe_tls_client_options_t defaults = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    trp_tls_client_config_t config;
    const char *text = NULL;
    char reason[TRP_TLS_TEXT_SIZE];
    troupe_err_t err =
        trp_tls_client_configure(options != NULL ? options : &defaults, &config, &text);
    return err == TROUPE_OK
               ? trp_tls_client_create(&config, carrier->target.host, reason, &carrier->tls)
               : err;
}

static size_t layout_size(const troupe_layout_t *layout)
{
    return layout->size_max != 0 ? layout->size_max : TROUPE_BULK_SIZE_MAX;
}

/* The largest reply or error, beside what any endpoint may say. */
static size_t service_answer_size(const troupe_service_t *service)
{
    size_t size = TROUPE_BODY_SIZE_MAX;
    for (uint32_t i = 0; i < service->method_len; i++) {
        const troupe_method_t *method = &service->methods[i];
        size = method->reply != NULL && layout_size(method->reply) > size
                   ? layout_size(method->reply)
                   : size;
        for (uint32_t j = 0; j < method->error_len; j++) {
            size = layout_size(method->errors[j]) > size ? layout_size(method->errors[j]) : size;
        }
    }
    return size + CARRIER_ANSWER_SIZE;
}

static void carrier_init(trp_carrier_t *carrier, const trp_carrier_options_t *options)
{
    uint32_t connect_ms =
        options->connect_timeout_ms != 0 ? options->connect_timeout_ms : CARRIER_CONNECT_MS;
    uint64_t seed = trp_clock_now();
    carrier->service = options->service;
    carrier->description = options->description;
    carrier->connect_ns = trp_clock_from_ms(connect_ms);
    trp_lead_init(&carrier->lead);
    trp_wire_init(&carrier->wire, &carrier->is_closed);
    carrier->resolver.is_closed = &carrier->is_closed;
    carrier->resolver.keep_ns = CARRIER_NAME_KEEP_NS;
    trp_attendant_init(&carrier->attendant, trp_carrier_do_duty, carrier);
    carrier->answer_size_max = service_answer_size(options->service);
    trp_buf_init(&carrier->in.buf, 2 * carrier->answer_size_max);
    trp_buf_init(&carrier->out, TRP_CARRIER_OUT_MAX + TROUPE_BULK_SIZE_MAX);
    trp_backoff_init(&carrier->backoff, CARRIER_BACKOFF_MIN_NS, CARRIER_BACKOFF_MAX_NS, 0.5);
    (void)!trp_random_system(&seed,
                             sizeof(seed)); /* Only so that clients don't come all together. */
    trp_random_seed(&carrier->random, seed);
    (void)pthread_mutex_init(&carrier->mutex, NULL);
    carrier->idle_ns = trp_clock_from_ms(options->idle_ms);
    trp_farewells_init(carrier);
}

troupe_err_t trp_carrier_open(const trp_carrier_options_t *options, trp_carrier_t **ret_carrier)
{
    bool is_tls = false;
    trp_carrier_t *carrier = trp_calloc(1, sizeof(*carrier));
    if (carrier == NULL) {
        return TROUPE_ENOMEM;
    }
    const trp_desk_hooks_t hooks = {carrier, trp_carrier_again, trp_carrier_await,
                                    trp_carrier_attend};
    carrier_init(carrier, options);
    troupe_err_t err = address_parse(options->address, &carrier->target, &is_tls);
    if (err == TROUPE_OK && !is_tls && options->tls != NULL) {
        err = TROUPE_EINVAL; /* Somebody believes that it is encrypted. */
    }
    if (err == TROUPE_OK && is_tls) {
        err = carrier_set_tls(carrier, options->tls);
    }
    if (err == TROUPE_OK) {
        err = trp_desk_create(&hooks, &carrier->desk);
    }
    if (err != TROUPE_OK) {
        trp_carrier_destroy(&carrier);
        return err;
    }
    *ret_carrier = carrier;
    return TROUPE_OK;
}

/* One-way calls that were said to be on their way leave. */
static void carrier_drain(trp_carrier_t *carrier)
{
    uint64_t deadline = trp_clock_now() + CARRIER_CLOSE_NS;
    troupe_err_t err = TROUPE_OK;
    (void)pthread_mutex_lock(&carrier->mutex);
    while (err == TROUPE_OK && atomic_load(&carrier->line) != 0 && carrier->out.size > 0 &&
           trp_wire_poll(carrier->wire.fd, POLLOUT, deadline)) {
        err = trp_carrier_flush(carrier);
    }
    (void)pthread_mutex_unlock(&carrier->mutex);
}

void trp_carrier_close(trp_carrier_t *carrier)
{
    carrier_drain(carrier);
    atomic_store(&carrier->is_closed, true);
    trp_desk_close(carrier->desk);
    trp_carrier_lose(carrier, atomic_load(&carrier->line), TROUPE_ESTOPPED);
    trp_attendant_stop(&carrier->attendant);
    trp_farewells_stop(carrier);
}

void trp_carrier_destroy(trp_carrier_t **carrier_p)
{
    trp_carrier_t *carrier = *carrier_p;
    *carrier_p = NULL;
    if (carrier == NULL) {
        return;
    }
    trp_farewells_fini(carrier);
    trp_attendant_fini(&carrier->attendant);
    trp_wire_fini(&carrier->wire);
    trp_resolver_fini(&carrier->resolver);
    trp_tls_client_destroy(&carrier->tls);
    trp_desk_destroy(&carrier->desk);
    trp_buf_fini(&carrier->in.buf);
    trp_buf_fini(&carrier->out);
    trp_lead_fini(&carrier->lead);
    (void)pthread_mutex_destroy(&carrier->mutex);
    trp_free(carrier);
}

/* ---- being asked ----------------------------------------------------------------------------- */

trp_desk_t *trp_carrier_desk(const trp_carrier_t *carrier)
{
    return carrier->desk;
}

void trp_carrier_explain(trp_carrier_t *carrier, char ret_text[TRP_CARRIER_TEXT_SIZE])
{
    (void)pthread_mutex_lock(&carrier->mutex);
    trp_text_copy(ret_text, TRP_CARRIER_TEXT_SIZE, carrier->text);
    (void)pthread_mutex_unlock(&carrier->mutex);
}
