/* GnuTLS priority strings that follow the system's crypto policy, where it has one. */
#ifndef PCMK_TLS_POLICY_H
#define PCMK_TLS_POLICY_H

/* "@SYSTEM" if GnuTLS's configuration defines it, else "NORMAL". */
const char *tls_system_priorities(void);

/* The same without the versions before TLS 1.2. */
const char *tls_web_priorities(void);

#endif
