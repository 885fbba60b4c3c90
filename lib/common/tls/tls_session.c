/* TLS sessions for remote nodes and the remote CIB (tls_session.h). */
#include "config.h"

#include "lib/common/tls/tls_session.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/tls/tls_keys.h"
#include "lib/common/tls/tls_library.h"
#include "lib/common/tls/tls_policy.h"

#define CIB_CREDENTIALS SYSCONFDIR "/pacemaker/cib-credentials"
#define DAY_S 86400
#define WARNING_DAYS 30

/* What a session owns. Of the credentials one is set. */
struct credentials {
    gnutls_certificate_credentials_t certificate;
    gnutls_psk_server_credentials_t key_server;
    gnutls_psk_client_credentials_t key_client;
    gnutls_anon_server_credentials_t anonymous_server;
    gnutls_anon_client_credentials_t anonymous_client;
    const char *method;    /* for messages */
    const char *exchanges; /* added to the priorities; NULL: none */
};

static bool is_server(enum tls_end end)
{
    return end == TLS_NODE_SERVER || end == TLS_CIB_SERVER;
}

/* ---- the environment ---- */

enum file { FILE_CA, FILE_CERT, FILE_KEY, FILE_CRL, FILE_COUNT };

static const char *const file_options[FILE_COUNT] = {"ca_file", "cert_file", "key_file", "crl_file"};

struct settings {
    bool client_names;
    const char *prefix;
    const char *paths[FILE_COUNT]; /* NULL: not set, or empty */
    unsigned count;                /* of those that are set */
    const char *missing;           /* the first option that certificates need and lack; NULL: none */
};

static struct settings read_variables(bool client_names)
{
    struct settings settings = {.client_names = client_names, .prefix = client_names ? "CIB_" : "PCMK_"};

    for (size_t i = 0; i < FILE_COUNT; i++) {
        g_autofree char *name = g_strconcat(settings.prefix, file_options[i], NULL);
        const char *path = client_names ? getenv(name) : env_option(file_options[i]);

        if (path != NULL && *path != '\0') {
            settings.paths[i] = path;
            settings.count++;
        } else if (i != FILE_CRL && settings.missing == NULL) {
            settings.missing = file_options[i];
        }
    }
    return settings;
}

/* An agent inherits the names of its daemon, and may set a client's names to reach another cluster. So those
 * come first, and the two sets are never mixed. */
static struct settings read_settings(enum tls_end end)
{
    struct settings of_client = read_variables(true);

    return end == TLS_CIB_CLIENT && of_client.count > 0 ? of_client : read_variables(false);
}

static bool has_only_client_key(const struct settings *settings)
{
    return settings->client_names && settings->count == 1 && settings->paths[FILE_KEY] != NULL;
}

static char *incomplete(const struct settings *settings, const char *consequence)
{
    return g_strdup_printf("The certificate settings are incomplete, because %s%s is not set: %s",
                           settings->prefix, settings->missing, consequence);
}

/* ---- credentials: these functions return the reason of a failure, or NULL ---- */

static char *unusable(const struct settings *settings, enum file file, const char *why)
{
    return g_strdup_printf("%s%s=%s cannot be used: %s", settings->prefix, file_options[file],
                           settings->paths[file], why);
}

