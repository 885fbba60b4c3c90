/* What PCMK_panic_action asks of the kernel. The source is compiled here with every call that reaches the
 * machine or another process replaced by a mock. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/reboot.h>
#include <unistd.h>
#include <glib.h>

static char calls[128];

static int note(const char *call)
{
    g_strlcat(calls, call, sizeof(calls));
    return 0;
}

static ssize_t mock_write(const char *text, size_t size)
{
    const char key[] = {text[0], ' ', '\0'};

    note(key);
    return (ssize_t)size;
}

#define open(path, flags) note(strcmp(path, "/proc/sysrq-trigger") == 0 ? "sysrq " : "other file ")
#define write(fd, text, size) mock_write(text, size)
#define close(fd) note("")
#define sync() note("sync ")
#define reboot(how) note((how) == RB_POWER_OFF ? "off " : "reboot ")
#define kill(pid, signal) note("kill ")
#include "lib/common/daemon/watchdog.c" /* NOLINT(bugprone-suspicious-include) */

static void expect(const char *action, const char *expected)
{
    calls[0] = '\0';
    if (action != NULL) {
        setenv("PCMK_panic_action", action, 1);
    } else {
        unsetenv("PCMK_panic_action");
    }
    stop_kernel();
    assert_string_equal(calls, expected);
}

static void test_actions(void **state)
{
    expect(NULL, "sysrq b reboot ");
    expect("nonsense", "sysrq b reboot ");
    expect("sync-reboot", "sync sysrq b reboot ");
    expect("crash", "sysrq c reboot ");
    expect("sync-crash", "sync sysrq c reboot ");
    /* a node that cannot be powered off must not go on running */
    expect("off", "sysrq o off reboot ");
    expect("sync-off", "sync sysrq o off reboot ");
}

static void test_disks(void **state)
{
    static const struct {
        const char *devices, *options;
        bool has_disk;
    } cases[] = {
        {"", "", false},           {" ;", "-R -v", false},       {"", "-n node-d", false},
        {"/dev/a", "", true},      {";/dev/a;/dev/b", "", true}, {"", "-d /dev/a", true},
        {"", "-W -d/dev/a", true}, {"", "-Wd /dev/a", true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        setenv("SBD_DEVICE", cases[i].devices, 1);
        setenv("SBD_OPTS", cases[i].options, 1);
        assert_int_equal(sbd_has_disk(), cases[i].has_disk);
    }
}

static void test_watch_and_timeout(void **state)
{
    static const struct {
        const char *pacemaker, *options;
        long long timeout_ms; /* 0: it does not watch Pacemaker */
    } cases[] = {
        {"", "", 7000},
        {" yes", "-R", 7000},
        {"no", "", 0},
        {"maybe", "", 0},
        {"no", "-P", 7000},
        {"no", "-WP", 7000},
        {"yes", "-PP", 0},
        {"yes", "-P -v -P", 0},
        {"no", "-PPP", 7000},
        {"no", "-w /dev/PCI", 0},
        {"no", "-nPeter", 0},
        {"no", "-n -P", 0},
        {"no", "-n 'a -P'", 0},
        {"yes", "-P -p /run/P", 7000},
        {"yes", "-1 30", 30000},
        {"yes", "-v130", 30000},
        {"yes", "-1 30 -d /dev/a", 7000},
        {"yes", "-1", 7000},
    };

    unsetenv("SBD_DEVICE");
    setenv("SBD_WATCHDOG_TIMEOUT", "7", 1);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        setenv("SBD_PACEMAKER", cases[i].pacemaker, 1);
        setenv("SBD_OPTS", cases[i].options, 1);
        assert_int_equal(sbd_watches_pacemaker() ? watchdog_timeout_ms() : 0, cases[i].timeout_ms);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_actions), cmocka_unit_test(test_disks),
                                       cmocka_unit_test(test_watch_and_timeout)};

    unsetenv("HA_panic_action");
    return cmocka_run_group_tests_name("panic", tests, NULL, NULL);
}
