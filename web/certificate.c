/* The server's certificate: the user's own, or one made at the first start. */
#include "config.h"
#include "web/web.h"

#include <errno.h>
#include <gnutls/crypto.h>
#include <gnutls/x509.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"
#include "lib/common/log.h"

#define DAYS 3650

static bool write_file(const char *path, const gnutls_datum_t *text, mode_t mode)
{
    int rc = file_replace(path, text->data, text->size, mode);

    if (rc != 0) {
        log_err("Cannot write %s: %s", path, strerror(-rc));
    }
    return rc == 0;
}

static bool read_file(const char *path, char **text)
{
    g_autoptr(GError) error = NULL;

    if (!g_file_get_contents(path, text, NULL, &error)) {
        log_err("%s", error->message);
    }
    return error == NULL;
}

/* Release 0.6 could leave an empty file. A link is the user's, even if it leads nowhere yet. */
static bool is_missing(const char *path)
{
    struct stat st;

    return lstat(path, &st) != 0 ? errno == ENOENT : S_ISREG(st.st_mode) && st.st_size == 0;
}

/* A time_t of 32 bits ends in January 2038. */
static time_t expiration(time_t now)
{
    int64_t wanted = now + DAYS * 86400LL;

    return (time_t)wanted == wanted ? (time_t)wanted : INT32_MAX;
}

static int describe(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key, const char *host)
{
    unsigned char serial[16];
    time_t now = time(NULL);
    int rc = gnutls_rnd(GNUTLS_RND_NONCE, serial, sizeof(serial));

    serial[0] &= 0x7f;               /* a positive number */
    rc = rc < 0 ? rc : gnutls_x509_crt_set_version(certificate, 3);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_serial(certificate, serial, sizeof(serial));
    rc = rc < 0 ? rc : gnutls_x509_crt_set_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME, 0, host,
                                                     (unsigned)strlen(host));
    rc = rc < 0 ? rc : gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, host,
                                                            (unsigned)strlen(host), GNUTLS_FSAN_SET);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_activation_time(certificate, now - 86400);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_expiration_time(certificate, expiration(now));
    rc = rc < 0 ? rc : gnutls_x509_crt_set_basic_constraints(certificate, 0, -1);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_key_usage(certificate, GNUTLS_KEY_DIGITAL_SIGNATURE);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_key_purpose_oid(certificate, GNUTLS_KP_TLS_WWW_SERVER, 0);
    rc = rc < 0 ? rc : gnutls_x509_crt_set_key(certificate, key);
    return rc < 0 ? rc : gnutls_x509_crt_sign2(certificate, certificate, key, GNUTLS_DIG_SHA256, 0);
}

static bool make_key(const char *file)
{
    gnutls_x509_privkey_t key;
    gnutls_datum_t text = {0};
    int rc;
    bool made;

    gnutls_x509_privkey_init(&key);
    rc = gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                                      GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0);
    rc = rc < 0 ? rc : gnutls_x509_privkey_export2(key, GNUTLS_X509_FMT_PEM, &text);
    if (rc < 0) {
        log_err("Cannot make the key %s: %s", file, gnutls_strerror(rc));
    }
    made = rc >= 0 && write_file(file, &text, 0600);
    gnutls_free(text.data);
    gnutls_x509_privkey_deinit(key);
    return made;
}

static bool make_certificate(const char *file, const char *key_text)
{
    gnutls_x509_privkey_t key;
    gnutls_x509_crt_t certificate;
    gnutls_datum_t text = {0}, key_data = {(unsigned char *)key_text, (unsigned)strlen(key_text)};
    char host[256] = "localhost";
    int rc;
    bool made;

    log_notice("There is no certificate in %s: making one that is signed with its own key", file);
    gethostname(host, sizeof(host) - 1);
    gnutls_x509_privkey_init(&key);
    gnutls_x509_crt_init(&certificate);
    rc = gnutls_x509_privkey_import(key, &key_data, GNUTLS_X509_FMT_PEM);
    rc = rc < 0 ? rc : describe(certificate, key, host);
    rc = rc < 0 ? rc : gnutls_x509_crt_export2(certificate, GNUTLS_X509_FMT_PEM, &text);
    if (rc < 0) {
        log_err("Cannot make a certificate for %s: %s", host, gnutls_strerror(rc));
    }
    made = rc >= 0 && write_file(file, &text, 0644);
    gnutls_free(text.data);
    gnutls_x509_crt_deinit(certificate);
    gnutls_x509_privkey_deinit(key);
    return made;
}

/* So that a user can compare what the browser shows. */
static void tell_fingerprint(const char *file, const char *text)
{
    gnutls_datum_t data = {(unsigned char *)text, (unsigned)strlen(text)};
    gnutls_x509_crt_t certificate;
    unsigned char digest[32];
    size_t size = sizeof(digest);
    GString *hex = g_string_new(NULL);

    gnutls_x509_crt_init(&certificate);
    if (gnutls_x509_crt_import(certificate, &data, GNUTLS_X509_FMT_PEM) == 0 &&
        gnutls_x509_crt_get_fingerprint(certificate, GNUTLS_DIG_SHA256, digest, &size) == 0) {
        for (size_t i = 0; i < size; i++) {
            g_string_append_printf(hex, "%s%02X", i > 0 ? ":" : "", digest[i]);
        }
        log_notice("Certificate %s has the SHA-256 fingerprint %s", file, hex->str);
    }
    gnutls_x509_crt_deinit(certificate);
    g_string_free(hex, TRUE);
}

/* Each default file is made by itself, so after a full disk or a power cut the next start makes the rest.
 * A user's key without its certificate means a mistyped name, or a copy that has failed. */
bool certificate_load(const char *certificate_file, const char *key_file, bool named_by_user,
                      char **certificate, char **key)
{
    bool needs_certificate = is_missing(certificate_file) && (!named_by_user || is_missing(key_file));
    bool needs_key = needs_certificate && is_missing(key_file);

    if ((needs_key && !make_key(key_file)) || !read_file(key_file, key)) {
        return false;
    }
    if (needs_certificate && !make_certificate(certificate_file, *key)) {
        if (needs_key) {
            unlink(key_file);
        }
        return false;
    }
    if (!read_file(certificate_file, certificate)) {
        return false;
    }
    tell_fingerprint(certificate_file, *certificate);
    return true;
}