static char *load_certificates(struct credentials *own, const struct settings *settings)
{
    const char *const *paths = settings->paths;
    int rc;

    own->method = "certificates";
    for (enum file file = FILE_CA; file < FILE_COUNT; file++) {
        bool is_file = paths[file] != NULL && !gnutls()->url_is_supported(paths[file]);

        if (is_file && access(paths[file], R_OK) < 0) {
            return unusable(settings, file, strerror(errno));
        }
    }
    if (gnutls()->certificate_allocate_credentials(&own->certificate) < 0) {
        return g_strdup(strerror(ENOMEM));
    }
    rc = gnutls()->certificate_set_x509_trust_file(own->certificate, paths[FILE_CA], GNUTLS_X509_FMT_PEM);
    if (rc <= 0) {
        return unusable(settings, FILE_CA, "it holds no certificate in PEM format");
    }
    if (paths[FILE_CRL] != NULL && gnutls()->certificate_set_x509_crl_file(own->certificate, paths[FILE_CRL],
                                                                           GNUTLS_X509_FMT_PEM) <= 0) {
        return unusable(settings, FILE_CRL, "it holds no revocation list in PEM format");
    }
    rc = gnutls()->certificate_set_x509_key_file2(own->certificate, paths[FILE_CERT], paths[FILE_KEY],
                                                  GNUTLS_X509_FMT_PEM, NULL, GNUTLS_PKCS_PLAIN);
    if (rc < 0) {
        return g_strdup_printf("Certificate %s with key %s cannot be used: %s", paths[FILE_CERT],
                               paths[FILE_KEY], gnutls()->strerror(rc));
    }
    (void)gnutls()->certificate_set_known_dh_params(own->certificate, GNUTLS_SEC_PARAM_MEDIUM);
    return NULL;
}

static int bounded(int bits, const char *min, const char *max)
{
    long least = min != NULL ? strtol(min, NULL, 10) : 0, most = max != NULL ? strtol(max, NULL, 10) : 0;
    long wanted = MAX(bits, least);

    return (int)MIN(wanted, most > 0 ? MIN(most, G_MAXINT) : G_MAXINT);
}

/* A well-known group of the wanted strength: generating one takes many seconds and gains nothing. */
static gnutls_sec_param_t dh_strength(void)
{
    int usual = (int)gnutls()->sec_param_to_pk_bits(GNUTLS_PK_DH, GNUTLS_SEC_PARAM_NORMAL);
    int bits = bounded(usual, env_option("dh_min_bits"), env_option("dh_max_bits"));

    return bits >= 3072 ? GNUTLS_SEC_PARAM_HIGH : GNUTLS_SEC_PARAM_MEDIUM;
}

/* All cluster nodes have the same key, so the name does not count. */
static int on_node_key(gnutls_session_t session, const char *username, gnutls_datum_t *datum)
{
    g_autofree char *reason = NULL;
    g_autoptr(GBytes) key = tls_node_key(&reason);

    (void)session;
    (void)username;
    if (key == NULL) {
        log_err("%s", reason);
        return -1;
    }
    datum->size = (unsigned)g_bytes_get_size(key);
    datum->data = gnutls()->allocate(datum->size);
    if (datum->data == NULL) {
        return -1;
    }
    memcpy(datum->data, g_bytes_get_data(key, NULL), datum->size);
    return 0;
}

static void use_shared_key(struct credentials *own)
{
    own->method = "a shared key";
    own->exchanges = "+DHE-PSK:+PSK";
}

/* path: a GnuTLS key file; NULL for the key of remote nodes. */
static char *load_server_keys(struct credentials *own, const char *path)
{
    char *fault = path != NULL ? tls_key_file_fault(path) : NULL;

    use_shared_key(own);
    if (fault != NULL) {
        return fault;
    }
    int rc = gnutls()->psk_allocate_server_credentials(&own->key_server);

    if (rc == 0 && path != NULL) {
        rc = gnutls()->psk_set_server_credentials_file(own->key_server, path);
    } else if (rc == 0) {
        gnutls()->psk_set_server_credentials_function(own->key_server, on_node_key);
    }
    rc = rc < 0 ? rc : gnutls()->psk_set_server_known_dh_params(own->key_server, dh_strength());
    return rc < 0 ? g_strdup(gnutls()->strerror(rc)) : NULL;
}

/* path: NULL for the key of remote nodes. */
static char *load_client_key(struct credentials *own, const char *identity, const char *path)
{
    char *reason = NULL;
    g_autoptr(GBytes) key = path != NULL ? tls_client_key(path, &reason) : tls_node_key(&reason);

    use_shared_key(own);
    if (key == NULL) {
        return reason;
    }
    gnutls_datum_t datum = {(unsigned char *)(uintptr_t)g_bytes_get_data(key, NULL),
                            (unsigned)g_bytes_get_size(key)};
    int rc = gnutls()->psk_allocate_client_credentials(&own->key_client);

    if (rc == 0) {
        rc = gnutls()->psk_set_client_credentials(own->key_client, identity, &datum, GNUTLS_PSK_KEY_RAW);
    }
    return rc < 0 ? g_strdup(gnutls()->strerror(rc)) : NULL;
}

