/* Names of options and meta-attributes: misspelt, in the wrong place, or removed. Agents and users keep names
 * of their own in the same sets, so a name that resembles no known one is left alone. */
#include "analysis/advice/parts.h"

#include "cib/schema/removed_options.h"
#include "lib/common/output/meta_options.h"
#include "stonithd/daemon/fenced_options.h"

enum kind { OF_CLUSTER, OF_RESOURCE, OF_OPERATION, OF_DEVICE, KINDS };

struct set {
    enum kind kind;    /* OF_DEVICE: the parameters of any resource */
    const char *owner; /* the resource, "rsc_defaults" or "op_defaults"; NULL: the cluster */
    bool of_defaults, of_clone;
};

static const struct cluster_option *option_at(enum kind kind, size_t i)
{
    const struct option_list *list = kind == OF_RESOURCE    ? &primitive_meta_options
                                     : kind == OF_OPERATION ? &operation_meta_options
                                                            : &fence_device_options;

    if (kind == OF_CLUSTER) {
        return i < cluster_options_count ? &cluster_options[i] : NULL;
    }
    if (kind == OF_RESOURCE && i >= list->n) {
        i -= list->n;
        list = &other_meta_options;
    }
    return i < list->n ? &list->options[i] : NULL;
}

static const struct cluster_option *known_as(enum kind kind, const char *name)
{
    const struct cluster_option *option;

    for (size_t i = 0; (option = option_at(kind, i)) != NULL; i++) {
        if (same_text(option->name, name) || same_text(option->former_name, name) ||
            same_text(option->legacy_name, name)) {
            break;
        }
    }
    return option;
}

static const char *nearest_of(enum kind kind, const char *name)
{
    struct nearest nearest = {.wrong = name};
    const struct cluster_option *option;

    for (size_t i = 0; (option = option_at(kind, i)) != NULL; i++) {
        consider(&nearest, option->former_name);
        consider(&nearest, option->name);
    }
    return nearest.name;
}

static const char *place_of(struct adviser *a, const struct set *set, const char *name)
{
    if (set->kind == OF_CLUSTER) {
        return words(a, "cluster option %s", name);
    }
    return words(a, "%s %s %s %s", set->kind == OF_DEVICE ? "parameter" : "meta-attribute", name,
                 set->of_defaults            ? "in"
                 : set->kind == OF_OPERATION ? "in an operation of"
                                             : "of",
                 set->owner);
}

static const char *subject_of(const struct set *set, const char *name)
{
    return set->owner != NULL && !set->of_defaults ? set->owner : name;
}

/* The commands that take the pair's value to where it counts, under that name; NULL: that is not known. */
static const struct remedy *move(struct adviser *a, const struct set *from, const xmlNode *pair, enum kind to,
                                 const char *name)
{
    static const char *const sections[] = {"crm_config", "rsc_defaults", "op_defaults"};
    /* The old "failure stickiness" was a score, and the threshold is a count. */
    bool keeps_value = xml_get(pair, "value") != NULL &&
                       strstr(xml_get(pair, "name"), "failure-stick") == NULL &&
                       strstr(xml_get(pair, "name"), "failure_stick") == NULL;
    const char *value = xml_get(pair, "value");
    const char *rsc = from->of_defaults ? NULL : from->owner;
    const struct remedy *set;

    bool of_template =
        rsc != NULL && xml_find(cib_section(a->cib, "resources"), "template", "id", rsc) != NULL;

    if (!keeps_value || of_template || (to == OF_DEVICE && rsc == NULL) ||
        (to == OF_OPERATION && rsc != NULL)) {
        return NULL;
    }
    if (to == OF_DEVICE) {
        set = cure(a, REMEDY_PARAMETER, .resource = rsc, .name = name, .value = value);
    } else if (rsc != NULL && to == OF_RESOURCE) {
        set = cure(a, REMEDY_META, .resource = rsc, .name = name, .value = value);
    } else {
        set = cure(a, REMEDY_OPTION, .section = sections[to], .name = name, .value = value);
    }
    struct remedy *first = only_if(SETTING_IS_MEANT, deletion(a, pair));

    first->next = set;
    return first;
}

static bool is_removed(struct adviser *a, const struct set *set, const xmlNode *pair, const char *name)
{
    const struct cluster_option *option = known_as(OF_CLUSTER, name);
    struct removed_option removed = {0};

    if (option != NULL) {
        /* Its oldest name still counts wherever the schema allows it. */
        if (a->s != NULL || !same_text(option->legacy_name, name)) {
            return false;
        }
        removed.successor = option->name;
    } else if (!removed_option_find(name, &removed)) {
        return false;
    }
    if (removed.successor == NULL) {
        advise(a, "removed-option", name, deletion(a, pair), "%s is no longer an option.", name);
    } else if (removed.section == NULL) {
        advise(a, "removed-option", name, renaming(a, pair, removed.successor),
               "%s is no longer an option: its name is now %s.", name, removed.successor);
    } else {
        enum kind to = same_text(removed.section, "op_defaults") ? OF_OPERATION : OF_RESOURCE;

        advise(a, "removed-option", name, move(a, set, pair, to, removed.successor),
               "%s is no longer an option: %s in %s has taken its place.", name, removed.successor,
               removed.section);
    }
    return true;
}

