/* What a fence agent reads: the fencer's own lines never override a configured value (fencer.md §6.3). */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/xml/xml.h"
#include "lib/services/fence_agents.h"

#define BOTH "<parameter name='plug' obsoletes='port'/><parameter name='port' deprecated='1'/>"

/* declared: the metadata's parameters, NULL = no metadata. Blanks separate the lines of the other two. */
static void expect_input(const char *declared, const char *action, const char *configured,
                         const char *expected)
{
    g_autofree char *text = g_strdup_printf("<resource-agent><parameters>%s</parameters></resource-agent>",
                                            declared != NULL ? declared : "");
    XML_AUTO xmlNode *metadata = declared != NULL ? fence_agent_parse_metadata(text) : NULL;
    g_autoptr(GHashTable) params = g_hash_table_new(g_str_hash, g_str_equal);
    g_auto(GStrv) pairs = g_strsplit(configured, " ", -1);

    for (char **pair = pairs; *pair != NULL; pair++) {
        char *equals = strchr(*pair, '=');

        *equals = '\0';
        g_hash_table_insert(params, *pair, equals + 1);
    }
    fence_call_t call = {
        .agent = "fence_x", .metadata = metadata, .action = action, .target = "n1", .params = params};
    g_autofree char *refusal = NULL;
    g_autofree char *input = fence_agent_input(&call, &refusal);

    assert_string_equal(g_strchomp(g_strdelimit(input, "\n", ' ')), expected);
}

static void the_target_is_supplied(void **state)
{
    expect_input(BOTH, "off", "ip=a", "action=off nodename=n1 port=n1 ip=a");
    expect_input("<parameter name='plug'/>", "off", "", "action=off nodename=n1 plug=n1");
    expect_input("<parameter name='ip'>an <address></parameter><parameter name='plug'/>", "off", "",
                 "action=off nodename=n1 plug=n1");
    expect_input(BOTH, "off", "pcmk_host_argument=uuid", "action=off nodename=n1 uuid=n1");
    expect_input(BOTH, "off", "pcmk_host_argument=None", "action=off nodename=n1");
    expect_input(BOTH, "validate-all", "pcmk_host_argument=none", "action=validate-all nodename=n1 port=n1");
}

static void a_configured_target_stands_alone(void **state)
{
    static const char *const actions[] = {"off", "on", "reboot", "status", "validate-all"};

    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++) {
        g_autofree char *plug = g_strdup_printf("action=%s nodename=n1 plug=vm", actions[i]);
        g_autofree char *port = g_strdup_printf("action=%s nodename=n1 port=vm", actions[i]);

        expect_input(BOTH, actions[i], "plug=vm", plug);
        expect_input(BOTH, actions[i], "port=vm", port);
        expect_input(BOTH, actions[i], "pcmk_host_argument=plug port=vm", port);
    }
}

static void every_notation_links_names(void **state)
{
    expect_input("<parameter name='nodename' obsoletes='node_name'/>", "off", "node_name=pve",
                 "action=off port=n1 node_name=pve");
    expect_input(BOTH "<parameter name='vm' obsoletes='plug'/>", "off", "vm=a",
                 "action=off nodename=n1 vm=a");
    expect_input("<parameter name='domain'><deprecated><replaced-with name='port'/></deprecated></parameter>",
                 "off", "domain=a", "action=off nodename=n1 domain=a");
}

static void configured_lines_come_last(void **state)
{
    expect_input(NULL, "off", "plug=vm", "action=off nodename=n1 port=n1 plug=vm");
    expect_input("<parameter name='port'/>", "off", "domain=vm", "action=off nodename=n1 port=n1 domain=vm");
    expect_input("<parameter name='plug' obsoletes='port'/><parameter name='port' obsoletes='plug'/>", "off",
                 "plug=vm", "action=off nodename=n1 port=n1 plug=vm");
    expect_input(BOTH, "off", "plug=a port=b", "action=off nodename=n1 port=b plug=a");
}

static void dynamic_asks_for_the_target(void **state)
{
    expect_input(BOTH, "off", "port=dynamic", "action=off nodename=n1 port=n1");
    expect_input(BOTH, "off", "plug=Dynamic mode=dynamic", "action=off nodename=n1 port=n1 mode=dynamic");
    expect_input(BOTH, "off", "plug=dynamic port=vm", "action=off nodename=n1 port=vm");
}

static void a_line_break_adds_no_parameter(void **state)
{
    static const struct {
        const char *name, *value, *target, *alias;
        const char *refused; /* NULL: the agent runs, since that parameter is not for it */
    } cases[] = {
        {"password", "abc\nplug=other", "n1", NULL, "password"},
        {"password", "abc\r", "n1", NULL, "password"},
        {"a\nplug", "other", "n1", NULL, "a\\nplug"},
        {"pcmk_off_action", "off\nplug=other", "n1", NULL, "action"},
        {"pcmk_host_argument", "a\nplug", "n1", NULL, "a\\nplug"},
        {"ip", "a", "n1\nplug=other", NULL, "nodename"},
        {"ip", "a", "n1", "1\nplug=other", "port"},
        {"pcmk_host_list", "n1\nn2", "n1", NULL, NULL},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autoptr(GHashTable) params = g_hash_table_new(g_str_hash, g_str_equal);
        const fence_call_t call = {.agent = "fence_x",
                                   .action = "off",
                                   .target = cases[i].target,
                                   .alias = cases[i].alias,
                                   .params = params};
        g_autofree char *refusal = NULL;

        g_hash_table_insert(params, (char *)cases[i].name, (char *)cases[i].value);
        g_autofree char *input = fence_agent_input(&call, &refusal);

        assert_int_equal(input == NULL, cases[i].refused != NULL);
        assert_true(input != NULL || (strstr(refusal, cases[i].refused) && !strstr(refusal, "abc")));
    }
}

static void expect_description(const char *declaration, const char *printed, const char *expected)
{
    g_autofree char *text = NULL;
    g_autofree char *metadata =
        g_strdup_printf("%s<resource-agent shortdesc='%s'><longdesc>%s</longdesc><actions/></resource-agent>",
                        declaration, printed, printed);

    assert_int_equal(fence_agent_take_metadata("fence_x", &(proc_result_t){.out = metadata}, &text), 0);
    XML_AUTO xmlNode *read = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(xml_first(read, "actions"));
    assert_string_equal(xml_get(read, "shortdesc"), expected);
}

static void metadata_in_any_encoding_is_well_formed(void **state)
{
    expect_description("", "M\374ller", "M\\374ller");
    expect_description("", "\264\355\316\363 \355\243\272", "\\264\\355\\316\\363 \\355\\243\\272");
    expect_description("", "M\303\274ller", "M\303\274ller");
    expect_description("<?xml version='1.0' encoding='ISO-8859-1'?>", "M\374ller", "M\303\274ller");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_target_is_supplied),
        cmocka_unit_test(a_configured_target_stands_alone),
        cmocka_unit_test(every_notation_links_names),
        cmocka_unit_test(configured_lines_come_last),
        cmocka_unit_test(dynamic_asks_for_the_target),
        cmocka_unit_test(a_line_break_adds_no_parameter),
        cmocka_unit_test(metadata_in_any_encoding_is_well_formed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
