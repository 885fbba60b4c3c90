/* What all stages of the scheduler share: memory, tables, messages, and the questions and changes that apply
 * to its nodes, resources and actions. */
#ifndef PE_INTERNAL_H
#define PE_INTERNAL_H

#include <glib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/config/history_entry.h"
#include "lib/common/config/nvsets.h"
#include "lib/common/config/rules.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"

#define PE_MAX_NODES 65536u          /* nodes of one cluster */
#define PE_MAX_RESOURCES 4000000u    /* resources including instances */
#define PE_MAX_INSTANCES 2000        /* instances of one clone */
#define PE_MAX_PAIRED_INSTANCES 64u  /* instances of an ordered clone that are ordered in all pairs */
#define PE_MAX_REPLICAS 500          /* replicas of one bundle */
/* references to tags that the resource sets of one constraint may have, nested included */
#define PE_MAX_TAG_REFS 10000u
/* pairs of members that one resource set, or two, may be ordered or colocated in */
#define PE_MAX_PAIRS 1000000u
#define PE_MAX_MEMBERS 3000u         /* members of one group */
#define PE_MAX_CHAIN 4000u           /* resources in a row that colocations carry scores along */
#define PE_MAX_CHAIN_STEPS 500000u   /* resources on all ways that colocations lead from one resource */
#define PE_MAX_BUNDLE_DEPTH 200       /* bundles that lead to one another by colocation */
#define PE_MAX_DEPTH 32              /* nesting of resources; recursion over colocations */

/* ---- memory ---- */

struct pe_arena *pe_arena_new(void);
void pe_arena_free(struct pe_arena *a);
void *pe_arena_alloc(struct pe_arena *a, size_t size);

void *pe_alloc(pe_sched *s, size_t size);                           /* zeroed */
char *pe_strdup(pe_sched *s, const char *text);                     /* NULL stays NULL */
char *pe_strndup(pe_sched *s, const char *text, size_t n);
void *pe_grow(pe_sched *s, void *old, uint32_t *cap, uint32_t n, size_t size); /* room for n + 1 elements */

#define PE_PUSH(s, vec, item)                                                                      \
    do {                                                                                           \
        if ((vec)->n == (vec)->cap) {                                                              \
            (vec)->v = pe_grow((s), (vec)->v, &(vec)->cap, (vec)->n, sizeof(__typeof__(*(vec)->v))); \
        }                                                                                          \
        (vec)->v[(vec)->n++] = (item);                                                             \
    } while (0)

/* Stable sort of pointers; compare as qsort_r but with the elements themselves. */
typedef int (*pe_compare_fn)(const void *a, const void *b, void *arg);
void pe_sort(void **v, uint32_t n, pe_compare_fn compare, void *arg);

/* Name/value tables. */
bool pe_table_add(pe_sched *s, struct pe_table *t, const char *name, const char *value);      /* if absent */
void pe_table_remove(struct pe_table *t, const char *name);
/* absent ones */
void pe_table_merge(pe_sched *s, struct pe_table *to, const struct pe_table *from);
/* Values of a sink go to (s, table). */
struct pe_table_target {
    pe_sched *s;
    struct pe_table *table;
};
void pe_table_sink(void *arg, const char *name, const char *value);

/* Node tables. */
static inline struct pe_entry *pe_entry_of(const struct pe_node_table *t, const pe_node *node)
{
    return node->index < t->n && t->e[node->index].present ? &t->e[node->index] : NULL;
}
/* copy of the node object */
struct pe_entry *pe_entry_add(pe_sched *s, struct pe_node_table *t, const pe_node *node);
void pe_entry_remove(struct pe_node_table *t, const pe_node *node);
/* A table as it was, to go back to any number of times. */
struct pe_saved_table {
    struct pe_node_table *table, was;
    struct pe_entry *entries;        /* to g_free() */
};
struct pe_saved_table pe_node_table_save(struct pe_node_table *t);
void pe_node_table_restore(const struct pe_saved_table *saved);

/* ---- internal records ---- */

struct pe_opcfg {
    struct pe_opcfg *next;
    const char *key_task;
    enum pcmk_task task;                /* that key_task names */
    uint32_t interval;
    /* name of the op that applies: another than key_task where the history's key says so,
     * NULL for the key of another resource */
    const char *op_task;
    xmlNode *op;
    struct pe_table meta;
    const char *refused_on_fail;        /* configured but not allowed, so no longer in meta */
};

struct pe_ops {                      /* operations of one configured primitive, shared by its instances */
    struct pe_op *v;
    uint32_t n;
    struct pe_opcfg *configs;
};

