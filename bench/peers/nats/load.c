/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Loads any NATS server on loopback, and prints one figure. It fails if a message is missing.
 *
 *     load PID PORT fan SUBSCRIBERS COUNT    the server's processor time for each delivery, in ns
 *     load PID PORT request IN_FLIGHT COUNT  the same for each request with its reply
 *     load PID PORT trip 1 COUNT             the median round trip, in ns
 *     load PID PORT connect SUBJECTS COUNT   processor time for each client that connects and subscribes, in ns
 *     load PID PORT idle 1 COUNT             resident bytes for each client with one subscription */

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define BODY " 32\r\n0123456789abcdef0123456789abcdef\r\n"
#define PUBLISH "PUB bench" BODY
#define INBOX "_INBOX.Zr3kq9XwT1mB7cLp0sYd4e."
#define BUFFER_SIZE (1 << 18)
#define BATCH_LEN 700L       /* Clients write about 32 KiB at a time. */
#define IN_FLIGHT_MAX 80000L /* About 4 MiB, so that no server takes a subscriber for slow. */
#define SUBSCRIBERS_MAX 16
#define DEADLINE_S 100

typedef struct reader {
    int fd;
    long count;
    size_t size;
    char data[BUFFER_SIZE];
} reader_t;

static reader_t readers[SUBSCRIBERS_MAX];
static char output[BUFFER_SIZE];
static uint16_t port;
static clockid_t server_clock;

static void must(bool is_true, const char *what)
{
    if (!is_true) {
        fprintf(stderr, "load: cannot %s\n", what);
        _exit(EXIT_FAILURE);
    }
}

static double now_ns(clockid_t clock)
{
    struct timespec now;
    must(clock_gettime(clock, &now) == 0, "read a clock");
    return (double)now.tv_sec * 1e9 + (double)now.tv_nsec;
}

static void send_output(int fd, const char *end)
{
    must(end == output || write(fd, output, (size_t)(end - output)) == end - output, "write");
}

static int dial(const char *subject)
{
    const struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    must(fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0, "connect");
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    dprintf(fd,
            "CONNECT "
            "{\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true}\r\nSUB "
            "%s 1\r\nPING\r\n",
            subject);
    for (size_t size = 0; memmem(output, size, "PONG\r\n", 6) == NULL;) {
        const ssize_t got = read(fd, output + size, sizeof(output) - size);
        must(got > 0, "log in");
        size += (size_t)got;
    }
    return fd;
}

/* Reads once, and counts the messages. */
static void receive(reader_t *reader, bool replies)
{
    const size_t payload_size = strlen(BODY) - strlen(" 32\r\n");
    const ssize_t got = read(reader->fd, reader->data + reader->size, BUFFER_SIZE - reader->size);
    must(got > 0, "read");
    const char *at = reader->data;
    const char *end = at + reader->size + got;
    char *reply = output;
    for (const char *line_end = NULL; (line_end = memchr(at, '\n', (size_t)(end - at))) != NULL;) {
        must(*at == 'M' || *at == 'P', "understand the server");
        const char *next = line_end + 1 + (*at == 'M' ? payload_size : 0);
        if (next > end) {
            break;
        }
        reader->count += *at == 'M';
        if (*at == 'M' && replies) {
            at += strlen("MSG bench 1");
            reply = mempcpy(stpcpy(reply, "PUB"), at, (size_t)(next - at));
        }
        at = next;
    }
    reader->size = (size_t)(end - at);
    memmove(reader->data, at, reader->size);
    send_output(reader->fd, reply);
}

static double fan(long len, long count)
{
    struct pollfd fds[SUBSCRIBERS_MAX + 1];
    const size_t batch_size = BATCH_LEN * strlen(PUBLISH);
    must(len > 0 && len <= SUBSCRIBERS_MAX, "have so many subscribers");
    for (long i = 0; i < len; i++) {
        readers[i].fd = dial("bench");
        fds[i] = (struct pollfd){readers[i].fd, POLLIN, 0};
    }
    fds[len].fd = dial("unused");
    for (char *at = output; at < output + batch_size;) {
        at = stpcpy(at, PUBLISH);
    }
    count -= count % BATCH_LEN;
    const double begin = now_ns(server_clock);
    size_t written = 0;
    for (long done = 0; done < count;) {
        const long sent = (long)(written / strlen(PUBLISH));
        fds[len].events = sent < count && sent - done < IN_FLIGHT_MAX ? POLLOUT : 0;
        must(poll(fds, (nfds_t)len + 1, -1) > 0, "poll");
        if (fds[len].revents != 0) {
            const ssize_t size =
                send(fds[len].fd, output + written % batch_size, batch_size - written % batch_size, MSG_DONTWAIT);
            written += size > 0 ? (size_t)size : 0;
        }
        done = count;
        for (long i = 0; i < len; i++) {
            if (fds[i].revents != 0) {
                receive(&readers[i], false);
            }
            done = readers[i].count < done ? readers[i].count : done;
        }
    }
    return (now_ns(server_clock) - begin) / (double)(count * len);
}

