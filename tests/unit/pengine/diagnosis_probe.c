/* diagnosis_probe CIB: the findings of every node and of every resource at any level, as XML. The attribute
 * "ends-as" says whether a resource is active after the simulated transition. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>

#include "pacemaker/common/xml/xml.h"
#include "pengine/diagnosis/diagnosis.h"
#include "pengine/simulate.h"

/* Anonymous instances are numbered again after the transition, so only their clones can be compared. */
static void add_findings(diagnosis_t *d, const pe_sched *after, const struct pe_rsc_vec *list,
                         xmlNode *report)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const pe_rsc *r = list->v[i], *later = pe_rsc_by_id(after, r->id);
        xmlNode *xml = diagnosis_add_finding(report, diagnosis_of_resource(d, r->id));

        if (r->variant == PE_PRIMITIVE) {
            xml_set(xml, "planned", role_text(r->assigned != NULL ? r->next : ROLE_STOPPED));
            xml_set_bool(xml, "promotable", pe_top(r)->promotable);
        }
        if (later != NULL && r->clone_number < 0 && r->variant != PE_GROUP && r->variant != PE_BUNDLE) {
            xml_set(xml, "ends-as", later->running.n > 0 ? "Started" : "Stopped");
        }
        add_findings(d, after, &r->children, report);
    }
}

int main(int argc, char **argv)
{
    g_autofree char *text = NULL;

    if (argc != 2 || !g_file_get_contents(argv[1], &text, NULL, NULL)) {
        return 64;
    }
    XML_AUTO xmlNode *cib = xml_parse_input(text, NULL), *copy = xml_copy(cib),
                     *report = xml_new("diagnosis");
    struct pe_input input = {.cib = cib, .now = {.epoch = MAX(pe_cib_time(cib), 0)}, .sanitized = true};
    diagnosis_t *d = diagnosis_new(&input);
    pe_sched *s = diagnosis_model(d), *after;

    xml_set_bool(report, "complete",
                 pe_simulate(&(struct pe_simulation){
                     .cib = copy, .model = s, .graph = s->graph, .now = input.now.epoch}));
    input.cib = copy;
    after = pe_unpack(&input);
    add_findings(d, after, &s->resources, report);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        diagnosis_add_finding(report, diagnosis_of_node(d, s->nodes.v[i]->name));
    }
    char *printed = xml_text(report);

    puts(printed);
    free(printed);
    pe_free(after);
    diagnosis_free(d);
    return 0;
}
