/* The alerts about services, as a part of the recorder's process. */
#ifndef TOOLS_ALERT_SERVICE_H
#define TOOLS_ALERT_SERVICE_H

#include <libxml/tree.h>

/* *cib: the recorder's copy, or nullptr while it has none. A timer of the default main loop reads it. */
void alert_service_start(const char *folder, xmlNode *const *cib);
void alert_service_stop(void);

#endif
