/* The list reads records whose events have missing, empty and wrong attributes. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "tools/incidents/node_facts.h"

#define SEEDS 500
#define EVENTS 60
#define PLACE " node='a' resource='db' "

static const struct {
    const char *line, *required;
} samples[] = {
    {"<done" PLACE "task='stop' took='20' call='1' dc='upstream'/>", "at node resource"},
    {"<failed" PLACE "task='stop' result='error' reason='r' output='o'/>", "at node resource"},
    {"<down" PLACE "well='3' clone='true' role='promoted'/>", "at node resource"},
    {"<down" PLACE "/>", "at node resource"},
    {"<on-fail" PLACE "task='stop' value='block'/>", "at node resource task value"},
    {"<up" PLACE "seen-since='1'/>", "at node resource"},
    {"<reason" PLACE "plan='move' follows='db' text='t' planned='true' after='0.1' version='0.2'/>",
     "at node resource text"},
    {"<found" PLACE "unit='u'/>", "at node resource"},
    {"<lost node='a' written-off='true' given-up='true'/>", "at node"},
    {"<deleted resource='db'/>", "at resource"},
    {"<multiple resource='db' nodes='a and b'/>", "at resource nodes"},
    {"<lost node='a' locks='true' shutdown='900' remote='false'/>", "at node"},
    {"<recovery node='a' took='2000' unnoticed='4' watched='false'/>", "at node"},
    {"<left node='a'/>", "at node"},
    {"<joined node='a'/>", "at node"},
    {"<fencing node='a' action='off' failed='false' by='b' why='w' asked='1000'/>", "at node"},
    {"<fencing node='b' action='off' client='c.1' origin='a' own='true' late='true'/>", "at node"},
    {"<no-quorum/>", "at"},
    {"<done" PLACE "task='start' role='started' transition='1:a' told='true' guest='true'/>",
     "at node resource"},
    {"<done node='b' resource='db' task='promote' role='promoted' clone='true' transition='1:a'/>",
     "at node resource"},
    {"<failed node='b' resource='a' task='probe' cib='1 2 3' others='true'/>", "at node resource"},
    {"<holds" PLACE "role='promoted' call='4'/>", "at node resource"},
    {"<lost node='a' members='b' quorum='true' offline='true' asked='990'><holds at='1'" PLACE
     "starting='true' call='9'/></lost>",
     "at node"},
    {"<begin node='a' boot='1' since='990' late='true'/>", "at node"},
    {"<members members='a b' quorum='true' ahead='5'/>", "at"},
    {"<break/>", "at"},
    {"<change version='0.2' user='u' client='c' origin='a' more='1'><part text='p'/></change>", "at"},
    {"<gap end='1100' open='false'/>", "at end"},
    {"<cluster name='c' version='0.1' resources='1'/>", "at version"},
    {"<fact kind='heard' node='a' peer='b' number='1' text='t' state='up' alive='990'/>", "at kind"},
    {"<fact kind='heard' node='b' peer='a' interface='i' state='down' sbd='true' unwritten='999'/>",
     "at kind"},
};

static const char *time_text(long long epoch, char out[48])
{
    g_snprintf(out, 48, "today %lld", epoch);
    return out;
}

static xmlNode *sample(size_t i, long long at)
{
    xmlNode *line = xml_parse(samples[i].line, NULL);

    xml_set_int(line, "at", at);
    return line;
}

/* value NULL: the attribute is missing. */
static bool is_damaged_with(const xmlNode *whole, const char *name, const char *value)
{
    XML_AUTO xmlNode *line = xml_copy(whole);
    incident_list_t *list = incident_list_new(time_text);

    xml_unset(line, name);
    xml_set(line, name, value);
    incident_list_add(list, line);
    unsigned damaged = incident_list_damaged(list);

    incident_list_free(list);
    return damaged > 0;
}

static void test_line_without_a_required_attribute_is_damaged(void **state)
{
    for (size_t i = 0; i < G_N_ELEMENTS(samples); i++) {
        XML_AUTO xmlNode *line = sample(i, 1000);
        g_auto(GStrv) required = g_strsplit(samples[i].required, " ", -1);

        for (const xmlAttr *a = line->properties; a != NULL; a = a->next) {
            const char *name = (const char *)a->name;
            bool is_required = g_strv_contains((const char *const *)required, name);

            assert_int_equal(is_damaged_with(line, name, NULL), is_required);
            assert_true(!is_required || is_damaged_with(line, name, ""));
        }
        assert_true(is_damaged_with(line, "at", "soon"));
        assert_true(is_damaged_with(line, "at", "-5"));
        assert_false(is_damaged_with(line, "of-a-later-release", "x"));
    }
}

static xmlNode *random_line(GRand *random, long long at)
{
    static const char *const values[] = {NULL, NULL, "", "b", "on", "true", "0", "-7", "9223372036854775807"};
    XML_AUTO xmlNode *whole = sample(g_rand_int(random) % G_N_ELEMENTS(samples), at);
    xmlNode *line = xml_copy(whole);

    if (g_rand_int(random) % 8 != 0) { /* else it is of an earlier release */
        xml_set_int(line, "tick", at * 1000);
        xml_set(line, "witness", g_rand_boolean(random) ? "a" : "b");
    }
    if (xml_is(line, "fact")) {
        xml_set(line, "kind", node_fact_name(g_rand_int(random) % FACT_KINDS));
    }
    for (const xmlAttr *a = whole->properties; a != NULL; a = a->next) {
        if (g_rand_int(random) % 8 == 0) {
            xml_unset(line, (const char *)a->name);
            xml_set(line, (const char *)a->name, values[g_rand_int(random) % G_N_ELEMENTS(values)]);
        }
    }
    return line;
}

/* Of the whole list, a node and a resource. Takes the list. To free(). */
static char *reports_of(incident_list_t *list)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);
    XML_AUTO xmlNode *all = xml_new("reports");

    g_hash_table_add(ids, (char *)"db");
    incident_list_finish(list);
    xml_add_taken(all,
                  incident_list_report(list, &(struct incident_filter){.to = G_MAXINT64, .limit = EVENTS}));
    incident_list_begin_at(list, incident_list_cluster_begin(list));
    xml_add_taken(all, incident_list_about(list, &(struct incident_subject){"a", NULL}, 2000));
    xml_add_taken(all, incident_list_about(list, &(struct incident_subject){"db", ids}, 2000));
    incident_list_free(list);
    return xml_text(all);
}

static void test_random_record_reads_as_without_its_damaged_lines(void **state)
{
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        g_autoptr(GRand) random = g_rand_new_with_seed(seed);
        incident_list_t *all = incident_list_new(time_text), *sound = incident_list_new(time_text);
        long long at = 1000;

        for (unsigned i = 0; i < EVENTS; i++, at += g_rand_int_range(random, -5, 25)) {
            XML_AUTO xmlNode *line = random_line(random, at);
            unsigned before = incident_list_damaged(all);

            incident_list_add(all, line);
            if (incident_list_damaged(all) == before) {
                incident_list_add(sound, line);
            }
        }
        assert_true(incident_list_damaged(all) > 0 && incident_list_damaged(all) < EVENTS);
        char *text = reports_of(all), *expected = reports_of(sound);

        if (strcmp(text, expected) != 0 || strstr(text, "(null)") != NULL) {
            fail_msg("seed %u: %s", seed, text);
        }
        free(text);
        free(expected);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_line_without_a_required_attribute_is_damaged),
        cmocka_unit_test(test_random_record_reads_as_without_its_damaged_lines),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
