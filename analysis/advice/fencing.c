/* Fencing that is off where data needs it, that cannot reach a node, or that both nodes win. */
#include "analysis/advice/parts.h"

#include "analysis/diagnosis/fence_survey.h"
#include "lib/common/shell_words.h"
#include "pengine/fence_devices.h"
#include "stonithd/devices/self_fencing.h"

/* The command that sets a cluster option under the name that the CIB uses for it. */
static const struct remedy *set_option(struct adviser *a, const char *name, const char *value)
{
    const char *former = cluster_option_find(name)->former_name;

    xml_foreach(set, cib_section(a->cib, "crm_config"), "cluster_property_set") {
        if (xml_find(set, "nvpair", "name", name) != NULL) {
            former = NULL;
        }
    }
    return cure(a, REMEDY_OPTION, .name = former != NULL ? former : name, .value = value);
}

static bool is_harmed_by_two(struct adviser *a, pe_rsc *r)
{
    static const char *const harmless[] = {"nfs",  "nfs4",  "cifs", "smbfs",   "glusterfs",
                                           "ceph", "tmpfs", "none", "overlay", NULL};

    if (!is_storage(r)) {
        return false;
    }
    const char *type = pe_table_get(pe_params(a->s, r, NULL), "fstype");

    return type == NULL || !g_strv_contains(harmless, type);
}

static bool has_several_nodes(const struct adviser *a, const pe_rsc *r)
{
    unsigned nodes = 0;

    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        nodes += !pe_is_bundle_node(a->s->nodes.v[i]) && may_run_on(a, r, a->s->nodes.v[i]);
    }
    return nodes > 1;
}

static void check_without_fencing(struct adviser *a)
{
    bool has_service = false, endangers_data = false;

    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const pe_rsc *top = pe_top(r);
        bool promotable = pe_is_clone(top) && top->promotable;

        has_service = has_service || (!r->fencedev && has_several_nodes(a, pe_outer(r)));
        if ((promotable || is_harmed_by_two(a, r)) && has_several_nodes(a, pe_outer(r))) {
            const char *id = configured_id(promotable ? pe_outer(r) : r);

            endangers_data = true;
            advise(a, "no-fencing", id,
                   a->s->fence_device_exists ? set_option(a, "fencing-enabled", "true") : NULL,
                   "Fencing is off: when a node hangs or the network fails, %s can be %s, which can destroy "
                   "data. Configure and test a fence device for each node, and then switch it on.",
                   id, promotable ? "promoted on two nodes" : "written by two nodes that ignore each other");
        }
    }
    if (has_service && !endangers_data) {
        advise(
            a, "fencing-off", "stonith-enabled", NULL,
            "Fencing is off: when a node hangs or the network fails, a service can run twice. Configure and "
            "test a fence device for each node, and then switch it on.");
    }
}

/* The target's name with another domain in a device's list, and the command that corrects it. */
static const char *misspelt_target(struct adviser *a, const char *target, const struct remedy **remedy)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const char *list = r->fencedev ? pe_table_get(pe_params(a->s, r, NULL), "pcmk_host_list") : NULL;
        g_auto(GStrv) names = g_strsplit_set(list != NULL ? list : "", " ,;\t", -1);

        for (char **name = names; *name != NULL; name++) {
            struct nearest nearest = {.wrong = *name};

            consider_host(&nearest, target);
            /* A name that is merely similar may be another machine, which the device would switch off. */
            if (nearest.name != NULL && nearest.distance == 0 && pe_node_by_name(a->s, *name) == NULL) {
                const char *hint = words(a, " The pcmk_host_list of %s has %s.", configured_id(r), *name);
                const char *same = words(a, "%s and %s are the same machine", *name, target);

                g_free(*name);
                *name = g_strdup(target);
                g_autofree char *corrected = g_strjoinv(" ", names);

                *remedy = cure(a, REMEDY_PARAMETER, .resource = configured_id(r), .name = "pcmk_host_list",
                               .value = words(a, "%s", corrected), .only_if = same);
                return hint;
            }
        }
    }
    return " Add a device for it, or add it to the host list or map of one that reaches it.";
}

/* How soon one of two nodes fences the other. */
struct reach {
    const char *device; /* the first that it uses; NULL: there is none */
    int delay_s;        /* its delay */
    bool varies;        /* by chance, or from device to device */
};

