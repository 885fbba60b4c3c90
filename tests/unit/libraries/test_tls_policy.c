/* TLS follows the system's crypto policy. GnuTLS reads it as it is loaded: each case is a new process. */
#include "config.h"

#include <glib.h>
#include <gnutls/gnutls.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "lib/common/tls/tls_policy.h"
#include "lib/common/tls/tls_session.h"

#define STRICT_POLICY "[priorities]\nSYSTEM=NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-256-GCM\n"
/* The form that update-crypto-policies writes since EL 9 */
#define ALLOWLIST_POLICY                                                                                     \
    "[global]\noverride-mode = allowlist\n[overrides]\nsecure-hash = SHA384\ntls-enabled-mac = AEAD\n"       \
    "tls-enabled-group = GROUP-X25519\nsecure-sig = RSA-PSS-RSAE-SHA384\ntls-enabled-cipher = AES-256-GCM\n" \
    "tls-enabled-kx = ECDHE-RSA\nenabled-curve = X25519\nenabled-version = TLS1.3\n"                         \
    "[priorities]\nSYSTEM=NONE\n"

static char *program;

/* In the new process: the versions and ciphers that the priorities of this user of TLS allow. */
static int print_allowed(const char *user)
{
    g_autofree char *remote = tls_session_priorities("+DHE-PSK:+PSK");
    gnutls_priority_t priorities;
    const unsigned *list;

    if (gnutls_priority_init(&priorities, strcmp(user, "web") == 0 ? tls_web_priorities() : remote, NULL) <
        0) {
        printf("nothing");
        return 0;
    }
    for (int i = gnutls_priority_protocol_list(priorities, &list); i > 0; i--) {
        printf(" %s", gnutls_protocol_get_name(list[i - 1]));
    }
    for (int i = gnutls_priority_cipher_list(priorities, &list); i > 0; i--) {
        printf(" %s", gnutls_cipher_get_name(list[i - 1]));
    }
    gnutls_priority_deinit(priorities);
    return 0;
}

/* option: the value of PCMK_tls_priorities */
static char *allowed(char *user, const char *policy, const char *option)
{
    g_autofree char *path = NULL;
    g_auto(GStrv) environment = g_get_environ();
    /* a program of another processor starts only through its emulator (tests/lab/packaging/test_cross.py) */
    char *command[] = {"/bin/sh", "-c", "exec $QUORATE_EMULATOR \"$0\" \"$1\"", program, user, NULL};
    char *output = NULL;
    int status = -1;

    close(g_file_open_tmp(NULL, &path, NULL));
    assert_true(g_file_set_contents(path, policy, -1, NULL));
    environment = g_environ_setenv(environment, "GNUTLS_SYSTEM_PRIORITY_FILE", path, TRUE);
    environment = g_environ_setenv(environment, "PCMK_tls_priorities", option, TRUE);
    g_spawn_sync(NULL, command, environment, G_SPAWN_DEFAULT, NULL, NULL, &output, NULL, &status, NULL);
    unlink(path);
    assert_int_equal(status, 0);
    return output;
}

static void without_a_policy_the_usual_ciphers_are_allowed(void **state)
{
    g_autofree char *remote = allowed("remote", "", "");
    g_autofree char *web = allowed("web", "", "");

    assert_non_null(strstr(remote, " AES-128-GCM"));
    assert_non_null(strstr(web, " AES-128-GCM"));
}

static void a_policy_limits_versions_and_ciphers(void **state)
{
    g_autofree char *remote = allowed("remote", STRICT_POLICY, "");
    g_autofree char *web = allowed("web", STRICT_POLICY, "");

    assert_string_equal(remote, " TLS1.3 AES-256-GCM");
    assert_string_equal(web, " TLS1.3 AES-256-GCM");
}

static void an_allowlist_limits_them_too(void **state)
{
    g_autofree char *remote = allowed("remote", ALLOWLIST_POLICY, "");
    g_autofree char *web = allowed("web", ALLOWLIST_POLICY, "");

    assert_string_equal(remote, " TLS1.3 AES-256-GCM");
    assert_string_equal(web, " TLS1.3 AES-256-GCM");
}

static void a_policy_that_allows_nothing_is_not_replaced(void **state)
{
    g_autofree char *web = allowed("web", "[priorities]\nSYSTEM=NONE\n", "");

    assert_null(strstr(web, "AES"));
}

static void the_web_server_offers_nothing_before_tls_1_2(void **state)
{
    const char *policies[] = {"", "[priorities]\nSYSTEM=NORMAL:+VERS-TLS1.0:+VERS-TLS1.1\n"};

    for (size_t i = 0; i < G_N_ELEMENTS(policies); i++) {
        g_autofree char *web = allowed("web", policies[i], "");

        assert_non_null(strstr(web, " TLS1.2"));
        assert_null(strstr(web, " TLS1.1"));
        assert_null(strstr(web, " TLS1.0"));
    }
}

static void the_option_replaces_the_policy(void **state)
{
    g_autofree char *remote = allowed("remote", STRICT_POLICY, "NORMAL");

    assert_non_null(strstr(remote, " AES-128-GCM"));
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_a_policy_the_usual_ciphers_are_allowed),
        cmocka_unit_test(a_policy_limits_versions_and_ciphers),
        cmocka_unit_test(an_allowlist_limits_them_too),
        cmocka_unit_test(a_policy_that_allows_nothing_is_not_replaced),
        cmocka_unit_test(the_web_server_offers_nothing_before_tls_1_2),
        cmocka_unit_test(the_option_replaces_the_policy),
    };

    program = argv[0];
    return argc == 2 ? print_allowed(argv[1]) : cmocka_run_group_tests(tests, NULL, NULL);
}