static char *load_anonymous(struct credentials *own, bool server)
{
    int rc = server ? gnutls()->anon_allocate_server_credentials(&own->anonymous_server)
                    : gnutls()->anon_allocate_client_credentials(&own->anonymous_client);

    own->method = "anonymous TLS";
    own->exchanges = "+ANON-ECDH:+ANON-DH";
    if (rc == 0 && server) {
        rc = gnutls()->anon_set_server_known_dh_params(own->anonymous_server, GNUTLS_SEC_PARAM_MEDIUM);
    }
    return rc < 0 ? g_strdup(gnutls()->strerror(rc)) : NULL;
}

/* Incomplete settings leave a shared key in use, as upstream: refusing it would cut off remote nodes that
 * work. They never lead to anonymous TLS, where a password goes to whoever answers. */
static char *load_credentials(struct credentials *own, enum tls_end end, const char *user)
{
    struct settings settings = read_settings(end);

    if (settings.missing == NULL) {
        return load_certificates(own, &settings);
    }
    if (end == TLS_NODE_SERVER) {
        return load_server_keys(own, NULL);
    }
    if (end == TLS_NODE_CLIENT) {
        return load_client_key(own, "lrmd", NULL);
    }
    if (end == TLS_CIB_SERVER && access(CIB_CREDENTIALS, F_OK) == 0) {
        return load_server_keys(own, CIB_CREDENTIALS);
    }
    if (has_only_client_key(&settings)) {
        return load_client_key(own, user, settings.paths[FILE_KEY]);
    }
    if (settings.count > 0) {
        return incomplete(&settings, "anonymous TLS is not used instead");
    }
    return load_anonymous(own, is_server(end));
}

static void credentials_free(struct credentials *own)
{
    if (own->certificate != NULL) {
        gnutls()->certificate_free_credentials(own->certificate);
    }
    if (own->key_server != NULL) {
        gnutls()->psk_free_server_credentials(own->key_server);
    }
    if (own->key_client != NULL) {
        gnutls()->psk_free_client_credentials(own->key_client);
    }
    if (own->anonymous_server != NULL) {
        gnutls()->anon_free_server_credentials(own->anonymous_server);
    }
    if (own->anonymous_client != NULL) {
        gnutls()->anon_free_client_credentials(own->anonymous_client);
    }
    g_free(own);
}

/* ---- sessions ---- */

char *tls_session_priorities(const char *exchanges)
{
    const char *base = env_option("tls_priorities");

    if (base == NULL || base[0] == '\0') {
        base = tls_system_priorities();
    }
    return g_strjoin(":", base, exchanges, NULL);
}

static int set_credentials(gnutls_session_t session, const struct credentials *own, bool server)
{
    void *key = server ? (void *)own->key_server : (void *)own->key_client;
    void *anonymous = server ? (void *)own->anonymous_server : (void *)own->anonymous_client;

    if (own->certificate == NULL) {
        return key != NULL ? gnutls()->credentials_set(session, GNUTLS_CRD_PSK, key)
                           : gnutls()->credentials_set(session, GNUTLS_CRD_ANON, anonymous);
    }
    gnutls()->session_set_verify_cert(session, NULL, 0);
    if (server) {
        gnutls()->certificate_server_set_request(session, GNUTLS_CERT_REQUIRE);
        /* A client that is told the authorities withholds another one's certificate, and with it the reason
         * why it is refused. */
        gnutls()->certificate_send_x509_rdn_sequence(session, 1);
    }
    return gnutls()->credentials_set(session, GNUTLS_CRD_CERTIFICATE, own->certificate);
}

