#!/usr/bin/env python3
"""Quorate describes things in its own words: no description shares a sentence, or a long run of words, with
what Corosync 3.1.7 and Pacemaker 2.1.5 print or install.

A description is the text of one option, one element of metadata, or one paragraph. Names, commands, lists of
values and quoted output are interface, and may be the same. What programs read from metadata must be: names,
types, defaults and the markers within descriptions. Speaks TAP."""
import functools
import glob
import gzip
import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET

from lib import tap, tree, upstream
from lib.tree import SOURCE as source

SENTENCE_WORDS = 3      # a shorter sentence is a name: "Fencing action"
RUN_WORDS = 7
GLIB_TOOLS = ('attrd_updater crm_attribute crm_diff crm_error crm_mon crm_node crm_resource crm_rule '
              'crm_simulate crm_ticket crm_verify crmadmin iso8601 pacemakerd stonith_admin').split()
OTHER_TOOLS = ('cibadmin crm_shadow cibsecret crm_failcount crm_master crm_report crm_standby fence_legacy '
               'fence_watchdog pacemaker-attrd pacemaker-based pacemaker-controld pacemaker-execd '
               'pacemaker-fenced pacemaker-schedulerd').split()
COROSYNC_TOOLS = ('corosync corosync-cfgtool corosync-cmapctl corosync-cpgtool corosync-keygen '
                  'corosync-notifyd corosync-quorumtool').split()
DAEMONS = 'pacemaker-based pacemaker-controld pacemaker-fenced pacemaker-schedulerd'.split()
# options that have the values of Pacemaker 3.0
NEWER_OPTIONS = ('no-quorum-policy',)
# GLib and getopt() write these
LIBRARY_TEXT = re.compile(r'\s+(-[h?], )?--help(-all)?\s+Show (all )?help options|.*: invalid option')
# the parts of descriptions by which management tools can classify an option
MARKER = re.compile(r'^\*\*\* (Advanced Use Only|Deprecated) \*\*\*|^Advanced use only:|'
                    r'Allowed values: [\w, -]+$')
VALUES = re.compile(r'([\w-]+,\s+)+[\w-]+')
NAME = re.compile(r'^[-$<%]|[_/=@\d]|\w[.:]\w|^[A-Z]{2,}$')


# ---- from a text to its descriptions ----

def paragraphs(text):
    return re.split(r'\n\s*\n', text)


def from_help(text):
    """The text of each option, and the paragraphs around them; usage lines and example commands are names."""
    tools = '|'.join(GLIB_TOOLS + OTHER_TOOLS + COROSYNC_TOOLS)
    lines = []
    for line in text.splitlines():
        option = re.match(r'\s*-\S.*?(?:\s{2,}|\t)(?=[^-\s])(.*)', line)
        if LIBRARY_TEXT.match(line) or re.match(rf'(?i)\s*usage:|\s+(# )?({tools}) [-\[]', line):
            line = ''
        elif option:
            line = '\n' + option[1]
        lines.append(re.sub(rf'^({tools}) +- ', '', line))
    return paragraphs('\n'.join(lines))


def from_metadata(root):
    found = [root.get('shortdesc', '')]
    found += [element.text or '' for element in root.iter() if element.tag in ('longdesc', 'shortdesc')]
    return [MARKER.sub('', text) for text in found]


def from_man(text):
    text = re.sub(r'(?ms)^\.nf$.*?^\.fi$|^\.SH "?(SYNOPSIS|SEE ALSO).*?(?=^\.SH|\Z)', '', text)
    text = re.sub(r'(?m)^\.TP.*\n.*', '', text)
    text = re.sub(r'(?m)^\.(B|I|BR|IR|BI|RB|RI) ', '', text)
    text = re.sub(r"(?m)^[.'].*", '', text)
    text = re.sub(r'(?m)^\S+ \\- ', '', text)
    return paragraphs(re.sub(r'\\f.|\\&', '', text).replace('\\-', '-').replace('\\*(Aq', "'"))


def from_mib(text):
    return re.findall(r'DESCRIPTION\s+"([^"]*)"', text)


