/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest holds no more after many outages than after a few.
 *
 * The linker passes the allocator's calls through this file, which notes the blocks that the guest's threads have
 * allocated. The test kit keeps a block for each open descriptor, and for each thread that has ever run, so the count
 * covers those too. */

#include "simulator/reconnecting.h"
#include "testkit/fiber.h"

#define BLOCKS_MAX 8192u
#define ROUNDS_MEASURED 3u

typedef struct usage {
    uint64_t blocks;
    uint64_t bytes;
} usage_t;

static usage_t usage;
static struct block {
    void *address;
    size_t size;
} blocks[BLOCKS_MAX];

static void *note_block(void *address, size_t size)
{
    TRP_ASSERT(usage.blocks < BLOCKS_MAX);
    blocks[usage.blocks++] = (struct block){address, size};
    usage.bytes += size;
    return address;
}

static void *note_if_guests(void *address, size_t size)
{
    const trp_world_host_t *host = stage.sim != NULL ? trp_fiber_host() : NULL;
    return host != NULL && host->index == scene.guest ? note_block(address, size) : address;
}

static bool forget_block(const void *address)
{
    for (uint64_t i = usage.blocks; i-- > 0;) {
        if (blocks[i].address == address) {
            usage.bytes -= blocks[i].size;
            blocks[i] = blocks[--usage.blocks];
            return true;
        }
    }
    return false;
}

#define WRAP(type, name, ...)                                                                                          \
    type real_##name(__VA_ARGS__) __asm__("__real_" #name);                                                            \
    type wrap_##name(__VA_ARGS__) __asm__("__wrap_" #name);                                                            \
    type wrap_##name(__VA_ARGS__)

WRAP(void *, malloc, size_t size)
{
    return note_if_guests(real_malloc(size), size);
}

WRAP(void *, calloc, size_t len, size_t size)
{
    return note_if_guests(real_calloc(len, size), len * size);
}

/* Aligned blocks never grow, so their number is enough. A cached frame more or less would hide all other bytes. */
WRAP(int, posix_memalign, void **ret_address, size_t align, size_t size)
{
    const int error = real_posix_memalign(ret_address, align, size);
    if (error == 0) {
        (void)note_if_guests(*ret_address, 0);
    }
    return error;
}

/* A block keeps its owner, because the test kit's own tables grow in any thread. */
WRAP(void *, realloc, void *address, size_t size)
{
    if (address == NULL) {
        return wrap_malloc(size);
    }
    const bool is_guests = forget_block(address);
    void *moved = real_realloc(address, size);
    return is_guests ? note_block(moved, size) : moved;
}

WRAP(void, free, void *address)
{
    (void)forget_block(address);
    real_free(address);
}

/* A round has each kind of outage. Returns the lowest usage after a round, since packets and caches come and go. */
static usage_t run_rounds(uint64_t rounds)
{
    usage_t lowest = {UINT64_MAX, UINT64_MAX};
    for (uint64_t i = 0; i < rounds; i++) {
        for (outage_t outage = 0; outage < OUTAGES; outage++) {
            (void)scene_outlive(outage);
            REQUIRE(scene_is_whole());
        }
        stage_sleep(30000);
        lowest.blocks = trp_min(lowest.blocks, usage.blocks);
        lowest.bytes = trp_min(lowest.bytes, usage.bytes);
    }
    return lowest;
}

static void outages_leave_no_memory_descriptor_or_thread_behind(void)
{
    scene_begin((struct scene){.servers = 1}, check_seed());
    (void)run_rounds(check_count(2, 50)); /* The pools of messages reach their size. */
    const usage_t before = run_rounds(ROUNDS_MEASURED);
    (void)run_rounds(check_count(4, 197));
    const usage_t after = run_rounds(ROUNDS_MEASURED);
    printf("%u outages: from %llu to %llu blocks, and from %llu to %llu bytes\n", scene.returns,
           (unsigned long long)before.blocks, (unsigned long long)after.blocks, (unsigned long long)before.bytes,
           (unsigned long long)after.bytes);
    CHECK_LE_U64(100, before.blocks); /* The wrappers work. */
    CHECK_LE_U64(after.blocks, before.blocks + 10);
    CHECK_LE_U64(after.bytes, before.bytes + 16384); /* Up to 1,024 freed ids of names wait for their reuse. */
    CHECK_EQ_U64(scene.starts[scene.guest], 1);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(outages_leave_no_memory_descriptor_or_thread_behind),
};

CHECK_MAIN("simulator.reconnect_memory", cases)
