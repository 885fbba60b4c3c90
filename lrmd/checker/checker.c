/* quorate-health-checker: makes the requests of an executor's health checks (checker.h). It is a process of
 * its own, so that no service's answer is parsed with root's rights. It ends with its standard input. */
#include "config.h"
#include "lrmd/checker/checker.h"

#include <curl/curl.h>
#include <errno.h>
#include <grp.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "lib/common/config/health_check.h"
#include "lib/common/text.h"

static constexpr size_t BODY_READ_MAX = 1024 * 1024; /* bytes; the status of a longer answer still counts */
static constexpr size_t REQUEST_MAX = HEALTH_URL_MAX + 64;
static constexpr uid_t NOBODY = 65534;

struct attempt {
    unsigned ticket;
    CURL *curl;
    struct curl_slist *addresses;
    bool is_tcp;
    bool has_socket, is_foreign;
    size_t body_read;
};

/* ---- the node's own addresses ---- */

static struct ifaddrs *interfaces; /* read at most once in each round of the main loop */

static bool is_loopback(const struct sockaddr *address)
{
    if (address->sa_family == AF_INET) {
        return ntohl(((const struct sockaddr_in *)address)->sin_addr.s_addr) >> IN_CLASSA_NSHIFT ==
               IN_LOOPBACKNET;
    }
    return address->sa_family == AF_INET6 &&
           IN6_IS_ADDR_LOOPBACK(&((const struct sockaddr_in6 *)address)->sin6_addr);
}

static bool is_same_host(const struct sockaddr *a, const struct sockaddr *b)
{
    if (a == nullptr || a->sa_family != b->sa_family) {
        return false;
    }
    if (a->sa_family == AF_INET) {
        return ((const struct sockaddr_in *)a)->sin_addr.s_addr ==
               ((const struct sockaddr_in *)b)->sin_addr.s_addr;
    }
    return a->sa_family == AF_INET6 && IN6_ARE_ADDR_EQUAL(&((const struct sockaddr_in6 *)a)->sin6_addr,
                                                          &((const struct sockaddr_in6 *)b)->sin6_addr);
}

/* 1, 0, or -1 if it cannot be found out. A bind() would prove nothing, since many clusters set
 * ip_nonlocal_bind. */
static int is_own(const struct sockaddr *address)
{
    if (is_loopback(address)) {
        return 1;
    }
    if (interfaces == nullptr && getifaddrs(&interfaces) < 0) {
        interfaces = nullptr;
        return -1;
    }
    for (const struct ifaddrs *one = interfaces; one != nullptr; one = one->ifa_next) {
        if (is_same_host(one->ifa_addr, address)) {
            return 1;
        }
    }
    return 0;
}

/* Every connection of libcurl begins here, however it has read the URL. */
static curl_socket_t open_socket(void *arg, curlsocktype, struct curl_sockaddr *to)
{
    struct attempt *attempt = arg;
    int own = is_own(&to->addr);
    int fd = own > 0 ? socket(to->family, to->socktype, to->protocol) : CURL_SOCKET_BAD;

    attempt->is_foreign = own == 0;
    attempt->has_socket = attempt->has_socket || fd != CURL_SOCKET_BAD;
    return fd;
}

/* ---- one attempt ---- */

static size_t discard(char *, size_t size, size_t count, void *arg)
{
    struct attempt *attempt = arg;

    attempt->body_read += size * count;
    return attempt->body_read <= BODY_READ_MAX ? size * count : 0;
}

static void set_target(struct attempt *attempt, GUri *uri)
{
    g_autofree char *url = g_uri_join(G_URI_FLAGS_ENCODED, attempt->is_tcp ? "http" : g_uri_get_scheme(uri),
                                      nullptr, g_uri_get_host(uri), g_uri_get_port(uri), g_uri_get_path(uri),
                                      g_uri_get_query(uri), nullptr);

    curl_easy_setopt(attempt->curl, CURLOPT_URL, url);
    curl_easy_setopt(attempt->curl, CURLOPT_CONNECT_ONLY, (long)attempt->is_tcp);
    if (g_uri_get_userinfo(uri) != nullptr) {
        g_auto(GStrv) parts = g_strsplit(g_uri_get_userinfo(uri), ":", 2);
        g_autofree char *user = g_uri_unescape_string(parts[0], nullptr);
        g_autofree char *password = parts[0] != nullptr ? g_uri_unescape_string(parts[1], nullptr) : nullptr;

        curl_easy_setopt(attempt->curl, CURLOPT_USERNAME, user);
        curl_easy_setopt(attempt->curl, CURLOPT_PASSWORD, password);
    }
    if (same_word(g_uri_get_host(uri), "localhost")) { /* no resolver is asked */
        g_autofree char *entry = g_strdup_printf("localhost:%d:127.0.0.1,[::1]", g_uri_get_port(uri));

        attempt->addresses = curl_slist_append(nullptr, entry);
        curl_easy_setopt(attempt->curl, CURLOPT_RESOLVE, attempt->addresses);
    }
}

/* The certificate is not verified: the peer is this node, and a certificate that expires must stop no
 * service. Each attempt has a connection of its own, as a new client would. */
static void set_manners(struct attempt *attempt, long limit_ms)
{
    CURL *curl = attempt->curl;

    curl_easy_setopt(curl, CURLOPT_PRIVATE, attempt);
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, attempt);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, attempt);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, limit_ms);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);
    curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
    curl_easy_setopt(curl, CURLOPT_CAINFO, (char *)nullptr);
    curl_easy_setopt(curl, CURLOPT_CAPATH, (char *)nullptr);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, CHECKER_NAME);
}

