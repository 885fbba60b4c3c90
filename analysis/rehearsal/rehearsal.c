/* The rehearsal of a cluster: what is prepared once, and the report. */
#include "analysis/rehearsal/rehearsal.h"

#include <string.h>

#include "lib/common/xml/xml.h"
#include "pengine/unpack/unpack.h"
#include "analysis/rehearsal/rehearsal_parts.h"
#include "lib/common/config/history_entry.h"

/* ---- durations ---- */

static void record_durations(rehearsal_t *r, const struct pe_history *history)
{
    pe_foreach_entry(op, history) {
        bool counts = task_is_move(op->task) && op->rc == OCF_OK && history->rsc != NULL;
        int64_t ms = counts ? int_parse(xml_get(op->xml, "exec-time"), 0) : 0;

        if (ms > 0) {
            char *key = duration_key(history->rsc, op->task_text);
            gpointer known = g_hash_table_lookup(r->durations, key);

            g_hash_table_replace(
                r->durations, key,
                GUINT_TO_POINTER(MAX(GPOINTER_TO_UINT(known), (guint)MIN(ms, INT32_MAX / 4))));
        }
    }
}

/* ---- what a status begins with ---- */

/* Most of a large status says that a resource was looked for on a node and is not there. Without it the same
 * is decided, in a fraction of the time, when nothing is probed. Promotion scores count only where an
 * instance was probed. */
static bool says_little(const rehearsal_t *r, const struct pe_history *history)
{
    const struct history_entry *op = history->entries;
    const pe_rsc *rsc;

    if (history->n != 1 || history->rsc == NULL || op->task != TASK_MONITOR || op->rc != OCF_NOT_RUNNING ||
        entry_strictly(op).status != EXEC_DONE) {
        return false;
    }
    rsc = pe_rsc_by_id(r->present, history->rsc);
    return rsc != NULL && !rsc->is_conn && pe_outer(rsc)->variant <= PE_GROUP;
}

