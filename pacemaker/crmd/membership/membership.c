/* Peers: what corosync says about them and what is written about them (controller.md §2). */
#include "pacemaker/crmd/membership/membership_private.h"

#include "lib/common/config/node_state.h"

#define CONTROLLER_RETURN_MS 3000

struct membership *membership_new(void)
{
    struct membership *members = g_new0(struct membership, 1);

    members->gone = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    members->quorate_with = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    members->lost_at_start = g_hash_table_new(NULL, NULL);
    members->left_in_order = g_hash_table_new(NULL, NULL);
    members->with_lineage = name_table(NULL);
    members->generations = name_table(g_free);
    members->known_nodes = name_table(g_free);
    members->announced = name_table(NULL);
    return members;
}

void membership_free(struct membership *members)
{
    election_free(members->election);
    g_hash_table_destroy(members->gone);
    g_hash_table_destroy(members->quorate_with);
    g_hash_table_destroy(members->lost_at_start);
    g_hash_table_destroy(members->left_in_order);
    g_hash_table_destroy(members->with_lineage);
    g_hash_table_destroy(members->generations);
    g_hash_table_destroy(members->known_nodes);
    g_hash_table_destroy(members->announced);
    g_free(members);
}

const char *peer_state_text(const peer_t *peer)
{
    switch (peer->state) {
        case PEER_MEMBER: return "member";
        case PEER_LOST: return "lost";
        default: return NULL;
    }
}

peer_t *local_peer(struct crmd *c)
{
    return peers_get(c->peers, c->id, c->name);
}

const char *node_uuid(struct crmd *c, const char *name)
{
    peer_t *peer = name ? peers_find_remote(c->peers, name) : NULL;

    if (peer == NULL && name) {
        peer = peers_find(c->peers, 0, name);
    }
    if (peer && peer->uuid) {
        return peer->uuid;
    }
    return name ? g_hash_table_lookup(c->members->known_nodes, name) : NULL;
}

/* ---- the DC ---- */

void set_dc(struct crmd *c, const char *name, const char *version)
{
    char *last = g_strdup(c->dc);

    replace_text(&c->dc, name);
    replace_text(&c->dc_version, version);
    if (name) {
        replace_text(&c->dialect, version);
        g_hash_table_remove_all(c->members->announced);
    }
    if (name == NULL && last) {
        log_info("Unset DC (was %s)", last);
    } else if (name && !same_name(name, last)) {
        peer_t *peer = peers_find(c->peers, 0, name);

        log_info("Set DC to %s (%s)", name, text_or(version, "unknown version"));
        expectation_step(peer, ON_JOINED);
    }
    g_free(last);
}

bool accept_dc(struct crmd *c, const xmlNode *msg)
{
    const char *name = xml_get(msg, "src");
    const char *version = xml_get(msg, "version");
    bool invalid = name == NULL || version == NULL;

    if (!invalid && crmd_has(c, F_THE_DC) && !same_name(name, c->name)) {
        invalid = true;
    } else if (!invalid && c->dc && !same_name(c->dc, name)) {
        invalid = true;
    }
    if (invalid) {
        log_warn("Not accepting %s as DC from %s: %s is known", text_or(name, "a sender without name"),
                 text_or(xml_get(msg, "crm_task"), "message"), text_or(c->dc, "another"));
        fsa_add_actions(c, A_CL_JOIN_QUERY | A_DC_TIMER_START);
        return false;
    }
    set_dc(c, name, version);
    return true;
}

/* ---- node_state ---- */

/* While a split is not detected, no message comes back. The first one may come with the new ring, ahead of
 * the news of the lost nodes. The announcement that is sent after that one follows the news. */
void note_own_message(struct crmd *c, const xmlNode *msg)
{
    if (c->members->ring == RING_UNTRIED) {
        c->members->ring = RING_HEARD;
    } else if (c->members->ring == RING_ASKED && same_text(xml_get(msg, "crm_task"), "join_announce")) {
        c->members->ring = RING_WORKS;
    }
}

void note_first_announcement(struct crmd *c)
{
    if (c->members->ring == RING_HEARD) {
        c->members->ring = RING_ASKED;
    }
}

static bool is_unseen(const struct crmd *c, const peer_t *peer)
{
    return peer == NULL || peer->state == PEER_UNKNOWN ||
           (expected_text(peer) == NULL && was_lost_at_start(c, peer));
}

