/* Prints what the alerts about services see in a CIB. usage: alert_probe FILE EPOCH */
#include <stdio.h>

#include "lib/common/score.h"
#include "lib/common/xml/xml.h"
#include "tools/alerts/alert_core.h"

int main(int argc, char **argv)
{
    g_autofree char *text = nullptr;

    if (argc != 3 || !g_file_get_contents(argv[1], &text, nullptr, nullptr)) {
        return 2;
    }
    XML_AUTO xmlNode *cib = xml_parse_input(text, nullptr);
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = cib, .now = {.epoch = int_parse(argv[2], 0)}});
    XML_AUTO xmlNode *view = alert_view_of(d);
    g_autofree char *printed = xml_text_pretty(view);

    fputs(printed, stdout);
    diagnosis_free(d);
    return 0;
}
