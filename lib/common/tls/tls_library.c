/* Loading GnuTLS (tls_library.h). */
#include "config.h"

#include "lib/common/tls/tls_library.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/common/results.h"

#define LIBRARY "libgnutls.so.30" /* the name of every version since 3.4 */

static struct tls_library library;

static void *must_find(void *found)
{
    if (found == NULL) {
        (void)fprintf(stderr, "TLS is needed, but GnuTLS cannot be loaded: %s\n", dlerror());
        exit(CRM_EX_NOT_INSTALLED);
    }
    return found;
}

static void load(void)
{
    void *handle = must_find(dlopen(LIBRARY, RTLD_NOW));

#define TLS_FIND(name) library.name = must_find(dlsym(handle, "gnutls_" #name));
    TLS_FUNCTIONS(TLS_FIND)
#undef TLS_FIND
    library.allocate = *(gnutls_alloc_function *)must_find(dlsym(handle, "gnutls_malloc"));
    library.free = *(gnutls_free_function *)must_find(dlsym(handle, "gnutls_free"));
}

const struct tls_library *gnutls(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    (void)pthread_once(&once, load);
    return &library;
}