/* Without a name in corosync.conf, a peer has none until its controller speaks. The nodes section may have
 * one. That name stays out of the peer cache, because the host may have been renamed since. */
static const char *name_for_state(const struct crmd *c, const peer_t *peer)
{
    GHashTableIter iter;
    gpointer name, uuid;

    if (peer->name) {
        return peer->name;
    }
    g_hash_table_iter_init(&iter, c->members->known_nodes);
    while (g_hash_table_iter_next(&iter, &name, &uuid)) {
        if (same_text(uuid, peer->uuid)) {
            return name;
        }
    }
    return NULL;
}

xmlNode *node_state_add(struct crmd *c, xmlNode *parent, const peer_t *peer, unsigned flags,
                        const char *source)
{
    const char *name = is_unseen(c, peer) ? NULL : name_for_state(c, peer);

    if (name == NULL || peer->uuid == NULL) {
        return NULL;
    }

    xmlNode *node = xml_add(parent, "node_state");

    if (peer->remote) {
        xml_set(node, "remote_node", "true");
    }
    xml_set(node, "id", peer->uuid);
    xml_set(node, "uname", name);
    if (was_lost_at_start(c, peer)) {
        flags |= UPDATE_CLUSTER | UPDATE_PEER; /* this may be its first state, after its fencing */
    }
    node_times_write(c, node, peer, flags);
    if (!peer->remote) {
        if (peer->state == PEER_LOST) {
            /* With expected="member", this shows a fence handler of DRBD that fencing will follow. */
            xml_set(node, "join", "down");
        } else if (flags & UPDATE_JOIN) {
            xml_set(node, "join", peer->join_phase > JOIN_NONE ? "member" : "down");
        }
        if ((flags & UPDATE_EXPECTED) && expected_text(peer)) {
            xml_set(node, "expected", expected_text(peer));
        }
    }
    xml_set(node, "crm-debug-origin", source);
    return node;
}

struct states_update {
    struct crmd *c;
    xmlNode *parent;
    unsigned flags;
    const char *source;
};

static void add_state(peer_t *peer, void *arg)
{
    struct states_update *update = arg;

    if (!peer->retired) {
        node_state_add(update->c, update->parent, peer, update->flags, update->source);
    }
}

static void drop_conflicting_node(struct crmd *c, const xmlNode *node)
{
    const char *id = xml_id(node);
    const char *name = xml_get(node, "uname");

    if (id == NULL || name == NULL || peers_find_uuid(c->peers, id)) {
        return;
    }
    log_notice("Deleting unknown node %s/%s from the CIB: its name belongs to another", id, name);

    xmlNode *entry XML_AUTO = xml_new("node");
    xmlNode *state XML_AUTO = xml_new("node_state");

    xml_set(entry, "id", id);
    xml_set(entry, "uname", name);
    xml_set(state, "id", id);
    xml_set(state, "uname", name);
    core_cib_call(c, "cib_delete", "nodes", entry, CIB_QUORUM_OVERRIDE, NULL, NULL, NULL);
    core_cib_call(c, "cib_delete", "status", state, CIB_QUORUM_OVERRIDE, NULL, NULL, NULL);
}

static void conflicting_found(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    (void)call_id;
    (void)data;
    if (rc != 0 || output == NULL) {
        return;
    }
    if (xml_is(output, "node") || xml_is(output, "node_state")) {
        drop_conflicting_node(c, output);
        return;
    }
    xml_foreach(node, output, NULL) {
        drop_conflicting_node(c, node);
    }
}

static void add_node(peer_t *peer, void *arg)
{
    struct states_update *update = arg;

    if (peer->name == NULL || peer->uuid == NULL || peer->retired) {
        return;
    }

    xmlNode *node = xml_add(update->parent, "node");
    char *xpath = g_strdup_printf("(/cib/configuration/nodes/node | /cib/status/node_state)"
                                  "[@uname='%s'][@id!='%s']", peer->name, peer->uuid);

    xml_set(node, "id", peer->uuid);
    xml_set(node, "uname", peer->name);
    core_cib_call(update->c, "cib_query", xpath, NULL, CIB_SCOPE_LOCAL | CIB_XPATH, conflicting_found, NULL,
                  NULL);
    g_free(xpath);
}

