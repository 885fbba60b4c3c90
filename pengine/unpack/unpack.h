/* The first stage of the scheduler: reading nodes, resources, status and constraints from the CIB. */
#ifndef PE_UNPACK_H
#define PE_UNPACK_H

#include "pengine/model/pe.h"

/* ---- node_config.c ---- */
pe_node *pe_node_new(pe_sched *s, const char *id, const char *name, enum pe_node_type type,
                     const char *score);
bool pe_unpack_node(pe_sched *s, xmlNode *xml); /* false: there is no room for more nodes */
void pe_unpack_nodes(pe_sched *s);
void pe_node_startup_fencing(pe_sched *s, pe_node *n);
void pe_node_attributes(pe_sched *s, pe_node *n, xmlNode *element, bool overwrite);

/* ---- remote_nodes.c ---- */
void pe_unpack_remote_nodes(pe_sched *s);
xmlNode *pe_make_connection_xml(pe_sched *s, const char *name, const char *container, const char *migratable,
                                const char *managed, const char *start_timeout, const char *server,
                                const char *port);
void pe_link_containers(pe_sched *s);
void pe_link_connection(pe_sched *s, pe_rsc *conn);

/* ---- resources.c ---- */
pe_rsc *pe_unpack_rsc(pe_sched *s, xmlNode *xml, pe_rsc *parent, int clone_number);
void pe_unpack_top(pe_sched *s, xmlNode *xml); /* adds it to the top-level resources */
void pe_unpack_resources(pe_sched *s);
void pe_register_rsc(pe_sched *s, pe_rsc *r);
void pe_set_hname(pe_sched *s, pe_rsc *r, const char *name);
void pe_set_tree(pe_rsc *r, size_t flag_offset, bool value);
#define PE_SET_TREE(r, field, value) pe_set_tree((r), offsetof(pe_rsc, field), (value))
const char *pe_config_id(pe_sched *s, const pe_rsc *r); /* configured id without instance number */

/* ---- devices.c: in place of all nodes and resources ---- */
void pe_unpack_fencers(pe_sched *s, const char *name); /* that node; NULL: all cluster nodes */
void pe_unpack_devices(pe_sched *s);                   /* the resources that hold a fence device */

/* ---- group.c ---- */
bool pe_unpack_group(pe_sched *s, pe_rsc *r);

/* ---- clone.c ---- */
bool pe_unpack_clone(pe_sched *s, pe_rsc *r);
pe_rsc *pe_clone_instance(pe_sched *s, pe_rsc *clone);

/* ---- bundle.c ---- */
bool pe_unpack_bundle(pe_sched *s, pe_rsc *r);

/* ---- status.c ---- */
void pe_unpack_status(pe_sched *s);
bool pe_shutdown_requested(const pe_node *n);   /* its attribute "shutdown" says so */
bool pe_is_connected(const pe_rsc *connection); /* and its machine, if it has one, runs */
void pe_remote_online(pe_node *n);              /* whether a remote or guest node is up, by its connection */
pe_ticket *pe_ticket_get(pe_sched *s, const char *id, bool create);

/* ---- history.c ---- */
void pe_unpack_history(pe_sched *s, pe_node *node, xmlNode *state);
void pe_unpack_late_history(pe_sched *s); /* what had to wait for the histories of connections */

/* ---- history_find.c ---- */
pe_rsc *pe_find_member(pe_sched *s, pe_rsc *root, const char *base);

/* ---- failures.c ---- */
bool pe_check_expired(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history,
                      const struct history_entry *op);
bool pe_is_last_failure(const struct history_entry *op);
pe_action *pe_clear_failcount(pe_sched *s, pe_rsc *r, pe_node *n, const char *reason);

/* ---- own_failures.c ---- */
bool own_awaits_recovery(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history,
                         const struct history_entry *failure);
