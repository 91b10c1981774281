/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The baseline of a durable topic: a worker that starts a nats-server, and publishes to one JetStream stream on disk.
 * jetstream.h has its orders. */

#include "jetstream.h"

#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/clock.h"
#include "harness/say.h"
#include "harness/worker.h"

/* The build leaves this program out where libnats is missing, but the linters read every file. */
#if __has_include(<nats/nats.h>)
#include <nats/nats.h>

#ifndef JETSTREAM_SERVER /* The build gives its path. */
#define JETSTREAM_SERVER "/usr/sbin/nats-server"
#endif
#define JETSTREAM_ORDERS_FD 3
#define JETSTREAM_NAME "bench" /* The name of the stream, and of its subject. */
#define JETSTREAM_TIMEOUT_MS 30000

static void jetstream_check(natsStatus status)
{
    if (status != NATS_OK) {
        bench_complain("JetStream: %s", natsStatus_GetText(status));
        _exit(1);
    }
}

static unsigned jetstream_free_port(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(address);
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    const bool ok = fd >= 0 && bind(fd, (struct sockaddr *)&address, size) == 0 &&
                    getsockname(fd, (struct sockaddr *)&address, &size) == 0 && close(fd) == 0;
    jetstream_check(ok ? NATS_OK : NATS_SYS_ERROR);
    return ntohs(address.sin_port);
}

static pid_t jetstream_start_server(const char *folder, unsigned port)
{
    char text[sizeof("65535")];
    (void)snprintf(text, sizeof(text), "%u", port);
    const pid_t pid = fork();
    if (pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        (void)close(JETSTREAM_ORDERS_FD);
        (void)execl(JETSTREAM_SERVER, JETSTREAM_SERVER, "-a", "127.0.0.1", "-p", text, "-js", "-sd", folder, "-l",
                    "/dev/null", (char *)NULL);
        _exit(127);
    }
    jetstream_check(pid > 0 ? NATS_OK : NATS_SYS_ERROR);
    return pid;
}

static jsCtx *jetstream_connect(unsigned port)
{
    const uint64_t deadline = bench_clock_now() + JETSTREAM_TIMEOUT_MS * BENCH_NS_PER_MS;
    char url[sizeof("nats://127.0.0.1:65535")];
    natsConnection *connection = NULL;
    jsCtx *context = NULL;
    jsOptions options;
    jsStreamConfig stream;
    natsStatus status;
    (void)snprintf(url, sizeof(url), "nats://127.0.0.1:%u", port);
    while ((status = natsConnection_ConnectTo(&connection, url)) != NATS_OK && bench_clock_now() < deadline) {
        bench_clock_sleep_until(bench_clock_now() + 20 * BENCH_NS_PER_MS);
    }
    jetstream_check(status);
    jetstream_check(jsOptions_Init(&options));
    options.PublishAsync.MaxPending = BENCH_JETSTREAM_WINDOW;
    options.PublishAsync.StallWait = JETSTREAM_TIMEOUT_MS;
    jetstream_check(natsConnection_JetStream(&context, connection, &options));
    jetstream_check(jsStreamConfig_Init(&stream));
    stream.Name = JETSTREAM_NAME;
    stream.Storage = js_FileStorage;
    jetstream_check(js_AddStream(NULL, context, &stream, NULL, NULL));
    return context;
}

static bench_jetstream_result_t jetstream_publish(jsCtx *context, uint64_t count)
{
    static const char body[BENCH_JETSTREAM_BODY_SIZE];
    const uint64_t start = bench_clock_now();
    jsStreamInfo *info = NULL;
    for (uint64_t i = 0; i < count; i++) {
        jetstream_check(js_PublishAsync(context, JETSTREAM_NAME, body, sizeof(body), NULL));
    }
    jetstream_check(js_PublishAsyncComplete(context, NULL));
    bench_jetstream_result_t result = {.elapsed_ns = bench_clock_now() - start};
    jetstream_check(js_GetStreamInfo(&info, context, JETSTREAM_NAME, NULL, NULL));
    result.stored = info->State.Msgs;
    jsStreamInfo_Destroy(info);
    return result;
}

int main(void)
{
    char folder[BENCH_WORKER_PATH_SIZE];
    uint64_t count = 0;
    if (!bench_worker_receive(JETSTREAM_ORDERS_FD, BENCH_JETSTREAM_START, folder, sizeof(folder))) {
        return 1;
    }
    const unsigned port = jetstream_free_port();
    const pid_t server = jetstream_start_server(folder, port);
    jsCtx *context = jetstream_connect(port);
    while (bench_worker_receive(JETSTREAM_ORDERS_FD, BENCH_JETSTREAM_PUBLISH, &count, sizeof(count))) {
        const bench_jetstream_result_t result = jetstream_publish(context, count);
        (void)bench_worker_send(JETSTREAM_ORDERS_FD, BENCH_JETSTREAM_PUBLISH, &result, sizeof(result));
    }
    (void)kill(server, SIGKILL);
    (void)waitpid(server, NULL, 0);
    _exit(0); /* The client's threads still run. */
}
#endif
