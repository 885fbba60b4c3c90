/* Where claims are kept. The DC writes them to the CIB, and every controller remembers those it sees there
 * until it sees them released. A claim that merely disappears, as when the CIB is replaced, is still
 * remembered, and the next join brings it back to the DC. So the copies of all partitions merge by union. */
#include "lib/common/config/claim.h"
#include "lib/common/op_key.h"
#include "pacemaker/crmd/transition/claims.h"

#define CLAIMS_PATH "/cib/status/claims"
#define VALID_CLAIMS_PATH CLAIMS_PATH "[@dc=/cib/@dc-uuid]"
#define MAX_PLACES 1000000u
#define MAX_CLAIMS_OF_PLACE 64u

/* ---- memory ---- */

static void claim_free(struct claim *claim)
{
    g_free(claim->id);
    g_free(claim->rsc);
    g_free(claim->node);
    g_free(claim->from);
    g_free(claim);
}

static void forget_all(struct claims *claims)
{
    GHashTableIter iter;
    gpointer first;

    g_hash_table_iter_init(&iter, claims->places);
    while (g_hash_table_iter_next(&iter, NULL, &first)) {
        for (struct claim *claim = first, *next; claim != NULL; claim = next) {
            next = claim->next;
            claim_free(claim);
        }
    }
    g_hash_table_remove_all(claims->places);
    g_ptr_array_set_size(claims->migrating, 0);
    xml_free(claims->update);
    claims->update = NULL;
}

struct claims *claims_new(void)
{
    struct claims *claims = g_new0(struct claims, 1);

    claims->places = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    claims->migrating = g_ptr_array_new();
    claims->releasing = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    return claims;
}

void claims_free(struct claims *claims)
{
    forget_all(claims);
    g_hash_table_destroy(claims->places);
    g_ptr_array_unref(claims->migrating);
    g_hash_table_destroy(claims->releasing);
    g_free(claims);
}

static char *place_key(const char *rsc, const char *node)
{
    char *key = g_strconcat(node, "\n", rsc, NULL);

    for (size_t i = 0; node[i] != '\0'; i++) {
        key[i] = g_ascii_tolower(key[i]);
    }
    return key;
}

struct claim *claims_at(const struct crmd *c, const char *rsc, const char *node)
{
    g_autofree char *key = place_key(rsc, node);

    return g_hash_table_lookup(c->te->claims->places, key);
}

bool crmd_has_claim(const crmd_t *c, const char *rsc, const char *node, bool promoted)
{
    const struct claim *claim = claims_at(c, rsc, node);

    while (claim != NULL && promoted && !claim->promoted) {
        claim = claim->next;
    }
    return claim != NULL;
}

static gint by_place_and_id(gconstpointer a, gconstpointer b)
{
    const struct claim *x = *(struct claim *const *)a, *y = *(struct claim *const *)b;
    int order = strcmp(x->rsc, y->rsc);

    return order != 0 ? order : strcmp(x->id, y->id);
}

GPtrArray *claims_all(const struct crmd *c)
{
    GPtrArray *all = g_ptr_array_new();
    GHashTableIter iter;
    gpointer first;

    g_hash_table_iter_init(&iter, c->te->claims->places);
    while (g_hash_table_iter_next(&iter, NULL, &first)) {
        for (struct claim *claim = first; claim != NULL; claim = claim->next) {
            g_ptr_array_add(all, claim);
        }
    }
    g_ptr_array_sort(all, by_place_and_id);
    return all;
}

GHashTable *claims_by_node(struct crmd *c)
{
    g_autoptr(GPtrArray) all = claims_all(c);
    GHashTable *nodes = name_table((GDestroyNotify)g_hash_table_destroy);

    for (guint i = 0; i < all->len; i++) {
        const struct claim *claim = all->pdata[i];
        bool is_promoted = crmd_has_claim(c, claim->rsc, claim->node, true);

        if (!g_hash_table_contains(nodes, claim->node)) {
            g_hash_table_insert(nodes, g_strdup(claim->node), g_hash_table_new(g_str_hash, g_str_equal));
        }
        g_hash_table_insert(g_hash_table_lookup(nodes, claim->node), claim->rsc,
                            is_promoted ? "Promoted" : "Started");
    }
    return nodes;
}

