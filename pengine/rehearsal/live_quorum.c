#include "config.h"
#include "pengine/rehearsal/live_quorum.h"

#include <corosync/votequorum.h>

/* With one of these the survivor may keep quorum. */
#define HELP                                                                                                 \
    (VOTEQUORUM_INFO_TWONODE | VOTEQUORUM_INFO_LAST_MAN_STANDING | VOTEQUORUM_INFO_AUTO_TIE_BREAKER |        \
     VOTEQUORUM_INFO_QDEVICE_REGISTERED)

enum rehearsal_quorum live_quorum(void)
{
    struct votequorum_info info = {0};
    votequorum_handle_t handle;
    cs_error_t rc = votequorum_initialize(&handle, NULL);

    if (rc == CS_OK) {
        rc = votequorum_getinfo(handle, 0, &info);
        votequorum_finalize(handle);
    }
    if (rc == CS_OK && (info.flags & VOTEQUORUM_INFO_TWONODE) == 0 &&
        (info.flags & (VOTEQUORUM_INFO_AUTO_TIE_BREAKER | VOTEQUORUM_INFO_QDEVICE_REGISTERED)) != 0) {
        return REHEARSAL_TIE_BREAKER;
    }
    return rc == CS_OK && info.node_expected_votes == 2 && (info.flags & HELP) == 0 ? REHEARSAL_MAJORITY
                                                                                    : REHEARSAL_COUNT_VOTES;
}
