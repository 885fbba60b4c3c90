/* quorate-web-cib: the cluster's own rules, for the scripts of the web view. It reads a CIB from standard
 * input, and prints a changed one.
 *
 *   judge             adds is-true to each nvpair
 *   cleanup RESOURCE  as it would be after crm_resource --cleanup
 *   confirm NODE      as it would be after stonith_admin --confirm */
#include "config.h"

#include <stdio.h>

#include "pacemaker/common/daemon/local_time.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"
#include "pengine/diagnosis/remedy.h"

static void judge(xmlNode *xml)
{
    if (xml_is(xml, "nvpair")) {
        xml_set_bool(xml, "is-true", xml_get_true(xml, "value"));
    }
    xml_foreach(child, xml, NULL) {
        judge(child);
    }
}

static bool apply(struct remedy remedy, xmlNode *cib)
{
    XML_AUTO xmlNode *before = xml_copy(cib);
    pe_sched *model = pe_unpack(&(struct pe_input){.cib = before, .now = local_time_now()});
    bool is_known = remedy.node == NULL || pe_node_by_name(model, remedy.node) != NULL;

    if (is_known) {
        remedy_apply(&remedy, cib, model);
    } else {
        g_printerr("The cluster has no node %s.\n", remedy.node);
    }
    pe_free(model);
    return is_known;
}

static xmlNode *read_cib(void)
{
    g_autofree char *text = NULL;
    g_autofree char *error = NULL;
    size_t size = 0;
    xmlNode *cib = getdelim(&text, &size, '\0', stdin) > 0 ? xml_parse_input(text, &error) : NULL;

    if (cib == NULL) {
        g_printerr("The CIB cannot be read: %s\n", text_or(error, "it is empty"));
    }
    return cib;
}

int main(int argc, char **argv)
{
    bool cleans_up = argc == 3 && same_text(argv[1], "cleanup");
    bool confirms = argc == 3 && same_text(argv[1], "confirm");

    if (!cleans_up && !confirms && !(argc == 2 && same_text(argv[1], "judge"))) {
        g_printerr("usage: quorate-web-cib judge | cleanup RESOURCE | confirm NODE <CIB\n");
        return CRM_EX_USAGE;
    }
    XML_AUTO xmlNode *cib = read_cib();

    if (cib == NULL) {
        return CRM_EX_DATAERR;
    }
    if (cleans_up) {
        apply((struct remedy){REMEDY_CLEANUP, .resource = argv[2]}, cib);
    } else if (!confirms) {
        judge(cib);
    } else if (!apply((struct remedy){REMEDY_CONFIRM, .node = argv[2]}, cib)) {
        return CRM_EX_NOSUCH;
    }
    g_autofree char *text = xml_text(cib);

    return puts(text) >= 0 && fflush(stdout) == 0 ? CRM_EX_OK : CRM_EX_IOERR;
}
