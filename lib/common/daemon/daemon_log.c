/* Where the log goes: libqb to syslog, detail file, stderr, and the flight recorder (daemon.h, messaging.md
 * §7). */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>
#include <glib.h>
#include <qb/qblog.h>
#include "lib/identity/identity.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/log_mode.h"
#include "lib/common/daemon/trusted_path.h"
#include "lib/common/log.h"
#include "lib/common/places.h"
#include "lib/common/printable.h"

/* The format of a message is checked where it is logged. Here it is only passed on. */
#pragma GCC diagnostic ignored "-Wformat-nonliteral"

#define LOG_DEFAULT_FILE LOCALSTATEDIR "/log/pacemaker/pacemaker.log"
#define FILE_LINE_MAX 800           /* bytes */
#define SYSLOG_LINE_MAX 256         /* bytes */
#define PIECE_MAX 200               /* bytes of a message that fit into either, after the prefix */
#define PIECES_MAX 200              /* lines of the log for one message */
#define BLACKBOX_SIZE (5 * 1024 * 1024)
#define TAGGED "%-s"                /* format of tagged messages, by which the targets know them */

static int file_target = -1;
static int level = LOG_NOTICE;      /* of stderr and file */
static int syslog_level = LOG_NOTICE;
static bool tracing;                /* trace variables are set: libqb decides on every message */
static bool blackbox_on;
static char **trace_tags;           /* names, mostly of resources; what is said of them is always shown */
static GHashTable *split_formats;   /* formats with "| ", as libqb wants the separator */

/* ---- the sink ---- */

/* libqb marks the part that syslog does not get with QB_XS. */
static const char *qb_format(const struct log_site *site)
{
    const char *separator = strstr(site->format, "| ");

    if (separator == NULL) {
        return site->format;
    }
    if (split_formats == NULL) {
        split_formats = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    }
    char *format = g_hash_table_lookup(split_formats, site->format);

    if (format == NULL) {
        format = g_strdup_printf("%.*s" QB_XS "%s", (int)(separator - site->format), site->format,
                                 separator + 1);
        g_hash_table_insert(split_formats, (gpointer)site->format, format);
    }
    return format;
}

static void dump_blackbox(const char *suffix)
{
    static unsigned next = 1;
    static time_t last;
    time_t now = time(NULL);
    char path[256];

    if (suffix == NULL) {
        if (now == last) {
            return;
        }
        last = now;
        snprintf(path, sizeof(path), PCMK_STATE_DIR "/blackbox/%s-%d.%u", program_name(), (int)getpid(),
                 next++);
    } else {
        snprintf(path, sizeof(path), PCMK_STATE_DIR "/blackbox/%s-%d%s", program_name(), (int)getpid(),
                 suffix);
    }
    qb_log_blackbox_write_to_file(path);
}

/* PCMK_trace_blackbox lists function:line places whose messages dump the recorder, too. */
static bool dump_wanted(const struct log_site *site)
{
    const char *places = env_option("trace_blackbox");
    char place[128];

    if (site->level <= LOG_ERR) {
        return true;
    }
    if (places == NULL) {
        return false;
    }
    snprintf(place, sizeof(place), "%s:%u", site->function, site->line);
    return strstr(places, place) != NULL;
}

static bool in_name(char c)
{
    return g_ascii_isalnum(c) || c == '_' || c == '-';
}

/* Number of the tag that the text has as a word, from 1; 0 for none. */
static uint32_t tag_in(const char *text)
{
    for (uint32_t i = 0; trace_tags[i] != NULL; i++) {
        size_t length = strlen(trace_tags[i]);
        const char *at = length > 0 ? strstr(text, trace_tags[i]) : NULL;

        for (; at != NULL; at = strstr(at + 1, trace_tags[i])) {
            if ((at == text || !in_name(at[-1])) && !in_name(at[length])) {
                return i + 1;
            }
        }
    }
    return 0;
}

static const char *tag_name(uint32_t number)
{
    return number > 0 && trace_tags != NULL && number <= g_strv_length(trace_tags) ? trace_tags[number - 1]
                                                                                    : "";
}

static bool log_tagged(const struct log_site *site, const char *file, va_list args)
{
    char text[FILE_LINE_MAX];
    va_list copy;
    uint32_t tag;

    if (trace_tags == NULL || site->level <= level) {
        return false;
    }
    va_copy(copy, args);
    vsnprintf(text, sizeof(text), site->format, copy);
    va_end(copy);
    tag = tag_in(text);
    if (tag != 0) {
        qb_log_from_external_source(site->function, file, TAGGED, (uint8_t)site->level, site->line, tag,
                                    text);
    }
    return tag != 0;
}