static struct claim *remember(struct crmd *c, const char *id, const struct claim *like)
{
    struct claim *claim = g_new(struct claim, 1);

    *claim = (struct claim){
        .id = g_strdup(id),
        .rsc = g_strdup(like->rsc),
        .node = g_strdup(like->node),
        .from = g_strdup(like->from),
        .promoted = like->promoted,
        .transition = like->transition,
        .next = claims_at(c, like->rsc, like->node),
    };
    g_hash_table_insert(c->te->claims->places, place_key(claim->rsc, claim->node), claim);
    if (claim->from != NULL) {
        g_ptr_array_add(c->te->claims->migrating, claim);
    }
    return claim;
}

static void forget(struct crmd *c, struct claim *claim)
{
    g_autofree char *key = place_key(claim->rsc, claim->node);
    struct claim *first = g_hash_table_lookup(c->te->claims->places, key), **link = &first;

    while (*link != claim) {
        link = &(*link)->next;
    }
    *link = claim->next;
    if (first != NULL) {
        g_hash_table_insert(c->te->claims->places, g_steal_pointer(&key), first);
    } else {
        g_hash_table_remove(c->te->claims->places, key);
    }
    if (claim->from != NULL) {
        g_ptr_array_remove(c->te->claims->migrating, claim);
    }
    claim_free(claim);
}

static bool is_being_released(const struct crmd *c, const xmlNode *claim)
{
    if (!g_hash_table_contains(c->te->claims->releasing, xml_id(claim))) {
        return false;
    }
    log_debug("Ignoring the claim for %s on %s, whose release is on its way to the CIB",
              xml_get(claim, "rsc"), xml_get(claim, "node"));
    return true;
}

struct claim *claim_learn(struct crmd *c, const xmlNode *xml)
{
    const struct claim like = {
        .rsc = (char *)xml_get(xml, "rsc"),
        .node = (char *)xml_get(xml, "node"),
        .from = (char *)xml_get(xml, "from"),
        .promoted = claim_is_for_promotion(xml),
        .transition = xml_int_or(xml, "transition", 0),
    };
    struct claim *known = claim_is_valid(xml) ? claims_at(c, like.rsc, like.node) : NULL;
    unsigned others = 0;

    for (; known != NULL && strcmp(known->id, xml_id(xml)) != 0; known = known->next) {
        others++;
    }
    if (!claim_is_valid(xml) || claim_is_released(xml) || is_being_released(c, xml)) {
        if (known != NULL) {
            forget(c, known);
        }
        return NULL;
    }
    if (known == NULL &&
        (others >= MAX_CLAIMS_OF_PLACE || g_hash_table_size(c->te->claims->places) >= MAX_PLACES)) {
        log_warn("Ignoring claim %s for %s on %s: there are too many", xml_id(xml), like.rsc, like.node);
        return NULL;
    }
    return known != NULL ? known : remember(c, xml_id(xml), &like);
}

static void learn_all(struct crmd *c, const xmlNode *claims)
{
    xml_foreach(xml, claims, "claim") {
        claim_learn(c, xml);
    }
}

/* ---- writing ---- */

void claim_add_xml(xmlNode *parent, const struct claim *claim)
{
    xmlNode *xml = xml_add(parent, "claim");

    xml_set(xml, "id", claim->id);
    xml_set(xml, "rsc", claim->rsc);
    xml_set(xml, "node", claim->node);
    xml_set_int(xml, "transition", claim->transition);
    xml_set(xml, "role", claim->promoted ? "Promoted" : NULL);
    xml_set(xml, "from", claim->from);
}

static xmlNode *next_update(struct crmd *c)
{
    if (c->te->claims->update == NULL) {
        c->te->claims->update = xml_new("status");
        xml_add(c->te->claims->update, "claims");
    }
    return xml_first(c->te->claims->update, "claims");
}

static xmlNode *add_to_update(struct crmd *c, const struct claim *claim)
{
    xmlNode *claims = next_update(c);

    claim_add_xml(claims, claim);
    return claims->last;
}

