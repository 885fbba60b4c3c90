/* GnuTLS, loaded when it is first used. Every client of the CIB can connect over TLS, few ever do, and
 * loading GnuTLS with the libraries that it needs is a third of the time of a short command. A daemon that
 * depends on TLS links GnuTLS as well, so that it finds the library in memory. */
#ifndef PCMK_TLS_LIBRARY_H
#define PCMK_TLS_LIBRARY_H

#include <gnutls/gnutls.h>
#include <gnutls/x509.h>

/* The functions that are used, without the prefix "gnutls_". */
#define TLS_FUNCTIONS(X)                                                                                     \
    X(alert_get)                                                                                             \
    X(alert_get_name)                                                                                        \
    X(alert_send)                                                                                            \
    X(alert_send_appropriate)                                                                                \
    X(anon_allocate_client_credentials)                                                                      \
    X(anon_allocate_server_credentials)                                                                      \
    X(anon_free_client_credentials)                                                                          \
    X(anon_free_server_credentials)                                                                          \
    X(anon_set_server_known_dh_params)                                                                       \
    X(bye)                                                                                                   \
    X(certificate_allocate_credentials)                                                                      \
    X(certificate_free_credentials)                                                                          \
    X(certificate_get_crt_raw)                                                                               \
    X(certificate_get_peers)                                                                                 \
    X(certificate_send_x509_rdn_sequence)                                                                    \
    X(certificate_server_set_request)                                                                        \
    X(certificate_set_known_dh_params)                                                                       \
    X(certificate_set_x509_crl_file)                                                                         \
    X(certificate_set_x509_key_file2)                                                                        \
    X(certificate_set_x509_trust_file)                                                                       \
    X(credentials_set)                                                                                       \
    X(deinit)                                                                                                \
    X(error_is_fatal)                                                                                        \
    X(handshake)                                                                                             \
    X(hex_decode2)                                                                                           \
    X(init)                                                                                                  \
    X(priority_deinit)                                                                                       \
    X(priority_init)                                                                                         \
    X(priority_set_direct)                                                                                   \
    X(psk_allocate_client_credentials)                                                                       \
    X(psk_allocate_server_credentials)                                                                       \
    X(psk_free_client_credentials)                                                                           \
    X(psk_free_server_credentials)                                                                           \
    X(psk_set_client_credentials)                                                                            \
    X(psk_set_server_credentials_file)                                                                       \
    X(psk_set_server_credentials_function)                                                                   \
    X(psk_set_server_known_dh_params)                                                                        \
    X(record_get_direction)                                                                                  \
    X(record_recv)                                                                                           \
    X(record_send)                                                                                           \
    X(sec_param_to_pk_bits)                                                                                  \
    X(session_get_ptr)                                                                                       \
    X(session_get_verify_cert_status)                                                                        \
    X(session_set_ptr)                                                                                       \
    X(session_set_verify_cert)                                                                               \
    X(strerror)                                                                                              \
    X(transport_get_int)                                                                                     \
    X(transport_set_int2)                                                                                    \
    X(url_is_supported)                                                                                      \
    X(x509_crt_deinit)                                                                                       \
    X(x509_crt_get_dn3)                                                                                      \
    X(x509_crt_get_expiration_time)                                                                          \
    X(x509_crt_import)                                                                                       \
    X(x509_crt_init)

struct tls_library {
#define TLS_MEMBER(name) __typeof__(gnutls_##name) *(name);
    TLS_FUNCTIONS(TLS_MEMBER)
#undef TLS_MEMBER
    gnutls_alloc_function allocate; /* gnutls_malloc */
    gnutls_free_function free;
};

/* If the library is missing, the program ends with a message, as it would at its start if it were linked. */
const struct tls_library *gnutls(void);

#endif