static void log_pieces(const struct log_site *site, const char *file, const char *text)
{
    g_autofree char *shown = printable(text, "\t\n");
    const char *rest = shown + strspn(shown, "\n");

    for (unsigned i = 0; *rest != '\0' && i < PIECES_MAX; i++) {
        size_t length = strcspn(rest, "\n");
        g_autofree char *line = g_strndup(rest, length);

        length = g_str_is_ascii(line) ? length : printable_cut(line, PIECE_MAX);
        line[length] = '\0';
        qb_log_from_external_source(site->function, file, "%s", (uint8_t)site->level, site->line, 0, line);
        rest += length + strspn(rest + length, "\n");
    }
}

/* Agents, peers and users put their text into messages. One that libqb would write with a line end, a
 * control character, or cut within a character, is written as lines of plain text, each with the prefix. */
static bool log_foreign(const struct log_site *site, const char *file, va_list args)
{
    va_list copy;

    va_copy(copy, args);
    g_autofree char *text = g_strdup_vprintf(site->format, copy);
    va_end(copy);
    if (text == NULL || (is_printable(text, "\t") && (g_str_is_ascii(text) || strlen(text) <= PIECE_MAX))) {
        return false;
    }
    log_pieces(site, file, text);
    return true;
}

static void sink(const struct log_site *site, va_list args)
{
    int most = level > syslog_level ? level : syslog_level;

    if (site->level > most && !tracing && !blackbox_on) {
        return;
    }
    const char *file = strrchr(site->file, '/');

    file = file != NULL ? file + 1 : site->file;
    if (!log_foreign(site, file, args) && !log_tagged(site, file, args)) {
        qb_log_from_external_source_va(site->function, file, qb_format(site), (uint8_t)site->level,
                                       site->line, 0, args);
    }
    if (blackbox_on && dump_wanted(site)) {
        dump_blackbox(NULL);
    }
}

/* ---- flight recorder ---- */

static void fatal_signal(int signum)
{
    signal(signum, SIG_DFL);
    dump_blackbox("");
    raise(signum);
}

