/* Users, their group and their password (accounts.h). */
#include "config.h"
#include "pacemaker/common/daemon/accounts.h"

#include <grp.h>
#include <pwd.h>
#include <security/pam_appl.h>
#include <stdlib.h>
#include <string.h>

#define GROUPS_MAX 1024

bool account_is_member(const char *user)
{
    const struct passwd *entry = getpwnam(user);
    const struct group *group;
    gid_t groups[GROUPS_MAX];
    int n = GROUPS_MAX;

    if (entry == NULL || getgrouplist(user, entry->pw_gid, groups, &n) < 0) {
        return false;
    }
    group = getgrnam(DAEMON_GROUP);
    for (int i = 0; group != NULL && i < n; i++) {
        if (groups[i] == group->gr_gid) {
            return true;
        }
    }
    return false;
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

/* password NULL: the account alone is checked. */
static bool ask_pam(const char *service, const char *user, const char *password, const char *address)
{
    const struct pam_conv conversation = {answer, (void *)(password != NULL ? password : "")};
    pam_handle_t *pam = NULL;
    int rc = pam_start(service, user, &conversation, &pam);

    if (rc == PAM_SUCCESS && address != NULL) {
        rc = pam_set_item(pam, PAM_RHOST, address);
    }
    if (rc == PAM_SUCCESS && password != NULL) {
        rc = pam_authenticate(pam, PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK);
    }
    if (rc == PAM_SUCCESS) {
        rc = pam_acct_mgmt(pam, PAM_SILENT);
    }
    pam_end(pam, rc);
    return rc == PAM_SUCCESS;
}

bool account_has_password(const char *service, const char *user, const char *password, const char *address)
{
    return password != NULL && ask_pam(service, user, password, address);
}

bool account_is_valid(const char *service, const char *user, const char *address)
{
    return ask_pam(service, user, NULL, address);
}
