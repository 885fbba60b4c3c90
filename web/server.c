/* HTTPS: the page's files, login, and what the page asks of the cluster. Knows browsers, not the cluster.
 *
 *   GET  /, /NAME        files of the page
 *   GET  /session        four lines: the secret that a POST must bring as X-Session, user, host, version
 *   GET  /events         the cluster's state and changes (streams.c)
 *   GET  /metrics        for monitoring systems, which bring their token (Bearer) or a password (Basic)
 *   POST /login          body: USER newline PASSWORD
 *   POST /logout
 *   POST /run            body: COMMAND, a newline before each argument (commands.c) */
#include "config.h"
#include "web/web.h"

#include <arpa/inet.h>
#include <errno.h>
#include <glib-unix.h>
#include <gnutls/crypto.h>
#include <microhttpd.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/identity/identity.h"
#include "lib/common/log.h"
#include "lib/common/tls/tls_policy.h"

#define COOKIE "__Host-quorate"
#define MAX_CONNECTIONS 1000u
#define MAX_CONNECTIONS_OF_ONE 400u  /* of one address: there may be a proxy in between */
#define IDLE_SECONDS 30u
#define MAX_ANSWER (64u * 1024 * 1024)
#define MAX_FAILURES 10u             /* wrong passwords from one address ... */
#define FAILURES_SECONDS 300         /* ... in this time */

/* One request. While the keeper works on it the connection is suspended. */
struct request {
    struct MHD_Connection *connection;
    GString *body, *answer;
    int fd;                          /* the keeper's answer; -1 none awaited */
    guint watch;
    bool too_large, answered, wants_metrics;
    char *user;                      /* of a login */
    char *scraper;                   /* digest of the address, user and password of a request for /metrics */
};

struct session {
    char *user, *secret;
    int64_t until;
};

struct failures {
    unsigned n;
    int64_t until;
};

struct file {
    const char *type;
    char *text, *tag;
    gsize length;
};

static struct MHD_Daemon *daemon_;
static GHashTable *files, *sessions, *failures;
static GHashTable *scrapers;         /* digest: token of a session */
static int keeper;
static bool resumed;                 /* libmicrohttpd tells of what it has to do, but not of this */

void server_resume(struct MHD_Connection *connection)
{
    MHD_resume_connection(connection);
    resumed = true;
}

/* ---- answers ---- */

static enum MHD_Result answer_with(struct MHD_Connection *connection, unsigned status,
                                   struct MHD_Response *response)
{
    static const char *const headers[][2] = {
        {"Content-Security-Policy",
         "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
         "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"},
        {"X-Content-Type-Options", "nosniff"},
        {"X-Frame-Options", "DENY"},
        {"Referrer-Policy", "no-referrer"},
        {"Cross-Origin-Resource-Policy", "same-origin"},
    };
    enum MHD_Result done;

    for (size_t i = 0; i < G_N_ELEMENTS(headers); i++) {
        MHD_add_response_header(response, headers[i][0], headers[i][1]);
    }
    done = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return done;
}

static enum MHD_Result answer_text(struct MHD_Connection *connection, unsigned status, const char *text,
                                   size_t length, const char *cookie)
{
    struct MHD_Response *response =
        MHD_create_response_from_buffer(length, (void *)text, MHD_RESPMEM_MUST_COPY);

    MHD_add_response_header(response, "Content-Type", "text/plain; charset=utf-8");
    MHD_add_response_header(response, "Cache-Control", "no-store");
    if (cookie != NULL) {
        MHD_add_response_header(response, "Set-Cookie", cookie);
    }
    return answer_with(connection, status, response);
}

static enum MHD_Result answer(struct MHD_Connection *connection, unsigned status, const char *text)
{
    return answer_text(connection, status, text, strlen(text), NULL);
}

/* ---- files ---- */

