/* Prints the advice for a CIB on a made-up node, as <result><advice .../></result>.
 * usage: advice_probe CIB HOST, both XML text. HOST is <host node= quorum-decides=> with
 * <resource-agent name=> for each installed agent and <unit name= enabled= start= stop=> for each unit. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "analysis/advice/advice.h"
#include "lib/common/xml/xml.h"

static char *metadata(void *host, const pe_rsc *r)
{
    const xmlNode *agent = xml_find(host, "resource-agent", "name", r->type);
    char *body = agent != NULL ? xml_text(agent) : NULL;
    char *text =
        g_strconcat("<?xml version='1.0'?><!DOCTYPE resource-agent SYSTEM 'ra-api-1.dtd'>", body, NULL);

    free(body);
    return text;
}

static bool installed(void *host, const pe_rsc *r)
{
    return xml_find(host, NULL, "name", r->type) != NULL;
}

static const char *fault(void *host, const pe_rsc *r, bool *is_fatal)
{
    *is_fatal = true;
    return xml_get(xml_find(host, NULL, "name", r->type), "fault");
}

static char **agents(void *host, const pe_rsc *r)
{
    GPtrArray *names = g_ptr_array_new();

    (void)r;
    xml_foreach(agent, host, NULL) {
        g_ptr_array_add(names, g_strdup(xml_get(agent, "name")));
    }
    g_ptr_array_add(names, NULL);
    return (char **)g_ptr_array_free(names, FALSE);
}

static bool reads(void *host, const pe_rsc *r, const char *parameter)
{
    return g_strcmp0(xml_get(xml_find(host, NULL, "name", r->type), "reads"), parameter) == 0;
}

static bool unit(void *host, const char *name, struct advice_unit *unit)
{
    const xmlNode *xml = xml_find(host, "unit", "name", name);

    *unit = (struct advice_unit){xml_get_true(xml, "enabled"), xml_get_unsigned(xml, "start"),
                                 xml_get_unsigned(xml, "stop"), g_strdup(xml_get(xml, "missing-program"))};
    return xml != NULL;
}

static bool lacks_secret(void *host, const char *resource, const char *parameter)
{
    return g_strcmp0(xml_get(xml_find(host, "secret", "resource", resource), "name"), parameter) != 0;
}

static bool quorum_decides(void *host)
{
    return xml_get_true(host, "quorum-decides");
}

int main(int argc, char **argv)
{
    XML_AUTO xmlNode *cib = argc == 3 ? xml_parse(argv[1], NULL) : NULL;
    XML_AUTO xmlNode *host = argc == 3 ? xml_parse(argv[2], NULL) : NULL;
    XML_AUTO xmlNode *result = xml_new("result");

    if (cib == NULL || host == NULL) {
        return 2;
    }
    pe_sched *s = pe_schedule(&(struct pe_input){.cib = cib, .now = {.epoch = time(NULL)}});
    struct advice_input input = {
        .cib = cib,
        .model = s,
        .host = {xml_get(host, "node"), metadata, installed, fault, agents, reads, unit, lacks_secret,
                 quorum_decides, host},
    };
    g_autoptr(GPtrArray) all = advice_for(&input);

    for (guint i = 0; i < all->len; i++) {
        const struct advice *advice = g_ptr_array_index(all, i);
        xmlNode *xml = xml_add(result, "advice");

        xml_set(xml, "id", advice->id);
        xml_set(xml, "subject", advice->subject);
        xml_set(xml, "text", advice->text);
        xml_set(xml, "remedy", advice->remedy);
    }
    char *text = xml_text(result);

    puts(text);
    free(text);
    pe_free(s);
    return 0;
}