def from_comments(text):
    """Comments of a configuration file; a setting that is commented out is a name."""
    lines = [re.match(r'\s*#+ ?(?!\s*(?:\w+=|\w+: \S+$))(.*)|', line)[1] or '' for line in text.splitlines()]
    return paragraphs('\n'.join(lines)) + re.findall(r'(?s)<!--(.*?)-->', text)


def from_markdown(text):
    """Code and quotations are what programs print."""
    text = re.sub(r'(?ms)^ *```.*?^ *```', '', text)
    return paragraphs(re.sub(r'`[^`]*`|"[^"\n]*"', ' 0 ', text).replace('|', '\n\n'))


# ---- what a stack says ----

def read(path):
    with (gzip.open if path.endswith('.gz') else open)(path, 'rt', errors='replace') as file:
        return file.read()


def files(parse, top, patterns):
    paths = [path for pattern in patterns.split() for path in sorted(glob.glob(f'{top}/{pattern}'))]
    return {os.path.relpath(path, top): parse(read(path)) for path in paths if os.path.isfile(path)}


def ask_programs(folders, agents, environment):
    """{name: help} and {name: metadata} of the programs in `folders` and the agents in `agents`."""
    env = dict(os.environ, LC_ALL='C', OCF_ROOT='/usr/lib/ocf', CIB_file='/nonexistent',
               OCF_FUNCTIONS=source + '/doc/man/ocf-functions.sh', **environment)

    def run(name, *arguments):
        paths = [f'{folder}/{name}' for folder in folders + [agents]]
        done = subprocess.run([next(filter(os.path.isfile, paths)), *arguments], env=env, text=True, cwd='/',
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=120, check=False)
        return done.stdout or done.stderr

    helps = ((GLIB_TOOLS, '--help-all'), (OTHER_TOOLS, '--help'), (COROSYNC_TOOLS, '-h'))
    metadata = [(name, 'metadata') for name in DAEMONS]
    metadata += [(name, 'meta-data') for name in sorted(os.listdir(agents))]
    metadata += [(name, '-o', 'metadata') for name in ('fence_legacy', 'fence_watchdog')]
    return ({name: run(name, option) for names, option in helps for name in names},
            {command[0]: ET.fromstring(run(*command)) for command in metadata})


def ask_upstream(root):
    libraries = glob.glob(root + '/usr/lib/*-linux-*') + glob.glob(root + '/lib/*-linux-*')
    return ask_programs([root + '/usr/sbin', root + '/usr/lib/pacemaker'],
                        root + '/usr/lib/ocf/resource.d/pacemaker',
                        {'LD_LIBRARY_PATH': ':'.join(libraries + [root + '/usr/lib'])})


def ask_quorate():
    built = [os.path.join(tree.BUILD, folder, below) for below in ('.libs', '') for folder in tree.FOLDERS]
    scripts = [tree.source(folder) for folder in ('tools/cib', 'tools/cluster', 'agents/fence')]
    return ask_programs(built + scripts, source + '/agents/ocf', {'LD_LIBRARY_PATH': tree.CLIENT_LIBRARIES})


def program_descriptions(helps, metadata):
    """{kind: {origin: [description]}}"""
    return {'help': {name: from_help(text) for name, text in helps.items()},
            'metadata': {name: from_metadata(root) for name, root in metadata.items()}}


def upstream_descriptions(root, answers):
    found = program_descriptions(*answers)
    found['man pages'] = files(from_man, root, 'usr/share/man/man[578]/*')
    found['MIBs'] = files(from_mib, root, 'usr/share/snmp/mibs/*')
    found['comments of configuration files'] = files(
        from_comments, root, 'etc/default/* etc/corosync/* etc/logrotate.d/* etc/dbus-1/*/* '
        'lib/systemd/system/* usr/share/pacemaker/alerts/*')
    return found