static const char *type_of(const char *name)
{
    static const char *const types[][2] = {
        {".html", "text/html; charset=utf-8"}, {".css", "text/css; charset=utf-8"},
        {".js", "text/javascript; charset=utf-8"}, {".svg", "image/svg+xml"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(types); i++) {
        if (g_str_has_suffix(name, types[i][0])) {
            return types[i][1];
        }
    }
    return NULL;
}

static bool load_files(const char *folder)
{
    GError *error = NULL;
    GDir *all = g_dir_open(folder, 0, &error);
    const char *name;

    files = g_hash_table_new(g_str_hash, g_str_equal);
    while (all != NULL && error == NULL && (name = g_dir_read_name(all)) != NULL) {
        char *path = g_build_filename(folder, name, NULL);
        struct file *file = g_new0(struct file, 1);

        file->type = type_of(name);
        if (file->type != NULL && g_file_get_contents(path, &file->text, &file->length, &error)) {
            char *digest = g_compute_checksum_for_data(G_CHECKSUM_SHA256, (guchar *)file->text, file->length);

            file->tag = g_strdup_printf("\"%.32s\"", digest);
            g_free(digest);
            g_hash_table_insert(files, strcmp(name, "index.html") == 0 ? g_strdup("/")
                                                                       : g_strconcat("/", name, NULL), file);
        } else {
            g_free(file);
        }
        g_free(path);
    }
    if (all != NULL) {
        g_dir_close(all);
    }
    if (error != NULL) {
        log_err("Cannot read the page: %s", error->message);
        g_error_free(error);
        return false;
    }
    return true;
}

static enum MHD_Result answer_file(struct MHD_Connection *connection, const struct file *file)
{
    const char *known = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "If-None-Match");
    bool same = known != NULL && strcmp(known, file->tag) == 0;
    struct MHD_Response *response =
        MHD_create_response_from_buffer(same ? 0 : file->length, file->text, MHD_RESPMEM_PERSISTENT);

    MHD_add_response_header(response, "Content-Type", file->type);
    MHD_add_response_header(response, "Cache-Control", "no-cache");
    MHD_add_response_header(response, "ETag", file->tag);
    return answer_with(connection, same ? MHD_HTTP_NOT_MODIFIED : MHD_HTTP_OK, response);
}

/* ---- sessions ---- */

static void session_free(void *data)
{
    struct session *session = data;

    g_free(session->user);
    g_free(session->secret);
    g_free(session);
}

static const char *token_of(struct MHD_Connection *connection)
{
    return MHD_lookup_connection_value(connection, MHD_COOKIE_KIND, COOKIE);
}

static struct session *session_of(struct MHD_Connection *connection)
{
    const char *token = token_of(connection);
    struct session *session = token != NULL ? g_hash_table_lookup(sessions, token) : NULL;

    return session != NULL && session->until > g_get_monotonic_time() ? session : NULL;
}

static gboolean is_over(gpointer token, gpointer session, gpointer unused)
{
    if (((struct session *)session)->until > g_get_monotonic_time()) {
        return FALSE;
    }
    streams_close(token);
    return TRUE;
}

static gboolean is_forgotten(gpointer digest, gpointer token, gpointer unused)
{
    return !g_hash_table_contains(sessions, token);
}

static gboolean end_sessions(gpointer unused)
{
    g_hash_table_foreach_remove(sessions, is_over, NULL);
    g_hash_table_foreach_remove(scrapers, is_forgotten, NULL);
    return G_SOURCE_CONTINUE;
}

static gboolean session_withdrawn(gint fd, GIOCondition condition, gpointer unused)
{
    char token[TOKEN_LENGTH + 1] = "";
    ssize_t length = recv(fd, token, TOKEN_LENGTH, MSG_DONTWAIT);

    if (length > 0) {
        streams_close(token);
        g_hash_table_remove(sessions, token);
    }
    return length != 0;
}

/* A page of another site can make a browser send a request with our cookie, but not with this header. */
static bool is_from_page(struct MHD_Connection *connection, const struct session *session)
{
    const char *secret = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "X-Session");

    return secret != NULL && strlen(secret) == strlen(session->secret) &&
           gnutls_memcmp(secret, session->secret, strlen(secret)) == 0;
}

static char *peer_of(struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    const struct sockaddr *address = info->client_addr;
    char text[NI_MAXHOST] = "unknown";

    getnameinfo(address, address->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                                        : sizeof(struct sockaddr_in),
                text, sizeof(text), NULL, 0, NI_NUMERICHOST);
    return g_strdup(text);
}

/* ---- wrong passwords ---- */

static gboolean is_forgiven(gpointer address, gpointer data, gpointer now)
{
    return ((struct failures *)data)->until < *(int64_t *)now;
}

static bool may_try(const char *address)
{
    int64_t now = g_get_monotonic_time();
    const struct failures *of_this;

    g_hash_table_foreach_remove(failures, is_forgiven, &now);
    of_this = g_hash_table_lookup(failures, address);
    return of_this == NULL || of_this->n < MAX_FAILURES;
}

