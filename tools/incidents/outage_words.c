/* The words and the XML of an outage, and the heading of an incident (summary.h). Pure.
 *
 * Each has a "text" with the range of the duration, and a "brief" with the one figure that a person would
 * quote. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "pacemaker/common/text.h"

#define ROUNDING_S 1
#define PROMPT_FENCING_S 10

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

/* Nobody knows when a fault began that a monitor or the token timeout has found. To g_free(). */
static char *range_text(long long least, long long most)
{
    char room[2][48];

    if (strcmp(length_text(least, room[0]), length_text(most, room[1])) != 0) {
        return g_strdup_printf("%s to %s", room[0], room[1]);
    }
    return g_strdup(least > 0 ? room[0] : "about 1 s or less");
}

/* ---- one figure ---- */

static bool began_with_loss(const struct outage *outage)
{
    return g_array_index(outage->spells, struct spell, 0).loss != NULL;
}

/* A cluster node is missed a fixed time after its fault, so the upper end is about right for its loss, unless
 * the node had long to go on before its fencing. A service or a remote node may die at any moment between two
 * monitors. */
static bool is_timed_by_ring(const struct outage *outage)
{
    const struct loss *loss = g_array_index(outage->spells, struct spell, 0).loss;
    long long unfenced = outage->unnoticed - (outage->first - outage->earliest);

    return loss != NULL && !loss->event->remote && unfenced <= PROMPT_FENCING_S &&
           !last_spell(outage)->resumed && !outage->incomplete;
}

struct figure outage_figure(const struct outage *outage)
{
    if (outage->unbounded) {
        return (struct figure){AT_LEAST, outage->seconds};
    }
    bool is_close = outage->unnoticed + outage->untimed <= ROUNDING_S || is_timed_by_ring(outage);

    return (struct figure){is_close ? ABOUT : UP_TO, outage->seconds + outage->unnoticed + outage->untimed};
}

/* To g_free(). */
static char *figure_text(struct figure figure)
{
    static const char *const words[] = {[ABOUT] = "about", [UP_TO] = "up to", [AT_LEAST] = "at least"};
    char room[48];

    if (figure.bound == AT_LEAST && figure.seconds == 0) {
        return g_strdup("an unknown time");
    }
    return g_strdup_printf("%s %s", words[figure.bound], length_text(MAX(1, figure.seconds), room));
}

/* What the figure measures, where that is not simply from the stop to the start. To g_free(). */
static char *measure_text(const struct outage *outage)
{
    if (outage->open || outage->unbounded || outage->first - outage->earliest <= ROUNDING_S) {
        return g_strdup("");
    }
    return began_with_loss(outage) ? g_strdup_printf(" (counted from when %s last answered)", outage->from)
                                   : g_strdup(" (counted from when it was last known to work)");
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
        return g_strdup_printf("%s has not been seen %s since the loss of its node", id,
                               outage->promoted ? "promoted" : "running");
    }
    return g_strdup_printf("%s has not %s since %s", id, outage->promoted ? "been promoted" : "run",
                           outage->certain > outage->since ? "the fencing" : "this time");
}

static char *service_text(const struct outage *outage, const char *length)
{
    const char *id = outage->resource, *from = outage->from, *to = outage->open ? NULL : outage->to;
    const char *state = outage->promoted ? "not promoted" : "down";

    if (!outage->open && outage->deleted) {
        return g_strdup_printf("%s was %s for %s and then deleted", id, state, length);
    }
    if (to == NULL && outage->entry->incident) {
        return not_back_text(outage);
    }
    if (to == NULL) {
        return g_strdup_printf("%s was %s on %s", id, outage->promoted ? "demoted" : "stopped", from);
    }
    if (last_spell(outage)->resumed && outage->times == 1) {
        return g_strdup_printf("%s was %s for %s: %s came back with it", id, state, length, to);
    }
    if (outage->promoted) {
        return g_strdup_printf("%s was promoted on %s after %s without a promoted instance (before: %s)", id,
                               to, length, from);
    }
    if (same_text(from, to) || outage->of_instances) {
        return g_strdup_printf("%s was down for %s and started again%s on %s", id, length,
                               same_text(from, to) ? "" : ", first", to);
    }
    return g_strdup_printf("%s was down for %s and moved from %s to %s", id, length, from, to);
}

static void add_words(xmlNode *service, const struct outage *outage, bool is_partial)
{
    long long most = outage->seconds + outage->unnoticed;
    g_autofree char *figure = figure_text(outage_figure(outage)), *range = range_text(outage->seconds, most);
    g_autofree char *text = service_text(outage, outage->unbounded ? figure : range);
    g_autofree char *brief = service_text(outage, figure), *measure = measure_text(outage);
    char room[48];

    if (outage->open ? is_partial && outage->entry->incident : outage->incomplete) {
        xml_setf(service, "text", "%s, as far as this node saw", text);
        xml_set_bool(service, "incomplete", true);
    } else if (!outage->open && outage->untimed > 0) {
        xml_setf(service, "text", "%s (up to %s if its monitor was slow)", text,
                 length_text(most + outage->untimed, room));
    } else {
        xml_set(service, "text", text);
    }
    if (!outage->open) {
        set_if_positive(service, "outage-if-slow", outage->untimed > 0 ? most + outage->untimed : 0);
        set_if_true(service, "unbounded", outage->unbounded);
        xml_setf(service, "brief", "%s%s", brief, measure);
    }
}

