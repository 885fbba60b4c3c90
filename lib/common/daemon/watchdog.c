/* Giving up the whole node (watchdog.h). */
#include "config.h"

#include "lib/common/daemon/watchdog.h"
#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/reboot.h>
#include <unistd.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/score.h"

#define SBD_PID_FILE "/run/sbd.pid"
#define SBD_PROGRAM "/usr/sbin/sbd"
#define SBD_DEFAULT_TIMEOUT_MS 5000

/* One line of a small file, without its newline; false when it cannot be read. */
static bool read_line(const char *path, char *line, size_t size)
{
    FILE *file = fopen(path, "re");
    bool found = file != NULL && fgets(line, (int)size, file) != NULL;

    if (file != NULL) {
        fclose(file);
    }
    if (found) {
        line[strcspn(line, "\n")] = '\0';
    }
    return found;
}

/* By its name, which any user may read. A zombie has no command line. */
static bool is_sbd(pid_t pid)
{
    char path[64], line[32];

    snprintf(path, sizeof(path), "/proc/%d/comm", (int)pid);
    if (pid <= 0 || !read_line(path, line, sizeof(line)) || strcmp(line, "sbd") != 0) {
        return false;
    }
    snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)pid);
    return read_line(path, line, sizeof(line));
}

static pid_t pid_in_file(void)
{
    char line[32];
    pid_t pid = read_line(SBD_PID_FILE, line, sizeof(line)) ? (pid_t)strtol(line, NULL, 10) : 0;

    return is_sbd(pid) ? pid : 0;
}

pid_t sbd_pid(void)
{
    pid_t pid = pid_in_file();

    return pid > 0 ? pid : process_find("sbd");
}

long long sbd_configured_ms(void)
{
    long long ms = msec_parse(getenv("SBD_WATCHDOG_TIMEOUT"));

    return ms > 0 ? ms : 0;
}

/* Only root may see what sbd's process has loaded, so this goes by the library that its file names. */
const char *sbd_unreadable_schema(void)
{
    static const char of_pacemaker_2[] = "libcrmcommon.so.34";
    g_autofree char *program = NULL;
    gsize size = 0;

    if (sbd_pid() == 0 || !g_file_get_contents(SBD_PROGRAM, &program, &size, NULL)) {
        return NULL;
    }
    return memmem(program, size, of_pacemaker_2, sizeof(of_pacemaker_2)) != NULL ? "pacemaker-4.0"
                                                                                 : "pacemaker-next";
}

/* ---- sbd's settings, read as sbd 1.5 reads them ---- */

#define OPTIONS_WITH_VALUE "Cwdnp12345tIFSsr"

struct sbd_options {
    unsigned pacemaker;   /* how often -P is given */
    bool has_disk;        /* -d */
    long long timeout_ms; /* -1; 0: not given */
};

/* One word may have several letters, and then the value of the last. Returns whether the next word is that
 * value. */
static bool read_letters(struct sbd_options *options, const char *letters, const char *next)
{
    size_t flags = strcspn(letters, OPTIONS_WITH_VALUE);

    for (size_t i = 0; i < flags; i++) {
        options->pacemaker += letters[i] == 'P';
    }
    if (letters[flags] == '\0') {
        return false;
    }
    const char *rest = letters + flags + 1;

    if (letters[flags] == 'd') {
        options->has_disk = true;
    } else if (letters[flags] == '1') {
        options->timeout_ms = msec_parse(*rest != '\0' ? rest : next);
    }
    return *rest == '\0' && next != NULL;
}

/* systemd splits SBD_OPTS into words as a shell does. */
static struct sbd_options read_options(void)
{
    struct sbd_options options = {0};
    const char *text = getenv("SBD_OPTS");
    g_auto(GStrv) words = NULL;

    if (text == NULL || !g_shell_parse_argv(text, NULL, &words, NULL)) {
        return options;
    }
    for (char **word = words; *word != NULL; word++) {
        if ((*word)[0] == '-' && read_letters(&options, *word + 1, word[1])) {
            word++;
        }
    }
    return options;
}