/* The keeper checks only a few passwords at a time, which bounds the table. */
static void count_failure(struct MHD_Connection *connection)
{
    g_autofree char *address = peer_of(connection);
    struct failures *of_this = g_hash_table_lookup(failures, address);

    if (of_this == NULL) {
        of_this = g_new0(struct failures, 1);
        g_hash_table_insert(failures, g_strdup(address), of_this);
    }
    if (++of_this->n == MAX_FAILURES) {
        log_warn("%s has given %u wrong passwords, and has to wait for %d s", address, MAX_FAILURES,
                 FAILURES_SECONDS);
    }
    of_this->until = g_get_monotonic_time() + FAILURES_SECONDS * G_USEC_PER_SEC;
}

/* ---- the keeper's answers ---- */

static gboolean keeper_answered(gint fd, GIOCondition condition, gpointer data)
{
    struct request *request = data;
    char text[65536];
    ssize_t length = read(fd, text, sizeof(text));

    if (length < 0 && (errno == EAGAIN || errno == EINTR)) {
        return G_SOURCE_CONTINUE;
    }
    if (length > 0 && request->answer->len + (size_t)length <= MAX_ANSWER) {
        g_string_append_len(request->answer, text, length);
        return G_SOURCE_CONTINUE;
    }
    if (length > 0) {
        g_string_assign(request->answer, "");
        g_string_append_len(request->answer, "\0" "75\nthe answer is too long", 27);
    }
    char verdict = request->answer->str[0];

    /* here, since a client that has hung up gets no answer */
    if (request->user != NULL && (verdict == LOGIN_WRONG || verdict == LOGIN_NOT_MEMBER)) {
        count_failure(request->connection);
    }
    close(fd);
    request->fd = -1;
    request->answered = true;
    server_resume(request->connection);
    return G_SOURCE_REMOVE;
}

static enum MHD_Result ask(struct request *request, const char *const *words)
{
    request->answered = false;
    request->fd = keeper_ask(keeper, words);
    if (request->fd < 0) {
        return answer(request->connection, MHD_HTTP_SERVICE_UNAVAILABLE, "Too much is going on: try again.");
    }
    if (request->answer == NULL) {
        request->answer = g_string_new(NULL);
    }
    g_string_truncate(request->answer, 0);
    request->watch = g_unix_fd_add(request->fd, G_IO_IN | G_IO_HUP, keeper_answered, request);
    MHD_suspend_connection(request->connection);
    return MHD_YES;
}

/* ---- metrics ---- */

static enum MHD_Result ask_for_password(struct MHD_Connection *connection)
{
    static char text[] = "Give the token in metrics-token, or the user and password of a member of "
                         DAEMON_GROUP ": see quorate-web(8).";
    struct MHD_Response *response =
        MHD_create_response_from_buffer(strlen(text), text, MHD_RESPMEM_PERSISTENT);
    enum MHD_Result done = MHD_queue_basic_auth_fail_response(connection, "quorate-web", response);

    MHD_destroy_response(response);
    return done;
}

/* The first request with a password logs in; later ones with the same use its session until that ends. They
 * get their answer without PAM, so they must come from the same address, and that must not have to wait. */
static enum MHD_Result scrape(struct request *request)
{
    char *password = NULL, *user = MHD_basic_auth_get_username_password(request->connection, &password);
    char *both = g_strdup_printf("%s\n%s", user != NULL ? user : "", password != NULL ? password : "");
    char *address = peer_of(request->connection);
    char *digest =
        g_compute_hmac_for_string(G_CHECKSUM_SHA256, (const guchar *)address, strlen(address), both, -1);
    const char *token = g_hash_table_lookup(scrapers, digest);
    enum MHD_Result result;

    if (user == NULL || password == NULL || strlen(both) > MAX_WORD) {
        result = ask_for_password(request->connection);
    } else if (!may_try(address)) {
        result = answer(request->connection, MHD_HTTP_TOO_MANY_REQUESTS, "Too many wrong passwords.");
    } else if (token != NULL && g_hash_table_contains(sessions, token)) {
        g_clear_pointer(&request->user, g_free);
        result = ask(request, (const char *[]){"run", token, "metrics", NULL});
    } else {
        request->user = g_strdup(user);
        request->scraper = g_strdup(digest);
        result = ask(request, (const char *[]){"login", user, password, address, NULL});
    }
    explicit_bzero(both, strlen(both));
    g_free(both);
    g_free(digest);
    g_free(address);
    MHD_free(user);
    MHD_free(password);
    return result;
}

