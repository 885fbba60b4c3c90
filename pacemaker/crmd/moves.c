/* Live migrations that nobody would remember.
 *
 * While a service moves only the history of its source tells where to; what the target remembers ("not
 * running") was true before. So before the DC erases the source's history, or the source forgets the resource
 * because somebody cleans it up, the target must forget it: nothing starts anywhere before it has been asked
 * again. So must the target when the source was lost before it could tell how the move had ended. */
#include "pacemaker/crmd/executor.h"
#include "pacemaker/crmd/membership.h"
#include "pacemaker/crmd/transition.h"

#include "pacemaker/common/op_key.h"

/* In the place of the transition engine's UUID, of a node that has never been the DC. */
#define NO_ENGINE "00000000-0000-0000-0000-000000000000"

struct erasure {
    char *node;
    char *rsc_id;                       /* NULL: all */
    xmlNode *state;                     /* what follows, or NULL */
    moves_then_fn then;
};

static void erasure_free(void *data)
{
    struct erasure *erasure = data;

    xml_free(erasure->state);
    g_free(erasure->node);
    g_free(erasure->rsc_id);
    g_free(erasure);
}

static bool ops_in_order(const xmlNode *a, const xmlNode *b, int *order)
{
    return asked_in_order(xml_get(a, "transition-key"), xml_get(b, "transition-key"), order);
}

/* The service was there again later, or the transition that moved it ended with the stop at its source.
 * Another stop there says nothing of the target, which may have been out of reach. */
static bool settled(const xmlNode *resource, const xmlNode *move)
{
    long long call = int_parse(xml_get(move, "call-id"), -1);
    int order;

    xml_foreach(op, resource, "lrm_rsc_op") {
        const char *task = xml_get(op, "operation");

        if (call >= 0 && int_parse(xml_get(op, "call-id"), -1) > call
            && (same_text(task, "start") || same_text(task, "migrate_from")
                || (same_text(task, "stop") && ops_in_order(op, move, &order) && order == 0))) {
            return true;
        }
    }
    return false;
}

/* Has the target told that it came? What happened to it then is in the target's history, and may be there
 * alone: asking it to forget would lose the next move. */
static bool arrived(const xmlNode *resources, const char *rsc_id, const xmlNode *move)
{
    int order;

    xml_foreach(resource, resources, "lrm_resource") {
        const xmlNode *op = xml_find(resource, "lrm_rsc_op", "operation", "migrate_from");

        if (same_text(xml_id(resource), rsc_id) && ops_in_order(op, move, &order) && order >= 0
            && same_name(xml_get(op, "migrate_source"), xml_get(move, "migrate_source"))
            && same_name(xml_get(op, "migrate_target"), xml_get(move, "migrate_target"))
            && same_text(xml_get(op, "op-status"), "0") && same_text(xml_get(op, "rc-code"), "0")) {
            return true;
        }
    }
    return false;
}

static char *lost_key(const char *node, const char *rsc_id)
{
    return g_strdup_printf("%s\n%s", node, rsc_id);
}

static void doubt_account(struct crmd *c, const char *node, const char *rsc_id)
{
    g_hash_table_insert(c->lost_moves, lost_key(node, rsc_id), GINT_TO_POINTER(0));
}

static void ask_to_forget(struct crmd *c, const char *node, const struct lrmd_rsc_info *info)
{
    xmlNode *data XML_AUTO = xml_new("rsc_op");
    xmlNode *primitive = xml_add(data, "primitive");

    xml_setf(data, "transition-key", "0:0:0:%s", c->te_uuid[0] ? c->te_uuid : NO_ENGINE);
    xml_set(data, "on_node", node);
    xml_set(primitive, "id", info->id);
    xml_set(primitive, "class", info->class);
    xml_set(primitive, "provider", info->provider);
    xml_set(primitive, "type", info->type);
    xml_set(xml_add(data, "attributes"), "crm_feature_set", CRM_FEATURE_SET);

    xmlNode *msg XML_AUTO = message_request("lrm_delete", data, node, SYS_LRMD, SYS_TENGINE, NULL);

    if (same_name(node, c->name)) {
        lrm_invoke(c, msg);
    } else if (peers_find(c->peers, 0, node)) {
        c->ops.cluster_send(c->arg, node, CMSG_LRMD, msg);
    }
    history_erase(c, node, info->id, NULL);
}

