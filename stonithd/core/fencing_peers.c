/* The fencing core: what peers can do, whom to ask next, how long it may take (fencer.md §7.2).
 */
#include "config.h"
#include "stonithd/core/fencing_internal.h"

#include <stdlib.h>
#include <string.h>

#include "lib/common/config/fence_action.h"
#include "lib/common/log.h"
#include "stonithd/devices/device.h"

#define TIMEOUT_MAX_S 100000000

/* ---- query replies ---- */

static void offered_free(gpointer data)
{
    fencing_device_t *device = data;

    g_free(device->id);
    g_free(device);
}

void peer_free(fencing_peer_t *peer)
{
    g_ptr_array_unref(peer->devices);
    g_free(peer->host);
    g_free(peer);
}

/* The longest delay before the action. Pacemaker 3.0 omits a maximum that equals the base. 2.1.5 says 0 for
 * every delay, so we look at our own table. */
static int delay_of(const fencing_op_t *op, const char *device, const char *action,
                    const fence_terms_t *terms)
{
    fencing_t *f = op->fencing;
    int told = terms->delay_max_s > 0 ? terms->delay_max_s : terms->delay_base_s;

    return told == 0 && terms->has_delay ? f->ops->delay_max_s(f->arg, device, action, op->target) : told;
}

static void take_terms(const fencing_op_t *op, fencing_device_t *device, enum fencing_phase phase,
                       const fence_terms_t *terms)
{
    const char *action = phase == PHASE_OFF ? "off" : phase == PHASE_ON ? "on" : op->asked_action;

    device->phase[phase].timeout_s = terms->timeout_s;
    device->phase[phase].delay_max_s = delay_of(op, device->id, action, terms);
    device->phase[phase].disallowed = terms->disallowed;
    device->required = device->required || terms->required;
}

static fencing_device_t *take_offer(const fencing_op_t *op, const fence_device_info_t *offer)
{
    fencing_device_t *device = g_new0(fencing_device_t, 1);

    device->id = g_strdup(offer->id);
    device->verified = offer->verified;
    device->supports_on = (offer->flags & DEVICE_ON) != 0;
    device->is_sbd = same_text(offer->agent, "fence_sbd") || same_text(offer->agent, "external/sbd");
    take_terms(op, device, PHASE_REQUESTED, &offer->asked);
    take_terms(op, device, PHASE_OFF, &offer->off);
    take_terms(op, device, PHASE_ON, &offer->on);
    return device;
}

fencing_peer_t *peer_from_reply(const fencing_op_t *op, const fence_message_t *reply)
{
    static bool has_warned;
    fencing_peer_t *peer = g_new0(fencing_peer_t, 1);

    if (reply->offers->len > FENCING_PEER_DEVICES_MAX && !has_warned) {
        log_warn("%s offers %u fence devices for %s: only the first %u are used", reply->from,
                 reply->offers->len, op->target, FENCING_PEER_DEVICES_MAX);
        has_warned = true;
    }
    peer->host = g_strdup(reply->from);
    peer->devices = g_ptr_array_new_with_free_func(offered_free);
    for (guint i = 0; i < MIN(reply->offers->len, FENCING_PEER_DEVICES_MAX); i++) {
        g_ptr_array_add(peer->devices, take_offer(op, &g_array_index(reply->offers, fence_device_info_t, i)));
    }
    return peer;
}

static gint compare_peers(gconstpointer a, gconstpointer b)
{
    const fencing_peer_t *x = a, *y = b;

    return (gint)y->devices->len - (gint)x->devices->len;
}

void op_add_peer(fencing_op_t *op, fencing_peer_t *peer)
{
    op->peers = g_list_insert_sorted(op->peers, peer, compare_peers);
    for (guint i = 0; i < peer->devices->len; i++) {
        const fencing_device_t *device = g_ptr_array_index(peer->devices, i);

        if (device->required && !op_device_required(op, device->id)) {
            op->required = g_list_append(op->required, g_strdup(device->id));
        }
    }
}

bool op_device_required(const fencing_op_t *op, const char *device)
{
    return g_list_find_custom(op->required, device, (GCompareFunc)strcmp) != NULL;
}

bool op_has_all_replies(const fencing_op_t *op)
{
    unsigned active = op->fencing->ops->active_peers(op->fencing->arg);

    return op->replies >= (op->replies_expected < active ? op->replies_expected : active);
}