struct pe_params {
    struct pe_params *next;
    pe_node *node;
    struct pe_table table;
};

struct pe_ticket_constraint {
    const char *id;
    pe_ticket *ticket;
    enum pcmk_role role;
    enum { LOSS_STOP, LOSS_DEMOTE, LOSS_FENCE, LOSS_FREEZE } policy;
};

struct pe_ordering {
    const char *id;                  /* constraint it comes from, or NULL */
    pe_rsc *first_rsc, *then_rsc;
    struct pe_keyset *first_key, *then_key;
    pe_action *first, *then;
    uint32_t flags;
};

struct pe_deferred_check {
    pe_rsc *rsc;
    pe_node *node;
    const struct history_entry *op;
    bool active;                     /* type "active", else "last failure" */
};

struct pe_history_vec {
    struct pe_history **v;
    uint32_t n, cap;
};

struct pe_private {
    GHashTable *rsc_ids, *rsc_hnames;        /* text -> pe_rsc */
    GHashTable *node_names, *node_ids;       /* lower-case text -> pe_node */
    GHashTable *singletons;                  /* key -> pe_action without resource */
    GHashTable *ids;                         /* "tag id" -> element, or &ambiguous */
    GHashTable *expanded;                    /* element -> element with its template */
    GHashTable *ops;                         /* element -> struct pe_ops */
    GHashTable *tags;                        /* id of a template or tag -> struct pe_tag */
    GHashTable *histories;                   /* node_state -> struct pe_history_vec */
    GHashTable *history_index;               /* "node\nrsc" -> struct pe_history */
    GHashTable *failed_keys;                 /* "key\nnode" -> itself */
    GHashTable *override;                    /* history entry -> op-restart-digest in force */
    uint64_t *link_keys;                     /* (first serial, then serial) -> flags, open addressing */
    uint32_t *link_flags;
    uint32_t link_cap, link_n;
    xmlNode *scratch;                        /* root of the elements made here */
    struct pe_table invalid_conditions;     /* ids of the parts of rules that have been reported */
    xmlNode *config, *resources, *status;
    struct pe_deferred_check *deferred;
    uint32_t n_deferred, cap_deferred;
    uint32_t action_serial, rsc_serial, tab_serial;
    struct {
        struct pe_late_history {
            pe_node *node;
            struct pe_history *history;
        } *v;
        uint32_t n, cap;
    } late;                                  /* histories read when more is known */
    struct pe_action_vec tracked;            /* what the search at hand has marked */
    bool has_history, has_op_default_rules, has_rsc_default_rules;
    pe_rsc *left_out;                        /* stands for all that pe_unpack_devices() has left out */
    xmlNode **virtual_conns;                 /* implicit connections to unpack, in order; NULL-terminated */
    uint32_t depth;
    uint32_t chain_depth, chain_steps;       /* where the walk along colocations is */
    bool chain_cut;                          /* that walk has met a limit */
    unsigned chains_cut;                     /* how many walks have */
    int track;
    const char *last_interval;               /* text of the last interval that was not 0 */
    bool transient_mode;
    bool has_connections;                    /* some node has one */
    bool blocks_only_starts;                 /* own/absent.c: a start that cannot run causes no stop */
    unsigned *said, said_here;               /* enum pe_once */
};

/* ---- messages: messages.c ----
 * A message carries the name of a function, since the reference's logs are read and searched by it;
 * __func__ where the reference has no such message. Nothing is formatted when nobody listens. */
