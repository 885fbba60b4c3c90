/* Makes the service hang: its processes run no further, and only SIGKILL ends them.
 *
 * SIGSTOP would leave them frozen for ever if the tester were killed, and an agent's SIGCONT would undo it.
 * So a thread of the tester holds them as a debugger does. The kernel lets them go when that thread ends, for
 * whatever reason.
 *
 * A killed process stays a zombie until its parent reaps it, and to an agent's "kill -0" a zombie is alive.
 * So a frozen parent runs on, one system call at a time, until it has reaped that child. It is not released,
 * and it handles no signal but SIGCHLD: a master must still hang after one of its workers was killed. */
#include "config.h"
#include "tools/agent/tester.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#define FREEZE_ROUNDS 50
#define ROUND_US 5000
#define SYSCALL_STOP (SIGTRAP | 0x80)
#define PENDING_MAX 64

struct thread {
    pid_t id, process;
    bool is_stopped;
    bool was_signalled; /* it would handle a signal other than SIGCHLD if it ran on */
};

/* Only the thread that holds a process can see who has sent it a signal, so the main thread asks it. */
struct question {
    pid_t pid;
    bool was_told_to_end;
};

static GThread *holder;
static GAsyncQueue *questions, *answers;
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
        if (ptrace(PTRACE_SEIZE, thread, NULL, (long)PTRACE_O_TRACESYSGOOD) < 0 ||
            ptrace(PTRACE_INTERRUPT, thread, NULL, NULL) < 0) {
            *error = errno;
        } else {
            struct thread *entry = g_new(struct thread, 1);

            *entry = (struct thread){.id = thread, .process = pid};
            g_hash_table_insert(held, GINT_TO_POINTER(thread), entry);
        }
    }
    return was_held;
}

/* A process may fork or end meanwhile, so this repeats until it finds nothing new. 0 or negative errno. */
static int hold_family(GHashTable *held)
{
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

/* The kernel sends the signal of PR_SET_PDEATHSIG in the name of the parent that has died. */
static bool is_from_family(GHashTable *held, pid_t pid, int signo)
{
    struct __ptrace_peeksiginfo_args range = {.flags = PTRACE_PEEKSIGINFO_SHARED, .nr = PENDING_MAX};
    siginfo_t pending[PENDING_MAX] = {0};
    long count = ptrace(PTRACE_PEEKSIGINFO, pid, &range, pending);

    for (long i = 0; i < count; i++) {
        if (pending[i].si_signo == signo) {
            return g_hash_table_contains(held, GINT_TO_POINTER(pending[i].si_pid));
        }
    }
    return false;
}

static bool was_told_to_end(GHashTable *held, pid_t pid)
{
    static const int signals[] = {SIGTERM, SIGINT, SIGQUIT};

    for (size_t i = 0; i < G_N_ELEMENTS(signals); i++) {
        if (family_has_pending(pid, signals[i]) && !is_from_family(held, pid, signals[i])) {
            return true;
        }
    }
    return false;
}

/* killed: the held processes that have ended. */
static bool may_reap(GHashTable *held, const GArray *killed, const struct thread *thread)
{
    for (guint i = 0; i < killed->len; i++) {
        if (family_parent_of_zombie(g_array_index(killed, pid_t, i)) == thread->process) {
            return !thread->was_signalled && !was_told_to_end(held, thread->process);
        }
    }
    return false;
}

/* Notes what waitpid() has reported of a thread. */
static void note_status(GHashTable *held, GArray *killed, struct thread *thread, int status)
{
    thread->is_stopped = WIFSTOPPED(status);
    if (!thread->is_stopped) {
        if (thread->id == thread->process) {
            g_array_append_val(killed, thread->process);
        }
        return;
    }
    int signo = WSTOPSIG(status);
    bool takes_signal = signo != SYSCALL_STOP && status >> 16 != PTRACE_EVENT_STOP;

    if (!takes_signal) {
        return;
    }
    if (signo == SIGCHLD && may_reap(held, killed, thread)) {
        thread->is_stopped = ptrace(PTRACE_SYSCALL, thread->id, NULL, (long)SIGCHLD) < 0;
        return;
    }
    thread->was_signalled = thread->was_signalled || signo != SIGCHLD;
    (void)kill(thread->process, signo); /* pending again, until the thaw */
}

static void let_parents_reap(GHashTable *held, GArray *killed)
{
    GHashTableIter threads;
    gpointer value;

    for (guint i = killed->len; i > 0; i--) {
        if (family_parent_of_zombie(g_array_index(killed, pid_t, i - 1)) == 0) {
            g_array_remove_index_fast(killed, i - 1);
        }
    }
    for (g_hash_table_iter_init(&threads, held); g_hash_table_iter_next(&threads, NULL, &value);) {
        struct thread *thread = value;

        if (thread->is_stopped && may_reap(held, killed, thread)) {
            thread->is_stopped = ptrace(PTRACE_SYSCALL, thread->id, NULL, NULL) < 0;
        }
    }
}

static gpointer hold(gpointer data)
{
    g_autoptr(GHashTable) held = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    g_autoptr(GArray) killed = g_array_new(FALSE, FALSE, sizeof(pid_t));
    int *rc = data;

    *rc = hold_family(held);
    g_async_queue_push(answers, rc);
    while (!g_atomic_int_get(&may_end)) {
        int status = 0;
        /* The parent can reap a process only after its tracer has waited for it. */
        pid_t id = waitpid(-1, &status, WNOHANG | __WALL | __WNOTHREAD);
        struct thread *thread = g_hash_table_lookup(held, GINT_TO_POINTER(id));

        if (thread != NULL) {
            note_status(held, killed, thread, status);
            continue;
        }
        let_parents_reap(held, killed);
        struct question *question = g_async_queue_timeout_pop(questions, ROUND_US);

        if (question != NULL) {
            question->was_told_to_end = was_told_to_end(held, question->pid);
            g_async_queue_push(answers, question);
        }
    }
    return NULL;
}

int family_freeze(void)
{
    int rc = 0;

    questions = g_async_queue_new();
    answers = g_async_queue_new();
    g_atomic_int_set(&may_end, FALSE);
    holder = g_thread_new("freezer", hold, &rc);
    (void)g_async_queue_pop(answers);
    if (rc < 0) {
        family_thaw();
    }
    return rc;
}

bool family_was_told_to_end(pid_t pid)
{
    struct question question = {.pid = pid};

    if (holder != NULL) {
        g_async_queue_push(questions, &question);
        (void)g_async_queue_pop(answers);
    }
    return question.was_told_to_end;
}

void family_thaw(void)
{
    if (holder != NULL) {
        g_atomic_int_set(&may_end, TRUE);
        (void)g_thread_join(g_steal_pointer(&holder));
        g_async_queue_unref(g_steal_pointer(&questions));
        g_async_queue_unref(g_steal_pointer(&answers));
    }
}
