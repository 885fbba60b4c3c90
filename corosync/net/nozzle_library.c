/* Loading libnozzle with libltdl (nozzle_library.h). */
#include "config.h"

#ifdef HAVE_LIBNOZZLE

#include "corosync/net/nozzle_library.h"

#include <ltdl.h>
#include <stdbool.h>
#include <stddef.h>

#define LIBRARY "libnozzle.so.1"
#define FIND(handle, name) ((libnozzle.name = lt_dlsym(handle, "nozzle_" #name)) != NULL)

struct nozzle_library libnozzle;

static bool find_functions(lt_dlhandle handle)
{
    return FIND(handle, open) && FIND(handle, close) && FIND(handle, set_up) && FIND(handle, set_down) &&
           FIND(handle, set_mac) && FIND(handle, add_ip) && FIND(handle, get_fd) && FIND(handle, run_updown);
}

const char *nozzle_library_load(void)
{
    static bool loaded;
    lt_dlhandle handle;

    if (loaded) {
        return NULL;
    }
    if (lt_dlinit() != 0) {
        return "libltdl cannot be initialised to load " LIBRARY;
    }
    /* lt_dlerror() is of no use here: it says "file not found" whatever went wrong. */
    handle = lt_dlopen(LIBRARY);
    loaded = handle != NULL && find_functions(handle);
    if (loaded) {
        return NULL;
    }
    (void)lt_dlexit();
    return handle == NULL ? LIBRARY " cannot be loaded; install libnozzle and reload the configuration"
                          : LIBRARY " lacks a function that is needed";
}

#endif
