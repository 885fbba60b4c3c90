/* The text and the limits of a trace, and the searches that all of its steps use. */
#include "analysis/reasons/trace.h"

#define MAX_STEPS 12u

void trace_say(struct trace *t, const char *format, ...)
{
    va_list arguments;

    g_string_append(t->text, t->text->len > 0 ? "; " : "");
    t->last_clause = t->text->len;
    va_start(arguments, format);
    g_string_append_vprintf(t->text, format, arguments);
    va_end(arguments);
    /* a chain may pass one colocation in both directions */
    g_autofree char *clause = g_strconcat(t->text->str + t->last_clause, ";", NULL);

    if (g_str_has_prefix(t->text->str, clause)) {
        t->last_clause = g_string_truncate(t->text, t->last_clause - strlen("; "))->len;
    }
}

void trace_cause(struct trace *t, struct clause clause)
{
    const struct cause *row = cause_row(clause.why);

    trace_end(t, clause.why, "%s", fill_in(t->s, row->was, &clause));
    t->planned = t->planned || row->is_planned;
}

bool trace_may_step(struct trace *t)
{
    return ++t->steps <= MAX_STEPS;
}

void trace_group(struct trace *t, const pe_rsc *member)
{
    if (t->text->len == 0) {
        t->follows = member;
    }
    trace_say(t, "the later members of group %s depend on %s", name_of(t->s, member->parent),
              name_of(t->s, member));
}

const pe_rsc *trace_find(struct trace *t, const pe_rsc *r, primitive_test test, const void *arg)
{
    const pe_rsc *found = r->variant == PE_PRIMITIVE && test(r, arg) ? r : NULL;

    t->reader->work++;
    for (uint32_t i = 0; found == NULL && i < r->children.n; i++) {
        found = trace_find(t, r->children.v[i], test, arg);
    }
    return found;
}

const pe_action *trace_required(const pe_rsc *r, enum pcmk_task task, const pe_node *n)
{
    for (uint32_t i = 0; r->fixed[task] != NULL && i < r->fixed[task]->actions.n; i++) {
        const pe_action *a = r->fixed[task]->actions.v[i];

        if ((a->flags & AF_OPTIONAL) == 0 && (n == NULL || a->node == n)) {
            return a;
        }
    }
    return NULL;
}
