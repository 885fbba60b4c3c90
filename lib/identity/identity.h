/* Who this is: the name, version and commit that every version text shows. */
#ifndef IDENTITY_IDENTITY_H
#define IDENTITY_IDENTITY_H

extern const char quorate_version[];  /* 1.2.3 */
extern const char quorate_commit[];   /* 12 hexadecimal digits, or "unknown" */
extern const char quorate_identity[]; /* Quorate 1.2.3 (commit 0123456789ab) */
extern const char quorate_build[];    /* quorate-1.2.3-0123456789ab: one word, where upstream has its hash */

/* "Implemented by Quorate ...": follows the line with upstream's version, which programs parse. */
extern const char quorate_version_line[];

#endif
