/* When we join, the DC replaces our history in the CIB by what we tell it. What is recorded from then on
 * until it has done so would be undone: a result, that an operation begins, or that a resource is forgotten.
 * So it is recorded again. */
#include "pacemaker/crmd/executor/executor_private.h"

#define REPORT_ID "report-id"

struct record {
    struct lrmd_rsc_info info;
    lrmd_event_t *event; /* NULL: forgotten */
    long long lock_time;
};

static void record_free(void *data)
{
    struct record *record = data;

    lrmd_rsc_info_clear(&record->info);
    lrmd_event_free(record->event);
    g_free(record);
}

/* The patch that stores the history may have only its differences, as with shutdown-lock or a DC of Pacemaker
 * 3.0. To recognize that patch, we give the history an attribute that differs from every earlier one. The DC
 * needs none of this: it reads its own history when it stores it. */
void lrm_late_begin(struct crmd *c, xmlNode *lrm)
{
    lrm_late_end(c);
    if (crmd_has(c, F_THE_DC)) {
        return;
    }
    c->lrm->report_id = g_strdup_printf("%lld-%d", c->ops.mono_ms(c->arg), c->next_call);
    xml_set(lrm, REPORT_ID, c->lrm->report_id);
    c->lrm->late_records = g_ptr_array_new_with_free_func(record_free);
}

void lrm_late_end(struct crmd *c)
{
    g_clear_pointer(&c->lrm->report_id, g_free);
    if (c->lrm->late_records) {
        g_ptr_array_unref(c->lrm->late_records);
        c->lrm->late_records = NULL;
    }
}

void lrm_late_note(struct crmd *c, const struct exec_node *node, const struct lrmd_rsc_info *info,
                   const lrmd_event_t *event, long long lock_time)
{
    struct record *record;

    if (c->lrm->late_records == NULL || node != c->lrm->local || info == NULL) {
        return;
    }
    record = g_new(struct record, 1);
    *record = (struct record){lrmd_rsc_info_copy(info), lrmd_event_keep(event), lock_time};
    g_ptr_array_add(c->lrm->late_records, record);
}

void lrm_late_forget(struct crmd *c, const char *node, const char *rsc_id)
{
    struct record *forgotten;

    if (c->lrm->late_records == NULL || !same_name(node, c->name)) {
        return;
    }
    for (guint i = c->lrm->late_records->len; i > 0; i--) {
        const struct record *record = c->lrm->late_records->pdata[i - 1];

        if (same_text(record->info.id, rsc_id)) {
            g_ptr_array_remove_index(c->lrm->late_records, i - 1);
        }
    }
    forgotten = g_new0(struct record, 1);
    forgotten->info.id = g_strdup(rsc_id);
    g_ptr_array_add(c->lrm->late_records, forgotten);
}

static bool has_our_history(const struct crmd *c, const xmlNode *change)
{
    const xmlNode *modified = xml_first(change, "change-result");
    const xmlNode *element = xml_first(modified != NULL ? modified : change, NULL);
    const xmlNode *lrm = xml_is(element, "node_state") ? xml_first(element, "lrm") : element;

    return xml_is(lrm, "lrm") && same_text(xml_id(lrm), c->uuid) &&
           same_text(xml_get(lrm, REPORT_ID), c->lrm->report_id);
}

void lrm_late_stored(struct crmd *c, const xmlNode *patchset)
{
    GPtrArray *records = c->lrm->late_records;

    if (records == NULL) {
        return;
    }
    xml_foreach(change, patchset, "change") {
        if (!has_our_history(c, change)) {
            continue;
        }
        c->lrm->late_records = NULL;
        for (guint i = 0; i < records->len; i++) {
            const struct record *record = records->pdata[i];

            if (record->event) {
                history_write(c, c->lrm->local, &record->info, record->event, record->lock_time);
            } else {
                history_erase(c, c->name, record->info.id);
            }
        }
        g_ptr_array_unref(records);
        checks_record_late(c);
        return;
    }
}
