/* Opening a file in a folder that other users can write to. */
#ifndef PCMK_TRUSTED_PATH_H
#define PCMK_TRUSTED_PATH_H

#include <sys/types.h>

/* As open() with O_CLOEXEC, but follows only the symbolic links of root and of this process's user, in any
 * part of the path. Returns the descriptor or a negative errno: -ELOOP for the link of somebody else. */
int trusted_path_open(const char *path, int flags, mode_t mode);

#endif
