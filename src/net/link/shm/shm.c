/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The Unix sockets that carry offers of shared memory. */

#include "net/link/shm/shm.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/fork.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/shared_memory.h"
#include "net/link/keys/key.h"
#include "net/link/socket/watch.h"

constexpr uint32_t SHM_PENDING_MAX = 32; /* Accepted sockets that have sent no OPEN. */
/* A declined body costs more than one that was never shared. After so many in a row, a peer gets no new blocks until
 * the next trp_shm_check. */
constexpr uint32_t SHM_DECLINED_MAX = 8;

/* The start of every message, in the host's byte order. */
typedef struct shm_head {
    uint64_t kind;
    uint64_t id; /* A body's id. OPEN: the sender's uid. */
    uint64_t proof;
    uint64_t size; /* Without the tail. */
    uint64_t floor;
} shm_head_t;

/* Where an abstract name is valid: one network namespace of one running kernel. */
typedef struct shm_place {
    uint64_t namespace_inode;
    char boot_id[40];
} shm_place_t;

struct trp_shm_socket {
    trp_list_link_t link; /* In `pending`, while `peer` is NULL. */
    trp_peer_t *peer;     /* Its session owns the socket. */
    int fd;
    bool is_outbound;
    bool is_reader;        /* The depot makes blocks for the peer. */
    uint32_t declined_len; /* Offers in a row, up to SHM_DECLINED_MAX. */
};

struct trp_shm {
    shm_place_t place;
    int listener;
    /* An epoll set of all sockets. One event is taken at a time, so no event can name a closed socket. */
    int ready_fd;
    trp_watch_t watch;
    trp_list_t pending;
    uint32_t pending_len;
    bool lacked_descriptors; /* A connection may still wait to be accepted. */
    uint8_t tail[TRP_SHARED_MEMORY_TAIL_MAX];
};

/* ---- sockets --------------------------------------------------------------------------------- */

/* An abstract name leaves no file behind. The 2 in it is the version of the messages. */
static socklen_t shm_address(uint64_t uid, struct sockaddr_un *ret_address)
{
    *ret_address = (struct sockaddr_un){.sun_family = AF_UNIX};
    const int size = snprintf(ret_address->sun_path + 1, sizeof(ret_address->sun_path) - 1, "troupe.2.%016llx",
                              (unsigned long long)uid);
    return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)size);
}

static int shm_new_fd(void)
{
    return trp_fork_claim(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

/* Another user could keep pages that count towards this user's limits. */
static bool shm_is_same_user(int fd)
{
    struct ucred other;
    socklen_t size = sizeof(other);
    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &other, &size) == 0 && other.uid == geteuid();
}

/* Takes over the descriptor. Returns NULL without memory. */
static trp_shm_socket_t *shm_add_socket(trp_shm_t *shm, int fd)
{
    trp_shm_socket_t *socket = trp_calloc(1, sizeof(*socket));
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = socket};
    if (socket == nullptr || epoll_ctl(shm->ready_fd, EPOLL_CTL_ADD, fd, &event) != 0) {
        trp_free(socket);
        (void)close(fd);
        return nullptr;
    }

    socket->fd = fd;
    return socket;
}

static bool shm_is_used(const trp_peer_t *peer)
{
    return atomic_load_explicit(&peer->stats.shares_memory, memory_order_relaxed);
}

/* The peer does not become a reader if the depot has too many. */
static void shm_set_reader(trp_link_t *link, trp_shm_socket_t *socket, bool is_reader)
{
    if (is_reader == socket->is_reader) {
        return;
    }

    if (is_reader) {
        socket->is_reader = trp_depot_add_reader(link->budget.depot, socket->peer->uid);
    } else {
        trp_depot_remove_reader(link->budget.depot, socket->peer->uid);
        socket->is_reader = false;
    }
}