bool own_has_recovered(const struct history_entry *op, const struct history_entry *failure);
bool own_is_cancelled(const struct history_entry *op);
bool own_is_finding(const struct history_entry *op);
const struct history_entry *own_with_restart_digest(const struct pe_history *history,
                                                    const struct history_entry *op);
void own_note_reconnection(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op);
bool own_has_open_failure(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history);

/* ---- own_left.c ---- */
pe_rsc *own_named_resource(pe_sched *s, const char *id); /* by a claim or a record; or NULL */
bool own_left_name_is_gone(pe_sched *s, const char *attribute);
/* Whether the primitive may be the resource that such an attribute of the machine names. */
bool own_may_be_renamed(pe_sched *s, const pe_rsc *r, const pe_node *machine, const char *attribute);
bool own_was_left_on(pe_sched *s, const pe_rsc *r, const pe_node *n); /* under this name or another */

/* ---- own_remote.c ---- */
bool own_guest_awaits_connection(pe_sched *s, const pe_node *n);
/* For the connection of such a guest: whether the history of that cluster node allows a trial there. */
bool own_may_try_connection(pe_sched *s, const pe_rsc *connection, const pe_node *router);
bool own_was_fenced_without_host(const pe_node *n);
bool own_awaits_connection_unmanaged(pe_sched *s, const pe_node *n); /* its machine is unmanaged */
bool own_counts_as_in_maintenance(pe_sched *s, const pe_node *n);
void own_fence_guest_out_of_reach(pe_sched *s, pe_node *n);

/* ---- constraint_check.c ---- */
bool pe_constraint_is_valid(pe_sched *s, xmlNode *xml); /* its roles and scores; reports it if not */

/* ---- tags.c ---- */
/* Replaces references to tags: returns the element to use (expanded copy or xml itself). */
xmlNode *pe_expand_tag_sets(pe_sched *s, xmlNode *xml);
struct pe_tag *pe_tag_find(pe_sched *s, const char *id);
void pe_unpack_templates(pe_sched *s);
xmlNode *pe_template(pe_sched *s, const char *id); /* NULL: there is none */
void pe_tag_add(pe_sched *s, struct pe_tag *tag, const char *ref);
/* Whether a constraint may relate a times b pairs of members of its sets; says so when not. */
bool pe_pairs_allowed(pe_sched *s, const char *id, uint32_t a, uint32_t b);
pe_rsc *pe_constraint_rsc(pe_sched *s, const char *id);
/* Says, under that name, that a constraint, or a member of a set in it, names nothing that is there. */
void pe_unknown_name(pe_sched *s, const char *function, const xmlNode *constraint, const char *name);
void pe_unknown_member(pe_sched *s, const char *function, const xmlNode *constraint, const xmlNode *set,
                       const xmlNode *ref);
/* Whether it is the name of a resource, template or tag. */
bool pe_refers_to_something(pe_sched *s, const char *id);
xmlNode *pe_tag_to_set(pe_sched *s, xmlNode *xml, const char *attr, bool convert_plain);

/* ---- location.c ---- */
void pe_unpack_location(pe_sched *s, xmlNode *xml);
void pe_node_health_locations(pe_sched *s);
pe_location *pe_location_new(pe_sched *s, const char *id, pe_rsc *r, int score, enum pe_discover discover,
                             bool has_discover, pe_node *node);
void pe_apply_location(pe_sched *s, pe_rsc *r, pe_location *c);

/* ---- colocation.c ---- */
void pe_unpack_colocation(pe_sched *s, xmlNode *xml);
pe_colocation *pe_colocate(pe_sched *s, const char *id, const char *attr, int score, pe_rsc *dependent,
                           pe_rsc *primary, enum pcmk_role dependent_role, enum pcmk_role primary_role,
                           bool influence);

/* ---- ordering.c ---- */
void pe_unpack_order(pe_sched *s, xmlNode *xml);

/* ---- tickets.c ---- */
void pe_unpack_ticket(pe_sched *s, xmlNode *xml);

#endif
