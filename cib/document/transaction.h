/* Transactions: several requests that change the CIB together or not at all (cib.md §3.10). Pure. */
#ifndef CIB_TRANSACTION_H
#define CIB_TRANSACTION_H

#include "cib/document/perform.h"

#define TRANSACTION_MAX_REQUESTS 1000u

/* A local client's request to commit: the requests inside get that client's rights, whatever they say. */
void transaction_adopt(xmlNode *request);
/* Whether a request in that cib_transaction element replaces or erases. */
bool transaction_replaces(const xmlNode *transaction);

#endif
