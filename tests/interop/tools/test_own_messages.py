#!/usr/bin/env python3
"""Longer messages are in Quorate's own words: no string of the product's C or scripts shares two sentences,
or a run of twelve words, with a program, library or script of upstream in Debian 12 or 13.

Shorter messages are interface, and so are those in NEEDED. Case, punctuation and placeholders
make no difference. Only Quorate's texts are printed. Needs no build. Speaks TAP."""
import glob
import os
import re
import sys

from lib import reworded, tap, tree, upstream

RUN_WORDS = 12
MOST_NEEDED = 10
# (file, words of the text): the program that matches it
NEEDED = {
    ('tools/resource/crm_resource_ban.c', 'using the clear option'):
        'pcs, which cuts these words out of the warning',
    ('tools/simulate/crm_simulate_print.c', 'resource instances DISABLED'):
        "crmsh's regression suite, which expects the line",
    ('pengine/unpack/history_apply.c', 'fencing will be revoked'):
        "cts-scheduler, whose recorded transition summaries have this reason",
}
PRODUCT = 'agents analysis cib corosync include lib lrmd pacemaker pengine stonithd tools web xml'.split()
PROGRAMS = ('usr/sbin/* usr/bin/coro* usr/lib/pacemaker/* usr/lib/ocf/resource.d/pacemaker/* '
            'usr/share/pacemaker/report.* usr/share/pacemaker/alerts/*').split()
LIBRARIES = 'cib crm lrmd pacemaker pe_ stonithd cfg cmap corosync cpg quorum sam votequorum qb'.split()
LITERAL = r'"(?:[^"\\\n]|\\.)*"'
# a comment, a character, or literals that the compiler joins, with the macros between them
C_TOKEN = re.compile(rf"/\*.*?\*/|'(?:[^'\\]|\\.)+'|({LITERAL}(?:(?:[\s\\]|\b[A-Z]\w*\b)*{LITERAL})*)", re.S)
# a placeholder or a field "name=%s", a variable, markup, and the shell's negation
NO_WORD = re.compile(r'(?:\b[\w-]+=)?%[-+#\d.*]*[a-zA-Z]*|\$?\{[^{}]*\}|\$[\w?]+|<[^<>]*>| ! ')
WORD = re.compile(r"[a-z]\w*(?:[-'./=]\w+)*")


def unescaped(text):
    return re.sub(r'\\[nt]', ' ', text).replace('\\', '')


def from_c(source):
    joined = filter(None, C_TOKEN.findall(source))
    return [unescaped(''.join(part[1:-1] for part in re.findall(LITERAL, parts))) for parts in joined]


def from_script(source):
    """Its lines, with their continuations. test_own_words.py compares the metadata and the help."""
    return unescaped(re.sub(r'\\\n|"\n\s*f?"', ' ', source)).splitlines()


def texts(path):
    with open(path, encoding='latin-1') as file:
        content = file.read()
    if content.startswith('\x7fELF'):
        return re.findall(r'[\t\n -~]{16,}', content)
    if path.endswith(('.c', '.h')):
        return from_c(content)
    return from_script(content) if content.startswith('#') or path.endswith(('.py', '.js')) else []


def passages(text):
    """Its runs of RUN_WORDS words, and its pairs of sentences. One word, as in "Error %s", is no sentence."""
    if text.count(' ') < 3:
        return []
    text = NO_WORD.sub('%', text).lower()
    sentences = list(map(WORD.findall, re.split(r'[.!?]\s', text)))
    words = sum(sentences, [])
    found = [words[at:at + RUN_WORDS] for at in range(len(words) - RUN_WORDS + 1)]
    found += [one + other for one, other in zip(sentences, sentences[1:]) if min(len(one), len(other)) > 1]
    return map(' '.join, found)


def files(top, patterns):
    paths = [path for pattern in patterns for path in glob.glob(f'{top}/{pattern}', recursive=True)]
    return sorted(path for path in paths if os.path.isfile(path) and not os.path.islink(path))


def upstream_passages(release):
    paths = files(upstream.root(release), PROGRAMS + [f'usr/lib/*/lib{name}*.so.*' for name in LIBRARIES])
    return {passage for path in paths for text in texts(path) for passage in passages(text)}


def main():
    older, newer = upstream_passages('bookworm'), upstream_passages('trixie')
    taken = older | newer
    shared = [(os.path.relpath(path, tree.SOURCE), text)
              for path in files(tree.SOURCE, [folder + '/**' for folder in PRODUCT])
              for text in texts(path) if not taken.isdisjoint(passages(text))]
    listed = {(path, text): (file, words) for path, text in shared
              for file, words in NEEDED if file == path and words in text}
    # a comparison with nothing would pass
    tap.report('both releases of upstream have such texts', min(len(older), len(newer)) > 1000)
    tap.empty("no longer text is upstream's, unless a program needs it",
              [f'{path}: {text.strip()}' for path, text in shared if (path, text) not in listed])
    tap.empty('each listed text is found in both stacks', sorted(map(str, NEEDED.keys() - listed.values())))
    tap.report(f'at most {MOST_NEEDED} texts are listed', len(listed) <= MOST_NEEDED)
    tap.empty("no outline in lib/reworded.py matches Quorate's text, which would hide a change of it",
              [own for own in reworded.TEXTS.values() if reworded.in_own_words(own) != own])
    return tap.finish()


if __name__ == '__main__':
    sys.exit(main())
