/* Whatever bytes an agent prints, the XML that carries them is read back with all its other fields. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <glib.h>

#include "lib/common/log.h"
#include "lib/common/output/output.h"
#include "lib/common/xml/xml_substitutes.h"

#define RANDOM_TEXTS 3000

/* The bytes at which UTF-8 or XML change their rules. */
static const char edges[] =
    "\x01\t\n\r\x1b \"&'<>]a\x7f\x80\x8f\x90\x9f\xa0\xbd\xbe\xbf\xc0\xc2\xdf\xe0\xed\xef"
    "\xf0\xf4\xf5\xff";

typedef void property_fn(const char *bytes);

/* Each text of so many edges, and random longer ones. Continuation bytes complete a longer character. */
static void for_texts(property_fn *holds, unsigned length)
{
    const unsigned n = sizeof(edges) - 1;
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    unsigned count = 1;

    for (unsigned i = 0; i < length; i++) {
        count *= n;
    }
    for (unsigned number = 0; number < count; number++) {
        char text[8] = "\x80\x80\x80\x80";

        for (unsigned i = 0, rest = number; i < length; i++, rest /= n) {
            text[i] = edges[rest % n];
        }
        holds(text);
    }
    for (unsigned number = 0; number < RANDOM_TEXTS; number++) {
        char text[40] = "";

        for (int i = g_rand_int_range(random, 0, sizeof(text) - 1); i >= 0; i--) {
            text[i] = (char)(g_rand_boolean(random) ? edges[g_rand_int_range(random, 0, (gint32)n)]
                                                    : g_rand_int_range(random, 1, 256));
        }
        holds(text);
    }
}

static void assert_whole(const xmlNode *result, const char *bytes)
{
    bool is_whole = g_strcmp0(xml_get(result, "before"), "1") == 0 && xml_get(result, "output") != NULL &&
                    g_strcmp0(xml_get(result, "after"), "2") == 0 &&
                    g_strcmp0(xml_get(xml_first(result, "parameters"), "ip"), "3") == 0;

    if (!is_whole) {
        fail_msg("a field is lost beside \"%s\"", g_strescape(bytes, NULL));
    }
}

static void survives_a_message(const char *bytes)
{
    XML_AUTO xmlNode *sent = xml_new("result");

    xml_set(sent, "before", "1");
    xml_set_substituted(sent, "output", bytes);
    xml_set(sent, "reason", bytes);
    xml_set(sent, "after", "2");
    xml_set(xml_add(sent, "parameters"), "ip", "3");
    g_autofree char *text = xml_text(sent), *characters = xml_characters(bytes);
    XML_AUTO xmlNode *read = xml_parse_strict(text, strlen(text), NULL);

    assert_whole(read, bytes);
    assert_string_equal(xml_get(read, "reason"), characters);
}

/* Upstream escapes the markup, and sends other bytes as they are. */
static void survives_a_message_of_upstream(const char *bytes)
{
    g_autofree char *plain = g_strdelimit(g_strdup(bytes), "<&\"", '_');
    g_autofree char *text = g_strdup_printf(
        "<result before=\"1\" output=\"%s\" after=\"2\"><parameters ip=\"3\"/></result>", plain);
    XML_AUTO xmlNode *read = xml_parse(text, NULL);

    assert_whole(read, bytes);
}

static void survives_a_command(const char *bytes)
{
    g_autofree char *text = NULL;
    size_t length = 0;
    int rc = 0;
    output_t *out = output_new("xml", "xml", NULL, (char *[]){"test", NULL}, &rc);

    out->dest = open_memstream(&text, &length);
    out_subprocess(out, 0, bytes, bytes);
    out_xml_block(out, "metadata", bytes);
    out_xml(out, "attribute", "value", bytes, NULL);
    output_finish(out, CRM_EX_OK, true);
    assert_int_equal(fclose(out->dest), 0);
    out->dest = stdout;
    output_free(out);
    XML_AUTO xmlNode *read = xml_parse_strict(text, length, NULL);

    if (xml_first(read, "status") == NULL) {
        fail_msg("the result is not well-formed with \"%s\"", g_strescape(bytes, NULL));
    }
}

static void any_bytes_in_a_message(void **state)
{
    (void)state;
    for_texts(survives_a_message, 3);
}

static void any_bytes_from_upstream(void **state)
{
    (void)state;
    for_texts(survives_a_message_of_upstream, 3);
}

static void any_bytes_in_a_commands_result(void **state)
{
    (void)state;
    for_texts(survives_a_command, 2);
}

static void characters_stay_and_other_bytes_are_octal(void **state)
{
    g_autofree char *text = xml_characters("\xe5\x87\xba\xf0\x9f\x98\x80\t<\xed\xa3\xba\xef\xbf\xbf\x1b");

    (void)state;
    assert_string_equal(text, "\xe5\x87\xba\xf0\x9f\x98\x80\t<\\355\\243\\272\\357\\277\\277\\033");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_bytes_in_a_message),
        cmocka_unit_test(any_bytes_from_upstream),
        cmocka_unit_test(any_bytes_in_a_commands_result),
        cmocka_unit_test(characters_stay_and_other_bytes_are_octal),
    };

    log_set_sink(NULL);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
