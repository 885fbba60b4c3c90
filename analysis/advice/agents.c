/* Agents and units that a node lacks. */
#include "analysis/advice/parts.h"

#include "lib/common/config/agent_output.h"
#include "lib/common/config/secrets.h"

static void check_here(struct adviser *a, const pe_rsc *r, const pe_node *n)
{
    const struct advice_host *host = a->host;
    const char *id = configured_id(r), *agent = agent_of(a, r);

    if (r->is_conn || pe_bundled(r) || !may_run_on(a, r, n)) {
        return;
    }
    bool is_fatal = false;
    const char *fault = host->fault != NULL ? host->fault(host->arg, r, &is_fatal) : NULL;

    if (fault != NULL) {
        advise(a, is_fatal ? "agent-broken" : "agent-flawed", id, NULL, "%s %s on %s: %s.", id,
               is_fatal ? "cannot run" : "has a faulty agent", n->name, fault);
        return;
    }
    if (host->installed(host->arg, r)) {
        return;
    }
    g_auto(GStrv) others = host->agents != NULL ? host->agents(host->arg, r) : NULL;
    struct nearest nearest = {.wrong = r->type};

    for (char **other = others; other != NULL && *other != NULL; other++) {
        consider(&nearest, *other);
    }
    if (nearest.name != NULL && !same_text(nearest.name, r->type)) {
        advise(a, "agent-missing", id,
               only_if(words(a, "it is, and %s runs on no node", id),
                       edit(a, REMEDY_MODIFY, "<primitive id=\"%s\" type=\"%s\"/>", id, nearest.name)),
               "%s cannot run on %s, where %s is not installed. Is %s meant?", id, n->name, agent,
               nearest.name);
    } else {
        advise(a, "agent-missing", id, cure(a, REMEDY_REFRESH, .resource = id, .node = n->name),
               "%s cannot run on %s, where %s is not installed. Install it there first.", id, n->name, agent);
    }
}

static void check_history(struct adviser *a, const struct history *h)
{
    struct history_entry last = entry_of(NULL);
    const char *id = configured_id(h->rsc);

    xml_foreach(op, h->xml, "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);

        if (entry.call_id > last.call_id && entry.task != TASK_STOP) {
            last = entry;
        }
    }
    if (last.rc == OCF_NOT_INSTALLED && !pe_bundled(h->rsc) && may_run_on(a, h->rsc, h->node)) {
        g_autofree char *output = output_of_history(last.xml);
        const char *said = output != NULL ? words(a, ": \"%.*s\"", (int)strcspn(output, "\n"), output) : "";

        advise(a, "agent-missing", id, cure(a, REMEDY_REFRESH, .resource = id, .node = h->node->name),
               "%s cannot run on %s, which reported that %s or something that it needs is not installed%s. "
               "Install it there first.",
               id, h->node->name, agent_of(a, h->rsc), said);
    }
}

static bool share_a_node(const struct adviser *a, const pe_rsc *one, const pe_rsc *other)
{
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        if (may_run_on(a, one, a->s->nodes.v[i]) && may_run_on(a, other, a->s->nodes.v[i])) {
            return true;
        }
    }
    return false;
}

/* A unit or an init script has no parameters, so two resources cannot be two instances of it. */
static void check_units(struct adviser *a)
{
    static const char *const classes[] = {"systemd", "service", "lsb", NULL};
    g_autoptr(GHashTable) users = g_hash_table_new(g_str_hash, g_str_equal);

    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        if (!g_strv_contains(classes, r->class) || pe_bundled(r)) {
            continue;
        }
        size_t suffix = g_str_has_suffix(r->type, ".service") ? strlen(".service") : 0;
        const char *unit = words(a, "%.*s", (int)(strlen(r->type) - suffix), r->type);
        const pe_rsc *first = g_hash_table_lookup(users, unit);

        if (first == NULL) {
            g_hash_table_insert(users, (char *)unit, r);
        } else if (share_a_node(a, first, r)) {
            advise(
                a, "unit-twice", configured_id(r), NULL,
                "%s and %s both control %s: where one runs, a probe finds the other active too, and the stop "
                "of one ends both. Keep one of them, or use instances of a template unit.",
                configured_id(first), configured_id(r), unit);
        }
    }
}

/* The parameter that names what only one resource can hold; or NULL. */
static const char *holding_of(const pe_rsc *r)
{
    if (same_text(r->type, "IPaddr") || same_text(r->type, "IPaddr2")) {
        return "ip";
    }
    return same_text(r->type, "Filesystem") ? "directory" : NULL;
}

static void check_holdings(struct adviser *a)
{
    g_autoptr(GHashTable) holders = g_hash_table_new(g_str_hash, g_str_equal);

    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const char *name = pe_bundled(r) ? NULL : holding_of(r);
        const struct pe_table *parameters = name != NULL ? pe_params(a->s, r, NULL) : NULL;
        const char *value = name != NULL ? pe_table_get(parameters, name) : NULL;

        if (value == NULL || same_text(value, SECRET_MARK)) {
            continue;
        }
        g_autofree char *held =
            same_text(name, "ip") ? g_ascii_strdown(value, -1) : g_canonicalize_filename(value, "/");
        const char *key = words(a, "%s %s", held, text_or(pe_table_get(parameters, "network_namespace"), ""));
        const pe_rsc *first = g_hash_table_lookup(holders, key);

        if (first == NULL) {
            g_hash_table_insert(holders, (char *)key, r);
        } else if (share_a_node(a, first, r)) {
            advise(a, same_text(name, "ip") ? "address-twice" : "mount-twice", configured_id(r), NULL,
                   "%s and %s both control %s: where one runs, a probe finds the other active too, and the "
                   "stop of one ends both. Keep one of them.",
                   configured_id(first), configured_id(r), value);
        }
    }
}

/* A secret is stored under the ids of its resource and its parameter. */
static void check_secrets(struct adviser *a, pe_rsc *r, const pe_node *n)
{
    const struct pe_table *parameters = pe_params(a->s, r, NULL);
    const char *id = configured_id(r);

    for (uint32_t i = 0; i < parameters->n; i++) {
        const char *name = parameters->pairs[i].name;

        if (same_text(parameters->pairs[i].value, SECRET_MARK) && may_run_on(a, r, n) &&
            a->host->lacks_secret(a->host->arg, id, name)) {
            advise(
                a, "secret-missing", id, NULL,
                "%s cannot run on %s, where cibsecret keeps no value for its parameter %s. A secret does not "
                "follow a new name. Give the value itself, and then run cibsecret stash.",
                id, n->name, name);
        }
    }
}

void advise_on_agents(struct adviser *a)
{
    const pe_node *here = a->host->node != NULL ? pe_node_by_name(a->s, a->host->node) : NULL;

    for (guint i = 0; here != NULL && a->host->installed != NULL && i < a->primitives->len; i++) {
        check_here(a, g_ptr_array_index(a->primitives, i), here);
    }
    for (guint i = 0; here != NULL && a->host->lacks_secret != NULL && i < a->primitives->len; i++) {
        check_secrets(a, g_ptr_array_index(a->primitives, i), here);
    }
    check_units(a);
    check_holdings(a);
    for (guint i = 0; i < a->histories->len; i++) {
        check_history(a, &g_array_index(a->histories, struct history, i));
    }
}
