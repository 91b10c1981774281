/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads a script, and takes the steps that all of the link's fuzzers have. */

#include "fuzz/link/script.h"

#include <string.h>

#include "base/number.h"
#include "fuzz/link/node.h"
#include "fuzz/link/null_tls.h"
#include "net/link/link.h"

#define SCRIPT_HEAD_SIZE 4u
#define SCRIPT_WORD_SIZE 8u
#define SCRIPT_SEND_SIZE_MAX 60000u
#define SCRIPT_BULK_SIZE_MAX (2u << 20) /* The total size of the large bodies that wait for one peer. */

static remote_t remotes[REMOTE_LEN];

/* Returns 0 for a byte that the step lacks. */
static uint64_t script_byte(const script_step_t *step, size_t at)
{
    return at < step->bytes.size ? step->bytes.data[at] : 0;
}

/* ---- steps ----------------------------------------------------------------------------------- */

static void script_hello(trp_link_t *link, const script_step_t *step)
{
    const remote_hello_t how = {.is_answer = (step->flags & SCRIPT_A) != 0,
                                .takes_fallback_route = (step->flags & SCRIPT_B) != 0,
                                .via = &remotes[step->lane],
                                .next_ordinary = script_byte(step, 0),
                                .next_control = script_byte(step, 1),
                                .tables = script_byte(step, 2) + 1,
                                .flipped = step->bytes.size >= 7 ? trp_load_le32(step->bytes.data + 3) : 0};
    remote_hello(link, remotes, step->remote, &how);
    if ((step->flags & SCRIPT_HURRY) == 0) {
        node_run(link);
        remote_welcome(link, step->remote);
    }
}

static void script_on_dealer(trp_link_t *link, const script_step_t *step)
{
    const trp_outbound_t *conn = remote_find_conn(link, step->remote);
    mock_socket_t *dealer = conn != NULL ? conn->lanes[step->lane].dealer : NULL;
    if (dealer == NULL) {
        return;
    }
    mock_socket_t *monitor = conn->lanes[step->lane].monitor;
    if (step->kind == SCRIPT_REPLY) {
        null_tls_deliver(dealer, step->bytes, false, -1);
    } else if ((step->flags & SCRIPT_A) != 0) {
        mock_report(monitor, ZMQ_EVENT_HANDSHAKE_SUCCEEDED, 0);
    } else {
        dealer->is_cut = true;
        mock_report(monitor, ZMQ_EVENT_DISCONNECTED, -1);
    }
}

static void script_send(trp_link_t *link, const script_step_t *step)
{
    const size_t size = script_byte(step, 0) * 256;
    if (step->peer == NULL) {
        return;
    }
    if ((step->flags & SCRIPT_A) == 0) {
        const trp_lane_t lane = step->lane == TRP_LANE_BULK ? TRP_LANE_ORDINARY : step->lane;
        node_send(link, step->peer, lane, trp_min(size, SCRIPT_SEND_SIZE_MAX));
    } else if (atomic_load(&step->peer->bulk_outstanding) < SCRIPT_BULK_SIZE_MAX) {
        node_send_bulk(link, step->peer, 4 * size + 1);
    }
}

static void script_service(trp_link_t *link, const script_step_t *step)
{
    const bool is_reliable = (step->flags & SCRIPT_A) != 0;
    (void)!(is_reliable ? trp_link_control_send_reliably : trp_link_control_send)(
        link, step->remote->uid, TRP_SERVICE_TEST, step->bytes.data, step->bytes.size);
}

static void script_dial(trp_link_t *link, const script_step_t *step)
{
    const remote_t *remote = step->remote;
    const char *address = (step->flags & SCRIPT_A) != 0 ? link->advertise : remote->address;
    if ((step->flags & SCRIPT_B) != 0) {
        trp_link_forget(link, remote->uid);
        return;
    }
    (void)!(remote->is_guest ? trp_link_dial_guest : trp_link_dial_with_key)(link, address, remote->uid, MOCK_KEY);
}

