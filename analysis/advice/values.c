/* Values that mean nothing, or of which only the beginning counts. */
#include "analysis/advice/parts.h"

#include <math.h>

#include "lib/common/config/health_check.h"

/* What is wrong with a value. */
struct flaw {
    const char *effect; /* NULL: nothing */
    const char *better; /* NULL: not known */
};

static const struct {
    const char *names;
    double ms;
} units[] = {
    {"  s sec secs second seconds ", 1000},
    {" ms msec ", 1},
    {" us usec ", 0.001},
    {" m min mins minute minutes ", 60e3},
    {" h hr hrs hour hours ", 3600e3},
    {" d day days ", 86400e3},
    {" w week weeks ", 604800e3},
};

/* A time as people read it, such as "1h30m", "1.5s" or "2 days", in milliseconds; negative: it is none. */
static double time_as_meant(const char *text)
{
    double sum = 0;

    do {
        text += strspn(text, " ");
        if (!g_ascii_isdigit(*text)) {
            return -1;
        }
        g_autofree char *digits = g_strndup(text, strspn(text, G_CSET_DIGITS "."));

        text += strlen(digits);
        text += strspn(text, " ");
        size_t length = strspn(text, G_CSET_a_2_z G_CSET_A_2_Z), u = 0;
        g_autofree char *unit = g_ascii_strdown(text, (gssize)length);
        g_autofree char *word = g_strconcat(" ", unit, " ", NULL);

        while (u < G_N_ELEMENTS(units) && strstr(units[u].names, word) == NULL) {
            u++;
        }
        if (u == G_N_ELEMENTS(units)) {
            return -1;
        }
        sum += g_ascii_strtod(digits, NULL) * units[u].ms;
        text += length + strspn(text + length, " ");
    } while (*text != '\0');
    return MIN(sum, 1e15);
}

static struct flaw flaw_of_time(struct adviser *a, const char *value, bool takes_iso, const char *otherwise)
{
    int64_t read = msec_parse(value);
    double meant = time_as_meant(value);

    if (value[0] == 'P' && option_is_time(value)) {
        return (struct flaw){takes_iso ? NULL : otherwise, time_words(a, interval_parse(value, NULL))};
    }
    const char *better = meant >= 0 ? time_words(a, (uint64_t)(meant + 0.5)) : NULL;

    if (read < 0) {
        return (struct flaw){option_is_integer(value) && value[0] == '-' ? NULL : otherwise, better};
    }
    bool whole = meant >= 0 && (meant < (double)read + 1 || meant >= 1e15);

    return (struct flaw){whole ? NULL : words(a, "it counts as %s", time_words(a, (uint64_t)read)), better};
}

/* Only the leading integer counts, which loses nothing of "3.0" or "3 ". */
static bool is_whole_number(const char *value)
{
    char *end = NULL;
    double number = g_ascii_strtod(value, &end);

    if (!option_is_integer(value)) {
        return false;
    }
    return isinf(number) || (end[strspn(end, " ")] == '\0' && number == (double)int_leading(value, 0));
}

static struct flaw flaw_of_number(struct adviser *a, const char *value, const char *otherwise)
{
    static const char *const colours[] = {"red", "yellow", "green", NULL};
    const char *unsigned_part = value + (value[0] == '-' || value[0] == '+');
    struct nearest nearest = {.wrong = unsigned_part};
    const char *better = NULL;

    if (is_whole_number(value) || g_strv_contains(colours, value)) {
        return (struct flaw){0};
    }
    consider(&nearest, "INFINITY");
    if (nearest.name != NULL || same_word(unsigned_part, "inf") || same_word(unsigned_part, "infinity")) {
        better = value[0] == '-' ? "-INFINITY" : "INFINITY";
    }
    return (struct flaw){
        otherwise != NULL ? otherwise : words(a, "it counts as %d", score_parse(value, NULL)), better};
}

static struct flaw flaw_of_word(struct adviser *a, const char *value, const char *allowed,
                                const char *otherwise)
{
    g_auto(GStrv) list = g_strsplit(allowed, ", ", -1);
    struct nearest nearest = {.wrong = value};

    for (char **word = list; *word != NULL; word++) {
        if (same_word(*word, value)) {
            return (struct flaw){0};
        }
        consider(&nearest, *word);
    }
    return (struct flaw){words(a, "%s (it takes %s)", otherwise, allowed),
                         nearest.name != NULL ? words(a, "%s", nearest.name) : NULL};
}

