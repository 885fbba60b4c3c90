/* Folders and ports on which several programs agree. */
#ifndef PCMK_PLACES_H
#define PCMK_PLACES_H

#include <glib.h>

#define PCMK_STATE_DIR LOCALSTATEDIR "/lib/pacemaker"

/* Where pacemaker-remoted listens by default. */
#define REMOTE_PORT 3121
#define REMOTE_PORT_TEXT G_STRINGIFY(REMOTE_PORT)

#endif
