/*
 * Mistakes that show in one line of corosync.conf (conf_lint.h).
 */
#include "corosync/engine/conf/conf_lint.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "lib/identity/nearest_name.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define NO_BREAK_SPACE "\xc2\xa0"
#define INTERFACE "totem.interface"

/* The names that Quorate, upstream, corosync-qdevice, pcs or crmsh read or write. */
/* clang-format off */
static const char *const none[] = {NULL};
static const char *const top_sections[] = {
    "totem", "nodelist", "quorum", "logging", "system", "resources", "nozzle", "uidgid", "pload", "qb",
    NULL,
};
static const char *const totem_sections[] = {
    "interface", NULL,
};
static const char *const totem_keys[] = {
    "version", "cluster_name", "cluster_uuid", "config_version", "transport", "ip_version", "ip_dscp",
    "clear_node_high_bit", "nodeid", "crypto_cipher", "crypto_hash", "crypto_model", "secauth", "keyfile",
    "key", "block_unlisted_ips", "token", "token_coefficient", "token_warning", "token_retransmit",
    "token_retransmits_before_loss_const", "detect_silent_nodes", "hold", "consensus", "join", "send_join",
    "merge", "downcheck", "fail_recv_const", "seqno_unchanged_const", "miss_count_const",
    "heartbeat_failures_allowed", "max_network_delay", "window_size", "max_messages", "netmtu",
    "cancel_token_hold_on_retransmit", "link_mode", "knet_mtu", "knet_pmtud_interval",
    "knet_compression_model", "knet_compression_threshold", "knet_compression_level", "threads", "vsftype",
    "rrp_mode", "rrp_token_expired_timeout", "rrp_problem_count_timeout", "rrp_problem_count_threshold",
    "rrp_problem_count_mcast_threshold", "rrp_autorecovery_check_timeout", NULL,
};
static const char *const interface_sections[] = {
    "member", NULL,
};
static const char *const interface_keys[] = {
    "linknumber", "ringnumber", "bindnetaddr", "mcastaddr", "mcastport", "broadcast", "ttl",
    "knet_transport", "knet_link_priority", "knet_ping_interval", "knet_ping_timeout",
    "knet_ping_precision", "knet_pong_count", NULL,
};
static const char *const nodelist_sections[] = {
    "node", NULL,
};
static const char *const node_keys[] = {
    "name", "nodeid", "quorum_votes", "datacenterid", "ring0_addr", "ring1_addr", "ring2_addr",
    "ring3_addr", "ring4_addr", "ring5_addr", "ring6_addr", "ring7_addr", NULL,
};
static const char *const quorum_sections[] = {
    "device", NULL,
};
static const char *const quorum_keys[] = {
    "provider", "expected_votes", "votes", "two_node", "wait_for_all", "auto_tie_breaker",
    "auto_tie_breaker_node", "last_man_standing", "last_man_standing_window", "allow_downscale",
    "expected_votes_tracking", "leaving_timeout", NULL,
};
static const char *const device_sections[] = {
    "net", "heuristics", NULL,
};
static const char *const device_keys[] = {
    "model", "votes", "timeout", "sync_timeout", "master_wins", NULL,
};
static const char *const net_keys[] = {
    "host", "port", "tls", "algorithm", "tie_breaker", "connect_timeout", "force_ip_version",
    "keep_active_partition_tie_breaker", NULL,
};
static const char *const logging_sections[] = {
    "logger_subsys", "logging_daemon", NULL,
};
static const char *const logging_keys[] = {
    "to_stderr", "to_syslog", "to_logfile", "to_file", "logfile", "logfile_priority", "syslog_facility",
    "syslog_priority", "syslog_level", "debug", "timestamp", "fileline", "function_name", "blackbox",
    "subsys", "name", "tags", NULL,
};
static const char *const system_keys[] = {
    "qb_ipc_type", "sched_rr", "priority", "move_to_root_cgroup", "allow_knet_handle_fallback", "state_dir",
    NULL,
};
static const char *const resources_sections[] = {
    "system", "process", NULL,
};
static const char *const resources_keys[] = {
    "watchdog_device", "watchdog_timeout", NULL,
};
static const char *const nozzle_keys[] = {
    "name", "ipaddr", "ipprefix", "macaddr", NULL,
};
/* clang-format on */

