/* Commits, and which disks have them (doc/design/cib-stamps.md). Pure.
 *
 * The members of a term number the administrators' changes as its steps, and each tells all up to which step
 * its disk has the copy. Step 0 is the copy with which the term began, and the promise of the term. A change
 * is a commit if its request names the term. One that could not name it is committed by a later step that
 * changes nothing. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <inttypes.h>
#include <string.h>
#include "cib/document/ops.h"
#include "lib/common/log.h"

/* ---- disks ---- */

bool commit_in_majority(const cib_core_t *core)
{
    return core->exchange.phase == PHASE_SETTLED && core->exchange.verdict.term.state == TERM_OPEN;
}

bool commit_is_saved(const cib_core_t *core, long long step, bool or_expected)
{
    unsigned long long votes = 0;

    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (member->in_term && (member->saved >= step || (or_expected && !member->behind))) {
            votes += member->votes;
        }
    }
    return commit_in_majority(core) && stamp_is_majority(votes, core->exchange.total);
}

/* ---- commits ---- */

/* Such a partition runs resources, so what is configured in it must not count for less than elsewhere. */
static bool ignores_quorum(const cib_core_t *core)
{
    const char *policy = cib_env_option(core->env, core->cib, "no-quorum-policy");

    return policy != NULL && g_ascii_strcasecmp(policy, "ignore") == 0;
}

/* Nodes that run only corosync give quorum, but have no disk to offer. A member of unknown votes counts as
 * one. Nobody has quorum beside a majority, unless a quorum device gives it to fewer nodes. */
bool commit_has_quorum(const cib_core_t *core)
{
    const GPtrArray *members = core->exchange.members;
    unsigned long long present = core->present - MIN(core->present, members->len);
    struct cib_votes votes = {0};

    core->ops.votes(core->arg, &votes);
    if (commit_in_majority(core) && !votes.device) {
        return true;
    }
    for (guint i = 0; i < members->len; i++) {
        const struct member *member = members->pdata[i];

        present += member->in_term || member->dialect == DIALECT_PLAIN ? member->votes : 0;
    }
    if (votes.quorate && present + votes.spare >= votes.in_ring) {
        return true;
    }
    return ignores_quorum(core);
}

static void set_term(const cib_core_t *core, xmlNode *message)
{
    xml_setf(message, "cib_term_id", "%" PRIx64, core->exchange.verdict.term.id);
}

static bool names_term(const cib_core_t *core, const xmlNode *message)
{
    const char *id = xml_get(message, "cib_term_id");

    return core->exchange.phase == PHASE_SETTLED && id != NULL &&
           g_ascii_strtoull(id, NULL, 16) == core->exchange.verdict.term.id;
}

/* A majority commits nothing before a majority of the disks has its promise: every later majority must know
 * of the term, or it could not close it. */
bool commit_name_term(const cib_core_t *core, xmlNode *request)
{
    bool may_commit = core->exchange.phase == PHASE_SETTLED &&
                      (!commit_in_majority(core) || commit_is_saved(core, 0, false)) &&
                      commit_has_quorum(core);

    if (may_commit) {
        set_term(core, request);
    }
    return may_commit;
}

void commit_step(cib_core_t *core, const xmlNode *message)
{
    struct exchange *exchange = &core->exchange;

    exchange->step++;
    if (names_term(core, message)) {
        exchange->committed = exchange->step;
        stamp_commit(&core->stamp, &exchange->verdict.term, exchange->step);
        calls_committed(core);
    }
}

void commit_request(cib_core_t *core)
{
    XML_AUTO xmlNode *message = core_noop_new();

    xml_set(message, "cib_step", "commit");
    if (!core->exchange.commit_under_way && commit_name_term(core, message)) {
        core->exchange.commit_under_way = core_send(core, NULL, message) == 0;
    }
}

/* ---- reports of the disks ---- */

static void note_saved(cib_core_t *core, struct member *member, long long step)
{
    const struct exchange *exchange = &core->exchange;

    member->saved = MAX(member->saved, step);
    member->behind = member->behind && member->saved < exchange->step;
    if (commit_is_saved(core, step, false)) {
        stamp_acknowledge(&core->stamp, &exchange->verdict.term, step);
    }
}

void cib_core_write_begins(cib_core_t *core)
{
    core->writing = (struct write){.number = core->writes,
                                   .in_term = core->exchange.phase == PHASE_SETTLED,
                                   .term = core->exchange.verdict.term.id,
                                   .step = core->exchange.step,
                                   .mark = core->stamp.marks[0]};
}

void cib_core_write_ends(cib_core_t *core, bool saved)
{
    const struct write *write = &core->writing;
    struct member *self = exchange_member(core, core->own_name);
    bool in_term = self != NULL && write->in_term && core->exchange.phase == PHASE_SETTLED &&
                   write->term == core->exchange.verdict.term.id;
    XML_AUTO xmlNode *message = core_noop_new();
    bool is_news = !saved || (in_term && (self->behind || self->saved < write->step));

    core->written = saved ? write->number : core->written;
    core->behind = !saved || (core->behind && core->written < core->writes);
    xml_set(message, "cib_step", saved ? "saved" : "unsaved");
    if (saved && in_term) {
        set_term(core, message);
        xml_set_int(message, "cib_saved_step", write->step);
        xml_setf(message, "cib_saved_mark", "%" PRIx64, write->mark);
        note_saved(core, self, write->step);
    } else if (!saved && self != NULL) {
        self->behind = true;
    }
    if (is_news && core->exchange.offers->len > 1) {
        core_send(core, NULL, message);
    }
    calls_review(core);
}

/* A mark that is unknown here shows that the copies have diverged in spite of the exchange. */
static void take_saved(cib_core_t *core, struct member *member, const xmlNode *message)
{
    long long step = xml_int_or(message, "cib_saved_step", -1);
    const char *mark = xml_get(message, "cib_saved_mark");

    if (step < 0 || mark == NULL) {
        return;
    }
    bool remembered = core->exchange.step - step < STAMP_MARKS;

    if (step > core->exchange.step ||
        (remembered && !stamp_has_mark(&core->stamp, g_ascii_strtoull(mark, NULL, 16)))) {
        log_notice("The configuration of %s has other changes than the one here", member->name);
        exchange_again(core);
    } else {
        note_saved(core, member, step);
    }
}

bool commit_take(cib_core_t *core, const xmlNode *message)
{
    const char *what = xml_get(message, "cib_step");
    struct member *member = exchange_member(core, xml_get(message, "src"));
    bool own = member != NULL && core_is_me(core, member->name);

    if (what == NULL || member == NULL) {
        return what != NULL;
    }
    if (strcmp(what, "commit") == 0 && names_term(core, message)) {
        core->exchange.commit_under_way = core->exchange.commit_under_way && !own;
        commit_step(core, message);
        core_write(core);
    } else if (strcmp(what, "saved") == 0 && !own && names_term(core, message)) {
        take_saved(core, member, message);
    } else if (strcmp(what, "unsaved") == 0 && !own) {
        member->behind = true;
    }
    calls_review(core);
    return true;
}
