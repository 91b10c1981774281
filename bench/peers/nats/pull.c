/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fills a stream with libnats, and prints how many entries a second one worker fetches and acknowledges.
 *
 *     troupe-bench-pull SERVER_PID PORT BATCH COUNT */

#include <stdio.h>
#include <stdlib.h>

/* The build leaves this program out where libnats is missing, but the linters read every file. */
#if __has_include(<nats/nats.h>)
#include <nats/nats.h>

#define PULL_TIMEOUT_MS 30000
#define PULL_SUBJECT "troupe.append.bench"

static void pull_check(natsStatus status)
{
    if (status != NATS_OK) {
        nats_PrintLastErrorStack(stderr);
        _Exit(EXIT_FAILURE);
    }
}

static void pull_fill(jsCtx *js, long count)
{
    static const char body[100];
    jsStreamConfig stream;
    pull_check(jsStreamConfig_Init(&stream));
    stream.Name = "bench";
    stream.Subjects = (const char *[]){PULL_SUBJECT};
    stream.SubjectsLen = 1;
    pull_check(js_AddStream(NULL, js, &stream, NULL, NULL));
    for (long i = 0; i < count; i++) {
        pull_check(js_PublishAsync(js, PULL_SUBJECT, body, sizeof(body), NULL));
    }
    pull_check(js_PublishAsyncComplete(js, NULL));
}

int main(int argc, char **argv)
{
    char url[64];
    jsOptions options = {.Wait = PULL_TIMEOUT_MS, .PublishAsync = {.MaxPending = 1000, .StallWait = PULL_TIMEOUT_MS}};
    natsConnection *connection = NULL;
    natsSubscription *consumer = NULL;
    jsConsumerInfo *info = NULL;
    jsCtx *js = NULL;
    if (argc != 5) {
        return EXIT_FAILURE;
    }
    const int batch = (int)strtol(argv[3], NULL, 10);
    const long count = strtol(argv[4], NULL, 10);
    (void)snprintf(url, sizeof(url), "127.0.0.1:%s", argv[2]);
    pull_check(natsConnection_ConnectTo(&connection, url));
    pull_check(natsConnection_JetStream(&js, connection, &options));
    pull_fill(js, count);
    pull_check(js_PullSubscribe(&consumer, js, PULL_SUBJECT, "worker", NULL, NULL, NULL));
    const int64_t start_ns = nats_NowInNanoSeconds();
    for (long left = count; left > 0;) {
        natsMsgList list;
        pull_check(natsSubscription_Fetch(&list, consumer, batch, PULL_TIMEOUT_MS, NULL));
        for (int i = 0; i < list.Count; i++) {
            pull_check(--left > 0 ? natsMsg_Ack(list.Msgs[i], NULL) : natsMsg_AckSync(list.Msgs[i], NULL, NULL));
        }
        natsMsgList_Destroy(&list);
    }
    printf("%.0f\n", (double)count * 1e9 / (double)(nats_NowInNanoSeconds() - start_ns));
    pull_check(js_GetConsumerInfo(&info, js, "bench", "worker", NULL, NULL));
    pull_check(fflush(stdout) == 0 && info->AckFloor.Stream == (uint64_t)count ? NATS_OK : NATS_ERR);
    _Exit(EXIT_SUCCESS); /* The client's threads still run. */
}
#endif
