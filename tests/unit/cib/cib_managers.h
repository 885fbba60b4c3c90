/* For tests: several CIB managers in one process, joined by a virtual process group. */
#ifndef TESTS_CIB_MANAGERS_H
#define TESTS_CIB_MANAGERS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <glib.h>
#include "cib/cib_client.h"
#include "cib/replication/cib_core.h"
#include "cib/replication/stamp.h"
#include "cib/document/version.h"
#include "lib/common/results.h"

#define NODES 3

struct node {
    char name[8];
    cib_core_t *core;
    struct cib_env env;
    bool timer;
    unsigned timer_ms;
    struct cib_votes votes;
};

struct letter {
    int from;
    char *to; /* NULL = all */
    xmlNode *message;
};

static struct node nodes[NODES];
static GQueue group = G_QUEUE_INIT;
static GString *story;
static xmlNode *notified;    /* the last notification of a change */
static bool cut[NODES];      /* the node does not get what is sent to all */
static bool waits_for_disks; /* the replies to changes, as those for a tool */
static int last_call;

static void tell(const struct node *node, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void tell(const struct node *node, const char *format, ...)
{
    va_list args;

    g_string_append_printf(story, "%s ", node->name);
    va_start(args, format);
    g_string_append_vprintf(story, format, args);
    va_end(args);
    g_string_append_c(story, '\n');
}

static const char *attr(const xmlNode *message, const char *name)
{
    const char *value = xml_get(message, name);

    return value != NULL ? value : "-";
}

static void on_reply(void *arg, const char *client, const xmlNode *reply, bool sync)
{
    tell(arg, "replies to %s: %s %s%s", client, attr(reply, "cib_op"), attr(reply, "cib_rc"),
         sync ? " (sync)" : "");
    if (xml_get(reply, "cib_warning") != NULL) {
        tell(arg, "warns: %s", attr(reply, "cib_warning"));
    }
}

static int on_send(void *arg, const char *to, const xmlNode *message)
{
    const struct node *node = arg;
    struct letter *letter = g_new0(struct letter, 1);

    tell(node, "sends %s to %s", attr(message, "cib_op"), to != NULL ? to : "all");
    letter->from = (int)(node - nodes);
    letter->to = g_strdup(to);
    letter->message = xml_copy(message);
    g_queue_push_tail(&group, letter);
    return 0;
}

static void on_notify(void *arg, const char *type, const xmlNode *message)
{
    tell(arg, "notifies %s %s %s", type, attr(message, "cib_op"), attr(message, "cib_rc"));
    if (strcmp(type, CIB_NOTIFY_DIFF) == 0) {
        xml_free(notified);
        notified = xml_copy(message);
    }
}

static void on_write(void *arg)
{
    struct cib_version version = cib_version_of(cib_core_cib(((struct node *)arg)->core), 0);

    tell(arg, "writes %lld.%lld.%lld", version.admin_epoch, version.epoch, version.num_updates);
}

static void on_keep_replaced(void *arg, const xmlNode *cib, const char *by)
{
    tell(arg, "keeps epoch %s, replaced by %s", attr(cib, "epoch"), by);
}

static void on_timer(void *arg, unsigned ms)
{
    ((struct node *)arg)->timer_ms = ms;
    ((struct node *)arg)->timer = true;
}

static void on_arm_timer(void *arg, enum cib_timer timer, unsigned ms)
{
}

static void on_votes(void *arg, struct cib_votes *votes)
{
    *votes = ((struct node *)arg)->votes;
}

static uint64_t on_random(void *arg)
{
    static uint64_t drawn;

    return stamp_hash(++drawn, "draw");
}

static void on_options(void *arg)
{
    tell(arg, "reads its options again");
}

static void on_may_leave(void *arg)
{
    tell(arg, "may leave");
}

static const struct cib_core_ops ops = {
    .reply = on_reply,
    .send = on_send,
    .notify = on_notify,
    .write = on_write,
    .arm_digest_timer = on_timer,
    .arm_timer = on_arm_timer,
    .votes = on_votes,
    .random = on_random,
    .options_changed = on_options,
    .may_leave = on_may_leave,
    .keep_replaced = on_keep_replaced,
};

static int refuse_bogus(void *arg, xmlNode *cib)
{
    (void)arg;
    return xml_first(xml_first(xml_first(cib, "configuration"), "resources"), "bogus") != NULL
               ? -PCMK_ERR_SCHEMA_VALIDATION
               : 0;
}

static long long seconds;

static long long monotonic_seconds(void *arg)
{
    (void)arg;
    return seconds;
}

static int setup(void **state)
{
    (void)state;
    seconds = 0;
    story = g_string_new(NULL);
    memset(cut, 0, sizeof(cut));
    for (int i = 0; i < NODES; i++) {
        memset(&nodes[i], 0, sizeof(nodes[i]));
        g_snprintf(nodes[i].name, sizeof(nodes[i].name), "n%d", i + 1);
        nodes[i].env.validate = refuse_bogus;
        nodes[i].env.monotonic_seconds = monotonic_seconds;
        nodes[i].core = cib_core_new(nodes[i].name, &ops, &nodes[i], &nodes[i].env, cib_empty(0), 0);
    }
    return 0;
}

static void letter_free(struct letter *letter)
{
    g_free(letter->to);
    xml_free(letter->message);
    g_free(letter);
}

static int teardown(void **state)
{
    (void)state;
    while (group.length > 0) {
        letter_free(g_queue_pop_head(&group));
    }
    for (int i = 0; i < NODES; i++) {
        cib_core_free(nodes[i].core);
    }
    g_clear_pointer(&notified, xml_free);
    g_string_free(story, TRUE);
    return 0;
}

static void deliver_next(void)
{
    struct letter *letter = g_queue_pop_head(&group);

    for (int i = 0; i < NODES; i++) {
        XML_AUTO xmlNode *copy = NULL;

        if (letter->to != NULL ? strcmp(letter->to, nodes[i].name) != 0 : cut[i]) {
            continue;
        }
        copy = xml_copy(letter->message);
        cib_core_peer_message(nodes[i].core, nodes[letter->from].name, copy);
    }
    letter_free(letter);
}

/* Deliver everything that was sent, in one order to all. */
static void deliver(void)
{
    while (!g_queue_is_empty(&group)) {
        deliver_next();
    }
}

static void request(int node, const char *op, const char *section, const char *data, const char *more)
{
    bool plain = (more == NULL || strstr(more, "cib_callopt") == NULL);
    char *text = g_strdup_printf("<cib_command t='cib' cib_op='%s' cib_callid='1' %s cib_clientid='c' "
                                 "cib_clientname='test' %s><cib_calldata>%s</cib_calldata></cib_command>",
                                 op, plain ? "cib_callopt='0'" : "", more != NULL ? more : "",
                                 data != NULL ? data : "");
    XML_AUTO xmlNode *message = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(message);
    xml_set(message, "cib_section", section);
    g_free(text);
    if (waits_for_disks) {
        xml_set_int(message, "cib_callid", ++last_call);
        cib_core_ask(message);
    }
    cib_core_request(nodes[node].core, message, true);
}

static inline void expect_story(const char *expected)
{
    assert_string_equal(story->str, expected);
    g_string_truncate(story, 0);
}

static inline void expect_equal_copies(void)
{
    char *first = cib_digest(cib_core_cib(nodes[0].core), CRM_FEATURE_SET, SPELLING_2_1_5);

    for (int i = 1; i < NODES; i++) {
        char *other = cib_digest(cib_core_cib(nodes[i].core), CRM_FEATURE_SET, SPELLING_2_1_5);

        assert_string_equal(first, other);
        free(other);
    }
    free(first);
}

#define story_test(function) cmocka_unit_test_setup_teardown(function, setup, teardown)

#endif
