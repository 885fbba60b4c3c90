/* The faults of an agent's file (agent_file.h). */
#include "config.h"
#include "lib/services/agent_file.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "lib/common/printable.h"

#define FIRST_LINE_MAX 256u /* as much as the kernel reads */
#define ANY_X (S_IXUSR | S_IXGRP | S_IXOTH)

/* Without its newline. Empty if the file cannot be read. */
static char *first_line(const char *path)
{
    char text[FIRST_LINE_MAX + 1] = "";
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

    if (fd >= 0) {
        ssize_t length = read(fd, text, FIRST_LINE_MAX);

        text[MAX(length, 0)] = '\0';
        close(fd);
    }
    return g_strndup(text, strcspn(text, "\n"));
}

/* The words after "#!". */
static GPtrArray *words_of(const char *line)
{
    g_auto(GStrv) parts = g_strsplit_set(g_str_has_prefix(line, "#!") ? line + 2 : "", " \t", -1);
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);

    for (char **part = parts; *part != NULL; part++) {
        if (**part != '\0') {
            g_ptr_array_add(words, g_strdup(*part));
        }
    }
    return words;
}

/* Whether the second word is the interpreter, which env looks for in PATH. */
static bool goes_through_env(const GPtrArray *words)
{
    const char *second = words->len > 1 ? g_ptr_array_index(words, 1) : NULL;

    return second != NULL && g_str_has_suffix(g_ptr_array_index(words, 0), "/env") && second[0] != '-' &&
           strchr(second, '=') == NULL;
}

char **agent_file_interpreter(const char *path)
{
    g_autofree char *line = first_line(path);
    GPtrArray *words = words_of(line);

    if (goes_through_env(words)) {
        g_ptr_array_remove_index(words, 0);
    }
    bool has_none = words->len == 0;

    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, has_none);
}

static const char *missing_interpreter(const GPtrArray *words)
{
    if (words->len > 0 && !g_file_test(g_ptr_array_index(words, 0), G_FILE_TEST_IS_EXECUTABLE)) {
        return g_ptr_array_index(words, 0);
    }
    if (goes_through_env(words)) {
        g_autofree char *found = g_find_program_in_path(g_ptr_array_index(words, 1));

        return found == NULL ? g_ptr_array_index(words, 1) : NULL;
    }
    return NULL;
}

/* Perl does, if that follows an option. */
static bool ignores_carriage_return(const GPtrArray *words)
{
    return words->len > 1 && strstr(g_ptr_array_index(words, 0), "/perl") != NULL;
}

static enum file_fault fault_of_text(const char *path, char **why)
{
    g_autofree char *line = first_line(path);
    g_autoptr(GPtrArray) words = words_of(line);
    const char *missing = missing_interpreter(words);

    if (g_str_has_prefix(line, "\xef\xbb\xbf#!")) {
        *why = g_strdup_printf("%s begins with a byte order mark, which hides its #! line", path);
        return FILE_BYTE_ORDER_MARK;
    }
    if (words->len > 0 && g_str_has_suffix(line, "\r") && !ignores_carriage_return(words)) {
        *why = g_strdup_printf("%s has DOS line ends (CR LF), so its interpreter is not found", path);
        return FILE_LINE_ENDS;
    }
    if (missing != NULL) {
        g_autofree char *shown = printable(missing, "");

        *why = g_strdup_printf("%s needs the interpreter %s, which is not installed", path, shown);
        return FILE_INTERPRETER;
    }
    return FILE_SOUND;
}

enum file_fault agent_file_fault(const char *path, char **why)
{
    struct stat file;
    struct statvfs system;

    *why = NULL;
    if (stat(path, &file) < 0) {
        *why = g_strdup_printf("%s: %s", path, g_strerror(errno));
        return FILE_MISSING;
    }
    if (!S_ISREG(file.st_mode)) {
        *why = g_strdup_printf("%s is no regular file", path);
        return FILE_NOT_REGULAR;
    }
    if ((file.st_mode & ANY_X) == 0) {
        *why = g_strdup_printf("%s is not executable: its mode is %04o (chmod +x)", path,
                               file.st_mode & ALLPERMS);
        return FILE_MODE;
    }
    if (statvfs(path, &system) == 0 && (system.f_flag & ST_NOEXEC) != 0) {
        *why = g_strdup_printf("%s is on a file system that is mounted with noexec", path);
        return FILE_NOEXEC;
    }
    if (file.st_size == 0) {
        *why = g_strdup_printf("%s is empty, so each action seems to succeed", path);
        return FILE_EMPTY;
    }
    return fault_of_text(path, why);
}