static struct reach reach_with(const device_t *device, const pe_node *target)
{
    const struct fence_delay delay = device_whole_delay(device, target->name);

    return (struct reach){device->id, (int)MIN(delay.least_s, 86400), delay.most_s > delay.least_s};
}

static struct reach reach_of(fence_survey_t *survey, const pe_node *target)
{
    const fence_answer_t *answer = fence_ask_if_lost(survey, target->name, AGENTS_WORK);

    if (answer->outcome != FENCE_BY_DEVICES) {
        return (struct reach){0};
    }
    const device_user_t *user =
        device_map_user(rehearser_devices(fence_survey_rehearser(survey)), answer->by);
    g_autoptr(GPtrArray) devices = fence_devices_for(survey, target->name, false);
    struct reach reach = reach_with(answer->devices->pdata[0], target);

    for (guint i = 0; i < devices->len; i++) {
        const shared_device_t *shared = devices->pdata[i];
        struct reach other = reach_with(shared->device, target);

        if (g_ptr_array_find(shared->users, user, NULL)) {
            reach.varies = reach.varies || other.varies || other.delay_s != reach.delay_s;
        }
    }
    return reach;
}

/* A constraint that bans the device from another node than its target, or NULL. */
static const char *ban_of(struct adviser *a, const char *device, const pe_node *target)
{
    xml_foreach(constraint, cib_section(a->cib, "constraints"), "rsc_location") {
        const char *node = xml_get(constraint, "node");

        if (same_text(xml_get(constraint, "rsc"), device) && node != NULL && !same_name(node, target->name) &&
            score_parse(xml_get(constraint, "score"), NULL) < 0) {
            return xml_id(constraint);
        }
    }
    return NULL;
}

/* A device whose parameters name the node, wherever it may be used; or NULL. */
static const char *configured_device(struct adviser *a, const pe_node *n)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        if (!r->fencedev) {
            continue;
        }
        const struct pe_device found = {.id = r->id, .agent = r->type, .params = pe_params(a->s, r, NULL)};
        device_t *device = cib_device_new(&found);
        bool names_it = !device_leaves_out(device, n->name);

        device_free(device);
        if (names_it) {
            return configured_id(r);
        }
    }
    return NULL;
}

/* Of the devices that fence the node while it is alive, one that the others cannot use for it; or NULL. */
static const char *only_on_target(fence_survey_t *survey, const fence_answer_t *alive, const pe_node *n)
{
    struct fence_request request = {.target = n->name, .lost = &n->name, .n_lost = 1};

    for (guint i = 0; i < alive->devices->len; i++) {
        request.only_device = ((const device_t *)alive->devices->pdata[i])->id;
        if (fence_ask(survey, &request)->outcome != FENCE_BY_DEVICES) {
            return request.only_device;
        }
    }
    return NULL;
}

static void report_unreachable(struct adviser *a, fence_survey_t *survey, const pe_node *n)
{
    static const char outcome[] =
        "once it is lost, it stays UNCLEAN, and what needs its fencing is not recovered";
    const struct fence_request alive = {.target = n->name, .allow_suicide = true};
    const fence_answer_t *by_itself = fence_ask(survey, &alive);
    const fence_answer_t *answer = fence_ask_if_lost(survey, n->name, AGENTS_WORK);
    const char *device = NULL;

    if (by_itself->outcome == FENCE_BY_DEVICES) {
        device = only_on_target(survey, by_itself, n);
    }
    if (device != NULL) {
        const char *ban = ban_of(a, device, n);

        advise(a, "device-only-on-target", n->name,
               ban != NULL ? edit(a, REMEDY_DELETE, "<rsc_location id=\"%s\"/>", ban) : NULL,
               "Only %s itself may use %s, which fences it%s: %s.", n->name, device,
               ban != NULL ? words(a, " (constraint %s)", ban) : "", outcome);
    } else if (by_itself->outcome == FENCE_BY_DEVICES) {
        advise(a, "node-without-device", n->name, NULL,
               "No device can fence %s: %s. Its levels repeat a device, and each node runs a device only "
               "once for a request: give each level devices of its own.",
               n->name, outcome);
    } else if (answer->outcome == FENCE_DEVICE_FLAWED || answer->outcome == FENCE_NO_WATCHDOG) {
        advise(a, "node-without-device", n->name, NULL,
               "No device can fence %s (%s): %s. Correct that, or add a device for it.", n->name,
               answer->why_not, outcome);
    } else if ((device = configured_device(a, n)) != NULL) {
        g_autofree char *word = shell_word(device);

        advise(
            a, "node-without-device", n->name, NULL,
            "No device can fence %s: %s. %s is meant for it, but is disabled, banned from the other nodes, "
            "or in none of its complete fencing levels: see crm_resource --why -r %s.",
            n->name, outcome, device, word);
    } else {
        const struct remedy *remedy = NULL;
        const char *hint = misspelt_target(a, n->name, &remedy);

        advise(a, "node-without-device", n->name, remedy, "No device can fence %s: %s.%s", n->name, outcome,
               hint);
    }
}

