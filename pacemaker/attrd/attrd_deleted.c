/* Attributes that were deleted on all nodes.
 *
 * Their names stay known, as upstream's do: a query finds them, and they keep their dampening. But writing
 * all attributes leaves them out, since each would cost a request to the CIB and raise an alert. The CIB may
 * still have one: the last writer was lost before it removed the value, or the CIB was replaced by an older
 * copy. So the writer reads the status section once instead, and writes those that it finds there. */
#include "config.h"

#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_private.h"

static gboolean find_set_value(gpointer key, gpointer data, gpointer found)
{
    *(bool *)found = ((const struct value *)data)->current != NULL;
    return *(bool *)found;
}

static bool has_set_value(GTree *values)
{
    bool found = false;

    g_tree_foreach(values, find_set_value, &found);
    return found;
}

static gboolean find_ended_value(gpointer key, gpointer data, gpointer found)
{
    const struct value *value = data;

    *(bool *)found = value->ended && value->current != NULL;
    return *(bool *)found;
}

bool is_deleted(const struct attribute *attribute)
{
    bool write_pending = attribute->call > 0 || attribute->timer_running || attribute->unknown_uuid;
    bool removal_due = false;

    g_tree_foreach(attribute->left, find_ended_value, &removal_due);
    return !write_pending && !removal_due && !has_set_value(attribute->values);
}

/* ---- those that the CIB still has ---- */

void look_for_deleted(attrd_t *a)
{
    if (!attrd_is_writer(a)) {
        return;
    }
    if (a->reading_status) {
        a->read_status_again = true;
    } else {
        a->reading_status = a->ops->read_status(a->arg) >= 0;
    }
}

static bool is_unset_on(const attrd_t *a, const struct attribute *attribute, const xmlNode *state)
{
    const char *name = xml_get(state, "uname");
    const peer_t *peer = name == NULL ? peers_find(a->peers, xml_get_unsigned(state, "id"), NULL) : NULL;

    if (name == NULL) {
        name = peer != NULL ? peer->name : xml_id(state); /* a remote node's id is its name */
    }
    const struct value *value = value_find(attribute, name);

    return value != NULL && value->current == NULL;
}

static void remove_deleted(attrd_t *a, const xmlNode *state, const xmlNode *set)
{
    xml_foreach(pair, set, "nvpair") {
        struct attribute *attribute = attribute_find(a, xml_get(pair, "name"));

        if (attribute != NULL && !attribute->private && is_deleted(attribute) &&
            is_unset_on(a, attribute, state)) {
            write_attribute(a, attribute, false);
        }
    }
}

void attrd_status_read(attrd_t *a, const xmlNode *status)
{
    bool again = a->read_status_again;

    a->reading_status = a->read_status_again = false;
    if (!attrd_is_writer(a)) {
        return;
    }
    xml_foreach(state, status, "node_state") {
        xml_foreach(set, xml_first(state, "transient_attributes"), NULL) {
            if (is_attribute_set(set)) {
                remove_deleted(a, state, set);
            }
        }
    }
    if (again) {
        look_for_deleted(a);
    }
}

/* ---- room for new names ---- */

static gboolean note_deleted(gpointer name, gpointer data, gpointer names)
{
    const struct attribute *attribute = data;

    if (is_deleted(attribute) && !has_set_value(attribute->left)) {
        g_ptr_array_add(names, name);
    }
    return FALSE;
}

void forget_deleted(attrd_t *a)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    g_tree_foreach(a->attributes, note_deleted, names);
    if (names->len > 0) {
        log_notice("Forgetting %u deleted attributes to make room for new ones", names->len);
    }
    for (guint i = 0; i < names->len; i++) {
        g_tree_remove(a->attributes, names->pdata[i]);
    }
}
