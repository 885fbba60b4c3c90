/* The controller's cluster options: their values and defaults. */
#include "pacemaker/crmd/base/base.h"
#include "lib/common/config/cluster_options.h"

static const char *option_get(const void *configured, const char *name)
{
    return configured ? g_hash_table_lookup((GHashTable *)configured, name) : NULL;
}

/* No option of the controller has another default in a CIB of Pacemaker 3.0. */
static struct option_source source_of(GHashTable *options)
{
    return (struct option_source){.get = option_get, .configured = options};
}

const char *option_text(struct crmd *c, const char *name)
{
    const struct cluster_option *def = cluster_option_find(name);
    const struct option_source source = source_of(c->options);
    const char *invalid = NULL;
    const char *value = def ? cluster_option_value(def, &source, &invalid) : NULL;

    if (invalid) {
        bool by_former_name = def->former_name != NULL && option_get(c->options, def->name) == NULL;

        log_err("Using default value for %s because '%s' is not valid",
                by_former_name ? def->former_name : name, invalid);
    }
    return value;
}

bool option_is_set(struct crmd *c, const char *name)
{
    const struct option_source source = source_of(c->options);

    return cluster_option_configured(cluster_option_find(name), &source) != NULL;
}

unsigned option_ms(struct crmd *c, const char *name)
{
    return interval_parse(option_text(c, name), NULL);
}

bool option_true(struct crmd *c, const char *name)
{
    return bool_true(option_text(c, name));
}

/* Once for each change: what older programs make of the words that they do not know. */
static void warn_of_new_names(struct crmd *c, GHashTable *previous)
{
    const struct option_source now = source_of(c->options), before = source_of(previous);

    for (size_t i = 0; i < cluster_options_count; i++) {
        const struct cluster_option *option = &cluster_options[i];
        const char *seen = cluster_option_misread(option, &now);

        if (seen != NULL && !same_text(seen, cluster_option_misread(option, &before))) {
            log_warn("sbd and nodes older than Pacemaker 3.0.2 ignore %s and act on %s=%s: set both options "
                     "to the same value", option->name, option->former_name, seen);
        }
    }
    if (same_name(option_get(c->options, "no-quorum-policy"), "fence")
        && !same_name(option_get(previous, "no-quorum-policy"), "fence")) {
        log_warn("Nodes older than Pacemaker 2.1.9 take no-quorum-policy=fence for stop: with such nodes, "
                 "use its former name suicide");
    }
}

void options_replace(struct crmd *c, xmlNode *config)
{
    g_autoptr(GHashTable) previous = c->options;

    c->options = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    if (config) {
        struct rule_context context = {.now = c->ops.rule_time(c->arg)};

        cluster_options_unpack(config, &context, &(struct nvset_sink){nvset_put, c->options});
    }
    warn_of_new_names(c, previous);
}
