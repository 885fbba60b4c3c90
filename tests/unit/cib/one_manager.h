/* For tests: the CIB manager of node n1. The test plays its clients, its disk, its timers and all peers, so
 * anything can come late, twice or never. Sets of nodes are written as their digits.
 *
 * Each function that is given a message which is not const takes it over. */
#ifndef TESTS_ONE_MANAGER_H
#define TESTS_ONE_MANAGER_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <string.h>
#include <glib.h>
#include "cib/cib_client.h"
#include "cib/replication/cib_core.h"
#include "cib/replication/stamp.h"
#include "lib/common/results.h"

#define NOT_ARMED (-1)
/* The stamp of a copy with one change, made without quorum, that n1 does not have. */
#define OTHER_CHANGES " cib_copy_stamp_7='v7 promise=0:0:0 committed=0 foreign=0 terms= marks=b' "

extern struct manager {
    cib_core_t *core;
    struct cib_env env;
    struct cib_votes votes;
    int send_rc;
    int timer_ms[CIB_TIMERS], digest_ms;
    unsigned writes, kept, options_read, leaves; /* since forget() */
    bool reply_is_sync;
} n1;

/* ---- messages ---- */

xmlNode *parse(const char *text);
/* Sets attributes, given as in XML. The value '-' removes one. */
xmlNode *with(xmlNode *message, const char *attributes);
xmlNode *with_number(xmlNode *message, const char *name, long long value);
xmlNode *command(const char *op, const char *section, const char *data);
/* An administrator's request for one more resource. */
xmlNode *change(void);
/* These are of a peer with one vote and the same copy as n1, in the term of n1's last delivered offer. */
xmlNode *offer(void);
xmlNode *step(const char *what);
xmlNode *saved(long long number);
/* A document without a stamp. root: its attributes. */
xmlNode *same_copy(const char *root);
xmlNode *other_copy(const char *root);
/* Adds n1's stamp, with so many further changes. */
xmlNode *stamped(xmlNode *message, unsigned changes);

/* ---- events ---- */

void boot_with(xmlNode *cib, int status, unsigned total_votes);
/* With an empty configuration of epoch 1. */
void boot(unsigned total_votes);
/* These are the process group and the ring from now on. */
void regroup(const char *set);
/* n1's offer arrives, and those of the others in the set. */
void offers_of(const char *set);
void meet(const char *set);
/* After boot() and meet(), all disks have the promise, and all effects are forgotten. */
void boot_into_term(unsigned total_votes, const char *set);
void receive(const char *from, xmlNode *message);
/* The node shows that it keeps no stamps. */
void upstream_speaks(const char *node);
/* The process group delivers n1's own messages to it: the next one, or all until none is left. */
void echo_one(void);
void echo(void);
/* A daemon's request, which waits for no disk. */
void submit(xmlNode *request);
/* A tool's request, with echo(). */
void run_tool(xmlNode *request);
/* n1's controller creates that; the effects are forgotten. */
void record(const char *section, const char *data);
/* A whole write of n1's disk, with echo(). */
void disk_writes(bool success);
/* The timer must be armed. */
void expire(enum cib_timer timer);
/* Time passes for the timer of the replies alone. */
void pass_ms(int ms);

/* ---- effects ---- */

/* Those since the last call, with spaces between them. A message is named by its part in an exchange, its
 * step or its operation, with ">NODE" unless it went to all. A reply is "ok", "warning" or its error code. */
const char *sent(void);
const char *replies(void);
#define expect_sent(names) assert_string_equal(sent(), names)
#define expect_replies(results) assert_string_equal(replies(), results)
/* The last message of that name, "reply", or notification of that type since forget(); or NULL. */
const xmlNode *last(const char *name);
void forget(void);
/* The first of the attributes, given as for with(), that the element does not have so; or "". */
const char *mismatch(const xmlNode *element, const char *attributes);
#define expect_attributes(element, attributes) assert_string_equal(mismatch(element, attributes), "")
const xmlNode *below(const xmlNode *parent, const char *name);
const xmlNode *own_cib(void);
/* As it goes to the disk; valid until the next call. */
const struct stamp *own_stamp(void);

int shut_down(void **state);
#define manager_test(function) cmocka_unit_test_teardown(function, shut_down)

#endif
