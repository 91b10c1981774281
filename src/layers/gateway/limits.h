/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The gateway's limits and tunables. */

#ifndef TROUPE_GATEWAY_LIMITS_H
#define TROUPE_GATEWAY_LIMITS_H

#include <stddef.h>
#include <stdint.h>

/* Bytes per read. Larger reads lose more to cache misses than they save in system calls. */
constexpr uint32_t TRP_GATEWAY_READ_SIZE = 16u * 1024u;
/* A partial frame up to this size is copied in front of the next read. */
constexpr uint32_t TRP_GATEWAY_HEADROOM_SIZE = 4u * 1024u;
/* Consecutive reads of one session before it yields. */
constexpr uint32_t TRP_GATEWAY_READS_MAX = 4;
/* Pieces of output that one system call takes. */
constexpr uint32_t TRP_GATEWAY_PIECES_MAX = 16;
/* By default, output for all clients may use 1/N of the node's message memory. */
constexpr uint32_t TRP_GATEWAY_OUTPUT_SHARE = 2;
/* A shorter shared body is copied. That is as cheap as a reference, and keeps a slow client from pinning a large
 * block. */
constexpr uint32_t TRP_GATEWAY_SHARED_SIZE = 2048;
/* Bytes of conflated frames that join the output at a time. The rest can still be replaced. */
constexpr uint32_t TRP_GATEWAY_LATEST_SIZE = 16u * 1024u;
/* While actors run, output is batched for at most this time (a default), or until a session has this many bytes. */
constexpr uint32_t TRP_GATEWAY_GATHER_US = 200;
constexpr uint32_t TRP_GATEWAY_GATHER_SIZE = 64u * 1024u;
/* Accepts per event of a listening socket. */
constexpr uint32_t TRP_GATEWAY_ACCEPTS_MAX = 64;
/* The mailbox watermark at which reading pauses. */
constexpr uint32_t TRP_GATEWAY_MAIL_LEN = 1024;
constexpr uint32_t TRP_GATEWAY_MAIL_SIZE = 1024u * 1024u;
/* Without memory for input, reading pauses for this time, at most this many times in a row. */
constexpr uint32_t TRP_GATEWAY_STARVED_MS = 100;
constexpr uint32_t TRP_GATEWAY_STARVED_MAX = 300;
/* How long a closing session waits for its client to take more output, and at last to close. */
constexpr uint32_t TRP_GATEWAY_FLUSH_MS = 10000;
constexpr uint32_t TRP_GATEWAY_LINGER_MS = 2000;
/* How long it waits in total: a fixed time, plus the time for its output at this rate. */
constexpr uint32_t TRP_GATEWAY_CLOSE_MS = 60000;
constexpr uint32_t TRP_GATEWAY_CLOSE_BYTES_PER_S = 1024;
/* How long a session whose write has failed may read none of its remaining input. */
constexpr uint32_t TRP_GATEWAY_BROKEN_MS = 10000;
/* How long a session that was poisoned from outside may handle its earlier mail. */
constexpr uint32_t TRP_GATEWAY_POISON_MS = 1000;
/* How long a client may take for the rest of a frame, by default. */
constexpr uint32_t TRP_GATEWAY_FRAME_MS = 30000;
/* The default timeout for a client's first frame, if nothing is sent to it. */
constexpr uint32_t TRP_GATEWAY_FIRST_MS = 60000;
/* The default TCP_USER_TIMEOUT. */
constexpr uint32_t TRP_GATEWAY_STALL_MS = 30000;
/* Keepalive probes before a silent client is dropped. Some may get lost. */
constexpr uint32_t TRP_GATEWAY_KEEPALIVES = 5;
/* How long peek placement waits for a client's first bytes. */
constexpr uint32_t TRP_GATEWAY_PEEK_MS = 1000;
/* Connections to a WebSocket listener that an address may have beyond its limit, for health checks and files. */
constexpr uint32_t TRP_GATEWAY_PLAIN_REQUESTS = 16;
/* How long a client may take for its TLS handshake. */
constexpr uint32_t TRP_GATEWAY_HANDSHAKE_MS = 10000;
/* The burst of key updates allowed to a TLS 1.3 client. One per second is allowed after that. */
constexpr uint32_t TRP_GATEWAY_KEY_UPDATES = 32;
/* A ticket key encrypts for this long, and decrypts for as long again. This is OpenSSL's session lifetime. */
constexpr uint32_t TRP_GATEWAY_TICKETS_MS = 7200000;
/* An idle TLS connection's buffers are freed after one to two of these periods. */
constexpr uint32_t TRP_GATEWAY_TLS_IDLE_MS = 1000;
/* How long accepting pauses when descriptors run out. */
constexpr uint32_t TRP_GATEWAY_PAUSE_MS = 100;
/* From the first client that finds its node without a cluster, until the listener turns all clients away. */
constexpr uint32_t TRP_GATEWAY_CLUSTER_WAIT_MS = 5000;
/* The listener looks this often for the cluster to be back, because the node then reports that it is ready. */
constexpr uint32_t TRP_GATEWAY_OUTAGE_POLL_MS = 10;

