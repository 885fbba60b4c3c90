/* Who may use the CIB from elsewhere: users of the group haclient with their password (messaging.md §8.4). */
#ifndef CIB_LOGIN_H
#define CIB_LOGIN_H

#include <stdbool.h>

/* Ask PAM in a process of its own, since it may take seconds. done: whether the user may come in; once, from
 * the main loop. A login waits for its turn; the caller bounds their number. NULL: refused at once. */
typedef struct login login_t;
login_t *login_start(const char *user, const char *password, void (*done)(bool accepted, void *arg),
                     void *arg);
/* Nobody waits for the answer any more; no callback. */
void login_cancel(login_t *login);

#endif