/* ---- choosing ---- */

static fencing_device_t *find_device(const fencing_peer_t *peer, const char *id)
{
    for (guint i = 0; i < peer->devices->len; i++) {
        fencing_device_t *device = g_ptr_array_index(peer->devices, i);

        if (strcmp(device->id, id) == 0) {
            return device;
        }
    }
    return NULL;
}

static bool usable(const fencing_op_t *op, const fencing_device_t *device, bool verified_only)
{
    return device != NULL && !device->phase[op->phase].executed && !device->phase[op->phase].disallowed
           && (!verified_only || device->verified) && (device->supports_on || !same_text(op->action, "on"));
}

static bool is_target(const fencing_op_t *op, const fencing_peer_t *peer)
{
    return same_word(peer->host, op->target);
}

static bool any_usable(const fencing_op_t *op, const fencing_peer_t *peer, bool verified_only)
{
    for (guint i = 0; i < peer->devices->len; i++) {
        if (usable(op, g_ptr_array_index(peer->devices, i), verified_only)) {
            return true;
        }
    }
    return false;
}

bool peer_has_verified(const fencing_op_t *op, const fencing_peer_t *peer)
{
    return any_usable(op, peer, true);
}

static bool device_available(const fencing_op_t *op, const char *id)
{
    bool not_by_itself = action_fences(op->action);

    for (GList *item = op->peers; item != NULL; item = item->next) {
        const fencing_peer_t *peer = item->data;

        if (!(not_by_itself && is_target(op, peer)) && usable(op, find_device(peer, id), false)) {
            return true;
        }
    }
    return false;
}

bool op_device_is_left(const fencing_op_t *op)
{
    for (GList *item = op->peers; item != NULL; item = item->next) {
        if (usable(op, find_device(item->data, op_device(op)), false)) {
            return true;
        }
    }
    return false;
}

bool op_topology_covered(const fencing_op_t *op)
{
    const topology_entry_t *entry = topology_find(op->fencing->topology, op->target);

    for (unsigned level = 1; entry != NULL && level <= TOPOLOGY_LEVEL_MAX; level++) {
        for (guint i = 0; entry->levels[level] != NULL && i < entry->levels[level]->len; i++) {
            if (!device_available(op, g_ptr_array_index(entry->levels[level], i))) {
                return false;
            }
        }
    }
    return entry != NULL;
}

enum who { WHO_OTHERS, WHO_TARGET };

static fencing_peer_t *find_peer(fencing_op_t *op, const char *device, enum who who, bool verified_only)
{
    for (GList *item = op->peers; item != NULL; item = item->next) {
        fencing_peer_t *peer = item->data;

        if (is_target(op, peer) != (who == WHO_TARGET)) {
            continue;
        }
        if (device != NULL) {
            fencing_device_t *found = find_device(peer, device);
            if (usable(op, found, verified_only)) {
                found->phase[op->phase].executed = true;
                return peer;
            }
        } else if (!peer->tried && any_usable(op, peer, verified_only)) {
            return peer;
        }
    }
    return NULL;
}

fencing_peer_t *op_choose_peer(fencing_op_t *op, bool *wait)
{
    fencing_peer_t *peer = NULL;

    *wait = false;
    do {
        const char *device = op_device(op);

        if (op_uses_topology(op) && device == NULL) {
            return NULL;
        }
        peer = find_peer(op, device, WHO_OTHERS, true);
        if (peer == NULL && op->armed[TIMER_QUERY] && !op_has_all_replies(op)) {
            *wait = true;
            return NULL;
        }
        if (peer == NULL) {
            peer = find_peer(op, device, WHO_OTHERS, false);
        }
        if (peer == NULL && op->phase != PHASE_ON) {
            peer = find_peer(op, device, WHO_TARGET, false);
        }
    } while (peer == NULL && op_uses_topology(op) && op->phase != PHASE_ON && op_next_level(op));
    return peer;
}

/* ---- timeouts, seconds ---- */

int op_agent_timeout(const fencing_op_t *op, const fencing_peer_t *peer, const char *device)
{
    const fencing_device_t *found = device != NULL ? find_device(peer, device) : NULL;

    return found != NULL && found->phase[op->phase].timeout_s > 0 ? found->phase[op->phase].timeout_s
                                                                  : op->base_timeout_s;
}

