/* quorate-web: the cluster in a browser. Two processes (doc/design/architecture.md):
 *
 * The server speaks HTTPS. It has no rights, and knows of the cluster only what the keeper hands it.
 * The keeper stays root. It checks passwords, remembers who has logged in, and starts the commands of its own
 * list (commands.c) as those users. It trusts the server in nothing: whoever takes the server over can do
 * what the users who are logged in at that time may do, by these commands. */
#ifndef WEB_WEB_H
#define WEB_WEB_H

#include <glib.h>
#include <stdbool.h>
#include <stddef.h>

#define WEB_STATE_DIR LOCALSTATEDIR "/lib/quorate-web"
#define WEB_PORT 7630u
#define TOKEN_LENGTH 64u             /* hexadecimal digits of a session's secret */
#define SESSION_SECONDS (12 * 3600)
#define MAX_SESSIONS 512u
#define MAX_REQUEST (64u * 1024)     /* a request's body; also a message to the keeper */
#define MAX_WORDS 16u                /* of a message to the keeper */
#define MAX_WORD 4096u

/* What the keeper says of a login, first byte on the descriptor; after LOGIN_OK the token follows. */
enum login_result { LOGIN_OK = '0', LOGIN_WRONG = '1', LOGIN_NOT_MEMBER = '2', LOGIN_BUSY = '3' };

#define WRONG_TOKEN "126\nwrong token"

/* ---- keeper.c ---- */

/* Serve the socket until its other end is closed. */
void keeper_run(int socket);

/* From the server to the keeper: words, and a descriptor that gets the answer until it is closed.
 *   login USER PASSWORD ADDRESS      an enum login_result
 *   logout TOKEN                     nothing
 *   run TOKEN COMMAND ARGUMENT...    what it prints; a 0 byte, its exit status, a newline, its errors
 *   metrics TOKEN                    as run, for the token of monitoring; else a 0 byte and WRONG_TOKEN
 * Returns the descriptor to read from, or a negative errno. The other way, the socket carries the tokens of
 * sessions that the keeper has ended. */
int keeper_ask(int socket, const char *const *words);

/* ---- logins.c: in the keeper ---- */

void logins_start(int server);
void logins_stop(void);
/* Checks the password, writes the result to answer, and closes that. */
void login_begin(const char *user, const char *password, const char *address, int answer);
void login_end(const char *token);
/* NULL: there is no such session, or no longer. */
const char *login_user(const char *token);

/* ---- metrics_token.c: in the keeper ---- */

bool metrics_token_is(const char *given);

/* ---- access.c ---- */

/* Whether the command only reads this node's record of incidents, or its saved states. */
bool access_reads_record(const char *command);
/* As the cluster's own user: whether the cluster is stopped here, and had no access control for that user. */
bool access_is_free_while_stopped(const char *user);
/* In a process that has become the user: why the command is refused, or NULL. */
const char *access_problem(const char *user, const char *command);

/* ---- commands.c ---- */

/* The program and its arguments for a command the page may ask for; NULL when there is no such command or the
 * arguments do not fit it. Free with g_strfreev(). Besides the commands that only read, there are three for
 * each subcommand of quorate that the page offers:
 *   plan-SUBCOMMAND WORD...       prints its plan
 *   do-SUBCOMMAND ID WORD...      carries it out, if the plan still has that id
 *   force-SUBCOMMAND ID WORD...   the same with --force */
char **command_line(const char *name, const char *const *arguments);
/* The subcommand with which that command changes the cluster, or NULL. */
const char *command_change(const char *name);

/* ---- certificate.c ---- */

/* Contents of the certificate's and the key's file. It makes a missing certificate, and for that a missing
 * key. Files that the user has named are made only if both are missing. false: logged why. */
bool certificate_load(const char *certificate_file, const char *key_file, bool named_by_user,
                      char **certificate, char **key);

/* ---- server.c, streams.c ---- */

struct web_options {
    const char *address;             /* NULL: all of the machine's */
    unsigned port;
    const char *pages;               /* folder */
    char *certificate, *key;         /* texts */
};

/* The socket that browsers connect to; -1: logged why. */
int server_listen(const struct web_options *options);
bool server_start(const struct web_options *options, int listener, int keeper);

struct MHD_Connection;
/* Go on with a suspended connection. */
void server_resume(struct MHD_Connection *connection);

/* A browser that wants to see all changes of the cluster as user may see it. The answer to its request. */
struct MHD_Response *stream_open(struct MHD_Connection *connection, const char *user, const char *token);
void streams_start(int keeper);
/* End a session's streams. */
void streams_close(const char *token);

#endif
