/* diagnosis_probe CIB [LIVE]: the findings of every node and of every resource at any level, as XML. The
 * attribute "ends-as" says whether a resource is active after the simulated transition. LIVE is an element
 * that stands in for the daemons; with the attribute "foresee" the remedies have their effects.
 * diagnosis_probe --codes: the table of codes. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/diagnosis/causes.h"
#include "analysis/diagnosis/diagnosis.h"
#include "analysis/diagnosis/fence_survey.h"
#include "analysis/plan/effects.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pengine/simulate.h"

/* A hash of where the scheduler has found the primitives, whichever instances it has given them to. */
static unsigned reading_of(const pe_rsc *r)
{
    unsigned sum = 0;

    for (uint32_t i = 0; r->variant == PE_PRIMITIVE && i < r->running.n; i++) {
        const pe_node *n = r->running.v[i];

        sum += g_str_hash(xml_id(r->xml)) *
               (g_str_hash(n->name) + n->online + 2U * n->unclean + 4U * r->blocked);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        sum += reading_of(r->children.v[i]);
    }
    return sum;
}

/* Anonymous instances are numbered again after the transition, so only their clones can be compared. */
static void add_findings(diagnosis_t *d, const pe_sched *after, const struct pe_rsc_vec *list,
                         xmlNode *report)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const pe_rsc *r = list->v[i], *later = pe_rsc_by_id(after, r->id);
        xmlNode *xml = diagnosis_add_finding(report, diagnosis_of_resource(d, r->id));

        if (!same_text(xml_id(xml), r->id)) { /* an orphan has the name that stands for a clone */
            continue;
        }
        xml_set_int(xml, "read-as", reading_of(r));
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

static bool dc_is_idle(void *live)
{
    return xml_get_true(live, "idle");
}

static struct diagnosis_fencings fencings(void *live, const char *node)
{
    (void)node;
    return (struct diagnosis_fencings){xml_int_or(live, "fenced", 0),
                                       (unsigned)xml_get_unsigned(live, "failed-fencings"),
                                       xml_get(live, "words"),
                                       xml_get_true(live, "pending"),
                                       xml_get_true(live, "silent-fencer"),
                                       xml_get_unsigned(live, "unfencings"),
                                       xml_get(live, "words"),
                                       xml_get_true(live, "no-device")};
}

static const struct diagnosis_quorum *quorum(void *live)
{
    static struct diagnosis_peer peer;
    static struct diagnosis_quorum told;

    peer = (struct diagnosis_peer){"b", "link 0 (192.0.2.2)", xml_get_unsigned(live, "peer-version")};
    told = (struct diagnosis_quorum){1,
                                     (unsigned)xml_get_unsigned(live, "needed"),
                                     2,
                                     xml_get_true(live, "two-node"),
                                     xml_get_true(live, "waits"),
                                     xml_get_true(live, "device"),
                                     xml_get_true(live, "rejects"),
                                     1,
                                     (char *)xml_get(live, "loopback"),
                                     &peer,
                                     1};
    return told.needed > 0 ? &told : NULL;
}

static const xmlNode *awaited(void *live)
{
    return live;
}

static void add_word(xmlNode *report, const char *name, const char *word)
{
    xml_setf(report, name, "%s %s", xml_get(report, name) != NULL ? xml_get(report, name) : "", word);
}

/* What a remedy must not make worse: "interrupted", "fenceable" and "ends-twice" are lists of names. */
static void note_event(void *report, const struct pe_event *event)
{
    g_autofree char *key = event->kind == PE_EVENT_RESOURCE
                               ? g_strdup_printf("%s_%s_0", event->rsc, event->task)
                               : g_strdup(event->task); /* a stop that fencing implies */

    if (g_str_has_suffix(key, "_stop_0") || g_str_has_suffix(key, "_demote_0")) {
        *strrchr(key, '_') = '\0';
        *strrchr(key, '_') = '\0';
        add_word(report, "interrupted", g_strdelimit(key, ":", '\0'));
    }
}

static void note_fenceable(xmlNode *report, pe_sched *s)
{
    fence_survey_t *survey = fence_survey_as_configured(s, NULL, NULL);

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (fence_ask_if_lost(survey, s->nodes.v[i]->name, AGENTS_WORK)->is_fenced) {
            add_word(report, "fenceable", s->nodes.v[i]->name);
        }
    }
    fence_survey_free(survey);
}

static void note_twice(xmlNode *report, const char *name, const struct pe_rsc_vec *list)
{
    for (uint32_t i = 0; i < list->n; i++) {
        if (list->v[i]->variant == PE_PRIMITIVE && !list->v[i]->orphan && list->v[i]->clone_number < 0 &&
            list->v[i]->sound_on.n > 1) {
            add_word(report, name, list->v[i]->id);
        }
        note_twice(report, name, &list->v[i]->children);
    }
}

int main(int argc, char **argv)
{
    g_autofree char *text = NULL;

    if (argc == 2 && strcmp(argv[1], "--codes") == 0) {
        for (enum pe_why why = 0; why < WHY_COUNT; why++) {
            const struct cause *row = cause_row(why);

            printf("%s\t%s\t%s\t%s\t%s\n", text_or(row->code, ""), text_or(row->recorded, ""),
                   text_or(row->loss, ""), text_or(row->is, ""), text_or(row->was, ""));
        }
        return 0;
    }
    if (argc < 2 || !g_file_get_contents(argv[1], &text, NULL, NULL)) {
        return 64;
    }
    XML_AUTO xmlNode *cib = xml_parse_input(text, NULL), *copy = xml_copy(cib),
                     *report = xml_new("diagnosis");
    struct pe_input input = {.cib = cib, .now = {.epoch = MAX(pe_cib_time(cib), 0)}, .sanitized = true};
    diagnosis_t *d = diagnosis_new(&input);
    pe_sched *s = diagnosis_model(d), *after;
    XML_AUTO xmlNode *live = xml_parse(argc > 2 ? argv[2] : "<live/>", NULL);

    diagnosis_consult(d, &(struct diagnosis_live){dc_is_idle, fencings, quorum, awaited, live});
    foresee_remedies(d, xml_get_true(live, "foresee"));
    note_fenceable(report, s);
    note_twice(report, "twice", &s->resources);
    xml_set_bool(report, "complete",
                 pe_simulate(&(struct pe_simulation){.cib = copy,
                                                     .model = s,
                                                     .graph = s->graph,
                                                     .now = input.now.epoch,
                                                     .delete_histories = true,
                                                     .event = note_event,
                                                     .arg = report}));
    input.cib = copy;
    after = pe_unpack(&input);
    note_twice(report, "ends-twice", &after->resources);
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
