/* The last words of an agent (last_words.h).
 *
 * ocf_log appends to the executor's log file and also writes to syslog. The file is read where there is one,
 * since that needs no other process.
 *
 * A unit has no last words. Its journal is for privileged users and may hold secrets that the cluster does
 * not know, while these words go to all who may read the CIB. */
#include "config.h"
#include "lib/services/last_words.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "lib/common/config/agent_output.h"
#include "lib/common/config/secrets.h"
#include "lib/services/agent_file.h"
#include "lib/services/journal.h"
#include "lib/services/proc.h"

#define LOG_READ_MAX (1024L * 1024) /* the end of what was appended during the action */
#define JOURNAL_PATIENCE_MS 1000u   /* for each of two calls */

struct last_words {
    rsc_class_t class;
    char *rsc_id, *agent, *path;
    gint64 since_us;
    off_t log_size; /* negative: there is no log file */

    svc_result_t *result;
    const GPtrArray *secrets;
    void (*done)(void *arg);
    void *arg;
    proc_t *reader;
    guint patience;
};

last_words_t *last_words_new(const svc_request_t *request, rsc_class_t class, const char *path)
{
    last_words_t *w = g_new0(last_words_t, 1);
    const char *log = class == CLASS_OCF ? g_getenv("HA_LOGFILE") : NULL;
    struct stat file;

    w->class = class;
    w->rsc_id = g_strdup(request->rsc_id);
    w->agent = g_strdup(request->agent);
    w->path = g_strdup(path);
    w->log_size = log != NULL && stat(log, &file) == 0 && S_ISREG(file.st_mode) ? file.st_size : -1;
    w->since_us = g_get_real_time();
    return w;
}

static void stop_reading(last_words_t *w)
{
    g_clear_handle_id(&w->patience, g_source_remove);
    if (w->reader != NULL) {
        proc_abandon(w->reader);
        w->reader = NULL;
    }
}

void last_words_free(last_words_t *w)
{
    if (w != NULL) {
        stop_reading(w);
        g_free(w->rsc_id);
        g_free(w->agent);
        g_free(w->path);
        g_free(w);
    }
}

static char *masked(const last_words_t *w, const char *text)
{
    if (text == NULL) {
        return NULL;
    }
    return w->secrets != NULL ? secret_hide(text, w->secrets) : g_strdup(text);
}

static void finish(last_words_t *w, const char *logged)
{
    g_autofree char *log = masked(w, logged), *fault = NULL;

    if (w->path != NULL && agent_file_fault(w->path, &fault) == FILE_MISSING) {
        g_clear_pointer(&fault, g_free); /* the exit reason says that */
    }
    const char *texts[] = {fault, w->result->out, w->result->err, log};

    w->result->words = output_choose(texts, G_N_ELEMENTS(texts), w->result->reason, OUTPUT_LINE_SENT_MAX);
    w->done(w->arg);
}

/* ---- the log file ---- */

static char *appended_to_log(const last_words_t *w)
{
    int fd = open(g_getenv("HA_LOGFILE"), O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    if (fd < 0) {
        return g_strdup("");
    }
    off_t end = lseek(fd, 0, SEEK_END);
    off_t begin = MAX(end >= w->log_size ? w->log_size : 0, end - LOG_READ_MAX); /* it may be rotated */
    GString *text = g_string_set_size(g_string_new(NULL), (size_t)MAX(end - begin, 0));
    ssize_t length = pread(fd, text->str, text->len, begin);

    close(fd);
    g_string_truncate(text, (size_t)MAX(length, 0));
    for (size_t i = 0; i < text->len; i++) {
        text->str[i] = (char)(text->str[i] != '\0' ? text->str[i] : ' ');
    }
    return g_string_free(text, FALSE);
}

/* The shell library begins a message with "DATE AGENT(RESOURCE)[PID]: ", and the Python library with
 * "AGENT(RESOURCE)[PID]: DATE". Only one action of a resource runs at a time, so the process does not matter.
 * A line that begins no message of anybody continues the one before. */
static char *own_messages(const last_words_t *w, const char *log)
{
    static GRegex *beginning;
    g_auto(GStrv) lines = g_strsplit(log, "\n", -1);
    GString *own = g_string_new(NULL);
    bool is_own = false;

    if (beginning == NULL) {
        beginning = g_regex_new("^(?:\\S+ +\\d+ \\d\\d:\\d\\d:\\d\\d[. ]|(?=.{0,300}?\\)\\[\\d+\\]:))"
                                "(?:[^(]{0,100}\\(([^()]+)\\)\\[\\d+\\]:\\s*(?:\\S+ +\\d+ [\\d:]{8} )?)?",
                                G_REGEX_RAW, 0, NULL);
    }
    for (char **line = lines; *line != NULL; line++) {
        g_autoptr(GMatchInfo) match = NULL;
        int message = 0;

        if (g_regex_match(beginning, *line, 0, &match)) {
            g_autofree char *resource = g_match_info_fetch(match, 1);

            is_own = g_strcmp0(resource, w->rsc_id) == 0;
            g_match_info_fetch_pos(match, 0, NULL, &message);
        }
        if (is_own) {
            g_string_append_printf(own, "%s\n", *line + message);
        }
    }
    return g_string_free(own, FALSE);
}

/* ---- the journal ---- */

static gboolean on_impatience(gpointer data)
{
    last_words_t *w = data;

    w->patience = 0;
    stop_reading(w);
    finish(w, NULL);
    return G_SOURCE_REMOVE;
}

static void run_journalctl(last_words_t *w, const char *const *argv, proc_done_fn done)
{
    const proc_spec_t spec = {.name = argv[0], .path = argv[0], .argv = (char *const *)argv, .input = ""};

    w->reader = proc_start(&spec, done, w, &(int){0});
    w->patience = g_timeout_add(w->reader != NULL ? JOURNAL_PATIENCE_MS : 0, on_impatience, w);
}

static void on_journal_read(proc_t *proc, proc_result_t *run, void *arg)
{
    last_words_t *w = arg;
    g_autofree char *lines = journal_lines(run->out, false);

    (void)proc;
    w->reader = NULL;
    stop_reading(w);
    finish(w, lines);
}

static void on_journal_synced(proc_t *proc, proc_result_t *run, void *arg)
{
    last_words_t *w = arg;
    g_autofree char *tag = g_strdup_printf("%s(%s)", w->agent, w->rsc_id);
    g_auto(GStrv) argv = journal_command_for_agent(tag, w->since_us);

    (void)proc;
    (void)run;
    w->reader = NULL;
    stop_reading(w);
    run_journalctl(w, (const char *const *)argv, on_journal_read);
}

void last_words_collect(last_words_t *w, svc_result_t *result, const GPtrArray *secrets,
                        void (*done)(void *arg), void *arg)
{
    bool uses_syslog = w->class == CLASS_OCF && g_getenv("HA_LOGFACILITY") != NULL;

    w->result = result;
    w->secrets = secrets;
    w->done = done;
    w->arg = arg;
    if (w->log_size >= 0) {
        g_autofree char *log = appended_to_log(w), *own = own_messages(w, log);

        finish(w, own);
    } else if (uses_syslog && sd_booted() > 0) {
        /* the last lines may still be on their way to the journal */
        run_journalctl(w, (const char *[]){"journalctl", "--sync", NULL}, on_journal_synced);
    } else {
        finish(w, NULL);
    }
}
