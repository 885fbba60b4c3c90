/* What keeps the file of an agent from being executed. */
#ifndef PCMK_SERVICES_AGENT_FILE_H
#define PCMK_SERVICES_AGENT_FILE_H

#include <stdbool.h>

enum file_fault {
    FILE_SOUND,
    FILE_MISSING,
    FILE_NOT_REGULAR,
    FILE_MODE,
    FILE_NOEXEC,
    FILE_EMPTY,
    FILE_BYTE_ORDER_MARK,
    FILE_LINE_ENDS,
    FILE_INTERPRETER,
};

/* Executes nothing. *why gets a clause that begins with the path, to g_free(); NULL for a sound file. */
enum file_fault agent_file_fault(const char *path, char **why);
/* The words of its "#!" line without a leading env, to g_strfreev(); NULL: it has none. */
char **agent_file_interpreter(const char *path);

#endif
