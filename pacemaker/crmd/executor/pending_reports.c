/* Operations that are pending when their node joins the DC (controller.md §5.7).
 *
 * 1. alpha demotes db, and the DC that has asked for that is lost.
 * 2. alpha joins the next DC, and reports db's last result as upstream does: it is promoted.
 * 3. It reports the demotion beside that result, in an element that upstream's programs do not read. Had the
 *    demotion replaced the result, upstream's scheduler would take db for stopped, and promote it on beta.
 * 4. A DC of Quorate reads that element, and waits for the demotion (transition/under_way.c).
 *
 * Nobody deletes the element before the next join. It names the result that the operation will overwrite, and
 * counts only while that result stands. So one change of the CIB records the new result and ends the wait. */
#include "pacemaker/crmd/executor/executor_private.h"

#define REPLACES "replaces"

static xmlNode *entry_replaced_by(const xmlNode *report)
{
    return xml_find(report->parent, "lrm_rsc_op", "id", text_or(xml_id(report), ""));
}

static const char *magic_of(const xmlNode *entry)
{
    return text_or(xml_get(entry, "transition-magic"), "");
}

void pending_report_add(xmlNode *resource, const xmlNode *op)
{
    xml_free(xml_find(resource, PENDING_REPORT, "id", xml_id(op)));

    xmlNode *report = xml_add(resource, PENDING_REPORT);

    xml_copy_attrs(report, op);
    xml_set(report, REPLACES, magic_of(entry_replaced_by(report)));
}

static void unfold(xmlNode *report)
{
    xmlNode *replaced = entry_replaced_by(report);

    if (same_text(xml_get(report, REPLACES), magic_of(replaced))) {
        xml_free(replaced);
        xml_unset(report, REPLACES);
        xml_copy_attrs(xml_add(report->parent, "lrm_rsc_op"), report);
    }
    xml_free(report);
}

void pending_reports_unfold(xmlNode *lrm)
{
    xml_foreach(resource, xml_first(lrm, "lrm_resources"), "lrm_resource") {
        for (xmlNode *report; (report = xml_first(resource, PENDING_REPORT)) != NULL;) {
            unfold(report);
        }
    }
}
