/* Whose rights to the configuration let them clean up resources (cib.md §9.7). Pure.
 *
 * A user who may change a resource can stop it already, so forgetting its failures gives that user no more
 * power. A cleanup acts on a whole group, clone or bundle, so it is the outermost resource that counts. */
#include "config.h"
#include "cib/document/acl.h"

#include <errno.h>
#include <string.h>

#include "lib/common/text.h"

#define FAIL_COUNT "fail-count-"

/* ---- from the name in the status to the configuration ---- */

/* Of the resources that a bundle makes for its replicas: BUNDLE-0, BUNDLE-podman-0, BUNDLE-ip-ADDRESS. */
static bool is_made_by(const xmlNode *bundle, const char *name)
{
    const char *id = xml_id(bundle);

    return id != NULL && g_str_has_prefix(name, id) &&
           g_regex_match_simple("^-((docker-|podman-|rkt-)?[0-9]+|ip-.+)$", name + strlen(id), 0, 0);
}

static bool has_guest(const xmlNode *primitive, const char *name)
{
    xml_foreach(set, primitive, "meta_attributes") {
        if (same_text(xml_get(xml_find(set, "nvpair", "name", "remote-node"), "value"), name)) {
            return true;
        }
    }
    return false;
}

static bool is_resource(const xmlNode *element)
{
    return xml_is(element, "primitive") || xml_is(element, "group") || xml_is(element, "clone") ||
           xml_is(element, "master") || xml_is(element, "bundle");
}

static bool has_id(const xmlNode *resource, const char *name)
{
    return same_text(xml_id(resource), name);
}

static bool implies(const xmlNode *resource, const char *name)
{
    return xml_is(resource, "bundle") ? is_made_by(resource, name) : has_guest(resource, name);
}

/* The child of parent that fits the name, or has such a resource in it. */
static const xmlNode *child_with(const xmlNode *parent, bool (*fits)(const xmlNode *, const char *),
                                 const char *name)
{
    xml_foreach(child, parent, NULL) {
        if (is_resource(child) && (fits(child, name) || child_with(child, fits, name) != NULL)) {
            return child;
        }
    }
    return NULL;
}

/* NULL: it is not configured. The name may go on with the number of an instance, or with an operation. */
static const xmlNode *outermost(const xmlNode *resources, const char *name)
{
    g_autofree char *plain = g_strndup(name, strcspn(name, ":#"));
    const xmlNode *found = child_with(resources, has_id, plain);

    return found != NULL ? found : child_with(resources, implies, plain);
}

/* ---- the rights ---- */

/* A permission for target-role matches nothing in a resource that was never stopped, yet lets its user stop
 * that resource. So each gets the attribute as the tools would add it, before the permissions are applied. */
static void add_target_roles(xmlNode *parent)
{
    xml_foreach(resource, parent, NULL) {
        if (!is_resource(resource)) {
            continue;
        }
        g_autofree char *set_id = g_strconcat(text_or(xml_id(resource), ""), "-meta_attributes", NULL);
        g_autofree char *pair_id = g_strconcat(set_id, "-target-role", NULL);

        add_target_roles(resource);
        xmlNode *set = xml_add(resource, "meta_attributes"), *pair = xml_add(set, "nvpair");

        xml_set(set, "id", set_id);
        xml_set(pair, "id", pair_id);
        xml_set(pair, "name", "target-role");
    }
}

static bool may_write_part(const xmlNode *element)
{
    if (marks_allow_write(element)) {
        return true;
    }
    xml_foreach(child, element, NULL) {
        if (may_write_part(child)) {
            return true;
        }
    }
    return false;
}

/* What is no longer configured belongs to whoever could configure it again. */
static bool may_clean_one(const xmlNode *resources, const char *name)
{
    const xmlNode *resource = outermost(resources, name);

    return resource != NULL ? may_write_part(resource) : marks_allow_write(resources);
}

static unsigned count_resources(const xmlNode *resources, bool writable)
{
    unsigned count = 0;

    xml_foreach(resource, resources, NULL) {
        count += is_resource(resource) && may_write_part(resource) == writable;
    }
    return count;
}

static bool may_clean_any(const xmlNode *resources)
{
    return marks_allow_write(resources) || count_resources(resources, true) > 0;
}

static bool may_clean_failed_on(const xmlNode *resources, const xmlNode *state)
{
    xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            const char *name = text_or(xml_get(pair, "name"), "");

            if (g_str_has_prefix(name, FAIL_COUNT) && !may_clean_one(resources, name + strlen(FAIL_COUNT))) {
                return false;
            }
        }
    }
    return true;
}

/* node NULL: on all nodes. */
static bool may_clean_failed(const xmlNode *resources, const xmlNode *status, const char *node)
{
    xml_foreach(state, status, "node_state") {
        bool is_meant = node == NULL || same_name(xml_get(state, "uname"), node);

        if (is_meant && !may_clean_failed_on(resources, state)) {
            return false;
        }
    }
    return true;
}

static bool may_clean(const xmlNode *resources, const xmlNode *status, const xmlNode *question)
{
    const char *name = xml_get(question, "resource");

    if (name != NULL) {
        return may_clean_one(resources, name);
    }
    if (!may_clean_any(resources)) {
        return false;
    }
    if (xml_get_true(question, "only-failed")) {
        return may_clean_failed(resources, status, xml_get(question, "node"));
    }
    return count_resources(resources, false) == 0;
}

int acl_check_cleanup(struct cib_env *env, const xmlNode *cib, const char *user, const xmlNode *question)
{
    if (!acl_applies(env, cib, user)) {
        return 0;
    }
    const xmlNode *configuration = xml_first(cib, "configuration");
    XML_AUTO xmlNode *copy = xml_new("cib");

    xml_copy_attrs(copy, cib);
    xmlNode *resources = xml_first(xml_add_copy(copy, configuration), "resources");

    add_target_roles(resources);
    bool is_allowed =
        acl_mark(env, copy, cib, user) && may_clean(resources, xml_first(cib, "status"), question);

    return is_allowed ? 0 : -EACCES;
}