static xmlNode *accounts_of(const xmlNode *state)
{
    return xml_first(xml_first(state, "lrm"), "lrm_resources");
}

/* The node's own account may be newer than the CIB. */
static bool remembered(const xmlNode *state, const char *rsc_id)
{
    const xmlNode *resource = xml_find(accounts_of(state), "lrm_resource", "id", rsc_id);

    return xml_find(resource, "lrm_rsc_op", "operation", "migrate_to") != NULL;
}

static void lose_move(struct crmd *c, const struct erasure *erasure, const xmlNode *resource,
                      const xmlNode *resources)
{
    const xmlNode *move = xml_find(resource, "lrm_rsc_op", "operation", "migrate_to");
    const char *target = xml_get(move, "migrate_target"), *source = erasure->node;
    const struct lrmd_rsc_info info = {
        .id = (char *)xml_id(resource), .class = (char *)xml_get(resource, "class"),
        .provider = (char *)xml_get(resource, "provider"), .type = (char *)xml_get(resource, "type"),
    };

    if (target == NULL || info.id == NULL || same_name(source, target)
        || (erasure->rsc_id && !same_text(erasure->rsc_id, info.id))
        || !same_name(text_or(xml_get(move, "migrate_source"), source), source) || settled(resource, move)
        || arrived(resources, info.id, move) || remembered(erasure->state, info.id)) {
        return;
    }
    log_notice("%s was moving from %s to %s when %s lost its history: looking for it", info.id, source,
               target, source);
    doubt_account(c, target, info.id);
    ask_to_forget(c, target, &info);
}

/* What is not believed of a node's account may be all that tells where the service went from there. */
static void drop_account(struct crmd *c, const struct erasure *erasure, xmlNode *told,
                         const xmlNode *resources)
{
    xmlNode *dropped XML_AUTO = xml_copy(told);

    xml_free(told);
    lose_move(c, erasure, dropped, resources);
}

/* A node that was out of reach may have been asked to stop what came only after that. */
static void doubt_stop(struct crmd *c, const struct erasure *erasure, const xmlNode *resource,
                       const xmlNode *resources)
{
    const xmlNode *move = xml_find(resource, "lrm_rsc_op", "operation", "migrate_to");
    xmlNode *told = xml_find(accounts_of(erasure->state), "lrm_resource", "id", xml_id(resource));

    if (same_name(xml_get(move, "migrate_target"), erasure->node) && !settled(resource, move)
        && xml_find(told, "lrm_rsc_op", "operation", "stop") != NULL) {
        log_notice("%s may have come to %s from %s after it was stopped there: looking for it",
                   xml_id(resource), erasure->node, text_or(xml_get(move, "migrate_source"), "a lost node"));
        drop_account(c, erasure, told, resources);
    }
}

/* A node that joins may have sent its history before it was asked to forget. */
static void drop_outdated(struct crmd *c, const struct erasure *erasure, const xmlNode *resources)
{
    const peer_t *peer = peers_find(c->peers, 0, erasure->node);
    xmlNode *told = xml_first(accounts_of(erasure->state), "lrm_resource");

    while (told != NULL && peer != NULL && peer->join_phase == JOIN_CONFIRMED) {
        xmlNode *next = xml_next(told, "lrm_resource");
        g_autofree char *key = lost_key(erasure->node, text_or(xml_id(told), ""));
        gpointer forgotten;

        if (g_hash_table_lookup_extended(c->lost_moves, key, NULL, &forgotten)) {
            g_hash_table_remove(c->lost_moves, key);
            if (forgotten == NULL || GPOINTER_TO_INT(forgotten) == c->join_id) {
                drop_account(c, erasure, told, resources);
            }
        }
        told = next;
    }
}

static void moves_found(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    struct erasure *erasure = data;

    (void)call_id;
    if (rc == 0 && xml_is(output, "lrm_resource")) {
        lose_move(c, erasure, output, NULL);
        doubt_stop(c, erasure, output, NULL);
    } else if (rc == 0) {
        xml_foreach(resource, output, "lrm_resource") {
            lose_move(c, erasure, resource, output);
            doubt_stop(c, erasure, resource, output);
        }
    }
    drop_outdated(c, erasure, rc == 0 ? output : NULL);
    if (erasure->then) {
        erasure->then(c, erasure->node, erasure->state);
    }
}

