/* Sends one operation to the local CIB daemon, for tests of what no tool asks for:
 *  cib_probe OPERATION [HOST [XML]] */
#include "config.h"

#include <stdio.h>

#include "cib/cib_client.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"

int main(int argc, char **argv)
{
    cib_t *cib = cib_new_daemon();
    int rc = argc < 2 ? -1 : cib_connect(cib, "cib_probe", CIB_CHANNEL_SHM);

    if (rc == 0) {
        XML_AUTO xmlNode *data = argc > 3 ? xml_parse_input(argv[3], NULL) : NULL;

        rc = cib_call(cib, argv[1], argc > 2 && argv[2][0] != '\0' ? argv[2] : NULL, NULL, data, 0, 10,
                      NULL);
    }
    printf("%d %s\n", rc, pcmk_strerror(rc));
    cib_free(cib);
    return rc != 0;
}
