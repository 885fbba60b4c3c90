/* What an executor and its checker say to each other, in lines on a socket:
 *
 *     request   TICKET LIMIT_MS URL
 *     answer    TICKET OUTCOME STATUS
 *
 * A running executor may start the checker of a later release, so the numbers of the outcomes stay. */
#ifndef LRMD_CHECKER_H
#define LRMD_CHECKER_H

#define CHECKER_NAME "quorate-health-checker"

enum check_outcome : unsigned char {
    CHECK_PASSED,
    CHECK_BAD_STATUS,
    CHECK_REFUSED,
    CHECK_SILENT, /* for the whole limit */
    CHECK_NO_TLS,
    CHECK_BROKEN,  /* the connection was closed, or the answer is no HTTP */
    CHECK_FOREIGN, /* the node does not have that address, so nothing was sent */
    CHECK_UNABLE,  /* for a reason of the checker's own; the last one */
};

struct check_answer {
    unsigned ticket;
    enum check_outcome outcome;
    int status; /* of HTTP, or 0 */
};

#endif
