/* The constraints behind notes and links, and the node attributes that they read. */
#include "analysis/diagnosis/reader.h"

#include "lib/common/config/secrets.h"
#include "lib/common/must_hold.h"
#include "lib/common/text.h"

/* ---- orderings ---- */

bool is_within(const pe_rsc *r, const pe_rsc *ancestor)
{
    while (r != NULL && r != ancestor) {
        r = r->parent;
    }
    return r != NULL;
}

static GHashTable *index_orderings(const pe_sched *s)
{
    GHashTable *index = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref);

    for (uint32_t i = 0; i < s->n_orderings; i++) {
        pe_ordering *o = s->orderings[i];

        if (o->id == NULL || o->first_rsc == NULL || o->then_rsc == NULL || o->flags == LF_SEQ) {
            continue;
        }
        if (!g_hash_table_contains(index, pe_outer(o->then_rsc))) {
            g_hash_table_insert(index, pe_outer(o->then_rsc), g_ptr_array_new());
        }
        g_ptr_array_add(g_hash_table_lookup(index, pe_outer(o->then_rsc)), o);
    }
    return index;
}

void reader_clear(struct reader *reader)
{
    if (reader->orderings != NULL) {
        g_hash_table_unref(g_steal_pointer(&reader->orderings));
    }
}

static const GPtrArray *orderings_of(struct reader *reader, const pe_rsc *then)
{
    if (reader->orderings == NULL) {
        reader->orderings = index_orderings(reader->s);
    }
    return g_hash_table_lookup(reader->orderings, pe_outer(then));
}

void add_ordering_ids(struct reader *reader, const pe_rsc *first, const pe_rsc *then, GPtrArray *ids)
{
    const GPtrArray *orderings = orderings_of(reader, then);

    for (guint i = 0; orderings != NULL && i < orderings->len; i++) {
        const pe_ordering *o = orderings->pdata[i];
        bool is_between = is_within(first, o->first_rsc) && is_within(then, o->then_rsc);

        if (is_between && !g_ptr_array_find(ids, o->id, NULL)) {
            g_ptr_array_add(ids, (char *)o->id);
        }
    }
}

const pe_ordering *ordering_between(struct reader *reader, const pe_rsc *first, const pe_rsc *then)
{
    const GPtrArray *orderings = orderings_of(reader, then);
    const pe_ordering *of_part = NULL;

    for (guint i = 0; orderings != NULL && i < orderings->len; i++) {
        const pe_ordering *o = orderings->pdata[i];

        reader->work++;
        if (!is_within(then, o->then_rsc)) {
            continue;
        }
        if (is_within(first, o->first_rsc)) {
            return o;
        }
        if (of_part == NULL && is_within(o->first_rsc, first)) {
            of_part = o;
        }
    }
    return of_part;
}

/* ---- locations ---- */

static const pe_location *location_among(const struct pe_location_vec *locations, const struct pe_note *note)
{
    for (uint32_t i = 0; i < locations->n; i++) {
        if (locations->v[i]->id == note->source) {
            return locations->v[i];
        }
    }
    return NULL;
}

/* The locations of one constraint share their id, so those of the resource itself come first. */
const pe_location *location_of(const pe_sched *s, const pe_rsc *r, const struct pe_note *note)
{
    const pe_location *c = NULL;

    for (; c == NULL && r != NULL; r = r->parent) {
        c = location_among(&r->locations, note);
    }
    c = c != NULL ? c : location_among(&s->locations, note);
    must_hold(c != NULL, "a note has no location");
    return c;
}

bool location_is_health(const pe_location *c)
{
    return c->constraint == NULL;
}

bool location_is_allowing_rule(const pe_location *c)
{
    return c->rule != NULL && score_parse(xml_get(c->rule, "score"), NULL) >= 0;
}

enum author author_of(const xmlNode *constraint)
{
    static const struct {
        const char *prefix;
        enum author author;
    } authors[] = {
        {"cli-prefer-", AUTHOR_MOVE},
        {"cli-ban-", AUTHOR_BAN},
        {"cli-standby-", AUTHOR_OLD_BAN},
        {"drbd-fence-by-handler-", AUTHOR_DRBD},
    };
    const char *id = text_or(xml_id(constraint), "");

    for (size_t i = 0; i < G_N_ELEMENTS(authors); i++) {
        if (g_str_has_prefix(id, authors[i].prefix)) {
            return authors[i].author;
        }
    }
    return AUTHOR_UNKNOWN;
}

bool is_hold(const char *id)
{
    return id != NULL && g_str_has_suffix(id, HOLD_SUFFIX);
}

bool is_temporary(const xmlNode *element)
{
    bool is_move = xml_is(element, "rsc_location") && author_of(element) == AUTHOR_MOVE &&
                   xml_first(xml_first(element, "rule"), "date_expression") != NULL;

    return is_move || is_hold(xml_id(element));
}

/* ---- node attributes ---- */

static bool identifies_node(const char *attribute)
{
    return same_text(attribute, "#uname") || same_text(attribute, "#id");
}

static const char *attribute_as_it_is(void *node, const char *name)
{
    return pe_attr(node, name);
}

static const char *attribute_with_name(void *node, const char *name)
{
    const pe_node *n = node;

    return identifies_node(name) ? n->name : pe_attr(n, name);
}

bool location_misses_name(pe_sched *s, const pe_location *c, const pe_node *n)
{
    if (c->rule == NULL || pe_attr(n, "#uname") != NULL) {
        return false;
    }
    struct rule_context context = pe_rule_context(s);

    context.node = (void *)n;
    context.node_attribute = attribute_as_it_is;
    bool passes = rule_passes((xmlNode *)c->rule, &context);

    context.node_attribute = attribute_with_name;
    return rule_passes((xmlNode *)c->rule, &context) != passes;
}

static void add_attribute(GArray *attributes, const pe_node *n, const char *name)
{
    static const char *const built_in[] = {"#uname",        "#id",        "#kind", "#is_dc",
                                           "#cluster-name", "#site-name", NULL};

    for (guint i = 0; i < attributes->len; i++) {
        if (same_text(g_array_index(attributes, struct attribute_read, i).name, name)) {
            return;
        }
    }
    const char *value = pe_attr(n, name);
    struct attribute_read attribute = {
        .name = name,
        .value = secret_node_attribute_shown(name, value),
        .is_built_in = g_strv_contains(built_in, name),
        .is_shown = !identifies_node(name) && strchr(name, '%') == NULL,
    };

    g_array_append_val(attributes, attribute);
}

static void add_attributes_of_rule(GArray *attributes, const pe_node *n, const xmlNode *part)
{
    const char *name = xml_get(part, xml_is(part, "rule") ? "score-attribute" : "attribute");

    if (name != NULL) {
        add_attribute(attributes, n, name);
    }
    xml_foreach(child, part, NULL) {
        add_attributes_of_rule(attributes, n, child);
    }
}

GArray *attributes_read(const pe_location *c, const pe_node *n)
{
    GArray *attributes = g_array_new(FALSE, FALSE, sizeof(struct attribute_read));

    if (!location_is_health(c)) {
        add_attributes_of_rule(attributes, n, c->rule);
        return attributes;
    }
    for (uint32_t i = 0; i < n->attrs.n; i++) {
        if (g_str_has_prefix(n->attrs.pairs[i].name, "#health")) {
            add_attribute(attributes, n, n->attrs.pairs[i].name);
        }
    }
    return attributes;
}
