/* The files with shared keys for TLS (messaging.md §8.2). A reason is freed with g_free(). */
#ifndef PCMK_TLS_KEYS_H
#define PCMK_TLS_KEYS_H

#include <glib.h>

/* Where the key of the remote nodes is looked for after PCMK_authkey_location */
#define TLS_NODE_KEY SYSCONFDIR "/pacemaker/authkey"
#define TLS_NODE_KEY_FALLBACK SYSCONFDIR "/corosync/authkey"

/* The key of the cluster and its remote nodes, cached for a minute; NULL and *reason without one. */
GBytes *tls_node_key(char **reason);
/* The key of a client of the remote CIB, as hexadecimal text or as raw bytes; NULL and *reason. */
GBytes *tls_client_key(const char *path, char **reason);
/* Why a file of keys must not be used; NULL if it belongs to this user alone. */
char *tls_key_file_fault(const char *path);

#endif
