/* When the controller asks agents for their metadata. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "lib/services/agents.h"
#include "pacemaker/crmd/daemon/shell.h"

static struct shell shell;
static char version[16]; /* what the agent says now */
static char answers[256];
static unsigned answered;

/* ---- in place of the agent and the core ---- */

const char *cluster_local_name(const cluster_t *cluster)
{
    return "alpha";
}

/* This agent fails without the names of its node and its resource. */
int rsc_get_metadata_of(const char *rsc_id, const char *standard, const char *provider, const char *type,
                        const char *node, unsigned timeout_ms, char **output)
{
    bool has_names = g_strcmp0(node, "alpha") == 0 && g_strcmp0(rsc_id, "ip") == 0;

    *output = version[0] != '\0' && has_names ? g_strdup(version) : NULL;
    return *output ? 0 : -EIO;
}

void crmd_metadata_done(crmd_t *c, unsigned cookie, const char *text)
{
    size_t used = strlen(answers);

    snprintf(answers + used, sizeof(answers) - used, "%u:%s ", cookie, text ? text : "none");
    answered++;
}

/* ---- tests ---- */

/* Asks so many times at once; the answers. */
static const char *ask(unsigned times)
{
    const struct lrmd_rsc_info info = {
        .id = (char[]){"ip"},
        .class = (char[]){"ocf"},
        .provider = (char[]){"heartbeat"},
        .type = (char[]){"IPaddr2"},
    };

    answered = 0;
    answers[0] = '\0';
    for (unsigned cookie = 1; cookie <= times; cookie++) {
        shell_metadata(&shell, cookie, &info);
    }
    assert_int_equal(answered, 0); /* never before the question has returned */
    while (answered < times) {
        g_main_context_iteration(NULL, TRUE);
    }
    return answers;
}

static void agent_says(const char *text)
{
    snprintf(version, sizeof(version), "%s", text);
}

static int begin(void **state)
{
    shell.cluster = (cluster_t *)&shell; /* never looked into */
    shell.agents = shell_agents_new();
    return 0;
}

static int end(void **state)
{
    g_hash_table_destroy(shell.agents);
    return 0;
}

static void an_answer_serves_only_those_who_wait_for_it(void **state)
{
    agent_says("one");
    assert_string_equal(ask(3), "1:one 2:one 3:one ");
    agent_says("two");
    assert_string_equal(ask(2), "1:two 2:two ");
}

static void a_failure_is_not_remembered(void **state)
{
    agent_says("");
    assert_string_equal(ask(2), "1:none 2:none ");
    agent_says("one");
    assert_string_equal(ask(1), "1:one ");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(an_answer_serves_only_those_who_wait_for_it, begin, end),
        cmocka_unit_test_setup_teardown(a_failure_is_not_remembered, begin, end),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