static void shm_close_socket(trp_link_t *link, trp_shm_socket_t *socket)
{
    if (socket == nullptr) {
        return;
    }

    if (socket->peer == nullptr) {
        trp_list_remove(&socket->link);
        link->shm->pending_len--;
    } else if (socket->is_outbound) {
        socket->peer->session.shm_out = nullptr;
        shm_set_reader(link, socket, false);
        atomic_store_explicit(&socket->peer->stats.shares_memory, false, memory_order_relaxed);
    } else {
        socket->peer->session.shm_in = nullptr;
    }

    /* A forked child would keep the socket open, and in the epoll set. */
    (void)epoll_ctl(link->shm->ready_fd, EPOLL_CTL_DEL, socket->fd, nullptr);
    (void)shutdown(socket->fd, SHUT_RDWR);
    (void)close(socket->fd);
    trp_free(socket);
}

static void shm_limit_pending(trp_link_t *link, uint32_t len_max)
{
    while (link->shm->pending_len > len_max) {
        trp_list_link_t *oldest = trp_list_first(&link->shm->pending);
        shm_close_socket(link, TRP_CONTAINER_OF(oldest, trp_shm_socket_t, link));
    }
}

/* ---- messages -------------------------------------------------------------------------------- */

typedef union shm_control {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(int))];
} shm_control_t;

/* `loan` may be -1. */
static bool shm_send(const trp_shm_socket_t *socket, shm_head_t head, trp_view_t tail, int loan)
{
    struct iovec parts[] = {{.iov_base = &head, .iov_len = sizeof(head)},
                            {.iov_base = (void *)(uintptr_t)tail.data, .iov_len = tail.size}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = TRP_ARRAY_LEN(parts)};
    shm_control_t control = {.bytes = {0}};

    if (loan >= 0) {
        control.head.cmsg_len = CMSG_LEN(sizeof(loan));
        control.head.cmsg_level = SOL_SOCKET;
        control.head.cmsg_type = SCM_RIGHTS;
        memcpy(control.bytes + CMSG_LEN(0), &loan, sizeof(loan));
        message.msg_control = &control;
        message.msg_controllen = sizeof(control);
    }

    return sendmsg(socket->fd, &message, MSG_NOSIGNAL) >= 0;
}

static bool shm_send_head(const trp_shm_socket_t *socket, shm_head_t head)
{
    return shm_send(socket, head, trp_view_make(nullptr, 0), -1);
}

/* Sets the event's tail and loan. Returns false if the socket has ended, or the message is malformed. */
static bool shm_receive(trp_shm_t *shm, int fd, shm_head_t *ret_head, trp_shm_event_t *event)
{
    struct iovec parts[] = {{.iov_base = ret_head, .iov_len = sizeof(*ret_head)},
                            {.iov_base = shm->tail, .iov_len = sizeof(shm->tail)}};
    shm_control_t control = {.bytes = {0}};

    /* CMSG_SPACE would have space for a second descriptor. */
    struct msghdr message = {.msg_iov = parts,
                             .msg_iovlen = TRP_ARRAY_LEN(parts),
                             .msg_control = &control,
                             .msg_controllen = CMSG_LEN(sizeof(int))};
    const ssize_t size = recvmsg(fd, &message, MSG_CMSG_CLOEXEC);
    if (size >= 0 && control.head.cmsg_len == CMSG_LEN(sizeof(int)) && control.head.cmsg_type == SCM_RIGHTS) {
        memcpy(&event->loan, control.bytes + CMSG_LEN(0), sizeof(int));
    }

    if (size < (ssize_t)sizeof(*ret_head) || (message.msg_flags & MSG_TRUNC) != 0) {
        return false;
    }

    event->tail = trp_view_make(shm->tail, (size_t)size - sizeof(*ret_head));
    return true;
}

/* ---- opening a socket ------------------------------------------------------------------------ */

/* The listener is edge-triggered, so that a lack of descriptors causes no busy loop. EPOLL_CTL_MOD reports it again. */
static bool shm_watch_listener(const trp_shm_t *shm, int operation)
{
    struct epoll_event event = {.events = EPOLLIN | EPOLLET};
    return epoll_ctl(shm->ready_fd, operation, shm->listener, &event) == 0;
}

/* Any process can take the name of a peer that is elsewhere. So a proof does not reveal the nonces, and it covers the
 * place, which makes it useless to a process that passes it on to the peer. Returns 0 on failure. */
