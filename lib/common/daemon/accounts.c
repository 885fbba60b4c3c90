/* Users, their group and their password (accounts.h). */
#include "config.h"
#include "lib/common/daemon/accounts.h"

#include <glib.h>
#include <grp.h>
#include <pwd.h>
#include <security/pam_appl.h>
#include <security/pam_ext.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

bool account_is_member(const char *user)
{
    const struct passwd *entry = getpwnam(user);

    if (entry == NULL) {
        return false;
    }
    gid_t primary = entry->pw_gid;
    gid_t *groups = NULL;
    int room, found, n = 64;

    do { /* a call that lacks room says how much it needs */
        room = n;
        g_free(groups);
        groups = g_new(gid_t, room);
        found = getgrouplist(user, primary, groups, &n);
    } while (found < 0 && n > room);

    const struct group *group = getgrnam(DAEMON_GROUP);
    bool is_member = false;

    for (int i = 0; group != NULL && i < found; i++) {
        is_member = is_member || groups[i] == group->gr_gid;
    }
    g_free(groups);
    return is_member;
}

/* PAM asks for the password without echo; there is nobody to answer anything else. */
static int answer(int n, const struct pam_message **messages, struct pam_response **responses, void *password)
{
    struct pam_response *answers;

    if (n <= 0 || n > PAM_MAX_NUM_MSG || (answers = calloc((size_t)n, sizeof(*answers))) == NULL) {
        return PAM_CONV_ERR;
    }
    for (int i = 0; i < n; i++) {
        if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF) {
            answers[i].resp = strdup(password);
        }
    }
    *responses = answers;
    return PAM_SUCCESS;
}

/* Any module may replace the name. PAM has then judged another user than the one who would get the rights. */
static int check_same_user(const pam_handle_t *pam, const char *user)
{
    const void *judged = NULL;

    if (pam_get_item(pam, PAM_USER, &judged) != PAM_SUCCESS || judged == NULL || strcmp(judged, user) != 0) {
        pam_syslog(pam, LOG_WARNING, "Refusing a login: a module has changed the user's name");
        return PAM_PERM_DENIED;
    }
    return PAM_SUCCESS;
}

/* The account stage must only follow a successful authentication: pam_faillock takes it for the proof of one,
 * and unlocks the account. */
bool account_has_password(const char *service, const char *user, const char *password, const char *address)
{
    const struct pam_conv conversation = {answer, (void *)password};
    pam_handle_t *pam = NULL;

    if (password == NULL || pam_start(service, user, &conversation, &pam) != PAM_SUCCESS) {
        return false;
    }
    int rc = address != NULL ? pam_set_item(pam, PAM_RHOST, address) : PAM_SUCCESS;

    if (rc == PAM_SUCCESS) {
        rc = pam_authenticate(pam, PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK);
    }
    if (rc == PAM_SUCCESS) {
        rc = pam_acct_mgmt(pam, PAM_SILENT);
    }
    if (rc == PAM_SUCCESS) {
        rc = check_same_user(pam, user);
    }
    pam_end(pam, rc);
    return rc == PAM_SUCCESS;
}