/* A section whose names are known. In all others any name is right. */
struct place {
    const char *path;
    const char *const *sections;
    const char *const *keys;
};

static const struct place places[] = {
    {"", top_sections, none},
    {"totem", totem_sections, totem_keys},
    {INTERFACE, interface_sections, interface_keys},
    {"nodelist", nodelist_sections, none},
    {"nodelist.node", none, node_keys},
    {"quorum", quorum_sections, quorum_keys},
    {"quorum.device", device_sections, device_keys},
    {"quorum.device.net", none, net_keys},
    {"logging", logging_sections, logging_keys},
    {"logging.logger_subsys", none, logging_keys},
    {"logging.logging_daemon", none, logging_keys},
    {"system", none, system_keys},
    {"resources", resources_sections, resources_keys},
    {"nozzle", none, nozzle_keys},
};

/* Keys for which any other word silently means the default. */
static const struct {
    const char *path;
    const char *on, *off;
} switches[] = {
    {"totem.secauth", "on", "off"},
    {"totem.block_unlisted_ips", "yes", "no"},
    {"totem.detect_silent_nodes", "yes", "no"},
    {"totem.clear_node_high_bit", "yes", "no"},
    {"totem.cancel_token_hold_on_retransmit", "yes", "no"},
    {INTERFACE ".broadcast", "yes", "no"},
};

