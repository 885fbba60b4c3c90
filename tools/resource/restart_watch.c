/* What a restart waits for (restart_watch.h).
 *
 * A service is a primitive as it is configured, so the instances of a clone are one service. They are told
 * apart by their nodes, since the numbers of anonymous instances change from one decision to the next. A
 * service is back when as many of its instances run as before, on whichever nodes. */
#include "config.h"
#include "pengine/primitives.h"
#include "tools/resource/restart_watch.h"

#include <string.h>

#include "pengine/inspect.h"
#include "pengine/summary.h"
#include "tools/resource/crm_resource.h"

/* An instance that was active when the restart began. */
struct instance {
    const char *id, *node;
    const char *activation; /* the transition key of its last start or promotion, or NULL */
    bool is_subject, was_promoted;
    bool had_failed;
    bool was_leaving;   /* it was about to stop anyway, and not for a recovery */
    bool was_disturbed; /* the cluster had something in store for it anyway */
    bool has_to_stop;   /* and has not been seen to */
};

struct service {
    const char *name;     /* its own, or that of its clone or bundle */
    GPtrArray *instances; /* struct instance */
    bool is_subject, is_concerned;
    int64_t failures;  /* the sum of its fail counts at the last look; -1 before the first */
    unsigned setbacks; /* how many looks have found that sum higher */
};

struct restart_watch {
    GStringChunk *texts;
    GPtrArray *services; /* in the scheduler's order */
    GHashTable *by_id;
    bool only_role;
    bool is_managed; /* some of the subject is */
};

/* ---- the scheduler's model ---- */

/* An instance of a unique clone is a service of its own. */
static const char *service_id(const pe_rsc *primitive)
{
    return primitive->unique ? primitive->id : xml_id(primitive->xml);
}

static bool is_within(const pe_rsc *rsc, const char *id)
{
    for (; rsc != NULL; rsc = rsc->parent) {
        if (g_strcmp0(xml_id(rsc->xml), id) == 0) {
            return true;
        }
    }
    return false;
}

/* What runs inside a bundle is where its container is. */
static const pe_node *host_of(const pe_node *node)
{
    const pe_node *host = pe_is_bundle_node(node) ? pe_current(pe_node_container(node), NULL, NULL) : NULL;

    return host != NULL ? host : node;
}

static bool belongs_to(const struct restart_subject *subject, const pe_rsc *rsc, const pe_node *node)
{
    /* These depend on the container, and can stay on their nodes while it moves. */
    bool follows_container = pe_bundled(rsc) && (rsc->is_conn || pe_is_clone(rsc->parent));

    if (!is_within(rsc, subject->id) ||
        (subject->promoted ? rsc->role != ROLE_PROMOTED : follows_container)) {
        return false;
    }
    return subject->node == NULL || strcmp(host_of(node)->name, subject->node) == 0;
}

/* It changes with a restart that begins and ends between two looks, as when two commands restart at once. */
static const char *activation_of(const pe_rsc *rsc, const pe_node *node, bool promotion_counts)
{
    const char *id = rsc->hname != NULL ? rsc->hname : service_id(rsc);
    g_autofree char *entry_id = g_strconcat(id, "_last_0", NULL);
    const xmlNode *histories = xml_first(xml_first(node->state, "lrm"), "lrm_resources");
    const xmlNode *entry = xml_find(xml_find(histories, "lrm_resource", "id", id), NULL, "id", entry_id);
    const char *task = xml_get(entry, "operation");
    bool activates = g_strcmp0(task, "start") == 0 || (promotion_counts && g_strcmp0(task, "promote") == 0);

    return activates ? xml_get(entry, "transition-key") : NULL;
}

static bool is_changing(const pe_rsc *rsc)
{
    return rsc->pending_task != NULL && strcmp(rsc->pending_task, "monitor") != 0;
}

