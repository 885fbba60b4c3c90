/* What crm_resource's files share: the options, the cluster's state, and the commands. */
#ifndef TOOLS_CRM_RESOURCE_H
#define TOOLS_CRM_RESOURCE_H

#include <glib.h>
#include <stdbool.h>

#include "cib/cib_client.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "pengine/pengine.h"

struct res_options {
    struct tool_args args;
    char *resource, *node, *operation, *interval, *value, *set, *prop_id, *lifetime, *element;
    char *timeout_text, *xml_file;
    char *argument;                /* of the command */
    gboolean promoted, force, expired, recursive, meta, utilization, all;
    bool in_element;               /* --element */
    char *agent_class, *agent_provider, *agent_type;
    char **parameters;             /* NAME=VALUE, of --option */
    unsigned timeout_ms;
};

struct res {
    struct res_options o;
    char **words;                  /* what is left of the command line: NAME=VALUE of agent parameters */
    output_t *out;
    cib_t *cib;
    xmlNode *doc;                  /* the CIB as queried, to which changes refer */
    xmlNode *scheduled, *upgraded; /* the result and the copy of schema_as_scheduled() */
    pe_sched *s;
    pe_rsc *rsc;                   /* -r, when it exists */
    pe_node *node;                 /* -N, when it exists */
    xmlNode *settings;             /* resource-settings in an XML result, once a setting is written */
    bool deletes;                  /* the command is --delete-parameter */
};

/* Each command returns an exit status; 0 printed its result, others may have printed why. */
crm_exit_t res_cmd_list(struct res *r);
crm_exit_t res_cmd_list_ids(struct res *r);
crm_exit_t res_cmd_list_cts(struct res *r);
crm_exit_t res_cmd_list_options(struct res *r);
crm_exit_t res_cmd_operations(struct res *r);
crm_exit_t res_cmd_all_operations(struct res *r);
crm_exit_t res_cmd_locate(struct res *r);
crm_exit_t res_cmd_query(struct res *r);
crm_exit_t res_cmd_query_raw(struct res *r);
crm_exit_t res_cmd_constraints(struct res *r);
crm_exit_t res_cmd_why(struct res *r);

crm_exit_t res_cmd_get_parameter(struct res *r);
crm_exit_t res_cmd_set_parameter(struct res *r);
crm_exit_t res_cmd_delete_parameter(struct res *r);
crm_exit_t res_cmd_get_property(struct res *r);
crm_exit_t res_cmd_set_property(struct res *r);
crm_exit_t res_cmd_delete(struct res *r);

crm_exit_t res_cmd_move(struct res *r);
crm_exit_t res_cmd_ban(struct res *r);
crm_exit_t res_cmd_clear(struct res *r);

crm_exit_t res_cmd_cleanup(struct res *r);
bool res_names_left_service(const struct res *r); /* -N is offline, and has a record of what -r names */
crm_exit_t res_cmd_refresh(struct res *r);
crm_exit_t res_cmd_fail(struct res *r);
crm_exit_t res_cmd_wait(struct res *r);
crm_exit_t res_cmd_restart(struct res *r);

crm_exit_t res_cmd_standards(struct res *r);
crm_exit_t res_cmd_providers(struct res *r);
crm_exit_t res_cmd_alternatives(struct res *r);
crm_exit_t res_cmd_agents(struct res *r);
crm_exit_t res_cmd_metadata(struct res *r);
crm_exit_t res_cmd_execute(struct res *r);     /* --validate, --force-*: argument is the command's name */

crm_exit_t res_cmd_digests(struct res *r);

/* What the configuration says that keeps it stopped or running. */
void res_show_checks(struct res *r, const pe_rsc *rsc);
/* Query the CIB anew and unpack it. */
int res_refresh(struct res *r);
/* A CIB with only what decides the parameters of -r, the caller's. NULL: that takes the whole CIB. */
xmlNode *res_excerpt(const struct res *r);
/* Keep -r off -N without a word, as --ban does, but leave a ban alone that is there already. *id: of the
 * constraint, also after a failure; g_free(). */
int res_keep_off(struct res *r, char **id);
[[nodiscard]] int res_remove_location(struct res *r, const char *id);
/* The resource's element as the configuration has it, without what templates add, which rsc->xml has. NULL:
 * it has none, as the parts of bundles. */
xmlNode *res_configured(const struct res *r, const pe_rsc *rsc);
/* The last nvpair of that name in the resource's own sets, within --set-name and --nvpair; *count: how many.
 * It may be a reference. */
xmlNode *res_find_nvpair(const struct res *r, const pe_rsc *rsc, const char *set_tag, const char *name,
                         unsigned *count);
/* The id of a set that gives the resource that name, also through a reference or a template; g_free(). NULL:
 * there is none, or --set-name or --nvpair choose. */
char *res_providing_set(const struct res *r, const pe_rsc *rsc, const char *set_tag, const char *name);
/* Sets a meta-attribute (value not NULL) or removes it, for a while: a reference is left as it is, so that
 * the change can be taken back. -ENOTUNIQ: the value would not count, or several sets have the name. */
[[nodiscard]] int res_write_passing(struct res *r, const pe_rsc *rsc, const char *name, const char *value);
/* The value that res_write_passing() would change, or NULL. */
const char *res_passing_value(const struct res *r, const pe_rsc *rsc, const char *name);

/* ---- crm_resource_wait.c ---- */
#define RES_POLL_MS 2000
int64_t res_now_ms(void);
/* When a command that begins to wait now has to give up. */
int64_t res_deadline(const struct res *r);
/* The scheduler's decision on a CIB, such as r->scheduled; pe_free() it before that CIB goes. */
pe_sched *res_decide(const struct res *r, xmlNode *cib);

/* ---- crm_resource_holders.c ---- */
/* Whether the pairs count that a resource has from its template or from a set that it refers to */
enum res_pairs { RES_OWN, RES_ALSO_SHARED };
/* Adds all below rsc that have an nvpair of that name, members before their group. */
void res_add_members_with(const struct res *r, const pe_rsc *rsc, const char *set_tag, const char *name,
                          enum res_pairs which, GPtrArray *holders);
/* Names the members on which the command's meta-attribute has no effect, as they share another value. */
void res_warn_of_sharing_members(struct res *r, const pe_rsc *rsc, const char *value);
/* The resources on which the command's setting is changed when rsc is named. change: "update" or "delete". */
GPtrArray *res_holders(struct res *r, const pe_rsc *rsc, const char *set_tag, const char *change);

#endif
