/*
 * The ring's sequence number on disk: it is synced before it is used, a slow disk does not stop the ring,
 * and a damaged file does no harm.
 */
#include "config.h"

#include <dirent.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "corosync/engine/engine.h"
#include "tests/unit/in_range.h"

#define NODEID 4294901762u /* no real node on this machine has it */

struct engine engine;
static char folder[] = "/tmp/test_ring_id.XXXXXX";

const char *engine_state_dir(void)
{
    return folder;
}

void engine_fail(enum engine_status status, const char *file, int line)
{
    fail_msg("exit with status %d", (int)status);
    abort();
}

static void write_file(uint64_t seq)
{
    char path[100];
    ssize_t written;
    int fd;

    snprintf(path, sizeof(path), "%s/ringid_%u", folder, NODEID);
    fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    written = write(fd, &seq, sizeof(seq));
    close(fd);
    assert_int_equal(written, sizeof(seq));
}

/* ---- a disk that knows what a power failure would leave ---- */

static _Atomic uint64_t on_disk;
static atomic_bool disk_hangs;
static atomic_bool folder_synced;

int fdatasync(int fd)
{
    char path[100];
    uint64_t seq = 0;

    while (disk_hangs) {
        usleep(1000);
    }
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    fd = open(path, O_RDONLY);
    if (read(fd, &seq, sizeof(seq)) == sizeof(seq)) {
        on_disk = seq;
    }
    return close(fd);
}

int fsync(int fd)
{
    folder_synced = true;
    return 0;
}

static atomic_uint runtime_writes;

/* Keeps the test out of the machine's runtime folder. */
int open(const char *path, int flags, ...)
{
    if (strstr(path, "/run/corosync.ringid_") != NULL) {
        runtime_writes += (flags & O_CREAT) != 0;
        path = "/dev/null";
    }
    return openat(AT_FDCWD, path, flags, 0600);
}

static unsigned idle_tasks; /* an emulator has a thread of its own */

static unsigned count_tasks(void)
{
    DIR *tasks = opendir("/proc/self/task");
    unsigned count = 0;

    if (tasks == NULL) {
        abort();
    }
    while (readdir(tasks) != NULL) {
        count++;
    }
    closedir(tasks);
    return count;
}

static void wait_for_the_disk(void)
{
    disk_hangs = false;
    while (count_tasks() > idle_tasks) {
        usleep(1000);
    }
}

static uint64_t restart(void)
{
    wait_for_the_disk();
    ring_id_open();
    return ring_id_load();
}

/* ---- tests ---- */

static void test_stored(void **state)
{
    assert_int_equal(restart(), 0);
    assert_true(folder_synced);
    for (uint64_t seq = 5; seq < 100000; seq = 2 * seq + 3) {
        ring_id_store(seq);
        assert_true(on_disk >= seq);
    }
    ring_id_store(123456);
    assert_uint_in_range(restart(), 123456, 124456);
    write_file(TOTEM_RING_SEQ_MAX);
    assert_int_equal(restart(), TOTEM_RING_SEQ_MAX);
}

/* Neither the next rings wait for the disk, nor the one with a node that returns after a power failure. */
static void test_slow_disk(void **state)
{
    uint64_t seq = 1001, of_lost_node;

    write_file(1000);
    restart();
    ring_id_store(seq += 4);
    wait_for_the_disk();
    of_lost_node = on_disk;
    ring_id_store(seq += 4);
    wait_for_the_disk();
    disk_hangs = true;
    for (unsigned i = 0; i < 20; i++) {
        ring_id_store(seq += 4);
    }
    ring_id_store(of_lost_node + 9);
    assert_true(on_disk >= of_lost_node + 9);
    assert_int_equal(runtime_writes, 0);
    wait_for_the_disk();
}

/* A number beyond the reservation, and a disk that hangs: the ring goes on, and the disk catches up. */
static void test_hung_disk(void **state)
{
    uint32_t token = engine.conf->totem.token;

    write_file(1000);
    restart();
    disk_hangs = true;
    engine.conf->totem.token = 100;
    ring_id_store(500000);
    engine.conf->totem.token = token;
    assert_int_equal(runtime_writes, 1);
    wait_for_the_disk();
    assert_true(on_disk >= 500000);
}

/* A number that leaves no room for later rings is replaced, once, by one that is higher than usual ones. */
static void test_damaged(void **state)
{
    uint64_t seq;

    write_file(UINT64_MAX - 7);
    seq = restart();
    assert_uint_in_range(seq, 1000000000, TOTEM_RING_SEQ_MAX / 2);
    assert_uint_in_range(restart(), seq, seq + 1000);
}

static int set_up(void **state)
{
    static struct engine_conf conf = {.net = {.nodeid = NODEID}, .totem = {.token = 300000}};

    engine.conf = &conf;
    return mkdtemp(folder) == NULL ? -1 : 0;
}

static int tear_down(void **state)
{
    char path[100];

    snprintf(path, sizeof(path), "%s/ringid_%u", folder, NODEID);
    unlink(path);
    return rmdir(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_stored),
        cmocka_unit_test(test_slow_disk),
        cmocka_unit_test(test_hung_disk),
        cmocka_unit_test(test_damaged),
    };

    idle_tasks = count_tasks();
    return cmocka_run_group_tests_name("ring id", tests, set_up, tear_down);
}
