/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C client's part in test_clients.py:  client URL [CA_FILE | watch] */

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
        while (natsConnection_FlushTimeout(connection, 200) != NATS_OK &&
               !natsConnection_IsClosed(connection)) {
            nats_Sleep(1);
        }
        puts(natsConnection_IsClosed(connection) ? "closed" : "open");
        natsConnection_Destroy(connection);
    }
    natsOptions_Destroy(options);
    return EXIT_SUCCESS;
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
    if (argc > 2) {
        must(natsOptions_SetSecure(options, true));
        must(natsOptions_LoadCATrustedCertificates(options, argv[2]));
    }
    must(natsConnection_Connect(&connection, options));
    must(natsConnection_QueueSubscribeSync(&jobs, connection, "jobs", "workers"));
    must(natsConnection_SubscribeSync(&questions, connection, "questions"));
    must(natsConnection_RequestString(&message, connection, "c.echo", "hello", WAIT_MS));
    print(message);
    puts(natsConnection_RequestString(&message, connection, "nobody", "", WAIT_MS) ==
                 NATS_NO_RESPONDERS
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