static uint64_t shm_proof(const trp_link_t *link, const trp_peer_t *peer, trp_shm_kind_t kind, bool is_own)
{
    const uint64_t own = peer->session.conn->nonce;
    const uint64_t other = peer->session.peer_nonce;
    const struct {
        uint64_t kind, author_nonce, other_nonce;
        shm_place_t place;
    } input = {.kind = kind,
               .author_nonce = is_own ? own : other,
               .other_nonce = is_own ? other : own,
               .place = link->shm->place};

    /* Without keys, anybody may join, and the node need not initialize OpenSSL. */
    if (!link->has_keys) {
        return trp_hash_stable(&input, sizeof(input), 0);
    }
    return trp_link_key_digest(trp_view_make(&input, sizeof(input)));
}

static bool shm_is_proved(const trp_link_t *link, const trp_peer_t *peer, const shm_head_t *head)
{
    return head->proof != 0 && head->proof == shm_proof(link, peer, (trp_shm_kind_t)head->kind, false);
}

/* Returns a connected descriptor, or -1. A node listens before its first session, so a refusal is final. */
static int shm_dial(trp_peer_t *peer)
{
    const int fd = shm_new_fd();
    if (fd < 0) {
        return -1;
    }

    struct sockaddr_un address;
    const socklen_t size = shm_address(peer->uid, &address);
    if (connect(fd, (struct sockaddr *)&address, size) != 0) {
        peer->session.lacks_shm = errno != EAGAIN;
    } else if (!shm_is_same_user(fd)) {
        peer->session.lacks_shm = true;
    } else if (trp_shared_memory_has_spare_descriptors()) {
        return fd;
    }

    (void)close(fd);
    return -1;
}

void trp_shm_connect(trp_link_t *link, trp_peer_t *peer)
{
    if (link->shm == nullptr) {
        return;
    }
    if (link->shm->lacked_descriptors) {
        link->shm->lacked_descriptors = !shm_watch_listener(link->shm, EPOLL_CTL_MOD);
    }

    if (peer->session.shm_out != nullptr || peer->session.lacks_shm) {
        return;
    }
    const int fd = shm_dial(peer);
    if (fd < 0) {
        return;
    }

    trp_shm_socket_t *socket = shm_add_socket(link->shm, fd);
    if (socket == nullptr) {
        return;
    }

    socket->peer = peer;
    socket->is_outbound = true;
    peer->session.shm_out = socket;

    const shm_head_t open = {
        .kind = TRP_SHM_OPEN, .id = link->options.uid, .proof = shm_proof(link, peer, TRP_SHM_OPEN, true)};
    if (!shm_send_head(socket, open)) {
        shm_close_socket(link, socket);
    }
}

void trp_shm_check(trp_link_t *link, trp_peer_t *peer)
{
    trp_shm_connect(link, peer);
    if (shm_is_used(peer)) {
        shm_set_reader(link, peer->session.shm_out, true);
        trp_depot_reclaim_lent(link->budget.depot);
    }
}