static const char *that_value(const void *value, const char *name)
{
    (void)name;
    return value;
}

/* What counts instead of a cluster option's value; NULL: the value itself. */
static const char *fallback_of(struct adviser *a, const struct cluster_option *option, const char *value)
{
    struct option_source source = {that_value, value, cib_has_3_0_meaning(a->cib)};
    const char *invalid, *counts = cluster_option_value(option, &source, &invalid);

    return invalid != NULL && counts != NULL ? words(a, "the default %s counts", counts) : NULL;
}

static struct flaw flaw_of(struct adviser *a, const struct cluster_option *option, const char *value,
                           bool of_cluster)
{
    const char *fallback = of_cluster ? fallback_of(a, option, value) : NULL;
    const char *ignored = fallback != NULL ? fallback : "it is ignored";
    const char *type = option->type;

    if (same_text(type, "boolean") && bool_parse(value) < 0) {
        return flaw_of_word(a, value, "true, false",
                            of_cluster || same_text(option->name, "collocated") ? ignored
                                                                                : "it counts as false");
    }
    if (same_text(type, "duration") || same_text(type, "timeout") ||
        (same_text(option->name, "pcmk_delay_base") && strchr(value, ':') == NULL)) {
        return flaw_of_time(a, value, !same_text(option->name, "timeout"), ignored);
    }
    if (same_text(type, "score") || g_str_has_suffix(type, "integer") || same_text(type, "port")) {
        return flaw_of_number(a, value,
                              fallback != NULL || score_valid(value) || same_text(type, "score") ? fallback
                                                                                                 : ignored);
    }
    if (same_text(option->name, "pcmk_host_check")) {
        return flaw_of_word(a, value, option->values, "the device fences no node");
    }
    if (same_text(type, "select") &&
        !(same_text(option->name, "target-role") && role_parse(value) != ROLE_UNKNOWN)) {
        return flaw_of_word(a, value, option->values, ignored);
    }
    return (struct flaw){fallback, NULL};
}

static void report(struct adviser *a, const xmlNode *element, const char *attribute, const char *subject,
                   const char *place, struct flaw flaw)
{
    advise(a, "bad-value", subject,
           flaw.better != NULL ? only_if(words(a, "%s is meant", flaw.better),
                                         edit(a, REMEDY_MODIFY, "<%s id=\"%s\" %s=\"%s\"/>",
                                              xml_name(element), xml_id(element), attribute, flaw.better))
                               : NULL,
           "The %s is \"%s\", which is not understood: %s.", place, xml_get(element, attribute), flaw.effect);
}

void advise_on_value(struct adviser *a, const xmlNode *pair, const struct cluster_option *option,
                     const char *subject, const char *place, bool of_cluster)
{
    const char *value = xml_get(pair, "value");

    if (value == NULL || same_word(value, "#default") || same_word(value, "default") ||
        same_text(value, "lrm://")) {
        return;
    }
    if (same_text(option->name, META_HEALTH_CHECK_TIMEOUT) && health_timeout_parse(value) == 0) {
        return; /* that is bad-health-check */
    }
    struct flaw flaw = flaw_of(a, option, value, of_cluster);

    if (flaw.effect != NULL) {
        report(a, pair, "value", subject, place, flaw);
    }
}

void advise_on_times_of_op(struct adviser *a, const xmlNode *op, const char *subject)
{
    static const struct {
        const char *name, *otherwise;
        bool takes_iso;
    } times[] = {
        {"interval", "the operation does not recur", true},
        {"timeout", "it counts as 20s", false},
        {"start-delay", "it is ignored", false},
    };

    for (size_t i = 0; xml_id(op) != NULL && i < G_N_ELEMENTS(times); i++) {
        const char *value = xml_get(op, times[i].name);
        struct flaw flaw = {0};

        if (value != NULL) {
            flaw = flaw_of_time(a, value, times[i].takes_iso, times[i].otherwise);
        }
        if (flaw.effect != NULL) {
            report(a, op, times[i].name, subject,
                   words(a, "%s of the operation %s of %s", times[i].name, xml_id(op), subject), flaw);
        }
    }
}
