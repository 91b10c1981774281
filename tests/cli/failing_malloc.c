/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A library for LD_PRELOAD. It fails the allocation with the number $TROUPE_TEST_FAIL_AT, and says so. Needs glibc. */

#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#define EXPORTED __attribute__((visibility("default")))

void *real_malloc(size_t size) __asm__("__libc_malloc");
void *real_calloc(size_t len, size_t size) __asm__("__libc_calloc");
void *real_realloc(void *block, size_t size) __asm__("__libc_realloc");

static atomic_long left;

/* The constructors of the program's libraries have run by now. */
__attribute__((constructor)) static void start_counting(void)
{
    const char *number = getenv("TROUPE_TEST_FAIL_AT"); /* NOLINT(concurrency-mt-unsafe) */
    atomic_store(&left, number != NULL ? strtol(number, NULL, 10) : 0);
}

static bool must_fail(void)
{
    static const char text[] = "an allocation fails\n";
    if (atomic_fetch_sub(&left, 1) != 1) {
        return false;
    }
    (void)!write(STDERR_FILENO, text, sizeof(text) - 1);
    errno = ENOMEM;
    return true;
}

EXPORTED void *malloc(size_t size)
{
    return must_fail() ? NULL : real_malloc(size);
}

EXPORTED void *calloc(size_t nmemb, size_t size)
{
    return must_fail() ? NULL : real_calloc(nmemb, size);
}

EXPORTED void *realloc(void *ptr, size_t size)
{
    return must_fail() ? NULL : real_realloc(ptr, size);
}