static void shm_accept(trp_link_t *link)
{
    trp_shm_t *shm = link->shm;
    const int fd = trp_fork_claim(accept4(shm->listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (fd < 0) {
        shm->lacked_descriptors = errno != EAGAIN;
        return;
    }

    (void)shm_watch_listener(shm, EPOLL_CTL_MOD); /* More may be waiting. */
    if (!shm_is_same_user(fd) || !trp_shared_memory_has_spare_descriptors()) {
        (void)close(fd);
        return;
    }

    trp_shm_socket_t *socket = shm_add_socket(shm, fd);
    if (socket != nullptr) {
        trp_list_push_back(&shm->pending, &socket->link);
        shm->pending_len++;
        shm_limit_pending(link, SHM_PENDING_MAX);
    }
}

static bool shm_on_open(trp_link_t *link, trp_shm_socket_t *socket, const shm_head_t *head)
{
    trp_peer_t *peer = trp_link_peer_table_find(&link->registry, head->id);
    const bool is_proved = peer != nullptr && peer->session.is_up && shm_is_proved(link, peer, head);
    const bool is_open =
        is_proved && shm_send_head(socket, (shm_head_t){.kind = TRP_SHM_ACCEPT,
                                                        .proof = shm_proof(link, peer, TRP_SHM_ACCEPT, true)});
    if (is_open) {
        shm_close_socket(link, peer->session.shm_in);
        trp_list_remove(&socket->link);
        link->shm->pending_len--;
        socket->peer = peer;
        peer->session.shm_in = socket;
    }

    trp_peer_unref(&peer);
    return is_open;
}

/* ---- events ---------------------------------------------------------------------------------- */

static bool shm_on_accept(trp_link_t *link, trp_shm_socket_t *socket, const shm_head_t *head)
{
    trp_peer_t *peer = socket->peer;
    if (!shm_is_proved(link, peer, head)) {
        return false;
    }

    shm_set_reader(link, socket, true);
    peer->session.lacks_shm = !socket->is_reader;
    atomic_store_explicit(&peer->stats.shares_memory, socket->is_reader, memory_order_relaxed);
    return socket->is_reader;
}

static void shm_on_declined(trp_link_t *link, trp_shm_socket_t *socket)
{
    if (socket->declined_len < SHM_DECLINED_MAX) {
        socket->declined_len++;
    }
    if (socket->declined_len == SHM_DECLINED_MAX) {
        shm_set_reader(link, socket, false);
    }
}

/* Handles the socket's own part of a message. Returns false if the message is not valid on this socket. */
static bool shm_validate(trp_link_t *link, trp_shm_socket_t *socket, const shm_head_t *head)
{
    trp_peer_t *peer = socket->peer;
    if (peer == nullptr) {
        return head->kind == TRP_SHM_OPEN && shm_on_open(link, socket, head);
    }
    if (!socket->is_outbound) {
        return head->kind == TRP_SHM_OFFER && head->size > TRP_LINK_ORDINARY_SIZE_MAX &&
               head->size <= TROUPE_BULK_SIZE_MAX;
    }
    if (!shm_is_used(peer)) {
        return head->kind == TRP_SHM_ACCEPT && shm_on_accept(link, socket, head);
    }

    if (head->kind == TRP_SHM_TAKEN) {
        socket->declined_len = 0;
    } else if (head->kind == TRP_SHM_DECLINED) {
        shm_on_declined(link, socket);
    }
    return head->kind == TRP_SHM_TAKEN || head->kind == TRP_SHM_DECLINED;
}

bool trp_shm_poll(trp_link_t *link, trp_shm_event_t *ret_event)
{
    struct epoll_event ready;
    if (epoll_wait(link->shm->ready_fd, &ready, 1, 0) != 1) {
        return false;
    }

    trp_shm_socket_t *socket = ready.data.ptr;
    if (socket == nullptr) {
        shm_accept(link);
        return false;
    }

    shm_head_t head = {};
    trp_shm_event_t event = {.peer = socket->peer, .loan = -1};
    const bool is_valid = shm_receive(link->shm, socket->fd, &head, &event) && shm_validate(link, socket, &head);

    event.kind = is_valid ? (trp_shm_kind_t)head.kind : TRP_SHM_CLOSED;
    event.chunk =
        (trp_chunk_t){.bulk_id = head.id, .size = head.size + event.tail.size, .offset = 0, .floor = head.floor};

    if (event.kind != TRP_SHM_OFFER && event.loan >= 0) {
        (void)close(event.loan);
    }

    bool is_event = event.kind == TRP_SHM_OFFER;
    if (socket->is_outbound) {
        is_event = event.kind != TRP_SHM_ACCEPT;
    }

    if (!is_valid) {
        shm_close_socket(link, socket);
    }

    *ret_event = event;
    return is_event;
}

/* ---- offers ---------------------------------------------------------------------------------- */

trp_body_t *trp_shm_copy_for(trp_link_t *link, trp_peer_t *peer, const trp_body_t *body, trp_view_t bytes)
{
    trp_depot_t *depot = link->runtime->depot;
    const bool can_read = body != nullptr && trp_body_shared_fd(body, peer->uid) >= 0;
    if (can_read || !shm_is_used(peer) || !trp_depot_may_share(depot, bytes.size)) {
        return nullptr;
    }
    return trp_body_share(depot, bytes, trp_view_make(nullptr, 0), (trp_receivers_t){.uids = &peer->uid, .len = 1});
}

bool trp_shm_offer(trp_peer_t *peer, const trp_chunk_t *chunk, const trp_bulk_out_t *out)
{
    if (!shm_is_used(peer) || out->tail.size > TRP_SHARED_MEMORY_TAIL_MAX) {
        return false;
    }

    const int fd = trp_body_shared_fd(out->body, peer->uid);
    if (fd < 0) {
        return false;
    }
    const int loan = trp_shared_memory_lend(fd);
    if (loan < 0) {
        return false;
    }

    /* An offer can overtake chunks of finished bodies, and the receiver must still know those bodies then. */
    const bool may_forget = peer->session.bulk_sent == peer->session.bulk_released;
    const uint64_t floor = may_forget ? chunk->floor : 0;
    const shm_head_t offer = {.kind = TRP_SHM_OFFER, .id = chunk->bulk_id, .size = out->body->size, .floor = floor};
    const bool is_sent = shm_send(peer->session.shm_out, offer, out->tail, loan);
    (void)close(loan);
    return is_sent;
}

void trp_shm_answer(trp_link_t *link, const trp_shm_event_t *offer, bool is_taken)
{
    if (offer->loan >= 0) {
        (void)close(offer->loan);
    }

    trp_shm_socket_t *socket = offer->peer->session.shm_in;
    const shm_head_t answer = {.kind = is_taken ? TRP_SHM_TAKEN : TRP_SHM_DECLINED, .id = offer->chunk.bulk_id};
    if (!shm_send_head(socket, answer)) {
        shm_close_socket(link, socket); /* The sender then repeats its open offers in chunks. */
    }
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_shm_end_session(trp_link_t *link, trp_peer_t *peer)
{
    shm_close_socket(link, peer->session.shm_out);
    shm_close_socket(link, peer->session.shm_in);
    peer->session.lacks_shm = false;
}

static bool shm_find_place(shm_place_t *place)
{
    struct stat about;
    if (stat("/proc/thread-self/ns/net", &about) != 0) {
        return false;
    }
    place->namespace_inode = about.st_ino;

    const int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }

    const bool is_read = read(fd, place->boot_id, sizeof(place->boot_id)) > 0;
    (void)close(fd);
    return is_read;
}

static bool shm_listen(trp_link_t *link, trp_shm_t *shm)
{
    trp_list_init(&shm->pending);
    shm->watch = (trp_watch_t){.kind = TRP_WATCH_SHM, .socket = nullptr};
    shm->ready_fd = epoll_create1(EPOLL_CLOEXEC);
    shm->listener = shm_new_fd();
    if (shm->ready_fd < 0 || shm->listener < 0) {
        return false;
    }
    if (!shm_find_place(&shm->place) || !trp_shared_memory_works()) {
        return false;
    }

    struct sockaddr_un address;
    const socklen_t size = shm_address(link->options.uid, &address);
    if (bind(shm->listener, (struct sockaddr *)&address, size) != 0 || listen(shm->listener, SHM_PENDING_MAX) != 0) {
        return false;
    }

    return shm_watch_listener(shm, EPOLL_CTL_ADD) && trp_watch_add_fd(link, shm->ready_fd, &shm->watch) == TROUPE_OK;
}

void trp_shm_open(trp_link_t *link)
{
    if (!link->options.shares_memory || link->runtime == nullptr) {
        return;
    }

    link->shm = trp_calloc(1, sizeof(*link->shm));
    if (link->shm == nullptr || !shm_listen(link, link->shm)) {
        trp_shm_close(link);
        const troupe_log_level_t level = link->options.expects_shared_memory ? TROUPE_LOG_WARN : TROUPE_LOG_DEBUG;
        TRP_LOG(link->log, TROUPE_LOG_LINK, level, "link.shared_memory.unavailable", "text=%s",
                "it needs Linux 5.1, /proc, memfd_create and Unix sockets; large bodies go in chunks");
    }
}

void trp_shm_close(trp_link_t *link)
{
    trp_shm_t *shm = link->shm;
    if (shm == nullptr) {
        return;
    }

    shm_limit_pending(link, 0);
    if (shm->listener >= 0) {
        (void)close(shm->listener);
    }
    if (shm->ready_fd >= 0) {
        (void)close(shm->ready_fd);
    }

    trp_free(shm);
    link->shm = nullptr;
}