static void script_take(trp_link_t *link, const script_step_t *step, script_step_fn take_own)
{
    switch (step->kind) {
    case SCRIPT_FRAME:
        remote_send(link, step->remote, step->lane, step->bytes);
        break;
    case SCRIPT_HELLO:
        script_hello(link, step);
        break;
    case SCRIPT_WELCOME:
        remote_welcome(link, step->remote);
        break;
    case SCRIPT_REPLY:
    case SCRIPT_CUT:
        script_on_dealer(link, step);
        break;
    case SCRIPT_SEND:
        script_send(link, step);
        break;
    case SCRIPT_SERVICE:
        script_service(link, step);
        break;
    case SCRIPT_DIAL:
        script_dial(link, step);
        break;
    case SCRIPT_WAIT:
        node_wait(script_byte(step, 0) * script_byte(step, 0));
        break;
    default:
        take_own(link, step);
        break;
    }
}

/* ---- reading --------------------------------------------------------------------------------- */

/* Fills in a secret, if `word` names one. It has `size` bytes up to the end of its step. */
static void script_resolve(trp_link_t *link, uint8_t *word, size_t size)
{
    const remote_t named = {.uid = word[strlen("nonce:")] & 7u};
    const trp_outbound_t *conn = remote_find_conn(link, &named);
    if (conn == NULL) {
        return;
    }
    if (memcmp(word, "nonce:", strlen("nonce:")) == 0) {
        trp_store_le64(word, conn->nonce);
    } else if (memcmp(word, "offer:", strlen("offer:")) == 0 && conn->is_session && size >= TRP_LINK_DIRECT_KEY_SIZE) {
        memcpy(word, trp_direct_of(conn->peer, conn->peer->session.offered)->key, TRP_LINK_DIRECT_KEY_SIZE);
    }
}

/* Returns the step's bytes, with what an input cannot know. They are valid until the next call. */
static trp_view_t script_complete(trp_link_t *link, const script_step_t *step)
{
    static uint8_t bytes[REMOTE_FRAME_SIZE_MAX];
    const size_t size = trp_min(step->bytes.size, sizeof(bytes));
    memcpy(bytes, step->bytes.data, size);
    for (size_t at = 0; at + SCRIPT_WORD_SIZE <= size; at++) {
        if (bytes[at + strlen("nonce")] == ':') {
            script_resolve(link, bytes + at, size - at);
        }
    }
    if (step->kind == SCRIPT_FRAME && (step->flags & SCRIPT_A) != 0 && step->peer != NULL &&
        size >= TRP_WIRE_FRAME_SIZE) {
        trp_store_le64(bytes + 8,
                       step->lane == TRP_LANE_CONTROL ? step->peer->next_control : step->peer->next_ordinary);
    }
    return trp_view_make(bytes, size);
}

void script_run(trp_link_t *link, trp_view_t input, script_step_fn take_own)
{
    const uint8_t *head = NULL;
    null_tls_start();
    remote_init_all(remotes);
    script_hello(link, &(script_step_t){.remote = &remotes[0]});
    node_run(link);
    while (trp_view_take(&input, SCRIPT_HEAD_SIZE, &head) == TROUPE_OK) {
        script_step_t step = {.kind = head[0] % SCRIPT_KIND_LEN,
                              .flags = head[1],
                              .lane = (uint8_t)((head[1] >> 2 & 3u) % TRP_LANE_LEN),
                              .remote = &remotes[head[1] % REMOTE_LEN]};
        (void)!trp_view_take_view(&input, trp_min(trp_load_le16(head + 2), input.size), &step.bytes);
        step.peer = trp_link_peer_table_find(&link->registry, step.remote->uid);
        step.bytes = script_complete(link, &step);
        script_take(link, &step, take_own);
        trp_peer_unref(&step.peer);
        if ((step.flags & SCRIPT_HURRY) == 0) {
            node_run(link);
        }
    }
    node_reset(link);
}
