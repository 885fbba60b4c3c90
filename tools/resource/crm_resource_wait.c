/* crm_resource --wait: its subject is the whole cluster, and the scheduler says whether that is at rest. */
#include "config.h"
#include "pengine/primitives.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>

#include "pengine/summary.h"

#define DEFAULT_LIMIT_MS 3600000U

int64_t res_now_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

int64_t res_deadline(const struct res *r)
{
    return res_now_ms() + (r->o.timeout_ms > 0 ? r->o.timeout_ms : DEFAULT_LIMIT_MS);
}

pe_sched *res_decide(const struct res *r, xmlNode *cib)
{
    return pe_schedule(&(struct pe_input){.cib = cib, .now = r->s->now});
}

G_GNUC_PRINTF(3, 4) static void list_pending(output_t *out, unsigned *listed, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    if ((*listed)++ == 0) {
        out_list_begin(out, NULL, NULL, "Pending actions");
    }
    out_list_item(out, NULL, "%s", text);
}

static void print_pending(output_t *out, const pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);
    unsigned listed = 0;

    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (pe_action_left(a)) {
            list_pending(out, &listed, "Action %d: %s%s%s", a->id, a->key, a->node != NULL ? "\ton " : "",
                         a->node != NULL ? a->node->name : "");
        }
    }
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *rsc = primitives->pdata[i];

        if (rsc->pending_task != NULL) {
            list_pending(out, &listed, "Under way: %s of %s\ton %s", rsc->pending_task, rsc->id,
                         rsc->pending_node->name);
        }
    }
    if (listed > 0) {
        out_list_end(out);
    }
}

/* 0 at rest, -EAGAIN, or -ETIME after the deadline. */
static int look(struct res *r, int64_t deadline)
{
    pe_sched *s = res_decide(r, r->scheduled);
    int rc = pe_at_rest(s) ? 0 : -EAGAIN;

    if (rc != 0 && res_now_ms() >= deadline) {
        print_pending(r->out, s);
        rc = -ETIME;
    }
    pe_free(s);
    return rc;
}

crm_exit_t res_cmd_wait(struct res *r)
{
    int64_t deadline = res_deadline(r);
    int rc = -EAGAIN;

    /* A pause comes before the first look, too: the caller's last change may still be on its way to the CIB,
     * as that of a dampened attribute. No change is on its way to a file or a shadow copy. */
    if (r->o.xml_file != NULL || tool_copy_variable() != NULL) {
        rc = look(r, deadline);
    }
    while (rc == -EAGAIN) {
        int64_t left = deadline - res_now_ms();

        g_usleep((gulong)CLAMP(left, 0, RES_POLL_MS) * 1000);
        rc = res_refresh(r);
        if (rc == 0) {
            rc = look(r, deadline);
        }
    }
    return pcmk_rc_to_exit(rc);
}