static bool is_misplaced(struct adviser *a, const struct set *set, const xmlNode *pair, const char *name)
{
    static const char *const homes[] = {"a cluster option", "a meta-attribute of resources",
                                        "a setting of operations", "a parameter of fence devices"};

    if (set->of_clone && known_as(OF_RESOURCE, name) != NULL && strchr(name, '-') == NULL) {
        advise(a, "misplaced-name", set->owner, move(a, set, pair, OF_RESOURCE, name),
               "The %s only goes to the agent. Is the meta-attribute of that name meant?",
               place_of(a, set, name));
        return true;
    }
    /* An agent may well have a parameter "timeout" or "priority", but no shell variable has a hyphen. */
    if (set->kind == OF_DEVICE && (strchr(name, '-') == NULL || same_text(name, "stonith-timeout"))) {
        return false;
    }
    for (enum kind home = 0; home < KINDS; home++) {
        if (known_as(home, name) != NULL) {
            advise(a, "misplaced-name", subject_of(set, name), move(a, set, pair, home, name),
                   "The %s has no effect there: it is %s.", place_of(a, set, name), homes[home]);
            return true;
        }
    }
    return false;
}

static void check_pair(struct adviser *a, const struct set *set, const xmlNode *pair)
{
    const char *name = xml_get(pair, "name");

    if (name == NULL || xml_id(pair) == NULL || (set->kind == OF_CLUSTER && is_removed(a, set, pair, name))) {
        return;
    }
    const struct cluster_option *option = known_as(set->kind, name);

    if (option != NULL) {
        advise_on_value(a, pair, option, subject_of(set, name), place_of(a, set, name),
                        set->kind == OF_CLUSTER);
    } else if (!is_misplaced(a, set, pair, name)) {
        const char *meant = nearest_of(set->kind, name);

        /* the parameter "provider" of an agent is no misspelt "provides" */
        if (meant != NULL && (set->kind != OF_DEVICE || g_str_has_prefix(meant, "pcmk_"))) {
            bool is_free = xml_find(pair->parent, "nvpair", "name", meant) == NULL;

            advise(a, "unknown-name", subject_of(set, name), is_free ? renaming(a, pair, meant) : NULL,
                   "The %s is unknown, so the cluster ignores it. Is %s meant?", place_of(a, set, name),
                   meant);
        }
    }
}

static void check_sets(struct adviser *a, const xmlNode *parent, const char *element, struct set set)
{
    xml_foreach(block, parent, element) {
        xml_foreach(pair, block, "nvpair") {
            check_pair(a, &set, pair);
        }
    }
}

static void check_resources(struct adviser *a, const xmlNode *parent)
{
    static const char *const kinds[] = {"primitive", "template", "group", "clone", "master", "bundle", NULL};

    xml_foreach(rsc, parent, NULL) {
        const char *id = xml_id(rsc);

        if (id == NULL || !g_strv_contains(kinds, xml_name(rsc))) {
            continue;
        }
        check_sets(a, rsc, "meta_attributes", (struct set){OF_RESOURCE, id, .of_defaults = false});
        check_sets(a, rsc, "instance_attributes",
                   (struct set){OF_DEVICE, id, .of_clone = xml_is(rsc, "clone") || xml_is(rsc, "master")});
        xml_foreach(op, xml_first(rsc, "operations"), "op") {
            check_sets(a, op, "meta_attributes", (struct set){OF_OPERATION, id, .of_defaults = false});
            advise_on_times_of_op(a, op, id);
        }
        check_resources(a, rsc);
    }
}

void advise_on_names(struct adviser *a)
{
    check_sets(a, cib_section(a->cib, "crm_config"), "cluster_property_set",
               (struct set){OF_CLUSTER, NULL, .of_defaults = false});
    check_sets(a, cib_section(a->cib, "rsc_defaults"), "meta_attributes",
               (struct set){OF_RESOURCE, "rsc_defaults", .of_defaults = true});
    check_sets(a, cib_section(a->cib, "op_defaults"), "meta_attributes",
               (struct set){OF_OPERATION, "op_defaults", .of_defaults = true});
    check_resources(a, cib_section(a->cib, "resources"));
}