static void blackbox_switch(bool on)
{
    static const int fatal[] = {SIGSEGV, SIGABRT, SIGILL, SIGBUS, SIGFPE};

    if (on == blackbox_on) {
        return;
    }
    if (on) {
        qb_log_ctl(QB_LOG_BLACKBOX, QB_LOG_CONF_SIZE, BLACKBOX_SIZE);
        qb_log_filter_ctl(QB_LOG_BLACKBOX, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*", LOG_TRACE);
    }
    qb_log_ctl(QB_LOG_BLACKBOX, QB_LOG_CONF_ENABLED, on ? QB_TRUE : QB_FALSE);
    blackbox_on = on;
    for (size_t i = 0; i < sizeof(fatal) / sizeof(fatal[0]); i++) {
        signal(fatal[i], on ? fatal_signal : SIG_DFL);
    }
    log_notice("Flight recorder %s | " PCMK_STATE_DIR "/blackbox/%s-%d", on ? "enabled" : "disabled",
               program_name(), (int)getpid());
}

static void blackbox_signal(int signum)
{
    blackbox_switch(signum != SIGUSR2);
    if (signum == SIGTRAP) {
        dump_blackbox(NULL);
    }
}

/* ---- targets ---- */

static int severity_number(const char *name)
{
    static const char *const names[] = {"emerg",  "alert", "crit",  "error", "warning",
                                        "notice", "info",  "debug", "trace"};

    for (int i = 0; i < 9; i++) {
        if (g_ascii_strcasecmp(name, names[i]) == 0) {
            return i;
        }
    }
    return LOG_NOTICE;
}

static void set_level(int target, int most)
{
    static const struct {
        const char *variable;
        enum qb_log_filter_type type;
    } traces[] = {{"trace_functions", QB_LOG_FILTER_FUNCTION},
                  {"trace_files", QB_LOG_FILTER_FILE},
                  {"trace_formats", QB_LOG_FILTER_FORMAT}};

    qb_log_filter_ctl(target, QB_LOG_FILTER_CLEAR_ALL, QB_LOG_FILTER_FILE, "*", LOG_TRACE);
    qb_log_filter_ctl(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*", (uint8_t)most);
    for (size_t i = 0; target != QB_LOG_SYSLOG && i < sizeof(traces) / sizeof(traces[0]); i++) {
        const char *value = env_option(traces[i].variable);

        if (value != NULL) {
            qb_log_filter_ctl(target, QB_LOG_FILTER_ADD, traces[i].type, value, LOG_TRACE);
            tracing = true;
        }
    }
    if (target != QB_LOG_SYSLOG && trace_tags != NULL) {
        qb_log_filter_ctl(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FORMAT, TAGGED, LOG_TRACE);
        tracing = true;
    }
}

static void set_format(int target)
{
    const char *place = tracing ? "(%n@%f:%l)" : "(%n)";
    struct utsname host;
    char *format = NULL;

    if (target == QB_LOG_SYSLOG) {
        format = g_strdup(" %p: %b");
    } else if (target == QB_LOG_STDERR) {
        format = g_strdup_printf("%s %%g\t%%p: %%b", place);
    } else {
        uname(&host);
        format = g_strdup_printf("%%T %s %-20s[%d] %s %%g\t%%p: %%b", host.nodename, program_name(),
                                 (int)getpid(), place);
    }
    qb_log_format_set(target, format);
    g_free(format);
}

/* 0 if the administrator has chosen none. */
static mode_t chosen_log_mode(void)
{
    const char *text = env_option("logfile_mode");

    return text != NULL ? (mode_t)strtoul(text, NULL, 8) & ALLPERMS : 0;
}

mode_t log_mode(void)
{
    return chosen_log_mode() != 0 ? chosen_log_mode() : 0660;
}

/* Let every daemon, whoever it runs as, append to the common file. A file that is not theirs yet and has a
 * second name may be any of root's, which somebody has linked into the folder: that gives -EMLINK. */
static int share_log_file(int fd, const char *path)
{
    struct stat info;
    uid_t user = 0;
    gid_t group = 0;

    if (geteuid() != 0 || fstat(fd, &info) < 0 || daemon_user_ids(&user, &group) < 0) {
        return 0;
    }
    bool shared = info.st_gid == group && (info.st_mode & (S_IRGRP | S_IWGRP)) == (S_IRGRP | S_IWGRP);
    bool has_chosen_mode = chosen_log_mode() == 0 || (info.st_mode & ALLPERMS) == log_mode();

    if (!shared && info.st_uid != user && info.st_nlink > 1) {
        return -EMLINK;
    }
    if (info.st_uid == user && (info.st_mode & S_ISVTX) != 0) {
        return 0; /* the CIB manager has closed it because ACLs are on */
    }
    if (!(shared && has_chosen_mode) && (fchown(fd, user, group) < 0 || fchmod(fd, log_mode()) < 0)) {
        log_warn("Could not share log file %s with group " DAEMON_GROUP ": %s", path, strerror(errno));
    }
    return 0;
}

/* libqb takes only a name, and follows any link. So it gets the name of a descriptor that is open already.
 * Returns the target or a negative errno. */
static int open_target(const char *path)
{
    int fd = trusted_path_open(path, O_WRONLY | O_APPEND | O_CREAT | O_NONBLOCK, log_mode());

    if (fd < 0) {
        return fd;
    }
    g_autofree char *name = g_strdup_printf("/proc/self/fd/%d", fd);
    int rc = share_log_file(fd, path);

    rc = rc == 0 ? qb_log_file_open(name) : rc;
    close(fd);
    return rc;
}

static void open_file(const char *path)
{
    if (g_ascii_strcasecmp(path, "none") == 0 || strcmp(path, "/dev/null") == 0) {
        return;
    }
    file_target = open_target(path);
    if (file_target == -ELOOP || file_target == -EMLINK) {
        log_err("Refusing to log to %s: it leads through a link that root may not have made. Remove the link",
                path);
        env_option_set("logfile", "none"); /* agents would append to it */
        return;
    }
    if (file_target < 0) {
        log_err("Could not log to %s: %s", path, strerror(-file_target));
        return;
    }
    qb_log_ctl(file_target, QB_LOG_CONF_MAX_LINE_LEN, FILE_LINE_MAX);
    qb_log_ctl(file_target, QB_LOG_CONF_EXTENDED, QB_TRUE);
    set_level(file_target, level);
    set_format(file_target);
    qb_log_ctl(file_target, QB_LOG_CONF_ENABLED, QB_TRUE);
}

int daemon_log_level(void)
{
    return tracing || blackbox_on ? LOG_TRACE : level > syslog_level ? level : syslog_level;
}

void daemon_log_stderr(bool on)
{
    set_level(QB_LOG_STDERR, level);
    set_format(QB_LOG_STDERR);
    qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_EXTENDED, QB_TRUE);
    qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_ENABLED, on ? QB_TRUE : QB_FALSE);
}