static void find_moves(struct crmd *c, struct erasure erasure)
{
    const char *node = erasure.node;
    char *xpath = g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource"
                                  "[lrm_rsc_op/@operation='migrate_to']"
                                  "|//lrm_resource[lrm_rsc_op[@operation='migrate_from']"
                                  "/@migrate_source='%s']"
                                  "|//lrm_resource[lrm_rsc_op[@operation='migrate_to']"
                                  "/@migrate_target='%s']", node, node, node);

    core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, moves_found,
                  g_memdup2(&erasure, sizeof erasure), erasure_free);
    g_free(xpath);
}

void moves_save(struct crmd *c, const char *node, xmlNode *state, moves_then_fn then)
{
    find_moves(c, (struct erasure){.node = g_strdup(node), .state = state, .then = then});
}

void moves_save_one(struct crmd *c, const char *node, const char *rsc_id)
{
    find_moves(c, (struct erasure){.node = g_strdup(node), .rsc_id = g_strdup(rsc_id)});
}

static void erase_all(struct crmd *c, const char *node, xmlNode *state)
{
    (void)state;
    erase_node_state(c, node, STATE_ALL, CIB_SCOPE_LOCAL);
}

void moves_save_and_erase(struct crmd *c, const char *node)
{
    moves_save(c, node, NULL, erase_all);
}

/* A service may still arrive, and the history that tells may never be seen here: the source is lost, or the
 * target is, which then returns with what it knew before. */
void moves_lost(struct crmd *c, const struct te_action *action)
{
    const char *target = te_meta(action, "CRM_meta_migrate_target");
    const char *rsc_id = xml_id(xml_first(action->xml, "primitive"));
    bool leaves = action->executed && same_text(te_task(action), "migrate_to");

    if ((leaves || same_text(te_task(action), "migrate_from")) && target && rsc_id) {
        doubt_account(c, target, rsc_id);
    }
}

struct arrival {
    char *source, *target, *rsc_id;
    xmlNode *move;
};

static void arrival_free(void *data)
{
    struct arrival *arrival = data;

    g_free(arrival->source);
    g_free(arrival->target);
    g_free(arrival->rsc_id);
    xml_free(arrival->move);
    g_free(arrival);
}

static void look_again(struct crmd *c, const struct arrival *arrival)
{
    const struct lrmd_rsc_info info = {.id = arrival->rsc_id};

    log_notice("%s has moved from %s to %s after all: looking for it again", arrival->rsc_id,
               text_or(arrival->source, "a lost node"), arrival->target);
    ask_to_forget(c, arrival->target, &info);
}

/* Where a service is there, or leaves, it has arrived. */
static bool shows_arrival(const xmlNode *op)
{
    const char *task = xml_get(op, "operation");

    return (same_text(task, "start") || same_text(task, "migrate_from") || same_text(task, "migrate_to"))
        && same_text(xml_get(op, "rc-code"), "0");
}

/* Whatever was asked for after the move was asked for before it ended: a stop found nothing to stop. */
static void target_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    const struct arrival *arrival = data;
    bool later = false;
    int order;

    (void)call_id;
    xml_foreach(op, rc == 0 ? output : NULL, "lrm_rsc_op") {
        if (ops_in_order(op, arrival->move, &order) && order > 0) {
            if (shows_arrival(op)) {
                return;
            }
            later = true;
        }
    }
    if (later) {
        look_again(c, arrival);
    }
}

/* What it tells in a later join is true: it was asked again since. */
static void has_forgotten(struct crmd *c, const char *node, const char *rsc_id)
{
    char *key = lost_key(node, rsc_id);

    if (g_hash_table_contains(c->lost_moves, key)) {
        g_hash_table_insert(c->lost_moves, g_strdup(key), GINT_TO_POINTER(c->join_id));
    }
    g_free(key);
}