int tls_session_new(enum tls_end end, int fd, const char *user, gnutls_session_t *session, char **reason)
{
    struct credentials *own = g_new0(struct credentials, 1);
    unsigned side = is_server(end) ? GNUTLS_SERVER : GNUTLS_CLIENT | GNUTLS_FORCE_CLIENT_CERT;

    *session = NULL;
    *reason = load_credentials(own, end, user);
    if (*reason == NULL && gnutls()->init(session, side | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL) < 0) {
        *session = NULL;
        *reason = g_strdup(strerror(ENOMEM));
    }
    if (*reason != NULL) {
        credentials_free(own);
        return -ENOKEY;
    }
    g_autofree char *priorities = tls_session_priorities(own->exchanges);
    int rc = gnutls()->priority_set_direct(*session, priorities, NULL);

    gnutls()->session_set_ptr(*session, own);
    rc = rc < 0 ? rc : set_credentials(*session, own, is_server(end));
    if (rc < 0) {
        *reason = g_strdup_printf("TLS priorities '%s' are invalid: %s", priorities, gnutls()->strerror(rc));
        tls_session_free(*session);
        *session = NULL;
        return -EINVAL;
    }
    gnutls()->transport_set_int2(*session, fd, fd);
    return 0;
}

void tls_session_free(gnutls_session_t session)
{
    struct credentials *own = gnutls()->session_get_ptr(session);

    gnutls()->deinit(session);
    credentials_free(own);
}

GIOCondition tls_handshake_awaits(gnutls_session_t session, int result)
{
    if (result >= 0 || gnutls()->error_is_fatal(result)) {
        return 0;
    }
    return gnutls()->record_get_direction(session) == 1 ? G_IO_OUT : G_IO_IN;
}

int tls_server_check(enum tls_end end)
{
    g_autofree char *reason = NULL;
    gnutls_session_t session = NULL;
    int rc = tls_session_new(end, -1, NULL, &session, &reason);

    if (rc < 0) {
        log_err("%s", reason);
        return rc;
    }
    log_info("TLS clients are accepted with %s",
             ((const struct credentials *)gnutls()->session_get_ptr(session))->method);
    tls_session_free(session);
    return 0;
}

/* ---- reasons ---- */

/* The first row that fits is told: the dates of an unknown authority's certificate do not matter. */
static const struct fault {
    unsigned status;
    gnutls_alert_description_t alert;
    const char *text;
} faults[] = {
    {GNUTLS_CERT_SIGNER_NOT_FOUND, GNUTLS_A_UNKNOWN_CA, "is not from a trusted authority"},
    {GNUTLS_CERT_REVOKED, GNUTLS_A_CERTIFICATE_REVOKED, "is revoked"},
    {GNUTLS_CERT_EXPIRED, GNUTLS_A_CERTIFICATE_EXPIRED, "has expired"},
    {GNUTLS_CERT_NOT_ACTIVATED, GNUTLS_A_BAD_CERTIFICATE, "is not valid yet"},
    {GNUTLS_CERT_SIGNER_NOT_CA, GNUTLS_A_BAD_CERTIFICATE, "has an issuer that is no authority"},
    {GNUTLS_CERT_INSECURE_ALGORITHM, GNUTLS_A_BAD_CERTIFICATE, "uses an insecure algorithm"},
    {GNUTLS_CERT_SIGNATURE_FAILURE, GNUTLS_A_BAD_CERTIFICATE, "has an invalid signature"},
    {~0u, GNUTLS_A_BAD_CERTIFICATE, "is invalid"},
};

/* NULL: it cannot be parsed. */
static gnutls_x509_crt_t parse_certificate(const gnutls_datum_t *der)
{
    gnutls_x509_crt_t certificate = NULL;

    if (gnutls()->x509_crt_init(&certificate) == 0 &&
        gnutls()->x509_crt_import(certificate, der, GNUTLS_X509_FMT_DER) < 0) {
        gnutls()->x509_crt_deinit(certificate);
        return NULL;
    }
    return certificate;
}

