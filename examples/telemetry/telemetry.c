/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A collector of what devices measure. They send datagrams such as "temperature 21.5"; each device is an actor,
 * which passes its readings on to the collector and answers "ok" once they are counted.
 *
 *     telemetry                  three devices in this process, the totals, the end
 *     telemetry 127.0.0.1:7300   the totals whenever you press Enter, until Ctrl-D
 *
 *     $ echo -n "temperature 21.5" | nc -u -w 1 127.0.0.1 7300 */

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define NAME_SIZE 24
#define QUANTITIES_MAX 16
#define DEVICES 3
#define READINGS 100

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
            quantity->min = reading->value < quantity->min ? reading->value : quantity->min;
            quantity->max = reading->value > quantity->max ? reading->value : quantity->max;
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
    .size = sizeof(troupe_behavior_t),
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
    .size = sizeof(troupe_behavior_t),
    .name = "device",
    .state_size = sizeof(device_t),
    .init = device_init,
    .receive = device_receive,
};

/* ---- three devices that are none --------------------------------------------------------------------- */

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* Sends a reading until it was counted. */
static void report(int device, const char *text)
{
    char answer[32];
    for (int tries = 0; tries < 20; tries++) {
        if (send(device, text, strlen(text), 0) > 0 &&
            recv(device, answer, sizeof(answer), 0) == 2 && memcmp(answer, "ok", 2) == 0) {
            return;
        }
    }
    fprintf(stderr, "nobody has heard that %s\n", text);
    exit(EXIT_FAILURE);
}

static void pretend(const char *address)
{
    const struct timeval patience = {1, 0};
    struct sockaddr_in place = {.sin_family = AF_INET};
    int devices[DEVICES];
    place.sin_port = htons((uint16_t)atoi(strrchr(address, ':') + 1));
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    for (int i = 0; i < DEVICES; i++) {
        devices[i] = socket(AF_INET, SOCK_DGRAM, 0);
        setsockopt(devices[i], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
        connect(devices[i], (const struct sockaddr *)&place, sizeof(place));
    }
    for (int i = 0; i < READINGS * DEVICES; i++) {
        char text[64];
        snprintf(text, sizeof(text), "temperature %.1f", 18.0 + (i % 50) / 10.0);
        report(devices[i % DEVICES], text);
    }
    report(devices[0], "humidity 64");
    for (int i = 0; i < DEVICES; i++) {
        close(devices[i]);
    }
}

/* ---- main -------------------------------------------------------------------------------------------- */

static void print_totals(troupe_inbox_t *inbox, troupe_ref_t collector)
{
    troupe_letter_t *letter = NULL;
    must(troupe_inbox_ask(inbox, collector, TROUPE_TYPE_TEXT, "", 0, 5000, &letter), "totals");
    const troupe_message_t *message = troupe_letter_message(letter);
    fwrite(message->body, 1, message->size, stdout);
    fflush(stdout);
    troupe_letter_free(&letter);
}

static troupe_listener_info_t serve(troupe_node_t *node, const char *address,
                                    const troupe_ref_t *collector)
{
    troupe_ref_t listener = troupe_ref_none();
    troupe_listener_info_t info = {.size = sizeof(info)};
    /* Addresses can be forged, so the connections have a bound. */
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = address, .session.transport = TROUPE_TRANSPORT_DATAGRAM,
                    .session.behavior = &device_behavior, .session.args = collector,
                    .session.args_size = sizeof(*collector), .connections_max = 100000);
    must(troupe_node_listen(node, options, &listener), "listen");
    must(troupe_listener_get(node, listener, &info), "listener");
    return info;
}

int main(int argc, char **argv)
{
    troupe_joined_t *member = NULL;
    troupe_ref_t collector = troupe_ref_none();
    must(troupe_join(NULL, &member), "join");
    must(troupe_node_spawn(member->node, &collector_behavior, NULL, &collector), "spawn");

    const char *address = argc > 1 ? argv[1] : "127.0.0.1:0";
    const troupe_listener_info_t info = serve(member->node, address, &collector);
    if (argc > 1) {
        printf("listening at %s\n", info.address);
        while (getchar() != EOF) {
            print_totals(member->inbox, collector);
        }
    } else {
        pretend(info.address);
        print_totals(member->inbox, collector);
    }

    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
