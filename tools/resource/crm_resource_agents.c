/* crm_resource: agents on this host: listing them, their metadata, running one by hand. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lrmd/client/lrmd_client.h"
#include "lib/services/agents.h"
#include "lib/services/services.h"
#include "pengine/inspect.h"

static crm_exit_t print_list(struct res *r, char **list, const char *element, const char *child,
                             const char *first_name, const char *first, const char *second_name,
                             const char *second)
{
    if (r->out->kind == OUTPUT_XML) {
        out_xml_push(r->out, element, first_name, first, second_name, second, NULL);
    }
    for (char **item = list; *item != NULL; item++) {
        if (r->out->kind == OUTPUT_XML) {
            xmlNodeSetContent(out_xml(r->out, child, NULL), (const xmlChar *)*item);
        } else {
            out_list_item(r->out, NULL, "%s", *item);
        }
    }
    if (r->out->kind == OUTPUT_XML) {
        out_xml_pop(r->out);
    }
    return CRM_EX_OK;
}

static crm_exit_t list_or_error(struct res *r, char **list, const char *element, const char *child,
                                const char *name, const char *value, const char *problem)
{
    crm_exit_t rc = CRM_EX_ERROR;

    if (list[0] == NULL) {
        out_tool_err(r->out, "%s", problem);
    } else {
        rc = print_list(r, list, element, child, value != NULL ? name : NULL, value, NULL, NULL);
    }
    g_strfreev(list);
    return rc;
}

crm_exit_t res_cmd_standards(struct res *r)
{
    char **list = rsc_list_standards();

    if (r->out->kind != OUTPUT_XML || list[0] == NULL) {
        return list_or_error(r, list, NULL, NULL, NULL, NULL, "No standards found");
    }
    out_list_begin(r->out, NULL, NULL, "standards");
    for (char **item = list; *item != NULL; item++) {
        out_list_item(r->out, NULL, "%s", *item);
    }
    out_list_end(r->out);
    g_strfreev(list);
    return CRM_EX_OK;
}

crm_exit_t res_cmd_providers(struct res *r)
{
    return list_or_error(r, rsc_list_providers(r->o.argument), "providers", "provider", "standard", "ocf",
                         "No OCF providers found");
}

crm_exit_t res_cmd_alternatives(struct res *r)
{
    char *problem = g_strdup_printf("No OCF providers found for %s", r->o.argument);
    crm_exit_t rc = list_or_error(r, rsc_list_providers(r->o.argument), "providers", "provider", "for",
                                  r->o.argument, problem);

    g_free(problem);
    return rc == CRM_EX_OK ? rc : CRM_EX_NOSUCH;
}

crm_exit_t res_cmd_agents(struct res *r)
{
    char *provider = strchr(r->o.argument, ':');
    char *standard = g_strndup(r->o.argument,
                               provider != NULL ? (size_t)(provider - r->o.argument) : strlen(r->o.argument));
    char **list;
    crm_exit_t rc;

    provider = provider != NULL ? provider + 1 : NULL;
    list = rsc_list_agents(standard, provider);
    if (list[0] == NULL) {
        if (provider == NULL) {
            out_tool_err(r->out, "No agents found for standard '%s'", r->o.argument);
        } else {
            out_tool_err(r->out, "No agents found for standard '%s' and provider '%s'", standard, provider);
        }
        rc = CRM_EX_ERROR;
    } else {
        rc = print_list(r, list, "agents", "agent", "standard", standard,
                        provider != NULL ? "provider" : NULL, provider);
    }
    g_strfreev(list);
    g_free(standard);
    return rc;
}

crm_exit_t res_cmd_metadata(struct res *r)
{
    char *standard = NULL, *provider = NULL, *type = NULL, *text = NULL;
    int rc = rsc_spec_parse(r->o.argument, &standard, &provider, &type);

    if (rc != 0) {
        out_tool_err(r->out, "'%s' is not a valid agent specification (CLASS[:PROVIDER]:TYPE is expected)",
                     r->o.argument);
        return CRM_EX_NOSUCH;
    }
    rc = rsc_get_metadata(standard, provider, type, NULL, 0, &text);
    if (rc == 0) {
        out_xml_block(r->out, "metadata", text);
    } else {
        /* the reference takes an agent that is not there for a device */
        out_tool_err(r->out, "Metadata query for %s failed: %s", r->o.argument,
                     pcmk_strerror(rc == -ENOENT ? -ENXIO : rc));
    }
    free(standard);
    free(provider);
    free(type);
    free(text);
    return rc == 0 ? CRM_EX_OK : CRM_EX_NOSUCH;
}

/* ---- running an agent ---- */

#define EXECUTE_TIMEOUT_MS 20000u

/* NAME=VALUE words; NULL: none. */
static void add_params(GHashTable *params, char **words)
{
    for (; words != NULL && *words != NULL; words++) {
        const char *equals = strchr(*words, '=');

        g_hash_table_insert(params, g_strndup(*words, (size_t)(equals - *words)), g_strdup(equals + 1));
    }
}