static void note_if_retired(peer_t *peer, void *arg)
{
    struct crmd *c = arg;

    peer->retired =
        peer->state != PEER_MEMBER && peer->id != 0 && c->ops.cluster_has_dropped(c->arg, peer->id);
}

void note_retired_nodes(struct crmd *c)
{
    peers_foreach(c->peers, note_if_retired, c);
}

/* The peer cache holds corosync's whole node list from the start on. */
void write_nodes(struct crmd *c)
{
    xmlNode *nodes XML_AUTO = xml_new("nodes");
    struct states_update update = {c, nodes, 0, __func__};

    peers_foreach(c->peers, add_node, &update);
    core_cib_call(c, "cib_modify", "nodes", nodes, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE,
                  cib_check_error, (void *)"Update of the nodes section", NULL);
}

void write_node_states(struct crmd *c, unsigned flags, const char *source)
{
    xmlNode *status XML_AUTO = xml_new("status");
    struct states_update update = {c, status, flags, source};

    write_nodes(c);
    if (!crmd_has(c, F_THE_DC)) {
        return;
    }
    peers_foreach(c->peers, add_state, &update);
    peers_foreach_remote(c->peers, add_state, &update);
    core_cib_call(c, "cib_modify", "status", status, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE,
             cib_check_error, (void *)"Update of node states", NULL);
}

static void erase_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *xpath)
{
    (void)c;
    (void)output;
    if (rc >= 0) {
        log_info("Deletion of %s: %s | call=%d", (const char *)xpath, "OK", call_id);
    } else {
        log_warn("Deletion of %s failed: %s | call=%d", (const char *)xpath, pcmk_strerror(rc), call_id);
    }
}

#define UNLOCKED_PATH "%s//lrm_rsc_op|%s//lrm_resource[not(@shutdown-lock)]"

void erase_node_state(struct crmd *c, const char *node, enum state_section what, int extra_options)
{
    /* The name alone is not enough. A state that only the attribute manager has written has none, and that
     * of a renamed node may still have the old one. */
    g_autofree char *state = g_strdup_printf("/cib/status/node_state[@uname='%s' or @id='%s']", node,
                                             text_or(node_uuid(c, node), node));
    char *xpath = NULL;

    switch (what) {
        case STATE_LRM: xpath = g_strdup_printf("%s/lrm", state); break;
        case STATE_LRM_UNLOCKED: xpath = g_strdup_printf(UNLOCKED_PATH, state, state); break;
        case STATE_ATTRS: xpath = g_strdup_printf("%s/transient_attributes", state); break;
        case STATE_ALL: xpath = g_strdup_printf("%s/*", state); break;
        case STATE_ALL_UNLOCKED:
            xpath = g_strdup_printf(UNLOCKED_PATH "|%s/transient_attributes", state, state, state);
            break;
    }
    log_info("Deleting %s", xpath);
    core_cib_call(c, "cib_delete", xpath, NULL,
                  CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE | extra_options, erase_done, xpath,
                  g_free);
}

/* ---- quorum and membership ---- */

static void erase_if_lost(peer_t *peer, void *arg)
{
    if (peer->name && peer->state == PEER_LOST) {
        erase_node_state(arg, peer->name, STATE_ATTRS, CIB_SCOPE_LOCAL);
    }
}

/* Nodes may have been lost while there was no DC to erase their attributes. A part without quorum leaves them
 * alone: its copy of the CIB may be the one that all get later. */
void erase_lost_attributes(struct crmd *c)
{
    if (crmd_has(c, F_THE_DC) && c->quorate) {
        peers_foreach(c->peers, erase_if_lost, c);
    }
}

static void note_quorate(peer_t *peer, void *arg)
{
    struct crmd *c = arg;

    if (peer->name == NULL) {
        return;
    }
    if (peer->state != PEER_MEMBER) {
        g_hash_table_remove(c->members->quorate_with, peer->name);
    } else if (c->quorate) {
        g_hash_table_add(c->members->quorate_with, g_strdup(peer->name));
    }
}

void note_quorate_peers(struct crmd *c)
{
    peers_foreach(c->peers, note_quorate, c);
}

bool was_quorate_with(const struct crmd *c, const char *node)
{
    return g_hash_table_contains(c->members->quorate_with, node);
}

/* ---- changes of single peers (§2.4) ---- */

static void remember_gone(struct crmd *c, const peer_t *peer)
{
    g_hash_table_add(c->members->gone, g_strdup(peer->name));
}

