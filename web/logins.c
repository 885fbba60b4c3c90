/* The keeper's sessions: a password opens one, and it lasts while the account stays as it was. */
#include "config.h"
#include "web/web.h"

#include <gnutls/crypto.h>
#include <shadow.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/common/daemon/accounts.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"

#define PAM_SERVICE_NAME "quorate-web"
#define MAX_LOGINS 4u    /* passwords checked at a time: PAM waits after a wrong one */
#define MAX_CHECKS 8u    /* accounts checked at a time */
#define CHECK_SECONDS 15 /* an account is checked again after this time */
#define TRUST_SECONDS 50 /* without a check that has passed, its sessions end after this time */
#define TICK_SECONDS 5
#define DIGEST_SIZE 65 /* SHA-256, hexadecimal */

struct account {
    char *user;
    char shadow[DIGEST_SIZE]; /* digest of its entry in the shadow file at the login */
};

struct session {
    struct account account;
    int64_t until, checked; /* monotonic µs */
    bool checking, refused;
};

/* In memory that is shared with the process that asks PAM. */
struct login {
    struct account account;
    int answer; /* descriptor */
};

static GHashTable *sessions; /* token: struct session */
static unsigned logins, checks;
static int server;
static guint timer;

static struct account account_copy(const struct account *account)
{
    struct account copy = *account;

    copy.user = g_strdup(account->user);
    return copy;
}

static void account_clear(struct account *account)
{
    g_free(account->user);
}

static bool same_account(const struct account *a, const struct account *b)
{
    return strcmp(a->user, b->user) == 0 && strcmp(a->shadow, b->shadow) == 0;
}

static void session_free(void *data)
{
    account_clear(&((struct session *)data)->account);
    g_free(data);
}

static int64_t seconds_since(int64_t time)
{
    return (g_get_monotonic_time() - time) / G_USEC_PER_SEC;
}

static bool is_over(const struct session *session)
{
    return session->refused || session->until < g_get_monotonic_time() ||
           seconds_since(session->checked) >= TRUST_SECONDS;
}

/* The account or its password, by the dates of shadow(5). An empty field is -1. */
static bool has_expired(const struct spwd *entry)
{
    int64_t today = g_get_real_time() / G_TIME_SPAN_DAY;
    bool account_ended = entry->sp_expire >= 0 && today >= entry->sp_expire;
    bool change_demanded = entry->sp_lstchg == 0;
    bool too_old = entry->sp_lstchg > 0 && entry->sp_max >= 0 && today - entry->sp_lstchg > entry->sp_max;

    return account_ended || change_demanded || too_old;
}

/* PAM can judge an account only with its password, and passwords are not kept. So a session lasts while the
 * shadow entry says what it said when PAM accepted the login. A lock by passwd -l changes that, and so do a
 * new password and an expiry. */
static void digest_shadow(const char *user, char digest[DIGEST_SIZE])
{
    const struct spwd *entry = getspnam(user);
    const char *stored = entry != NULL && entry->sp_pwdp != NULL ? entry->sp_pwdp : "";
    g_autofree char *state = g_strdup_printf("%s:%d", stored, entry != NULL && has_expired(entry));
    g_autofree char *text = g_compute_checksum_for_string(G_CHECKSUM_SHA256, state, -1);

    g_strlcpy(digest, text, DIGEST_SIZE);
}

/* ---- accounts that are logged in ---- */

/* In a process of its own. */
static bool is_as_it_was(const struct account *account)
{
    char now[DIGEST_SIZE];

    alarm(TRUST_SECONDS - CHECK_SECONDS);
    digest_shadow(account->user, now);
    return strcmp(now, account->shadow) == 0 && account_is_member(account->user);
}

static gboolean look_after_sessions(gpointer unused);

static void account_checked(GPid pid, gint status, gpointer data)
{
    g_autofree struct account *account = data;
    bool passed = WIFEXITED(status) && WEXITSTATUS(status) == 0;
    GHashTableIter all;
    struct session *session;

    if (!passed) {
        log_notice("Logging out %s: the account is locked, has expired, has another password, has left "
                   "the group " DAEMON_GROUP ", or could not be checked",
                   account->user);
    }
    g_hash_table_iter_init(&all, sessions);
    while (g_hash_table_iter_next(&all, NULL, (gpointer *)&session)) {
        if (session->checking && same_account(&session->account, account)) {
            session->refused = !passed || is_over(session);
            session->checked = g_get_monotonic_time();
            session->checking = false;
        }
    }
    account_clear(account);
    checks--;
    look_after_sessions(NULL);
}

/* One check serves all sessions of an account. */
static void check_account(const struct account *account)
{
    pid_t pid = process_fork();
    struct account *copy;
    GHashTableIter all;
    struct session *session;

    if (pid == 0) {
        process_drop_sockets(-1);
        _exit(is_as_it_was(account) ? 0 : 1);
    }
    if (pid < 0) {
        return;
    }
    g_hash_table_iter_init(&all, sessions);
    while (g_hash_table_iter_next(&all, NULL, (gpointer *)&session)) {
        session->checking = session->checking || same_account(&session->account, account);
    }
    copy = g_new(struct account, 1);
    *copy = account_copy(account);
    checks++;
    g_child_watch_add(pid, account_checked, copy);
}