static void start_syslog(const char *default_facility)
{
    const char *facility = env_option("logfacility");
    const char *priority = env_option("logpriority");
    g_autofree char *name = g_ascii_strdown(facility != NULL ? facility : default_facility, -1);
    int number = qb_log_facility2int(name);

    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
    if (number < 0) {
        syslog_level = -1;
        return;
    }
    syslog_level = severity_number(priority != NULL ? priority : "notice");
    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_FACILITY, number);
    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_MAX_LINE_LEN, SYSLOG_LINE_MAX);
    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_EXTENDED, QB_FALSE);
    set_level(QB_LOG_SYSLOG, syslog_level);
    set_format(QB_LOG_SYSLOG);
    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_TRUE);
}

static int verbose_level(int base, unsigned verbosity)
{
    return verbosity > (unsigned)(LOG_TRACE - base) ? LOG_TRACE : base + (int)verbosity;
}

/* libqb 2.0.10 warns so of each connection of root to a daemon that is not root, which is once a second. */
static void drop_routine_warning(struct qb_log_callsite *site)
{
    if (level < LOG_DEBUG && g_str_has_prefix(site->format, "failed to chown directory")) {
        site->targets = 0;
    }
}

static void start_log(const char *name, int facility)
{
    const char *tags = env_option("trace_tags");

    qb_log_init(name, facility, LOG_NOTICE);
    qb_log_filter_fn_set(drop_routine_warning);
    qb_log_tags_stringify_fn_set(tag_name);
    g_strfreev(trace_tags);
    trace_tags = tags != NULL ? g_strsplit(tags, ",", -1) : NULL;
    log_set_sink(sink);
}

static bool works_for_the_cluster(void)
{
    uid_t user = 0;

    return geteuid() == 0 || (daemon_user_ids(&user, NULL) == 0 && geteuid() == user);
}

/* Where we log by default is told to our children: agents log there, too. */
static void export_destinations(void)
{
    if (env_option("logfacility") == NULL) {
        env_option_set("logfacility", "daemon");
    }
    if (env_option("logfile") == NULL && file_target >= 0) {
        env_option_set("logfile", LOG_DEFAULT_FILE);
    }
}

void daemon_log_init(const char *name, unsigned verbosity)
{
    const char *file = env_option("logfile");
    bool debug = env_option_enabled(name, "debug");

    level = verbose_level(debug ? LOG_DEBUG : LOG_INFO, verbosity);
    umask(S_IWGRP | S_IWOTH | S_IROTH);
    start_log(name, LOG_DAEMON);
    start_syslog("daemon");
    daemon_log_stderr(verbosity > 0 || env_option_enabled(name, "stderr"));
    open_file(file != NULL ? file : LOG_DEFAULT_FILE);
    log_notice("This is %s", quorate_identity);
    if (file_target >= 0) {
        log_notice("Additional logging available in %s", file != NULL ? file : LOG_DEFAULT_FILE);
    }
    export_destinations();
    setenv("PCMK_service", name, 1);
    if (works_for_the_cluster() && chdir(PCMK_STATE_DIR "/cores") < 0) {
        log_info("Cannot change active directory to " PCMK_STATE_DIR "/cores: %s", strerror(errno));
    }
    mainloop_add_signal(SIGUSR1, blackbox_signal);
    mainloop_add_signal(SIGUSR2, blackbox_signal);
    mainloop_add_signal(SIGTRAP, blackbox_signal);
    if (env_option_enabled(name, "blackbox")) {
        blackbox_switch(true);
    }
}

void tool_log_init(const char *name, unsigned verbosity)
{
    const char *file = env_option("logfile");

    level = verbose_level(env_option_enabled(name, "debug") ? LOG_DEBUG : LOG_CRIT, verbosity);
    start_log(name, LOG_USER);
    start_syslog("none");
    daemon_log_stderr(verbosity > 0 || env_option_enabled(name, "stderr"));
    if (file != NULL) {
        int shown = level;

        level = level > LOG_INFO ? level : LOG_INFO;
        open_file(file);
        level = level > shown ? level : shown;
        set_level(QB_LOG_STDERR, shown);
    }
}

_Noreturn void daemon_exit(crm_exit_t status)
{
    log_info("Exiting %s | with status %d (%s)", program_name(), (int)status, crm_exit_str(status));
    log_set_sink(NULL);
    qb_log_fini();
    exit((int)status);
}