/* Otherwise sbd does not reset a node that loses quorum. -P overrides the variable, and a second -P undoes
 * the first. A value of the variable that is no boolean means "no". */
static bool sbd_watches_pacemaker(void)
{
    unsigned count = read_options().pacemaker;
    const char *setting = getenv("SBD_PACEMAKER");

    if (count > 0) {
        return count % 2 == 1;
    }
    setting = setting != NULL ? setting + strspn(setting, " \t") : "";
    return *setting == '\0' || bool_true(setting);
}

/* With a disk, the timeout in its header overrides both. That one is not read. */
static long long watchdog_timeout_ms(void)
{
    long long option_ms = read_options().timeout_ms;

    if (option_ms > 0 && !sbd_has_disk()) {
        return option_ms;
    }
    return sbd_configured_ms() > 0 ? sbd_configured_ms() : SBD_DEFAULT_TIMEOUT_MS;
}

/* Commands such as "sbd list" have the daemon's name, too. So the processes are searched only once, for a
 * daemon without a pid file that was started before this one, and only where sbd is configured. */
long long sbd_timeout_ms(void)
{
    static pid_t daemon = -1;

    if (!is_sbd(daemon)) {
        daemon = daemon < 0 && sbd_configured_ms() > 0 ? sbd_pid() : pid_in_file();
    }
    if (daemon == 0 || !sbd_watches_pacemaker()) {
        return 0;
    }
    return watchdog_timeout_ms();
}

bool sbd_has_disk(void)
{
    const char *devices = getenv("SBD_DEVICE");

    if (devices != NULL && devices[strspn(devices, "; \t")] != '\0') {
        return true;
    }
    return read_options().has_disk;
}

/* ---- giving up the node ---- */

static void sysrq(char key)
{
    const char text[] = {key, '\n'};
    int fd = open("/proc/sysrq-trigger", O_WRONLY | O_CLOEXEC);

    if (fd < 0 || write(fd, text, sizeof(text)) < 0) {
        log_err("Could not use /proc/sysrq-trigger: %s", strerror(errno));
    }
    if (fd >= 0) {
        close(fd);
    }
}

static void stop_kernel(void)
{
    const char *action = env_option("panic_action");
    bool syncs = action != NULL && strncmp(action, "sync-", 5) == 0;
    const char *how = action == NULL ? "reboot" : syncs ? action + 5 : action;
    bool off = strcmp(how, "off") == 0;

    log_crit("%s system | action=%s", off ? "Powering off" : "Rebooting", action != NULL ? action : "reboot");
    if (syncs) {
        sync();
    }
    sysrq(off ? 'o' : strcmp(how, "crash") == 0 ? 'c' : 'b');
    if (off) { /* sysrq only queues the request */
        reboot(RB_POWER_OFF);
    }
    reboot(RB_AUTOBOOT);
}

_Noreturn void node_panic(const char *origin)
{
    pid_t parent = getppid();
    pid_t sbd = sbd_pid();

    log_crit("Panicking because of %s", origin);
    if (sbd > 1) {
        log_crit("Signaling sbd[%d] to panic", (int)sbd);
        if (kill(sbd, SIGKILL) == 0) {
            daemon_exit(parent > 1 ? CRM_EX_PANIC : CRM_EX_FATAL);
        }
    }
    if (geteuid() == 0) {
        stop_kernel();
        daemon_exit(parent > 1 ? CRM_EX_PANIC : CRM_EX_FATAL);
    }
    if (parent == 1) {
        pid_t launcher = process_find("pacemakerd");

        if (launcher > 1) {
            kill(launcher, SIGQUIT);
        }
    }
    daemon_exit(CRM_EX_PANIC);
}

_Noreturn void node_reset(const char *origin)
{
    log_crit("Resetting this node because of %s", origin);
    stop_kernel();
    node_panic(origin);
}