void pe_say(const pe_sched *s, enum pe_severity severity, const char *function, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* "Mar 21 23:12:42 2018", in the local zone of now; in the arena. */
const char *pe_time_text(pe_sched *s, int64_t epoch);
bool pe_once(pe_sched *s, enum pe_once what);       /* false when it was said before */
static inline bool pe_listening(const pe_sched *s, enum pe_severity severity)
{
    return s->hooks.message != NULL && (severity <= s->hooks.least || severity == PE_TOLD);
}
#define pe_message(s, severity, ...) \
    (pe_listening((s), (severity)) ? pe_say((s), (severity), __VA_ARGS__) : (void)0)
#define pe_finding(s, found, severity, ...)                                                                  \
    ((s)->findings |= (found), pe_message((s), (severity), __VA_ARGS__))
#define pe_config_error(s, ...) pe_finding((s), PE_CONFIG_ERROR, PE_ERROR, __VA_ARGS__)
#define pe_config_warn(s, ...) pe_finding((s), PE_CONFIG_WARNING, PE_WARNING, __VA_ARGS__)
#define pe_graph_error(s, ...) pe_finding((s), PE_GRAPH_ERROR, PE_ERROR, __VA_ARGS__)
/* Of the cluster's state, which says nothing against the configuration */
#define pe_graph_warn(s, ...) pe_finding((s), PE_GRAPH_WARNING, PE_WARNING, __VA_ARGS__)
#define pe_error(s, ...) pe_finding((s), PE_GRAPH_ERROR | PE_CONFIG_ERROR, PE_ERROR, __VA_ARGS__)
#define pe_warn(s, ...) pe_finding((s), PE_GRAPH_WARNING | PE_CONFIG_WARNING, PE_WARNING, __VA_ARGS__)
#define pe_warn_once(s, what, ...) (pe_once((s), (what)) ? pe_warn((s), __VA_ARGS__) : (void)0)

/* ---- tasks and keys: keys.c ---- */
enum pcmk_task pe_task_completed(enum pcmk_task task);       /* start -> running; itself when it has none */
enum pcmk_task pe_task_uncompleted(enum pcmk_task task);
struct pe_keyset *pe_key(pe_sched *s, pe_rsc *r, enum pcmk_task task);                    /* ID_TASK_0 */
struct pe_keyset *pe_key_op(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval);
struct pe_keyset *pe_key_text(pe_sched *s, pe_rsc *r, const char *key);
char *pe_write_number(char *at, uint64_t number);       /* at most 20 digits; returns their end */
char *pe_safe_id(char *id);             /* fit for an XML id, in place; returns it */
static inline struct pe_action_vec *pe_actions_of(pe_rsc *r, enum pcmk_task task)
{
    static struct pe_action_vec none;

    return r->fixed[task] != NULL ? &r->fixed[task]->actions : &none;
}
bool pe_ends_with(const char *text, const char *end);

/* ---- XML: lookup.c ---- */
xmlNode *pe_resolve(void *arg, const char *tag, const char *id);   /* unique element by tag and id */
struct rule_context pe_rule_context(pe_sched *s);
void pe_note_recheck(pe_sched *s, int64_t when);
void pe_unpack_table(pe_sched *s, xmlNode *parent, const char *tag, struct rule_context *ctx, bool overwrite,
                     struct pe_table *table);

/* ---- histories.c ---- */
const struct pe_history_vec *pe_histories(pe_sched *s, const xmlNode *state);   /* state may be NULL */
/* The only history of that resource on that node. If there is none or several: one without xml or entries. */
const struct pe_history *pe_history_on(pe_sched *s, const char *node, const char *rsc);
#define pe_foreach_entry(entry, history)                                                                     \
    for (const struct history_entry *entry = (history)->entries; entry < (history)->entries + (history)->n;  \
         entry++)
struct history_entry pe_latest_entry(const struct pe_history *history);         /* as entry_latest() */

/* ---- options.c ---- */
void pe_unpack_options(pe_sched *s);

/* ---- nodes.c ---- */
/* The entry under the node's id; NULL also when it is about another node with that id.
 * For walks through all nodes. */
struct pe_entry *pe_own_entry(const pe_sched *s, const struct pe_node_table *t, const pe_node *n);
static inline bool pe_node_available(const pe_node *n, int score, bool consider_score)
{
    return n->online && !n->shutdown && !n->unclean && !n->standby && !n->maintenance &&
           (!consider_score || score >= 0);
}
bool pe_entry_available(const struct pe_node_table *t, const pe_node *n, bool consider_score);
bool pe_guest_can_run(const pe_node *n);
bool pe_any_available(pe_sched *s, const struct pe_node_table *t, bool consider_score);
/* Nodes of the table, best first; returns how many were written to out (room for all nodes). */
uint32_t pe_sort_nodes(pe_sched *s, const struct pe_node_table *t, pe_node *active, pe_node **out);
/* The first of these; NULL: there is none. */
pe_node *pe_best_node(pe_sched *s, const struct pe_node_table *t, pe_node *active);
/* The same for a list of nodes that are all in the table:
 * capacities do not compare transitively, its order matters. */
void pe_sort_node_list(pe_sched *s, const struct pe_node_table *t, pe_node *active, pe_node **list,
                       uint32_t n);
/* Nodes of the table by id in a hash table like the reference's, whose order decides some ties.
 * The caller's to destroy. */
GHashTable *pe_hashed_nodes(pe_sched *s, const struct pe_node_table *t);
int pe_compare_capacity(const pe_node *a, const pe_node *b);
bool pe_can_fence(pe_sched *s, pe_node *n);
/* No rule of Quorate's own waits for a fencing or a lost node unless this holds (doc/design/own-rules.md). */
static inline bool pe_waits_for_fencing(const pe_sched *s, const pe_rsc *r)
{
    return s->stonith_enabled && r->req_fencing;
}
static inline bool pe_clean(const pe_node *n)
{
    return n->online && !n->unclean;
}
/* container-attribute-target */
const char *pe_node_attr(pe_sched *s, pe_node *n, const char *name, pe_rsc *r);

/* ---- properties.c ---- */
bool pe_connects_remote_node(pe_sched *s, const pe_rsc *r);     /* connection whose node is (yet) no guest */
bool pe_params_have_rules(pe_sched *s, pe_rsc *r);
bool pe_is_true_meta(const pe_rsc *r, const char *name);
pe_rsc *pe_bundle_of(const pe_rsc *r);      /* bundle r is part of, or NULL */
struct pe_replica *pe_replica_of_container(const pe_rsc *bundle, const pe_rsc *container);
struct pe_replica *pe_replica_on_node(const pe_rsc *bundle, const pe_node *node);
bool pe_is_inner_clone(const pe_rsc *r);    /* clone inside a bundle */
const char *pe_remote_addr(pe_sched *s, pe_rsc *r, struct pe_table *params);
bool pe_needs_uname_addr(const pe_rsc *r);
pe_rsc *pe_contained_connection(const pe_sched *s, const pe_rsc *container);  /* or NULL */

/* ---- state.c ---- */
pe_node *pe_location_of(const pe_rsc *r, struct pe_node_vec *list, enum pe_where where, pe_sched *s);
void pe_set_known(pe_sched *s, pe_rsc *r, const pe_node *n);
void pe_add_score(pe_sched *s, pe_rsc *r, pe_node *n, int score, enum pe_why why);
void pe_add_score_all(pe_sched *s, pe_rsc *r, int score, enum pe_why why);
void pe_ban(pe_sched *s, pe_rsc *r, pe_node *node, enum pe_why why);       /* node NULL: everywhere */
void pe_add_running(pe_sched *s, pe_rsc *r, pe_node *node, bool failed);
void pe_rebuild_allowed(pe_sched *s, pe_rsc *r, enum pe_why why);
/* Notes a contribution to r's score on n. Returns the note, for the details that some have, or NULL. */
struct pe_note *pe_explain(pe_sched *s, pe_rsc *r, const pe_node *n, int before, int added, int after,
                           enum pe_why why);
void pe_explain_colocation(pe_sched *s, pe_rsc *r, const pe_node *n, int before, int added, int after,
                           enum pe_why why, const pe_colocation *c);
/* Notes why r and its members get no node, whatever their scores are. */
void pe_explain_no_node(pe_sched *s, pe_rsc *r, const struct pe_note *note);
bool pe_can_migrate(const pe_rsc *r, const pe_node *current);
bool pe_moves_live(const pe_rsc *r);            /* unless what must wait for it says otherwise */

/* ---- colocation_lists.c ---- */
enum pe_side { PRIMARIES, DEPENDENTS };
static inline pe_rsc *pe_side_of(const pe_colocation *c, enum pe_side side)
{
    return side == PRIMARIES ? c->primary : c->dependent;
}
static inline bool pe_is_mandatory(const pe_colocation *c)
{
    return c->score >= SCORE_INF || c->score <= -SCORE_INF;
}
void pe_store_colocation(pe_sched *s, pe_colocation *c);
/* The colocations that lead from r to its primaries, or to its dependents. The caller g_free()s .v. */
struct pe_colocation_vec pe_colocations(const pe_rsc *r, enum pe_side side);
/* Whether the dependent has a say in where r runs, which is the primary or an instance of it. */
bool pe_influences(const pe_colocation *c, const pe_rsc *r);
bool pe_wants_host_attributes(const pe_rsc *r);     /* container-attribute-target=host */
/* The value of c's attribute that n (may be NULL) has for r: a container's node may stand for its host. */
const char *pe_colocation_value(const pe_colocation *c, const pe_node *n, const pe_rsc *r);

/* ---- ordering_list.c ---- */
void pe_order(pe_sched *s, pe_rsc *first, enum pcmk_task first_task, pe_rsc *then, enum pcmk_task then_task,
              uint32_t flags);
void pe_order_full(pe_sched *s, const char *id, pe_rsc *first_rsc, struct pe_keyset *first_key,
                   pe_action *first, pe_rsc *then_rsc, struct pe_keyset *then_key, pe_action *then,
                   uint32_t flags);

/* ---- actions.c ---- */
#define PE_NO_QUORUM "no quorum"            /* the reason of an action that cannot run */
#define PE_TICKET_LOST "deadman ticket was lost" /* the reason of a fencing */
#define PE_FAILURE_EXPIRED "it expired"     /* what has created a clear_failcount */
pe_action *pe_action_get(pe_sched *s, pe_rsc *r, struct pe_keyset *key, const char *task, pe_node *node,
                         bool optional, const char *why);
pe_action *pe_act(pe_sched *s, pe_rsc *r, enum pcmk_task task, pe_node *node, bool optional, const char *why);
pe_action *pe_pseudo(pe_sched *s, const char *name, const char *task);
pe_action *pe_find_first(pe_rsc *r, enum pcmk_task task, const pe_node *node);   /* newest; node NULL: any */
pe_action *pe_newest(const struct pe_action_vec *v, const pe_node *node);
/* Actions of a key on a node, oldest first, adopting node-less ones;
 * fills out (arena), returns the number. */
uint32_t pe_find_adopt(pe_sched *s, struct pe_action_vec *v, pe_node *node, pe_action ***out);
uint32_t pe_find_exact(pe_sched *s, struct pe_action_vec *v, pe_node *node, pe_action ***out);
pe_action *pe_fence_action(pe_sched *s, pe_node *n, const char *op, bool optional, const char *reason,
                           bool priority);
void pe_trigger_unfencing(pe_sched *s, pe_rsc *r, pe_node *n, const char *reason, pe_action *dependency);
void pe_order_unfence(pe_sched *s, pe_rsc *r, pe_node *n, pe_action *a, uint32_t flags);
void pe_action_reason(pe_sched *s, pe_action *a, const char *reason, bool overwrite);
void pe_expect_result(pe_sched *s, pe_action *a, enum ocf_exit rc);     /* instead of OCF_OK */
bool pe_link(pe_sched *s, pe_action *first, pe_action *then, uint32_t flags);
pe_action *pe_shutdown_action(pe_sched *s, pe_node *n);
enum pe_quorum_policy pe_effective_quorum_policy(pe_sched *s, pe_rsc *r);

/* ---- fence_request.c ---- */
void pe_fence_request(pe_sched *s, pe_node *n, const char *reason, bool priority);

/* ---- own_absent.c ---- */
bool own_has_left_in_maintenance(const pe_node *n);
bool own_quorum_lets_run(const pe_sched *s); /* what is active may stay so */
/* The start or promotion that stands for what the resource already does on such a node. */
bool own_is_done_on_absent_node(const pe_sched *s, const pe_action *a);
bool own_goes_on_running(const pe_sched *s, const pe_action *start); /* although that cannot run */
bool own_needs_no_start(const pe_sched *s, const pe_action *first, const pe_action *then);

/* ---- own_fencing.c ---- */
/* Nobody knows where the container runs, nor can ask that host any more. */
bool own_may_hide(const pe_sched *s, const pe_node *host, const pe_rsc *container);
bool own_can_fence_guest(pe_sched *s, pe_node *guest);
bool own_is_of_another_part(const pe_node *n);
bool own_may_be_taken_over(const pe_sched *s, const pe_node *n);

/* ---- own_replicas.c ---- */
pe_rsc *own_former_clone(const pe_sched *s, const pe_rsc *r);
bool own_shadows_replica(const pe_sched *s, const pe_rsc *r, const pe_node *node);

/* ---- op_config.c ---- */
enum pe_on_fail pe_op_on_fail(pe_sched *s, pe_rsc *r, const char *key_task, uint32_t interval,
                              const char *op_task, enum pcmk_role *fail_role);
/* What the configuration wants when the operation of that entry fails. */
enum pe_on_fail pe_entry_on_fail(pe_sched *s, pe_rsc *r, const struct history_entry *entry,
                                 enum pcmk_role *fail_role);
struct pe_opcfg *pe_op_config(pe_sched *s, pe_rsc *r, const char *key_task, uint32_t interval);
/* Adds the operation's meta-attributes, as they are on that node (NULL: none in particular). */
void pe_op_meta(pe_sched *s, pe_rsc *r, pe_node *node, const struct pe_opcfg *c, struct pe_table *meta);
struct pe_op *pe_find_op(pe_rsc *r, const char *name, uint32_t interval, bool include_disabled);

/* ---- digests.c ---- */
const char *pe_op_restart_digest(pe_sched *s, const xmlNode *op);
struct pe_digest *pe_digest_compare(pe_sched *s, pe_rsc *r, const struct history_entry *op, pe_node *node);
struct pe_digest *pe_fence_digest(pe_sched *s, pe_rsc *r, const char *agent, pe_node *node);
const char *pe_params_digest(pe_sched *s, const struct pe_table *params);
bool pe_digest_matches(pe_sched *s, const char *recorded, const char *digest, const struct pe_table *params);

#endif