static enum MHD_Result get_metrics(struct request *request)
{
    static const char scheme[] = "Bearer ";
    const char *given = MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, "Authorization");

    request->wants_metrics = true;
    if (given == NULL || g_ascii_strncasecmp(given, scheme, strlen(scheme)) != 0 ||
        strlen(given) > MAX_WORD) {
        return scrape(request);
    }
    return ask(request, (const char *[]){"metrics", given + strlen(scheme), NULL});
}

static enum MHD_Result finish_scrape(const struct request *request)
{
    const char *text = request->answer->str;
    const char *end = strlen(text) < request->answer->len ? text + strlen(text) + 1 : "no answer";
    bool good = g_str_has_prefix(end, "0\n");

    if (strcmp(end, WRONG_TOKEN) == 0) {
        return ask_for_password(request->connection);
    }
    return answer(request->connection, good ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE, good ? text : end);
}

/* ---- login ---- */

static enum MHD_Result log_in(struct request *request)
{
    char *address = peer_of(request->connection);
    char *password = strchr(request->body->str, '\n');
    enum MHD_Result result;

    if (MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, "X-Session") == NULL) {
        result = answer(request->connection, MHD_HTTP_FORBIDDEN, "Log in on this site's own page.");
    } else if (password == NULL || password == request->body->str ||
               strlen(request->body->str) != request->body->len || request->body->len > MAX_WORD) {
        result = answer(request->connection, MHD_HTTP_BAD_REQUEST, "Give a user and a password.");
    } else if (!may_try(address)) {
        result = answer(request->connection, MHD_HTTP_TOO_MANY_REQUESTS,
                        "Too many wrong passwords from your address: wait five minutes.");
    } else {
        request->user = g_strndup(request->body->str, (gsize)(password - request->body->str));
        result = ask(request, (const char *[]){"login", request->user, password + 1, address, NULL});
        explicit_bzero(request->body->str, request->body->len);
    }
    g_free(address);
    return result;
}

static void open_session(const char *user, const char *token)
{
    struct session *session = g_new0(struct session, 1);
    unsigned char secret[16];

    if (gnutls_rnd(GNUTLS_RND_KEY, secret, sizeof(secret)) != 0) {
        g_error("no random numbers");
    }
    session->user = g_strdup(user);
    session->secret = g_compute_checksum_for_data(G_CHECKSUM_SHA256, secret, sizeof(secret));
    session->until = g_get_monotonic_time() + (int64_t)SESSION_SECONDS * G_USEC_PER_SEC;
    g_hash_table_replace(sessions, g_strdup(token), session);
}

static void end_session(const char *token)
{
    int fd = keeper_ask(keeper, (const char *[]){"logout", token, NULL});

    if (fd >= 0) {
        close(fd);
    }
    streams_close(token);
    g_hash_table_remove(sessions, token);
}

static enum MHD_Result welcome(struct request *request, const char *token)
{
    char *cookie;
    enum MHD_Result result;

    open_session(request->user, token);
    if (request->scraper != NULL) {
        g_hash_table_replace(scrapers, g_strdup(request->scraper), g_strdup(token));
        return scrape(request);
    }
    /* The tabs of a browser share one cookie. No logout could reach the session whose cookie is replaced. */
    if (session_of(request->connection) != NULL) {
        end_session(token_of(request->connection));
    }
    cookie = g_strdup_printf(COOKIE "=%s; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=%d", token,
                             SESSION_SECONDS);
    result = answer_text(request->connection, MHD_HTTP_OK, "", 0, cookie);
    g_free(cookie);
    return result;
}

static enum MHD_Result finish_login(struct request *request)
{
    const GString *said = request->answer;

    if (said->len == 1 + TOKEN_LENGTH && said->str[0] == LOGIN_OK) {
        return welcome(request, said->str + 1);
    }
    if (said->len == 0 || said->str[0] == LOGIN_BUSY) {
        return answer(request->connection, MHD_HTTP_SERVICE_UNAVAILABLE, "Too many log in now: try again.");
    }
    return answer(request->connection, MHD_HTTP_UNAUTHORIZED, "Wrong user or password.");
}

