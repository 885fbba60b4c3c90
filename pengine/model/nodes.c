/* Nodes: kind, attributes, availability, order of preference. */
#include "lib/common/table_order.h"
#include "pengine/model/pe.h"

#include <ctype.h>
#include <stdlib.h>

bool pe_is_remote(const pe_node *n)
{
    return n->type == PE_REMOTE && (n->conn == NULL || n->conn->container == NULL);
}

bool pe_is_guest(const pe_node *n)
{
    return n->type == PE_REMOTE && n->conn != NULL && n->conn->container != NULL;
}

pe_rsc *pe_node_container(const pe_node *n)
{
    return n->conn != NULL ? n->conn->container : NULL;
}

bool pe_is_bundle_node(const pe_node *n)
{
    return pe_is_guest(n) && n->conn->parent != NULL && n->conn->parent->variant == PE_BUNDLE;
}

/* Numbers inside names count as numbers. */
int pe_compare_node_names(const char *a, const char *b)
{
    while (*a != '\0' && *b != '\0') {
        if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
            size_t n = strspn(a, "0123456789"), m = strspn(b, "0123456789"), zn = strspn(a, "0"),
                   zm = strspn(b, "0");
            size_t dn = n - (zn < n ? zn : n), dm = m - (zm < m ? zm : m);
            int order = dn != dm ? (dn < dm ? -1 : 1) : strncmp(a + n - dn, b + m - dm, dn);

            if (order != 0) {
                return order < 0 ? -1 : 1;
            }
            if (n != m) {
                return n < m ? -1 : 1;
            }
            a += n;
            b += m;
            continue;
        }
        int x = tolower((unsigned char)*a), y = tolower((unsigned char)*b);

        if (x != y) {
            return x < y ? -1 : 1;
        }
        a++;
        b++;
    }
    return *a == *b ? 0 : *a == '\0' ? -1 : 1;
}

struct pe_entry *pe_own_entry(const pe_sched *s, const struct pe_node_table *t, const pe_node *n)
{
    return s->nodes_by_index.v[n->index] == n ? pe_entry_of(t, n) : NULL;
}

const char *pe_attr(const pe_node *n, const char *name)
{
    return pe_table_get(&n->attrs, name);
}

const char *pe_node_attr(pe_sched *s, pe_node *n, const char *name, pe_rsc *r)
{
    if (r != NULL && pe_node_container(n) != NULL) {
        const char *target = pe_meta(r, "container-attribute-target");

        if (target != NULL && strcasecmp(target, "host") == 0) {
            n = pe_current(pe_node_container(n), NULL, NULL);
            if (n == NULL) {
                return NULL;
            }
        }
    }
    return pe_attr(n, name);
}

bool pe_guest_can_run(const pe_node *n)
{
    return !pe_is_guest(n) || pe_where_is(n->conn->container, WHERE_NEXT) != NULL;
}

bool pe_entry_available(const struct pe_node_table *t, const pe_node *n, bool consider_score)
{
    const struct pe_entry *e = pe_entry_of(t, n);

    return e != NULL && pe_node_available(n, e->score, consider_score);
}

bool pe_any_available(pe_sched *s, const struct pe_node_table *t, bool consider_score)
{
    for (uint32_t i = 0; i < t->n; i++) {
        if (t->e[i].present && pe_node_available(s->nodes_by_index.v[i], t->e[i].score, consider_score)) {
            return true;
        }
    }
    return false;
}

static int number_of(const struct pe_table *t, const char *name)
{
    return (int)int_parse(pe_table_get(t, name), 0);
}

/* Negative when a has more free capacity than b. */
int pe_compare_capacity(const pe_node *a, const pe_node *b)
{
    int result = 0;

    for (uint32_t i = 0; i < a->utilization.n; i++) {
        const struct pe_pair *p = &a->utilization.pairs[i];

        if (p->value != NULL) {
            int x = (int)int_parse(p->value, 0), y = number_of(&b->utilization, p->name);

            result += x > y ? -1 : x < y;
        }
    }
    for (uint32_t i = 0; i < b->utilization.n; i++) {
        const struct pe_pair *p = &b->utilization.pairs[i];

        if (p->value != NULL && pe_table_get(&a->utilization, p->name) == NULL) {
            int y = (int)int_parse(p->value, 0);

            result += y > 0 ? 1 : y < 0 ? -1 : 0;
        }
    }
    return result;
}

