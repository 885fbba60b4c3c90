"""What later versions of Pacemaker, and Quorate, add to results; taken out for a comparison.
Both stacks' output passes through here, so reworded messages are made alike as well."""
import re

from lib.reworded import in_own_words

API_VERSION = re.compile(r'(?<=<pacemaker-result api-version=")[\d.]+')
# element: its new attributes
AFTER_3_0_0 = {'resource|resource_history': 'removed',
               'cluster_options': 'fencing-enabled|fencing-timeout-ms'}
AFTER_2_1_5 = {'resource|group|clone|bundle': 'maintenance|description', 'stack': 'pacemakerd-state',
               'last_update': 'origin'}
# The configuration has elements of the same names, and with descriptions; only the status says "managed"
STATUS_ONLY = {'resource|group|clone|bundle': '(?=[^>]* managed=")'}
# 3.0 adds all attributes of a ticket's state
TICKET_STATE = re.compile(r'(<ticket id="[^"]*" status="\w+" standby="\w+"(?: last-granted="[^"]*")?)'
                          r'[^>]*(?=/>)')
# What the diagnosis adds to crm_resource --why: elements, or a sentence with its evidence and its remedies,
# and then what has happened
FINDING = re.compile(r'^ *<(?:finding|absence) [^>]*/>\n|'
                     r'^ *<(finding|absence|history)\b.*\n(?: *<.*\n)*? *</\1>\n|'
                     r'^No recurring monitor checks .*\n|'
                     r'^\S+ (?:is disabled|is down|may be down|is blocked|is degraded|'
                     r'may still be active on (?=.*not managed)|may still be running|may still have its|'
                     r'is [a-z, ]*not managed|is running, but|has no promoted|\w+ no resources|'
                     r'is not placed on|is running on (?=.*\nEarlier|.* in the replica))[^\n]*\.\n'
                     r'(?:(?:To change|To see|To start|When|Only if) [^\n]*: .*\n|'
                     r'(?:It counts as running|Only a part of the group|Output of|Earlier|  \|).*\n)*|'
                     r'^(?:At|Between) \d{4}-.*fenc.*\.\n|'
                     r'^What has happened(?:, the latest first| \(-V shows more\)):\n'
                     r'(?:(?:\d{4}-|    ).*\n)*', re.MULTILINE)
# Quorate's own, in text and in XML; tests/unit/analysis/test_advice.py checks it
ADVICE = re.compile(r'(?m)^(advice \[.*| *<advice .*/>)\n')
# crm_verify's line after those of the validator; tests/unit/tools/test_schema_fault.py checks it
FAULTY_ATTRIBUTE = re.compile(r'(?m)^.* validity error : Attribute \S+ of \S+ is not allowed here, .*\n')
# From 3.0.4, an instance beyond clone-max that has stopped is not listed, and nor is the heading of its group
SURPLUS = re.compile(r'(?m)^( {4,})\* Resource Group: .*\n(?:\1 +\* .* ORPHANED Stopped.*\n)+(?!\1 )|'
                     r'^ {4,}\* .* ORPHANED Stopped.*\n')


def without(additions, text):
    for elements, attributes in additions.items():
        text = re.sub(f'<(?:{elements}){STATUS_ONLY.get(elements, "")} [^>]*',
                      lambda tag, names=attributes: re.sub(f' (?:{names})="[^"]*"', '', tag[0]), text)
    return text


def as_3_0_0(text):
    text = SURPLUS.sub('', in_own_words(text))
    return without(AFTER_3_0_0, FINDING.sub('', ADVICE.sub('', FAULTY_ATTRIBUTE.sub('', text))))


def as_2_1_5(text):
    return API_VERSION.sub('2.25', without(AFTER_2_1_5, TICKET_STATE.sub(r'\1', as_3_0_0(text))))