static void check_reach(struct adviser *a, fence_survey_t *survey)
{
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];
        bool needs_device = n->type == PE_MEMBER ? a->members->len > 1 : pe_is_remote(n) && n->conn != NULL;

        if (needs_device && !fence_ask_if_lost(survey, n->name, AGENTS_WORK)->is_fenced) {
            report_unreachable(a, survey, n);
        }
    }
}

static bool unfences_on_target(struct adviser *a, pe_rsc *device)
{
    const xmlNode *on = xml_find(xml_first(metadata_of(a, device), "actions"), "action", "name", "on");

    return xml_get_true(on, "on_target") &&
           (xml_get_true(on, "automatic") || same_text(pe_meta(device, "provides"), "unfencing"));
}

static bool names_node(fence_survey_t *survey, const char *id, const pe_node *n)
{
    const GPtrArray *devices = rehearser_devices(fence_survey_rehearser(survey))->devices;

    for (guint i = 0; i < devices->len; i++) {
        const device_t *device = ((const shared_device_t *)devices->pdata[i])->device;

        if (same_text(device->id, id) && device_names_target(device, n->name)) {
            return true;
        }
    }
    return false;
}

/* A remote node has no fencer that could run the agent. */
static void check_remote_unfencing(struct adviser *a, fence_survey_t *survey, pe_rsc *device)
{
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];

        if (pe_is_remote(n) && names_node(survey, configured_id(device), n)) {
            advise(
                a, "remote-not-unfenced", n->name, NULL,
                "%s has to unfence %s on that node itself, where no fencer runs: %s gets no access to the "
                "storage, although it counts as unfenced if another device can switch it on. Take it off the "
                "device's host list, or make it a cluster node.",
                configured_id(device), n->name, n->name);
        }
    }
}

static bool priority_decides(const struct adviser *a)
{
    for (guint i = 0; a->s->priority_fencing_delay > 0 && i < a->primitives->len; i++) {
        /* the field of that name holds an instance's promotion score by now */
        if (score_parse(pe_meta(g_ptr_array_index(a->primitives, i), "priority"), NULL) != 0) {
            return true;
        }
    }
    return false;
}

/* Otherwise two nodes are taken to have two_node. */
static bool quorum_decides(const struct adviser *a)
{
    return a->host->node != NULL && a->host->quorum_decides != NULL && a->host->quorum_decides(a->host->arg);
}

static void check_race(struct adviser *a, fence_survey_t *survey)
{
    const pe_node *one = g_ptr_array_index(a->members, 0), *other = g_ptr_array_index(a->members, 1);
    struct reach of_one = reach_of(survey, one), of_other = reach_of(survey, other);

    if (of_one.device == NULL || of_other.device == NULL || of_one.varies || of_other.varies ||
        of_one.delay_s != of_other.delay_s || priority_decides(a)) {
        return;
    }
    if (a->s->no_quorum_policy != QUORUM_IGNORE && quorum_decides(a)) {
        return;
    }
    const char *delay = words(a, "%ds", of_one.delay_s + 10);

    if (same_text(of_one.device, of_other.device)) {
        delay = words(a, "%s:%s", one->name, delay);
    }
    advise(
        a, "fence-race", of_one.device,
        cure(a, REMEDY_PARAMETER, .resource = words(a, "%s", of_one.device), .name = "pcmk_delay_base",
             .value = delay),
        "%s and %s fence each other equally fast: when the network between them fails and no quorum device "
        "decides, both may be switched off. A delay lets %s win.",
        one->name, other->name, one->name);
}

