/* A service that runs is left alone, unless a request or a failure has released it. */
#include <stdarg.h>
#include "tests/sim/cluster/healthy/model.h"

static const char *const harm_names[HARMS] = {
    [NEEDLESS_STOP] = "needless-stop",
    [NEEDLESS_DEMOTION] = "needless-demotion",
    [NEEDLESS_PROMOTION] = "needless-promotion",
    [NEEDLESS_MIGRATION] = "needless-migration",
    [SECOND_COPY] = "second-copy",
    [HALF_OF_THE_ANSWERS] = "half-of-the-answers",
    [EARLY_START] = "early-start",
    [EARLY_STOP] = "early-stop",
    [OVERLAP] = "overlap",
    [LOST_NOTIFICATION] = "lost-notification",
};

void harm_report(struct healthy *m, enum harm harm, const struct copy *copy, const char *format, ...)
{
    va_list ap;

    if (m->c->sim->failed || is_excused(m, harm, copy)) {
        return;
    }
    va_start(ap, format);
    g_autofree char *text = g_strdup_vprintf(format, ap);
    va_end(ap);
    cluster_fail(m->c, NULL, "[%s] %s on %s %s", harm_names[harm], copy->member->id, copy->host->name, text);
}

static void check_needless(struct healthy *m, const struct copy *copy)
{
    enum role role = true_role(copy);

    if (role == DOWN || (m->released & copy->member->unit->bit) != 0) {
        return;
    }
    if (copy->call == STOP) {
        harm_report(m, NEEDLESS_STOP, copy, "is stopped");
    } else if (copy->call == MIGRATE_TO) {
        harm_report(m, NEEDLESS_MIGRATION, copy, "is migrated");
    } else if (copy->call == DEMOTE && role == PROMOTED) {
        harm_report(m, NEEDLESS_DEMOTION, copy, "is demoted");
    } else if (copy->call == PROMOTE && role == PROMOTED) {
        harm_report(m, NEEDLESS_PROMOTION, copy, "is promoted again");
    }
}

static void check_only_copy(struct healthy *m, const struct copy *copy)
{
    foreach_copy(other, m, copy->member) {
        if (other != copy && true_role(other) != DOWN) {
            harm_report(m, SECOND_COPY, copy, "starts while it runs on %s", other->host->name);
        }
    }
}

/* The call rests on the score or attribute that `reporter` has set on this node. So it was decided after that
 * report, and the decision had to await the calls for a first report that were out by then. */
static void check_answers(struct healthy *m, const struct copy *copy, struct member *reporter)
{
    const struct copy *own = &reporter->on[copy->host->index];

    foreach_copy(other, m, reporter) {
        bool is_awaited =
            running_call(other) == START || (running_call(other) == MONITOR && other->last == START);

        if (is_awaited && other->value == 0 && own->value > 0 && other->called_at < own->reported_at) {
            harm_report(m, HALF_OF_THE_ANSWERS, copy, "gets its %s before %s has reported on %s",
                        action_names[copy->call], reporter->id, other->host->name);
        }
    }
}

void harm_check_call(struct healthy *m, const struct copy *copy)
{
    struct unit *u = copy->member->unit;

    check_needless(m, copy);
    if (copy->call == START && u->kind == PLAIN) {
        check_only_copy(m, copy);
    }
    if (copy->call == START && u->sensor != NULL) {
        check_answers(m, copy, u->sensor->members);
    }
    if (copy->call == PROMOTE) {
        check_answers(m, copy, copy->member);
    }
}