/* The peer chose this text, and it goes to the log and the CIB: it is cut and made printable. */
static char *peer_subject(gnutls_session_t session)
{
    unsigned count = 0;
    const gnutls_datum_t *chain = gnutls()->certificate_get_peers(session, &count);
    gnutls_x509_crt_t certificate = chain != NULL && count > 0 ? parse_certificate(chain) : NULL;
    gnutls_datum_t name = {0};
    bool named = certificate != NULL && gnutls()->x509_crt_get_dn3(certificate, &name, 0) == 0;
    char *subject = named ? g_strndup((char *)name.data, MIN(name.size, 64)) : g_strdup("no subject");

    for (char *c = subject; *c != '\0'; c++) {
        *c = g_ascii_isprint(*c) ? *c : '?';
    }
    gnutls()->free(name.data);
    if (certificate != NULL) {
        gnutls()->x509_crt_deinit(certificate);
    }
    return subject;
}

static char *refuse_certificate(gnutls_session_t session)
{
    unsigned status = gnutls()->session_get_verify_cert_status(session) | GNUTLS_CERT_INVALID;
    g_autofree char *subject = peer_subject(session);
    const struct fault *fault = faults;

    while ((status & fault->status) == 0) {
        fault++;
    }
    (void)gnutls()->alert_send(session, GNUTLS_AL_FATAL, fault->alert);
    return g_strdup_printf("The peer's certificate %s (%s)", fault->text, subject);
}

static char *with_method(gnutls_session_t session, const char *text)
{
    const struct credentials *own = gnutls()->session_get_ptr(session);

    return g_strdup_printf("%s (this end uses %s)", text, own->method);
}

char *tls_alert_reason(gnutls_session_t session)
{
    const char *name = gnutls()->alert_get_name(gnutls()->alert_get(session));
    g_autofree char *text = g_strdup_printf("The peer refused: %s", name != NULL ? name : "unknown alert");

    return with_method(session, text);
}

char *tls_handshake_failure(gnutls_session_t session, int error)
{
    if (error == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR) {
        return refuse_certificate(session);
    }
    if (error == GNUTLS_E_FATAL_ALERT_RECEIVED) {
        return tls_alert_reason(session);
    }
    (void)gnutls()->alert_send_appropriate(session, error);
    return with_method(session, gnutls()->strerror(error));
}

/* ---- the own certificate ---- */

static char *expiry_warning(const struct credentials *own, const char *path)
{
    gnutls_datum_t der = {0};
    gnutls_x509_crt_t certificate =
        gnutls()->certificate_get_crt_raw(own->certificate, 0, 0, &der) == 0 ? parse_certificate(&der) : NULL;
    time_t end = certificate != NULL ? gnutls()->x509_crt_get_expiration_time(certificate) : -1;
    time_t now = time(NULL);

    if (certificate != NULL) {
        gnutls()->x509_crt_deinit(certificate);
    }
    if (end == -1 || end - now > (time_t)WARNING_DAYS * DAY_S) {
        return NULL;
    }
    g_autoptr(GDateTime) when = g_date_time_new_from_unix_utc(end);
    g_autofree char *date = g_date_time_format(when, "%F %T UTC");

    return g_strdup_printf("Certificate %s %s on %s", path, end < now ? "expired" : "will expire", date);
}

char *tls_certificate_warning(enum tls_end end)
{
    struct settings settings = read_settings(end);

    if (settings.count == 0 || has_only_client_key(&settings)) {
        return NULL;
    }
    if (settings.missing != NULL) {
        return incomplete(&settings, "certificates are not used");
    }
    struct credentials *own = g_new0(struct credentials, 1);
    char *warning = load_certificates(own, &settings);

    if (warning == NULL) {
        warning = expiry_warning(own, settings.paths[FILE_CERT]);
    }
    credentials_free(own);
    return warning;
}

static gboolean log_warning(gpointer end)
{
    g_autofree char *warning = tls_certificate_warning((enum tls_end)GPOINTER_TO_INT(end));

    if (warning != NULL) {
        log_warn("%s", warning);
    }
    return G_SOURCE_CONTINUE;
}

/* A connection can outlast its certificate, and the next one is needed in a failover. */
void tls_watch_certificate(enum tls_end end)
{
    log_warning(GINT_TO_POINTER(end));
    g_timeout_add_seconds(DAY_S, log_warning, GINT_TO_POINTER(end));
}
