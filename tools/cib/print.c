/* What several CIB tools print alike (print.h). */
#include "config.h"

#include "tools/cib/print.h"
#include <glib.h>
#include <stdarg.h>
#include "lib/common/xml/xml.h"

void print_document(output_t *out, const char *name, const xmlNode *document)
{
    g_autofree char *text = xml_text_pretty(document);

    out_xml_block(out, name, text);
}

void print_objection(output_t *out, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);

    va_end(arguments);
    if (!out_info(out, "%s", text)) {
        out_err(out, "%s", text);
    }
}

bool print_stray_words(output_t *out, char *const *words)
{
    if (*words == NULL) {
        return false;
    }
    g_autofree char *text = g_strjoinv(" ", (char **)words);

    print_objection(out, "non-option ARGV-elements: %s ", text);
    return true;
}