/* Each request has a new reply subject, as in real clients. `ret_times` may be NULL. */
static double request(long in_flight, long count, double *ret_times)
{
    readers[0].fd = dial(INBOX "*");
    readers[1].fd = dial("bench");
    struct pollfd fds[] = {{readers[0].fd, POLLIN, 0}, {readers[1].fd, POLLIN, 0}};
    const double begin = now_ns(server_clock);
    for (long sent = 0; readers[0].count < count;) {
        char *at = output;
        for (; sent < count && sent - readers[0].count < in_flight; sent++) {
            at += snprintf(at, 128, "PUB bench " INBOX "%08lx" BODY, (unsigned long)sent);
        }
        const double since = now_ns(CLOCK_MONOTONIC);
        send_output(readers[0].fd, at);
        must(poll(fds, 2, -1) > 0, "poll");
        for (int i = 1; i >= 0; i--) {
            if (fds[i].revents != 0) {
                receive(&readers[i], i == 1);
            }
        }
        if (ret_times != NULL) {
            ret_times[sent - 1] += now_ns(CLOCK_MONOTONIC) - since;
        }
    }
    return (now_ns(server_clock) - begin) / (double)count;
}

static int compare(const void *a, const void *b)
{
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

static double trip(long count)
{
    double *times = calloc((size_t)count, sizeof(*times));
    must(times != NULL, "allocate");
    (void)request(1, count, times);
    qsort(times, (size_t)count, sizeof(*times), compare);
    const double median = times[count / 2];
    free(times);
    return median;
}

static double resident(const char *pid)
{
    char text[128];
    snprintf(text, sizeof(text), "/proc/%s/statm", pid);
    FILE *file = fopen(text, "r");
    must(file != NULL && fgets(text, sizeof(text), file) != NULL, "read the server's memory");
    fclose(file);
    return strtod(text + strcspn(text, " "), NULL) * (double)sysconf(_SC_PAGESIZE);
}

static double idle(const char *pid, long count)
{
    char subject[32];
    const double before = resident(pid);
    for (long i = 0; i < count; i++) {
        snprintf(subject, sizeof(subject), "device.%ld", i);
        (void)dial(subject);
    }
    return (resident(pid) - before) / (double)count;
}

/* The last subject of each client is the pattern for its replies, as in NATS libraries. */
static double connect_all(long subjects, long count)
{
    char lines[SUBSCRIBERS_MAX * 64];
    must(subjects <= SUBSCRIBERS_MAX, "have so many subjects");
    const double begin = now_ns(server_clock);
    for (long i = 0; i < count; i++) {
        char *at = lines;
        for (long sid = 2; sid <= subjects; sid++) {
            at += snprintf(at, 64, "device.%d.%d %d\r\nSUB ", (int)i, (int)sid, (int)sid);
        }
        snprintf(at, 64, "_INBOX.%022ld.*", i);
        (void)dial(lines);
    }
    return (now_ns(server_clock) - begin) / (double)count;
}

int main(int argc, char **argv)
{
    must(argc == 6 && clock_getcpuclockid((pid_t)strtol(argv[1], NULL, 10), &server_clock) == 0, "use these arguments");
    const long width = strtol(argv[4], NULL, 10);
    const long count = strtol(argv[5], NULL, 10);
    port = (uint16_t)strtol(argv[2], NULL, 10);
    alarm(DEADLINE_S);
    printf("%f\n", strcmp(argv[3], "fan") == 0       ? fan(width, count)
                   : strcmp(argv[3], "request") == 0 ? request(width, count, NULL)
                   : strcmp(argv[3], "connect") == 0 ? connect_all(width, count)
                   : strcmp(argv[3], "trip") == 0    ? trip(count)
                                                     : idle(argv[1], count));
    return EXIT_SUCCESS;
}
