/* Health checks, by their configuration and by the records in the nodes' histories (health.h). */
#include "analysis/diagnosis/health.h"

#include "analysis/diagnosis/parts.h"
#include "lib/common/config/health_check.h"
#include "lib/common/generation.h"
#include "lib/common/text.h"

const char *health_url_of(const pe_rsc *r)
{
    bool can_have_one =
        r->variant == PE_PRIMITIVE && !r->fencedev && !r->is_conn && !r->orphan && !is_bundle_plumbing(r);
    const char *url = can_have_one ? pe_meta(r, META_HEALTH_CHECK) : nullptr;

    return health_check_is_off(url) ? nullptr : url;
}

const char *health_flaw_of(const pe_rsc *r)
{
    const char *url = health_url_of(r), *flaw = nullptr;
    g_autoptr(GUri) uri = url != nullptr ? health_url_parse(url, &flaw) : nullptr;

    if (uri != nullptr && health_timeout_parse(pe_meta(r, META_HEALTH_CHECK_TIMEOUT)) == 0) {
        return META_HEALTH_CHECK_TIMEOUT " is no time of at least 1s";
    }
    return flaw;
}

const pe_node *health_upstream_node(const pe_node *n)
{
    if (n->conn == nullptr) {
        const char *feature_set = pe_attr(n, "#feature-set");

        return feature_set != nullptr && !same_text(feature_set, OWN_FEATURE_SET) ? n : nullptr;
    }
    const pe_node *host = pe_current(n->conn, nullptr, nullptr);

    if (host != nullptr && host->conn == nullptr && health_upstream_node(host) != nullptr) {
        return host;
    }
    return same_text(xml_get(n->state, "executor_life"), "") ? n : nullptr;
}

static const char *duration_text(pe_sched *s, long long since)
{
    long long seconds = MAX(1, s->now.epoch - since);

    return seconds < 120        ? pe_printf(s, "%lld s", seconds)
           : seconds < 2 * 3600 ? pe_printf(s, "%lld min", seconds / 60)
                                : pe_printf(s, "%lld h", seconds / 3600);
}

/* An empty one if the node has only the record of another check. */
static struct health_record record_of(const pe_rsc *r, const pe_node *n)
{
    const xmlNode *history = xml_find(histories_of(n), "lrm_resource", "id", text_or(r->hname, r->id));
    g_autofree char *digest = health_url_digest(health_url_of(r));

    return health_record_read(same_text(health_record_read(history).digest, digest) ? history : nullptr);
}

const char *awaited_check_text(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    const struct health_record record =
        health_url_of(r) != nullptr ? record_of(r, n) : (struct health_record){};

    if (record.state != HEALTH_STATE_UNPROVEN) {
        return nullptr;
    }
    return pe_printf(s, ", and waits for its health check: %s for %s", record.fault,
                     duration_text(s, record.since));
}

/* Up to health_of(), the text of a view is what follows "RESOURCE runs on NODE, but". */
static struct health_view as_recorded(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    const struct health_record record = record_of(r, n);
    const char *lasting = pe_printf(s, "%s for %s", record.fault, duration_text(s, record.since));

    switch (record.state) {
    case HEALTH_STATE_PASSING: return (struct health_view){.standing = HEALTH_PASSES};
    case HEALTH_STATE_FAILING: return (struct health_view){HEALTH_FAILING, .text = lasting};
    case HEALTH_STATE_UNPROVEN:
        return (struct health_view){
            HEALTH_NOT_PASSED, .text = pe_printf(s, "%s, and its health check has not passed yet", lasting)};
    case HEALTH_STATE_UNABLE:
        return (struct health_view){
            HEALTH_NOT_PASSED, .text = pe_printf(s, "its health check cannot be tried: %s", record.fault)};
    case HEALTH_STATE_UNKNOWN: break;
    }
    return (struct health_view){HEALTH_UNTRIED, .text = "its health check has not been tried yet"};
}

static struct health_view on_node(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    const pe_node *upstream = health_upstream_node(n);

    if (upstream != nullptr) {
        return (struct health_view){
            HEALTH_NOT_RUN,
            .text = pe_printf(s, "its health check is not run, because %s has Pacemaker", upstream->name)};
    }
    if (r->maint || n->maintenance || !is_watched(r)) {
        return (struct health_view){HEALTH_NOT_RUN,
                                    .text = "its health check is not run without a recurring monitor"};
    }
    return as_recorded(s, r, n);
}

static struct health_view of_primitive(pe_sched *s, const pe_rsc *r)
{
    const char *flaw = health_flaw_of(r);
    const pe_node *n = health_url_of(r) != nullptr ? serving_node(r) : nullptr;
    struct health_view view = {};

    if (flaw != nullptr) {
        view.standing = HEALTH_MALFORMED;
        view.text = pe_printf(s, "its health check is ignored, because %s", flaw);
    } else if (n != nullptr) {
        view = on_node(s, r, n);
    }
    view.rsc = view.standing != HEALTH_NONE ? r : nullptr;
    view.node = n;
    return view;
}

static struct health_view worst_of(pe_sched *s, const pe_rsc *r)
{
    struct health_view worst = of_primitive(s, r);

    for (uint32_t i = 0; i < instances_of(r); i++) {
        struct health_view part = worst_of(s, instance_of(r, i));

        worst = part.standing > worst.standing ? part : worst;
    }
    return worst;
}

struct health_view health_of(pe_sched *s, const pe_rsc *r)
{
    struct health_view view = worst_of(s, r);

    if (view.text != nullptr) {
        const char *is =
            view.node != nullptr ? pe_printf(s, "runs on %s, but", view.node->name) : "does not run, and";

        view.text = pe_printf(s, "%s %s %s", name_of(s, view.rsc), is, view.text);
    }
    return view;
}

bool why_unhealthy_service(struct inquiry *q, const pe_rsc *r)
{
    const struct health_view view = of_primitive(q->s, r);
    bool is_told = view.node != nullptr && view.standing >= HEALTH_NOT_PASSED;

    if (is_told) {
        enum pe_why why = view.standing == HEALTH_MALFORMED ? WHY_CHECK_MALFORMED
                          : view.standing == HEALTH_FAILING ? WHY_CHECK_FAILING
                                                            : WHY_CHECK_NOT_PASSED;

        tell(q, (struct clause){why, .rsc = r, .node = view.node, .value = view.text});
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        is_told = why_unhealthy_service(q, instance_of(r, i)) || is_told;
    }
    return is_told;
}
