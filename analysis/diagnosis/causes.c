/* The table of causes, and how a row's words and remedy are applied to a clause. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/must_hold.h"
#include "lib/common/text.h"

const struct cause *cause_row(enum pe_why why)
{
    static const struct cause rows[WHY_COUNT] = {
#define CAUSE(name, ...) [WHY_##name] = {.code = __VA_ARGS__},
#include "pengine/causes.def"
#undef CAUSE
    };

    return &rows[why];
}

const char *fill_in(pe_sched *s, const char *text, const struct clause *c)
{
    if (text == NULL || strchr(text, '{') == NULL) {
        return text;
    }
    const char *const fields[][2] = {
        {"{rsc}", c->rsc != NULL ? name_of(s, c->rsc) : NULL},
        {"{node}", c->node != NULL ? c->node->name : NULL},
        {"{source}", c->source},
        {"{value}", c->value},
        {"{detail}", c->detail},
    };
    g_autoptr(GString) filled = g_string_new(NULL);

    for (const char *at = strchr(text, '{'); at != NULL; at = strchr(text, '{')) {
        size_t i = 0;

        while (!g_str_has_prefix(at, fields[i][0])) {
            i++;
            must_hold(i < G_N_ELEMENTS(fields), "a cause names only the fields of a clause");
        }
        g_string_append(g_string_append_len(filled, text, at - text), text_or(fields[i][1], ""));
        text = at + strlen(fields[i][0]);
    }
    return pe_strdup(s, g_string_append(filled, text)->str);
}

/* The subject and the node stay apart from the words, so that a sentence can name several nodes. */
struct clause in_present(pe_sched *s, struct clause c)
{
    const struct cause *row = cause_row(c.why);
    const char *text = row->is;

    must_hold(text != NULL, "a clause has words of its own, or its row has");
    bool is_of_rsc = g_str_has_prefix(text, "{rsc} "), is_of_node = g_str_has_prefix(text, "{node} ");
    const char *node = is_of_rsc ? strstr(text, " {node}") : NULL;

    c.source = c.source != NULL ? c.source : row->source;
    c.step = row->is_step;
    c.intended = c.intended || row->is_intended;
    if (is_of_rsc || is_of_node) {
        text = strchr(text, ' ') + 1;
    }
    if (node != NULL) {
        const char *after = fill_in(s, node + strlen(" {node}"), &c);

        c.after = after[0] != '\0' ? after : NULL;
        text = pe_printf(s, "%.*s", (int)(node - text), text);
    }
    c.says = fill_in(s, text, &c);
    c.say = fill_in(s, row->are, &c);
    c.rsc = is_of_rsc ? c.rsc : NULL;
    c.node = is_of_node || node != NULL ? c.node : NULL;
    return c;
}

void offer_of_row(struct inquiry *q, const struct clause *c)
{
    const struct cause_remedy *row = &cause_row(c->why)->remedy;
    const char *when = fill_in(q->s, row->when, c);
    const char *words[G_N_ELEMENTS(row->command) + 1] = {NULL};
    struct remedy remedy = {row->kind, .name = c->source, .value = row->value,
                            .only_if = fill_in(q->s, row->only_if, c)};

    switch (row->kind) {
    case REMEDY_OUTSIDE:
        for (size_t i = 0; i < G_N_ELEMENTS(row->command); i++) {
            words[i] = fill_in(q->s, row->command[i], c);
        }
        if (words[0] != NULL) {
            offer_words(q, when, words);
        }
        break;
    case REMEDY_OPTION: offer_option(q, when, remedy); break;
    case REMEDY_META: offer_meta(q, when, c, remedy); break;
    case REMEDY_NODE_ATTRIBUTE: offer_attribute(q, when, c->node, remedy); break;
    case REMEDY_CLEANUP:
        if (c->why == WHY_FATAL_ERROR && latest_failure(q->d, c->rsc, NULL) == NULL) {
            break; /* the error is in the history of a node that is offline */
        }
        if (c->rsc != NULL) {
            offer_cleanup(q, c->rsc);
        } else {
            offer(q, WHEN_FIXED, REMEDY_CLEANUP, .node = c->node->name);
        }
        break;
    case REMEDY_REFRESH:
        if (!pe_runs_on(c->rsc, c->node)) { /* until it has stopped there, what is erased comes back */
            remedy.resource = c->rsc->id;
            remedy.node = c->node->name;
            offer_remedy(q, when, &remedy);
        }
        break;
    default: offer_remedy(q, when, &remedy); break;
    }
}