/* Pseudo-actions count: one of them is the stop that a fencing brings about. */
static bool is_scheduled(const pe_rsc *rsc, enum pcmk_task task)
{
    for (uint32_t i = 0; i < rsc->actions.n; i++) {
        const pe_action *a = rsc->actions.v[i];

        if (a->task == task && (a->flags & (AF_OPTIONAL | AF_RUNNABLE)) == AF_RUNNABLE) {
            return true;
        }
    }
    return false;
}

static bool has_work(const pe_rsc *rsc)
{
    return is_changing(rsc) || is_scheduled(rsc, TASK_STOP) || is_scheduled(rsc, TASK_START) ||
           is_scheduled(rsc, TASK_DEMOTE) || is_scheduled(rsc, TASK_PROMOTE);
}

/* ---- what the restart concerns ---- */

static const char *keep(restart_watch_t *w, const char *text)
{
    return text != NULL ? g_string_chunk_insert_const(w->texts, text) : NULL;
}

static void free_service(gpointer data)
{
    struct service *service = data;

    g_ptr_array_unref(service->instances);
    g_free(service);
}

static struct service *service_for(restart_watch_t *w, const pe_rsc *rsc)
{
    struct service *service = g_hash_table_lookup(w->by_id, service_id(rsc));

    if (service == NULL) {
        const pe_rsc *outer = pe_outer(rsc);

        service = g_new(struct service, 1);
        *service = (struct service){.name = keep(w, outer->variant == PE_GROUP ? rsc->id : outer->id),
                                    .instances = g_ptr_array_new_with_free_func(g_free),
                                    .failures = -1};
        g_ptr_array_add(w->services, service);
        g_hash_table_insert(w->by_id, (gpointer)keep(w, service_id(rsc)), service);
    }
    return service;
}

static void add_instance(restart_watch_t *w, const pe_rsc *rsc, const pe_node *node, bool is_subject)
{
    struct service *service = service_for(w, rsc);
    struct instance *instance = g_new(struct instance, 1);

    *instance = (struct instance){.id = keep(w, rsc->id),
                                  .node = keep(w, node->name),
                                  .activation = keep(w, activation_of(rsc, node, true)),
                                  .is_subject = is_subject,
                                  .was_promoted = rsc->role == ROLE_PROMOTED,
                                  .had_failed = rsc->failed};
    g_ptr_array_add(service->instances, instance);
}

/* The instance that a line of the summary is about, or NULL. One status gives it one number. */
static struct instance *instance_in(const restart_watch_t *w, const struct pe_summary_line *line)
{
    if (line->rsc == NULL || line->origin == NULL || line->blocked) {
        return NULL;
    }
    const struct service *service = g_hash_table_lookup(w->by_id, service_id(line->rsc));

    for (guint i = 0; service != NULL && i < service->instances->len; i++) {
        struct instance *instance = service->instances->pdata[i];

        if (strcmp(instance->id, line->rsc->id) == 0 && strcmp(instance->node, line->origin->name) == 0) {
            return instance;
        }
    }
    return NULL;
}

static void note_before(void *arg, const struct pe_summary_line *line)
{
    struct instance *instance = instance_in(arg, line);

    if (instance != NULL) {
        instance->was_disturbed = true;
        instance->was_leaving = strcmp(line->change, "Stop") == 0;
    }
}

static void note_after(void *arg, const struct pe_summary_line *line)
{
    restart_watch_t *w = arg;
    struct instance *instance = instance_in(w, line);

    if (instance == NULL) {
        return;
    }
    bool stops = line->destination == NULL;

    if (instance->is_subject) {
        bool is_demoted = w->only_role && line->next != ROLE_PROMOTED;

        instance->has_to_stop = is_demoted || line->destination != line->origin;
    } else if (!instance->had_failed && !instance->was_leaving && (stops || !instance->was_disturbed)) {
        struct service *service = g_hash_table_lookup(w->by_id, service_id(line->rsc));

        service->is_concerned = true;
        instance->has_to_stop = stops;
    }
}