void report_add_outage(xmlNode *entry, const struct outage *outage, bool is_partial)
{
    xmlNode *service = xml_add(entry, "service");

    xml_set(service, "id", outage->resource);
    xml_set_int(service, "at", outage->since);
    xml_set_int(service, "earliest", outage->earliest);
    xml_set_int(service, "began", outage->first);
    set_if_positive(service, "certain", outage->certain);
    xml_set(service, "role", outage->promoted ? "promoted" : NULL);
    xml_set(service, "from", outage->from);
    set_if_true(service, "instances", outage->of_instances);
    xml_set_int(service, "times", outage->times);
    if (!outage->open) {
        xml_set(service, "to", outage->to);
        set_if_true(service, "deleted", outage->deleted);
        xml_set_int(service, "outage", outage->seconds);
        xml_set_int(service, "outage-at-most", outage->seconds + outage->unnoticed);
    }
    add_words(service, outage, is_partial);
}

/* ---- the heading; each text is to g_free() ---- */

/* The longest of the lines. */
static struct figure longest_figure(const struct summary *s)
{
    struct figure longest = {ABOUT, -1};

    for (unsigned i = 0; i < s->outages->len; i++) {
        const struct figure figure = outage_figure(s->outages->pdata[i]);

        longest = figure.seconds > longest.seconds ? figure : longest;
    }
    return longest;
}

static bool has_unbounded(const struct summary *s)
{
    for (unsigned i = 0; i < s->outages->len; i++) {
        if (((const struct outage *)s->outages->pdata[i])->unbounded) {
            return true;
        }
    }
    return false;
}

/* For a figure that is no lower end by itself. */
static const char *or_longer(const struct summary *s)
{
    return has_unbounded(s) && longest_figure(s).bound != AT_LEAST ? ", and some perhaps longer" : "";
}

static char *general_outcome(const struct summary *s)
{
    g_autofree char *length =
        s->unbounded ? figure_text((struct figure){AT_LEAST, s->least}) : range_text(s->least, s->most);

    if (s->not_back > 0) {
        return g_strdup("not all services are back");
    }
    if (s->has_outage) {
        return g_strdup_printf("services were up again after %s", length);
    }
    if (g_hash_table_size(s->entry->outages) > 0) {
        return g_strdup("what went down was deleted");
    }
    if (s->entry->locks != NULL) {
        return g_strdup("shared storage had to wait");
    }
    return s->partial ? NULL : g_strdup("no service went down");
}

/* The outages that are open come first. */
static char *named_outcome(const struct summary *s)
{
    const struct outage *first = s->outages->pdata[0];
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    bool lacks_only_role = true;

    for (unsigned i = 0; i < s->outages->len; i++) {
        const struct outage *outage = s->outages->pdata[i];

        if (outage->open != first->open) {
            break;
        }
        lacks_only_role = lacks_only_role && outage->promoted;
        if (!g_ptr_array_find_with_equal_func(names, outage->resource, g_str_equal, NULL)) {
            g_ptr_array_add(names, (gpointer)outage->resource);
        }
    }
    g_autofree char *who =
        names->len > 3 ? g_strdup_printf("%s and other services", first->resource) : names_text(names);
    g_autofree char *length = figure_text(longest_figure(s));

    if (first->open) {
        return g_strdup_printf("%s %s %s", who, names->len > 1 ? "are" : "is",
                               lacks_only_role      ? "not promoted again"
                               : first->certain > 0 ? "down"
                                                    : "not back");
    }
    return g_strdup_printf("%s %s %s for %s%s", who, names->len > 1 ? "were" : "was",
                           lacks_only_role ? "not promoted" : "down", length, or_longer(s));
}

static char *brief_outcome(const struct summary *s)
{
    if (s->outages->len > 0) {
        return named_outcome(s);
    }
    if (s->excerpt) {
        return g_strdup("other services went down");
    }
    if (s->not_back > 0 || !s->has_outage || s->unbounded) {
        return general_outcome(s);
    }
    g_autofree char *length = figure_text(s->longest);

    return g_strdup_printf("services were up again after %s", length);
}

void report_add_heading(xmlNode *entry, const struct summary *s)
{
    const char *partly = s->partial ? " (not recorded in full on this node)" : "";

    if (!s->entry->incident) {
        xml_setf(entry, "text", "%s%s", s->planned ? "Planned activity" : "Activity", partly);
        return;
    }
    g_autofree char *general = general_outcome(s), *brief = brief_outcome(s);
    const struct outage *worst = s->outages->len > 0 ? s->outages->pdata[0] : NULL;
    g_autofree char *cause = trouble_causes(s->troubles, worst != NULL ? worst->resource : NULL);

    if (s->excerpt) {
        xml_setf(entry, "text", "Incident that concerned other services too%s", partly);
    } else {
        xml_setf(entry, "text", "Incident%s%s%s", general != NULL ? ": " : "", text_or(general, ""), partly);
    }
    if (cause != NULL || brief != NULL) {
        xml_setf(entry, "brief", "Incident: %s%s%s%s", text_or(cause, ""),
                 cause != NULL && brief != NULL ? "; " : "", text_or(brief, ""), partly);
    }
}