void forget_gone(struct crmd *c)
{
    g_hash_table_remove_all(c->members->gone);
}

/* Peers that left together with the DC in one configuration change, before the DC's turn came. */
static void erase_gone(struct crmd *c)
{
    GHashTableIter iter;
    gpointer name;

    g_hash_table_iter_init(&iter, c->members->gone);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        erase_node_state(c, name, STATE_ATTRS, CIB_SCOPE_LOCAL);
    }
    g_hash_table_remove_all(c->members->gone);
}

/* Is there nobody but us who might erase a node's attributes? The DC may have left just now, too. */
static bool without_dc(const struct crmd *c)
{
    const peer_t *dc = c->dc ? peers_find(c->peers, 0, c->dc) : NULL;

    return dc == NULL || !peer_active(dc);
}

static void process_left(struct crmd *c, peer_t *peer)
{
    if (same_name(peer->name, c->name)) {
        log_err("Our own process group entry disappeared");
        fsa_append(c, C_CRMD_STATUS_CALLBACK, I_ERROR, NULL, __func__);
    } else if (c->dc && same_name(peer->name, c->dc)) {
        bool old = c->dc_version && version_compare(c->dc_version, "3.0.9") <= 0;

        log_notice("Our peer on the DC (%s) is dead", peer->name);
        fsa_append(c, C_CRMD_STATUS_CALLBACK, I_ELECTION, NULL, __func__);
        if (!old) {
            erase_node_state(c, peer->name, STATE_ATTRS, CIB_SCOPE_LOCAL);
        }
        erase_gone(c);
    } else if (crmd_has(c, F_THE_DC) || without_dc(c)) {
        erase_node_state(c, peer->name, STATE_ATTRS, CIB_SCOPE_LOCAL);
    } else {
        remember_gone(c, peer);
    }
}

static void find_missing_controller(peer_t *peer, void *arg)
{
    bool *found = arg;
    bool has_left = peer_was_seen(peer) && (peer->processes & PEER_PROC_CPG) == 0;

    *found = *found || (has_left && peer->state == PEER_MEMBER && peer->expectation != EXPECT_DOWN);
}

/* A member of the ring whose controller is gone is fenced, unless a new one is there when the DC decides.
 * Upstream it mostly is: its DC takes 1 s to decide, in which pacemakerd replaces a controller that crashed,
 * and after a reboot within the token time its corosync takes up to 3 s to join, in which pacemaker starts.
 * Quorate is faster in both, so its DC waits, and does not fence a node that upstream would take back. */
unsigned missing_controller_wait_ms(struct crmd *c)
{
    long long left = c->members->controller_left_at + CONTROLLER_RETURN_MS - c->ops.mono_ms(c->arg);
    bool found = false;

    if (left > 0) {
        peers_foreach(c->peers, find_missing_controller, &found);
    }
    return found ? (unsigned)left : 0;
}

/* The process bit changed. False: no further consequence. */
bool processes_changed(struct crmd *c, peer_t *peer, uint32_t old)
{
    bool now = (peer->processes & PEER_PROC_CPG) != 0;

    if (now == ((old & PEER_PROC_CPG) != 0)) {
        return false;
    }
    log_info("Node %s is %s a peer | DC=%s old=%#07x new=%#07x", peer->name, now ? "now" : "no longer",
             text_or(c->dc, "<none>"), old, peer->processes);
    review_left_in_order(c, peer);
    if (!now) {
        g_hash_table_remove(c->members->announced, peer->name);
        generations_peer_left(c, peer->name);
        wishes_renew(c);
    }
    if (!now) {
        elect_peer_lost(c, peer->name);
    }
    if (!crmd_has(c, F_CIB_CONNECTED) || c->state == S_STOPPING) {
        return false;
    }
    if (!now) {
        process_left(c, peer);
        c->members->controller_left_at = c->ops.mono_ms(c->arg);
        return true;
    }
    if (crmd_has(c, F_THE_DC) || c->dc == NULL) {
        fsa_timer_run(c, CRMD_TIMER_FENCE_SYNC_SHORT);
    }
    return true;
}

/* ---- nodes that came or went unseen ---- */

