/* The description of a daemon's options as metadata (daemon.h). */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/command/daemon_args.h"
#include "lib/common/xml/xml.h"

static void print_escaped(GString *to, const char *text)
{
    char *escaped = xml_escape_value(text != NULL ? text : "");

    g_string_append(to, escaped);
    free(escaped);
}

static void print_description(GString *to, const char *element, const char *indent, const char *text,
                              const char *choices)
{
    g_string_append_printf(to, "%s<%s lang=\"en\">", indent, element);
    print_escaped(to, text);
    if (choices != NULL) {
        g_string_append_printf(to, "  Allowed values: %s", choices);
    }
    g_string_append_printf(to, "</%s>\n", element);
}

static void print_choices(GString *to, const char *choices)
{
    char **words = g_strsplit(choices, ", ", -1);

    g_string_append(to, ">\n");
    for (char **word = words; *word != NULL; word++) {
        g_string_append_printf(to, "        <option value=\"%s\" />\n", *word);
    }
    g_string_append(to, "      </content>\n");
    g_strfreev(words);
}

static void print_parameter(GString *to, const struct option_def *def)
{
    g_autofree char *short_desc = g_strconcat(def->mark != NULL ? def->mark : "", def->short_desc, NULL);

    g_string_append_printf(to, "    <parameter name=\"%s\">\n", def->name);
    print_description(to, "longdesc", "      ", def->long_desc != NULL ? def->long_desc : def->short_desc,
                      def->values);
    print_description(to, "shortdesc", "      ", short_desc, NULL);
    g_string_append_printf(to, "      <content type=\"%s\"", def->type);
    if (def->default_value != NULL) {
        g_string_append(to, " default=\"");
        print_escaped(to, def->default_value);
        g_string_append(to, "\"");
    }
    if (def->values != NULL && strcmp(def->type, "select") == 0) {
        print_choices(to, def->values);
    } else {
        g_string_append(to, "/>\n");
    }
    g_string_append(to, "    </parameter>\n");
}

void option_metadata_print(const char *name, const char *short_desc, const char *long_desc,
                           const struct option_def *defs, size_t n)
{
    g_autoptr(GString) to = g_string_new("<?xml version=\"1.0\"?>\n");

    g_string_append_printf(to, "<resource-agent name=\"%s\" version=\"%s\">\n", name, PACEMAKER_VERSION);
    g_string_append_printf(to, "  <version>1.1</version>\n");
    print_description(to, "longdesc", "  ", long_desc, NULL);
    print_description(to, "shortdesc", "  ", short_desc, NULL);
    g_string_append_printf(to, "  <parameters>\n");
    for (size_t i = 0; i < n; i++) {
        print_parameter(to, &defs[i]);
    }
    g_string_append_printf(to, "  </parameters>\n</resource-agent>\n");
    out_xml_block(daemon_output(), "metadata", to->str);
}