struct claim *claim_make(struct crmd *c, const struct claim *like)
{
    g_autofree char *id = g_strdup_printf("claim-%.8s-%u", c->te->uuid, ++c->te->claims->made);
    struct claim *claim = remember(c, id, like);

    log_debug("Claiming %s%s on %s | transition=%d from=%s", claim->rsc,
              claim->promoted ? " as promoted" : "", claim->node, claim->transition,
              text_or(claim->from, "none"));
    claim->serial = c->te->claims->made;
    claim->counted = true;
    add_to_update(c, claim);
    return claim;
}

static void record_promotion(struct crmd *c, const struct claim *claim)
{
    xmlNode *xml = xml_add(next_update(c), CLAIM_WAS_PROMOTED);

    xml_setf(xml, "id", "promoted-%s-on-%s", claim->rsc, claim->node);
    xml_set(xml, "rsc", claim->rsc);
    xml_set(xml, "node", claim->node);
}

void claim_release(struct crmd *c, struct claim *claim, const char *why)
{
    log_debug("Releasing the claim for %s%s on %s: %s | transition=%d", claim->rsc,
              claim->promoted ? " as promoted" : "", claim->node, why, claim->transition);
    if (claim->promoted && !claim->unused) {
        record_promotion(c, claim);
    }
    xml_set_bool(add_to_update(c, claim), "released", true);
    g_hash_table_add(c->te->claims->releasing, g_strdup(claim->id));
    forget(c, claim);
}

static void written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *serial)
{
    cib_check_error(c, call_id, rc, output, (void *)"Update of claims");
    if (--c->te->claims->writes == 0 && c->te->claims->update == NULL) {
        g_hash_table_remove_all(c->te->claims->releasing);
    }
    if (rc < 0) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Claims not recorded", NULL);
        return;
    }
    if (GPOINTER_TO_UINT(serial) > c->te->claims->stored) {
        c->te->claims->stored = GPOINTER_TO_UINT(serial);
        if (c->te->graph != NULL && !c->te->graph->complete) {
            te_trigger(c);
        }
    }
}

/* Until the end of its join, dc-uuid may still name the former DC. A new DC's name on the claims would then
 * make claims_take_over() discard them all, and with them the marks of those that it has released. */
static bool has_taken_over(const struct crmd *c)
{
    bool joining = c->state == S_ELECTION || c->state == S_INTEGRATION || c->state == S_FINALIZE_JOIN;

    return crmd_has(c, F_THE_DC) && !joining;
}

void claims_write(struct crmd *c)
{
    xmlNode *update XML_AUTO = g_steal_pointer(&c->te->claims->update);

    if (update != NULL) {
        c->te->claims->sent = c->te->claims->made;
        c->te->claims->writes++;
        xml_set(xml_first(update, "claims"), "dc", has_taken_over(c) ? c->uuid : NULL);
        core_cib_call(c, "cib_modify", "status", update, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, written,
                      GUINT_TO_POINTER(c->te->claims->made), NULL);
    }
}

/* Every DC writes dc-uuid before it acts, and only one that keeps claims writes the same to them. Where the
 * two differ, resources have been stopped and nodes fenced without a release. */
void claims_take_over(struct crmd *c, xmlNode *cib)
{
    core_cib_call(c, "cib_delete", CLAIMS_PATH "[@dc!=/cib/@dc-uuid]", NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH,
                  NULL, NULL, NULL);
    xml_set(xml_add(xml_add(cib, "status"), "claims"), "dc", c->uuid);
}

/* ---- reading ---- */

/* The DC reads the claims before each decision. An order may have changed nothing else in the CIB. */
static void decide_after_order(struct crmd *c, const xmlNode *claim)
{
    if (claim_is_valid(claim) && xml_get(claim, "released-by") != NULL) {
        log_notice("The claim for %s on %s is released by order of %s", xml_get(claim, "rsc"),
                   xml_get(claim, "node"), xml_get(claim, "released-by"));
        te_abort(c, SCORE_INF, DONE_RESTART, "Claim released by an administrator", NULL);
    }
}

