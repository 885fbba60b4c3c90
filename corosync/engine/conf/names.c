/*
 * Resolving host names in threads (names.h). One table, one lock; a thread takes the next name that is asked
 * for until there is none.
 */
#include "config.h"

#include "corosync/engine/conf/names.h"

#include <arpa/inet.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "corosync/engine/conf/deadline.h"

#define THREADS_MAX 16

enum name_state {
    NAME_IDLE,
    NAME_ASKED,
    NAME_BUSY,                          /* a thread waits for the answer */
    NAME_ANSWERED,
    NAME_FAILED,
};

struct name {
    struct name *next;
    enum net_ip_version version;
    enum name_state state;
    bool wanted;                        /* in the configuration being read */
    bool kept;                          /* its old address was used */
    struct net_addr addr;               /* the last one known, none at first */
    char text[];
};

static struct {
    pthread_mutex_t lock;
    pthread_cond_t answered;
    struct name *names;
    struct name *missing;               /* that the last reading found no address for */
    unsigned threads;
    bool answering;                     /* nothing may block */
} table = {.lock = PTHREAD_MUTEX_INITIALIZER, .answered = PTHREAD_COND_INITIALIZER};

static bool is_numeric(const char *name)
{
    struct in6_addr bytes;

    return inet_pton(AF_INET, name, &bytes) == 1 || inet_pton(AF_INET6, name, &bytes) == 1;
}

/* A mistyped address never resolves. */
static bool may_be_host_name(const char *text)
{
    return text[strspn(text, "0123456789.")] != '\0' && strpbrk(text, ": /") == NULL;
}

/* NULL = out of memory */
static struct name *find_or_add(const char *text, enum net_ip_version version)
{
    size_t size = strlen(text) + 1;
    struct name *name;

    for (name = table.names; name != NULL; name = name->next) {
        if (name->version == version && strcmp(name->text, text) == 0) {
            return name;
        }
    }
    name = calloc(1, sizeof(*name) + size);
    if (name != NULL) {
        memcpy(name->text, text, size);
        name->version = version;
        name->next = table.names;
        table.names = name;
    }
    return name;
}

static int answer(const char *text, enum net_ip_version version, struct net_addr *addr)
{
    struct name *name;
    int result = -1;

    pthread_mutex_lock(&table.lock);
    name = find_or_add(text, version);
    if (name != NULL && net_addr_set(&name->addr)) {
        *addr = name->addr;
        name->kept = name->state != NAME_ANSWERED;
        result = 0;
    } else if (name != NULL && may_be_host_name(text)) {
        name->wanted = true;
        table.missing = name;
    }
    pthread_mutex_unlock(&table.lock);
    return result;
}

int names_resolve(const char *text, enum net_ip_version version, struct net_addr *addr)
{
    struct name *name;
    int result;

    if (is_numeric(text)) {
        return net_addr_resolve(text, version, addr);
    }
    if (table.answering) {
        return answer(text, version, addr);
    }
    result = net_addr_resolve(text, version, addr);
    pthread_mutex_lock(&table.lock);
    name = find_or_add(text, version);
    if (name != NULL && result == 0) {
        name->addr = *addr;
    } else if (may_be_host_name(text)) {
        table.missing = name;
    }
    pthread_mutex_unlock(&table.lock);
    return result;
}

static struct name *next_in(enum name_state state)
{
    struct name *name = table.names;

    while (name != NULL && name->state != state) {
        name = name->next;
    }
    return name;
}

static void *resolve_names(void *unused)
{
    struct name *name;

    pthread_mutex_lock(&table.lock);
    while ((name = next_in(NAME_ASKED)) != NULL) {
        struct net_addr addr;
        int result;

        /* a busy name is not freed */
        name->state = NAME_BUSY;
        pthread_mutex_unlock(&table.lock);
        result = net_addr_resolve(name->text, name->version, &addr);
        pthread_mutex_lock(&table.lock);
        name->state = result == 0 ? NAME_ANSWERED : NAME_FAILED;
        if (result == 0) {
            name->addr = addr;
        }
        pthread_cond_signal(&table.answered);
    }
    table.threads--;
    pthread_mutex_unlock(&table.lock);
    return unused;
}

static void start_thread(void)
{
    pthread_attr_t attr;
    pthread_t thread;

    if (table.threads == THREADS_MAX || pthread_attr_init(&attr) != 0) {
        return;
    }
    (void)pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
    if (pthread_create(&thread, &attr, resolve_names, NULL) == 0) {
        table.threads++;
    }
    pthread_attr_destroy(&attr);
}

void names_begin(void)
{
    table.missing = NULL;
    pthread_mutex_lock(&table.lock);
    for (struct name *name = table.names; name != NULL; name = name->next) {
        name->wanted = name->kept = false;
        if (name->state != NAME_BUSY) {
            name->state = NAME_IDLE;
        }
    }
    pthread_mutex_unlock(&table.lock);
}

void names_ask(const char *text, enum net_ip_version version)
{
    struct name *name;

    if (is_numeric(text)) {
        return;
    }
    pthread_mutex_lock(&table.lock);
    name = find_or_add(text, version);
    if (name != NULL) {
        name->wanted = true;
    }
    if (name != NULL && name->state == NAME_IDLE) {
        name->state = NAME_ASKED;
        start_thread();
    }
    pthread_mutex_unlock(&table.lock);
}

static bool all_answered(bool only_new)
{
    for (const struct name *name = table.names; name != NULL; name = name->next) {
        bool is_open = name->wanted && (name->state == NAME_ASKED || name->state == NAME_BUSY);

        if (is_open && !(only_new && net_addr_set(&name->addr))) {
            return false;
        }
    }
    return true;
}

void names_wait(uint32_t limit_ms)
{
    struct timespec until = deadline_after_ms(limit_ms);

    pthread_mutex_lock(&table.lock);
    while (!all_answered(false) &&
           pthread_cond_clockwait(&table.answered, &table.lock, CLOCK_MONOTONIC, &until) != ETIMEDOUT) {
    }
    pthread_mutex_unlock(&table.lock);
    table.missing = NULL;
    table.answering = true;
}

void names_wait_for_new(void)
{
    pthread_mutex_lock(&table.lock);
    while (!all_answered(true) && table.threads > 0) {
        pthread_cond_wait(&table.answered, &table.lock);
    }
    pthread_mutex_unlock(&table.lock);
}

void names_end(char *kept, size_t size)
{
    struct name **link = &table.names;
    size_t used = 0;

    kept[0] = '\0';
    table.answering = false;
    pthread_mutex_lock(&table.lock);
    while (*link != NULL) {
        struct name *name = *link;

        if (name->kept && used < size) {
            used += (size_t)snprintf(kept + used, size - used, "%s%s", used > 0 ? " " : "", name->text);
        }
        if (name->wanted || name->state == NAME_BUSY) {
            link = &name->next;
        } else {
            *link = name->next;
            free(name);
        }
    }
    pthread_mutex_unlock(&table.lock);
}

const char *names_missing(void)
{
    return table.missing != NULL ? table.missing->text : NULL;
}

enum names_progress names_poll_missing(void)
{
    struct name *name = table.missing;
    enum names_progress progress = NAMES_PENDING;

    pthread_mutex_lock(&table.lock);
    if (net_addr_set(&name->addr)) {
        progress = NAMES_RESOLVED;
    } else if (name->state == NAME_FAILED) {
        progress = NAMES_FAILED;
    } else if (name->state != NAME_BUSY) {
        name->state = NAME_ASKED;
        start_thread();
    }
    pthread_mutex_unlock(&table.lock);
    return progress;
}
