/* Configuration of operations: meta-attributes, on-fail, what they need. */
#include "pengine/model/pe.h"
#include "lib/common/text.h"

#include <stdio.h>

struct pe_op *pe_find_op(pe_rsc *r, const char *name, uint32_t interval, bool include_disabled)
{
    for (uint32_t i = 0; i < r->ops->n; i++) {
        struct pe_op *op = &r->ops->v[i];

        if (op->interval == interval && op->name != NULL && strcmp(op->name, name) == 0 &&
            (include_disabled || op->enabled)) {
            return op;
        }
    }
    return NULL;
}

static const struct pe_op *shortest_monitor(const pe_rsc *r)
{
    const struct pe_op *best = NULL;

    for (uint32_t i = 0; i < r->ops->n; i++) {
        const struct pe_op *op = &r->ops->v[i];

        if (op->enabled && op->interval > 0 && op->task == TASK_MONITOR &&
            (best == NULL || op->interval < best->interval)) {
            best = op;
        }
    }
    return best;
}

static struct pe_op *configured_op(pe_rsc *r, const char *task, uint32_t interval)
{
    struct pe_op *op = pe_find_op(r, task, interval, true);

    if (op == NULL && interval == 0) {
        if (task_is_migration(task_named(task))) {
            op = pe_find_op(r, "migrate", 0, true);
        } else if (strstr(task, "notify_") != NULL) {
            op = pe_find_op(r, "notify", 0, true);
        }
    }
    return op;
}

static void set_number(pe_sched *s, struct pe_table *t, const char *name, long long value)
{
    char *text = pe_alloc(s, 24), *digits = text;

    if (value < 0) {
        *digits++ = '-';
    }
    pe_write_number(digits, value < 0 ? -(uint64_t)value : (uint64_t)value);
    pe_table_set(s, t, name, text);
}

static void set_timeout(pe_sched *s, struct pe_table *meta, const char *text)
{
    int64_t timeout = msec_parse(text);

    set_number(s, meta, "timeout", timeout <= 0 ? 20000 : MIN(timeout, INT32_MAX));
}

static void start_delay(pe_sched *s, struct pe_table *meta, uint32_t interval)
{
    const char *delay = pe_table_get(meta, "start-delay"), *origin = pe_table_get(meta, "interval-origin");
    struct iso_time t;
    int64_t rest, seconds = interval / 1000;

    if (delay != NULL) {
        int64_t ms = msec_parse(delay);

        set_number(s, meta, "start-delay", CLAMP(ms, 0, INT32_MAX));
    } else if (origin != NULL && seconds > 0 && iso_parse(origin, &s->now, &t)) {
        rest = (s->now.epoch - iso_epoch(&t)) % seconds;
        set_number(s, meta, "start-delay", ((rest <= 0 ? 0 : seconds) - rest) * 1000);
    }
}

static void build(pe_sched *s, pe_rsc *r, struct pe_opcfg *c)
{
    struct rule_context ctx = pe_rule_context(s);
    const char *value;

    ctx.has_rsc = ctx.has_op = true;
    ctx.rsc_class = r->class;
    ctx.rsc_provider = r->provider;
    ctx.rsc_type = r->type;
    ctx.op_name = c->key_task;
    ctx.op_interval = c->interval;
    pe_unpack_table(s, s->op_defaults, "meta_attributes", &ctx, false, &c->meta);
    if (is_probe(c->task, c->interval)) {
        const struct pe_op *monitor = shortest_monitor(r);

        value = monitor == NULL ? NULL : xml_get(monitor->xml, "timeout");
        if (value != NULL) {
            pe_table_set(s, &c->meta, "timeout", value);
        }
    }
    if (c->op != NULL) {
        pe_unpack_table(s, c->op, "meta_attributes", &ctx, true, &c->meta);
        for (const xmlAttr *a = c->op->properties; a != NULL; a = a->next) {
            pe_table_set(s, &c->meta, (const char *)a->name, xml_get(c->op, (const char *)a->name));
        }
    }
    pe_table_remove(&c->meta, "id");
    if (c->interval > 0) {
        set_number(s, &c->meta, "interval", c->interval);
    } else {
        pe_table_remove(&c->meta, "interval");
    }
    set_timeout(s, &c->meta, pe_table_get(&c->meta, "timeout"));
    start_delay(s, &c->meta, c->interval);
}

