/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C client's part in test_clients.py:  client URL [CA_FILE | watch | pull | work] */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <nats/nats.h>

#define WAIT_MS 20000

static void must(natsStatus status)
{
    if (status != NATS_OK) {
        nats_PrintLastErrorStack(stderr);
        abort();
    }
}

static void print(natsMsg *message)
{
    printf("%s\n", natsMsg_GetData(message));
    fflush(stdout);
    natsMsg_Destroy(message);
}

/* For each two lines of input: connects, and says whether the connection has survived. */
static int watch(natsOptions *options)
{
    must(natsOptions_SetReconnectWait(options, 1));
    must(natsOptions_SetReconnectJitter(options, 1, 1));
    setvbuf(stdout, NULL, _IOLBF, 0);
    while (getchar() != EOF) {
        natsConnection *connection = NULL;
        must(natsConnection_Connect(&connection, options));
        puts("ready");
        (void)getchar();
        while (natsConnection_FlushTimeout(connection, 200) != NATS_OK && !natsConnection_IsClosed(connection)) {
            nats_Sleep(1);
        }
        puts(natsConnection_IsClosed(connection) ? "closed" : "open");
        natsConnection_Destroy(connection);
    }
    natsOptions_Destroy(options);
    return EXIT_SUCCESS;
}

static natsMsg *next_entry(natsSubscription *consumer)
{
    natsMsgList list;
    jsMsgMetaData *about = NULL;
    must(natsSubscription_Fetch(&list, consumer, 1, WAIT_MS, NULL));
    natsMsg *entry = list.Msgs[0];
    must(natsMsg_GetMetaData(&about, entry));
    printf("%s %s %s %d %d\n", about->Stream, about->Consumer, natsMsg_GetData(entry), (int)about->Sequence.Stream,
           (int)about->NumDelivered);
    jsMsgMetaData_Destroy(about);
    return entry;
}

/* Makes each JetStream call that Troupe offers. */
static void pull(jsCtx *js)
{
    const char *subject = "troupe.append.c";
    jsStreamConfig stream;
    jsAccountInfo *account = NULL;
    jsStreamInfo *info = NULL;
    natsSubscription *consumer = NULL;
    must(js_GetAccountInfo(&account, js, NULL, NULL));
    must(jsStreamConfig_Init(&stream));
    stream.Name = "c";
    stream.Subjects = &subject;
    stream.SubjectsLen = 1;
    must(js_AddStream(&info, js, &stream, NULL, NULL));
    for (const char *body = "aab"; *body != '\0'; body++) {
        jsPubAck *receipt = NULL;
        must(js_Publish(&receipt, js, subject, body, 1, &(jsPubOptions){.MsgId = (char[]){*body, 0}}, NULL));
        printf("%s %d %s\n", receipt->Stream, (int)receipt->Sequence, receipt->Duplicate ? "true" : "false");
    }
    for (int i = 0; i < 2; i++) { /* The second time, the library compares the settings. */
        jsSubOptions options;
        must(jsSubOptions_Init(&options));
        options.Config.MaxAckPending = 1;
        must(js_PullSubscribe(&consumer, js, subject, "billing", NULL, &options, NULL));
    }
    must(natsMsg_Nak(next_entry(consumer), NULL));
    must(natsMsg_Term(next_entry(consumer), NULL));
    natsMsg *last = next_entry(consumer);
    must(natsMsg_InProgress(last, NULL));
    must(natsMsg_AckSync(last, NULL, NULL));
}

/* Prints and acknowledges entries until it is killed. */
static void work(jsCtx *js)
{
    natsSubscription *consumer = NULL;
    must(js_PullSubscribe(&consumer, js, "troupe.append.jobs", "workers", NULL, NULL, NULL));
    puts("ready");
    for (;;) {
        natsMsgList list = {0};
        (void)natsSubscription_Fetch(&list, consumer, 5, 500, NULL);
        for (int i = 0; i < list.Count; i++) {
            nats_Sleep(2);
            puts(natsMsg_GetData(list.Msgs[i]));
            (void)natsMsg_Ack(list.Msgs[i], NULL);
        }
        natsMsgList_Destroy(&list);
    }
}

int main(int argc, char **argv)
{
    natsOptions *options = NULL;
    natsConnection *connection = NULL;
    natsSubscription *jobs = NULL;
    natsSubscription *questions = NULL;
    natsMsg *message = NULL;
    must(natsOptions_Create(&options));
    must(natsOptions_SetURL(options, argv[1]));
    must(natsOptions_SetTimeout(options, WAIT_MS));
    if (argc > 2 && strcmp(argv[2], "watch") == 0) {
        return watch(options);
    }
    if (argc > 2 && (strcmp(argv[2], "pull") == 0 || strcmp(argv[2], "work") == 0)) {
        jsCtx *js = NULL;
        setvbuf(stdout, NULL, _IOLBF, 0);
        must(natsConnection_Connect(&connection, options));
        must(natsConnection_JetStream(&js, connection, &(jsOptions){.Wait = WAIT_MS}));
        (argv[2][0] == 'p' ? pull : work)(js);
        _Exit(EXIT_SUCCESS); /* Unsubscribing would delete the consumer. */
    }
    if (argc > 2) {
        must(natsOptions_SetSecure(options, true));
        must(natsOptions_LoadCATrustedCertificates(options, argv[2]));
    }
    must(natsConnection_Connect(&connection, options));
    must(natsConnection_QueueSubscribeSync(&jobs, connection, "jobs", "workers"));
    must(natsConnection_SubscribeSync(&questions, connection, "questions"));
    must(natsConnection_RequestString(&message, connection, "c.echo", "hello", WAIT_MS));
    print(message);
    puts(natsConnection_RequestString(&message, connection, "nobody", "", WAIT_MS) == NATS_NO_RESPONDERS
             ? "no responders"
             : "?");
    must(natsSubscription_NextMsg(&message, questions, WAIT_MS));
    must(natsConnection_PublishString(connection, natsMsg_GetReply(message), "an answer"));
    print(message);
    must(natsSubscription_NextMsg(&message, jobs, WAIT_MS));
    print(message);
    natsSubscription_Destroy(jobs);
    natsSubscription_Destroy(questions);
    natsConnection_Destroy(connection);
    natsOptions_Destroy(options);
    must(nats_CloseAndWait(WAIT_MS));
    return EXIT_SUCCESS;
}