/* The requested kernel buffer size of a UDP socket, which absorbs bursts while actors work. */
constexpr int TRP_GATEWAY_DATAGRAMS_SIZE = 4 * 1024 * 1024;
/* By default, an unconfirmed client may be sent this multiple of the bytes received from its address. */
constexpr uint32_t TRP_GATEWAY_AMPLIFICATION = 3;
/* Idle UDP sessions ended per timer callback. */
constexpr uint32_t TRP_GATEWAY_IDLE_LEN = 256;
/* An idle session may outlive its timeout by 1/N, so that busy sessions rarely update their timestamp. */
constexpr uint32_t TRP_GATEWAY_IDLE_SLACK = 16;
/* Replies are flushed after this many received datagrams, so that clients can work in parallel. */
constexpr uint32_t TRP_GATEWAY_ANSWER_LEN = 128;
/* Consecutive retries after ENOBUFS or ENOMEM before a datagram is dropped. */
constexpr uint32_t TRP_GATEWAY_REFUSALS_MAX = 100;
/* Activations for which datagrams may be delayed, for batching. */
constexpr uint32_t TRP_GATEWAY_DELAYS_MAX = 64;

/* A member of a paced audience is behind once this many bytes are queued. Senders wait for it only if it makes
 * progress within this time (a default). */
constexpr size_t TRP_GATEWAY_BEHIND_SIZE = (size_t)256 * 1024;
constexpr uint32_t TRP_GATEWAY_PACE_MS = 100;
/* Senders continue while at most 1/SHARE of a dispatcher's members, and no more than MAX, are behind. */
constexpr uint32_t TRP_GATEWAY_STRAGGLER_SHARE = 8;
constexpr uint32_t TRP_GATEWAY_STRAGGLERS_MAX = 2;

/* Draining: the interval for rechecking a busy session, the wait for mail that keeps arriving, and the wait for
 * sessions that were cut off. */
constexpr uint32_t TRP_GATEWAY_DRAIN_CHECK_MS = 5;
constexpr uint32_t TRP_GATEWAY_LEAVE_MS = 1000;
constexpr uint32_t TRP_GATEWAY_CUT_MS = 1000;
/* How long a draining UDP socket keeps reading. */
constexpr uint32_t TRP_GATEWAY_CLOSING_MS = 100;

/* The interval for checking a listener's counters, and the number of quiet checks that ends an episode. */
constexpr uint32_t TRP_GATEWAY_MONITOR_MS = 1000;
constexpr uint32_t TRP_GATEWAY_QUIET_LEN = 10;

/* The intervals for checking certificate files, and for retrying unchanged ones. */
constexpr uint32_t TRP_GATEWAY_FILES_MS = 500;
constexpr uint32_t TRP_GATEWAY_FILES_AGAIN_MS = 60000;
/* After a reload, a dispatcher verifies one open connection in this time. */
constexpr uint32_t TRP_GATEWAY_VERIFY_US = 200;

/* Failures of one kind that a dispatcher reports per second. */
constexpr uint32_t TRP_GATEWAY_NEWS_PER_S = 10;

/* A connector's default timeout and backoff. */
constexpr uint32_t TRP_GATEWAY_CONNECT_MS = 10000;
constexpr uint32_t TRP_GATEWAY_BACKOFF_MIN_MS = 100;
constexpr uint32_t TRP_GATEWAY_BACKOFF_MAX_MS = 10000;

/* The retry delay after an allocation failure. */
constexpr uint32_t TRP_GATEWAY_RETRY_MS = 10;

constexpr uint32_t TRP_GATEWAY_BACKLOG = 1024;                  /* Default. */
constexpr uint32_t TRP_GATEWAY_SEND_SIZE = 12u * 1024u * 1024u; /* Default output limit per session. */
constexpr uint32_t TRP_GATEWAY_CONNECTIONS_MAX = 1000000;       /* Default per listener. */
constexpr uint32_t TRP_GATEWAY_IDLE_MS = 60000;                 /* Default for UDP sessions. */
/* Default idle timeout of a stream, with both sides silent. */
constexpr uint32_t TRP_GATEWAY_SILENCE_MS = 600000;

#endif