static enum MHD_Result log_out(struct request *request)
{
    end_session(token_of(request->connection));
    return answer_text(request->connection, MHD_HTTP_OK, "", 0,
                       COOKIE "=; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=0");
}

/* ---- requests ---- */

static enum MHD_Result run(struct request *request)
{
    const char *words[MAX_WORDS + 1] = {"run", token_of(request->connection)};
    char **lines = g_strsplit(request->body->str, "\n", MAX_WORDS - 2);
    enum MHD_Result result;

    for (unsigned i = 0; lines[i] != NULL; i++) {
        words[i + 2] = lines[i];
    }
    result = ask(request, words);
    g_strfreev(lines);
    return result;
}

static enum MHD_Result tell_session(struct MHD_Connection *connection, const struct session *session)
{
    char host[256] = "";
    char *text;
    enum MHD_Result result;

    gethostname(host, sizeof(host) - 1);
    text = g_strdup_printf("%s\n%s\n%s\n%s", session->secret, session->user, host, quorate_identity);
    result = answer(connection, MHD_HTTP_OK, text);
    g_free(text);
    return result;
}

static enum MHD_Result stream(struct MHD_Connection *connection, const struct session *session)
{
    struct MHD_Response *response = stream_open(connection, session->user, token_of(connection));

    MHD_add_response_header(response, "Content-Type", "text/event-stream; charset=utf-8");
    MHD_add_response_header(response, "Cache-Control", "no-store");
    return answer_with(connection, MHD_HTTP_OK, response);
}

static enum MHD_Result get(struct request *request, const char *path)
{
    struct MHD_Connection *connection = request->connection;
    const struct session *session = session_of(connection);
    const struct file *file = g_hash_table_lookup(files, path);

    if (file != NULL) {
        return answer_file(connection, file);
    }
    if (strcmp(path, "/metrics") == 0) {
        return get_metrics(request);
    }
    if (strcmp(path, "/session") != 0 && strcmp(path, "/events") != 0) {
        return answer(connection, MHD_HTTP_NOT_FOUND, "There is no such page.");
    }
    if (session == NULL) {
        return answer(connection, MHD_HTTP_UNAUTHORIZED, "Log in first.");
    }
    return strcmp(path, "/events") == 0 ? stream(connection, session) : tell_session(connection, session);
}

static enum MHD_Result post(struct request *request, const char *path)
{
    const struct session *session = session_of(request->connection);

    if (request->too_large) {
        return answer(request->connection, MHD_HTTP_CONTENT_TOO_LARGE, "The request is too long.");
    }
    if (strcmp(path, "/login") == 0) {
        return log_in(request);
    }
    if (strcmp(path, "/run") != 0 && strcmp(path, "/logout") != 0) {
        return answer(request->connection, MHD_HTTP_NOT_FOUND, "There is no such page.");
    }
    if (session == NULL) {
        return answer(request->connection, MHD_HTTP_UNAUTHORIZED, "Log in first.");
    }
    if (!is_from_page(request->connection, session)) {
        return answer(request->connection, MHD_HTTP_FORBIDDEN, "The request does not come from this page.");
    }
    return strcmp(path, "/run") == 0 ? run(request) : log_out(request);
}

static enum MHD_Result handle(void *unused, struct MHD_Connection *connection, const char *path,
                              const char *method, const char *version, const char *data, size_t *size,
                              void **context)
{
    struct request *request = *context;

    if (request == NULL) {
        request = g_new0(struct request, 1);
        request->connection = connection;
        request->fd = -1;
        request->body = g_string_new(NULL);
        *context = request;
        return MHD_YES;
    }
    if (*size > 0) {
        request->too_large = request->too_large || request->body->len + *size > MAX_REQUEST / 2;
        if (!request->too_large) {
            g_string_append_len(request->body, data, (gssize)*size);
        }
        *size = 0;
        return MHD_YES;
    }
    if (request->answered && request->user != NULL) {
        return finish_login(request);
    }
    if (request->answered) {
        return request->wants_metrics
                   ? finish_scrape(request)
                   : answer_text(connection, MHD_HTTP_OK, request->answer->str, request->answer->len, NULL);
    }
    if (strcmp(method, "GET") == 0) {
        return get(request, path);
    }
    if (strcmp(method, "POST") == 0) {
        return post(request, path);
    }
    return answer(connection, MHD_HTTP_METHOD_NOT_ALLOWED, "GET and POST only.");
}