/* The resource's parameters, or those of --option; what the command line says counts more. */
static GHashTable *params_of(struct res *r, unsigned timeout_ms)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    if (r->rsc != NULL) {
        const struct pe_table *t = pe_params(r->s, r->rsc, r->node);

        for (uint32_t i = 0; i < t->n; i++) {
            g_hash_table_insert(params, g_strdup(t->pairs[i].name), g_strdup(t->pairs[i].value));
        }
        for (uint32_t i = 0; i < r->rsc->meta.n; i++) {
            char *name = g_strdup_printf("CRM_meta_%s", r->rsc->meta.pairs[i].name);

            g_hash_table_insert(params, g_strdelimit(name, "-", '_'), g_strdup(r->rsc->meta.pairs[i].value));
        }
    }
    add_params(params, r->rsc == NULL ? r->o.parameters : NULL);
    add_params(params, r->words);
    g_hash_table_insert(params, g_strdup("CRM_meta_timeout"), g_strdup_printf("%u", timeout_ms));
    g_hash_table_insert(params, g_strdup("crm_feature_set"), g_strdup(CRM_FEATURE_SET));
    return params;
}

/* A command's name, its agent's action, and whether it is refused for a clone that is active. */
static const struct execute_command {
    const char *name, *action;
    bool refused_if_active;
} execute_commands[] = {
    {"validate", "validate-all", false},
    {"force-check", "monitor", false},
    {"force-start", "start", true},
    {"force-stop", "stop", false},
    {"force-promote", "promote", true},
    {"force-demote", "demote", true},
};

/* What --force-check and the like mean; level gets what follows '='. */
static const struct execute_command *command_of(const char *argument, const char **level)
{
    const char *equals = strchr(argument, '=');
    size_t length = equals != NULL ? (size_t)(equals - argument) : strlen(argument);

    *level = equals != NULL ? equals + 1 : NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(execute_commands); i++) {
        const struct execute_command *c = &execute_commands[i];

        if (strlen(c->name) == length && strncmp(argument, c->name, length) == 0) {
            return c;
        }
    }
    return &execute_commands[0];
}

static const char *name_shown(const struct res *r, const svc_request_t *run)
{
    return r->rsc != NULL && r->rsc->unique ? run->rsc_id : r->o.resource;
}

static void print_result_xml(struct res *r, const char *shown, const svc_request_t *run,
                             const svc_result_t *result)
{
    char code[16], execution[16];

    snprintf(code, sizeof(code), "%d", result->rc);
    snprintf(execution, sizeof(execution), "%d", (int)result->status);
    out_xml_push(r->out, "resource-agent-action", "action", shown, "class", run->standard, "type", run->agent,
                 "rsc", name_shown(r, run), "provider", run->provider, NULL);
    out_xml_push(r->out, "overrides", NULL);
    for (char **word = r->words; *word != NULL; word++) {
        const char *equals = strchr(*word, '=');
        char *name = g_strndup(*word, (size_t)(equals - *word));

        out_xml(r->out, "override", "name", name, "value", equals + 1, "rsc", name_shown(r, run), NULL);
        g_free(name);
    }
    out_xml_pop(r->out);
    out_xml(r->out, "agent-status", "code", code, "message", ocf_exit_str(result->rc),
            "execution_code", execution, "execution_message", exec_status_str((int)result->status),
            "reason", result->reason, NULL);
    if ((result->out != NULL && result->out[0] != '\0') || (result->err != NULL && result->err[0] != '\0')) {
        out_subprocess(r->out, result->rc, result->out, result->err);
    }
    out_xml_pop(r->out);
}

static void print_result(struct res *r, const char *shown, const svc_request_t *run,
                         const svc_result_t *result)
{
    const char *reason = result->reason;
    GString *text;

    if (r->out->kind == OUTPUT_XML) {
        print_result_xml(r, shown, run, result);
        return;
    }
    text = g_string_new(NULL);
    g_string_printf(text, "Operation %s%s%s (%s:%s%s%s) ", shown, r->o.resource != NULL ? " for " : "",
                    r->o.resource != NULL ? name_shown(r, run) : "", run->standard,
                    run->provider != NULL ? run->provider : "", run->provider != NULL ? ":" : "", run->agent);
    if (result->status == EXEC_DONE) {
        g_string_append_printf(text, "returned %d (%s", result->rc, ocf_exit_str(result->rc));
    } else {
        g_string_append_printf(text, "could not be executed (%s", exec_status_str((int)result->status));
    }
    g_string_append_printf(text, "%s%s)", reason != NULL ? ": " : "", reason != NULL ? reason : "");
    if (result->status == EXEC_DONE) {
        out_info(r->out, "%s", text->str);
    } else {
        out_err(r->out, "%s", text->str);
    }
    g_string_free(text, TRUE);
    out_subprocess(r->out, result->rc, result->out, result->err);
}

