/* The words and the XML of an outage, and the heading of an incident (summary.h). Pure.
 *
 * The only duration is the recovery: from when the cluster noticed that a service was down until it ran
 * again. Nobody has observed when the fault itself began. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/text.h"

const char *length_text(long long seconds, char out[48])
{
    if (seconds < 120) {
        g_snprintf(out, 48, "%lld s", seconds);
    } else if (seconds < 7200) {
        g_snprintf(out, 48, "%lld min %lld s", seconds / 60, seconds % 60);
    } else {
        g_snprintf(out, 48, "%lld h %lld min", seconds / 3600, seconds / 60 % 60);
    }
    return out;
}

/* Of seconds that end with the outage's last spell. The record has whole seconds. To g_free(). */
static char *recovery_text(const struct outage *outage, long long seconds, bool is_bound)
{
    char room[48];

    if (seconds == 0) {
        return g_strdup("1 s or less");
    }
    return g_strconcat(is_bound || last_spell(outage)->is_bound ? "up to " : "", length_text(seconds, room),
                       NULL);
}

/* ---- the line of a service; each text is to g_free() ---- */

static char *not_back_text(const struct outage *outage)
{
    const char *id = outage->resource;

    if (outage->may_run_on != NULL) {
        return g_strdup_printf("%s may still %s on %s, which is lost and not fenced", id,
                               outage->promoted ? "be promoted" : "run", outage->may_run_on);
    }
    if (outage->certain == 0) {
        return g_strdup_printf("%s has not been seen %s since %s", id,
                               outage->promoted ? "promoted" : "running",
                               last_spell(outage)->loss != NULL ? "the loss of its node" : "this time");
    }
    if (outage->certain > outage->since) {
        return g_strdup_printf("%s has not %s since the fencing", id,
                               outage->promoted ? "been promoted" : "run");
    }
    return g_strdup_printf(outage->promoted ? "%s had no promoted instance, and has had none since"
                                            : "%s was down, and has not run since",
                           id);
}

/* For a spell whose first copy has not ended. */
static char *beside_text(const struct outage *outage, const struct spell *spell)
{
    const char *done = outage->promoted ? "promoted" : "started", *lost = spell->beside;

    if (spell->first_copy == COPY_MAY_RUN) {
        return g_strdup_printf("%s was %s on %s, and may still %s on %s, which is lost and not fenced",
                               outage->resource, done, spell->to, outage->promoted ? "be promoted" : "run",
                               lost);
    }
    return g_strdup_printf("%s was %s on %s while it %s on %s, which was lost and not fenced",
                           outage->resource, done, spell->to,
                           outage->promoted ? "stayed promoted" : "kept running", lost);
}

/* The first such spell, or NULL. */
static const struct spell *spell_beside(const struct outage *outage)
{
    for (unsigned i = 0; i < outage->spells->len; i++) {
        const struct spell *spell = outage->spells->pdata[i];

        if (spell->first_copy != COPY_ENDED) {
            return spell;
        }
    }
    return NULL;
}

/* length: " for TIME", or a comma. */
static char *service_text(const struct outage *outage, const char *length)
{
    const char *id = outage->resource, *from = outage->from, *to = outage->to;

    if (outage->open && outage->entry->incident) {
        return not_back_text(outage);
    }
    if (outage->open) {
        return g_strdup_printf("%s was %s on %s", id, outage->promoted ? "demoted" : "stopped", from);
    }
    if (outage->deleted) {
        return g_strdup_printf("%s was deleted from the configuration", id);
    }
    if (last_spell(outage)->resumed) {
        return g_strdup_printf("%s came back with %s, which recorded no %s", id, to,
                               outage->promoted ? "promotion" : "start");
    }
    if (first_spell(outage)->found) { /* it may never have run before */
        return g_strdup_printf(outage->promoted ? "%s had no promoted instance%s and was promoted on %s"
                                                : "%s was down%s and started on %s",
                               id, length, to);
    }
    if (outage->promoted && same_text(from, to)) {
        return g_strdup_printf("%s had no promoted instance%s and was promoted again on %s", id, length, to);
    }
    if (outage->promoted) {
        return g_strdup_printf("%s had no promoted instance%s and the role moved from %s to %s", id, length,
                               from, to);
    }
    if (same_text(from, to) || outage->of_instances) {
        return g_strdup_printf("%s was down%s and started again%s on %s", id, length,
                               same_text(from, to) ? "" : ", first", to);
    }
    return g_strdup_printf("%s was down%s and moved from %s to %s", id, length, from, to);
}

static char *doubt_text(const struct spell *spell)
{
    switch (spell->doubt) {
    case DOUBT_TOLD: return g_strdup_printf("a gap, since %s had no recorder", spell->gap_of);
    case DOUBT_CLOCKS: return g_strdup("a gap, since the clocks differed or were set");
    default: return g_strdup_printf("the record of %s has a gap", or_unknown(spell->gap_of));
    }
}