/* The same for attributes of successful operations, when definitions are not compared. */
static bool is_needless(const char *attribute)
{
    static const char *const needless[] = {
        "crm-debug-origin", "crm_feature_set",  "exec-time",        "queue-time",        "op-digest",
        "op-secure-params", "op-secure-digest", "op-force-restart", "op-restart-digest",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(needless); i++) {
        if (strcmp(attribute, needless[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void add_history(const rehearsal_t *r, xmlNode *list, const struct pe_history *original)
{
    xmlNode *history = xml_add(list, "lrm_resource");

    xml_copy_attrs(history, original->xml);
    pe_foreach_entry(op, original) {
        bool all = !r->as_configured || op->rc != OCF_OK;
        xmlNode *entry = xml_add(history, "lrm_rsc_op");
        xmlAttr *last = NULL;

        for (const xmlAttr *a = op->xml->properties; a != NULL; a = a->next) {
            if (all || !is_needless((const char *)a->name)) {
                xml_append_attr(entry, &last, (const char *)a->name, xml_attr_value(a));
            }
        }
    }
}

static void add_state(rehearsal_t *r, const xmlNode *original)
{
    const struct pe_history_vec *histories = pe_histories(r->present, original);
    xmlNode *state = xml_add(r->states, "node_state");

    xml_copy_attrs(state, original);
    xml_foreach(part, original, NULL) {
        xmlNode *lrm, *list;

        if (!xml_is(part, "lrm")) {
            xml_add_copy(state, part);
            continue;
        }
        lrm = xml_add(state, "lrm");
        xml_copy_attrs(lrm, part);
        list = xml_add(lrm, "lrm_resources");
        for (uint32_t i = 0; i < histories->n; i++) {
            const struct pe_history *history = histories->v[i];

            record_durations(r, history);
            if (!says_little(r, history)) {
                add_history(r, list, history);
            }
        }
    }
}

/* The other claims say what the history says, and are released when that changes. */
static void add_doubted_claims(rehearsal_t *r, const xmlNode *original)
{
    xmlNode *claims = xml_add(r->states, "claims");

    xml_copy_attrs(claims, original);
    for (uint32_t i = 0; i < r->present->doubts.n; i++) {
        const xmlNode *claim = r->present->doubts.v[i].claim;

        /* the others stand for node attributes */
        if (claim->parent == original && (i == 0 || claim != r->present->doubts.v[i - 1].claim)) {
            xml_add_copy(claims, claim);
        }
    }
}

static void prepare_states(rehearsal_t *r)
{
    r->states = xml_add(r->work, "states");
    xml_foreach(part, xml_first(r->cib, "status"), NULL) {
        if (xml_is(part, "node_state")) {
            add_state(r, part);
        } else if (xml_is(part, "claims")) {
            add_doubted_claims(r, part);
        } else {
            xml_add_copy(r->states, part);
        }
    }
}

/* ---- the cluster as it is ---- */

static void find_nodes(rehearsal_t *r)
{
    r->nodes = g_ptr_array_new();
    for (uint32_t i = 0; i < r->present->nodes.n; i++) {
        pe_node *n = r->present->nodes.v[i];

        if (n->type == PE_MEMBER) {
            r->members++;
            r->online += n->online;
        }
        if (pe_clean(n)) {
            g_ptr_array_add(r->nodes, n);
        }
    }
}

static void find_services(rehearsal_t *r)
{
    r->services = services_of(r->present);
    r->places = g_new0(struct places, r->services->len + 1);
    r->numbers = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < r->services->len; i++) {
        const pe_rsc *service = g_ptr_array_index(r->services, i);

        r->places[i] = lasting_places(r->texts, places_of(service, r->present));
        g_hash_table_insert(r->numbers, (char *)service->id, GUINT_TO_POINTER(i + 1));
    }
}

rehearsal_t *rehearsal_new(const struct rehearsal_input *input)
{
    rehearsal_t *r = g_new0(rehearsal_t, 1);
    struct pe_input present = {.cib = input->cib, .now = input->now, .sanitized = input->sanitized};

    r->settled = input->may_settle && records_nothing(input->cib);
    r->cib = present.cib = r->settled ? settled_copy(input->cib, input->now, input->sanitized) : input->cib;
    r->now = input->now;
    r->sanitized = input->sanitized;
    r->quorum = input->quorum;
    r->votes = input->votes;
    r->consult = input->consult;
    r->arg = input->arg;
    r->texts = g_string_chunk_new(4096);
    r->nowhere.v = g_array_new(FALSE, FALSE, sizeof(struct place));
    r->present = input->model != NULL && !r->settled ? input->model : pe_unpack(&present);
    if (input->model != NULL && r->settled) {
        pe_free(input->model);
    }
    r->present->hooks = (struct pe_hooks){0}; /* whoever made it has said what there is to say */
    r->durations = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    r->fencing = fence_survey_new(r->present);
    r->sbd = sbd_form_of(r->cib, r->now);
    find_nodes(r);
    find_services(r);
    r->as_configured = pe_all_as_configured(r->present);
    r->work = xml_new("cib");
    xml_intern_names(r->work);
    xml_copy_attrs(r->work, r->cib);
    xml_add_copy(r->work, xml_first(r->cib, "configuration"));
    prepare_states(r);
    xmlNodeSetName(xml_add_copy(r->work, r->states), BAD_CAST "status");
    r->touched = g_hash_table_new(g_str_hash, g_str_equal);
    look_at_present(r);
    return r;
}

static void free_places(struct places *places, guint n)
{
    for (guint i = 0; i < n; i++) {
        places_free(&places[i]);
    }
    g_free(places);
}

void rehearsal_free(rehearsal_t *r)
{
    free_places(r->places, r->services->len);
    g_ptr_array_unref(r->services);
    g_ptr_array_unref(r->nodes);
    g_hash_table_unref(r->numbers);
    g_hash_table_unref(r->durations);
    g_hash_table_unref(r->touched);
    g_string_chunk_free(r->texts);
    places_free(&r->nowhere);
    fence_survey_free(r->fencing);
    xml_free(r->work);
    xml_free(r->findings);
    g_free(r->conditions);
    pe_free(r->present);
    if (r->settled) {
        xml_free(r->cib);
    }
    g_free(r);
}

size_t rehearsal_nodes(const rehearsal_t *r)
{
    return r->nodes->len;
}

const char *rehearsal_node(const rehearsal_t *r, size_t i)
{
    return ((const pe_node *)g_ptr_array_index(r->nodes, i))->name;
}

const char *rehearsal_find_node(const rehearsal_t *r, const char *name)
{
    const pe_node *n = pe_node_by_name(r->present, name);

    return n != NULL && g_ptr_array_find(r->nodes, n, NULL) ? n->name : NULL;
}

bool failure_loses(const struct rehearsal_failure *what, const char *node)
{
    for (size_t i = 0; i < what->n_nodes; i++) {
        if (strcmp(what->nodes[i], node) == 0) {
            return true;
        }
    }
    return false;
}

bool rehearsal_has_ticket(const rehearsal_t *r, const char *ticket)
{
    xml_foreach(constraint, xml_first(xml_first(r->cib, "configuration"), "constraints"), "rsc_ticket") {
        if (g_strcmp0(xml_get(constraint, "ticket"), ticket) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- the report ---- */

static void assume(xmlNode *report, const char *text)
{
    xml_set(xml_add(report, "assumption"), "text", text);
}

/* One without which the answer would be misread. */
static xmlNode *assume_notably(xmlNode *report, const char *code, const char *text)
{
    xmlNode *assumption = xml_add(report, "assumption");

    xml_set(assumption, "text", text);
    xml_set(assumption, "code", code);
    return assumption;
}

static void add_assumptions(const rehearsal_t *r, xmlNode *report)
{
    if (r->settled) {
        assume_notably(report, "no-status",
                       "The CIB records no operations: nodes are up unless it says otherwise, the cluster "
                       "has started what it can, and each instance may be promoted");
    }
    if (!r->present->stonith_enabled) {
        assume_notably(report, "no-fencing",
                       "Nothing fences (stonith-enabled is false): a node that is lost is believed to be "
                       "off. If it is not, its services run twice");
    }
    if (r->quorum == REHEARSAL_COUNT_VOTES && r->votes == NULL) {
        assume_notably(report, "no-votes",
                       r->members == 2 ? "Of two nodes the survivor keeps quorum (two_node in corosync.conf)"
                                       : "Each node has one vote");
        assume_notably(report, "no-device",
                       "There is no quorum device and no tie breaker: the CIB records no votes, and corosync "
                       "was not asked");
    }
    if (r->sbd == SBD_WITH_DISK) {
        assume_notably(report, "sbd",
                       "sbd runs on every node, and the nodes that remain still reach its disk, so it resets "
                       "only a node that is lost");
    } else if (r->sbd == SBD_WITHOUT_DISK) {
        assume_notably(report, "sbd",
                       "sbd runs on every node with a watchdog that works, and has no disk (there is no "
                       "fence_sbd device)");
    } else if (r->present->stonith_enabled && watchdog_timeout_of(r->cib, r->now) != 0) {
        assume_notably(report, "sbd", "sbd resets a node that is lost, although the DC has found no sbd");
    }
    if (r->present->stonith_enabled) {
        assume_notably(report, "fencing",
                       "The CIB has all fence devices and levels, and each device works within its timeout "
                       "unless it has failed");
    }
    assume(report, "What fails stays away (a guest is started again), and resources start wherever the "
                   "cluster starts them");
    assume(report, "Durations are those of earlier starts and stops; noticing the failure and fencing come "
                   "before");
}

xmlNode *rehearsal_report(const rehearsal_t *r)
{
    xmlNode *report = xml_new("rehearsal");

    xml_set_bool(report, "survives", !rehearsal_down_now(r));
    add_assumptions(r, report);
    for (guint i = 0; i < r->services->len; i++) {
        const pe_rsc *service = g_ptr_array_index(r->services, i);
        xmlNode *xml = xml_add(report, "service");

        xml_set(xml, "id", service->id);
        xml_set(xml, "kind", service_kind(service));
        xml_set(xml, "now", condition_text(r->conditions[i]));
        places_add_xml(xml, &r->places[i]);
    }
    xml_foreach(finding, r->findings, "finding") {
        xml_add_copy(report, finding);
    }
    return report;
}

/* The notable assumptions come first. */
static void assume_arbiter(xmlNode *report)
{
    xmlNode *first = xml_first(report, "assumption");

    if (xml_find(report, "assumption", "code", "arbiter") == NULL) {
        xmlAddPrevSibling(first, assume_notably(report, "arbiter",
                                                "The arbiter of the quorum device, which votes now, goes on "
                                                "voting for the nodes that remain"));
    }
}

/* Those of a failure's fencing are listed once, after the general ones. */
static void move_assumptions(xmlNode *report, xmlNode *failure)
{
    xmlNode *last = NULL, *own = NULL;

    xml_foreach(assumption, report, "assumption") {
        last = assumption;
    }
    while ((own = xml_first(failure, "assumption")) != NULL) {
        if (xml_find(report, "assumption", "text", xml_get(own, "text")) == NULL) {
            last = xmlAddNextSibling(last, xml_add_copy(report, own));
        }
        xml_free(own);
    }
}

void rehearsal_add(xmlNode *report, xmlNode *failure)
{
    const xmlNode *quorum = xml_first(failure, "quorum");

    if (xml_get_true(failure, "quorum") && g_strcmp0(xml_get(quorum, "basis"), "arbiter") == 0) {
        assume_arbiter(report);
    }
    if (!xml_get_true(failure, "survives")) {
        bool no_loss_yet = xml_get_true(report, "survives") || xml_get_true(report, "not-checked");

        xml_set(report, "survives", "false");
        if (no_loss_yet && xml_get_true(failure, "not-checked")) {
            xml_set(report, "not-checked", "true");
        } else {
            xml_unset(report, "not-checked");
        }
    }
    move_assumptions(report, failure);
    xml_add_copy(report, failure);
    xml_free(failure);
}
