/*
 * Feeds the XML parser with text from anywhere: what is well-formed can be written and read again.
 *
 * fuzz-sources: lib/common/score.c lib/common/iso8601.c
 * fuzz-sources: lib/common/log.c lib/common/xml/xml.c lib/common/xml/xml_parse.c
 * fuzz-sources: lib/common/xml/xml_text.c
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/common/xml/xml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void write_and_read_again(const xmlNode *root)
{
    char *written = xml_text(root);
    xmlNode *again = xml_parse(written, NULL);

    if (again == NULL) {
        abort();
    }
    xml_free(again);
    free(written);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = malloc(size + 1);

    memcpy(text, data, size);
    text[size] = '\0';
    xmlNode *root = xml_parse_strict(text, size, NULL);

    if (root != NULL) {
        write_and_read_again(root);
    }
    xml_free(root);
    xml_free(xml_parse(text, NULL));
    free(text);
    return 0;
}
