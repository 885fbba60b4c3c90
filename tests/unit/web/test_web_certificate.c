/* The certificate that quorate-web makes at its first start is valid for years, whatever time_t can hold. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <gnutls/x509.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "web/web.h"
#include "tests/unit/in_range.h"

#define JUNE_2028 1843430400
#define YEAR_S (365 * 86400)

/* Takes the place of the C library's clock. */
time_t time(time_t *timer)
{
    if (timer != NULL) {
        *timer = JUNE_2028;
    }
    return JUNE_2028;
}

static void test_made_less_than_ten_years_before_2038(void **state)
{
    g_autofree char *folder = g_dir_make_tmp("certificate-XXXXXX", NULL);
    g_autofree char *certificate_file = g_build_filename(folder, "certificate", NULL);
    g_autofree char *key_file = g_build_filename(folder, "key", NULL);
    g_autofree char *text = NULL;
    g_autofree char *key = NULL;
    bool loaded = certificate_load(certificate_file, key_file, true, &text, &key);
    gnutls_x509_crt_t certificate;

    unlink(certificate_file);
    unlink(key_file);
    rmdir(folder);
    assert_true(loaded);

    gnutls_datum_t pem = {(unsigned char *)text, (unsigned)strlen(text)};

    assert_int_equal(gnutls_x509_crt_init(&certificate), 0);
    assert_int_equal(gnutls_x509_crt_import(certificate, &pem, GNUTLS_X509_FMT_PEM), 0);
    assert_uint_in_range(gnutls_x509_crt_get_activation_time(certificate), JUNE_2028 - YEAR_S, JUNE_2028);
    assert_uint_in_range(gnutls_x509_crt_get_expiration_time(certificate), JUNE_2028 + 9LL * YEAR_S,
                         JUNE_2028 + 10LL * YEAR_S);
    gnutls_x509_crt_deinit(certificate);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_made_less_than_ten_years_before_2038)};

    return cmocka_run_group_tests_name("web certificate", tests, NULL, NULL);
}