static struct pe_opcfg *config(pe_sched *s, pe_rsc *r, const char *key_task, uint32_t interval,
                               const char *op_task)
{
    struct pe_opcfg *c;
    struct pe_op *op;

    for (c = r->ops->configs; c != NULL; c = c->next) {
        if (c->interval == interval && same_text(c->op_task, op_task) && strcmp(c->key_task, key_task) == 0) {
            return c;
        }
    }
    c = pe_alloc(s, sizeof(*c));
    op = op_task == NULL ? NULL : configured_op(r, op_task, interval);
    c->op_task = op_task == NULL ? NULL : pe_strdup(s, op_task);
    c->key_task = pe_strdup(s, key_task);
    c->task = task_named(key_task);
    c->interval = interval;
    c->op = op != NULL ? op->xml : NULL;
    build(s, r, c);
    c->next = r->ops->configs;
    r->ops->configs = c;
    return c;
}

struct pe_opcfg *pe_op_config(pe_sched *s, pe_rsc *r, const char *key_task, uint32_t interval)
{
    return config(s, r, key_task, interval, key_task);
}

void pe_op_meta(pe_sched *s, pe_rsc *r, pe_node *node, const struct pe_opcfg *c, struct pe_table *meta)
{
    pe_table_merge(s, meta, &c->meta);
    if (r->fencedev && (c->task == TASK_START || is_probe(c->task, c->interval))) {
        const char *timeout = pe_table_get(pe_params(s, r, node), "pcmk_monitor_timeout");

        if (timeout != NULL) {
            set_timeout(s, meta, timeout);
        }
    }
}

uint32_t pe_timeout_ms(pe_sched *s, pe_rsc *r, const char *task)
{
    struct pe_table meta = {0};

    pe_op_meta(s, r, NULL, pe_op_config(s, r, task, 0), &meta);
    int64_t timeout = int_parse(pe_table_get(&meta, "timeout"), 0);

    return (uint32_t)MIN(timeout, UINT32_MAX);
}

static bool promoted_role(const char *role)
{
    return role_parse(role) == ROLE_PROMOTED;
}

/* A demote without own on-fail takes that of the promoted role's monitor, if it is an attribute there. */
static const char *demote_on_fail(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->ops->n; i++) {
        const struct pe_op *op = &r->ops->v[i];
        const char *value;

        if (!op->enabled || op->interval == 0 || op->task != TASK_MONITOR || !promoted_role(op->role_text)) {
            continue;
        }
        value = xml_get(op->xml, "on-fail");
        if (value != NULL && strcasecmp(value, "demote") != 0) {
            return value;
        }
    }
    return NULL;
}

static const char *refuse_on_fail(struct pe_opcfg *c, const char *value)
{
    c->refused_on_fail = value;
    pe_table_remove(&c->meta, "on-fail");
    return NULL;
}

static const char *on_fail_text(pe_sched *s, pe_rsc *r, struct pe_opcfg *c)
{
    const char *value = c->refused_on_fail != NULL ? c->refused_on_fail : pe_table_get(&c->meta, "on-fail");

    if (c->task == TASK_STOP && value != NULL &&
        (strcasecmp(value, "standby") == 0 || strcasecmp(value, "demote") == 0 ||
         strcasecmp(value, "stop") == 0)) {
        pe_config_error(s, "unpack_operation_on_fail",
                        "The stop of %s cannot have on-fail=%s, which needs a stop that works: using the "
                        "default",
                        r->id, value);
        return refuse_on_fail(c, value);
    }
    if (c->task == TASK_DEMOTE && value == NULL) {
        return demote_on_fail(r);
    }
    if (c->task == TASK_LRM_DELETE) {
        pe_table_set(s, &c->meta, "on-fail", "ignore");
        return "ignore";
    }
    if (value != NULL && strcasecmp(value, "demote") == 0 && c->task != TASK_PROMOTE) {
        /* meta attributes do not count */
        const char *role = c->op == NULL ? NULL : xml_get(c->op, "role");

        if (c->task != TASK_MONITOR || c->interval == 0 || !promoted_role(role)) {
            pe_config_error(s, "unpack_operation_on_fail",
                            "Using the default on-fail for %s %s: demote is only for a promote, or a "
                            "recurring monitor of the promoted role",
                            r->id, c->key_task);
            return refuse_on_fail(c, value);
        }
    }
    return value;
}

