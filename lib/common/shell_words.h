/* Words and commands that are printed for somebody to paste into a shell. Every name from the CIB in such a
 * command passes through here. Pure. The results are to g_free(). */
#ifndef PCMK_SHELL_WORDS_H
#define PCMK_SHELL_WORDS_H

/* What a shell reads as this one word. It has quotes only if it needs them, and no control character. */
char *shell_word(const char *word);
/* A program and its arguments, which end with NULL. */
char *shell_command(const char *const *words);

#endif
