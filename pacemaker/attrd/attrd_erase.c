/* Erasing the attributes of a node that is gone from the CIB (messaging.md §5.10).
 *
 * A DC of Pacemaker 3.0.2 leaves this to the writer. But the loss of a manager does not prove the loss of its
 * node, and the node may be back before the request is executed. So the request selects the node only while
 * the CIB itself says that its controller is offline. The DC may record that after the first request, which
 * is therefore repeated a few times. Values that were set since the loss are left out, and those that arrive
 * while the request is under way are written again after it. */
#include "config.h"

#include <string.h>
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "pacemaker/attrd/attrd_private.h"

#define GONE_MAX 1024u
#define TRIES 5u
#define FIRST_PAUSE_MS 1000u
#define PAUSE_FACTOR 4u

struct gone {
    char *name, *uuid;
    unsigned tries;    /* that are left */
    int call;          /* under way, 0 = none */
    uint64_t position; /* at which that was sent */
    bool back;
};

static void gone_free(gpointer data)
{
    struct gone *gone = data;

    g_free(gone->name);
    g_free(gone->uuid);
    g_free(gone);
}

GPtrArray *gone_nodes_new(void)
{
    return g_ptr_array_new_with_free_func(gone_free);
}

static struct gone *gone_find(const attrd_t *a, const char *name)
{
    for (guint i = 0; i < a->gone->len; i++) {
        struct gone *gone = a->gone->pdata[i];

        if (same_name(gone->name, name)) {
            return gone;
        }
    }
    return NULL;
}

struct search {
    attrd_t *a;
    const struct gone *gone;
    GString *kept;
};

static gboolean keep_pair(gpointer key, gpointer data, gpointer arg)
{
    const struct attribute *attribute = data;
    const struct search *search = arg;
    const struct value *value = value_find(attribute, search->gone->name);

    if (value != NULL && value->current != NULL && !attribute->private) {
        g_autofree char *name = xpath_literal(attribute->name);

        g_string_append_printf(search->kept, "[@name!=%s]", name);
    }
    return FALSE;
}

static void erase(attrd_t *a, struct gone *gone)
{
    g_autoptr(GString) kept = g_string_new("");
    struct search search = {a, gone, kept};
    g_autofree char *name = xpath_literal(gone->name);
    g_autofree char *uuid = xpath_literal(gone->uuid);

    g_tree_foreach(a->attributes, keep_pair, &search);

    g_autofree char *path = g_strdup_printf(
        "/cib/status/node_state[@uname=%s or @id=%s][@crmd='offline' or @crmd='0' or @remote_node='true']"
        "/transient_attributes%s%s",
        name, uuid, kept->len > 0 ? "/*/nvpair" : "", kept->str);
    int call = a->ops->remove(a->arg, NULL, path, NULL);

    gone->tries--;
    gone->call = call > 0 ? call : 0;
    gone->position = a->position;
    if (call < 0) {
        log_warn("Could not ask to erase the attributes of %s: %s", gone->name, pcmk_strerror(call));
    }
}

static void drop_finished(attrd_t *a)
{
    for (guint i = a->gone->len; i-- > 0;) {
        const struct gone *gone = a->gone->pdata[i];

        if (gone->tries == 0 && gone->call == 0) {
            g_ptr_array_remove_index(a->gone, i);
        }
    }
}

void attrd_erase_timer_expired(attrd_t *a)
{
    bool again = false;

    if (!attrd_is_writer(a) || a->shutting_down) {
        return;
    }
    for (guint i = 0; i < a->gone->len; i++) {
        struct gone *gone = a->gone->pdata[i];

        if (gone->tries > 0 && gone->call == 0) {
            erase(a, gone);
        }
        again = again || gone->tries > 0;
    }
    drop_finished(a);
    if (again) {
        a->ops->arm_erase(a->arg, a->erase_pause);
        a->erase_pause = MIN(a->erase_pause * PAUSE_FACTOR, 64 * FIRST_PAUSE_MS);
    }
}

void erase_gone_nodes(attrd_t *a)
{
    a->erase_pause = FIRST_PAUSE_MS;
    attrd_erase_timer_expired(a);
}

void node_gone(attrd_t *a, const char *name)
{
    const peer_t *peer = peers_find(a->peers, 0, name);
    struct gone *gone = gone_find(a, name);

    if (same_name(name, a->own_name)) {
        return;
    }
    if (gone == NULL) {
        if (a->gone->len == GONE_MAX) {
            g_ptr_array_remove_index(a->gone, 0);
        }
        gone = g_new0(struct gone, 1);
        gone->name = g_strdup(name);
        gone->uuid = g_strdup(peer != NULL && peer->uuid != NULL ? peer->uuid : name);
        g_ptr_array_add(a->gone, gone);
    }
    /* The CIB does not have to say anything of a remote node first. */
    gone->tries = peers_find_remote(a->peers, name) != NULL ? 1 : TRIES;
    gone->back = false;
}

void node_back(attrd_t *a, const char *name)
{
    struct gone *gone = gone_find(a, name);

    if (gone != NULL) {
        gone->tries = 0;
        gone->back = true;
        drop_finished(a);
    }
}

static gboolean write_again(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    const struct search *search = arg;
    const struct value *value = value_find(attribute, search->gone->name);

    if (value != NULL && value->current != NULL && !attribute->private &&
        (search->gone->back || value->as_of > search->gone->position)) {
        restore_value(search->a, attribute, search->gone->name);
    }
    return FALSE;
}

void node_erased(attrd_t *a, int call, int rc)
{
    for (guint i = 0; i < a->gone->len; i++) {
        struct gone *gone = a->gone->pdata[i];
        struct search search = {a, gone, NULL};

        if (gone->call != call) {
            continue;
        }
        gone->call = 0;
        if (rc != 0) {
            log_warn("Could not erase the attributes of %s: %s", gone->name, pcmk_strerror(rc));
        }
        g_tree_foreach(a->attributes, write_again, &search);
    }
    drop_finished(a);
}