def quorate_descriptions(answers):
    found = program_descriptions(*answers)
    # the other man pages are made from help and metadata
    found['man pages'] = files(from_man, source, 'doc/man/*.[578] doc/man/*.[578].in doc/man/*.more')
    found['MIBs'] = files(from_mib, source, 'doc/mibs/*')
    found['comments of configuration files'] = files(
        from_comments, source, 'corosync/engine/dist/* agents/alerts/* lrmd/*.service.in '
        'pacemaker/pacemakerd/default/* pacemaker/pacemakerd/*.logrotate pacemaker/pacemakerd/*.service.in '
        'tools/corosync/*.default tools/corosync/*.service.in tools/corosync/*.conf')
    found['documents'] = files(from_markdown, source, 'doc/protocol/*.md doc/reference/*.md')
    return found


# ---- the comparison ----

def words(text):
    return [word for word in (word.strip('.,;:!?()[]{}"\'`*') for word in text.split()) if word]


@functools.cache
def is_prose(word):
    return not NAME.search(word)


def prose_length(phrase):
    return sum(map(is_prose, phrase))


def phrases(description):
    """Its sentences, and its shortest runs of RUN_WORDS words that are not names."""
    sentences = re.split(r'[.!?;:]\s|[()]', description)
    found = [words(sentence) for sentence in sentences if not VALUES.fullmatch(sentence.strip())]
    found = [sentence for sentence in found if prose_length(sentence) >= SENTENCE_WORDS]
    every = words(description)
    prose = [at for at, word in enumerate(every) if is_prose(word)]
    found += [every[first:last + 1] for first, last in zip(prose, prose[RUN_WORDS - 1:])]
    return [' '.join(phrase).lower() for phrase in found]


def compare(kind, origins, taken):
    total, shared = 0, []
    for origin, descriptions in origins.items():
        for description in filter(words, descriptions):
            total += 1
            same = [phrase for phrase in phrases(description) if phrase in taken]
            if same:
                shared.append(f'{origin}: "{same[0]}"')
    tap.report(f"{kind}: {len(shared)} of {total} descriptions have upstream's words",
               total > 0 and not shared, shared)


def interface(root):
    """{parameter: all that is not prose}"""
    found = {}
    for parameter in root.iter('parameter'):
        content = parameter.find('content')
        markers = [match[0] for element in parameter for match in MARKER.finditer(element.text or '')]
        found[parameter.get('name')] = (content.get('type'), content.get('default', ''), sorted(markers),
                                        [option.get('value') for option in content])
    return found


def ask_newer():
    """The interface of NEWER_OPTIONS in Pacemaker 3.0."""
    done = subprocess.run([*upstream.command('pacemaker-schedulerd', 'trixie'), 'metadata'],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600, check=False)
    root = ET.fromstring(done.stdout)
    for element in root.iter():     # 3.0 puts a description on a line of its own
        element.text = (element.text or '').strip()
    return {name: interface(root)[name] for name in NEWER_OPTIONS}


def compare_interface(theirs, newer, quorate):
    wrong = []
    for daemon in DAEMONS:
        have = interface(quorate[daemon])
        options = {name: newer.get(name, old) for name, old in interface(theirs[daemon]).items()}
        wrong += [f'{daemon} {name}: {have.get(name)}, upstream {wanted}'
                  for name, wanted in options.items() if have.get(name) != wanted]
    tap.empty('the options of the daemons have the names, types, defaults and markers of upstream', wrong)


def main():
    root, newer = upstream.root(), ask_newer()
    their_answers, answers = ask_upstream(root), ask_quorate()
    theirs = upstream_descriptions(root, their_answers)
    taken = {phrase for origins in theirs.values() for descriptions in origins.values()
             for description in descriptions for phrase in phrases(description)}
    quorate = quorate_descriptions(answers)
    # a comparison with nothing would pass
    silent = [kind for kind, origins in theirs.items() if not any(map(phrases, sum(origins.values(), [])))]
    tap.empty('upstream has descriptions of every kind', silent)
    for kind, origins in quorate.items():
        compare(kind, origins, taken)
    compare_interface(their_answers[1], newer, answers[1])
    return tap.finish()


sys.exit(main())
