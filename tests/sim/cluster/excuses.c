/* The known faults that a run has met, and how many runs each has excused. */
#include "tests/sim/cluster/excuses.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/mman.h>
#include "lib/common/text.h"

#define FAULTS_MAX 256U
#define GONE "the fault %s is gone: delete its record, and move the scenario to its subject"

struct entry {
    const char *name; /* NULL ends a table */
    unsigned seeds, others;
    uint64_t first_seed;
};

/* Of this process, and so of one run. */
static struct entry met[FAULTS_MAX];
static const char *expected;
static bool has_ended_excused;

/* Shared by all processes, of which one runs at a time. */
static struct entry *totals;

static const char *fault_name(const struct known_fault *fault)
{
    return (const char *)fault;
}

/* The entry with that name, or else the first free one. */
static struct entry *place_of(struct entry *table, const char *name)
{
    struct entry *entry = table;

    while (entry->name != NULL && !same_text(entry->name, name)) {
        entry++;
    }
    assert(entry < table + FAULTS_MAX - 1);
    return entry;
}

void excuse(struct world *c, const struct known_fault *fault)
{
    sim_note(c->sim, NULL, "* known fault: %s", fault_name(fault));
    place_of(met, fault_name(fault))->name = fault_name(fault);
}

void fail_unless_known(struct world *c, const struct known_fault *fault, const struct host *h,
                       const char *format, ...)
{
    va_list ap;

    va_start(ap, format);
    g_autofree char *text = g_strdup_vprintf(format, ap);
    va_end(ap);

    if (!c->sim->failed && fault != NULL && (c->is_seed || same_text(expected, fault_name(fault)))) {
        excuse(c, fault);
        has_ended_excused = true;
    }
    cluster_fail(c, h, "%s", text);
}

void end_early(struct world *c, const char *why)
{
    has_ended_excused |= !c->sim->failed;
    cluster_fail(c, NULL, "%s", why);
}

void expect_fault(const struct known_fault *fault)
{
    expected = fault_name(fault);
}

bool still_happens(struct world *c, const struct known_fault *fault, bool happens)
{
    if (happens) {
        excuse(c, fault);
    } else {
        cluster_fail(c, NULL, GONE, fault_name(fault));
    }
    return happens;
}

void excuses_init(void)
{
    totals = mmap(NULL, sizeof met, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert(totals != MAP_FAILED);
}

bool excuses_judge(struct world *c, bool has_passed)
{
    if (!has_passed && !has_ended_excused) {
        return false;
    }
    if (expected != NULL && place_of(met, expected)->name == NULL) {
        cluster_fail(c, NULL, GONE, expected);
        return false;
    }
    for (const struct entry *one = met; one->name != NULL; one++) {
        struct entry *total = place_of(totals, one->name);

        total->name = one->name;
        if (!c->is_seed) {
            total->others++;
        } else if (++total->seeds == 1) {
            total->first_seed = c->sim->seed;
        }
    }
    return true;
}

void excuses_print(void)
{
    for (const struct entry *total = totals; total->name != NULL; total++) {
        if (total->seeds > 0) {
            printf("# excused by %s: %u seeds, the first is %llu\n", total->name, total->seeds,
                   (unsigned long long)total->first_seed);
        }
        if (total->others > 0) {
            printf("# excused by %s: %u scenarios or trials\n", total->name, total->others);
        }
    }
}
