/* Collected metrics, and writing them in Prometheus' text exposition format. */
#include "config.h"
#include "lib/identity/identity.h"
#include "tools/metrics/metrics.h"

#include <errno.h>
#include <math.h>
#include <stdarg.h>

struct sample {
    char *labels;                                      /* as written: {a="b",c="d"}, or empty */
    double value;
};

struct group {
    const struct metric_family *family;
    GPtrArray *samples;                                /* in order of their first appearance */
    GHashTable *by_labels;
};

struct metrics {
    GPtrArray *groups;
};

static void sample_free(gpointer data)
{
    struct sample *s = data;

    g_free(s->labels);
    g_free(s);
}

static void group_free(gpointer data)
{
    struct group *g = data;

    g_hash_table_destroy(g->by_labels);
    g_ptr_array_unref(g->samples);
    g_free(g);
}

metrics_t *metrics_new(void)
{
    metrics_t *m = g_new0(metrics_t, 1);

    m->groups = g_ptr_array_new_with_free_func(group_free);
    return m;
}

void metrics_free(metrics_t *m)
{
    if (m != NULL) {
        g_ptr_array_unref(m->groups);
        g_free(m);
    }
}

static struct group *group_of(metrics_t *m, const struct metric_family *family)
{
    struct group *g;

    for (guint i = 0; i < m->groups->len; i++) {
        g = g_ptr_array_index(m->groups, i);
        if (g->family == family) {
            return g;
        }
    }
    g = g_new0(struct group, 1);
    g->family = family;
    g->samples = g_ptr_array_new_with_free_func(sample_free);
    g->by_labels = g_hash_table_new(g_str_hash, g_str_equal);
    g_ptr_array_add(m->groups, g);
    return g;
}

/* The format knows three escapes; all other characters stand for themselves, in UTF-8. */
static void add_label_value(GString *text, const char *value)
{
    char *valid = g_utf8_make_valid(value != NULL ? value : "", -1);

    for (const char *c = valid; *c != '\0'; c++) {
        if (*c == '\n') {
            g_string_append(text, "\\n");
            continue;
        }
        if (*c == '\\' || *c == '"') {
            g_string_append_c(text, '\\');
        }
        g_string_append_c(text, *c);
    }
    g_free(valid);
}

static char *labels_text(va_list pairs)
{
    GString *text = g_string_new(NULL);
    const char *name;

    while ((name = va_arg(pairs, const char *)) != NULL) {
        g_string_append_printf(text, "%c%s=\"", text->len == 0 ? '{' : ',', name);
        add_label_value(text, va_arg(pairs, const char *));
        g_string_append_c(text, '"');
    }
    if (text->len > 0) {
        g_string_append_c(text, '}');
    }
    return g_string_free(text, FALSE);
}

static void add_sample(metrics_t *m, const struct metric_family *family, double value, bool raise,
                       va_list labels)
{
    struct group *g = group_of(m, family);
    char *text = labels_text(labels);
    struct sample *s = g_hash_table_lookup(g->by_labels, text);

    if (s != NULL) {
        s->value = raise && s->value > value ? s->value : value;
        g_free(text);
        return;
    }
    s = g_new(struct sample, 1);
    *s = (struct sample){text, value};
    g_ptr_array_add(g->samples, s);
    g_hash_table_insert(g->by_labels, text, s);
}

void metric_set(metrics_t *m, const struct metric_family *family, double value, ...)
{
    va_list labels;

    va_start(labels, value);
    add_sample(m, family, value, false, labels);
    va_end(labels);
}

void metric_raise(metrics_t *m, const struct metric_family *family, double value, ...)
{
    va_list labels;

    va_start(labels, value);
    add_sample(m, family, value, true, labels);
    va_end(labels);
}

void metrics_collected(metrics_t *m, const char *collector, gint64 started, bool success)
{
    static const struct metric_family duration = {
        "scrape_duration_seconds", METRIC_GAUGE, "How long a collector took.",
    }, succeeded = {
        "scrape_success", METRIC_GAUGE, "Whether a collector got everything it asked for.",
    };

    metric_set(m, &duration, (double)(g_get_monotonic_time() - started) / G_USEC_PER_SEC,
               "collector", collector, NULL);
    metric_set(m, &succeeded, success, "collector", collector, NULL);
}

void metrics_build(metrics_t *m)
{
    static const struct metric_family build = {
        "quorate_build_info", METRIC_GAUGE, "Version and commit of Quorate on this node; always 1.",
    };

    metric_set(m, &build, 1, "version", quorate_version, "commit", quorate_commit, NULL);
}

/* Whole numbers with all of their digits: a time in seconds has ten. */
static const char *value_text(double value, char out[G_ASCII_DTOSTR_BUF_SIZE])
{
    if (isinf(value)) {
        return value > 0 ? "+Inf" : "-Inf";
    }
    return g_ascii_formatd(out, G_ASCII_DTOSTR_BUF_SIZE, floor(value) == value ? "%.0f" : "%.9g", value);
}

int metrics_write(const metrics_t *m, FILE *to)
{
    char value[G_ASCII_DTOSTR_BUF_SIZE];

    for (guint i = 0; i < m->groups->len; i++) {
        const struct group *g = g_ptr_array_index(m->groups, i);
        const char *name = g->family->name;

        fprintf(to, "# HELP " METRICS_PREFIX "%s %s\n# TYPE " METRICS_PREFIX "%s %s\n", name, g->family->help,
                name, g->family->type == METRIC_COUNTER ? "counter" : "gauge");
        for (guint k = 0; k < g->samples->len; k++) {
            const struct sample *s = g_ptr_array_index(g->samples, k);

            fprintf(to, METRICS_PREFIX "%s%s %s\n", name, s->labels, value_text(s->value, value));
        }
    }
    return fflush(to) == 0 && !ferror(to) ? 0 : errno != 0 ? -errno : -EIO;
}
