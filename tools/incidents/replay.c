/* Events for a node that has no record: from the inputs that its scheduler saved while it was DC, and from
 * what the cluster remembers. */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cib/document/acl.h"
#include "cib/cib_client.h"
#include "lib/common/xml/input.h"
#include "tools/incidents/witness.h"

/* The latest inputs, as far as they are read in a few seconds. */
#define MAX_INPUTS 1000
#define MAX_PACKED_BYTES (2L * 1024 * 1024)

struct input {
    char *path;
    long long written_ns;
    off_t size;
};

static void input_clear(gpointer input)
{
    g_free(((struct input *)input)->path);
}

static int older_first(gconstpointer a, gconstpointer b)
{
    const struct input *x = a, *y = b;

    return (x->written_ns > y->written_ns) - (x->written_ns < y->written_ns);
}

static GArray *latest_inputs(const char *folder)
{
    g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);
    GArray *inputs = g_array_new(FALSE, FALSE, sizeof(struct input));
    unsigned first;
    off_t bytes = 0;

    g_array_set_clear_func(inputs, input_clear);
    for (const char *name; dir != NULL && (name = g_dir_read_name(dir)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        struct stat st;

        if (g_str_has_prefix(name, "pe-") && g_str_has_suffix(name, ".bz2") && stat(path, &st) == 0) {
            struct input input = {g_steal_pointer(&path),
                                  st.st_mtim.tv_sec * 1000000000LL + st.st_mtim.tv_nsec, st.st_size};

            g_array_append_val(inputs, input);
        }
    }
    g_array_sort(inputs, older_first);
    for (first = inputs->len; first > 0 && inputs->len - first < MAX_INPUTS && bytes < MAX_PACKED_BYTES;) {
        bytes += g_array_index(inputs, struct input, --first).size;
    }
    return first > 0 ? g_array_remove_range(inputs, 0, first) : inputs;
}

struct replay {
    witness_t *witness; /* NULL until the first CIB */
    event_fn fn;
    void *arg;
    long long tick;
};

static void pass_on(void *arg, xmlNode *event)
{
    struct replay *r = arg;

    r->tick = MAX(r->tick + 1, event_number(event, "at") * 1000);
    xml_set_int(event, "tick", r->tick);
    xml_set(event, "witness", "this node");
    r->fn(r->arg, event);
}

static void see_cib(struct replay *r, xmlNode *cib, long long at)
{
    if (r->witness == NULL) {
        r->witness = witness_new(&(struct witness_setup){pass_on, .arg = r}, cib, at);
    } else {
        witness_see_saved(r->witness, cib, at);
    }
}

static void see_inputs(struct replay *r, const char *folder)
{
    g_autoptr(GArray) inputs = latest_inputs(folder);

    for (unsigned i = 0; i < inputs->len; i++) {
        char *text = input_read_file(g_array_index(inputs, struct input, i).path);
        XML_AUTO xmlNode *cib = text != NULL ? xml_parse_input(text, NULL) : NULL;

        free(text);
        if (cib != NULL) { /* else it is being written, or damaged */
            see_cib(r, cib, event_number(cib, "execution-date"));
        }
    }
}

static void see_fencer(witness_t *witness, long long now)
{
    stonith_client_t *fencer = stonith_client_new(NULL, NULL);
    g_autoptr(GPtrArray) history = NULL;

    if (stonith_connect(fencer, "crm_incidents", false) == 0 &&
        stonith_history(fencer, ST_OPT_SYNC_CALL, NULL, 10, &history) == 0 && history != NULL) {
        stonith_history_sort(history);
        witness_see_fencing(witness, NULL, history, now);
    }
    stonith_client_free(fencer);
}

int replay_inputs(const char *folder, long long now, event_fn fn, void *arg)
{
    cib_t *cib = cib_new();
    XML_AUTO xmlNode *present = NULL;
    bool live = cib_is_daemon(cib), bound = live && acl_binds(g_get_user_name());
    int rc = cib_connect(cib, "crm_incidents", CIB_CHANNEL_RO);

    rc = rc == 0 ? cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &present) : rc;
    cib_free(cib);
    /* without a recorder nobody can tell whether this is all of the CIB: then the inputs stay out */
    if (bound && rc != 0) {
        return rc == -EACCES ? rc : -ENOTCONN;
    }
    struct replay r = {.fn = fn, .arg = arg};

    if (!bound) {
        see_inputs(&r, folder);
    }
    if (rc == 0 && present != NULL) {
        see_cib(&r, present, now);
    }
    if (live && rc == 0 && xml_first(present, "status") != NULL) {
        see_fencer(r.witness, now);
    }
    witness_free(r.witness);
    return 0;
}