void moves_result(struct crmd *c, const xmlNode *op, const char *source)
{
    struct arrival *arrival;
    struct op_key parts;
    char *xpath, *key;

    if (!op_key_parse(xml_get(op, "operation_key"), &parts)) {
        return;
    }
    if (source && same_text(xml_get(op, "operation"), "delete")) {
        char *rsc_id = g_strndup(parts.rsc, parts.rsc_length);

        has_forgotten(c, source, rsc_id);
        g_free(rsc_id);
        return;
    }
    if (!same_text(xml_get(op, "operation"), "migrate_to") || xml_get(op, "migrate_target") == NULL) {
        return;
    }
    arrival = g_new(struct arrival, 1);
    *arrival = (struct arrival){g_strdup(source), g_strdup(xml_get(op, "migrate_target")),
                                g_strndup(parts.rsc, parts.rsc_length), xml_copy(op)};
    key = lost_key(arrival->target, arrival->rsc_id);
    if (g_hash_table_contains(c->lost_moves, key)) {
        look_again(c, arrival);
        arrival_free(arrival);
    } else {
        xpath = g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource[@id='%s']",
                                arrival->target, arrival->rsc_id);
        core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, target_read, arrival,
                      arrival_free);
        g_free(xpath);
    }
    g_free(key);
}

/* ---- moves that outlast their connection ----
 *
 * A remote node's executor goes on with a move when the connection is made anew and the node's history is
 * erased. Nobody may hear of its end, but the probe there is answered only after it. */

void moves_under_way(struct crmd *c, const char *source, const char *rsc_id, const char *target)
{
    if (peers_find_remote(c->peers, source)) {
        g_hash_table_replace(c->unended_moves, lost_key(source, rsc_id), g_strdup(target));
    }
}

const char *moves_unended(const struct crmd *c, const char *source, const char *rsc_id)
{
    g_autofree char *key = lost_key(source, rsc_id);

    return g_hash_table_lookup(c->unended_moves, key);
}

void moves_answered(struct crmd *c, const xmlNode *op, const char *source)
{
    g_autofree char *rsc_id = NULL, *key = NULL, *target = NULL;
    struct op_key parts;

    if (g_hash_table_size(c->unended_moves) == 0 || !op_key_parse(xml_get(op, "operation_key"), &parts)
        || parts.interval_ms != 0) {
        return;
    }
    rsc_id = g_strndup(parts.rsc, parts.rsc_length);
    key = lost_key(source, rsc_id);
    target = g_strdup(g_hash_table_lookup(c->unended_moves, key));
    g_hash_table_remove(c->unended_moves, key);
    if (target && same_text(xml_get(op, "operation"), "monitor")) {
        log_notice("%s is not moving from %s to %s any more: looking for it there", rsc_id, source, target);
        ask_to_forget(c, target, &(struct lrmd_rsc_info){.id = rsc_id});
        te_abort(c, SCORE_INF, DONE_RESTART, "Live migration ended unseen", NULL);
    }
}

/* ---- moves that their source forgets ---- */

/* NULL: it is no live migration. */
static const char *target_of(const char *op, GHashTable *params)
{
    return params && same_text(op, "migrate_to") ? g_hash_table_lookup(params, "CRM_meta_migrate_target")
                                                 : NULL;
}

void moves_forget(struct crmd *c, const struct exec_node *source, const struct lrmd_rsc_info *info,
                  const char *op, GHashTable *params)
{
    const char *target = target_of(op, params);
    const char *here = text_or(source->name, c->name);

    if (target && !same_name(target, here)) {
        log_notice("%s has moved to %s and is forgotten on %s: looking for it there", info->id, target, here);
        ask_to_forget(c, target, info);
        g_hash_table_add(c->asked_to_forget, lost_key(target, info->id));
    }
}

void moves_unanswered(struct crmd *c, const struct exec_node *source, const char *rsc_id, const char *op,
                      GHashTable *params)
{
    const char *target = target_of(op, params);
    const peer_t *peer = target ? peers_find(c->peers, 0, target) : NULL;

    if (source->name && target && (peer == NULL || !peer_active(peer))) {
        g_hash_table_add(c->asked_to_forget, lost_key(target, rsc_id));
    }
}

void moves_target_returned(struct crmd *c, const char *node)
{
    size_t length = strlen(node);
    GHashTableIter iter;
    gpointer key;

    g_hash_table_iter_init(&iter, c->asked_to_forget);
    while (g_hash_table_iter_next(&iter, &key, NULL)) {
        const char *name = key;

        if (g_ascii_strncasecmp(name, node, length) == 0 && name[length] == '\n') {
            ask_to_forget(c, node, &(struct lrmd_rsc_info){.id = (char *)name + length + 1});
            g_hash_table_iter_remove(&iter);
        }
    }
}