/* well: " at TIME" for the last sign that the service ran, or NULL. */
static char *recovered_text(const struct outage *outage, const char *well)
{
    const struct spell *spell = last_spell(outage);
    /* the cluster has stopped it, so that is all of the outage; after a failed stop it may have run on */
    bool is_whole = (!outage->entry->incident || outage_was_to_last(outage)) && !spell->found;
    bool is_timed = outage->recovery != UNTIMED;
    g_autofree char *doubt = doubt_text(spell);
    g_autofree char *took = recovery_text(outage, is_whole ? outage->seconds : outage->recovery,
                                          is_whole && (outage->entry->incident || outage->has_bound));
    g_autofree char *length = g_strconcat(" for ", took, NULL);

    if (is_whole && is_timed) {
        return service_text(outage, length);
    }
    g_autofree char *text = service_text(outage, ",");
    g_autofree char *before =
        well != NULL ? g_strdup_printf("last recorded %s%s; ", spell->unseen ? "as running" : "success", well)
                     : g_strdup("");

    return !is_timed ? g_strdup_printf("%s (%snot timed: %s)", text, before, doubt)
                     : g_strdup_printf("%s (%sthe %srecovery took %s)", text, before,
                                       outage->times > 1 ? "last " : "", took);
}

static void add_words(xmlNode *service, const incident_list_t *list, const struct summary *s,
                      const struct outage *outage)
{
    const struct spell *spell = last_spell(outage);

    if (spell->first_copy != COPY_ENDED) {
        g_autofree char *text = beside_text(outage, spell);

        xml_set(service, "text", text);
        xml_set(service, "brief", text);
        xml_set_bool(service, "incomplete", true);
        return;
    }
    if (outage->open || outage->deleted || spell->resumed) {
        bool may_be_back = outage->open && s->partial && outage->entry->incident;
        g_autofree char *text = service_text(outage, "");

        xml_setf(service, "text", "%s%s", text, may_be_back ? ", as far as the record shows" : "");
        xml_set(service, "brief", outage->open ? NULL : text);
        set_if_true(service, "incomplete", may_be_back || (!outage->open && !outage->deleted));
        return;
    }
    long long well_at = spell->unseen ? spell->begin : spell->well;
    g_autofree char *well = well_at > 0 ? at_words(list->time_text, well_at, s->at) : NULL;
    g_autofree char *text = recovered_text(outage, well);
    g_autofree char *brief = recovered_text(outage, s->of_subject && !spell->unseen ? NULL : well);

    xml_set(service, "text", text);
    xml_set(service, "brief", brief);
    set_if_true(service, "incomplete", outage->recovery == UNTIMED);
}

void report_add_outage(xmlNode *entry, const incident_list_t *list, const struct summary *s,
                       const struct outage *outage)
{
    const struct spell *first = first_spell(outage), *beside = spell_beside(outage);
    xmlNode *service = xml_add(entry, "service");

    xml_set(service, "id", outage->resource);
    xml_set_int(service, "at", outage->since);
    xml_set_int(service, "earliest", earliest(first->well, outage->first));
    xml_set_int(service, "began", outage->first);
    set_if_positive(service, "certain", outage->certain);
    xml_set(service, "role", outage->promoted ? "promoted" : NULL);
    xml_set(service, "from", outage->from);
    set_if_true(service, "instances", outage->of_instances);
    set_if_true(service, "unseen", first->unseen);
    xml_set_int(service, "times", outage->times);
    if (!outage->open) {
        xml_set(service, "to", outage->to);
        set_if_true(service, "deleted", outage->deleted);
        set_if_true(service, "resumed", last_spell(outage)->resumed);
        xml_set_int(service, "outage", outage->seconds);
        xml_set_int(service, "outage-at-most", outage->seconds);
        set_if_true(service, "unbounded", outage->recovery == UNTIMED);
    }
    if (outage->recovery != UNTIMED) {
        xml_set_int(service, "recovery", outage->recovery);
        xml_set_int(service, "recovery-at-most", outage->recovery);
        set_if_true(service, "up-to", last_spell(outage)->is_bound);
    }
    set_if_true(service, "gap", last_spell(outage)->doubt != DOUBT_NONE);
    if (beside != NULL) {
        xml_set(service, beside->first_copy == COPY_MAY_RUN ? "may-run-on" : "ran-on", beside->beside);
    }
    add_words(service, list, s, outage);
}

/* ---- the heading; each text is to g_free() ---- */

/* The outages of one state. */
struct outcome {
    bool lacks_only_role, is_timed, may_have_run, was_to_last;
    bool repeats; /* then only those are named that went down again */
    bool differ;  /* in the time of their recovery */
    const struct outage *longest;
};