static int device_timeout(const fencing_op_t *op, const fencing_device_t *device, enum fencing_phase phase)
{
    int own = device->phase[phase].timeout_s;

    return (own > 0 ? own : op->base_timeout_s) + (op->delay_s < 0 ? 0 : device->phase[phase].delay_max_s);
}

int op_device_timeout(const fencing_op_t *op, const fencing_peer_t *peer, const char *device)
{
    const fencing_device_t *found = find_device(peer, device);

    return found != NULL ? device_timeout(op, found, op->phase) : op->base_timeout_s;
}

int op_peer_timeout(const fencing_op_t *op, const fencing_peer_t *peer)
{
    long long total = 0;

    for (guint i = 0; i < peer->devices->len; i++) {
        const fencing_device_t *device = g_ptr_array_index(peer->devices, i);

        if (usable(op, device, false)) {
            total += device_timeout(op, device, op->phase);
        }
    }
    return total == 0 ? op->base_timeout_s : total > TIMEOUT_MAX_S ? TIMEOUT_MAX_S : (int)total;
}

long long op_peer_delay(const fencing_op_t *op, const fencing_peer_t *peer)
{
    long long total = op->delay_s;

    for (guint i = 0; i < peer->devices->len; i++) {
        total += ((const fencing_device_t *)peer->devices->pdata[i])->phase[op->phase].delay_max_s;
    }
    return op->delay_s < 0 ? 0 : total;
}

/* The device as the first peer that has it knows it. */
static const fencing_device_t *first_device(const fencing_op_t *op, const char *id)
{
    for (GList *item = op->peers; item != NULL; item = item->next) {
        const fencing_device_t *device = find_device(item->data, id);

        if (device != NULL) {
            return device;
        }
    }
    return NULL;
}

static long long topology_timeout(const fencing_op_t *op, const topology_entry_t *entry)
{
    long long total = 0;

    for (unsigned level = 1; level <= TOPOLOGY_LEVEL_MAX; level++) {
        const GPtrArray *ids = entry->levels[level];
        bool remapped = ids != NULL && ids->len > 1 && same_text(op->asked_action, "reboot");

        for (guint i = 0; ids != NULL && i < ids->len; i++) {
            const char *id = g_ptr_array_index(ids, i);
            const fencing_device_t *device = first_device(op, id);

            if (device != NULL) {
                total += device_timeout(op, device, remapped ? PHASE_OFF : PHASE_REQUESTED);
            } else if (same_text(id, WATCHDOG_DEVICE) && action_fences(op->asked_action)) {
                total += op->fencing->ops->watchdog_s(op->fencing->arg, op->target); /* a lost node's */
            }
        }
    }
    return total;
}

/* Of the required devices that are in no level, or without a topology: that the peer does not have. */
static long long required_timeout(const fencing_op_t *op, const topology_entry_t *entry,
                                  const fencing_peer_t *peer)
{
    long long total = 0;

    for (GList *item = op->required; item != NULL; item = item->next) {
        bool counted = entry != NULL ? topology_uses(entry, item->data) > 0
                                     : peer == NULL || find_device(peer, item->data) != NULL;
        const fencing_device_t *device = counted ? NULL : first_device(op, item->data);

        if (device != NULL) {
            total += device_timeout(op, device, PHASE_REQUESTED);
        }
    }
    return total;
}

int op_total_timeout(const fencing_op_t *op, const fencing_peer_t *peer)
{
    const topology_entry_t *entry =
        op_uses_topology(op) ? topology_find(op->fencing->topology, op->target) : NULL;
    long long total = entry != NULL  ? topology_timeout(op, entry)
                      : peer != NULL ? op_peer_timeout(op, peer)
                                     : 0;

    if (entry != NULL || same_text(op->asked_action, "on")) {
        total += required_timeout(op, entry, peer);
    }
    return total <= 0 ? op->base_timeout_s : total > TIMEOUT_MAX_S ? TIMEOUT_MAX_S : (int)total;
}

bool op_device_is_sbd(const fencing_op_t *op, const char *device)
{
    for (const GList *item = op->peers; item != NULL; item = item->next) {
        const fencing_peer_t *peer = item->data;

        for (guint i = 0; i < peer->devices->len; i++) {
            const fencing_device_t *offered = g_ptr_array_index(peer->devices, i);

            if (same_text(offered->id, device)) {
                return offered->is_sbd;
            }
        }
    }
    return false;
}
