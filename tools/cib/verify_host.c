/* Asks the agents, systemd and corosync of this machine (verify_host.h). */
#include "config.h"

#include "tools/cib/verify_host.h"

#include <corosync/votequorum.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lib/common/config/secrets.h"
#include "lib/common/text.h"
#include "lib/services/agent_flaws.h"
#include "lib/services/agents.h"
#include "lib/services/services.h"
#include "lib/services/systemd_settings.h"

#define METADATA_TIMEOUT_MS 5000u
#define ALL_METADATA_US (30LL * G_USEC_PER_SEC) /* after that no more agents are asked */

static bool installed(void *arg, const pe_rsc *r)
{
    (void)arg;
    return rsc_agent_exists(r->class, r->provider, r->type);
}

/* What an agent has answered; each is asked once. */
struct answer {
    char *metadata;
    GPtrArray *flaws;
};

static void ask(const pe_rsc *r, struct answer *answer)
{
    static gint64 spent_us;
    gint64 begin = g_get_monotonic_time();
    rsc_class_t class = rsc_class(r->class);
    bool has_file = class == CLASS_LSB || (class == CLASS_OCF && r->provider != NULL);
    g_autofree char *path = has_file ? svc_agent_path(class, r->provider, r->type) : NULL;

    if (spent_us >= ALL_METADATA_US || !rsc_name_is_plain(r->provider) || !rsc_name_is_plain(r->type)) {
        return;
    }
    if (path != NULL && g_file_test(path, G_FILE_TEST_EXISTS)) {
        agent_flaws_of_file(answer->flaws, path);
    }
    if ((r->fencedev ? g_str_has_prefix(r->type, "fence_") : class == CLASS_OCF) && installed(NULL, r)) {
        int rc = rsc_get_metadata(r->class, r->provider, r->type, g_get_host_name(), METADATA_TIMEOUT_MS,
                                  &answer->metadata);

        if (class == CLASS_OCF && rc != -ETIME) {
            xmlFreeDoc(agent_flaws_of_metadata(answer->flaws, answer->metadata));
        }
    }
    spent_us += g_get_monotonic_time() - begin;
}

static const struct answer *answer_of(const pe_rsc *r)
{
    static GHashTable *answers;
    g_autofree char *agent = g_strjoin(":", r->class, text_or(r->provider, ""), r->type, NULL);

    answers = answers != NULL ? answers : g_hash_table_new(g_str_hash, g_str_equal);
    struct answer *answer = g_hash_table_lookup(answers, agent);

    if (answer == NULL) {
        answer = g_new0(struct answer, 1);
        answer->flaws = agent_flaws_new();
        ask(r, answer);
        g_hash_table_insert(answers, g_steal_pointer(&agent), answer);
    }
    return answer;
}

static const char *fault(void *arg, const pe_rsc *r, bool *is_fatal)
{
    const struct agent_flaw *flaw = agent_flaws_worst(answer_of(r)->flaws);

    (void)arg;
    *is_fatal = flaw != NULL && flaw->weight == FLAW_FATAL;
    return flaw != NULL ? flaw->text : NULL;
}

static char *metadata(void *arg, const pe_rsc *r)
{
    (void)arg;
    return g_strdup(answer_of(r)->metadata);
}

/* Agents keep former names of parameters working without describing them. */
static bool reads(void *arg, const pe_rsc *r, const char *parameter)
{
    g_autofree char *path = g_build_filename(OCF_RESOURCE_PATH, r->provider, r->type, NULL);
    g_autofree char *escaped = g_regex_escape_string(parameter, -1);
    g_autofree char *pattern = g_strdup_printf("OCF_RESKEY_%s\\b", escaped);
    g_autofree char *program = NULL;

    (void)arg;
    return r->provider != NULL && rsc_name_is_plain(r->provider) && rsc_name_is_plain(r->type) &&
           g_file_get_contents(path, &program, NULL, NULL) &&
           g_regex_match_simple(pattern, program, G_REGEX_RAW, 0);
}

static char **agents(void *arg, const pe_rsc *r)
{
    (void)arg;
    return rsc_list_agents(r->class, r->provider);
}

/* A user who may not look does not know. */
static bool is_absent(const char *path)
{
    return access(path, F_OK) != 0 && errno == ENOENT;
}

static bool unit(void *arg, const char *name, struct advice_unit *unit)
{
    struct unit_settings settings;

    (void)arg;
    if (!systemd_unit_settings(name, &settings)) {
        return false;
    }
    g_autofree char *program = settings.program;
    bool is_missing = program != NULL && g_path_is_absolute(program) && is_absent(program);

    *unit = (struct advice_unit){settings.enabled, settings.start_us / 1000, settings.stop_us / 1000,
                                 is_missing ? g_steal_pointer(&program) : NULL};
    return true;
}

static bool lacks_secret(void *arg, const char *resource, const char *parameter)
{
    g_autofree char *path = svc_secret_file(resource, parameter, SECRET_MARK);

    (void)arg;
    return is_absent(path);
}

static bool quorum_decides(void *arg)
{
    struct votequorum_info info = {0};
    votequorum_handle_t handle;
    cs_error_t rc = votequorum_initialize(&handle, NULL);

    (void)arg;
    if (rc == CS_OK) {
        rc = votequorum_getinfo(handle, 0, &info);
        votequorum_finalize(handle);
    }
    return rc == CS_OK && (info.flags & VOTEQUORUM_INFO_TWONODE) == 0 && info.quorum > 1;
}

static const char *own_node(const pe_sched *s)
{
    const char *name = g_get_host_name();
    g_autofree char *without_domain = g_strndup(name, strcspn(name, "."));
    const pe_node *n = pe_node_by_name(s, name);

    n = n != NULL ? n : pe_node_by_name(s, without_domain);
    return n != NULL ? n->name : NULL;
}

struct advice_host verify_host(const pe_sched *s)
{
    return (struct advice_host){
        .node = s != NULL ? own_node(s) : NULL,
        .metadata = metadata,
        .installed = installed,
        .fault = fault,
        .agents = agents,
        .reads = reads,
        .unit = unit,
        .lacks_secret = lacks_secret,
        .quorum_decides = quorum_decides,
    };
}
