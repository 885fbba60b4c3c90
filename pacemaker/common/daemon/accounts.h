/* Which users of this host may use the cluster: those in the daemons' group, with their password. */
#ifndef PCMK_ACCOUNTS_H
#define PCMK_ACCOUNTS_H

#include <stdbool.h>

/* Whether the user is in the group of the cluster's clients, haclient. */
bool account_is_member(const char *user);
/* Asks PAM, which may take seconds, and whose modules block, leak and crash: for a process of its own.
 * address: where the user comes from, NULL: unknown. */
bool account_has_password(const char *service, const char *user, const char *password, const char *address);
/* Whether PAM still admits the account, without a password: it has not expired, for example. A locked
 * password is not noticed. For a process of its own, too. */
bool account_is_valid(const char *service, const char *user, const char *address);

#endif