static void answer(struct attempt *attempt, enum check_outcome outcome, long status)
{
    printf("%u %d %ld\n", attempt->ticket, outcome, status);
    curl_easy_cleanup(attempt->curl);
    curl_slist_free_all(attempt->addresses);
    g_free(attempt);
}

static void begin(CURLM *multi, const char *request)
{
    g_auto(GStrv) words = g_strsplit(request, " ", 3);
    guint64 ticket = 0, limit_ms = 0;

    if (g_strv_length(words) != 3 ||
        !g_ascii_string_to_unsigned(words[0], 10, 1, UINT_MAX, &ticket, nullptr) ||
        !g_ascii_string_to_unsigned(words[1], 10, 1, INT32_MAX, &limit_ms, nullptr)) {
        return;
    }
    g_autoptr(GUri) uri = health_url_parse(words[2], nullptr);
    struct attempt *attempt = g_new(struct attempt, 1);

    *attempt =
        (struct attempt){.ticket = (unsigned)ticket, .curl = uri != nullptr ? curl_easy_init() : nullptr};
    if (attempt->curl != nullptr) {
        attempt->is_tcp = same_text(g_uri_get_scheme(uri), "tcp");
        set_target(attempt, uri);
        set_manners(attempt, (long)limit_ms);
    }
    if (attempt->curl == nullptr || curl_multi_add_handle(multi, attempt->curl) != CURLM_OK) {
        answer(attempt, CHECK_UNABLE, 0);
    }
}

static enum check_outcome outcome_of(const struct attempt *attempt, CURLcode code, long status)
{
    if (!attempt->has_socket) {
        return attempt->is_foreign ? CHECK_FOREIGN : CHECK_UNABLE;
    }
    /* Many servers end a body with a reset, or without closing TLS first, which libcurl calls an error. */
    bool has_ended_abruptly = code == CURLE_RECV_ERROR && status >= 200;

    switch (attempt->body_read > BODY_READ_MAX || has_ended_abruptly ? CURLE_OK : code) {
    case CURLE_OK:
        return attempt->is_tcp || (status >= 200 && status < 400) ? CHECK_PASSED : CHECK_BAD_STATUS;
    case CURLE_COULDNT_CONNECT: return CHECK_REFUSED;
    case CURLE_OPERATION_TIMEDOUT: return CHECK_SILENT;
    case CURLE_SSL_CONNECT_ERROR: return CHECK_NO_TLS;
    case CURLE_OUT_OF_MEMORY: return CHECK_UNABLE;
    default: return CHECK_BROKEN;
    }
}

static void answer_ended(CURLM *multi)
{
    int left = 0;

    for (const CURLMsg *msg; (msg = curl_multi_info_read(multi, &left)) != nullptr;) {
        char *own = nullptr;
        long status = 0;

        curl_easy_getinfo(msg->easy_handle, CURLINFO_PRIVATE, &own);
        curl_easy_getinfo(msg->easy_handle, CURLINFO_RESPONSE_CODE, &status);
        struct attempt *attempt = (void *)own;
        enum check_outcome outcome = outcome_of(attempt, msg->data.result, status);

        curl_multi_remove_handle(multi, attempt->curl);
        answer(attempt, outcome, status);
    }
}

/* ---- the process ---- */

/* False at the end of the input. */
static bool read_requests(CURLM *multi, GString *input)
{
    char buffer[16384];
    ssize_t n = read(STDIN_FILENO, buffer, sizeof(buffer));

    g_string_append_len(input, buffer, MAX(0, n));
    for (char *end; (end = memchr(input->str, '\n', input->len)) != nullptr;) {
        *end = '\0';
        begin(multi, input->str);
        g_string_erase(input, 0, end + 1 - input->str);
    }
    return (n > 0 || (n < 0 && errno == EINTR)) && input->len <= REQUEST_MAX;
}

static bool serve(CURLM *multi)
{
    g_autoptr(GString) input = g_string_new(nullptr);

    for (;;) {
        struct curl_waitfd requests = {.fd = STDIN_FILENO, .events = CURL_WAIT_POLLIN};
        int running = 0;

        if (curl_multi_poll(multi, &requests, 1, INT32_MAX, nullptr) != CURLM_OK) {
            return false;
        }
        /* libcurl does not pass on that the other end has closed */
        if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) > 0 &&
            !read_requests(multi, input)) {
            return true;
        }
        g_clear_pointer(&interfaces, freeifaddrs);
        if (curl_multi_perform(multi, &running) != CURLM_OK) {
            return false;
        }
        answer_ended(multi);
        if (fflush(stdout) != 0) {
            return false;
        }
    }
}

/* Not the daemons' user, who may change the CIB and so become root. Other processes of nobody must not read
 * the passwords in this one's memory. */
static bool drop_rights(void)
{
    (void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){});
    if (getuid() == 0 || geteuid() == 0) {
        const struct passwd *nobody = getpwnam("nobody");

        if (setgroups(0, nullptr) < 0 || setgid(nobody != nullptr ? nobody->pw_gid : NOBODY) < 0 ||
            setuid(nobody != nullptr ? nobody->pw_uid : NOBODY) < 0) {
            return false;
        }
    }
    return geteuid() != 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) == 0;
}

int main(int argc, char **)
{
    if (argc > 1) {
        fputs(CHECKER_NAME " is started by the executor, and takes no arguments\n", stderr);
        return 64;
    }
    if (!drop_rights()) {
        perror(CHECKER_NAME ": cannot give up root's rights");
        return 1;
    }
    signal(SIGPIPE, SIG_IGN);
    CURLM *multi = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK ? curl_multi_init() : nullptr;

    _exit(multi != nullptr && serve(multi) ? 0 : 1); /* the attempts under way end with their sockets */
}