/* Those that are open come first, and those that were deleted last. */
static struct outcome outcome_of(const struct summary *s, GPtrArray *names)
{
    const struct outage *first = s->outages->pdata[0];
    struct outcome o = {.lacks_only_role = true, .is_timed = true, .may_have_run = true, .was_to_last = true};

    for (unsigned i = 0; i < s->outages->len; i++) {
        const struct outage *outage = s->outages->pdata[i];

        if (outage->open != first->open || (!outage->open && outage->deleted != first->deleted)) {
            break;
        }
        o.was_to_last = o.was_to_last && outage_was_to_last(outage);
        o.lacks_only_role = o.lacks_only_role && outage->promoted;
        if (last_spell(outage)->resumed && !last_spell(first)->resumed) {
            continue;
        }
        o.may_have_run = o.may_have_run && last_spell(outage)->resumed;
        o.is_timed = o.is_timed && outage->recovery != UNTIMED;
        if (outage->times > 1 && !o.repeats && !outage->open && !outage->deleted) {
            o.repeats = true;
            g_ptr_array_set_size(names, 0);
        }
        if (o.repeats && outage->times == 1) {
            continue;
        }
        o.differ = o.differ || (o.longest != NULL && outage->recovery != o.longest->recovery);
        o.longest = o.longest == NULL || outage->recovery > o.longest->recovery ? outage : o.longest;
        if (!g_ptr_array_find_with_equal_func(names, outage->resource, g_str_equal, NULL)) {
            g_ptr_array_add(names, (gpointer)outage->resource);
        }
    }
    return o;
}

/* A service that may run twice, or did, matters more than any outage. NULL: there is none. */
static char *doubled_outcome(const struct summary *s)
{
    for (unsigned i = 0; i < s->outages->len; i++) {
        const struct outage *outage = s->outages->pdata[i];
        const struct spell *spell = spell_beside(outage);

        /* the instances of a clone are meant to run side by side */
        if (spell != NULL && (outage->promoted || !outage->of_instances)) {
            return beside_text(outage, spell);
        }
    }
    return NULL;
}

static char *named_outcome(const struct summary *s)
{
    const struct outage *first = s->outages->pdata[0];
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    const struct outcome o = outcome_of(s, names);
    g_autofree char *who =
        names->len > 3 ? g_strconcat(names->pdata[0], " and other services", NULL) : names_text(names);
    const char *are = names->len > 1 ? "are" : "is", *were = names->len > 1 ? "were" : "was";
    char *doubled = doubled_outcome(s);

    if (doubled != NULL) {
        return doubled;
    }
    if (o.was_to_last) {
        return g_strdup_printf("the stop of %s had been planned", who);
    }
    if (first->open) {
        bool is_sure = first->certain > 0 && !s->partial;

        return g_strdup_printf("%s %s %s", who, are,
                               o.lacks_only_role ? "not promoted again"
                               : is_sure         ? "down"
                                                 : "not back");
    }
    if (first->deleted) {
        return g_strdup_printf("%s %s deleted", who, were);
    }
    if (o.repeats) {
        return g_strdup_printf("%s %s recovered repeatedly", who, were);
    }
    if (last_spell(first)->first_copy != COPY_ENDED) {
        return beside_text(first, last_spell(first));
    }
    if (o.may_have_run) {
        return g_strdup_printf("%s came back without a recorded start", who);
    }
    if (!o.is_timed) {
        return g_strdup_printf("%s %s %s for an unknown time", who, were,
                               o.lacks_only_role ? "not promoted" : "down");
    }
    g_autofree char *took = recovery_text(o.longest, o.longest->recovery, o.differ);

    return g_strdup_printf("the recovery of %s%s took %s", o.lacks_only_role ? "the promoted role of " : "",
                           who, took);
}

void report_add_heading(xmlNode *entry, const struct summary *s)
{
    const char *partly = s->partial ? " (not recorded in full)" : "";

    if (!s->entry->incident) {
        xml_setf(entry, "text", "%s%s", s->planned ? "Planned activity" : "Activity", partly);
        return;
    }
    const struct outage *worst = s->outages->len > 0 ? s->outages->pdata[0] : NULL;
    bool may_omit_outage =
        s->excerpt || s->partial || s->entry->is_plain || s->entry->losses->len + s->entry->fencings->len > 0;
    g_autofree char *outcome =
        worst != NULL ? named_outcome(s) : g_strdup(may_omit_outage ? NULL : "no outage was recorded");
    g_autofree char *cause = trouble_causes(s->troubles, worst != NULL ? worst->resource : NULL);

    xml_setf(entry, "text", "Incident%s%s%s", outcome != NULL ? ": " : "", text_or(outcome, ""), partly);
    if (cause != NULL || outcome != NULL) {
        xml_setf(entry, "brief", "Incident: %s%s%s%s", text_or(cause, ""),
                 cause != NULL && outcome != NULL ? "; " : "", text_or(outcome, ""), partly);
    }
}