static enum pe_on_fail default_on_fail(pe_sched *s, pe_rsc *r, const struct pe_opcfg *c,
                                       enum pcmk_role *fail_role)
{
    bool start_or_probe = c->task == TASK_START || is_probe(c->task, c->interval);

    if (pe_connects_remote_node(s, r) && !start_or_probe) {
        if (!r->managed) {
            *fail_role = ROLE_STOPPED;
            return ONFAIL_STOP;
        }
        if (r->reconnect_ms != 0) {
            *fail_role = ROLE_STOPPED;
        }
        return ONFAIL_RESET_REMOTE;
    }
    if (c->task == TASK_STOP) {
        return s->stonith_enabled ? ONFAIL_FENCE : ONFAIL_BLOCK;
    }
    return ONFAIL_RECOVER;
}

enum pe_on_fail pe_op_on_fail(pe_sched *s, pe_rsc *r, const char *key_task, uint32_t interval,
                              const char *op_task, enum pcmk_role *fail_role)
{
    struct pe_opcfg *c = config(s, r, key_task, interval, op_task);
    const char *value = on_fail_text(s, r, c);
    enum pe_on_fail result;
    bool known = true;

    *fail_role = ROLE_UNKNOWN;
    if (value == NULL) {
        known = false;
        result = ONFAIL_RECOVER;
    } else if (strcasecmp(value, "block") == 0) {
        pe_table_set(s, &c->meta, "on-fail", "block");
        result = ONFAIL_BLOCK;
    } else if (strcasecmp(value, "fence") == 0) {
        result = ONFAIL_FENCE;
        if (!s->stonith_enabled) {
            pe_config_error(s, "unpack_operation",
                            "Operation %s_%s_%u has on-fail=fence, but fencing is disabled: a failure stops "
                            "the resource instead",
                            r->id, key_task, interval);
            result = ONFAIL_STOP;
            *fail_role = ROLE_STOPPED;
        }
    } else if (strcasecmp(value, "standby") == 0) {
        result = ONFAIL_STANDBY;
    } else if (strcasecmp(value, "ignore") == 0 || strcasecmp(value, "nothing") == 0) {
        result = ONFAIL_IGNORE;
    } else if (strcasecmp(value, "migrate") == 0) {
        result = ONFAIL_MIGRATE;
    } else if (strcasecmp(value, "stop") == 0) {
        result = ONFAIL_STOP;
        *fail_role = ROLE_STOPPED;
    } else if (strcasecmp(value, "restart") == 0) {
        result = ONFAIL_RECOVER;
    } else if (strcasecmp(value, "restart-container") == 0) {
        result = ONFAIL_RESTART_CONTAINER;
        known = r->container != NULL;
    } else if (strcasecmp(value, "demote") == 0) {
        result = ONFAIL_DEMOTE;
    } else {
        pe_error(s, "unpack_operation", "Resource %s: Unknown failure type (%s)", r->id, value);
        known = false;
        result = ONFAIL_RECOVER;
    }
    if (!known && r->container != NULL) {
        result = ONFAIL_RESTART_CONTAINER;
    } else if (!known || (pe_connects_remote_node(s, r) && !r->managed && c->task != TASK_START &&
                          !is_probe(c->task, interval))) {
        result = default_on_fail(s, r, c, fail_role);
    }
    if (*fail_role == ROLE_UNKNOWN) {
        *fail_role = role_parse(pe_table_get(&c->meta, "role_after_failure"));
    }
    if (*fail_role == ROLE_UNKNOWN) {
        *fail_role = c->task == TASK_PROMOTE ? ROLE_UNPROMOTED : ROLE_STARTED;
    }
    return result;
}

enum pe_on_fail pe_entry_on_fail(pe_sched *s, pe_rsc *r, const struct history_entry *entry,
                                 enum pcmk_role *fail_role)
{
    return pe_op_on_fail(s, r, entry->task_text, entry->interval_ms, entry->task_text, fail_role);
}