static void check_watchdog(struct adviser *a)
{
    g_autoptr(GPtrArray) problems = self_fencing_problems(a->cib, a->s->now);
    bool no_sbd = bool_parse(cluster_option_in(a->cib, a->s->now, "have-watchdog")) == 0;
    /* Otherwise the nodes whose sbd is in order would lose their way to be fenced. */
    const struct remedy *remedy = no_sbd ? set_option(a, "fencing-watchdog-timeout", "0") : NULL;

    if (problems->len == 0 && watchdog_timeout_of(a->cib, a->s->now) != 0 && no_sbd) {
        g_ptr_array_add(problems,
                        g_strdup("stonith-watchdog-timeout is set, but the cluster has found no sbd, "
                                 "so no node can be fenced by watchdog"));
    }
    for (guint i = 0; i < problems->len; i++) {
        advise(a, "watchdog-without-sbd", "stonith-watchdog-timeout", remedy,
               "%s. Set up sbd, or switch watchdog fencing off.", (char *)g_ptr_array_index(problems, i));
    }
}

/* A node that does not record its disk is taken to have one if a fence device writes to a disk. */
static bool is_spared_by_disk(xmlNode *cib, const char *node, void *arg)
{
    const struct adviser *a = arg;
    enum sbd_disk disk = sbd_disk_recorded(cib, node);
    bool has_disk =
        disk == SBD_DISK_UNKNOWN ? sbd_form_of(cib, a->s->now) == SBD_WITH_DISK : disk == SBD_DISK_YES;

    return has_disk && self_fencing_expected(cib, node, a->s->now);
}

static void check_sbd_disk(struct adviser *a)
{
    if (!any_cluster_node(a->cib, is_spared_by_disk, a)) {
        return;
    }
    bool has_device = false;

    for (guint i = 0; i < a->primitives->len; i++) {
        const pe_rsc *r = g_ptr_array_index(a->primitives, i);

        has_device = has_device || same_text(r->type, "fence_sbd") || same_text(r->type, "external/sbd");
    }
    advise(
        a, "watchdog-with-disk", "stonith-watchdog-timeout",
        has_device ? set_option(a, "fencing-watchdog-timeout", "0") : NULL,
        "stonith-watchdog-timeout is set, but sbd has a disk, and so does not reset a node that is only cut "
        "off. If the fence devices fail, that node counts as fenced while its services run. %s.",
        has_device ? "Set the timeout to 0" : "Add a fence_sbd device, and then set the timeout to 0");
}

static void check_two_with_sbd(struct adviser *a)
{
    const char *why = sbd_resets_remaining(sbd_form_of(a->cib, a->s->now), true, true);

    if (why != NULL && !quorum_decides(a)) {
        advise(
            a, "sbd-resets-both", "sbd", NULL,
            "Unless a quorum device decides between the two nodes or sbd has a disk, no service survives the "
            "loss of one of them, or of the network between them: %s. %s.",
            why, SBD_RESET_REMEDY);
    }
}

void advise_on_fencing(struct adviser *a)
{
    if (a->members->len == 2) {
        check_two_with_sbd(a);
    }
    if (a->s->no_quorum_policy == QUORUM_IGNORE && a->members->len > 2) {
        advise(a, "quorum-ignored", "no-quorum-policy", set_option(a, "no-quorum-policy", "stop"),
               "no-quorum-policy is ignore with %u nodes: a node that is cut off %s.", a->members->len,
               a->s->stonith_enabled ? "may fence all the others" : "may start services a second time");
    }
    if (!a->s->stonith_enabled) {
        if (a->members->len > 1) {
            check_without_fencing(a);
        }
        return;
    }
    fence_survey_t *survey = fence_survey_as_configured(a->s, NULL, NULL);

    check_watchdog(a);
    check_sbd_disk(a);
    /* That there is no device at all is an error of the scheduler's. */
    if (a->s->fence_device_exists && a->members->len > 0) {
        check_reach(a, survey);
        advise_on_fencing_steps(a, survey);
    }
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        if (r->fencedev && a->s->have_remotes && unfences_on_target(a, r)) {
            check_remote_unfencing(a, survey, r);
        }
    }
    if (a->members->len == 2) {
        check_race(a, survey);
    }
    fence_survey_free(survey);
}