/* A new DC writes the states before it has read the nodes section, and so leaves out peers without a name. */
static void correct_nameless_states(struct crmd *c, xmlNode *cib, xmlNode *update)
{
    xmlNode *status = xml_first(cib, "status");

    xml_foreach(node, xml_first(xml_first(cib, "configuration"), "nodes"), "node") {
        const peer_t *peer = peers_find_uuid(c->peers, xml_id(node));

        if (status == NULL || peer == NULL || peer->name != NULL) {
            continue;
        }
        xmlNode *stored = xml_find(status, "node_state", "id", peer->uuid);
        bool is_current = xml_get(stored, "in_ccm") != NULL
                          && node_state_is_member(stored) == (peer->state == PEER_MEMBER)
                          && node_state_controller_online(stored) == ((peer->processes & PEER_PROC_CPG) != 0);
        const xmlNode *state = is_current ? NULL : node_state_add(c, update, peer, UPDATE_ALL, __func__);

        if (state) {
            xml_copy_attrs(stored ? stored : xml_add(status, "node_state"), state);
        }
    }
}

void correct_unseen_states(struct crmd *c, xmlNode *cib)
{
    xmlNode *status XML_AUTO = xml_new("status");

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (xml_get_true(state, "remote_node") || !node_state_is_member(state) || xml_id(state) == NULL
            || !is_unseen(c, peers_find_uuid(c->peers, xml_id(state)))) {
            continue;
        }
        log_notice("Node %s was lost while there was no DC", text_or(xml_get(state, "uname"), xml_id(state)));
        xml_set(state, "in_ccm", "false");
        xml_set(state, "crmd", "offline");
        xml_set(state, "join", "down");
        xml_copy_attrs(xml_add(status, "node_state"), state);
    }
    correct_nameless_states(c, cib, status);
    if (xml_first(status, NULL)) {
        core_cib_call(c, "cib_modify", "status", status, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE,
                      cib_check_error, (void *)"Update of unseen nodes", NULL);
    }
}

/* ---- nodes known from the configuration ---- */

bool node_known(const struct crmd *c, const char *name)
{
    return peers_find(c->peers, 0, name) || peers_find_remote(c->peers, name)
           || g_hash_table_contains(c->members->known_nodes, name);
}

static void list_name(peer_t *peer, void *names)
{
    g_hash_table_add(names, g_ascii_strdown(peer->name, -1));
}

/* gone: the names, in lower case, of the cached nodes that were not found yet. */
static void remember_remote(struct crmd *c, xmlNode *cib, const char *xpath, const char *attribute,
                            GHashTable *gone)
{
    xpath_result_t *found = xpath_eval(cib, xpath, NULL);

    for (size_t i = 0; found && i < xpath_count(found); i++) {
        const char *name = xml_get(xpath_get(found, i), attribute);

        if (name && peers_find_remote(c->peers, name) == NULL) {
            peers_get_remote(c->peers, name);
        } else if (name) {
            g_autofree char *key = g_ascii_strdown(name, -1);

            g_hash_table_remove(gone, key);
        }
    }
    xpath_free(found);
}

static void forget_remote(gpointer name, gpointer value, gpointer peers)
{
    peers_forget_remote(peers, name);
}

/* The DC writes the state of each cached node, so one that the CIB has lost has to leave the cache. */
static void refresh_remote_cache(struct crmd *c, xmlNode *cib)
{
    g_autoptr(GHashTable) gone = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    peers_foreach_remote(c->peers, list_name, gone);
    remember_remote(c, cib, "status/node_state[@remote_node='true']", "uname", gone);
    remember_remote(c, cib,
                    "configuration/resources//primitive[@class='ocf'][@provider='pacemaker'][@type='remote']",
                    "id", gone);
    remember_remote(c, cib, "configuration/resources//primitive//meta_attributes/nvpair[@name='remote-node']",
                    "value", gone);
    g_hash_table_foreach(gone, forget_remote, c->peers);
}

/* Remote and configured nodes, looked up each time the CIB is fetched for the scheduler, which is a part of a
 * message then. */
void refresh_node_caches(struct crmd *c, xmlNode *cib)
{
    const xmlNode *configuration = xml_first(cib, "configuration");

    g_hash_table_remove_all(c->members->known_nodes);
    xml_foreach(node, xml_first(configuration, "nodes"), "node") {
        const char *name = xml_get(node, "uname");

        if (name && xml_id(node)) {
            g_hash_table_replace(c->members->known_nodes, g_strdup(name), g_strdup(xml_id(node)));
        }
    }
    refresh_remote_cache(c, cib);
}
