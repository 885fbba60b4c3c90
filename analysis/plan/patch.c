/* The change of a step as a patch, and the id of a plan. */
#include "analysis/plan/parts.h"

#include "cib/document/compare.h"
#include "cib/document/patch.h"
#include "lib/common/config/secrets.h"

static xmlNode *cib_around(const xmlNode *configuration)
{
    xmlNode *cib = xml_new("cib");

    xml_add_copy(cib, configuration);
    return cib;
}

static xmlNode *whole_replacement(const xmlNode *configuration)
{
    xmlNode *patch = xml_new("diff");
    xmlNode *deletion = xml_add(patch, "change"), *creation = xml_add(patch, "change");

    xml_set(patch, "format", "2");
    xml_set(deletion, "operation", "delete");
    xml_set(deletion, "path", "/cib/configuration");
    xml_set(creation, "operation", "create");
    xml_set(creation, "path", "/cib");
    xml_set(creation, "position", "0");
    xml_add_copy(creation, configuration);
    return patch;
}

/* A patch finds elements by name and id, so it cannot tell apart those without an id, such as references. It
 * is tried first, and the whole configuration is sent if its result is wrong. */
static xmlNode *difference(const xmlNode *from, const xmlNode *to)
{
    if (tree_equal(from, to)) {
        return NULL;
    }
    XML_AUTO xmlNode *old = cib_around(from);
    XML_AUTO xmlNode *fresh = cib_around(to);

    track_begin(fresh);
    tree_compare(old, fresh);
    xmlNode *patch = patch_create(2, old, fresh, false, NULL);

    track_end(fresh);
    xml_free(xml_first(patch, "version"));
    if (patch == NULL || patch_apply(old, patch, false) != 0 ||
        !tree_equal(xml_first(old, "configuration"), to)) {
        xml_free(patch);
        return whole_replacement(to);
    }
    return patch;
}

static void add_version(xmlNode *parent, const char *name, struct cib_version version)
{
    xmlNode *element = xml_add(parent, name);

    xml_set_int(element, "admin_epoch", version.admin_epoch);
    xml_set_int(element, "epoch", version.epoch);
    xml_set_int(element, "num_updates", version.num_updates);
}

void plan_patch_require(xmlNode *patch, const xmlNode *cib)
{
    struct cib_version now = cib_version_of(cib, 0);

    xml_free(xml_first(patch, "version"));
    xmlNode *versions = xml_add(patch, "version");

    add_version(versions, "source", now);
    add_version(versions, "target", (struct cib_version){now.admin_epoch, now.epoch + 1, 0});
    xmlAddPrevSibling(xml_first(patch, "change"), versions);
}

xmlNode *plan_patch(const xmlNode *cib, const xmlNode *configuration)
{
    xmlNode *patch = difference(xml_first(cib, "configuration"), configuration);

    if (patch != NULL) {
        plan_patch_require(patch, cib);
    }
    return patch;
}

/* ---- the id ---- */

static void hash(GChecksum *sum, const char *text)
{
    const char *known = text_or(text, "");

    g_checksum_update(sum, (const guchar *)known, (gssize)strlen(known) + 1);
}

static void hash_number(GChecksum *sum, unsigned number)
{
    char text[16];

    g_snprintf(text, sizeof(text), "%u", number);
    hash(sum, text);
}

/* Positions change with unrelated elements. The id is shown, so it must not help to guess a secret. The list
 * of a modification repeats its result. */
static void hash_change(GChecksum *sum, const xmlNode *element, bool is_temporary)
{
    hash(sum, xml_name(element));
    for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next) {
        const char *name = attr_name(attribute);
        bool is_position = xml_is(element, "change") && same_text(name, "position");
        bool is_lifetime = is_temporary && same_text(name, "end");

        if (!is_position && !is_lifetime && !secret_attribute(element, name, NULL)) {
            hash(sum, name);
            hash(sum, attr_value(attribute));
        }
    }
    xml_foreach(child, element, NULL) {
        if (!xml_is(child, "change-list")) {
            hash_change(sum, child, is_temporary);
        }
    }
}

static void hash_places(GChecksum *sum, const struct places *places)
{
    hash_number(sum, places->v->len);
    for (guint i = 0; i < places->v->len; i++) {
        const struct place *place = &g_array_index(places->v, struct place, i);

        hash(sum, place->node);
        hash_number(sum, place->role);
        hash_number(sum, place->active);
    }
}

/* What the plan leaves alone may change without making it another plan. */
static void hash_forecast(GChecksum *sum, const struct forecast *f)
{
    for (guint i = 0; i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];

        if (service->changes == CERTAINLY_NOT && !service->lacks_new && service->watch == WATCH_KEPT) {
            continue;
        }
        hash(sum, service->id);
        hash_places(sum, &service->before);
        hash_places(sum, &service->after);
        hash_number(sum, service->changes);
        hash_number(sum, service->interrupted);
        hash_number(sum, service->is_down);
        hash(sum, service->depends_on);
    }
    for (guint i = 0; i < f->fencings->len; i++) {
        hash(sum, g_array_index(f->fencings, struct forecast_fencing, i).node);
    }
}

void set_plan_id(plan_t *plan)
{
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
    const xmlNode *before = present_configuration(plan);

    for (guint i = 0; i < plan->steps->len; i++) {
        const struct step *step = plan_step(plan, i);
        XML_AUTO xmlNode *patch = difference(before, plan->private->configurations->pdata[i]);

        hash(sum, step->text);
        hash_number(sum, step->request);
        if (patch != NULL) {
            hash_change(sum, patch, step->take_back != NULL);
        }
        before = plan->private->configurations->pdata[i];
    }
    if (plan->forecast != NULL) {
        hash_forecast(sum, plan->forecast);
    }
    for (guint i = 0; i < plan->obstacles->len; i++) {
        const struct obstacle *obstacle = &g_array_index(plan->obstacles, struct obstacle, i);

        hash_number(sum, obstacle->code);
        hash(sum, obstacle->resource);
        hash(sum, obstacle->node);
    }
    g_strlcpy(plan->id, g_checksum_get_string(sum), sizeof(plan->id));
}