static void note(struct conf_parser *parser, int priority, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

static void note(struct conf_parser *parser, int priority, const char *format, ...)
{
    char text[CONF_NOTE_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    conf_note(parser->notes, priority, "%s:%u: %s", parser->file, parser->line, text);
}

static bool listed(const char *const *names, const char *name)
{
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

/* ---- names ---- */

static const char *const *names_of(const struct place *place, bool section)
{
    return section ? place->sections : place->keys;
}

/* The section that the parser is in, given the name with which its path ends. */
static const struct place *place_around(const struct conf_parser *parser, const char *name)
{
    size_t length = strlen(parser->path) - strlen(name);

    length -= length > 0 ? 1 : 0;
    for (size_t i = 0; i < COUNT(places); i++) {
        if (strlen(places[i].path) == length && strncmp(places[i].path, parser->path, length) == 0) {
            return &places[i];
        }
    }
    return NULL;
}

static const struct place *home_of(const char *name, bool section)
{
    for (size_t i = 0; i < COUNT(places); i++) {
        if (listed(names_of(&places[i], section), name)) {
            return &places[i];
        }
    }
    return NULL;
}

/* A name that resembles no known one may be of a newer version or of another program: it is no mistake. */
static void check_name(struct conf_parser *parser, const char *name, bool section)
{
    const struct place *place = place_around(parser, name);
    const char *kind = section ? "section" : "key";

    if (strstr(name, NO_BREAK_SPACE) != NULL) {
        note(parser, LOG_WARNING,
             "there is a no-break space (U+00A0) before or behind the name of this %s. Replace it with a "
             "plain space.",
             kind);
        return;
    }
    if (place == NULL || listed(names_of(place, section), name)) {
        return;
    }
    const char *meant = nearest_name(name, names_of(place, section));
    const struct place *home = home_of(name, section);

    if (home != NULL) {
        note(parser, LOG_WARNING, "the %s '%s' has no effect here. It belongs %s%s.", kind, name,
             home->path[0] != '\0' ? "in the section " : "outside all sections", home->path);
    } else if (meant != NULL) {
        note(parser, LOG_WARNING, "the %s '%s' is unknown and has no effect. Did you mean '%s'?", kind, name,
             meant);
    } else {
        note(parser, LOG_NOTICE, "this version does not use the %s '%s'; other programs can read it in cmap.",
             kind, name);
    }
}

/* ---- repetition: parser->seen has the keys of the file by their paths ---- */

static void forget_keys(struct conf_parser *parser)
{
    char prefix[sizeof(parser->path) + 1];
    struct icmap_iter iter;
    const char *key;

    (void)snprintf(prefix, sizeof(prefix), "%s.", parser->path);
    icmap_iter_init(&iter, parser->seen, prefix);
    while ((key = icmap_iter_next(&iter, NULL)) != NULL) {
        (void)icmap_delete(parser->seen, key);
    }
}

static void check_repetition(struct conf_parser *parser, const char *value)
{
    const char *before = icmap_get_string(parser->seen, parser->path);

    if (before != NULL && strcmp(before, value) != 0) {
        note(parser, LOG_WARNING, "%s is set again, to another value; the last one counts. Remove one.",
             parser->path);
    }
    (void)icmap_set_string(parser->seen, parser->path, value);
}

/* The settings of two sections for one link are mixed, and of two ports the last one counts. */
static void check_interface(struct conf_parser *parser)
{
    const char *ring = icmap_get_string(parser->seen, INTERFACE ".ringnumber");
    bool numbered = icmap_get_string(parser->seen, INTERFACE ".linknumber") != NULL;
    char key[32];

    (void)snprintf(key, sizeof(key), "link:%u", parser->link);
    if (!numbered && ring != NULL && strcmp(ring, "0") != 0) {
        note(parser, LOG_WARNING,
             "ringnumber has no effect: the interface section that ends here is for link 0. Only "
             "linknumber selects another link, for which every node needs an address.");
    } else if (icmap_get_string(parser->seen, key) != NULL) {
        note(parser, LOG_WARNING,
             "the interface section that ends here is the second for link %u; its port and other settings "
             "replace those of the first. Give each section its own linknumber.",
             parser->link);
    }
    (void)icmap_set_string(parser->seen, key, "seen");
}

/* ---- values: they are not repeated in notes, because one may be the secret key ---- */

static void check_value(struct conf_parser *parser, const char *value)
{
    size_t length = strlen(value);
    bool quoted = length >= 2 && (value[0] == '"' || value[0] == '\'') && value[length - 1] == value[0];

    if (value[0] == '#' || strstr(value, " #") != NULL || strstr(value, "\t#") != NULL) {
        note(parser, LOG_WARNING, "the comment behind %s is part of its value. Put it on a line of its own.",
             parser->path);
    }
    if (quoted) {
        note(parser, LOG_WARNING, "the quotes are part of the value of %s. Remove them.", parser->path);
    }
    if (strstr(value, NO_BREAK_SPACE) != NULL) {
        note(parser, LOG_WARNING, "a no-break space (U+00A0) is part of the value of %s. Remove it.",
             parser->path);
    }
    for (size_t i = 0; i < COUNT(switches); i++) {
        if (strcmp(switches[i].path, parser->path) == 0 && strcmp(switches[i].on, value) != 0 &&
            strcmp(switches[i].off, value) != 0) {
            note(parser, LOG_WARNING, "%s has no effect with this value. Write '%s' or '%s'.", parser->path,
                 switches[i].on, switches[i].off);
        }
    }
}

/* ---- what the parser calls ---- */

void conf_lint_section(struct conf_parser *parser, const char *name)
{
    static const char *const merged[] = {"totem", "quorum", "quorum.device", "logging", "system", NULL};

    if (parser->notes == NULL) {
        return;
    }
    check_name(parser, name, true);
    if (strcmp(parser->path, "nodelist") == 0 && parser->node > 0) {
        note(parser, LOG_WARNING,
             "the nodes of a second nodelist overwrite those of the first. Put all nodes into one.");
    }
    if (!listed(merged, parser->path)) {
        forget_keys(parser);
    }
}

void conf_lint_section_end(struct conf_parser *parser)
{
    if (parser->notes != NULL && strcmp(parser->path, INTERFACE) == 0) {
        check_interface(parser);
    }
}

void conf_lint_key(struct conf_parser *parser, const char *name, const char *value)
{
    if (parser->notes == NULL) {
        return;
    }
    const struct place *place = place_around(parser, name);

    check_name(parser, name, false);
    if (place != NULL && listed(place->keys, name)) {
        check_value(parser, value);
        check_repetition(parser, value);
    }
}
