/* The only file that is compiled again for a new commit. */
#include "config.h"

#include "lib/identity/identity.h"
#include "lib/identity/stamp.h"

#define IDENTITY "Quorate " PACKAGE_VERSION " (commit " QUORATE_COMMIT ")"

const char quorate_version[] = PACKAGE_VERSION;
const char quorate_commit[] = QUORATE_COMMIT;
const char quorate_identity[] = IDENTITY;
const char quorate_build[] = PACKAGE_NAME "-" PACKAGE_VERSION "-" QUORATE_COMMIT;
const char quorate_version_line[] = "Implemented by " IDENTITY;
