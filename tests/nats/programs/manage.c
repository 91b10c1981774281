/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Creates, updates, inspects and lists the stream "c", and deletes a consumer by unsubscribing. */

#include <inttypes.h>
#include <nats/nats.h>

static void must(natsStatus status)
{
    if (status != NATS_OK) {
        nats_PrintLastErrorStack(stderr);
        abort();
    }
}

int main(int argc, char **argv)
{
    natsConnection *connection = NULL;
    jsCtx *js = NULL;
    jsAccountInfo *account = NULL;
    jsStreamInfo *info = NULL;
    jsStreamNamesList *names = NULL;
    jsStreamInfoList *streams = NULL;
    natsSubscription *subscription = NULL;
    const char *subject = "troupe.append.c";
    jsStreamConfig config = {.Name = "c", .Subjects = &subject, .SubjectsLen = 1};
    must(natsConnection_ConnectTo(&connection, argv[argc - 1]));
    must(natsConnection_JetStream(&js, connection, NULL));
    must(js_GetAccountInfo(&account, js, NULL, NULL));
    must(js_AddStream(NULL, js, &config, NULL, NULL));
    must(js_Publish(NULL, js, subject, "a", 1, NULL, NULL));
    must(js_PullSubscribe(&subscription, js, subject, "c", NULL, NULL, NULL));
    must(js_GetStreamInfo(&info, js, "c", NULL, NULL));
    must(js_UpdateStream(NULL, js, info->Config, NULL, NULL));
    printf("state %" PRIu64 " %" PRId64 "\n", info->State.Msgs, info->State.Consumers);
    must(js_StreamNames(&names, js, NULL, NULL));
    printf("name %s\n", names->List[0]);
    must(js_Streams(&streams, js, NULL, NULL));
    printf("listed %s %" PRIu64 "\n", streams->List[0]->Config->Name, streams->List[0]->State.LastSeq);
    must(natsSubscription_Unsubscribe(subscription));
    if (js_DeleteConsumer(js, "c", "c", NULL, NULL) == NATS_NOT_FOUND) {
        puts("deleted");
    }
    return EXIT_SUCCESS;
}
