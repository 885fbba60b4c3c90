/* Is the diagnosis true? When the cluster has come to a stand, it must call active exactly what runs, know a
 * cause for all the rest, and promise nothing: the DC is idle, so nothing more will happen. */
#include "tests/sim/cluster/cluster.h"

#include <string.h>

#include "analysis/diagnosis/diagnosis.h"

enum truth { IS_DOWN, RUNS, IS_CHANGING };

/* What has died or is at work may not be in the CIB yet. */
static enum truth truth_of(struct world *c, const char *name)
{
    enum truth truth = IS_DOWN;

    g_autofree char *instance = g_strconcat(name, ":", NULL);

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        GHashTableIter iter;
        gpointer value;

        for (g_hash_table_iter_init(&iter, c->host[i].services);
             g_hash_table_iter_next(&iter, NULL, &value);) {
            const struct service *service = value;

            if (strcmp(service->name, name) != 0 && !g_str_has_prefix(service->name, instance)) {
                continue;
            }
            if (service->died || service->half_received || service->agent != NULL ||
                service->state == SERVICE_FAILED) {
                return IS_CHANGING;
            }
            truth = service->state == SERVICE_STARTED || service->state == SERVICE_PROMOTED ? RUNS : truth;
        }
    }
    return truth;
}

static bool has_cause(const struct diagnosis_finding *f, const char *code)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        if (strcmp(f->causes[i].code, code) == 0) {
            return true;
        }
    }
    return false;
}

/* Nobody watches a resource that is not managed, and a connection or a fence device is no service. */
static void check_finding(struct world *c, const xmlNode *primitive, const struct diagnosis_finding *f)
{
    bool is_service = g_strcmp0(xml_get(primitive, "class"), "stonith") != 0 &&
                      g_strcmp0(xml_get(primitive, "type"), "remote") != 0 &&
                      !xml_is(primitive->parent->parent, "clone");
    bool watched = f->state != DIAGNOSIS_UNMANAGED && f->state != DIAGNOSIS_BLOCKED;
    enum truth truth = is_service && watched ? truth_of(c, xml_id(primitive)) : IS_CHANGING;

    if (truth != IS_CHANGING && f->active != (truth == RUNS)) {
        cluster_fail(c, NULL, "%s %s, but the diagnosis says: %s", xml_id(primitive),
                     truth == RUNS ? "runs" : "is down", f->text);
    } else if (has_cause(f, "unknown")) {
        cluster_fail(c, NULL, "the diagnosis knows no cause: %s", f->text);
    } else if (f->recovering) {
        cluster_fail(c, NULL, "the DC is idle, but the diagnosis promises: %s", f->text);
    }
}

static void check_resources(struct world *c, diagnosis_t *d, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        const struct diagnosis_finding *f =
            xml_is(element, "primitive") ? diagnosis_of_resource(d, xml_id(element)) : NULL;

        if (f == NULL) {
            check_resources(c, d, element);
        } else if (!c->sim->failed) {
            check_finding(c, element, f);
        }
    }
}

static bool dc_is_idle(void *arg)
{
    (void)arg;
    return true;
}

void answers_check(struct world *c, bool at_rest)
{
    xmlNode *cib XML_AUTO = xml_copy(based_cib(&c->host[0]));
    struct host *dc = &c->host[int_parse(xml_get(cib, "dc-uuid"), 1) - 1];
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = cib, .now = {.epoch = host_wall(dc)}});

    if (!at_rest) {
        diagnosis_consult(d, &(struct diagnosis_live){.dc_is_idle = dc_is_idle});
    }
    check_resources(c, d, xml_first(xml_first(based_cib(&c->host[0]), "configuration"), "resources"));
    diagnosis_free(d);
}
