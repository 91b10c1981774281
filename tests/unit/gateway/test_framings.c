/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Varints and a program's own framing on real sockets: frames both ways, and bytes that are none. */

#include "lobby.h"

#define BODY_SIZE 200u /* Its varint has two bytes. */

static lobby_t lobby;

static const troupe_behavior_t echo_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "echo",
    .receive = lobby_echo,
};

/* A mark, which is the context; a byte with the size; the body. */
static troupe_err_t marked_cut(void *context, const void *data, size_t size,
                               troupe_frame_cut_t *cut)
{
    const uint8_t *bytes = data;
    if (bytes[0] != *(const uint8_t *)context) {
        return TROUPE_EPROTOCOL;
    }
    if (size < 2) {
        return TROUPE_EAGAIN;
    }
    *cut = (troupe_frame_cut_t){.head_size = 2, .body_size = bytes[1]};
    return TROUPE_OK;
}

static troupe_err_t marked_head(void *context, size_t body_size, void *out, size_t *ret_size)
{
    const uint8_t head[] = {*(const uint8_t *)context, (uint8_t)body_size};
    memcpy(out, head, sizeof(head));
    *ret_size = sizeof(head);
    return TROUPE_OK;
}

/* Three frames, of which the second is cut within its head: the echo of the first shows that this much was read. */
static void check_echoes(int client, const char head[2])
{
    enum { SIZE = 2 + BODY_SIZE };
    uint8_t frames[3 * SIZE];
    uint8_t back[3 * SIZE] = {0};
    for (size_t i = 0; i < sizeof(frames); i++) {
        frames[i] = i % SIZE < 2 ? (uint8_t)head[i % SIZE] : (uint8_t)i;
    }
    CHECK(client_write(client, frames, SIZE + 1));
    CHECK(client_read(client, back, SIZE));
    CHECK(client_write(client, frames + SIZE + 1, 2 * SIZE - 1));
    CHECK(client_read(client, back + SIZE, 2 * SIZE));
    CHECK_EQ_BYTES(back, sizeof(back), frames, sizeof(frames));
}

static void check_framing(const troupe_framing_t *framing, const char head[2], const char bad[2])
{
    lobby_prepare(&lobby, &echo_behavior);
    lobby.options.session.framing = *framing;
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    int other = client_connect(&lobby);
    check_echoes(client, head);
    CHECK(client_write(client, bad, 2));
    CHECK(client_is_closed(client));
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_BAD_FRAME] == 1, STAGE_PATIENCE_MS);
    check_echoes(other, head);
    (void)close(other);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

static void varints_go_both_ways_and_a_padded_one_ends_its_session(void)
{
    const troupe_framing_t framing = {.size = sizeof(framing), .kind = TROUPE_FRAMING_VARINT};
    check_framing(&framing, "\xc8\x01", "\x81\x00");
}

static void custom_frames_go_both_ways_and_a_refused_one_ends_its_session(void)
{
    static uint8_t mark = '#';
    const troupe_framing_t framing = {.size = sizeof(framing),
                                      .kind = TROUPE_FRAMING_CUSTOM,
                                      .cut = marked_cut,
                                      .head = marked_head,
                                      .context = &mark};
    check_framing(&framing, "#\xc8", "?\xc8");
}

static const check_case_t cases[] = {
    CHECK_CASE(varints_go_both_ways_and_a_padded_one_ends_its_session),
    CHECK_CASE(custom_frames_go_both_ways_and_a_refused_one_ends_its_session),
};

CHECK_MAIN("gateway.framings", cases)