/* A session that is over is forgotten once the server has been told. */
static gboolean look_after_sessions(gpointer unused)
{
    GHashTableIter all;
    const char *token;
    const struct session *session;

    g_hash_table_iter_init(&all, sessions);
    while (g_hash_table_iter_next(&all, (gpointer *)&token, (gpointer *)&session)) {
        if (is_over(session)) {
            if (send(server, token, TOKEN_LENGTH, MSG_DONTWAIT | MSG_NOSIGNAL) > 0) {
                g_hash_table_iter_remove(&all);
            }
        } else if (!session->checking && checks < MAX_CHECKS &&
                   seconds_since(session->checked) >= CHECK_SECONDS) {
            check_account(&session->account);
        }
    }
    return G_SOURCE_CONTINUE;
}

/* ---- passwords ---- */

/* In a process of its own. PAM is not asked about other users than members, or the time of the answer would
 * confirm the password of any local account. They wait as pam_unix makes a wrong password wait. */
static enum login_result check_password(struct account *account, const char *password, const char *address)
{
    if (!account_is_member(account->user)) {
        g_usleep((gulong)g_random_int_range(3 * G_USEC_PER_SEC / 2, 5 * G_USEC_PER_SEC / 2));
        return LOGIN_NOT_MEMBER;
    }
    digest_shadow(account->user, account->shadow);
    return account_has_password(PAM_SERVICE_NAME, account->user, password, address) ? LOGIN_OK : LOGIN_WRONG;
}

static char *new_token(void)
{
    unsigned char secret[TOKEN_LENGTH / 2];
    char *token = g_malloc(TOKEN_LENGTH + 1);

    if (gnutls_rnd(GNUTLS_RND_KEY, secret, sizeof(secret)) != 0) {
        abort();
    }
    for (size_t i = 0; i < sizeof(secret); i++) {
        snprintf(token + 2 * i, 3, "%02x", secret[i]);
    }
    return token;
}

static void open_session(const struct account *account, GString *answer)
{
    struct session *session = g_new0(struct session, 1);
    char *token = new_token();

    session->account = account_copy(account);
    session->checked = g_get_monotonic_time();
    session->until = session->checked + (int64_t)SESSION_SECONDS * G_USEC_PER_SEC;
    g_string_append(answer, token);
    g_hash_table_insert(sessions, token, session);
}

static void tell_result(int answer, const char *user, const char *text)
{
    if (write(answer, text, strlen(text)) < 0) {
        log_info("Nobody waits for the login of %s", user);
    }
    close(answer);
}

static void login_free(struct login *login)
{
    account_clear(&login->account);
    munmap(login, sizeof(*login));
}

static void password_checked(GPid pid, gint status, gpointer data)
{
    struct login *login = data;
    enum login_result result = WIFEXITED(status) ? (enum login_result)WEXITSTATUS(status) : LOGIN_WRONG;
    g_autoptr(GString) answer = g_string_new(NULL);

    if (result == LOGIN_OK && g_hash_table_size(sessions) >= MAX_SESSIONS) {
        result = LOGIN_BUSY;
    }
    g_string_append_c(answer, (char)result);
    if (result == LOGIN_OK) {
        open_session(&login->account, answer);
    }
    log_notice("Login of %s: %s", login->account.user,
               result == LOGIN_OK           ? "welcome"
               : result == LOGIN_NOT_MEMBER ? "not a member of " DAEMON_GROUP
                                            : "refused");
    tell_result(login->answer, login->account.user, answer->str);
    login_free(login);
    logins--;
}

/* false: no process could be started for it. */
static bool start_login(const char *user, const char *password, const char *address, int answer)
{
    struct login *login =
        mmap(NULL, sizeof(*login), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pid_t pid;

    if (login == MAP_FAILED) {
        return false;
    }
    *login = (struct login){{.user = g_strdup(user)}, answer};
    pid = process_fork();
    if (pid == 0) {
        process_drop_sockets(-1);
        _exit(check_password(&login->account, password, address));
    }
    if (pid < 0) {
        login_free(login);
        return false;
    }
    /* it has pointers that the keeper follows, and commands run as other users */
    madvise(login, sizeof(*login), MADV_DONTFORK);
    logins++;
    g_child_watch_add(pid, password_checked, login);
    return true;
}

void login_begin(const char *user, const char *password, const char *address, int answer)
{
    if (logins >= MAX_LOGINS || !start_login(user, password, address, answer)) {
        tell_result(answer, user, (const char[]){LOGIN_BUSY, '\0'});
    }
}

void login_end(const char *token)
{
    g_hash_table_remove(sessions, token);
}

const char *login_user(const char *token)
{
    const struct session *session = g_hash_table_lookup(sessions, token);

    return session != NULL && !is_over(session) ? session->account.user : NULL;
}

void logins_start(int server_socket)
{
    server = server_socket;
    sessions = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, session_free);
    timer = g_timeout_add_seconds(TICK_SECONDS, look_after_sessions, NULL);
}

void logins_stop(void)
{
    g_source_remove(timer);
    g_hash_table_unref(sessions);
}
