/* The users whom access control lists can limit. */
#ifndef PCMK_ACL_USER_H
#define PCMK_ACL_USER_H

#include <stdbool.h>
#include <string.h>

static inline bool acl_binds(const char *user)
{
    return user != nullptr && *user != '\0' && strcmp(user, "root") != 0 && strcmp(user, "hacluster") != 0;
}

#endif
