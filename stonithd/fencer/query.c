/* The answer to a query: the capable devices, with their timeouts and delays (fencer.md §7.2). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include "lib/common/log.h"
#include "lib/common/text.h"

typedef struct {
    fencer_t *fencer;
    fence_message_t *request;
} query_t;

static bool allows_suicide(const fence_message_t *request)
{
    return (request->caller.options & ST_OPT_ALLOW_SUICIDE) != 0;
}

/* What goes for one action on that device. */
static fence_terms_t terms_of(const query_t *query, const device_t *device, const char *action)
{
    const char *target = query->request->target;
    bool is_second_half = same_text(action, "on") && same_text(query->request->action, "reboot");
    bool allow_suicide = allows_suicide(query->request) && !is_second_half;
    fence_terms_t terms = {
        .required = device_requires_on(device, action),
        .disallowed = !device_may_do_alone(device, action, target, query->fencer->own_name, allow_suicide),
        .timeout_s = device_own_timeout(device, action),
    };

    /* who asks adds the longest delay to the time it waits for us */
    device_delays(device, action, target, &terms.delay_base_s, &terms.delay_max_s);
    return terms;
}

static fence_device_info_t offer_of(const query_t *query, const device_t *device)
{
    const char *action = query->request->action;
    bool has_params = query->request->target == NULL && !query->request->hides_params;
    fence_device_info_t offer = {
        .id = device->id,
        .agent = device->agent,
        .name_space = device->name_space,
        .params = has_params ? device->params : NULL,
        .verified = device->verified,
        .flags = device->flags,
    };

    if (query->request->from != NULL) {
        offer.flags &= ~OFFER_ON_FROM_3_0_1; /* it is also DEVICE_STATUS, which no peer reads */
        offer.flags |= (device->flags & DEVICE_ON) != 0 ? OFFER_ON_FROM_3_0_1 : 0;
    }
    if (action != NULL) {
        offer.asked = terms_of(query, device, device_real_action(device, action));
    }
    if (same_text(action, "reboot")) {
        offer.off = terms_of(query, device, "off");
        offer.on = terms_of(query, device, "on");
    }
    return offer;
}

static void on_query_done(GPtrArray *ids, void *arg)
{
    g_autofree query_t *query = arg;
    g_autoptr(fence_message_t) request = query->request;
    fencer_t *f = query->fencer;
    g_autoptr(GArray) offers = g_array_new(false, false, sizeof(fence_device_info_t));
    fence_message_t reply = fencer_new_reply(request, ST_OFFER);

    for (guint i = 0; i < ids->len; i++) {
        const device_t *device = devices_find(f, g_ptr_array_index(ids, i));

        if (device != NULL) {
            fence_device_info_t offer = offer_of(query, device);

            g_array_append_val(offers, offer);
        }
    }
    log_debug("Found %u matching device%s for '%s' targeting %s", offers->len, offers->len == 1 ? "" : "s",
              text_or(request->action, "*"), text_or(request->target, "*"));
    reply.offers = offers;
    reply.boot_id = request->from != NULL ? fencer_boot_id(f) : NULL;
    fencer_answer(f, request, &reply);
}

void query_answer(fencer_t *f, const fence_message_t *request)
{
    query_t *query = g_new(query_t, 1);

    *query = (query_t){.fencer = f, .request = fence_message_copy(request)};
    search_start(f, request->target, request->action, allows_suicide(request), request->timeout_s,
                 on_query_done, query);
}