void claims_cib_changed(struct crmd *c, const xmlNode *patchset)
{
    if (!c->te->claims->kept) {
        return;
    }
    xml_foreach(change, patchset, "change") {
        const xmlNode *result = xml_first(change, "change-result");
        const xmlNode *element = xml_first(result != NULL ? result : change, NULL);

        if (crmd_has(c, F_THE_DC)) {
            decide_after_order(c, xml_is(element, "claim") ? element : NULL);
        } else if (xml_is(element, "claim")) {
            claim_learn(c, element);
        } else if (xml_is(element, "claims")) {
            learn_all(c, element);
        }
    }
}

static void stored_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *fenced)
{
    if (rc == 0 && (fenced != NULL || c->te->claims->kept)) {
        learn_all(c, output);
        learn_all(c, xml_first(c->te->claims->update, "claims"));
    }
    if (rc == 0 && fenced != NULL) {
        claims_node_fenced(c, fenced);
    }
}

static void read_stored(struct crmd *c, const char *fenced)
{
    core_cib_call(c, "cib_query", VALID_CLAIMS_PATH, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, stored_read,
                  g_strdup(fenced), g_free);
}

void claims_release_stored(struct crmd *c, const char *node)
{
    if (c->te->claims->kept) {
        claims_node_fenced(c, node);
    } else {
        read_stored(c, node);
    }
}

/* ---- an administrator's order ---- */

struct order {
    char *rsc, *node, *who;
};

static void order_free(void *data)
{
    struct order *order = data;

    g_free(order->rsc);
    g_free(order->node);
    g_free(order->who);
    g_free(order);
}

/* A name without an instance number stands for every instance, and no name for every resource. */
static bool order_covers(const struct order *order, const struct claim *claim)
{
    g_autofree char *base = g_strndup(claim->rsc, rsc_id_length(claim->rsc));

    return same_text(claim->node, order->node) &&
           (order->rsc == NULL || same_text(claim->rsc, order->rsc) || same_text(base, order->rsc));
}

/* stored: the CIB's claims, if this controller has not read them before. */
static void obey(struct crmd *c, int call_id, int rc, const xmlNode *stored, void *data)
{
    const struct order *order = data;
    g_autoptr(GPtrArray) all = NULL;

    learn_all(c, rc == 0 ? stored : NULL);
    all = claims_all(c);
    for (guint i = 0; i < all->len; i++) {
        if (order_covers(order, all->pdata[i])) {
            claim_release(c, all->pdata[i], "an administrator has refreshed it");
            xml_set(xml_first(c->te->claims->update, "claims")->last, "released-by", order->who);
        }
    }
    claims_write(c);
}

void claims_release_by_order(struct crmd *c, const char *rsc, const char *node, const char *who)
{
    struct order *order = g_new(struct order, 1);

    *order = (struct order){g_strdup(rsc), g_strdup(node), g_strdup(who)};
    watchdog_forget_left_resource(c, node, rsc);
    if (c->te->claims->kept) {
        obey(c, 0, 0, NULL, order);
        order_free(order);
    } else {
        core_cib_call(c, "cib_query", VALID_CLAIMS_PATH, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, obey, order,
                      order_free);
    }
}

/* ---- joining ---- */

void claims_announce(xmlNode *welcome)
{
    xml_set_bool(welcome, "keeps-claims", true);
}

/* The CIB is read again each time: a node that was apart, or a DC, may have missed releases. */
void claims_joined(struct crmd *c, const xmlNode *welcome)
{
    c->te->claims->kept = xml_get_true(welcome, "keeps-claims");
    if (c->te->claims->kept) {
        read_stored(c, NULL);
    } else {
        forget_all(c->te->claims);
    }
}

void claims_report(struct crmd *c, xmlNode *confirmation)
{
    g_autoptr(GPtrArray) all = claims_all(c);
    xmlNode *claims = all->len > 0 && !crmd_has(c, F_THE_DC) ? xml_add(confirmation, "claims") : NULL;

    for (guint i = 0; claims != NULL && i < all->len; i++) {
        claim_add_xml(claims, all->pdata[i]);
    }
}

void claims_merge(struct crmd *c, const xmlNode *confirmation)
{
    learn_all(c, xml_first(confirmation, "claims"));
}