static void completed(void *unused, struct MHD_Connection *connection, void **context,
                      enum MHD_RequestTerminationCode code)
{
    struct request *request = *context;

    if (request == NULL) {
        return;
    }
    if (request->fd >= 0) {
        g_source_remove(request->watch);
        close(request->fd);
    }
    g_string_free(request->body, TRUE);
    if (request->answer != NULL) {
        g_string_free(request->answer, TRUE);
    }
    g_free(request->user);
    g_free(request->scraper);
    g_free(request);
    *context = NULL;
}

/* ---- the server in the main loop ---- */

static gboolean prepare(GSource *source, gint *timeout)
{
    MHD_UNSIGNED_LONG_LONG wait;

    *timeout = MHD_get_timeout(daemon_, &wait) == MHD_YES ? (gint)MIN(wait, 60000u) : -1;
    return resumed || *timeout == 0;
}

static gboolean dispatch(GSource *source, GSourceFunc callback, gpointer data)
{
    resumed = false;
    MHD_run(daemon_);
    return G_SOURCE_CONTINUE;
}

static void attach(void)
{
    static GSourceFuncs functions = {.prepare = prepare, .dispatch = dispatch};
    GSource *source = g_source_new(&functions, sizeof(GSource));
    const union MHD_DaemonInfo *info = MHD_get_daemon_info(daemon_, MHD_DAEMON_INFO_EPOLL_FD);

    g_source_add_unix_fd(source, info->epoll_fd, G_IO_IN);
    g_source_attach(source, NULL);
    g_source_unref(source);
}

static int try_address(const struct addrinfo *address)
{
    int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), on = 1, off = 0;

    if (fd < 0) {
        return -1;
    }
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (address->ai_family == AF_INET6) {
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
    }
    if (bind(fd, address->ai_addr, address->ai_addrlen) == 0 && listen(fd, 128) == 0) {
        return fd;
    }
    close(fd);
    return -1;
}

/* IPv6 first: such a socket takes IPv4, too. */
int server_listen(const struct web_options *options)
{
    struct addrinfo hints = {.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM}, *all = NULL;
    char port[16];
    int fd = -1, rc;

    snprintf(port, sizeof(port), "%u", options->port);
    rc = getaddrinfo(options->address, port, &hints, &all);
    if (rc != 0) {
        log_err("Cannot use the address %s: %s", options->address, gai_strerror(rc));
        return -1;
    }
    for (int family = AF_INET6; fd < 0 && family != 0; family = family == AF_INET6 ? AF_INET : 0) {
        for (const struct addrinfo *a = all; a != NULL && fd < 0; a = a->ai_next) {
            fd = a->ai_family == family ? try_address(a) : -1;
        }
    }
    if (fd < 0) {
        log_err("Cannot listen on port %u of %s: %s", options->port,
                options->address != NULL ? options->address : "this machine", strerror(errno));
    }
    freeaddrinfo(all);
    return fd;
}

bool server_start(const struct web_options *options, int listener, int keeper_socket)
{
    keeper = keeper_socket;
    sessions = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, session_free);
    failures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    scrapers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    if (!load_files(options->pages)) {
        return false;
    }
    daemon_ = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_USE_TLS | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL, handle, NULL,
        MHD_OPTION_LISTEN_SOCKET, listener,
        MHD_OPTION_HTTPS_MEM_CERT, options->certificate,
        MHD_OPTION_HTTPS_MEM_KEY, options->key,
        MHD_OPTION_HTTPS_PRIORITIES, tls_web_priorities(),
        MHD_OPTION_CONNECTION_LIMIT, MAX_CONNECTIONS,
        MHD_OPTION_PER_IP_CONNECTION_LIMIT, MAX_CONNECTIONS_OF_ONE,
        MHD_OPTION_CONNECTION_TIMEOUT, IDLE_SECONDS,
        MHD_OPTION_NOTIFY_COMPLETED, completed, NULL,
        MHD_OPTION_STRICT_FOR_CLIENT, 1,
        MHD_OPTION_END);
    if (daemon_ == NULL) {
        log_err("Cannot start the HTTPS server: do certificate and key fit?");
        close(listener);
        return false;
    }
    attach();
    streams_start(keeper_socket);
    g_unix_fd_add(keeper_socket, G_IO_IN, session_withdrawn, NULL);
    g_timeout_add_seconds(60, end_sessions, NULL);
    return true;
}