restart_watch_t *watch_new(pe_sched *before, const struct restart_subject *subject)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(before);
    restart_watch_t *w = g_new(restart_watch_t, 1);
    bool is_active = false;

    *w = (restart_watch_t){.texts = g_string_chunk_new(1024),
                           .services = g_ptr_array_new_with_free_func(free_service),
                           .by_id = g_hash_table_new(g_str_hash, g_str_equal),
                           .only_role = subject->promoted};
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *rsc = primitives->pdata[i];

        for (uint32_t k = 0; k < rsc->running.n; k++) {
            bool is_subject = belongs_to(subject, rsc, rsc->running.v[k]);

            add_instance(w, rsc, rsc->running.v[k], is_subject);
            is_active = is_active || is_subject;
            w->is_managed = w->is_managed || (is_subject && rsc->managed);
        }
    }
    if (!is_active) {
        watch_free(w);
        return NULL;
    }
    pe_summary(before, note_before, w);
    return w;
}

void watch_free(restart_watch_t *w)
{
    if (w != NULL) {
        g_hash_table_unref(w->by_id);
        g_ptr_array_unref(w->services);
        g_string_chunk_free(w->texts);
        g_free(w);
    }
}

bool watch_is_managed(const restart_watch_t *w)
{
    return w->is_managed;
}

bool watch_plan(restart_watch_t *w, pe_sched *after, GPtrArray *left_alone)
{
    bool stops = false;

    pe_summary(after, note_after, w);
    for (guint i = 0; i < w->services->len; i++) {
        struct service *service = w->services->pdata[i];

        for (guint k = 0; k < service->instances->len; k++) {
            struct instance *instance = service->instances->pdata[k];

            if (instance->is_subject && !instance->has_to_stop) {
                g_ptr_array_add(left_alone, g_strdup_printf("%s on %s", instance->id, instance->node));
                instance->is_subject = false;
            }
            service->is_subject = service->is_subject || instance->is_subject;
        }
        service->is_concerned = service->is_concerned || service->is_subject;
        stops = stops || service->is_subject;
    }
    return stops;
}

/* ---- looking ---- */

/* How many instances of a service are awaited. present: its primitives in the model now. */
typedef unsigned (*count_fn)(const restart_watch_t *w, struct service *service, const GPtrArray *present,
                             const pe_sched *now);

static bool has_stopped(const restart_watch_t *w, const struct instance *instance, const GPtrArray *present,
                        const pe_node *node)
{
    for (guint i = 0; i < present->len; i++) {
        const pe_rsc *rsc = present->pdata[i];

        if (!pe_runs_on(rsc, node)) {
            continue;
        }
        /* The ban of the role goes as soon as the demotion runs, before another instance is promoted. */
        if (w->only_role && instance->is_subject &&
            (rsc->role != ROLE_PROMOTED || g_strcmp0(rsc->pending_task, "demote") == 0)) {
            return true;
        }
        const char *activation = activation_of(rsc, node, instance->was_promoted);

        return activation != NULL && g_strcmp0(activation, instance->activation) != 0 &&
               !is_scheduled(rsc, TASK_STOP);
    }
    return true;
}

static unsigned count_running(const restart_watch_t *w, struct service *service, const GPtrArray *present,
                              const pe_sched *now)
{
    unsigned count = 0;

    for (guint i = 0; i < service->instances->len; i++) {
        struct instance *instance = service->instances->pdata[i];

        if (instance->has_to_stop &&
            has_stopped(w, instance, present, pe_node_by_name(now, instance->node))) {
            instance->has_to_stop = false;
        }
        count += instance->has_to_stop;
    }
    return count;
}

/* An instance is not expected back if it was leaving, or its node has gone meanwhile. But the service is. A
 * primitive that was active on two nodes comes back once. */
static unsigned count_expected(const struct service *service, const GPtrArray *present, const pe_sched *now)
{
    unsigned count = 0;

    for (guint i = 0; i < service->instances->len; i++) {
        const struct instance *instance = service->instances->pdata[i];
        const pe_node *node = pe_node_by_name(now, instance->node);
        bool has_place = node != NULL && node->online && !node->standby && !node->shutdown;

        count += has_place && !instance->was_leaving && (instance->is_subject || !instance->had_failed);
    }
    count = MIN(count, present->len);
    return MAX(count, 1);
}