/* What --class, --provider and --agent name must be an agent. */
static crm_exit_t check_given_agent(struct res *r, const svc_request_t *run)
{
    char **known = run->standard != NULL ? rsc_list_agents(run->standard, run->provider) : g_new0(char *, 1);
    bool ocf = g_strcmp0(run->standard, "ocf") == 0;
    bool found = run->agent != NULL && g_strv_contains((const char *const *)known, run->agent) &&
                 ocf == (run->provider != NULL);

    g_strfreev(known);
    if (!found) {
        out_tool_err(r->out, "%s:%s:%s is not a known resource", run->standard != NULL ? run->standard : "",
                     run->provider != NULL ? run->provider : "", run->agent != NULL ? run->agent : "");
    }
    return found ? CRM_EX_OK : CRM_EX_USAGE;
}

/* The agent to run for -r, or for --class, --provider and --agent. */
static crm_exit_t choose_agent(struct res *r, const struct execute_command *c, svc_request_t *run)
{
    if (r->rsc == NULL) {
        run->standard = r->o.agent_class;
        run->provider = r->o.agent_provider;
        run->agent = r->o.agent_type;
        run->rsc_id = "test";
        return check_given_agent(r, run);
    }
    if (c->refused_if_active && r->rsc->variant == PE_CLONE && r->rsc->running.n > 0 && !r->o.force) {
        out_err(r->out, "Refusing to %s %s by hand while the cluster runs instances of that clone", c->name,
                r->rsc->id);
        out_err(r->out, "Try setting target-role=Stopped first or specifying the force option");
        return CRM_EX_UNSAFE;
    }
    while (r->rsc->variant == PE_CLONE && r->rsc->children.n > 0) {
        r->rsc = r->rsc->children.v[0];
    }
    if (r->rsc->variant != PE_PRIMITIVE || pe_bundled(r->rsc)) {
        out_err(r->out, "Sorry, the %s option doesn't support %s resources", c->name,
                r->rsc->variant == PE_GROUP ? "group" : "bundled");
        return CRM_EX_UNIMPLEMENT_FEATURE;
    }
    run->standard = r->rsc->class;
    run->provider = r->rsc->provider;
    run->agent = r->rsc->type;
    /* the cluster runs an anonymous clone without a number, and an agent finds its service by that name */
    run->rsc_id = r->rsc->unique || strchr(r->o.resource, ':') != NULL ? r->rsc->id : xml_id(r->rsc->xml);
    return CRM_EX_OK;
}

static unsigned timeout_of(struct res *r, const char *action)
{
    if (r->o.timeout_ms > 0) {
        return r->o.timeout_ms;
    }
    return r->rsc != NULL ? pe_timeout_ms(r->s, r->rsc, action) : EXECUTE_TIMEOUT_MS;
}

/* The agent logs and traces to its standard error, which is shown. */
static void set_agent_logging(unsigned verbosity)
{
    setenv("HA_debug", verbosity > 0 ? "1" : "0", 1);
    setenv("HA_logfacility", "none", 1);
    setenv("PCMK_logfacility", "none", 1);
    setenv("PCMK_service", "crm_resource", 1);
    setenv("OCF_TRACE_FILE", "/dev/stderr", 1);
    if (verbosity > 1) {
        setenv("OCF_TRACE_RA", "1", 1);
    }
}

crm_exit_t res_cmd_execute(struct res *r)
{
    const char *level;
    const struct execute_command *c = command_of(r->o.argument, &level);
    svc_request_t run = {.action = c->action};
    svc_result_t result = {.rc = 0};
    crm_exit_t status = choose_agent(r, c, &run);

    if (status != CRM_EX_OK) {
        return status;
    }
    run.timeout_ms = timeout_of(r, c->action);
    run.params = params_of(r, run.timeout_ms);
    for (char **word = r->words; r->rsc != NULL && r->out->kind != OUTPUT_XML && *word != NULL; word++) {
        int name = (int)strcspn(*word, "=");

        out_info(r->out, "Overriding the cluster configuration for '%s' with '%.*s' = '%s'", r->rsc->id, name,
                 *word, *word + name + 1);
    }
    if (level != NULL) {
        g_hash_table_insert(run.params, g_strdup("OCF_CHECK_LEVEL"), g_strdup(level));
    }
    set_agent_logging(r->o.args.verbosity);
    if (rsc_class(run.standard) == CLASS_STONITH) {
        svc_result_set(&result, OCF_UNIMPLEMENTED, EXEC_ERROR,
                       "Manual execution of the stonith standard is unsupported");
    } else {
        svc_run(&run, &result);
    }
    g_hash_table_unref(run.params);
    print_result(r, c->name, &run, &result);
    status = (crm_exit_t)result.rc;
    svc_result_clear(&result);
    return status;
}
