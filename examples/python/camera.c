/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A camera that sends ten frames a second to a group of Python workers (worker.py), and prints what they find. */

#include <stdio.h>

#include <troupe/troupe.h>

#define HEIGHT 1080
#define WIDTH 1920

static troupe_err_t on_result(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;

    const size_t number = (uintptr_t)context;
    if (reply->error == TROUPE_OK) {
        printf("frame %zu: %.*s\n", number, (int)reply->message.size, (const char *)reply->message.body);
    } else if (reply->error != TROUPE_ENOSUBSCRIBER) {
        printf("frame %zu: %s\n", number, troupe_err_text(reply->error));
    }

    (void)fflush(stdout);
    return TROUPE_OK;
}

/* Each frame is black, with one bright spot. The two headers make it an array for NumPy. */
static troupe_err_t on_tick(troupe_actor_t *self, void *state, const troupe_message_t *tick)
{
    static uint8_t frame[HEIGHT][WIDTH];
    static const troupe_header_t headers[] = {{TROUPE_TEXT("dtype"), TROUPE_TEXT("uint8")},
                                              {TROUPE_TEXT("shape"), TROUPE_TEXT("[1080, 1920]")}};
    const troupe_request_options_t *options = TROUPE_WITH(request, .headers = headers, .headers_len = 2);
    const size_t number = ++*(size_t *)state;
    (void)tick;

    memset(frame, 0, sizeof(frame));
    frame[number % HEIGHT][2 * number % WIDTH] = 255;

    return troupe_request(self, "frames", options, TROUPE_TYPE_BULK, frame, sizeof(frame), 5000, on_result,
                          (void *)(uintptr_t)number);
}

static troupe_err_t start_ticking(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_every(self, 1, 100, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t camera = {
        .name = "camera", .state_size = sizeof(size_t), .init = start_ticking, .receive = on_tick};
    (void)config;
    (void)user;
    return troupe_node_spawn(node, &camera, NULL, NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
