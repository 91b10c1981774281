/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A collector of what devices measure. They send datagrams such as "temperature 21.5"; each device is an actor,
 * which passes its readings on to the collector and answers "ok" once they are counted.
 *
 *     $ telemetry &
 *     $ echo -n "temperature 21.5" | nc -u -w 1 127.0.0.1 7300
 *     $ troupe ask /user/collector totals */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#define NAME_SIZE 24
#define QUANTITIES_MAX 16

typedef struct reading {
    char name[NAME_SIZE];
    double value;
} reading_t;

TROUPE_STRUCT(reading, "example.reading");

/* ---- the collector ----------------------------------------------------------------------------------- */

typedef struct quantity {
    char name[NAME_SIZE];
    unsigned count;
    double sum, min, max;
} quantity_t;

typedef struct collector {
    quantity_t quantities[QUANTITIES_MAX]; /* Those in use come first. */
} collector_t;

static troupe_err_t collector_count(troupe_actor_t *self, collector_t *collector,
                                    const reading_t *reading)
{
    for (size_t i = 0; i < QUANTITIES_MAX; i++) {
        quantity_t *quantity = &collector->quantities[i];
        if (quantity->count == 0) {
            *quantity = (quantity_t){.min = reading->value, .max = reading->value};
            memcpy(quantity->name, reading->name, NAME_SIZE);
        }
        if (strcmp(quantity->name, reading->name) == 0) {
            quantity->count++;
            quantity->sum += reading->value;
            if (reading->value < quantity->min) {
                quantity->min = reading->value;
            }
            if (reading->value > quantity->max) {
                quantity->max = reading->value;
            }
            return troupe_reply(self, TROUPE_TYPE_TEXT, "ok", 2);
        }
    }
    return troupe_reply(self, TROUPE_TYPE_TEXT, "too many quantities", 19);
}

static troupe_err_t collector_tell_all(troupe_actor_t *self, const collector_t *collector)
{
    char text[QUANTITIES_MAX * 128];
    size_t size = 0;
    for (size_t i = 0; i < QUANTITIES_MAX && collector->quantities[i].count > 0; i++) {
        const quantity_t *quantity = &collector->quantities[i];
        snprintf(text + size, sizeof(text) - size,
                 "%-23s %6u readings, %.5g to %.5g, on average %.5g\n", quantity->name,
                 quantity->count, quantity->min, quantity->max, quantity->sum / quantity->count);
        size += strlen(text + size);
    }
    return troupe_reply(self, TROUPE_TYPE_TEXT, text, size);
}

static troupe_err_t collector_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    const reading_t *reading = TROUPE_BODY_OF(self, reading, message);
    if (reading == NULL) {
        return collector_tell_all(self, state);
    }
    return collector_count(self, state, reading);
}

static const troupe_behavior_t collector_behavior = {
    .name = "collector",
    .state_size = sizeof(collector_t),
    .receive = collector_receive,
};

/* ---- devices ----------------------------------------------------------------------------------------- */

typedef struct device {
    troupe_ref_t collector;
} device_t;

static troupe_err_t device_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(&((device_t *)state)->collector, args, sizeof(troupe_ref_t));
    return TROUPE_OK;
}

/* Datagrams get lost: a device that hears nothing sends its reading again. So nothing is said when the
 * collector did not answer. */
static troupe_err_t device_on_answer(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                     void *context)
{
    (void)state;
    (void)context;
    if (reply->error == TROUPE_OK) {
        (void)troupe_session_send(self, reply->message.body, reply->message.size);
    }
    return TROUPE_OK;
}

/* "NAME VALUE"; anybody can send anything. */
static bool device_read(const troupe_message_t *message, reading_t *ret_reading)
{
    char text[64];
    char *end = NULL;
    if (message->size >= sizeof(text)) {
        return false;
    }
    memcpy(text, message->body, message->size);
    text[message->size] = '\0';
    const size_t name_size = strcspn(text, " ");
    if (name_size == 0 || name_size >= NAME_SIZE || text[name_size] == '\0') {
        return false;
    }
    memset(ret_reading, 0, sizeof(*ret_reading));
    memcpy(ret_reading->name, text, name_size);
    ret_reading->value = strtod(text + name_size + 1, &end);
    return end != text + name_size + 1 && (*end == '\0' || *end == '\n');
}

static troupe_err_t device_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    const device_t *device = state;
    reading_t reading;
    if (!device_read(message, &reading)) {
        (void)troupe_session_send(self, "what?", 5);
        return TROUPE_OK;
    }
    return troupe_ask(self, device->collector, TROUPE_BODY(self, reading, &reading), 5000,
                      device_on_answer, NULL);
}

static const troupe_behavior_t device_behavior = {
    .name = "device",
    .state_size = sizeof(device_t),
    .init = device_init,
    .receive = device_receive,
};

/* ---- the node ---------------------------------------------------------------------------------------- */

static const char *listen_address = "127.0.0.1:7300";
static const troupe_setting_t listen_setting = {
    .key = "telemetry.listen",
    .kind = TROUPE_SETTING_ADDRESS,
    .value = &listen_address,
    .help = "Where devices send their datagrams.",
};

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    troupe_ref_t collector;
    TROUPE_TRY(troupe_node_spawn(node, &collector_behavior, TROUPE_WITH(spawn, .name = "collector"),
                                 &collector));
    /* Addresses can be forged, so the connections have a bound. */
    const troupe_listener_options_t *options = TROUPE_WITH(
        listener, .address = listen_address, .session.transport = TROUPE_TRANSPORT_DATAGRAM,
        .session.behavior = &device_behavior, .session.args = &collector,
        .session.args_size = sizeof(collector), .connections_max = 100000);
    return troupe_node_listen(node, options, NULL);
}

int main(int argc, char **argv)
{
    const troupe_main_options_t *options =
        TROUPE_WITH(main, .setup = setup, .settings = &listen_setting, .setting_len = 1);
    return troupe_main_with(argc, argv, options);
}
