/* What most sources include. The linter and the build with sanitizers precompile this file, and put it before
 * each source. The product's build does neither, so it still notices a source that lacks an #include. */
#include "config.h"

#include <glib.h>
#include <libxml/tree.h>
