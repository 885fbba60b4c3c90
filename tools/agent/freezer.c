/* Makes the service hang: its processes run no further, and only SIGKILL ends them.
 *
 * SIGSTOP would leave them frozen for ever if the tester were killed, and an agent's SIGCONT would undo it.
 * So a thread of the tester holds them as a debugger does. The kernel lets them go when that thread ends, for
 * whatever reason. */
#include "config.h"
#include "tools/agent/tester.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define FREEZE_ROUNDS 50
#define ROUND_US 5000

static GThread *holder;
static gint may_end;

/* Adds to held those threads of the process that were not in it. Returns whether all were in it before. */
static bool hold_threads(pid_t pid, GHashTable *held, int *error)
{
    g_autofree char *folder = g_strdup_printf("/proc/%d/task", (int)pid);
    g_autoptr(GDir) threads = g_dir_open(folder, 0, NULL);
    const char *name;
    bool was_held = true;

    while (threads != NULL && (name = g_dir_read_name(threads)) != NULL) {
        pid_t thread = (pid_t)strtol(name, NULL, 10);

        if (g_hash_table_contains(held, GINT_TO_POINTER(thread))) {
            continue;
        }
        was_held = false;
        if (ptrace(PTRACE_SEIZE, thread, NULL, NULL) < 0 ||
            ptrace(PTRACE_INTERRUPT, thread, NULL, NULL) < 0) {
            *error = errno;
        } else {
            g_hash_table_add(held, GINT_TO_POINTER(thread));
        }
    }
    return was_held;
}

/* A process may fork or end meanwhile, so this repeats until it finds nothing new. 0 or negative errno. */
static int hold_family(void)
{
    g_autoptr(GHashTable) held = g_hash_table_new(NULL, NULL);
    int error = EAGAIN;

    for (int round = 0; round < FREEZE_ROUNDS; round++) {
        g_autoptr(GArray) family = family_list();
        bool is_complete = true;

        for (guint i = 0; i < family->len; i++) {
            if (!hold_threads(g_array_index(family, struct member, i).pid, held, &error)) {
                is_complete = false;
            }
        }
        if (is_complete) {
            return 0;
        }
        g_usleep(ROUND_US);
    }
    return -error;
}

static gpointer hold(gpointer data)
{
    g_autoptr(GAsyncQueue) answers = data;
    int rc = hold_family();

    g_async_queue_push(answers, &rc);
    /* A process that was killed stays a zombie until its tracer has waited for it. */
    while (!g_atomic_int_get(&may_end)) {
        if (waitpid(-1, NULL, WNOHANG | __WALL | __WNOTHREAD) <= 0) {
            g_usleep(ROUND_US);
        }
    }
    return NULL;
}

int family_freeze(void)
{
    g_autoptr(GAsyncQueue) answers = g_async_queue_new();

    g_atomic_int_set(&may_end, FALSE);
    holder = g_thread_new("freezer", hold, g_async_queue_ref(answers));
    int rc = *(const int *)g_async_queue_pop(answers);

    if (rc < 0) {
        family_thaw();
    }
    return rc;
}

void family_thaw(void)
{
    if (holder != NULL) {
        g_atomic_int_set(&may_end, TRUE);
        (void)g_thread_join(g_steal_pointer(&holder));
    }
}
