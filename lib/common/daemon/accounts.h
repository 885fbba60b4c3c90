/* Which users of this host may use the cluster: those in the daemons' group, with their password. */
#ifndef PCMK_ACCOUNTS_H
#define PCMK_ACCOUNTS_H

#include <stdbool.h>

/* Whether the user is in the group of the cluster's clients, haclient. */
bool account_is_member(const char *user);
/* Asks PAM, which may take seconds, and whose modules block, leak and crash: for a process of its own.
 * address: where the user comes from, NULL: unknown. */
bool account_has_password(const char *service, const char *user, const char *password, const char *address);

#endif