static unsigned count_promoted(const struct service *service)
{
    unsigned count = 0;

    for (guint i = 0; i < service->instances->len; i++) {
        count += ((const struct instance *)service->instances->pdata[i])->was_promoted;
    }
    return count;
}

/* Whether an instance may be promoted is up to its agent. So a promotion is awaited while the cluster works
 * on it, or if the role itself is restarted. */
static unsigned count_missing(const restart_watch_t *w, struct service *service, const GPtrArray *present,
                              const pe_sched *now)
{
    unsigned expected = count_expected(service, present, now), were_promoted = count_promoted(service);
    unsigned up = 0, promoted = 0;
    bool awaits_promotion = w->only_role && service->is_subject;

    for (guint i = 0; i < present->len; i++) {
        const pe_rsc *rsc = present->pdata[i];
        bool is_up = rsc->running.n > 0 && !rsc->failed && !is_changing(rsc);

        up += is_up;
        promoted += is_up && rsc->role == ROLE_PROMOTED;
        awaits_promotion = awaits_promotion || is_scheduled(rsc, TASK_PROMOTE);
    }
    if (up < expected) {
        return expected - up;
    }
    return awaits_promotion && promoted < were_promoted ? were_promoted - promoted : 0;
}

/* One failure on each node may be a failover that will end. */
static bool keeps_failing(struct service *service, const GPtrArray *present, pe_sched *now)
{
    int64_t failures = 0;

    for (uint32_t i = 0; present->len > 0 && i < now->nodes.n; i++) {
        failures += pe_fail_count(now, present->pdata[0], now->nodes.v[i], NULL, 0, NULL);
    }
    if (service->failures >= 0 && failures > service->failures) {
        service->setbacks++;
    }
    service->failures = failures;
    return service->setbacks > now->nodes.n;
}

static void add_awaited(struct watch_look *look, const struct service *service, const GPtrArray *present,
                        pe_sched *now)
{
    static const char *const tasks[] = {"start", "stop", "promote"};

    if (!g_ptr_array_find(look->names, service->name, NULL)) {
        g_ptr_array_add(look->names, (gpointer)service->name);
    }
    look->subject = look->subject || service->is_subject;
    for (guint i = 0; i < present->len; i++) {
        look->has_work = look->has_work || has_work(present->pdata[i]);
    }
    for (size_t i = 0; present->len > 0 && i < G_N_ELEMENTS(tasks); i++) {
        uint32_t timeout_ms = pe_timeout_ms(now, present->pdata[0], tasks[i]);

        look->longest_ms = MAX(look->longest_ms, timeout_ms);
    }
}

static struct watch_look look_at(restart_watch_t *w, pe_sched *now, count_fn count)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(now);
    g_autoptr(GPtrArray) present = g_ptr_array_new();
    struct watch_look look = {.names = g_ptr_array_new()};

    for (guint i = 0; i < w->services->len; i++) {
        struct service *service = w->services->pdata[i];

        g_ptr_array_set_size(present, 0);
        for (guint k = 0; service->is_concerned && k < primitives->len; k++) {
            if (g_hash_table_lookup(w->by_id, service_id(primitives->pdata[k])) == service) {
                g_ptr_array_add(present, primitives->pdata[k]);
            }
        }
        unsigned awaited = service->is_concerned ? count(w, service, present, now) : 0;

        look.keeps_failing = keeps_failing(service, present, now) || look.keeps_failing;
        if (awaited > 0) {
            look.instances += awaited;
            add_awaited(&look, service, present, now);
        }
    }
    return look;
}

struct watch_look watch_stopping(restart_watch_t *w, pe_sched *now)
{
    return look_at(w, now, count_running);
}

struct watch_look watch_starting(restart_watch_t *w, pe_sched *now)
{
    return look_at(w, now, count_missing);
}
