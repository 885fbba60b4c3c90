/* From clauses to sentences. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/printable.h"
#include "lib/common/text.h"

#define NAMES_TOLD 6u     /* in one list */
#define STEPS_TOLD 4u     /* dependencies in a row */
#define SENTENCES_TOLD 8u /* of one finding; its causes have all roots */
#define EVIDENCE_TOLD 300 /* characters */

const char *list_text(pe_sched *s, const GPtrArray *names)
{
    guint told = names->len > NAMES_TOLD ? NAMES_TOLD - 1 : names->len;
    g_autoptr(GString) text = g_string_new(NULL);

    for (guint i = 0; i < told; i++) {
        g_string_append(text, i == 0 ? "" : i + 1 == names->len ? " and " : ", ");
        g_string_append(text, names->pdata[i]);
    }
    if (told < names->len) {
        g_string_append_printf(text, " and %u more", names->len - told);
    }
    return pe_strdup(s, text->str);
}

const char *number_text(pe_sched *s, int score)
{
    char room[16];

    return pe_strdup(s, score_text(score, room));
}

const char *task_noun(enum pcmk_task task)
{
    return task == TASK_PROMOTE ? "promotion" : task == TASK_DEMOTE ? "demotion" : task_name(task);
}

const char *attributes_text(pe_sched *s, const pe_location *c, const pe_node *n, const char *is)
{
    g_autoptr(GArray) attributes = attributes_read(c, n);
    g_autoptr(GPtrArray) values = g_ptr_array_new();

    for (guint i = 0; i < attributes->len; i++) {
        const struct attribute_read *a = &g_array_index(attributes, struct attribute_read, i);

        if (a->is_shown) {
            g_ptr_array_add(values, pe_printf(s, "%s %s %s", a->name, is, text_or(a->value, "not defined")));
        }
    }
    return values->len > 0 ? pe_printf(s, "where %s", list_text(s, values)) : NULL;
}

static void add_evidence(GString *text, const char *evidence)
{
    g_autofree char *valid = g_utf8_make_valid(evidence, -1);
    bool cut = g_utf8_strlen(valid, -1) > EVIDENCE_TOLD;

    if (cut) {
        *g_utf8_offset_to_pointer(valid, EVIDENCE_TOLD) = '\0';
    }
    g_string_append_printf(text, ": \"%s%s\"", valid, cut ? "..." : "");
}

/* All of the clause but its subject. */
static void add_predicate(GString *text, const struct clause *c, const char *nodes, bool several)
{
    g_string_append(text, c->rsc == NULL && several && c->say != NULL ? c->say : c->says);
    if (c->rsc != NULL && c->node != NULL) {
        g_string_append_printf(text, " %s", nodes);
    }
    g_string_append(text, c->after != NULL ? c->after : "");
    if (c->evidence != NULL) {
        add_evidence(text, c->evidence);
    }
}

/* Values of attributes and the words of agents may hold anything; a finding is one line. */
static const char *one_line(pe_sched *s, GString *text)
{
    g_autofree char *line = printable(text->str, "");

    return pe_strdup(s, line);
}

const char *clause_text(pe_sched *s, const struct clause *c)
{
    const char *node = c->node != NULL ? c->node->name : NULL;
    const char *subject = c->rsc != NULL ? name_of(s, c->rsc) : node;
    g_autoptr(GString) text = g_string_new(subject);

    g_string_append(text, subject != NULL ? " " : "");
    add_predicate(text, c, node, false);
    return one_line(s, text);
}

static bool differ_in_node_only(pe_sched *s, const struct clause *a, const struct clause *b)
{
    return a->node != NULL && b->node != NULL && (a->rsc != NULL || a->say != NULL) &&
           strcmp(a->says, b->says) == 0 && g_strcmp0(a->after, b->after) == 0 &&
           g_strcmp0(a->evidence, b->evidence) == 0 && same_name_of(s, a->rsc, b->rsc);
}

struct writer {
    const struct inquiry *q;
    const pe_rsc *rsc; /* the subject of the finding */
    const pe_node *node;
    GString *text;
    bool *done;
    const struct clause *previous;
    unsigned sentences, steps;
    bool has_which; /* the present sentence; a second one would make it too long */
};

/* What the previous clause named last, where "which" can stand for it. */
static bool continues(const struct writer *w, const struct clause *c, bool several)
{
    const struct clause *before = w->previous;

    if (before == NULL || !before->step) {
        return false;
    }
    if (c->rsc == NULL) {
        return c->node != NULL && !several && before->rsc != NULL && before->node == c->node;
    }
    return same_name_of(w->q->s, before->leads_to, c->rsc);
}

static void add_subject(struct writer *w, const struct clause *c, const char *nodes, bool several)
{
    bool first = w->text->len == 0;
    bool is_it = c->rsc != NULL ? same_name_of(w->q->s, c->rsc, w->rsc)
                                : c->node != NULL && c->node == w->node && !several;

    w->has_which = !w->has_which && continues(w, c, several);
    if (w->has_which) {
        g_string_append(w->text, ", which ");
        return;
    }
    w->sentences++;
    g_string_append(w->text, first ? "" : ". ");
    if (is_it && first && !cause_row(c->why)->repeats_subject) {
        g_string_append(w->text, "it ");
    } else if (c->rsc != NULL || c->node != NULL) {
        g_string_append_printf(w->text, "%s ", c->rsc != NULL ? name_of(w->q->s, c->rsc) : nodes);
    }
}

static void add_clause(struct writer *w, guint index)
{
    const struct clause *c = clause_at(w->q, index);
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    const char *nodes;
    gsize begin;

    for (guint i = index; c->node != NULL && i < w->q->clauses->len; i++) {
        if (i == index || (!w->done[i] && differ_in_node_only(w->q->s, c, clause_at(w->q, i)))) {
            g_ptr_array_add(names, (char *)clause_at(w->q, i)->node->name);
            w->done[i] = true;
        }
    }
    nodes = list_text(w->q->s, names);
    add_subject(w, c, nodes, names->len > 1);
    begin = w->text->len;
    add_predicate(w->text, c, nodes, names->len > 1);
    if (begin > 0 && c->rsc == NULL && c->node == NULL) {
        w->text->str[begin] = g_ascii_toupper(w->text->str[begin]);
    }
    w->previous = c;
}

const char *reason_text(const struct inquiry *q, const pe_rsc *rsc, const pe_node *node)
{
    bool *done = pe_alloc(q->s, (q->clauses->len + 1) * sizeof(*done));
    g_autoptr(GString) text = g_string_new(NULL);
    struct writer w = {.q = q, .rsc = rsc, .node = node, .text = text, .done = done};
    bool others = false;

    for (guint i = 0; i < q->clauses->len; i++) {
        others = others || !cause_row(clause_at(q, i)->why)->is_minor;
    }
    for (guint i = 0; i < q->clauses->len; i++) {
        const struct clause *c = clause_at(q, i);

        w.steps = c->step ? w.steps + 1 : 0;
        if (done[i] || (others && cause_row(c->why)->is_minor)) {
            continue;
        }
        if (w.sentences >= SENTENCES_TOLD) {
            g_string_append(text, ". There are more causes");
            break;
        }
        if (w.steps <= STEPS_TOLD) {
            add_clause(&w, i);
        } else if (w.steps == STEPS_TOLD + 1) {
            g_string_append(text, ", and so on");
            w.previous = NULL;
        }
    }
    return text->len > 0 ? one_line(q->s, text) : NULL;
}