GHashTable *pe_hashed_nodes(pe_sched *s, const struct pe_node_table *t)
{
    GHashTable *h = g_hash_table_new(table_order_hash, g_str_equal);

    for (uint32_t seq = 1; seq <= t->next_seq; seq++) {
        for (uint32_t i = 0; i < t->n; i++) {
            if (t->e[i].present && t->e[i].seq == seq) {
                g_hash_table_insert(h, (char *)s->nodes_by_index.v[i]->id, s->nodes_by_index.v[i]);
            }
        }
    }
    return h;
}

struct node_order {
    const pe_sched *s;
    const pe_node *active;
};

static int compare_nodes(const void *va, const void *vb, void *arg)
{
    const pe_node *a = va, *b = vb;
    const struct node_order *o = arg;

    if (a->weight != b->weight) {
        return a->weight > b->weight ? -1 : 1;
    }
    if (o->s->placement == PLACE_MINIMAL) {
        return strcmp(a->name, b->name);
    }
    if (o->s->placement == PLACE_BALANCED) {
        int order = pe_compare_capacity(a, b);

        if (order != 0) {
            return order;
        }
    }
    if (a->n_assigned != b->n_assigned) {
        return a->n_assigned < b->n_assigned ? -1 : 1;
    }
    if (a == o->active) {
        return -1;
    }
    if (b == o->active) {
        return 1;
    }
    return strcmp(a->name, b->name);
}

static void weigh(const struct pe_node_table *t, pe_node *n)
{
    int score = t->e[n->index].score;

    n->weight = pe_node_available(n, score, false) ? score : -SCORE_INF;
}

void pe_sort_node_list(pe_sched *s, const struct pe_node_table *t, pe_node *active, pe_node **list,
                       uint32_t n)
{
    struct node_order order = {s, active};

    for (uint32_t i = 0; i < n; i++) {
        weigh(t, list[i]);
    }
    pe_sort((void **)list, n, compare_nodes, &order);
}

uint32_t pe_sort_nodes(pe_sched *s, const struct pe_node_table *t, pe_node *active, pe_node **out)
{
    uint32_t n = 0;

    /* capacities do not compare transitively: where the sort starts matters */
    if (s->placement == PLACE_BALANCED) {
        GHashTable *hashed = pe_hashed_nodes(s, t);
        GList *list = g_hash_table_get_values(hashed);

        for (const GList *at = list; at != NULL; at = at->next) {
            out[n++] = at->data;
        }
        g_list_free(list);
        g_hash_table_destroy(hashed);
    }
    for (uint32_t i = 0; i < s->nodes.n && s->placement != PLACE_BALANCED; i++) {
        if (pe_own_entry(s, t, s->nodes.v[i]) != NULL) {
            out[n++] = s->nodes.v[i];
        }
    }
    pe_sort_node_list(s, t, active, out, n);
    return n;
}

pe_node *pe_best_node(pe_sched *s, const struct pe_node_table *t, pe_node *active)
{
    struct node_order order = {s, active};
    pe_node *best = NULL;

    if (s->placement == PLACE_BALANCED) {
        pe_node **sorted = g_new(pe_node *, s->nodes.n + 1);

        best = pe_sort_nodes(s, t, active, sorted) > 0 ? sorted[0] : NULL;
        g_free(sorted);
        return best;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (pe_own_entry(s, t, n) != NULL) {
            weigh(t, n);
            best = best == NULL || compare_nodes(best, n, &order) > 0 ? n : best;
        }
    }
    return best;
}

int pe_node_health_score(const pe_sched *s, const pe_node *n)
{
    int health = s->health_base;

    if (strcasecmp(s->health_strategy, "none") == 0) {
        return 0;
    }
    for (uint32_t k = 0; k < n->attrs.n; k++) {
        const struct pe_pair *p = &n->attrs.pairs[k];

        if (p->value != NULL && strncmp(p->name, "#health", 7) == 0) {
            health = score_add(health, score_parse(p->value, &s->health));
        }
    }
    return health;
}

int pe_node_health(const pe_sched *s, const pe_node *n)
{
    int result = 1;

    if (strcasecmp(s->health_strategy, "none") == 0) {
        return 1;
    }
    for (uint32_t i = 0; i < n->attrs.n; i++) {
        const struct pe_pair *p = &n->attrs.pairs[i];
        int one = 1;

        if (p->value == NULL || strncmp(p->name, "#health", 7) != 0) {
            continue;
        }
        if (strcasecmp(p->value, "red") == 0) {
            one = -1;
        } else if (strcasecmp(p->value, "yellow") == 0) {
            one = 0;
        } else {                        /* "green" is the score configured for it */
            int score = score_parse(p->value, &s->health);

            bool yellow = score <= s->health.yellow && s->health.yellow != s->health.green;

            one = score <= s->health.red ? -1 : yellow ? 0 : 1;
        }
        result = one < result ? one : result;
    }
    return result;
}
